//! Tests what the console's menus and Overview show to each role, on one server and on three.

use crate::support::cluster::Cluster;
use crate::support::nodes::Layout;
use crate::support::session::{Session, between};
use serde_json::json;

/// Returns the paths in the navigation of a page.
fn menu(page: &str) -> Vec<&str> {
    let links = between(page, "<nav", "</nav>").split("<a href=\"").skip(1);
    links.filter_map(|link| link.split('"').next()).collect()
}

#[test]
fn single_server_mentions_no_regions_sites_or_workloads() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let admin = Session::admin(&cluster);
    cluster.attack("ws1");
    admin.wait_for("/", "Detection is running.");

    for path in ["/", "/incidents", "/users"] {
        let page = admin.wait_for(path, "Healthy");
        let menu = menu(&page);
        assert!(menu.contains(&"/actors") && menu.contains(&"/chaos"), "{menu:?}");
        assert!(!menu.contains(&"/cluster") && !menu.contains(&"/sites"), "{menu:?}");

        let content = between(&page, "<main", "</main>");
        for word in ["every region", "all regions", "Region", "workload", "Serving", "Durable"] {
            assert!(!content.contains(word), "{word} in {path}: {content}");
        }
    }

    cluster.run("site add lab --home eu");
    assert!(menu(&admin.wait_for("/", "href=\"/sites\"")).contains(&"/sites"));
}

#[test]
fn analyst_sees_the_pages_of_triage_and_no_system_problems() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);
    let analyst = cluster.sign_in(0, "ann", "analyst");
    let page = admin.wait_for("/", "in every region");
    assert!(menu(&page).contains(&"/cluster") && menu(&page).contains(&"/sites"));

    let expected = "/ /incidents /events /risk /responses /exceptions /threats /summary";
    assert_eq!(menu(&analyst.get("/").body).join(" "), expected);

    cluster.nodes.kill("us-1");
    admin.wait_for("/", "need-region-us");
    let page = analyst.wait_for("/", "Degraded");
    assert!(!page.contains("need-region"), "{page}");
}

#[test]
fn reasons_for_a_severity_are_on_the_incident_page() {
    let cluster = Cluster::start();
    let analyst = cluster.sign_in(0, "ann", "analyst");
    cluster.attack("ws1");
    cluster.settle();
    let id = cluster.get(0, "/api/v1/incidents")[0]["id"].as_str().unwrap().to_owned();

    let path = format!("/incidents/{id}");
    let reasons = |page: &str| between(page, "id=\"severity-reasons\"", "</details>").to_owned();
    assert!(reasons(&analyst.wait_for(&path, "Why ")).contains("Risk of ws1"));

    let line = format!("PATCH /api/v1/incidents/{id}");
    assert!(cluster.request(0, &line, &json!({ "severity": "low" })).0 < 300);
    assert!(reasons(&analyst.wait_for(&path, "Why Low?")).contains("An analyst chose"));
}

#[test]
fn logs_of_unknown_programs_are_no_problem_on_overview() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let admin = Session::admin(&cluster);
    let entry = |count: u32| {
        json!({
            "__REALTIME_TIMESTAMP": "1797915600000000",
            "_HOSTNAME": "web1",
            "SYSLOG_IDENTIFIER": "billing",
            "MESSAGE": format!("sent {count} invoices"),
        })
    };
    cluster.post_log(0, &(0..40).map(entry).collect());
    assert_eq!(cluster.request(0, "POST /api/v1/logs", &json!("malformed")).0, 422);
    cluster.settle();
    assert!(cluster.run("cluster status").contains("billing"));

    let overview = admin.wait_for("/", "Log source warning");
    assert!(!overview.contains("billing"), "{overview}");
}

#[test]
fn selecting_an_actor_keeps_the_filter() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let page = Session::admin(&cluster).wait_for("/actors?q=selector", "/selector");
    assert!(between(&page, "id=\"tree\"", "</section>").contains("selector&amp;q=selector"));
}

#[test]
fn command_for_an_actor_keeps_the_filter() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let url = "/actors?on=eu-1/node/edge/selector&q=selector";
    let page = Session::admin(&cluster).wait_for(url, "Restart on eu-1");

    let form = between(&page, "action=\"/do/act\"", "</form>");
    let back = between(form, "name=\"back\" value=\"", "\"");
    assert!(back.ends_with("selector&amp;q=selector"), "{form}");
}
