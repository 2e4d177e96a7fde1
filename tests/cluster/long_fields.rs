//! Tests that rules see the long fields that stay in the raw record until they are read.

use crate::support::cluster::Cluster;
use serde_json::json;

const TIME: &str = "2026-01-05T08:00:00Z";

const CHANNEL: &str = "Microsoft-Windows-Sysmon/Operational";

const IMAGE: &str = r"C:\Windows\System32\vssadmin.exe";

/// Returns a process start in each layout, on a host that is named after it. The command line
/// matches a rule only if its end is unescaped.
fn records() -> [(&'static str, String); 4] {
    let command = format!(r#""{IMAGE}" {} delete shadows /all"#, "/quiet ".repeat(40));
    let data = json!({"Image": IMAGE, "CommandLine": command});
    let flat = json!({"EventTime": TIME, "EventID": 1, "Channel": CHANNEL, "Computer": "flat-host",
        "Image": IMAGE, "CommandLine": command});
    let nested = json!({"Event": {"EventData": data, "System": {"EventID": 1, "Channel": CHANNEL,
        "Computer": "nested-host", "TimeCreated": {"#attributes": {"SystemTime": TIME}}}}});
    let beat = json!({"@timestamp": TIME, "winlog": {"event_id": 1, "channel": CHANNEL,
        "computer_name": "beat-host", "event_data": data}});
    let xml = format!(
        "<Event><System><EventID>1</EventID><TimeCreated SystemTime='{TIME}'/>\
         <Channel>{CHANNEL}</Channel><Computer>xml-host</Computer></System><EventData>\
         <Data Name='Image'>{IMAGE}</Data><Data Name='CommandLine'>{command}</Data>\
         </EventData></Event>"
    );
    let escape = |record: serde_json::Value| record.to_string().replace("delete", r"dele\u0074e");
    [
        ("flat-host", escape(flat)),
        ("nested-host", escape(nested)),
        ("beat-host", escape(beat)),
        ("xml-host", xml.replace("delete", "dele&#116;e")),
    ]
}

#[test]
fn rule_matches_the_end_of_a_long_escaped_field_in_every_layout() {
    let cluster = Cluster::start();
    for (host, record) in records() {
        std::fs::write(cluster.dir().join(host), record + "\n").unwrap();
        let report = cluster.run(&format!("detect {host} --no-state"));
        assert!(report.contains("T1490"), "{report}");
        cluster.run(&format!("send {host}"));
        cluster.settle();
        assert!(cluster.run("findings list").contains(host), "{host}");
    }
}
