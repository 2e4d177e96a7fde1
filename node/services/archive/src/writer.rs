//! The actor that appends to the journals. Requests that arrive during a sync share the next one.
//!
//! While this actor is *stalled*, requests are acknowledged without waiting for it. The catalog
//! tracks their records as *unwritten*. Records that are never written become a *gap*, which
//! searches report. The *gap marker* keeps it in a file's name, which works even on a full disk.

use crate::Archive;
use crate::frame::{Frame, JournalKind};
use actors::behavior::{Behavior, Context, Handled};
use serde::Serialize;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tokio::sync::oneshot;

pub(crate) struct Append {
    /// The request keeps them too, in case the writer restarts.
    pub frames: Arc<[Frame]>,
    pub kind: JournalKind,
    /// Receives whether the frames are durable.
    pub reply: oneshot::Sender<bool>,
    /// A clone of [`Archive::queued`], whose reference count tracks the waiting appends.
    pub _token: Arc<()>,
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
        let mut frames = Vec::new();
        let mut replies = Vec::new();
        for append in self.waiting.extract_if(.., |append| append.kind == kind) {
            // A request that gave up on deferring its records has had them analyzed.
            if kind == JournalKind::Deferred && append.reply.is_closed() {
                continue;
            }
            frames.extend_from_slice(&append.frames);
            replies.push(append.reply);
        }
        if frames.is_empty() {
            return Ok(());
        }

        self.status.records += frames.iter().map(|frame| u64::from(frame.header.rows)).sum::<u64>();
        self.status.syncs += 1;

        let archive = Arc::clone(&self.archive);
        let write = move || {
            let result = archive.catalog.append(&frames, kind, archive.deps.clock.wall());
            archive.catalog.report("store records", &result);
            archive.is_stalled.store(false, Ordering::Relaxed);
            // Records that cannot be deferred are offered again when they are analyzed.
            if result.is_err() && kind == JournalKind::Analyzed {
                archive.catalog.record_loss(&frames);
                archive.catalog.update_gap_marker();
            }
            for reply in replies {
                let _gave_up = reply.send(result.is_ok());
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
