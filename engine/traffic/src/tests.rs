//! End-to-end tests of the generator: determinism, ordering, labels, invariants and realism.

use super::calendar::hour_of_day;
use super::conn::tests::check_invariants;
use super::record::{Conn, ConnId};
use super::world::is_local;
use super::writers::{Format, Labelling, Writer, labels};
use super::*;
use domain::entity::{Entity, Host};
use domain::event::{ConnState, Protocol};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

const EVERY_KIND: [&str; 14] = [
    "scan",
    "scan:horizontal",
    "scan:slow",
    "brute-force",
    "brute-force:distributed,success",
    "beacon",
    "dns-tunnel",
    "dns-tunnel:mixed",
    "exfiltration",
    "exfiltration:slow",
    "lateral-movement",
    "insider",
    "intrusion",
    "web-shell",
];

fn scenario(seed: u64, hours: f64, campaigns: &[&str]) -> Scenario {
    let campaigns = campaigns.iter().map(|c| c.parse().unwrap()).collect();
    Scenario { seed, duration: hours * 3_600.0, campaigns, ..Scenario::default() }
}

fn run(scenario: &Scenario) -> (Vec<TrafficRecord>, Vec<Label>) {
    let mut traffic = Traffic::new(scenario).unwrap();
    let records: Vec<TrafficRecord> = traffic.by_ref().collect();
    (records, traffic.labels().to_vec())
}

fn conns(records: &[TrafficRecord]) -> impl Iterator<Item = (&TrafficRecord, &Conn)> {
    records.iter().filter_map(|r| match &r.body {
        RecordBody::Conn(c) => Some((r, c)),
        _ => None,
    })
}

/// Returns the name and bytes of every output file in every format.
fn bytes(scenario: &Scenario) -> Vec<(String, Vec<u8>)> {
    let mut traffic = Traffic::new(scenario).unwrap();
    let mut streams: Vec<(String, Box<dyn Writer>, Vec<u8>)> = Format::ALL
        .into_iter()
        .flat_map(|(_, f)| f.streams(Labelling::Labelled))
        .map(|(name, writer)| (name, writer, Vec::new()))
        .collect();
    for (_, writer, out) in &mut streams {
        writer.begin(out, scenario.start).unwrap();
    }
    while let Some(record) = traffic.next() {
        for (_, writer, out) in &mut streams {
            writer.write(out, &record, traffic.labels()).unwrap();
        }
    }
    for (_, writer, out) in &mut streams {
        writer.end(out, scenario.end()).unwrap();
    }
    let mut table = Vec::new();
    labels::write(&mut table, traffic.labels()).unwrap();
    let logs = streams.into_iter().map(|(name, _, out)| (name, out));
    logs.chain([("labels.csv".to_owned(), table)]).collect()
}

#[test]
fn output_is_deterministic_per_seed() {
    let one = scenario(11, 0.3, &EVERY_KIND);
    assert_eq!(bytes(&one), bytes(&one));
    assert_ne!(bytes(&one), bytes(&scenario(12, 0.3, &EVERY_KIND)));
}

#[test]
fn all_formats_are_well_formed() {
    for (name, log) in bytes(&scenario(13, 0.5, &EVERY_KIND)) {
        if name.ends_with(".evtx") {
            let (header, chunks) = log.split_at(4_096);
            assert!(header.starts_with(b"ElfFile\0"));
            assert!(chunks.chunks(65_536).all(|chunk| chunk.starts_with(b"ElfChnk\0")));
            continue;
        }

        let text = String::from_utf8(log).unwrap();
        let mut lines = text.lines();
        if name.ends_with(".json") {
            assert!(lines.all(|l| serde_json::from_str::<serde_json::Value>(l).is_ok()), "{name}");
        } else if text.starts_with("#separator") {
            let columns = |l: &str| l.split('\t').count();
            let fields = text.lines().find(|l| l.starts_with("#fields")).map(columns).unwrap();
            let wrong = text.lines().find(|l| !l.starts_with('#') && columns(l) + 1 != fields);
            assert_eq!(wrong, None, "{name}");
            assert!(text.lines().last().unwrap().starts_with("#close\t"));
        } else if name == "flows.csv" {
            // Commas inside quotes are not separators.
            let columns = |l: &str| {
                l.split('"').step_by(2).map(|part| part.matches(',').count()).sum::<usize>()
            };
            let header = columns(lines.next().unwrap());
            assert!(lines.all(|l| columns(l) == header), "{name}");
        } else if name.starts_with("auth") {
            assert!(text.lines().count() > 50, "{name}");
        }
    }
}

