//! Clients that send corrupted logs, with lines that are binary, truncated, oversized or in another
//! format. A node must quarantine those and score the rest.

use crate::ingest::{self, options};
use crate::journal::What;
use crate::plan::{Micros, Plan, SECOND};
use cluster::fabric::Fabric;
use datapath::client::{Error, Sending, Sent};
use datapath::message::Durability;
use std::time::Duration;
use threat::entropy::mix64;
use tokio::time::timeout;
use traffic::vandal::{Damage, Damaged, damage};

/// Interval between logs.
pub const EVERY: Micros = SECOND;

/// Records per log, and the corrupted fraction: about one record of each kind.
const RECORDS: u64 = 200;
const SHARE: f64 = 0.025;

/// Random stream ID.
const DAMAGE: u64 = 121;

const GIVES_UP: Duration = Duration::from_secs(15);

/// The kinds of corruption. A truncated record may still parse.
const KINDS: [Damage; 5] =
    [Damage::Garbage, Damage::Truncated, Damage::OtherFormat, Damage::Giant, Damage::Blank];

/// Generates a corrupted log from `seed`.
fn log(seed: u64) -> Damaged {
    damage(seed, ingest::usual(RECORDS).as_bytes(), SHARE, &KINDS)
}

/// Sends a corrupted log derived from the fault index and the time, trying the nodes in turn.
/// Returns the event to record, or `None` if the log was not fully acknowledged.
pub async fn send(
    fabric: &Fabric,
    mut nodes: Vec<String>,
    plan: &Plan,
    (fault, now): (usize, Micros),
) -> Option<What> {
    let seed = plan.draw(DAMAGE, fault as u64, now);
    let log = log(seed);
    let first = mix64(seed) as usize % nodes.len().max(1);
    nodes.rotate_left(first);
    let sending = Sending {
        fabric,
        nodes,
        source: format!("damaged-{seed:x}"),
        durability: Durability::Region,
        options: options(),
        patience: Duration::MAX,
    };
    let (mut sent, mut rest) = (Sent::default(), Some(&log.bytes));
    let read = |held: &mut Vec<u8>| {
        let all = rest.take().map_or(&[][..], Vec::as_slice);
        held.extend(all);
        Ok(all.len())
    };
    match timeout(GIVES_UP, sending.send(&mut sent, read, |_, _| {})).await {
        Ok(Ok(())) => Some(What::Damaged {
            records: log.records,
            whole: log.intact(),
            judged: sent.judged_by.values().sum(),
            aside: sent.counts.quarantined,
        }),
        Ok(Err(Error::Refused(reason))) => {
            let what = format!("a damaged log is refused: {reason}");
            Some(What::Broken { invariant: "M3", what })
        }
        Ok(Err(_)) | Err(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::SourceId;

    /// The parser alone satisfies M3, for any seed.
    #[test]
    fn what_is_whole_is_read_and_the_rest_set_aside() {
        for seed in 0..64 {
            let log = log(seed);
            let mut decoder = intake::Decoder::new(SourceId(0), options());
            decoder.push(&log.bytes);
            decoder.finish();
            let mut read = threat::IntakeCounts::default();
            while let Some(batch) = decoder.next_batch(true) {
                read = batch.counts;
            }
            assert!(read.events >= log.intact(), "seed {seed}: {:?}", log.counts);
            assert_eq!(read.events + read.quarantined, log.records, "seed {seed}");
        }
    }
}
