//! Runs searches and backtests through one node, which asks the others, and downloads segments.

use crate::Archive;
use crate::message::{ArchiveRequest, ArchiveResponse, Gaps, Job, Scan, decode_scanned};
use cluster::rpc::{self, Error};
use cluster::transport::Transport;
use search::{
    BacktestReport, BacktestRequest, Collector, Query, SearchRequest, SearchResponse, TimeRange,
};
use std::time::Duration;

pub(crate) const CALL_TIMEOUT: Duration = Duration::from_secs(4);

/// The time that `cluster status` allows a node.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// The pause before asking again for a segment that is not ready. All pauses total a minute.
const WAIT: Duration = Duration::from_millis(250);
const MAX_WAITS: u32 = 240;

/// Runs a search through the node at `address`.
pub async fn search(
    transport: &Transport,
    address: &str,
    request: &SearchRequest,
) -> Result<SearchResponse, Error> {
    // The node reports the errors of a query. The previous release needs the canonical text.
    let query = Query::parse(&request.query);
    let text = query.as_ref().map_or(request.query.as_str(), Query::text).to_owned();
    let request = SearchRequest { query: text, ..request.clone() };

    let job = Job::Search { all_fields: request.all_fields, request };
    match run(transport, address, job).await? {
        ArchiveResponse::Document { bytes, .. } => {
            serde_json::from_slice(&bytes).map_err(Error::malformed)
        }
        _ => Err(Error::unexpected(&"to a search")),
    }
}

/// Runs another node's part of a search.
pub(crate) async fn scan(
    transport: &Transport,
    address: &str,
    scan: Scan,
) -> Result<(Collector, Gaps), Error> {
    let extension = scan.goal.extension.clone();
    match run(transport, address, Job::Scan(Box::new(scan), extension)).await? {
        ArchiveResponse::Document { bytes, .. } => decode_scanned(&bytes),
        _ => Err(Error::unexpected(&"to a scan")),
    }
}

/// `raises` says whether the matches become findings.
pub async fn backtest(
    transport: &Transport,
    address: &str,
    request: &BacktestRequest,
    raises: bool,
) -> Result<BacktestReport, Error> {
    let job = if raises { Job::Raise } else { Job::Backtest };
    match run(transport, address, job(request.clone())).await? {
        ArchiveResponse::Backtest(report) => Ok(*report),
        _ => Err(Error::unexpected(&"to a backtest")),
    }
}

/// Returns the IDs of a node's segments with records in `range`, for [`fetch`]. It is audited.
pub async fn export(
    transport: &Transport,
    address: &str,
    range: TimeRange,
) -> Result<Vec<String>, Error> {
    let mut ids: Vec<String> = Vec::new();
    loop {
        let request =
            ArchiveRequest::Export { range, after: ids.last().cloned().unwrap_or_default() };
        let response = rpc::call::<Archive>(transport, address, &request, CALL_TIMEOUT).await?;
        let ArchiveResponse::Segments { segments, has_more, .. } = response else {
            return Err(Error::unexpected(&"to an export"));
        };

        ids.extend(segments.into_iter().map(|info| info.id));
        if !has_more {
            return Ok(ids);
        }
    }
}

/// Downloads a segment as plain Parquet. It waits for one that is still being written.
pub async fn fetch(transport: &Transport, address: &str, id: &str) -> Result<Vec<u8>, Error> {
    let mut content = Vec::new();
    let mut expected = None;
    let mut waits = 0;

    while expected != Some(content.len() as u64) {
        let request = ArchiveRequest::Fetch { id: id.to_owned(), offset: content.len() as u64 };
        let response = rpc::call::<Archive>(transport, address, &request, CALL_TIMEOUT).await?;
        if let ArchiveResponse::Part(_, size) = response {
            let previous_size = expected.replace(size);
            // The segment was rewritten between two parts.
            if previous_size.is_some_and(|previous| previous != size) {
                content.clear();
                continue;
            }
        }

        match response {
            ArchiveResponse::Part(part, _) if !part.is_empty() => content.extend(part),
            ArchiveResponse::Pending if waits < MAX_WAITS => {
                waits += 1;
                tokio::time::sleep(WAIT).await;
            }
            _ => return Err(Error::rejected(format!("segment {id} is not ready; retry later"))),
        }
    }
    Ok(content)
}

/// Returns the number of a node's records that are neither on another node nor in a bucket.
pub async fn records_without_copy(transport: &Transport, address: &str) -> Result<u64, Error> {
    let request = ArchiveRequest::RecordsWithoutCopy;
    match rpc::call::<Archive>(transport, address, &request, STATUS_TIMEOUT).await? {
        ArchiveResponse::Records(count) => Ok(count),
        _ => Err(Error::unexpected(&"to a count")),
    }
}

/// Runs a job to its end, which its deadline ensures.
pub(crate) async fn run(
    transport: &Transport,
    address: &str,
    job: Job,
) -> Result<ArchiveResponse, Error> {
    let id = host::entropy::random();
    // A client's `Start` may time out although the job runs, so polling goes ahead anyway. A
    // timeout of a poll, or of a scan between nodes, is an error.
    let mut may_time_out = !matches!(job, Job::Scan(..));
    let mut request = ArchiveRequest::Start(id, job);
    let mut document = Vec::new();

    loop {
        match rpc::call::<Archive>(transport, address, &request, CALL_TIMEOUT).await {
            Ok(ArchiveResponse::Pending) => {}
            Ok(ArchiveResponse::Document { bytes, has_more }) => {
                document.extend(bytes);
                if !has_more {
                    return Ok(ArchiveResponse::Document { bytes: document, has_more });
                }
            }
            // Without a quorum, the job runs but its audit entry holds up the response.
            Err(Error::Transport(error)) if may_time_out && error.may_have_arrived() => {}
            Err(Error::OutcomeUnknown(_)) if may_time_out => {}
            result => return result,
        }
        request = ArchiveRequest::Poll(id);
        may_time_out = false;
    }
}