#[test]
fn default_hour_yields_about_20k_ordered_records() {
    let (records, labels) = run(&scenario(1, 1.0, &[]));
    assert!((15_000..26_000).contains(&records.len()), "{}", records.len());
    assert!(records.is_sorted_by_key(|r| r.time));
    assert!(labels.is_empty() && records.iter().all(|r| r.campaign.is_none()));
    let span = Scenario::default();
    assert!(records.iter().all(|r| r.time >= span.start && r.time < span.end()));
}

#[test]
fn campaigns_leave_benign_records_unchanged() {
    let (benign, _) = run(&scenario(4, 0.5, &[]));
    let (all, _) = run(&scenario(4, 0.5, &EVERY_KIND));
    let rest: Vec<_> = all.into_iter().filter(|r| r.campaign.is_none()).collect();
    assert_eq!(benign.len(), rest.len());
    assert_eq!(benign, rest);
}

#[test]
fn labels_match_records() {
    let (records, labels) = run(&scenario(5, 2.0, &EVERY_KIND));
    assert_eq!(labels.len(), EVERY_KIND.len());
    for (index, label) in labels.iter().enumerate() {
        let own: Vec<_> =
            records.iter().filter(|r| r.campaign == Some(CampaignId(index as u16))).collect();
        assert_eq!(label.records, own.len() as u64, "{}", label.id);
        assert!(own.len() >= 8, "{}: {}", label.id, own.len());
        assert_eq!(label.first, own.first().map(|r| r.time));
        assert_eq!(label.last, own.last().map(|r| r.time));
        assert!(!label.actors.is_empty() && !label.targets.is_empty(), "{}", label.id);
        // Every connection originates from a labelled actor, except for queries that the resolver
        // forwards.
        for record in own {
            let is_forwarded = |id: &&ConnId| id.resp_port == 53 && !is_local(id.resp);
            if let Some(id) = record.body.conn_id().filter(|id| !is_forwarded(id)) {
                assert!(label.actors.contains(&Entity::Host(Host::Ip(id.orig))), "{}", label.id);
            }
        }
    }
}

#[test]
fn campaigns_show_expected_patterns() {
    let (records, labels) = run(&scenario(6, 3.0, &EVERY_KIND));
    let campaign_conns = |index: usize| {
        conns(&records)
            .filter(move |(r, _)| r.campaign == Some(CampaignId(index as u16)))
            .collect::<Vec<_>>()
    };
    let targets = |c: &[(&TrafficRecord, &Conn)], port: bool| {
        let key = |c: &Conn| (!port).then_some(c.id.resp).ok_or(c.id.resp_port);
        c.iter().map(|(_, c)| key(c)).collect::<BTreeSet<_>>().len()
    };
    assert!(targets(&campaign_conns(0), true) > 900 && targets(&campaign_conns(0), false) == 1);
    assert!(targets(&campaign_conns(1), true) == 1 && targets(&campaign_conns(1), false) > 400);
    assert!(targets(&campaign_conns(2), false) > 40 && campaign_conns(2).len() < 600);
    let failed = campaign_conns(0).iter().filter(|(_, c)| c.state.is_failed()).count();
    assert!(failed * 10 > campaign_conns(0).len() * 9);
    assert_eq!(labels[4].actors.len(), 24);
    // Only the campaign that is meant to succeed logs in, and only once.
    let accepted = |index: u16| {
        let own = records.iter().filter(move |r| r.campaign == Some(CampaignId(index)));
        own.filter(|r| {
            use record::AuthEvent::Accepted;
            matches!(&r.body, RecordBody::Auth(a) if matches!(a.event, Accepted { .. }))
        })
        .count()
    };
    assert_eq!((accepted(3), accepted(4)), (0, 1));
    let calls: Vec<_> = campaign_conns(5)
        .iter()
        .filter(|(_, c)| c.service == Some("ssl"))
        .map(|(r, _)| r.time)
        .collect();
    let gaps: Vec<f64> = calls.windows(2).map(|w| w[1].since(w[0])).collect();
    let regular = gaps.iter().filter(|g| (53.9..66.1).contains(*g)).count();
    assert!(regular * 10 > gaps.len() * 6 && regular > 60, "{regular} of {}", gaps.len());
    let up: u64 = campaign_conns(8).iter().filter_map(|(_, c)| c.orig_bytes).sum();
    assert!(up > 200_000_000, "{up}");
    let peers: BTreeSet<_> = campaign_conns(10).iter().map(|(_, c)| c.id.resp).collect();
    assert!(peers.len() >= 15 && peers.iter().all(|&p| is_local(p)));
    let queries: BTreeSet<_> = records
        .iter()
        .filter(|r| r.campaign == Some(CampaignId(6)))
        .filter_map(|r| match &r.body {
            RecordBody::Dns(d) => Some(d.query.clone()),
            _ => None,
        })
        .collect();
    assert!(queries.len() > 300 && queries.iter().all(|q| q.len() > 25 && q.len() < 254));
}

