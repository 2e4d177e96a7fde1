//! Tests that the clusters of `config template` boot.

use crate::os::Stdio;
use crate::os::signal;
use crate::os::tempdir;
use crate::support::command::{ChildGuard, run_for_stdout, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::wait::{cluster_wait, until};
use std::fs;
use std::path::Path;

fn start_node(dir: &Path, name: &str, arguments: &[&str]) -> ChildGuard {
    let out = fs::File::create(dir.join(format!("{name}.out"))).unwrap();
    let error = out.try_clone().unwrap();
    let child = watchfire(dir)
        .arg("node")
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(out)
        .stderr(error)
        .spawn();
    ChildGuard(child.unwrap())
}

fn wait_ready(dir: &Path, name: &str) {
    until(&format!("{name} is ready"), || {
        fs::read_to_string(dir.join(format!("{name}.out")))
            .unwrap()
            .contains("ready: ")
            .then_some(())
    });
}

/// Boots a template on loopback by running the commands that `config template` prints.
fn boot_template(regions: &str, names: &[&str]) {
    let temp = tempdir();
    let dir = temp.path();
    let template = ["config", "template", regions, "--cluster", "prod", "--out", "etc"];
    let printed = run_for_stdout(watchfire(dir).args(template));
    // The "Edit the addresses" step.
    let port = reserve_ports();
    for file in names.iter().chain(&["operator"]) {
        let path = dir.join("etc").join(file).with_extension("toml");
        let mut config = fs::read_to_string(&path).unwrap();
        for (n, name) in (0..).zip(names) {
            let here = format!("127.0.0.1:{}", port + n);
            config = config.replace(&format!("{name}.example.net:7800"), &here);
            if name == file {
                config = config.replace("0.0.0.0:7800", &here);
            }
        }
        fs::write(&path, config).unwrap();
    }
    let mut nodes = Vec::new();
    for line in printed.lines().filter_map(|line| line.strip_prefix("  watchfire ")) {
        let words: Vec<&str> = line.split('#').next().unwrap().split_whitespace().collect();
        match words[..] {
            ["node", "--config", file, ..] => {
                let name = Path::new(file).file_stem().unwrap().to_str().unwrap();
                run_for_stdout(watchfire(dir).args(["config", "check", file]));
                nodes.push(start_node(dir, name, &words[1..]));
                wait_ready(dir, name);
            }
            ["cluster", "status", ..] => {
                let printed = run_for_stdout(watchfire(dir).args(words));
                assert!(names.iter().all(|name| printed.contains(name)), "{printed}");
            }
            _ => drop(run_for_stdout(watchfire(dir).args(words))),
        }
    }
    assert_eq!(nodes.len(), names.len(), "{printed}");
    check_rejoin(dir, names[0], &mut nodes[0]);
    // A service manager stops a node with SIGTERM.
    for mut node in nodes {
        signal(&node.0, "TERM");
        assert!(node.0.wait().unwrap().success());
    }
}

/// Checks that the first node rejoins through its configured seeds after losing its disk.
fn check_rejoin(dir: &Path, name: &str, founder: &mut ChildGuard) {
    signal(&founder.0, "TERM");
    founder.0.wait().unwrap();
    fs::remove_dir_all(dir.join("etc").join(name)).unwrap();
    let operator = ["--cluster", "etc/operator.toml"];
    cluster_wait(dir, &operator);
    run_for_stdout(watchfire(dir).args(["cluster", "remove", name]).args(operator));
    cluster_wait(dir, &operator);
    *founder = start_node(dir, name, &["--config", &format!("etc/{name}.toml")]);
    wait_ready(dir, name);
    let members = run_for_stdout(watchfire(dir).args(["cluster", "members"]).args(operator));
    let own = members.lines().find(|line| line.starts_with(name)).unwrap();
    assert!(!own.contains(" 1 "), "the node must rejoin with a new ID: {members}");
    assert!(members.lines().count() > 3, "{members}");
}

#[test]
fn one_region_template_boots() {
    boot_template("1-region", &["eu-1", "eu-2", "eu-3"]);
}

#[test]
fn three_region_template_boots() {
    boot_template("3-region", &["eu-1", "us-1", "ap-1"]);
}

#[test]
fn five_region_template_boots() {
    boot_template("5-region", &["eu-1", "us-1", "ap-1", "sa-1", "af-1"]);
}
