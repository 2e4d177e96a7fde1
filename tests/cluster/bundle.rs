//! Bundle rollout in a multi-process cluster: a good bundle reaches all nodes, and a poisoned one
//! is rolled back.

use crate::os::tempdir;
use crate::support::command::try_run;
use crate::support::conn::Conn;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::scenarios::bundle::{list, versions_in_use};
use crate::support::wait::{settle, until};
use models::bundle::Bundle;
use models::calibration::Calibrator;
use std::path::Path;

/// A minimal playbook that can be published.
const PLAYBOOK: &str = r#"{
  "type": "playbook", "spec_version": "cacao-2.0", "name": "isolate",
  "id": "playbook--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ab",
  "created_by": "identity--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ac",
  "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
  "workflow_start": "start--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ad",
  "workflow": {
    "start--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ad": {
      "type": "start", "on_completion": "end--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ae"
    },
    "end--4f0c2a9e-5d1b-4c3a-8e7f-0123456789ae": { "type": "end" }
  }
}"#;

/// Writes `poison.model`: the models of `good.model`, calibrated so that every score looks
/// anomalous.
fn poison(dir: &Path) {
    let good = Bundle::decode(&std::fs::read(dir.join("good.model")).unwrap()).unwrap();
    let low: Vec<f32> = (0..100).map(|n| -1e6 + n as f32).collect();
    let mut classes = good.classes.clone();
    for models in classes.values_mut() {
        for model in &mut models.models {
            model.calibrator = Calibrator::fit(&low).unwrap();
        }
    }
    let poison = Bundle::new(2, good.seed, "poison", classes).unwrap();
    std::fs::write(dir.join("poison.model"), poison.encode().unwrap()).unwrap();
}

#[test]
fn good_bundle_rolls_out_and_poisoned_bundle_rolls_back() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    for (name, seed, flows) in [("good", 8, 4_000), ("some", 9, 600), ("more", 10, 1_500)] {
        std::fs::write(dir.join(format!("{name}.log")), Conn::log(seed, 0.2, false, flows))
            .unwrap();
    }
    try_run(dir, &["train", "good.log", "--out", "good.model"]).unwrap();
    poison(dir);
    let _nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::THREE_REGIONS);
    try_run(dir, &["bundle", "register", "nothing.model"]).unwrap_err();
    let refused = try_run(dir, &["bundle", "register", "good.log"]).unwrap_err();
    assert!(refused.contains("self-test"), "{refused}");
    let plan = try_run(dir, &["bundle", "register", "good.model", "--plan"]).unwrap();
    assert!(plan.contains("3 nodes will fetch and test the bundle"), "{plan}");
    try_run(dir, &["bundle", "register", "good.log", "--plan"]).unwrap_err();
    let stdout = try_run(dir, &["bundle", "register", "good.model"]).unwrap();
    assert!(stdout.contains("bundle 1 is registered"), "{stdout}");
    let early = try_run(dir, &["bundle", "canary", "1", "--region", "eu"]).unwrap_err();
    assert!(early.contains("watchfire bundle shadow"), "{early}");
    try_run(dir, &["bundle", "shadow", "1"]).unwrap();
    try_run(dir, &["bundle", "canary", "1", "--region", "eu"]).unwrap();
    let plan = try_run(dir, &["bundle", "activate", "1", "--plan"]).unwrap();
    assert!(plan.contains("all nodes switch from") && plan.contains("to bundle 1;"), "{plan}");
    try_run(dir, &["bundle", "activate", "1"]).unwrap();
    settle(dir);
    assert_eq!(versions_in_use(dir), [Some(1); 3]);
    try_run(dir, &["send", "some.log", "--quiet"]).unwrap();

    let stdout = try_run(dir, &["bundle", "register", "poison.model"]).unwrap();
    assert!(stdout.contains("bundle 2 is registered"), "{stdout}");
    try_run(dir, &["bundle", "shadow", "2"]).unwrap();
    try_run(dir, &["bundle", "canary", "2", "--region", "us"]).unwrap();
    settle(dir);
    let nodes = &list(dir)["nodes"];
    assert_eq!([&nodes["us-1"]["uses"], &nodes["eu-1"]["uses"]], [2, 1]);
    try_run(dir, &["send", "more.log", "--quiet"]).unwrap();
    until("bundle 2 is rolled back", || {
        (list(dir)["bundles"]["2"]["stage"] == "rolled back").then_some(())
    });
    settle(dir);
    assert_eq!(versions_in_use(dir), [Some(1); 3]);
    let stdout = try_run(dir, &["bundle", "list"]).unwrap();
    // The reason depends on whether the shadow scores or the live verdicts are reported first.
    let reasons =
        ["reason: too many new alerts, events: ", "reason: more alerts than other regions"];
    assert!(reasons.iter().any(|reason| stdout.contains(reason)), "{stdout}");

    std::fs::write(dir.join("isolate.json"), r#"{"type":"playbook"}"#).unwrap();
    let refused = try_run(dir, &["playbook", "publish", "isolate.json", "--plan"]).unwrap_err();
    assert!(refused.contains("workflow is missing"), "{refused}");
    std::fs::write(dir.join("isolate.json"), PLAYBOOK).unwrap();
    let plan = try_run(dir, &["playbook", "publish", "isolate.json", "--plan"]).unwrap();
    assert!(
        plan.contains("3 nodes will store a new version of isolate (earlier versions: 0)"),
        "{plan}"
    );
    let none = try_run(dir, &["playbook", "list"]).unwrap();
    assert!(none.contains("no playbooks"), "a plan must not change anything: {none}");
    let stdout = try_run(dir, &["playbook", "publish", "isolate.json"]).unwrap();
    let plan = try_run(dir, &["playbook", "publish", "isolate.json", "--plan"]).unwrap();
    assert!(plan.contains("no change: already version 1 of isolate"), "{plan}");
    let plan = try_run(dir, &["playbook", "activate", "isolate", "1", "--plan"]).unwrap();
    assert!(plan.contains("version 1 of isolate becomes active (previously: none)"), "{plan}");
    assert!(stdout.contains("isolate, version 1, is published"), "{stdout}");
    try_run(dir, &["playbook", "activate", "isolate", "2"]).unwrap_err();
    try_run(dir, &["playbook", "activate", "isolate", "1"]).unwrap();
    let stdout = try_run(dir, &["playbook", "list"]).unwrap();
    assert!(stdout.contains("  active"), "{stdout}");
}
