//! Source conventions that rustfmt and clippy cannot check.

use crate::workspace::{DependencyGraph, files, is_test, root, shipped, sources, text};

/// Maximum lines of code per file. A file should be split by responsibility well before it gets
/// this long. Blank lines and comments are free, as they are in clippy's limit per function.
const MAX_CODE_LINES: usize = 600;

/// Maximum columns per line. rustfmt does not wrap comments or strings.
const MAX_COLUMNS: usize = 100;

/// Strings that must not appear in the repository: machine-specific paths, references to an
/// individual's workflow, and certain services. Each is split in two so that this file does not
/// contain it.
const FORBIDDEN_STRINGS: &[(&str, &str)] = &[
    ("/wo", "rk/"),
    ("/tm", "p/"),
    ("/ro", "ot/"),
    ("/ho", "me/"),
    ("/Us", "ers/"),
    ("C:\\\\Us", "ers"),
    ("sub", "agent"),
    ("work", "tree"),
    ("this se", "ssion"),
    ("previous se", "ssion"),
    ("index.cra", "tes.io"),
    ("static.cra", "tes.io"),
    ("local", "host:"),
    ("TO", "DO"),
    ("FIX", "ME"),
    ("X", "XX"),
];

/// Files that may contain a forbidden string, with the reason.
const STRING_EXEMPTIONS: &[(&str, &str, &str)] = &[
    ("docs/reference/formats.md", "/root/", "a folder that the audit daemon is to watch"),
    ("tests/it/tidy.rs", "/home/", "the entries of this very list"),
    ("tests/it/tidy.rs", "/root/", "the entries of this very list"),
    ("tests/it/tidy.rs", "/tmp/", "the entries of this very list"),
    ("engine/activities/src/programs.rs", "/tmp/", "the directories in which intruders put files"),
    ("engine/pretrained/src/destinations/sighting.rs", "/tmp/", "the same directories"),
    ("engine/traffic/src/writers/auth_log.rs", "/home/", "a working directory in sudo's record"),
    ("engine/traffic/src/hosts/linux.rs", "/home/", "working directories in audit records"),
    ("engine/traffic/tests/golden/auth.log", "/home/", "a working directory in sudo's record"),
    ("engine/traffic/tests/golden/auth-5424.log", "/home/", "a working directory in sudo's record"),
];

/// Rules and their cases may contain paths of the monitored hosts.
const RULES: &str = "content/rules/";

/// Calls that touch the host, which only `src`, `host`, `platform` and `adapters` modules may make.
const HOST_CALLS: &[&str] = &[
    "Instant::now",
    "SystemTime::now",
    "std::env::",
    "std::fs::",
    "File::open",
    "File::create",
    "TcpStream",
    "TcpListener",
    "UdpSocket",
    "thread::sleep",
];

/// Other files that may access the host, with the reason.
const HOST_EXEMPTIONS: &[(&str, &str)] = &[
    ("actors/src/detection/requests.rs", "tokio's clock, which simulations pause"),
    ("actors/src/losses.rs", "tokio's clock, which simulations pause"),
    ("actors/src/mailbox.rs", "tokio's clock, which simulations pause"),
    ("engine/domain/build.rs", "reads the profile at build time"),
    ("content/build.rs", "lists the content files when it is built"),
    ("io/allocator/src/glibc.rs", "respects the allocator's own environment variables"),
    ("io/store/src/backend.rs", "reads and writes the files of simulated nodes"),
    ("io/store/src/file.rs", "opens, locks and replaces the database's file"),
    ("io/store/src/journal.rs", "opens the journal's file"),
    ("io/store/src/sealed_file.rs", "reads and writes the blocks of both"),
    ("cluster/src/consensus/node.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/consensus/election.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/control.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/coordinator/clock.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/transport/client.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/transport/server.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/transport/writer.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/member.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/member/handlers.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/member/proposals.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/member/recovery.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/replication.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/replication/writes.rs", "tokio's clock, which simulations pause"),
    ("node/interfaces/admin/src/wait.rs", "tokio's clock, which simulations pause"),
    ("cluster/src/testing.rs", "certificates are checked against the host's clock"),
    ("cluster/src/log_throttle.rs", "tokio's clock, which simulations pause"),
    ("node/services/ingest/src/kafka.rs", "tokio's clock, which simulations pause"),
    ("node/services/ingest/src/poller.rs", "tokio's clock, which simulations pause"),
    ("node/services/ingest/src/s3.rs", "tokio's clock, which simulations pause"),
    ("node/services/ingest/src/syslog/datagrams.rs", "tokio's clock, which simulations pause"),
    ("node/services/privacy/src/service.rs", "tokio's clock, which simulations pause"),
    ("node/standalone/src/bench.rs", "a measurement paces its load by the clock"),
    ("simulations/src/experiment/stop.rs", "reads how much memory is left, and how long it took"),
    ("simulations/src/client.rs", "tokio's clock, which the in-process world steps"),
    ("simulations/src/simulator/net.rs", "tokio's clock, which the world steps"),
    ("simulations/src/run_dir.rs", "the temporary directories of runs"),
    ("simulations/src/in_process/environment.rs", "writes the configuration of simulated nodes"),
    ("simulations/src/simulator/disk.rs", "simulated nodes have real files"),
    ("simulations/src/simulator/process.rs", "passes those files to the disk"),
    ("simulations/src/simulator/working_dir.rs", "changes the working directory"),
    ("simulations/src/processes/cluster.rs", "real nodes have real files"),
    ("simulations/src/processes/disk.rs", "file systems whose power is cut"),
    ("simulations/src/processes/emulator.rs", "packets are carried in real time"),
    ("simulations/src/processes/cgroup.rs", "the kernel's limits are files"),
    ("simulations/src/processes/harness.rs", "faults come at real times"),
    ("simulations/src/processes/machines.rs", "a clock is shifted by a file"),
    ("simulations/src/processes/node.rs", "processes and their logs"),
    ("simulations/src/processes/probe.rs", "tries what the host can do"),
    ("simulations/src/processes/state.rs", "a journal of what happens in real time"),
    ("simulations/src/processes/sync_delay.rs", "syncs of real processes are held up"),
    ("simulations/src/processes/sys.rs", "sets up a network"),
    ("simulations/src/processes/watch.rs", "reads the memory of processes"),
    ("simulations/src/processes.rs", "measures how long it takes to set up"),
];

