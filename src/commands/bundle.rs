//! `watchfire bundle`: rolls out a model bundle to the nodes of a cluster.
//!
//! The control log assigns a bundle to each node, and the node lags until it uses that bundle.
//! Evidence is the text recorded with a step of a rollout: measurements, or an operator's reason.

mod compare;
mod signing;

use crate::exit;
use crate::prompt::{ClusterArgs, Output, emit, emit_field, print_json};
use admin::{BundleStep, ClusterClient, CommitOutcome, Error, Promotion, Rollouts};
use anyhow::{Context, Result, bail};
use clap::{Args, Subcommand};
use coordination::control_log::Rejection;
use formatting::{plural, visible};
use model_service::rollout::message::{LocalBundleState, RolloutStage};
use model_service::rollout::{describe_evidence, limits::MAX_BUNDLE_BYTES, message::RolloutStatus};
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use tokio::time::sleep;

/// `canary` waits half a minute for a node of its region to fetch and load the bundle.
const READINESS_RETRIES: u32 = 30;
const READINESS_RETRY_DELAY: Duration = Duration::from_secs(1);

const AFTER_HELP: &str = "\
`watchfire train` creates a bundle. Each rollout stage is committed to the control log:
  register   one node validates the bundle; all nodes then fetch it by hash and validate it
  shadow     nodes score a sample of events with it, creating no findings, and report when ready
  canary     the nodes of one region use it; the leader compares it with the bundle it replaces
  activate   all nodes use it from their next batch
A bundle that clearly performs worse (new false positives, missing scores, latency) is rolled back
automatically at any stage. Advance the rollout manually or with --auto.

Examples:
  watchfire train --out office.model last-month/
  watchfire bundle register office.model --auto   advance whenever a stage's checks pass
  watchfire bundle list                           show stages, results and each node's bundle
  watchfire bundle compare 2 3 --on yesterday/    compare the incidents of two bundles
  watchfire bundle canary 3 --region eu
  watchfire bundle activate 3 --plan              preview the change
  watchfire bundle rollback 3
  watchfire bundle retire 3                       delete it; a cluster stores up to 32 bundles";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum BundleCommand {
    /// Describe bundle files, or the bundles in the state directory of `detect`
    Inspect(super::models::Arguments),
    /// Upload a bundle to the cluster; every node validates it
    Register(RegisterArgs),
    /// Score a sample of events with a bundle on all nodes, without affecting findings
    Shadow(StepArgs),
    /// Use a bundle in one region
    Canary(CanaryArgs),
    /// Use a bundle in all regions
    Activate(StepArgs),
    /// Return to the previous bundle, or to the nodes' locally trained models
    Rollback(StepArgs),
    /// Delete an unused bundle to make room for others
    Retire(RetireArgs),
    /// List bundles with their stage and check results, and the bundle that each node uses
    List(ClusterArgs),
    /// Analyze the same logs with two bundles and compare the incidents
    Compare(compare::CompareArgs),
    /// Sign a bundle file with your own key
    Sign(signing::SignArgs),
    /// List, add or remove the keys whose signatures the cluster accepts
    Trust(signing::TrustArgs),
}

