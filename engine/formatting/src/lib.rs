//! Formats numbers, times and untrusted text for people.
//!
//! Reports, the console and the command line share these functions, so that they write the same
//! value in the same way. Escaping for HTML or JSON is left to the writer of each format. Start
//! with [`visible`], which all text from logs must pass before it reaches a terminal.

mod numbers;

pub use numbers::{list, number, one_in, share, value};

use domain::{Severity, Timestamp};
use jiff::Timestamp as Instant;
use std::borrow::Cow;

/// Event times before 1971 come from captures whose clock starts at zero.
const RELATIVE_BEFORE_SECS: i64 = 31_536_000;

/// The code point of the symbol for NUL, which those of the other control characters follow.
const CONTROL_PICTURES: u32 = 0x2400;

/// Formats a time as RFC 3339 UTC with second precision, or as `+123.4 s` on a relative clock.
pub fn time(time: Timestamp) -> String {
    if time.secs() < RELATIVE_BEFORE_SECS {
        return format!("{:+.1} s", time.secs_f64());
    }
    Instant::from_second(time.secs())
        .map_or_else(|_| format!("{:+.1} s", time.secs_f64()), |instant| instant.to_string())
}

/// Formats a time range, omitting the second date if both ends are on the same day.
pub fn span(from: Timestamp, to: Timestamp) -> String {
    let start = time(from);
    let end = time(to);
    if start == end {
        return start;
    }

    match (start.split_once('T'), end.split_once('T')) {
        (Some((day, _)), Some((same, clock))) if day == same => format!("{start} to {clock}"),
        _ => format!("{start} to {end}"),
    }
}

/// Formats a duration using its two largest units.
pub fn duration(secs: f64) -> String {
    if !secs.is_finite() || secs < 0.0 {
        return "unknown".to_owned();
    }
    if secs < 1.0 {
        return format!("{:.0} ms", secs * 1_000.0);
    }
    if secs < 60.0 {
        return format!("{secs:.1} s");
    }

    let secs = secs.round() as u64;
    let days = secs / 86_400;
    let hours = secs / 3_600 % 24;
    let minutes = secs / 60 % 60;
    match (days, hours) {
        (0, 0) => format!("{minutes} min {} s", secs % 60),
        (0, _) => format!("{hours} h {minutes} min"),
        _ => format!("{days} d {hours} h"),
    }
}

/// Formats a count with the singular or plural noun.
pub fn plural(count: u64, one: &str, many: &str) -> String {
    format!("{} {}", number(count), if count == 1 { one } else { many })
}

/// Formats a byte count in binary units.
pub fn bytes(count: u64) -> String {
    let mut value = count as f64;
    for unit in ["B", "KiB", "MiB", "GiB"] {
        if value < 1_024.0 {
            return if unit == "B" { format!("{count} B") } else { format!("{value:.1} {unit}") };
        }
        value /= 1_024.0;
    }
    format!("{value:.1} TiB")
}

/// Formats a ratio as a percentage, without rounding near-extreme values to 0% or 100%.
pub fn percent(part: u64, whole: u64) -> String {
    if whole == 0 {
        return "–".to_owned();
    }

    let percent = part as f64 * 100.0 / whole as f64;
    if percent == 0.0 || percent == 100.0 {
        format!("{percent:.0}%")
    } else if percent < 0.1 {
        "<0.1%".to_owned()
    } else if percent > 99.9 {
        ">99.9%".to_owned()
    } else {
        format!("{percent:.1}%")
    }
}

/// Returns the display name of a rule hit's field. An indicator's description is stored as
/// `list says`, a name that cannot change because it is part of the JSON output.
pub fn field_label(name: &str) -> &str {
    if name == "list says" { "description" } else { name }
}

/// Sanitizes untrusted text for display. Control characters become Unicode control pictures;
/// bidirectional controls and zero-width characters become code point escapes. Other characters are
/// unchanged.
pub fn visible(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\u{0}'..='\u{1f}' => {
                let picture = char::from_u32(CONTROL_PICTURES + c as u32);
                out.push(picture.unwrap_or(char::REPLACEMENT_CHARACTER));
            }
            // The picture of DEL is not at the same distance as the others.
            '\u{7f}' => out.push('\u{2421}'),
            '\u{80}'..='\u{9f}'
            | '\u{200b}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{61c}'
            | '\u{feff}' => out.push_str(&format!("\\u{{{:x}}}", c as u32)),
            _ => out.push(c),
        }
    }
    out
}

/// Sanitizes a raw record like [`visible`], but preserves the tabs that separate its fields.
pub fn visible_record(text: &str) -> String {
    text.split('\t').map(visible).collect::<Vec<_>>().join("\t")
}

