//! Tests the second factors of local accounts.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::http::http_request;
use crate::support::logs::now;
use crate::support::nodes::Layout;
use crate::support::session::{Session, between, invite};
use ring::hmac;
use serde_json::{Value, json};
use std::time::Duration;

const PASSWORD: &str = "correct horse battery";
const STEP: Duration = Duration::from_secs(30);

/// Returns the current code for a key in Base32, by RFC 6238 and without the product's library.
fn code(key: &str) -> String {
    let digit = |letter| "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".find(letter).unwrap() as u64;
    let digits: Vec<u64> = key.chars().map(digit).collect();
    let decode = |eight: &[u64]| eight.iter().fold(0, |bits, own| bits << 5 | own).to_be_bytes();
    let key: Vec<u8> = digits.chunks(8).flat_map(|eight| decode(eight)[3..].to_vec()).collect();

    let step = now().as_second() as u64 / STEP.as_secs();
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &key);
    let tag = hmac::sign(&key, &step.to_be_bytes());
    let offset = usize::from(tag.as_ref()[19] & 0xf);
    let number = u32::from_be_bytes(tag.as_ref()[offset..][..4].try_into().unwrap());
    format!("{:06}", (number & 0x7fff_ffff) % 1_000_000)
}

/// Returns the session of a responder who has signed in by a link and set a password.
fn with_password(cluster: &Cluster, name: &str) -> Session {
    let user = cluster.sign_in(0, name, "responder");
    user.submit("password", &[("password", PASSWORD), ("again", PASSWORD)]);
    cluster.settle();
    user
}

/// Adds a second factor in the console, and returns its key and its recovery codes.
fn enroll(user: &Session) -> (String, Vec<String>) {
    let key = user.get("/second-factor").secret().to_owned();
    let submit = |code: &str| {
        let fields = [("key", key.as_str()), ("one_time_code", code), ("current", PASSWORD)];
        user.post("add-second-factor", &fields)
    };

    let refused = submit("12345");
    assert_eq!((refused.status, between(&refused.body, "id=\"secret\">", "<")), (422, &*key));
    let recovery_codes = submit(&code(&key)).secret().lines().map(str::to_owned).collect();
    (key, recovery_codes)
}

/// Returns the status of signing in as ann with her password.
fn sign_in(cluster: &Cluster, node: u16, code: &str) -> u16 {
    let body = json!({ "name": "ann", "password": PASSWORD, "one_time_code": code });
    http_request(cluster.port + node, "POST /api/v1/sessions", "X: 1", &body).unwrap().0
}

#[test]
fn password_needs_a_code_that_no_node_has_accepted_before() {
    let cluster = Cluster::start();
    let ann = with_password(&cluster, "ann");
    let earlier = Session::sign_in(cluster.port + 1, &invite(cluster.dir(), "ann", "responder"));
    assert_eq!(sign_in(&cluster, 1, ""), 201);

    let (key, recovery_codes) = enroll(&ann);
    earlier.wait_until_signed_out();
    assert_eq!(["", "00000"].map(|code| sign_in(&cluster, 1, code)), [401, 401]);

    sleep(STEP);
    let current = code(&key);
    assert_eq!([1, 2].map(|node| sign_in(&cluster, node, &current)), [201, 409]);
    assert_eq!(sign_in(&cluster, 0, &recovery_codes[0].to_uppercase()), 201);

    for name in cluster.nodes.names() {
        cluster.nodes.restart(name);
        cluster.settle_all();
    }
    assert_eq!([0, 1].map(|index| sign_in(&cluster, 2, &recovery_codes[index])), [401, 201]);
    ann.wait_for("/me", "8 recovery codes");

    let audit = cluster.get(0, "/api/v1/audit").to_string();
    assert!(!audit.contains(&key) && !audit.contains(PASSWORD), "{audit}");
}

#[test]
fn guessing_of_codes_is_limited() {
    let cluster = Cluster::start();
    let (key, _) = enroll(&with_password(&cluster, "ann"));

    for _ in 0..10 {
        assert_eq!(sign_in(&cluster, 0, "00000"), 401);
    }
    // The limit on passwords has recovered by then.
    sleep(2 * STEP);
    assert_eq!(sign_in(&cluster, 0, &code(&key)), 429);
}

#[test]
fn required_factor_must_be_added_before_anything_else() {
    let cluster = Cluster::start();
    let ann = with_password(&cluster, "ann");
    let ben = with_password(&cluster, "ben");
    assert_eq!(ann.post("require-second-factor", &[("required", "true")]).status, 403);
    cluster.run("access require-second-factor");
    cluster.settle();

    let incidents =
        |user: &Session| user.call(cluster.port + 2, "GET /api/v1/incidents", &Value::Null).0;
    assert_eq!(incidents(&ann), 403);
    assert_eq!(ann.get("/incidents").header("location"), "/second-factor");
    assert!(ann.post("respond", &[("act", "stop-all")]).header("location").starts_with("/sign-in"));
    assert_eq!(cluster.get(1, "/api/v1/second-factor"), json!({ "required": true }));

    enroll(&ann);
    cluster.settle();
    assert_eq!([&ann, &ben].map(incidents), [200, 403]);

    let admin = Session::admin(&cluster);
    admin.wait_for("/users", "no second factor");
    admin.submit("require-second-factor", &[("required", "false")]);
    cluster.settle();
    assert_eq!(incidents(&ben), 200);
}

#[test]
fn removal_takes_a_code_or_a_new_link() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let ann = with_password(&cluster, "ann");
    let (_, recovery_codes) = enroll(&ann);
    sleep(Duration::from_secs(15 * 60));

    let remove = |user: &Session, code: &str| {
        user.post("remove-second-factor", &[("one_time_code", code)]).status
    };
    assert_eq!(["", "00000", &recovery_codes[0]].map(|code| remove(&ann, code)), [403, 403, 303]);

    enroll(&ann);
    let invited = Session::sign_in(cluster.port, &invite(cluster.dir(), "ann", "responder"));
    assert_eq!(remove(&invited, ""), 303);
    assert_eq!(sign_in(&cluster, 0, ""), 201);
}
