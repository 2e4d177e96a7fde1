//! Tests of full, failing, corrupt and lost disks. The affected node must exit with recovery
//! instructions, the others must continue, and following the instructions must bring the node back.

use crate::support::command::run_ok;
use crate::support::files::corrupt;
use crate::support::nodes::NODE_NAMES;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::{WAIT_TIMEOUT, until};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

impl ThreeNodes {
    /// Checks that the others keep committing while a node is down, and that the node then rejoins
    /// with its old identity.
    fn check_rejoins(&mut self, name: &'static str, flag: &str) {
        let (id, incarnation) = self.identity(name);
        self.commit_flag(flag);
        self.run(name);
        self.wait_ready(name);
        self.assert_converged();
        assert_eq!(self.identity(name), (id, incarnation + 1));
    }

    /// Removes a node that has lost its Raft state, and checks that it joins under a new identity.
    fn check_joins_as_new(&mut self, name: &'static str, flag: &str) {
        let (id, _) = self.identity(name);
        self.commit_flag(flag);
        self.settle();
        self.cluster(&["remove", name]).unwrap();
        let _ = fs::remove_dir_all(self.data(name));
        self.run(name);
        self.wait_ready(name);
        self.assert_converged();
        assert!(self.identity(name).0 > id);
    }
}

#[test]
fn failed_fsync_stops_node_until_restart() {
    let mut world = ThreeNodes::start();
    for (n, name) in (0..).zip(NODE_NAMES) {
        let fault = world.dir().join(format!("{name}.fault"));
        fs::write(&fault, "").unwrap();
        // The node hits the fault on its next write, while the others commit.
        world.commit_flag(&format!("while-{n}"));
        let output = world.wait_for_failure(name);
        assert!(output.contains("the disk failed, stopping this node"), "{output}");
        fs::remove_file(&fault).unwrap();
        world.check_rejoins(name, &format!("after-{n}"));
    }
}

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

/// A small tmpfs in a mount namespace that lasts as long as this value.
pub struct SmallDisk {
    holder: Child,
    /// The working directory for commands, which is the parent of the mount point.
    cwd: PathBuf,
}

impl SmallDisk {
    pub fn mount(mount_point: &Path, size: &str) -> Self {
        fs::create_dir_all(mount_point).unwrap();
        let mount = format!("mount -t tmpfs -o size={size} tmpfs \"$0\" && : > \"$0/.there\"");
        let mut holder = Command::new("unshare");
        holder.args(["-Urm", "sh", "-c", &format!("{mount} && cat")]).arg(mount_point);
        let holder = holder.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap();
        let mut disk = Self { holder, cwd: mount_point.parent().unwrap().to_owned() };

        until("the tmpfs is mounted", || {
            let exit = disk.holder.try_wait().unwrap();
            assert_eq!(exit, None, "cannot mount a tmpfs in a user namespace");
            let mounted = disk.inside("test").arg("-e").arg(mount_point.join(".there")).status();
            mounted.unwrap().success().then_some(())
        });
        disk
    }

    /// Returns the path by which a process outside the namespace reaches an absolute path in it.
    pub fn path_from_outside(&self, path: &Path) -> PathBuf {
        format!("/proc/{}/root{}", self.holder.id(), path.display()).into()
    }

    /// Returns a command that runs inside the namespace.
    pub fn inside(&self, program: impl AsRef<std::ffi::OsStr>) -> Command {
        let mut command = Command::new("nsenter");
        let target = self.holder.id().to_string();
        command.args(["-t", &target, "-U", "-m", "--preserve-credentials", "--"]);
        // Change directory only after entering the namespace, so that paths resolve there.
        command.args(["sh", "-c", "cd \"$0\" && exec \"$@\""]).arg(&self.cwd).arg(program);
        command.stderr(Stdio::null());
        command
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}

#[test]
fn full_disk_stops_node_until_space_is_freed() {
    let mut world = ThreeNodes::start();
    let name = "us-1";
    world.stop(name);
    let data = world.data(name);
    let saved = world.dir().join("kept");
    fs::rename(&data, &saved).unwrap();
    let disk = SmallDisk::mount(&data, "48m");
    run_ok(disk.inside("cp").arg("-a").arg(saved.join(".")).arg(&data));
    let inside = |world: &ThreeNodes| {
        let plain = world.command(name);
        let mut command = disk.inside(plain.get_program());
        command.args(plain.get_args()).stdin(Stdio::null());
        command
    };
    world.spawn(name, inside(&world));
    world.wait_ready(name);
    world.assert_converged();
    let fill = data.join("fill");
    let _full = disk
        .inside("dd")
        .args(["if=/dev/zero", "bs=64k"])
        .arg(format!("of={}", fill.display()))
        .status();
    // Committed entries eventually need space in the node's files. The other nodes have room.
    let since = Instant::now();
    let mut n = 0;
    while world.nodes.get_mut(name).unwrap().try_wait().unwrap().is_none() {
        assert!(
            since.elapsed() < WAIT_TIMEOUT,
            "the node is still running: {}",
            world.output(name)
        );
        world.commit_flag(&format!("full-{n}"));
        n += 1;
    }
    let output = world.wait_for_failure(name);
    assert!(output.contains("the disk failed, stopping this node"), "{output}");
    assert!(output.contains("No space left on device"), "{output}");
    world.commit_flag("others");
    run_ok(disk.inside("rm").arg(&fill));
    world.spawn(name, inside(&world));
    world.wait_ready(name);
    world.assert_converged();
}
