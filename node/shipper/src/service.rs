//! Follows a node's configured logs and ships them to the cluster under the node's own certificate.

use super::{Error, LogShipper, ShipperConfig};
use crate::adapters::positions::PositionStore;
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::service::Service;
use actors::supervise::member_names;
use admin::ClusterClient;
use cluster::transport::Transport;
use datapath::accounting::IngestStats;
use datapath::message::Durability;
use host::clock::set_reference_date;
use host::timezone::Timezone;
use host::{Clock as _, InputLocation, SystemClock, WalkProblem, walk_followable};
use parsers::DecoderOptions;
use serde::Serialize;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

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
    /// Returns one actor per time zone. The logs of a zone are merged by time, so they are one
    /// source.
    pub fn services(self) -> Vec<Service> {
        let mut zones: Vec<&(PathBuf, Timezone)> = Vec::new();
        for entry in &self.paths {
            if zones.iter().all(|(_, zone)| *zone != entry.1) {
                zones.push(entry);
            }
        }
        let first_file = |(path, _): &&(PathBuf, Timezone)| {
            path.file_name().unwrap_or_default().to_string_lossy().into_owned()
        };
        let service = |(name, (_, zone)): (String, &&(PathBuf, Timezone))| {
            let (logs, zone) = (self.clone(), zone.clone());
            Service::actor(name, &Inbox::new(), move |_| LogSource {
                logs: logs.clone(),
                zone: zone.clone(),
                following: None,
            })
        };
        member_names("source", zones.iter().map(first_file))
            .into_iter()
            .zip(&zones)
            .map(service)
            .collect()
    }

    /// Returns the existing logs of a time zone, and the problems with any others.
    fn logs(&self, zone: &Timezone) -> (Vec<InputLocation>, Vec<WalkProblem>) {
        let paths = self.paths.iter().filter(|(_, own)| own == zone).map(|(path, _)| path.clone());
        let (found, _rotated) = walk_followable(&paths.collect::<Vec<_>>());
        (found.inputs.into_iter().map(|input| input.location).collect(), found.problems)
    }

    /// Starts to follow the existing logs of a time zone.
    fn follow(&self, zone: &Timezone, cx: &mut Context<LogMessage>) -> FollowedLogs {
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
        let followed = inputs.clone();
        cx.run(
            async move { LogMessage::Ended(shipper.run(followed, stopped, |_| {}).await.err()) },
        );
        FollowedLogs { inputs, offset, stop }
    }
}

enum LogMessage {
    /// Starts following, or stops it if other logs have appeared or the zone's offset has changed.
    Rescan,
    Ended(Option<Error>),
}

struct FollowedLogs {
    inputs: Vec<InputLocation>,
    /// The zone's offset from UTC, in seconds.
    offset: i32,
    stop: watch::Sender<bool>,
}

/// The actor that follows the logs of one time zone, despite errors in them.
struct LogSource {
    logs: LogFollowService,
    zone: Timezone,
    following: Option<FollowedLogs>,
}

#[derive(Clone, Serialize)]
struct LogSourceStatus {
    files: usize,
}

impl Behavior for LogSource {
    type Message = LogMessage;
    type Status = LogSourceStatus;

    fn start(&mut self, cx: &mut Context<LogMessage>) {
        cx.schedule(Duration::ZERO, LogMessage::Rescan);
    }

    async fn handle(&mut self, message: LogMessage, cx: &mut Context<LogMessage>) -> Handled {
        let Self { logs, zone, following } = self;
        match (message, &*following) {
            (LogMessage::Rescan, None) => *following = Some(logs.follow(zone, cx)),
            (LogMessage::Rescan, Some(FollowedLogs { inputs, offset, stop })) => {
                let has_new = logs.logs(zone).0.iter().any(|input| !inputs.contains(input));
                if has_new || zone.offset_at(SystemClock::start().wall()) != *offset {
                    stop.send_replace(true);
                }
            }
            (LogMessage::Ended(error), _) => {
                *following = None;
                if let Some(error) = error {
                    logs.stats.record_error(&logs.source, &format!("cannot follow logs: {error}"));
                }
            }
        }
        cx.schedule(RESCAN_INTERVAL, LogMessage::Rescan);
        Ok(())
    }

    fn status(&self) -> LogSourceStatus {
        LogSourceStatus { files: self.following.as_ref().map_or(0, |it| it.inputs.len()) }
    }
}
