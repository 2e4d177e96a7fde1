//! What a site says of responses: a document that all nodes get, written by people.

use response::actions::Site;
use response::choice::Criticality;
use response::safety::Entry;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::entropy::mix64;
use threat::{EntityId, Severity, ThreatClass};

/// What a site says of responses.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// Where people open the console, for links to runs.
    pub console: Option<String>,
    /// What it acts with, and what no response may do.
    pub site: Site,
    /// How much the organisation depends on hosts, accounts and networks: lists by `low`, `medium`,
    /// `high` and `critical`. What is in none is medium.
    pub criticality: BTreeMap<Criticality, Vec<Entry>>,
    /// Playbooks that begin by themselves.
    pub automatic: Vec<Automatic>,
}

/// When a playbook begins by itself: once for each finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Automatic {
    /// The name of the playbook. Its active version is run.
    pub playbook: String,
    /// Another one, which half of all entities get in its place, to see which succeeds more often.
    #[serde(default)]
    pub against: Option<String>,
    /// For findings at least as severe: `medium`, `high` or `critical`.
    pub severity: String,
    /// For findings of these classes, such as `brute_force`; all without any.
    #[serde(default)]
    pub classes: Vec<String>,
    /// Whether a person has to agree to each step that acts.
    #[serde(default = "yes")]
    pub approval: bool,
}

const fn yes() -> bool {
    true
}

impl Config {
    /// Reads such a document.
    ///
    /// # Errors
    /// What is wrong, with its line.
    pub fn read(text: &[u8]) -> Result<Self, String> {
        let text = std::str::from_utf8(text).map_err(|_| "it is not UTF-8".to_owned())?;
        let config: Self = toml::from_str(text).map_err(|error| error.to_string())?;
        config.site.check()?;
        let is_url = |url: &String| url.starts_with("https://") || url.starts_with("http://");
        if !config.console.iter().all(is_url) {
            return Err("console is an address such as https://watchfire.example.net".into());
        }
        for automatic in &config.automatic {
            automatic.severity()?;
            let unknown = automatic.classes.iter().find(|name| class(name).is_none());
            if let Some(name) = unknown {
                let known: Vec<&str> = ThreatClass::ALL.iter().map(|class| class.name()).collect();
                return Err(format!("{name:?} is no class of findings: {}", known.join(", ")));
            }
        }
        Ok(config)
    }

    /// Where a person answers a run, after signing in.
    pub fn link(&self, run: &str) -> Option<String> {
        Some(format!("{}/responses?run={run}", self.console.as_ref()?.trim_end_matches('/')))
    }

    /// How much the organisation depends on a host or an account.
    pub fn criticality_of(&self, name: &str) -> Criticality {
        let mut all = self.criticality.iter().rev();
        let found = all.find(|(_, entries)| entries.iter().any(|entry| entry.is(name)));
        found.map_or(Criticality::Medium, |(criticality, _)| *criticality)
    }
}

fn class(name: &str) -> Option<ThreatClass> {
    ThreatClass::ALL.into_iter().find(|class| class.name() == name)
}

impl Automatic {
    fn severity(&self) -> Result<Severity, String> {
        let known = [Severity::Medium, Severity::High, Severity::Critical];
        let found = Severity::parse(&self.severity).filter(|severity| known.contains(severity));
        found.ok_or_else(|| format!("{:?} is none of medium, high and critical", self.severity))
    }

    /// The playbook for an entity: always the same, so that neither gains by the other.
    pub fn arm(&self, entity: EntityId) -> &str {
        self.against.as_ref().filter(|_| mix64(entity.0) >> 63 == 1).unwrap_or(&self.playbook)
    }

    /// Whether it is for such a finding.
    pub fn wants(&self, class: ThreatClass, severity: Severity) -> bool {
        let classes = &self.classes;
        self.severity().is_ok_and(|least| severity >= least)
            && (classes.is_empty() || classes.iter().any(|name| name == class.name()))
    }
}
