//! `watchfire cluster log-level`: shows or changes the log level of running nodes.

use crate::prompt::{ClusterArgs, emit};
use anyhow::Result;
use clap::Args;
use serde_json::{Value, json};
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
    common: ClusterArgs,
}

pub async fn run(args: &LogLevelArgs) -> Result<ExitCode> {
    let cluster = args.common.open()?;
    let nodes = match &args.node {
        Some(node) => vec![node.clone()],
        None => cluster.member_statuses().await?.into_keys().collect(),
    };
    let (mut results, mut lines, mut all_done) = (json!({}), Vec::new(), true);
    for node in nodes {
        let (line, result): (String, Value) =
            match cluster.log_level(&node, args.level.as_deref(), None).await {
                Ok(filter) => (filter.clone(), json!({ "level": filter })),
                Err(error) => {
                    all_done = false;
                    (error.to_string(), json!({ "error": error.to_string() }))
                }
            };
        lines.push(format!("{node:12} {line}"));
        results[node] = result;
    }
    emit(args.common.output, &results, || lines.join("\n"))?;
    Ok(crate::exit::success_if(all_done))
}
