//! Tests of invalid and expired invitation tokens.

use crate::os::invitations::{Invitation, assert_refused, try_join};
use crate::support::command::{run, text};
use crate::support::wait::until;
use node_config::adapters::enrollment::JoinToken;
use std::io::Write as _;
use std::net::{TcpListener, TcpStream};

#[test]
fn invalid_token_is_rejected_without_writing_files() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    assert!(run(dir, &["ca", "init", "test"]).status.success());
    let lone = run(dir, &["ca", "invite", "eu-2", "--region", "eu"]);
    assert!(text(&lone.stderr).contains("--seeds"), "{}", text(&lone.stderr));
    let seeds = ["--seeds", "127.0.0.1:9"];
    let invitation = Invitation::start(dir, "ca", &seeds);
    let token = invitation.token.clone();
    assert_refused(dir, &token[..token.len() - 2], "incomplete");
    assert_refused(dir, "hello", "incomplete");
    // Send garbage to the inviter's listener, and hold an idle connection open.
    let address = token.parse::<JoinToken>().unwrap().address;
    let mut garbage = TcpStream::connect(&address).unwrap();
    garbage.write_all(&[0x16; 4_000]).unwrap();
    let _silent = TcpStream::connect(&address).unwrap();
    let changed = |change: &dyn Fn(&mut JoinToken)| {
        let mut parsed: JoinToken = token.parse().unwrap();
        change(&mut parsed);
        parsed.to_string()
    };
    assert_refused(dir, &changed(&|t| t.pin[3] ^= 1), "does not match the token's");
    assert_refused(dir, &changed(&|t| t.secret.0[3] ^= 1), "another invitation");
    // A different server listens at the token's address.
    let other = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let elsewhere = other.local_addr().unwrap().to_string();
    let impostor = std::thread::spawn(move || {
        let (mut stream, _) = other.accept().unwrap();
        stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").unwrap();
    });
    assert_refused(
        dir,
        &changed(&|t| t.address.clone_from(&elsewhere)),
        "does not match the token's",
    );
    impostor.join().unwrap();
    // The token is still valid, but only once.
    let output = try_join(dir, &token, "good");
    assert!(output.status.success(), "{}", text(&output.stderr));
    assert!(text(&output.stdout).contains("spiffe://test/node/eu/eu-2"));
    assert!(invitation.finish().0);
    let repeated = try_join(dir, &token, "good");
    assert!(text(&repeated.stderr).contains("already exists"), "{}", text(&repeated.stderr));
    // Repeated wrong tokens cancel the invitation.
    let invitation = Invitation::start(dir, "ca", &seeds);
    let mut wrong: JoinToken = invitation.token.parse().unwrap();
    wrong.secret.0[0] ^= 1;
    let wrong = wrong.to_string();
    for _ in 0..5 {
        assert_refused(dir, &wrong, "another invitation");
    }
    let (succeeded, printed) = invitation.finish();
    assert!(!succeeded && printed.contains("cancelled after 5 invalid tokens"), "{printed}");
    // The invitation expires unused, and a late attempt gets an expiry error.
    let invitation = Invitation::start(dir, "ca", &["--seeds", "127.0.0.1:9", "--for", "1s"]);
    let late = invitation.token.clone();
    let (succeeded, printed) = invitation.finish();
    assert!(!succeeded && printed.contains("the token expired before"), "{printed}");
    until("a second has passed", || {
        let output = try_join(dir, &late, "nothing");
        text(&output.stderr).contains("token expired").then_some(())
    });
    assert!(!dir.join("nothing").exists());
}
