//! Seed-derived client operations shared by all worlds, and the operator's procedure for removing a
//! node that lost its disk.

use crate::agreed::KEY;
use crate::plan::{Plan, PlannedWorkload};
use cluster::control::{ControlRequest, ControlResponse, ask_leader};
use cluster::fabric::Fabric;
use regions::control_log::{Client, Command, ControlLog, Request, Stage};
use regions::threats::{Said, Status};
use std::time::Duration;
use threat::{Classification, Text};

/// Timeout for removing a member, which includes handing over its workloads.
const REMOVAL_TIME: Duration = Duration::from_secs(15);

/// Number of removal attempts, half a second apart. Another membership change can block a removal
/// for as long as it takes to elect a leader and reach a quorum.
const REMOVALS: u32 = 30;

/// Builds a client's `number`-th request. Its identity is stable, so retries are idempotent.
pub fn request(client: usize, number: u32, command: Command) -> Request {
    let name = Client { opened: 0, nonce: 1_000 + client as u64 };
    Request { client: name, sequence: number.into(), command }
}

/// Builds the command that writes `value` to `key`.
pub fn write(key: u32, value: u64) -> Command {
    let name = format!("{KEY}{key}").into();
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
    let tried = all.iter().find(|(_, b)| matches!(b.stage, Stage::Canary(_)));
    if let Some((&version, _)) = tried {
        return Some(Command::ActivateBundle { version, expected_epoch, evidence: evidence() });
    }
    let region = plan.regions[drawn as usize % plan.regions.len()].as_str().into();
    let shadow = all.iter().find(|(_, b)| b.stage == Stage::Shadow);
    if let Some((&version, _)) = shadow {
        return Some(Command::CanaryBundle { version, region, evidence: evidence() });
    }
    let old = all.iter().find(|(_, b)| matches!(b.stage, Stage::RolledBack | Stage::Registered));
    let (&version, _) = old?;
    Some(Command::ShadowBundle { version, evidence: evidence() })
}

/// Maps `unit` in `[0, 1)` to a Zipf-distributed key index.
pub fn skewed(unit: f64, planned: &PlannedWorkload) -> u32 {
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
pub fn said(drawn: u64) -> Said {
    let mut said = Said::default();
    match drawn >> 4 & 7 {
        0 | 1 => said.status = Some(Status::Closed),
        2 => said.status = Some(Status::Open),
        3 => said.status = Some(Status::InProgress),
        4 => said.assignee = Some(Some(format!("analyst {}", drawn >> 10 & 7).into())),
        5 => said.assignee = Some(None),
        6 => said.classification = Some(Some(Classification::FalsePositive)),
        _ => said.severity = Some(Some(threat::Severity::High)),
    }
    said
}

/// Removes a member that will never return under its old identity.
///
/// # Errors
/// Returns the last failure if all attempts fail.
pub async fn remove(fabric: &Fabric, addresses: &[String], name: &str) -> Result<(), String> {
    let mut why = String::new();
    for _ in 0..REMOVALS {
        match ask_leader(fabric, addresses, &ControlRequest::Remove(name.into()), REMOVAL_TIME)
            .await
        {
            Ok(ControlResponse::Done) => return Ok(()),
            // An earlier attempt succeeded.
            Ok(ControlResponse::Refused(reason)) if reason.contains("no member") => return Ok(()),
            Ok(other) => why = format!("{other:?}"),
            Err(error) => why = error.to_string(),
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    Err(why)
}
