use super::*;
use crate::actions::tests::{Folder, Namespace, converse, key, run};
use std::process::{Child, Command, Stdio};

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

/// An offline CrowdSec server on the loopback interface of its own network namespace.
struct Server {
    child: Child,
    namespace: Namespace,
    folder: Folder,
}

impl Server {
    fn new() -> Option<Self> {
        let namespace = Namespace::with("crowdsec")?;
        let folder = Folder::new();
        let config = include_str!("config.yaml").replace("FOLDER", folder.root());
        let path = folder.path("config.yaml");
        run(&["tee".into(), path.clone()], &config);
        for file in ["hub.json", "simulation.yaml", "login.yaml"] {
            run(&["tee".into(), folder.path(file)], "{}\n");
        }
        run(&["tee".into(), folder.path("profiles.yaml")], "name: none\nfilters: [\"false\"]\n");
        run(&namespace.argv(&["ip", "link", "set", "lo", "up"]), "");
        let login = folder.path("login.yaml");
        let add = ["cscli", "-c", &path, "machines", "add", "wf", "-p", "pass", "--force", "-f"];
        let added = run(&namespace.argv(&[&add[..], &[&login]].concat()), "");
        assert_eq!(added.refusal(), None);
        let argv = namespace.argv(&["crowdsec", "-c", &path, "-no-cs"]);
        let mut command = Command::new(&argv[0]);
        command.args(&argv[1..]).stdout(Stdio::null()).stderr(Stdio::null());
        let server = Self { child: command.spawn().unwrap(), namespace, folder };
        let ask = ["curl", "-sS", "--retry", "20", "--retry-delay", "1", "--retry-connrefused"];
        let url = ["http://127.0.0.1:8080/health"];
        let up = run(&server.namespace.argv(&[&ask[..], &url].concat()), "");
        assert_eq!(up.refusal(), None, "{}", server.folder.root());
        Some(server)
    }

    /// Sends a request from inside the namespace.
    fn perform(&self, request: &Request) -> Reply {
        let Request::Http { method, url, headers, body, .. } = request else { panic!("{request}") };
        let mut argv = vec!["curl", "-sS", "-X", method, "-w", "\n%{http_code}", "-d", "@-", url];
        let headers: Vec<String> = headers.iter().map(|(n, v)| format!("{n}: {v}")).collect();
        argv.extend(headers.iter().flat_map(|header| ["-H", header]));
        let reply = run(&self.namespace.argv(&argv), &String::from_utf8_lossy(body));
        assert_eq!(reply.refusal(), None);
        let (body, status) = reply.text().rsplit_once('\n').unwrap();
        Reply::Answer { status: status.parse().unwrap(), body: body.into() }
    }

    fn put(&self, word: &str, network: &str, seconds: u32) -> Next<u32> {
        let network = network.parse().unwrap();
        let now = run(&["date".into(), "+%s".into()], "");
        let now = Timestamp::from_secs_f64(now.text().trim().parse().unwrap()).unwrap();
        let put = |r: &[Reply]| crowdsec().put(&key(word), network, (seconds, now), r);
        converse(put, |request| self.perform(request))
    }

    fn look(&self, word: &str) -> Option<u32> {
        match converse(|r| crowdsec().look(&key(word), r), |request| self.perform(request)) {
            Next::Done(left) => left,
            other => panic!("{other:?}"),
        }
    }

    fn undo(&self, word: &str) -> Next<()> {
        converse(|r| crowdsec().undo(&key(word), r), |request| self.perform(request))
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
fn crowdsec_denies_until_all_who_wanted_it_take_that_back() {
    let Some(server) = Server::new() else { return };
    for network in ["203.0.113.7/32", "2001:db8::/64"] {
        for word in ["first", "second", "first"] {
            let next = server.put(word, network, 600);
            assert!(matches!(next, Next::Done(590..=600)), "{next:?}");
        }
        assert_eq!(server.undo("first"), Next::Done(()));
        assert_eq!(server.undo("first"), Next::Done(()));
        assert_eq!(server.look("first"), None);
        assert!(server.look("second").is_some());
        let delete = |r: &[Reply]| crowdsec().delete(network.parse().unwrap(), r);
        assert_eq!(converse(delete, |request| server.perform(request)), Next::Done(()));
        assert_eq!(server.look("second"), None);
    }
}

/// Mocks a server that acknowledges changes without applying them and always lists `alerts`.
fn answers(request: &Request, alerts: &str) -> Reply {
    let Request::Http { url, .. } = request else { panic!("{request}") };
    let body = match url.rsplit('/').next() {
        Some("login") => r#"{"token":"a"}"#,
        _ if request.changes() => r#"["1"]"#,
        _ => alerts,
    };
    Reply::Answer { status: 200, body: body.into() }
}

#[test]
fn success_that_cannot_be_read_back_is_none() {
    let network = "203.0.113.7/32".parse().unwrap();
    let put = |replies: &[Reply]| crowdsec().put(&key("one"), network, (600, NOW), replies);
    assert!(matches!(converse(put, |request| answers(request, "null")), Next::Failed(_)));
    // Expired decisions are still listed.
    let ended =
        r#"[{"decisions":[{"origin":"watchfire","value":"203.0.113.7","duration":"-1s"}]}]"#;
    assert!(matches!(converse(put, |request| answers(request, ended)), Next::Failed(_)));
    let there = ended.replace("-1s", "9m59.5s");
    assert_eq!(converse(put, |request| answers(request, &there)), Next::Done(599));
    let next = converse(put, |request| match request.changes() {
        true => Reply::Lost("timeout".into()),
        false => answers(request, "null"),
    });
    assert!(matches!(next, Next::Unknown(_)));
}

#[test]
fn durations_are_read_as_they_are_written() {
    for (text, expected) in
        [("1h2m3.5s", Some(3_723.5)), ("-1m500ms", Some(-60.5)), ("5", None), ("5d", None)]
    {
        assert_eq!(seconds(text), expected, "{text}");
    }
}
