//! Tests that an erasure reaches the console's caches and the files that a node writes.

use crate::support::cluster::Cluster;
use crate::support::logs::{log_cleared, now};
use crate::support::nodes::Layout;
use crate::support::scenarios::incident_pages::Page;
use crate::support::scenarios::logons::{OUTSIDE, break_in};
use serde_json::Value;
use std::fs;

const NAME: &str = "kimberly";

fn send_break_in(cluster: &Cluster) {
    fs::write(cluster.dir().join("auth.log"), break_in(0, NAME, OUTSIDE)).unwrap();
    cluster.run("send auth.log --year 2026");
    cluster.settle();
}

#[test]
fn pages_that_were_open_lose_the_erased_name_at_once() {
    let cluster = Cluster::start();
    send_break_in(&cluster);
    let sessions = [(0, "ann"), (1, "bob"), (2, "cem")];
    let sessions = sessions.map(|(node, name)| cluster.sign_in(node, name, "analyst"));
    let incident = format!("/incidents/{}", Page::open(&sessions[0], NAME).id);
    for session in &sessions {
        session.wait_for(&incident, &format!("Accepted password for {NAME}"));
    }

    cluster.run(&format!("privacy erase {NAME} --yes --force"));

    for session in &sessions {
        for path in [&*incident, "/incidents", "/threats"] {
            let page = session.get(path);
            assert!(page.status == 200 && !page.body.contains(NAME), "{path}: {}", page.body);
        }
    }
}

#[test]
fn output_files_lose_the_erased_name_and_keep_their_offsets() {
    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        nodes.edit_all_configs(|config| config.replace("# output = ", "output = "));
    });
    let mut files = vec![cluster.nodes.data("findings.jsonl")];
    for format in ["ocsf", "ecs", "cef", "leef"] {
        cluster.run(&format!("notify add {format} file --format {format}"));
        files.push(cluster.nodes.data("eu-1").join(format!("notify/{format}.findings")));
    }
    let read_all = || files.iter().map(|file| fs::read_to_string(file).unwrap()).collect();
    cluster.settle();
    send_break_in(&cluster);
    let before: Vec<String> = read_all();

    cluster.run(&format!("privacy erase {NAME} --yes --force"));

    for (before, after) in before.iter().zip(read_all()) {
        assert!(before.contains(NAME), "{before}");
        assert!(!after.contains(NAME) && after.contains(OUTSIDE), "{after}");
        for (old, new) in before.lines().zip(after.lines()) {
            assert_eq!(old.len(), new.len());
            assert_eq!(serde_json::from_str::<Value>(new).is_ok(), old.starts_with('{'), "{new}");
        }
    }

    // Later activity under that name is reported, and survives the erasure of someone else.
    let later = now() + jiff::SignedDuration::from_hours(2);
    cluster.post_log(0, &log_cleared(NAME, &later.to_string()));
    cluster.settle();
    cluster.run("privacy erase someone --yes --force");
    for text in read_all() {
        assert!(text.contains(NAME), "{text}");
    }
}
