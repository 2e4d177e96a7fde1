//! Seed-derived client operations shared by all worlds, and the operator's procedure for removing a
//! node that lost its disk.
//!
//! `Plan::draw` hashes the seed with its arguments, so a choice can be derived again at any time.
//! Different bits of one such number (`drawn`) decide independent choices.

use crate::committed::KEY_PREFIX;
use crate::journal::GroundTruth;
use crate::plan::{Micros, Plan, PlannedWorkload, SECOND, unit};
use cluster::control::{ControlRequest, ControlResponse, RefusalKind, call_leader};
use cluster::transport::Transport;
use coordination::control_log::{BundleStage, Client, Command, CommandRequest, ControlLog};
use coordination::findings::{TriageStatus, TriageUpdate};
use domain::{Classification, Text};
use std::time::Duration;

/// Timeout for removing a member, which includes handing over its workloads.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(15);

/// Number of removal attempts, half a second apart. Another membership change can block a removal
/// for as long as it takes to elect a leader and reach a quorum.
const MAX_REMOVAL_ATTEMPTS: u32 = 30;

/// Timeouts for one attempt and for a whole operation.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
pub const OPERATION_TIMEOUT: Micros = 15 * SECOND;
pub const RETRY_DELAY: Duration = Duration::from_millis(200);
/// No operation starts this close to the end of the run, so that those in flight can complete.
pub const QUIET_PERIOD: Micros = 3 * SECOND;

/// Arbitrary IDs that give each purpose its own random numbers from the run's seed.
pub const START_STREAM: u64 = 50;
pub const OPERATION_STREAM: u64 = 51;
pub const EVENT_STREAM: u64 = 52;
const NODE_STREAM: u64 = 53;
const HOST_STREAM: u64 = 54;

/// Returns an ID that is unique among all operations of a run.
pub fn operation_id(client: usize, number: u32) -> u64 {
    (client as u64) << 32 | u64::from(number)
}

/// Picks the node for an attempt: the client's home node first, then others.
pub fn pick_node(plan: &Plan, client: usize, attempt: u64) -> usize {
    let nodes = plan.nodes.len() as u64;
    let home = plan.draw(NODE_STREAM, client as u64, 0);
    // Clients step through the nodes by 1, 2 or 3, so they do not all fail over to the same one.
    let mut stride = 1 + home / nodes % 3;
    // A stride that divides the number of nodes would reach only some of them.
    if nodes.is_multiple_of(stride) {
        stride = 1;
    }
    ((home + attempt * stride) % nodes) as usize
}

/// Returns the host and ground truth of a client's event. All events of a batch share their host.
pub fn describe_event(
    plan: &Plan,
    client: usize,
    work: &PlannedWorkload,
    offset: u64,
) -> (u32, GroundTruth) {
    let total = work.mix.benign + work.mix.known_bad + work.mix.unusual;
    let truth = match unit(plan.draw(EVENT_STREAM, client as u64, offset)) * total {
        part if part < work.mix.benign => GroundTruth::Benign,
        part if part < work.mix.benign + work.mix.known_bad => GroundTruth::KnownBad,
        _ => GroundTruth::Unusual,
    };
    let host_roll = plan.draw(HOST_STREAM, client as u64, offset / u64::from(work.batch));
    (zipf_key(unit(host_roll), work), truth)
}

/// The evidence given for every bundle command. Trace hashes and state digests depend on it.
pub fn evidence() -> Text {
    "a trial".into()
}

/// Returns the commands that register three bundles and mark them as ready on `nodes`.
pub fn prepare_bundles(nodes: &[u64]) -> Vec<Command> {
    let mut commands = Vec::new();
    for version in 1..=3 {
        commands.push(Command::RegisterBundle { hash: [version as u8; 32], evidence: evidence() });
        commands.push(Command::ShadowBundle { version, evidence: evidence() });
        let ready = |&node| Command::MarkBundleReady { version, node, evidence: evidence() };
        commands.extend(nodes.iter().map(ready));
    }
    commands
}

/// Builds a client's `number`-th request. Its identity is stable, so retries are idempotent.
pub fn request(client: usize, number: u32, command: Command) -> CommandRequest {
    // The offset keeps the nonce apart from the small ones that the harness itself uses.
    let name = Client { opened: 0, nonce: 1_000 + client as u64 };
    CommandRequest { client: name, sequence: number.into(), command }
}

pub fn write(key: u32, value: u64) -> Command {
    let name = format!("{KEY_PREFIX}{key}").into();
    Command::SetFlag { name, value: Some(value.to_string().into()) }
}

