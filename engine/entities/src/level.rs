//! A logarithmic scale that stores a count in one byte: level = ⌈16 · ln(1 + value)⌉.
//!
//! It is a table of products, so levels are identical on every platform.

/// Consecutive levels differ by about 6%, and the highest stands for eight million.
pub(crate) type Level = u8;

/// Levels per factor of e.
pub(crate) const SCALE: f32 = 16.0;

/// The greatest value of each level.
const BOUNDS: [f32; 256] = {
    // This is e^(1/16), the factor from one level to the next.
    const RATIO: f64 = 1.064_494_458_917_859_3;

    let mut bounds = [0.0; 256];
    let mut power = 1.0;
    let mut level = 0;
    while level < bounds.len() {
        bounds[level] = (power - 1.0) as f32;
        power *= RATIO;
        level += 1;
    }
    bounds
};

/// Returns the lowest level whose bound is at least `value`, or else the highest level.
pub(crate) fn level(value: f32) -> Level {
    BOUNDS.partition_point(|bound| *bound < value).min(Level::MAX.into()) as Level
}

pub(crate) const fn bound(level: Level) -> f32 {
    BOUNDS[level as usize]
}

/// Returns the natural logarithm of the factor by which `level` exceeds `baseline`, or 0.
pub(crate) fn excess(level: Level, baseline: Level) -> f32 {
    f32::from(level.saturating_sub(baseline)) / SCALE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn levels_follow_the_logarithm_and_round_up() {
        for value in [0.0f32, 0.3, 1.0, 3.0, 36.0, 1e6] {
            assert_eq!(f32::from(level(value)), (SCALE * value.ln_1p()).ceil(), "{value}");
            assert!(bound(level(value)) >= value);
        }
        assert_eq!(level(f32::INFINITY), Level::MAX);
    }
}
