//! Bit-sliced traversal: each split routes a whole tile of rows with a few logical operations.
//!
//! A row goes right at exactly those splits of a column whose thresholds its value reaches, so one
//! search per value yields the outcome of every split in the forest. A set of rows then descends
//! each tree as a bit mask. Path lengths are added in tree order, as for a single row.
//!
//! A *tile* is up to 256 rows. Each tree has 256 *leaf slots*, and a slot's number spells the path
//! to it, with a 1 for each right turn. The children of heap position `i` are `2i` and `2i + 1`.

use super::tree::{DEPTH, SLOTS, Tree};
use crate::rank::RankIndex;
use crate::simd::vectorized;

/// Words in a set of rows: one AVX2 register.
const WORDS: usize = 4;

const TILE_ROWS: usize = WORDS * 64;

/// One bit for each row of a tile. See [`ROW_BITS`] for their order.
type RowSet = [u64; WORDS];

const NO_ROWS: RowSet = [0; WORDS];

/// The splits of a forest, arranged by threshold and by tree.
#[derive(Debug)]
pub(super) struct SlicedForest {
    columns: Vec<ColumnThresholds>,
    /// For each tree, its splits level by level.
    trees: Vec<Box<[Split]>>,
}

/// The distinct thresholds of all splits on one column.
#[derive(Debug)]
struct ColumnThresholds {
    thresholds: RankIndex,
    /// The column's part of the table of outcomes. Entry `n` has the rows that reach at least `n`
    /// thresholds.
    range: std::ops::Range<usize>,
}

#[derive(Clone, Copy, Debug)]
struct Split {
    /// The index in the table of outcomes of the rows that reach the threshold.
    outcome: u16,
    /// The heap position.
    position: u8,
    level: u8,
}

impl SlicedForest {
    pub(super) fn new(trees: &[Tree], width: usize) -> Self {
        let mut thresholds = vec![Vec::new(); width];
        for (_, node) in trees.iter().flat_map(Tree::splits) {
            thresholds[node.column as usize].push(node.threshold);
        }

        let mut columns = Vec::with_capacity(width);
        let mut end = 0;
        for mut column in thresholds {
            column.sort_unstable_by(f32::total_cmp);
            column.dedup();
            let range = end..end + column.len() + 1;
            end = range.end;
            // A value reaches a threshold if it exceeds the next smaller number.
            let thresholds = RankIndex::new(column.into_iter().map(f32::next_down));
            columns.push(ColumnThresholds { thresholds, range });
        }

        let trees = trees.iter().map(|tree| index_splits(tree, &columns)).collect();
        Self { columns, trees }
    }

    /// Returns the total path length in `trees` of each row of a `rows x width` matrix.
    pub(super) fn path_lengths(&self, trees: &[Tree], rows: &[f32]) -> Vec<f32> {
        let width = self.columns.len();
        let count = rows.len() / width;
        // `add_lengths` works on eight rows at a time, so the sums are padded.
        let mut sums = vec![0.0; count.next_multiple_of(8)];
        let outcome_count = self.columns.last().map_or(0, |column| column.range.end);
        let mut outcomes = Vec::with_capacity(outcome_count);

        for (tile, sums) in rows.chunks(TILE_ROWS * width).zip(sums.chunks_mut(TILE_ROWS)) {
            vectorized(
                #[inline(always)]
                || self.compare(tile, &mut outcomes),
            );
            vectorized(
                #[inline(always)]
                || self.add_lengths(trees, &outcomes, sums),
            );
        }

        sums.truncate(count);
        sums
    }

    /// Fills the table of outcomes for the rows of a tile.
    #[inline(always)]
    fn compare(&self, tile: &[f32], outcomes: &mut Vec<RowSet>) {
        let width = self.columns.len();
        let row_count = tile.len() / width;
        let values = &mut [0.0; TILE_ROWS][..row_count];
        let ranks = &mut [0; TILE_ROWS][..row_count];
        outcomes.clear();

        for (column, ColumnThresholds { thresholds, range }) in self.columns.iter().enumerate() {
            for (value, row) in values.iter_mut().zip(tile.chunks_exact(width)) {
                *value = row[column];
            }
            thresholds.count_all_below(values, ranks);

            outcomes.resize(range.end, NO_ROWS);
            let outcomes = &mut outcomes[range.clone()];
            for (rank, &(word, bit)) in ranks.iter().zip(&ROW_BITS) {
                outcomes[*rank as usize][word % WORDS] |= bit;
            }

            // A row that reaches a threshold also reaches all lower ones.
            let mut higher = NO_ROWS;
            for rows in outcomes.iter_mut().rev() {
                higher = toggle(higher, *rows);
                *rows = higher;
            }
        }
    }

