//! Clients whose logs are damaged: lines that are no text, that break off, that are of another
//! format or longer than a record may be. A node has to set those aside and judge the rest.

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

/// Time between two logs.
pub const EVERY: Micros = SECOND;

/// Records of a log, and the share of them that is damaged: about one of each kind.
const RECORDS: u64 = 200;
const SHARE: f64 = 0.025;

/// Purpose of drawn numbers.
const DAMAGE: u64 = 121;

/// How long a log is sent for before it is given up.
const GIVES_UP: Duration = Duration::from_secs(15);

/// What happens to records. Those that are cut off may still say something.
const KINDS: [Damage; 5] =
    [Damage::Garbage, Damage::Truncated, Damage::OtherFormat, Damage::Giant, Damage::Blank];

/// A damaged log, the same for the same seed.
fn log(seed: u64) -> Damaged {
    damage(seed, ingest::usual(RECORDS).as_bytes(), SHARE, &KINDS)
}

/// Sends a damaged log to one of the nodes after the other, another one for each fault and time.
/// Says what became of it; nothing where it was not all acknowledged.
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

    /// What the invariant asks of nodes holds for the reader alone, for any seed.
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
