//! Follows the guide to investigations in a browser, on generated logs and three nodes.

use crate::browser::{Browser, Driver, ENTER, SELECT_ALL};
use crate::support::cluster::Cluster;
use crate::support::wait::until;
use serde_json::json;
use std::fs;

/// Generates and sends the logs of a campaign. Returns its actors, according to the labels.
fn send_campaign(cluster: &Cluster, campaign: &str, format: &str) -> Vec<String> {
    let options = format!("--campaign {campaign} --format {format} --duration 4h --rate 0.3");
    cluster.run(&format!("generate --out {campaign} {options}"));
    cluster.run(&format!("send {campaign}"));
    cluster.settle();

    let labels = fs::read_to_string(cluster.dir().join(format!("{campaign}.labels.csv"))).unwrap();
    let actors = labels.lines().nth(1).unwrap().split(',').nth(3).unwrap();
    actors.split(' ').map(str::to_owned).collect()
}

/// Searches the queue, and waits for the result.
fn search_queue(browser: &Browser<'_>, query: &str) {
    browser.navigate("/incidents");
    browser.type_into("main [name=q]", &format!("{query}{ENTER}"));
    browser.wait_for_text(&format!("main:has([name=q][value='{query}']) #incident-rows"), "inc-");
}

/// Returns the text of the listed events once it contains `expected`. WebDriver's own command
/// is too slow for that, because it tests the visibility of every collapsed field.
fn wait_for_events(browser: &Browser<'_>, expected: &str) -> String {
    let script = "return document.querySelector('#event-list')?.innerText";
    until(&format!("an event contains {expected}"), || {
        let text = browser.request("POST execute/sync", &json!({ "script": script, "args": [] }));
        text.ok()?.as_str().filter(|text| text.contains(expected)).map(str::to_owned)
    })
}

#[test]
fn analyst_traces_an_intrusion_from_the_queue() {
    let driver = Driver::start();
    let cluster = Cluster::start();
    let actors = send_campaign(&cluster, "intrusion", "windows");
    let [account, address, host] = &actors[..] else { panic!("{actors:?}") };
    let host = host.split('.').next().unwrap();
    let ann = driver.sign_in_analyst(cluster.dir());

    // How did the intruder get in?
    search_queue(&ann, &format!("host={host}* severity>=high"));
    ann.click("#incident-rows a.name");
    ann.wait_for_text("#story", "WINWORD.EXE");
    ann.wait_for_text("#story .depth-1", "Office application spawned");
    let incident = ann.url();

    // Which accounts and hosts were touched?
    for name in [host, account] {
        ann.wait_for_text("#story h3", name);
    }
    ann.click("#search-logons");
    ann.wait_for_text("#event-table", "svc-monitor");

    // What ran, and in which order?
    ann.open(&incident);
    ann.click("#search-activity");
    let commands = wait_for_events(&ann, "whoami");
    let positions = ["WINWORD", "whoami", "schtasks"].map(|name| commands.find(name).unwrap());
    assert!(positions.is_sorted(), "{commands}");
    assert_eq!(ann.text(".query-hint"), None);

    // What else came from that address?
    let query = format!("src_ip={address} class:authentication");
    ann.type_into("#event-query", &format!("{SELECT_ALL}{query}{ENTER}"));
    wait_for_events(&ann, "logon success as adm-");

    ann.click("#pin option:nth-child(2)");
    ann.click(".event summary");
    ann.click(".expansion [form=pin]");
    ann.wait_for_text("#told", "Pinned to inc-");
}

#[test]
fn analyst_hunts_for_an_upload_and_opens_an_incident() {
    let driver = Driver::start();
    let cluster = Cluster::start();
    let sender = send_campaign(&cluster, "exfiltration", "zeek-tsv").remove(0);
    let ann = driver.sign_in_analyst(cluster.dir());

    // Which host sent the most data?
    ann.click("#nav a[href='/events']");
    ann.click("#event-help a[href*=stats]");
    ann.wait_for_text("#event-table tbody tr:first-child", &sender);

    ann.click("#saved summary");
    ann.type_into("#save-search [name=name]", &format!("Top senders{ENTER}"));
    ann.wait_for_text("#told", "Search saved");
    ann.navigate("/events");
    ann.wait_for_text("#event-help", "Examples");
    ann.click("#saved li a");
    ann.click("#open-incident summary");
    ann.type_into("#open-incident [name=title]", &format!("Unexplained upload{ENTER}"));
    ann.wait_for_text("#head", "Opened from a search");

    search_queue(&ann, "unexplained");
    ann.click("#select-all");
    ann.type_into(".bulk [name=tags]", "hunt");
    ann.click(".bulk [value=tag]");
    ann.wait_for_text("#incident-rows .tag", "hunt");
}
