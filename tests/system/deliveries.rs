//! Tests that notifications survive recoverable rejections, and that delivery failures are visible.

use crate::support::cluster::Cluster;
use crate::support::http::{http_request, loss_count, value};
use crate::support::mock::MockService;
use crate::support::queries::warnings;
use crate::support::scenarios::deliveries::webhook;
use crate::support::wait::until;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::TcpStream;

fn elastic(service: &MockService, _: &str, body: &str) -> (u16, String) {
    let item = |document: &str| {
        if service.is_broken() {
            let error = json!({ "type": "index_closed_exception", "reason": "closed" });
            return json!({ "create": { "status": 400, "error": error } });
        }
        service.accept(document);
        json!({ "create": { "status": 201 } })
    };
    let items: Value = body.lines().skip(1).step_by(2).map(item).collect();
    (200, json!({ "items": items }).to_string())
}

fn smtp(service: &MockService, mut socket: &TcpStream) -> io::Result<()> {
    let mut lines = BufReader::new(socket).lines().map_while(Result::ok);
    socket.write_all(b"220 here\r\n")?;
    while let Some(line) = lines.next() {
        let reply = match line.get(..4) {
            Some("RCPT") if service.is_broken() => "554 5.7.1 Relay access denied",
            Some("RCPT") if line.contains("gone@") => "550 5.1.1 no such user",
            Some("DATA") => {
                socket.write_all(b"354 continue\r\n")?;
                service.accept(&lines.by_ref().take_while(|line| line != ".").collect::<String>());
                "250 queued"
            }
            _ => "250 ok",
        };
        write!(socket, "{reply}\r\n")?;
    }
    Ok(())
}

/// While broken, treats any client without the new token as anonymous, as Jira Cloud does.
fn jira(service: &MockService, head: &str, body: &str) -> (u16, String) {
    let has_new_token = head.contains(&STANDARD.encode("ann@a.example:new-token"));
    let is_anonymous = service.is_broken() && !has_new_token;
    if head.starts_with("GET /rest/api/3/myself ") {
        return if is_anonymous {
            (401, "must be authenticated".into())
        } else {
            (200, "{}".into())
        };
    }
    if head.contains("/search/jql ") {
        return (200, r#"{"issues": []}"#.into());
    }
    if is_anonymous {
        return (400, r#"{"errors": {"project": "valid project is required"}}"#.into());
    }
    service.accept(body);
    (201, "{}".into())
}

#[test]
fn repairable_rejections_are_shown_and_retried() {
    let cluster = Cluster::start();
    let services = [webhook, elastic, jira].map(MockService::http);
    let [hook, index, tickets] = &services;
    let mail = &MockService::start(smtp);
    let all = [hook, index, tickets, mail];
    let add_jira = |token: &str| {
        let account = format!("--project SOC --user ann@a.example --token {token}");
        cluster.add(&format!("tickets jira http://{} {account}", tickets.address));
    };
    cluster.add(&format!("hook webhook http://{}/path-secret", hook.address));
    cluster.add(&format!("index elastic http://{} --key key-secret", index.address));
    add_jira("old-token");
    let server = format!("--from w@a.example --server {} --tcp", mail.address);
    cluster.add(&format!("team mail ann@a.example gone@a.example {server}"));
    cluster.attack("first.example");
    cluster.settle();
    assert_eq!(all.map(|service| service.count("first.example")), [1; 4]);

    all.iter().for_each(|service| service.set_broken(true));
    cluster.attack("second.example");
    let reasons = [
        "HTTP 400: WorkflowTriggerIsNotEnabled POST [redacted]",
        "index_closed_exception: closed",
        "the API token is invalid or expired",
        "SMTP 554: 5.7.1 Relay access denied",
    ];
    let has_reasons = |output: &str| reasons.iter().all(|reason| output.contains(reason));
    until("the list has all reasons", || has_reasons(&cluster.notify("list")).then_some(()));
    let api = http_request(cluster.port, "GET /api/v1/notify/targets", &cluster.auth, &Value::Null);
    for output in [warnings(cluster.dir()), cluster.notify("log"), api.unwrap().2.to_string()] {
        assert!(has_reasons(&output) && !output.contains("-secret"), "{output}");
    }
    assert!(cluster.notify("test hook").contains(reasons[0]));
    assert_eq!(cluster.failing("hook"), 1.0);
    assert_eq!(cluster.sum(|m| value(m, "watchfire_notifications_pending{channel=\"hook\"}")), 1.0);

    [hook, index, mail].iter().for_each(|service| service.set_broken(false));
    add_jira("new-token");
    cluster.settle();
    assert!(!warnings(cluster.dir()).contains("is failing"));
    assert_eq!(all.map(|service| service.count("second.example")), [1; 4]);
    assert_eq!(cluster.sum(|metrics| loss_count(metrics, "notification_rejected")), 0.0);
    assert_eq!(cluster.sum(|metrics| loss_count(metrics, "mail_recipient_rejected")), 2.0);
    assert!(cluster.notify("log team").contains("not delivered to gone@a.example"));
}
