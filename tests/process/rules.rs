//! Tests of adding rules to a state directory from directories, archives and URLs.

use crate::support::cluster::Cluster;
use crate::support::command::watchfire;
use crate::support::nodes::Layout;
use crate::support::wait::until;
use rustls::pki_types::PrivateKeyDer;
use rustls::{ServerConfig, ServerConnection, Stream};
use std::io::{Read as _, Write as _};
use std::net::TcpListener;
use std::path::Path;
use std::sync::Arc;

/// Returns a rule in the style of SigmaHQ.
fn rule(id: u8, program: &str) -> String {
    format!(
        "title: Start of {program}\nid: 6f1d3c52-0f5e-4e9b-8b41-0000000000{id:02}\nstatus: test\n\
         author: A. Author\nlevel: high\ntags: [attack.t1003]\n\
         logsource: {{category: process_creation, product: windows}}\n\
         detection:\n  selection:\n    Image|endswith: '\\{program}.exe'\n  condition: selection\n"
    )
}

/// Builds a minimal zip archive of uncompressed files.
fn zip(files: &[(&str, &str)]) -> Vec<u8> {
    let crc = |bytes: &[u8]| {
        !bytes.iter().fold(!0_u32, |crc, byte| {
            (0..8).fold(crc ^ u32::from(*byte), |crc, _| (crc >> 1) ^ (0xedb8_8320 * (crc & 1)))
        })
    };
    let mut out = Vec::new();
    for (name, text) in files {
        out.extend(b"PK\x03\x04\x0a\0\0\0\0\0\0\0\0\0");
        out.extend(crc(text.as_bytes()).to_le_bytes());
        out.extend((text.len() as u32).to_le_bytes());
        out.extend((text.len() as u32).to_le_bytes());
        out.extend((name.len() as u16).to_le_bytes());
        out.extend([0, 0]);
        out.extend(name.as_bytes());
        out.extend(text.as_bytes());
    }
    // The central directory is empty, since the reader ignores it.
    out.extend(b"PK\x05\x06");
    out.extend([0; 18]);
    out
}

/// Runs a command that must exit with `code`. Returns its standard output followed by its standard
/// error.
fn run(dir: &Path, code: i32, arguments: &[&str]) -> String {
    let mut command = watchfire(dir);
    let authority = dir.join("authority.pem");
    let output = command.args(arguments).env("SSL_CERT_FILE", authority).output().unwrap();
    let text = [output.stdout, output.stderr].concat();
    let text = String::from_utf8(text).unwrap();
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {text}");
    text
}

/// Returns the findings that `detect` reports for the start of `program`.
fn findings_for(dir: &Path, program: &str) -> String {
    let record = format!(
        "{{\"timestamp\":1767225600,\"Channel\":\"Microsoft-Windows-Sysmon/Operational\",\
         \"EventID\":1,\"Computer\":\"a\",\"Image\":\"C:\\\\{program}.exe\"}}\n"
    );
    std::fs::write(dir.join("log.json"), record).unwrap();
    // `--output` appends, so remove the previous file.
    let _ = std::fs::remove_file(dir.join("found.ndjson"));
    run(dir, 0, &["detect", "log.json", "--out", "found.ndjson", "--no-state"]);
    std::fs::read_to_string(dir.join("found.ndjson")).unwrap()
}

