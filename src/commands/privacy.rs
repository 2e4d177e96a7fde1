//! `watchfire privacy`: personal data in a cluster.
//!
//! An erasure is recorded in the control log at the time `at`, and deletes a subject's data up to
//! the time `until`. Each node carries it out on its own. A legal hold forbids the erasure.

mod export;

use crate::exit;
use crate::options::{AllNodesArgs, IncompleteArgs};
use crate::prompt::{ClusterArgs, Output, Stall, emit, emit_field, print_json, progress_bar};
use admin::{ClusterClient, FoundSubject, NodeResults};
use anyhow::{Context as _, Result, bail};
use clap::{Args, Subcommand};
use coordination::control_log::{PrivacyChange, Rejection};
use coordination::roles::Role;
use domain::Text;
use erasure::{Erasure, Hold, MAX_LEAD_SECS, Subject};
use formatting::{plural, time, visible};
use privacy::{ErasureList, PrivacyStatus, RetentionRule};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The time to wait for a node that responds but has not received the change.
const CATCH_UP_TIME: Duration = Duration::from_secs(10);

/// The smallest sample of archived records that is used to judge whether a name is a common word.
const MIN_SAMPLE: u64 = 1_000;

const AFTER_HELP: &str = "\
NAME is an account without its domain, a mail address, a person, a host or an IP address. It matches
as whole words, in any case. The cluster and its audit log record only a digest of it.

Examples:
  watchfire privacy export alice --out alice.jsonl
  watchfire privacy erase alice                 show what would be erased
  watchfire privacy erase alice --yes
  watchfire privacy hold bob --reason 'case 2026-17'
  watchfire privacy list --output json > erasures.json
  watchfire privacy apply erasures.json         after the whole cluster was restored
  watchfire privacy pseudonyms viewer

Exit codes: 0 done on all nodes, 1 failed, 5 a node is unreachable or still erasing, or some data
  was left out.";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum PrivacyCommand {
    /// Write all data about a name, from all nodes, as JSON lines
    Export(export::ExportArgs),
    /// Erase all data about a name on all nodes; this cannot be undone
    Erase(EraseArgs),
    /// Keep all data about a name, and suspend retention
    Hold {
        #[command(flatten)]
        subject: NameArgs,
        /// Case or ticket; do not include the name
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Lift a legal hold
    Release(NameArgs),
    /// List the erasures and legal holds; keep the JSON output with your backups
    List(ClusterArgs),
    /// Add the erasures and legal holds from the JSON output of `list`
    Apply {
        /// The saved list
        file: PathBuf,
        #[command(flatten)]
        nodes: AllNodesArgs,
    },
    /// Show whether each node has finished erasing
    Status(AllNodesArgs),
    /// Show how long each kind of data is kept
    Retention(AllNodesArgs),
    /// Limit a role to incidents with pseudonyms in place of names
    Pseudonyms {
        /// viewer, auditor, analyst or responder
        role: Role,
        /// Let the role see names again
        #[arg(long)]
        off: bool,
        #[command(flatten)]
        common: ClusterArgs,
    },
}

