//! Tests that state restored from a checkpoint produces bit-identical features.

use super::*;
use crate::{CrossShardState, FeatureBatch, FeatureLimits, Featurizer};
use domain::event::{
    AuthOutcome, Authentication, ConnState, Dns, Flow, Http, Origin, Protocol, Tls, Value,
};
use domain::{Body, Endpoint, Event, EventBatch, Host, Timestamp};
use proptest::prelude::*;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Event parameters: class, source, destination, port, seconds since the previous event, and a seed
/// for the other fields.
type EventSpec = (u8, u8, u8, u8, u16, u8);

fn body(class: u8, to: u8, variant: u8) -> Body {
    let failed = variant.is_multiple_of(3);
    match class % 5 {
        0 => Body::Flow(Flow {
            protocol: if variant % 4 == 1 { Protocol::Udp } else { Protocol::Tcp },
            state: if failed { ConnState::S0 } else { ConnState::SF },
            orig_bytes: Some(u64::from(variant) * 900),
            resp_bytes: Some(u64::from(to) * 77),
            ..Flow::default()
        }),
        1 => Body::Dns(Box::new(Dns {
            query: Some(format!("h{variant}.zone{}.example", to % 3).into()),
            rcode: Some(if failed { "NXDOMAIN" } else { "NOERROR" }.into()),
            ..Dns::default()
        })),
        2 => Body::Http(Box::new(Http {
            host: Some(format!("www{}.example", to % 4).into()),
            user_agent: Some(format!("agent/{}", variant % 2).into()),
            request_bytes: Some(u64::from(variant)),
            ..Http::default()
        })),
        3 => Body::Tls(Box::new(Tls { established: Some(!failed), ..Tls::default() })),
        _ => Body::Authentication(Box::new(Authentication {
            outcome: if failed { AuthOutcome::Failure } else { AuthOutcome::Success },
            attempts: 1,
            ..Authentication::default()
        })),
    }
}

fn event((class, from, to, port, _, variant): EventSpec, time: Timestamp) -> Event {
    let mut event = Event::new(time, Origin::new("zeek", "x"), body(class, to, variant));
    let host = |text: String| Host::parse(&text);
    event.src = Some(Endpoint { host: host(format!("10.0.0.{}", from % 6)), port: None });
    let to = if to % 2 == 0 { format!("10.0.1.{to}") } else { format!("203.0.113.{to}") };
    let ports = [22, 53, 80, 443, 445, 50_000];
    event.dst = Some(Endpoint { host: host(to), port: Some(ports[usize::from(port) % 6]) });
    if class % 5 == 4 {
        event.user = Some(format!("user{}", variant % 3).into());
        event.extra.push((
            "src_endpoint.location.coordinates".into(),
            Value::List(vec![Value::Float(f64::from(variant)), Value::Float(f64::from(port % 90))]),
        ));
    }
    if class == 5 {
        let fields = [("api.operation", format!("Get{port}")), ("api.region", format!("r{from}"))];
        event.extra = fields.map(|(name, text)| (name.into(), Value::Text(text.into()))).into();
        (event.body, event.user) = (Body::Generic, Some(format!("user{}", variant % 3).into()));
    }
    event
}

/// Builds small batches with non-decreasing times.
fn batches(specs: &[EventSpec]) -> Vec<Arc<EventBatch>> {
    let mut time = Timestamp::from_micros(1_700_000_000_000_000);
    let mut events = specs.iter().map(|specs| {
        time = time.plus_secs(f64::from(specs.4));
        event(*specs, time)
    });
    let mut all = Vec::new();
    loop {
        let events: Vec<Event> = events.by_ref().take(4).collect();
        if events.is_empty() {
            return all;
        }
        all.push(Arc::new(EventBatch { events, ..EventBatch::default() }));
    }
}

struct Harness {
    featurizer: Featurizer,
    cross_shard: CrossShardState,
    checkpoint: BTreeMap<(u8, u64), StateEntry>,
}

