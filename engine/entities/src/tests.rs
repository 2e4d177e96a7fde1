//! Tests the monitor on a small office whose days are all alike.

use crate::row::Row;
use crate::table::MAX_ENTITIES;
use crate::{Destination, Monitor, ReleasedWindows, Snapshot, explain};
use detection::processor::ModelAlert;
use domain::event::{AuthOutcome, Authentication, ConnState, Dns, Flow, Origin};
use domain::verdict::Absence;
use domain::{
    Body, Classification, Endpoint, Event, EventBatch, FindingClass, FindingId, Host, Label,
    SiteId, Timestamp,
};
use models::bundle::Bundle;
use std::net::Ipv4Addr;
use std::ops::Range;
use std::sync::Arc;

/// Hours since the epoch at the start of Monday, 5 January 2026.
const MONDAY: i64 = 490_992;

/// The time by the node's clock, two years later.
const NOW: Timestamp = Timestamp::from_micros((MONDAY + 17_520) * 3_600_000_000);

const HOST: &str = "10.0.0.7";

fn event(hour: i64, minute: i64, src: &str, (dst, port): (&str, u16), body: Body) -> Event {
    let time = Timestamp::from_micros(((MONDAY + hour) * 60 + minute) * 60_000_000);
    let mut event = Event::new(time, Origin::new("zeek", "conn"), body);
    event.src = Some(Endpoint { host: Host::parse(src), port: None });
    event.dst = Some(Endpoint { host: Host::parse(dst), port: Some(port) });
    event
}

fn flow(sent: u64) -> Body {
    Body::Flow(Flow { state: ConnState::SF, orig_bytes: Some(sent), ..Flow::default() })
}

fn logon(hour: i64, minute: i64, user: &str, ends: (&str, &str), outcome: AuthOutcome) -> Event {
    let auth = Authentication { outcome, attempts: 1, ..Authentication::default() };
    let body = Body::Authentication(Box::new(auth));
    Event { user: Some(user.into()), ..event(hour, minute, ends.0, (ends.1, 22), body) }
}

/// Returns an hour in which thirty hosts use a file server, and their users log on by day.
fn office(hour: i64) -> Vec<Event> {
    let desk = |n: i64| {
        let address = format!("10.0.0.{n}");
        let ends = (address.as_str(), "git1");
        let logon = logon(hour, 0, &format!("user{n}"), ends, AuthOutcome::Success);
        let logon = (8..17).contains(&hour.rem_euclid(24)).then_some(logon);
        [event(hour, 0, &address, ("10.0.1.1", 445), flow(9_000))].into_iter().chain(logon)
    };
    (1..=30).flat_map(desk).collect()
}

fn upload(hour: i64) -> Vec<Event> {
    let to = format!("203.0.113.{}", hour.rem_euclid(250));
    vec![event(hour, 5, HOST, (&to, 443), flow(300_000_000))]
}

fn batch(events: Vec<Event>) -> EventBatch {
    EventBatch { events, ..EventBatch::default() }
}

fn feed(monitor: &mut Monitor, events: Vec<Event>) -> Vec<ModelAlert> {
    monitor.process(&batch(events), NOW)
}

fn run(monitor: &mut Monitor, hours: Range<i64>) {
    hours.for_each(|hour| assert_eq!(feed(monitor, office(hour)), [], "hour {hour}"));
}

fn after(hours: Range<i64>) -> Monitor {
    let mut monitor = Monitor::default();
    run(&mut monitor, hours);
    monitor
}

fn restart(mut monitor: Monitor) -> Monitor {
    let mut restored = Monitor::default();
    monitor.take_changed().iter().for_each(|entry| restored.restore(entry).unwrap());
    restored
}

/// Returns one flow from each of many forged internal addresses.
fn flood(sources: u32) -> Vec<Event> {
    let forged = |n: u32| Ipv4Addr::from_bits((172 << 24 | 16 << 16) + n).to_string();
    (0..sources).map(|n| event(34, 1, &forged(n), ("10.0.1.1", 80), flow(0))).collect()
}

fn release(monitor: &mut Monitor, alert: ModelAlert) {
    let label = Label {
        finding: FindingId(1),
        class: alert.class,
        classification: Classification::FalsePositive,
        given: Timestamp::default(),
        examples: vec![alert.example],
    };
    monitor.set_released(Arc::new(ReleasedWindows::from_labels([&label])));
}

fn subjects(alerts: &[ModelAlert]) -> Vec<(String, FindingClass)> {
    let mut all: Vec<_> = alerts.iter().map(|it| (it.entity.to_string(), it.class)).collect();
    all.sort();
    all.dedup();
    all
}