    /// Adds the path lengths of a tile's rows in each tree to `sums`.
    #[inline(always)]
    fn add_lengths(&self, trees: &[Tree], outcomes: &[RowSet], sums: &mut [f32]) {
        // All rows start at the root.
        let mut reached = [[u64::MAX; WORDS]; 2 * SLOTS];
        for (splits, tree) in self.trees.iter().zip(trees) {
            let slots = transpose(descend(splits, outcomes, &mut reached));
            let lengths = &*tree.lengths;

            let (sum_chunks, _) = sums.as_chunks_mut::<8>();
            for (sums, slots) in sum_chunks.iter_mut().zip(slots.as_flattened()) {
                let found = slots.to_le_bytes().map(|slot| lengths[usize::from(slot)]);
                *sums = std::array::from_fn(|row| sums[row] + found[row]);
            }
        }
    }
}

/// Returns a tree's splits, each with the index of its outcome.
fn index_splits(tree: &Tree, columns: &[ColumnThresholds]) -> Box<[Split]> {
    tree.splits()
        .map(|(position, node)| {
            let ColumnThresholds { thresholds, range } = &columns[node.column as usize];
            // The table has at most an entry per split and one per column, which makes under
            // 26,000, so the index fits.
            let outcome = (range.start + thresholds.count_below(node.threshold)) as u16;
            Split { outcome, position, level: position.ilog2() as u8 }
        })
        .collect()
}

/// The word and the bit of each row, placed so that [`transpose`] returns the rows in order.
static ROW_BITS: [(usize, u64); TILE_ROWS] = {
    let mut bits = [(0, 0); TILE_ROWS];
    let mut row = 0;
    while row < TILE_ROWS {
        bits[row] = (row / 8 % WORDS, 1 << (row % 8 * 8 + row / (8 * WORDS)));
        row += 1;
    }
    bits
};

/// Returns the symmetric difference: the union of disjoint sets, or a set without a subset.
#[inline(always)]
fn toggle(a: RowSet, b: RowSet) -> RowSet {
    std::array::from_fn(|word| a[word] ^ b[word])
}

/// Returns the rows that turn right on each level, deepest first: the bits of their leaf slots.
/// `reached` is scratch space for the rows at each heap position. Only the root's entry must be set
/// on entry, because every other one is written before it is read.
#[inline(always)]
fn descend(
    splits: &[Split],
    outcomes: &[RowSet],
    reached: &mut [RowSet; 2 * SLOTS],
) -> [RowSet; DEPTH] {
    // `total` is the XOR of all right turns so far, and `totals` its value at the end of each
    // level. Unlike one accumulator per level, it needs no inner loop and stays in a register.
    let mut total = NO_ROWS;
    let mut totals = [NO_ROWS; DEPTH];
    for split in splits {
        let position = usize::from(split.position);
        let rows = reached[position];
        let outcome = outcomes[usize::from(split.outcome)];
        let right: RowSet = std::array::from_fn(|word| rows[word] & outcome[word]);
        reached[2 * position] = toggle(rows, right);
        reached[2 * position + 1] = right;

        total = toggle(total, right);
        totals[usize::from(split.level) % DEPTH] = total;
    }

    // A level's right turns are the difference between its total and that of the level above.
    let deepest_level = splits.last().map_or(0, |split| split.level.into());
    totals[deepest_level..].fill(total);
    std::array::from_fn(|bit| match DEPTH - 1 - bit {
        0 => totals[0],
        level => toggle(totals[level], totals[level - 1]),
    })
}

/// Turns eight sets of rows into one byte per row, by transposing 8x8 blocks of bits (Warren,
/// "Hacker's Delight", 7-3).
#[inline(always)]
fn transpose(mut sets: [RowSet; DEPTH]) -> [RowSet; DEPTH] {
    swap_blocks::<1>(&mut sets, 0x55);
    swap_blocks::<2>(&mut sets, 0x33);
    swap_blocks::<4>(&mut sets, 0x0f);
    sets
}

/// Swaps the off-diagonal `SIZE x SIZE` blocks of bits. `mask` selects the low block of each pair.
#[inline(always)]
fn swap_blocks<const SIZE: usize>(sets: &mut [RowSet; DEPTH], mask: u8) {
    let mask = u64::from_le_bytes([mask; 8]);
    for pair in 0..DEPTH / 2 {
        // Enumerate the indices that have the bit `SIZE` clear.
        let low = pair / SIZE * 2 * SIZE + pair % SIZE;
        let first = sets[low];
        let second = sets[low + SIZE];
        let swapped: RowSet =
            std::array::from_fn(|word| (first[word] >> SIZE ^ second[word]) & mask);
        sets[low] = toggle(first, swapped.map(|word| word << SIZE));
        sets[low + SIZE] = toggle(second, swapped);
    }
}
