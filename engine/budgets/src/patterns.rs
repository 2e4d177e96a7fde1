//! Estimates the memory of a compiled regular expression without compiling it.

use regex_syntax::hir::{Class, Hir, HirKind, Look};

/// The most memory for the values and patterns of one rule or parser.
pub const MAX_COMPILED_BYTES: usize = 128 << 20;

/// The memory of the engine for any pattern.
const BASE_BYTES: usize = 4 << 10;

/// The memory of one byte or range of characters, in the forward and the reverse automaton.
const STATE_BYTES: usize = 64;

/// The states that a class needs to decode UTF-8.
const DECODING_STATES: usize = 12;

/// The memory that parsing takes for a class such as `\w` or `\pL`.
const PARSED_CLASS_BYTES: usize = 16 << 10;

/// The memory in a parser's lookup tables for one place in a pattern: two bytes for each possible
/// next byte, and as much again for the moves to which they refer.
const TABLE_STATE_BYTES: usize = 1 << 10;

/// The most memory for the lookup tables of one pattern.
const MAX_TABLE_BYTES: usize = 400 << 10;

/// Content whose values and patterns exceed a limit, in bytes.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "its values and patterns would take over {} MiB; use fewer of them, smaller repetitions, or \
     classes such as [0-9A-Za-z_] in place of \\w",
    .0 >> 20
)]
pub struct TooLarge(pub usize);

/// Adds up sizes, and stops as soon as they exceed [`MAX_COMPILED_BYTES`].
pub fn total(sizes: impl Iterator<Item = usize>) -> Result<usize, TooLarge> {
    let mut total = 0_usize;
    for size in sizes {
        total = total.saturating_add(size);
        if total > MAX_COMPILED_BYTES {
            return Err(TooLarge(MAX_COMPILED_BYTES));
        }
    }
    Ok(total)
}

/// Returns the approximate bytes of a compiled pattern. Syntax errors are left to the compiler.
pub fn compiled_size(pattern: &str) -> usize {
    estimate(pattern, automaton_size)
}

/// Returns whether a pattern certainly compiles, with any flags. The engine's own limit is forty
/// times this size.
pub fn is_small_and_valid(pattern: &str) -> bool {
    const SMALL_BYTES: usize = 256 << 10;
    const SHORT_LENGTH: usize = 1_024;

    pattern.len() <= SHORT_LENGTH
        && regex_syntax::parse(pattern).is_ok_and(|parsed| automaton_size(&parsed) <= SMALL_BYTES)
}

/// Like [`compiled_size`], for a parser's pattern, which may also get lookup tables.
pub fn compiled_size_with_tables(pattern: &str) -> usize {
    estimate(pattern, |parsed| automaton_size(parsed).saturating_add(table_budget(parsed)))
}

/// Returns the bytes that a parser may spend on lookup tables, which speed up a pattern that starts
/// with `^`. It does without them if they would be larger.
pub fn table_budget(pattern: &Hir) -> usize {
    if !pattern.properties().look_set_prefix().contains(Look::Start) {
        return 0;
    }
    // One table decides a class of any size.
    states(pattern, |_| 1).saturating_mul(TABLE_STATE_BYTES).min(MAX_TABLE_BYTES)
}

fn estimate(pattern: &str, size: fn(&Hir) -> usize) -> usize {
    // Parsing alone may take too much memory, so that is estimated first: the size of four states
    // per byte of the pattern, plus the Unicode table of each large class.
    let large_classes = pattern
        .as_bytes()
        .windows(2)
        .filter(|pair| matches!(pair, [b'\\', b'w' | b'W' | b'p' | b'P']));
    let parsed_size = 4 * STATE_BYTES * pattern.len() + PARSED_CLASS_BYTES * large_classes.count();
    if parsed_size > MAX_COMPILED_BYTES {
        return parsed_size;
    }

    regex_syntax::parse(pattern).map_or(0, |parsed| size(&parsed)).saturating_add(BASE_BYTES)
}

fn automaton_size(pattern: &Hir) -> usize {
    states(pattern, class_states).saturating_mul(STATE_BYTES)
}

fn class_states(class: &Class) -> usize {
    match class {
        Class::Bytes(class) => class.ranges().len(),
        Class::Unicode(class) if class.is_ascii() => class.ranges().len(),
        Class::Unicode(class) => class.ranges().len() + DECODING_STATES,
    }
}

/// Estimates the states of a pattern's automaton. The parser limits nesting, and so this recursion.
fn states(pattern: &Hir, of_class: fn(&Class) -> usize) -> usize {
    match pattern.kind() {
        HirKind::Empty | HirKind::Look(_) => 1,
        HirKind::Literal(literal) => literal.0.len(),
        HirKind::Class(class) => of_class(class),
        HirKind::Repetition(repetition) => {
            // `x{2,5}` compiles to five copies of `x`, and `x{2,}` to two and a loop.
            let copies = repetition.max.unwrap_or(repetition.min).max(1);
            states(&repetition.sub, of_class).max(1).saturating_mul(copies as usize)
        }
        // A group adds a state at each end.
        HirKind::Capture(group) => states(&group.sub, of_class).saturating_add(2),
        HirKind::Concat(parts) | HirKind::Alternation(parts) => {
            parts.iter().map(|part| states(part, of_class)).fold(0, usize::saturating_add)
        }
    }
}
