//! Tests the subscriptions to indicator lists, rules, packs and GeoIP files.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::{run_line, try_run};
use crate::support::mock::{MockService, Request};
use crate::support::nodes::{Layout, NODE_NAMES};
use crate::support::queries::{items, warnings};
use crate::support::scenarios::context::{BERLIN, database};
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use flate2::Compression;
use flate2::write::GzEncoder;
use platform::clock::wall;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::io::Write as _;
use std::sync::{Arc, Mutex};
use std::time::Duration;

const RULE: &str = "title: Export by VERSION
logsource: {product: watchfire, category: authentication}
detection: {selection: {user: robot}, condition: selection}
level: high
";

/// An error message that is also a valid list with one indicator.
const ERROR_TEXT: &str = "error,Invalid key,see,https://feeds.example.com/faq\n";

/// A web server with files that a test can replace.
#[derive(Clone)]
struct Publisher {
    service: MockService,
    /// The status line with any further headers, and the body, by path.
    files: Arc<Mutex<BTreeMap<String, (String, Vec<u8>)>>>,
}

impl Publisher {
    fn start() -> Self {
        let files = Arc::<Mutex<BTreeMap<String, (String, Vec<u8>)>>>::default();
        let served = Arc::clone(&files);
        let service = MockService::start(move |service, mut socket| {
            let request = Request::read(socket)?;
            service.accept(&format!("{} {}", request.path, request.authorization));
            let file = served.lock().unwrap().get(&request.path).cloned();
            let (head, body) = file.unwrap_or_else(|| ("404 Not Found".to_owned(), Vec::new()));
            let length = body.len();
            write!(
                socket,
                "HTTP/1.1 {head}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n"
            )?;
            socket.write_all(&body)
        });
        Self { service, files }
    }

    fn respond(&self, path: &str, head: &str, body: impl Into<Vec<u8>>) -> String {
        self.files.lock().unwrap().insert(path.to_owned(), (head.to_owned(), body.into()));
        format!("http://{}{path}", self.service.address)
    }

    /// Serves a file, and returns its URL.
    fn publish(&self, path: &str, body: impl Into<Vec<u8>>) -> String {
        self.respond(path, "200 OK", body)
    }
}

