//! Finds the programs that read a value from a pipe, as `sh` does in `echo VALUE | tee log | sh`.

use super::position::CommandPosition;
use super::tolerance::Tolerance;

/// The characters that end a pipeline.
const TERMINATORS: [char; 3] = [';', '&', '\n'];

/// The words that end a compound command, whose whole output may then be piped.
const GROUP_ENDS: [&str; 4] = ["}", "done", "esac", "fi"];

/// Returns the values that are safe as the input of the later stages of a value's pipeline. `rest`
/// is the code after the value. Its quotes are not tracked.
pub fn tolerance(rest: &str) -> Tolerance {
    let rest = rest.replace("\\\n", "").replace("||", ";").replace("|&", "|");
    let rest = rest.replace(">&", ">").replace("&>", ">").replace(">|", ">");
    let mut parts = rest.split('|');
    let mut carries_value = parts.next().is_some_and(|own| !has_terminator(own) || ends_group(own));

    let mut tolerance = Tolerance::Text;
    for part in parts.map(str::trim_start) {
        if carries_value {
            tolerance = tolerance.min(stage_tolerance(part));
        }
        carries_value = (carries_value && !has_terminator(part)) || ends_group(part);
    }
    tolerance
}

/// Replaces the quoted and escaped operators in `code`, which starts inside `quote`.
pub fn mask_quoted(code: &str, mut quote: Option<char>) -> String {
    let mut masked = String::with_capacity(code.len());
    let mut is_escaped = false;
    for c in code.chars() {
        let is_literal = quote.is_some() || (is_escaped && c != '\n');
        masked.push(if is_literal && "|;&()\n".contains(c) { '_' } else { c });
        match (quote, c) {
            _ if is_escaped => is_escaped = false,
            (None | Some('"'), '\\') => is_escaped = true,
            (None, '\'' | '"') => quote = Some(c),
            (Some(open), _) if open == c => quote = None,
            _ => {}
        }
    }
    masked
}

/// Returns the values that are safe as the input of the first command in `code`.
fn stage_tolerance(code: &str) -> Tolerance {
    let command = code.split([';', '&', '\n', ')', '`']).next().unwrap_or_default();
    CommandPosition::after(&format!("{command} ")).input_tolerance()
}

fn has_terminator(code: &str) -> bool {
    code.contains(TERMINATORS)
}

/// Returns whether `code` ends with the end of a group, which may enclose the value.
fn ends_group(code: &str) -> bool {
    let last = code.rsplit(TERMINATORS).next().unwrap_or_default();
    last.contains([')', '`']) || last.split_whitespace().any(|word| GROUP_ENDS.contains(&word))
}
