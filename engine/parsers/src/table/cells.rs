//! Splits table lines into cells and handles quotes, number formats and absent values.

use std::borrow::Cow;

/// The supported separators, most common first.
pub(crate) const SEPARATORS: [u8; 4] = *b",;\t|";

/// An iterator over the cells of a line, trimmed and unquoted. An unclosed quote consumes the rest
/// of the line; see [`has_open_quote`].
#[derive(Clone, Debug)]
pub(crate) struct Cells<'a> {
    rest: Option<&'a str>,
    separator: char,
    /// Whether the line has a quote anywhere. Most lines have none, and skip the unquoting.
    quoted: bool,
}

impl<'a> Cells<'a> {
    pub(crate) fn new(line: &'a str, separator: u8) -> Self {
        let quoted = memchr::memchr(b'"', line.as_bytes()).is_some();
        Self { rest: Some(line), separator: char::from(separator), quoted }
    }
}

impl<'a> Iterator for Cells<'a> {
    type Item = Cow<'a, str>;

    #[inline]
    fn next(&mut self) -> Option<Cow<'a, str>> {
        let rest = self.rest?;
        if self.quoted
            && let Some(inner) = rest.trim_start_matches(' ').strip_prefix('"')
        {
            let (cell, rest) = unquote(inner);
            self.rest = rest.find(self.separator).map(|end| &rest[end + 1..]);
            return Some(cell);
        }

        let end = rest.bytes().position(|b| b == self.separator as u8);
        self.rest = end.map(|end| &rest[end + 1..]);
        let cell = &rest[..end.unwrap_or(rest.len())];
        Some(Cow::Borrowed(cell.trim_matches(' ')))
    }
}

/// Returns whether a quoted cell is not closed on its line.
pub(crate) fn has_open_quote(line: &str) -> bool {
    memchr::memchr_iter(b'"', line.as_bytes()).count() % 2 == 1
}

/// Returns a quoted cell's content, with doubled quotes unescaped, and the remaining text.
fn unquote(text: &str) -> (Cow<'_, str>, &str) {
    let mut from = 0;
    while let Some(end) = text[from..].find('"').map(|at| from + at) {
        if !text[end + 1..].starts_with('"') {
            let cell = &text[..end];
            let has_escapes = from > 0;
            let cell = if has_escapes { cell.replace("\"\"", "\"").into() } else { cell.into() };
            return (cell, &text[end + 1..]);
        }
        from = end + 2;
    }
    (text.into(), "")
}

/// Returns whether a cell is one of the placeholders that spreadsheets, databases and programs use
/// for a missing or non-finite value.
#[inline]
pub fn is_absent(cell: &str) -> bool {
    /// Case is ignored, so the last word matches the `\N` that databases write for null.
    const WORDS: [&str; 14] = [
        "(empty)",
        "n/a",
        "#n/a",
        "na",
        "nan",
        "null",
        "none",
        "nil",
        "inf",
        "-inf",
        "+inf",
        "infinity",
        "-infinity",
        "\\n",
    ];

    match cell.as_bytes() {
        [] | b"-" | b"?" | b"--" => true,
        // Few real cells are this short and start with one of these bytes.
        [b'(' | b'n' | b'N' | b'#' | b'i' | b'I' | b'-' | b'+' | b'\\', ..] if cell.len() < 10 => {
            WORDS.iter().any(|word| word.eq_ignore_ascii_case(cell))
        }
        _ => false,
    }
}

/// Converts a decimal comma to a point, unless the comma is the cell separator.
pub(crate) fn normalize_decimal(cell: &str, separator: u8) -> Cow<'_, str> {
    let is_numeric = |part: &str| {
        part.bytes().all(|b| b.is_ascii_digit() || matches!(b, b'-' | b'+' | b'e' | b'E'))
    };
    match cell.split_once(',') {
        Some((integer, fraction)) if separator != b',' && is_numeric(fraction) => {
            // In `1.234,5`, the points separate thousands.
            let integer = integer.replace('.', "");
            if is_numeric(&integer) { format!("{integer}.{fraction}").into() } else { cell.into() }
        }
        _ => cell.into(),
    }
}

/// Removes the thousands separators from an integer, or returns `None` if it has none. A point or
/// comma counts only if it is not the table's decimal mark.
///
/// The decimal mark is taken to be a point in comma-separated tables, and a comma in all others.
pub(crate) fn strip_grouping(cell: &str, separator: u8) -> Option<String> {
    let mark = match cell.chars().find(|c| !c.is_ascii_digit())? {
        '.' if separator == b',' => return None,
        ',' if separator != b',' => return None,
        mark @ ('.' | ',' | ' ' | '\u{a0}' | '\u{202f}' | '\'' | '’') => mark,
        _ => return None,
    };

    let mut groups = cell.split(mark);
    let first = groups.next().filter(|group| (1..=3).contains(&group.len()))?;
    let is_numeric = |group: &str| group.bytes().all(|b| b.is_ascii_digit());
    let is_grouped = is_numeric(first) && groups.all(|group| group.len() == 3 && is_numeric(group));
    is_grouped.then(|| cell.replace(mark, ""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(line: &str) -> Vec<String> {
        Cells::new(line, b',').map(Cow::into_owned).collect()
    }

    #[test]
    fn cells_are_trimmed_and_unquoted() {
        assert_eq!(split("a, b ,,\"c, d\""), ["a", "b", "", "c, d"]);
        assert_eq!(split("a, \"say \"\"no\"\"\" ,b,"), ["a", "say \"no\"", "b", ""]);
        assert_eq!(split("\"\",\"\"\"\",5\" x 6\""), ["", "\"", "5\" x 6\""]);
        assert_eq!(split("\"a\"b,c"), ["a", "c"]);
        assert_eq!(split("\"open,b"), ["open,b"]);
        assert!(has_open_quote("\"open,b") && !has_open_quote("\"a\",b"));
        assert_eq!(split(""), [""]);
    }

    #[test]
    fn absent_values_and_number_formats_are_recognized() {
        for cell in ["", "-", "NaN", "Infinity", "-inf", "n/a", "NA", "null", "None", "#N/A"] {
            assert!(is_absent(cell), "{cell}");
        }
        for cell in ["0", "-1", "nano", "info", "nginx", "none of these", "i"] {
            assert!(!is_absent(cell), "{cell}");
        }
        let read =
            ["0,594", "1.234,5", "-3", "1,5E+3", "a,b", "1.5"].map(|c| normalize_decimal(c, b';'));
        assert_eq!(read, ["0.594", "1234.5", "-3", "1.5E+3", "a,b", "1.5"]);
        assert_eq!(normalize_decimal("0,594", b','), "0,594");
        for (cell, separator) in
            [("50,001", b','), ("50.001", b';'), ("50 001", b';'), ("50\u{202f}001", b'\t')]
        {
            assert_eq!(strip_grouping(cell, separator).as_deref(), Some("50001"), "{cell}");
        }
        for (cell, separator) in
            [("50.001", b','), ("50,001", b';'), ("1,23", b','), ("1234,567", b','), ("443", b',')]
        {
            assert_eq!(strip_grouping(cell, separator), None, "{cell}");
        }
    }
}
