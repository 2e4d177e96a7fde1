use super::*;
use crate::actions::tests::{converse, failed, key, run, wrote};
use crate::actions::{Effect, Next, Reply, Request, Trace};
use crate::document::Variables;
use crate::safety::Touch;
use crate::values::{self, Seen};
use serde_json::json;

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

fn site() -> Site {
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

fn order(agent: Value, command: Value) -> Order {
    Order {
        key: key("one"),
        command: serde_json::from_value(command).unwrap(),
        agent: serde_json::from_value(agent).unwrap(),
        target: None,
        deadline: NOW,
    }
}

/// Builds an OpenC2 action request for an agent.
fn openc2(agent: Value, action: &str, target: Value) -> Order {
    let content = json!({ "action": action, "target": target, "args": { "duration": 600_000 } });
    let command = json!({
        "type": "openc2-http", "command": "POST /openc2 HTTP/1.1", "content": content.to_string(),
    });
    order(agent, command)
}

fn category(name: &str) -> Value {
    json!({ "type": "security-category", "name": "any", "category": [name] })
}

fn names(tasks: &[Task]) -> Vec<&str> {
    tasks.iter().map(Task::actuator).collect()
}

fn act(task: &Task, perform: impl FnMut(&Request) -> Reply) -> Next<Effect> {
    converse(|replies| task.act(&site().safety, false, NOW, replies), perform)
}

#[test]
fn the_site_says_who_a_firewall_is() {
    let deny = |agent, target| tasks(&openc2(agent, "deny", target), &site(), NOW);
    let address = || json!({ "ipv4_net": "203.0.113.7" });
    assert_eq!(names(&deny(category("firewall"), address()).unwrap()), ["edge", "lapi"]);
    let by_name = json!({ "type": "net-address", "name": "lapi" });
    assert_eq!(names(&deny(by_name, address()).unwrap()), ["lapi"]);
    let elsewhere =
        json!({ "type": "http-api", "name": "other", "address": { "dname": ["fw.example"] } });
    assert_eq!(names(&deny(elsewhere, address()).unwrap()), ["openc2-http"]);
    for (agent, target, words) in [
        (category("switch"), address(), "no actuator is configured for security-category switch"),
        (category("ips"), address(), "no actuator is configured for gone"),
        (category("aaa"), address(), "files cannot do anything but deny accounts"),
        (
            category("firewall"),
            json!({ "domain_name": "a.example" }),
            "edge cannot act on anything but networks and connections",
        ),
    ] {
        assert_eq!(deny(agent, target).err().unwrap().to_string(), words);
    }
}

#[test]
fn what_cannot_be_run_says_why() {
    let agent = json!({ "type": "linux", "name": "a" });
    for (kind, error) in [
        ("manual", Error::Manual),
        ("bash", Error::Bash),
        ("powershell", Error::Kind("powershell".into())),
    ] {
        let order = order(agent.clone(), json!({ "type": kind, "command": "id" }));
        assert_eq!(tasks(&order, &site(), NOW).err(), Some(error));
    }
}

#[test]
fn nothing_is_asked_of_anybody_for_what_is_protected() {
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
            assert!(matches!(next, Next::Failed(_)), "{next:?}");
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
fn a_dry_run_is_the_same_and_ends_before_anything_changes() {
    let deny = openc2(category("firewall"), "deny", json!({ "ipv4_net": "203.0.113.7" }));
    for task in tasks(&deny, &site(), NOW).unwrap() {
        let (mut replies, mut asked) = (Vec::new(), Vec::new());
        let would = loop {
            match task.act(&site().safety, false, NOW, &replies) {
                Next::Ask(request) if request.changes() => break request,
                Next::Ask(request) => asked.push(request),
                end => panic!("{end:?}"),
            }
            replies.push(match asked.last() {
                Some(Request::Program { .. }) => failed("Error: No such file or directory"),
                _ if asked.len() == 1 => {
                    Reply::Answer { status: 200, body: r#"{"token":"a"}"#.into() }
                }
                _ => Reply::Answer { status: 200, body: "null".into() },
            });
        };
        let words = ["nft -j -f -", "POST https://a.example/…"];
        assert!(words.contains(&would.to_string().as_str()), "{would}");
    }
}

#[test]
fn an_account_is_one_argument_on_its_way_to_another_machine() {
    for name in ["$(touch x)", "a; rm b", "it's"] {
        let deny = openc2(category("aaa"), "deny", json!({ "x-watchfire:account": name }));
        let task = tasks(&deny, &site(), NOW).unwrap().remove(0);
        let next = act(&task, |request| {
            let Request::Ssh { line, .. } = request else { panic!("{request}") };
            let end = format!(" '{}'", name.replace('\'', r"'\''"));
            assert!(line.ends_with(&end), "{line}");
            wrote("owner locked")
        });
        let Next::Done(effect) = next else { panic!("{next:?}") };
        assert_eq!((effect.trace, effect.lapses), (Trace::Keyed, None));
    }
}

#[test]
fn blocks_end_when_the_playbook_or_the_site_says() {
    let lapses = |args: Value, site: &Site| {
        let content =
            json!({ "action": "deny", "target": { "ipv4_net": "203.0.113.7" }, "args": args });
        let command = json!({
            "type": "openc2-http", "command": "POST / HTTP/1.1", "content": content.to_string(),
        });
        let order = order(json!({ "type": "", "name": "edge" }), command);
        let task = tasks(&order, site, NOW).unwrap().remove(0);
        let Deed::Rule(_, _, seconds) = task.deed() else { panic!("no rule") };
        *seconds
    };
    let site = Site { minutes: 30, longest_minutes: 60, ..site() };
    assert_eq!(lapses(json!({}), &site), 1_800);
    assert_eq!(lapses(json!({ "duration": 60_000 }), &site), 60);
    assert_eq!(lapses(json!({ "duration": 1e12 as u64 }), &site), 3_600);
}

#[test]
fn what_is_over_is_not_begun_and_can_be_undone() {
    let content = json!({
        "action": "deny", "target": { "ipv4_net": "203.0.113.7" }, "args": { "stop_time": 1 },
    });
    let command = json!({
        "type": "openc2-http", "command": "POST / HTTP/1.1", "content": content.to_string(),
    });
    let order = order(json!({ "type": "", "name": "edge" }), command);
    let task = tasks(&order, &site(), NOW).unwrap().remove(0);
    assert!(matches!(act(&task, |request| panic!("{request}")), Next::Failed(_)));
    let effect = Effect {
        key: order.key.clone(),
        actuator: "edge".into(),
        says: String::new(),
        lapses: None,
        trace: Trace::Keyed,
        output: String::new(),
    };
    let undone =
        converse(|r| task.undo(Some(&effect), r), |_| failed("Error: No such file or directory"));
    assert_eq!(undone, Next::Done(()));
}

/// Returns the request that a command produces for an untrusted account name.
fn asked(command: Value, account: &str) -> Request {
    let variable = json!({ "__account__": { "type": "string", "value": account } });
    let variables: Variables = serde_json::from_value(variable).unwrap();
    let mut order = order(
        json!({ "type": "ssh", "name": "a", "address": { "dname": ["a.example"] } }),
        command,
    );
    order.command = values::command(&order.command, &Seen(vec![&variables])).unwrap();
    let site = Site { bash: true, ..site() };
    match tasks(&order, &site, NOW).unwrap()[0].act(&site.safety, false, NOW, &[]) {
        Next::Ask(request) => request,
        end => panic!("{end:?}"),
    }
}

#[test]
fn an_account_stays_data_in_each_type_of_command() {
    let json = r#"{"lock":"__account__:value"}"#;
    let openc2 = r#"{"action":"deny","target":{"x-watchfire:account":"__account__:value"}}"#;
    for account in ["$(touch x)", "a; rm b", "`id`", "it's", "\"", "a/../b?c=d&e#f"] {
        // The shell must see the account as a single argument.
        for kind in ["ssh", "bash"] {
            for line in ["__account__:value", "'__account__:value'", "\"__account__:value\""] {
                let line = format!("printf '<%s>' {line}");
                let line = match asked(json!({ "type": kind, "command": line }), account) {
                    Request::Ssh { line, .. } => line,
                    Request::Program { mut argv, .. } => argv.pop().unwrap(),
                    request => panic!("{request}"),
                };
                let shown = run(&["bash".into(), "-c".into(), line], "");
                assert_eq!(shown.text(), format!("<{account}>"));
            }
        }
        for (kind, content) in [("http-api", json), ("openc2-http", openc2)] {
            let command = "POST /accounts/__account__:value HTTP/1.1";
            let command = json!({ "type": kind, "command": command, "content": content });
            let Request::Http { url, body, .. } = asked(command, account) else { panic!("{kind}") };
            let path = url.strip_prefix("https://a.example/accounts/").unwrap();
            let safe = |c: char| c.is_ascii_alphanumeric() || "%._-~".contains(c);
            assert!(path.chars().all(safe), "{path}");
            let body: Value = serde_json::from_slice(&body).unwrap();
            let said = [&body["lock"], &body["target"]["x-watchfire:account"]];
            assert!(said.contains(&&json!(account)), "{body}");
        }
    }
}

#[test]
fn a_configuration_protects_its_own_actuators_and_is_whole() {
    let policy = site().policy();
    for host in ["files.example", "a.example"] {
        let refusal = policy.check(&Touch::Host(host.into())).unwrap_err().to_string();
        assert!(refusal.contains("`actuators`"), "{refusal}");
    }
    assert!(policy.check(&Touch::Account("watchfire".into())).is_err());
    assert!(site().check().unwrap_err().contains("gone"));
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
