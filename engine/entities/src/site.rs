//! The windows, baselines and models of one site. Sites share nothing, because their private
//! addresses may overlap.
//!
//! A row has two adjacent columns per feature, for the last hour and the last six hours.
//!
//! An entity is *established*, and can be scored, once it has been known for a working day.

mod clock;
mod routing;
mod training;

use crate::activity::Update;
use crate::features::{Kind, host};
use crate::peers::PeerBaselines;
use crate::popularity::Popularity;
use crate::profile::Profile;
use crate::row::{Column, MIN_EXCESS, Row, length};
use crate::snapshot::{BundledModels, Snapshot};
use crate::table::ProfileTable;
use crate::time::{BLOCK, DAY, Step, step};
use clock::SiteClock;
use domain::entity::Entity;
use domain::{EntityId, Event, FindingClass};
use routing::Subject;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The growth in a row's length after which it is scored again within the same hour.
const RESCORE_LENGTH: f32 = 0.2;

/// A window that has grown to a multiple of its baselines.
#[derive(Clone, Debug)]
pub struct Window {
    pub row: Row,
    /// The column that the event raised furthest.
    pub column: usize,
    /// The block that an alert keeps out of the baseline. It cannot be derived from the event's
    /// time, because a long connection may have started in an earlier block.
    pub block: i32,
    /// The entity that a finding would be about: the window's owner, or its attacker.
    pub suspect: Entity,
    /// Whether the column counts the connections of a host with no peers and a short history. Such
    /// a host may only have been idle until now.
    pub is_unknown: bool,
}

/// One event on its way through a site.
pub(crate) struct Pass<'a> {
    pub event: &'a Event,
    /// The time by the node's clock.
    pub wall: Step,
    /// The blocks of each entity that analysts labelled as benign.
    pub released: &'a BTreeMap<EntityId, Vec<i32>>,
    /// The output: the windows that the event made stand out.
    pub windows: Vec<Window>,
    /// Whether the event was too old or too far ahead to count.
    pub is_skipped: bool,
}

/// The properties of an entity that decide how an event is counted.
#[derive(Clone, Copy)]
struct Traits {
    is_resolver: bool,
    is_usual_hour: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Site {
    pub profiles: ProfileTable,
    pub popularity: Popularity,
    pub models: Option<Arc<BundledModels>>,
    /// The events that were too old or too far ahead to count.
    pub skipped: u64,
    peers: PeerBaselines,
    /// An external destination is rare until more hosts than this have used it.
    few_hosts: u8,
    clock: SiteClock,
    trained_at: Option<Step>,
    /// The bundle's snapshot, until the site has trained its own models.
    inherited: Option<Arc<Snapshot>>,
}

impl Site {
    /// Counts an event. At each new step, `maintain` first updates the peer baselines and retrains
    /// the models if they are due. `route` then calls `update` for each host or account that the
    /// event concerns, its *subjects*.
    pub(crate) fn observe(&mut self, pass: &mut Pass<'_>, seed: u64) {
        let before = self.clock.now;
        let at = step(pass.event.time);
        let is_admitted = self.clock.admit(at, pass.wall);
        self.skipped += std::mem::take(&mut self.clock.strays);
        if !is_admitted {
            return;
        }

        if self.clock.now != before {
            // A training time in the future came from a wrong date, and would delay the next one.
            self.trained_at = self.trained_at.filter(|trained| *trained <= at.max(pass.wall) + DAY);
            self.maintain(at, seed);
        }
        self.route(pass);
    }

    /// Returns the position of an entity's profile, which is created if necessary and possible.
    fn find(&mut self, pass: &Pass<'_>, subject: Subject) -> Option<usize> {
        // The source of an unanswered event may be forged. A full table evicts such entities to
        // make room for confirmed ones.
        let is_confirmed = !routing::is_unanswered(pass.event);
        if let Some(position) = self.profiles.position(subject.id) {
            if is_confirmed {
                self.profiles.confirm(position);
            }
            return Some(position);
        }

        let now = step(pass.event.time);
        // The peer group is `None` if the event does not show that the entity exists.
        let group = subject.new_group?;
        self.profiles
            .insert(subject.id, now, is_confirmed, || Profile::new(subject.kind, now, group))
    }

