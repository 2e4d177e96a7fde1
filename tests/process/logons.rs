//! Tests that logons are counted as attempts, and that slow attacks are told from people.

use crate::support::command::json;
use crate::support::queries::items;
use crate::support::scenarios::logons::{
    OUTSIDE, accepted, failed, line, repeat, spray_with_success, sshd,
};
use serde_json::Value;

fn pam(secs: i64, module: &str, user: &str, from: &str) -> String {
    let message = format!("{module}(sshd:auth): authentication failure; rhost={from} user={user}");
    line(secs, &format!("sshd[{secs}]"), &message)
}

/// Returns every line that one wrong password leaves on a host with sssd.
fn typo(secs: i64, user: &str, from: &str) -> String {
    let port = 1_024 + secs % 60_000;
    let closed = format!("Connection closed by authenticating user {user} {from} port {port}");
    pam(secs, "pam_unix", user, from)
        + &pam(secs, "pam_sss", user, from)
        + &sshd((secs, 2), "Failed password", user, from)
        + &line(secs + 5, &format!("sshd-session[{secs}]"), &format!("{closed} [preauth]"))
}

/// Returns the incidents of at least medium severity, including those of the background.
fn incidents(log: &str) -> Vec<Value> {
    let temp = tempfile::tempdir().unwrap();
    std::fs::write(temp.path().join("auth.log"), log).unwrap();
    let arguments =
        "detect auth.log --no-state --output json --year 2026 --background-severity findings";
    let report = json(temp.path(), &arguments.split(' ').collect::<Vec<_>>());
    items(&report["incidents"]).filter(|it| it["severity_id"].as_u64() > Some(2)).cloned().collect()
}

#[test]
fn ordinary_logons_raise_no_incident() {
    let user = |n: i64| format!("user{}", n % 40);
    let directory = |secs, user: &str, from: &str| {
        pam(secs, "pam_unix", user, from) + &accepted(secs, user, from)
    };
    let keys = |n| repeat(5, |_| sshd((n, 0), "Failed publickey", "kim", OUTSIDE));
    let twice = |lines: String| lines.lines().map(|it| format!("{it}\n{it}\n")).collect::<String>();
    let typos = repeat(7, |n| typo(n * 20, "kim", OUTSIDE)) + &accepted(150, "kim", OUTSIDE);
    let office = repeat(400, |n| {
        let mistake = if n % 7 == 0 { typo(n * 10, &user(n), OUTSIDE) } else { String::new() };
        mistake + &accepted(n * 10 + 8, &user(n), OUTSIDE)
    });
    for (case, log) in [
        ("typos", typos.clone()),
        ("two collectors", twice(typos)),
        ("a job with sssd", repeat(80, |n| directory(n * 3, "job", OUTSIDE))),
        ("desks with sssd", repeat(30, |n| directory(n * 9, &user(n), &format!("10.0.0.{n}")))),
        ("an agent", repeat(20, |n| keys(n) + &sshd((n, 0), "Accepted publickey", "kim", OUTSIDE))),
        ("an office behind one address", office),
    ] {
        assert_eq!(incidents(&log), [Value::Null; 0], "{case}");
    }
}

#[test]
fn parallel_and_repeated_records_of_ordinary_logons_raise_no_incident() {
    let sssd = |secs, from: &str| {
        let text = format!("pam_sss(sshd:auth): authentication success; rhost={from} user=job");
        line(secs, &format!("sshd[{secs}]"), &text)
    };
    let on_host = |n, lines: String| lines.replace("web1", &format!("web{n}"));
    let fan_out = repeat(30, |n| on_host(n, pam(0, "pam_unix", "job", OUTSIDE)))
        + &repeat(30, |n| on_host(n, accepted(1, "job", OUTSIDE)));
    let name = "gateway.example.net";
    let resolved = |secs| {
        pam(secs, "pam_unix", "job", name) + &sssd(secs, name) + &accepted(secs, "job", OUTSIDE)
    };
    let offer = |n: i64, result| repeat(3, |at| sshd((n + at, 2 - at), result, "git", OUTSIDE));
    let clones = |n| repeat(5, |_| offer(n, "Failed publickey")) + &offer(n, "Accepted publickey");
    let clumsy = |secs, user: &str, typos| {
        repeat(typos, |n| typo(secs + n * 8, user, OUTSIDE))
            + &accepted(secs + typos * 8, user, OUTSIDE)
    };
    let thrice = clumsy(0, "kim", 6).lines().map(|it| format!("{it}\n").repeat(3)).collect();
    let webmail = |n: i64| {
        let mistake =
            if n % 7 == 0 { failed(n * 400, &format!("usr{n}"), OUTSIDE) } else { String::new() };
        mistake + &accepted(n * 400 + 9, &format!("user{n}"), OUTSIDE)
    };
    for (case, log) in [
        ("a job on thirty hosts", fan_out),
        ("PAM logs the name of the client", repeat(40, |n| resolved(n * 10))),
        ("parallel agents", repeat(10, |n| clones(n * 30))),
        ("three collectors", thrice),
        ("typos at each logon", repeat(5, |n| clumsy(n * 100, "kim", 3))),
        ("everybody mistypes", repeat(12, |n| clumsy(n * 30, &format!("user{n}"), 2))),
        ("mistyped names", repeat(210, webmail)),
    ] {
        assert_eq!(incidents(&log), [Value::Null; 0], "{case}");
    }
}

