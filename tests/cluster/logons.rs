//! Tests of slow attacks on logons in a cluster, and of time zones.

use crate::os::tempdir;
use crate::support::cluster::Cluster;
use crate::support::command::json;
use crate::support::scenarios::logons::{failed, repeat, spray_with_success};

#[test]
fn cluster_reports_a_logon_after_a_slow_spray() {
    let cluster = Cluster::start();
    std::fs::write(cluster.dir().join("auth.log"), spray_with_success()).unwrap();
    cluster.run("send auth.log --year 2026");
    cluster.settle();
    assert!(cluster.run("findings list --output json").contains("account kim"));
}

#[test]
fn local_time_of_nxlog_follows_the_time_zone() {
    let temp = tempdir();
    let record = r#"{"EventTime":"2026-07-01 11:00:05","EventID":1102,"Channel":"Security",
        "Hostname":"ws1"}"#;
    std::fs::write(temp.path().join("nx.json"), record.replace('\n', "")).unwrap();
    for zone in ["+02:00", "Europe/Berlin"] {
        let arguments = ["detect", "nx.json", "--no-state", "--output=json", "--timezone", zone];
        let report = json(temp.path(), &arguments);
        assert_eq!(report["incidents"][0]["first_seen"]["time"], "2026-07-01T09:00:05Z", "{zone}");
    }
}

#[test]
fn cluster_reads_times_with_the_zone_and_date_order_of_send() {
    let cluster = Cluster::start();
    let guesses = |from: &str| repeat(30, |n| failed(36_000 + n, "root", from));
    let log = guesses("198.51.100.1") + &guesses("198.51.100.2").replace("Jan", "Jul");
    std::fs::write(cluster.dir().join("auth.log"), log).unwrap();
    cluster.run("send auth.log --year 2026 --timezone Europe/Berlin");
    let probe = |n| format!("08/09/2026 10:00:{n:02},10.1.0.66,10.1.0.5,{},tcp,REJ\n", 1_000 + n);
    let table = "time,src_ip,dst_ip,dst_port,proto,conn_state\n".to_owned() + &repeat(40, probe);
    std::fs::write(cluster.dir().join("flows.csv"), table).unwrap();
    cluster.run("send flows.csv --date-order mdy --timezone Europe/Berlin");
    cluster.settle();
    let listed = cluster.run("findings list --output json");
    for time in ["2026-01-05T09:00:", "2026-07-05T08:00:", "2026-08-09T08:00:"] {
        assert!(listed.contains(time), "{time}: {listed}");
    }
}
