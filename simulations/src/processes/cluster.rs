//! Sets up and tears down a cluster of real nodes in separate namespaces.

use super::asker::Asker;
use super::cores::{self, Cores};
use super::disk::Disk;
use super::emulator::{Emulator, address};
use super::means::Means;
use super::node::Node;
use super::queue::Queue;
use super::space::Space;
use super::syncs::Syncs;
use super::{Error, sys};
use crate::plan::{Micros, Plan, PlannedLink};
use crate::strangers::{Known, OTHER, Strangers};
use admin::adapters::cluster_files::write_made;
use admin::config::Template;
use admin::operator;
use cluster::control::{ControlRequest, ControlResponse, NodeStatus, ask};
use cluster::fabric::{Fabric, Identity, Transport, authority};
use cluster::tcp::Tcp;
use host::clock::now;
use host::files;
use rustix::process::Signal;
use std::io;
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

const NAME: &str = "chaos";

/// The port on which every node listens.
const PORT: u16 = 7800;

/// Certificate lifetime.
const LIFE: Duration = Duration::from_secs(24 * 3_600);

/// Time allowed for all nodes to join and take ownership of their workloads.
const READY_TIME: Duration = Duration::from_secs(90);

/// The link between clients and nodes, which faults never affect.
const NEAR: PlannedLink = PlannedLink { delay: 120, jitter: 0, loss: 0.0 };

/// Random stream ID.
const FOUNDS: u64 = 72;

/// Name prefix of directories and cgroups. It is followed by the harness's PID, and then the seed
/// or node name.
pub const FOLDER: &str = "watchfire-simulate-";

/// The temporary directory of a run. It is removed on drop unless `keep` is set.
pub struct Folder {
    pub path: PathBuf,
    pub keep: bool,
}

impl Folder {
    /// Creates the directory, after removing the leftovers of killed harnesses.
    fn make(seed: u64) -> Result<Self, Error> {
        let all = std::env::temp_dir();
        sweep(&all, |folder| std::fs::remove_dir_all(folder));
        cores::tidy();
        let path = all.join(format!("{FOLDER}{}-{seed}", std::process::id()));
        std::fs::create_dir_all(&path).map_err(|e| Error::host("a folder of its own", e))?;
        Ok(Self { path, keep: false })
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        if !self.keep {
            let _gone = std::fs::remove_dir_all(&self.path);
        }
    }
}

/// Removes the directories under `root` whose harness has exited. Its namespaces, mounts and
/// processes are already gone.
pub fn sweep(all: &Path, remove: fn(&Path) -> io::Result<()>) {
    for entry in std::fs::read_dir(all).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let owner = name.to_str().and_then(|n| n.strip_prefix(FOLDER)?.split('-').next());
        if owner.is_some_and(|process| !Path::new("/proc").join(process).exists()) {
            let _gone = remove(&entry.path());
        }
    }
}

/// Real nodes and the emulated network between them.
pub struct Cluster {
    // Fields are dropped in declaration order, which matters here.
    pub nodes: Vec<Node>,
    /// The runtime on which clients run.
    pub asker: Asker,
    pub emulator: Emulator,
    /// Node addresses, by plan index.
    pub addresses: Arc<Vec<String>>,
    /// The cluster's CA.
    authority: authority::Made,
    pub folder: Folder,
}

