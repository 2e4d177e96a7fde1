//! Leaf-wise growth of one tree on binned columns: the leaf that reduces the loss most splits.
//!
//! This is one round of gradient boosting. The caller supplies each row's gradient and Hessian, the
//! first and second derivatives of its loss under the earlier trees.

use serde::{Deserialize, Serialize};

/// Maximum number of leaves, which allows interactions of about five columns.
const MAX_LEAVES: usize = 31;

/// Number of nodes in a tree with the maximum number of leaves.
pub(super) const MAX_NODES: usize = 2 * MAX_LEAVES - 1;

/// Number of bins per column. Finer thresholds do not improve the loss.
const BINS: usize = 256;

/// Minimum number of rows for a reliable leaf value.
const MIN_LEAF_ROWS: u32 = 20;

/// L2 regularization added to each leaf's Hessian. It shrinks small leaves toward zero.
const L2_PENALTY: f64 = 1.0;

/// A split must gain more than this.
const MIN_GAIN: f64 = 1e-9;

/// A split, or a leaf if `right` is 0.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Node {
    /// The node's contribution to the log-odds if it were a leaf.
    pub value: f32,
    /// Rows whose value is at least this go right.
    pub threshold: f32,
    pub column: u16,
    pub left: u16,
    pub right: u16,
}

impl Node {
    pub(super) fn leaf(value: f32) -> Self {
        Self { value, threshold: 0.0, column: 0, left: 0, right: 0 }
    }
}

/// A decision tree. The root is node 0, and children come after their parent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Tree {
    pub nodes: Vec<Node>,
}

impl Tree {
    /// Returns the child of `node` that `row` goes to, or `None` at a leaf.
    pub(super) fn next(&self, node: &Node, row: &[f32]) -> Option<&Node> {
        if node.right == 0 {
            return None;
        }

        let goes_right = row[usize::from(node.column)] >= node.threshold;
        let child = if goes_right { node.right } else { node.left };
        Some(&self.nodes[usize::from(child)])
    }

    pub(super) fn leaf(&self, row: &[f32]) -> &Node {
        let mut node = &self.nodes[0];
        while let Some(next) = self.next(node, row) {
            node = next;
        }
        node
    }

    /// Returns `true` if the tree has at most `nodes` nodes, every path ends in a leaf, and every
    /// column is below `width`.
    pub(super) fn is_valid(&self, width: usize, nodes: usize) -> bool {
        if !(1..=nodes).contains(&self.nodes.len()) {
            return false;
        }

        self.nodes.iter().enumerate().all(|(index, node)| {
            let is_later = |child: u16| (index + 1..self.nodes.len()).contains(&usize::from(child));
            let is_leaf = node.left == 0 && node.right == 0;
            let is_split =
                is_later(node.left) && is_later(node.right) && node.threshold.is_finite();
            node.value.is_finite() && usize::from(node.column) < width && (is_leaf || is_split)
        })
    }
}

/// Training columns quantized to bin indices.
pub(super) struct BinnedColumns {
    /// Bin of each row, per column.
    bins: Vec<Vec<u8>>,
    /// Lower bound of each bin except the first, per column.
    cuts: Vec<Vec<f32>>,
    rows: usize,
}

impl BinnedColumns {
    pub(super) fn from_columns(columns: &[Vec<f32>]) -> Self {
        let cuts: Vec<Vec<f32>> = columns.iter().map(|column| cuts(column)).collect();
        let bins = columns.iter().zip(&cuts).map(|(column, cuts)| {
            column.iter().map(|value| cuts.partition_point(|cut| cut <= value) as u8).collect()
        });
        Self { bins: bins.collect(), rows: columns.first().map_or(0, Vec::len), cuts }
    }
}

/// Returns the boundaries between a column's distinct values, or between its quantiles if it has
/// more values than bins.
fn cuts(column: &[f32]) -> Vec<f32> {
    let mut sorted = column.to_vec();
    sorted.sort_unstable_by(f32::total_cmp);
    let mut distinct = sorted.clone();
    distinct.dedup();
    if distinct.len() > BINS {
        distinct = (0..BINS).map(|i| sorted[i * sorted.len() / BINS]).collect();
        distinct.dedup();
    }

    // Cut midway between adjacent values, which best separates unseen rows.
    distinct
        .windows(2)
        .map(|pair| pair[0] / 2.0 + pair[1] / 2.0)
        .filter(|cut| cut.is_finite())
        .collect()
}

/// Sums of gradients and Hessians, with a row count.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct GradientSum {
    pub gradient: f64,
    pub hessian: f64,
    pub rows: u32,
}

impl GradientSum {
    fn add(&mut self, other: Self) {
        self.gradient += other.gradient;
        self.hessian += other.hessian;
        self.rows += other.rows;
    }

    fn without(self, other: Self) -> Self {
        Self {
            gradient: self.gradient - other.gradient,
            hessian: self.hessian - other.hessian,
            rows: self.rows - other.rows,
        }
    }

    /// Returns how much a leaf with these rows reduces the loss, up to a constant factor.
    fn gain(self) -> f64 {
        self.gradient * self.gradient / (self.hessian + L2_PENALTY)
    }
}

/// The best split of a leaf.
#[derive(Clone, Copy, Debug)]
struct Split {
    gain: f64,
    column: usize,
    /// The last bin that goes left.
    bin: usize,
}

