//! The Linux authentication log as written by sshd, PAM, sudo and cron, in RFC 3164 format (as in
//! `/var/log/auth.log`, without a year) or RFC 5424 format.

use super::line::{hex, int, ip, iso, put};
use super::{Label, Writer};
use crate::calendar::civil;
use crate::record::{Auth, AuthEvent, RecordBody, TrafficRecord};
use domain::Timestamp;
use std::io::{self, Write};
use std::net::IpAddr;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyslogFormat {
    /// `Mar  2 09:00:00 host sshd[123]: ...`
    Rfc3164,
    /// `<86>1 2026-03-02T09:00:00.000000Z host sshd 123 - - ...`
    Rfc5424,
}

/// Writes authentication lines of all servers into one stream, as a log host would.
#[derive(Clone, Debug)]
pub struct AuthLog {
    rfc: SyslogFormat,
    line: Vec<u8>,
}

impl AuthLog {
    pub fn new(rfc: SyslogFormat) -> Self {
        Self { rfc, line: Vec::with_capacity(256) }
    }
}

impl Writer for AuthLog {
    /// Returns the number of lines written, which is 0 for a record of another log.
    fn write(
        &mut self,
        out: &mut dyn Write,
        record: &TrafficRecord,
        _labels: &[Label],
    ) -> io::Result<u64> {
        let RecordBody::Auth(auth) = &record.body else { return Ok(0) };
        self.line.clear();
        header(&mut self.line, self.rfc, record.time, auth);
        message(&mut self.line, auth);
        self.line.push(b'\n');
        out.write_all(&self.line).map(|()| 1)
    }
}

fn program(event: &AuthEvent) -> &'static str {
    match event {
        AuthEvent::Opened { program, .. } | AuthEvent::Ended { program } => match *program {
            "cron" => "CRON",
            "sudo" => "sudo",
            _ => "sshd",
        },
        AuthEvent::Sudo { .. } => "sudo",
        _ => "sshd",
    }
}

fn header(line: &mut Vec<u8>, rfc: SyslogFormat, time: Timestamp, auth: &Auth) {
    let program = program(&auth.event).as_bytes();
    if rfc == SyslogFormat::Rfc5424 {
        // Facility 10 (authpriv) with severity 6 (info), or 5 (notice) for PAM failures and sudo.
        let is_notice = matches!(auth.event, AuthEvent::PamFailure { .. } | AuthEvent::Sudo { .. });
        line.extend_from_slice(if is_notice { b"<85>1 " } else { b"<86>1 " });
        iso(line, time);
        put(line, &[b"Z ", auth.host.as_bytes(), b" ", program, b" "]);
        int(line, auth.pid.into());
        line.extend_from_slice(b" - - ");
        return;
    }

    line.extend_from_slice(civil(time).strftime("%b %e %T").to_string().as_bytes());
    put(line, &[b" ", auth.host.as_bytes(), b" ", program]);
    // sudo's own line has no PID.
    if !matches!(auth.event, AuthEvent::Sudo { .. }) {
        line.push(b'[');
        int(line, auth.pid.into());
        line.push(b']');
    }
    line.extend_from_slice(b": ");
}

fn endpoint(line: &mut Vec<u8>, addr: IpAddr, port: u16) {
    ip(line, addr);
    line.extend_from_slice(b" port ");
    int(line, port.into());
}

fn message(line: &mut Vec<u8>, auth: &Auth) {
    let user = auth.user.as_bytes();
    match &auth.event {
        AuthEvent::Failed { from: (peer, port), invalid } => {
            let unknown: &[u8] = if *invalid { b"invalid user " } else { b"" };
            put(line, &[b"Failed password for ", unknown, user, b" from "]);
            endpoint(line, *peer, *port);
            line.extend_from_slice(b" ssh2");
        }
        AuthEvent::PamFailure { from: peer, invalid } => {
            line.extend_from_slice(b"pam_unix(sshd:auth): authentication failure; logname= ");
            line.extend_from_slice(b"uid=0 euid=0 tty=ssh ruser= rhost=");
            ip(line, *peer);
            // PAM logs the user only if the account exists, after two spaces.
            if *invalid { line.push(b' ') } else { put(line, &[b"  user=", user]) }
        }
        AuthEvent::Sssd { from: peer, accepted } => {
            let result: &[u8] = if *accepted { b"success" } else { b"failure" };
            put(line, &[b"pam_sss(sshd:auth): authentication ", result, b"; logname= "]);
            line.extend_from_slice(b"uid=0 euid=0 tty=ssh ruser= rhost=");
            ip(line, *peer);
            put(line, &[b" user=", user]);
        }
        AuthEvent::InvalidUser { from: (peer, port) } => {
            put(line, &[b"Invalid user ", user, b" from "]);
            endpoint(line, *peer, *port);
        }
        AuthEvent::Accepted { from: (peer, port), key } => {
            let method: &[u8] = if key.is_some() { b"publickey" } else { b"password" };
            put(line, &[b"Accepted ", method, b" for ", user, b" from "]);
            endpoint(line, *peer, *port);
            line.extend_from_slice(b" ssh2");
            if let Some(key) = key {
                line.extend_from_slice(b": ED25519 SHA256:");
                fingerprint(line, *key);
            }
        }
        AuthEvent::Expired => {
            let text = b"pam_unix(sshd:account): expired password for user ";
            put(line, &[text, user, b" (password aged)"]);
        }
        AuthEvent::Closed { from: (peer, port), invalid } => {
            let kind: &[u8] = if *invalid { b"invalid" } else { b"authenticating" };
            put(line, &[b"Connection closed by ", kind, b" user ", user, b" "]);
            endpoint(line, *peer, *port);
            line.extend_from_slice(b" [preauth]");
        }
        AuthEvent::Opened { program, uid } => {
            put(line, &[b"pam_unix(", program.as_bytes(), b":session): session opened for user "]);
            put(line, &[user, b"(uid="]);
            int(line, u64::from(*uid));
            line.extend_from_slice(b") by (uid=0)");
        }
        AuthEvent::Ended { program } => {
            put(line, &[b"pam_unix(", program.as_bytes(), b":session): session closed for user "]);
            line.extend_from_slice(user);
        }
        AuthEvent::Sudo { command } => {
            let home: &[u8] = b" : TTY=pts/0 ; PWD=/home/";
            put(line, &[b" ", user, home, user, b" ; USER=root ; COMMAND=", command.as_bytes()]);
        }
    }
}

/// Appends a 43-character Base64 fingerprint in the style of OpenSSH's SHA-256. It derives from 128
/// bits, which is enough to distinguish keys.
fn fingerprint(line: &mut Vec<u8>, key: u128) {
    const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let mut digits = Vec::with_capacity(96);
    hex(&mut digits, key, 16, None);
    // The index arithmetic is arbitrary: the text only has to look random and be stable per key.
    for i in 0..43 {
        let two = (u64::from(digits[i % 32]) << 8) | u64::from(digits[(i * 7 + 3) % 32]);
        line.push(DIGITS[(domain::entropy::mix64(two + (i as u64 / 32)) & 63) as usize]);
    }
}
