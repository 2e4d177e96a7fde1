//! Tests that injected changes are reported, and that ordinary streams and single-host bursts are
//! not.

use super::*;
use domain::entropy::Rng;
use domain::event::{Body, ConnState, Dns, Endpoint, Flow, Origin, Protocol};
use domain::{Event, Host, Text};

/// Generates flows from `hosts` office machines. Failed flows have no duration or byte counts.
struct Office {
    rng: Rng,
    now: Timestamp,
    hosts: usize,
}

impl Office {
    fn new(seed: u64, hosts: usize) -> Self {
        Self { rng: Rng::new(seed), now: Timestamp::from_micros(1_767_600_000_000_000), hosts }
    }

    fn flow(&mut self) -> Event {
        self.now = self.now.plus_secs(self.rng.exponential(0.5));
        let from = self.rng.below(self.hosts) as u32;
        let fails = self.rng.chance(0.2);
        let udp = self.rng.chance(0.3);
        let amount = |rng: &mut Rng, mean: f64| (!fails).then(|| (mean + 1.5 * rng.normal()).exp());
        let flow = Flow {
            protocol: if udp { Protocol::Udp } else { Protocol::Tcp },
            state: if fails { ConnState::S0 } else { ConnState::SF },
            service: self.rng.chance(0.7).then(|| Text::from("ssl")),
            duration: amount(&mut self.rng, -1.0),
            orig_bytes: amount(&mut self.rng, 6.0).map(|v| v as u64),
            resp_bytes: amount(&mut self.rng, 8.0).map(|v| v as u64),
            ..Flow::default()
        };
        event(self.now, from, self.rng.below(60_000) as u16, flow)
    }
}

fn event(time: Timestamp, from: u32, port: u16, flow: Flow) -> Event {
    let host = |n: u32| Host::Ip(std::net::Ipv4Addr::from_bits(0x0a00_0000 + n).into());
    let mut e = Event::new(time, Origin::new("zeek", "conn"), Body::Flow(flow));
    e.src = Some(Endpoint { host: host(from), port: Some(port) });
    e.dst = Some(Endpoint { host: host(70_000), port: Some(443) });
    e.uid = Some(Text::from(format!("C{}", time.micros())));
    e.extra = vec![(Text::from("tunnel"), domain::event::Value::Bool(false))];
    e
}

fn feed(quality: &mut QualityMonitor, events: Vec<Event>) {
    let read = events.len() as u64;
    let mut counts = quality.counts.unwrap_or_default();
    counts.add(&IntakeCounts { read, events: read, ..IntakeCounts::default() });
    quality.observe(&EventBatch { events, counts, ..EventBatch::default() });
}

/// Returns the issues after `good` clean flows and `bad` flows passed through `corrupt`.
fn run_stream(
    seed: u64,
    (good, bad): (usize, usize),
    mut corrupt: impl FnMut(&mut Rng, &mut Event),
) -> Vec<QualityIssue> {
    let (mut office, mut quality) = (Office::new(seed, 40), QualityMonitor::default());
    let mut rng = Rng::fork(seed, "corrupt");
    for i in 0..good + bad {
        let mut e = office.flow();
        if i >= good {
            corrupt(&mut rng, &mut e);
        }
        feed(&mut quality, vec![e]);
    }
    quality.issues()
}

fn flow(e: &mut Event) -> &mut Flow {
    match &mut e.body {
        Body::Flow(f) => f,
        _ => panic!("a flow"),
    }
}

/// Asserts that there is exactly one issue, about `field`, and returns its change.
#[track_caller]
fn single_change(issues: &[QualityIssue], field: &str) -> QualityChange {
    assert_eq!(issues.len(), 1, "{issues:?}");
    assert_eq!(issues[0].field.as_deref(), Some(field));
    issues[0].change
}

const STREAM_LENGTHS: (usize, usize) = (10_000, 10_000);

