//! A node's memory budget, by which it sizes its tables, caches and buffers.

/// The memory that does not depend on the budget: the program, rules, models, batches in flight
/// and one training run.
const FIXED_MIB: u64 = 224;

/// The resident memory that a node may use, in MiB.
///
/// Every table has a built-in limit, and for one tenant and site they fit into the default budget.
/// A smaller budget reduces the limits in proportion. That is predictable, whereas evicting under
/// pressure would let a flood of one kind of entry take the memory of all others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemoryBudget(u64);

impl MemoryBudget {
    /// At this budget, the tables have a twentieth of their full size.
    pub const MIN_MIB: u64 = 320;

    pub const DEFAULT_MIB: u64 = 2_048;

    /// Returns `None` below [`Self::MIN_MIB`].
    pub fn from_mib(mib: u64) -> Option<Self> {
        (mib >= Self::MIN_MIB).then_some(Self(mib))
    }

    /// Returns the part of a built-in `limit` that fits into this budget, which is at least 1.
    pub fn scale(self, limit: usize) -> usize {
        let available = self.0.min(Self::DEFAULT_MIB) - FIXED_MIB;
        (limit as u64 * available).div_ceil(Self::DEFAULT_MIB - FIXED_MIB) as usize
    }

    /// Like [`Self::scale`], but grows with a budget above the default.
    pub fn scale_up(self, limit: usize) -> usize {
        let grown = (limit as u64).saturating_mul(self.0) / Self::DEFAULT_MIB;
        if self.0 > Self::DEFAULT_MIB { grown as usize } else { self.scale(limit) }
    }
}

impl Default for MemoryBudget {
    fn default() -> Self {
        Self(Self::DEFAULT_MIB)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_shrink_with_the_budget_and_never_grow() {
        let scaled = |mib| MemoryBudget::from_mib(mib).map(|it| [it.scale(50_000), it.scale(1)]);
        assert_eq!(scaled(319), None);
        assert_eq!(scaled(320), Some([2_632, 1]));
        assert_eq!(scaled(2_048), Some([50_000, 1]));
        assert_eq!(scaled(u64::MAX), Some([50_000, 1]));
    }
}
