//! Lists the values of a finding that a search can match, by field.

use coordination::findings::ReplicatedFinding;
use domain::entity::Entity;
use domain::party::{PartyKind, Role};
use domain::targets::{target_account, target_call, target_host};
use domain::terms::TermKind;
use domain::{Filing, Host, Party, technique};
use std::borrow::Cow;
use std::net::IpAddr;

/// The fields of the host that a finding is about.
const OWN_HOST: &[Field] = &[Field::Entity, Field::Host, Field::Source];

/// A group of a finding's values that a search can be limited to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Field {
    /// All values except hashes, which contain almost any short number.
    Any,
    Entity,
    Host,
    /// The addresses from which the events came.
    Source,
    /// The addresses to which they went.
    Destination,
    User,
    Target,
    Domain,
    Process,
    File,
    Hash,
    Signature,
    Rule,
    Technique,
    Class,
}

/// A searchable value of a finding.
pub(crate) struct Value<'a> {
    /// The fields under which the value is found. With none, only `Field::Any` finds it.
    fields: &'static [Field],
    pub text: Cow<'a, str>,
    pub address: Option<IpAddr>,
}

impl Value<'_> {
    fn is_in(&self, field: Field) -> bool {
        let is_target = self.fields.contains(&Field::Target) && !self.fields.contains(&Field::User);
        self.fields.contains(&field)
            || (field == Field::Destination && is_target)
            || (field == Field::Any && self.fields != [Field::Hash])
    }
}

/// All searchable values of a finding.
pub(crate) struct Values<'a>(Vec<Value<'a>>);

impl<'a> Values<'a> {
    pub fn new(record: &'a ReplicatedFinding, filing: Option<&'a Filing>) -> Self {
        let mut values = Self(Vec::with_capacity(32));
        values.add_entity(&record.entity);

        let class = record.class;
        for name in [class.title(), class.display_title(), class.name(), record.name()] {
            values.add(&[Field::Class], name, None);
        }
        for title in record.rules.iter() {
            values.add(&[Field::Rule], title.as_str(), None);
        }
        for id in record.technique.iter() {
            values.add(&[Field::Technique], technique::label(id), None);
        }
        for target in record.targets.iter() {
            values.add_target(target.as_str());
        }

        if let Some(filing) = filing {
            values.add_filing(filing);
        }
        values
    }

    /// Returns the names of an incident's parties.
    pub fn of_parties(parties: &'a [Party]) -> Self {
        let mut values = Self(Vec::new());
        for party in parties {
            let fields: &[Field] = match (party.kind, party.role) {
                (PartyKind::Host, Role::Target) => &[Field::Target],
                (PartyKind::Host, _) => &[Field::Host, Field::Source],
                (PartyKind::Account, _) => &[Field::User],
                (PartyKind::Domain, _) => &[Field::Domain],
                (PartyKind::Address, Role::Attacker) => &[Field::Source],
                (PartyKind::Address | PartyKind::Key | PartyKind::Credential, _) => &[],
            };
            for name in party.names() {
                values.add(fields, name.as_str(), name.parse().ok());
            }
        }
        values
    }

    pub fn of(&self, field: Field) -> impl Iterator<Item = &Value<'a>> {
        self.0.iter().filter(move |value| value.is_in(field))
    }

    pub fn ports(&self) -> impl Iterator<Item = u16> {
        self.of(Field::Target).filter_map(|value| target_host(&value.text)?.1)
    }

    fn add(
        &mut self,
        fields: &'static [Field],
        text: impl Into<Cow<'a, str>>,
        address: Option<IpAddr>,
    ) {
        self.0.push(Value { fields, text: text.into(), address });
    }

    fn add_entity(&mut self, entity: &'a Entity) {
        match entity {
            Entity::Host(host) => {
                self.add(OWN_HOST, entity.with_text(str::to_owned), address_of(host));
            }
            Entity::User(name) => self.add(&[Field::Entity, Field::User], name.as_str(), None),
            Entity::Source(name) => {
                // A finding about a flood is named `many sources against HOST`.
                let target = entity.crowd_target();
                self.add(OWN_HOST, name.as_str(), target.as_ref().and_then(address_of));
            }
        }
    }

    /// Adds a target, which names an account, an address, an API call or else a domain.
    fn add_target(&mut self, target: &'a str) {
        let address = target_host(target).and_then(|(host, _)| address_of(&host));
        if let Some(name) = target_account(target) {
            self.add(&[Field::Target, Field::User], name, None);
        } else if address.is_none() && target_call(target).is_none() {
            self.add(&[Field::Target, Field::Domain], target, None);
        } else {
            self.add(&[Field::Target], target, address);
        }
    }

    /// Adds the values of the finding's filing: the names that were collected from its events.
    fn add_filing(&mut self, filing: &'a Filing) {
        if let Some((_, name)) = &filing.host_name {
            self.add(OWN_HOST, name.as_str(), None);
        }
        for (_, host) in filing.victim.iter() {
            self.add(&[Field::Target], host.to_string(), address_of(host));
        }

        for (kind, text) in filing.terms.iter() {
            match kind {
                TermKind::User | TermKind::Principal => self.add(&[Field::User], text, None),
                TermKind::Destination => self.add(&[Field::Target], text, text.parse().ok()),
                TermKind::Key => self.add(&[], text, None),
                // Names that only stand for each other are found through the incident's parties.
                TermKind::Synonym => {}
                // These terms are records for the grouping, and not names.
                TermKind::Activity | TermKind::Reach => {}
                TermKind::Alias => self.add(OWN_HOST, text, text.parse().ok()),
                TermKind::Origin => self.add(&[Field::Source], text, text.parse().ok()),
                // The direction of a peer is not kept.
                TermKind::Peer => {
                    self.add(&[Field::Source, Field::Destination], text, text.parse().ok())
                }
                TermKind::Domain => self.add(&[Field::Domain], text, text.parse().ok()),
                TermKind::Process => self.add(&[Field::Process, Field::File], text, None),
                TermKind::File => self.add(&[Field::File], text, None),
                TermKind::Hash => self.add(&[Field::Hash], text, None),
                TermKind::Signature => self.add(&[Field::Signature], text, None),
                // This term is a description of a flood for the text of its incident.
                TermKind::Flood => {}
                TermKind::Technique => self.add(&[Field::Technique], technique::label(text), None),
                // Only their own filters, such as `country:DE`, match these, directly in the
                // filing.
                TermKind::Criticality | TermKind::Country | TermKind::Asn => {}
                TermKind::Asset | TermKind::Network | TermKind::Owner | TermKind::Zone => {
                    self.add(&[], text, None);
                }
            }
        }
    }
}

pub(crate) const fn address_of(host: &Host) -> Option<IpAddr> {
    if let Host::Ip(address) = host { Some(*address) } else { None }
}