#[test]
fn vanished_field_is_reported() {
    let reported = run_stream(1, STREAM_LENGTHS, |_, e| flow(e).orig_bytes = None);
    assert!(matches!(single_change(&reported, "orig_bytes"), QualityChange::Missing { before }
            if before < 0.01));
    assert!(reported[0].cases == reported[0].looked_at && reported[0].until.is_none());
    let reported = run_stream(2, STREAM_LENGTHS, |r, e| {
        if r.chance(0.1) {
            flow(e).duration = None;
        }
    });
    assert!(matches!(single_change(&reported, "duration"), QualityChange::Missing { .. }));
    let share = reported[0].cases as f64 / reported[0].looked_at as f64;
    assert!((0.07..0.14).contains(&share), "{share}");
    let reported = run_stream(3, STREAM_LENGTHS, |_, e| flow(e).service = None);
    assert!(matches!(single_change(&reported, "service"), QualityChange::Vanished { .. }));
    // Without its protocol, a record is of an unseen kind.
    let reported = run_stream(5, STREAM_LENGTHS, |_, e| flow(e).protocol = Protocol::Other);
    assert!(matches!(single_change(&reported, "proto"), QualityChange::Missing { .. }));
    let reported = run_stream(4, STREAM_LENGTHS, |_, e| e.extra.clear());
    assert!(matches!(single_change(&reported, "tunnel"), QualityChange::Missing { .. }));
}

#[test]
fn out_of_range_values_are_reported() {
    let reported = run_stream(1, STREAM_LENGTHS, |_, e| {
        let f = flow(e);
        f.duration = f.duration.map(|d| d * 1e6);
    });
    assert!(reported.iter().all(|n| n.field.as_deref() == Some("duration")), "{reported:?}");
    let far = |issue: &QualityIssue| {
        matches!(
            issue.change,
            QualityChange::Outside { now_high: Some(high), .. } if high > 1e4
        )
    };
    assert!(reported.iter().any(far), "{reported:?}");
    // Seconds converted to hours stay within the baseline extremes.
    let reported = run_stream(2, STREAM_LENGTHS, |_, e| {
        let f = flow(e);
        f.duration = f.duration.map(|d| d / 3_600.0);
    });
    assert!(matches!(single_change(&reported, "duration"), QualityChange::Shifted { .. }));
    let reported = run_stream(3, STREAM_LENGTHS, |r, e| {
        if r.chance(0.2) {
            flow(e).duration = Some(f64::NAN);
        }
    });
    assert!(matches!(
        single_change(&reported, "duration"),
        QualityChange::Outside { now_high: None, .. }
    ));
}

#[test]
fn cardinality_changes_are_reported() {
    let reported = run_stream(1, STREAM_LENGTHS, |_, e| flow(e).protocol = Protocol::Tcp);
    assert!(matches!(single_change(&reported, "proto"), QualityChange::Constant { before: 2 }));
    let reported = run_stream(2, STREAM_LENGTHS, |_, e| {
        let f = flow(e);
        f.resp_bytes = f.resp_bytes.map(|_| 3_000);
    });
    assert!(matches!(single_change(&reported, "resp_bytes"), QualityChange::Constant { .. }));
    let reported = run_stream(3, STREAM_LENGTHS, |r, e| {
        flow(e).service = Some(Text::from(format!("s{}", r.below(1_000))));
    });
    let QualityChange::Varied { before: 1, new } = single_change(&reported, "service") else {
        panic!("{reported:?}")
    };
    assert!((500..1_500).contains(&new), "{new}");
    // A vocabulary of the same size with different spellings.
    let reported = run_stream(4, STREAM_LENGTHS, |_, e| {
        let f = flow(e);
        f.service = f.service.take().map(|_| Text::from("tls"));
    });
    assert!(matches!(single_change(&reported, "service"), QualityChange::Replaced { before: 1 }));
}

#[test]
fn event_time_anomalies_are_reported() {
    let stop = |offset: fn(i64) -> f64| {
        let (mut office, mut quality) = (Office::new(1, 40), QualityMonitor::default());
        for i in 0..20_000 {
            let mut e = office.flow();
            e.time = e.time.plus_secs(if i < 10_000 { 0.0 } else { offset(i - 10_000) });
            feed(&mut quality, vec![e]);
        }
        quality.issues()
    };
    let reported = stop(|_| 7_800.0);
    let [QualityIssue { change: QualityChange::Gap { seconds, usual }, class: None, .. }] =
        &reported[..]
    else {
        panic!("{reported:?}")
    };
    assert!((seconds - 7_800.0).abs() < 10.0 && *usual < 10.0);
    let reported = stop(|_| -86_400.0);
    assert!(
        matches!(&reported[..], [QualityIssue { change: QualityChange::Backwards { .. }, .. }]),
        "{reported:?}"
    );
    let reported = stop(|i| if i % 20 == 0 { 1e9 } else { 0.0 });
    assert!(
        matches!(&reported[..], [QualityIssue { change: QualityChange::Ahead { .. }, .. }]),
        "{reported:?}"
    );
    let reported = run_stream(1, STREAM_LENGTHS, |_, e| {
        e.time = Timestamp::from_micros(1_767_605_000_000_000)
    });
    assert!(reported.iter().any(|n| n.change == QualityChange::Stuck), "{reported:?}");
}