#[test]
fn insider_acts_at_night() {
    let mut s = scenario(3, 24.0, &["insider"]);
    s.rate = 1.0;
    let (records, labels) = run(&s);
    let hour = hour_of_day(labels[0].first.unwrap());
    assert!(!(5.6..21.4).contains(&hour), "{hour}");
    let actor = labels[0].actors[0].to_string();
    assert!(
        records
            .iter()
            .any(|r| r.campaign.is_some()
                && matches!(&r.body, RecordBody::Auth(a) if a.user == actor))
    );
}

#[test]
fn records_of_a_connection_share_its_id() {
    let (records, _) = run(&scenario(8, 0.5, &EVERY_KIND));
    let mut ids: BTreeMap<record::Uid, ConnId> = BTreeMap::new();
    for (_, conn) in conns(&records) {
        assert_eq!(ids.insert(conn.id.uid, conn.id), None, "duplicate connection ID");
    }
    for record in &records {
        if let (Some(id), false) =
            (record.body.conn_id(), matches!(record.body, RecordBody::Conn(_)))
        {
            assert_eq!(ids.get(&id.uid), Some(id));
        }
    }
}

#[test]
fn users_are_diurnal_and_machines_periodic() {
    let mut s = Scenario { changes: false, ..scenario(2, 48.0, &[]) };
    s.start = s.start.plus_secs(-9.0 * 3_600.0);
    let (records, _) = run(&s);
    let mut hours = [0u32; 24];
    for (r, c) in conns(&records) {
        hours[hour_of_day(r.time) as usize] += u32::from(c.service == Some("ssl"));
    }
    let (night, noon) = (hours[2] + hours[3], hours[10] + hours[11]);
    assert!(noon > 2 * night && night > 0, "{hours:?}");
    // Each machine polls NTP at a fixed interval, within its jitter.
    let mut polls: BTreeMap<_, Vec<Timestamp>> = BTreeMap::new();
    for (r, c) in conns(&records).filter(|(_, c)| c.service == Some("ntp")) {
        polls.entry(c.id.orig).or_default().push(r.time);
    }
    assert_eq!(polls.len(), s.hosts);
    for times in polls.values() {
        let gaps: Vec<f64> = times.windows(2).map(|w| w[1].since(w[0])).collect();
        assert!(gaps.iter().all(|g| (g - gaps[0]).abs() < 4.1), "{gaps:?}");
    }
}

#[test]
fn sizes_are_heavy_tailed_and_states_varied() {
    let (records, _) = run(&scenario(9, 3.0, &[]));
    let mut down: Vec<u64> = conns(&records)
        .filter(|(_, c)| c.id.protocol == Protocol::Tcp)
        .filter_map(|(_, c)| c.resp_bytes)
        .collect();
    down.sort_unstable();
    let (median, p99) = (down[down.len() / 2], down[down.len() * 99 / 100]);
    assert!(p99 > 50 * median, "{median} {p99}");
    let top: u64 = down[down.len() * 99 / 100..].iter().sum();
    assert!(
        top * 3 > down.iter().sum::<u64>(),
        "the largest 1% of flows carry over a third of the bytes"
    );
    let states: BTreeSet<ConnState> = conns(&records).map(|(_, c)| c.state).collect();
    assert!(states.len() >= 7, "{states:?}");
    let services: BTreeSet<_> = conns(&records).filter_map(|(_, c)| c.service).collect();
    assert!(services.len() >= 12, "{services:?}");
    let names = records.iter().filter(
        |r| matches!(&r.body, RecordBody::Dns(d) if d.rcode == Some(record::RCode::NxDomain)),
    );
    assert!(names.count() > 20);
}

