use super::*;
use crate::actions::tests::{Namespace, failed, key, run};
use crate::safety::Policy;
use serde_json::json;

const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

/// Builds a site with a firewall in each of two namespaces.
fn site(edge: &Namespace, core: &Namespace) -> Site {
    let nftables =
        |namespace: &Namespace| json!({ "type": "nftables", "program": namespace.argv(&["nft"]) });
    serde_json::from_value(json!({
        "actuators": { "edge": nftables(edge), "core": nftables(core) },
        "categories": { "firewall": ["edge", "core"] },
    }))
    .unwrap()
}

fn deny(word: &str) -> Order {
    let content = json!({ "action": "deny", "target": { "ipv4_net": "203.0.113.7" } });
    let (command, agent) = (
        json!({
            "type": "openc2-http", "command": "POST / HTTP/1.1", "content": content.to_string(),
        }),
        json!({ "type": "security-category", "category": ["firewall"] }),
    );
    Order {
        key: key(word),
        command: serde_json::from_value(command).unwrap(),
        agent: serde_json::from_value(agent).unwrap(),
        target: None,
        deadline: NOW,
    }
}

/// Drives an execution to completion.
fn lead(
    mut errand: Errand,
    site: &Site,
    budget: &mut Budget,
    mut perform: impl FnMut(&Request) -> Reply,
) -> Step {
    let mut reply = None;
    for _ in 0..50 {
        match errand.step(reply.take(), site, budget, NOW) {
            Step::Ask(request) => reply = Some(perform(&request)),
            end => return end,
        }
    }
    panic!("no end")
}

fn begin(site: &Site, word: &str, manner: Manner) -> Errand {
    Errand::new("playbook--1", &deny(word), manner, site, NOW).unwrap()
}

fn undo(site: &Site, word: &str, effects: Vec<Effect>) -> Errand {
    Errand::undo("playbook--1", &deny(word), effects, site, NOW).unwrap()
}

#[test]
fn an_order_is_done_by_all_and_undone_by_all() {
    let (Some(edge), Some(core)) = (Namespace::with("nft"), Namespace::with("nft")) else { return };
    let (site, mut budget) = (site(&edge, &core), Budget::default());
    // Route each request to the namespace named in its arguments.
    let perform = |request: &Request| match request.to_string().contains(&edge.argv(&[])[3]) {
        true => edge.perform(request),
        false => core.perform(request),
    };
    let would = lead(begin(&site, "one", Manner::Dry), &site, &mut budget, |request| {
        assert!(!request.changes());
        perform(request)
    });
    assert!(matches!(&would, Step::Would(requests) if requests.len() == 2), "{would:?}");
    assert_eq!(budget, Budget::default());
    let Step::Done(effects) = lead(begin(&site, "one", Manner::First), &site, &mut budget, perform)
    else {
        panic!("not done")
    };
    let says: Vec<&str> = effects.iter().map(|effect| effect.says.as_str()).collect();
    assert_eq!(says, ["edge: deny 203.0.113.7", "core: deny 203.0.113.7"]);
    for effects in [effects, Vec::new()] {
        let undo = undo(&site, "one", effects);
        assert_eq!(lead(undo, &site, &mut budget, perform), Step::Undone);
    }
    let again = lead(begin(&site, "one", Manner::Dry), &site, &mut budget, perform);
    assert!(matches!(again, Step::Would(requests) if requests.len() == 2));
}

#[test]
fn what_one_did_is_undone_if_another_fails() {
    let (Some(edge), Some(core)) = (Namespace::with("nft"), Namespace::with("nft")) else { return };
    let (site, mut budget) = (site(&edge, &core), Budget::default());
    let (mut changes, is_edge) =
        (0, |request: &Request| request.to_string().contains(&edge.argv(&[])[3]));
    let end = lead(begin(&site, "one", Manner::First), &site, &mut budget, |request| {
        changes += u32::from(request.changes());
        if is_edge(request) { edge.perform(request) } else { failed("no permission") }
    });
    assert_eq!(end, Step::Failed("core: exit code 1: no permission".into()));
    assert_eq!(changes, 2);
    let left = lead(begin(&site, "one", Manner::Dry), &site, &mut budget, |request| {
        if is_edge(request) { edge.perform(request) } else { core.perform(request) }
    });
    assert!(matches!(left, Step::Would(requests) if requests.len() == 2));
}

#[test]
fn an_order_is_done_once_whatever_is_lost_and_whoever_goes_on() {
    let (Some(edge), Some(core)) = (Namespace::with("nft"), Namespace::with("nft")) else { return };
    let (site, mut budget) = (site(&edge, &core), Budget::default());
    let perform = |request: &Request| match request.to_string().contains(&edge.argv(&[])[3]) {
        true => edge.perform(request),
        false => core.perform(request),
    };
    // An execution makes six requests: two reads and one change for each of two firewalls.
    for ends in 0..6 {
        for was_sent in [true, false] {
            let word = format!("{ends} {was_sent}");
            let mut errand = begin(&site, &word, Manner::First);
            let mut reply = None;
            for _ in 0..ends {
                let Step::Ask(request) = errand.step(reply, &site, &mut budget, NOW) else {
                    panic!()
                };
                reply = Some(perform(&request));
            }
            let Step::Ask(request) = errand.step(reply, &site, &mut budget, NOW) else { panic!() };
            if was_sent {
                perform(&request);
            }
            // Abandon the execution here and retry from the start.
            let again = begin(&site, &word, Manner::Again);
            let Step::Done(effects) = lead(again, &site, &mut budget, perform) else { panic!() };
            assert_eq!(effects.len(), 2);
            let listing = ["nft", "list", "set", "inet", "watchfire", "owners"];
            for namespace in [&edge, &core] {
                let listed = run(&namespace.argv(&listing), "");
                assert_eq!(listed.text().matches("deny 203.0.113.7").count(), 1, "{listed:?}");
            }
            assert_eq!(
                lead(undo(&site, &word, effects), &site, &mut budget, perform),
                Step::Undone
            );
        }
    }
}

#[test]
fn a_flood_of_orders_ends_at_the_budget() {
    let site: Site = serde_json::from_value(json!({
        "actuators": { "edge": { "type": "nftables" } },
        "categories": { "firewall": ["edge"] },
    }))
    .unwrap();
    let (mut budget, mut changes) = (Budget::default(), 0);
    for number in 0..10_000 {
        let errand = begin(&site, &number.to_string(), Manner::First);
        let end = lead(errand, &site, &mut budget, |request| {
            changes += u32::from(request.changes());
            failed("Error: No such file or directory")
        });
        assert!(matches!(end, Step::Failed(_)), "{end:?}");
    }
    assert_eq!(changes, Policy::default().effects_per_playbook);
}
