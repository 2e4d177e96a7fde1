//! `watchfire cluster log-level`: shows or changes the log level of running nodes.

use crate::exit;
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, emit};
use anyhow::Result;
use clap::Args;
use serde_json::json;
use std::process::ExitCode;

#[derive(Args)]
pub struct LogLevelArgs {
    /// A level (error, warn, info, debug or trace), a list such as info,notify=debug, or `default`
    /// for the level at start-up; omit it to show the level
    level: Option<String>,
    /// Only this node [default: all]
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(args: &LogLevelArgs) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    let nodes = match &args.node {
        Some(node) => vec![node.clone()],
        None => cluster.member_statuses().await?.into_keys().collect(),
    };

    let mut results = json!({});
    let mut lines = Vec::new();
    let mut is_done_anywhere = false;
    let mut all_done = true;
    for node in nodes {
        // No user is named, because the node takes an operator's name from the certificate.
        match cluster.log_level(&node, args.level.as_deref(), None).await {
            Ok(filter) => {
                is_done_anywhere = true;
                lines.push(format!("{node:12} {filter}"));
                results[node] = json!({ "level": filter });
            }
            Err(error) => {
                all_done = false;
                lines.push(format!("{node:12} {error}"));
                results[node] = json!({ "error": error.to_string() });
            }
        }
    }

    emit(args.common.output, &results, || lines.join("\n"))?;
    Ok(if is_done_anywhere { args.incomplete.exit_code(all_done) } else { exit::FAILED.into() })
}