fn single_node() -> Cluster {
    Cluster::start_in(Layout::one_region(1), |_| {})
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn connection(host: &str, destination: &str, days_ago: f64) -> String {
    let record = json!({
        "ts": wall().plus_secs(-days_ago * 86_400.0).secs(), "id.orig_h": host, "id.orig_p": 50_000,
        "id.resp_h": destination, "id.resp_p": 443, "proto": "tcp", "conn_state": "SF",
        "orig_bytes": 500, "resp_bytes": 900,
    });
    format!("{record}\n")
}

fn refusal(cluster: &Cluster, name: &str) -> String {
    try_run(cluster.dir(), &["subscriptions", "refresh", name]).unwrap_err()
}

#[test]
fn new_indicators_are_found_in_the_archive_through_a_failover() {
    let mut world = ThreeNodes::start();
    let log = [
        connection("10.0.0.5", "45.33.0.1", 2.0),
        connection("10.0.0.6", "45.33.0.2", 2.0),
        connection("10.0.0.7", "45.33.0.2", 9.0),
        connection("45.33.0.2", "10.0.0.8", 1.0),
    ];
    fs::write(world.dir().join("conn.log"), log.concat()).unwrap();
    world.operate("send conn.log");
    world.settle_all();
    let found = |world: &ThreeNodes| -> Vec<Value> {
        let all = world.json("incidents list");
        items(&all).filter(|own| own.to_string().contains("Earlier: ")).cloned().collect()
    };

    let publisher = Publisher::start();
    let url = publisher.publish("/feed.txt", "# today\n45.33.0.1\n");
    let added =
        world.operate(&format!("subscriptions add indicators feed {url} --internal --every 10m"));
    assert!(added.contains("1 indicator;") && added.contains("3 of 3 nodes"), "{added}");
    let first = until("the earlier connection is an incident", || found(&world).pop());
    assert!(first.to_string().contains("10.0.0.5"), "{first}");
    assert_eq!(first["severity"], "High");

    // Whichever node has the duty, the others continue without an extra download.
    for name in NODE_NAMES {
        world.stop(name);
        sleep(Duration::from_secs(15));
        world.run(name);
        world.wait_ready(name);
    }
    assert_eq!(publisher.service.count("/feed.txt"), 1);

    publisher.publish("/feed.txt", "45.33.0.1\n45.33.0.2\n");
    sleep(Duration::from_mins(10));
    let all = until("the addition is found", || Some(found(&world)).filter(|all| all.len() > 1));
    assert_eq!(all.len(), 2, "{all:?}");
    assert!(json!(all).to_string().contains("10.0.0.6"));
    let listed = world.operate("subscriptions list");
    assert!(listed.contains("new indicators: 1 match in the 7 days"), "{listed}");
}

#[test]
fn bad_download_keeps_the_last_good_list_and_warns() {
    let cluster = single_node();
    let publisher = Publisher::start();
    let path = "/secret-key/feed.txt";
    let url = publisher.publish(path, gzip(b"45.33.0.1\nevil.example.net\n"));
    cluster.run(&format!("subscriptions add indicators feed {url} --internal"));
    let lists = cluster.run("indicators list");

    let many: String = (0..5_000).map(|number| format!("host{number}.example.net\n")).collect();
    let truncated = gzip(many.as_bytes())[..4_000].to_vec();
    let page =
        b"<!DOCTYPE html>\n<a href=\"https://www.example.net/\">\nwww.example.net\n".to_vec();
    for (head, body, reason) in [
        ("500 Internal Server Error", Vec::new(), "HTTP 500"),
        ("403 Forbidden", Vec::new(), "credentials"),
        ("200 OK", Vec::new(), "empty"),
        ("200 OK", b"# nothing today\n".to_vec(), "no usable indicators"),
        ("200 OK", page, "web page"),
        ("200 OK", b"<!-- blocked -->\n<html>\nwww.example.net\n".to_vec(), "web page"),
        ("200 OK", ERROR_TEXT.into(), "lacks most of the current version (2 indicators)"),
        ("200 OK", truncated, "127.0.0.1"),
        ("200 OK", gzip(&[b'\n'; 1 << 20]).repeat(257), "larger than"),
        ("302 Found\r\nLocation: feed.txt", Vec::new(), "too many redirects"),
    ] {
        publisher.respond(path, head, body);
        let error = refusal(&cluster, "feed");
        assert!(error.contains(reason) && error.contains("stays in use"), "{error}");
        until("the node warns", || warnings(cluster.dir()).contains(reason).then_some(()));
        assert_eq!(cluster.run("indicators list"), lists);
    }

    // The same indicators need no new version.
    publisher.publish(path, "# another comment\n45.33.0.1\nevil.example.net\n");
    sleep(Duration::from_mins(61));
    assert!(!warnings(cluster.dir()).contains("subscription"));
    assert_eq!(cluster.run("indicators list"), lists);

    let shown = [lists, cluster.run("subscriptions list"), cluster.run("audit"), cluster.log(0)];
    assert!(!shown.concat().contains("secret-key"));
    let error = try_run(cluster.dir(), &["indicators", "update", "feed"]).unwrap_err();
    assert!(error.contains("subscriptions refresh feed"), "{error}");
    cluster.run("subscriptions remove feed");
    assert!(cluster.run("indicators list").contains("feed"));
}

#[test]
fn much_smaller_download_is_refused_until_it_is_forced() {
    let cluster = single_node();
    let publisher = Publisher::start();
    let lines = |count, line: fn(u32) -> String| (1..=count).map(line).collect::<String>();
    let list = |count| lines(count, |number| format!("45.33.0.{number}\n"));
    let rules =
        |count| lines(count, |number| RULE.replace("VERSION", &number.to_string()) + "---\n");
    let table =
        |count| "host,owner\n".to_owned() + &lines(count, |number| format!("ws{number},ann\n"));
    let kinds: [(&str, &dyn Fn(u32) -> String, &str); 3] = [
        ("indicators", &list, "indicators"),
        ("rules", &rules, "rules"),
        ("context", &table, "rows"),
    ];

    for (kind, content, unit) in kinds {
        let path = format!("/{kind}");
        let url = publisher.publish(&path, content(80));
        cluster.run(&format!("subscriptions add {kind} {kind} {url} --internal --every 5m"));
        publisher.publish(&path, content(40));
        cluster.run(&format!("subscriptions refresh {kind}"));

        publisher.publish(&path, content(19));
        let error = refusal(&cluster, kind);
        let advice = format!("subscriptions refresh {kind} --force");
        assert!(
            error.contains(&format!("version (40 {unit}")) && error.contains(&advice),
            "{error}"
        );
        until("a node warns", || warnings(cluster.dir()).contains(&advice).then_some(()));

        assert!(cluster.run(&advice).contains(&format!("19 {unit}")));
        // The permission does not outlast that download.
        publisher.publish(&path, content(2));
    }

    sleep(Duration::from_mins(6));
    let listed = cluster.run("subscriptions list");
    assert!(listed.contains("(2 indicators) lacks most of the current version (19"), "{listed}");
    assert!(cluster.run("audit").contains("accept a smaller download"));

    let city = database(&[(BERLIN, json!({ "country": { "iso_code": "DE" } }))]);
    publisher.publish("/context", city);
    assert!(refusal(&cluster, "context").contains("(a GeoIP database of"));
}

#[test]
fn geoip_archive_is_installed_and_its_mirror_gets_no_credentials() {
    let cluster = single_node();
    let mut archive = tar::Builder::new(Vec::new());
    let city = database(&[(BERLIN, json!({ "country": { "iso_code": "DE" } }))]);
    for (name, bytes) in [("City_1/LICENSE.txt", &b"terms"[..]), ("City_1/City.mmdb", &city)] {
        let mut header = tar::Header::new_ustar();
        header.set_size(bytes.len() as u64);
        archive.append_data(&mut header, name, bytes).unwrap();
    }
    let mirror = Publisher::start();
    let target = mirror.publish("/city.tar.gz", gzip(&archive.into_inner().unwrap()));
    let vendor = Publisher::start();
    let url = vendor.respond("/download", &format!("302 Found\r\nLocation: {target}"), "");

    cluster.run(&format!("subscriptions add geoip city {url} --internal --user 42:key"));

    assert!(cluster.run(&format!("context lookup {BERLIN}")).contains("DE"));
    assert_eq!(vendor.service.accepted(), ["/download Basic NDI6a2V5"]);
    assert_eq!(mirror.service.accepted(), ["/city.tar.gz "]);
    mirror.publish("/city.tar.gz", &city[..city.len() / 2]);
    assert!(refusal(&cluster, "city").contains("stays in use"));
    assert!(cluster.run(&format!("context lookup {BERLIN}")).contains("DE"));
}

#[test]
fn rules_are_replaced_only_by_usable_ones() {
    let cluster = single_node();
    let publisher = Publisher::start();
    let url = publisher.publish("/rules.yml", RULE.replace("VERSION", "one"));
    cluster.run(&format!("subscriptions add rules team {url} --internal"));

    publisher.publish("/rules.yml", RULE.replace("condition: selection", "condition: other"));
    assert!(refusal(&cluster, "team").contains("none of the rules can be used"));
    assert!(cluster.run("rules list").contains("Export by one"));

    // A policy that was exported before a download does not undo it.
    cluster.run("policy export policy");
    publisher.publish("/rules.yml", RULE.replace("VERSION", "two"));
    cluster.run("subscriptions refresh team");
    cluster.run("policy apply policy --prune");
    let listed = cluster.run("rules list");
    assert!(listed.contains("Export by two") && !listed.contains("Export by one"));
}

#[test]
fn pack_is_updated_only_to_a_later_version_from_its_signer() {
    let cluster = single_node();
    let dir = cluster.dir();
    let publisher = Publisher::start();
    // Returns the signer.
    let release = |version: &str, key: &str| {
        let manifest =
            format!("name = 'shop'\nversion = '{version}'\ndescription = ''\nlicense = 'MIT'");
        fs::create_dir_all(dir.join("shop/rules")).unwrap();
        fs::write(dir.join("shop/pack.toml"), manifest).unwrap();
        fs::write(dir.join("shop/rules/export.yml"), RULE.replace("VERSION", version)).unwrap();
        fs::create_dir(dir.join(version)).unwrap();
        let created = run_line(dir, &format!("packs create shop --key {key} --out {version}"));
        for file in ["index.json", &format!("shop-{version}.tar.gz")] {
            publisher.publish(
                &format!("/secret-key/{file}"),
                fs::read(dir.join(version).join(file)).unwrap(),
            );
        }
        created.split("--signer ").nth(1).unwrap().trim().to_owned()
    };
    for key in ["own.key", "other.key"] {
        fs::write(dir.join(key), vault::generate_key()).unwrap();
    }

    let signer = release("1.0.0", "own.key");
    let url = format!("http://{}/secret-key/", publisher.service.address);
    cluster.run(&format!("subscriptions add pack shop {url} --signer {signer} --internal"));
    release("1.1.0", "own.key");
    assert!(cluster.run("subscriptions refresh shop").contains("version 1.1.0"));

    release("2.0.0", "other.key");
    assert!(refusal(&cluster, "shop").contains(&format!("not by {signer}")));
    release("0.9.0", "own.key");
    assert!(refusal(&cluster, "shop").contains("shop 1.1.0 is installed"));
    assert!(cluster.run("rules list").contains("Export by 1.1.0"));
    let listed = cluster.run("packs list");
    assert!(listed.contains("shop 1.1.0") && !listed.contains("secret-key"), "{listed}");
    assert!(!cluster.get(0, "/api/v1/documents/packs.json").to_string().contains("secret-key"));
    assert!(cluster.run("packs update").contains("skipped shop"));
}

#[test]
fn tenant_cannot_subscribe_to_a_private_address() {
    let cluster = single_node();
    cluster.run("tenants add acme");
    let publisher = Publisher::start();
    let url = publisher.publish("/feed.txt", "45.33.0.1\n");
    let add = ["--tenant", "acme", "subscriptions", "add", "indicators", "feed"];
    let refusal = |more: &[&str]| try_run(cluster.dir(), &[&add, more].concat()).unwrap_err();

    assert!(refusal(&[&url, "--internal"]).contains("host access"));
    assert!(refusal(&[&url]).contains("private address"));
    assert!(refusal(&[&url.replace("127.0.0.1", "localhost")]).contains("private address"));
    assert_eq!(publisher.service.accepted(), Vec::<String>::new());
}
