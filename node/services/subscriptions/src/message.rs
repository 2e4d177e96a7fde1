//! The requests and responses about subscriptions.

use crate::config::SubscriptionConfig;
use crate::progress::{Progress, Trigger};
use cluster::rpc::JsonMessage;
use formatting::time;
use serde::{Deserialize, Serialize};

/// A request to any node. Each is answered with all subscriptions.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum SubscriptionRequest {
    List,
    /// Makes the named subscription due.
    Refresh(String),
    /// Like `Refresh`, and accepts that download even if it lacks most of the current version.
    ForceRefresh(String),
}

/// The response to a [`SubscriptionRequest`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubscriptionList {
    pub subscriptions: Vec<SubscriptionView>,
}

impl JsonMessage for SubscriptionRequest {}
impl JsonMessage for SubscriptionList {}

/// A subscription without its secrets. Times are in RFC 3339.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SubscriptionView {
    pub name: String,
    pub kind: String,
    pub host: String,
    /// Whether a refresh with new settings, or one that was requested, has not finished.
    pub is_pending: bool,
    /// The time of the last good download, and a description of its content.
    pub refreshed: Option<String>,
    pub content: Option<String>,
    pub next_refresh: Option<String>,
    /// The reason why the last refresh has failed.
    pub problem: Option<String>,
    /// The result of the last look-back, and the reason why it is incomplete.
    pub look_back: Option<String>,
    pub look_back_problem: Option<String>,
}

impl SubscriptionView {
    pub(crate) fn new(config: &SubscriptionConfig, progress: Progress, trigger: &Trigger) -> Self {
        let is_pending = progress.trigger != *trigger;
        Self {
            name: config.name.clone(),
            kind: config.spec.kind.name().to_owned(),
            host: config.spec.host(),
            is_pending,
            next_refresh: (!is_pending).then(|| time(progress.next_refresh(&config.spec))),
            refreshed: progress.refreshed.map(time),
            content: progress.summary,
            problem: progress.problem,
            look_back: progress.look_back.summary,
            look_back_problem: progress.look_back.problem,
        }
    }

    /// Returns the problems that need attention.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        let refresh = self.problem.as_ref().map(|problem| match &self.refreshed {
            Some(time) => format!("{problem}; the version of {time} stays in use"),
            None => problem.clone(),
        });
        let look_back = self.look_back_problem.as_ref().map(|problem| {
            format!("a part of the archive was not searched for its new indicators: {problem}")
        });
        refresh.into_iter().chain(look_back)
    }
}
