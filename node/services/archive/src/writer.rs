//! The actor that appends to the journals. Requests that arrive during a sync share the next one.
//!
//! While this actor is stalled, it queues the records of senders that cannot retry. The catalog
//! tracks them as *unwritten*. Records that are never written become a gap. The gap marker keeps it
//! in a file's name, which works even on a full disk.

use crate::Archive;
use crate::frame::{Frame, JournalKind};
use actors::behavior::{Behavior, Context, Handled};
use serde::Serialize;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tokio::sync::oneshot;

/// The handling of frames that the writer does not store in time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OnTimeout {
    /// The request fails, and its caller keeps the records.
    Refuse,
    /// The request succeeds, and the writer has the only copy.
    Queue,
}

pub(crate) struct Append {
    /// The request keeps them too, in case the writer restarts.
    pub frames: Arc<[Frame]>,
    pub kind: JournalKind,
    pub on_timeout: OnTimeout,
    /// Receives the reason if the frames are not durable.
    pub reply: oneshot::Sender<Result<(), String>>,
    /// A clone of [`Archive::queued`], whose reference count tracks the waiting appends.
    pub token: Arc<()>,
}

pub(crate) enum Message {
    Append(Append),
    Flush,
}

#[derive(Clone, Default, Serialize)]
pub(crate) struct WriterStatus {
    records: u64,
    syncs: u64,
}

pub(crate) struct Writer {
    archive: Arc<Archive>,
    waiting: Vec<Append>,
    status: WriterStatus,
}

impl Writer {
    pub fn new(archive: Arc<Archive>) -> Self {
        Self { archive, waiting: Vec::new(), status: WriterStatus::default() }
    }

    /// Writes the waiting appends for one of the two journals, with a single sync. Records whose
    /// analysis is deferred have a journal of their own.
    async fn flush(&mut self, kind: JournalKind) -> Handled {
        let mut appends: Vec<_> = self.waiting.extract_if(.., |own| own.kind == kind).collect();
        appends.retain(|append| append.on_timeout == OnTimeout::Queue || !append.reply.is_closed());
        let frames: Vec<Frame> =
            appends.iter().flat_map(|append| append.frames.iter().cloned()).collect();
        if frames.is_empty() {
            return Ok(());
        }

        self.status.records += frames.iter().map(|frame| u64::from(frame.header.rows)).sum::<u64>();
        self.status.syncs += 1;

        let archive = Arc::clone(&self.archive);
        let write = move || {
            let catalog = &archive.catalog;
            let room = catalog.check_room();
            let written = match room {
                Ok(()) => catalog.append(&frames, kind, archive.deps.clock.wall()),
                // The lack of room has its own warning.
                Err(_) => Ok(()),
            };
            catalog.report("store records", &written);
            archive.is_stalled.store(false, Ordering::Relaxed);

            let result = room.and(written);
            for Append { frames, on_timeout, reply, token, .. } in appends {
                drop(token);
                let is_unheard = reply.send(result.clone()).is_err();
                if is_unheard && result.is_err() && on_timeout == OnTimeout::Queue {
                    catalog.record_loss(&frames);
                    catalog.update_gap_marker();
                }
            }
        };
        Ok(platform::task::spawn_blocking(write).await?)
    }
}

impl Behavior for Writer {
    type Message = Message;
    type Status = WriterStatus;

    fn start(&mut self, _: &mut Context<Message>) {
        // A restart loses the mailbox, and with it the appends whose requests have stopped waiting.
        self.archive.catalog.record_unwritten_as_gap();
    }

    async fn handle(&mut self, message: Message, cx: &mut Context<Message>) -> Handled {
        match message {
            Message::Append(append) => {
                if self.waiting.is_empty() {
                    // The flush queues behind the appends that are already in the mailbox, so it
                    // covers them all.
                    let _stopping = cx.inbox().send(Message::Flush);
                }
                self.waiting.push(append);
                Ok(())
            }
            Message::Flush => {
                self.flush(JournalKind::Analyzed).await?;
                self.flush(JournalKind::Deferred).await?;
                // Only the archive's own reference is left, so no append is waiting.
                if Arc::strong_count(&self.archive.queued) == 1 {
                    self.archive.catalog.clear_unwritten();
                }
                Ok(())
            }
        }
    }

    fn status(&self) -> WriterStatus {
        self.status.clone()
    }
}
