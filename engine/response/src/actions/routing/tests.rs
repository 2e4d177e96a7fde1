use super::*;
use crate::actions::nftables::AddRule;
use crate::actions::tests::{failed, key, run, run_to_end, succeeded};
use crate::actions::{AppliedEffect, IoReply, IoRequest, Progress, UndoToken};
use crate::document::Variables;
use crate::safety::{AffectedResource, PolicyViolation};
use crate::values::{self, VariableScope};
use serde_json::json;

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

fn site() -> SiteConfig {
    serde_json::from_value(json!({
        "safety": { "operators": ["198.51.100.7"] },
        "actuators": {
            "edge": { "type": "nftables" },
            "lapi": {
                "type": "crowdsec", "url": "https://a.example", "machine": "wf", "password": "pass",
            },
            "files": { "type": "accounts", "place": { "ssh": {
                "host": "files.example", "user": "watchfire",
            } } },
        },
        "categories": { "firewall": ["edge", "lapi"], "aaa": ["files"], "ips": ["gone"] },
    }))
    .unwrap()
}

fn action_request(agent: Value, command: Value) -> ActionRequest {
    ActionRequest {
        key: key("one"),
        command: serde_json::from_value(command).unwrap(),
        agent: serde_json::from_value(agent).unwrap(),
        target: None,
        deadline: NOW,
    }
}

/// Builds an OpenC2 action request for an agent.
fn openc2(agent: Value, action: &str, target: Value) -> ActionRequest {
    let content = json!({ "action": action, "target": target, "args": { "duration": 600_000 } });
    let command = json!({
        "type": "openc2-http", "command": "POST /openc2 HTTP/1.1", "content": content.to_string(),
    });
    action_request(agent, command)
}

fn category(name: &str) -> Value {
    json!({ "type": "security-category", "name": "any", "category": [name] })
}

fn names(tasks: &[ActuatorTask]) -> Vec<&str> {
    tasks.iter().map(ActuatorTask::actuator).collect()
}

fn act(task: &ActuatorTask, perform: impl FnMut(&IoRequest) -> IoReply) -> Progress<AppliedEffect> {
    run_to_end(|replies| task.apply(&site().safety, false, NOW, replies), perform)
}

#[test]
fn category_resolves_to_configured_actuators() {
    let deny = |agent, target| tasks(&openc2(agent, "deny", target), &site(), NOW);
    let address = || json!({ "ipv4_net": "203.0.113.7" });
    assert_eq!(names(&deny(category("firewall"), address()).unwrap()), ["edge", "lapi"]);
    let by_name = json!({ "type": "net-address", "name": "lapi" });
    assert_eq!(names(&deny(by_name, address()).unwrap()), ["lapi"]);
    let elsewhere =
        json!({ "type": "http-api", "name": "other", "address": { "dname": ["fw.example"] } });
    assert_eq!(names(&deny(elsewhere, address()).unwrap()), ["openc2-http"]);
    for (agent, target, words) in [
        (
            category("switch"),
            address(),
            "no integration is configured for security-category switch",
        ),
        (category("ips"), address(), "no integration is configured for gone"),
        (
            category("aaa"),
            address(),
            "integration files cannot run this command: it can only lock accounts",
        ),
        (
            category("firewall"),
            json!({ "domain_name": "a.example" }),
            "integration edge cannot use this target: it supports only networks and connections",
        ),
    ] {
        assert_eq!(deny(agent, target).err().unwrap().to_string(), words);
    }
}

#[test]
fn unrunnable_command_returns_error() {
    let agent = json!({ "type": "linux", "name": "a" });
    for (kind, error) in [
        ("manual", Error::Manual),
        ("bash", Error::BashDisabled),
        ("powershell", Error::UnsupportedCommand("powershell".into())),
    ] {
        let action = action_request(agent.clone(), json!({ "type": kind, "command": "id" }));
        assert_eq!(tasks(&action, &site(), NOW).err(), Some(error));
    }
}

