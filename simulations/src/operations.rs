//! Seed-derived client operations shared by all worlds, and the operator's procedure for removing a
//! node that lost its disk.

use crate::committed::KEY_PREFIX;
use crate::plan::{Plan, PlannedWorkload};
use cluster::control::{ControlRequest, ControlResponse, call_leader};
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

/// Builds a client's `number`-th request. Its identity is stable, so retries are idempotent.
pub fn request(client: usize, number: u32, command: Command) -> CommandRequest {
    let name = Client { opened: 0, nonce: 1_000 + client as u64 };
    CommandRequest { client: name, sequence: number.into(), command }
}

/// Builds the command that writes `value` to `key`.
pub fn write(key: u32, value: u64) -> Command {
    let name = format!("{KEY_PREFIX}{key}").into();
    Command::SetFlag { name, value: Some(value.to_string().into()) }
}

/// Picks the next bundle rollout command, based on one node's view of the log.
pub fn bundle_step(plan: &Plan, log: &ControlLog, drawn: u64) -> Option<Command> {
    let bundles = log.bundles();
    let expected_epoch = bundles.epoch();
    let evidence = || Text::from("a trial");
    if drawn >> 8 & 3 == 0
        && let Some(version) = bundles.active()
    {
        return Some(Command::RollbackBundle { version, expected_epoch, evidence: evidence() });
    }
    let all = bundles.all();
    let canary = all.iter().find(|(_, b)| matches!(b.stage, BundleStage::Canary(_)));
    if let Some((&version, _)) = canary {
        return Some(Command::ActivateBundle { version, expected_epoch, evidence: evidence() });
    }
    let region = plan.regions[drawn as usize % plan.regions.len()].as_str().into();
    let shadow = all.iter().find(|(_, b)| b.stage == BundleStage::Shadow);
    if let Some((&version, _)) = shadow {
        return Some(Command::CanaryBundle { version, region, evidence: evidence() });
    }
    let old = all
        .iter()
        .find(|(_, b)| matches!(b.stage, BundleStage::RolledBack | BundleStage::Registered));
    let (&version, _) = old?;
    Some(Command::ShadowBundle { version, evidence: evidence() })
}

/// Maps `unit` in `[0, 1)` to a Zipf-distributed key index.
pub fn zipf_key(unit: f64, planned: &PlannedWorkload) -> u32 {
    let keys = f64::from(planned.keys);
    let s = planned.zipf;
    let at = if s <= 0.0 {
        unit * keys
    } else if (s - 1.0).abs() < 1e-9 {
        keys.powf(unit) - 1.0
    } else {
        ((keys.powf(1.0 - s) - 1.0) * unit + 1.0).powf(1.0 / (1.0 - s)) - 1.0
    };
    (at.max(0.0) as u32).min(planned.keys - 1)
}

/// Derives a triage update from a random number.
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
    let mut last_error = String::new();
    for _ in 0..MAX_REMOVAL_ATTEMPTS {
        match call_leader(
            transport,
            addresses,
            &ControlRequest::Remove(name.into()),
            REMOVAL_TIMEOUT,
        )
        .await
        {
            Ok(ControlResponse::Done) => return Ok(()),
            // An earlier attempt succeeded.
            Ok(ControlResponse::Refused(reason)) if reason.contains("no member") => return Ok(()),
            Ok(other) => last_error = format!("{other:?}"),
            Err(error) => last_error = error.to_string(),
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    Err(last_error)
}
