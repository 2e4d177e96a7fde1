//! Tests that the filters of exceptions, searches and channels mean what their authors meant.

use crate::support::cluster::Cluster;
use crate::support::command::{output, try_run};
use crate::support::queries::{findings, incident_id, items, warnings};
use crate::support::session::{Session, between};
use coordination::control_log::Command;
use domain::Timestamp;
use domain::exception::Exception;
use serde_json::{Value, json};

const OUTSIDE_USERS: &str = r"NOT Image=C:\Users\*";

/// Returns a Sysmon record of a process that starts in `hour`.
fn process(host: &str, hour: u8, image: &str, command: &str) -> Value {
    json!({
        "EventTime": format!("2026-12-22T{hour:02}:00:00Z"), "Computer": host, "EventID": 1,
        "Channel": "Microsoft-Windows-Sysmon/Operational", "User": r"CORP\ann",
        "ParentImage": r"C:\Windows\explorer.exe", "Image": image, "CommandLine": command,
    })
}

fn dump(host: &str, directory: &str) -> Value {
    let command = r"rundll32.exe C:\Windows\System32\comsvcs.dll, MiniDump 624 lsass.dmp full";
    process(host, 5, &format!(r"{directory}\rundll32.exe"), command)
}

fn has_finding(cluster: &Cluster, query: &str) -> bool {
    cluster.settle();
    !findings(cluster.dir(), &["--search", query]).is_empty()
}

#[test]
fn exception_and_search_read_a_windows_path_on_every_node() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    output(dir, &["exceptions", "add", "--filter", OUTSIDE_USERS, "--reason", "installed tools"]);
    let saved = json!({ "query": r"EventID IN (1, 3) && Image='C:\Users\*' | count" });
    assert_eq!(cluster.request(0, "PUT /api/v1/searches/users", &saved).0, 204);
    cluster.settle();

    cluster.post_log(1, &dump("ws1", r"C:\Users\ann"));
    cluster.post_log(2, &dump("ws2", r"C:\Windows\System32"));

    assert!(has_finding(&cluster, "host:ws1") && !has_finding(&cluster, "host:ws2"));
    cluster.settle_all();
    assert_eq!(cluster.request(0, "POST /api/v1/search", &saved).1["matched"], 1);

    // Nodes that are not upgraded yet read the stored spelling in the same way.
    let stored = cluster.get(1, "/api/v1/exceptions")["exceptions"][0].take();
    assert_eq!(stored["filter"], r"NOT Image=C:\Users\*".replace('\\', r"\\"));
    let stored = cluster.get(2, "/api/v1/searches")["users"].take();
    let query = r#"EventID:(1 OR 3) AND Image="C:\Users\*" | count"#.replace('\\', r"\\");
    assert_eq!(stored["query"], query);
    assert!(!warnings(dir).contains("misread"));

    // A finding has no directories, so this would exclude every finding about a process.
    let refused = try_run(dir, &["notify", "add", "own", "file", "--query", OUTSIDE_USERS]);
    assert!(refused.unwrap_err().contains("only the names of files"));
    let refused = try_run(dir, &["findings", "list", "--search", "user IN (ann)"]);
    assert!(refused.unwrap_err().contains("`user:(a OR b)`"));
}

/// Commits the commands with which release 0.4.0 stored queries, in the spelling of their authors.
fn store_as_written(cluster: &Cluster, exceptions: &[Exception], searches: &[(&str, &str)]) {
    let exceptions = exceptions.iter().map(|own| Command::AddException(Box::new(own.clone())));
    let searches = searches.iter().map(|(name, query)| Command::SetFlag {
        name: format!("search.{name}").into(),
        value: Some(json!({ "query": query, "since": null, "until": null }).to_string().into()),
    });

    let operator = cluster.dir().join("watchfire-cluster/operator.toml");
    let client = admin::ClusterClient::open(&operator).unwrap();
    let commands: Vec<Command> = exceptions.chain(searches).collect();
    platform::task::Runtime::new().unwrap().block_on(async {
        for command in commands {
            client.propose(command).await.unwrap();
        }
    });
    cluster.settle();
}

#[test]
fn query_that_was_misread_when_stored_is_named_and_hides_nothing() {
    let cluster = Cluster::start();
    let exception = |host: &str, filter: &str| Exception {
        host: Some(host.into()),
        filter: Some(filter.into()),
        reason: "known".into(),
        until: Timestamp::from_micros(4_000_000_000_000_000),
        ..Exception::default()
    };
    let changed = exception("ws1", OUTSIDE_USERS);
    let refused = exception("ws2", r"NOT Image=C:\Program Files\*");
    let kept = exception("ws3", r"Image=C:\Users\\*");
    let searches = [("list", "EventID IN (1, 3)"), ("plain", r"Image:*\cmd.exe")];
    store_as_written(&cluster, &[changed.clone(), refused.clone(), kept.clone()], &searches);

    cluster.post_log(0, &dump("ws1", r"C:\Temp"));
    cluster.post_log(1, &dump("ws2", r"C:\Temp"));
    cluster.post_log(2, &dump("ws3", r"C:\Users\ann"));

    let is_reported = ["ws1", "ws2", "ws3"].map(|host| has_finding(&cluster, host));
    assert_eq!(is_reported, [true, true, false]);
    let status = warnings(cluster.dir());
    let is_named = [&changed, &refused, &kept].map(|own| status.contains(&own.id().to_string()));
    assert_eq!(is_named, [true, true, false], "{status}");
    assert!(status.contains("saved searches: \"list\";"), "{status}");
    assert_eq!(cluster.run("exceptions list").matches("INACTIVE").count(), 2);
    let admin = Session::admin(&cluster);
    assert_eq!(admin.get("/exceptions").body.matches("It suppresses nothing").count(), 2);
    assert!(admin.get("/events").body.contains("it now means `EventID:(1 OR 3)`"));

    cluster.run(&format!("exceptions remove {}", changed.id()));
    cluster.run(&format!("exceptions remove {}", refused.id()));
    admin.submit("save-search", &[("name", "list"), ("q", "EventID IN (1, 3)")]);
    cluster.settle();
    assert!(!warnings(cluster.dir()).contains("misread"));
}

