//! The service that follows a node's configured logs and ships them to the cluster under the node's
//! own certificate.

use super::{Error, Feeding, Settings};
use crate::adapters::sent::Notes;
use actors::service::Service;
use admin::Cluster;
use cluster::fabric::Fabric;
use datapath::accounting::IngestStats;
use datapath::message::Durability;
use futures_util::future::join_all;
use host::clock::date;
use host::timezone::Timezone;
use host::{Clock as _, Place, Problem, SystemClock, followed};
use intake::Options;
use std::path::PathBuf;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::sleep;

/// The time without an acknowledgement after which a warning is logged.
const PATIENCE: Duration = Duration::from_secs(60);

/// The interval between scans for new logs, and the delay before a retry.
const AGAIN: Duration = Duration::from_secs(10);

/// The service that follows a node's logs.
#[derive(Clone)]
pub struct Followed {
    pub fabric: Arc<Fabric>,
    /// This node's address, which is tried first.
    pub address: String,
    /// The directory of saved positions.
    pub notes: PathBuf,
    /// Files and directories, each with the time zone of timestamps that have none.
    pub paths: Vec<(PathBuf, Timezone)>,
    /// The source name in metrics and warnings.
    pub source: String,
    /// Receives read errors.
    pub stats: Arc<IngestStats>,
    /// The durability required before a position is saved.
    pub durability: Durability,
}

impl Followed {
    /// Returns a service that follows the logs for the life of the node. Errors in a log do not
    /// stop it.
    pub fn service(self) -> Service {
        Service::new("logs", move |_| {
            let all = self.clone();
            Box::pin(async move {
                let mut zones: Vec<&Timezone> = Vec::new();
                for (_, zone) in &all.paths {
                    if !zones.contains(&zone) {
                        zones.push(zone);
                    }
                }
                join_all(zones.into_iter().map(|zone| all.follow_forever(zone))).await;
                // There are no logs to follow.
                std::future::pending().await
            })
        })
    }

    async fn follow_forever(&self, zone: &Timezone) {
        loop {
            if let Err(error) = self.follow(zone).await {
                self.stats.record_error(&self.source, &format!("logs are not followed: {error}"));
            }
            sleep(AGAIN).await;
        }
    }

    /// Returns the existing logs of a time zone, and the problems with any others.
    fn logs(&self, zone: &Timezone) -> (Vec<Place>, Vec<Problem>) {
        let paths = self.paths.iter().filter(|(_, of)| of == zone).map(|(path, _)| path.clone());
        let (found, _rotated) = followed(&paths.collect::<Vec<_>>());
        (found.inputs.into_iter().map(|input| input.place).collect(), found.problems)
    }

    /// Follows the existing logs of a time zone, until others appear or its offset changes.
    async fn follow(&self, zone: &Timezone) -> Result<(), Error> {
        let (places, problems) = self.logs(zone);
        for problem in problems {
            tracing::warn!("not followed: {problem}");
            self.stats.record_error(&self.source, &format!("not followed: {problem}"));
        }
        for place in &places {
            tracing::info!(target: "logs", "following {place}");
        }
        let clock = SystemClock::start();
        let offset = zone.offset_at(clock.wall());
        let mut options = Options { utc_offset_seconds: offset, ..Options::default() };
        date(&mut options, clock.wall());
        let (stats, source) = (Arc::clone(&self.stats), self.source.clone());
        let settings = Settings {
            to: Some(self.address.clone()),
            durability: self.durability,
            options,
            name: None,
            again: false,
            follow: true,
            one_by_one: false,
            patience: PATIENCE,
            tell: Box::new(move |problem| {
                tracing::warn!("{problem}");
                stats.record_error(&source, problem);
            }),
        };
        let cluster = Cluster::of(Arc::clone(&self.fabric), vec![self.address.clone()]);
        let (stop, stopped) = watch::channel(false);
        let feeding = Feeding::new(cluster, Notes::of(self.notes.clone()), settings);
        let mut feeding = pin!(feeding.run(places.clone(), stopped, |_| {}));
        loop {
            tokio::select! {
                done = &mut feeding => return done.map(drop),
                () = sleep(AGAIN) => {}
            }
            let has_new = self.logs(zone).0.iter().any(|place| !places.contains(place));
            if has_new || zone.offset_at(clock.wall()) != offset {
                stop.send_replace(true);
            }
        }
    }
}