#[test]
fn alert_is_explained_in_numbers_and_verifies() {
    let mut monitor = after(0..35);
    let visit = |n: i64| event(34, n, HOST, (&format!("10.0.2.{n}"), 8_080), flow(500));
    let alerts = feed(&mut monitor, (1..=59).map(visit).collect());
    assert_eq!(subjects(&alerts), [(HOST.into(), FindingClass::LateralMovement)]);
    let example = &alerts[0].example;
    let comparison = " new internal services in 1 h; previously at most 0; peers at most 0";
    assert!(example.summary.ends_with(comparison), "{}", example.summary);

    let candidate = &monitor.observe(&batch(upload(34)), 0..1, NOW)[0];
    let stored = Bundle::decode(&candidate.models.bundle.encode().unwrap()).unwrap();
    assert_eq!(stored.id(), example.verdict.bundle);
    let models = Snapshot::from_bundle(&stored).unwrap().unwrap().models;
    let mut row = Row::from_replay(&example.replay).unwrap();
    assert!(explain::verify(&models, &row, &example.verdict).is_exact());
    row.columns[6].value *= 2.0;
    assert!(!explain::verify(&models, &row, &example.verdict).is_exact());
}

#[test]
fn scoring_waits_for_a_working_day() {
    assert_eq!(feed(&mut after(0..20), upload(19)), []);
    assert_eq!(feed(&mut after(-48..12), upload(11)), []);
    assert_eq!(feed(&mut after(-48..26), upload(25)).len(), 1);
}

#[test]
fn two_voters_must_agree() {
    let (mut monitor, batch) = (after(0..35), batch(upload(34)));
    let candidate = &monitor.observe(&batch, 0..1, NOW)[0];
    let [_, pca, mixture] = candidate.models.models.scores(candidate.row());
    let down = Err(Absence::Down);
    assert_eq!(monitor.decide(&batch, candidate, [down, pca, down], Destination::Ordinary), None);
    assert_eq!(monitor.status().undecided, 1);
    assert!(
        monitor.decide(&batch, candidate, [down, pca, mixture], Destination::Ordinary).is_some()
    );
}

#[test]
fn repeated_attack_keeps_alerting_until_it_is_labelled_benign() {
    let mut monitor = after(0..35);
    let first = feed(&mut monitor, upload(34)).remove(0);
    run(&mut monitor, 35..59);
    assert_eq!(feed(&mut monitor, upload(58)).len(), 1);
    run(&mut monitor, 59..83);
    release(&mut monitor, first);
    assert_eq!(feed(&mut monitor, upload(82)), []);
}

#[test]
fn what_many_peers_begin_to_do_is_not_reported() {
    let mut monitor = after(0..35);
    let backup = |minute, n: i64| {
        event(34, minute, &format!("10.0.0.{n}"), ("198.51.100.1", 443), flow(300_000_000))
    };
    feed(&mut monitor, (1..=5).map(|n| backup(1, n)).collect());
    assert_eq!(feed(&mut monitor, (6..=30).map(|n| backup(11, n)).collect()), []);
}

#[test]
fn account_is_reported_for_a_night_on_new_hosts_but_not_for_one_logon() {
    let mut monitor = after(0..51);
    let visit = |n: i64, to: &str| logon(50, n, "user7", (HOST, to), AuthOutcome::Success);
    assert_eq!(feed(&mut monitor, vec![visit(0, "git1")]), []);
    let alerts = feed(&mut monitor, (1..20).map(|n| visit(n, &format!("db{n}"))).collect());
    assert!(subjects(&alerts).contains(&("user7".into(), FindingClass::InsiderMisuse)));
}

#[test]
fn guessing_from_outside_is_blamed_on_its_sources_and_not_on_the_victim() {
    for (sources, blamed) in [(1, "198.51.100.0"), (200, "many sources against 10.0.0.7")] {
        let guess = |n: i64| {
            let source = format!("198.51.100.{}", n % sources);
            logon(34, n / 10, "root", (&source, HOST), AuthOutcome::Failure)
        };
        let alerts = feed(&mut after(0..35), (0..400).map(guess).collect());
        assert_eq!(subjects(&alerts), [(blamed.into(), FindingClass::BruteForce)]);
    }
}

#[test]
fn restored_monitor_alerts_as_the_original_does() {
    let (mut original, mut restored) = (after(0..25), Monitor::default());
    let entries = original.take_changed();
    entries.iter().for_each(|entry| restored.restore(entry).unwrap());
    assert_eq!(original.take_changed(), []);
    let [original, restored] = [original, restored].map(|mut monitor| {
        run(&mut monitor, 25..29);
        feed(&mut monitor, upload(28))
    });
    assert_eq!((original.len(), &original), (1, &restored));

    for at in (0..entries[0].bytes.len()).step_by(testkit::stride()) {
        let (mut damaged, mut monitor) = (entries[0].clone(), Monitor::default());
        damaged.bytes[at] ^= 0xff;
        // Whatever is accepted must be safe to use.
        _ = monitor.restore(&damaged);
        feed(&mut monitor, office(25));
    }
}

