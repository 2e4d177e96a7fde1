//! Applies user-defined exceptions to verdicts.
//!
//! Exceptions are applied last. A suppressed event does not train any model as benign, and rules
//! and votes that an exception does not cover can still flag it. Exceptions expire by event time,
//! so a log yields the same findings whenever and wherever it is analyzed.

mod finding;

pub use finding::{hides, proposed};

use crate::ensemble::settle;
use crate::folding::blamed;
use ipnet::IpNet;
use std::net::IpAddr;
use threat::entity::Entity;
use threat::exception::{Exception, ExceptionId, MODELS};
use threat::{Event, Host, Severity, Text, Verdict, VerdictSource};

/// Matches a host by name or by network.
#[derive(Clone, Debug, PartialEq)]
enum Place {
    Name(Text),
    Net(IpNet),
}

/// Parses a CIDR network, or an address as a single-host network.
pub fn network(text: &str) -> Option<IpNet> {
    let net = text.parse::<IpNet>().map(|net| net.trunc()).ok();
    net.or_else(|| text.parse::<IpAddr>().ok().map(|a| IpNet::from(a.to_canonical())))
}

impl Place {
    fn of(text: &Text) -> Self {
        network(text).map_or_else(|| Self::Name(text.clone()), Self::Net)
    }

    fn holds(&self, host: &Host) -> bool {
        match (self, host) {
            (Self::Name(name), Host::Name(host)) => name.eq_ignore_ascii_case(host),
            (Self::Net(net), Host::Ip(address)) => net.contains(address),
            _ => false,
        }
    }
}

#[derive(Clone, Debug)]
struct One {
    id: ExceptionId,
    host: Option<Place>,
    address: Option<Place>,
    exception: Exception,
}

impl One {
    /// Returns `true` if the exception's scope covers this event, ignoring its rule list.
    fn is_for(&self, event: &Event, blamed: &Entity) -> bool {
        let host = |place: &Place| match blamed {
            Entity::Host(host) => place.holds(host),
            // A log that names no entity stands for its host.
            Entity::Source(name) => place.holds(&Host::Name(name.clone())),
            Entity::User(_) => event.src.as_ref().is_some_and(|src| place.holds(&src.host)),
        };
        let ends = || event.src.iter().chain(&event.dst);
        let account = |account: &Text| {
            event.user.as_ref().is_some_and(|user| user.eq_ignore_ascii_case(account))
        };
        event.time < self.exception.until
            && self.host.as_ref().is_none_or(host)
            && self.exception.account.as_ref().is_none_or(account)
            && self.address.as_ref().is_none_or(|place| ends().any(|end| place.holds(&end.host)))
    }

    fn names(&self, rule: &str) -> bool {
        let rules = &self.exception.rules;
        rules.is_empty() || rules.iter().any(|named| named.eq_ignore_ascii_case(rule))
    }
}

/// A flagged verdict after exceptions have been applied.
#[derive(Clone, Debug, PartialEq)]
pub struct Left {
    /// The verdict without the suppressed rules and votes. It stays flagged if the remainder
    /// suffices.
    pub verdict: Verdict,
    /// The exceptions that suppressed something.
    pub by: Vec<ExceptionId>,
}

/// The set of active exceptions.
#[derive(Clone, Debug, Default)]
pub struct Exceptions(Vec<One>);

impl Exceptions {
    pub fn new(exceptions: impl IntoIterator<Item = Exception>) -> Self {
        let one = |exception: Exception| One {
            id: exception.id(),
            host: exception.host.as_ref().map(Place::of),
            address: exception.address.as_ref().map(Place::of),
            exception,
        };
        Self(exceptions.into_iter().map(one).collect())
    }

    /// Returns each exception with its ID.
    pub fn all(&self) -> impl Iterator<Item = (ExceptionId, &Exception)> {
        self.0.iter().map(|one| (one.id, &one.exception))
    }

    /// Returns `true` if an exception suppresses the models' vote on this event.
    pub fn hide_models(&self, event: &Event, verdict: &Verdict) -> bool {
        self.0.iter().any(|one| one.names(MODELS) && one.is_for(event, &blamed(event, verdict)))
    }

    /// Applies the exceptions to a verdict. Returns `None` if nothing is suppressed.
    ///
    /// Rules of at least `min_severity` flag the event, as in [`finalize_verdict`]. `threshold`
    /// returns the calibrated threshold for the models' vote on the event's class.
    pub fn left(
        &self,
        event: &Event,
        (verdict, least): (&Verdict, Severity),
        threshold: impl FnOnce() -> f32,
    ) -> Option<Left> {
        if !verdict.threat || self.0.is_empty() {
            return None;
        }
        let blamed = blamed(event, verdict);
        let mut those = self.0.iter().filter(|one| one.is_for(event, &blamed)).peekable();
        those.peek()?;
        let threshold = threshold();
        let mut left = verdict.clone();
        // The score and the vote never disagree.
        let mut voted = verdict.source == VerdictSource::Ml && verdict.score >= threshold;
        let mut by = Vec::new();
        for one in those {
            let hits = left.rules.len();
            left.rules.retain(|hit| !(one.names(&hit.id) || one.names(&hit.title)));
            let hides_vote = voted && one.names(MODELS);
            voted &= !hides_vote;
            if hides_vote || left.rules.len() < hits {
                by.push(one.id);
            }
        }
        if by.is_empty() {
            return None;
        }
        (left.threat, left.severity) = (voted, Severity::default());
        settle(&mut left, threshold, least);
        Some(Left { verdict: left, by })
    }
}

#[cfg(test)]
mod tests;
