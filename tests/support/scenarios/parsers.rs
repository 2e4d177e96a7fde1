//! The example of the parsers' guide.

use std::path::Path;

/// Returns the first code block of the guide in this language.
pub fn guide_block(language: &str) -> String {
    let guide = include_str!("../../../docs/guides/parsers.md");
    let block =
        guide.split_once(&format!("```{language}\n")).unwrap().1.split_once("```").unwrap().0;
    block.lines().map(|line| format!("{}\n", line.strip_prefix("   ").unwrap_or(line))).collect()
}

/// Returns the log of a guessed password.
pub fn attack(address: &str) -> String {
    let line = |n: u32, text: &str| {
        format!("2026-01-05 08:00:{n:02} [auth] {address}@example.com from {address}: {text}\n")
    };
    let failures: String = (0..40).map(|n| line(n, "wrong password")).collect();
    failures + &line(50, "signed in, session 7f3a9c")
}

pub fn write_example(dir: &Path) {
    std::fs::write(dir.join("shop.yml"), guide_block("yaml")).unwrap();
    std::fs::write(dir.join("shop.log"), guide_block("text")).unwrap();
    std::fs::write(dir.join("attack.log"), attack("203.0.113.7")).unwrap();
}
