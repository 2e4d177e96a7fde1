//! Selects what each part of a divided site must learn about the events of the other parts.
//!
//! Only the receiving node has all events of a request in their order. It gives every part *copies*
//! of the other parts' logons and *news*: events that change a statistic of the whole site, such as
//! a host's first contact with a server in several hours.

use super::by_site::SourceRange;
use crate::limits::MAX_SHARED_NEWS;
use crate::protocol::message::{CopiedBatch, CopiedLog, PassedLog, SiteChoice};
use crate::recovery::layout::Layout;
use domain::entropy::mix64;
use domain::event::RawRef;
use domain::{Body, Event, EventBatch, Text};
use features::identity::logon_copy;
use rules::PassedMatch;
use std::collections::{BTreeMap, BTreeSet};

/// The keys of the news that this node has delivered. Each key has one slot, and replaces the key
/// that was there.
#[derive(Default)]
pub struct DeliveredNews(Vec<u64>);

impl DeliveredNews {
    fn contains(&self, key: u64) -> bool {
        self.0.get(key as usize % MAX_SHARED_NEWS) == Some(&key)
    }

    pub(super) fn extend(&mut self, keys: BTreeSet<u64>) {
        self.0.resize(MAX_SHARED_NEWS, 0);
        for key in keys {
            self.0[key as usize % MAX_SHARED_NEWS] = key;
        }
    }
}

/// The matches that divisions have passed, by source, and by the offset and fingerprint of their
/// event.
#[derive(Default)]
pub(super) struct Matches(BTreeMap<Text, BTreeMap<(u64, u64), Vec<PassedMatch>>>);

impl Matches {
    pub fn extend(&mut self, logs: impl IntoIterator<Item = PassedLog>) {
        for PassedLog { source, matches } in logs {
            let by_event = self.0.entry(source).or_default();
            for (offset, passed) in matches {
                by_event.entry((offset, passed.fingerprint)).or_default().push(passed);
            }
        }
    }

    fn take(&mut self, source: &Text, event: &Event) -> Option<PassedMatch> {
        let by_event = self.0.get_mut(source)?;
        by_event.get_mut(&(event.position.offset, PassedMatch::fingerprint_of(event)))?.pop()
    }
}

struct RoutedEvent<'a> {
    event: &'a Event,
    /// The index of the part that analyzes it.
    part: usize,
    /// Whether the other parts need a copy.
    is_shared: bool,
}

struct RoutedBatch<'a> {
    batch: &'a EventBatch,
    events: Vec<RoutedEvent<'a>>,
}

/// The events of one request, with the decision whether each is shared.
pub(super) struct Sharing<'a> {
    logs: Vec<(&'a Text, Vec<RoutedBatch<'a>>)>,
    /// The keys of the news among them.
    pub news: BTreeSet<u64>,
}

impl<'a> Sharing<'a> {
    pub fn new(
        choice: &SiteChoice,
        layout: &Layout,
        sources: &[SourceRange<'a>],
        delivered: &DeliveredNews,
    ) -> Self {
        let mut news = BTreeSet::new();
        let mut route = |event: &'a Event| {
            let mut is_shared = matches!(event.body, Body::Authentication(_));
            for key in news_keys(event, layout) {
                is_shared |= !delivered.contains(key) && news.insert(key);
            }
            RoutedEvent { event, part: layout.index_of(event), is_shared }
        };

        let mut logs = Vec::new();
        for &(source, batches) in sources {
            // The events before this offset have already been analyzed as a sorted stream.
            let from = choice.sorted_until.get(source).copied().unwrap_or_default();
            let mut routed = Vec::new();
            for batch in batches.iter().map(|positioned| &positioned.batch) {
                let events = batch.events.iter().filter(|event| event.position.offset >= from);
                routed.push(RoutedBatch { batch, events: events.map(&mut route).collect() });
            }
            logs.push((source, routed));
        }
        Self { logs, news }
    }

    /// Returns the copies for the part at `index`, including the events that have `matches`.
    pub fn copies_for(&self, index: usize, matches: &mut Matches) -> Vec<CopiedLog> {
        let mut logs = Vec::new();
        for (source, routed) in &self.logs {
            let copy = |batch: &RoutedBatch<'_>| batch.copy(index, |own| matches.take(source, own));
            let batches: Vec<_> =
                routed.iter().map(copy).filter(|batch| !batch.events.is_empty()).collect();
            if !batches.is_empty() {
                logs.push(CopiedLog { source: Text::clone(source), batches });
            }
        }
        logs
    }
}

impl RoutedBatch<'_> {
    fn copy(
        &self,
        index: usize,
        mut take_match: impl FnMut(&Event) -> Option<PassedMatch>,
    ) -> CopiedBatch {
        let mut copied = CopiedBatch::default();
        for &RoutedEvent { event, is_shared, .. } in
            self.events.iter().filter(|routed| routed.part != index)
        {
            if let Some(passed) = take_match(event) {
                let raw = RawRef { start: copied.bytes.len() as u32, ..event.raw };
                copied.bytes.extend_from_slice(self.batch.raw(event));
                copied.matches.push((copied.events.len() as u32, passed));
                copied.events.push(Event { raw, ..event.clone() });
            } else if is_shared {
                let without_record = || Event { raw: RawRef::default(), ..event.clone() };
                copied.events.push(logon_copy(event).unwrap_or_else(without_record));
            }
        }
        copied
    }
}

/// Returns the keys of an event's facts about the site's hosts and about its destination. Another
/// layout has other keys, because its parts may be new.
fn news_keys(event: &Event, layout: &Layout) -> impl Iterator<Item = u64> {
    let salt = mix64(layout.id().into());
    let about_hosts = features::cross_shard::news_keys(event, layout.is_from_inside(event));
    let about_destination = pretrained::destinations::news_key(event);
    about_hosts.into_iter().flatten().chain(about_destination).map(move |key| key ^ salt)
}