#[test]
fn snapshot_gives_baselines_to_earlier_and_later_logs() {
    let empty = || Bundle::new(1, 0, "", Default::default()).unwrap();
    let train = || after(0..48).snapshot(SiteId::default()).unwrap().add_to(empty()).unwrap();
    assert_eq!(train().hash, train().hash);
    for hour in [-2_000, 2_000] {
        let mut monitor = Monitor::default();
        monitor.set_snapshot(Snapshot::from_bundle(&train()).unwrap());
        assert_eq!(feed(&mut monitor, upload(hour)).len(), 1, "hour {hour}");
    }
    assert!(after(0..12).snapshot(SiteId::default()).is_none());
}

#[test]
fn wrong_dates_and_a_flood_do_not_erase_baselines() {
    let mut monitor = after(0..35);
    feed(&mut monitor, [upload(9_000), upload(1)].concat());
    feed(&mut monitor, flood(100_000));
    let status = monitor.status();
    assert_eq!((status.skipped, status.entities), (2, MAX_ENTITIES));
    assert_eq!(feed(&mut monitor, upload(34)).len(), 1);

    let refused = monitor.status().dropped;
    let newcomer = || vec![event(38, 0, "10.9.0.1", ("10.0.1.1", 445), flow(9))];
    (0..9).for_each(|_| _ = feed(&mut monitor, newcomer()));
    assert!(monitor.status().dropped - refused < 9, "it replaces an idle address of the flood");
}

#[test]
fn wrong_first_date_after_a_restart_does_not_freeze_a_host() {
    let mut monitor = restart(after(0..35));
    feed(&mut monitor, vec![event(90_000, 0, HOST, ("10.0.1.1", 445), flow(9_000))]);
    run(&mut monitor, 35..72);
    assert_eq!(feed(&mut monitor, upload(71)).len(), 1);
}

#[test]
fn restarted_site_does_not_return_to_the_bundle() {
    let snapshot = after(0..30).snapshot(SiteId::default()).unwrap();
    let mut monitor = restart(after(0..35));
    monitor.set_snapshot(Some(snapshot.clone()));
    let candidate = &monitor.observe(&batch(upload(34)), 0..1, NOW)[0];
    assert!(!Arc::ptr_eq(&candidate.models.models, &snapshot.models));
}

#[test]
fn flood_does_not_displace_the_peers() {
    let mut monitor = after(0..35);
    let backup =
        |hour, n: i64| event(hour, 1, &format!("10.0.0.{n}"), ("10.0.1.1", 445), flow(9_000));
    feed(&mut monitor, (0..6_000).map(|n| backup(34, 1 + n % 6)).collect());
    feed(&mut monitor, flood(30_000));
    run(&mut monitor, 35..36);
    assert_eq!(feed(&mut monitor, (0..1_000).map(|_| backup(36, 20)).collect()), []);
}

#[test]
fn outbound_ssh_creates_no_profile_for_its_server() {
    let mut monitor = Monitor::default();
    feed(&mut monitor, vec![logon(0, 0, "git", (HOST, "198.51.100.1"), AuthOutcome::Unknown)]);
    assert_eq!(monitor.status().hosts, 0);
}

#[test]
fn reverse_lookups_are_no_tunnel_unless_they_carry_data() {
    let alerts = |name: fn(i64) -> String| {
        let query = |n| {
            let query = Some(name(n).into());
            let dns = Dns { query, rcode: Some("NOERROR".into()), ..Dns::default() };
            event(34, n / 10, HOST, ("10.0.1.2", 53), Body::Dns(Box::new(dns)))
        };
        let mut monitor = Monitor::default();
        run(&mut monitor, 0..35);
        subjects(&feed(&mut monitor, (0..500).map(query).collect()))
    };

    assert_eq!(alerts(|n| format!("{}.{}.51.198.in-addr.arpa", n % 250, n / 250)), []);
    assert_eq!(
        alerts(|n| format!("a{n}b7c9d1e3f5g7h9.100.51.198.in-addr.arpa")),
        [(HOST.into(), FindingClass::DnsTunnel)]
    );
}

