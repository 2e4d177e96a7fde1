//! Tests of the files in `deploy/`: the templates boot, and the image's root file system runs both
//! on its own and as configured for Compose.

use crate::cluster::{ports, until};
use crate::command::{signal, watchfire};
use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

const LONG: Duration = Duration::from_secs(60);

pub fn deploy() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy")
}

pub fn done(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}\n{said}{error}");
    said
}

/// A node process that is killed on drop.
struct Node(Child);

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn node(at: &Path, name: &str, arguments: &[&str]) -> Node {
    let out = fs::File::create(at.join(format!("{name}.out"))).unwrap();
    let error = out.try_clone().unwrap();
    let child = watchfire(at)
        .arg("node")
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(out)
        .stderr(error)
        .spawn();
    Node(child.unwrap())
}

fn ready(at: &Path, name: &str) {
    let since = Instant::now();
    loop {
        let said = fs::read_to_string(at.join(format!("{name}.out"))).unwrap();
        if said.contains("ready: ") {
            return;
        }
        assert!(since.elapsed() < LONG, "{name}: {said}");
        sleep(Duration::from_millis(50));
    }
}

/// Boots a template on loopback by running the commands that `config template` prints.
fn boots(regions: &str, names: &[&str], thousand: u16) {
    let folder = tempfile::tempdir().unwrap();
    let at = folder.path();
    let template = ["config", "template", regions, "--cluster", "prod", "--out", "etc"];
    let said = done(watchfire(at).args(template));
    // The "Edit the addresses" step.
    let first = thousand * 1_000 + (std::process::id() % 100) as u16 * 8;
    let free = |p: u16| TcpListener::bind(("127.0.0.1", p)).is_ok();
    let port = (first..first + 990).find(|p| (*p..p + 5).all(free)).unwrap();
    for file in names.iter().chain(&["operator"]) {
        let path = at.join("etc").join(file).with_extension("toml");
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
    for line in said.lines().filter_map(|line| line.strip_prefix("  watchfire ")) {
        let words: Vec<&str> = line.split('#').next().unwrap().split_whitespace().collect();
        match words[..] {
            ["node", "--config", file, ..] => {
                let name = Path::new(file).file_stem().unwrap().to_str().unwrap();
                done(watchfire(at).args(["config", "check", file]));
                nodes.push(node(at, name, &words[1..]));
                ready(at, name);
            }
            ["cluster", "status", ..] => {
                let said = done(watchfire(at).args(words));
                assert!(names.iter().all(|name| said.contains(name)), "{said}");
            }
            _ => drop(done(watchfire(at).args(words))),
        }
    }
    assert_eq!(nodes.len(), names.len(), "{said}");
    comes_back(at, names[0], &mut nodes[0]);
    // A service manager stops a node with SIGTERM.
    for mut node in nodes {
        signal(&node.0, "TERM");
        assert!(node.0.wait().unwrap().success());
    }
}

/// Checks that the first node rejoins through its configured seeds after losing its disk.
fn comes_back(at: &Path, name: &str, founder: &mut Node) {
    signal(&founder.0, "TERM");
    founder.0.wait().unwrap();
    fs::remove_dir_all(at.join("etc").join(name)).unwrap();
    let operator = ["--cluster", "etc/operator.toml"];
    let remove = || watchfire(at).args(["cluster", "remove", name]).args(operator).output();
    until("it is removed", || remove().unwrap().status.success().then_some(()));
    let status = || watchfire(at).args(["cluster", "status"]).args(operator).output();
    until("the others are well", || status().unwrap().status.success().then_some(()));
    *founder = node(at, name, &["--config", &format!("etc/{name}.toml")]);
    ready(at, name);
    let members = done(watchfire(at).args(["cluster", "members"]).args(operator));
    let own = members.lines().find(|line| line.starts_with(name)).unwrap();
    assert!(!own.contains(" 1 "), "it is who it was, or of another cluster: {members}");
    assert!(members.lines().count() > 3, "{members}");
}

#[test]
fn the_template_of_one_region_boots() {
    boots("1-region", &["eu-1", "eu-2", "eu-3"], 31);
}

#[test]
fn the_template_of_three_regions_boots() {
    boots("3-region", &["eu-1", "us-1", "ap-1"], 32);
}

#[test]
fn the_template_of_five_regions_boots() {
    boots("5-region", &["eu-1", "us-1", "ap-1", "sa-1", "af-1"], 33);
}

#[test]
fn the_image_runs_with_nothing_else_in_it() {
    let folder = tempfile::tempdir().unwrap();
    let image = folder.path().join("image");
    let binary = env!("CARGO_BIN_EXE_watchfire");
    done(Command::new(deploy().join("image/build")).arg(binary).arg(&image));
    assert!(image.join("Dockerfile").exists());
    let inside = ["--map-root-user", "--root"];
    let run = |arguments: &[&str]| {
        let mut command = Command::new("unshare");
        command.args(inside).arg(image.join("rootfs")).arg("/bin/watchfire").args(arguments);
        command.env_clear().output()
    };
    let version = match run(&["--version"]) {
        Ok(output) => output,
        Err(error) => {
            eprintln!("skipped: no unshare here: {error}");
            return;
        }
    };
    let said = String::from_utf8_lossy(&version.stderr).into_owned();
    if said.contains("unshare failed") || said.contains("Operation not permitted") {
        eprintln!("skipped: {said}");
        return;
    }
    assert!(version.status.success(), "{said}");
    // Creating a CA shows that threads, files and signatures work in the image too.
    let made = run(&["ca", "init", "demo", "--folder", "/data"]).unwrap();
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    assert!(image.join("rootfs/data/ca.pem").exists());
}

/// Emulates a service in compose.yaml without Docker: mounts its directories and volumes, then runs
/// the image's binary as the image's user.
fn contained(compose: &str, service: &str, arguments: Option<&str>) -> Command {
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
fn the_composed_cluster_runs_and_answers_the_host() {
    let folder = tempfile::tempdir().unwrap();
    done(Command::new("cp").arg("-r").arg(deploy()).arg(folder.path()));
    let at = &folder.path().join("deploy/compose");
    let _ = fs::remove_dir_all(at.join("etc"));
    let _ = fs::remove_dir_all(at.join("image"));
    done(Command::new(at.join("prepare")).arg(env!("CARGO_BIN_EXE_watchfire")));
    let root = Command::new("unshare").args(["--mount", "chroot", "/", "true"]).status();
    if !root.is_ok_and(|status| status.success()) {
        eprintln!("skipped: only root can enter the image as its user");
        return;
    }
    // The configured ports are fixed, so replace them with free ones.
    let port = ports(34);
    for file in ["operator.toml", "eu-1/eu-1.toml", "us-1/us-1.toml", "ap-1/ap-1.toml"] {
        let mut config = fs::read_to_string(at.join("etc").join(file)).unwrap();
        for n in 0..3 {
            config = config.replace(&format!(":{}\"", 7_801 + n), &format!(":{}\"", port + n));
        }
        fs::write(at.join("etc").join(file), config).unwrap();
    }
    let compose = fs::read_to_string(at.join("compose.yaml")).unwrap();
    let (_, founds) = compose.split_once("docker compose run --rm eu-1 ").unwrap();
    let founds = founds.lines().next().unwrap();
    done(contained(&compose, "eu-1", Some(founds)).current_dir(at));
    let run = |name| Node(contained(&compose, name, None).current_dir(at).spawn().unwrap());
    let _nodes = ["eu-1", "us-1", "ap-1"].map(run);
    let status = ["cluster", "status", "--cluster", "etc/operator.toml"];
    until("the host sees all three", || {
        let output = watchfire(at).args(status).output().unwrap();
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        (output.status.success() && said.matches("127.0.0.1:").count() == 3).then_some(())
    });
}
