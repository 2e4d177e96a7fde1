//! Starts, fills and ends the [sorted pass](crate::sorting) of a feed.

use super::{ActiveLog, Feed, Reader};
use crate::adapters::positions::SortProgress;
use crate::sorting::{FileOrder, PlannedReader, SortedPass, UnpackedInput};
use crate::{Error, SAVE_INTERVAL, ShipperContext};
use datapath::sender::IngestClient;

const ORDER_CHANGED: &str = "the records sort differently than when they were last sent, because \
    the file, the parsers, the options or the release have changed; analyzing them again, so \
    findings may count some events twice";

impl Feed {
    /// Starts a sorted pass if this is a file that is out of order. The buffers of all files may
    /// take `limit` more bytes; returns how many this one takes.
    pub async fn sort(
        &mut self,
        ctx: &mut ShipperContext,
        limit: usize,
        on_progress: &mut impl FnMut(u64),
    ) -> Result<usize, Error> {
        let (Some(file), Some(current)) = (&self.file, &mut self.current) else { return Ok(0) };
        let position = &current.position;

        // The cluster recognizes resent records only in the order in which they were first sent. If
        // it has analyzed some beyond `from`, a new sorted pass would count them twice.
        let analyzed_until = current.before.end.max(current.log.sorted_until);
        let is_analyzed = analyzed_until > current.from;
        let earlier = position.earlier_sort();
        if earlier.is_none() && is_analyzed {
            return Ok(0);
        }

        let opened = PlannedReader::open(file, position, limit, &ctx.text_budget).await?;
        let Some(reader) = opened else { return Ok(0) };
        // The order may depend on the packing, and the ledger already covers the complete pass.
        if is_analyzed && reader.has_new_packing() {
            current.log.sorted_until = position.sorted_until;
            return Ok(0);
        }

        let options = position.options(&ctx.config.options, false);
        let parsed = &mut current.log.parsed_locally;
        match FileOrder::decide(reader, position, &options, parsed).await? {
            FileOrder::InOrder { buffered_bytes, unpacked } => {
                if earlier.is_some() && !is_analyzed {
                    self.warn_of_changed_order(ctx);
                }
                self.reuse(unpacked);
                Ok(buffered_bytes)
            }
            FileOrder::Unsorted(pass) => {
                let buffered_bytes = pass.buffered_bytes();
                if earlier.is_some_and(|plan| plan != pass.plan()) {
                    self.warn_of_changed_order(ctx);
                }
                self.sorting = Some(pass);
                if let Err(error) = self.fill_sorted(ctx, on_progress).await {
                    self.fail(ctx, error).await?;
                }
                Ok(buffered_bytes)
            }
        }
    }

    fn warn_of_changed_order(&mut self, ctx: &ShipperContext) {
        self.warn_once(ctx, Some(ORDER_CHANGED.to_owned()));
    }

    /// Sorts until there is enough to send. That may take the whole file, so `on_progress` is
    /// called with the bytes by which this feed has advanced meanwhile.
    pub(super) async fn fill_sorted(
        &mut self,
        ctx: &mut ShipperContext,
        on_progress: &mut impl FnMut(u64),
    ) -> Result<(), Error> {
        let progress_before = self.progress();
        let mut reported_at = ctx.now();
        while let (Some(pass), Some(current)) = (&mut self.sorting, &mut self.current)
            && pass.wants_more()
        {
            let plan = pass.plan();
            pass.advance(&mut current.log.parsed_locally).await?;
            if pass.plan() != plan {
                self.warn_of_changed_order(ctx);
            }

            if ctx.now() >= reported_at + SAVE_INTERVAL {
                reported_at = ctx.now();
                self.save_position(ctx)?;
                on_progress(self.progress().saturating_sub(progress_before));
            }
        }

        // A later run must know of every batch that may have been analyzed.
        if let (Some(pass), Some(ActiveLog { position, .. })) = (&self.sorting, &self.current)
            && (position.sorting != Some(pass.plan())
                || position.sort_progress.order != pass.progress.order)
        {
            self.save_position(ctx)?;
        }
        Ok(())
    }

    pub fn sort_buffer_bytes(&self) -> usize {
        self.sorting.as_deref().map_or(0, SortedPass::buffered_bytes)
    }

    /// Ends a sorted pass whose events are all acknowledged, and returns whether there was one.
    pub async fn end_sorting(&mut self, client: &mut IngestClient<'_>) -> Result<bool, Error> {
        let Some(pass) = self.sorting.as_mut().filter(|pass| pass.buffer.is_done()) else {
            return Ok(false);
        };
        let range = pass.range();
        client.mark_analyzed(range.clone()).await?;

        let unpacked = pass.take_unpacked();
        self.reuse(unpacked);

        if let (Some(pass), Some(current)) = (self.sorting.take(), &mut self.current) {
            self.outcome.retries += pass.buffer.sent.retries;
            current.log.sent.analyzed_by = pass.buffer.sent.analyzed_by;
            current.log.sorted_until = range.end;
            current.position.sorted_until = range.end;
            // `--again` reads the file again, but must find the same order.
            current.position.sort_progress =
                SortProgress { order: pass.progress.order, ..SortProgress::default() };
        }
        Ok(true)
    }

    /// Replaces the feed's own input, which is still at its start, with that of the sorter.
    fn reuse(&mut self, unpacked: Option<Box<UnpackedInput>>) {
        if let Some(unpacked) = unpacked
            && let Some(Reader::Once(source, _)) = &mut self.reader
        {
            *source = unpacked.rest;
            self.retained = Some(unpacked.text);
        }
    }
}
