//! Tests the overview of a cluster that has no incident yet, on three nodes.

use crate::os::TcpStream;
use crate::support::cluster::Cluster;
use crate::support::logs::now;
use crate::support::ports::reserve_ports;
use crate::support::session::{Session, between};
use crate::support::wait::until;
use std::io::Write as _;

const NO_LOGS: &str = "No logs have arrived yet";

#[test]
fn overview_guides_from_no_logs_to_the_first_incident() {
    let port = reserve_ports();
    let address = format!("127.0.0.1:{port}");
    let listener = format!("[[syslog]]\nlisten = \"{address}\"\n");
    let mut cluster = Cluster::start_with(|nodes| nodes.configure("eu-1", &listener));
    let admin = Session::admin(&cluster);

    // Each node names its own listener, and only to those who may send logs.
    admin.wait_for("/", NO_LOGS);
    admin.wait_for("/", &format!("*.* @@{address};"));
    let operator = cluster.sign_in(1, "olga", "platform-operator");
    operator.wait_for("/", "[[syslog]]");
    let page = cluster.sign_in(0, "vic", "viewer").wait_for("/", "cannot connect logs");
    assert!(page.contains("connect-linux") && !page.contains(&address), "{page}");

    // Another node shows the new source, with the same coverage as the ATT&CK matrix.
    let time = now().strftime("%Y-%m-%dT%H:%M:%SZ");
    let logon = "Accepted publickey for ann from 10.0.0.5 port 4000 ssh2";
    let mut sender = until("the listener accepts", || TcpStream::connect(("127.0.0.1", port)).ok());
    writeln!(sender, "<38>1 {time} web1 sshd 7 - - {logon}").unwrap();
    operator.wait_for("/", "host:web1");
    let page = operator.wait_for("/", "Your logs cover");
    assert!(page.contains("Brute Force") && page.contains("connect-windows"), "{page}");
    assert!(!page.contains("connect-linux"), "{page}");
    assert!(page.contains("More Linux hosts"), "{page}");
    operator.wait_for("/rules?view=matrix", between(&page, "Your logs cover <b>", "</b>"));

    // After the first incident, only the Sources page has the suggestions.
    cluster.attack("ws1");
    cluster.settle();
    admin.wait_for("/", "id=\"onboarding\" hidden");
    admin.wait_for("/sources", "connect-cloudtrail");

    // A tenant starts from nothing, and is not sent to the provider's listener.
    cluster.run("tenants add acme");
    let key = cluster.run("--tenant acme access key owner --role admin");
    cluster.auth = format!("Authorization: Bearer {}", key.lines().next().unwrap());
    let page = until("the tenant has its own guide", || {
        let (_, page) = cluster.get_text(0, "/")?;
        (page.contains(NO_LOGS) && page.contains("[[tenants.acme.syslog]]")).then_some(page)
    });
    assert!(page.contains("watchfire --tenant acme send PATH"), "{page}");
    assert!(!page.contains(&address) && !page.contains("host:web1"), "{page}");
}
