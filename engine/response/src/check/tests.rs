use super::*;
use serde_json::json;

fn id(kind: &str, n: u32) -> String {
    format!("{kind}--00000000-0000-4000-8000-{n:012}")
}

/// Returns a valid playbook.
fn playbook() -> Value {
    json!({
        "type": "playbook", "spec_version": "cacao-2.0", "id": id("playbook", 1), "name": "Block",
        "created_by": id("identity", 1), "created": "2026-01-01T00:00:00.000Z",
        "modified": "2026-01-01T00:00:00.000Z", "workflow_start": id("start", 1),
        "playbook_variables": {
            "__address__": { "type": "ipv4-addr", "external": true },
            "__state__": { "type": "string", "value": "open" },
        },
        "workflow": {
            id("start", 1): { "type": "start", "on_completion": id("while-condition", 1) },
            id("while-condition", 1): {
                "type": "while-condition", "condition": "__state__:value = 'open'",
                "on_true": id("action", 1), "on_completion": id("end", 1),
            },
            id("action", 1): {
                "type": "action", "agent": id("http-api", 1), "out_args": ["__state__"],
                "commands": [{ "type": "http-api", "command": "GET /__address__:value HTTP/1.1" }],
                "on_completion": id("end", 1),
            },
            id("end", 1): { "type": "end" },
        },
        "agent_definitions": {
            id("http-api", 1): {
                "type": "http-api", "name": "Firewall",
                "address": { "dname": ["firewall.example"], "ipv4": ["__address__:value"] },
            },
        },
    })
}

/// Applies `change` to the valid playbook and returns its problems as level, pointer and message.
fn problems(change: impl Fn(&mut Value)) -> Vec<(ProblemLevel, String, String)> {
    let mut playbook = playbook();
    change(&mut playbook);
    let report = check(&serde_json::to_string_pretty(&playbook).unwrap());
    report.problems.into_iter().map(|p| (p.level, p.pointer, p.text)).collect()
}

#[test]
fn valid_playbook_has_no_problems() {
    assert_eq!(problems(|_| {}), []);
}

#[test]
fn each_mistake_reports_location_and_fix() {
    let action = format!("/workflow/{}", id("action", 1));
    let cases: Vec<(&str, Value, String, &str)> = vec![
        ("", json!({}), "/nmae".into(), "did you mean name?"),
        ("/created", json!("yesterday"), "/created".into(), "invalid timestamp"),
        ("/workflow_start", json!(id("end", 1)), "/workflow_start".into(), "must be a start step"),
        ("/playbook_variables/__state__/type", json!("text"), "".into(), "use one of bool"),
        ("/playbook_variables/__address__/value", json!("x"), "".into(), "not a valid ipv4-addr"),
        ("/playbook_variables/__state__/constant", json!(true), "".into(), "cannot be set"),
        ("{action}/on_completion", json!(id("end", 2)), "".into(), "unknown step"),
        ("{action}/on_completion", json!(id("while-condition", 1)), "".into(), "forms a cycle"),
        ("{action}/agent", json!(id("ssh", 1)), "".into(), "add it to agent_definitions"),
        ("{action}/targets", json!([id("ssh", 1)]), "".into(), "add it to target_definitions"),
        ("{action}/on_failure", json!(id("end", 1)), "".into(), "on_completion cannot be"),
        ("{action}/out_args", json!(["__stat__"]), "".into(), "__stat__ is not declared"),
        ("{action}/commands/0/command", json!("GET"), "".into(), "invalid HTTP request line"),
        ("{action}/commands/0/comand", json!("GET"), "".into(), "did you mean command?"),
        ("{action}/commands/0/type", json!("manual"), "".into(), ""),
        ("{while}/condition", json!("__state__:value ="), "".into(), "condition: at character 18"),
        ("{while}/condition", json!("__addres__:value = 1"), "".into(), "is not declared"),
        ("{while}/condition", json!("__address__ = '1'"), "".into(), "would not end"),
    ];
    let while_step = format!("/workflow/{}", id("while-condition", 1));
    for (path, new, expected, message) in cases {
        let path = path.replace("{action}", &action).replace("{while}", &while_step);
        let found = problems(|playbook| {
            if path.is_empty() {
                playbook["nmae"] = new.clone();
                return;
            }
            let (parent, name) = path.rsplit_once('/').unwrap();
            playbook.pointer_mut(parent).unwrap()[name] = new.clone();
        });
        if message.is_empty() {
            assert_eq!(found, [], "{path}");
            continue;
        }
        let is_expected = |(_, pointer, text): &&(ProblemLevel, String, String)| {
            text.contains(message) && pointer.starts_with(&expected)
        };
        assert!(
            found.iter().any(|f| is_expected(&f) && f.0 == ProblemLevel::Error),
            "{path}: {found:?}"
        );
    }
}