#[test]
fn silent_class_is_reported() {
    let (mut office, mut quality) = (Office::new(1, 40), QualityMonitor::default());
    for i in 0..20_000 {
        let mut e = office.flow();
        if i < 12_000 && i % 3 == 0 {
            let answers = vec![Text::from("10.0.0.1")];
            e.body = Body::Dns(Box::new(Dns { answers, ..Dns::default() }));
        }
        feed(&mut quality, vec![e]);
    }
    let reported = quality.issues();
    let [issue] = &reported[..] else { panic!("{reported:?}") };
    assert_eq!(issue.class, Some(EventClass::Dns));
    assert!(matches!(issue.change, QualityChange::Silent { seconds, .. } if seconds > 3_000.0));
}

#[test]
fn rising_malformed_rate_is_reported() {
    let mut quality = QualityMonitor::default();
    let mut office = Office::new(1, 40);
    let mut counts = IntakeCounts::default();
    for i in 0..200u64 {
        let events: Vec<Event> = (0..100).map(|_| office.flow()).collect();
        let quarantined = if i < 100 { 0 } else { 10 };
        let read = 100 + quarantined;
        counts.add(&IntakeCounts { read, events: 100, quarantined, ..IntakeCounts::default() });
        quality.observe(&EventBatch { events, counts, ..EventBatch::default() });
    }
    let reported = quality.issues();
    assert!(
        matches!(&reported[..], [QualityIssue { change: QualityChange::Malformed { .. }, .. }]),
        "{reported:?}"
    );
}

#[test]
fn issue_ends_after_recovery() {
    let mut n = 0;
    let reported = run_stream(1, (10_000, 20_000), |_, e| {
        n += 1;
        if n < 8_000 {
            flow(e).orig_bytes = None;
        }
    });
    single_change(&reported, "orig_bytes");
    assert!(
        reported[0]
            .until
            .is_some_and(|end| end > reported[0].last && reported[0].last > reported[0].since)
    );
}

#[test]
fn clean_streams_rarely_alarm() {
    // 40 streams of about 4,000 observations each: at one false alarm per million, 0.16 are
    // expected.
    let reported: Vec<QualityIssue> =
        (0..40).flat_map(|seed| run_stream(seed, (24_000, 0), |_, _| {})).collect();
    assert!(reported.len() <= 1, "{reported:?}");
}

#[test]
fn single_host_burst_is_not_reported() {
    // Each burst is unlike the baseline: an unanswered scan with a new protocol, a flood of
    // identical flows, and a transfer of terabytes.
    let bursts: [fn(u16) -> Flow; 3] = [
        |_| Flow { protocol: Protocol::Icmp, state: ConnState::S0, ..Flow::default() },
        |_| Flow {
            protocol: Protocol::Udp,
            state: ConnState::SF,
            service: Some(Text::from("new")),
            duration: Some(0.0),
            orig_bytes: Some(512),
            ..Flow::default()
        },
        |_| Flow {
            protocol: Protocol::Tcp,
            state: ConnState::SF,
            duration: Some(80_000.0),
            orig_bytes: Some(1 << 52),
            resp_bytes: Some(1 << 50),
            ..Flow::default()
        },
    ];
    for (kind, burst) in bursts.into_iter().enumerate() {
        let (mut office, mut quality) = (Office::new(kind as u64, 40), QualityMonitor::default());
        for i in 0..40_000u32 {
            let mut events = vec![office.flow()];
            if i > 20_000 && i % 4_000 < 2_000 {
                let now = office.now;
                events.extend((0..10).map(|n| event(now, 99, n * 7, burst(n))));
            }
            feed(&mut quality, events);
        }
        assert_eq!(quality.issues(), [], "burst {kind}");
    }
}