impl Cluster {
    /// Creates the namespaces, disks, certificates and network, and starts every node.
    ///
    /// # Errors
    /// Returns [`Error`] if any resource cannot be created.
    pub fn start(plan: &Plan, executable: &Path, means: &Means) -> Result<Self, Error> {
        let folder = Folder::make(plan.seed)?;
        let key = authority::found(NAME, now()).map_err(Error::certificate)?;
        let at = &folder.path;
        files::write(&at.join("ca.pem"), key.certificate.as_bytes(), false)?;
        let ends = 0..plan.nodes.len();
        let made: Result<Vec<(Node, OwnedFd)>, Error> = std::thread::scope(|scope| {
            let make = |place: usize| {
                let key = &key.key;
                scope.spawn(move || {
                    let name = &plan.nodes[place].name;
                    let space = Arc::new(Space::open(name, means.disks)?);
                    let device = space.run(move || sys::tun(address(place))).get()?;
                    let device = device.map_err(|e| Error::host("a TUN device", e))?;
                    let disk = Disk::make(&space, at.join(name), means.disks)?;
                    configure(plan, place, at, key)?;
                    let syncs = means.syncs.then(|| Syncs::of(&space)).transpose()?;
                    let mut node = Node::new(name, space, disk, executable);
                    (node.syncs, node.environment) = (syncs, means.environment(at, name));
                    node.cores = means.cores.then(|| Cores::of(name)).transpose()?;
                    Ok((node, device))
                })
            };
            let threads: Vec<_> = ends.clone().map(make).collect();
            // A panic in a setup thread becomes an error.
            let join =
                |t: std::thread::ScopedJoinHandle<'_, _>| t.join().unwrap_or(Err(Error::Gone));
            threads.into_iter().map(join).collect()
        });
        let (nodes, mut devices): (Vec<Node>, Vec<OwnedFd>) = made?.into_iter().unzip();
        let (asker, device) = Asker::open(address(plan.nodes.len()))?;
        devices.push(device);
        certificate(at, "operator", &Identity::operator(NAME, "operator"), &key.key)?;
        let addresses: Vec<String> = ends.map(|n| format!("{}:{PORT}", address(n))).collect();
        files::write(&at.join("operator.toml"), asks(&addresses).as_bytes(), false)?;
        let of = |end: usize| plan.nodes.get(end).map(|node| node.region);
        let way = |from, to| match (of(from), of(to)) {
            (Some(from), Some(to)) => plan.links[from][to],
            _ => NEAR,
        };
        let queue = Queue::new(devices.len(), plan.seed, way);
        let emulator = Emulator::start(queue, devices).map_err(|e| Error::host("a thread", e))?;
        let addresses = Arc::new(addresses);
        let mut cluster = Self { nodes, asker, emulator, addresses, authority: key, folder };
        let founder = founder(plan);
        cluster.nodes[founder].start(true)?;
        for place in (0..cluster.nodes.len()).filter(|n| *n != founder) {
            cluster.nodes[place].start(false)?;
        }
        Ok(cluster)
    }

    /// Creates a client transport with its own connection to each node.
    ///
    /// # Errors
    /// Fails if the operator certificate cannot be read.
    pub fn fabric(&self) -> Result<Arc<Fabric>, Error> {
        let config = self.folder.path.join("operator.toml");
        let made = self.asker.ask(async move { operator(&config) })?;
        Ok(Arc::new(made.map_err(|e| Error::Certificate(e.to_string()))?.0))
    }

    /// Issues a new certificate and key for a node, and sends it `SIGHUP` to reload them.
    ///
    /// # Errors
    /// Fails if the certificate cannot be issued or written.
    pub fn new_certificate(&self, plan: &Plan, place: usize) -> Result<(), Error> {
        own_certificate(plan, place, &self.folder.path, &self.authority.key)?;
        self.nodes[place].signal(Signal::HUP);
        Ok(())
    }

    /// Creates unauthenticated peers for this cluster.
    ///
    /// # Errors
    /// Fails if a certificate cannot be issued.
    pub fn strangers(&self, seed: u64) -> Result<Strangers, Error> {
        let founded = now();
        let other = authority::found(OTHER, founded).map_err(Error::certificate)?;
        let known = Known {
            cluster: NAME,
            authority: &self.authority,
            other: &other,
            believed: &self.authority.certificate,
            founded,
        };
        let net: Arc<dyn Transport> = Arc::new(Tcp);
        Strangers::new(&known, &net, seed).map_err(Error::certificate)
    }

    /// Waits until all nodes are members, all voters vote and every workload has an active owner.
    ///
    /// # Errors
    /// Returns [`Error::NotReady`] on timeout, [`Error::NodeExited`] or [`Error::Interrupted`].
    pub fn ready(&mut self, plan: &Plan, stop: &AtomicBool) -> Result<(), Error> {
        let fabric = self.fabric()?;
        let since = Instant::now();
        let voters = plan.nodes.iter().filter(|n| n.voter).count();
        let count = self.nodes.len();
        loop {
            if stop.load(Ordering::Relaxed) {
                return Err(Error::Interrupted);
            }
            for node in &mut self.nodes {
                if node.ended().is_some() {
                    return Err(Error::Ended { name: node.name.clone(), said: last(&node.said()) });
                }
            }
            let (fabric, addresses) = (Arc::clone(&fabric), Arc::clone(&self.addresses));
            let (ready, acting) = self.asker.ask(async move {
                let (mut ready, mut acting) = (0, 0);
                for address in addresses.iter() {
                    let (is, acts) = stands(&fabric, address, voters, count).await;
                    (ready, acting) = (ready + usize::from(is), acting + acts);
                }
                (ready, acting)
            })?;
            if ready == count && acting >= regions::spread::WORKLOADS as usize {
                return Ok(());
            }
            if since.elapsed() > READY_TIME {
                return Err(Error::NotReady { ready, count, acting });
            }
            std::thread::sleep(Duration::from_millis(100));
        }
    }
}

