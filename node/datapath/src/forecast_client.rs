//! Fetches forecasts from a cluster node, or computes them from a standalone state file.

use crate::history;
use crate::message::{DataRequest, DataResponse, decode_told, encode};
use actors::response::forecaster::{OUTLOOKS, Wanted};
use cluster::BoxFuture;
use cluster::fabric::{Fabric, Lane};
use forecast::forecasters::Kept;
use forecast::{Forecasters, Outlook, Settings};
use std::path::Path;
use std::time::Duration;
use store::Store;

/// Request timeout. A query for a past time makes the node fit hundreds of models.
const ANSWER_TIME: Duration = Duration::from_secs(30);

/// Forecasts and the measured unit costs for capacity planning.
#[derive(Clone, Debug)]
pub struct Heard {
    /// One outlook per subject.
    pub outlooks: Vec<Outlook>,
    /// CPU time per event in microseconds, if known.
    pub core_micros: Option<f64>,
    /// Analyst minutes per finding, if known.
    pub minutes_per_threat: Option<f64>,
}

/// Requests forecasts from the node at `address`.
///
/// # Errors
/// Returns a message if the request fails or the node rejects it.
pub fn ask<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    wanted: &'a Wanted,
) -> BoxFuture<'a, Result<Heard, String>> {
    Box::pin(async move {
        let body =
            encode(&DataRequest::Forecasts(wanted.clone()), &[]).map_err(|e| e.to_string())?;
        let told = fabric.ask(address, 0, Lane::Data, body, ANSWER_TIME).await;
        match decode_told(&told.map_err(|e| e.to_string())?) {
            Ok(DataResponse::Forecasts { outlooks, core_micros, minutes_per_threat }) => {
                Ok(Heard { outlooks, core_micros, minutes_per_threat })
            }
            Ok(DataResponse::Refused(why) | DataResponse::Waits(why)) => Err(why),
            Ok(other) => Err(format!("unexpected answer: {other:?}")),
            Err(error) => Err(error.to_string()),
        }
    })
}

/// Computes forecasts from a state file. Unless the query sets a time, they start at the hour after
/// the last one in the file.
///
/// # Errors
/// Fails if the file cannot be read or another process has it open.
pub fn of_state(path: &Path, wanted: &Wanted) -> Result<Heard, store::Error> {
    let history = history(&Store::open(path)?, i64::MIN)?;
    let end = wanted.until.or_else(|| Some(history.last()? + 1)).unwrap_or_default();
    let mut forecasters = Forecasters::new(Settings::default(), Kept::new());
    forecasters.step(&history, end, &mut Vec::new());
    let outlooks = forecasters.outlooks(|subject| wanted.has(subject), OUTLOOKS);
    Ok(Heard { outlooks, core_micros: None, minutes_per_threat: None })
}
