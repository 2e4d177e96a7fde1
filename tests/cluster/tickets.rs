//! Follows an intrusion from the log to its ticket and its response.

use crate::noise::{INTRUDER, break_in, guesses, send};
use crate::support::command::output;
use crate::support::mock::MockService;
use crate::support::queries::items;
use crate::support::scenarios::incident_pages::Page;
use crate::support::scenarios::ingest::Site;
use crate::support::session::between;
use serde_json::{Value, json};

/// The names of Jira's transitions, with the categories of the statuses to which they lead.
const WORKFLOW: [(&str, &str); 3] =
    [("Start", "indeterminate"), ("Done", "done"), ("To Do", "new")];

/// A Jira that finds issues by their label. It accepts `issue BODY`, `comment KEY BODY`,
/// `edit BODY` and `move CATEGORY`.
fn jira(service: &MockService, head: &str, body: &str) -> (u16, String) {
    let path = head.split(' ').nth(1).unwrap_or_default();
    let issues = issues(service);
    if path.ends_with("/search/jql") {
        let label = between(body, "labels = \\\"", "\\");
        let found = issues.iter().position(|issue| issue.contains(label));
        let status = json!({ "statusCategory": { "key": category(service) } });
        let fields = json!({ "status": status, "summary": summary(service) });
        let found = found.map(|at| json!({ "key": format!("SOC-{}", at + 1), "fields": fields }));
        (200, json!({ "issues": Vec::from_iter(found) }).to_string())
    } else if path.ends_with("/myself") {
        (200, json!({ "accountId": "ann" }).to_string())
    } else if path.ends_with("/transitions") && head.starts_with("GET") {
        let transitions = WORKFLOW.map(|(name, key)| {
            json!({ "id": key, "name": name, "to": { "statusCategory": { "key": key } } })
        });
        (200, json!({ "transitions": transitions }).to_string())
    } else if path.ends_with("/transitions") {
        service.accept(&format!("move {}", between(body, "\"id\":\"", "\"")));
        (200, "{}".into())
    } else if path.ends_with("/comment") {
        service.accept(&format!("comment {} {body}", between(path, "issue/", "/")));
        (201, "{}".into())
    } else if head.starts_with("PUT") {
        service.accept(&format!("edit {body}"));
        (200, "{}".into())
    } else {
        service.accept(&format!("issue {body}"));
        (201, json!({ "key": format!("SOC-{}", issues.len() + 1) }).to_string())
    }
}

fn issues(jira: &MockService) -> Vec<String> {
    jira.accepted().into_iter().filter(|message| message.starts_with("issue ")).collect()
}

/// Returns the summary that an issue was last given.
fn summary(jira: &MockService) -> Option<String> {
    jira.accepted().iter().rev().find_map(|message| {
        let body = message.strip_prefix("issue ").or(message.strip_prefix("edit "))?;
        let body: Value = serde_json::from_str(body).unwrap();
        body["fields"]["summary"].as_str().map(str::to_owned)
    })
}

/// Returns the category of the status to which an issue was last moved.
fn category(jira: &MockService) -> String {
    let accepted = jira.accepted();
    let last_move = accepted.iter().rev().find_map(|message| message.strip_prefix("move "));
    last_move.unwrap_or("new").to_owned()
}

fn add_jira(site: &Site, options: &str) -> MockService {
    let tickets = MockService::http(jira);
    let account = "--project SOC --user ann@a.example --token secret";
    let address = &tickets.address;
    site.cluster.add(&format!("tickets jira http://{address} {account} --plain{options}"));
    site.cluster.settle();
    tickets
}

/// Changes the cluster's only incident, and waits for the effects.
fn patch_incident(site: &Site, change: &Value) {
    let cluster = &site.cluster;
    let incidents = cluster.get(0, "/api/v1/incidents?status=all");
    let id = items(&incidents).next().unwrap()["id"].as_str().unwrap();
    let (status, body) = cluster.request(1, &format!("PATCH /api/v1/incidents/{id}"), change);
    assert_eq!(status, 200, "{body}");
    cluster.settle();
}

/// Publishes a playbook without a success estimate, which posts its `__address__` to `firewall`.
fn add_blocking(site: &Site, firewall: &MockService) {
    let cluster = &site.cluster;
    let request =
        json!({ "type": "http-api", "command": "POST / HTTP/1.1", "content": "__address__:value" });
    cluster.set_up_responses("");
    cluster.add_playbook("block", 0.9, &request, firewall);

    let path = cluster.dir().join("playbook.json");
    let mut playbook: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    playbook["modified"] = json!("2026-01-06T08:00:00.000Z");
    playbook.as_object_mut().unwrap().remove("playbook_extensions");
    std::fs::write(&path, playbook.to_string()).unwrap();
    cluster.run("playbook publish playbook.json");
    cluster.run("playbook activate block 2");
    cluster.settle();
}