#[test]
fn added_rules_apply_until_disabled_or_removed() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let (one, two) = (rule(1, "zerilo"), rule(2, "quopta"));
    let archive =
        |files: &[(&str, &str)]| std::fs::write(dir.join("sigma.zip"), zip(files)).unwrap();
    archive(&[("rules/windows/one.yml", &one), ("../../two.yml", &two), ("rules/x.txt", "x")]);
    assert!(!findings_for(dir, "zerilo").contains("Start of zerilo"));
    let added = run(dir, 0, &["rules", "add", "sigma.zip", "--license", "DRL 1.1"]);
    assert!(added.contains("sigma: 2 rules"), "{added}");
    assert!(!dir.parent().unwrap().join("two.yml").exists());
    let finding = findings_for(dir, "zerilo");
    for expected in ["Start of zerilo", "A. Author", "DRL 1.1", "rule_set"] {
        assert!(finding.contains(expected), "{expected}: {finding}");
    }

    run(dir, 0, &["rules", "off", "Start of zerilo"]);
    let off = run(dir, 0, &["rules", "list", "--off"]);
    assert!(off.contains("Start of zerilo") && !off.contains("quopta"), "{off}");
    assert!(!findings_for(dir, "zerilo").contains("Start of zerilo"));
    run(dir, 0, &["rules", "on", "Start of zerilo"]);
    assert!(findings_for(dir, "zerilo").contains("Start of zerilo"));

    let (two, three) = (two.replace("high", "low"), rule(3, "vandel"));
    archive(&[("two.yml", &two), ("three.yml", &three)]);
    let updated = run(dir, 0, &["rules", "update"]);
    assert!(updated.contains("1 new, 1 changed, 1 removed"), "{updated}");
    assert!(findings_for(dir, "vandel").contains("Start of vandel"));
    run(dir, 0, &["rules", "remove", "sigma"]);
    assert!(!findings_for(dir, "vandel").contains("Start of vandel"));
}

#[test]
fn dead_rule_is_reported_beside_added_ones() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    for (id, name, category) in [(1, "added.yml", "unread"), (2, "own.yml", "misspelled")] {
        let dead = rule(id, "zerilo").replace("process_creation", category);
        std::fs::write(dir.join(name), dead).unwrap();
    }
    run(dir, 0, &["rules", "add", "added.yml"]);
    findings_for(dir, "zerilo");

    let output = run(dir, 0, &["detect", "log.json", "--rules", "own.yml", "--no-state"]);
    assert!(output.contains("1 rule can never fire") && output.contains("misspelled"), "{output}");
}

#[test]
fn hostile_archives_are_refused() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let long = "x".repeat(5 << 20);
    let broken = rule(1, "a").replace("selection:", "selection: [");
    for (files, expected) in [
        (&[("long.yml", long.as_str())][..], "larger than"),
        (&[("no-rule.yml", "a: 1\n")][..], "no Sigma rules"),
        (&[("broken.yml", broken.as_str())][..], "no usable rules"),
    ] {
        std::fs::write(dir.join("bad.zip"), zip(files)).unwrap();
        let refused = run(dir, 1, &["rules", "add", "bad.zip"]);
        assert!(refused.contains(expected), "{refused}");
    }
    std::fs::write(dir.join("bad.zip"), &zip(&[("a.yml", &rule(1, "a"))])[..90]).unwrap();
    run(dir, 1, &["rules", "add", "bad.zip"]);
}

/// Starts an HTTPS server on which `/rules.zip` is an archive, `/moved` redirects to it, and
/// `/plain` redirects to an HTTP URL. Writes the certificate to trust, and returns the port.
fn server(dir: &Path) -> u16 {
    let certified = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    std::fs::write(dir.join("authority.pem"), certified.cert.pem()).unwrap();
    let key = PrivateKeyDer::try_from(certified.signing_key.serialize_der()).unwrap();
    let provider = Arc::new(host::tls::crypto_provider());
    let config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certified.cert.der().clone()], key)
        .unwrap();
    let config = Arc::new(config);
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        for mut tcp in listener.incoming().flatten() {
            let mut tls = ServerConnection::new(Arc::clone(&config)).unwrap();
            let mut stream = Stream::new(&mut tls, &mut tcp);
            let (mut request, mut block) = (Vec::new(), [0; 1024]);
            while !request.ends_with(b"\r\n\r\n") {
                match stream.read(&mut block) {
                    Ok(n @ 1..) => request.extend(&block[..n]),
                    // A client that does not trust the certificate disconnects.
                    _ => break,
                }
            }
            let request = String::from_utf8_lossy(&request);
            let moved = |to: &str| {
                format!("HTTP/1.1 302 Found\r\nlocation: {to}\r\ncontent-length: 0\r\n")
                    .into_bytes()
            };
            let (head, body) = match request.split(' ').nth(1) {
                Some("/moved") => (moved("/rules.zip"), Vec::new()),
                Some("/plain") => (moved(&format!("http://127.0.0.1:{port}/")), Vec::new()),
                Some(path) if !path.contains("/rules.zip") => {
                    (b"HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n".to_vec(), Vec::new())
                }
                _ => {
                    let body = zip(&[("rules/one.yml", &rule(1, "zerilo"))]);
                    let head = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n", body.len());
                    (head.into_bytes(), body)
                }
            };
            // The client may already have disconnected.
            let _ = stream.write_all(&[&head[..], b"connection: close\r\n\r\n", &body].concat());
            tls.send_close_notify();
            let _ = tls.write_tls(&mut tcp);
        }
    });
    port
}

