//! The write half of a connection.

use super::frame::{self, Frame};
use super::limits::{FRAME_BYTES, SILENCE};
use std::time::Duration;
use tokio::io::{AsyncWrite, AsyncWriteExt, BufWriter};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until, timeout};

/// The size of the write buffer.
const GATHERED: usize = 64 << 10;

/// Writes frames in order, each at least `delay` after it was queued, and flushes whenever the
/// queue is empty. Returns when the queue or the connection closes, or when a write stalls for too
/// long.
pub(super) async fn run(
    writing: impl AsyncWrite + Unpin,
    mut frames: mpsc::Receiver<(Instant, Frame)>,
    delay: Duration,
) {
    let mut writing = BufWriter::with_capacity(GATHERED, writing);
    while let Some((handed, frame)) = frames.recv().await {
        let due = handed + delay;
        if due > Instant::now() {
            // Flush earlier frames before sleeping.
            if writing.flush().await.is_err() {
                return;
            }
            sleep_until(due).await;
        }
        let more = !frames.is_empty();
        let written = timeout(SILENCE, async {
            frame::write(&mut writing, &frame, FRAME_BYTES).await?;
            if !more {
                writing.flush().await?;
            }
            Ok::<(), super::error::Error>(())
        });
        if !matches!(written.await, Ok(Ok(()))) {
            return;
        }
    }
    let _ = timeout(SILENCE, writing.shutdown()).await;
}