/// Engine files that use a hash map, with the reason that its iteration order does not matter.
const HASH_MAP_EXEMPTIONS: &[(&str, &str)] = &[
    ("engine/features/src/table.rs", "hashed by a fixed function, never iterated"),
    ("engine/rules/src/patterns.rs", "hashed by a fixed function, never iterated"),
    ("engine/parsers/src/common.rs", "hashed by a fixed function, never iterated"),
    ("engine/parsers/src/duplicates.rs", "hashed by a fixed function, never iterated"),
    ("engine/entities/src/table.rs", "hashed by a fixed function, never iterated"),
    ("engine/indicators/src/set.rs", "what lists say is numbered in their order, and sorted by it"),
    ("engine/rules/src/index/prefilter.rs", "the rule crate's own map, looked up by name"),
];

fn assert_no_violations(violations: &[String]) {
    assert!(violations.is_empty(), "{violations:#?}");
}

/// Returns the number of lines that are neither blank nor only a comment.
fn count_code_lines(text: &str) -> usize {
    let is_code = |line: &&str| !line.is_empty() && !line.starts_with("//");
    text.lines().map(str::trim_start).filter(is_code).count()
}

#[test]
fn blank_lines_and_comments_are_not_code() {
    let text = "//! A module.\n\n/// A function.\nfn f() {\n    // Why.\n\n    g(); // Now.\n}\n";
    assert_eq!(count_code_lines(text), 3);
}

#[test]
fn files_are_short() {
    let mut violations = Vec::new();
    for (path, text) in sources() {
        let lines = count_code_lines(&text);
        if lines > MAX_CODE_LINES {
            violations.push(format!("{path}: {lines} lines of code"));
        }
    }
    assert_no_violations(&violations);
}

#[test]
fn lines_are_short_without_stray_whitespace() {
    let mut violations = Vec::new();
    for (path, text) in sources() {
        for (n, line) in text.lines().enumerate() {
            if line.chars().count() > MAX_COLUMNS {
                violations.push(format!("{path}:{}: {} columns", n + 1, line.chars().count()));
            }
            if line.ends_with(char::is_whitespace) || line.contains('\t') {
                violations.push(format!("{path}:{}: a tab, or white space at the end", n + 1));
            }
        }
        if !text.ends_with('\n') || text.ends_with("\n\n") {
            violations.push(format!("{path}: does not end with one line end"));
        }
    }
    assert_no_violations(&violations);
}

#[test]
fn every_module_has_a_doc_comment() {
    let undocumented = |(path, text): (String, String)| {
        let unit_tests = path.ends_with("/tests.rs") || path.ends_with("_tests.rs");
        (!unit_tests && !text.starts_with("//! ")).then_some(path)
    };
    assert_no_violations(&sources().into_iter().filter_map(undocumented).collect::<Vec<_>>());
}

#[test]
fn public_types_are_documented() {
    let mut violations = Vec::new();
    for (path, text) in sources().into_iter().filter(|(path, _)| !is_test(path)) {
        for block in shipped(&text).split("\n\n") {
            let is_type = |line: &&str| {
                ["pub struct ", "pub enum ", "pub trait "].iter().any(|it| line.starts_with(it))
            };
            if let Some(line) = block.lines().find(is_type).filter(|_| !block.contains("///")) {
                violations.push(format!("{path}: {line}"));
            }
        }
    }
    assert_no_violations(&violations);
}

