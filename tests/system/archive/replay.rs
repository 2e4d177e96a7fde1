//! Tests deferred analysis, for which a node must really be overloaded.

use crate::support::http::{http_request, metrics, value};
use crate::support::logs::log_cleared;
use crate::support::queries::{findings, key};
use crate::support::scenarios::archive::{search, start_region};
use crate::support::wait::{settle, settle_all, until};
use serde_json::Value;

#[test]
fn low_priority_source_catches_up_from_the_archive_after_overload() {
    let region = start_region(1, "[archive]\nlow_priority = [\"http:ship*\"]\n");
    let (dir, port) = (&region.dir().to_owned(), region.port);
    let admin = region.auth.clone();
    let shipper = key(dir, "shipper");
    let post = |auth: &str, host: &str| {
        let record = log_cleared(host, "2026-12-22T05:00:00Z");
        http_request(port, "POST /api/v1/logs", auth, &record).is_some_and(|it| it.0 == 200)
    };
    let is_reported = |host: &str| Value::from(findings(dir, &[])).to_string().contains(host);
    assert!(post(&shipper, "before.example"));
    let deferred = || value(&metrics(port, &admin), "watchfire_archive_deferred_records");
    settle(dir);

    region.run("actors suspend eu-1 node/dealer");
    std::thread::scope(|scope| {
        let urgent = scope.spawn(|| {
            until("the urgent record is accepted", || post(&admin, "urgent.example").then_some(()))
        });
        until("the urgent record waits", || {
            (search(dir, "urgent", &[])["matched"] == 1).then_some(())
        });
        // A request counts as slow after one second.
        std::thread::sleep(std::time::Duration::from_millis(1_200));
        assert!(post(&shipper, "deferred.example"));
        assert_eq!((deferred(), is_reported("deferred.example")), (Some(1.0), false));
        assert_eq!(search(dir, "deferred", &[])["matched"], 1);
        region.nodes.restart("eu-1");
        urgent.join().unwrap();
    });
    settle_all(dir);
    assert!(is_reported("deferred.example"));
    assert_eq!(deferred(), Some(0.0));
}