/// Sends the process and the script block of a Defender exclusion, as Windows logs them.
fn exclude(cluster: &Cluster, hour: u8, directory: &str) {
    const HOST: &str = "ws002.corp.example";
    const POWERSHELL: &str = r"C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe";

    let command = format!(r"Add-MpPreference -ExclusionPath C:\Users\Public\{directory}\*");
    let mut record = process(HOST, hour, POWERSHELL, &format!("powershell.exe {command}"));
    cluster.post_log(0, &record);
    record = json!({
        "EventTime": record["EventTime"], "Computer": HOST, "EventID": 4104,
        "Channel": "Microsoft-Windows-PowerShell/Operational",
        "ScriptBlockText": format!("# \"Builds\"\r\n{command}"),
    });
    cluster.post_log(0, &record);
}

#[test]
fn suppressed_incident_stays_closed_until_something_else_happens() {
    let cluster = Cluster::start();
    let directories = ["a", "b", "c", "d", "e", "f"];
    for (hour, directory) in (1..).zip(directories) {
        exclude(&cluster, hour, directory);
    }
    let id = incident_id(&cluster, "ws002");
    let count = || {
        cluster.settle();
        items(&cluster.get(0, "/api/v1/findings")["threats"]).count()
    };
    let seen = count();

    let admin = Session::admin(&cluster);
    let page = admin.wait_for(&format!("/incidents/{id}"), "name=\"exception\"");
    let offered = page.split("name=\"exception\" value=").skip(1);
    let mut fields = Vec::from_iter(offered.map(|rest| ("exception", between(rest, "\"", "\""))));
    let shown = between(&page, "name=\"findings\" value=\"", "\"");
    fields.extend([("incident", id.as_str()), ("findings", shown), ("act", "suppress")]);
    admin.submit("incident", &fields);
    cluster.settle();

    for directory in directories {
        exclude(&cluster, 9, directory);
    }
    assert_eq!(count(), seen);
    exclude(&cluster, 10, "other");
    assert!(count() > seen);
}

#[test]
fn condition_that_cannot_match_is_refused_everywhere() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);

    for (field, value, reason) in [
        ("address", "999.1.1.1", "invalid address"),
        ("host", "10.0.0.1-10.0.0.9", "invalid address"),
        ("host", "ws*", "one exact name"),
        ("account", "ann,bob", "one exact name"),
        ("rule", "Nonexistent", "there is no rule"),
        ("rule", "indicators/none", "there is no rule"),
    ] {
        let option = format!("--{field}={value}");
        let error = try_run(cluster.dir(), &["exceptions", "add", &option, "--reason=r"]);
        assert!(error.unwrap_err().contains(reason), "{option}");

        let (key, json) =
            if field == "rule" { ("rules", json!([value])) } else { (field, json!(value)) };
        let body = json!({ key: json, "reason": "r" });
        let (status, problem) = cluster.request(1, "POST /api/v1/exceptions", &body);
        assert!(status == 422 && problem.to_string().contains(reason), "{option}: {problem}");

        let page = admin.get(&format!("/exceptions?host=&{key}={value}")).body;
        assert!(page.contains(reason) && !page.contains("/do/except\""), "{option}");
    }

    // An added rule exists, and a host has the name under which findings show it.
    let rule = output(cluster.dir(), &["search", "Image:*rundll32.exe", "--as-rule", "Own"]);
    std::fs::write(cluster.dir().join("own.yml"), rule).unwrap();
    cluster.run("rules add own.yml");
    cluster.run("exceptions add --rule own --account nobody --reason r");
    cluster.run("exceptions add --host ws002 --reason r");
    cluster.settle();
    cluster.post_log(0, &dump("WS002.corp.example", r"C:\Temp"));
    cluster.post_log(0, &dump("ws0021.corp.example", r"C:\Temp"));
    cluster.settle();
    let all = cluster.run("findings list").to_lowercase();
    assert!(all.contains("ws0021") && !all.contains("ws002.") && !all.contains("ws002 "), "{all}");
}

#[test]
fn rule_for_unparsed_records_is_refused_and_has_no_hits() {
    let cluster = Cluster::start();
    let dir = cluster.dir();
    let refused = try_run(dir, &["search", "product:unparsed", "--as-rule", "Broken"]);
    assert!(refused.unwrap_err().contains("would never fire"));

    // This is the rule that an earlier release saved.
    let rule = "title: Broken\nid: search-1\ndescription: Saved from the search product:unparsed\n\
        level: medium\nlogsource: {product: watchfire, category: any}\n\
        detection: {term1: {product: unparsed}, condition: term1}\n";
    std::fs::write(dir.join("broken.yml"), rule).unwrap();
    cluster.run("rules add broken.yml");
    let unparsed = json!({ "Channel": "Security", "EventID": 1, "EventTime": "never" });
    assert_eq!(cluster.request(0, "POST /api/v1/logs", &unparsed).0, 422);
    cluster.settle_all();

    assert_eq!(output(dir, &["search", "product:unparsed | count"]), "1\n");
    assert_eq!(cluster.json("rules backtest broken.yml --output json")["hits"], 0);
    let listed = cluster.get(1, "/api/v1/rules/search-1");
    assert!(listed["warning"].to_string().contains("would never fire"), "{listed}");
}
