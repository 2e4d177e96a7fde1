//! Runs the commands in `docs/operations/install.md` verbatim on simulated machines.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the shell code blocks of a Markdown page.
pub fn commands(page: &str) -> Vec<String> {
    let text = fs::read_to_string(root().join(page)).unwrap();
    let blocks = text.split("\n```sh\n").skip(1);
    blocks.map(|rest| rest.split_once("```").unwrap().0.to_owned()).collect()
}

/// Runs scripts on the machines that `install/machines` sets up; that script documents how they
/// differ from real ones. Returns the output.
fn on_machines(scripts: &[String]) -> String {
    let isolated = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
    let unshare = || {
        let mut command = Command::new("timeout");
        command.args(["600", "unshare"]).args(isolated).stdin(Stdio::null());
        command
    };
    let needed = "ip link add lan type bridge\n\
        for tool in readelf systemd-analyze runuser; do command -v $tool; done";
    let probe = unshare().args(["sh", "-ec", needed]).output().unwrap();
    assert!(probe.status.success(), "needs root, iproute2, binutils and systemd: {probe:?}");

    let temp = tempfile::tempdir().unwrap();
    let (steps, log) = (temp.path().join("steps"), temp.path().join("log"));
    fs::create_dir(&steps).unwrap();
    for (n, script) in scripts.iter().enumerate() {
        fs::write(steps.join(format!("{n:02}")), script).unwrap();
    }
    let out = fs::File::create(&log).unwrap();
    let status = unshare()
        .arg(root().join("tests/counterparts/install/machines"))
        .args([root(), Path::new(env!("CARGO_BIN_EXE_watchfire")), &steps])
        .stderr(out.try_clone().unwrap())
        .stdout(out)
        .status()
        .unwrap();
    let output = fs::read_to_string(&log).unwrap();
    assert!(status.success(), "{status}\n{output}");
    output
}

#[test]
fn install_guide_yields_a_three_region_cluster() {
    let mut steps = commands("docs/operations/install.md");
    assert_eq!(steps.len(), 10, "{steps:#?}");
    // Finally, check that all nodes are members and that none runs as root.
    steps.push(
        "watchfire cluster members --cluster etc/operator.toml\n\
         for node in eu-1 eu-2 us-1 ap-1; do\n\
         ssh root@$node.example.net 'ps -o user:20= -p $(cat /run/watchfire@*.pid)'\n\
         done\n"
            .into(),
    );
    let output = on_machines(&steps);
    let scan = |line: &str| line.contains(" open ") && line.ends_with(" scan");
    assert!(output.lines().any(scan), "{output}");
    let (_, end) = output.rsplit_once("watchfire cluster members").unwrap();
    assert_eq!(end.lines().filter(|line| line.trim() == "watchfire").count(), 4, "{output}");
}

#[test]
fn systemd_unit_is_valid_and_hardened() {
    let script = "\
        install /run/built /usr/bin/watchfire\n\
        install -m 644 deploy/systemd/watchfire@.service /usr/lib/systemd/system/\n\
        systemd-analyze verify watchfire@eu-1.service\n\
        systemd-analyze security --offline=yes --threshold=20 watchfire@eu-1.service\n";
    on_machines(&[script.to_owned()]);
}