/// A leaf of a growing tree.
struct Leaf {
    node: usize,
    rows: Vec<u32>,
    sum: GradientSum,
    /// `columns x BINS`.
    histogram: Vec<GradientSum>,
    best: Option<Split>,
}

/// Sums the gradients of `rows` by column and bin.
fn histogram(binned: &BinnedColumns, rows: &[u32], gradients: &[GradientSum]) -> Vec<GradientSum> {
    let mut histogram = vec![GradientSum::default(); binned.bins.len() * BINS];
    let (columns, _) = histogram.as_chunks_mut::<BINS>();
    for (bins, sums) in binned.bins.iter().zip(columns) {
        for &row in rows {
            sums[usize::from(bins[row as usize])].add(gradients[row as usize]);
        }
    }
    histogram
}

impl Leaf {
    fn new(
        node: usize,
        rows: Vec<u32>,
        histogram: Vec<GradientSum>,
        binned: &BinnedColumns,
    ) -> Self {
        let mut sum = GradientSum::default();
        // Any one column's bins cover all rows.
        for bin in histogram.iter().take(BINS) {
            sum.add(*bin);
        }

        let mut leaf = Self { node, rows, sum, histogram, best: None };
        leaf.best = leaf.best_split(binned);
        leaf
    }

    /// Tries a cut after every bin of every column. Returns the one that reduces the loss most, or
    /// `None` if none gains enough while leaving enough rows on both sides.
    fn best_split(&self, binned: &BinnedColumns) -> Option<Split> {
        let mut best: Option<Split> = None;
        for (column, cuts) in binned.cuts.iter().enumerate() {
            let sums = &self.histogram[column * BINS..][..BINS];
            let mut left = GradientSum::default();
            for (bin, bin_sum) in sums.iter().enumerate().take(cuts.len()) {
                left.add(*bin_sum);
                let right = self.sum.without(left);
                if bin_sum.rows == 0 || left.rows < MIN_LEAF_ROWS || right.rows < MIN_LEAF_ROWS {
                    continue;
                }

                let gain = left.gain() + right.gain() - self.sum.gain();
                if gain > MIN_GAIN && best.is_none_or(|best| gain > best.gain) {
                    best = Some(Split { gain, column, bin });
                }
            }
        }
        best
    }

    /// Divides the rows between two new leaves: node `first_node` and the one after it.
    fn divide(
        &self,
        split: Split,
        first_node: usize,
        binned: &BinnedColumns,
        gradients: &[GradientSum],
    ) -> [Self; 2] {
        let bins = &binned.bins[split.column];
        let (left, right): (Vec<u32>, Vec<u32>) =
            self.rows.iter().partition(|&&row| usize::from(bins[row as usize]) <= split.bin);

        // Only the smaller side is summed. The larger one is the rest of this leaf's histogram.
        let is_left_smaller = left.len() <= right.len();
        let smaller = histogram(binned, if is_left_smaller { &left } else { &right }, gradients);
        let larger =
            self.histogram.iter().zip(&smaller).map(|(total, part)| total.without(*part)).collect();
        let (left_sums, right_sums) =
            if is_left_smaller { (smaller, larger) } else { (larger, smaller) };

        [
            Self::new(first_node, left, left_sums, binned),
            Self::new(first_node + 1, right, right_sums, binned),
        ]
    }

    /// Returns the leaf's contribution to the log-odds: a Newton step, scaled by the learning rate.
    fn value(&self, learning_rate: f64) -> f32 {
        (-learning_rate * self.sum.gradient / (self.sum.hessian + L2_PENALTY)) as f32
    }
}

/// Returns the index of the leaf whose split gains most, and that split. Ties go to the first leaf,
/// for determinism.
fn choose_leaf(leaves: &[Leaf]) -> Option<(usize, Split)> {
    let mut chosen: Option<(usize, Split)> = None;
    for (index, leaf) in leaves.iter().enumerate() {
        if let Some(split) = leaf.best
            && chosen.is_none_or(|(_, best)| split.gain > best.gain)
        {
            chosen = Some((index, split));
        }
    }
    chosen
}

/// Grows a tree from the gradient of each row. Returns it with each row's leaf.
pub(super) fn grow(
    binned: &BinnedColumns,
    gradients: &[GradientSum],
    learning_rate: f64,
) -> (Tree, Vec<u16>) {
    let rows: Vec<u32> = (0..binned.rows as u32).collect();
    let root = histogram(binned, &rows, gradients);
    let mut leaves = vec![Leaf::new(0, rows, root, binned)];
    let mut nodes = vec![Node::leaf(leaves[0].value(learning_rate))];

    while leaves.len() < MAX_LEAVES {
        let Some((index, split)) = choose_leaf(&leaves) else { break };
        let leaf = leaves.swap_remove(index);
        let first_child = nodes.len();
        for child in leaf.divide(split, first_child, binned, gradients) {
            nodes.push(Node::leaf(child.value(learning_rate)));
            leaves.push(child);
        }

        let parent = &mut nodes[leaf.node];
        parent.column = split.column as u16;
        parent.threshold = binned.cuts[split.column][split.bin];
        parent.left = first_child as u16;
        parent.right = first_child as u16 + 1;
    }

    let mut row_leaves = vec![0; binned.rows];
    for leaf in &leaves {
        for &row in &leaf.rows {
            row_leaves[row as usize] = leaf.node as u16;
        }
    }
    (Tree { nodes }, row_leaves)
}
