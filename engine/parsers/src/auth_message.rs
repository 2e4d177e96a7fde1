//! Parses the messages of Linux login services: sshd, PAM, su, sudo, and those in [`services`].
//!
//! Each message pattern has a function that returns an [`AuthMessage`], or `None` if it does not
//! match. User names are attacker-controlled, so the address is taken from the last ` from `, which
//! the service writes after the name.

mod services;

use domain::event::{AuthActivity, AuthOutcome};
use domain::{Host, Text};

/// The authentication details parsed from a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AuthMessage {
    pub(crate) activity: AuthActivity,
    pub(crate) outcome: AuthOutcome,
    pub(crate) service: Option<Text>,
    pub(crate) method: Option<Text>,
    pub(crate) user: Option<Text>,
    pub(crate) host: Option<Host>,
    pub(crate) port: Option<u16>,
    pub(crate) invalid_user: bool,
    pub(crate) attempts: u32,
}

impl AuthMessage {
    fn new(activity: AuthActivity, outcome: AuthOutcome) -> Self {
        Self { activity, outcome, attempts: 1, ..Self::default() }
    }

    fn failure() -> Self {
        Self::new(AuthActivity::Logon, AuthOutcome::Failure)
    }

    fn with_user(self, user: &str) -> Self {
        Self { user: non_empty(user), ..self }
    }

    /// Parses `USER from HOST [port N] [ssh2]`, where the user may be empty or contain spaces.
    fn with_peer(mut self, text: &str) -> Option<Self> {
        let (user, peer) =
            text.rsplit_once(" from ").or_else(|| Some(("", text.strip_prefix("from ")?)))?;
        let invalid =
            user.strip_prefix("invalid user").or_else(|| user.strip_prefix("illegal user"));
        self.invalid_user |= invalid.is_some();
        self.user = non_empty(invalid.unwrap_or(user));

        let mut words = peer.split_ascii_whitespace();
        self.host = words.next().map(|host| Host::parse(host.trim_end_matches([':', ','])));
        if words.next() == Some("port") {
            self.port = words.next().and_then(|port| port.parse().ok());
        }
        Some(self)
    }
}

fn non_empty(text: &str) -> Option<Text> {
    let text = text.trim();
    (!text.is_empty()).then(|| Text::from(text))
}

/// Parses the `message` that `program` logged. Returns `None` if it is not about authentication.
pub(crate) fn parse(program: &str, message: &str) -> Option<AuthMessage> {
    if let Some((times, inner)) = repeated(message) {
        let mut auth = parse(program, inner)?;
        auth.attempts = auth.attempts.saturating_mul(times);
        return Some(auth);
    }

    let mut auth = match program {
        "sudo" => sudo(message).or_else(|| pam(program, message)),
        "su" => su(message).or_else(|| pam(program, message)),
        _ => sshd(message)
            .or_else(|| pam(program, message))
            .or_else(|| services::parse(program, message)),
    }?;

    // Since version 9.8, OpenSSH logs under the names of its helper programs.
    let program = if matches!(program, "sshd-session" | "sshd-auth") { "sshd" } else { program };
    auth.service = auth.service.or_else(|| non_empty(program));
    Some(auth)
}

/// Parses `message repeated N times: [ inner]`.
pub(crate) fn repeated(message: &str) -> Option<(u32, &str)> {
    let (times, inner) = message.strip_prefix("message repeated ")?.split_once(" times: [")?;
    Some((times.parse().ok()?, inner.strip_suffix(']')?.trim()))
}