#[test]
fn protected_target_sends_no_request() {
    let everywhere = json!({ "type": "http-api", "address": { "dname": ["fw.example"] } });
    for (agent, target) in [
        (category("firewall"), json!({ "ipv4_net": "198.51.100.7" })),
        (category("firewall"), json!({ "ipv4_net": "10.0.0.0/8" })),
        (everywhere.clone(), json!({ "ipv4_net": "198.51.100.7" })),
        (everywhere.clone(), json!({ "device": { "hostname": "localhost" } })),
        (everywhere, json!({ "ipv4_connection": { "dst_port": 443 } })),
        (category("aaa"), json!({ "x-watchfire:account": "root" })),
    ] {
        for task in tasks(&openc2(agent, "deny", target), &site(), NOW).unwrap() {
            let next = act(&task, |request| panic!("{request}"));
            assert!(matches!(next, Progress::Failed(_)), "{next:?}");
        }
    }
    // An attacker may be blocked from reaching a protected address.
    let target = json!({ "ipv4_connection": {
        "src_addr": "203.0.113.7", "dst_addr": "198.51.100.7",
    } });
    let task = &tasks(&openc2(json!({ "name": "edge", "type": "" }), "deny", target), &site(), NOW);
    assert_eq!(task.as_ref().ok().unwrap()[0].check(&site().safety), Ok(()));
}

