//! Tests that the sample playbooks contain an account in Entra ID and Okta, and plan it in AWS IAM.

pub(crate) mod providers;

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::{output, try_run};
use crate::support::mock::MockService;
use crate::support::wait::until;
use providers::{ID, LOGIN, MAIL, Provider, Vendor};
use serde_json::json;
use std::time::Duration;

const VENDORS: [Vendor; 2] = [Vendor::Entra, Vendor::Okta];

const PLAYBOOK: &str = "contain account";

fn start_cluster() -> Cluster {
    let cluster = Cluster::start();
    let sample = cluster.run("playbook sample contain-account");
    std::fs::write(cluster.dir().join("sample.json"), sample).unwrap();
    cluster.run("playbook publish sample.json");
    output(cluster.dir(), &["playbook", "activate", PLAYBOOK, "1"]);
    cluster
}

fn connect(cluster: &Cluster, vendor: Vendor, protected: &[&str]) -> Provider {
    let provider = Provider::start(vendor);
    cluster.set_up_responses(&format!(
        "[site.safety]\naccounts = {protected:?}\n[site.categories]\nidentity = ['people']\n\
         [site.actuators.people]\n{}\n",
        provider.settings
    ));
    provider
}

/// Starts a run, and returns its ID.
fn contain(cluster: &Cluster, account: &str) -> String {
    let request = json!({ "playbook": PLAYBOOK, "values": { "__principal__": account } });
    let (status, started) = cluster.request(1, "POST /api/v1/responses", &request);
    assert!(status < 300, "{started}");
    started["id"].as_str().unwrap().to_owned()
}

#[track_caller]
fn assert_shows(cluster: &Cluster, run: &str, expected: &str) {
    cluster.settle();
    let shown = cluster.run(&format!("respond show {run}"));
    assert!(shown.contains(expected) && !shown.contains("top&secret"), "{shown}");
}

fn undo(cluster: &Cluster, run: &str) {
    cluster.run(&format!("respond undo {run}"));
    cluster.settle();
}

/// Asks for an undo that must fail, and returns the report.
#[track_caller]
fn fail_to_undo(cluster: &Cluster, run: &str) -> String {
    let printed = cluster.exits_with(1, &format!("respond undo {run}"));
    cluster.settle();
    printed
}

/// Starts an undo through the API, which does not wait for it.
fn start_undo(cluster: &Cluster, run: &str) {
    let (status, body) =
        cluster.request(0, &format!("POST /api/v1/responses/{run}/undo"), &json!(null));
    assert!(status < 300, "{body}");
}

#[test]
fn account_is_contained_despite_throttling_and_restored_by_its_own_run() {
    let cluster = start_cluster();
    for vendor in VENDORS {
        let provider = connect(&cluster, vendor, &[]);
        let plan = output(cluster.dir(), &["respond", "plan", PLAYBOOK, "--set", "principal=7f3a"]);
        assert!(plan.contains("Disable account \"7f3a\" on people until undone"), "{plan}");

        provider.state().throttle_secs = Some(10);
        let first = contain(&cluster, LOGIN);
        assert_shows(&cluster, &first, "revoked permanently");
        assert!(provider.state().is_disabled);
        assert!(provider.state().revoked_at.is_some());
        assert_eq!(provider.state().throttled_requests, 1, "{vendor:?} was asked again too early");
        assert_eq!(provider.state().expired_tokens, usize::from(matches!(vendor, Vendor::Entra)));

        let second = contain(&cluster, ID);
        assert_shows(&cluster, &second, "was already disabled");
        fail_to_undo(&cluster, &first);
        assert_shows(&cluster, &first, &format!("run {second} also contains this account"));
        undo(&cluster, &second);
        assert!(provider.state().is_disabled);

        undo(&cluster, &first);
        assert!(!provider.state().is_disabled);
    }
}

#[test]
fn undo_goes_to_the_integration_that_made_the_change() {
    let cluster = start_cluster();
    let [old, new] = [Vendor::Okta; 2].map(Provider::start);
    let old_table = format!("[site.actuators.old]\n{}\n", old.settings);
    let new_table = format!("[site.actuators.new]\n{}\n", new.settings);
    let category = |name: &str| format!("[site.categories]\nidentity = ['{name}']\n");
    cluster.set_up_responses(&(category("old") + &old_table));
    let run = contain(&cluster, LOGIN);
    cluster.settle();
    assert!(old.state().is_disabled);

    cluster.set_up_responses(&(category("new") + &new_table));
    fail_to_undo(&cluster, &run);
    assert_shows(&cluster, &run, "integration old made this change");
    assert!(old.state().is_disabled);

    cluster.set_up_responses(&(category("new") + &new_table + &old_table));
    undo(&cluster, &run);
    assert!(!old.state().is_disabled);
}

