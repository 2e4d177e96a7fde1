//! Applies user-defined exceptions to verdicts.
//!
//! Exceptions are applied last. A suppressed event does not train any model as benign, and rules
//! and votes that an exception does not cover can still flag it. Exceptions expire by event time,
//! so a log yields the same findings whenever and wherever it is analyzed.
//!
//! An exception's scope is any combination of a host, an account, an address and a search filter.
//! It lists the rules to suppress, where `MODELS` stands for the models' vote.

mod finding;

pub use finding::{propose, suppresses};

use crate::aggregation::finding_entity;
use crate::ensemble::finalize_verdict;
use domain::context::{Party, Selector};
use domain::entity::Entity;
use domain::exception::{Exception, ExceptionId, MODELS};
use domain::{Event, Host, Severity, Text, Verdict, VerdictSource};
use ipnet::IpNet;
use rules::pack::current_title;
use std::fmt::Debug;
use std::net::IpAddr;
use std::sync::Arc;

/// The compiled filter of an exception. Its language is in `search`, which builds on this crate.
pub trait EventFilter: Debug + Send + Sync {
    fn matches_event(&self, event: &Event, raw: &[u8]) -> bool;
}

/// Matches a host by name, by network or by its context: the attributes that enrichment has added
/// to the event.
#[derive(Clone, Debug, PartialEq)]
enum HostPattern {
    Name(Text),
    Net(IpNet),
    Context(Selector),
}

/// Parses a CIDR network, or an address as a single-host network.
pub fn parse_network(text: &str) -> Option<IpNet> {
    let net = text.parse::<IpNet>().map(|net| net.trunc()).ok();
    net.or_else(|| text.parse::<IpAddr>().ok().map(|address| IpNet::from(address.to_canonical())))
}

impl HostPattern {
    fn parse(text: &Text) -> Self {
        let parsed = Selector::parse(text).map(Self::Context);
        parsed.or(parse_network(text).map(Self::Net)).unwrap_or_else(|| Self::Name(text.clone()))
    }

    /// Like [`Self::matches`], but with the context that the host has in `event`.
    fn matches_in(&self, event: &Event, host: &Host) -> bool {
        let Self::Context(selector) = self else { return self.matches(host) };
        let ends = [(Party::Source, &event.src), (Party::Destination, &event.dst)];
        ends.into_iter().any(|(party, end)| {
            end.as_ref().is_some_and(|end| end.host == *host) && selector.matches(event, party)
        })
    }

    fn matches(&self, host: &Host) -> bool {
        match (self, host) {
            // Findings and incidents show a host without its domain.
            (Self::Name(name), Host::Name(host)) => {
                let short = host.split('.').next().unwrap_or_default();
                name.eq_ignore_ascii_case(host) || name.eq_ignore_ascii_case(short)
            }
            (Self::Net(net), Host::Ip(address)) => net.contains(address),
            _ => false,
        }
    }
}

#[derive(Clone, Debug)]
struct CompiledException {
    id: ExceptionId,
    host: Option<HostPattern>,
    address: Option<HostPattern>,
    /// Replaces the comparison of names if the account is given by its context.
    account: Option<Selector>,
    /// `None` if the exception has no filter, or one that failed to compile and so matches nothing.
    filter: Option<Arc<dyn EventFilter>>,
    exception: Exception,
}

impl CompiledException {
    /// Returns `true` if the exception's scope covers this event, ignoring its rule list.
    /// `subject` is the entity that the finding would be about. The exception's `host` must match
    /// that entity or, for an account, the event's source. Its `address` may match either endpoint.
    fn covers_event(&self, event: &Event, raw: &[u8], subject: &Entity) -> bool {
        let matches_host = |pattern: &HostPattern| match subject {
            Entity::Host(host) => pattern.matches_in(event, host),
            // A log that names no entity stands for its host.
            Entity::Source(name) => pattern.matches_in(event, &Host::Name(name.clone())),
            Entity::User(_) => event.src.iter().any(|src| pattern.matches_in(event, &src.host)),
        };
        let matches_address = |pattern: &HostPattern| {
            event.src.iter().chain(&event.dst).any(|end| pattern.matches_in(event, &end.host))
        };
        let matches_account = |account: &Text| match &self.account {
            Some(selector) => selector.matches(event, Party::User),
            None => event.user.as_ref().is_some_and(|user| user.eq_ignore_ascii_case(account)),
        };

        event.time < self.exception.until
            && self.host.as_ref().is_none_or(matches_host)
            && self.exception.account.as_ref().is_none_or(matches_account)
            && self.address.as_ref().is_none_or(matches_address)
            && (self.exception.filter.is_none()
                || self.filter.as_ref().is_some_and(|filter| filter.matches_event(event, raw)))
    }
}

