//! `watchfire cluster ml`: turns learned models off and on.

use crate::prompt::{ClusterArgs, emit};
use admin::ModelScope;
use anyhow::Result;
use clap::{Args, ValueEnum};
use domain::DetectorKind;
use serde_json::json;

pub const AFTER_HELP: &str = "\
Three models vote on each event, and two must agree. While fewer than two are on, only rules decide.
The switch is a replicated flag, so it survives restarts.

Examples:
  watchfire cluster ml                           show what is off
  watchfire cluster ml off                       use only rules, everywhere
  watchfire cluster ml off --model forest --region eu
  watchfire cluster ml on                        turn everything on again";

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Switch {
    On,
    Off,
}

#[derive(Args)]
pub struct MlArgs {
    /// New state; omit it to show what is off
    switch: Option<Switch>,
    /// Switch only this model
    #[arg(long, value_name = "NAME", requires = "switch")]
    #[arg(value_parser = crate::commands::models::model_parser())]
    model: Option<DetectorKind>,
    /// Switch only in this region
    #[arg(long, value_name = "NAME", requires = "switch")]
    region: Option<String>,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(args: &MlArgs) -> Result<()> {
    let cluster = args.common.open()?;
    if let Some(switch) = args.switch {
        let scope = ModelScope { model: args.model, region: args.region.clone() };
        match switch {
            Switch::On => cluster.enable_models(&scope).await?,
            Switch::Off => cluster.disable_models(&scope).await?,
        }
    }

    let disabled = cluster.disabled_models().await?;
    emit(args.common.output, &json!({ "off": disabled }), || {
        let lines: Vec<String> = disabled.iter().map(|scope| format!("off: {scope}")).collect();
        if lines.is_empty() { "all models are on".into() } else { lines.join("\n") }
    })
}
