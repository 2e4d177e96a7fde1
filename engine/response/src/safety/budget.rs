//! Hourly rate limit on effects, which stops a flood of alerts from blocking a whole site.

use super::{Policy, Refusal};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use threat::{Text, Timestamp};

/// Length of the sliding window, in seconds.
const HOUR: f64 = 3_600.0;

/// The effects of the last hour. It is persisted with the runs, so a restart does not reset it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Budget {
    /// In charge order. The policy's hourly limit bounds the length.
    effects: VecDeque<Taken>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Taken {
    at: Timestamp,
    playbook: Text,
    /// The key of the action request.
    key: Text,
}

impl Budget {
    /// Charges an effect before it is applied. A retry with the same key counts once.
    ///
    /// # Errors
    /// Returns [`PolicyViolation::Spent`], without charging, if a limit has been reached.
    pub fn take(
        &mut self,
        policy: &Policy,
        playbook: &str,
        key: &str,
        now: Timestamp,
    ) -> Result<(), Refusal> {
        // Retain entries with future timestamps, so that setting the clock back does not free
        // budget.
        self.effects.retain(|taken| now.since(taken.at) < HOUR);
        if self.effects.iter().any(|taken| taken.key == key) {
            return Ok(());
        }
        let own = self.effects.iter().filter(|taken| taken.playbook == playbook).count();
        for (effects, limit, field) in [
            (self.effects.len(), policy.effects_per_hour, "effects_per_hour"),
            (own, policy.effects_per_playbook, "effects_per_playbook"),
        ] {
            if effects >= limit as usize {
                return Err(Refusal::Spent { effects: effects as u32, field: field.to_owned() });
            }
        }
        self.effects.push_back(Taken { at: now, playbook: playbook.into(), key: key.into() });
        Ok(())
    }
}
