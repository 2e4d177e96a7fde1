//! Variance-stabilizing transforms: logarithms for multiplicative quantities such as traffic and
//! load, and square roots for counts (Bartlett, "The use of transformations", Biometrics 1947).

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An invertible monotone transform.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
pub enum Scale {
    /// Natural logarithm, for positive values.
    Log,
    /// Square root, for non-negative values.
    Root,
    Identity,
}

/// Larger exponents overflow when the result is later squared.
const MAX_EXPONENT: f64 = 300.0;

impl Scale {
    /// Selects the logarithm if all values are positive, the square root if none is negative, and
    /// the identity otherwise.
    pub fn for_values(values: &[f64]) -> Self {
        let min = values.iter().copied().fold(f64::INFINITY, f64::min);
        if min > 0.0 {
            Self::Log
        } else if min >= 0.0 {
            Self::Root
        } else {
            Self::Identity
        }
    }

    pub(crate) fn can_represent(self, values: &[f64]) -> bool {
        match self {
            Self::Log => values.iter().all(|value| *value > 0.0),
            Self::Root => values.iter().all(|value| *value >= 0.0),
            Self::Identity => true,
        }
    }

    /// Transforms `value`, clamping it to the domain.
    pub fn apply(self, value: f64) -> f64 {
        match self {
            Self::Log => value.max(f64::MIN_POSITIVE).ln(),
            Self::Root => value.max(0.0).sqrt(),
            Self::Identity => value,
        }
    }

    pub fn invert(self, z: f64) -> f64 {
        match self {
            Self::Log => z.min(MAX_EXPONENT).exp(),
            Self::Root => z.max(0.0) * z.max(0.0),
            Self::Identity => z,
        }
    }
}

#[cfg(test)]
mod tests;
