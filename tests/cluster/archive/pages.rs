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

    let shows = |query: &str, text: &str| {
        assert!(admin.get(&format!("/events?q={query}")).body.contains(text), "{query}");
    };
    shows("statuss:success", "Did you mean `status`?");
    shows("dst_ip:db1&and=NOT+user:ben", "1 of 62");
    shows("*&column=user", "* | table time, user, summary");
    shows("*&period=dates&to=2020-01-01T00:00", "0 of 0");
    let stats = admin.get("/events/export?q=*%7Cstats+dc(user)+by+dst_ip&format=csv").body;
    assert!(stats.contains("dst_ip,dc(user)\r\ndb1,2\r\nweb1,1\r\n"), "{stats}");
}
