//! Tests the archive on a file system that fills up.

use crate::storage_faults::SmallDisk;
use crate::support::command::{ChildGuard, run, run_ok, try_run};
use crate::support::ports::reserve_ports;
use crate::support::queries::{findings, warnings};
use crate::support::scenarios::archive::{
    assert_records, complete_search, send_attack, start_region,
};
use crate::support::scenarios::archive_storage::guesses;
use crate::support::wait::{settle, until};
use std::fs;
use std::io::Write as _;
use std::net::TcpStream;
use std::process::Stdio;

#[test]
fn full_disk_keeps_detecting_and_the_sender_keeps_its_records() {
    let region = start_region(1, "[archive]\npath = \"../small\"\n");
    let dir = &region.dir().to_owned();
    region.nodes.kill("eu-1");
    let disk = SmallDisk::mount(&dir.join("small"), "8m");
    let mut node = disk.inside(env!("CARGO_BIN_EXE_watchfire"));
    node.args(["node", "--config", "watchfire-cluster/eu-1.toml"]).stdout(Stdio::null());
    let _node = ChildGuard(node.spawn().unwrap());
    run_ok(disk.inside("dd").args(["if=/dev/zero", "of=small/fill", "bs=64k", "count=120"]));
    settle(dir);
    fs::write(dir.join("first.log"), guesses(0, 200)).unwrap();
    let refusal = try_run(dir, &["send", "first.log", "--timeout", "5s"]).unwrap_err();
    assert!(refusal.contains("free some space"), "{refusal}");
    settle(dir);
    let found = findings(dir, &[]);
    assert!(!found.is_empty());
    assert!(warnings(dir).contains("free some space"));

    run_ok(disk.inside("rm").arg("small/fill"));
    region.run("send first.log");
    assert_records(dir, 200);
    complete_search(dir, "*", &[]);
    assert_eq!(findings(dir, &[])[0]["verdicts"], found[0]["verdicts"]);
}

#[test]
fn gap_survives_a_restart_although_the_history_cannot_be_written() {
    let cluster = start_region(1, "");
    cluster.nodes.kill("eu-1");
    let archive = cluster.dir().join("small");
    let disk = SmallDisk::mount(&archive, "1m");
    let syslog = format!("127.0.0.1:{}", reserve_ports());
    let path = disk.path_from_outside(&archive);
    let tables = format!("[archive]\npath = {path:?}\n[[syslog]]\nlisten = '{syslog}'\n");
    cluster.nodes.configure("eu-1", &tables);
    cluster.nodes.start("eu-1");
    cluster.settle();
    send_attack(&cluster);

    fs::write(disk.path_from_outside(&archive).join("fill"), vec![1; 1 << 20]).unwrap_err();
    TcpStream::connect(&syslog).unwrap().write_all(guesses(0, 1).as_bytes()).unwrap();
    let marker = || {
        let mut names = fs::read_dir(&path).unwrap().map(|file| file.unwrap().path());
        names.find(|name| name.extension().is_some_and(|own| own == "gap"))
    };
    until("the gap is marked", || marker().filter(|name| !name.ends_with("none.gap")));
    cluster.nodes.restart("eu-1");

    until("the search names the gap", || {
        let output = run(cluster.dir(), &["search", "*", "--output", "json"]);
        String::from_utf8_lossy(&output.stdout).contains("could not be archived").then_some(())
    });
}
