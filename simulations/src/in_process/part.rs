//! What runs in a node's process: its part in the cluster, and its detection.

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

/// How long a new node tries to get an id.
const ID_TIME: Duration = Duration::from_secs(60);

/// A node that takes part, as the world sees it.
#[derive(Clone)]
pub struct Part {
    pub view: View,
    pub ownership: Ownership,
    pub replication: Arc<Replication>,
    pub fabric: Arc<Fabric>,
    /// Its detection, if it has any.
    pub data: Option<Arc<DataPath>>,
    /// Tells how it is, with the digest of its control log.
    pub status: Arc<dyn Fn() -> Option<NodeStatus> + Send + Sync>,
}

/// What a process tells the world.
#[derive(Default)]
pub struct Told {
    pub part: Mutex<Option<Part>>,
    /// Its id in the cluster, once it has one.
    pub id: Mutex<Option<u64>>,
    /// Its disk or its detection failed: it has to end.
    pub fatal: AtomicBool,
    /// What its disk said, or why it did not start.
    pub failed: Mutex<Option<String>>,
    /// Why its detection gave up, without which there is no node.
    pub blind: Mutex<Option<String>>,
}

impl Told {
    /// Ends the process when its disk fails.
    pub fn fatal(told: &Arc<Self>) -> Fatal {
        let told = Arc::clone(told);
        Fatal::new(move |why| {
            let mut failed = lock(&told.failed);
            failed.get_or_insert_with(|| why.to_string());
            told.fatal.store(true, Ordering::Relaxed);
        })
    }

    /// The node, once it takes part.
    pub fn part(&self) -> Option<Part> {
        lock(&self.part).clone()
    }
}

/// Takes part in the cluster until its process ends. The first node of all `founds` it; a new one
/// asks others for an id, `known` ones.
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
    // It takes part until the process ends.
    match detecting {
        Some(detecting) => detecting.run(&member, fabric, told).await,
        None => drop(member.attend().join_all().await),
    }
    std::future::pending::<()>().await;
    drop(member);
}
