//! The TOML configuration of nodes and operators.
//!
//! Start with [`NodeConfig`]. The [`adapters`] read and create a node's files: its configuration,
//! credentials and identity, and its backups.

pub mod adapters;
pub mod api;
mod tenants;

use self::api::ApiConfig;
use self::tenants::TenantConfig;
use cluster::consensus::TimingProfile;
use cluster::transport::Identity;
use coordination::control_log::tenants::check_tenant_name;
use coordination::features::FeatureLevel;
use coordination::retention::{DEFAULT_INCIDENT_DAYS, MAX_DAYS};
use domain::MemoryBudget;
use entities::IncidentBudget;
use host::http::ProxyConfig;
use host::timezone::Timezone;
use ingest::{kafka, nats, netflow, s3, syslog};
use models::calibration::Budget;
use observability::export;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::BTreeMap;
use std::num::NonZeroU64;
use std::path::PathBuf;
use std::time::Duration;

/// The longest simulated round trip, in milliseconds: that of a satellite link.
const MAX_WAN_MS: u64 = 1_000;

const SECS_PER_DAY: u64 = 24 * 3_600;

/// A line that Watchfire itself has written into many configurations. No operator chose its period,
/// so the default applies instead.
const GENERATED_RETENTION: &str =
    "retention_days = 30  # for closed findings; the same on all nodes";

/// The configuration of a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeConfig {
    /// The cluster name, in lower case as in certificates.
    pub cluster: String,
    /// The node's region, as in its certificate.
    pub region: String,
    /// The node's name, unique in the cluster.
    pub name: String,
    /// The listen address, `host:port`.
    pub listen: String,
    /// The address that peers connect to, if it differs from `listen`.
    pub advertise: Option<String>,
    /// The data directory. Like all paths, it may be relative to the configuration file.
    pub data: PathBuf,
    /// The addresses of other members. The bootstrap node needs them too, to rejoin after losing
    /// its disk.
    #[serde(default)]
    pub seeds: Vec<String>,
    /// Whether the node is a Raft voter; false by default. A cluster has three or five voters, in
    /// different regions.
    #[serde(default)]
    pub votes: bool,
    /// The consensus timeout profile, the same on all nodes: `lan` (the default), `wan80` or
    /// `wan150`, by the longest round trip between voters.
    #[serde(default = "lan")]
    pub profile: String,
    /// Limits the feature level (the set of cluster features) that the node advertises. Set it
    /// during a rolling upgrade to keep the cluster at the old level.
    pub feature_level: Option<FeatureLevel>,
    /// The memory budget in MiB, at least 320. Below 2,048, the node tracks fewer entities, caches
    /// less and seals its archive earlier. It warns if it exceeds the budget. None by default.
    pub memory_mb: Option<u64>,
    /// The certificates for mutual TLS between nodes.
    pub tls: TlsConfig,
    /// The simulated round trip to other regions in milliseconds, at most 1,000, for testing
    /// several datacenters on one machine. Defaults to 0.
    #[serde(default)]
    pub wan_ms: u64,
    /// Rules, indicators and the false positive budget.
    #[serde(default)]
    pub detection: DetectionConfig,
    /// The retention of findings.
    #[serde(default, rename = "threats")]
    pub findings: FindingsConfig,
    /// The detection of silent log sources.
    #[serde(default)]
    pub sources: SourcesConfig,
    /// The targets for response times by severity. Use the same values on all nodes.
    #[serde(default)]
    pub response_targets: incidents::targets::ResponseTargets,
    /// The archive of received records.
    #[serde(default)]
    pub archive: archive::ArchiveConfig,
    /// The retention of each kind of data.
    #[serde(default)]
    pub retention: privacy::RetentionConfig,
    /// Encryption at rest.
    #[serde(default)]
    pub vault: encryption::VaultConfig,
    /// Local logs that the node follows. None by default.
    #[serde(default)]
    pub logs: Vec<LogsConfig>,
    /// Syslog listeners. None by default.
    #[serde(default)]
    pub syslog: Vec<syslog::SyslogConfig>,
    /// NetFlow and IPFIX listeners. None by default.
    #[serde(default)]
    pub netflow: Vec<netflow::NetflowConfig>,
    /// NATS subscriptions. None by default.
    #[serde(default)]
    pub nats: Vec<nats::NatsConfig>,
    /// Kafka topics. None by default.
    #[serde(default)]
    pub kafka: Vec<kafka::KafkaConfig>,
    /// S3 buckets with log files. None by default.
    #[serde(default)]
    pub s3: Vec<s3::S3Config>,
    /// The proxy for outbound HTTP requests. By default, that of the environment.
    #[serde(default)]
    pub proxy: ProxyConfig,
    /// The trace exporter. None by default.
    pub traces: Option<export::TracesConfig>,
    /// The HTTP API and web console.
    #[serde(default)]
    pub api: ApiConfig,
    /// The cluster that this node reports to, if it is an edge node.
    pub uplink: Option<UplinkConfig>,
    /// The inputs of tenants, by name. None by default.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tenants: BTreeMap<String, TenantConfig>,
}