/// Parses `Failed password for root from HOST port 41 ssh2` and sshd's other results.
fn sshd(message: &str) -> Option<AuthMessage> {
    let message = message.strip_prefix("error: ").unwrap_or(message);
    if let Some(rest) = message.strip_prefix("PAM: ") {
        // `Authentication failure for root from HOST`, or another PAM rejection.
        let (_, rest) = rest.split_once(" for ")?;
        return AuthMessage { method: non_empty("pam"), ..AuthMessage::failure() }.with_peer(rest);
    }
    if let Some(auth) = preauth_disconnect(message) {
        return Some(auth);
    }

    if let Some(rest) = message.strip_prefix("Failed ") {
        let (method, rest) = rest.split_once(" for ")?;
        let auth = AuthMessage { method: non_empty(method), ..AuthMessage::failure() };
        return auth.with_peer(rest);
    }
    if let Some(rest) = message.strip_prefix("Accepted ") {
        let (method, rest) = rest.split_once(" for ")?;
        let auth = AuthMessage::new(AuthActivity::Logon, AuthOutcome::Success);
        // Public key details follow `ssh2:`.
        let rest = rest.split(" ssh2").next().unwrap_or(rest);
        return AuthMessage { method: non_empty(method), ..auth }.with_peer(rest);
    }

    let invalid = message.strip_prefix("Invalid user").or(message.strip_prefix("Illegal user"));
    if let Some(rest) = invalid {
        return AuthMessage { invalid_user: true, ..AuthMessage::failure() }.with_peer(rest);
    }
    let refused =
        message.strip_prefix("User ").and_then(|rest| rest.rsplit_once(" not allowed because"));
    if let Some((rest, _)) = refused {
        // `AllowUsers` and its relatives make sshd treat the account as invalid.
        return AuthMessage { invalid_user: true, ..AuthMessage::failure() }.with_peer(rest);
    }

    let prefix = "maximum authentication attempts exceeded for ";
    message.strip_prefix(prefix).and_then(|rest| AuthMessage::failure().with_peer(rest))
}

/// Parses `Disconnected from authenticating user root HOST port 41 [preauth]`. At the default log
/// level, this is the only line that a rejected key produces.
fn preauth_disconnect(message: &str) -> Option<AuthMessage> {
    const PREFIXES: [&str; 3] =
        ["Connection closed by ", "Connection reset by ", "Disconnected from "];

    let rest = PREFIXES.iter().find_map(|prefix| message.strip_prefix(prefix))?;
    let rest = rest.strip_prefix("authenticating user ")?.strip_suffix(" [preauth]")?;
    let (rest, port) = rest.rsplit_once(" port ")?;
    let (user, host) = rest.rsplit_once(' ')?;
    Some(AuthMessage {
        host: Some(Host::parse(host)),
        port: port.parse().ok(),
        ..AuthMessage::failure().with_user(user)
    })
}

/// Parses `pam_unix(sshd:auth): ..`. The module prefix is absent if the syslog tag names it.
fn pam(program: &str, message: &str) -> Option<AuthMessage> {
    let (module, service, message) = match message.strip_prefix("pam_") {
        Some(rest) => {
            let (module, rest) = rest.split_once("): ")?;
            let (module, inside) = module.split_once('(')?;
            (module, inside.split(':').next().unwrap_or(inside), rest)
        }
        None => ("unix", program, message),
    };
    let is_switch = matches!(service, "su" | "su-l" | "sudo" | "runuser");
    let activity = if is_switch { AuthActivity::Switch } else { AuthActivity::Logon };

    let auth = if let Some(fields) = message.strip_prefix("authentication failure; ") {
        // `pam_unix` and a directory module such as `pam_sss` each log the same failed attempt. The
        // method names the latter, so that the two lines can be told apart.
        let method = non_empty(module).filter(|module| module != "unix");
        pam_fields(AuthMessage { method, ..AuthMessage::failure() }, fields)
    } else if let Some(fields) = message.strip_prefix("authentication success; ") {
        // A directory module accepts an account that `pam_unix` has just rejected. Some services
        // log no other line for the success.
        let auth = AuthMessage::new(activity, AuthOutcome::Success);
        pam_fields(AuthMessage { method: non_empty(module), ..auth }, fields)
    } else if let Some(rest) = message.strip_prefix("PAM ") {
        // sshd's count of the failures after the first.
        let (times, rest) = rest.split_once(" more authentication failure")?;
        let attempts = times.parse().ok().filter(|count| *count > 0)?;
        pam_fields(AuthMessage { attempts, ..AuthMessage::failure() }, rest)
    } else if let Some(rest) = message.strip_prefix("session opened for user ") {
        AuthMessage::new(activity, AuthOutcome::Success).with_user(session_user(rest))
    } else {
        let rest = message.strip_prefix("session closed for user ")?;
        AuthMessage::new(AuthActivity::Logoff, AuthOutcome::Success).with_user(session_user(rest))
    };
    Some(AuthMessage { service: non_empty(service), ..auth })
}