#[test]
fn undo_that_fails_on_one_integration_still_reaches_the_others() {
    let cluster = start_cluster();
    let providers = [Vendor::Okta; 3].map(Provider::start);
    let table = |n: usize| format!("[site.actuators.okta{n}]\n{}\n", providers[n].settings);
    let category = "[site.categories]\nidentity = ['okta0', 'okta1', 'okta2']\n";
    cluster.set_up_responses(&(category.to_owned() + &table(0) + &table(1) + &table(2)));
    let run = contain(&cluster, LOGIN);
    cluster.settle();

    cluster.set_up_responses(&(table(0) + &table(2)));
    let printed = fail_to_undo(&cluster, &run);

    assert!(printed.contains("integration okta1 made this change"), "{printed}");
    assert!(printed.contains("undone on okta2, okta0"), "{printed}");
    let disabled = providers.each_ref().map(|provider| provider.state().is_disabled);
    assert_eq!(disabled, [false, true, false]);
}

#[test]
fn stale_read_does_not_keep_an_account_enabled() {
    let cluster = start_cluster();
    for vendor in VENDORS {
        let provider = connect(&cluster, vendor, &[]);
        provider.state().has_stale_replica = true;

        let run = contain(&cluster, LOGIN);

        assert_shows(&cluster, &run, "is disabled, possibly by someone else");
        assert!(provider.state().is_disabled, "{vendor:?}");
    }
}

#[test]
fn stale_read_does_not_keep_an_account_disabled() {
    let cluster = start_cluster();
    for vendor in VENDORS {
        let provider = connect(&cluster, vendor, &[]);
        let run = contain(&cluster, LOGIN);
        cluster.settle();
        provider.state().has_stale_replica = true;

        undo(&cluster, &run);

        assert!(!provider.state().is_disabled, "{vendor:?}");
    }
}

#[test]
fn briefly_unavailable_service_is_asked_again() {
    let cluster = start_cluster();
    for (vendor, change) in [(Vendor::Entra, "PATCH"), (Vendor::Okta, "POST")] {
        let provider = connect(&cluster, vendor, &[]);
        provider.state().unavailable_for = vec!["GET", change];

        assert_shows(&cluster, &contain(&cluster, LOGIN), "revoked permanently");
        assert!(provider.state().is_disabled, "{vendor:?}");
        assert!(provider.state().unavailable_for.is_empty(), "{vendor:?}");
    }
}

#[test]
fn throttled_undo_yields_to_a_later_run() {
    let cluster = start_cluster();
    let provider = connect(&cluster, Vendor::Okta, &[]);
    let first = contain(&cluster, LOGIN);
    cluster.settle();

    provider.state().throttle_secs = Some(5);
    start_undo(&cluster, &first);
    until("the undo is throttled", || (provider.state().throttled_requests > 0).then_some(()));
    let second = contain(&cluster, ID);

    assert_shows(&cluster, &second, "was already disabled");
    assert!(provider.state().is_disabled);
    // Both runs resume when the throttling ends, so the second may or may not have finished.
    assert_shows(&cluster, &first, &format!("undo failed on people: run {second} "));
}

/// Contains the account while a delayed request enables it, and checks that it ends up disabled.
fn assert_outlasts_enabling(cluster: &Cluster, provider: &Provider) {
    until("the request arrives", || provider.state().enabling_secs.is_none().then_some(()));
    let run = contain(cluster, ID);
    sleep(Duration::from_secs(20));
    assert_shows(cluster, &run, "revoked permanently");
    assert!(provider.state().is_disabled);
}

#[test]
fn slow_undo_cannot_enable_the_account_of_a_later_run() {
    let cluster = start_cluster();
    let provider = connect(&cluster, Vendor::Okta, &[]);
    let first = contain(&cluster, LOGIN);
    cluster.settle();

    provider.state().enabling_secs = Some(14);
    start_undo(&cluster, &first);
    assert_outlasts_enabling(&cluster, &provider);
}

#[test]
fn rollback_cannot_enable_the_account_of_a_later_run() {
    let cluster = start_cluster();
    let [slow, failing] = [Vendor::Okta; 2].map(Provider::start);
    cluster.set_up_responses(&format!(
        "[site.categories]\nidentity = ['a', 'b']\n[site.actuators.a]\n{}\n[site.actuators.b]\n{}",
        slow.settings, failing.settings
    ));
    slow.state().enabling_secs = Some(5);
    failing.state().has_expired_secret = true;

    contain(&cluster, LOGIN);
    until("the rollback starts", || slow.state().enabling_secs.is_none().then_some(()));
    failing.state().has_expired_secret = false;
    assert_outlasts_enabling(&cluster, &slow);
}

