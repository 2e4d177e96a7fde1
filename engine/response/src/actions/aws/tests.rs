mod cloud;
mod scenarios;

use super::session::Ec2Session;
use super::{VpcChange, VpcOperation, acl, quarantine};
use crate::action_request::ActionRequest;
use crate::actions::replay::into_progress;
use crate::actions::tests::{failed, key, run_to_end, succeeded};
use crate::actions::{ActuatorTask, IoReply, Progress, SiteConfig, tasks};
use crate::run::{Run, RunEffect, RunParams};
use domain::Timestamp;
use serde_json::{Value, json};

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

impl ActuatorTask {
    /// Returns whether the task's VPC change is in force.
    fn probe(&self, replies: &[IoReply]) -> Progress<bool> {
        let VpcOperation { aws, change } = self.operation().unwrap();
        let mut session = Ec2Session::new(aws, self.key(), replies);
        into_progress(match change {
            VpcChange::Quarantine { group, .. } => quarantine::is_active(&mut session, group),
            VpcChange::Deny { network, .. } => acl::is_active(&mut session, *network),
        })
    }
}

fn site(more: &Value) -> SiteConfig {
    let mut aws = json!({
        "type": "aws", "region": "eu-central-1", "endpoint": cloud::ENDPOINT,
        "quarantine_group": "sg-0123abcd", "network_acl": "acl-0123abcd",
    });
    aws.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let site = json!({
        "safety": { "operators": ["198.51.100.7"] },
        "actuators": { "cloud": aws }, "categories": { "aws": ["cloud"] },
    });
    serde_json::from_value(site).unwrap()
}

fn contain(host: &str) -> Value {
    json!({ "action": "contain", "target": { "device": { "hostname": host } } })
}

fn deny(network: &str) -> Value {
    let kind = if network.contains(':') { "ipv6_net" } else { "ipv4_net" };
    json!({ "action": "deny", "target": { kind: network } })
}

fn action_request(word: &str, content: &Value) -> ActionRequest {
    let content = content.to_string();
    let command = json!({ "type": "openc2-http", "command": "POST /", "content": content });
    ActionRequest {
        key: key(word),
        command: serde_json::from_value(command).unwrap(),
        agent: serde_json::from_value(json!({ "type": "net-address", "name": "cloud" })).unwrap(),
        target: None,
        deadline: NOW,
    }
}

fn task(site: &SiteConfig, word: &str, content: &Value) -> ActuatorTask {
    tasks(&action_request(word, content), site, NOW).unwrap().remove(0)
}

#[test]
fn invalid_configuration_is_rejected() {
    assert_eq!(site(&json!({})).check(), Ok(()));
    for wrong in [
        json!({ "region": "" }),
        json!({ "program": [] }),
        json!({ "endpoint": "" }),
        json!({ "quarantine_group": "sg-*" }),
        json!({ "network_acl": "default" }),
        json!({ "quarantine_group": null, "network_acl": null }),
        json!({ "rules": [9, 8] }),
    ] {
        assert!(site(&wrong).check().is_err(), "{wrong}");
    }
}

#[test]
fn command_with_duration_is_rejected() {
    for mut content in [contain("web1"), deny("203.0.113.7")] {
        content["args"] = json!({ "duration": 60_000 });
        let error = tasks(&action_request("one", &content), &site(&json!({})), NOW).err().unwrap();
        assert!(error.to_string().starts_with("integration cloud cannot make timed changes"));
    }
}

#[test]
fn protected_or_invalid_target_never_reaches_aws() {
    let site = site(&json!({}));
    let hosts = ["*", "web?", "$(touch x)", "file://x", "a,b", "", "198.51.100.7"].map(contain);
    for content in hosts.iter().chain(&["198.51.100.7", "203.0.0.0/8"].map(deny)) {
        let next = task(&site, "one", content).apply(&site.policy(), false, NOW, &[]);
        assert!(matches!(next, Progress::Failed(_)), "{content}: {next:?}");
    }
    let pods = json!({ "Ipv4Prefixes": [{ "Ipv4Prefix": "198.51.100.0/28" }] });
    assert!(super::instance::check(&pods, &site.policy()).is_err());
}

#[test]
fn unreadable_reply_is_unknown_only_on_retry() {
    let site = site(&json!({}));
    let task = task(&site, "one", &contain("web1"));
    for reply in [failed("Unable to locate credentials"), succeeded("[]"), succeeded("")] {
        let act = |is_retry| {
            run_to_end(|r| task.apply(&site.policy(), is_retry, NOW, r), |_| reply.clone())
        };
        assert!(matches!((act(false), act(true)), (Progress::Failed(_), Progress::Unknown(_))));
        assert_ne!(run_to_end(|r| task.undo(None, r), |_| reply.clone()), Progress::Done(()));
    }
}

#[test]
fn shipped_playbook_plans_state_no_expiry() {
    let quarantine = include_str!("../../../../../content/playbooks/quarantine-instance.json");
    let denial = include_str!("../../../../../content/playbooks/deny-in-vpc.json");
    for (text, name, value) in [
        (quarantine, "__host__", "web1"),
        (denial, "__address__", "203.0.113.7"),
        (denial, "__address__", "2001:db8::7"),
    ] {
        let report = crate::check::check(text);
        assert!(report.problems.is_empty(), "{:?}", report.problems);
        let (playbook, values) = (report.accepted().unwrap(), [(name.into(), value.into())].into());
        let (id, approve) = ("run".into(), [].into());
        let start = RunParams {
            id,
            playbook,
            values,
            approve,
            safe_for_text: Default::default(),
            lookup: &|_, _| None,
        };
        let (_, effects) = Run::start(NOW, start).unwrap();
        let RunEffect::Execute(action) = &effects[0] else { panic!("{effects:?}") };
        let plan = tasks(action, &site(&json!({})), NOW).unwrap()[0].to_string();
        assert!(plan.contains(value) && plan.contains("until undone"), "{plan}");
    }
}