#[derive(Args)]
pub struct NameArgs {
    /// Account, mail address, person, host or IP address
    name: String,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct EraseArgs {
    #[command(flatten)]
    subject: NameArgs,
    /// Erase; without this, only the plan is shown
    #[arg(long)]
    yes: bool,
    /// Erase even if the name is in over a tenth of the archived records
    #[arg(long, requires = "yes")]
    force: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub async fn run(command: &PrivacyCommand) -> Result<ExitCode> {
    match command {
        PrivacyCommand::Export(args) => export::run(args).await,
        PrivacyCommand::Erase(args) => erase(args).await,
        PrivacyCommand::Apply { file, nodes } => apply(file, nodes).await,
        PrivacyCommand::List(common) => list(common).await.map(|()| ExitCode::SUCCESS),
        PrivacyCommand::Retention(args) => retention(args).await,
        PrivacyCommand::Status(AllNodesArgs { incomplete, common }) => {
            let progress = report(common, &common.open()?.privacy_status().await?)?;
            Ok(progress.exit_code(*incomplete))
        }
        PrivacyCommand::Hold { subject: NameArgs { name, common }, reason } => {
            let subject = common.open()?.find_subject(name).await?.subject;
            let done =
                format!("subject {} is under a legal hold, and retention is suspended", subject.id);
            let hold = Hold { subject, at: admin::now(), reason: reason.into() };
            commit(common, PrivacyChange::Hold(hold), &done).await
        }
        PrivacyCommand::Release(NameArgs { name, common }) => {
            let id = Subject::new(name)?.id;
            let done = format!("the legal hold on subject {id} is lifted");
            commit(common, PrivacyChange::Release(id), &done).await
        }
        PrivacyCommand::Pseudonyms { role, off: true, common } => {
            let change = PrivacyChange::Unpseudonymize(*role);
            commit(common, change, &format!("role {role} sees names")).await
        }
        PrivacyCommand::Pseudonyms { role, off: false, common } => {
            let change =
                PrivacyChange::Pseudonymize { role: *role, key: host::entropy::random_bytes() };
            commit(common, change, &format!("role {role} sees only pseudonyms")).await
        }
    }
}

/// Commits a change, and confirms it with the text `done`.
async fn commit(common: &ClusterArgs, change: PrivacyChange, done: &str) -> Result<ExitCode> {
    common.open()?.change_privacy(change).await?;
    emit_field(common.output, "done", done)?;
    Ok(ExitCode::SUCCESS)
}

async fn erase(args: &EraseArgs) -> Result<ExitCode> {
    let EraseArgs { subject: NameArgs { name, common }, yes, force, incomplete } = args;
    let cluster = common.open()?;
    let at = admin::now();
    let FoundSubject { subject, preview } = cluster.find_subject(name).await?;
    // If a log's clock is ahead, the erasure extends to the subject's latest finding, but at most
    // `MAX_LEAD_SECS` into the future.
    let until = preview.latest.map_or(at, |latest| latest.clamp(at, at.plus_secs(MAX_LEAD_SECS)));
    let (covered, sampled) = preview.sampled;
    let plan = format!(
        "delete {} about subject {}, remove the name from {}, and delete its events, profiles, \
         samples and archived records ({covered} in a sample of {sampled}) up to {}",
        plural(preview.findings, "finding", "findings"),
        subject.id,
        plural(preview.mentions, "other finding", "other findings"),
        time(until),
    );

    let has_later_findings = preview.latest > Some(until);
    if has_later_findings {
        eprintln!(
            "watchfire: findings dated after {} are not erased; check their logs' clock",
            time(until)
        );
    }
    if subject.is_full() {
        eprintln!(
            "watchfire: the name has many spellings, so some of their profiles may remain; also \
             erase each full name, such as NAME@DOMAIN"
        );
    }

    // A name in over a tenth of the sampled records is probably a common word.
    if !force && sampled >= MIN_SAMPLE && covered * 10 > sampled {
        emit_field(common.output, "plan", &plan)?;
        bail!(
            "nothing was erased: this looks like a common word; if it is a name, add --yes --force"
        );
    }
    if !yes {
        emit_field(common.output, "plan", &plan)?;
        bail!("nothing was erased: review the data with `privacy export`, then add --yes");
    }

    let erasure = Erasure { subject, at, until };
    cluster.change_privacy(PrivacyChange::Erase(erasure.clone())).await?;
    eprintln!("watchfire: the nodes {plan}");

    let coverage = Progress::done_if(!has_later_findings && !erasure.subject.is_full());
    let progress = report(common, &wait(&cluster, &[erasure]).await?)?;
    Ok(progress.min(coverage).exit_code(*incomplete))
}

/// The output of `list`. The provider's covers all tenants, as a backup does.
#[derive(Serialize, Deserialize)]
struct SavedErasures {
    #[serde(flatten)]
    own: ErasureList,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    tenants: BTreeMap<Text, ErasureList>,
}

/// Returns the names of the tenants, if the client is the provider's.
async fn tenants(cluster: &ClusterClient) -> Result<Vec<Text>> {
    if cluster.transport.tenant().is_some() {
        return Ok(Vec::new());
    }
    let tenants = cluster.tenants().await?.found;
    Ok(tenants.into_keys().collect())
}

async fn apply(file: &std::path::Path, args: &AllNodesArgs) -> Result<ExitCode> {
    let AllNodesArgs { incomplete, common } = args;
    let mut saved: SavedErasures = serde_json::from_str(&host::files::read(file)?)
        .with_context(|| format!("{} is not the JSON output of `privacy list`", file.display()))?;
    let cluster = common.open()?;
    if cluster.transport.tenant().is_some() && !saved.tenants.is_empty() {
        bail!("{} is the provider's list; apply it without --tenant", file.display());
    }

    let mut progress = Progress::Done;
    for name in tenants(&cluster).await? {
        let Some(list) = saved.tenants.remove(&name) else {
            eprintln!(
                "watchfire: the file does not cover tenant {name}; apply that tenant's own list"
            );
            progress = progress.min(Progress::Incomplete);
            continue;
        };
        let in_tenant = apply_in_tenant(&cluster, &name, list).await.unwrap_or_else(|error| {
            eprintln!("watchfire: tenant {name}: {error:#}");
            Progress::Failed
        });
        progress = progress.min(in_tenant);
    }
    for name in saved.tenants.keys() {
        eprintln!("watchfire: skipped tenant {}, which does not exist", visible(name));
    }

    let AppliedList { nodes, coverage } = apply_list(&cluster, saved.own).await?;
    let own = report(common, &nodes)?.min(coverage);
    Ok(progress.min(own).exit_code(*incomplete))
}

async fn apply_in_tenant(
    provider: &ClusterClient,
    name: &str,
    list: ErasureList,
) -> Result<Progress> {
    if list.erasures.is_empty() && list.holds.is_empty() {
        return Ok(Progress::Done);
    }
    // After a restore, tenants start a moment later than their node.
    provider.wait_for_tenant(name, CATCH_UP_TIME).await;

    let AppliedList { nodes, coverage } = apply_list(&provider.for_tenant(name), list).await?;
    let progress = Progress::of_nodes(&nodes);
    if progress != Progress::Done {
        eprintln!(
            "watchfire: not done on all nodes; see `watchfire --tenant {name} privacy status`"
        );
    }
    Ok(progress.min(coverage))
}

/// The result of applying one tenant's saved list.
struct AppliedList {
    nodes: NodeResults<PrivacyStatus>,
    /// Incomplete if a legal hold has prevented an erasure.
    coverage: Progress,
}

async fn apply_list(cluster: &ClusterClient, list: ErasureList) -> Result<AppliedList> {
    let mut applied = Vec::new();
    let mut coverage = Progress::Done;
    // Holds come first, because they protect records that also mention an erased name.
    for hold in list.holds {
        cluster.change_privacy(PrivacyChange::Hold(hold)).await?;
    }
    for erasure in list.erasures {
        match cluster.change_privacy(PrivacyChange::Erase(erasure.clone())).await {
            Err(admin::Error::Refused(held @ Rejection::UnderLegalHold(_))) => {
                eprintln!("watchfire: skipped; apply the list again after the release: {held}");
                coverage = Progress::Incomplete;
            }
            result => applied.push(result.map(|_| erasure)?),
        }
    }

    let place =
        cluster.transport.tenant().map(|name| format!(" in tenant {name}")).unwrap_or_default();
    eprintln!("watchfire: applied {}{place}", plural(applied.len() as u64, "erasure", "erasures"));
    Ok(AppliedList { nodes: wait(cluster, &applied).await?, coverage })
}

/// Waits until each reachable node has applied `erasures`, or has failed.
async fn wait(cluster: &ClusterClient, erasures: &[Erasure]) -> Result<NodeResults<PrivacyStatus>> {
    let bar = progress_bar(None, "{spinner} {msg}");
    // Followers learn of a commit a moment after the leader, so first wait until the erasures are
    // listed. The control log may shorten `until`, but not to before the order's time `at`.
    loop {
        let known = cluster.erasure_list().await?.erasures;
        let known: BTreeMap<_, _> =
            known.iter().map(|erasure| (erasure.subject.id, erasure.until)).collect();
        let is_known = |erasure: &Erasure| {
            known.get(&erasure.subject.id) >= Some(&erasure.until.min(erasure.at))
        };
        if erasures.iter().all(is_known) {
            break;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    let catch_up_deadline = tokio::time::Instant::now() + CATCH_UP_TIME;
    let mut stall = Stall::new();
    loop {
        let nodes = cluster.privacy_status().await?;
        let reachable = || nodes.values().flatten();
        let is_settled = |status: &PrivacyStatus| {
            if status.version == newest(&nodes) {
                status.complete || status.error.is_some()
            } else {
                tokio::time::Instant::now() > catch_up_deadline
            }
        };
        let pending = reachable().map(|status| status.pending_segments as u64).sum();
        let progress = format!("{} left", plural(pending, "segment", "segments"));
        if stall.is_stalled(&bar, progress) || reachable().all(is_settled) {
            bar.finish_and_clear();
            return Ok(nodes);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the latest version of the erasure list that any reachable node has.
fn newest(nodes: &NodeResults<PrivacyStatus>) -> u64 {
    nodes.values().flatten().map(|status| status.version).max().unwrap_or(0)
}

/// The progress of erasures, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    Failed,
    Incomplete,
    Done,
}

impl Progress {
    const fn done_if(is_done: bool) -> Self {
        if is_done { Self::Done } else { Self::Incomplete }
    }

    fn of_nodes(nodes: &NodeResults<PrivacyStatus>) -> Self {
        if nodes.values().flatten().any(|status| status.error.is_some()) {
            return Self::Failed;
        }
        let is_complete = |result| ErasureState::new(result, newest(nodes)).is_complete;
        Self::done_if(nodes.values().all(is_complete))
    }

    fn exit_code(self, incomplete: IncompleteArgs) -> ExitCode {
        match self {
            Self::Failed => exit::FAILED.into(),
            _ => incomplete.exit_code(self == Self::Done),
        }
    }
}

/// A node's progress with the erasures.
struct ErasureState {
    is_complete: bool,
    description: String,
}

impl ErasureState {
    fn new(result: &Result<PrivacyStatus, admin::Error>, newest_version: u64) -> Self {
        let incomplete = |description| Self { is_complete: false, description };
        match result {
            Err(error) => incomplete(format!("unreachable; it erases when it returns: {error}")),
            Ok(PrivacyStatus { error: Some(error), .. }) => incomplete(format!("FAILED: {error}")),
            Ok(status) if status.version < newest_version => {
                incomplete("behind; it erases when it has caught up".into())
            }
            Ok(status) if !status.complete => {
                let segments = plural(status.pending_segments as u64, "segment", "segments");
                incomplete(format!("erasing, {segments} left"))
            }
            Ok(status) => {
                let erasures = plural(status.erasures as u64, "erasure", "erasures");
                Self { is_complete: true, description: format!("has applied {erasures}") }
            }
        }
    }

    fn to_json(&self) -> serde_json::Value {
        json!({ "complete": self.is_complete, "state": self.description })
    }
}

fn report(common: &ClusterArgs, nodes: &NodeResults<PrivacyStatus>) -> Result<Progress> {
    let states: BTreeMap<&String, _> = nodes
        .iter()
        .map(|(name, result)| (name, ErasureState::new(result, newest(nodes))))
        .collect();
    let values: BTreeMap<_, _> =
        states.iter().map(|(name, state)| (name, state.to_json())).collect();
    let roles = nodes
        .values()
        .flatten()
        .next()
        .map(|status| status.pseudonymous_roles.clone())
        .unwrap_or_default();

    emit(common.output, &json!({ "nodes": values, "pseudonymous_roles": roles }), || {
        let lines = states.iter().map(|(name, state)| format!("{name:12} {}", state.description));
        let limited = roles.iter().map(|role| format!("role {role} sees only pseudonyms"));
        lines.chain(limited).collect::<Vec<_>>().join("\n")
    })?;
    Ok(Progress::of_nodes(nodes))
}

async fn list(common: &ClusterArgs) -> Result<()> {
    let cluster = common.open()?;
    let list = cluster.erasure_list().await?;
    if common.output == Output::Json {
        let mut saved = SavedErasures { own: list, tenants: BTreeMap::new() };
        for name in tenants(&cluster).await? {
            let list = cluster.for_tenant(&name).erasure_list().await;
            saved.tenants.insert(name.clone(), list.with_context(|| format!("tenant {name}"))?);
        }
        return print_json(&json!(saved));
    }

    for Erasure { subject, at, until } in &list.erasures {
        println!("{}  erased {}, events until {}", subject.id, time(*at), time(*until));
    }
    for Hold { subject, at, reason } in &list.holds {
        println!("{}  held since {}: {}", subject.id, time(*at), visible(reason));
    }
    if list.erasures.is_empty() && list.holds.is_empty() {
        println!("no erasures and no legal holds");
    }
    Ok(())
}

async fn retention(AllNodesArgs { incomplete, common }: &AllNodesArgs) -> Result<ExitCode> {
    let nodes = common.open()?.privacy_status().await?;
    // Nodes with equal settings share a table.
    let mut tables: BTreeMap<&[RetentionRule], Vec<&str>> = BTreeMap::new();
    for (name, result) in &nodes {
        match result {
            Ok(status) => tables.entry(&status.retention).or_default().push(name),
            Err(error) => eprintln!("watchfire: {name} is unreachable: {error}"),
        }
    }

    let is_suspended = nodes.values().flatten().any(|status| status.holds > 0);
    let values: Vec<_> =
        tables.iter().map(|(rules, nodes)| json!({ "nodes": nodes, "rules": rules })).collect();
    emit(common.output, &json!({ "tables": values, "suspended": is_suspended }), || {
        let mut lines = Vec::new();
        for (rules, nodes) in &tables {
            lines.push(format!("{:12} {:9} kept on {}", "data", "erasable", nodes.join(", ")));
            for rule in *rules {
                let erasable = if rule.erasable { "yes" } else { "no" };
                lines.push(format!("{:12} {erasable:9} {}", rule.data, rule.kept));
            }
        }
        if is_suspended {
            lines.push("a legal hold suspends all periods".to_owned());
        }
        lines.join("\n")
    })?;
    Ok(incomplete.exit_code(nodes.values().all(Result::is_ok)))
}
