//! Ground truth for each campaign: its kind, actors, targets and logged records.
//!
//! Counts and times are updated as records are yielded, so the labels always match the output.

use super::record::{RecordBody, TrafficRecord};
use crate::scenario::campaign::CampaignKind;
use domain::entity::Entity;
use domain::{Text, Timestamp};
use std::collections::BTreeSet;

/// Maximum targets recorded per campaign. A subnet scan has one per address.
pub const MAX_TARGETS: usize = 1_024;

/// The ground truth of one campaign.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    /// A name that is unique in the scenario: the kind and index, such as `beacon-2`.
    pub id: Text,
    pub kind: CampaignKind,
    /// The attacking hosts and accounts.
    pub actors: Vec<Entity>,
    /// The addresses and names that were attacked, at most [`MAX_TARGETS`].
    pub targets: BTreeSet<Text>,
    /// Time of the first record.
    pub first: Option<Timestamp>,
    /// Time of the last record.
    pub last: Option<Timestamp>,
    pub records: u64,
}

impl Label {
    pub(super) fn new(index: usize, kind: CampaignKind) -> Self {
        Self {
            id: format!("{}-{index}", kind.name()).into(),
            kind,
            actors: Vec::new(),
            targets: BTreeSet::new(),
            first: None,
            last: None,
            records: 0,
        }
    }

    pub(super) fn count(&mut self, record: &TrafficRecord) {
        self.first.get_or_insert(record.time);
        self.last = Some(record.time);
        self.records += 1;

        let target: Text = match &record.body {
            // A tunnel's target is its domain. Otherwise the resolver is not a target.
            RecordBody::Dns(dns) if matches!(self.kind, CampaignKind::DnsTunnel(_)) => {
                registered_domain(&dns.query).into()
            }
            RecordBody::Conn(conn) if conn.service != Some("dns") => {
                conn.id.resp.to_string().into()
            }
            RecordBody::Ssl(ssl) => ssl.server_name.clone().unwrap_or_default(),
            RecordBody::Auth(auth) => auth.host.clone(),
            RecordBody::Windows(event) => event.computer.clone(),
            RecordBody::Audit(event) => event.host.clone(),
            _ => return,
        };
        if !target.is_empty() && self.targets.len() < MAX_TARGETS {
            self.targets.insert(target);
        }
    }
}

/// Returns the registered domain: the last two labels, or three under a reserved second-level
/// domain.
fn registered_domain(name: &str) -> &str {
    let parts = if name.ends_with(".example") { 2 } else { 3 };
    let at = name.rmatch_indices('.').nth(parts - 1).map_or(0, |(at, _)| at + 1);
    &name[at..]
}

#[cfg(test)]
mod tests {
    use super::registered_domain;

    #[test]
    fn extracts_registered_domain() {
        assert_eq!(registered_domain("a.b.c.quickparts.example"), "quickparts.example");
        assert_eq!(registered_domain("x.t.riverpay.example.net"), "riverpay.example.net");
        assert_eq!(registered_domain("riverpay.example.net"), "riverpay.example.net");
    }
}
