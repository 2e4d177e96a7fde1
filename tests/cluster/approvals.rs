//! Tests of approvals and run history on three nodes, through the console's forms and commands.

use crate::support::cluster::Cluster;
use crate::support::command::{exits_with, output};
use crate::support::scenarios::approvals::{crowdsec, request_block};
use crate::support::session::between;
use serde_json::json;

#[test]
fn approved_block_shows_who_approved_and_undid_it() {
    let (cluster, bans) = (Cluster::start(), crowdsec());
    let pending = request_block(&cluster, &bans);
    let (id, finding) = (pending["id"].as_str().unwrap(), pending["finding"].as_str().unwrap());
    let (incident, address) = (format!("/threats/{finding}"), format!("/responses?run={id}"));
    let ann = cluster.sign_in(0, "ann", "analyst");
    let bob = cluster.sign_in(1, "bob", "responder");
    let eve = cluster.sign_in(2, "eve", "responder");

    let page = ann.wait_for("/responses", " matching events, last seen ");
    let card = between(&page, "<article", "</article>");
    for text in [
        "Block 203.0.113.77 for 60 minutes on bans?",
        " min</b> left, until ",
        "class=\"badge ",
        &incident,
        "business impact <b>20</b>",
        "Undo reverts the change on bans.",
        "Ask a user with the role responder or admin",
    ] {
        assert!(card.contains(text), "{text}: {card}");
    }
    let page = bob.wait_for(&incident, "Awaiting approval");
    assert!(!page.contains("name=\"playbook\""), "a pending playbook is not offered: {page}");

    let question = between(card, "name=\"question\" value=\"", "\"");
    let approve = [("act", "approve"), ("run", id), ("question", question), ("reason", "<i>real")];
    let refused = ann.post("respond", &approve);
    assert!(refused.status == 403 && refused.body.contains("&lt;i&gt;real"), "{refused:?}");
    cluster.settle();
    assert!(bans.accepted().is_empty());
    bob.submit("respond", &approve);
    let page = eve.wait_for(&address, "Approved by bob, succeeded");
    for text in ["</time>: &lt;i&gt;real", "deny 203.0.113.77, active until", "value=\"undo\""] {
        assert!(page.contains(text), "{text}: {page}");
    }
    assert_eq!(bans.accepted(), ["POST"]);
    assert!(page.contains("1 response in effect"), "{page}");
    let assert_success_counts = || {
        cluster.settle();
        let compare = ["playbook", "compare", "block address", "block address"];
        let compared = output(cluster.dir(), &compare);
        assert!(compared.contains("1 of 1 runs succeeded"), "{compared}");
    };
    assert_success_counts();
    assert_eq!(eve.post("respond", &approve).status, 422, "the question is gone");

    eve.submit("respond", &[("act", "undo"), ("run", id)]);
    let page = ann.wait_for(&address, "<b>Undone by eve</b> at <time");
    assert!(!page.contains("active until") && !page.contains("value=\"undo\""), "{page}");
    assert_eq!(bans.accepted(), ["POST", "DELETE"]);
    bob.wait_for(&incident, "name=\"playbook\"");
    let page = ann.wait_for(&incident, "<b>eve</b> undid the response “block address”");
    assert_eq!(page.matches("<b>bob</b> approved the response").count(), 1, "{page}");
    assert_success_counts();
    assert!(cluster.run("respond list").contains("  undone "));
    assert!(ann.get("/playbooks?name=block%20address").body.contains("deny"));

    let run = cluster.get(0, &format!("/api/v1/responses/{id}"));
    let (decisions, undo) = (run["decisions"].as_array().unwrap(), &run["undo"]);
    let (approved_at, undone_at) = (decisions[0]["at"].as_str().unwrap(), &undo["at"]);
    let approval =
        json!({ "answer": "approve", "by": "bob", "at": approved_at, "reason": "<i>real" });
    assert_eq!(*decisions, [approval]);
    assert_eq!(*undo, json!({ "status": "undone", "by": "eve", "at": undone_at }));
    assert_eq!((&run["canUndo"], &run["effects"][0]["undoneAt"]), (&json!(false), undone_at));
    cluster.settle();
    let printed = cluster.run(&format!("respond show {id}"));
    assert!(printed.contains("Undone by eve at"), "{printed}");
    assert!(printed.contains(&format!("Approved by bob at {approved_at}: <i>real")), "{printed}");
    assert!(printed.contains("deny 203.0.113.77, undone at"), "{printed}");
    assert!(!printed.contains(" end\n"), "{printed}");
    assert!(printed.contains("steps not run: Block IPv6 address"), "{printed}");

    assert_commands_report_results(&cluster);
}

/// Asserts that `respond run` and `respond undo` wait for the result, and report it.
fn assert_commands_report_results(cluster: &Cluster) {
    let block = |code, options: &[&str]| {
        exits_with(cluster.dir(), code, &[&["respond", "run", "block address"], options].concat())
    };
    let blocked = block(0, &["--set=address=203.0.113.77"]);
    assert!(blocked.contains("the run succeeded\neffect: "), "{blocked}");
    assert!(blocked.contains("to undo: watchfire respond undo "), "{blocked}");
    assert!(cluster.run("respond list").contains("succeeded block address for 203.0.113.77"));
    let undone = cluster.run(&format!("respond undo {}", between(&blocked, "run ", " started")));
    assert!(undone.contains("the run's actions were undone\neffect: "), "{undone}");
    let refused = block(1, &["--set=address=127.0.0.1"]);
    assert!(refused.contains("the run failed: ") && !refused.contains("to undo"), "{refused}");
    let waiting = block(5, &["--set=address=203.0.113.78", "--approval"]);
    assert!(waiting.contains("watchfire respond approve "), "{waiting}");
}

#[test]
fn rejected_block_shows_reason_and_can_be_started_again() {
    let (cluster, bans) = (Cluster::start(), crowdsec());
    let pending = request_block(&cluster, &bans);
    let (id, finding) = (pending["id"].as_str().unwrap(), pending["finding"].as_str().unwrap());
    let bob = cluster.sign_in(1, "bob", "responder");
    bob.submit("respond", &[("act", "reject"), ("run", id), ("reason", "our scanner")]);
    let page = bob.wait_for("/responses", "<b>Rejected by bob</b> at <time");
    assert!(page.contains("</time>: our scanner") && !page.contains("value=\"undo\""), "{page}");
    cluster.settle();
    assert!(bans.accepted().is_empty());

    // The confirmation's Undo button reverts a run that was started from the incident.
    bob.wait_for(&format!("/threats/{finding}"), "name=\"playbook\"");
    let start = [("act", "run"), ("playbook", "block address"), ("finding", finding)];
    let next = bob.submit("respond", &start);
    bob.wait_for("/responses", "active until");
    bob.submit("undo", &[("token", next.split_once("done=").unwrap().1)]);
    bob.wait_for("/responses", "Undone by bob");
    assert_eq!(bans.accepted(), ["POST", "DELETE"]);
}
