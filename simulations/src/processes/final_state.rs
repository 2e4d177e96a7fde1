//! Collects the final state of a run: first from the running nodes, then from their disks after
//! shutdown.
//!
//! It goes into the journal, for the invariants to check. A real process cannot be watched as it
//! applies log entries, so those events are reconstructed from its Raft log. X1 labels a crash or
//! hang, and X3 state that is unreadable or handled unsafely.

use super::Error;
use super::cluster::Cluster;
use super::state::SharedState;
use crate::analyst::{resolution, shown_incidents};
use crate::committed::{KEY_PREFIX, digest_prefix, hash_words};
use crate::experiment::WorkloadKind;
use crate::ingest::stored_verdicts;
use crate::journal::{JournalEntry, JournalEvent};
use crate::plan::{Micros, Plan};
use cluster::consensus::{HistoryEntry, LogHistory};
use cluster::control::{ControlRequest, ControlResponse, call};
use cluster::replication::{FindingQuery, FindingRank};
use cluster::transport::Transport;
use coordination::control_log::{Client, Command, CommandReply, ControlLog};
use coordination::findings::TriageState;
use domain::entropy::mix64;
use incident_service::client::IncidentClient;
use incidents::IncidentId;
use node_config::adapters::cluster_files::{node_config, open_vault};
use rustix::process::Signal;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use store::Store;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum response time of a node on a host that is not overloaded.
const PROMPT_RESPONSE: Duration = Duration::from_millis(500);

/// Number of attempts per request, because a busy host makes nodes slow.
const MAX_ATTEMPTS: u32 = 3;

const MAX_MEMORY_MIB: u64 = 1_024;

/// Records the control log state and findings of every running node.
pub fn query_nodes(
    cluster: &Cluster,
    shared: &Arc<SharedState>,
    paused: &[usize],
    end: Micros,
) -> Result<(), Error> {
    let transport = cluster.new_transport()?;
    let mut answered = Vec::new();
    let mut silent = Vec::new();
    for (index, _) in cluster.nodes.iter().enumerate().filter(|(_, node)| node.is_alive()) {
        // The checkers must treat a node whose state is unknown as down.
        if paused.contains(&index) {
            shared.recorder.record_at(end, index, JournalEvent::Down);
            continue;
        }

        let transport = Arc::clone(&transport);
        let state = Arc::clone(shared);
        let address = cluster.addresses[index].clone();
        let query = async move { query_node(&transport, &address, &state, index, end).await };
        match cluster.clients.block_on(query)? {
            Ok(()) => answered.push(index),
            Err(reason) => {
                shared.recorder.record_at(end, index, JournalEvent::Down);
                silent.push((index, reason));
            }
        }
    }

    for (index, reason) in silent {
        let event = if is_hung(cluster, &transport, index, &answered)? {
            let message = format!("the node is unresponsive while all others respond: {reason}");
            JournalEvent::Broken { invariant: "X1", message }
        } else {
            let name = &cluster.nodes[index].name;
            JournalEvent::Inconclusive(format!("{name} did not report its final state: {reason}"))
        };
        shared.recorder.record_at(end, index, event);
    }
    Ok(())
}

/// Returns whether a node is unresponsive while all others respond promptly. An overloaded host
/// would slow them all down.
fn is_hung(
    cluster: &Cluster,
    transport: &Arc<Transport>,
    silent: usize,
    others: &[usize],
) -> Result<bool, Error> {
    let responds = |index: usize, timeout: Duration| {
        let transport = Arc::clone(transport);
        let address = cluster.addresses[index].clone();
        let request = ControlRequest::Status { digest: false };
        let probe = async move { call(&transport, &address, &request, timeout).await.is_ok() };
        cluster.clients.block_on(probe)
    };

    for index in others {
        if !responds(*index, PROMPT_RESPONSE)? {
            return Ok(false);
        }
    }
    Ok(!others.is_empty() && !responds(silent, REQUEST_TIMEOUT)?)
}

async fn query_node(
    transport: &Transport,
    address: &str,
    shared: &SharedState,
    index: usize,
    end: Micros,
) -> Result<(), String> {
    let emit = |event| shared.recorder.record_at(end, index, event);
    query_digests(transport, address, emit).await?;
    query_triage(transport, address, emit).await?;

    let shown = shown_incidents(&shared.recorder.lock());
    query_incidents(transport, address, shown, emit).await
}

/// Emits the digests of a node's control log and findings.
async fn query_digests(
    transport: &Transport,
    address: &str,
    emit: impl Fn(JournalEvent),
) -> Result<(), String> {
    let request = ControlRequest::Status { digest: true };
    let status = match call_with_retry(transport, address, &request).await? {
        ControlResponse::Status(status) => status,
        other => return Err(format!("expected a status, got {other:?}")),
    };

    if let Some(digest) = status.digest.as_deref().and_then(digest_prefix) {
        emit(JournalEvent::State { index: status.applied, digest });
    }
    let findings = &status.threats;
    let floor = findings.floor.map(domain::Timestamp::micros);
    if let Some(digest) = digest_prefix(&findings.digest) {
        emit(JournalEvent::FindingsDigest { digest, floor, findings: findings.records });
    }
    Ok(())
}