/// Returns the record of a domain controller that checked the password of `user`.
fn kerberos(secs: i64, is_success: bool, user: &str) -> String {
    let (id, status) = if is_success { (4768, "0x0") } else { (4771, "0x18") };
    let time = format!("2026-01-05T{:02}:{:02}:00Z", secs / 3_600, secs / 60 % 60);
    let record = serde_json::json!({
        "TimeCreated": time, "Channel": "Security", "EventID": id, "Computer": "dc1.example",
        "TargetUserName": user, "Status": status, "IpAddress": "::ffff:10.0.0.66",
    });
    format!("{record}\n")
}

fn bot(n: i64) -> String {
    format!("203.0.113.{}", n % 40 + 1)
}

#[test]
fn slow_and_hidden_attacks_are_reported() {
    let spray = |secs, n, from| failed(secs, &format!("user{n}"), from);
    let inside = "10.0.0.66";
    let burst = |n| pam(0, "pam_unix", "root", OUTSIDE).replace("[0]", &format!("[{n}]"));
    let own_typo = failed(0, "eve", inside) + &accepted(5, "eve", inside);
    let mail = "warning: unknown[198.51.100.7]: SASL LOGIN authentication failed: UGFzcw==";
    for (case, log) in [
        ("all lines", repeat(12, |n| typo(n * 20, "root", OUTSIDE))),
        ("PAM alone", repeat(12, |n| pam(n * 20, "pam_unix", "root", OUTSIDE))),
        ("a burst in PAM", repeat(10, burst)),
        ("keys", repeat(12, |n| sshd((n * 20, 0), "Failed publickey", "root", OUTSIDE))),
        ("mail", repeat(12, |n| line(n * 5, "postfix/smtpd[8]", mail))),
        ("for days", repeat(200, |n| failed(n * 900, "root", OUTSIDE))),
        ("a slow spray", repeat(40, |n| spray(n * 1_200, n, OUTSIDE))),
        ("a slow spray inside", repeat(40, |n| spray(n * 1_200, n, inside))),
        ("beside a job", repeat(30, |n| spray(n * 9, n, inside) + &accepted(n * 9, "job", inside))),
        ("a botnet", repeat(120, |n| failed(n * 600, "root", &bot(n)))),
        ("a botnet's spray", repeat(160, |n| failed(n * 500, &format!("user{n}"), &bot(n)))),
        ("Kerberos", repeat(40, |n| kerberos(n * 900, false, &format!("user{n}")))),
        ("after an own typo", own_typo + &repeat(120, |n| failed(n * 300 + 99, "root", inside))),
        ("a /64", repeat(80, |n| failed(n * 400, "root", &format!("2001:db8:1:2::{n}")))),
    ] {
        let found = incidents(&log);
        assert!(found.iter().any(|it| it["class"] == "brute_force"), "{case}: {found:?}");
    }
}

#[test]
fn logon_after_an_attack_is_critical_and_names_the_account() {
    let guess = |count, gap| {
        repeat(count, |n| failed(n * gap, "kim", OUTSIDE)) + &accepted(count * gap, "kim", OUTSIDE)
    };
    let user = |n| format!("user{n}");
    let early =
        repeat(
            30,
            |n| if n == 4 { accepted(n, "kim", OUTSIDE) } else { failed(n, &user(n), OUTSIDE) },
        );
    let botnet = failed(0, "kim", OUTSIDE)
        + &repeat(40, |n| failed(n * 200, "kim", &bot(n)))
        + &accepted(9_000, "kim", OUTSIDE);
    let postfix = |secs, text: &str| line(secs, "postfix/smtpd[8]", &text.replace('@', OUTSIDE));
    let mail = repeat(30, |n| postfix(n * 5, "warning: h[@]: SASL LOGIN authentication failed: x"))
        + &postfix(160, "4F2A: client=h[@], sasl_method=LOGIN, sasl_username=kim");
    let domain =
        repeat(12, |n| kerberos(n * 900, false, &user(n))) + &kerberos(20_000, true, "kim");
    let domain = domain.replace("::ffff:10.0.0.66", OUTSIDE);
    let other = repeat(70, |n| failed(n, "root", OUTSIDE)) + &accepted(80, "kim", OUTSIDE);
    let simple = [spray_with_success(), guess(15, 5), guess(40, 900)];
    for log in simple.into_iter().chain([other, early, botnet, mail, domain]) {
        let incident = incidents(&log).remove(0);
        let title = incident["title"].as_str().unwrap();
        assert_eq!(title, format!("Attacker logged on as kim from {OUTSIDE}"));
        assert!(items(&incident["actors"]).any(|it| it["name"] == OUTSIDE), "{incident}");
        assert_eq!(incident["severity_id"], 5, "{title}");
    }
}

#[test]
fn time_zone_leaves_logs_in_utc_unchanged() {
    let temp = tempfile::tempdir().unwrap();
    let local = repeat(30, |n| failed(39_600 + n, "root", OUTSIDE));
    let utc = repeat(30, |n| failed(32_400 + n, "admin", "203.0.113.7"))
        .replace("Jan  5 ", "2026-01-05T")
        .replace(" web1", "Z web2");
    std::fs::write(temp.path().join("local.log"), local).unwrap();
    std::fs::write(temp.path().join("utc.log"), utc).unwrap();
    let arguments =
        "detect local.log utc.log --no-state --output json --year 2026 --timezone +02:00";
    let report = json(temp.path(), &arguments.split(' ').collect::<Vec<_>>());
    assert_eq!(report["first_event"]["time"], "2026-01-05T09:00:00Z");
    assert_eq!(report["last_event"]["time"], "2026-01-05T09:00:29Z");
}