#[test]
fn files_contain_no_forbidden_strings() {
    let kinds = [".rs", ".toml", ".md", ".yml", ".js", ".css", ".log", ".txt", "/run"];
    let mut violations = Vec::new();
    for path in files().into_iter().filter(|f| kinds.iter().any(|k| f.ends_with(k))) {
        let text = text(&path);
        for (a, b) in FORBIDDEN_STRINGS {
            let word = format!("{a}{b}");
            let exempt = STRING_EXEMPTIONS.iter().any(|(p, w, _)| *p == path && *w == word)
                || (path.starts_with(RULES) && word.starts_with('/'));
            let line = text.lines().position(|l| l.contains(&word));
            if let (Some(line), false) = (line, exempt) {
                violations.push(format!("{path}:{}: {word}", line + 1));
            }
        }
    }
    assert_no_violations(&violations);
}

#[test]
fn allowed_lints_state_a_reason() {
    let mut violations = Vec::new();
    for (path, text) in sources() {
        for open in ["#[allow(", "#![allow(", "#[expect(", "#![expect("] {
            for (at, _) in text.match_indices(open) {
                let attribute = text[at..].split(")]").next().unwrap_or_default();
                // Ignore matches inside a comment or a string.
                let starts = text[..at].lines().last().is_none_or(|l| l.trim().is_empty());
                let line = text[..at].lines().count();
                if (starts || text[..at].ends_with('\n')) && !attribute.contains("reason") {
                    violations.push(format!("{path}:{}: {open}", line + 1));
                }
            }
        }
    }
    assert_no_violations(&violations);
}

#[test]
fn every_member_inherits_workspace_lints() {
    let root = text("Cargo.toml");
    for lint in ["unsafe_code", "unwrap_used", "expect_used", "too_many_lines"] {
        assert!(root.contains(&format!("\n{lint} = ")), "the workspace does not set {lint}");
    }
    let lines = text("clippy.toml") + &text("engine/clippy.toml");
    assert_eq!(lines.matches("too-many-lines-threshold = 70\n").count(), 2);
    for (name, package) in DependencyGraph::read().members() {
        let manifest = std::fs::read_to_string(&package.manifest_path).unwrap();
        assert!(manifest.contains("[lints]\nworkspace = true"), "{name} has lints of its own");
    }
}

#[test]
fn host_access_is_confined_to_allowed_files() {
    let mut violations = Vec::new();
    for (path, text) in sources() {
        let allowed = path.starts_with("src/")
            || path.starts_with("io/host/")
            || path.starts_with("io/platform/")
            || (path.starts_with("node/") && path.contains("/adapters/"))
            || is_test(&path);
        let exempt = HOST_EXEMPTIONS.iter().any(|(p, _)| *p == path);
        let calls = HOST_CALLS.iter().filter(|call| shipped(&text).contains(**call));
        match (allowed, exempt) {
            (true, _) => {}
            (false, true) => assert!(calls.count() > 0, "{path} needs no excuse any more"),
            (false, false) => violations.extend(calls.map(|call| format!("{path}: {call}"))),
        }
    }
    assert_no_violations(&violations);
}

#[test]
fn engine_uses_no_unlisted_hash_maps() {
    let mut violations = Vec::new();
    for (path, text) in sources() {
        let hashes = shipped(&text).contains("HashMap") || shipped(&text).contains("HashSet");
        let exempt = HASH_MAP_EXEMPTIONS.iter().any(|(p, _)| *p == path);
        if path.starts_with("engine/") && !is_test(&path) && hashes && !exempt {
            violations.push(path);
        }
    }
    assert_no_violations(&violations);
}

/// utoipa lets one schema silently replace another of the same name.
#[test]
fn openapi_schema_names_are_unique() {
    let (mut first_paths, mut violations) = (std::collections::BTreeMap::new(), Vec::new());
    for (path, text) in sources().into_iter().filter(|(path, _)| !is_test(path)) {
        for rest in text.split("ToSchema)]").skip(1) {
            let starts = ["schema(as = ", "struct ", "enum "].into_iter();
            let start = starts.filter_map(|word| Some(rest.find(word)? + word.len())).min();
            let name = rest[start.unwrap()..].split(|c: char| !c.is_alphanumeric()).next().unwrap();
            if let Some(other) = first_paths.insert(name.to_owned(), path.clone()) {
                violations.push(format!("{name} is in {other} and in {path}"));
            }
        }
    }
    assert!(first_paths.len() > 100);
    assert_no_violations(&violations);
}

/// Cargo silently ignores the unit tests of a library with `test = false`.
#[test]
fn libraries_with_tests_disabled_have_no_unit_tests() {
    let graph = DependencyGraph::read();
    let targets = graph.members().into_values().flat_map(|package| &package.targets);
    let directories: Vec<_> = targets
        .filter(|target| target.is_lib() && !target.test)
        .map(|target| target.src_path.parent().unwrap())
        .collect();
    assert!(!directories.is_empty());

    let mut violations = Vec::new();
    for (path, text) in sources() {
        let file = root().join(&path);
        let is_disabled = directories.iter().any(|directory| file.starts_with(directory));
        let markers = ["#[test]", "#[tokio::test", "#[cfg(test)]"];
        if is_disabled && markers.iter().any(|marker| text.contains(marker)) {
            violations.push(format!("{path}: its tests never run; move them to a test target"));
        }
    }
    assert_no_violations(&violations);
}
