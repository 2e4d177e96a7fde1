//! `watchfire actors`: shows the supervision tree of each node and the status of its actors.

mod control;

use crate::prompt::print_json;
use actor_admin::message::{ActorView, MailboxStats, NodeActors};
use admin::{ActorDetail, ClusterClient};
use anyhow::Result;
use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use std::fmt::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;

const TOP_COUNT: usize = 20;

const AFTER_HELP: &str = "\
Each node runs a tree of internal components, called actors. A supervisor restarts failed actors,
and stops the node if they keep failing. The contacted node collects the status of the others.

Examples:
  watchfire actors                          show the trees of all nodes
  watchfire actors --node eu-1              show the tree of one node
  watchfire actors --top mailbox            list the longest queues in the cluster
  watchfire actors --output json            include each actor's state
  watchfire actors --output dot | dot -Tsvg > actors.svg
  watchfire actors suspend eu-1 node/edge/selector
  watchfire actors query eu-1 coordinator

Exit codes: 0 all are up, 1 a node is unreachable or an actor is not up.";

#[derive(Args)]
#[command(after_help = AFTER_HELP, args_conflicts_with_subcommands = true)]
pub struct Arguments {
    #[command(subcommand)]
    command: Option<control::ActorsCommand>,
    /// Show only this node's actors
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// List the top actors by this metric instead of showing trees
    #[arg(long, value_enum, value_name = "METRIC", conflicts_with = "format")]
    top: Option<TopMetric>,
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = crate::backend::default_cluster())]
    cluster: PathBuf,
    /// Output format
    // The subcommands have a global argument of another type under the ID `output`.
    #[arg(id = "format", long = "output", value_name = "FORMAT")]
    #[arg(value_enum, default_value_t = OutputFormat::Text)]
    output: OutputFormat,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum OutputFormat {
    /// Human-readable text
    Text,
    /// JSON, including each actor's state
    Json,
    /// A Graphviz graph
    Dot,
}

#[derive(Clone, Copy, ValueEnum)]
enum TopMetric {
    /// Queued messages
    Mailbox,
    /// Messages handled per second
    Rate,
    /// Handling time per message
    Time,
    /// Number of restarts
    Restarts,
}

pub async fn run(arguments: &Arguments) -> Result<ExitCode> {
    if let Some(command) = &arguments.command {
        return control::run(command).await.map(|()| ExitCode::SUCCESS);
    }

    let cluster = ClusterClient::open(&arguments.cluster)?;
    let detail = if arguments.output == OutputFormat::Json {
        ActorDetail::State
    } else {
        ActorDetail::Status
    };
    let nodes = cluster.actors(arguments.node.as_deref(), detail).await?;
    match (arguments.top, arguments.output) {
        (Some(metric), _) => print!("{}", top(&nodes, metric)),
        (None, OutputFormat::Text) => print!("{}", nodes.iter().map(tree).collect::<String>()),
        (None, OutputFormat::Json) => print_json(&nodes.iter().map(node_json).collect())?,
        (None, OutputFormat::Dot) => print!("{}", graph(&nodes)),
    }

    let is_healthy =
        |node: &NodeActors| node.actors.as_ref().is_ok_and(|all| all.iter().all(is_up));
    Ok(crate::exit::success_if(nodes.iter().all(is_healthy)))
}

fn is_up(actor: &ActorView) -> bool {
    actor.status.is_up()
}

/// Formats the columns that follow an actor's name.
pub fn columns(actor: &ActorView) -> String {
    let mut line = format!("{:10} {:>8}", actor.status.name(), actor.restarts);
    if let Some(MailboxStats { depth, per_second, handling_ms, .. }) = actor.mailbox {
        let _ = write!(line, " {depth:>8} {per_second:>9.1} {handling_ms:>9.2}");
    }
    if let Some(last) = actor.failures.first() {
        // Without a mailbox, blanks fill its three columns, so that the failures line up.
        let gap = if actor.mailbox.is_some() { "" } else { "                             " };
        let _ = write!(line, "{gap}  {} s ago: {}", last.ms_ago / 1_000, last.reason);
    }
    line
}

