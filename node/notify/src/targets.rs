//! The channel types. Each is implemented in a sibling module.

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

/// The type and destination of a notification channel.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Target {
    /// A webhook with signed requests.
    Webhook(Webhook),
    /// A Slack channel.
    Slack(Slack),
    /// A Microsoft Teams channel.
    Teams(Teams),
    /// A PagerDuty service.
    PagerDuty(PagerDuty),
    /// A Jira Cloud project.
    Jira(Jira),
    /// Email.
    Mail(Mail),
    /// A SIEM, over syslog.
    Syslog(Syslog),
    /// Splunk.
    Splunk(Splunk),
    /// Elasticsearch.
    Elastic(Elastic),
    /// A file in the data directory of the sending node.
    File(Lines),
}

/// A channel's delivery interface.
pub enum Way<'a> {
    /// Receives one message per incident.
    People(&'a dyn Tells),
    /// Receives every change of every finding.
    Programs(&'a dyn Feeds),
}

impl Target {
    /// Returns the channel's delivery interface.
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

    /// Returns whether people read this channel.
    pub const fn is_for_people(&self) -> bool {
        matches!(self.way(), Way::People(_))
    }

    /// Returns the name of the channel type.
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

    /// Returns the destination without secrets, for display.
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

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description that contains no secrets.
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