/// The `[uplink]` section, which `watchfire edge join` writes.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UplinkConfig {
    /// The HTTP APIs of the cluster's nodes, which are tried in turn.
    pub urls: Vec<String>,
    /// The file with the edge node's API key.
    pub key_file: PathBuf,
    /// The CA certificates of these APIs. By default, the system's are trusted.
    pub authorities: Option<PathBuf>,
}

/// A `[[logs]]` entry: logs that a node ships to its cluster.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogsConfig {
    /// A file or directory.
    pub path: PathBuf,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
    /// The site of the logs. By default, the site of this node's region.
    pub site: Option<String>,
    /// Whether to delete the rotated file `PATH.1` once its records are stored. The journal reader
    /// of `watchfire setup` waits for that.
    #[serde(default)]
    pub spool: bool,
}

/// The `[detection]` section.
#[derive(Clone, Debug, Serialize, Deserialize, SmartDefault)]
#[serde(deny_unknown_fields, default)]
pub struct DetectionConfig {
    /// The false positive budget: `N/million`, `N/day` or `N%`. Defaults to `10/million`.
    #[default(Budget::PerMillion(10.0))]
    pub budget: Budget,
    /// The accepted false incidents from the window models, per 100 hosts per day. Each pretrained
    /// model may add half as many. Defaults to 1.
    pub incident_budget: IncidentBudget,
    /// Whether the models of single events also report records that have no typed fields, such as
    /// rare syslog messages. Defaults to false.
    pub report_generic_anomalies: bool,
    /// Files or directories of Sigma rules, in addition to the built-in ones.
    pub rules: Vec<PathBuf>,
    /// Files or directories of indicators, in addition to those in the data directory.
    pub indicators: Vec<PathBuf>,
    /// The file to which findings are appended as OCSF. None by default.
    pub output: Option<PathBuf>,
    /// The number of detection shards; 0, the default, means one per CPU.
    pub shards: usize,
    /// The random seed for training. Defaults to 0.
    pub seed: u64,
    /// The events per second that the node can analyze, by which sites are balanced. By default it
    /// is measured.
    pub capacity: Option<NonZeroU64>,
}

/// The `[threats]` section, which configures the replicated findings.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct FindingsConfig {
    /// The days for which closed findings are retained, 1 to 3,660, unless
    /// `retention.findings_days` is set. Defaults to 400. The longest of all nodes applies.
    pub retention_days: Option<u32>,
}

/// The `[sources]` section.
#[derive(Clone, Debug, Serialize, Deserialize, SmartDefault)]
#[serde(deny_unknown_fields, default)]
pub struct SourcesConfig {
    /// The shortest pause, in seconds, after which a source counts as silent. Defaults to 900. Use
    /// the same value on all nodes.
    #[default(900)]
    pub min_silence_secs: u64,
}

/// The `[tls]` section: paths of PEM files.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsConfig {
    /// The trusted CA certificates.
    pub authorities: PathBuf,
    /// The certificate of this node or operator.
    pub certificate: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
    /// The `host:port` at which `watchfire ca serve` renews a node's certificate. None by default.
    pub renew: Option<String>,
}

