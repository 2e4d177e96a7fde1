//! The site's response configuration, a user-written document that is replicated to all nodes.

use crate::cache::ActivePlaybook;
use cluster::replication::ReplicatedFinding;
use coordination::control_log::limits::MAX_RUNS;
use domain::entropy::mix64;
use domain::{EntityId, FindingClass, Severity, Timestamp};
use host::tls::{TlsError, TlsOptions};
use response::actions::confinement::LocalActuators;
use response::actions::ldap::LDAPS_PORT;
use response::actions::{Actuator, SiteConfig, SiteConfigError};
use response::document::Id;
use response::safety::ProtectedEntry;
use response::selection::Criticality;
use search::findings::{Query, QueryError};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Stands for the playbook that the selector ranks highest, unless a playbook has this name.
pub const BEST: &str = "best";

/// The default of `min_success`: a playbook must be more likely to succeed than to fail.
pub const DEFAULT_MIN_SUCCESS: f64 = 0.5;

/// The default of `automatic_runs_per_hour`, which leaves room for manual runs, and keeps recent
/// ones long enough to be undone.
pub const DEFAULT_AUTOMATIC_RUNS: usize = 64;

/// Automatic runs are counted among the stored ones, so those of an hour must all fit.
const MAX_AUTOMATIC_RUNS: usize = MAX_RUNS;

/// The reason why a response configuration is refused.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the file is not valid UTF-8")]
    Encoding,
    #[error("{reason}")]
    Syntax { reason: String },
    #[error(transparent)]
    Site(#[from] SiteConfigError),
    #[error("a key under [tls] must be HOST or HOST:PORT, not a URL")]
    TlsKey,
    #[error("tls.{host:?}: {error}")]
    Tls { host: String, error: TlsError },
    #[error("`console` must be a URL such as https://watchfire.example.net")]
    ConsoleUrl,
    #[error("`automatic_runs_per_hour` must be from 1 to {MAX_AUTOMATIC_RUNS}")]
    RunLimit,
    #[error("invalid severity {0:?}: use medium, high or critical")]
    Severity(String),
    #[error("unknown finding class {name:?}: use {known}")]
    Class { name: String, known: String },
    #[error("`min_success` requires playbook = \"{BEST}\"")]
    MinSuccessWithoutBest,
    #[error("`min_success` must be a probability from 0 to 1, not {0}")]
    MinSuccessRange(f64),
    #[error("[regions] lists {0:?}, which has no node: see `watchfire region status`")]
    UnknownRegion(String),
    #[error(
        "[regions] lists integration {0:?}: use one of `site.actuators` whose blocks expire, of \
         type nftables or crowdsec"
    )]
    RegionalActuator(String),
    #[error("`detached` requires [regions] with each region's integrations, as in eu = [\"fw\"]")]
    DetachedWithoutRegions,
    #[error("`detached` requires approval = false, because a cut-off region accepts no approvals")]
    DetachedWithApproval,
    #[error("`detached` approves a certain playbook: name it in place of \"{BEST}\"")]
    DetachedWithBest,
    #[error("`query` and `include_noise` require on = \"incident\"")]
    FilterWithoutIncident,
    #[error("invalid query {text:?}: {error}")]
    Query { text: String, error: QueryError },
}

/// The actuators that each region may use while it is cut off from the quorum.
pub type Regions = BTreeMap<String, LocalActuators>;

/// The contents of `response.toml`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ResponseConfig {
    /// Base URL of the console, used for links to runs.
    pub console: Option<String>,
    pub site: SiteConfig,
    /// Hosts, accounts and networks by business criticality: `low`, `medium`, `high` or `critical`.
    /// Unlisted ones are medium.
    pub criticality: BTreeMap<Criticality, Vec<ProtectedEntry>>,
    pub automatic: Vec<AutomaticRule>,
    /// The limit on automatic runs. The default is [`DEFAULT_AUTOMATIC_RUNS`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub automatic_runs_per_hour: Option<usize>,
    /// The shell steps that treat any text as data, and so take it without approval.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub safe_for_text: Vec<StepName>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub regions: Option<Regions>,
    /// The TLS settings of actuators and other HTTP targets, by `HOST:PORT` or `HOST`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tls: BTreeMap<String, TlsOptions>,
}

/// A step of a published playbook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepName {
    pub playbook: String,
    /// The step's name or ID.
    pub step: String,
}

/// The kind of record that triggers an automatic rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Subscription {
    /// The playbook runs once for each finding.
    Finding,
    /// The playbook runs once for each incident and entity.
    Incident,
}

