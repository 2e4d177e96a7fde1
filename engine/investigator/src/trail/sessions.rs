//! Attributes what happens on a host to the session in which it happened.

use super::{Certainty, Footprint, visit};
use crate::sighting::{Action, Layer, Sighting};
use domain::{Text, Timestamp};
use identity::{local_name, short_name};
use incidents::investigation::{StepKind, Visit};
use std::collections::{BTreeMap, BTreeSet};

/// The time after its last step for which a session counts as open, if its logoff is not logged.
const IDLE_SECS: f64 = 3_600.0;

/// The time after which a logoff belongs to a later logon with the same process ID.
const MAX_SESSION_SECS: f64 = 7.0 * 86_400.0;

struct Session<'a> {
    logon: &'a Action,
    account: Text,
    start: Timestamp,
    last_active: Timestamp,
    logoff: Option<Timestamp>,
    /// `None` if it is somebody else's.
    certainty: Option<Certainty>,
}

impl Session<'_> {
    fn end(&self) -> Timestamp {
        self.logoff.unwrap_or_else(|| self.last_active.plus_secs(IDLE_SECS))
    }
}

/// The sessions on all hosts. Sightings must be passed in order of time.
pub(super) struct Sessions<'a> {
    /// The times of the logoffs, by host and session.
    logoffs: BTreeSet<(Text, &'a Text, Timestamp)>,
    /// By the short name of the host, in order of their start.
    open: BTreeMap<Text, Vec<Session<'a>>>,
    /// The intruder's sessions that have ended.
    ended: Vec<Session<'a>>,
    /// The hosts to which the intruder has logged on.
    entered: BTreeSet<Text>,
}

fn host_key(name: &str) -> Text {
    if name.parse::<std::net::IpAddr>().is_ok() { name.into() } else { short_name(name) }
}

impl<'a> Sessions<'a> {
    pub fn new(all: &[(&'a Action, &Sighting)]) -> Self {
        let is_logoff = |action: &Action| {
            action.layer == Layer::Host
                && action.kind == StepKind::Logoff
                && !action.session.is_empty()
        };
        let logoffs = all.iter().filter(|(action, _)| is_logoff(action));
        let logoffs =
            logoffs.map(|(action, seen)| (host_key(&action.host), &action.session, seen.first));
        Self {
            logoffs: logoffs.collect(),
            open: BTreeMap::new(),
            ended: Vec::new(),
            entered: BTreeSet::new(),
        }
    }

    pub fn open(&mut self, logon: &'a Action, start: Timestamp, certainty: Option<Certainty>) {
        let host = host_key(&logon.host);
        let at = |time| (host.clone(), &logon.session, time);
        let mut logoffs = self.logoffs.range(at(start)..=at(start.plus_secs(MAX_SESSION_SECS)));
        let logoff = logoffs.next().map(|(.., time)| *time);
        if certainty.is_some() {
            self.entered.insert(host.clone());
        }

        let sessions = self.open.entry(host).or_default();
        let ended = sessions.extract_if(.., |session| session.end() < start);
        self.ended.extend(ended.filter(|session| session.certainty.is_some()));
        let account = local_name(&logon.account);
        sessions.push(Session { logon, account, start, last_active: start, logoff, certainty });
    }

    pub fn has_had_intruder(&self, host: &str) -> bool {
        self.entered.contains(&host_key(host))
    }

    fn of_intruder_at(&self, time: Timestamp) -> impl Iterator<Item = &Session<'a>> {
        let all = self.entered.iter().filter_map(|host| self.open.get(host)).flatten();
        all.filter(move |session| session.certainty.is_some() && time <= session.end())
    }

    pub fn has_intruder_at(&self, time: Timestamp) -> bool {
        self.of_intruder_at(time).next().is_some()
    }

    pub fn is_in_use_by_intruder(&self, account: &str, time: Timestamp) -> bool {
        let account = local_name(account);
        self.of_intruder_at(time).any(|session| session.account == account)
    }

    /// Returns the footprint of a command, a change or a logoff in one of the intruder's sessions.
    ///
    /// The session is the one that the event names, or else the latest of its account. An event
    /// without an account belongs to the session that was last active.
    pub fn attribute(&mut self, action: &'a Action, seen: &'a Sighting) -> Option<Footprint<'a>> {
        let sessions = self.open.get_mut(&host_key(&action.host))?.iter_mut();
        let mut open = sessions.filter(|session| seen.first <= session.end());
        let account = local_name(&action.account);

        let session = if !action.session.is_empty() {
            open.rfind(|session| session.logon.session == action.session)
        } else if !account.is_empty() {
            open.rfind(|session| session.account == account)
        } else {
            let interactive = open.filter(|session| session.logon.is_interactive);
            interactive.max_by_key(|session| session.last_active)
        }?;

        session.last_active = seen.last;
        let footprint = Footprint::new(action, seen, session.certainty?);
        Some(Footprint { account: &session.logon.account, ..footprint })
    }

    /// Returns the intruder's sessions. Those of one account and source join if they overlap.
    pub fn into_visits(self) -> Vec<Visit> {
        let all = self.ended.into_iter().chain(self.open.into_values().flatten());
        let as_visit = |session: Session<'_>| {
            Some(Visit {
                until: session.end(),
                ..visit(session.logon, session.start, session.certainty?)
            })
        };
        let parties = |own: &Visit| (own.host.clone(), own.account.clone(), own.source.clone());

        let mut visits: Vec<Visit> = all.filter_map(as_visit).collect();
        visits.sort_by_cached_key(|visit| (parties(visit), visit.from));
        visits.dedup_by(|later, earlier| {
            let overlaps = parties(later) == parties(earlier) && later.from <= earlier.until;
            if overlaps {
                earlier.until = earlier.until.max(later.until);
            }
            overlaps
        });
        visits
    }
}