#[test]
fn missing_property_is_reported() {
    let found = problems(|playbook| {
        playbook["workflow"][id("end", 7)] = json!({ "type": "end" });
        playbook.as_object_mut().unwrap().remove("name");
    });
    let texts: Vec<&str> = found.iter().map(|(_, _, text)| text.as_str()).collect();
    assert!(texts.contains(&"name is missing: add it"), "{texts:?}");
}

#[test]
fn problem_has_line_and_column() {
    let text = serde_json::to_string_pretty(&playbook()).unwrap();
    let wrong = text.replace("\"dname\"", "\"é\": 1, \"dnam\"");
    let problem = check(&wrong).problems.remove(0);
    let line = wrong.lines().nth(problem.line - 1).unwrap();
    let rest: String = line.chars().skip(problem.column - 1).collect();
    assert!(rest.starts_with("\"é\"") || rest.starts_with("\"dnam\""), "{problem:?} {rest}");
}

#[test]
fn unparsable_value_is_error_even_on_import() {
    let mut playbook = playbook();
    playbook["impact"] = json!("high");
    playbook["color"] = json!("red");
    let report = import(&playbook.to_string());
    let found: Vec<_> = report.problems.iter().map(|p| (p.level, p.pointer.as_str())).collect();
    assert_eq!(found, [(ProblemLevel::Warning, "/color"), (ProblemLevel::Error, "/impact")]);
    assert!(report.accepted().is_none());
}

#[test]
fn duplicate_key_is_reported() {
    let text = playbook().to_string().replacen('{', "{\"name\": \"a\",", 1);
    let problem = check(&text).problems.remove(0);
    assert_eq!((problem.level, problem.pointer.as_str()), (ProblemLevel::Error, "/name"));
}

#[test]
fn non_playbook_input_is_rejected() {
    for text in ["", "{", "[]", "{}", "1", "\"a\\\"b", "{\"type\":\"playbook\"}"] {
        let report = check(text);
        assert!(!report.problems.is_empty() && report.accepted().is_none(), "{text}");
    }
    let large = format!("\"{}\"", "a".repeat(MAX_PLAYBOOK_BYTES));
    assert!(check(&large).problems[0].text.contains("split it"));
}

#[test]
fn unrunnable_playbook_is_accepted_with_problem() {
    let report = check(&playbook().to_string().replace(
        r#"{"command":"GET /__address__:value HTTP/1.1","type":"http-api"}"#,
        r#"{"command":"pwd","type":"powershell"}"#,
    ));
    assert_eq!(report.problems.len(), 1, "{:?}", report.problems);
    assert_eq!(report.problems[0].level, ProblemLevel::Unrunnable);
    assert!(report.problems[0].text.contains("uses powershell, which cannot be run"));
    assert!(report.accepted().is_some());
}

#[test]
fn shell_command_that_may_get_text_is_a_warning() {
    for (line, expected) in [
        ("python3 -c __state__:value", vec![ProblemLevel::Warning]),
        ("/opt/lock __state__:value", vec![ProblemLevel::Warning]),
        ("nft add element inet f bad { __address__:value }", vec![]),
    ] {
        let found = problems(|playbook| {
            playbook["workflow"][id("action", 1)]["commands"] =
                json!([{ "type": "ssh", "command": line }]);
        });
        let levels: Vec<_> = found.iter().map(|(level, ..)| *level).collect();
        assert_eq!(levels, expected, "{line}: {found:?}");
    }
}
