//! Tips for an unknown command.
//!
//! clap suggests names that look similar, including hidden ones. But an unknown word is often
//! spelled correctly: it is a file, another product's term, or a subcommand without its parent.

use clap::Command;
use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use std::ffi::OsString;
use std::path::Path;

/// Most commands have a `list` or an `add`, and naming them all would bury the error.
const MAX_SUGGESTIONS: usize = 4;

/// Improves the tips of an error about an unknown command, and returns other errors unchanged.
/// `words` is the command line without the program's name.
pub fn add_tips(mut error: clap::Error, cli: &Command, words: &[OsString]) -> clap::Error {
    let unknown = match error.get(ContextKind::InvalidSubcommand) {
        Some(word) if error.kind() == ErrorKind::InvalidSubcommand => word.to_string(),
        _ => return error,
    };
    let parent = words
        .iter()
        .take_while(|word| **word != *unknown)
        .filter(|word| *word != "help")
        .fold(cli, |command, word| command.find_subcommand(word).unwrap_or(command));

    let tips = if std::ptr::eq(parent, cli) {
        let similar = error.remove(ContextKind::SuggestedSubcommand);
        let commands = intended_commands(cli, &unknown, similar);
        commands.iter().map(|command| format!("try `watchfire {command}`")).collect()
    } else if parent.has_subcommands() {
        let names: Vec<&str> = documented(parent).map(Command::get_name).collect();
        vec![format!("`{}` has these commands: {}", parent.get_name(), names.join(", "))]
    } else {
        Vec::new()
    };

    if !tips.is_empty() {
        let tips = tips.into_iter().map(StyledStr::from).collect();
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
    }
    error
}

/// Guesses what an unknown first word stands for. `similar` holds clap's suggestions.
fn intended_commands(cli: &Command, word: &str, similar: Option<ContextValue>) -> Vec<String> {
    if let Some(command) = synonym(word) {
        return vec![command.to_owned()];
    }
    if Path::new(word).exists() {
        return vec![format!("detect {}", formatting::visible(word))];
    }

    let nested: Vec<String> = documented(cli)
        .filter(|parent| documented(parent).any(|command| command.get_name() == word))
        .map(|parent| format!("{} {word}", parent.get_name()))
        .take(MAX_SUGGESTIONS)
        .collect();
    if !nested.is_empty() {
        return nested;
    }

    // clap puts the most similar name last. Looking it up resolves an alias.
    let Some(ContextValue::Strings(names)) = similar else { return Vec::new() };
    let commands = names.iter().rev().filter_map(|name| cli.find_subcommand(name));
    let closest = commands.filter(|command| !command.is_hide_set()).take(1);
    closest.map(|command| command.get_name().to_owned()).collect()
}

/// Returns the command for a word that people bring from other tools.
fn synonym(word: &str) -> Option<&'static str> {
    match word {
        "scan" | "analyze" | "analyse" => Some("detect"),
        "alerts" | "cases" | "list" => Some("incidents list"),
        "query" | "hunt" | "grep" => Some("search"),
        "sources" | "hosts" => Some("search '* | count by host'"),
        "install" | "init" | "server" | "serve" | "start" => Some("setup"),
        "ingest" | "import" | "upload" => Some("send"),
        "status" | "health" => Some("cluster status"),
        "login" | "user" | "users" => Some("access"),
        "model" | "models" => Some("bundle"),
        "threat" | "threats" => Some("findings"),
        "report" => Some("evidence"),
        "version" => Some("--version"),
        _ => None,
    }
}

fn documented(parent: &Command) -> impl Iterator<Item = &Command> {
    let commands = parent.get_subcommands();
    commands.filter(|command| !command.is_hide_set() && command.get_name() != "help")
}
