//! The values that a finding, its incident and the parties offer to a playbook's variables.

use cluster::replication::ReplicatedFinding;
use domain::Party;
use domain::entity::Entity;
use domain::party::{PartyKind, Role};
use incidents::IncidentRecord;
use response::document::Playbook;
use std::collections::BTreeMap;
use std::net::IpAddr;

/// A finding supplies at most one of these.
const ENTITY_VARIABLES: [&str; 4] = ["__address__", "__host__", "__account__", "__target__"];

/// The variables that name what a playbook acts on.
pub(super) const PARTY_VARIABLES: [&str; 6] =
    ["__address__", "__host__", "__principal__", "__account__", "__key__", "__target__"];

/// Returns the variables for a party without which a playbook cannot start.
pub(super) fn required_party_variables(playbook: &Playbook) -> Vec<&'static str> {
    let is_required = |name: &&str| {
        let declared = playbook.playbook_variables.get(*name);
        declared.is_some_and(|variable| variable.external && variable.value.is_none())
    };
    PARTY_VARIABLES.into_iter().filter(is_required).collect()
}

/// Returns the values under which playbooks may act on a party. A host of the organization is
/// an address only if it attacks, because playbooks block those.
pub(super) fn party_variables(party: &Party) -> BTreeMap<&'static str, &str> {
    let name = party.name.as_str();
    let mut values = BTreeMap::new();
    match (party.role, party.kind) {
        (Role::Target, PartyKind::Host) => values.extend([("__target__", name)]),
        (Role::Target, _) | (_, PartyKind::Domain | PartyKind::Credential) => {}
        (_, PartyKind::Address) => values.extend([("__address__", name)]),
        (role, PartyKind::Host) => {
            values.insert("__host__", name);
            let address = party.names().find(|name| name.parse::<IpAddr>().is_ok());
            let blockable = address.filter(|_| role == Role::Attacker);
            values.extend(blockable.map(|address| ("__address__", address.as_str())));
        }
        (_, PartyKind::Account) => {
            if identity::is_qualified_account(name) {
                values.insert("__principal__", name);
            }
            values.extend(identity::logon_name(name).map(|logon| ("__account__", logon)));
        }
        (_, PartyKind::Key) => values.extend([("__key__", name)]),
    }
    values
}

/// Returns whether a playbook can act on the kind of entity that a finding is about.
pub(super) fn accepts_entity(playbook: &Playbook, record: &ReplicatedFinding) -> bool {
    let supplied = finding_variables(record);

    // A playbook that requires several kinds is accepted, so that its failure to start is reported.
    let mut required = required_party_variables(playbook);
    required.retain(|name| ENTITY_VARIABLES.contains(name));
    required.is_empty() || required.iter().any(|name| supplied.contains_key(*name))
}

/// Returns those of an incident's values that `playbook` expects. They override the finding's.
pub(super) fn incident_variables(
    playbook: &Playbook,
    incident: &IncidentRecord,
) -> BTreeMap<String, String> {
    let mut values = BTreeMap::from([
        ("__incident__".to_owned(), incident.id.to_string()),
        ("__severity__".to_owned(), incident.summary.severity.name().to_owned()),
    ]);
    let declared = &playbook.playbook_variables;
    values.retain(|name, _| declared.get(name).is_some_and(|variable| variable.external));
    values
}

pub(super) fn finding_variables(record: &ReplicatedFinding) -> BTreeMap<String, String> {
    let entity = record.entity.to_string();
    let mut values = BTreeMap::from([
        ("__finding__".to_owned(), record.id.to_string()),
        ("__class__".into(), record.class.name().into()),
        ("__severity__".into(), record.effective_severity().name().into()),
    ]);

    let name = match &record.entity {
        Entity::Host(_) if entity.parse::<IpAddr>().is_ok() => "__address__",
        Entity::Host(_) => "__host__",
        Entity::User(_) => "__account__",
        Entity::Source(_) => {
            // This is the victim of an attack by many sources. As `__address__`, a playbook would
            // block it.
            if let Some(target) = record.entity.crowd_target() {
                values.insert("__target__".into(), target.to_string());
            }
            return values;
        }
    };
    values.insert(name.into(), entity);
    values
}
