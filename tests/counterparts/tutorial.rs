//! Runs the commands of `docs/tutorial.md`, in a network namespace with a firewall of its own.

use crate::install::commands;
use crate::support::command::text;
use std::path::Path;
use std::process::Command;

/// Shell functions for the moments at which a reader waits or looks at the result.
const PRELUDE: &str = r#"
ip link set lo up
eventually() { for _ in $(seq 600); do "$@" && return; sleep 0.1; done; return 1; }
prints() { local pattern=$1; shift; "$@" | grep "$pattern"; }
is_blocked() { prints 'deny 203.0.113.77' nft list table inet watchfire; }
is_unblocked() { ! is_blocked; }
"#;

/// Returns the script for one block of the tutorial, with the checks that its text promises.
fn script(block: &str) -> String {
    let checks = match block.trim_end() {
        "cargo install --locked --path ." => return String::new(),
        "watchfire up" => {
            return "watchfire up >up.log 2>&1 &\neventually grep '^ready[.]' up.log\n".into();
        }
        "watchfire findings incidents" => {
            "watchfire cluster wait\nprints 0900bfb9354b watchfire findings incidents"
        }
        "watchfire respond list" => {
            "watchfire cluster wait\nprints succeeded watchfire respond list\nis_blocked\n\
             run=$(watchfire respond list | awk '/succeeded/ { print $1 }')"
        }
        "watchfire respond undo RUN" => {
            "watchfire cluster wait\nis_unblocked\necho the block is undone"
        }
        _ => "",
    };
    format!("{}{checks}\n", block.replace(" RUN", " \"$run\""))
}

#[test]
fn tutorial_ends_with_a_closed_finding_and_an_undone_block() {
    let unshare = || {
        let mut command = Command::new("timeout");
        command.args(["600", "unshare", "--net", "--pid", "--fork", "--kill-child"]);
        command.args(["--mount-proc", "sh", "-ec"]);
        command
    };
    let probe = unshare().arg("ip link && nft list tables").output().unwrap();
    assert!(probe.status.success(), "needs root, iproute2 and nftables: {probe:?}");

    let steps: String = commands("docs/tutorial.md").iter().map(|block| script(block)).collect();
    let last = "watchfire cluster wait\nprints '0900bfb9354b.*closed' watchfire findings list";
    let temp = tempfile::tempdir().unwrap();
    let bin = Path::new(env!("CARGO_BIN_EXE_watchfire")).parent().unwrap().display();
    let output = unshare()
        .arg(format!("{PRELUDE}{steps}{last}"))
        .current_dir(temp.path())
        .env("PATH", format!("{bin}:{}", std::env::var("PATH").unwrap()))
        .env("XDG_STATE_HOME", temp.path())
        .output()
        .unwrap();
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert!(output.status.success(), "{printed}");
    for expected in ["2 incidents", "watchfire explain 7e250e860698", "the block is undone"] {
        assert!(printed.contains(expected), "{expected}: {printed}");
    }
}
