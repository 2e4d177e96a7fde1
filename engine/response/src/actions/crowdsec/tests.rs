use super::*;
use crate::actions::tests::{Namespace, TempDir, key, run, run_to_end};
use std::process::{Child, Command, Stdio};

impl Crowdsec {
    /// Returns the seconds remaining on the action request's decision, or `None` if it is not
    /// active.
    fn probe(&self, key: &ActionKey, replies: &[IoReply]) -> Progress<Option<u32>> {
        self.with_token(replies, |token, replies| match replies.first().map(Decisions::read) {
            None => Progress::Request(self.find(token, &by_key(key))),
            Some(Ok(found)) => Progress::Done(found.active.first().map(|ban| ban.remaining_secs)),
            Some(Err(reason)) => Progress::Unknown(reason),
        })
    }
}

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

/// An offline CrowdSec server on the loopback interface of its own network namespace.
struct Server {
    child: Child,
    namespace: Namespace,
    dir: TempDir,
}

impl Server {
    fn new() -> Self {
        let namespace = Namespace::with("crowdsec");
        let dir = TempDir::new();
        let config = include_str!("config.yaml").replace("FOLDER", dir.root());
        let path = dir.path("config.yaml");
        run(&["tee".into(), path.clone()], &config);
        for file in ["hub.json", "simulation.yaml", "login.yaml"] {
            run(&["tee".into(), dir.path(file)], "{}\n");
        }
        run(&["tee".into(), dir.path("profiles.yaml")], "name: none\nfilters: [\"false\"]\n");
        run(&namespace.argv(&["ip", "link", "set", "lo", "up"]), "");
        let login = dir.path("login.yaml");
        let add = ["cscli", "-c", &path, "machines", "add", "wf", "-p", "pass", "--force", "-f"];
        let added = run(&namespace.argv(&[&add[..], &[&login]].concat()), "");
        assert_eq!(added.error(), None);
        let argv = namespace.argv(&["crowdsec", "-c", &path, "-no-cs"]);
        let mut command = Command::new(&argv[0]);
        command.args(&argv[1..]).stdout(Stdio::null()).stderr(Stdio::null());
        let server = Self { child: command.spawn().unwrap(), namespace, dir };
        let curl = ["curl", "-sS", "--retry", "20", "--retry-delay", "1", "--retry-connrefused"];
        let url = ["http://127.0.0.1:8080/health"];
        let up = run(&server.namespace.argv(&[&curl[..], &url].concat()), "");
        assert_eq!(up.error(), None, "{}", server.dir.root());
        server
    }

    /// Sends a request from inside the namespace.
    fn perform(&self, request: &IoRequest) -> IoReply {
        let IoRequest::Http { method, url, headers, body, .. } = request else {
            panic!("{request}")
        };
        let mut argv = vec!["curl", "-sS", "-X", method, "-w", "\n%{http_code}", "-d", "@-", url];
        let headers: Vec<String> = headers.iter().map(|(n, v)| format!("{n}: {v}")).collect();
        argv.extend(headers.iter().flat_map(|header| ["-H", header]));
        let reply = run(&self.namespace.argv(&argv), &String::from_utf8_lossy(body));
        assert_eq!(reply.error(), None);
        let (body, status) = reply.text().rsplit_once('\n').unwrap();
        IoReply::Http { status: status.parse().unwrap(), body: body.into() }
    }

    fn put(&self, word: &str, network: &str, seconds: u32) -> Progress<u32> {
        let network = network.parse().unwrap();
        let now = run(&["date".into(), "+%s".into()], "");
        let now = Timestamp::from_secs_f64(now.text().trim().parse().unwrap()).unwrap();
        let put = |r: &[IoReply]| crowdsec().apply(&key(word), network, seconds, now, r);
        run_to_end(put, |request| self.perform(request))
    }

    fn probe(&self, word: &str) -> Option<u32> {
        match run_to_end(|r| crowdsec().probe(&key(word), r), |request| self.perform(request)) {
            Progress::Done(left) => left,
            other => panic!("{other:?}"),
        }
    }

