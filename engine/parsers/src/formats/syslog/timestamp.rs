//! The time at the start of a syslog line, as written by syslog daemons, `journalctl`, OpenWrt's
//! `logread` and BusyBox.

use super::header::is_tag_with_pid;
use crate::DecoderOptions;
use crate::time::{self, Date, TimeOfDay, months};
use domain::Timestamp;

/// A time, which is `None` if the date does not exist, and the rest of the line.
type Split<'a> = (Option<Timestamp>, &'a str);

/// Zone abbreviations with their offsets in minutes. The most common meaning of a name is first.
#[rustfmt::skip]
const ZONES: [(&str, i32); 42] = [
    ("WET", 0), ("WEST", 60), ("BST", 60), ("CET", 60), ("CEST", 120), ("MET", 60), ("MEST", 120),
    ("EET", 120), ("EEST", 180), ("MSK", 180), ("WAT", 60), ("CAT", 120), ("SAST", 120),
    ("EAT", 180), ("PKT", 300), ("IST", 330), ("IST", 120), ("IST", 60), ("IDT", 180),
    ("WIB", 420), ("HKT", 480), ("JST", 540), ("KST", 540), ("AWST", 480), ("ACST", 570),
    ("ACDT", 630), ("AEST", 600), ("AEDT", 660), ("NZST", 720), ("NZDT", 780), ("AST", -240),
    ("ADT", -180), ("EST", -300), ("EDT", -240), ("CST", -360), ("CST", 480), ("CDT", -300),
    ("MST", -420), ("MDT", -360), ("PST", -480), ("PST", 480), ("PDT", -420),
];

/// Splits the time off the start of `text`.
pub(super) fn split<'a>(text: &'a str, options: &DecoderOptions) -> Option<Split<'a>> {
    let offset = options.utc_offset_seconds;
    if let Some(split) = with_recent_year(options, |year| time::yearless(text, year, offset)) {
        return Some(split);
    }

    let (word, rest) = split_word(text)?;
    if word.len() > "2026-12-14".len()
        && let Some(time) = time::iso(word, offset)
    {
        return Some((Some(time), rest));
    }

    // Application logs start with such times too, so these forms also need a syslog tag.
    let (time, rest) = match epoch(word) {
        Some(time) => (Some(time), rest),
        None => with_recent_year(options, |year| calendar(text, year, offset))?,
    };

    // `logread -t` adds the exact time in brackets.
    let exact = rest.strip_prefix('[').and_then(|rest| rest.split_once("] "));
    let exact = exact.and_then(|(word, rest)| Some((Some(epoch(word)?), rest)));
    Some(exact.unwrap_or((time, rest))).filter(|(_, rest)| has_tag(rest))
}

/// Returns the cause if `text` is a syslog line except for its time.
pub(super) fn diagnose(text: &str) -> Option<&'static str> {
    let has_pid = |rest: &str| rest.split(' ').take(3).any(is_tag_with_pid);
    if let Some((uptime, rest)) = text.strip_prefix('[').and_then(|text| text.split_once("] ")) {
        let is_uptime = uptime.bytes().all(|b| b"0123456789. <>*".contains(&b));
        return (is_uptime && uptime.contains('.') && has_pid(rest))
            .then_some("the time counts from boot; export with journalctl -o short-iso");
    }

    let (month, rest) = next_word(text)?;
    let (day, rest) = next_word(rest)?;
    let (clock, rest) = next_word(rest)?;
    let is_date = parse_day(day).is_some() && TimeOfDay::split(clock.as_bytes()).is_some();
    (is_date && has_pid(rest) && months::parse(month).is_none())
        .then_some("unknown month name; export with LC_ALL=C or journalctl -o short-iso")
}

/// Parses in the reference year, or in the year before if the date is in the future or does not
/// exist. A year in the text takes precedence, so both attempts then agree.
fn with_recent_year<'a>(
    options: &DecoderOptions,
    parse: impl Fn(i16) -> Option<Split<'a>>,
) -> Option<Split<'a>> {
    let (time, rest) = parse(options.reference_year)?;
    if options.not_after.is_some_and(|limit| time.is_none_or(|time| time > limit)) {
        return parse(options.reference_year.saturating_sub(1));
    }
    Some((time, rest))
}

