//! The leads of an investigation, and the searches that follow them.

use crate::case::Case;
use crate::sighting::host::{CHANGING_PROGRAMS, WINDOWS_CHANGES, WINDOWS_SESSIONS};
use crate::sighting::service::ACCESS_KEY_FIELD;
use domain::{Event, Host, Text};
use identity::{field, local_name, short_name};
use rules::EventView;
use search::{Filter, Query, QueryError, TimeRange, quote, quote_parts};
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::Arc;

/// A name to search for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lead {
    /// An outside address.
    Address(IpAddr),
    Domain(Text),
    /// An address of one of the organization's hosts.
    Device(IpAddr),
    /// Such an address that is an attacker's.
    Insider(IpAddr),
    /// The short name of such a host.
    Host(Text),
    /// An account's name without its domain.
    Account(Text),
    Key(Text),
}

impl Lead {
    /// Returns the lead for one of the organization's hosts.
    pub fn of_host(name: &str) -> Self {
        match Host::parse(name) {
            Host::Ip(address) => Self::Device(address),
            Host::Name(name) => Self::Host(short_name(&name)),
        }
    }

    pub fn of_attacker(name: &str) -> Self {
        match Host::parse(name) {
            host @ Host::Ip(address) if host.is_internal() => Self::Insider(address),
            host if host.is_internal() => Self::of_host(name),
            Host::Ip(address) => Self::Address(address),
            Host::Name(name) => Self::Domain(name),
        }
    }

    /// Returns the leads through which a search can find an event.
    pub fn all_of(event: &Event) -> Vec<Self> {
        let mut leads = Vec::with_capacity(8);
        for endpoint in event.src.iter().chain(&event.dst) {
            match &endpoint.host {
                Host::Ip(address) => {
                    leads.extend(
                        [Self::Address, Self::Device, Self::Insider].map(|lead| lead(*address)),
                    );
                }
                Host::Name(name) => leads.push(Self::Host(short_name(name))),
            }
        }
        leads.extend(event.server_name().map(|name| Self::Domain(Text::from(name).to_lowercase())));
        leads.extend(event.user.as_deref().map(|name| Self::Account(local_name(name))));
        if event.origin.product == "aws" {
            leads.extend(field(event, ACCESS_KEY_FIELD).map(|key| Self::Key(key.into())));
        }
        leads
    }

    /// Returns the filter for the actions of an attacker or an account, and the changes on a host.
    fn actions(&self) -> String {
        let on_host = |host: String| {
            let programs = CHANGING_PROGRAMS.join(" OR ");
            let changes = alternatives(&WINDOWS_CHANGES);
            let logons = "product:linux class:authentication NOT log:cron";
            let desktops = "LogonType:(2 OR 7 OR 10 OR 11) OR EventID:4647";
            format!(
                "(dst_ip:({host}) AND (log:({programs}) OR EventID:({changes}) OR ({logons}) \
                 OR {desktops}))"
            )
        };
        match self {
            Self::Address(address) => format!("src_ip:({address}) OR dst_ip:({address})"),
            Self::Domain(name) => format!("domain:{}", quote(name)),
            Self::Device(address) | Self::Insider(address) => on_host(address.to_string()),
            Self::Host(name) => {
                on_host(format!("{} OR {}", quote(name), quote_parts(&[&format!("{name}."), ""])))
            }
            Self::Account(name) => format!("user:{}", quote_parts(&["", name, ""])),
            Self::Key(key) => format!("{ACCESS_KEY_FIELD}:{}", quote(key)),
        }
    }

    /// Returns the filter for a host's outbound connections, and an inside attacker's inbound ones.
    fn contacts(&self) -> Option<String> {
        match self {
            Self::Device(address) => Some(format!("src_ip:({address})")),
            Self::Insider(address) => Some(format!("src_ip:({address}) OR dst_ip:({address})")),
            _ => None,
        }
    }
}

fn alternatives(numbers: &[i64]) -> String {
    numbers.iter().map(i64::to_string).collect::<Vec<_>>().join(" OR ")
}

/// Returns the filter for the events that are many, and never a step: failed guesses and probes,
/// lookups, and the details of Windows processes.
fn noise() -> String {
    let wanted = alternatives(&[&WINDOWS_SESSIONS[..], &WINDOWS_CHANGES].concat());
    format!(
        "(class:authentication status:failure NOT activity:switch) OR class:dns \
         OR (class:http status_code:[400 TO 599]) OR (class:flow conn_state:(S0 OR REJ OR OTH)) \
         OR (product:windows NOT EventID:({wanted}))"
    )
}

/// A search whose events an investigation needs.
#[derive(Clone, Debug)]
pub struct Question {
    /// In the canonical spelling.
    pub query: String,
    pub range: TimeRange,
    pub(crate) leads: BTreeSet<Lead>,
    filter: Arc<Filter>,
}

impl Question {
    /// Returns the questions about some leads.
    pub(crate) fn about(leads: &BTreeSet<Lead>, case: &Case) -> Result<Vec<Self>, QueryError> {
        let actions = Self::new(leads, case.horizon(), |lead| Some(lead.actions()))?;
        let contacts = Self::new(leads, case.period_with_baseline(), Lead::contacts)?;
        Ok(actions.into_iter().chain(contacts).collect())
    }

    fn new(
        leads: &BTreeSet<Lead>,
        range: TimeRange,
        term: fn(&Lead) -> Option<String>,
    ) -> Result<Option<Self>, QueryError> {
        let with_terms = leads.iter().filter_map(|lead| Some((lead.clone(), term(lead)?)));
        let (leads, terms): (BTreeSet<Lead>, Vec<String>) = with_terms.unzip();
        if leads.is_empty() {
            return Ok(None);
        }

        let query = Query::parse(&format!("({}) AND NOT ({})", terms.join(" OR "), noise()))?;
        let filter = Filter::compile(&query)?.into();
        Ok(Some(Self { query: query.text().to_owned(), range, leads, filter }))
    }

    /// Returns whether an event with these leads answers the question. The query alone also matches
    /// names that merely contain one of an account.
    pub(crate) fn is_answered_by(&self, view: &EventView<'_>, leads: &[Lead]) -> bool {
        self.range.contains(view.event().time)
            && leads.iter().any(|lead| self.leads.contains(lead))
            && self.filter.matches(view)
    }
}