/// The configuration of operator commands.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperatorConfig {
    /// The nodes to contact, as `host:port`.
    pub nodes: Vec<String>,
    /// The operator's certificate for mutual TLS.
    pub tls: TlsConfig,
}

/// An invalid configuration.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A syntax error, or an unknown, missing or mistyped field, with line and column.
    #[error("{0}")]
    Toml(#[from] toml::de::Error),
    #[error("{field}: {reason}")]
    Value { field: &'static str, reason: String },
}

fn invalid(field: &'static str, reason: impl ToString) -> Error {
    Error::Value { field, reason: reason.to_string() }
}

fn lan() -> String {
    "lan".into()
}

impl NodeConfig {
    pub fn has_untrusted_listener(&self) -> bool {
        self.syslog.iter().any(|entry| !entry.is_trusted())
            || self.netflow.iter().any(|entry| !entry.trusted)
    }

    /// Returns the base URL of the console, unless it is off.
    pub fn console_url(&self) -> Option<String> {
        let api = &self.api;
        if let Some(url) = api.url.as_ref().or(api.openid.as_ref().and_then(|own| own.url.as_ref()))
        {
            return Some(url.trim_end_matches('/').to_owned());
        }

        let address = api.address(&self.listen).ok()??;
        let scheme = if api.certificate.is_some() { "https" } else { "http" };
        if !address.ip().is_unspecified() {
            return Some(format!("{scheme}://{address}"));
        }
        // The console listens on all interfaces, which include the one that peers use.
        let (host, _) = self.advertise.as_ref().unwrap_or(&self.listen).rsplit_once(':')?;
        Some(format!("{scheme}://{host}:{}", address.port()))
    }

    pub fn memory_budget(&self) -> MemoryBudget {
        self.memory_mb.and_then(MemoryBudget::from_mib).unwrap_or_default()
    }

    pub fn parse(text: &str) -> Result<Self, Error> {
        let mut config: Self = toml::from_str(text)?;
        if text.lines().any(|line| line == GENERATED_RETENTION) {
            config.findings.retention_days.take_if(|days| *days == 30);
        }
        config.retention.check().map_err(|reason| invalid("retention", reason))?;
        config.merge_retention();

        config.check_membership()?;
        config.check_limits()?;
        config.check_inputs_and_storage()?;
        config.check_http()?;
        config.check_periods()?;
        Ok(config)
    }

    /// Checks the node's identity and the settings by which it reaches its peers.
    fn check_membership(&self) -> Result<(), Error> {
        Identity::node(&self.cluster, &self.region, &self.name)
            .map_err(|error| invalid("cluster, region, name", error.to_string()))?;

        check_address("listen", &self.listen)?;
        if let Some(address) = &self.advertise {
            check_address("advertise", address)?;
        }
        for seed in &self.seeds {
            check_address("seeds", seed)?;
        }
        if let Some(address) = &self.tls.renew {
            check_address("tls.renew", address)?;
        }

        if self.profile().is_none() {
            let reason = format!("{:?} is not one of lan, wan80 or wan150", self.profile);
            return Err(invalid("profile", reason));
        }
        Ok(())
    }

    fn check_limits(&self) -> Result<(), Error> {
        let min = FeatureLevel::OLDEST;
        let max = FeatureLevel::CURRENT;
        if let Some(level) = self.feature_level.filter(|level| !(min..=max).contains(level)) {
            return Err(invalid(
                "feature_level",
                format!("{level} is not between {min} and {max}"),
            ));
        }
        if let Some(mib) = self.memory_mb.filter(|mib| MemoryBudget::from_mib(*mib).is_none()) {
            let reason = format!("{mib} is below the minimum of {}", MemoryBudget::MIN_MIB);
            return Err(invalid("memory_mb", reason));
        }
        if self.wan_ms > MAX_WAN_MS {
            let reason = format!("{} ms exceeds the maximum of {MAX_WAN_MS} ms", self.wan_ms);
            return Err(invalid("wan_ms", reason));
        }
        Ok(())
    }

    fn check_inputs_and_storage(&self) -> Result<(), Error> {
        self.api.address(&self.listen).map_err(|reason| invalid("api.listen", reason))?;
        for syslog in &self.syslog {
            syslog.check().map_err(|reason| invalid("syslog", reason))?;
        }

        self.response_targets.check().map_err(|reason| invalid("response_targets", reason))?;
        self.archive.check().map_err(|reason| invalid("archive", reason))?;
        self.vault.check().map_err(|reason| invalid("vault", reason))?;

        for netflow in &self.netflow {
            netflow.check().map_err(|reason| invalid("netflow", reason))?;
        }
        for nats in &self.nats {
            nats.check().map_err(|reason| invalid("nats", reason))?;
        }
        for topic in &self.kafka {
            topic.check().map_err(|reason| invalid("kafka", reason))?;
        }
        for bucket in &self.s3 {
            bucket.check().map_err(|reason| invalid("s3", reason))?;
        }

        for (name, inputs) in &self.tenants {
            check_tenant_name(name)
                .map_err(|reason| invalid("tenants", format!("{name}: {reason}")))?;
            inputs.check().map_err(|reason| invalid("tenants", format!("{name}: {reason}")))?;
        }
        Ok(())
    }

    /// Checks the URLs, proxies and origins with which the node exchanges HTTP requests.
    fn check_http(&self) -> Result<(), Error> {
        let is_usable =
            |urls: &[String]| !urls.is_empty() && urls.iter().all(|url| host::http::is_safe(url));
        if self.uplink.as_ref().is_some_and(|uplink| !is_usable(&uplink.urls)) {
            return Err(invalid("uplink.urls", "list at least one URL, and use HTTPS"));
        }

        self.proxy.check().map_err(|reason| invalid("proxy", reason))?;
        self.api.proxy_networks().map_err(|reason| invalid("api.trusted_proxies", reason))?;
        self.api.check_origins().map_err(|reason| invalid("api.cors_origins", reason))?;
        if let Some(traces) = &self.traces {
            traces.check().map_err(|reason| invalid("traces", reason))?;
        }
        if let Some(openid) = &self.api.openid {
            openid.validate().map_err(|reason| invalid("api.openid", reason))?;
        }
        Ok(())
    }

    fn check_periods(&self) -> Result<(), Error> {
        if self.sources.min_silence_secs == 0 {
            return Err(invalid("sources.min_silence_secs", "use at least 1 second"));
        }

        if let Some(days) = self.findings.retention_days
            && !(1..=MAX_DAYS).contains(&days)
        {
            let reason = format!("{days} days is not between 1 and {MAX_DAYS}");
            return Err(invalid("threats.retention_days", reason));
        }
        Ok(())
    }

    /// Makes `[retention]` agree with `retention_days` under `[threats]` and `[archive]`, which set
    /// the same periods. A value in `[retention]` wins.
    fn merge_retention(&mut self) {
        let Self { retention, findings, archive, .. } = self;
        // By default, a closed break-in is kept at least as long as background.
        let default = retention.background_days.max(Some(DEFAULT_INCIDENT_DAYS));
        retention.findings_days = retention.findings_days.or(findings.retention_days).or(default);
        findings.retention_days = retention.findings_days;
        archive.retention_days = *retention.archive_days.get_or_insert(archive.retention_days);
    }

    pub fn archive_dir(&self) -> PathBuf {
        self.archive.path.clone().unwrap_or_else(|| self.data.join("archive"))
    }

    pub fn profile(&self) -> Option<TimingProfile> {
        TimingProfile::from_name(&self.profile)
    }

    pub fn retention(&self) -> Duration {
        let days = self.findings.retention_days.unwrap_or(DEFAULT_INCIDENT_DAYS);
        Duration::from_secs(u64::from(days) * SECS_PER_DAY)
    }

    /// Returns the simulated one-way latency to other regions.
    pub const fn one_way_delay(&self) -> Duration {
        // Half of the round trip, converted from milliseconds.
        Duration::from_micros(self.wan_ms * 500)
    }
}

impl OperatorConfig {
    /// Returns the text of a configuration file, with the credentials of `name` in the same
    /// directory.
    pub fn text(nodes: &[String], name: &str) -> String {
        format!(
            "nodes = {nodes:?}  # some or all cluster members\n\
             \n\
             [tls]\n\
             authorities = \"ca.pem\"\n\
             certificate = \"{name}.pem\"\n\
             key = \"{name}.key\"\n"
        )
    }

    pub fn parse(text: &str) -> Result<Self, Error> {
        let config: Self = toml::from_str(text)?;
        for node in &config.nodes {
            check_address("nodes", node)?;
        }
        if config.nodes.is_empty() {
            return Err(Error::Value { field: "nodes", reason: "add a node address".into() });
        }
        if config.tls.renew.is_some() {
            let reason = "remove this key; only node certificates can be renewed".into();
            return Err(Error::Value { field: "tls.renew", reason });
        }
        Ok(config)
    }
}

/// Checks that `text` has the form `host:port`.
pub(crate) fn check_address(field: &'static str, text: &str) -> Result<(), Error> {
    match text.rsplit_once(':') {
        Some((host, port)) if !host.is_empty() && port.parse::<u16>().is_ok() => Ok(()),
        _ => Err(Error::Value { field, reason: format!("{text:?} is not HOST:PORT") }),
    }
}

/// The values for a commented [`NodeConfig`] file, as written by `watchfire up` and `config
/// template`.
#[derive(Clone, Debug, Serialize)]
pub struct NodeConfigTemplate {
    pub cluster: String,
    pub region: String,
    pub name: String,
    pub listen: String,
    pub advertise: Option<String>,
    /// The data directory, relative to the configuration file.
    pub data: PathBuf,
    pub seeds: Vec<String>,
    pub votes: bool,
    pub profile: String,
    pub wan_ms: u64,
}

impl NodeConfigTemplate {
    /// Returns the file's text. It expects the certificates in the same directory, named after the
    /// node.
    pub fn text(&self) -> String {
        let Self { cluster, region, name, listen, data, seeds, votes, profile, .. } = self;
        let wan = match self.wan_ms {
            0 => String::new(),
            ms => format!("wan_ms = {ms}  # simulated round trip to other regions\n"),
        };
        let advertise = match &self.advertise {
            None => "# advertise = \"HOST:PORT\"  # address for peers, if not `listen`".into(),
            Some(address) => format!("advertise = {address:?}  # address for peers"),
        };

        format!(
            "# A node of a Watchfire cluster: `watchfire node --config THIS_FILE`\n\
             cluster = {cluster:?}\n\
             region = {region:?}\n\
             name = {name:?}  # unique; must match the certificate\n\
             listen = {listen:?}\n\
             {advertise}\n\
             data = {data:?}  # data directory\n\
             seeds = {seeds:?}  # addresses of other members\n\
             votes = {votes}  # whether it is a Raft voter; use 3 or 5, in different regions\n\
             profile = {profile:?}  # lan, wan80 or wan150, by round trip between voters\n\
             # memory_mb = 2048  # the memory budget; see docs/operations/sizing.md\n\
             {wan}\n\
             [tls]\n\
             authorities = \"ca.pem\"\n\
             certificate = \"{name}.pem\"\n\
             key = \"{name}.key\"\n\
             # renew = \"HOST:PORT\"  # `watchfire ca serve`, for automatic renewal\n\
             \n\
             [detection]\n\
             budget = \"10/million\"  # false positive budget; or N/day, N%\n\
             # rules = [\"rules\"]  # Sigma rules, in addition to the built-in ones\n\
             # indicators = [\"feed.csv\"]  # malicious addresses, domains, URLs and files\n\
             # output = \"findings.jsonl\"  # findings as OCSF, one per line\n\
             \n\
             # [retention]  # all kinds of data; see docs/operations/privacy.md\n\
             # findings_days = {DEFAULT_INCIDENT_DAYS}\n\
             # archive_days = 30\n\
             \n\
             # [vault]  # encryption at rest; see docs/operations/encryption.md\n\
             # key_file = \"{name}.vault-key\"  # the default; back it up separately\n\
             \n\
             # [api]\n\
             # listen = \"127.0.0.1:8300\"  # or \"off\"; remote access requires TLS\n\
             # certificate = \"web.pem\"\n\
             # key = \"web.key\"\n\
             # [api.openid]  # single sign-on; see docs/guides/api.md\n\
             \n\
             # [[logs]]  # local logs to follow; repeat for each path\n\
             # path = \"/var/log/zeek\"  # a file or a directory\n\
             \n\
             # [[syslog]]  # TCP, TLS or UDP; see docs/guides/shippers.md\n\
             # listen = \"0.0.0.0:6514\"\n\
             \n\
             # [[netflow]]  # NetFlow and IPFIX over UDP\n\
             # listen = \"0.0.0.0:2055\"\n\
             # senders = [\"192.0.2.0/24\"]\n"
        )
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn template(region: &str, name: &str) -> NodeConfigTemplate {
        NodeConfigTemplate {
            cluster: "demo".into(),
            region: region.into(),
            name: name.into(),
            listen: "127.0.0.1:7801".into(),
            advertise: None,
            data: name.into(),
            seeds: vec!["127.0.0.1:7802".into()],
            votes: true,
            profile: "wan80".into(),
            wan_ms: 80,
        }
    }

    pub(crate) fn config(region: &str, name: &str) -> NodeConfig {
        NodeConfig::parse(&template(region, name).text()).unwrap()
    }

    #[test]
    fn template_parses_as_config() {
        let config = config("eu", "eu-1");
        assert_eq!((&*config.name, config.votes, config.wan_ms), ("eu-1", true, 80));
        assert_eq!(config.profile(), Some(TimingProfile::WAN_80));
        assert_eq!(config.one_way_delay(), Duration::from_millis(40));
        assert_eq!(config.seeds, ["127.0.0.1:7802"]);
        assert_eq!(config.retention(), cluster::replication::limits::RETENTION);
    }

    #[test]
    fn closed_findings_outlive_background_unless_an_operator_chose_otherwise() {
        let days = |settings: &str| {
            let config = NodeConfig::parse(&(template("eu", "eu-1").text() + settings)).unwrap();
            config.retention().as_secs() / SECS_PER_DAY
        };

        assert_eq!(days("[retention]\nbackground_days = 800"), 800);
        assert_eq!(days("[retention]\nbackground_days = 7"), 400);
        assert_eq!(days("[retention]\nfindings_days = 30"), 30);
        assert_eq!(days("[threats]\nretention_days = 30"), 30);
        assert_eq!(days(&format!("[threats]\n{GENERATED_RETENTION}")), 400);
    }

    #[test]
    fn errors_name_field_and_reason() {
        let good = template("eu", "eu-1").text();
        for (from, to, expected) in [
            ("votes = true", "vote = true", "line 9"),
            ("votes = true", "votes = 3", "expected a boolean"),
            (
                "listen = \"127.0.0.1:7801\"",
                "listen = \"here\"",
                "listen: \"here\" is not HOST:PORT",
            ),
            ("profile = \"wan80\"", "profile = \"moon\"", "not one of lan, wan80 or wan150"),
            ("# renew = \"HOST:PORT\"", "renew = \"there\"", "tls.renew: \"there\" is not HOST"),
            ("region = \"eu\"", "region = \"E U\"", "lowercase"),
            ("# memory_mb = 2048", "memory_mb = 64", "memory_mb: 64 is below the minimum of 320"),
            ("wan_ms = 80", "wan_ms = 9000", "exceeds the maximum of 1000"),
            ("cluster = \"demo\"\n", "", "missing field `cluster`"),
            ("[detection]", "[threats]\nretention_days = 0\n[detection]", "retention_days: 0 days"),
        ] {
            assert!(good.contains(from), "{from}");
            let error = NodeConfig::parse(&good.replace(from, to)).unwrap_err().to_string();
            assert!(error.contains(expected), "{expected}: {error}");
        }
        let none = "nodes = []\n[tls]\nauthorities = \"a\"\ncertificate = \"b\"\nkey = \"c\"\n";
        assert!(OperatorConfig::parse(none).is_err());
        let text = OperatorConfig::text(&["a:1".into(), "b:1".into()], "me");
        assert_eq!(OperatorConfig::parse(&text).unwrap().nodes, ["a:1", "b:1"]);
        assert!(OperatorConfig::parse(&(text + "renew = \"a:1\"\n")).is_err());
    }
}
