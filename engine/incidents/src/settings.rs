//! The settings that incidents depend on.

use crate::grouping::BackgroundSeverity;
use rules::Chains;
use std::sync::LazyLock;

/// The settings of a cluster. The default ones are those of a local store.
#[derive(Clone, Copy)]
pub struct Settings<'a> {
    /// Attack chains in addition to the built-in ones.
    pub chains: &'a Chains,
    pub background_severity: BackgroundSeverity,
    /// Whether to write [`Change::Reached`](crate::Change::Reached).
    pub records_growth: bool,
}

impl Default for Settings<'_> {
    fn default() -> Self {
        static NO_CHAINS: LazyLock<Chains> = LazyLock::new(Chains::default);
        Self {
            chains: &NO_CHAINS,
            background_severity: BackgroundSeverity::Low,
            records_growth: true,
        }
    }
}

impl Settings<'_> {
    /// Returns a number that changes with any setting.
    pub fn digest(&self) -> u64 {
        // The shift keeps the flag clear of the severity's bits, so that they cannot cancel out.
        self.chains.digest()
            ^ self.background_severity as u64
            ^ (u64::from(self.records_growth) << 8)
    }
}
