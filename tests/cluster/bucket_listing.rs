//! Tests how a node lists a large trail in a bucket. The counterparts tier reads one from moto.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::mock::{MockService, Request};
use crate::support::nodes::Layout;
use crate::support::scenarios::archive::{lose_unwritten, search};
use crate::support::wait::until;
use domain::Timestamp;
use platform::clock::wall;
use serde_json::json;
use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::{Arc, Mutex};
use std::time::Duration;

const PAGE_KEYS: usize = 1_000;
const REGIONS: [&str; 4] = ["ap-south-1", "eu-west-1", "us-east-1", "us-west-2"];

/// Each region has 500,000 old objects.
const DAYS: i64 = 500;
const OBJECTS_PER_DAY: usize = 1_000;

/// A trail whose old objects are computed instead of stored.
#[derive(Default)]
struct Trail {
    /// The time of each directory of old objects.
    old_days: BTreeMap<String, Timestamp>,
    /// The time of each recent object.
    recent: BTreeMap<String, Timestamp>,
    pages: usize,
}

fn directory(region: &str, time: Timestamp) -> String {
    let day = formatting::time(time)[..10].replace('-', "/");
    format!("AWSLogs/1/CloudTrail/{region}/{day}/")
}

impl Trail {
    /// Adds the old objects, and a recent one in each region.
    fn fill(&mut self) {
        let times = (10..10 + DAYS).map(|age| wall().plus_secs(-(age * 86_400) as f64));
        let days = times.flat_map(|time| REGIONS.map(|region| (directory(region, time), time)));
        self.old_days = days.collect();
        for region in REGIONS {
            self.add(region, 0.5);
        }
    }

    fn add(&mut self, region: &str, hours_ago: f64) {
        let time = wall().plus_secs(-hours_ago * 3_600.0);
        self.recent.insert(format!("{}{}.json", directory(region, time), self.recent.len()), time);
    }

    /// Returns `None` for every third page, which fails.
    fn list(&mut self, request: &Request) -> Option<String> {
        self.pages += 1;
        if self.pages.is_multiple_of(3) {
            return None;
        }
        let after =
            request.parameter("continuation-token").or_else(|| request.parameter("start-after"));
        let after = after.unwrap_or_default();
        let days = self.old_days.iter().filter(|(day, _)| **day > after || after.starts_with(*day));
        let old = days.take(3).flat_map(|(day, time)| {
            (0..OBJECTS_PER_DAY).map(move |number| (format!("{day}{number:04}.json"), *time))
        });
        let mut all: BTreeMap<_, _> = old.chain(self.recent.clone()).collect();
        all.retain(|key, _| *key > after);

        let mut xml = String::from("<ListBucketResult>");
        for (key, time) in all.iter().take(PAGE_KEYS) {
            let time = formatting::time(*time);
            xml += &format!("<Contents><Key>{key}</Key><LastModified>{time}</LastModified>");
            xml += "<Size>200</Size><ETag>\"1\"</ETag></Contents>";
        }
        if let Some(last) = all.keys().nth(PAGE_KEYS - 1).filter(|_| all.len() > PAGE_KEYS) {
            xml += &format!("<NextContinuationToken>{last}</NextContinuationToken>");
        }
        Some(xml + "</ListBucketResult>")
    }

    fn object(&self, key: &str) -> Option<String> {
        let record = json!({
            "eventTime": formatting::time(*self.recent.get(key)?), "eventID": key,
            "eventSource": "s3.amazonaws.com", "eventName": "GetObject",
        });
        Some(json!({ "Records": [record] }).to_string())
    }
}

fn serve(trail: &Arc<Mutex<Trail>>) -> MockService {
    let trail = Arc::clone(trail);
    MockService::start(move |_, mut socket| {
        let request = Request::read(socket)?;
        let mut trail = trail.lock().unwrap();
        let body = match request.path.strip_prefix("/trail/").filter(|key| !key.is_empty()) {
            Some(key) => trail.object(key),
            None => trail.list(&request),
        };
        let status = if body.is_some() { 200 } else { 503 };
        let body = body.unwrap_or_default();
        let head =
            "Connection: close\r\nETag: \"1\"\r\nLast-Modified: Mon, 05 Jan 2026 08:00:00 GMT";
        write!(
            socket,
            "HTTP/1.1 {status} X\r\n{head}\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    })
}

/// Fills the trail, and starts a node that reads it from `service`.
fn start_reader(trail: &Mutex<Trail>, service: &MockService) -> Cluster {
    Cluster::start_in(Layout::one_region(1), |nodes| {
        let endpoint = &service.address;
        nodes.configure_all(&format!(
            "\n[[s3]]\nurl = 's3://trail'\nendpoint = 'http://{endpoint}'\n"
        ));
        nodes.set_env("AWS_ACCESS_KEY_ID", "id");
        nodes.set_env("AWS_SECRET_ACCESS_KEY", "key");
        // The simulated clock runs only from here on.
        trail.lock().unwrap().fill();
    })
}

#[test]
fn object_is_read_again_if_the_archive_did_not_store_it() {
    let trail = Arc::new(Mutex::new(Trail::default()));
    let service = serve(&trail);
    let cluster = start_reader(&trail, &service);
    let archived = || search(cluster.dir(), "*", &[])["matched"].as_u64();
    until("the recent objects are read", || archived().filter(|count| *count == 4));

    lose_unwritten(&cluster, || trail.lock().unwrap().add(REGIONS[0], 0.0));

    until("the new object is archived", || archived().filter(|count| *count == 5));
}

#[test]
fn two_million_objects_take_few_pages_and_a_late_one_is_found() {
    let trail = Arc::new(Mutex::new(Trail::default()));
    let service = serve(&trail);
    let cluster = start_reader(&trail, &service);
    let archived = || cluster.json("search * --since 30d --output json")["matched"].as_u64();

    until("the recent objects are read", || archived().filter(|count| *count == 4));
    let pages = trail.lock().unwrap().pages;
    assert!(pages < 20, "{pages} of 2,000 pages");

    // A replica keeps the time of its original.
    trail.lock().unwrap().add(REGIONS[0], 20.0);
    sleep(Duration::from_mins(3));
    assert_eq!(archived(), Some(5));
}
