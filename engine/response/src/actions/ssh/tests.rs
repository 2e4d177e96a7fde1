use super::*;
use crate::actions::accounts::Accounts;
use crate::actions::nftables::Nftables;
use crate::actions::place::quoted;
use crate::actions::tests::{Folder, Namespace, converse, failed, key, run, wrote};
use crate::actions::traffic::{Ruling, Traffic, Verdict};
use serde_json::json;
use std::process::{Child, Command, Stdio};

fn login(text: serde_json::Value) -> Result<Login, String> {
    Login::to(&serde_json::from_value(text).unwrap())
}

#[test]
fn machines_are_logged_on_to_by_keys() {
    let known = login(json!({
        "type": "ssh", "address": { "ipv4": ["192.0.2.1"] }, "port": "2222",
        "authentication": { "type": "user-auth", "username": "ops" },
    }));
    let argv = known.unwrap().argv("id -un");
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
fn a_line_is_run_once_and_its_exit_code_counts() {
    let login = login(json!({ "type": "ssh", "address": { "dname": ["a"] } })).unwrap();
    let line = Line { place: Place::Ssh(login), text: "id".into() };
    let run = |begun, reply: Reply| converse(|r| line.run(begun, r), |_| reply.clone());
    assert_eq!(run(false, wrote("ops")), Next::Done("ops".into()));
    assert!(matches!(run(false, failed("no")), Next::Failed(_)));
    let lost = Reply::Exit { code: 255, output: String::new(), errors: "closed".into() };
    assert!(matches!(run(false, lost), Next::Unknown(_)));
    assert!(matches!(run(true, wrote("ops")), Next::Unknown(_)));
}

#[test]
fn a_shell_reads_back_the_very_arguments() {
    let hostile =
        ["$(touch x)", "a; rm b", "`id`", "it's", "", " ", "a\nb", "\\", "\"", "*", "~", "-n", "é"];
    let words: Vec<String> =
        ["printf", "%s\\0"].into_iter().chain(hostile).map(String::from).collect();
    let reply = run(&["sh".into(), "-c".into(), quoted(&words)], "");
    assert_eq!(reply.refusal(), None);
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
    folder: Folder,
}

impl Machine {
    fn new() -> Option<Self> {
        Namespace::with("nft")?;
        let namespace = Namespace::with("sshd")?;
        let folder = Folder::new();
        let argv = namespace.argv(&["unshare", "-m", "sh", "-c", SERVER, folder.root()]);
        let mut server = Command::new(&argv[0]);
        server.args(&argv[1..]).stdout(Stdio::null()).stderr(Stdio::null());
        let machine = Self { child: server.spawn().unwrap(), namespace, folder };
        let wait = "for i in $(seq 300); do ss -ltn | grep -q :22 && exit; sleep .1; done; exit 1";
        let up = run(&machine.namespace.argv(&["sh", "-c", wait]), "");
        assert_eq!(up.refusal(), None);
        Some(machine)
    }

    fn place(&self, key: &str) -> Place {
        let identity = Some(self.folder.path(key));
        Place::Ssh(Login { host: "127.0.0.1".into(), port: Some(22), user: None, identity })
    }

    fn perform(&self, request: &Request) -> Reply {
        let Request::Ssh { login, line, input, .. } = request else { panic!("{request}") };
        // The client verifies the server against the copy's known hosts file.
        let within = r#"mount --bind "$0/etc" /etc && exec "$@""#;
        let mut argv = self.namespace.argv(&["unshare", "-m", "sh", "-c", within]);
        argv.push(self.folder.root().into());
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
fn another_machine_is_acted_upon_by_ssh() {
    let Some(machine) = Machine::new() else { return };
    let perform = |request: &Request| machine.perform(request);
    let line = |key: &str, text: &str| Line { place: machine.place(key), text: text.into() };
    let run = |line: Line| converse(|replies| line.run(false, replies), perform);
    assert_eq!(run(line("key", "echo 'a  b'")), Next::Done("a  b\n".into()));
    assert!(matches!(run(line("key", "exit 3")), Next::Failed(_)));
    assert!(matches!(run(line("key", "kill -9 $PPID")), Next::Unknown(_)));
    let refused = run(line("other", "true"));
    assert!(matches!(&refused, Next::Failed(why) if why.contains("denied")), "{refused:?}");

    let folder = machine.folder.path("locks");
    let accounts = Accounts { place: machine.place("key"), folder, ..Accounts::default() };
    let lock = |name: &str| converse(|r| accounts.lock(&key("one"), name, r), perform);
    assert_eq!(lock("anna"), Next::Done(()));
    assert!(matches!(lock("$(touch x)"), Next::Failed(why) if why.contains("no such account")));
    assert_eq!(converse(|r| accounts.unlock(&key("one"), "anna", r), perform), Next::Done(()));

    let firewall = Nftables { place: machine.place("key"), ..Nftables::default() };
    let traffic = Traffic::Network("203.0.113.7/32".parse().unwrap());
    let ruling = Ruling { verdict: Verdict::Deny, traffic };
    let next = converse(|r| firewall.put(&key("one"), &ruling, 600, r), perform);
    assert!(matches!(next, Next::Done(590..=600)), "{next:?}");
}
