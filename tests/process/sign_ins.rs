//! Tests that overlapping downloads and a company's proxy raise no false incidents.

use crate::support::command::json;
use crate::support::scenarios::sign_ins::{HOME, Place, sign_in, typos};
use serde_json::{Value, json};

const DAY: i64 = 86_400;
const PROXY: Place = Place { address: "192.0.2.80", latitude: 59.3, longitude: 18.1 };
const OVERSEAS: Place = Place { address: "203.0.113.9", latitude: 1.3, longitude: 103.8 };

fn detect(files: &[Vec<Value>]) -> Value {
    let temp = tempfile::tempdir().unwrap();
    for (number, records) in files.iter().enumerate() {
        let page = json!({ "value": records });
        std::fs::write(temp.path().join(format!("{number}.json")), page.to_string()).unwrap();
    }
    json(temp.path(), &["detect", ".", "--no-state", "--output=json"])
}

fn reports_travel(records: Vec<Value>) -> bool {
    detect(&[records])["incidents"].to_string().contains("Impossible travel")
}

/// Returns the sign-ins of other accounts in the first minutes of a day.
fn colleagues(day: i64, count: i64, place: Place) -> Vec<Value> {
    (0..count).map(|n| sign_in(day * DAY + n, &format!("{}-{n}", place.address), place)).collect()
}

/// Returns days on which ann alternates between home and a proxy that `count` colleagues use.
fn working_days(days: i64, count: i64) -> Vec<Value> {
    let mut records = Vec::new();
    for day in 0..days {
        records.extend(colleagues(day, count, PROXY));
        for (secs, place) in [(600, PROXY), (1_200, HOME), (1_800, PROXY)] {
            records.push(sign_in(day * DAY + secs, "ann", place));
        }
    }
    records
}

#[test]
fn records_that_two_files_share_count_once() {
    let report = detect(&[typos(), [typos(), vec![sign_in(70, "ann", HOME)]].concat()]);

    assert_eq!(report["incidents"], json!([]));
    assert!(report["sources"].to_string().contains("with the ID of an earlier one"), "{report}");
}

#[test]
fn switch_to_a_proxy_that_many_share_is_no_travel() {
    assert!(!reports_travel(working_days(4, 15)));
    assert!(reports_travel(working_days(1, 3)));
}

#[test]
fn shared_address_does_not_explain_an_unfamiliar_place() {
    for other_victims in [0, 15] {
        let mut records = working_days(3, 15);
        records.extend(colleagues(2, other_victims, OVERSEAS));
        records.push(sign_in(2 * DAY + 2_400, "ann", OVERSEAS));
        records.sort_by_key(|record| record["createdDateTime"].to_string());

        assert!(reports_travel(records), "{other_victims}");
    }
}