/// The header line for [`columns`].
pub const HEADER: &str = "status     restarts   queued     msg/s    ms/msg  last failure";

/// Returns the last segment of an actor's path, indented by its depth in the tree.
pub fn indented_name(actor: &ActorView) -> String {
    let depth = actor.path.matches('/').count();
    let name = actor.path.rsplit('/').next();
    "  ".repeat(depth + 1) + name.unwrap_or_default()
}

fn tree(node: &NodeActors) -> String {
    let mut text = format!("{:36} {HEADER}\n", format!("{} ({})", node.node, node.region));
    match &node.actors {
        Ok(actors) => {
            for actor in actors {
                let _ = writeln!(text, "{:36} {}", indented_name(actor), columns(actor));
            }
        }
        Err(reason) => _ = writeln!(text, "  unavailable: {reason}"),
    }
    text
}

fn top(nodes: &[NodeActors], metric: TopMetric) -> String {
    let mailbox = |actor: &ActorView| actor.mailbox.unwrap_or_default();
    let measure = |actor: &ActorView| match metric {
        TopMetric::Mailbox => mailbox(actor).depth as f64,
        TopMetric::Rate => mailbox(actor).per_second,
        TopMetric::Time => mailbox(actor).handling_ms,
        TopMetric::Restarts => actor.restarts as f64,
    };

    let mut all = Vec::new();
    for node in nodes {
        all.extend(node.actors.iter().flatten().map(|actor| (&node.node, actor)));
    }
    all.sort_by(|(_, a), (_, b)| measure(b).total_cmp(&measure(a)));

    let mut text = format!("{:56} {HEADER}\n", "actor");
    for (node, actor) in all.iter().take(TOP_COUNT) {
        let _ = writeln!(text, "{:56} {}", format!("{node} {}", actor.path), columns(actor));
    }
    for node in nodes.iter() {
        if let Err(reason) = &node.actors {
            let _ = writeln!(text, "{} unavailable: {reason}", node.node);
        }
    }
    text
}

/// Converts an actor to JSON. Its state arrives as JSON text, and is embedded as a value.
fn actor_json(actor: &ActorView) -> Value {
    let mut value = json!(actor);
    let state = actor.state.as_ref().and_then(|state| serde_json::from_str(state).ok());
    value["state"] = state.unwrap_or(Value::Null);
    value
}

fn node_json(node: &NodeActors) -> Value {
    let name = &node.node;
    let region = &node.region;
    match &node.actors {
        Ok(actors) => {
            let actors: Vec<Value> = actors.iter().map(actor_json).collect();
            json!({ "node": name, "region": region, "actors": actors })
        }
        Err(reason) => json!({ "node": name, "region": region, "unreachable": reason }),
    }
}

/// Renders a Graphviz graph with one box per node. Names need no escaping, because they are DNS
/// labels or limited to plain characters.
fn graph(nodes: &[NodeActors]) -> String {
    let mut text = String::from("digraph actors {\n  rankdir=LR;\n  node [shape=box];\n");
    for (number, node) in nodes.iter().enumerate() {
        let _ = writeln!(text, "  subgraph cluster_{number} {{\n    label=\"{}\";", node.node);
        for actor in node.actors.as_deref().unwrap_or_default() {
            let (parent, name) = actor.path.rsplit_once('/').unwrap_or(("", &actor.path));
            let id = |path: &str| format!("\"{}/{path}\"", node.node);
            let color = if is_up(actor) { "" } else { ", color=red" };
            let _ = writeln!(text, "    {} [label=\"{name}\"{color}];", id(&actor.path));
            if !parent.is_empty() {
                let _ = writeln!(text, "    {} -> {};", id(parent), id(&actor.path));
            }
        }
        text.push_str("  }\n");
    }
    text + "}\n"
}
