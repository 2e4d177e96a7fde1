//! Searches the archive for new indicators, and reports each match of that or of another backtest
//! as a record of its own.
//!
//! The built-in parser `watchfire-look-back` and its rules turn those records into findings, which
//! join incidents and reach the channels like any other.

use super::{Subscriptions, SubscriptionsDeps};
use crate::config::SubscriptionConfig;
use crate::progress::LookBackProgress;
use archive::MatchSink;
use cluster::BoxFuture;
use datapath::protocol::message::Durability;
use domain::Timestamp;
use domain::entity::Entity;
use formatting::{plural, time};
use host::clock::wall;
use host::timezone::Timezone;
use ingest::gateway::PushRequest;
use search::{BacktestReport, BacktestRequest, BacktestSubject, PastMatch};
use serde_json::{Value, json};
use std::collections::BTreeMap;

const TIMEOUT_SECS: u64 = 1_800;

/// The pause after a search, as a multiple of its duration. It keeps a feed that changes often from
/// occupying a large archive.
const PAUSE_FACTOR: f64 = 20.0;

/// A search is incomplete while a node is down, or has not loaded the new list.
const MAX_ATTEMPTS: u32 = 5;
const FIRST_RETRY_SECS: f64 = 15.0;
const RETRY_FACTOR: f64 = 4.0;

impl LookBackProgress {
    pub fn is_due(&self, now: Timestamp) -> bool {
        self.latest > self.searched && now >= self.not_before
    }

    /// Searches the last `days` for the additions that have not been searched for.
    pub async fn search(
        &mut self,
        deps: &SubscriptionsDeps,
        config: &SubscriptionConfig,
        days: u32,
    ) {
        let started = wall();
        let list = config.name.clone();
        let request = BacktestRequest {
            subject: BacktestSubject::NewIndicators {
                list,
                after: self.searched,
                latest: self.latest,
            },
            since: Some(format!("{days}d")),
            until: None,
            timeout_secs: Some(TIMEOUT_SECS),
        };
        let result = match deps.archive.backtest(request).await {
            Ok(report) => self.report(deps, config, &report, days).await,
            failed => failed.map(drop),
        };

        let mut pause = wall().since(started) * PAUSE_FACTOR;
        self.attempts += 1;
        if result.is_err() && self.attempts < MAX_ATTEMPTS {
            pause = pause.max(FIRST_RETRY_SECS * RETRY_FACTOR.powi(self.attempts as i32 - 1));
        } else {
            self.searched = self.latest;
            self.attempts = 0;
            self.problem = result.err();
        }
        self.not_before = wall().plus_secs(pause);
    }

    /// Submits the matches. Fails if that is not possible, or if the search has gaps.
    async fn report(
        &mut self,
        deps: &SubscriptionsDeps,
        config: &SubscriptionConfig,
        report: &BacktestReport,
        days: u32,
    ) -> Result<(), String> {
        submit(deps, &config.author(), &config.name, &report.matches).await?;

        let mut summary = format!(
            "{} in the {days} days before {}",
            plural(report.hits, "match", "matches"),
            time(wall())
        );
        let reported: u64 = report.matches.iter().map(|found| found.events).sum();
        if reported < report.hits {
            summary += &format!(", of which only {reported} have become findings");
        }
        self.summary = Some(summary);
        report.missing.first().map_or(Ok(()), |gap| Err(gap.to_string()))
    }
}

impl MatchSink for Subscriptions {
    fn raise<'a>(
        &'a self,
        origin: &'a str,
        matches: &'a [PastMatch],
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(submit(&self.deps, origin, origin, matches))
    }
}

/// Sends the record of each match to its site, as if it came from the log `source`.
async fn submit(
    deps: &SubscriptionsDeps,
    source: &str,
    list: &str,
    matches: &[PastMatch],
) -> Result<(), String> {
    let mut by_site = BTreeMap::<&str, String>::new();
    for found in matches {
        *by_site.entry(&found.site).or_default() += &format!("{}\n", record(found, list));
    }
    for (site, records) in by_site {
        let request = PushRequest {
            source,
            site: Some(site),
            records: records.as_bytes(),
            timezone: &Timezone::default(),
            is_live: false,
            is_trusted: true,
            can_retry: true,
            durability: Durability::Region,
            wants_scores: false,
        };
        deps.gateway.submit(request, &mut |_, _| {}).await.map_err(|error| error.to_string())?;
    }
    Ok(())
}

fn record(found: &PastMatch, list: &str) -> Value {
    let first = time(found.range.from);
    let last = time(found.range.to);
    let entity = found.entity.with_text(str::to_owned);
    // A search that is repeated gives the same ID, and so the record counts once.
    let id = blake3::hash(format!("{entity}\0{}\0{first}\0{last}", found.hit.title).as_bytes());

    let mut record = json!({
        "look_back_list": list,
        "time": time(wall()),
        "id": format!("{:.32}", id.to_hex()),
        "title": format!("Earlier: {}", found.hit.title),
        "severity": found.hit.severity,
        "message": format!("{} from {first} to {last}", plural(found.events, "event", "events")),
    });
    match found.entity {
        Entity::Host(_) => record["host"] = entity.into(),
        Entity::User(_) => record["user"] = entity.into(),
        Entity::Source(_) => {}
    }
    record
}
