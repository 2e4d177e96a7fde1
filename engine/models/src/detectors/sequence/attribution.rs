//! Shapley attribution of a token's surprisal to its components.
//!
//! The surprisal of a subset of components is −ln of the probability that the next token matches
//! them, regardless of the others. A component's share is its marginal contribution averaged over
//! all orderings. Shares are non-negative, independent of component order, and sum to the token's
//! surprisal.
//!
//! A token's components are properties such as a flow's service and state. The network's class `i`
//! stands for the token `seen[i]`.

use crate::block::Token;
use crate::tokens::{TokenPart, values};

/// Returns each component's share of the surprisal of `token`, given its `class` and the class
/// `probabilities`. The last class covers all tokens that are not in `seen`. It is assumed to share
/// no component with a seen token, and to equal `token` if `token` is unseen.
pub fn shares(
    parts: &[TokenPart],
    seen: &[Token],
    class: usize,
    token: Token,
    probabilities: &[f32],
) -> Vec<f64> {
    // Subsets of the components are bit masks.
    let all = (1usize << parts.len()) - 1;
    let token_values = values(parts, token);

    // The probability that the next token matches `token` in exactly each subset.
    let mut mass = vec![0.0f64; all + 1];
    for (other_class, &probability) in probabilities.iter().enumerate() {
        let common = match seen.get(other_class) {
            _ if other_class == class => all,
            Some(&other) => equal_components(&values(parts, other), &token_values),
            None => 0,
        };
        mass[common] += f64::from(probability);
    }

    let total: f64 = mass.iter().sum();
    let surprisals: Vec<f64> = (0..=all)
        .map(|subset| {
            let supersets = (0..=all).filter(|common| common & subset == subset);
            let matching: f64 = supersets.map(|common| mass[common]).sum();
            -(matching / total).ln()
        })
        .collect();

    (0..parts.len()).map(|component| shapley_value(component, parts.len(), &surprisals)).collect()
}

/// Returns a mask of the positions at which two tokens' components are equal.
fn equal_components<T: PartialEq>(left: &[T], right: &[T]) -> usize {
    let mut mask = 0;
    for (position, (left, right)) in left.iter().zip(right).enumerate() {
        mask |= usize::from(left == right) << position;
    }
    mask
}

/// Returns the mean surprisal that one of `count` components adds to the subsets without it.
fn shapley_value(component: usize, count: usize, surprisals: &[f64]) -> f64 {
    let bit = 1 << component;
    (0..surprisals.len())
        .filter(|subset| subset & bit == 0)
        .map(|subset| {
            let added = surprisals[subset | bit] - surprisals[subset];
            shapley_weight(count, subset.count_ones()) * added
        })
        .sum()
}

/// Returns the Shapley weight: the fraction of orderings of `count` components in which a given set
/// of `before` comes first and a given other component comes next.
fn shapley_weight(count: usize, before: u32) -> f64 {
    let factorial = |n: usize| (1..=n).product::<usize>() as f64;
    let before = before as usize;
    factorial(before) * factorial(count - before - 1) / factorial(count)
}
