//! Features of a process start: command line statistics, and the combination of program, parent,
//! directory and account.
//!
//! Program names are lowercased, and host- or account-specific directory components are masked, so
//! a program looks the same everywhere.

use super::rows::{Row, entropy};
use crate::rules::window_fields::{WindowField as W, WindowValues};
use threat::Event;
use threat::entity::hash_bytes;
use threat::event::{Process, file_name};

/// Maximum number of command line bytes inspected. The prefix is representative, and an attacker
/// controls the length.
const COMMAND_BYTES: usize = 4_096;

pub(super) fn fill(event: &Event, window: &WindowValues, row: &mut Row) {
    let process = event.process().unwrap_or_default();
    let command = process.command_line;
    let command = &command[..command.floor_char_boundary(COMMAND_BYTES)];
    let words = command.split_whitespace().map(str::len);
    let signs = command.bytes().filter(|b| b.is_ascii_punctuation()).count() as f32;
    row.number(process.command_line.len() as f32);
    row.number(entropy(command));
    row.number(words.max().unwrap_or(0) as f32);
    row.number(signs / command.len().max(1) as f32);
    row.number(window.get(W::ProcessNewOnHost));
    row.number(window.get(W::ProcessFollowers));
    let program = file_name(process.program).to_ascii_lowercase();
    let parent = file_name(process.parent).to_ascii_lowercase();
    row.kind(Some(&program));
    row.kind(Some(&format!("{parent} > {program}")));
    row.kind(Some(&folder(process.program)));
    row.kind(Some(&format!("{program} as {}", kind_of_account(process.user))));
    row.kind(Some(process.integrity));
}

/// Returns a hash that identifies the program, so that repeats are counted per program.
pub(super) fn program(process: &Process<'_>) -> u64 {
    hash_bytes(file_name(process.program).to_ascii_lowercase().as_bytes())
}

/// Returns a program's directory, with the home directory's user name and any numeric or generated
/// components masked.
fn folder(path: &str) -> String {
    let lower = path.to_ascii_lowercase().replace('\\', "/");
    let folder = lower.rsplit_once('/').map_or("", |(folder, _)| folder);
    let mut parts: Vec<&str> = folder.split('/').collect();
    if let Some(home) = parts.iter().position(|part| matches!(*part, "users" | "home"))
        && let Some(name) = parts.get_mut(home + 1)
    {
        *name = "*";
    }
    let generated = |part: &str| part.bytes().filter(u8::is_ascii_digit).count() * 3 > part.len();
    parts.iter().map(|part| if generated(part) { "*" } else { part }).collect::<Vec<_>>().join("/")
}

/// Classifies an account, so that all human users share one category.
fn kind_of_account(user: &str) -> &'static str {
    let name = user.rsplit('\\').next().unwrap_or(user);
    match name.to_ascii_lowercase().as_str() {
        "" | "-" => "nobody named",
        "system" | "root" | "0" => "the system",
        "local service" | "network service" | "www-data" | "nobody" | "daemon" => "a service",
        name if name.ends_with('$') => "the system",
        _ => "a person",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_the_same_for_everybody() {
        let of = |user: &str| folder(&format!(r"C:\Users\{user}\AppData\Local\App\1.2.33\app.exe"));
        assert_eq!(of("ann"), "c:/users/*/appdata/local/app/*");
        assert_eq!(of("ann"), of("bob"));
        assert_eq!(folder("/usr/bin/ls"), "/usr/bin");
        assert_eq!(folder("cmd.exe"), "");
        assert_eq!(kind_of_account(r"NT AUTHORITY\SYSTEM"), kind_of_account("WS1$"));
        assert_ne!(kind_of_account("root"), kind_of_account("ann"));
    }
}
