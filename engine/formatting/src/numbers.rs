//! Human-readable number formatting.

/// Formats an integer with thousands separators.
pub fn number(integer: u64) -> String {
    let digits = integer.to_string();
    let mut out = String::with_capacity(digits.len() + digits.len() / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

/// Formats a measurement with about four significant digits.
pub fn value(value: f32) -> String {
    let magnitude = value.abs();
    if !value.is_finite() {
        "not a number".to_owned()
    } else if magnitude >= 1e15 {
        format!("{value:.3e}")
    } else if magnitude >= 1_000.0 {
        let sign = if value < 0.0 { "−" } else { "" };
        format!("{sign}{}", number(magnitude.round() as u64))
    } else if value == 0.0 {
        // The sum of no values is a negative zero.
        "0".to_owned()
    } else if value.fract() == 0.0 {
        format!("{value:.0}")
    } else if magnitude >= 1.0 {
        format!("{value:.2}")
    } else if magnitude >= 0.001 {
        format!("{value:.3}")
    } else {
        format!("{value:.1e}")
    }
}

/// Formats a fraction as a percentage, without rounding small values to zero.
pub fn share(fraction: f64) -> String {
    match fraction * 100.0 {
        percent if percent <= 0.0 => "0%".to_owned(),
        percent if percent < 0.1 => "<0.1%".to_owned(),
        percent if percent < 10.0 => format!("{percent:.1}%"),
        percent => format!("{percent:.0}%"),
    }
}

/// Formats a probability as "1 in N" with two significant digits, or as a percentage if it is high.
pub fn one_in(probability: f64) -> String {
    let trials = 1.0 / probability.max(1e-15);
    if trials < 1.5 {
        return share(probability);
    }

    // The place value of the second significant digit.
    let unit = 10f64.powf((trials.log10().floor() - 1.0).max(0.0));
    format!("1 in {}", number(((trials / unit).round() * unit) as u64))
}

/// Formats a list as `a, b and c`.
pub fn list(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [one] => one.clone(),
        [head @ .., last] => format!("{} and {last}", head.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_formatted() {
        assert_eq!(number(0), "0");
        assert_eq!(number(123), "123");
        assert_eq!(number(1_234_567), "1,234,567");
        assert_eq!(value(-12_345.6), "−12,346");
        assert_eq!(value(0.5), "0.500");
        assert_eq!(value(-0.0), "0");
        assert_eq!(value(f32::NAN), "not a number");
        assert_eq!([0.0, 1e-5, 0.004, 0.216].map(share), ["0%", "<0.1%", "0.4%", "22%"]);
        let chances = [0.9, 0.22, 1.05e-3, 7.01e-7].map(one_in);
        assert_eq!(chances, ["90%", "1 in 5", "1 in 950", "1 in 1,400,000"]);
        assert_eq!(list(&["a".into(), "b".into(), "c".into()]), "a, b and c");
    }
}
