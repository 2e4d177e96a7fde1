//! Ingests records of several sources in one request. The owner receives one message, analyzes its
//! events in time order and commits once, however finely the logs are interleaved.
//!
//! The request is acknowledged in full or not at all. If it is refused, the sender retries each
//! source separately.
//!
//! The payload is the concatenation of one *section* per source.

use super::by_site::SourceRange;
use super::{Decoded, Ingest, acknowledged, check_names, ingest_span};
use crate::limits::MAX_SOURCES_PER_REQUEST;
use crate::limits::{APPEND_TIMEOUT, MAX_MESSAGE_BYTES, MAX_MESSAGE_WEIGHT, MAX_PART_EVENTS};
use crate::protocol::message::{self, DataResponse, Durability, SiteChoice, SourceSection};
use crate::protocol::sorted::is_sorted_stream;
use crate::protocol::split::PartSize;
use archive::PositionedBatch;
use domain::Text;
use parsers::DecoderOptions;
use std::sync::Arc;
use tracing::Instrument as _;

impl Ingest {
    /// Has the events of several streams analyzed, in messages that each cover about the same time
    /// in all of them.
    pub async fn analyze_merged(
        &self,
        site: &SiteChoice,
        durability: Durability,
        streams: &[SourceRange<'_>],
    ) -> Result<(), String> {
        if let [(stream, batches)] = streams {
            return self.analyze(site, stream, durability, batches).await.map(drop);
        }

        let mut remaining = streams.to_vec();
        while remaining.iter().any(|(_, batches)| !batches.is_empty()) {
            let message = take_earliest(&mut remaining);
            let span = ingest_span(message.iter().flat_map(|(_, batches)| *batches));
            self.deliver(site, APPEND_TIMEOUT, durability, &message).instrument(span).await?;
        }
        Ok(())
    }

    /// Decodes the records of all sources and has their events analyzed. A section marked `true`
    /// holds sorted events instead.
    pub async fn append_many(
        self: &Arc<Self>,
        sender: &str,
        site: SiteChoice,
        durability: Durability,
        pieces: Vec<(SourceSection, bool)>,
        bytes: &[u8],
    ) -> DataResponse {
        let parsers = self.rules.current().parsers().clone();
        let sections = match decode_all(pieces, bytes, &parsers).await {
            Ok(sections) => sections,
            Err(reason) => return DataResponse::Refused(reason),
        };

        let sources: Vec<_> =
            sections.iter().map(|(source, decoded)| (source, &decoded.batches[..])).collect();
        let analysis = self.deliver(&site, APPEND_TIMEOUT, durability, &sources);

        let span = ingest_span(sections.iter().flat_map(|(_, decoded)| &decoded.batches));
        // A sorted stream holds a log's events in time order, under a name with a suffix. The
        // records are archived and counted in the log's own order instead.
        let logs = sections.iter().filter(|(source, _)| !is_sorted_stream(source));
        let received: Vec<_> = logs.map(|(source, decoded)| decoded.received(source)).collect();
        let analysis = analysis.instrument(span);
        let analyzed = match self.archive_append(&site, &received, analysis).await {
            Ok(analyzed) => analyzed,
            Err(reason) => return DataResponse::Retry(reason),
        };

        let mut outcomes = Vec::with_capacity(sections.len());
        for ((source, decoded), analyzed_by) in sections.iter().zip(analyzed) {
            if !is_sorted_stream(source) {
                self.count(sender, source, &site, decoded);
            }
            outcomes.push(acknowledged(&decoded.decoder, analyzed_by));
        }
        DataResponse::MultiAppend(outcomes)
    }
}

/// Takes the earliest batches of the `streams` until they fill a message.
fn take_earliest<'a>(streams: &mut [SourceRange<'a>]) -> Vec<SourceRange<'a>> {
    let mut counts = vec![0; streams.len()];
    let mut size = PartSize::default();
    loop {
        let heads =
            streams.iter().zip(&counts).enumerate().filter_map(|(index, ((_, batches), count))| {
                Some((index, &batches.get(*count)?.batch))
            });
        let Some((index, batch)) = heads.min_by_key(|(_, batch)| batch.merge_time()) else { break };

        let batch_size = PartSize::of(batch);
        let taken: usize = counts.iter().sum();
        if taken >= MAX_SOURCES_PER_REQUEST || (taken > 0 && !size.has_room_for(&batch_size)) {
            break;
        }
        size.add(&batch_size);
        counts[index] += 1;
    }

    let mut message = Vec::new();
    for ((stream, batches), count) in streams.iter_mut().zip(counts).filter(|(_, count)| *count > 0)
    {
        let (taken, rest) = batches.split_at(count);
        message.push((*stream, taken));
        *batches = rest;
    }
    message
}

/// Decodes each source. Fails unless all events would fit into a single message to one owner.
async fn decode_all(
    pieces: Vec<(SourceSection, bool)>,
    mut bytes: &[u8],
    parsers: &parsers::Parsers,
) -> Result<Vec<(Text, Decoded)>, String> {
    check_names(pieces.iter().map(|(section, _)| &section.source))?;
    let too_large = || "request too large: send each source separately".to_owned();
    // A lone sorted section is exempt, because its batch cannot be divided.
    let is_exempt = matches!(pieces[..], [(_, true)]);
    if bytes.len() > MAX_MESSAGE_BYTES && !is_exempt {
        return Err(too_large());
    }

    let mut sections = Vec::new();
    let mut events = 0;
    let mut weight = 0;
    for (section, is_sorted) in pieces {
        let payload =
            bytes.split_off(..section.length as usize).ok_or("payload is shorter than declared")?;
        let decoded = if is_sorted {
            // These events arrived in the encoding for the owner, so they need no weight.
            Decoded::sorted(&section, read_sorted(payload)?)
        } else {
            let options = DecoderOptions { parsers: parsers.clone(), ..section.options };
            // A section holds only complete records, so it is decoded as its source's end.
            Decoded::decode(&section.source, options, section.at.as_deref(), payload, true).await
        };

        events +=
            decoded.batches.iter().map(|positioned| positioned.batch.events.len()).sum::<usize>();
        weight += decoded.weight;
        if events > MAX_PART_EVENTS || weight > MAX_MESSAGE_WEIGHT {
            return Err(too_large());
        }
        sections.push((section.source, decoded));
    }
    Ok(sections)
}

/// Decodes the events that a sender has sorted itself.
fn read_sorted(bytes: &[u8]) -> Result<Vec<PositionedBatch>, String> {
    let batches =
        message::events::read(bytes).map_err(|error| format!("malformed events: {error}"))?;
    if !batches.iter().flat_map(|batch| [batch.start, batch.end]).is_sorted() {
        return Err("malformed events: the batches overlap".into());
    }

    let with_start = |batch: message::OwnerBatch| PositionedBatch {
        start: batch.start,
        batch: batch.into_batch(),
    };
    Ok(batches.into_iter().map(with_start).collect())
}
