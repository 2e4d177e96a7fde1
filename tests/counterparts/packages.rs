//! Tests that `deploy/release` builds complete, reproducible packages that run outside the
//! checkout.

use crate::deploy::deploy;
use crate::support::command::run_for_stdout;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Command;

/// Builds a release and returns the paths of its files.
fn build_release(out: &Path) -> Vec<String> {
    // Buildah keeps a cache in /var/lib. The overlay takes it instead of the machine.
    let script = "mount -t tmpfs changes .; cd \"$PWD\"; mkdir new work\n\
        mount -t overlay lib -o lowerdir=/var/lib,upperdir=new,workdir=work /var/lib\n\
        exec \"$@\"";
    let changes = tempfile::tempdir().unwrap();

    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-ec", script, "sh"]).current_dir(&changes);
    command.arg(deploy().join("release")).arg(out).arg(env!("CARGO_BIN_EXE_watchfire"));
    run_for_stdout(&mut command).lines().map(str::to_owned).collect()
}

/// Checks an installation under `root`: the binary detects an attack from an empty directory, and
/// all supporting files are present.
fn check_installation(root: &Path) {
    let temp = tempfile::tempdir().unwrap();
    let run = |line: &str| {
        let mut command = Command::new(root.join("usr/bin/watchfire"));
        run_for_stdout(command.args(line.split(' ')).current_dir(&temp).env_clear())
    };
    run("generate --out sample --duration 1h --campaign scan");
    assert!(run("detect sample --no-state").contains("scans ports"));
    let share = root.join("usr/share");
    run(&format!("config print {}", share.join("doc/watchfire/examples/us-1.toml").display()));
    let manual =
        run_for_stdout(Command::new("gzip").arg("-dc").arg(share.join("man/man1/watchfire.1.gz")));
    assert!(manual.contains("watchfire\\-detect"), "{manual}");
    for (file, expected) in [
        ("share/bash-completion/completions/watchfire", "complete -F"),
        ("share/zsh/vendor-completions/_watchfire", "#compdef watchfire"),
        ("share/fish/vendor_completions.d/watchfire.fish", "complete -c watchfire"),
        ("share/doc/watchfire/copyright", "Apache License"),
        ("share/watchfire/playbooks/block-address.json", "workflow"),
        ("share/watchfire/shippers/vector.yaml", "sinks"),
        ("lib/systemd/system/watchfire@.service", "ExecStart=/usr/bin/watchfire node"),
        ("lib/sysusers.d/watchfire.conf", "u watchfire"),
        ("lib/tmpfiles.d/watchfire.conf", "/var/lib/watchfire"),
    ] {
        let text = fs::read_to_string(root.join("usr").join(file)).unwrap();
        assert!(text.contains(expected), "{file}: {text}");
    }
}

fn check_tarball(tarball: &str) {
    let root = tempfile::tempdir().unwrap();
    let usr = root.path().join("usr");
    fs::create_dir(&usr).unwrap();
    let extract = ["--strip-components=1", "-xzf", tarball, "-C"];
    run_for_stdout(Command::new("tar").args(extract).arg(usr));
    check_installation(root.path());
}

fn check_deb(deb: &str) {
    let root = tempfile::tempdir().unwrap();
    run_for_stdout(Command::new("dpkg-deb").args(["-x", deb]).arg(root.path()));
    check_installation(root.path());
    let depends = run_for_stdout(Command::new("dpkg-deb").args(["-f", deb, "Depends"]));
    assert!(depends.contains("libc6 (>= "), "{depends}");
}

/// Checks the image's tag, and runs its entry point as its user.
fn check_image(archive: &str) {
    let root = tempfile::tempdir().unwrap();
    let extract =
        |file: &str| run_for_stdout(Command::new("tar").args(["-xf", file]).current_dir(&root));
    let read = |file: &str| -> Value {
        serde_json::from_slice(&fs::read(root.path().join(file)).unwrap()).unwrap()
    };

    extract(archive);
    let manifest = &read("manifest.json")[0];
    let tag = manifest["RepoTags"][0].as_str().unwrap();
    assert!(tag.ends_with(concat!("watchfire:", env!("CARGO_PKG_VERSION"))), "{tag}");
    let config = &read(manifest["Config"].as_str().unwrap())["config"];
    assert_eq!(config["User"], "10001:10001");

    extract(manifest["Layers"][0].as_str().unwrap());
    let mut command = Command::new("chroot");
    command.arg("--userspec=10001:10001").arg(root.path());
    command.arg(config["Entrypoint"][0].as_str().unwrap());
    run_for_stdout(command.args(["ca", "init", "demo", "--folder", "/data"]));
}

#[test]
fn packages_run_outside_of_the_checkout() {
    let first = tempfile::tempdir().unwrap();
    let [tarball, deb, image, sums]: [String; 4] = build_release(first.path()).try_into().unwrap();
    let checked =
        run_for_stdout(Command::new("sha256sum").arg("-c").arg(&sums).current_dir(&first));
    assert_eq!(checked.lines().count(), 3, "{checked}");

    check_tarball(&tarball);
    check_deb(&deb);
    check_image(&image);

    let second = tempfile::tempdir().unwrap();
    build_release(second.path());
    let repeated = fs::read_to_string(second.path().join("SHA256SUMS")).unwrap();
    assert_eq!(repeated, fs::read_to_string(sums).unwrap(), "the release is not reproducible");
}

#[test]
fn postinst_suggests_setup_only_at_the_first_installation() {
    // Without systemd's tools in its path, the script changes nothing.
    let configure = |previous_version: &str| {
        let mut command = Command::new(deploy().join("debian/postinst"));
        run_for_stdout(command.args(["configure", previous_version]).env("PATH", "/nonexistent"))
    };
    assert!(configure("").contains("sudo watchfire setup"));
    assert_eq!(configure("0.2.0"), "");
}
