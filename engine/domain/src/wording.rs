//! The words in which people read about a finding. Exports keep the names that integrations match.

use crate::entity::Entity;
use crate::findings::{Finding, FindingClass};

impl FindingClass {
    /// Returns [`Self::title`] as people see it.
    pub const fn display_title(self) -> &'static str {
        match self {
            // A log does not show whether an account's owner or an intruder used it.
            Self::InsiderMisuse => "Account Misuse",
            other => other.title(),
        }
    }
}

/// The part that a finding's entity has in its activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntityRole {
    Actor,
    /// An account whose password was guessed at, in a log that names no source.
    Victim,
    /// A host whose own log reports the activity.
    Location,
}

impl EntityRole {
    pub const fn preposition(self) -> &'static str {
        match self {
            Self::Actor => "by",
            Self::Victim => "against",
            Self::Location => "on",
        }
    }
}

impl Finding {
    pub fn entity_role(&self) -> EntityRole {
        let is_own_target = self.entity.with_text(|name| self.targets.counts.contains_key(name));
        match self.entity {
            Entity::User(_) if self.class == FindingClass::BruteForce => EntityRole::Victim,
            Entity::Host(_) if is_own_target => EntityRole::Location,
            _ => EntityRole::Actor,
        }
    }

    /// Returns a phrase such as `Brute Force against ann`. The entity's name may need escaping.
    pub fn headline(&self) -> String {
        let preposition = self.entity_role().preposition();
        format!("{} {preposition} {}", self.display_name(), self.entity)
    }

    /// Returns [`Self::name`] as people see it.
    pub fn display_name(&self) -> &'static str {
        let has_own_name = self.is_hypothesis() || self.is_denial_of_service();
        if has_own_name { self.name() } else { self.class.display_title() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::findings::{FindingId, Indicators};
    use crate::{Host, Severity, Timestamp};
    use std::collections::BTreeMap;

    fn finding_at_dc1(entity: Entity, class: FindingClass) -> Finding {
        Finding {
            id: FindingId(1),
            entity,
            class,
            technique: None,
            severity: Severity::High,
            score: 0.0,
            first_seen: Timestamp::default(),
            last_seen: Timestamp::default(),
            count: 1,
            targets: Indicators { counts: [("dc1".into(), 1)].into(), overflow: 0 },
            rules: Indicators::default(),
            voters: BTreeMap::new(),
            missing: BTreeMap::new(),
            labels: Indicators::default(),
        }
    }

    #[test]
    fn headline_blames_only_the_source() {
        let headline = |entity| finding_at_dc1(entity, FindingClass::BruteForce).headline();

        assert_eq!(headline(Entity::Host(Host::parse("10.0.0.5"))), "Brute Force by 10.0.0.5");
        assert_eq!(headline(Entity::Host(Host::parse("dc1"))), "Brute Force on dc1");
        assert_eq!(headline(Entity::User("ann".into())), "Brute Force against ann");
    }

    #[test]
    fn misuse_names_an_insider_only_in_exports() {
        let misuse = finding_at_dc1(Entity::User("ann".into()), FindingClass::InsiderMisuse);

        assert_eq!(misuse.headline(), "Account Misuse by ann");
        assert_eq!(misuse.name(), "Insider Misuse");
    }
}