#[test]
fn ticket_leads_to_the_incident_its_victim_and_the_block() {
    let site = Site::start();
    let cluster = &site.cluster;
    let tickets = add_jira(&site, "");
    let firewall = MockService::recorder();
    add_blocking(&site, &firewall);

    send(&site, &break_in());
    cluster.settle();

    let [ticket] = &issues(&tickets)[..] else { panic!("{:#?}", tickets.accepted()) };
    for fact in ["Attacker: ", INTRUDER, "Victim: ", "db1", "Compromised: ", "Step 1: "] {
        assert!(ticket.contains(fact), "no {fact} in {ticket}");
    }
    let link = format!("/incidents/{}", between(ticket, "/incidents/", "\""));
    let ann = cluster.sign_in(1, "ann", "admin");
    let html = ann.wait_for(&link, "SOC-1 (tickets)");
    let page = Page { session: &ann, id: link.replace("/incidents/", ""), html };
    assert_eq!(cluster.get(2, &format!("/api/v1{link}"))["tickets"], json!({ "tickets": "SOC-1" }));

    let victim = between(between(page.panel("parties"), "Victim", "</dd>"), "href=\"", "\"");
    ann.wait_for(&victim.replace("&amp;", "&"), &link);

    // The victim is not offered as an address to block.
    assert_eq!(page.panel("respond").matches("value.__address__").count(), 1);
    let fields = ["finding", "playbook", "value.__address__"].map(|name| {
        (name, between(page.panel("respond"), &format!("name=\"{name}\" value=\""), "\""))
    });
    ann.submit("respond", &[&fields[..], &[("act", "run")]].concat());
    firewall.wait_for(INTRUDER);
}

#[test]
fn escalation_by_an_analyst_and_reminders_update_one_ticket() {
    let site = Site::start_with(|nodes| {
        nodes.configure_all("[response_targets]\ncritical = { close_minutes = 1 }");
    });
    let cluster = &site.cluster;
    let tickets = add_jira(&site, "");
    send(&site, &guesses("45.0.0.9", "root", "gate1", 30));
    cluster.settle();
    let incidents = cluster.get(0, "/api/v1/incidents");
    let [incident] = items(&incidents).collect::<Vec<_>>()[..] else { panic!("{incidents}") };
    assert_eq!((&incident["severity"], tickets.accepted().len()), (&json!("Low"), 0));
    let patch = |change: Value| {
        let line = format!("PATCH /api/v1/incidents/{}", incident["id"].as_str().unwrap());
        let (status, body) = cluster.request(1, &line, &change);
        assert_eq!(status, 200, "{body}");
    };

    patch(json!({ "severity": "high" }));
    tickets.wait_for("High: ");
    patch(json!({ "severity": "critical" }));
    tickets.wait_for("Critical (was high)");
    tickets.wait_for("Target to close");
    patch(json!({ "status": "closed", "reason": "true_positive" }));
    tickets.wait_for("Closed: ");
    cluster.settle();

    let all = tickets.accepted();
    assert!(all.last().unwrap().contains("true positive"), "{all:#?}");
    let others: Vec<_> = all.iter().filter(|own| !own.starts_with("comment SOC-1 ")).collect();
    let [created, edited] = others[..] else { panic!("{all:#?}") };
    assert!(created.starts_with("issue ") && edited.starts_with("edit "), "{all:#?}");
    assert!(summary(&tickets).unwrap().starts_with("Critical (was high): "), "{all:#?}");
}

#[test]
fn reopened_incident_reopens_its_ticket() {
    let site = Site::start();
    let tickets = add_jira(&site, " --transition Done");
    send(&site, &break_in());
    site.cluster.settle();
    let patch = |change| patch_incident(&site, &change);

    patch(json!({ "status": "closed", "reason": "true_positive" }));
    assert_eq!(category(&tickets), "done");
    patch(json!({ "status": "open" }));

    assert_eq!(category(&tickets), "new");
    tickets.wait_for("Critical (reopened): ");
    assert_eq!(issues(&tickets).len(), 1);
}

#[test]
fn reopening_with_a_higher_severity_moves_and_renames_the_ticket() {
    let site = Site::start();
    let tickets = add_jira(&site, " --transition Done");
    send(&site, &guesses("45.0.0.9", "root", "gate1", 30));
    site.cluster.settle();
    let patch = |change| patch_incident(&site, &change);
    patch(json!({ "severity": "medium" }));
    patch(json!({ "status": "closed", "reason": "true_positive" }));
    assert_eq!(category(&tickets), "done");

    patch(json!({ "status": "open", "severity": "critical" }));

    assert_eq!((category(&tickets), issues(&tickets).len()), ("new".into(), 1));
    assert!(summary(&tickets).unwrap().starts_with("Critical "), "{:#?}", tickets.accepted());
}

#[test]
fn break_in_to_a_linux_account_offers_its_lock() {
    let site = Site::start();
    let cluster = &site.cluster;
    add_blocking(&site, &MockService::recorder());
    cluster
        .set_up_responses("site.categories.linux = ['db1']\nsite.actuators.db1.type = 'accounts'");
    let sample = cluster.run("playbook sample lock-account");
    std::fs::write(cluster.dir().join("sample.json"), sample).unwrap();
    cluster.run("playbook publish sample.json");
    output(cluster.dir(), &["playbook", "activate", "lock account", "1"]);

    send(&site, &break_in().replace("root", "anna"));
    cluster.settle();

    let incidents = cluster.get(0, "/api/v1/incidents");
    let id = items(&incidents).next().unwrap()["id"].as_str().unwrap();
    let proposed = cluster.run(&format!("respond propose {id}"));
    assert!(proposed.contains("Lock account \"anna\" on db1"), "{proposed}");
    for playbook in ["block", "lock account"] {
        let command = format!("next: watchfire respond run {playbook:?}");
        assert!(proposed.contains(&command), "{proposed}");
    }
    let html = cluster.sign_in(1, "ann", "admin").wait_for(&format!("/incidents/{id}"), "Lock");
    assert!(html.contains("<details open><summary><b>lock account"), "{html}");
}
