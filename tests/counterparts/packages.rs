//! Tests that `deploy/package` builds complete, reproducible packages that run outside the
//! checkout.

use crate::deploy::deploy;
use crate::support::command::run_for_stdout;
use std::fs;
use std::path::Path;
use std::process::Command;

/// Builds the packages and returns the path and content of each.
fn build_packages(out: &Path) -> Vec<(String, Vec<u8>)> {
    let printed = run_for_stdout(
        Command::new(deploy().join("package")).arg(env!("CARGO_BIN_EXE_watchfire")).arg(out),
    );
    printed.lines().map(|path| (path.to_owned(), fs::read(path).unwrap())).collect()
}

/// Checks an installation under `root`: the binary detects an attack from an empty directory, and
/// all supporting files are present.
fn check_installation(root: &Path) {
    let temp = tempfile::tempdir().unwrap();
    let run = |line: &str| {
        let mut command = Command::new(root.join("usr/bin/watchfire"));
        run_for_stdout(command.args(line.split(' ')).current_dir(&temp).env_clear())
    };
    run("generate --out sample --hours 1 --campaign scan");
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
        ("lib/systemd/system/watchfire@.service", "ExecStart=/usr/bin/watchfire node"),
        ("lib/sysusers.d/watchfire.conf", "u watchfire"),
        ("lib/tmpfiles.d/watchfire.conf", "/var/lib/watchfire"),
    ] {
        let text = fs::read_to_string(root.join("usr").join(file)).unwrap();
        assert!(text.contains(expected), "{file}: {text}");
    }
}

#[test]
fn packages_run_outside_of_the_checkout() {
    testkit::require_program("dpkg-shlibdeps");
    let temp = tempfile::tempdir().unwrap();
    let [first, again, tar, deb] = ["first", "again", "tar", "deb"].map(|n| temp.path().join(n));
    let files = build_packages(&first);
    let names: Vec<&str> = files.iter().map(|(path, _)| path.rsplit('.').next().unwrap()).collect();
    assert_eq!(names, ["gz", "deb"]);
    for ((path, bytes), (_, same)) in files.iter().zip(build_packages(&again)) {
        assert!(*bytes == same, "{path} is not reproducible");
    }
    fs::create_dir_all(tar.join("usr")).unwrap();
    let strip = ["--strip-components=1", "-xzf", &files[0].0, "-C"];
    run_for_stdout(Command::new("tar").args(strip).arg(tar.join("usr")));
    check_installation(&tar);
    run_for_stdout(Command::new("dpkg-deb").args(["-x", &files[1].0]).arg(&deb));
    check_installation(&deb);
    let depends = run_for_stdout(Command::new("dpkg-deb").args(["-f", &files[1].0, "Depends"]));
    assert!(depends.contains("libc6 (>= "), "{depends}");
}
