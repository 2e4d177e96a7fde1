//! `watchfire bundle`: rolls out a model bundle to the nodes of a cluster.

mod compare;

use crate::exit;
use crate::prompt::{Common, Output, print_json, say, say_one};
use admin::{BundleStep, Error, Outcome, Rollouts};
use anyhow::{Context, Result, bail};
use clap::{Args, Subcommand};
use models::rollout::limits::BUNDLE_BYTES;
use models::rollout::message::Standing;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER: &str = "\
`watchfire train` makes a bundle. The cluster agrees on each step of its rollout:
  register   a node tests it; all nodes fetch it by its hash and test it, too
  shadow     nodes judge a sample of their events with it, without effect, and report when ready
  canary     the nodes of one region use it; the leader compares it with the bundle it replaces
  activate   all nodes use it from their next batch on
A bundle that clearly does worse (new alarms, missing votes, late verdicts) is rolled back
automatically at any step. An operator takes it forward, or --auto does.

Examples:
  watchfire train --output office.model last-month/
  watchfire bundle register office.model --auto   and roll it out as far as the evidence allows
  watchfire bundle list                           stages, evidence, and which node uses what
  watchfire bundle compare 2 3 --on yesterday/    which incidents go away, and which come
  watchfire bundle canary 3 --region eu
  watchfire bundle activate 3 --plan              show the effect, change nothing
  watchfire bundle rollback 3
  watchfire bundle retire 3                       make room: a cluster keeps 32";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Bundle {
    /// Upload a bundle to the cluster; every node validates it
    Register(Register),
    /// Score a sample of events with a bundle on all nodes, without affecting verdicts
    Shadow(Step),
    /// Use a bundle in one region
    Canary(Canary),
    /// Use a bundle in all regions
    Activate(Step),
    /// Return to the previous bundle, or to the nodes' self-trained models
    Rollback(Step),
    /// Delete an unused bundle to make room for others
    Retire(Retire),
    /// List bundles with their stage and evidence, and the bundle that each node uses
    List(Common),
    /// Analyze the same logs with two bundles and compare the incidents
    Compare(compare::Compare),
}

#[derive(Args)]
pub struct Register {
    /// Bundle file
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Advance through shadow, canary and activation automatically, as far as the evidence allows
    #[arg(long)]
    auto: bool,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Step {
    /// Bundle version, as shown by `list`
    version: u64,
    /// Reason to record for this step
    #[arg(long, value_name = "TEXT", default_value = "by an operator")]
    why: String,
    /// Print the plan without changing anything
    #[arg(long)]
    plan: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Retire {
    /// Bundle version, as shown by `list`
    version: u64,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Canary {
    /// The canary region
    #[arg(long)]
    region: String,
    #[command(flatten)]
    step: Step,
}

pub fn run(what: &Bundle) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Bundle::Register(it) => register(it).await,
            Bundle::List(common) => list(common).await,
            Bundle::Compare(it) => compare::run(it).await,
            Bundle::Retire(it) => retire(it).await,
            Bundle::Canary(it) => step(&it.step, BundleStep::Canary(it.region.clone())).await,
            Bundle::Shadow(it) => step(it, BundleStep::Shadow).await,
            Bundle::Activate(it) => step(it, BundleStep::Activate).await,
            Bundle::Rollback(it) => step(it, BundleStep::Rollback).await,
        }
    })
}

async fn register(it: &Register) -> Result<ExitCode> {
    let file = || it.file.display().to_string();
    let bytes = std::fs::read(&it.file).with_context(file)?;
    if bytes.len() > BUNDLE_BYTES {
        bail!("{}: over {BUNDLE_BYTES} bytes, the limit of a bundle", file());
    }
    let (cluster, output) = (it.common.open()?, it.common.output);
    if it.plan {
        let plan = cluster.plan_bundle(&bytes, it.auto).await.with_context(file)?;
        say_one(output, "plan", &plan)?;
        return Ok(ExitCode::SUCCESS);
    }
    let version = cluster.register_bundle(&bytes, it.auto).await.with_context(file)?;
    let next = match it.auto {
        true => "watchfire bundle list".to_owned(),
        false => format!("watchfire bundle shadow {version}"),
    };
    say(output, &json!({ "version": version, "next": next }), || {
        format!("bundle {version} is registered\nnext: {next}")
    })?;
    Ok(ExitCode::SUCCESS)
}

async fn retire(it: &Retire) -> Result<ExitCode> {
    let version = it.version;
    match it.common.open()?.retire_bundle(version).await {
        Err(Error::Refused(refusal)) => {
            bail!("refused: {refusal}; a bundle in use, or that a rollback returns to, is kept")
        }
        done => drop(done?),
    }
    say(it.common.output, &json!({ "retired": version }), || {
        format!("bundle {version} is retired")
    })?;
    Ok(ExitCode::SUCCESS)
}