/// Parses an epoch time in any unit. Shorter numbers are more likely counters.
fn epoch(word: &str) -> Option<Timestamp> {
    let digits = word.bytes().take_while(u8::is_ascii_digit).count();
    // These are the lengths of seconds, milliseconds, microseconds and nanoseconds.
    if matches!(digits, 10 | 13 | 16 | 19) { time::decimal(word) } else { None }
}

/// Parses an optional weekday, a date, a time of day, and an optional zone and year.
fn calendar(text: &str, year: i16, offset: i32) -> Option<Split<'_>> {
    let after_weekday = || {
        let (weekday, rest) = next_word(text)?;
        let is_name = weekday.trim_end_matches(['.', ',']).chars().all(char::is_alphabetic);
        if is_name { date(rest) } else { None }
    };

    let (date, rest) = date(text).or_else(after_weekday)?;
    let (clock, rest) = next_word(rest)?;
    let (clock, suffix) = TimeOfDay::split(clock.as_bytes())?;

    let offset = time::zone(suffix, offset)?;
    let zone = next_word(rest).and_then(|(word, rest)| Some((parse_zone(word, offset)?, rest)));
    let (offset, rest) = zone.unwrap_or((offset, rest));

    let (year, rest) = match date.year {
        Some(year) => (year, rest),
        None => time::split_year(rest).unwrap_or((year, rest)),
    };
    Some((time::civil(Date { year, month: date.month, day: date.day }, clock, offset), rest))
}

struct LoggedDate {
    year: Option<i16>,
    month: i8,
    day: i8,
}

fn split_optional_year(text: &str) -> (Option<i16>, &str) {
    time::split_year(text).map_or((None, text), |(year, rest)| (Some(year), rest))
}

/// Parses `2026-12-14`, or a month name and a day in either order with a year before or after.
fn date(text: &str) -> Option<(LoggedDate, &str)> {
    let (leading_year, text) = split_optional_year(text);
    let (first, rest) = next_word(text)?;
    if let [_, _, _, _, b'-' | b'/', _, _, b'-' | b'/', _, _] = first.as_bytes() {
        let number = |at: usize| first.get(at..at + 2)?.parse().ok();
        let year = first.get(..4)?.parse().ok()?;
        return Some((LoggedDate { year: Some(year), month: number(5)?, day: number(8)? }, rest));
    }

    let (second, rest) = next_word(rest)?;
    let (month, day) = match parse_day(second) {
        Some(day) => (first, day),
        None => (second, parse_day(first)?),
    };
    let (trailing_year, rest) = split_optional_year(rest);
    Some((
        LoggedDate { year: trailing_year.or(leading_year), month: months::parse(month)?, day },
        rest,
    ))
}

fn parse_day(word: &str) -> Option<i8> {
    word.trim_end_matches(['.', ',']).parse().ok().filter(|day| (1..=31).contains(day))
}

/// Parses an offset or a zone abbreviation. `configured` selects among the meanings of a name.
fn parse_zone(word: &str, configured: i32) -> Option<i32> {
    let meanings =
        || ZONES.iter().filter(|(name, _)| *name == word).map(|(_, minutes)| minutes * 60);
    time::zone(word.as_bytes(), configured)
        .or_else(|| meanings().find(|offset| *offset == configured))
        .or_else(|| meanings().next())
}

fn next_word(text: &str) -> Option<(&str, &str)> {
    split_word(text.trim_start_matches(' '))
}

/// Splits at the first space. For short words, this is faster than `split_once`.
fn split_word(text: &str) -> Option<(&str, &str)> {
    let end = text.bytes().position(|byte| byte == b' ')?;
    Some((&text[..end], &text[end + 1..]))
}

/// Returns whether `word` follows the time in an application's log, where syslog has the host.
pub(in crate::formats) fn is_log_level(word: &str) -> bool {
    const LEVELS: [&str; 8] =
        ["trace", "debug", "info", "notice", "warn", "warning", "error", "fatal"];

    LEVELS.iter().any(|level| level.eq_ignore_ascii_case(word))
}

/// Returns whether `rest` has a tag after at most a host and a priority.
///
/// A tag is a word such as `sshd[812]:`. The daemon's note of repeats has none, but counts too.
fn has_tag(rest: &str) -> bool {
    let mut words = rest.split(' ').take(3);
    let first = words.clone().next().unwrap_or_default().trim_matches(['[', ']', ':']);
    !is_log_level(first)
        && (words.any(|word| word.ends_with(':')) || rest.contains(" last message repeated "))
}
