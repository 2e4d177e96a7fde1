//! All kinds of targets. Each has a file of its own beside this one.

use super::elastic::Elastic;
use super::file::Lines;
use super::jira::Jira;
use super::mail::Mail;
use super::pagerduty::PagerDuty;
use super::sending::{Feeds, Tells};
use super::slack::Slack;
use super::splunk::Splunk;
use super::syslog::Syslog;
use super::teams::Teams;
use super::webhook::Webhook;
use host::address::Allowed;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Where findings are told.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Target {
    /// A program, by signed requests.
    Webhook(Webhook),
    /// A channel of Slack.
    Slack(Slack),
    /// A channel of Microsoft Teams.
    Teams(Teams),
    /// A service of PagerDuty.
    PagerDuty(PagerDuty),
    /// A project of Jira Cloud.
    Jira(Jira),
    /// People, by mail.
    Mail(Mail),
    /// A SIEM by syslog.
    Syslog(Syslog),
    /// Splunk.
    Splunk(Splunk),
    /// Elasticsearch.
    Elastic(Elastic),
    /// A file in the folder of the node that sends.
    File(Lines),
}

/// How a target is told.
pub enum Way<'a> {
    /// One message for an attack.
    People(&'a dyn Tells),
    /// Each change of each finding.
    Programs(&'a dyn Feeds),
}

impl Target {
    /// How it is told.
    pub const fn way(&self) -> Way<'_> {
        match self {
            Self::Webhook(it) => Way::Programs(it),
            Self::Slack(it) => Way::People(it),
            Self::Teams(it) => Way::People(it),
            Self::PagerDuty(it) => Way::People(it),
            Self::Jira(it) => Way::People(it),
            Self::Mail(it) => Way::People(it),
            Self::Syslog(it) => Way::Programs(it),
            Self::Splunk(it) => Way::Programs(it),
            Self::Elastic(it) => Way::Programs(it),
            Self::File(it) => Way::Programs(it),
        }
    }

    /// Whether people read it.
    pub const fn is_for_people(&self) -> bool {
        matches!(self.way(), Way::People(_))
    }

    /// What it is, in a word.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Webhook(_) => "webhook",
            Self::Slack(_) => "slack",
            Self::Teams(_) => "teams",
            Self::PagerDuty(_) => "pagerduty",
            Self::Jira(_) => "jira",
            Self::Mail(_) => "mail",
            Self::Syslog(_) => "syslog",
            Self::Splunk(_) => "splunk",
            Self::Elastic(_) => "elastic",
            Self::File(_) => "file",
        }
    }

    /// Where it is, without what is secret.
    pub fn place(&self) -> String {
        match self {
            Self::Webhook(it) => it.place(),
            Self::Slack(it) => it.place(),
            Self::Teams(it) => it.place(),
            Self::PagerDuty(it) => it.place(),
            Self::Jira(it) => it.place(),
            Self::Mail(it) => it.place(),
            Self::Syslog(it) => it.place(),
            Self::Splunk(it) => it.place(),
            Self::Elastic(it) => it.place(),
            Self::File(_) => "the folder notify of the node that sends".into(),
        }
    }

    /// Refuses what cannot be.
    ///
    /// # Errors
    /// What is wrong, without what is secret.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        match self {
            Self::Webhook(it) => it.check(allowed),
            Self::Slack(it) => it.check(allowed),
            Self::Teams(it) => it.check(allowed),
            Self::PagerDuty(it) => it.check(allowed),
            Self::Jira(it) => it.check(allowed),
            Self::Mail(it) => it.check(allowed),
            Self::Syslog(it) => it.check(allowed),
            Self::Splunk(it) => it.check(allowed),
            Self::Elastic(it) => it.check(allowed),
            Self::File(_) => Ok(()),
        }
    }
}