async fn step(it: &Step, step: BundleStep) -> Result<ExitCode> {
    let (cluster, output, version) = (it.common.open()?, it.common.output, it.version);
    let all = cluster.rollouts().await?;
    let plan = all.plan(version, &step)?;
    if it.plan {
        say_one(output, "plan", &plan)?;
        return Ok(ExitCode::SUCCESS);
    }
    let stage = all.known.bundles.get(&version).map_or("", |bundle| &bundle.stage);
    match cluster.step_bundle(version, step, &it.why, &all.known).await {
        Err(Error::Refused(refusal)) => bail!("refused: {refusal}{}", hint(stage)),
        Ok(Outcome::Unchanged) => say(output, &json!({ "unchanged": plan }), || {
            format!("unchanged: bundle {version} is {stage} already")
        })?,
        done => {
            done?;
            say_one(output, "done", &plan)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Suggests the next step for a bundle in the given stage.
fn hint(stage: &str) -> &'static str {
    match stage {
        "registered" => "\nnext: `watchfire bundle shadow`",
        "shadow" => "\nnext: `watchfire bundle canary --region`, once a node of it is ready",
        "canary" => "\nnext: `watchfire bundle activate`, or `rollback`",
        "rolled back" => "\nit was rolled back; `watchfire bundle shadow` starts again",
        _ => "",
    }
}

/// Describes the bundle that a node uses, and whether the node lags behind its assigned bundle.
fn state(said: &Standing) -> String {
    let uses = match said.uses {
        Some(version) => format!("uses bundle {version}"),
        None if said.bundle.is_empty() => "is learning".into(),
        None => format!("uses models that it learned itself ({})", said.bundle),
    };
    match said.meant {
        Some(meant) if said.uses != Some(meant) => {
            let has = said.held.get(&meant).map_or("not fetched", String::as_str);
            format!("{uses}  LAGGING: it should use bundle {meant}, which is {has}")
        }
        _ => uses,
    }
}

fn lagging(said: &Standing) -> bool {
    said.meant.is_some() && said.uses != said.meant
}

async fn list(common: &Common) -> Result<ExitCode> {
    let all = common.open()?.rollouts().await?;
    if common.output == Output::Json {
        let nodes: BTreeMap<&String, Value> = all
            .nodes
            .iter()
            .map(|(name, said)| match said {
                Ok(s) => (
                    name,
                    json!({ "node": s.node, "region": s.region, "applied": s.applied,
                            "uses": s.uses, "meant": s.meant, "bundle": s.bundle,
                            "lagging": lagging(s), "held": s.held, "reports": s.reports }),
                ),
                Err(why) => (name, json!({ "unreachable": why.to_string() })),
            })
            .collect();
        let Standing { active, epoch, bundles, .. } = &all.known;
        print_json(
            &json!({ "active": active, "epoch": epoch, "bundles": bundles, "nodes": nodes }),
        )?;
    } else {
        print(&all);
    }
    let late = all.nodes.values().any(|said| said.as_ref().map_or(true, lagging));
    Ok(if late { ExitCode::from(exit::FAILED) } else { ExitCode::SUCCESS })
}

fn print(all: &Rollouts) {
    if all.known.bundles.is_empty() {
        println!("no bundles; `watchfire bundle register FILE` uploads one");
    }
    for (version, bundle) in &all.known.bundles {
        let region = bundle.region.as_ref().map(|r| format!(" in {r}")).unwrap_or_default();
        let auto = if bundle.auto { ", automatic" } else { "" };
        println!(
            "bundle {version}  {}{region}{auto}  {} of {} nodes ready",
            bundle.stage,
            bundle.ready.len(),
            all.nodes.len()
        );
        for (stage, evidence) in &bundle.steps {
            println!("  {stage:12} {evidence}");
        }
        for (node, evidence) in bundle.ready.iter().filter(|(_, e)| !e.is_empty()) {
            println!("  ready        node {node}: {evidence}");
        }
        for (name, standing) in &all.nodes {
            let held = standing.as_ref().ok().and_then(|standing| standing.held.get(version));
            if let Some(reason) = held.and_then(|held| held.strip_prefix("refused: ")) {
                println!("  refused      {name}: {reason}");
            }
        }
        println!("  blake3       {}", bundle.hash);
    }
    println!("{:12} {:8} bundle", "node", "region");
    for (name, said) in &all.nodes {
        match said {
            Ok(s) => println!("{name:12} {:8} {}", s.region, state(s)),
            Err(why) => println!("{name:12} unreachable: {why}"),
        }
    }
}
