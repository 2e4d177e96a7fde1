//! DHCP churn: every night after the first 24 hours, a fifth of the workstations take over each
//! other's addresses, so an address inherits the history of another machine.
//!
//! Behaviours use each machine's original address, and records are translated as they are yielded.

use crate::calendar::{at, day};
use crate::record::{AuthEvent, RecordBody, TrafficRecord};
use crate::scenario::Scenario;
use crate::world::{Role, World};
use domain::Timestamp;
use std::net::IpAddr;

/// One in this many workstations has a changing address.
const POOL_SHARE: usize = 5;

/// The hour at which the leases change.
const RENEWAL_HOUR: f64 = 4.0;

pub(crate) struct Leases {
    /// The addresses that rotate, sorted.
    pool: Vec<IpAddr>,
    first_change: Timestamp,
}

impl Leases {
    pub(crate) fn new(scenario: &Scenario, world: &World) -> Self {
        let desks = world.with_role(Role::Desk).step_by(POOL_SHARE).filter(|_| scenario.changes);
        let settled = scenario.start.plus_secs(86_400.0);
        let is_past = at(day(settled), RENEWAL_HOUR) < settled;
        let first_change = at(day(settled) + i64::from(is_past), RENEWAL_HOUR);
        Self { pool: desks.map(|desk| desk.addr).collect(), first_change }
    }

    /// Returns the address at `time` of the machine that started with `original`.
    pub(crate) fn address(&self, original: IpAddr, time: Timestamp) -> IpAddr {
        let changes = (time.since(self.first_change) / 86_400.0 + 1.0).max(0.0) as usize;
        let index = self.pool.binary_search(&original);
        index.map_or(original, |index| self.pool[(index + changes) % self.pool.len()])
    }

    pub(crate) fn translate(&self, record: &mut TrafficRecord) {
        let time = record.time;
        if time < self.first_change {
            return;
        }
        let lease = |address: &mut IpAddr| *address = self.address(*address, time);
        let text = |text: &str| text.parse().map(|it| self.address(it, time).to_string());
        let id = match &mut record.body {
            RecordBody::Conn(it) => &mut it.id,
            RecordBody::Dns(it) => &mut it.id,
            RecordBody::Http(it) => &mut it.id,
            RecordBody::Ssl(it) => &mut it.id,
            RecordBody::Ssh(it) => &mut it.id,
            RecordBody::Auth(auth) => {
                return match &mut auth.event {
                    AuthEvent::Failed { from: (from, _), .. }
                    | AuthEvent::InvalidUser { from: (from, _) }
                    | AuthEvent::Accepted { from: (from, _), .. }
                    | AuthEvent::Closed { from: (from, _), .. }
                    | AuthEvent::PamFailure { from, .. } => lease(from),
                    _ => {}
                };
            }
            RecordBody::Windows(event) => {
                for (_, value) in &mut event.data {
                    _ = text(value).map(|leased| *value = leased);
                }
                return;
            }
            RecordBody::Audit(event) => {
                let word = |word: &str| {
                    let leased = |(key, value)| Some(format!("{key}={}", text(value).ok()?));
                    word.split_once('=').and_then(leased).unwrap_or_else(|| word.to_owned())
                };
                for (_, line) in &mut event.lines {
                    *line = line.split(' ').map(word).collect::<Vec<_>>().join(" ");
                }
                return;
            }
        };
        lease(&mut id.orig);
        lease(&mut id.resp);
    }
}
