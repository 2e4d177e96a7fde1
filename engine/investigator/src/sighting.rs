//! Reads the action in an event, before it is attributed to anyone.

pub(crate) mod host;
mod network;
pub(crate) mod service;

use crate::case::Case;
use domain::event::AuthOutcome;
use domain::party::PartyKind;
use domain::timeline::Parties;
use domain::{Body, Text, Timestamp};
use incidents::investigation::StepKind;
use rules::EventView;

/// The kind of log, which decides how an event is attributed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Layer {
    /// By the session in which it happened.
    Host,
    /// By its account and its source.
    Service,
    /// By its two ends.
    Network,
}

/// All that equal events have in common.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Action {
    pub layer: Layer,
    pub kind: StepKind,
    pub host: Text,
    pub account: Text,
    pub source: Text,
    pub destination: Text,
    /// Distinguishes the steps of the same parties: a command, an operation, a page or a port.
    pub object: Text,
    /// The logon that it opens, ends or belongs to, or the access key that it uses.
    pub session: Text,
    /// Whether a logon gives a shell or a desktop.
    pub is_interactive: bool,
    /// The account or credential that it creates or, for a logon, the SSH key that it uses.
    pub creation: Option<(PartyKind, Text)>,
    /// The temporary key that it obtains.
    pub granted_key: Option<Text>,
}

impl Action {
    fn new(layer: Layer, kind: StepKind, parties: Parties, object: &str) -> Self {
        let Parties { host, account, source, destination } = parties;
        Self {
            layer,
            kind,
            host,
            account,
            source,
            destination,
            object: clip(object),
            session: Text::default(),
            is_interactive: false,
            creation: None,
            granted_key: None,
        }
    }

    /// Returns `None` if the event cannot be a step.
    pub fn read(view: &EventView<'_>, case: &Case) -> Option<Self> {
        let event = view.event();
        let parties = Parties::of(event);
        match &event.body {
            Body::Flow(_) | Body::Http(_) | Body::Tls(_) => network::read(event, parties, case),
            _ if event.is_api_call() => service::read_call(event, parties),
            _ if event.is_from_host_log() => host::read(view, parties, case),
            Body::Authentication(logon) if logon.outcome == AuthOutcome::Success => {
                service::read_logon(logon, parties)
            }
            _ => None,
        }
    }

    pub fn parties(&self) -> Parties {
        let Self { host, account, source, destination, .. } = self.clone();
        Parties { host, account, source, destination }
    }
}

/// Cuts a text from a log to the length of a name.
fn clip(text: &str) -> Text {
    const MAX_BYTES: usize = 200;
    text[..text.floor_char_boundary(MAX_BYTES)].into()
}

/// The events of one action in one second or, where no session decides, on one day.
#[derive(Clone, Debug)]
pub(crate) struct Sighting {
    pub first: Timestamp,
    pub last: Timestamp,
    pub count: u64,
    /// The summary and the record of the first.
    pub summary: String,
    pub record: String,
}

pub(crate) const fn day(time: Timestamp) -> i64 {
    time.hour().div_euclid(24)
}
