//! Leaf-wise growth of one tree on binned columns: the leaf that reduces the loss most splits.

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

/// A decision tree. The root is node 0, and children come after their parent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Tree {
    pub nodes: Vec<Node>,
}

impl Tree {
    /// Returns the child of `node` that `row` goes to, or `None` at a leaf.
    pub(super) fn next(&self, node: &Node, row: &[f32]) -> Option<&Node> {
        let right = row[usize::from(node.column)] >= node.threshold;
        (node.right > 0)
            .then(|| &self.nodes[usize::from(if right { node.right } else { node.left })])
    }

    pub(super) fn leaf(&self, row: &[f32]) -> &Node {
        let mut at = &self.nodes[0];
        while let Some(next) = self.next(at, row) {
            at = next;
        }
        at
    }

    /// Returns `true` if the tree has at most `nodes` nodes, every path ends in a leaf, and every
    /// column is below `width`.
    pub(super) fn is_valid(&self, width: usize, nodes: usize) -> bool {
        let few = (1..=nodes).contains(&self.nodes.len());
        few && self.nodes.iter().enumerate().all(|(i, n)| {
            let after =
                |child: u16| usize::from(child) > i && usize::from(child) < self.nodes.len();
            let leaf = n.left == 0 && n.right == 0;
            let split = after(n.left) && after(n.right) && n.threshold.is_finite();
            n.value.is_finite() && usize::from(n.column) < width && (leaf || split)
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
        let cuts: Vec<Vec<f32>> = columns.iter().map(|c| cuts(c)).collect();
        let bins = columns.iter().zip(&cuts).map(|(column, cuts)| {
            column.iter().map(|x| cuts.partition_point(|cut| cut <= x) as u8).collect()
        });
        Self { bins: bins.collect(), rows: columns.first().map_or(0, Vec::len), cuts }
    }
}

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
    distinct.windows(2).map(|w| w[0] / 2.0 + w[1] / 2.0).filter(|c| c.is_finite()).collect()
}

/// Sums of gradients and Hessians, with a row count.
#[derive(Clone, Copy, Debug, Default)]
struct GradientSum {
    gradient: f64,
    hessian: f64,
    rows: u32,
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

    fn gain(self) -> f64 {
        self.gradient * self.gradient / (self.hessian + L2_PENALTY)
    }
}

/// The best split of a leaf.
#[derive(Clone, Copy, Debug)]
struct Split {
    gain: f64,
    column: usize,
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

fn histogram(binned: &BinnedColumns, rows: &[u32], gradients: &[(f64, f64)]) -> Vec<GradientSum> {
    let mut all = vec![GradientSum::default(); binned.bins.len() * BINS];
    for (bins, sums) in binned.bins.iter().zip(all.chunks_exact_mut(BINS)) {
        for &row in rows {
            let (gradient, hessian) = gradients[row as usize];
            sums[usize::from(bins[row as usize])].add(GradientSum { gradient, hessian, rows: 1 });
        }
    }
    all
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
        histogram.iter().take(BINS).for_each(|bin| sum.add(*bin));
        let mut leaf = Self { node, rows, sum, histogram, best: None };
        leaf.best = leaf.split(binned);
        leaf
    }

    fn split(&self, binned: &BinnedColumns) -> Option<Split> {
        let mut best: Option<Split> = None;
        for (column, cuts) in binned.cuts.iter().enumerate() {
            let sums = &self.histogram[column * BINS..][..BINS];
            let mut left = GradientSum::default();
            for (bin, here) in sums.iter().enumerate().take(cuts.len()) {
                left.add(*here);
                let right = self.sum.without(left);
                if here.rows == 0 || left.rows < MIN_LEAF_ROWS || right.rows < MIN_LEAF_ROWS {
                    continue;
                }
                let gain = left.gain() + right.gain() - self.sum.gain();
                if gain > 1e-9 && best.is_none_or(|b| gain > b.gain) {
                    best = Some(Split { gain, column, bin });
                }
            }
        }
        best
    }

    fn value(&self, learning_rate: f64) -> f32 {
        (-learning_rate * self.sum.gradient / (self.sum.hessian + L2_PENALTY)) as f32
    }
}

/// Grows a tree from the rows' `(gradient, hessian)` pairs. Returns it with each row's leaf.
pub(super) fn grow(
    binned: &BinnedColumns,
    gradients: &[(f64, f64)],
    learning_rate: f64,
) -> (Tree, Vec<u16>) {
    let all: Vec<u32> = (0..binned.rows as u32).collect();
    let root = histogram(binned, &all, gradients);
    let mut leaves = vec![Leaf::new(0, all, root, binned)];
    let node = |value| Node { value, threshold: 0.0, column: 0, left: 0, right: 0 };
    let mut nodes = vec![node(leaves[0].value(learning_rate))];
    while leaves.len() < MAX_LEAVES {
        // Ties go to the first leaf, for determinism.
        let mut chosen: Option<(usize, Split)> = None;
        for (i, leaf) in leaves.iter().enumerate() {
            if let Some(split) = leaf.best
                && chosen.is_none_or(|(_, c)| split.gain > c.gain)
            {
                chosen = Some((i, split));
            }
        }
        let Some((at, split)) = chosen else { break };
        let leaf = leaves.swap_remove(at);
        let bins = &binned.bins[split.column];
        let (left, right): (Vec<u32>, Vec<u32>) =
            leaf.rows.iter().partition(|&&r| usize::from(bins[r as usize]) <= split.bin);
        let is_left_smaller = left.len() <= right.len();
        let few = histogram(binned, if is_left_smaller { &left } else { &right }, gradients);
        let many = leaf.histogram.iter().zip(&few).map(|(all, few)| all.without(*few)).collect();
        let (left_sums, right_sums) = if is_left_smaller { (few, many) } else { (many, few) };
        let first = nodes.len();
        let left = Leaf::new(first, left, left_sums, binned);
        let right = Leaf::new(first + 1, right, right_sums, binned);
        nodes.extend([node(left.value(learning_rate)), node(right.value(learning_rate))]);
        let parent = &mut nodes[leaf.node];
        parent.column = split.column as u16;
        parent.threshold = binned.cuts[split.column][split.bin];
        (parent.left, parent.right) = (first as u16, first as u16 + 1);
        leaves.extend([left, right]);
    }
    let mut row_leaves = vec![0; binned.rows];
    for leaf in &leaves {
        leaf.rows.iter().for_each(|&r| row_leaves[r as usize] = leaf.node as u16);
    }
    (Tree { nodes }, row_leaves)
}
