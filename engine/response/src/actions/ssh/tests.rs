use super::*;
use crate::actions::accounts::Accounts;
use crate::actions::host::shell_join;
use crate::actions::nftables::Nftables;
use crate::actions::tests::{Namespace, TempDir, failed, key, run, run_to_end, succeeded};
use crate::actions::traffic::{FirewallRule, FirewallVerdict, Traffic};
use serde_json::json;
use std::process::{Child, Command, Stdio};

fn login(text: serde_json::Value) -> Result<SshLogin, String> {
    SshLogin::from_target(&serde_json::from_value(text).unwrap())
}

#[test]
fn login_requires_valid_host_and_key_auth() {
    let valid = login(json!({
        "type": "ssh", "address": { "ipv4": ["192.0.2.1"] }, "port": "2222",
        "authentication": { "type": "user-auth", "username": "ops" },
    }));
    let argv = valid.unwrap().argv("id -un");
    assert_eq!(argv[argv.len() - 7..], ["-p", "2222", "-l", "ops", "--", "192.0.2.1", "id -un"]);
    for wrong in [
        json!({ "type": "ssh" }),
        json!({ "type": "ssh", "address": { "dname": ["-oProxyCommand=touch x"] } }),
        json!({ "type": "ssh", "address": { "dname": ["a"] },
            "authentication": { "type": "user-auth", "password": "p" } }),
    ] {
        assert!(login(wrong).is_err());
    }
}

#[test]
fn command_runs_once_and_exit_code_decides() {
    let login = login(json!({ "type": "ssh", "address": { "dname": ["a"] } })).unwrap();
    let line = ShellCommand { host: ExecutionHost::Ssh(login), text: "id".into() };
    let run = |is_retry, reply: IoReply| run_to_end(|r| line.run(is_retry, r), |_| reply.clone());
    assert_eq!(run(false, succeeded("ops")), Progress::Done("ops".into()));
    assert!(matches!(run(false, failed("no")), Progress::Failed(_)));
    let lost = IoReply::Exit { code: 255, output: String::new(), errors: "closed".into() };
    assert!(matches!(run(false, lost), Progress::Unknown(_)));
    assert!(matches!(run(true, succeeded("ops")), Progress::Unknown(_)));
}

#[test]
fn shell_quoting_round_trips() {
    let hostile =
        ["$(touch x)", "a; rm b", "`id`", "it's", "", " ", "a\nb", "\\", "\"", "*", "~", "-n", "é"];
    let words: Vec<String> =
        ["printf", "%s\\0"].into_iter().chain(hostile).map(String::from).collect();
    let reply = run(&["sh".into(), "-c".into(), shell_join(&words)], "");
    assert_eq!(reply.error(), None);
    assert_eq!(reply.text(), hostile.map(|word| format!("{word}\0")).concat());
}

/// Sets up an isolated copy of the machine with its own SSH server: `sh -c SERVER DIR`.
const SERVER: &str = r#"
set -e
cp -a /etc "$0/etc"
mount --bind "$0/etc" /etc
mount -t tmpfs tmpfs /run
mkdir /run/sshd
ip link set lo up
useradd anna
getent passwd sshd || useradd -r -d /run/sshd sshd
for name in host key other; do ssh-keygen -q -t ed25519 -N "" -f "$0/$name"; done
echo "127.0.0.1 $(cut -d ' ' -f 1,2 "$0/host.pub")" > /etc/ssh/ssh_known_hosts
exec "$(command -v sshd)" -D -f /dev/null -o ListenAddress=127.0.0.1 -o HostKey="$0/host" \
  -o AuthorizedKeysFile="$0/key.pub" -o StrictModes=no -o PidFile=none
"#;

/// A copy of this machine in its own namespaces, reachable over SSH.
struct Machine {
    child: Child,
    namespace: Namespace,
    dir: TempDir,
}

impl Machine {
    fn new() -> Self {
        testkit::require_program("nft");
        let namespace = Namespace::with("sshd");
        let dir = TempDir::new();
        let argv = namespace.argv(&["unshare", "-m", "sh", "-c", SERVER, dir.root()]);
        let mut server = Command::new(&argv[0]);
        server.args(&argv[1..]).stdout(Stdio::null()).stderr(Stdio::null());
        let machine = Self { child: server.spawn().unwrap(), namespace, dir };
        let wait = "for i in $(seq 300); do ss -ltn | grep -q :22 && exit; sleep .1; done; exit 1";
        let up = run(&machine.namespace.argv(&["sh", "-c", wait]), "");
        assert_eq!(up.error(), None);
        machine
    }

    fn place(&self, key: &str) -> ExecutionHost {
        let identity = Some(self.dir.path(key));
        ExecutionHost::Ssh(SshLogin {
            host: "127.0.0.1".into(),
            port: Some(22),
            user: None,
            identity,
        })
    }

    fn perform(&self, request: &IoRequest) -> IoReply {
        let IoRequest::Ssh { login, line, input, .. } = request else { panic!("{request}") };
        // The client verifies the server against the copy's known hosts file.
        let within = r#"mount --bind "$0/etc" /etc && exec "$@""#;
        let mut argv = self.namespace.argv(&["unshare", "-m", "sh", "-c", within]);
        argv.push(self.dir.root().into());
        argv.extend(login.argv(line));
        run(&argv, input)
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
#[ignore = "needs root, sshd and nftables"]
fn actuators_work_over_ssh() {
    let machine = Machine::new();
    let perform = |request: &IoRequest| machine.perform(request);
    let line = |key: &str, text: &str| ShellCommand { host: machine.place(key), text: text.into() };
    let run = |line: ShellCommand| run_to_end(|replies| line.run(false, replies), perform);
    assert_eq!(run(line("key", "echo 'a  b'")), Progress::Done("a  b\n".into()));
    assert!(matches!(run(line("key", "exit 3")), Progress::Failed(_)));
    assert!(matches!(run(line("key", "kill -9 $PPID")), Progress::Unknown(_)));
    let refused = run(line("other", "true"));
    assert!(
        matches!(&refused, Progress::Failed(reason) if reason.contains("denied")),
        "{refused:?}"
    );

    let dir = machine.dir.path("locks");
    let accounts = Accounts { place: machine.place("key"), dir, ..Accounts::default() };
    let lock = |name: &str| run_to_end(|r| accounts.lock(&key("one"), name, r), perform);
    assert_eq!(lock("anna"), Progress::Done(()));
    assert!(
        matches!(lock("$(touch x)"), Progress::Failed(reason) if reason.contains("no such account"))
    );
    assert_eq!(
        run_to_end(|r| accounts.unlock(&key("one"), "anna", r), perform),
        Progress::Done(())
    );

    let firewall = Nftables { place: machine.place("key"), ..Nftables::default() };
    let traffic = Traffic::Network("203.0.113.7/32".parse().unwrap());
    let rule = FirewallRule { verdict: FirewallVerdict::Deny, traffic };
    let next = run_to_end(|r| firewall.apply(&key("one"), &rule, 600, r), perform);
    assert!(matches!(next, Progress::Done(590..=600)), "{next:?}");
}
