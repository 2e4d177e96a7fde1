//! In-process cluster nodes on loopback, started as `watchfire node` starts them.

use actors::observe::Directory;
use admin::adapters::cluster_files::{credentials, write_made};
use admin::config::{NodeConfig, Tls};
use cluster::fabric::{Identity, authority};
use cluster::tcp::Tcp;
use datapath::client::{Sending, Sent};
use datapath::message::Durability;
use detection::rules::RuleSet;
use flow::tree::{Difference, diff};
use host::ReadError;
use node::bootstrap::{Fatal, How, Links, Running, detect, start};
use pipeline::rules::Rules;
use pipeline::supervision_tree::declared;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

pub const LONG: Duration = Duration::from_secs(60);

/// A test cluster's certificate authority and data directories.
pub struct Cluster {
    folder: tempfile::TempDir,
    authority: authority::Made,
    rules: Arc<RuleSet>,
}

/// A running node.
pub struct Live {
    pub running: Running,
    pub address: String,
    /// Resolves to the reason once the supervision tree gives up.
    pub actors: JoinHandle<String>,
}

impl Cluster {
    pub fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let authority = authority::found("acme", SystemTime::now()).unwrap();
        std::fs::write(folder.path().join("ca.pem"), &authority.certificate).unwrap();
        Self { folder, authority, rules: Arc::new(RuleSet::load(true, &[]).0) }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn tls(&self, name: &str, identity: &Identity) -> Tls {
        let (now, life) = (SystemTime::now(), authority::CERTIFICATE_LIFE);
        let made = authority::issue(&self.authority.key, identity, now, life).unwrap();
        let (certificate, key) =
            (self.path(&format!("{name}.pem")), self.path(&format!("{name}.k")));
        write_made(&certificate, &key, &made).unwrap();
        Tls { authorities: self.path("ca.pem"), certificate, key, renew: None }
    }

    pub fn operator(&self) -> Links {
        let tls = self.tls("me", &Identity::operator("acme", "me").unwrap());
        Links::new(credentials(&tls).unwrap(), Arc::new(Tcp), None, 1)
    }

    /// Starts or restarts a node. A new node without `seeds` bootstraps the cluster and is its only
    /// voter. The region is the first part of the name.
    pub async fn start(&self, name: &str, seeds: &[&str]) -> Live {
        let region = name.split('-').next().unwrap();
        let data = self.path(name);
        let founds = seeds.is_empty() && !data.exists();
        let config = NodeConfig {
            cluster: "acme".into(),
            region: region.into(),
            name: name.into(),
            listen: "127.0.0.1:0".into(),
            advertise: None,
            data,
            seeds: seeds.iter().map(|s| (*s).to_owned()).collect(),
            votes: seeds.is_empty(),
            profile: "lan".into(),
            tls: self.tls(name, &Identity::node("acme", region, name).unwrap()),
            feature_level: None,
            wan_ms: 0,
            detection: admin::config::Detection { shards: 1, ..Default::default() },
            threats: Default::default(),
            logs: Vec::new(),
            syslog: Vec::new(),
            nats: Vec::new(),
            traces: None,
            api: Default::default(),
        };
        let fatal = Fatal::new(|error| panic!("{error}"));
        let how = if founds { How::Founds } else { How::Joins };
        let running = start(&config, how, fatal).await.unwrap();
        let detecting = detect(&config, &running, Arc::new(Rules::fixed(Arc::clone(&self.rules))))
            .await
            .unwrap();
        let actors = tokio::spawn(async { detecting.await.unwrap_err().to_string() });
        timeout(LONG, running.member.admitted()).await.expect("it is not taken in");
        let live = Live { address: running.member.me().address.clone(), running, actors };
        live.whole(LONG).await;
        live
    }
}

impl Live {
    pub fn directory(&self) -> Option<&Directory> {
        self.running.data.directory()
    }

    /// Returns the differences between the live and the declared supervision tree.
    fn differences(&self) -> Vec<Difference> {
        let tree = self.directory().and_then(|all| all.tree("node"));
        tree.map_or_else(
            || vec![Difference::Missing("node".into())],
            |live| diff(&declared(1, true), &live),
        )
    }

    /// Waits until the live tree matches the declared one, and returns the time taken.
    pub async fn whole(&self, within: Duration) -> Duration {
        let begun = Instant::now();
        loop {
            let differences = self.differences();
            if differences.is_empty() {
                return begun.elapsed();
            }
            assert!(begun.elapsed() < within, "after {within:?}: {differences:?}");
            sleep(Duration::from_millis(1)).await;
        }
    }

    /// Shuts the node down as `watchfire node` does.
    pub async fn end(self) {
        if !self.actors.is_finished() {
            self.actors.abort();
            let _ = self.actors.await;
        }
        let Running { member, data, models, steward, .. } = self.running;
        member.shutdown().await.unwrap();
        drop((data, models, steward));
    }
}

/// Sends a log and waits until a majority of the region has acknowledged all of it.
pub async fn send(operator: &Links, to: &[String], source: &str, log: &[u8]) -> u64 {
    let sending = Sending {
        fabric: operator,
        nodes: to.to_vec(),
        source: source.into(),
        durability: Durability::Region,
        options: intake::Options { reference_year: 2026, ..intake::Options::default() },
        patience: Duration::from_secs(60),
    };
    let mut rest = log;
    let read = |held: &mut Vec<u8>| -> Result<usize, ReadError> {
        let (some, others) = rest.split_at(rest.len().min(50_000));
        held.extend_from_slice(some);
        rest = others;
        Ok(some.len())
    };
    let mut sent = Sent::default();
    sending.send(&mut sent, read, |_, _| ()).await.unwrap();
    sent.counts.events
}
