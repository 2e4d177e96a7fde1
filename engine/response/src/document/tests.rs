use super::*;
use serde_json::json;

fn playbook() -> Value {
    json!({
        "type": "playbook", "spec_version": "cacao-2.0",
        "id": "playbook--300270f9-0e64-42c8-93cc-0927edbe3ae7", "name": "Block an address",
        "created_by": "identity--96abab60-238a-44ff-8962-5806aa60cbce",
        "created": "2023-11-20T15:56:00.123Z", "modified": "2023-11-20T15:56:00.123Z",
        "revoked": false, "priority": 0, "severity": 0, "impact": 7,
        "workflow_start": "start--1",
        "workflow": {
            "start--1": { "type": "start", "on_completion": "action--1" },
            "action--1": {
                "type": "action", "agent": "ssh--1",
                "commands": [
                    { "type": "openc2-http", "command": "POST /openc2 HTTP/1.1", "version": "1" },
                    { "type": "powershell", "command": "pwd" },
                ],
                "on_completion": "end--1",
                "step_extensions": { "extension-definition--1": { "a": [1, 2] } },
            },
            "end--1": { "type": "end" },
        },
        "playbook_extensions": { "extension-definition--1": { "b": true } },
        "labels": ["block"],
    })
}

#[test]
fn playbook_round_trips() {
    let read: Playbook = serde_json::from_value(playbook()).unwrap();
    assert_eq!(serde_json::to_value(&read).unwrap(), playbook());
    let StepKind::Action { commands, .. } = &read.workflow["action--1"].kind else { panic!() };
    assert_eq!(
        commands.iter().map(Command::kind).collect::<Vec<_>>(),
        ["openc2-http", "powershell"]
    );
}

#[test]
fn malformed_command_is_not_parsed_as_other() {
    let read = |value: Value| serde_json::from_value::<Command>(value);
    assert!(read(json!({ "type": "http-api" })).is_err());
    assert!(read(json!({ "command": "ls" })).is_err());
    let alias = read(json!({ "type": "openc2", "command": "POST post HTTP1.1" })).unwrap();
    assert_eq!(alias.kind(), "openc2-http");
}

#[test]
fn request_line_is_parsed_leniently() {
    let request = |command: &str| {
        let http = Http { command: command.into(), ..Http::default() };
        http.request_line().map(|(method, path)| format!("{method} {path}"))
    };
    assert_eq!(request("GET get HTTP1.1").unwrap(), "GET /get");
    assert_eq!(request("POST /a?b=1 HTTP/1.1").unwrap(), "POST /a?b=1");
    for wrong in ["", "GET", "get /a", "GET /a b HTTP/1.1", "GET /a HTTP/1.1 x"] {
        assert_eq!(request(wrong), None, "{wrong}");
    }
}

#[test]
fn password_is_redacted_in_debug_output() {
    let authentication =
        Authentication { password: Some(Secret("hidden".into())), ..Default::default() };
    assert!(!format!("{authentication:?}").contains("hidden"));
    assert!(serde_json::to_string(&authentication).unwrap().contains("hidden"));
}
