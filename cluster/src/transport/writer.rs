//! The write half of a connection.

use super::frame::{self, Frame};
use super::limits::{MAX_FRAME_BYTES, SILENCE_TIMEOUT};
use std::time::Duration;
use tokio::io::{AsyncWrite, AsyncWriteExt, BufWriter};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until, timeout};

/// The size of the write buffer.
const BUFFER_BYTES: usize = 64 << 10;

/// Writes frames in order, each at least `delay` after it was queued, and flushes whenever the
/// queue is empty. Returns when the queue or the connection closes, or when a write stalls for too
/// long. `delay` emulates the latency between regions, and is normally zero.
pub(super) async fn run(
    stream: impl AsyncWrite + Unpin,
    mut frames: mpsc::Receiver<(Instant, Frame)>,
    delay: Duration,
) {
    let mut stream = BufWriter::with_capacity(BUFFER_BYTES, stream);
    while let Some((queued_at, frame)) = frames.recv().await {
        let due = queued_at + delay;
        if due > Instant::now() {
            // Flush earlier frames before sleeping.
            if stream.flush().await.is_err() {
                return;
            }
            sleep_until(due).await;
        }

        let has_more = !frames.is_empty();
        let written = timeout(SILENCE_TIMEOUT, async {
            frame::write(&mut stream, &frame, MAX_FRAME_BYTES).await?;
            if !has_more {
                stream.flush().await?;
            }
            Ok::<(), super::error::Error>(())
        });
        if !matches!(written.await, Ok(Ok(()))) {
            return;
        }
    }

    let _ = timeout(SILENCE_TIMEOUT, stream.shutdown()).await;
}