/// Picks a random voter to bootstrap the cluster. It is also the first leader.
fn founder(plan: &Plan) -> usize {
    let voters = (0..plan.nodes.len()).filter(|n| plan.nodes[*n].voter);
    voters.min_by_key(|n| plan.draw(FOUNDS, *n as u64, 0)).unwrap_or_default()
}

async fn stands(fabric: &Fabric, address: &str, voters: usize, count: usize) -> (bool, usize) {
    let patience = Duration::from_secs(1);
    let told = ask(fabric, address, &ControlRequest::Status { digest: false }, patience).await;
    let is = |s: &NodeStatus| {
        let members = s.members.values().filter(|m| m.admitted).count();
        s.durable && s.voters.len() == voters && members == count
    };
    let ready = matches!(&told, Ok(ControlResponse::Status(status)) if is(status));
    let told = ask(fabric, address, &ControlRequest::Regions, patience).await;
    let acts = match told {
        Ok(ControlResponse::Regions(view)) => {
            view.leases.values().filter(|held| held.left_ms > 0).count()
        }
        _ => 0,
    };
    (ready, acts)
}

fn last(said: &str) -> String {
    said.lines().next_back().unwrap_or("it said nothing").to_owned()
}

/// Writes a node's configuration and certificate.
fn configure(plan: &Plan, place: usize, at: &Path, key: &str) -> Result<(), Error> {
    let node = &plan.nodes[place];
    own_certificate(plan, place, at, key)?;
    let listen = format!("{}:{PORT}", address(place));
    let others = (0..plan.nodes.len()).filter(|n| *n != place);
    let template = Template {
        cluster: NAME.into(),
        region: plan.regions[node.region].clone(),
        name: node.name.clone(),
        listen,
        advertise: None,
        data: node.name.clone().into(),
        // The bootstrap node needs seeds too, to rejoin after losing its disk.
        seeds: others.map(|n| format!("{}:{PORT}", address(n))).collect(),
        votes: node.voter,
        profile: profile(plan.tuning.consensus.0).into(),
        wan_ms: 0,
    };
    let path = at.join(format!("{}.toml", node.name));
    Ok(files::write(&path, template.text().as_bytes(), false)?)
}

/// Returns the timing profile that matches the plan's heartbeat interval.
fn profile(heartbeat: Micros) -> &'static str {
    match heartbeat / crate::plan::MILLI {
        0..=50 => "lan",
        51..=250 => "wan80",
        _ => "wan150",
    }
}

fn own_certificate(plan: &Plan, place: usize, at: &Path, key: &str) -> Result<(), Error> {
    let node = &plan.nodes[place];
    certificate(at, &node.name, &Identity::node(NAME, &plan.regions[node.region], &node.name), key)
}

fn certificate<E: std::fmt::Display>(
    at: &Path,
    name: &str,
    identity: &Result<Identity, E>,
    key: &str,
) -> Result<(), Error> {
    let identity = identity.as_ref().map_err(|e| Error::Certificate(format!("{name}: {e}")))?;
    let made = authority::issue(key, identity, now(), LIFE).map_err(Error::certificate)?;
    let path = |extension: &str| at.join(format!("{name}.{extension}"));
    Ok(write_made(&path("pem"), &path("key"), &made)?)
}

/// Returns the operator's client configuration.
fn asks(addresses: &[String]) -> String {
    format!(
        "nodes = {addresses:?}\n\n[tls]\nauthorities = \"ca.pem\"\ncertificate = \"operator.pem\"\n\
         key = \"operator.key\"\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_killed_harness_left_is_swept() {
        let all = std::env::temp_dir().join(format!("sweep-{}", std::process::id()));
        // This is above the maximum PID.
        let (stale, own) =
            (format!("{FOLDER}4194999-1"), format!("{FOLDER}{}-1", std::process::id()));
        for name in [&stale, &own, &"other".to_owned()] {
            std::fs::create_dir_all(all.join(name)).unwrap();
        }
        sweep(&all, |folder| std::fs::remove_dir_all(folder));
        let there = |name: &str| all.join(name).exists();
        assert!(!there(&stale) && there(&own) && there("other"));
        std::fs::remove_dir_all(&all).unwrap();
    }
}
