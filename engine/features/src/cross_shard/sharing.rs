//! The statistics that all parts of a divided site need, such as the prevalence of a server.
//!
//! Each part gets copies of the other parts' logons, and of those of their events that are *news*:
//! the first of their kind in a while. The statistics count distinct hosts, so the remaining events
//! would not change them.

use super::web_scripts::page_fact;
use super::{Analysis, CrossShardState};
use crate::rows;
use crate::state::group_bit;
use crate::window_fields::WindowValues;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::{Body, Event, EventBatch, SourceId};

/// The cohort of the entries that copies create, so that they do not evict a part's own hosts.
const COPIES_COHORT: u8 = u8::MAX;

/// The latest copies of logons whose counts are retained: those of two full requests, in 4 MB.
pub(super) const MAX_COPIED_LOGONS: usize = 8_192;

/// The counts that a logon had when its copy arrived.
///
/// If a site's divisions change before a request is complete, its retry may bring the logon itself
/// to this part, which must not count it again.
#[derive(Clone, Copy, Default)]
pub(super) struct CopiedLogon {
    pub window: WindowValues,
    pub is_failure: bool,
}

fn logon_key(source: SourceId, event: &Event) -> u64 {
    let record = mix64(u64::from(source.0) ^ mix64(event.position.offset));
    mix64(record ^ event.time.micros().cast_unsigned()) ^ event.entity_id().0
}

/// The event time after which a fact is news again: a fraction of the window that it counts in.
#[derive(Clone, Copy)]
pub enum Freshness {
    /// For the windows of ten minutes.
    Minutes,
    /// For the baselines of half a day.
    Hours,
}

impl Freshness {
    /// Returns the key of a `fact` in the period of `event`.
    pub fn key(self, fact: u64, event: &Event) -> u64 {
        let secs = match self {
            Self::Minutes => 300,
            Self::Hours => 3 * 3_600,
        };
        mix64(mix64(fact) ^ event.time.secs().div_euclid(secs).cast_unsigned())
    }
}

/// Returns a key for each fact that an event adds to a site's statistics. The event is news if a
/// key is new. `is_inside` says whether its source belongs to the site.
pub fn news_keys(event: &Event, is_inside: bool) -> [Option<u64>; 2] {
    let lasting = |fact| Freshness::Hours.key(fact, event);
    let recent = |fact| Freshness::Minutes.key(fact, event);
    if let Body::Http(http) = &event.body
        && event.is_from_access_log()
    {
        return [page_fact(event, http).map(lasting), None];
    }

    let (Some(src), Some(dst), true) = (&event.src, &event.dst, is_inside) else {
        return [None, None];
    };
    let server = dst.host.hash64();
    let contact = mix64(src.host.hash64()) ^ server;
    match &event.body {
        Body::Flow(flow) if flow.is_failed() => [None, Some(recent(contact))],
        Body::Flow(flow) => {
            let is_answered = flow.received().unwrap_or(0) > 0;
            // The port decides an internal server's role.
            let port = dst.port.filter(|_| is_answered && event.is_dst_internal()).unwrap_or(0);
            [Some(lasting(contact ^ (u64::from(port) << 1 | u64::from(is_answered)))), None]
        }
        Body::Dns(dns) => {
            let zone = dns.query.as_ref().map(|query| hash_bytes(rows::zone(query).as_bytes()));
            // A resolver's own query counts as forwarded while its client's is recent.
            let asked = zone.filter(|_| event.is_dst_internal()).map(|zone| recent(zone ^ server));
            [zone.map(|zone| lasting(contact ^ zone)), asked]
        }
        Body::Http(_) | Body::Tls(_) => {
            let name = event.server_name().map(|name| !hash_bytes(name.as_bytes()));
            [name.map(|name| lasting(contact ^ name)), None]
        }
        _ => [None, None],
    }
}

impl CrossShardState {
    /// Returns the counts of a logon if its copy has already been counted.
    pub(super) fn copied_logon(&self, source: SourceId, event: &Event) -> Option<CopiedLogon> {
        self.copied_logons.peek(logon_key(source, event)).copied()
    }

    /// Counts copies of events that another part of the site analyzes.
    pub fn observe_copies(&mut self, batch: &EventBatch) {
        self.select_site(batch.site);
        self.select_cohort(COPIES_COHORT);
        // The values are for the part that has the events themselves.
        let window = &mut WindowValues::default();

        for event in &batch.events {
            self.select_hour(event);
            let owner = group_bit(event.entity_id());
            let mut is_failed_logon = false;
            match &event.body {
                Body::Authentication(auth) => {
                    let late = self.lateness.is_late(batch.source, event);
                    let mut counts = WindowValues::default();
                    is_failed_logon =
                        self.update_logon(batch.source, event, auth, late, &mut counts);
                    *self.copied_logons.touch(logon_key(batch.source, event)) =
                        CopiedLogon { window: counts, is_failure: is_failed_logon };
                }
                Body::Http(http) if event.is_from_access_log() => {
                    self.update_web_script(event, http, owner, window);
                }
                _ => {}
            }
            self.update_destination(event, is_failed_logon, owner, window);
            self.update_population(event, Analysis::Elsewhere, owner, window);
        }
    }
}