#[test]
fn rules_are_fetched_only_over_trusted_tls() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let port = server(dir);
    let address = |path: &str| format!("https://{}:{port}/{path}", "localhost");
    let added = run(dir, 0, &["rules", "add", &address("moved"), "--name", "far"]);
    assert!(added.contains("far: 1 rule from"), "{added}");
    assert!(findings_for(dir, "zerilo").contains("Start of zerilo"));
    run(dir, 1, &["rules", "add", &address("plain"), "--name", "plain"]);
    let bare = format!("http://127.0.0.1:{port}/rules.zip");
    let refused = run(dir, 1, &["rules", "add", &bare]);
    assert!(refused.contains("only https URLs"), "{refused}");
    let other = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    std::fs::write(dir.join("authority.pem"), other.cert.pem()).unwrap();
    run(dir, 1, &["rules", "add", &address("rules.zip"), "--name", "stranger"]);
    let all = run(dir, 0, &["rules", "list", "--source", "far"]);
    assert!(all.contains("Start of zerilo"), "{all}");
}

#[test]
fn tokens_in_urls_are_used_but_never_shown() {
    let mut port = 0;
    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        port = server(nodes.dir());
        nodes.configure_all(&format!(
            "[traces]\nendpoint = 'http://ann:hunter2@127.0.0.1:{port}'\n"
        ));
    });
    let dir = cluster.dir();
    let url =
        |file: &str| format!("https://{}:{port}/hunter2/{file}?token=hunter2&v=1.0", "localhost");

    let mut shown = Vec::new();
    for backend in ["--state", "--cluster=watchfire-cluster/operator.toml"] {
        shown.push(run(dir, 0, &["rules", "add", &url("rules.zip"), backend]));
        shown.push(run(dir, 0, &["rules", "update", "rules", backend]));
        shown.push(run(dir, 0, &["rules", "list", "zerilo", "--output", "json", backend]));
        shown.push(run(dir, 1, &["rules", "add", &url("missing.yml"), backend]));
        shown.push(run(dir, 1, &["packs", "add", "shop", "--index", &url("packs"), backend]));
    }
    shown.push(findings_for(dir, "zerilo"));
    shown.push(cluster.get(0, "/api/v1/documents/rules.json").to_string());
    shown.push(until("the export fails", || {
        Some(cluster.log(0)).filter(|log| log.contains("trace export failed"))
    }));

    for text in shown {
        assert!(text.contains(&format!(":{port}")) && !text.contains("hunter2"), "{text}");
    }
}

#[test]
fn detect_suggests_the_community_rules_until_they_are_added() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let mirror = format!("https://{}:{}/moved", "localhost", server(dir));
    let logon = r#"{"EventID":4624,"Channel":"Security","SystemTime":"2026-01-05T09:00:00Z"}"#;
    std::fs::write(dir.join("logon.json"), logon).unwrap();
    let suggests = || run(dir, 0, &["detect", "logon.json"]).contains("rules add sigmahq");
    assert!(suggests());
    let mut add = watchfire(dir);
    add.args(["rules", "add", "sigmahq"]).env("SSL_CERT_FILE", dir.join("authority.pem"));
    assert!(add.env("WATCHFIRE_SIGMAHQ_URL", mirror).output().unwrap().status.success());
    assert!(findings_for(dir, "zerilo").contains("Start of zerilo"));
    assert!(!suggests());
}