#[test]
fn host_that_answers_netbios_is_no_resolver() {
    let query = |hour, n: i64, src, dst| {
        let query = Some(format!("a{n}b7c9d1e3f5g7h9.tunnel.test").into());
        let dns = Dns { query, rcode: Some("NOERROR".into()), ..Dns::default() };
        event(hour, n / 10, src, dst, Body::Dns(Box::new(dns)))
    };
    let mut monitor = Monitor::default();
    feed(&mut monitor, vec![query(0, 0, "10.0.0.8", (HOST, 137))]);
    run(&mut monitor, 0..35);
    let tunnel = (0..500).map(|n| query(34, n, HOST, ("10.0.1.2", 53))).collect();
    assert_eq!(subjects(&feed(&mut monitor, tunnel)), [(HOST.into(), FindingClass::DnsTunnel)]);
}

#[test]
fn label_releases_a_transfer_that_began_in_an_earlier_block() {
    // The sensor logs the transfer two hours after its start.
    let mut monitor = after(0..38);
    let first = feed(&mut monitor, upload(35)).remove(0);
    run(&mut monitor, 38..62);
    release(&mut monitor, first);
    assert_eq!(feed(&mut monitor, upload(59)), []);
}

#[test]
fn events_skipped_while_learning_are_counted_once_there_are_models() {
    let mut monitor = after(0..20);
    feed(&mut monitor, upload(1));
    assert_eq!(monitor.status().skipped, 0);
    run(&mut monitor, 20..30);
    assert_eq!(monitor.status().skipped, 1);
}

#[test]
fn busiest_profile_fits_in_four_kilobytes() {
    let mut monitor = Monitor::default();
    for hour in 0..240 {
        let contacts = (0..20).flat_map(|n| {
            let query = Some(format!("host{n}.domain{hour}-{}.test", n % 4).into());
            let dns = Body::Dns(Box::new(Dns { query, ..Dns::default() }));
            let to = format!("203.0.{hour}.{n}");
            [dns, flow(1)].map(|body| event(hour, n, HOST, (&to, 443), body))
        });
        feed(&mut monitor, contacts.collect());
    }
    let largest = monitor.take_changed().iter().map(|entry| entry.bytes.len()).max().unwrap();
    // In memory, pointers, padding and the index add about 280 bytes to these fields.
    assert!((3_500..3_800).contains(&largest), "{largest}");
}

#[test]
fn unanswered_addresses_give_way_to_real_hosts() {
    let mut monitor = Monitor::default();
    for hour in 0..35 {
        if hour < 14 {
            let unanswered = |n: u32| {
                let forged = Ipv4Addr::from_bits((172 << 24 | 16 << 16) + n).to_string();
                let flow = Flow { state: ConnState::S0, ..Flow::default() };
                event(hour, 0, &forged, ("10.0.1.1", 80), Body::Flow(flow))
            };
            feed(&mut monitor, (0..MAX_ENTITIES as u32).map(unanswered).collect());
        }
        run(&mut monitor, hour..hour + 1);
    }

    assert_eq!(feed(&mut monitor, upload(34)).len(), 1);
}

/// Returns hours in which `HOST` calls one outside server every minute.
fn calls(hours: Range<i64>, port: u16) -> impl Iterator<Item = Vec<Event>> {
    hours.map(move |hour| {
        let call = |minute| event(hour, minute, HOST, ("203.0.113.9", port), flow(90));
        office(hour).into_iter().chain((0..60).map(call)).collect()
    })
}

#[test]
fn regular_calls_are_command_and_control_only_if_the_destination_agrees() {
    let classes = |port, destination| {
        let mut monitor = after(0..35);
        let mut classes = Vec::new();
        for batch in calls(35..40, port).map(batch) {
            for candidate in monitor.observe(&batch, 0..batch.events.len() as u32, NOW) {
                let scores = candidate.models.models.scores(candidate.row());
                let alert = monitor.decide(&batch, &candidate, scores, destination);
                classes.extend(alert.map(|alert| alert.class));
            }
        }
        classes
    };
    let attack = FindingClass::CommandAndControl;

    assert!(classes(443, Destination::Suspicious).contains(&attack));
    let ordinary = classes(443, Destination::Ordinary);
    assert!(!ordinary.is_empty() && !ordinary.contains(&attack), "{ordinary:?}");
    for dns_or_time in [53, 123] {
        assert!(!classes(dns_or_time, Destination::Suspicious).contains(&attack));
    }
}

#[test]
fn upload_of_a_host_without_peers_is_low_until_it_has_a_week_of_history() {
    let severity = |hours: i64| {
        let mut monitor = Monitor::default();
        for hour in 0..hours {
            feed(&mut monitor, vec![event(hour, 0, HOST, ("10.0.1.1", 445), flow(9_000))]);
        }
        feed(&mut monitor, upload(hours - 1))[0].example.verdict.severity
    };
    assert_eq!(severity(3 * 24), domain::Severity::Low);
    assert!(severity(9 * 24) >= domain::Severity::Medium);
}
