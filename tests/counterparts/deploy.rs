//! Tests that the image's root file system runs, both on its own and as configured for Compose.

use crate::support::command::{ChildGuard, run_for_stdout, text, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::wait::until;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

pub fn deploy() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy")
}

#[test]
fn image_is_self_contained() {
    let temp = tempfile::tempdir().unwrap();
    let image = temp.path().join("image");
    let binary = env!("CARGO_BIN_EXE_watchfire");
    run_for_stdout(Command::new(deploy().join("image/build")).arg(binary).arg(&image));
    assert!(image.join("Dockerfile").exists());
    let inside = ["--map-root-user", "--root"];
    let run = |arguments: &[&str]| {
        let mut command = Command::new("unshare");
        command.args(inside).arg(image.join("rootfs")).arg("/bin/watchfire").args(arguments);
        command.env_clear().output()
    };
    let version = run(&["--version"]).unwrap();
    assert!(version.status.success(), "{}", String::from_utf8_lossy(&version.stderr));
    // Creating a CA shows that threads, files and signatures work in the image too.
    let init = run(&["ca", "init", "demo", "--folder", "/data"]).unwrap();
    assert!(init.status.success(), "{}", String::from_utf8_lossy(&init.stderr));
    assert!(image.join("rootfs/data/ca.pem").exists());

    fs::write(image.join("rootfs/data/a.log"), "2026-01-05 09:00:00 web1 cron[7]: run\n").unwrap();
    let zoned = run(&["parsers", "explain", "/data/a.log", "--timezone", "Europe/Berlin"]).unwrap();
    assert!(text(&zoned.stdout).contains("2026-01-05T08:00:00"), "{zoned:?}");

    // Without any roots, a client says that no CA is trusted, and not that the issuer is unknown.
    let address = format!("127.0.0.1:{}", reserve_ports());
    let mut server = Command::new("openssl");
    server.args(["s_server", "-quiet", "-www", "-accept", &address]);
    server.args(["-cert", "eu-1.pem", "-key", "eu-1.key"]).current_dir(image.join("rootfs/data"));
    run(&["ca", "issue", "eu-1", "--region", "eu", "--folder", "/data"]).unwrap();
    let _server = ChildGuard(server.spawn().unwrap());
    until("the server listens", || std::net::TcpStream::connect(&address).ok());

    let mut tail = Command::new("unshare");
    tail.args(inside).arg(image.join("rootfs")).args(["/bin/watchfire", "tail", "--url"]);
    tail.arg(format!("https://{address}")).env_clear().env("WATCHFIRE_API_KEY", "any");
    let refused = tail.output().unwrap();
    assert!(text(&refused.stderr).contains("UnknownIssuer"), "{refused:?}");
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
    run_for_stdout(Command::new("cp").arg("-r").arg(deploy()).arg(temp.path()));
    let dir = &temp.path().join("deploy/compose");
    let _ = fs::remove_dir_all(dir.join("etc"));
    let _ = fs::remove_dir_all(dir.join("image"));
    run_for_stdout(Command::new(dir.join("prepare")).arg(env!("CARGO_BIN_EXE_watchfire")));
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
    run_for_stdout(service_command(&compose, "eu-1", Some(bootstrap_args)).current_dir(dir));
    let run =
        |name| ChildGuard(service_command(&compose, name, None).current_dir(dir).spawn().unwrap());
    let _nodes = ["eu-1", "us-1", "ap-1"].map(run);
    let status = ["cluster", "status", "--cluster", "etc/operator.toml"];
    until("the host reaches all three nodes", || {
        let output = watchfire(dir).args(status).output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        (output.status.success() && printed.matches("127.0.0.1:").count() == 3).then_some(())
    });
}
