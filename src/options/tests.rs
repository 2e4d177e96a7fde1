//! Enforces the spelling of options on the whole tree of commands.

use super::TimeUnit;
use crate::Cli;
use clap::{Arg, Command, CommandFactory as _};

/// Words that belong in the value of a duration, and not in a name.
const UNITS: [&str; 8] = ["micros", "millis", "ms", "secs", "seconds", "minutes", "hours", "days"];

const FORMATS: [&str; 6] = ["text", "summary", "json", "ndjson", "csv", "dot"];

/// Returns the convention that a documented option breaks.
fn broken_convention(option: &Arg) -> Option<&'static str> {
    let name = option.get_long()?;
    let value = option.get_value_names().map_or("", |names| names[0].as_str());
    let names_unit = |text: &str| text.to_lowercase().split('-').any(|word| UNITS.contains(&word));
    let defaults_have_units = option
        .get_default_values()
        .iter()
        .all(|default| domain::duration::parse_secs(&default.to_string_lossy()).is_some());
    let has_known_formats =
        option.get_possible_values().iter().all(|format| FORMATS.contains(&format.get_name()));

    match (name, value) {
        ("output", "FORMAT") if has_known_formats => None,
        ("output" | "json" | "csv", _) => Some("use --output FORMAT, with the usual formats"),
        ("out", "FILE" | "DIR") => None,
        ("out", _) | ("to", "FILE" | "DIR") => Some("use --out FILE or --out DIR"),
        ("since" | "until", "TIME") => None,
        ("since" | "until", _) | ("from" | "to", "TIME") | (_, "AGE") => {
            Some("use --since TIME and --until TIME")
        }
        // The delivery hours of a channel are not a duration.
        ("hours", "SCHEDULE") => None,
        _ if names_unit(name) || names_unit(value) => Some("take a DURATION with any unit"),
        (_, "DURATION") if defaults_have_units => None,
        (_, "DURATION") => Some("give the default a unit"),
        ("for" | "every" | "timeout" | "duration", _) => Some("name the value DURATION"),
        _ => None,
    }
}

/// Returns a command and all its descendants.
fn tree(command: &Command) -> Vec<&Command> {
    let mut commands = vec![command];
    commands.extend(command.get_subcommands().flat_map(tree));
    commands
}

#[test]
fn documented_options_follow_the_conventions() {
    let cli = Cli::command();
    let mut violations = Vec::new();
    for command in tree(&cli) {
        for option in command.get_arguments().filter(|option| !option.is_hide_set()) {
            if let Some(advice) = broken_convention(option) {
                violations.push(format!("{} {}: {advice}", command.get_name(), option.get_id()));
            }
        }
    }
    assert!(violations.is_empty(), "{violations:#?}");
}

#[test]
fn help_names_releases_only_for_upgrades() {
    let is_release = |word: &str| {
        let parts: Vec<&str> = word.trim_matches('.').split('.').collect();
        matches!(parts[..], ["0", minor, _] if !minor.is_empty())
    };

    let cli = Cli::command();
    for command in tree(&cli) {
        let mut texts =
            vec![command.get_about(), command.get_long_about(), command.get_after_help()];
        texts.extend(command.get_arguments().map(Arg::get_help));

        for text in texts.into_iter().flatten().map(ToString::to_string) {
            let mut numbers = text.split(|next: char| !next.is_ascii_digit() && next != '.');
            assert!(text.contains("upgrad") || !numbers.any(is_release), "{text}");
        }
    }
}

#[test]
fn duration_is_converted_to_the_unit_of_its_option() {
    let days = TimeUnit::DAYS.whole::<u16>(1..=30);
    for text in ["14", "14d", "2w", "336h"] {
        assert_eq!(days(text).unwrap(), 14, "{text}");
    }
    assert_eq!(TimeUnit::SECONDS.parse("500ms").unwrap(), 0.5);
}

#[test]
fn invalid_duration_is_refused_with_the_reason() {
    let days = TimeUnit::DAYS.whole::<u16>(1..=30);
    let error = |text: &str| days(text).unwrap_err().to_string();

    assert_eq!(error("36h"), "must be a multiple of 1d");
    for text in ["0", "5w", "1e30d"] {
        assert_eq!(error(text), "must be between 1d and 30d");
    }
    for text in ["", "d", "-1", "NaN", "inf", "3 days"] {
        assert!(error(text).starts_with("expected a duration"), "{text}");
    }
}

/// Finds an alias that collides with another option, in any command.
#[test]
fn definitions_are_consistent() {
    Cli::command().debug_assert();
}