/// Extracts the user from `name by ..`, `name(uid=0) by ..` or a bare name.
fn session_user(text: &str) -> &str {
    let name = text.split(" by ").next().unwrap_or(text);
    name.split("(uid=").next().unwrap_or(name)
}

/// Parses `logname= uid=0 .. rhost=HOST  user=NAME`.
fn pam_fields(mut auth: AuthMessage, text: &str) -> AuthMessage {
    for word in text.split_ascii_whitespace() {
        match word.split_once('=') {
            Some(("rhost", host)) if !host.is_empty() => auth.host = Some(Host::parse(host)),
            Some(("user", user)) => auth.user = non_empty(user),
            _ => {}
        }
    }
    auth
}

/// Parses `FAILED SU (to root) alice on pts/0`, `(to root) alice on pts/0` and `Successful su for
/// root by alice`.
fn su(message: &str) -> Option<AuthMessage> {
    fn invoker(rest: &str) -> Option<&str> {
        let (_, rest) = rest.split_once(") ")?;
        rest.split(" on ").next()
    }
    let switch =
        |outcome, user| Some(AuthMessage::new(AuthActivity::Switch, outcome).with_user(user));

    if let Some(rest) = message.strip_prefix("FAILED SU (to ") {
        return switch(AuthOutcome::Failure, invoker(rest)?);
    }
    if let Some(rest) = message.strip_prefix("(to ") {
        return switch(AuthOutcome::Success, invoker(rest)?);
    }
    if let Some(rest) = message.strip_prefix("Successful su for ") {
        let (_, user) = rest.split_once(" by ")?;
        return switch(AuthOutcome::Success, user);
    }
    let (_, user) = message.strip_prefix("FAILED su for ")?.split_once(" by ")?;
    switch(AuthOutcome::Failure, user)
}

/// Parses `alice : TTY=.. ; PWD=.. ; USER=root ; COMMAND=..`. On failure, an error message precedes
/// the fields.
fn sudo(message: &str) -> Option<AuthMessage> {
    let (user, rest) = message.split_once(" : ")?;
    let mut auth = AuthMessage::new(AuthActivity::Switch, AuthOutcome::Success).with_user(user);

    if let Some((times, _)) = rest.split_once(" incorrect password attempt") {
        auth.attempts = times.parse().ok().filter(|count| *count > 0)?;
        auth.outcome = AuthOutcome::Failure;
    } else if rest.contains("NOT in sudoers") {
        auth.outcome = AuthOutcome::Failure;
    } else if !rest.contains("COMMAND=") {
        return None;
    } else if !rest.split(['=', ' ']).next().is_some_and(is_field) {
        // `command not allowed`, `a password is required`, `user NOT authorized on host`, ..
        auth.outcome = AuthOutcome::Failure;
    }
    Some(auth)
}

/// Returns whether `name` is a sudo field name rather than the start of an error message.
fn is_field(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|b| b.is_ascii_uppercase())
}

