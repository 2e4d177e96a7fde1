//! Finds the operands that Bash evaluates in spite of their quotes, as in `[[ VALUE -eq 1 ]]`.

/// The operators whose operands may have an array subscript, which can run a command.
const EVALUATING_OPERATORS: [&str; 7] = ["-eq", "-ge", "-gt", "-le", "-lt", "-ne", "-v"];

/// Returns whether the byte at `offset` in `code` is in such an operand. Quotes are not tracked.
pub fn is_evaluated(code: &str, offset: usize) -> bool {
    let (before, after) = code.split_at(offset);
    let Some((_, start)) = before.rsplit_once("[[ ") else { return false };
    if start.split_whitespace().any(|word| word.starts_with("]]")) {
        return false;
    }

    let is_in_test = |word: &&str| !matches!(*word, "&&" | "||") && !word.starts_with("]]");
    let earlier = start.split_whitespace().rev().take_while(is_in_test);
    let later = after.split_whitespace().take_while(is_in_test);
    earlier.chain(later).any(|word| EVALUATING_OPERATORS.contains(&word))
}
