//! Tells the backslashes of a Windows path from those that escape.
//!
//! A value with escapes has every other backslash doubled. So a value with a single one, such as
//! `C:\Windows\*`, is a path as Windows shows it: `\*` is a separator and a wildcard, and
//! `\\server` begins with two backslashes.

use crate::query::fields::{is_account_field, is_file_field};
use crate::query::parser::{Result, invalid};

/// Consecutive backslashes in a value.
struct Run<'a> {
    before: &'a str,
    length: usize,
    next: Option<char>,
}

impl Run<'_> {
    /// Returns whether the last backslash escapes nothing.
    fn is_separator(&self) -> bool {
        self.length % 2 == 1 && !matches!(self.next, Some('*' | '?' | '"'))
    }

    fn is_before_wildcard(&self) -> bool {
        self.length == 1 && matches!(self.next, Some('*' | '?'))
    }

    /// Returns whether it begins a UNC path, which may be an argument in a command line.
    fn is_before_server(&self) -> bool {
        let is_delimiter = |c: char| c.is_whitespace() || "\"'=,;(".contains(c);
        self.length == 2
            && self.before.chars().next_back().is_none_or(is_delimiter)
            && self.next.is_some_and(|next| !next.is_whitespace())
    }

    /// Returns the number of backslashes that has the same meaning in a value with escapes.
    fn escaped_length(&self) -> usize {
        if self.is_before_server() {
            4
        } else {
            self.length + usize::from(self.is_separator() || self.is_before_wildcard())
        }
    }
}

fn runs(value: &str) -> impl Iterator<Item = Run<'_>> {
    let starts = value.match_indices('\\').map(|(at, _)| value.split_at(at));
    starts.filter(|(before, _)| !before.ends_with('\\')).map(|(before, rest)| {
        let after = rest.trim_start_matches('\\');
        Run { before, length: rest.len() - after.len(), next: after.chars().next() }
    })
}

/// Returns the text before the `\*` or `\?` of a value that has no separator to settle its
/// meaning: a drive, a server or one name, as in `C:\*`, `\\files\*` and `CORP\*`.
fn doubtful_root(value: &str) -> Option<&str> {
    if runs(value).any(|run| run.is_separator()) {
        return None;
    }

    let root = runs(value).find(Run::is_before_wildcard)?.before;
    let name = root.strip_prefix(r"\\").unwrap_or(root);
    let is_name = !name.is_empty()
        && !name.ends_with(' ')
        && name.chars().all(|c| c.is_alphanumeric() || " ._-%".contains(c));
    (is_name || is_drive(root)).then_some(root)
}

pub(super) fn has_doubtful_escape(value: &str) -> bool {
    doubtful_root(value).is_some()
}

fn is_drive(text: &str) -> bool {
    matches!(text.as_bytes(), [letter, b':'] if letter.is_ascii_alphabetic())
}

/// Returns whether a value of `field` is a path as Windows shows it.
fn is_path(value: &str, field: &str) -> Result<bool> {
    let Some(root) = doubtful_root(value) else {
        let is_any_directory = is_file_field(field) && value.starts_with(r"*\*");
        return Ok(is_any_directory || runs(value).any(|run| run.is_separator()));
    };

    // Windows writes domains and registry hives in capitals.
    let is_capitals = root.contains(char::is_uppercase) && !root.contains(char::is_lowercase);
    if is_drive(root) || root.starts_with('\\') || is_capitals {
        return Ok(true);
    }
    if is_account_field(field) {
        let rest = &value[root.len()..];
        return invalid(format!(
            "write \"{root}\\{rest}\" for the accounts of a domain, or (\"{value}\") for a literal \
             `*` or `?`"
        ));
    }
    Ok(false)
}

/// Returns a value of `field`, with escapes if the parser would misread it otherwise. Text without
/// a field has an empty one.
pub(super) fn rewrite(value: &str, field: &str) -> Result<String> {
    if value.get(1..3) == Some(r"\:") && value.starts_with(|c: char| c.is_ascii_alphabetic()) {
        return invalid(format!("{value}: write the drive as `{}:`, with no escape", &value[..1]));
    }
    if is_file_field(field) && runs(value).any(|run| run.next.is_none() && run.is_separator()) {
        return invalid(format!(
            "{field} holds the path of a file; add `*` to {value} for the files in this directory"
        ));
    }

    let is_misread = runs(value).any(|run| run.is_before_wildcard() || run.is_before_server());
    if !is_misread || !is_path(value, field)? {
        return Ok(value.to_owned());
    }

    let mut escaped = String::new();
    let mut copied = 0;
    for run in runs(value) {
        escaped += &value[copied..run.before.len()];
        escaped += &r"\".repeat(run.escaped_length());
        copied = run.before.len() + run.length;
    }
    Ok(escaped + &value[copied..])
}
