//! The `[tenants.NAME]` sections of a node's configuration, and the settings that a tenant derives
//! from those of its node.

use super::{LogsConfig, NodeConfig};
use ingest::{InputConfigError, kafka, nats, netflow, s3, syslog};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The subdirectory that holds the data of the tenants.
pub(crate) const TENANTS_DIR: &str = "tenants";

/// One shard per core, as for the default tenant, would multiply into thousands of idle threads.
const DEFAULT_SHARDS: usize = 1;

/// Enough for all of SigmaHQ's rules, at about 15 kB each, and several lists of the largest size.
const DEFAULT_CONTENT_MB: u32 = 256;

/// A `[tenants.NAME]` section: the inputs whose logs belong to a tenant, and its share of the node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TenantConfig {
    /// Number of shards for the tenant on this node, each with six threads. Defaults to 1.
    pub shards: Option<usize>,
    /// Memory in MiB for the tenant's rules, parsers, lists and tables. Defaults to 256.
    pub content_mb: Option<u32>,
    /// Local logs that the node follows. All inputs have the keys of the sections above.
    pub logs: Vec<LogsConfig>,
    /// Syslog listeners.
    pub syslog: Vec<syslog::SyslogConfig>,
    /// NetFlow and IPFIX listeners.
    pub netflow: Vec<netflow::NetflowConfig>,
    /// NATS subscriptions.
    pub nats: Vec<nats::NatsConfig>,
    /// Kafka topics.
    pub kafka: Vec<kafka::KafkaConfig>,
    /// S3 buckets with log files.
    pub s3: Vec<s3::S3Config>,
}

impl TenantConfig {
    pub(crate) fn check(&self) -> Result<(), InputConfigError> {
        self.syslog.iter().try_for_each(|input| input.check())?;
        self.netflow.iter().try_for_each(|input| input.check())?;
        self.nats.iter().try_for_each(|input| input.check())?;
        self.kafka.iter().try_for_each(|input| input.check())?;
        self.s3.iter().try_for_each(|input| input.check())
    }

    pub(crate) fn paths_mut(&mut self) -> Vec<&mut PathBuf> {
        let mut paths: Vec<_> = self.logs.iter_mut().map(|logs| &mut logs.path).collect();
        paths.extend(self.kafka.iter_mut().flat_map(|topic| topic.paths_mut()));
        paths.extend(self.nats.iter_mut().flat_map(|stream| stream.paths_mut()));
        for syslog in &mut self.syslog {
            let files = [&mut syslog.certificate, &mut syslog.key, &mut syslog.clients];
            paths.extend(files.into_iter().flatten());
        }
        paths
    }
}

impl NodeConfig {
    /// Returns a tenant's quota for content, in bytes.
    pub fn content_quota(&self, tenant: &str) -> usize {
        let configured = self.tenants.get(tenant).and_then(|section| section.content_mb);
        (configured.unwrap_or(DEFAULT_CONTENT_MB) as usize) << 20
    }

    /// Returns the configuration under which this node runs a tenant. It has its own directories
    /// and inputs, and none of the default tenant's rules, indicators and outputs.
    pub fn for_tenant(&self, name: &str) -> Self {
        let TenantConfig { shards, content_mb, logs, syslog, netflow, nats, kafka, s3 } =
            self.tenants.get(name).cloned().unwrap_or_default();
        let data = self.data.join(TENANTS_DIR).join(name);
        // Only the quota stays in the tenant's section, where `content_quota` looks for it.
        let tenants = [(name.to_owned(), TenantConfig { content_mb, ..Default::default() })].into();
        let mut own =
            Self { data, logs, syslog, netflow, nats, kafka, s3, tenants, ..self.clone() };

        own.archive.path = self.archive.path.as_ref().map(|dir| dir.join(TENANTS_DIR).join(name));

        let detection = &mut own.detection;
        detection.rules.clear();
        detection.indicators.clear();
        detection.output = None;
        detection.shards = shards.unwrap_or(DEFAULT_SHARDS);

        // The tenant keeps the entries named `TENANT/KEY`, without that prefix.
        own.api.timezones.clear();
        own.api.timezones.extend(self.api.timezones.iter().filter_map(|(key, zone)| {
            Some((key.strip_prefix(name)?.strip_prefix('/')?.to_owned(), zone.clone()))
        }));

        // The default tenant renews the node's certificate.
        own.tls.renew = None;
        own.uplink = None;
        own
    }
}