/// Returns the address that follows `from` or `by` in an otherwise unrecognized message.
pub(crate) fn peer_address(message: &str) -> Option<Host> {
    let address = |text: &str| Some(Host::parse(text)).filter(|host| matches!(host, Host::Ip(_)));
    let after = |word: &str| {
        let (_, rest) = message.split_once(word)?;
        let token = rest.split_ascii_whitespace().next()?;
        address(token.trim_end_matches([':', ',', '.']))
    };

    after(" from ").or_else(|| after(" by ")).or_else(|| {
        // `.. getaddrinfo for NAME [ADDRESS] failed`
        let (_, rest) = message.split_once('[')?;
        let (inside, _) = rest.split_once(']')?;
        address(inside)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_fields(
        program: &str,
        message: &str,
    ) -> (AuthOutcome, String, String, Option<u16>, bool, u32) {
        let t = parse(program, message).unwrap_or_else(|| panic!("not parsed: {message}"));
        let host = t.host.map_or_else(String::new, |h| h.to_string());
        let user = t.user.map_or_else(String::new, |u| u.to_string());
        (t.outcome, user, host, t.port, t.invalid_user, t.attempts)
    }

    #[test]
    fn mapped_peer_address_is_the_ipv4_host() {
        let message = "Did not receive identification string from ::ffff:192.0.2.1";
        assert_eq!(peer_address(message), Some(Host::parse("192.0.2.1")));
    }

    type Case = (
        &'static str,
        &'static str,
        (AuthOutcome, &'static str, &'static str, Option<u16>, bool, u32),
    );

    use AuthOutcome::{Failure as F, Success as S};

    #[rustfmt::skip]
    const CASES: [Case; 31] = [
        ("vsftpd", "pam_sss(vsftpd:auth): authentication success; uid=0 rhost=10.0.0.9 user=eve",
            (S, "eve", "10.0.0.9", None, false, 1)),
        ("sshd", "User a b from 10.0.0.9 not allowed because not listed in AllowUsers",
            (F, "a b", "10.0.0.9", None, true, 1)),
        ("dovecot", "pop3-login: Aborted login (auth failed, 3 attempts in 9 secs): user=<eve>, \
            method=PLAIN, rip=10.0.0.9, lip=10.0.0.1", (F, "eve", "10.0.0.9", None, false, 3)),
        ("dovecot", "imap-login: Disconnected (auth failed, 1 attempts): user=<x>, rip=10.6.6.6>, \
            method=PLAIN, rip=10.0.0.9", (F, "x>, rip=10.6.6.6", "10.0.0.9", None, false, 1)),
        ("dovecot", "imap-login: Login: user=<eve>, method=PLAIN, rip=10.0.0.9, lip=10.0.0.1",
            (S, "eve", "10.0.0.9", None, false, 1)),
        ("postfix/smtpd", "warning: unknown[10.0.0.9]: SASL LOGIN authentication failed: UGFzcw==",
            (F, "", "10.0.0.9", None, false, 1)),
        ("postfix/smtpd", "warning: h[10.0.0.9]:41: SASL PLAIN authentication failed: no, \
            sasl_username=eve", (F, "eve", "10.0.0.9", None, false, 1)),
        ("postfix/submission/smtpd", "4F2A: client=h[10.0.0.9], sasl_method=PLAIN, \
            sasl_username=eve", (S, "eve", "10.0.0.9", None, false, 1)),
        ("postfix/smtpd", "disconnect from h[10.0.0.9] ehlo=1 auth=1/3 quit=1 commands=3/5",
            (S, "", "10.0.0.9", None, false, 1)),
        ("dropbear", "Bad password attempt for 'root' from 2001:db8::1:41",
            (F, "root", "2001:db8::1", Some(41), false, 1)),
        ("dropbear", "Login attempt for nonexistent user from 10.0.0.9:41",
            (F, "", "10.0.0.9", Some(41), true, 1)),
        ("dropbear", "Pubkey auth succeeded for 'eve' with key SHA256:x from 10.0.0.9:41",
            (S, "eve", "10.0.0.9", Some(41), false, 1)),
        ("sshd", "Disconnected from authenticating user root 10.0.0.9 port 41 [preauth]",
            (F, "root", "10.0.0.9", Some(41), false, 1)),
        ("sshd", "Connection closed by authenticating user a b 2001:db8::1 port 41 [preauth]",
            (F, "a b", "2001:db8::1", Some(41), false, 1)),
        ("sshd", "error: PAM: Authentication failure for illegal user eve from 10.0.0.9",
            (F, "eve", "10.0.0.9", None, true, 1)),
        ("sudo", "eve : a password is required ; TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/bin/ls",
            (F, "eve", "", None, false, 1)),
        ("sudo", "eve : user NOT authorized on host ; PWD=/ ; USER=root ; COMMAND=/bin/ls",
            (F, "eve", "", None, false, 1)),
        ("sudo", "eve : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/bin/ls",
            (S, "eve", "", None, false, 1)),
        ("sshd", "Failed password for root from 10.0.0.9 port 41 ssh2",
            (F, "root", "10.0.0.9", Some(41), false, 1)),
        ("sshd", "Failed none for invalid user  from 10.0.0.9 port 41 ssh2",
            (F, "", "10.0.0.9", Some(41), true, 1)),
        ("sshd", "Failed password for invalid user a from b from 10.0.0.9 port 41 ssh2",
            (F, "a from b", "10.0.0.9", Some(41), true, 1)),
        ("sshd", "message repeated 5 times: [ Failed password for root from 10.0.0.9 port 41 ssh2]",
            (F, "root", "10.0.0.9", Some(41), false, 5)),
        ("sshd", "Invalid user  0101 from 10.0.0.9",
            (F, "0101", "10.0.0.9", None, true, 1)),
        ("sshd", "Accepted publickey for eve from 2001:db8::1 port 50 ssh2: RSA SHA256:x from y",
            (S, "eve", "2001:db8::1", Some(50), false, 1)),
        ("sshd", "PAM 4 more authentication failures; uid=0 ruser= rhost=h.example.com  user=root",
            (F, "root", "h.example.com", None, false, 4)),
        ("sshd", "pam_unix(sshd:auth): authentication failure; uid=0 ruser= rhost=10.0.0.9 ",
            (F, "", "10.0.0.9", None, false, 1)),
        ("su", "session opened for user news by (uid=0)",
            (S, "news", "", None, false, 1)),
        ("su", "FAILED SU (to root) alice on pts/0",
            (F, "alice", "", None, false, 1)),
        ("sudo", "alice : 3 incorrect password attempts ; TTY=pts/0 ; USER=root ; COMMAND=/bin/ls",
            (F, "alice", "", None, false, 3)),
        ("klogind", "Authentication failed from 10.0.0.9 (10.0.0.9): Software caused abort ",
            (F, "", "10.0.0.9", None, false, 1)),
        ("ftpd", "ANONYMOUS FTP LOGIN FROM 10.0.0.9,  (anonymous)",
            (S, "anonymous", "10.0.0.9", None, false, 1)),
    ];

    #[test]
    fn known_patterns_yield_user_host_and_attempts() {
        for (program, message, (outcome, user, host, port, invalid, n)) in CASES {
            let expected = (outcome, user.to_owned(), host.to_owned(), port, invalid, n);
            assert_eq!(parse_fields(program, message), expected, "{message}");
        }
    }

    #[test]
    fn unknown_messages_yield_only_peer_address() {
        for (program, message) in [
            ("sshd", "pam_unix(sshd:auth): check pass; user unknown"),
            ("ftpd", "connection from 10.0.0.9 () at Sun Jul  3 10:05:25 2005 "),
            ("sshd", "Received disconnect from 10.0.0.9: 11: Bye Bye [preauth]"),
            ("sshd", "Disconnected from 10.0.0.9 port 41"),
            ("sshd", "reverse mapping checking getaddrinfo for n.example [10.0.0.9] failed"),
        ] {
            assert_eq!(parse(program, message), None, "{message}");
            let expected =
                (program != "sshd" || !message.contains("pam")).then(|| Host::parse("10.0.0.9"));
            assert_eq!(peer_address(message), expected, "{message}");
        }
    }

    #[test]
    fn postfix_disconnect_after_failure_or_message_is_no_logon() {
        for counts in ["ehlo=1 auth=0/1 commands=1/2", "auth=1 mail=1 rcpt=1 commands=3"] {
            let message = format!("disconnect from h[10.0.0.9] {counts}");
            assert_eq!(parse("smtpd", &message), None, "{message}");
        }
    }

    #[test]
    fn repeat_count_saturates() {
        let m = "message repeated 4294967295 times: [ PAM 9 more authentication failures; rhost=a]";
        assert_eq!(parse_fields("sshd", m).5, u32::MAX);
    }
}
