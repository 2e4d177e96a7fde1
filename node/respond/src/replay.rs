//! Simulates a playbook on past findings, reporting the matches and their planned actions under the
//! current policy.

use super::Responses;
use super::message::{Begin, Met, Plan, Replay, Replayed};
use super::starting::{NOT_SET_UP, named};
use cluster::replication::Record;
use response::choice::Candidate;
use std::collections::BTreeMap;
use std::sync::Arc;
use text::time;
use threat::Classification;

/// Default replay period in days.
const DAYS: u32 = 30;

/// Maximum number of findings reported with a plan, so that the result fits into one response. All
/// findings are counted.
const TOLD: usize = 200;

impl Responses {
    pub(super) async fn replay(&self, replay: Replay) -> Result<Replayed, String> {
        let (config, others) = (self.config().ok_or(NOT_SET_UP)?, self.playbooks().await);
        let playbook = match &replay.document {
            Some(text) => {
                let read = response::check::import(text).playbook;
                Arc::new(read.ok_or("it is no playbook: `watchfire playbook check` says why")?)
            }
            None => Arc::clone(&named(&others, &replay.playbook)?.playbook),
        };
        let now = self.needs.clock.wall();
        let seconds = f64::from(replay.days.unwrap_or(DAYS)) * 86_400.0;
        let candidate = Candidate::new(&playbook, now);
        let automatic = |record: &Record| {
            let mut own =
                config.automatic.iter().filter(|one| one.arm(record.entity.id()) == playbook.name);
            own.find(|one| one.wants(record.class, record.gravity()))
        };
        let is_false =
            |record: &Record| record.classification() == Some(Classification::FalsePositive);
        let (mut all, mut latest) = (Replayed::default(), BTreeMap::new());
        let look = |record: &Record| {
            if now.since(record.last_seen) > seconds {
                return;
            }
            all.findings += 1;
            if candidate.is_for(record.class) || automatic(record).is_some() {
                all.met += 1;
                all.false_positives += u64::from(is_false(record));
                latest.insert((record.last_seen, record.id), record.clone());
                if latest.len() > TOLD {
                    latest.pop_first();
                }
            }
        };
        self.needs.threats.each(look).await;
        let mut begin = Begin { values: replay.values, ..Begin::default() };
        for record in latest.values().rev() {
            begin.approval = automatic(record).is_some_and(|one| one.approval);
            all.latest.push(Met {
                finding: record.id.to_string(),
                time: time(record.last_seen),
                entity: record.entity.to_string(),
                class: record.class.name().into(),
                false_positive: is_false(record),
                automatic: automatic(record).is_some(),
                plan: match self.start(&playbook, &others, Some(record), &begin) {
                    Ok(run) => self.rehearse(run),
                    Err(why) => Plan { steps: Vec::new(), problems: vec![why] },
                },
            });
            tokio::task::yield_now().await;
        }
        Ok(all)
    }
}