/// Emits the latest triage stamp of each finding on a node.
async fn query_triage(
    transport: &Transport,
    address: &str,
    emit: impl Fn(JournalEvent),
) -> Result<(), String> {
    let mut query = FindingQuery::default();
    loop {
        let request = ControlRequest::ListFindings(Box::new(query.clone()));
        let page = match call_with_retry(transport, address, &request).await? {
            ControlResponse::Findings(page) => page,
            other => return Err(format!("expected findings, got {other:?}")),
        };
        for record in &page.records {
            if let Some(stamp) = record.triage().and_then(TriageState::last_stamp) {
                emit(JournalEvent::LatestTriage { finding: record.id, stamp });
            }
        }

        query.after = page.records.last().map(FindingRank::from_record);
        if page.records.is_empty() || page.matching <= page.records.len() as u64 {
            return Ok(());
        }
    }
}

/// Emits how a node resolves each incident ID that was `shown` to a client during the run. Such an
/// ID must stay valid even if its incident has been merged.
async fn query_incidents(
    transport: &Transport,
    address: &str,
    shown: BTreeSet<IncidentId>,
    emit: impl Fn(JournalEvent),
) -> Result<(), String> {
    if shown.is_empty() {
        return Ok(());
    }

    let client = IncidentClient { transport, address };
    let list = client.list(None).await.map_err(|error| error.to_string())?.unwrap_or_default();
    for (id, to) in shown.into_iter().filter_map(|id| Some((id, list.resolve(id)?.id))) {
        if let Ok(history) = client.history(id).await.map_err(|error| error.to_string())? {
            emit(resolution(id, to, &history));
        }
    }
    Ok(())
}

async fn call_with_retry(
    transport: &Transport,
    address: &str,
    request: &ControlRequest,
) -> Result<ControlResponse, String> {
    let mut response = Err("no request was sent".into());
    for _ in 0..MAX_ATTEMPTS {
        response = call(transport, address, request, REQUEST_TIMEOUT)
            .await
            .map_err(|error| error.to_string());
        if !matches!(response, Err(_) | Ok(ControlResponse::Unknown(_))) {
            break;
        }
    }
    response
}

/// Shuts all nodes down and records the contents of their disks and logs. The disks of `corrupted`
/// nodes are allowed to be unreadable.
pub fn inspect_disks(
    cluster: &mut Cluster,
    shared: &SharedState,
    corrupted: &BTreeSet<usize>,
    plan: &Plan,
) -> Result<(), Error> {
    let end = plan.end();
    let emit = |subject: Option<usize>, event| shared.recorder.record_at(end, subject, event);
    // A paused process must be continued before it can handle SIGTERM.
    for node in &cluster.nodes {
        node.signal(Signal::CONT);
        node.signal(Signal::TERM);
    }

    let mut histories = Vec::new();
    for (index, node) in cluster.nodes.iter_mut().enumerate() {
        let broken =
            |invariant, message| emit(Some(index), JournalEvent::Broken { invariant, message });
        if node.is_alive() && !node.wait_for_exit() {
            broken("X1", "the node did not exit within 15 s of SIGTERM".into());
        }

        // Older and newer binaries both log the second marker when a certificate reload fails.
        let markers = ["panicked at", "the old certificates"];
        let is_failure = |line: &&str| markers.iter().any(|marker| line.contains(marker));
        if let Some(line) = node.read_log().lines().find(is_failure) {
            broken("X1", line.trim().to_owned());
        }

        // Memory is reported as a queue, so that the check of queue limits covers it.
        let peak = shared.observed().nodes[index].memory.div_ceil(1 << 20);
        let name = "resident memory (MiB)";
        emit(Some(index), JournalEvent::Queue { name, peak, limit: MAX_MEMORY_MIB });

        let dir = node.disk.dir.clone();
        match node.namespace.run(move || read(&dir)).get()? {
            Ok((history, stored)) => {
                histories.push((index, history));
                for event in stored {
                    emit(Some(index), event);
                }
            }
            Err(_) if corrupted.contains(&index) => emit(Some(index), JournalEvent::DiskReplaced),
            Err(error) => broken("X3", format!("failed to read the node's disk: {error}")),
        }
    }

    record_histories(&histories, emit, shared, plan);
    Ok(())
}

