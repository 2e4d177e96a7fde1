//! The syntax of durations in options, queries and experiment files.

/// Each unit with its length in microseconds. `ms` and `us` must be tried before `s`.
const UNITS: [(&str, f64); 7] = [
    ("us", 1.0),
    ("ms", 1e3),
    ("s", 1e6),
    ("m", 60e6),
    ("h", 3_600e6),
    ("d", 86_400e6),
    ("w", 604_800e6),
];

/// Parses a non-negative number with a unit, such as `80ms`, `1.5h` or `2w`, into seconds.
pub fn parse_secs(text: &str) -> Option<f64> {
    let (number, unit_micros) =
        UNITS.into_iter().find_map(|(unit, micros)| Some((text.strip_suffix(unit)?, micros)))?;
    let secs = number.parse::<f64>().ok()? * (unit_micros / 1e6);
    (secs.is_finite() && secs >= 0.0).then_some(secs)
}

/// Like [`parse_secs`], but reads a number without a unit in `default_unit`.
pub fn parse_secs_or(text: &str, default_unit: &str) -> Option<f64> {
    if text.parse::<f64>().is_ok() {
        parse_secs(&format!("{text}{default_unit}"))
    } else {
        parse_secs(text)
    }
}

/// Like [`parse_secs`], but refuses fractions of a second. A huge duration saturates.
pub fn parse_whole_secs(text: &str) -> Option<u64> {
    let secs = parse_secs(text)?;
    // A product such as 1.1 * 3,600 is not exact.
    let is_whole = (secs - secs.round()).abs() < 1e-7;
    is_whole.then_some(secs.round() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_unit_is_understood() {
        let texts = ["2000000us", "3000ms", "90s", "1.5m", "1.1h", "1d", "2w"];
        let secs = [2, 3, 90, 90, 3_960, 86_400, 1_209_600];
        assert_eq!(texts.map(parse_whole_secs), secs.map(Some));
        assert_eq!(parse_secs_or("500", "ms"), Some(0.5));
    }

    #[test]
    fn malformed_durations_are_refused() {
        for text in ["", "5", "s", "-1s", "infs", "NaNs", "1 h", "1y", "1é", "500ms"] {
            assert_eq!(parse_whole_secs(text), None, "{text}");
        }
    }
}
