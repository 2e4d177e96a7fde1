//! Follows a node's configured logs and ships them to the cluster under the node's own certificate.

use super::{Error, LogShipper, ShipperConfig};
use crate::adapters::positions::PositionStore;
use actors::service::Service;
use admin::ClusterClient;
use cluster::transport::Transport;
use datapath::accounting::IngestStats;
use datapath::message::Durability;
use futures_util::future::join_all;
use host::clock::set_reference_date;
use host::timezone::Timezone;
use host::{Clock as _, InputLocation, SystemClock, WalkProblem, walk_followable};
use parsers::DecoderOptions;
use std::path::PathBuf;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::sleep;

/// The time without an acknowledgement after which a warning is logged.
const ACK_TIMEOUT: Duration = Duration::from_secs(60);

/// The interval between scans for new logs, and the delay before a retry.
const RESCAN_INTERVAL: Duration = Duration::from_secs(10);

#[derive(Clone)]
pub struct LogFollowService {
    pub transport: Arc<Transport>,
    /// This node's address, which is tried first.
    pub address: String,
    pub positions_dir: PathBuf,
    /// Files and directories, each with the time zone of timestamps that have none.
    pub paths: Vec<(PathBuf, Timezone)>,
    /// The source name in metrics and warnings.
    pub source: String,
    pub stats: Arc<IngestStats>,
    /// The durability required before a position is saved.
    pub durability: Durability,
}

impl LogFollowService {
    /// Returns a service that follows the logs for the life of the node, despite errors in them.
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
                self.stats.record_error(&self.source, &format!("cannot follow logs: {error}"));
            }
            sleep(RESCAN_INTERVAL).await;
        }
    }

    /// Returns the existing logs of a time zone, and the problems with any others.
    fn logs(&self, zone: &Timezone) -> (Vec<InputLocation>, Vec<WalkProblem>) {
        let paths = self.paths.iter().filter(|(_, own)| own == zone).map(|(path, _)| path.clone());
        let (found, _rotated) = walk_followable(&paths.collect::<Vec<_>>());
        (found.inputs.into_iter().map(|input| input.location).collect(), found.problems)
    }

    /// Follows the existing logs of a time zone, until others appear or its offset changes.
    async fn follow(&self, zone: &Timezone) -> Result<(), Error> {
        let (inputs, problems) = self.logs(zone);
        for problem in problems {
            tracing::warn!(%problem, "cannot follow a log");
            self.stats.record_error(&self.source, &format!("cannot follow {problem}"));
        }
        for input in &inputs {
            tracing::info!(target: "logs", path = %input, "following log");
        }
        let clock = SystemClock::start();
        let offset = zone.offset_at(clock.wall());
        let mut options = DecoderOptions { utc_offset_seconds: offset, ..Default::default() };
        set_reference_date(&mut options, clock.wall());
        let (stats, source) = (Arc::clone(&self.stats), self.source.clone());
        let settings = ShipperConfig {
            to: Some(self.address.clone()),
            durability: self.durability,
            options,
            name: None,
            resend: false,
            follow: true,
            sequential: false,
            timeout: ACK_TIMEOUT,
            warn: Box::new(move |problem| {
                tracing::warn!(problem, "log shipping problem");
                stats.record_error(&source, problem);
            }),
        };
        let cluster = ClusterClient::new(Arc::clone(&self.transport), vec![self.address.clone()]);
        let (stop, stopped) = watch::channel(false);
        let shipper =
            LogShipper::new(cluster, PositionStore::load(self.positions_dir.clone()), settings);
        let mut shipper = pin!(shipper.run(inputs.clone(), stopped, |_| {}));
        loop {
            tokio::select! {
                done = &mut shipper => return done.map(drop),
                () = sleep(RESCAN_INTERVAL) => {}
            }
            let has_new = self.logs(zone).0.iter().any(|input| !inputs.contains(input));
            if has_new || zone.offset_at(clock.wall()) != offset {
                stop.send_replace(true);
            }
        }
    }
}