#[test]
fn dry_run_stops_before_first_change() {
    let deny = openc2(category("firewall"), "deny", json!({ "ipv4_net": "203.0.113.7" }));
    for task in tasks(&deny, &site(), NOW).unwrap() {
        let (mut replies, mut reads) = (Vec::new(), Vec::new());
        let planned = loop {
            match task.apply(&site().safety, false, NOW, &replies) {
                Progress::Request(request) if request.is_mutating() => break request,
                Progress::Request(request) => reads.push(request),
                end => panic!("{end:?}"),
            }
            replies.push(match reads.last() {
                Some(IoRequest::Program { .. }) => failed("Error: No such file or directory"),
                _ if reads.len() == 1 => {
                    IoReply::Http { status: 200, body: r#"{"token":"a"}"#.into() }
                }
                _ => IoReply::Http { status: 200, body: "null".into() },
            });
        };
        let words = ["nft -j -f -", "POST https://a.example/…"];
        assert!(words.contains(&planned.to_string().as_str()), "{planned}");
    }
}

#[test]
fn account_is_quoted_over_ssh() {
    for name in ["$(touch x)", "a; rm b", "it's"] {
        let deny = openc2(category("aaa"), "deny", json!({ "x-watchfire:account": name }));
        let task = tasks(&deny, &site(), NOW).unwrap().remove(0);
        let next = act(&task, |request| {
            let IoRequest::Ssh { line, .. } = request else { panic!("{request}") };
            let end = format!(" '{}'", name.replace('\'', r"'\''"));
            assert!(line.ends_with(&end), "{line}");
            succeeded("owner locked")
        });
        let Progress::Done(effect) = next else { panic!("{next:?}") };
        assert_eq!((effect.undo_token, effect.expires), (UndoToken::Keyed, None));
    }
}

#[test]
fn block_duration_follows_playbook_and_site_limits() {
    let duration_secs = |args: Value, site: &SiteConfig| {
        let content =
            json!({ "action": "deny", "target": { "ipv4_net": "203.0.113.7" }, "args": args });
        let command = json!({
            "type": "openc2-http", "command": "POST / HTTP/1.1", "content": content.to_string(),
        });
        let action = action_request(json!({ "type": "", "name": "edge" }), command);
        let task = tasks(&action, site, NOW).unwrap().remove(0);
        task.operation::<AddRule>().unwrap().seconds
    };
    let site = SiteConfig { minutes: 30, longest_minutes: 60, ..site() };
    assert_eq!(duration_secs(json!({}), &site), 1_800);
    assert_eq!(duration_secs(json!({ "duration": 60_000 }), &site), 60);
    assert_eq!(duration_secs(json!({ "duration": 1e12 as u64 }), &site), 3_600);
}

#[test]
fn expired_command_fails_but_can_be_undone() {
    let content = json!({
        "action": "deny", "target": { "ipv4_net": "203.0.113.7" }, "args": { "stop_time": 1 },
    });
    let command = json!({
        "type": "openc2-http", "command": "POST / HTTP/1.1", "content": content.to_string(),
    });
    let action = action_request(json!({ "type": "", "name": "edge" }), command);
    let task = tasks(&action, &site(), NOW).unwrap().remove(0);
    assert!(matches!(act(&task, |request| panic!("{request}")), Progress::Failed(_)));
    let effect = AppliedEffect {
        key: action.key.clone(),
        actuator: "edge".into(),
        description: String::new(),
        expires: None,
        undo_token: UndoToken::Keyed,
        output: String::new(),
    };
    let undone =
        run_to_end(|r| task.undo(Some(&effect), r), |_| failed("Error: No such file or directory"));
    assert_eq!(undone, Progress::Done(()));
}

/// Returns the request that a command produces for an untrusted account name.
fn first_request(command: Value, account: &str) -> IoRequest {
    let variable = json!({ "__account__": { "type": "string", "value": account } });
    let variables: Variables = serde_json::from_value(variable).unwrap();
    let mut action = action_request(
        json!({ "type": "ssh", "name": "a", "address": { "dname": ["a.example"] } }),
        command,
    );
    action.command = values::command(&action.command, &VariableScope(vec![&variables])).unwrap();
    let site = SiteConfig { bash: true, ..site() };
    match tasks(&action, &site, NOW).unwrap()[0].apply(&site.safety, false, NOW, &[]) {
        Progress::Request(request) => request,
        end => panic!("{end:?}"),
    }
}

#[test]
fn account_cannot_inject_into_any_command_type() {
    let json = r#"{"lock":"__account__:value"}"#;
    let openc2 = r#"{"action":"deny","target":{"x-watchfire:account":"__account__:value"}}"#;
    for account in ["$(touch x)", "a; rm b", "`id`", "it's", "\"", "a/../b?c=d&e#f"] {
        // The shell must see the account as a single argument.
        for kind in ["ssh", "bash"] {
            for line in ["__account__:value", "'__account__:value'", "\"__account__:value\""] {
                let line = format!("printf '<%s>' {line}");
                let line = match first_request(json!({ "type": kind, "command": line }), account) {
                    IoRequest::Ssh { line, .. } => line,
                    IoRequest::Program { mut argv, .. } => argv.pop().unwrap(),
                    request => panic!("{request}"),
                };
                let shown = run(&["bash".into(), "-c".into(), line], "");
                assert_eq!(shown.text(), format!("<{account}>"));
            }
        }
        for (kind, content) in [("http-api", json), ("openc2-http", openc2)] {
            let command = "POST /accounts/__account__:value HTTP/1.1";
            let command = json!({ "type": kind, "command": command, "content": content });
            let IoRequest::Http { url, body, .. } = first_request(command, account) else {
                panic!("{kind}")
            };
            let path = url.strip_prefix("https://a.example/accounts/").unwrap();
            let safe = |c: char| c.is_ascii_alphanumeric() || "%._-~".contains(c);
            assert!(path.chars().all(safe), "{path}");
            let body: Value = serde_json::from_slice(&body).unwrap();
            let fields = [&body["lock"], &body["target"]["x-watchfire:account"]];
            assert!(fields.contains(&&json!(account)), "{body}");
        }
    }
}

#[test]
fn site_config_is_validated_and_protects_actuators() {
    let policy = site().policy();
    for host in ["files.example", "a.example"] {
        let refusal = policy.check(&AffectedResource::Host(host.into())).unwrap_err().to_string();
        assert!(refusal.contains("`actuators`"), "{refusal}");
    }
    assert!(policy.check(&AffectedResource::Account("watchfire".into())).is_err());
    assert!(site().check().unwrap_err().to_string().contains("gone"));
    let mut whole = site();
    whole.categories.remove("ips");
    assert_eq!(whole.check(), Ok(()));
    for wrong in [
        json!({ "type": "nftables", "program": [] }),
        json!({ "type": "nftables", "place": { "ssh": { "host": "-oProxyCommand=x" } } }),
        json!({ "type": "crowdsec", "url": "", "machine": "a", "password": "b" }),
    ] {
        whole.actuators.insert("wrong".into(), serde_json::from_value(wrong).unwrap());
        assert!(whole.check().is_err());
    }
}

/// Checks a command for an external OpenC2 service against the site's safety policy.
fn check_external(action: &str, target: &Value) -> Result<(), PolicyViolation> {
    let agent = json!({ "type": "http-api", "address": { "dname": ["fw.example"] } });
    let mut site = site();
    site.safety.others.push("i-0123456789abcdef0".parse().unwrap());
    tasks(&openc2(agent, action, target.clone()), &site, NOW).unwrap()[0].check(&site.policy())
}

#[test]
fn external_service_may_only_query_a_protected_target() {
    let limit = json!({ "dst_addr": "198.51.100.7", "packets_per_second": 10 });
    for target in [
        json!({ "ipv4_connection": { "src_addr": "198.51.100.7" } }),
        json!({ "ipv4_connection": { "dst_addr": "198.51.100.7" } }),
        json!({ "domain_name": "files.example" }),
        json!({ "uri": "https://files.example/share" }),
        json!({ "device": { "idn_hostname": "files.example" } }),
        json!({ "device": { "device_id": "i-0123456789abcdef0", "hostname": "web1" } }),
        json!({ "device": { "device_id": "i-0fedcba9876543210", "hostname": "files" } }),
        json!({ "x-watchfire:account": "watchfire" }),
        json!({ "x-watchfire:sessions": "watchfire" }),
        json!({ "x-watchfire:access_key": "watchfire" }),
        json!({ "x-watchfire:rate_limit": limit }),
    ] {
        for action in ["deny", "contain", "stop"] {
            let result = check_external(action, &target);
            assert!(matches!(result, Err(PolicyViolation::Protected { .. })), "{action} {target}");
        }
        assert_eq!(check_external("query", &target), Ok(()), "{target}");
    }
}

#[test]
fn allow_rule_may_name_a_protected_address_but_not_a_large_network() {
    assert_eq!(check_external("allow", &json!({ "ipv4_net": "198.51.100.7" })), Ok(()));
    for target in
        [json!({ "ipv4_net": "203.0.113.0/24" }), json!({ "ipv4_connection": { "dst_port": 22 } })]
    {
        let result = check_external("allow", &target);
        assert!(matches!(result, Err(PolicyViolation::TooLarge { .. })), "{target}");
    }
}

#[test]
fn unknown_target_cannot_name_anything_protected() {
    for target in [
        json!({ "ipv6_connection": { "src_addr": "::ffff:198.51.100.7", "protocol": "tcp" } }),
        json!({ "ipv6_connection": { "dst_addr": "::1" } }),
        json!({ "idn_domain_name": "files.example" }),
        json!({ "iri": "https://files.example/share" }),
        json!({ "device": { "device_id": "198.51.100.7" } }),
        json!({ "x-acme:peers": [{ "net": "203.0.113.7" }, { "net": "198.51.100.7/32" }] }),
        json!({ "x-acme:peer": "198.51.100.7:22" }),
        json!({ "x-acme:user": "watchfire" }),
    ] {
        assert!(check_external("deny", &target).is_err(), "{target}");
        assert_eq!(check_external("query", &target), Ok(()), "{target}");
    }
}

#[test]
fn unknown_target_that_cuts_off_nothing_protected_is_accepted() {
    for target in [
        json!({ "ipv6_connection": { "src_addr": "2001:db8::7", "protocol": "tcp" } }),
        json!({ "ipv6_connection": { "src_addr": "2001:db8::7", "dst_addr": "::1" } }),
        json!({ "file": { "path": "/srv/a b", "name": "" } }),
        json!({ "x-acme:net": "203.0.113.7/32" }),
        json!({ "slpf:rule_number": 7 }),
    ] {
        assert_eq!(check_external("deny", &target), Ok(()), "{target}");
    }
}

#[test]
fn unknown_target_has_the_size_limit_for_deny_and_allow() {
    for target in [
        json!({ "ipv6_connection": { "dst_port": 22 } }),
        json!({ "ipv6_connection": { "src_addr": "any" } }),
        json!({ "ipv6_connection": { "src_addr": "2001:db8::/32" } }),
        json!({ "x-acme:net": "203.0.113.0/24" }),
    ] {
        for action in ["deny", "allow"] {
            let result = check_external(action, &target);
            assert!(matches!(result, Err(PolicyViolation::TooLarge { .. })), "{action} {target}");
        }
    }
    let protected = json!({ "ipv6_connection": { "dst_addr": "::1" } });
    assert_eq!(check_external("allow", &protected), Ok(()));
}

#[test]
fn unknown_rule_needs_only_one_narrow_end() {
    let rule =
        |source, destination| json!({ "x-acme:rule": { "src": source, "dst": destination } });
    for action in ["deny", "allow"] {
        assert_eq!(check_external(action, &rule("203.0.113.7", "10.0.0.0/8")), Ok(()));
        for target in [
            rule("203.0.113.0/24", "10.0.0.0/8"),
            json!({ "x-acme:rule": { "src": "203.0.113.7", "also": ["10.0.0.0/8"] } }),
        ] {
            let result = check_external(action, &target);
            assert!(matches!(result, Err(PolicyViolation::TooLarge { .. })), "{action} {target}");
        }
    }
    let result = check_external("deny", &rule("203.0.113.7", "198.51.100.0/24"));
    assert!(matches!(result, Err(PolicyViolation::Protected { .. })));
}
