//! Tests real nodes whose disk fails or fills up.

use crate::support::command::run_ok;
use crate::support::nodes::NODE_NAMES;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::{WAIT_TIMEOUT, until};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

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