/// A rule that starts a playbook for matching findings or incidents.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AutomaticRule {
    /// Findings by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on: Option<Subscription>,
    /// Name of the playbook, whose active version is run, or [`BEST`].
    pub playbook: String,
    /// With [`BEST`], the lowest estimated success probability at which a playbook starts.
    #[serde(default)]
    pub min_success: Option<f64>,
    /// The playbook that half of all entities get instead, for an A/B test of success rates.
    #[serde(default)]
    pub against: Option<String>,
    /// Minimum severity: `medium`, `high` or `critical`.
    pub severity: String,
    /// Finding classes to match, such as `brute_force`. Empty matches all.
    #[serde(default)]
    pub classes: Vec<String>,
    /// A search that the incident must match, such as `chain:* relevance>=0.5`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
    /// Whether an incident's findings count even if they resemble false positives.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub include_noise: Option<bool>,
    /// Whether every action step requires approval.
    #[serde(default = "default_approval")]
    pub approval: bool,
    /// Whether a region that is cut off from the quorum applies the rule on its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detached: Option<bool>,
}

const fn default_approval() -> bool {
    true
}

impl ResponseConfig {
    /// Returns the TLS settings for a URL.
    pub fn tls_for(&self, url: &str) -> TlsOptions {
        let Ok(uri) = url.parse::<ureq::http::Uri>() else { return TlsOptions::default() };
        let host = uri.host().unwrap_or_default();
        let find = |key: &str| self.tls.iter().find(|(name, _)| name.eq_ignore_ascii_case(key));
        let default_port = if uri.scheme_str() == Some("ldaps") { LDAPS_PORT } else { 443 };
        let found =
            find(&format!("{host}:{}", uri.port_u16().unwrap_or(default_port))).or(find(host));
        found.map(|(_, options)| options.clone()).unwrap_or_default()
    }

    /// Parses and validates the document.
    ///
    /// # Errors
    /// Returns a description of the problem, with the line number for syntax errors.
    pub fn parse(text: &[u8]) -> Result<Self, Error> {
        let text = std::str::from_utf8(text).map_err(|_| Error::Encoding)?;
        let config: Self =
            toml::from_str(text).map_err(|error| Error::Syntax { reason: error.to_string() })?;

        config.site.check()?;
        for (host, options) in &config.tls {
            if host.contains('/') {
                return Err(Error::TlsKey);
            }
            options.check().map_err(|error| Error::Tls { host: host.clone(), error })?;
        }

        let is_url = |url: &String| url.starts_with("https://") || url.starts_with("http://");
        if !config.console.iter().all(is_url) {
            return Err(Error::ConsoleUrl);
        }
        if !(1..=MAX_AUTOMATIC_RUNS).contains(&config.automatic_run_limit()) {
            return Err(Error::RunLimit);
        }
        for rule in &config.automatic {
            rule.severity()?;
            rule.check_min_success()?;
            rule.check_classes()?;
            rule.check_incident_filter()?;
        }
        config.check_detached()?;
        Ok(config)
    }

    fn check_detached(&self) -> Result<(), Error> {
        let regions = self.regions.iter().flat_map(BTreeMap::values);
        let local: Vec<&String> = regions.flat_map(|LocalActuators(names)| names).collect();
        for &name in &local {
            if !self.site.actuators.get(name).is_some_and(Actuator::has_expiring_blocks) {
                return Err(Error::RegionalActuator(name.clone()));
            }
        }

        for rule in self.automatic.iter().filter(|rule| rule.runs_detached()) {
            if local.is_empty() {
                return Err(Error::DetachedWithoutRegions);
            }
            if rule.approval {
                return Err(Error::DetachedWithApproval);
            }
            if rule.names_best() {
                return Err(Error::DetachedWithBest);
            }
        }
        Ok(())
    }

    /// Checks the meaning of the rules' searches, which a stored configuration need not pass.
    pub(crate) fn check_queries(&self) -> Result<(), Error> {
        self.automatic.iter().try_for_each(AutomaticRule::check_meaning)
    }

    pub(crate) fn is_safe_for_text(&self, active: &ActivePlaybook, id: &Id) -> bool {
        let name = active.playbook.workflow.get(id).map(|step| &step.name);
        let mut declared = self.safe_for_text.iter().filter(|safe| safe.playbook == *active.name);
        declared.any(|safe| safe.step == *id || (Some(&safe.step) == name && !safe.step.is_empty()))
    }

    /// Returns the IDs of the declared steps. An ID that a copy of the playbook shares, and that is
    /// not declared there, does not count, because a run may call both.
    pub(crate) fn steps_safe_for_text(&self, called: &[&ActivePlaybook]) -> BTreeSet<Id> {
        let steps = called.iter().flat_map(|active| {
            active.playbook.workflow.keys().map(|id| (id, self.is_safe_for_text(active, id)))
        });
        let undeclared: BTreeSet<&Id> =
            steps.clone().filter(|(_, is_safe)| !is_safe).map(|(id, _)| id).collect();
        steps.map(|(id, _)| id).filter(|id| !undeclared.contains(id)).cloned().collect()
    }

