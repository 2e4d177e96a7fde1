//! Tests that exceptions suppress and count findings, and that indicator lists produce findings.

use crate::conn::{Conn, SCAN_EVERY};
use detect::{Request, run};
use detection::exceptions::proposed;
use detection::rules::RuleSet;
use host::{Place, walk};
use indicators::{Builder, Indicator};
use report::RunReport;
use std::path::Path;
use std::sync::Arc;
use store::Store;
use threat::Severity;
use threat::exception::Exception;
use tokio::runtime::Runtime;
use tokio::sync::watch;

fn request(folder: &Path, log: &str, rules: RuleSet) -> Request {
    std::fs::write(folder.join("conn.log"), log).unwrap();
    let places = walk(&[folder.join("conn.log")]).inputs;
    let places: Vec<(Place, Option<u64>)> = places.into_iter().map(|i| (i.place, i.size)).collect();
    let budget = "10/million".parse().unwrap();
    Request {
        state: Some(folder.join("state.redb")),
        ..Request::new(places, Arc::new(rules), budget)
    }
}

/// Runs detection in its own runtime, so that all actors have released the store on return.
fn judged(request: Request) -> RunReport {
    let (_stop, stopped) = watch::channel(false);
    Runtime::new().unwrap().block_on(run(request, stopped, |_| {})).unwrap()
}

#[test]
fn an_exception_hides_its_finding_counts_it_and_teaches_nothing() {
    let (without, with) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let log = Conn::log(7, 0.2, true, SCAN_EVERY + 200);
    let detect = |folder: &Path| judged(request(folder, &log, RuleSet::load(true, &[]).0));
    let before = detect(without.path());
    let found = before.ranked().into_iter().next().expect("the scan").clone();
    let hides = Exception {
        reason: "our scanner".into(),
        until: found.last_seen.plus_secs(1.0),
        ..proposed(&found)
    };
    let state = with.path().join("state.redb");
    Store::open(&state).unwrap().put_exception(&hides).unwrap();

    let after = detect(with.path());
    assert!(after.threats.iter().all(|threat| threat.id != found.id), "{:?}", after.threats);
    let hidden = after.hidden.verdicts;
    assert!(hidden >= found.count, "{hidden} of {}", found.count);
    assert_eq!(after.verdicts.threats + after.hidden.verdicts, before.verdicts.threats);
    assert_eq!(after.verdicts.total, before.verdicts.total);
    // The models are unchanged: suppressed events are not learned as benign.
    assert_eq!(after.bundle, before.bundle);
    let page = report::page(&after);
    assert!(page.contains("Hidden by exceptions") && page.contains("our scanner"));
    assert!(report::terminal::json(&after)["hidden"]["verdicts"] == hidden);

    let again = detect(with.path()).hidden.verdicts;
    let sums = Store::open(&state).unwrap().view().unwrap().hidden().unwrap();
    assert_eq!(sums[&hides.id()].verdicts, hidden + again);
}

#[test]
fn a_listed_address_that_answers_is_found_with_its_list() {
    let folder = tempfile::tempdir().unwrap();
    let line = |ts: u32, dst: &str, state: &str| {
        format!(
            "{{\"_path\":\"conn\",\"ts\":{ts}.5,\"uid\":\"C{ts}\",\"id.orig_h\":\"10.0.0.9\",\
             \"id.orig_p\":40000,\"id.resp_h\":\"{dst}\",\"id.resp_p\":443,\"proto\":\"tcp\",\
             \"conn_state\":\"{state}\"}}\n"
        )
    };
    let log = line(1_767_600_000, "203.0.113.9", "SF") + &line(1_767_600_060, "198.51.100.7", "SF");
    let mut builder = Builder::default();
    builder.list("feed");
    let list = b"203.0.113.9 somebody's controller";
    indicators::read(list, &mut |indicator: Indicator| builder.add(indicator)).unwrap();
    let rules = RuleSet::load(true, &[]).0.with_indicators(Arc::new(builder.build()));
    let report = judged(request(folder.path(), &log, rules));
    let [found] = report.threats.as_slice() else { panic!("{:?}", report.threats) };
    assert_eq!((found.severity, found.count), (Severity::High, 1));
    let hit = &report.examples[&found.id][0].verdict.rules[0];
    assert_eq!(hit.title, "Connection to listed host 203.0.113.9 (feed)");
    assert!(hit.fields.iter().any(|(_, value)| value == "somebody's controller"));
}
