//! The channel types. Each is implemented in a submodule.

pub mod elastic;
pub mod file;
pub mod jira;
pub mod mail;
pub mod pagerduty;
pub mod slack;
pub mod splunk;
pub mod syslog;
pub mod teams;
pub mod webhook;

use super::protocol::{HumanChannel, MachineChannel};
use elastic::ElasticChannel;
use file::FileChannel;
use host::address::EgressPolicy;
use jira::JiraChannel;
use mail::MailChannel;
use pagerduty::PagerDutyChannel;
use serde::{Deserialize, Serialize};
use slack::SlackChannel;
use splunk::SplunkChannel;
use syslog::SyslogChannel;
use teams::TeamsChannel;
use utoipa::ToSchema;
use webhook::WebhookChannel;

/// The type and destination of a notification channel.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "lowercase")]
#[schema(as = Target)]
pub enum Channel {
    /// A webhook with signed requests.
    Webhook(WebhookChannel),
    /// A Slack channel.
    Slack(SlackChannel),
    /// A Microsoft Teams channel.
    Teams(TeamsChannel),
    /// A PagerDuty service.
    PagerDuty(PagerDutyChannel),
    /// A Jira Cloud project.
    Jira(JiraChannel),
    /// Email.
    Mail(MailChannel),
    /// A SIEM, over syslog.
    Syslog(SyslogChannel),
    /// Splunk.
    Splunk(SplunkChannel),
    /// Elasticsearch.
    Elastic(ElasticChannel),
    /// A file in the data directory of the sending node.
    File(FileChannel),
}

/// A channel's delivery interface.
pub enum ChannelDriver<'a> {
    /// Receives one message per incident.
    Human(&'a dyn HumanChannel),
    /// Receives every change of every finding.
    Machine(&'a dyn MachineChannel),
}

impl Channel {
    /// Returns the channel's delivery interface.
    pub const fn driver(&self) -> ChannelDriver<'_> {
        match self {
            Self::Webhook(it) => ChannelDriver::Machine(it),
            Self::Slack(it) => ChannelDriver::Human(it),
            Self::Teams(it) => ChannelDriver::Human(it),
            Self::PagerDuty(it) => ChannelDriver::Human(it),
            Self::Jira(it) => ChannelDriver::Human(it),
            Self::Mail(it) => ChannelDriver::Human(it),
            Self::Syslog(it) => ChannelDriver::Machine(it),
            Self::Splunk(it) => ChannelDriver::Machine(it),
            Self::Elastic(it) => ChannelDriver::Machine(it),
            Self::File(it) => ChannelDriver::Machine(it),
        }
    }

    /// Returns whether people read this channel.
    pub const fn is_human(&self) -> bool {
        matches!(self.driver(), ChannelDriver::Human(_))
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
    pub fn destination(&self) -> String {
        match self {
            Self::Webhook(it) => it.destination(),
            Self::Slack(it) => it.destination(),
            Self::Teams(it) => it.destination(),
            Self::PagerDuty(it) => it.destination(),
            Self::Jira(it) => it.destination(),
            Self::Mail(it) => it.destination(),
            Self::Syslog(it) => it.destination(),
            Self::Splunk(it) => it.destination(),
            Self::Elastic(it) => it.destination(),
            Self::File(_) => "the folder notify of the node that sends".into(),
        }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description that contains no secrets.
    pub fn check(&self, policy: EgressPolicy) -> Result<(), String> {
        match self {
            Self::Webhook(it) => it.check(policy),
            Self::Slack(it) => it.check(policy),
            Self::Teams(it) => it.check(policy),
            Self::PagerDuty(it) => it.check(policy),
            Self::Jira(it) => it.check(policy),
            Self::Mail(it) => it.check(policy),
            Self::Syslog(it) => it.check(policy),
            Self::Splunk(it) => it.check(policy),
            Self::Elastic(it) => it.check(policy),
            Self::File(_) => Ok(()),
        }
    }
}