    /// Applies `count` to an entity's windows, and adds them to the pass if they stand out.
    fn update(
        &mut self,
        pass: &mut Pass<'_>,
        subject: Subject,
        count: impl FnOnce(&mut Update<'_>, Traits),
    ) {
        let Some(position) = self.find(pass, subject) else { return };
        let profile = self.profiles.update(position);
        let event = pass.event;

        let mut at = step(event.time);
        if profile.now() > at.max(pass.wall) + DAY {
            // A wrong date has moved the windows into the future, where no other event counts.
            profile.rebase(at);
        }
        if at > profile.now() {
            profile.advance(at, pass.released.get(&subject.id).map_or(&[], Vec::as_slice));
        } else if at < profile.now() {
            // Sensors log a connection when it ends, with the time of its start.
            at = step(event.end_time()).min(profile.now());
        }
        // Skip an event that is older than the longest window, or whose ID belongs to another kind
        // of entity.
        if profile.now() - at >= BLOCK || profile.kind != subject.kind {
            pass.is_skipped = true;
            return;
        }

        let traits =
            Traits { is_resolver: profile.is_resolver, is_usual_hour: profile.is_usual_hour() };
        let mut update = Update {
            is_settled: profile.is_settled(),
            activity: &mut profile.activity,
            event,
            at,
            popularity: &mut self.popularity,
            few_hosts: self.few_hosts,
            touched: 0,
        };
        count(&mut update, traits);

        // `touched` has a bit for each feature that the event counted towards. Recording their
        // peaks yields the columns that have grown enough to be checked.
        let touched = update.touched;
        let grown = profile.record(touched);
        if grown != 0
            && profile.is_established
            && self.models.as_ref().is_some_and(|bundled| bundled.models.covers(subject.kind))
            && let Some(window) = check(subject.id, profile, &self.peers, grown, event)
        {
            pass.windows.push(window);
        }
    }
}

/// Returns an entity's window if one of the `grown` columns is a multiple of its baselines. `grown`
/// has a bit for each column.
fn check(
    entity: EntityId,
    profile: &mut Profile,
    peers: &PeerBaselines,
    grown: u64,
    event: &Event,
) -> Option<Window> {
    let kind = profile.kind;
    let has_comparison = peers.covers(profile) || profile.has_long_history();
    let own = profile.own.as_flattened();
    let peers = peers.of(profile).as_flattened();
    let column = |index: usize| {
        let value = profile.activity.values(index / 2)[index % 2];
        Column::new(kind, index, value, own[index], peers[index])
    };

    let grown = (0..kind.width()).filter(|index| grown >> index & 1 == 1);
    let raised = grown
        .map(|index| (index, column(index)))
        .filter(|(_, column)| column.excess() >= MIN_EXCESS);
    // The chosen column gives the finding its class. Features of mere volume have the class
    // `Anomaly`, so any other is preferred, then the greatest excess, then the first column.
    let is_specific = |column: &Column| column.feature.class != FindingClass::Anomaly;
    let (index, strongest) = raised.max_by_key(|(index, column)| {
        (is_specific(column), column.excess().to_bits(), std::cmp::Reverse(*index))
    })?;

    let row = Row { kind, entity, columns: (0..kind.width()).map(column).collect() };
    let has_specific =
        row.columns.iter().any(|column| is_specific(column) && column.excess() >= MIN_EXCESS);
    let length = length(&row.excesses());
    // Skip a row that has barely grown since it was last scored. Also skip it if this event raised
    // only volume while a specific column stands out, which would name the attack better.
    if length < profile.min_length || has_specific && !is_specific(&strongest) {
        return None;
    }

    profile.min_length = length + RESCORE_LENGTH;
    let suspect = suspect(profile, index / 2, event)?;
    let is_unknown = !has_comparison && kind == Kind::Host && host::counts_connections(index / 2);
    Some(Window { row, column: index, block: profile.now() / BLOCK, suspect, is_unknown })
}

/// Returns the entity that is responsible for the excess of a feature.
fn suspect(profile: &Profile, feature: usize, event: &Event) -> Option<Entity> {
    let src = event.src.as_ref();
    let dst = event.dst.as_ref();
    Some(match profile.kind {
        Kind::Account => Entity::User(event.user.clone()?),
        Kind::Host if !host::INBOUND.contains(&feature) => event.actor(),
        // For inbound activity the host is the victim: blame the main source, or else all sources.
        Kind::Host if profile.activity.is_main_attacker(src?) => Entity::Host(src?.host.clone()),
        Kind::Host => Entity::crowd(Some(&dst?.host)),
    })
}