#[test]
fn windows_finding_supplies_its_account_on_every_node() {
    let cluster = start_cluster();
    connect(&cluster, Vendor::Okta, &[]);
    // These are more events than a finding keeps as examples.
    for second in 0..8 {
        let log_cleared = json!({
            "EventID": 1102, "Channel": "Security", "Provider_Name": "Microsoft-Windows-Eventlog",
            "Computer": "desktop1", "@timestamp": format!("2026-12-22T05:00:0{second}Z"),
            "SubjectDomainName": "CORP", "SubjectUserName": "alee",
        });
        cluster.post_log(0, &log_cleared);
    }
    cluster.settle();

    let findings = cluster.get(0, "/api/v1/findings?entity=desktop1");
    let request = json!({ "playbook": PLAYBOOK, "finding": findings["threats"][0]["id"] });
    for node in 0..3 {
        let (status, started) = cluster.request(node, "POST /api/v1/responses", &request);
        assert!(status < 300, "{started}");
        assert_shows(&cluster, started["id"].as_str().unwrap(), r"CORP\\alee");
    }
}

#[test]
fn protection_holds_under_other_names() {
    let cluster = start_cluster();
    for (vendor, protected, target) in [
        (Vendor::Entra, LOGIN, ID),
        (Vendor::Entra, "CORP\\alee", LOGIN),
        (Vendor::Entra, MAIL, LOGIN),
        (Vendor::Okta, ID, LOGIN),
        (Vendor::Okta, MAIL, ID),
        (Vendor::Okta, "nobody", "owner"),
    ] {
        let provider = connect(&cluster, vendor, &[protected]);
        assert_shows(&cluster, &contain(&cluster, target), "protected");
        assert!(!provider.state().is_disabled);
        assert_eq!(provider.state().revoked_at, None);
    }
}

#[test]
fn plan_for_a_role_session_names_the_session_and_checks_the_role() {
    let cluster = Cluster::start();
    let sample = cluster.run("playbook sample deny-in-iam");
    std::fs::write(cluster.dir().join("sample.json"), sample).unwrap();
    cluster.run("playbook publish sample.json");
    output(cluster.dir(), &["playbook", "activate", "deny in iam", "1"]);
    let iam = MockService::recorder();
    cluster.set_up_responses(&format!(
        "[site.safety]\naccounts = ['anna']\n[site.categories]\niam = ['iam']\n\
         [site.actuators.iam]\ntype = 'aws_iam'\nendpoint = 'http://{}'\n",
        iam.address
    ));

    for (session, is_protected) in [("Ops/anna", false), ("Ops/admin", false), ("anna/job", true)] {
        let account = format!("principal=arn:aws:sts::123456789012:assumed-role/{session}");
        let (Ok(plan) | Err(plan)) =
            try_run(cluster.dir(), &["respond", "plan", "deny in iam", "--set", &account]);
        assert!(plan.contains("in the IAM role") && !plan.contains("whole"), "{plan}");
        assert_eq!(plan.contains("is protected"), is_protected, "{plan}");
    }
}

#[test]
fn failure_is_reported_with_its_cause() {
    let cluster = start_cluster();
    for (vendor, setting) in [(Vendor::Entra, "`client_secret`"), (Vendor::Okta, "`token`")] {
        let provider = connect(&cluster, vendor, &[]);
        assert_shows(&cluster, &contain(&cluster, "bob@corp.example"), "has no user");

        provider.state().ignores_changes = true;
        assert_shows(&cluster, &contain(&cluster, LOGIN), "shows no change");

        provider.state().has_expired_secret = true;
        assert_shows(&cluster, &contain(&cluster, LOGIN), setting);
    }
}

#[test]
fn run_undone_while_throttled_changes_nothing_later() {
    let cluster = start_cluster();
    let provider = connect(&cluster, Vendor::Okta, &[]);
    // Longer than an undo waits for an action in flight.
    provider.state().throttle_secs = Some(70);
    let run = contain(&cluster, LOGIN);
    until("the change is throttled", || (provider.state().throttled_requests > 0).then_some(()));

    undo(&cluster, &run);
    sleep(Duration::from_secs(75));
    assert!(!provider.state().is_disabled);
}

#[test]
fn emergency_stop_withholds_the_change_of_an_action_in_flight() {
    let cluster = start_cluster();
    let provider = connect(&cluster, Vendor::Okta, &[]);
    provider.state().throttle_secs = Some(5);
    let run = contain(&cluster, LOGIN);
    until("the change is throttled", || (provider.state().throttled_requests > 0).then_some(()));

    cluster.request(0, "PUT /api/v1/responses/stopped", &json!({ "stopped": true }));
    sleep(Duration::from_secs(7));
    assert!(!provider.state().is_disabled);
    assert_shows(&cluster, &run, "all responses are stopped");
}

