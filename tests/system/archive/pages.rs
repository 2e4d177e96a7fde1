//! Tests the console's pages for the archive.

use crate::support::cluster::Cluster;
use crate::support::scenarios::archive::send_attack;
use crate::support::session::Session;

#[test]
fn results_are_exported_and_errors_are_shown() {
    let cluster = Cluster::start();
    send_attack(&cluster);
    let admin = Session::admin(&cluster);
    let csv = admin.get("/events/export?q=status:success&format=csv");
    assert!(csv.header("content-disposition").contains("events.csv"));
    assert!(csv.body.contains("time,site,source,") && csv.body.matches("publickey").count() == 2);
    let json = admin.get("/events/export?q=*%7Ccount%20by%20dst_ip&format=json").body;
    assert!(json.contains(r#"[[["web1"],60],[["db1"],2]]"#), "{json}");
    assert!(admin.get("/entity?account=root").body.contains("60 of 62"));
    assert!(admin.get("/events?q=(a").body.contains("parenthesis is not closed"));
}