/// Sanitizes a CSV cell for both terminals and spreadsheets. Tabs and line feeds remain, and an
/// apostrophe keeps the text from running as a formula. Quoting is left to the caller.
///
/// In much of Europe, spreadsheets split at semicolons instead of commas. They then miss the quotes
/// around a cell, so each semicolon or line feed in it starts another cell.
pub fn spreadsheet_cell(text: &str) -> String {
    let mut cell = String::with_capacity(text.len());
    for part in text.split_inclusive([';', '\n']) {
        // A spreadsheet removes the quotes at the start of a cell.
        if part.trim_start_matches('"').starts_with(['=', '+', '-', '@', '\t', '\r']) {
            cell.push('\'');
        }
        cell.push_str(part);
    }
    cell.split('\n').map(visible_record).collect::<Vec<_>>().join("\n")
}

/// Escapes the characters that a terminal would execute, or that reorder a line. Tabs and line ends
/// remain. The escapes are those of JSON, so a JSON document keeps its meaning.
pub fn escape_controls(text: &str) -> Cow<'_, str> {
    let is_unsafe = |&(at, c): &(usize, char)| match c {
        '\t' | '\n' => false,
        // On its own, a carriage return lets later text overwrite the line.
        '\r' => !text[at..].starts_with("\r\n"),
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        _ => c.is_control(),
    };

    let mut escaped = String::new();
    let mut copied = 0;
    for (at, c) in text.char_indices().filter(is_unsafe) {
        escaped += &format!("{}\\u{:04x}", &text[copied..at], u32::from(c));
        copied = at + c.len_utf8();
    }
    if copied == 0 { text.into() } else { (escaped + &text[copied..]).into() }
}

/// Truncates `text` to at most `max` characters, ending with an ellipsis if it was shortened.
pub fn truncate(text: &str, max: usize) -> String {
    if text.chars().count() <= max {
        return text.to_owned();
    }
    let mut out: String = text.chars().take(max.saturating_sub(1)).collect();
    out.push('…');
    out
}

/// Encodes bytes as lowercase hexadecimal.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns the lowercase severity name, for use as a CSS class or key.
pub const fn severity_key(severity: Severity) -> &'static str {
    match severity {
        Severity::Informational => "informational",
        Severity::Low => "low",
        Severity::Medium => "medium",
        Severity::High => "high",
        Severity::Critical => "critical",
    }
}

/// Lists the first few of `parties` by name, in printable form.
pub fn party_names(parties: &[domain::Party]) -> String {
    const MAX_NAMES: usize = 4;

    let mut names: Vec<String> =
        parties.iter().take(MAX_NAMES).map(|party| visible(&party.name)).collect();
    if parties.len() > MAX_NAMES {
        names.push("others".into());
    }
    list(&names)
}

/// Quotes a CSV cell if it needs that. Unlike in the `csv` crate, a semicolon counts too, because
/// spreadsheets in many countries split cells there.
pub fn csv_cell(text: &str) -> String {
    if text.contains([',', ';', '"', '\n', '\r']) {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csv_formulas_are_escaped() {
        assert_eq!(spreadsheet_cell("=cmd|' /C calc'!A0"), "'=cmd|' /C calc'!A0");
        assert_eq!(spreadsheet_cell("10.0.0.1"), "10.0.0.1");
        assert_eq!(spreadsheet_cell("x;=5+5;\"@a\n+b"), "x;'=5+5;'\"@a\n'+b");
        assert_eq!(spreadsheet_cell("cd /; ls -l;id"), "cd /; ls -l;id");
    }

    #[test]
    fn times_are_rfc_3339_or_relative() {
        assert_eq!(time(Timestamp::from_micros(1_664_462_456_755_299)), "2022-09-29T14:40:56Z");
        assert_eq!(time(Timestamp::from_micros(123_400_000)), "+123.4 s");
        assert_eq!(time(Timestamp::from_micros(i64::MAX)), "+9223372036854.8 s");
        let t = |s: i64| Timestamp::from_micros(s * 1_000_000);
        assert_eq!(span(t(1_664_462_456), t(1_664_462_500)), "2022-09-29T14:40:56Z to 14:41:40Z");
        assert_eq!(span(t(10), t(70)), "+10.0 s to +70.0 s");
    }

    #[test]
    fn formats_durations_bytes_and_percentages() {
        assert_eq!(duration(0.25), "250 ms");
        assert_eq!(duration(3_725.0), "1 h 2 min");
        assert_eq!(duration(90_000.0), "1 d 1 h");
        assert_eq!(duration(f64::NAN), "unknown");
        assert_eq!(bytes(1_023), "1023 B");
        assert_eq!(bytes(1 << 20), "1.0 MiB");
        assert_eq!(percent(1, 100_000), "<0.1%");
        assert_eq!(percent(1, 3), "33.3%");
        assert_eq!(percent(0, 0), "–");
    }

    #[test]
    fn control_and_invisible_characters_are_escaped() {
        assert_eq!(visible("a\0b\x1b[31m\n"), "a␀b␛[31m␊");
        assert_eq!(visible("x\u{202e}gpj\u{feff}"), "x\\u{202e}gpj\\u{feff}");
        assert_eq!(visible_record("a\tb\r"), "a\tb␍");
        assert_eq!(visible("Zürich 東京"), "Zürich 東京");
        assert_eq!(truncate("abcdef", 4), "abc…");
    }
}
