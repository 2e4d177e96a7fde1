//! The RPC side of [`learning::federation`]. One node answers for each region, from the samples of
//! the nodes in that region. It keeps no state between requests, so any of them can.
//!
//! The *coordinator* is the node that runs the training cycle. It asks each region for results
//! computed from its own samples, one event class at a time.

use super::cluster_state::LearningState;
use super::{Retraining, RetrainingDeps};
use cluster::topology::Peer;
use cluster::transport::{Caller, Permission, Principal};
use cluster::{BoxFuture, rpc};
use domain::{EventClass, Text, codec, lock};
use learning::federation::{self, Request, Response};
use platform::task::spawn_blocking;
use ractor::ActorProcessingErr as Error;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::runtime::Handle;

/// The version of requests and responses.
const FORMAT: u8 = 1;

/// The time that a region has to collect its samples of one class and to compute its response.
const REGION_TIMEOUT: Duration = Duration::from_secs(120);

/// The service that answers for a region.
pub struct RegionalTrainer(pub Arc<Retraining>);

/// A step of a cycle for one class.
#[derive(Serialize, Deserialize)]
pub struct RegionRequest {
    cycle: u64,
    class: EventClass,
    request: Request,
}

#[derive(Serialize, Deserialize)]
pub struct RegionResponse {
    /// `None` if the region has too few rows.
    response: Option<Response>,
    /// The number of the region's nodes whose samples were unavailable.
    missing: usize,
}

impl RegionalTrainer {
    async fn respond(&self, request: RegionRequest) -> Result<RegionResponse, Error> {
        let RegionRequest { cycle, class, request } = request;
        let deps = &self.0.deps;
        let state = deps.view.read(LearningState::from_log).ok_or("this node is shutting down")?;
        let mut peers = deps.cluster.peers();
        peers.retain(|peer| peer.region == deps.me.region);

        let (inputs, missing) = self.0.cycle_inputs(&state, &peers, Some(class)).await?;
        let respond = move || federation::respond(&inputs.cycle(cycle), class, &request);
        Ok(RegionResponse { response: spawn_blocking(respond).await?, missing })
    }
}

impl rpc::Service for RegionalTrainer {
    const NAME: &'static str = "federation";
    const TIME_LIMIT: Option<Duration> = Some(REGION_TIMEOUT);
    type Request = RegionRequest;
    type Response = RegionResponse;

    fn permission(_: &Self::Request) -> Permission {
        Permission::Read
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: RegionRequest,
    ) -> BoxFuture<'_, Result<RegionResponse, rpc::Error>> {
        Box::pin(async move {
            if !matches!(caller.identity.principal, Principal::Node { .. }) {
                return Err(rpc::Error::rejected("only nodes may take part in federated training"));
            }
            self.respond(request).await.map_err(rpc::Error::rejected)
        })
    }
}

cluster::binary_messages!(
    RegionRequest, RegionResponse;
    FORMAT, codec::encode_varint, codec::decode_varint
);

struct Region {
    /// The address of the node that answers for it.
    address: String,
    nodes: usize,
}

/// The coordinator's client for all regions, for use on the training thread.
pub(super) struct RegionClient {
    retraining: Arc<Retraining>,
    runtime: Handle,
    cycle: u64,
    regions: BTreeMap<Text, Region>,
    /// For each region, the most nodes whose samples a response lacked.
    missing: Mutex<BTreeMap<Text, usize>>,
}

impl RegionClient {
    pub fn new(retraining: &Arc<Retraining>, cycle: u64) -> Self {
        let RetrainingDeps { cluster, me, .. } = &retraining.deps;
        let mut peers = cluster.peers();
        let live = cluster.live_peers();
        // The first peer of another region answers for it, so the live ones come first.
        peers.sort_by_key(|peer| !live.contains(peer));

        let own = Region { address: me.address.clone(), nodes: 1 };
        let mut regions = BTreeMap::from([(Text::from(&*me.region), own)]);
        for Peer { region, address, .. } in peers {
            regions.entry(region.into()).or_insert(Region { address, nodes: 0 }).nodes += 1;
        }

        Self {
            retraining: Arc::clone(retraining),
            runtime: Handle::current(),
            cycle,
            regions,
            missing: Mutex::default(),
        }
    }

    pub fn regions(&self) -> Vec<Text> {
        self.regions.keys().cloned().collect()
    }

    /// Returns the number of nodes whose samples were unavailable.
    pub fn missing(&self) -> usize {
        lock(&self.missing).values().sum()
    }

    /// Blocks until the region responds. A region that has failed is left out of the cycle.
    pub fn call(&self, region: &str, class: EventClass, request: &Request) -> Option<Response> {
        let Region { address, nodes } = self.regions.get(region)?;
        let before = lock(&self.missing).get(region).copied().unwrap_or(0);
        // A failed call counts all of the region's nodes as missing.
        if before >= *nodes {
            return None;
        }

        let request = RegionRequest { cycle: self.cycle, class, request: request.clone() };
        let transport = &self.retraining.deps.transport;
        // The training thread is outside the runtime, whose timers and sockets the call needs.
        let _entered = self.runtime.enter();
        let call = rpc::call::<RegionalTrainer>(transport, address, &request, REGION_TIMEOUT);
        let RegionResponse { response, missing } =
            platform::task::block_on(call).unwrap_or_else(|error| {
                tracing::warn!(region, %error, "training without a region");
                RegionResponse { response: None, missing: *nodes }
            });

        lock(&self.missing).insert(region.into(), missing.clamp(before, *nodes));
        response
    }
}
