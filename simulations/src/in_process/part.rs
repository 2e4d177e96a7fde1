//! The main task of a simulated node process: cluster membership and detection.

use super::detection::Detecting;
use cluster::consensus::Fatal;
use cluster::control::NodeStatus;
use cluster::coordinator::Ownership;
use cluster::fabric::Fabric;
use cluster::member::{self, Me, Member, Parts, View};
use cluster::replication::Replication;
use datapath::DataPath;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::lock;

/// Time for which a new node tries to obtain an ID.
const ID_TIME: Duration = Duration::from_secs(60);

/// The harness's handle to a running cluster member.
#[derive(Clone)]
pub struct Part {
    pub view: View,
    pub ownership: Ownership,
    pub replication: Arc<Replication>,
    pub fabric: Arc<Fabric>,
    /// The data path, if the node runs detection.
    pub data: Option<Arc<DataPath>>,
    /// Returns the node's status, including its control log digest.
    pub status: Arc<dyn Fn() -> Option<NodeStatus> + Send + Sync>,
}

/// The state that a process reports to the harness.
#[derive(Default)]
pub struct Told {
    pub part: Mutex<Option<Part>>,
    /// The node ID, once assigned.
    pub id: Mutex<Option<u64>>,
    /// Set when the disk or the detection pipeline has failed and the process must exit.
    pub fatal: AtomicBool,
    /// The disk error or startup error.
    pub failed: Mutex<Option<String>>,
    /// The error that stopped the detection pipeline.
    pub blind: Mutex<Option<String>>,
}

impl Told {
    /// Returns a handler that marks the process for termination on a disk error.
    pub fn fatal(told: &Arc<Self>) -> Fatal {
        let told = Arc::clone(told);
        Fatal::new(move |why| {
            let mut failed = lock(&told.failed);
            failed.get_or_insert_with(|| why.to_string());
            told.fatal.store(true, Ordering::Relaxed);
        })
    }

    /// Returns the node's handle once it has joined the cluster.
    pub fn part(&self) -> Option<Part> {
        lock(&self.part).clone()
    }
}

/// Runs a node until its process is terminated. With `bootstrap`, the node creates the cluster.
/// Otherwise a node without an ID requests one from `peers`.
pub async fn take_part(
    mut me: Me,
    parts: Parts,
    (founds, known): (bool, Vec<String>),
    detecting: Option<Detecting>,
    told: Arc<Told>,
) {
    let fabric = Arc::clone(&parts.fabric);
    let id = match me.id {
        0 if founds => Ok(1),
        0 => member::ask_for_id(&fabric, &known, &me.address, ID_TIME).await,
        known => Ok(known),
    };
    let started = match id {
        Ok(id) => {
            me.id = id;
            *lock(&told.id) = Some(id);
            Member::start(me, parts, founds).await
        }
        Err(error) => Err(error),
    };
    let member = match started {
        Ok(member) => Arc::new(member),
        Err(error) => {
            let mut failed = lock(&told.failed);
            *failed = Some(error.to_string());
            return;
        }
    };
    let weak = Arc::downgrade(&member);
    let part = Part {
        view: member.view(),
        ownership: member.ownership(),
        replication: Arc::clone(member.replication()),
        fabric: Arc::clone(&fabric),
        data: detecting.as_ref().map(|detecting| Arc::clone(&detecting.data)),
        status: Arc::new(move || Some(weak.upgrade()?.status())),
    };
    *lock(&told.part) = Some(part);
    match detecting {
        Some(detecting) => detecting.run(&member, fabric, told).await,
        None => drop(member.attend().join_all().await),
    }
    std::future::pending::<()>().await;
    drop(member);
}