#[test]
fn node_without_the_current_policy_does_not_act_on_the_previous_one() {
    let cluster = start_cluster();
    let provider = connect(&cluster, Vendor::Okta, &[]);
    let request = json!({ "playbook": PLAYBOOK, "values": { "__principal__": LOGIN } });
    let config = std::fs::read_to_string(cluster.dir().join("response.toml")).unwrap();

    // With a directory in its place, one node cannot store the next version.
    let stored = cluster.dir().join("watchfire-cluster/ap-1/agreed/response.toml");
    std::fs::remove_file(&stored).unwrap();
    std::fs::create_dir(&stored).unwrap();
    let stricter = config.replace("accounts = []", &format!("accounts = ['{LOGIN}']"));
    std::fs::write(cluster.dir().join("response.toml"), stricter).unwrap();
    let _incomplete = try_run(cluster.dir(), &["respond", "setup", "response.toml"]);
    sleep(Duration::from_secs(3));

    let accepts = |node| cluster.request(node, "POST /api/v1/responses", &request).0 < 300;
    assert_eq!([0, 1, 2].map(accepts), [true, true, false]);
    sleep(Duration::from_secs(3));
    assert!(!provider.state().is_disabled);
}

#[test]
fn unusable_integration_is_reported_before_it_is_needed() {
    let cluster = start_cluster();
    for (vendor, missing_right) in
        [(Vendor::Entra, "lacks User.EnableDisableAccount.All"), (Vendor::Okta, "suspend users")]
    {
        let provider = connect(&cluster, vendor, &[]);
        assert_eq!(cluster.run("respond check").trim(), "people: ready");

        provider.state().is_read_only = true;
        let setup = cluster.exits_with(5, "respond setup response.toml");
        assert!(setup.contains(missing_right), "{setup}");
        assert!(cluster.run("cluster status").contains(missing_right));

        provider.state().has_expired_secret = true;
        let check = try_run(cluster.dir(), &["respond", "check"]);
        assert!(check.is_err(), "{check:?}");
        let status = cluster.run("cluster status");
        assert!(status.contains("integration people failed its check"), "{status}");
        assert!(!status.contains("top&secret") && !provider.state().is_disabled, "{status}");
    }
}

#[test]
fn failed_check_is_resolved_after_a_restart_that_repairs_it() {
    let cluster = start_cluster();
    let chat = MockService::recorder();
    cluster.add(&format!("soc slack http://{}/ --plain", chat.address));
    let provider = connect(&cluster, Vendor::Okta, &[]);
    provider.state().is_read_only = true;
    cluster.exits_with(5, "respond setup response.toml");
    chat.wait_for("Integration people has failed its check");
    cluster.wait_for_stored_alerts(|alerts| alerts.contains("people"));

    cluster.nodes.names().iter().for_each(|name| cluster.nodes.kill(name));
    provider.state().is_read_only = false;
    cluster.nodes.names().iter().for_each(|name| cluster.nodes.start(name));

    chat.wait_for("Resolved: Integration people");
    cluster.settle();
    assert_eq!(chat.accepted().len(), 2, "{:#?}", chat.accepted());
}

/// Starts a CrowdSec server that accepts its password and every ban.
fn crowdsec() -> MockService {
    MockService::http(|service, head, body| match head.split(' ').nth(1).unwrap_or_default() {
        "/v1/watchers/login" => (200, json!({ "token": "t" }).to_string()),
        _ if head.starts_with("POST") => {
            service.accept(body);
            (201, "[]".into())
        }
        _ => (200, service.accepted().pop().unwrap_or_else(|| "[]".into())),
    })
}

#[test]
fn undo_does_not_follow_an_integration_to_another_server() {
    let cluster = Cluster::start();
    let sample = cluster.run("playbook sample block-address");
    std::fs::write(cluster.dir().join("sample.json"), sample).unwrap();
    cluster.run("playbook publish sample.json");
    output(cluster.dir(), &["playbook", "activate", "block address", "1"]);
    let connect = |server: &MockService| {
        cluster.set_up_responses(&format!(
            "site.categories.firewall = ['edge']\n[site.actuators.edge]\ntype = 'crowdsec'\n\
             url = 'http://{}'\nmachine = 'm'\npassword = 'p'",
            server.address
        ));
    };
    let first = crowdsec();
    connect(&first);
    let block = json!({ "playbook": "block address", "values": { "__address__": "203.0.113.9" } });
    let (_, started) = cluster.request(1, "POST /api/v1/responses", &block);
    let run = started["id"].as_str().unwrap();
    assert_shows(&cluster, run, "succeeded");

    let second = crowdsec();
    connect(&second);
    fail_to_undo(&cluster, run);

    assert_shows(&cluster, run, &format!("made this change on http://{}", first.address));
}
