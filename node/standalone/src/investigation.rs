//! Investigates the incidents of a run, by reading its logs again: once per round for all of them.

use crate::RunRequest;
use crate::grouping::Grouping;
use domain::{FindingId, Incident, SourceId};
use features::networks::InternalNetworks;
use host::InputLocation;
use incidents::investigation::{EvidenceFile, Investigation};
use investigator::{Guessers, Inquiries, Inquiry, Sign};
use parsers::DecoderOptions;
use pipeline::inputs::{self, Input, InputPoll};
use rules::RuleSet;
use search::TimeRange;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use tokio::sync::watch;

/// The most severe incidents, which are investigated.
const MAX_INCIDENTS: usize = 100;

/// The log files that one investigation lists with their hashes.
const MAX_FILES: usize = 500;

/// The paths of the logs in which each investigation, by its position, has found something.
type Evidence<'a> = Vec<BTreeSet<&'a Path>>;

/// The logs of a run, and how to read them.
pub struct Logs {
    locations: Vec<InputLocation>,
    options: DecoderOptions,
    rules: Arc<RuleSet>,
    internal_networks: Arc<InternalNetworks>,
    period: TimeRange,
    /// Ends the reading once it is set.
    stop: watch::Receiver<bool>,
}

impl Logs {
    /// Returns `None` for a follower, which ends only by a signal, and must then end promptly.
    pub fn of(request: &RunRequest, stop: watch::Receiver<bool>) -> Option<Self> {
        (!request.follow).then(|| Self {
            locations: request.inputs.iter().map(|input| input.location.clone()).collect(),
            options: request.options.clone(),
            rules: Arc::clone(&request.rules),
            internal_networks: Arc::clone(&request.internal_networks),
            period: request.period,
            stop,
        })
    }

    fn is_stopped(&self) -> bool {
        *self.stop.borrow()
    }
}

fn signs(incident: &Incident, grouping: &Grouping<'_>) -> Vec<Sign> {
    incident.findings.iter().map(|id| grouping.by_id[id].into()).collect()
}

/// Returns the investigations, and joins the incidents that they connect.
pub async fn investigate(grouping: &mut Grouping<'_>, logs: &Logs) -> Vec<Investigation> {
    let guessers = Guessers::among(&grouping.groups);
    let incidents = grouping.groups.iter().filter(|own| !grouping.is_background(own));
    let inquiries = incidents.filter_map(|own| Inquiry::new(own, signs(own, grouping), &guessers));
    let mut inquiries: Vec<Inquiry> = inquiries.take(MAX_INCIDENTS).collect();
    let mut evidence: Evidence<'_> = vec![BTreeSet::new(); inquiries.len()];

    while let Some(mut round) = Inquiries::next_round(&mut inquiries) {
        for location in &logs.locations {
            if let Err(error) = read(location, logs, &mut round, &mut evidence).await {
                round.add_gap(&format!("{location}: {error}"));
            }
        }
        if logs.is_stopped() {
            return Vec::new();
        }

        let results: Vec<Investigation> = inquiries.iter().map(Inquiry::result).collect();
        grouping.follow_visits(&Vec::from_iter(&results));
        (inquiries, evidence) = revise(inquiries, evidence, grouping);
    }

    let mut hashes = BTreeMap::new();
    let mut finished = Vec::new();
    for (inquiry, paths) in inquiries.iter().zip(evidence) {
        let files = paths.into_iter().take(MAX_FILES).filter_map(|path| {
            let sha256 = hashes.entry(path).or_insert_with(|| host::files::sha256(path).ok());
            Some(EvidenceFile { name: path.display().to_string(), sha256: sha256.clone()? })
        });
        finished.push(Investigation { files: files.collect(), ..inquiry.result() });
    }
    grouping.follow_visits(&Vec::from_iter(&finished));
    finished
}

/// Keeps one inquiry for each incident as it is now: the one whose anchor is the earliest.
fn revise<'a>(
    inquiries: Vec<Inquiry>,
    evidence: Evidence<'a>,
    grouping: &Grouping<'_>,
) -> (Vec<Inquiry>, Evidence<'a>) {
    let with_evidence = inquiries.into_iter().zip(evidence);
    let mut by_anchor: BTreeMap<FindingId, _> =
        with_evidence.map(|own| (own.0.anchor(), own)).collect();

    let revised = |incident: &Incident| {
        let anchors = incident.findings.iter().filter(|id| by_anchor.contains_key(id));
        let first = *anchors.min_by_key(|id| (grouping.by_id[id].first_seen, **id))?;
        let (mut inquiry, paths) = by_anchor.remove(&first)?;
        inquiry.revise(incident, signs(incident, grouping));
        Some((inquiry, paths))
    };
    grouping.groups.iter().filter_map(revised).unzip()
}

#[derive(Debug, thiserror::Error)]
enum ReadError {
    #[error("a pipe cannot be read again; save it to a file")]
    Pipe,
    #[error(transparent)]
    Input(#[from] inputs::Error),
}

/// Passes the events of one log to the investigations.
async fn read<'a>(
    log: &'a InputLocation,
    logs: &Logs,
    round: &mut Inquiries<'_>,
    evidence: &mut Evidence<'a>,
) -> Result<(), ReadError> {
    let path = log.path().filter(|_| log.is_regular_file()).ok_or(ReadError::Pipe)?;
    let tables = logs.rules.context.current();
    let mut input = Input::open(SourceId(0), log, &logs.options)?;

    while !logs.is_stopped() && matches!(input.advance(false).await?, InputPoll::Ready) {
        let Some(mut batch) = input.take_batch() else { continue };
        tables.follow_proxies(&mut batch.events, logs.internal_networks.networks());
        for event in batch.events.iter().filter(|event| logs.period.contains(event.time)) {
            round.observe(event, batch.raw(event), |position| _ = evidence[position].insert(path));
        }
    }
    Ok(())
}
