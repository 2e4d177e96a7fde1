//! Tests of the files in `deploy/`: the templates boot, and the image's root file system runs both
//! on its own and as configured for Compose.

use crate::cluster::until;
use crate::command::{signal, watchfire};
use crate::ports::reserve_ports;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

const READY_TIMEOUT: Duration = Duration::from_secs(60);

pub fn deploy() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy")
}

pub fn run_ok(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}\n{printed}{error}");
    printed
}

/// A node process that is killed on drop.
struct Node(Child);

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn start_node(dir: &Path, name: &str, arguments: &[&str]) -> Node {
    let out = fs::File::create(dir.join(format!("{name}.out"))).unwrap();
    let error = out.try_clone().unwrap();
    let child = watchfire(dir)
        .arg("node")
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(out)
        .stderr(error)
        .spawn();
    Node(child.unwrap())
}

fn wait_ready(dir: &Path, name: &str) {
    let since = Instant::now();
    loop {
        let printed = fs::read_to_string(dir.join(format!("{name}.out"))).unwrap();
        if printed.contains("ready: ") {
            return;
        }
        assert!(since.elapsed() < READY_TIMEOUT, "{name}: {printed}");
        sleep(Duration::from_millis(50));
    }
}

/// Boots a template on loopback by running the commands that `config template` prints.
fn boot_template(regions: &str, names: &[&str]) {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let template = ["config", "template", regions, "--cluster", "prod", "--out", "etc"];
    let printed = run_ok(watchfire(dir).args(template));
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
                run_ok(watchfire(dir).args(["config", "check", file]));
                nodes.push(start_node(dir, name, &words[1..]));
                wait_ready(dir, name);
            }
            ["cluster", "status", ..] => {
                let printed = run_ok(watchfire(dir).args(words));
                assert!(names.iter().all(|name| printed.contains(name)), "{printed}");
            }
            _ => drop(run_ok(watchfire(dir).args(words))),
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
fn check_rejoin(dir: &Path, name: &str, founder: &mut Node) {
    signal(&founder.0, "TERM");
    founder.0.wait().unwrap();
    fs::remove_dir_all(dir.join("etc").join(name)).unwrap();
    let operator = ["--cluster", "etc/operator.toml"];
    let remove = || watchfire(dir).args(["cluster", "remove", name]).args(operator).output();
    until("the node is removed", || remove().unwrap().status.success().then_some(()));
    let status = || watchfire(dir).args(["cluster", "status"]).args(operator).output();
    until("the remaining nodes are healthy", || status().unwrap().status.success().then_some(()));
    *founder = start_node(dir, name, &["--config", &format!("etc/{name}.toml")]);
    wait_ready(dir, name);
    let members = run_ok(watchfire(dir).args(["cluster", "members"]).args(operator));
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

#[test]
fn image_is_self_contained() {
    let temp = tempfile::tempdir().unwrap();
    let image = temp.path().join("image");
    let binary = env!("CARGO_BIN_EXE_watchfire");
    run_ok(Command::new(deploy().join("image/build")).arg(binary).arg(&image));
    assert!(image.join("Dockerfile").exists());
    let inside = ["--map-root-user", "--root"];
    let run = |arguments: &[&str]| {
        let mut command = Command::new("unshare");
        command.args(inside).arg(image.join("rootfs")).arg("/bin/watchfire").args(arguments);
        command.env_clear().output()
    };
    let version = match run(&["--version"]) {
        Ok(output) => output,
        Err(error) => return testkit::skip(&format!("cannot run unshare: {error}")),
    };
    let printed = String::from_utf8_lossy(&version.stderr).into_owned();
    if printed.contains("unshare failed") || printed.contains("Operation not permitted") {
        return testkit::skip(&format!("cannot create a user namespace: {printed}"));
    }
    assert!(version.status.success(), "{printed}");
    // Creating a CA shows that threads, files and signatures work in the image too.
    let init = run(&["ca", "init", "demo", "--folder", "/data"]).unwrap();
    assert!(init.status.success(), "{}", String::from_utf8_lossy(&init.stderr));
    assert!(image.join("rootfs/data/ca.pem").exists());
}

/// Emulates a service in compose.yaml without Docker: mounts its directories and volumes, then runs
/// the image's binary as the image's user.
fn service_command(compose: &str, service: &str, arguments: Option<&str>) -> Command {
    let (_, rest) = compose.split_once(&format!("\n  {service}:\n    <<: *node\n")).unwrap();
    let list = |name: &str| -> Vec<String> {
        let line = rest.lines().find_map(|line| line.trim().strip_prefix(name)).unwrap();
        serde_json::from_str(line).unwrap()
    };
    let mut script = String::from("set -e\n");
    for volume in list("volumes: ") {
        let (from, to) = volume.split_once(':').unwrap();
        let to = to.trim_end_matches(":ro");
        if !from.starts_with('.') {
            script += &format!("install -d -o 10001 {from}\n");
        }
        script += &format!("mount --bind {from} image/rootfs{to}\n");
    }
    let arguments = arguments.map_or_else(|| list("command: ").join(" "), str::to_owned);
    script += &format!(
        "exec chroot --userspec=10001:10001 image/rootfs /bin/watchfire {arguments} \
         >>{service}.out 2>&1"
    );
    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-c", &script]);
    command
}

#[test]
fn compose_cluster_is_reachable_from_the_host() {
    let temp = tempfile::tempdir().unwrap();
    run_ok(Command::new("cp").arg("-r").arg(deploy()).arg(temp.path()));
    let dir = &temp.path().join("deploy/compose");
    let _ = fs::remove_dir_all(dir.join("etc"));
    let _ = fs::remove_dir_all(dir.join("image"));
    run_ok(Command::new(dir.join("prepare")).arg(env!("CARGO_BIN_EXE_watchfire")));
    let root = Command::new("unshare").args(["--mount", "chroot", "/", "true"]).status();
    if !root.is_ok_and(|status| status.success()) {
        return testkit::skip("only root can enter the image as its user");
    }
    // The configured ports are fixed, so replace them with free ones.
    let port = reserve_ports();
    for file in ["operator.toml", "eu-1/eu-1.toml", "us-1/us-1.toml", "ap-1/ap-1.toml"] {
        let mut config = fs::read_to_string(dir.join("etc").join(file)).unwrap();
        for n in 0..3 {
            config = config.replace(&format!(":{}\"", 7_801 + n), &format!(":{}\"", port + n));
        }
        fs::write(dir.join("etc").join(file), config).unwrap();
    }
    let compose = fs::read_to_string(dir.join("compose.yaml")).unwrap();
    let (_, bootstrap_args) = compose.split_once("docker compose run --rm eu-1 ").unwrap();
    let bootstrap_args = bootstrap_args.lines().next().unwrap();
    run_ok(service_command(&compose, "eu-1", Some(bootstrap_args)).current_dir(dir));
    let run = |name| Node(service_command(&compose, name, None).current_dir(dir).spawn().unwrap());
    let _nodes = ["eu-1", "us-1", "ap-1"].map(run);
    let status = ["cluster", "status", "--cluster", "etc/operator.toml"];
    until("the host reaches all three nodes", || {
        let output = watchfire(dir).args(status).output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        (output.status.success() && printed.matches("127.0.0.1:").count() == 3).then_some(())
    });
}
