//! Digamma and trigamma, computed by recurrence up to a large argument and then the asymptotic
//! series (Abramowitz and Stegun 6.3.18 and 6.4.12). Accurate to 1e-10 for arguments above 1e-3.

/// The series is accurate enough from this argument upward.
const SERIES_THRESHOLD: f64 = 10.0;

/// Returns ψ(x), the derivative of ln Γ, for x > 0.
pub fn digamma(mut x: f64) -> f64 {
    let mut recurrence = 0.0;
    while x < SERIES_THRESHOLD {
        recurrence -= 1.0 / x;
        x += 1.0;
    }

    let s = 1.0 / (x * x);
    let series = s * (1.0 / 12.0 - s * (1.0 / 120.0 - s * (1.0 / 252.0 - s / 240.0)));
    recurrence + x.ln() - 0.5 / x - series
}

/// Returns ψ′(x), the variance of the logarithm of a gamma variable with shape x, for x > 0.
pub fn trigamma(mut x: f64) -> f64 {
    let mut recurrence = 0.0;
    while x < SERIES_THRESHOLD {
        recurrence += 1.0 / (x * x);
        x += 1.0;
    }

    let s = 1.0 / (x * x);
    let series = s * (1.0 / 6.0 - s * (1.0 / 30.0 - s * (1.0 / 42.0 - s / 30.0)));
    recurrence + (1.0 + 0.5 / x + series) / x
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::f64::consts::{EULER_GAMMA, LN_2, PI};

    #[test]
    fn matches_known_values() {
        assert!((digamma(1.0) + EULER_GAMMA).abs() < 1e-10);
        assert!((digamma(0.5) + EULER_GAMMA + 2.0 * LN_2).abs() < 1e-10);
        assert!((trigamma(1.0) - PI * PI / 6.0).abs() < 1e-10);
        assert!((trigamma(0.5) - PI * PI / 2.0).abs() < 1e-10);
        for x in [0.02, 0.7, 3.0, 9.99, 25.0, 1e4] {
            assert!((digamma(x + 1.0) - digamma(x) - 1.0 / x).abs() < 1e-9, "{x}");
            assert!((trigamma(x) - trigamma(x + 1.0) - 1.0 / (x * x)).abs() < 1e-9, "{x}");
        }
    }
}