    pub(crate) fn local_actuators(&self, region: &str) -> Option<&LocalActuators> {
        self.regions.as_ref()?.get(region)
    }

    pub(crate) fn incident_rules(&self) -> Vec<&AutomaticRule> {
        self.automatic.iter().filter(|rule| rule.is_on_incidents()).collect()
    }

    pub(crate) fn automatic_run_limit(&self) -> usize {
        self.automatic_runs_per_hour.unwrap_or(DEFAULT_AUTOMATIC_RUNS)
    }

    /// Returns the rules whose runs need no approval.
    pub(crate) fn unattended_rules(&self) -> impl Iterator<Item = &AutomaticRule> {
        self.automatic.iter().filter(|rule| !rule.approval)
    }

    pub fn link(&self, run: &str) -> Option<String> {
        Some(format!("{}/responses?run={run}", self.console.as_ref()?.trim_end_matches('/')))
    }

    pub fn criticality_of(&self, name: &str) -> Criticality {
        let mut highest_first = self.criticality.iter().rev();
        let found =
            highest_first.find(|(_, entries)| entries.iter().any(|entry| entry.matches(name)));
        found.map_or(Criticality::Medium, |(criticality, _)| *criticality)
    }
}

impl AutomaticRule {
    fn severity(&self) -> Result<Severity, Error> {
        let known = [Severity::Medium, Severity::High, Severity::Critical];
        let found = Severity::parse(&self.severity).filter(|severity| known.contains(severity));
        found.ok_or_else(|| Error::Severity(self.severity.clone()))
    }

    pub(crate) fn names_best(&self) -> bool {
        self.names(BEST)
    }

    pub(crate) fn names(&self, playbook: &str) -> bool {
        self.playbook == playbook || self.against.as_deref() == Some(playbook)
    }

    pub(crate) fn runs_detached(&self) -> bool {
        self.detached == Some(true)
    }

    fn check_classes(&self) -> Result<(), Error> {
        let known = FindingClass::ALL.map(|class| class.name());
        match self.classes.iter().find(|name| !known.contains(&name.as_str())) {
            Some(name) => Err(Error::Class { name: name.clone(), known: known.join(", ") }),
            None => Ok(()),
        }
    }

    fn is_on_incidents(&self) -> bool {
        self.on == Some(Subscription::Incident)
    }

    pub(crate) fn includes_noise(&self) -> bool {
        self.include_noise == Some(true)
    }

    /// Parses the rule's search, whose relative times count from `now`.
    pub(crate) fn query(&self, now: Timestamp) -> Result<Query, Error> {
        let Some(text) = &self.query else { return Ok(Query::default()) };
        Query::parse_stored(text, now).map_err(|error| Error::Query { text: text.clone(), error })
    }

    /// Refuses a search that would not select what its author means.
    fn check_meaning(&self) -> Result<(), Error> {
        let Some(text) = &self.query else { return Ok(()) };
        Query::check_meaning(text).map_err(|error| Error::Query { text: text.clone(), error })
    }

    fn check_incident_filter(&self) -> Result<(), Error> {
        if !self.is_on_incidents() && (self.query.is_some() || self.include_noise.is_some()) {
            return Err(Error::FilterWithoutIncident);
        }
        self.query(Timestamp::default()).map(drop)
    }

    fn check_min_success(&self) -> Result<(), Error> {
        match self.min_success {
            Some(_) if !self.names_best() => Err(Error::MinSuccessWithoutBest),
            Some(value) if !(0.0..=1.0).contains(&value) => Err(Error::MinSuccessRange(value)),
            _ => Ok(()),
        }
    }

    /// Returns the playbook for an entity: its arm of the A/B test, if there is one. The assignment
    /// is stable, so that neither playbook benefits from the other's effects.
    pub fn arm(&self, entity: EntityId) -> &str {
        let is_in_second_half = mix64(entity.0) >> 63 == 1;
        match &self.against {
            Some(against) if is_in_second_half => against,
            _ => &self.playbook,
        }
    }

    pub(crate) fn accepts_severity(&self, severity: Severity) -> bool {
        self.severity().is_ok_and(|min| severity >= min)
    }

    pub(crate) fn accepts_class(&self, class: FindingClass) -> bool {
        self.classes.is_empty() || self.classes.iter().any(|name| name == class.name())
    }

    /// Returns whether this is a rule on findings that matches `record`.
    pub(crate) fn applies_to(&self, record: &ReplicatedFinding) -> bool {
        !self.is_on_incidents()
            && self.accepts_severity(record.effective_severity())
            && self.accepts_class(record.class)
    }
}
