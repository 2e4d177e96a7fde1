//! Checks that every dependency has a license allowed by `deny.toml`, without requiring `cargo
//! deny`.

use crate::workspace::{DependencyGraph, text};
use std::collections::BTreeSet;

/// Returns the licenses that `deny.toml` allows.
fn allowed() -> BTreeSet<String> {
    let file = text("deny.toml");
    let (_, rest) = file.split_once("\nallow = [").expect("a list of licences");
    let (list, _) = rest.split_once(']').expect("its end");
    let lines = list.lines().map(|l| l.split('#').next().unwrap_or_default());
    lines.flat_map(|l| l.split(',')).map(|l| l.trim().trim_matches('"').to_owned()).collect()
}

/// Returns whether an SPDX expression can be satisfied with allowed licenses. `AND` binds more
/// tightly than `OR`, and `/` is a legacy spelling of `OR`.
fn is_satisfiable(expression: &str, allowed: &BTreeSet<String>) -> bool {
    let spaced = expression.replace('(', " ( ").replace(')', " ) ").replace('/', " OR ");
    let tokens: Vec<&str> = spaced.split_whitespace().collect();
    let mut position = 0;
    let satisfied = eval_or(&tokens, &mut position, allowed);
    satisfied && position == tokens.len()
}

fn eval_or(tokens: &[&str], position: &mut usize, allowed: &BTreeSet<String>) -> bool {
    let mut satisfied = eval_and(tokens, position, allowed);
    while tokens.get(*position) == Some(&"OR") {
        *position += 1;
        satisfied |= eval_and(tokens, position, allowed);
    }
    satisfied
}

fn eval_and(tokens: &[&str], position: &mut usize, allowed: &BTreeSet<String>) -> bool {
    let mut satisfied = eval_term(tokens, position, allowed);
    while tokens.get(*position) == Some(&"AND") {
        *position += 1;
        satisfied &= eval_term(tokens, position, allowed);
    }
    satisfied
}

fn eval_term(tokens: &[&str], position: &mut usize, allowed: &BTreeSet<String>) -> bool {
    let Some(token) = tokens.get(*position) else { return false };
    *position += 1;
    if *token == "(" {
        let satisfied = eval_or(tokens, position, allowed);
        let closed = tokens.get(*position) == Some(&")");
        *position += 1;
        return satisfied && closed;
    }
    if tokens.get(*position) == Some(&"WITH") {
        let exception = tokens.get(*position + 1).copied().unwrap_or_default();
        *position += 2;
        return allowed.contains(&format!("{token} WITH {exception}"));
    }
    allowed.contains(*token)
}

#[test]
fn every_crate_has_an_allowed_licence() {
    let allowed = allowed();
    let graph = DependencyGraph::read();
    let violations: Vec<String> = graph
        .packages()
        .iter()
        .filter(|p| !p.license.as_deref().is_some_and(|l| is_satisfiable(l, &allowed)))
        .map(|p| format!("{} {}: {}", p.name, p.version, p.license.as_deref().unwrap_or("none")))
        .collect();
    assert!(violations.is_empty(), "{violations:#?}");
    assert!(graph.packages().len() > 50, "the graph is not the whole one");
}

#[test]
fn expressions_follow_spdx_semantics() {
    let allowed = BTreeSet::from(["MIT", "Zlib", "A WITH E"].map(str::to_owned));
    for yes in
        ["MIT", "GPL-3.0 OR MIT", "MIT/GPL-3.0", "MIT AND Zlib", "A WITH E", "(X OR MIT) AND Zlib"]
    {
        assert!(is_satisfiable(yes, &allowed), "{yes}");
    }
    for no in ["GPL-3.0", "MIT AND X", "A", "A WITH F", "X OR Zlib AND Y", "(MIT", "MIT MIT", ""] {
        assert!(!is_satisfiable(no, &allowed), "{no}");
    }
}