    fn undo(&self, word: &str) -> Progress<()> {
        run_to_end(|r| crowdsec().undo(&key(word), r), |request| self.perform(request))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn crowdsec() -> Crowdsec {
    Crowdsec {
        url: "http://127.0.0.1:8080".into(),
        machine: "wf".into(),
        password: Secret("pass".into()),
    }
}

#[test]
#[ignore = "needs root and CrowdSec"]
fn ban_persists_until_last_owner_is_undone() {
    let server = Server::new();
    for network in ["203.0.113.7/32", "2001:db8::/64"] {
        for word in ["first", "second", "first"] {
            let next = server.put(word, network, 600);
            assert!(matches!(next, Progress::Done(590..=600)), "{next:?}");
        }
        assert_eq!(server.undo("first"), Progress::Done(()));
        assert_eq!(server.undo("first"), Progress::Done(()));
        assert_eq!(server.probe("first"), None);
        assert!(server.probe("second").is_some());
        let delete = |r: &[IoReply]| crowdsec().delete(network.parse().unwrap(), r);
        assert_eq!(run_to_end(delete, |request| server.perform(request)), Progress::Done(()));
        assert_eq!(server.probe("second"), None);
    }
}

/// Mocks a server that acknowledges changes without applying them and always lists `alerts`.
fn mock_reply(request: &IoRequest, alerts: &str) -> IoReply {
    let IoRequest::Http { url, .. } = request else { panic!("{request}") };
    let body = match url.rsplit('/').next() {
        Some("login") => r#"{"token":"a"}"#,
        _ if request.is_mutating() => r#"["1"]"#,
        _ => alerts,
    };
    IoReply::Http { status: 200, body: body.into() }
}

#[test]
fn unverified_success_is_not_reported_done() {
    let network = "203.0.113.7/32".parse().unwrap();
    let put = |replies: &[IoReply]| crowdsec().apply(&key("one"), network, 600, NOW, replies);
    assert!(matches!(run_to_end(put, |request| mock_reply(request, "null")), Progress::Failed(_)));
    // Expired decisions are still listed.
    let ended =
        r#"[{"decisions":[{"origin":"watchfire","value":"203.0.113.7","duration":"-1s"}]}]"#;
    assert!(matches!(run_to_end(put, |request| mock_reply(request, ended)), Progress::Failed(_)));
    let active = ended.replace("-1s", "9m59.5s");
    assert_eq!(run_to_end(put, |request| mock_reply(request, &active)), Progress::Done(599));
    let next = run_to_end(put, |request| match request.is_mutating() {
        true => IoReply::Lost("timeout".into()),
        false => mock_reply(request, "null"),
    });
    assert!(matches!(next, Progress::Unknown(_)));
}

#[test]
fn allowlisted_network_is_not_banned() {
    let network = "203.0.113.0/24".parse().unwrap();
    let put = |replies: &[IoReply]| crowdsec().apply(&key("one"), network, 600, NOW, replies);
    let ended = run_to_end(put, |request| {
        assert!(!request.is_mutating());
        mock_reply(request, r#"{"allowlisted":true,"reason":"203.0.113.7 from office"}"#)
    });
    assert!(matches!(ended, Progress::Failed(reason) if reason.contains("from office")));
}

#[test]
fn unreadable_allowlist_is_not_taken_for_an_empty_one() {
    let network = "203.0.113.0/24".parse().unwrap();
    let put = |replies: &[IoReply]| crowdsec().apply(&key("one"), network, 600, NOW, replies);

    let ended = run_to_end(put, |request| {
        assert!(!request.is_mutating());
        mock_reply(request, "<html>Maintenance</html>")
    });

    assert!(matches!(ended, Progress::Failed(reason) if reason.contains("cannot check")));
}

#[test]
fn go_durations_are_parsed() {
    for (text, expected) in
        [("1h2m3.5s", Some(3_723.5)), ("-1m500ms", Some(-60.5)), ("5", None), ("5d", None)]
    {
        assert_eq!(parse_duration(text), expected, "{text}");
    }
}
