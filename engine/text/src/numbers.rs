//! Human-readable number formatting.

/// Formats an integer with thousands separators.
pub fn number(n: u64) -> String {
    let digits = n.to_string();
    let mut out = String::with_capacity(digits.len() + digits.len() / 3);
    for (i, c) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            out.push(',');
        }
        out.push(c);
    }
    out
}

/// Formats a measurement with about four significant digits.
pub fn value(v: f32) -> String {
    let a = v.abs();
    match v {
        _ if !v.is_finite() => "not a number".to_owned(),
        _ if a >= 1e15 => format!("{v:.3e}"),
        _ if a >= 1_000.0 => {
            format!("{}{}", if v < 0.0 { "−" } else { "" }, number(a.round() as u64))
        }
        _ if v.fract() == 0.0 => format!("{v:.0}"),
        _ if a >= 1.0 => format!("{v:.2}"),
        _ if a >= 0.001 => format!("{v:.3}"),
        _ => format!("{v:.1e}"),
    }
}

/// Formats a fraction as a percentage, without rounding small values to zero.
pub fn share(p: f64) -> String {
    match p * 100.0 {
        p if p <= 0.0 => "0%".to_owned(),
        p if p < 0.1 => "<0.1%".to_owned(),
        p if p < 10.0 => format!("{p:.1}%"),
        p => format!("{p:.0}%"),
    }
}

/// Formats a probability as "1 in N" with two significant digits, or as a percentage if it is high.
pub fn one_in(p: f64) -> String {
    let n = 1.0 / p.max(1e-15);
    if n < 1.5 {
        return share(p);
    }
    let unit = 10f64.powf((n.log10().floor() - 1.0).max(0.0));
    format!("1 in {}", number(((n / unit).round() * unit) as u64))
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
        assert_eq!(value(f32::NAN), "not a number");
        assert_eq!([0.0, 1e-5, 0.004, 0.216].map(share), ["0%", "<0.1%", "0.4%", "22%"]);
        let chances = [0.9, 0.22, 1.05e-3, 7.01e-7].map(one_in);
        assert_eq!(chances, ["90%", "1 in 5", "1 in 950", "1 in 1,400,000"]);
        assert_eq!(list(&["a".into(), "b".into(), "c".into()]), "a, b and c");
    }
}
