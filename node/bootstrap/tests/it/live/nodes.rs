//! In-process cluster nodes on loopback, started as `watchfire node` starts them.

use actors::observe::Directory;
use bootstrap::{
    FatalHandler, Links, NoInstrumentation, RunningNode, StartMode, StartOptions, prepare_pipeline,
    start,
};
use cluster::tcp::TcpConnector;
use cluster::transport::{Identity, authority};
use datapath::protocol::message::Durability;
use datapath::sender::{SendProgress, SingleLogSender};
use flow_control::tree::{TreeDifference, diff};
use host::ReadError;
use node_config::adapters::cluster_files::{credentials, write_key_pair};
use node_config::{NodeConfig, TlsConfig};
use pipeline::rules::ReloadableRules;
use pipeline::supervision_tree::tree_spec;
use rules::RuleSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

pub const LONG_TIMEOUT: Duration = Duration::from_secs(60);

/// A test cluster's certificate authority and data directories.
pub struct TestCluster {
    dir: tempfile::TempDir,
    authority: authority::CertifiedKeyPem,
    rules: Arc<RuleSet>,
}

/// A running node.
pub struct TestNode {
    pub running: RunningNode,
    pub address: String,
    /// Resolves to the reason once the supervision tree gives up.
    pub actors: JoinHandle<String>,
}

impl TestCluster {
    pub fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let authority = authority::create("acme", SystemTime::now()).unwrap();
        std::fs::write(dir.path().join("ca.pem"), &authority.certificate).unwrap();
        Self { dir, authority, rules: Arc::new(RuleSet::built_in()) }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn tls(&self, name: &str, identity: &Identity) -> TlsConfig {
        let (now, lifetime) = (SystemTime::now(), authority::CERTIFICATE_LIFETIME);
        let issued = authority::issue(&self.authority.key, identity, now, lifetime).unwrap();
        let (certificate, key) =
            (self.path(&format!("{name}.pem")), self.path(&format!("{name}.k")));
        write_key_pair(&certificate, &key, &issued).unwrap();
        TlsConfig { authorities: self.path("ca.pem"), certificate, key, renew: None }
    }

    pub fn operator(&self) -> Links {
        let tls = self.tls("me", &Identity::operator("acme", "me").unwrap());
        Links::new(credentials(&tls).unwrap(), Arc::new(TcpConnector), None, 1)
    }

    /// Returns a node's configuration. The region is the first part of the name.
    pub fn config(&self, name: &str, seeds: &[&str]) -> NodeConfig {
        let region = name.split('-').next().unwrap();
        NodeConfig {
            cluster: "acme".into(),
            region: region.into(),
            name: name.into(),
            listen: "127.0.0.1:0".into(),
            advertise: None,
            data: self.path(name),
            seeds: seeds.iter().map(|s| (*s).to_owned()).collect(),
            votes: seeds.is_empty(),
            profile: "lan".into(),
            tls: self.tls(name, &Identity::node("acme", region, name).unwrap()),
            feature_level: None,
            memory_mb: None,
            wan_ms: 0,
            detection: node_config::DetectionConfig { shards: 1, ..Default::default() },
            findings: Default::default(),
            sources: Default::default(),
            response_targets: Default::default(),
            archive: Default::default(),
            logs: Vec::new(),
            syslog: Vec::new(),
            netflow: Vec::new(),
            vault: Default::default(),
            retention: Default::default(),
            nats: Vec::new(),
            kafka: Vec::new(),
            s3: Vec::new(),
            proxy: Default::default(),
            traces: None,
            api: Default::default(),
            uplink: None,
            tenants: Default::default(),
        }
    }

    /// Starts or restarts a node. A new node without `seeds` bootstraps the cluster and is its only
    /// voter.
    pub async fn start(&self, name: &str, seeds: &[&str]) -> TestNode {
        let config = self.config(name, seeds);
        let bootstraps = seeds.is_empty() && !config.data.exists();
        let fatal = FatalHandler::new(|error| panic!("{error}"));
        let mode = if bootstraps { StartMode::Bootstrap } else { StartMode::Join };
        let vault = node_config::adapters::cluster_files::open_or_create_vault(&config).unwrap();
        let instrumentation = Arc::new(NoInstrumentation);
        let options = StartOptions { vault, mode, fatal, instrumentation };
        let running = start(&platform::Platform::Host, &config, options).await.unwrap();
        let rules = Arc::clone(&self.rules);
        let rules = ReloadableRules::new(Box::new(move || Ok(Arc::clone(&rules)))).unwrap();
        let detecting = prepare_pipeline(&config, &running, Arc::new(rules)).await.unwrap();
        let actors = tokio::spawn(async { detecting.await.unwrap_err().to_string() });
        timeout(LONG_TIMEOUT, running.member.wait_admitted())
            .await
            .expect("the node was not admitted");
        let live = TestNode { address: running.member.me().address.clone(), running, actors };
        live.wait_until_healthy(LONG_TIMEOUT).await;
        live
    }
}

impl TestNode {
    pub fn directory(&self) -> Option<&Directory> {
        self.running.data.directory()
    }

    /// Returns the differences between the live and the declared supervision tree.
    fn differences(&self) -> Vec<TreeDifference> {
        let tree = self.directory().and_then(|all| all.tree("node"));
        tree.map_or_else(
            || vec![TreeDifference::Missing("node".into())],
            |live| diff(&tree_spec(1), &live),
        )
    }

    /// Waits until the live tree matches the declared one, and returns the time taken.
    pub async fn wait_until_healthy(&self, deadline: Duration) -> Duration {
        let start = Instant::now();
        loop {
            let differences = self.differences();
            if differences.is_empty() {
                return start.elapsed();
            }
            assert!(start.elapsed() < deadline, "after {deadline:?}: {differences:?}");
            sleep(Duration::from_millis(1)).await;
        }
    }

    /// Shuts the node down as `watchfire node` does.
    pub async fn shutdown(self) {
        if !self.actors.is_finished() {
            self.actors.abort();
            let _ = self.actors.await;
        }
        let RunningNode { member, data, rollout, actor_admin, .. } = self.running;
        member.shutdown().await.unwrap();
        drop((data, rollout, actor_admin));
    }
}

/// Sends a log and waits until a majority of the region has acknowledged all of it.
pub async fn send(operator: &Links, to: &[String], source: &str, log: &[u8]) -> u64 {
    let sending = SingleLogSender {
        site: None,
        transport: operator,
        nodes: to.to_vec(),
        source: source.into(),
        durability: Durability::Region,
        options: parsers::DecoderOptions {
            reference_year: 2026,
            ..parsers::DecoderOptions::default()
        },
        timeout: Duration::from_secs(60),
    };
    let mut rest = log;
    let read = |buffer: &mut Vec<u8>| -> Result<usize, ReadError> {
        let (chunk, others) = rest.split_at(rest.len().min(50_000));
        buffer.extend_from_slice(chunk);
        rest = others;
        Ok(chunk.len())
    };
    let mut sent = SendProgress::default();
    sending.send(&mut sent, read, |_, _| ()).await.unwrap();
    sent.counts.events
}
