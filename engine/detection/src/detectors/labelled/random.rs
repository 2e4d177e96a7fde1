//! Growth of one extremely randomized tree (Geurts, Ernst and Wehenkel, "Extremely randomized
//! trees", Machine Learning 2006). Each node takes the best of a few random splits until every leaf
//! is pure. The mean of many trees decays smoothly around each labelled attack, however few there
//! are.

use super::grow::{Node, Tree};
use domain::entropy::Rng;
use std::collections::VecDeque;

/// Maximum number of nodes per tree, which bounds an artifact to under 9 MB. The deepest leaves of
/// a truncated tree stay impure.
pub(super) const MAX_NODES: usize = 4_095;

/// The training set for randomized trees.
pub(super) struct TrainingSet<'a> {
    columns: &'a [Vec<f32>],
    attack: &'a [bool],
    /// Weight of an attack relative to a benign row, chosen to balance the classes.
    weight: f64,
}

impl<'a> TrainingSet<'a> {
    /// Every column must be as long as `attack`, which must contain both classes.
    pub(super) fn new(columns: &'a [Vec<f32>], attack: &'a [bool]) -> Self {
        let attacks = attack.iter().filter(|a| **a).count();
        Self { columns, attack, weight: (attack.len() - attacks) as f64 / attacks as f64 }
    }

    /// Grows one of `trees` trees. Values are scaled so that the trees sum to the mean attack rate.
    pub(super) fn grow(&self, trees: usize, rng: &mut Rng) -> Tree {
        let mut nodes = Vec::new();
        // Breadth-first: nodes are created in queue order.
        let mut queue = VecDeque::from([(0..self.attack.len()).collect::<Vec<usize>>()]);
        while let Some(rows) = queue.pop_front() {
            let attacks = rows.iter().filter(|&&r| self.attack[r]).count();
            let value = (self.share(rows.len() - attacks, attacks) / trees as f64) as f32;
            let mut node = Node { value, threshold: 0.0, column: 0, left: 0, right: 0 };
            let first = nodes.len() + queue.len() + 1;
            if (1..rows.len()).contains(&attacks)
                && first + 2 <= MAX_NODES
                && let Some((column, threshold)) = self.split(&rows, rng)
            {
                let (left, right) = (first as u16, first as u16 + 1);
                node = Node { value, threshold, column: column as u16, left, right };
                let (right, left) =
                    rows.iter().partition(|&&r| self.columns[column][r] >= threshold);
                queue.extend([left, right]);
            }
            nodes.push(node);
        }
        Tree { nodes }
    }

    fn share(&self, benign: usize, attacks: usize) -> f64 {
        let attacks = attacks as f64 * self.weight;
        attacks / (attacks + benign as f64)
    }

    /// Draws one threshold in each of √columns varying columns and returns the split with the
    /// lowest Gini impurity. Returns `None` if all rows are identical.
    fn split(&self, rows: &[usize], rng: &mut Rng) -> Option<(usize, f32)> {
        let mut order: Vec<usize> = (0..self.columns.len()).collect();
        rng.shuffle(&mut order);
        let drawn = order.into_iter().filter_map(|column| {
            let values = &self.columns[column];
            let span =
                |(low, high): (f32, f32), &r: &usize| (low.min(values[r]), high.max(values[r]));
            let (low, high) = rows.iter().fold((f32::MAX, f32::MIN), span);
            if low >= high {
                return None;
            }
            let threshold = (rng.range(low.into(), high.into()) as f32).clamp(low.next_up(), high);
            let mut sides = [[0; 2]; 2];
            for &r in rows {
                sides[usize::from(values[r] >= threshold)][usize::from(self.attack[r])] += 1;
            }
            let impurity =
                |[benign, attacks]: [usize; 2]| benign as f64 * self.share(benign, attacks);
            Some((impurity(sides[0]) + impurity(sides[1]), column, threshold))
        });
        let best = drawn.take(self.columns.len().isqrt()).min_by(|a, b| a.0.total_cmp(&b.0))?;
        Some((best.1, best.2))
    }
}
