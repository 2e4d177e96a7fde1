//! Ingests records of several sources in one request. The owner receives one message, analyzes its
//! events in time order and commits once, however finely the logs are interleaved.
//!
//! The request is acknowledged in full or not at all. If it is refused, the sender retries each
//! source separately, which is also compatible with older nodes.
//!
//! The payload is the concatenation of one *section* per source. An event's *weight* is its
//! estimated size after decoding.

use super::previews::Previews;
use super::{Decoded, Ingest, acknowledged, check_names, ingest_span};
use crate::limits::{APPEND_TIMEOUT, MAX_MESSAGE_BYTES, MAX_MESSAGE_WEIGHT, MAX_PART_EVENTS};
use crate::message::{DataResponse, Durability, MixedSection, SectionForm, SiteChoice};
use crate::sorted::is_sorted_stream;
use domain::Text;
use parsers::DecoderOptions;
use std::sync::Arc;
use tokio::time::timeout;
use tracing::Instrument as _;

impl Ingest {
    /// Decodes the records of all sources and has their events analyzed.
    pub async fn append_many(
        self: &Arc<Self>,
        sender: &str,
        site: Option<SiteChoice>,
        durability: Durability,
        pieces: Vec<MixedSection>,
        bytes: &[u8],
    ) -> DataResponse {
        let parsers = self.rules.current().parsers().clone();
        let sections = match decode_all(&self.previews, sender, pieces, bytes, &parsers).await {
            Ok(sections) => sections,
            Err(reason) => return DataResponse::Refused(reason),
        };

        // A replay sends finished files instead of live logs.
        let is_replay = site.as_ref().is_some_and(|site| site.is_replay);
        let analysis = async {
            // Without a site, each event goes to the node that owns its entity.
            let Some(site) = self.choose_site(site.clone()) else {
                let analyzed =
                    timeout(APPEND_TIMEOUT, self.deliver_many_by_entity(durability, &sections));
                return analyzed.await.unwrap_or(Err("timed out waiting for analysis".into()));
            };
            let sources: Vec<_> =
                sections.iter().map(|(source, decoded)| (source, &decoded.batches[..])).collect();
            self.deliver(&site, APPEND_TIMEOUT, durability, &sources).await
        };

        let span = ingest_span(sections.iter().flat_map(|(_, decoded)| &decoded.batches));
        // A sorted stream holds a log's events in time order, under a name with a suffix. The
        // sender sends the log itself afterwards, and only that is archived.
        let logs = sections.iter().filter(|(source, _)| !is_sorted_stream(source));
        let received: Vec<_> = logs.map(|(source, decoded)| decoded.received(source)).collect();
        let analysis = analysis.instrument(span);
        let analyzed = match self.archive_during(site.as_ref(), &received, analysis).await {
            Ok(analyzed) => analyzed,
            Err(reason) => return DataResponse::Retry(reason),
        };

        let rules = self.rules.current();
        let mut outcomes = Vec::with_capacity(sections.len());
        for ((source, decoded), analyzed_by) in sections.iter().zip(analyzed) {
            // The records of a sorted stream are counted when its log follows.
            if !is_sorted_stream(source) {
                self.stats.quality.observe_log(sender, source, &decoded.batches);
                self.stats.record_log(sender, source, is_replay, &decoded.tally(&rules));
            }
            let mut outcome = acknowledged(&decoded.decoder, analyzed_by);
            outcome.quarantined.extend_from_slice(&decoded.previewed_samples);
            outcomes.push(outcome);
        }
        DataResponse::MultiAppend(outcomes)
    }
}

/// Decodes each source. Fails unless all events would fit into a single message to one owner.
async fn decode_all(
    previews: &Previews,
    sender: &str,
    pieces: Vec<MixedSection>,
    mut bytes: &[u8],
    parsers: &parsers::Parsers,
) -> Result<Vec<(Text, Decoded)>, String> {
    check_names(pieces.iter().map(|piece| &piece.section.source))?;
    let too_large = || "request too large: send each source separately".to_owned();
    // A lone sorted section is exempt, because its batch cannot be divided. It has fit into the
    // request, and so fits into a message.
    let is_exempt = matches!(pieces[..], [MixedSection { form: SectionForm::Sorted, .. }]);
    let declared: usize = pieces.iter().map(|piece| piece.section.length as usize).sum();
    if declared.max(bytes.len()) > MAX_MESSAGE_BYTES && !is_exempt {
        return Err(too_large());
    }

    let mut sections = Vec::new();
    let mut events = 0;
    let mut weight = 0;
    for MixedSection { section, form } in pieces {
        let at = section.at.as_deref();
        let mut payload =
            || bytes.split_off(..section.length as usize).ok_or("payload is shorter than declared");
        let decoded = match form {
            SectionForm::Raw => {
                previews.discard(sender, &section.source);
                let options = DecoderOptions { parsers: parsers.clone(), ..section.options };
                // A section holds only complete records, so it is decoded as its source's end.
                Decoded::decode(&section.source, options, at, payload()?, true).await
            }
            SectionForm::Sorted => Decoded::sorted(&section.options, at, payload()?)?,
            SectionForm::Previewed(id) => {
                previews.take(sender, id, &section, parsers).ok_or("the preview has ended")?
            }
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