#[derive(Args)]
pub struct RegisterArgs {
    /// Bundle file; FILE.sig is sent too, if it exists
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Advance through shadow, canary and activation automatically, as each stage's checks pass
    #[arg(long)]
    auto: bool,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct StepArgs {
    /// Bundle version, as shown by `list`
    version: u64,
    /// Reason to record for this step
    #[arg(long, value_name = "TEXT", default_value = "by an operator")]
    why: String,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct RetireArgs {
    /// Bundle version, as shown by `list`
    version: u64,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct CanaryArgs {
    /// The canary region
    #[arg(long)]
    region: String,
    #[command(flatten)]
    step: StepArgs,
}

pub async fn run(command: &BundleCommand) -> Result<ExitCode> {
    match command {
        BundleCommand::List(common) => return list(common).await,
        BundleCommand::Inspect(args) => super::models::run(args)?,
        BundleCommand::Register(args) => register(args).await?,
        BundleCommand::Compare(args) => compare::run(args).await?,
        BundleCommand::Sign(args) => signing::sign(args)?,
        BundleCommand::Trust(args) => signing::trust(args).await?,
        BundleCommand::Retire(args) => retire(args).await?,
        BundleCommand::Canary(args) => {
            step(&args.step, BundleStep::Canary(args.region.clone())).await?
        }
        BundleCommand::Shadow(args) => step(args, BundleStep::Shadow).await?,
        BundleCommand::Activate(args) => step(args, BundleStep::Activate).await?,
        BundleCommand::Rollback(args) => step(args, BundleStep::Rollback).await?,
    }
    Ok(ExitCode::SUCCESS)
}

async fn register(args: &RegisterArgs) -> Result<()> {
    let file = || args.file.display().to_string();
    let bytes = std::fs::read(&args.file).with_context(file)?;
    if bytes.len() > MAX_BUNDLE_BYTES {
        bail!("{}: bundle exceeds the limit of {MAX_BUNDLE_BYTES} bytes", file());
    }

    let cluster = args.common.open()?;
    let output = args.common.output;
    let promotion = if args.auto { Promotion::Automatic } else { Promotion::Manual };
    if args.plan {
        let plan = cluster.plan_bundle(&bytes, promotion).await.with_context(file)?;
        return emit_field(output, "plan", &plan);
    }

    let signature = signing::read_signature(&args.file)?;
    let version = cluster.register_bundle(&bytes, signature, promotion).await.with_context(file)?;
    let next = if args.auto {
        "watchfire bundle list".to_owned()
    } else {
        format!("watchfire bundle shadow {version}")
    };
    emit(output, &json!({ "version": version, "next": next }), || {
        format!("bundle {version} is registered\nnext: {next}")
    })
}

async fn retire(args: &RetireArgs) -> Result<()> {
    let version = args.version;
    match args.common.open()?.retire_bundle(version).await {
        Err(Error::Refused(refusal)) => {
            bail!("refused: {refusal}; bundles in use and rollback targets cannot be retired")
        }
        result => drop(result?),
    }
    let text = || format!("bundle {version} is retired");
    emit(args.common.output, &json!({ "retired": version }), text)
}

async fn step(args: &StepArgs, step: BundleStep) -> Result<()> {
    let cluster = args.common.open()?;
    let output = args.common.output;
    let version = args.version;
    let rollouts = cluster.rollouts().await?;
    let plan = rollouts.plan(version, &step)?;
    if args.plan {
        return emit_field(output, "plan", &plan);
    }

    let stage = rollouts.latest.bundles.get(&version).map(|bundle| &bundle.stage);
    match commit_when_ready(&cluster, args, &step, &rollouts.latest).await {
        Err(Error::Refused(refusal)) => bail!("refused: {refusal}{}", stage.map_or("", hint)),
        Ok(CommitOutcome::Unchanged) => emit(output, &json!({ "unchanged": plan }), || {
            let stage = stage.map_or("", RolloutStage::name);
            format!("unchanged: bundle {version} is already in stage `{stage}`")
        }),
        Ok(CommitOutcome::Applied) => emit_field(output, "done", &plan),
        Err(error) => Err(error.into()),
    }
}

/// Commits a step, and retries while no node of the canary's region has loaded the bundle.
async fn commit_when_ready(
    cluster: &ClusterClient,
    args: &StepArgs,
    step: &BundleStep,
    observed: &RolloutStatus,
) -> Result<CommitOutcome, Error> {
    let commit = || cluster.step_bundle(args.version, step.clone(), &args.why, observed);
    for attempt in 0..READINESS_RETRIES {
        let result = commit().await;
        let Err(Error::Refused(Rejection::NotReady { version, region })) = &result else {
            return result;
        };
        if attempt == 0 {
            eprintln!("waiting for a node in {region} to load bundle {version}");
        }
        sleep(READINESS_RETRY_DELAY).await;
    }
    commit().await
}

/// Returns the advice to append when a step is refused for a bundle in `stage`.
fn hint(stage: &RolloutStage) -> &'static str {
    match stage {
        RolloutStage::Registered => "\nnext: `watchfire bundle shadow VERSION`",
        RolloutStage::Shadow => {
            "\nnext: `watchfire bundle canary VERSION --region NAME`, once a node there is ready"
        }
        RolloutStage::Canary => {
            "\nnext: `watchfire bundle activate VERSION`, or `rollback VERSION`"
        }
        RolloutStage::RolledBack => {
            "\nthe bundle was rolled back; restart its rollout with `watchfire bundle shadow`"
        }
        _ => "",
    }
}

/// Describes the bundle that a node uses, and whether the node lags behind its assigned bundle.
fn describe_node(status: &RolloutStatus) -> String {
    let uses = match status.uses {
        Some(version) => format!("uses bundle {version}"),
        None if status.bundle.is_empty() => "is still training".into(),
        None => format!("uses locally trained models ({})", status.bundle),
    };
    match status.assigned {
        Some(target) if status.uses != Some(target) => {
            let availability = status
                .local_state
                .get(&target)
                .map_or_else(|| "not fetched".to_owned(), ToString::to_string);
            format!("{uses}  LAGGING: should use bundle {target} (local copy: {availability})")
        }
        _ => uses,
    }
}

fn is_lagging(status: &RolloutStatus) -> bool {
    status.assigned.is_some() && status.uses != status.assigned
}

fn node_json(status: &Result<RolloutStatus, Error>) -> serde_json::Value {
    match status {
        Ok(status) => json!({
            "node": status.node,
            "region": status.region,
            "applied": status.applied,
            "uses": status.uses,
            "meant": status.assigned,
            "bundle": status.bundle,
            "lagging": is_lagging(status),
            "held": status.local_state,
            "reports": status.reports,
        }),
        Err(error) => json!({ "unreachable": error.to_string() }),
    }
}

async fn list(common: &ClusterArgs) -> Result<ExitCode> {
    let rollouts = common.open()?.rollouts().await?;
    if common.output == Output::Json {
        let nodes: BTreeMap<_, _> =
            rollouts.nodes.iter().map(|(name, status)| (name, node_json(status))).collect();
        let RolloutStatus { active, epoch, bundles, .. } = &rollouts.latest;
        print_json(
            &json!({ "active": active, "epoch": epoch, "bundles": bundles, "nodes": nodes }),
        )?;
    } else {
        print(&rollouts);
    }

    let is_current =
        |status: &Result<_, _>| status.as_ref().is_ok_and(|status| !is_lagging(status));
    Ok(exit::success_if(rollouts.nodes.values().all(is_current)))
}

fn print(rollouts: &Rollouts) {
    if rollouts.latest.bundles.is_empty() {
        println!("no bundles; `watchfire bundle register FILE` uploads one");
    }
    for (version, bundle) in &rollouts.latest.bundles {
        let region = bundle.region.as_ref().map(|name| format!(" in {name}")).unwrap_or_default();
        let auto = if bundle.auto { ", advances automatically" } else { "" };
        let stage = &bundle.stage;
        let ready = bundle.ready.len();
        let all = plural(rollouts.nodes.len() as u64, "node", "nodes");
        println!("bundle {version}  {stage}{region}{auto}  {ready} of {all} ready");

        for (stage, evidence) in &bundle.steps {
            println!("  {stage:12} {}", visible(&describe_evidence(evidence)));
        }
        for (node, evidence) in bundle.ready.iter().filter(|(_, evidence)| !evidence.is_empty()) {
            println!("  ready        node {node}: {}", visible(&describe_evidence(evidence)));
        }
        for (name, status) in &rollouts.nodes {
            let held = status.as_ref().ok().and_then(|status| status.local_state.get(version));
            if let Some(LocalBundleState::Refused { reason }) = held {
                println!("  refused      {name}: {reason}");
            }
        }
        println!("  blake3       {}", bundle.hash);
    }

    println!("{:12} {:8} bundle", "node", "region");
    for (name, status) in &rollouts.nodes {
        match status {
            Ok(status) => println!("{name:12} {:8} {}", status.region, describe_node(status)),
            Err(error) => println!("{name:12} unreachable: {error}"),
        }
    }
}
