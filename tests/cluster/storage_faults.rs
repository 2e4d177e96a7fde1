//! Tests nodes whose files are corrupt or lost.

use crate::support::files::corrupt;
use crate::support::three_nodes::ThreeNodes;
use std::fs;

#[test]
fn corrupt_file_error_gives_working_recovery_steps() {
    let mut world = ThreeNodes::start();
    world.commit_flag("first");
    for (file, name, advice) in [
        ("threats.redb", "us-1", "move the file away and restart the node"),
        ("events.redb", "ap-1", "Move it aside and restart the node"),
    ] {
        world.stop(name);
        let path = world.data(name).join(file);
        corrupt(&path);
        world.run(name);
        let output = world.wait_for_failure(name);
        assert!(output.contains(file) && output.contains("corrupt"), "{output}");
        assert!(output.contains(advice), "{output}");
        fs::rename(&path, path.with_extension("bad")).unwrap();
        world.check_rejoins(name, file);
    }
    for (file, name) in [("raft.redb", "eu-1"), ("state.redb", "us-1")] {
        world.stop(name);
        corrupt(&world.data(name).join(file));
        world.run(name);
        let output = world.wait_for_failure(name);
        assert!(output.contains(file) && output.contains("corrupt"), "{output}");
        assert!(output.contains(&format!("watchfire cluster remove {name}")), "{output}");
        world.check_joins_as_new(name, file);
    }
}

#[test]
fn node_with_lost_state_cannot_keep_its_identity() {
    let mut world = ThreeNodes::start();
    world.commit_flag("first");
    let name = "ap-1";
    // Remove only the applied state, which cannot be rebuilt because the log no longer has the
    // early entries.
    world.stop(name);
    let state = world.data(name).join("state.redb");
    fs::rename(&state, state.with_extension("kept")).unwrap();
    world.run(name);
    let output = world.wait_for_failure(name);
    assert!(output.contains("state.redb is missing"), "{output}");
    fs::rename(state.with_extension("kept"), &state).unwrap();
    // Remove the journal, which holds the most recent log entries.
    let journal = world.data(name).join("raft.journal");
    fs::rename(&journal, journal.with_extension("kept")).unwrap();
    world.run(name);
    let output = world.wait_for_failure(name);
    assert!(output.contains("raft.journal is missing"), "{output}");
    assert!(output.contains(&format!("watchfire cluster remove {name}")), "{output}");
    fs::rename(journal.with_extension("kept"), &journal).unwrap();
    world.check_rejoins(name, "back");
    let (id, _) = world.identity(name);
    let mut node = world.nodes.remove(name).unwrap();
    node.kill().unwrap();
    node.wait().unwrap();
    fs::rename(world.data(name), world.dir().join("lost")).unwrap();
    world.run(name);
    let output = world.wait_for_failure(name);
    assert!(output.contains(&format!("watchfire cluster remove {name}")), "{output}");
    world.commit_flag("second");
    world.settle();
    world.cluster(&["remove", name]).unwrap();
    let _ = fs::remove_dir_all(world.data(name));
    world.run(name);
    world.wait_ready(name);
    world.assert_converged();
    assert!(world.identity(name).0 > id);
}
