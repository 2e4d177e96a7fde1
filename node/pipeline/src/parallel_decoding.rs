//! Parses the records of one request on several threads, so that a single sender is not limited to
//! one core.

use parsers::Decoder;
use platform::task::spawn_blocking;
use tokio::runtime::Handle;

/// Decoding is about a quarter of the work. With fewer threads than this, one of them keeps up, and
/// parsing on more would only cost CPU time.
pub(crate) const MIN_THREADS: usize = 3;

/// The least input that is worth passing to another thread.
const MIN_PIECE_BYTES: usize = 32 << 10;

/// Beyond this many threads, the decoder's own share of the work is the bottleneck.
const MAX_PIECES: usize = 8;

/// Like [`Decoder::push`], but first parses the bytes in parallel if there are cores to spare.
pub async fn push(decoder: &mut Decoder, bytes: &[u8]) {
    let threads = Handle::current().metrics().num_workers();
    let pieces = threads.min(bytes.len() / MIN_PIECE_BYTES).min(MAX_PIECES);
    if threads < MIN_THREADS || pieces < 2 {
        return decoder.push(bytes);
    }

    let spawn = |piece: &[u8]| {
        let predecoder = decoder.predecoder();
        let piece = piece.to_vec();
        spawn_blocking(move || predecoder.decode(piece))
    };
    let pieces = bytes.chunks(bytes.len().div_ceil(pieces));
    let tasks: Vec<_> = pieces.clone().map(spawn).collect();

    for (task, piece) in tasks.into_iter().zip(pieces) {
        // If a parser panicked, pass on the raw bytes. The decoder then parses them itself, so the
        // panic recurs in the caller's task, as it would without parallel parsing.
        decoder.push_decoded(task.await.unwrap_or_else(|_| piece.to_vec().into()));
    }
}

/// Logs how many of a request's records were parsed in parallel, if any.
pub fn log(source: &str, decoder: &Decoder) {
    if decoder.predecoded() > 0 {
        tracing::debug!(source, records = decoder.predecoded(), "parsed in parallel");
    }
}
