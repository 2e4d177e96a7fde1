//! The surroundings that all hosts of a run share, and the files that an operator would write.

use super::auth::{CLUSTER, TestPki};
use super::observer::Observer;
use crate::experiment::WorkloadKind;
use crate::plan::Plan;
use crate::run_dir::{DIR_PREFIX, sweep};
use crate::simulator::net::{SharedNetwork, SimNetwork};
use crate::simulator::process::{Environment, Kernel, Machine};
use cluster::transport::Identity;
use domain::lock;
use models::bundle::Bundle;
use node_config::adapters::cluster_files::node_config;
use node_config::{NodeConfig, NodeConfigTemplate, UplinkConfig};
use platform::Platform;
use std::fs;
use std::io::{self, Write};
use std::sync::{Arc, Mutex};
use tempfile::TempDir;

/// A failure of the harness, which makes a run inconclusive.
pub type SetupError = Box<dyn std::error::Error + Send + Sync>;

/// Wall time at the start of a run. It is arbitrary, but the same for all runs.
pub const START_TIME: i64 = 1_790_000_000_000_000;

const FIRST_PORT: u16 = 7_000;

const FIRST_API_PORT: u16 = 8_000;

/// The name and the address of the edge node.
pub const EDGE_NODE: &str = "edge";

/// Makes a run of a minute seal and copy several segments.
const SEAL_SECS: u64 = 5;

/// Returns the edge node's host, which follows the nodes and the client host.
pub const fn edge_host(plan: &Plan) -> usize {
    plan.nodes.len() + 1
}

pub fn api_address(node: usize) -> String {
    format!("127.0.0.1:{}", FIRST_API_PORT + node as u16)
}

pub struct SharedEnv {
    pub plan: Arc<Plan>,
    pub net: SharedNetwork,
    pub observer: Arc<Mutex<Observer>>,
    pub pki: TestPki,
    /// The model bundle with which all nodes start, if the plan ingests events.
    pub models: Option<Arc<Bundle>>,
    /// Holds the configuration, keys and data of all nodes.
    pub dir: TempDir,
}

impl SharedEnv {
    pub fn new(plan: Arc<Plan>) -> Result<Self, SetupError> {
        let mut net = SimNetwork::new(plan.seed);
        for from in 0..plan.nodes.len() {
            for (to, link) in (0..).map_while(|to| plan.link(from, to)).enumerate() {
                net.add_link(from, to, link);
            }
        }
        let net = Arc::new(Mutex::new(net));

        let pki = TestPki::new()?;
        host::usage::raise_file_limit();
        // Remove the directories that earlier processes have left behind.
        sweep(&std::env::temp_dir(), |stale| fs::remove_dir_all(stale));
        let dir = TempDir::with_prefix(format!("{DIR_PREFIX}{}-", std::process::id()))?;
        fs::write(dir.path().join("ca.pem"), &pki.trusted_roots)?;

        let has_ingest = plan.has_workload(WorkloadKind::Ingest);
        let models = has_ingest.then(crate::learnt::trained_bundle).transpose()?;
        let observer = Arc::new(Mutex::new(Observer::new(Arc::clone(&plan), Arc::clone(&net))));
        Ok(Self { plan, net, observer, pki, models, dir })
    }

    pub fn has_ingest(&self) -> bool {
        self.plan.has_workload(WorkloadKind::Ingest)
    }

    /// Returns a machine whose files never fail.
    pub fn machine(&self, host: usize) -> Machine {
        Machine { host, net: Arc::clone(&self.net), disk: None, epoch: Arc::new(START_TIME.into()) }
    }

    /// Returns the platform on which the harness opens a node's files, free of faults and syncs.
    /// Its host number belongs to no real host.
    pub fn inspector(&self) -> Platform {
        Platform::Simulated(Kernel::new(self.machine(usize::MAX), Environment::default(), 0))
    }

    /// Writes the files of one of the plan's nodes, and returns its configuration.
    pub fn configure(&self, at: usize) -> Result<NodeConfig, SetupError> {
        let node = &self.plan.nodes[at];
        let mut config = self.write_files(at, &self.plan.regions[node.region], &node.name)?;
        config.votes = node.voter;
        config.seeds = self.plan.node_names();

        if self.plan.has_workload(WorkloadKind::Searches) {
            config.archive.seal_secs = SEAL_SECS;
        }
        if self.plan.has_workload(WorkloadKind::Datagrams) {
            config.syslog.push(toml::from_str(&super::datagrams::listener(at))?);
        }
        if self.plan.has_workload(WorkloadKind::Rotations) {
            config.vault.seal = Some(vault::Scope::All);
        }
        Ok(config)
    }

    /// Like [`Self::configure`], for an edge node that reports with this API key.
    pub fn configure_edge(&self, key: &str) -> Result<NodeConfig, SetupError> {
        let mut config = self.write_files(edge_host(&self.plan), EDGE_NODE, EDGE_NODE)?;
        let key_file = self.dir.path().join("uplink.key");
        fs::write(&key_file, key)?;

        let urls = (0..self.plan.nodes.len()).map(|node| format!("http://{}", api_address(node)));
        config.uplink = Some(UplinkConfig { urls: urls.collect(), key_file, authorities: None });
        config.api.listen = Some("off".into());
        Ok(config)
    }

    fn write_files(&self, host: usize, region: &str, name: &str) -> Result<NodeConfig, SetupError> {
        let port = FIRST_PORT + host as u16;
        let template = NodeConfigTemplate {
            cluster: CLUSTER.into(),
            region: region.into(),
            name: name.into(),
            listen: format!("127.0.0.1:{port}"),
            advertise: None,
            data: name.into(),
            seeds: Vec::new(),
            votes: true,
            profile: "lan".into(),
            wan_ms: 0,
        };
        let path = self.dir.path().join(format!("{name}.toml"));
        fs::write(&path, template.text())?;

        let mut config = node_config(&path)?;
        config.api.listen = Some(api_address(host));
        config.advertise = Some(name.into());
        lock(&self.net).add_name(name, port);
        self.issue_certificate(&config)?;
        Ok(config)
    }

    pub fn issue_certificate(&self, config: &NodeConfig) -> Result<(), SetupError> {
        let issued = self.pki.issue(&Identity::node(CLUSTER, &config.region, &config.name)?)?;
        fs::write(&config.tls.certificate, issued.certificate)?;
        Ok(fs::write(&config.tls.key, issued.key)?)
    }
}

/// Returns an environment that passes a node's log on to standard error, under its name.
pub fn logging(name: &str) -> Environment {
    let log = Arc::new(Mutex::new(NamedLog(name.to_owned())));
    Environment { stderr: Some(log), ..Environment::default() }
}

struct NamedLog(String);

impl Write for NamedLog {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        io::stderr().write_all(&[self.0.as_bytes(), b" ", line].concat())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