impl Harness {
    fn new() -> Self {
        Self::with_limits(FeatureLimits { hot: 1_000, compact: 1_000 })
    }

    fn with_limits(limits: FeatureLimits) -> Self {
        let featurizer = Featurizer::new(limits);
        let mut harness = Self {
            featurizer,
            cross_shard: CrossShardState::default(),
            checkpoint: BTreeMap::new(),
        };
        harness.take_checkpoint();
        harness
    }

    fn process(&mut self, batch: &Arc<EventBatch>) -> FeatureBatch {
        let contexts = self.cross_shard.observe(batch);
        let rows = (0..batch.events.len() as u32).collect();
        self.featurizer.extract(batch, rows, &contexts, None)
    }

    /// Takes a checkpoint and returns the number of changed entries.
    fn take_checkpoint(&mut self) -> usize {
        let taken: Vec<StateEntry> = self
            .featurizer
            .take_changed()
            .into_iter()
            .chain(self.cross_shard.take_changed())
            .collect();
        let count = taken.len();
        self.checkpoint.extend(taken.into_iter().map(|p| ((p.kind, p.key), p)));
        self.checkpoint.retain(|_, entry| !entry.is_tombstone());
        count
    }

    /// Returns a new instance restored from the checkpoints.
    fn restored(&self) -> Self {
        let mut other = Self::new();
        for entry in self.checkpoint.values() {
            if entry.kind().unwrap().is_cross_shard() {
                other.cross_shard.restore(entry).unwrap();
            } else {
                other.featurizer.restore(entry).unwrap();
            }
        }
        other
    }
}

fn event_spec() -> impl Strategy<Value = EventSpec> {
    // Most gaps fall within the windows, and a few exceed them.
    let gap = prop_oneof![8 => 0u16..20, 1 => 0u16..4_000];
    (0u8..6, any::<u8>(), 0u8..12, any::<u8>(), gap, any::<u8>())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn restored_state_gives_identical_features(
        before in prop::collection::vec(event_spec(), 1..120),
        after in prop::collection::vec(event_spec(), 4..40),
        every in 1usize..9,
    ) {
        let all: Vec<EventSpec> = before.iter().chain(&after).copied().collect();
        let (cut, all) = (batches(&before).len(), batches(&all));
        let mut first = Harness::new();
        for (n, batch) in all[..cut].iter().enumerate() {
            first.process(batch);
            if n % every == 0 {
                first.take_checkpoint();
            }
        }
        first.take_checkpoint();
        prop_assert_eq!(first.take_checkpoint(), 0, "nothing changed since");
        let mut second = first.restored();
        let mut fresh = Harness::new();
        let mut differs = false;
        for batch in &all[cut..] {
            let features = first.process(batch);
            let again = second.process(batch);
            let dump = |f: &FeatureBatch| format!("{:?}", (&f.windows, &f.repeats, &f.blocks));
            prop_assert_eq!(dump(&features), dump(&again));
            differs |= dump(&features) != dump(&fresh.process(batch));
        }
        prop_assert!(differs || before.len() < 60, "the test would be vacuous");
    }

    #[test]
    fn corrupt_entries_never_panic(
        specs in prop::collection::vec(event_spec(), 1..40),
        at: prop::sample::Index, in_it: prop::sample::Index, to: u8, bytes: Vec<u8>, kind: u8,
    ) {
        let mut first = Harness::new();
        let batches = batches(&specs);
        batches.iter().for_each(|b| drop(first.process(b)));
        first.take_checkpoint();
        let mut entries: Vec<StateEntry> = first.checkpoint.values().cloned().collect();
        let at = at.index(entries.len());
        let in_it = in_it.index(entries[at].bytes.len());
        entries[at].bytes[in_it] = to;
        entries.push(StateEntry { site: Default::default(), kind, key: 1, owner: 1, bytes });
        let mut other = Harness::new();
        for entry in &entries {
            let _ = other.cross_shard.restore(entry);
            let _ = other.featurizer.restore(entry);
        }
        batches.iter().for_each(|b| drop(other.process(b)));
    }
}

