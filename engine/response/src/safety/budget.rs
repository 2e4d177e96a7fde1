//! Hourly rate limit on effects, which stops a flood of alerts from blocking a whole site.

use super::{PolicyViolation, SafetyPolicy};
use domain::{Text, Timestamp};
use std::collections::VecDeque;

const WINDOW_SECS: f64 = 3_600.0;

/// The effects of the last hour. It is rebuilt from the stored runs, so it survives a restart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EffectBudget {
    /// In charge order. The policy's hourly limit bounds the length.
    effects: VecDeque<Charge>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Charge {
    at: Timestamp,
    playbook: Text,
    key: Text,
}

impl EffectBudget {
    /// Charges an effect before it is applied. A retry with the same key counts once.
    ///
    /// # Errors
    /// Returns [`PolicyViolation::Spent`], without charging, if a limit has been reached.
    pub fn try_charge(
        &mut self,
        policy: &SafetyPolicy,
        playbook: &str,
        key: &str,
        now: Timestamp,
    ) -> Result<(), PolicyViolation> {
        // Retain future entries, so that setting the clock back does not free budget.
        self.effects.retain(|charge| now.since(charge.at) < WINDOW_SECS);
        if self.effects.iter().any(|charge| charge.key == key) {
            return Ok(());
        }

        let own = self.effects.iter().filter(|charge| charge.playbook == playbook).count();
        for (effects, limit, field) in [
            (self.effects.len(), policy.effects_per_hour, "effects_per_hour"),
            (own, policy.effects_per_playbook, "effects_per_playbook"),
        ] {
            if effects >= limit as usize {
                return Err(PolicyViolation::Spent {
                    effects: effects as u32,
                    field: field.into(),
                });
            }
        }

        self.effects.push_back(Charge { at: now, playbook: playbook.into(), key: key.into() });
        Ok(())
    }
}