#[test]
fn flow_rate_matches_scenario() {
    let requested = [(1.8, 60, 40), (3.6, 60, 40), (20.0, 60, 40), (60.0, 1_000, 700)];
    let got = requested.map(|(rate, hosts, users)| {
        // Avoid the morning peak and the lunch break.
        let start = Scenario::default().start.plus_secs(3_600.0);
        let s = Scenario { rate, hosts, users, start, seed: 21, ..Scenario::default() };
        conns(&run(&s).0).count() as f64 / s.duration
    });
    let near =
        |((rate, ..), flows): (&(f64, usize, usize), &f64)| (flows / rate - 1.0).abs() < 0.25;
    assert!(requested.iter().zip(&got).all(near), "requested {requested:?}, got {got:?}");
}

#[test]
fn pending_queue_stays_small() {
    let mut traffic = Traffic::new(&scenario(1, 6.0, &EVERY_KIND)).unwrap();
    let count = traffic.by_ref().count();
    let waiting = traffic.net.pending.capacity();
    assert!(waiting * 20 < count, "{waiting} of {count}");
}

#[test]
fn scanner_is_optional_and_unlabelled() {
    let refused = |s: &Scenario| {
        let (records, _) = run(s);
        assert!(records.iter().all(|r| r.campaign.is_none()));
        conns(&records).filter(|(_, c)| c.state == ConnState::REJ).count()
    };
    let quiet = scenario(1, 0.5, &[]);
    assert!(refused(&quiet) < 20);
    assert!(refused(&Scenario { scanner: true, ..quiet }) > 300);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]
    #[test]
    fn any_scenario_satisfies_invariants(
        seed: u64, hosts in MIN_HOSTS..300, users in 1usize..200, rate in 0.1f64..30.0,
        at in 0i64..1_000_000, kinds in proptest::sample::subsequence(&EVERY_KIND[..], 0..4),
    ) {
        let mut s = scenario(seed, 0.2, &kinds);
        (s.hosts, s.users, s.rate) = (hosts, users, rate);
        s.start = s.start.plus_secs(at as f64);
        let (records, labels) = run(&s);
        prop_assert!(records.is_sorted_by_key(|r| r.time));
        for (_, conn) in conns(&records) {
            check_invariants(conn);
        }
        let labelled = records.iter().filter(|r| r.campaign.is_some()).count() as u64;
        prop_assert_eq!(labelled, labels.iter().map(|l| l.records).sum::<u64>());
    }
}

#[test]
fn network_changes_only_after_the_first_day() {
    let small = Scenario { hosts: 30, users: 4, rate: 0.1, ..scenario(3, 46.0, &[]) };
    let flows = |changes| {
        let records = Traffic::new(&Scenario { changes, ..small.clone() }).unwrap();
        let flow = |it: TrafficRecord| Some((it.time, *it.body.conn_id()?));
        records.filter_map(flow).collect::<Vec<_>>()
    };
    let (fixed, changing) = (flows(false), flows(true));
    let first_day = fixed.partition_point(|(time, _)| time.since(small.start) < 86_400.0);
    assert_eq!(fixed[..first_day], changing[..first_day]);

    let original: BTreeMap<_, _> = fixed.iter().map(|(_, id)| (id.uid, id.orig)).collect();
    let any = |test: &dyn Fn(&record::ConnId) -> bool| changing.iter().any(|(_, id)| test(id));
    assert!(any(&|id| original.get(&id.uid).is_some_and(|orig| *orig != id.orig)), "a new lease");
    assert!(any(&|id| id.orig.to_string() == "10.20.200.11"), "a new host");
    assert!(any(&|id| !original.contains_key(&id.uid) && id.resp_port / 1_000 == 7), "a rollout");
}
