//! Combines the parties that several groups of findings, or searches, have named.

use domain::Party;
use domain::party::Role;
use std::collections::BTreeMap;

/// The most parties of one role. An incident counts its further attackers as actors.
pub(crate) const MAX_PER_ROLE: usize = 16;

/// Adds the parties of another list.
pub(crate) fn merge(parties: &mut Vec<Party>, others: Vec<Party>) {
    for other in others {
        let is_same = |party: &&mut Party| party.kind == other.kind && party.is_named(&other.name);
        match parties.iter_mut().find(is_same) {
            Some(party) if party.role.combined_with(other.role) != party.role => *party = other,
            Some(_) => {}
            None => parties.push(other),
        }
    }

    parties.sort_by_key(|party| (party.role, party.kind));
    let mut counts = BTreeMap::<Role, usize>::new();
    parties.retain(|party| {
        let count = counts.entry(party.role).or_default();
        *count += 1;
        *count <= MAX_PER_ROLE
    });
}