#[test]
fn checkpoint_is_no_larger_than_the_tables() {
    let count = |harness: &Harness, kind: StateKind| {
        harness.checkpoint.values().filter(|entry| entry.kind == kind as u8).count()
    };
    let mut first = Harness::with_limits(FeatureLimits { hot: 2, compact: 4 });
    for source in 0..6 {
        first.process(&batches(&[(0, source, 1, 0, 1, 1)])[0]);
        first.take_checkpoint();
    }
    assert_eq!((count(&first, StateKind::Source), count(&first, StateKind::Compact)), (2, 2));

    // A node with smaller tables evicts while it restores, and keeps the compact state.
    let mut second = Harness::with_limits(FeatureLimits { hot: 1, compact: 4 });
    second.checkpoint = first.checkpoint.clone();
    for entry in first.checkpoint.values().filter(|entry| entry.kind <= StateKind::Compact as u8) {
        second.featurizer.restore(entry).unwrap();
    }
    second.take_checkpoint();
    assert_eq!((count(&second, StateKind::Source), count(&second, StateKind::Compact)), (1, 3));
}

#[test]
fn wrong_version_or_kind_is_rejected() {
    let whole = codec::encode(VERSION + 1, &Repeats(3)).unwrap();
    let mut entry = encode_entry(Default::default(), &Repeats(3));
    assert_eq!(decode_entry::<Repeats>(&entry).unwrap().0, 3);
    entry.bytes.truncate(2);
    pack(&whole, &mut entry.bytes);
    let result = decode_entry::<Repeats>(&entry);
    assert!(matches!(result, Err(Error::Codec(codec::Error::Version { .. }))));
    let mut harness = Harness::new();
    entry.kind = StateKind::Account as u8;
    assert!(matches!(
        harness.featurizer.restore(&entry),
        Err(Error::WrongTable(StateKind::Account))
    ));
    entry.kind = 99;
    assert!(matches!(harness.featurizer.restore(&entry), Err(Error::UnknownKind(99))));
}

#[test]
fn out_of_alphabet_tokens_are_rejected() {
    let mut source = SourceState::default();
    source.histories[1].push(tokens::DNS_TOKENS - 1);
    assert!(source.is_valid());
    source.histories[1].push(tokens::DNS_TOKENS);
    assert!(!source.is_valid());
    source.histories[1] = History { len: 200, ..History::default() };
    assert!(!source.is_valid());
}

#[test]
fn restore_merges_destinations_and_keeps_longer_account() {
    let logon = |from: u8, at: u16| (4, from, 2, 0, at, 1);
    let (mut one, mut two) = (Harness::new(), Harness::new());
    batches(&[logon(0, 0), logon(1, 1), logon(2, 1)]).iter().for_each(|b| drop(one.process(b)));
    batches(&[logon(3, 5)]).iter().for_each(|b| drop(two.process(b)));
    one.take_checkpoint();
    two.take_checkpoint();
    for _ in 0..2 {
        one.checkpoint.values().for_each(|p| drop(two.cross_shard.restore(p)));
    }
    two.checkpoint.clear();
    let next = batches(&[logon(3, 6)]);
    let contexts = two.cross_shard.observe(&next[0]);
    use crate::window_fields::WindowField as W;
    assert_eq!(contexts[0].window.get(W::DstSources10m).round(), 4.0, "each source counts once");
    assert!(two.take_checkpoint() > 0);
    let entry_for =
        |kind: StateKind| two.checkpoint.values().find(|p| p.kind == kind as u8).unwrap();
    let account: AccountState = decode_entry(entry_for(StateKind::Account)).unwrap();
    assert_eq!(account.progress().0, 3 + 1, "the one with three logons, and the new one");
    assert_eq!(entry_for(StateKind::Account).owner, group_bit(next[0].events[0].entity().id()));
}