/// Reads the Raft log and the stored verdicts from a node's data directory.
fn read(dir: &Path) -> Result<(LogHistory, Vec<JournalEvent>), String> {
    // A node that never restarted after losing its disk has no data.
    if !dir.join("node.json").exists() {
        return Ok((LogHistory::default(), Vec::new()));
    }

    // The databases can be decrypted while the vault is open.
    let config = node_config(&dir.with_added_extension("toml"));
    let _vault =
        config.and_then(|config| open_vault(&config)).map_err(|error| error.to_string())?;

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let history = runtime.map_err(|error| error.to_string())?.block_on(LogHistory::read(dir));

    let path = dir.join("events.redb");
    let mut verdicts = Vec::new();
    if path.exists() {
        let read = Store::open(&path).and_then(|store| stored_verdicts(&store));
        verdicts = read.map_err(|error| format!("{}: {error}", path.display()))?;
    }
    Ok((history.map_err(|error| error.to_string())?, verdicts))
}

/// Records every node's applied log, and the state derived from it.
fn record_histories(
    histories: &[(usize, LogHistory)],
    emit: impl Fn(Option<usize>, JournalEvent),
    shared: &SharedState,
    plan: &Plan,
) {
    let mut merged: BTreeMap<u64, &HistoryEntry> = BTreeMap::new();
    for (_, history) in histories {
        let committed = history.entries.iter().filter(|entry| entry.index <= history.applied);
        merged.extend(committed.map(|entry| (entry.index, entry)));
    }

    let first = merged.keys().next().copied().unwrap_or_default();
    let has_gap = merged.keys().zip(first..).any(|(index, expected)| *index != expected);
    // The nodes' logs and states can be compared without the start of the log. Only the reads and
    // writes of the `control` workload need all of it.
    let is_compacted = first > 1;
    let needs_start = plan.workloads.iter().any(|workload| workload.kind == WorkloadKind::Control);
    if merged.is_empty() || has_gap || (is_compacted && needs_start) {
        let reason =
            "the control log was compacted before the check; shorten the run or lower `rate`";
        return emit(None, JournalEvent::Inconclusive(reason.into()));
    }

    let mut chains = BTreeMap::new();
    let mut chain = 0;
    for (index, entry) in &merged {
        chain = mix64(chain ^ hash(entry));
        chains.insert(*index, chain);
    }

    for (node, history) in histories {
        // A compacted log continues the common hash chain, as if it had installed a snapshot.
        let first_index = history.entries.first().map_or(0, |entry| entry.index);
        let before = first_index.checked_sub(1).and_then(|index| chains.get(&index).copied());
        let mut own = before.unwrap_or_default();
        if let Some(chain) = before {
            emit(Some(*node), JournalEvent::Installed { index: first_index - 1, chain });
        }
        for entry in history.entries.iter().filter(|entry| entry.index <= history.applied) {
            own = mix64(own ^ hash(entry));
            emit(Some(*node), JournalEvent::Applied { index: entry.index, chain: own });
        }
    }

    if !is_compacted {
        replay_log(&merged, emit, shared);
    }
}

fn hash(entry: &HistoryEntry) -> u64 {
    // Serializing plain data cannot fail.
    let text = serde_json::to_vec(&entry.requests).unwrap_or_default();
    hash_words(mix64(entry.index ^ entry.term << 32), &text)
}

/// Replays the log and records its writes, its epochs, and the state at each index that a node
/// reported.
fn replay_log(
    merged: &BTreeMap<u64, &HistoryEntry>,
    emit: impl Fn(Option<usize>, JournalEvent),
    shared: &SharedState,
) {
    let state_index = |entry: &JournalEntry| match entry.event {
        JournalEvent::State { index, .. } => Some(index),
        _ => None,
    };
    let reported: BTreeSet<u64> =
        shared.recorder.lock().entries.iter().filter_map(state_index).collect();

    let mut log = ControlLog::default();
    let mut seen: BTreeSet<(Client, u64)> = BTreeSet::new();
    for (index, entry) in merged {
        for request in &entry.requests {
            let reply = log.apply(*index, request);
            // A retried request can be in the log twice, but takes effect only once.
            if !seen.insert((request.client, request.sequence)) {
                continue;
            }

            if let CommandReply::Epoch(epoch) = reply {
                emit(None, JournalEvent::Epoch { epoch });
            }
            if let Command::SetFlag { name, value: Some(value) } = &request.command
                && reply.rejection().is_none()
                && let Some(key) = name.strip_prefix(KEY_PREFIX).and_then(|key| key.parse().ok())
                && let Ok(value) = value.parse()
            {
                emit(None, JournalEvent::Set { index: *index, key, value });
            }
        }

        if reported.contains(index)
            && let Ok(digest) = log.digest()
            && let Some(prefix) = digest.first_chunk()
        {
            emit(None, JournalEvent::State { index: *index, digest: u64::from_be_bytes(*prefix) });
        }
    }
}
