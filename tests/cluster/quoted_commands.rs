//! Tests that messages for people quote what may hold a password only if their channel asks for it.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use serde_json::json;

const PASSWORD: &str = "Autumn-2026";

/// Sends a command and a script of one intruder, each with a password.
fn intrude(cluster: &Cluster) {
    let dump = "rundll32.exe comsvcs.dll, MiniDump 624 l.dmp full";
    let commands = [dump.to_owned(), format!("net.exe user backup {PASSWORD} /add")];
    let starts = commands.iter().enumerate().map(|(number, command)| {
        json!({
            "EventID": 1, "Channel": "Microsoft-Windows-Sysmon/Operational", "Computer": "ws1",
            "TimeCreated": format!("2026-12-22T05:00:0{number}Z"), "User": "CORP\\ann",
            "Image": format!(r"C:\Windows\System32\{}", command.split(' ').next().unwrap()),
            "CommandLine": command, "ProcessId": 5000 + number, "ParentProcessId": 4000,
            "ParentImage": r"C:\Windows\System32\cmd.exe", "ParentCommandLine": "cmd.exe",
            "ProcessGuid": format!("{{00000000-0000-0000-0000-00000000500{number}}}"),
            "ParentProcessGuid": "{00000000-0000-0000-0000-000000004000}",
        })
    });
    let script = json!({
        "EventID": 4104, "Channel": "Microsoft-Windows-PowerShell/Operational", "Computer": "ws1",
        "TimeCreated": "2026-12-22T05:00:05Z",
        "ScriptBlockText": format!("$key = '{PASSWORD}'; Invoke-Mimikatz -DumpCreds"),
    });

    let lines: String = starts.chain([script]).map(|record| record.to_string() + "\n").collect();
    std::fs::write(cluster.dir().join("windows.json"), lines).unwrap();
    cluster.run("send windows.json");
    cluster.settle();
}

#[test]
fn steps_name_programs_and_quote_commands_only_on_request() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let everyone = MockService::recorder();
    let responders = MockService::recorder();
    cluster.run(&format!("notify add all slack http://{}/hook --internal", everyone.address));
    let url = format!("http://{}/hook", responders.address);
    cluster.run(&format!("notify add responders slack {url} --internal --quote-commands"));
    cluster.settle();

    intrude(&cluster);

    let plain = everyone.accepted().concat();
    assert!(plain.contains("(ws1): net.exe, as CORP"), "{plain}");
    assert!(!plain.contains(PASSWORD) && !plain.contains("l.dmp"), "{plain}");
    let quoted = responders.accepted().concat();
    assert!(quoted.contains(&format!("net.exe user backup {PASSWORD} /add")), "{quoted}");
    assert!(quoted.contains(&format!("{PASSWORD}'; Invoke-Mimikatz")), "{quoted}");

    let refusal = try_run(cluster.dir(), &["notify", "add", "siem", "file", "--quote-commands"]);
    assert!(refusal.unwrap_err().contains("channels for people"));
}