/// Picks the next bundle rollout command, based on one node's view of the log.
pub fn bundle_step(plan: &Plan, log: &ControlLog, drawn: u64) -> Option<Command> {
    let bundles = log.bundles();
    let expected_epoch = bundles.epoch();
    // One in four steps is a rollback. The others advance the bundle that is furthest along.
    if drawn >> 8 & 3 == 0
        && let Some(version) = bundles.active()
    {
        return Some(Command::RollbackBundle { version, expected_epoch, evidence: evidence() });
    }

    let all = bundles.all();
    let canary = all.iter().find(|(_, bundle)| matches!(bundle.stage, BundleStage::Canary(_)));
    if let Some((&version, _)) = canary {
        return Some(Command::ActivateBundle { version, expected_epoch, evidence: evidence() });
    }

    let region = plan.regions[drawn as usize % plan.regions.len()].as_str().into();
    let shadow = all.iter().find(|(_, bundle)| bundle.stage == BundleStage::Shadow);
    if let Some((&version, _)) = shadow {
        return Some(Command::CanaryBundle { version, region, evidence: evidence() });
    }

    let is_idle =
        |stage: &BundleStage| matches!(stage, BundleStage::RolledBack | BundleStage::Registered);
    let (&version, _) = all.iter().find(|(_, bundle)| is_idle(&bundle.stage))?;
    Some(Command::ShadowBundle { version, evidence: evidence() })
}

/// Maps `unit` in `[0, 1)` to a Zipf-distributed key index.
pub fn zipf_key(unit: f64, planned: &PlannedWorkload) -> u32 {
    let keys = f64::from(planned.keys);
    let exponent = planned.zipf;
    // The inverse CDF of a continuous power law, with the uniform case and the limit at 1 apart.
    let rank = if exponent <= 0.0 {
        unit * keys
    } else if (exponent - 1.0).abs() < 1e-9 {
        keys.powf(unit) - 1.0
    } else {
        ((keys.powf(1.0 - exponent) - 1.0) * unit + 1.0).powf(1.0 / (1.0 - exponent)) - 1.0
    };
    (rank.max(0.0) as u32).min(planned.keys - 1)
}

/// Derives a change of one field from a random number. `Some(None)` clears a field.
pub fn triage_update(drawn: u64) -> TriageUpdate {
    let mut update = TriageUpdate::default();
    match drawn >> 4 & 7 {
        0 | 1 => update.status = Some(TriageStatus::Closed),
        2 => update.status = Some(TriageStatus::Open),
        3 => update.status = Some(TriageStatus::InProgress),
        4 => update.assignee = Some(Some(format!("analyst {}", drawn >> 10 & 7).into())),
        5 => update.assignee = Some(None),
        6 => update.classification = Some(Some(Classification::FalsePositive)),
        _ => update.severity = Some(Some(domain::Severity::High)),
    }
    update
}

/// Removes a member that will never return under its old identity.
///
/// # Errors
/// Returns the last failure if all attempts fail.
pub async fn remove_member(
    transport: &Transport,
    addresses: &[String],
    name: &str,
) -> Result<(), String> {
    let request = ControlRequest::Remove(name.into());
    let mut last_error = String::new();
    for _ in 0..MAX_REMOVAL_ATTEMPTS {
        match call_leader(transport, addresses, &request, REMOVAL_TIMEOUT).await {
            Ok(ControlResponse::Done) => return Ok(()),
            // An earlier attempt succeeded.
            Ok(ControlResponse::Refused(reason))
                if RefusalKind::of(&reason) == RefusalKind::UnknownMember =>
            {
                return Ok(());
            }
            Ok(other) => last_error = format!("{other:?}"),
            Err(error) => last_error = error.to_string(),
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    Err(last_error)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::Experiment;
    use crate::plan::expand;
    use std::collections::BTreeSet;

    #[test]
    fn client_fails_over_to_every_node() {
        for nodes in [1, 2, 3, 6, 9] {
            let text = format!(
                "format = 1\nname = 'failover'\nduration = '10s'\n\
                 [topology]\nregions = {{ eu = {nodes} }}"
            );
            let plan = expand(&Experiment::parse(&text).unwrap(), 1);

            for client in 0..32 {
                let tried: BTreeSet<usize> =
                    (0..nodes).map(|attempt| pick_node(&plan, client, attempt)).collect();
                assert_eq!(tried.len() as u64, nodes, "client {client}");
            }
        }
    }
}
