//! Shapley attribution of a token's surprisal to its components.
//!
//! The surprisal of a subset of components is −ln of the probability that the next token matches
//! them, regardless of the others. A component's share is its marginal contribution averaged over
//! all orderings. Shares are non-negative, independent of component order, and sum to the token's
//! surprisal.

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
    let own = values(parts, token);
    let all = (1usize << parts.len()) - 1;
    let mut mass = vec![0.0f64; all + 1];
    for (c, &p) in probabilities.iter().enumerate() {
        let common = match seen.get(c) {
            _ if c == class => all,
            Some(&other) => values(parts, other)
                .iter()
                .zip(&own)
                .enumerate()
                .fold(0, |bits, (i, (a, b))| bits | usize::from(a == b) << i),
            None => 0,
        };
        mass[common] += f64::from(p);
    }
    let total: f64 = mass.iter().sum();
    let surprisal: Vec<f64> = (0..=all)
        .map(|subset| {
            let fits = (0..=all).filter(|common| common & subset == subset);
            -(fits.map(|common| mass[common]).sum::<f64>() / total).ln()
        })
        .collect();
    let count = parts.len();
    let shapley_value = |i: usize| {
        let without = (0..=all).filter(move |subset| subset >> i & 1 == 0);
        without
            .map(|t| shapley_weight(count, t.count_ones()) * (surprisal[t | 1 << i] - surprisal[t]))
            .sum()
    };
    (0..count).map(shapley_value).collect()
}

/// Returns the Shapley weight: the fraction of orderings of `count` components in which a given set
/// of `before` comes first and a given other component comes next.
fn shapley_weight(count: usize, before: u32) -> f64 {
    let factorial = |n: usize| (1..=n).product::<usize>() as f64;
    let before = before as usize;
    factorial(before) * factorial(count - before - 1) / factorial(count)
}