/// Returns `true` if `exception` names `rule`, or names no rule at all.
fn covers_rule(exception: &Exception, rule: &str) -> bool {
    let rules = &exception.rules;
    // Both stored exceptions and stored findings may have the titles of an earlier release.
    let rule = current_title(rule);
    rules.is_empty() || rules.iter().any(|named| current_title(named).eq_ignore_ascii_case(rule))
}

/// A flagged verdict after exceptions have been applied.
#[derive(Clone, Debug, PartialEq)]
pub struct SuppressedVerdict {
    /// The verdict without the suppressed rules and votes, still flagged if the rest suffices.
    pub verdict: Verdict,
    /// The exceptions that suppressed something.
    pub suppressed_by: Vec<ExceptionId>,
}

/// The set of active exceptions.
#[derive(Clone, Debug, Default)]
pub struct Exceptions(Vec<CompiledException>);

impl Exceptions {
    /// An exception suppresses nothing if `compile` fails on its filter.
    pub fn new(
        exceptions: impl IntoIterator<Item = Exception>,
        compile: impl Fn(&str) -> Option<Arc<dyn EventFilter>>,
    ) -> Self {
        let compiled = |exception: Exception| CompiledException {
            id: exception.id(),
            host: exception.host.as_ref().map(HostPattern::parse),
            address: exception.address.as_ref().map(HostPattern::parse),
            account: exception.account.as_deref().and_then(Selector::parse),
            filter: exception.filter.as_deref().and_then(&compile),
            exception,
        };
        Self(exceptions.into_iter().map(compiled).collect())
    }

    pub fn all(&self) -> impl Iterator<Item = (ExceptionId, &Exception)> {
        self.0.iter().map(|compiled| (compiled.id, &compiled.exception))
    }

    /// Returns `true` if an exception suppresses the models' vote on this event.
    pub fn suppresses_models(&self, event: &Event, raw: &[u8], verdict: &Verdict) -> bool {
        !self.0.is_empty()
            && self.covering_models(event, raw, &finding_entity(event, verdict)).is_some()
    }

    /// Returns an exception that suppresses the models' findings about `subject` on this event.
    pub fn covering_models(
        &self,
        event: &Event,
        raw: &[u8],
        subject: &Entity,
    ) -> Option<ExceptionId> {
        let covers = |compiled: &&CompiledException| {
            covers_rule(&compiled.exception, MODELS) && compiled.covers_event(event, raw, subject)
        };
        self.0.iter().find(covers).map(|compiled| compiled.id)
    }

    /// Applies the exceptions to a verdict. Returns `None` if nothing is suppressed.
    ///
    /// Rules of at least `min_severity` flag the event, as in [`finalize_verdict`]. `threshold`
    /// returns the calibrated threshold for the models' vote on the event's class.
    pub fn apply(
        &self,
        event: &Event,
        raw: &[u8],
        verdict: &Verdict,
        min_severity: Severity,
        threshold: impl FnOnce() -> f32,
    ) -> Option<SuppressedVerdict> {
        if !verdict.flagged || self.0.is_empty() {
            return None;
        }

        let subject = finding_entity(event, verdict);
        let mut matching =
            self.0.iter().filter(|compiled| compiled.covers_event(event, raw, &subject)).peekable();
        matching.peek()?;

        let threshold = threshold();
        let mut remaining = verdict.clone();
        // `flagged` may be due to a rule. The models' own vote follows from the score, which is
        // always on the vote's side of the threshold.
        let mut voted = verdict.source == VerdictSource::Ml && verdict.score >= threshold;
        let mut suppressed_by = Vec::new();
        for compiled in matching {
            let hits_before = remaining.rules.len();
            let covers = |rule: &str| covers_rule(&compiled.exception, rule);
            remaining.rules.retain(|hit| !(covers(&hit.id) || covers(&hit.title)));

            let suppresses_vote = voted && covers(MODELS);
            voted &= !suppresses_vote;
            if suppresses_vote || remaining.rules.len() < hits_before {
                suppressed_by.push(compiled.id);
            }
        }
        if suppressed_by.is_empty() {
            return None;
        }

        // Derive the flag and the severity again from what is left.
        remaining.flagged = voted;
        remaining.severity = Severity::default();
        finalize_verdict(&mut remaining, threshold, min_severity);
        Some(SuppressedVerdict { verdict: remaining, suppressed_by })
    }
}

#[cfg(test)]
mod tests;
