//! Finds *runs*: adjacent rows with the same value. A segment puts similar rows together, so a scan
//! that works on runs takes far fewer steps than one that works on rows.

/// The values that are compared without a branch, which lets the compiler use vector instructions.
const BLOCK: usize = 32;

/// Splits `values` into runs.
pub(crate) fn runs<T: Copy + Eq>(mut values: &[T]) -> impl Iterator<Item = &[T]> {
    std::iter::from_fn(move || values.split_off(..first_run_len(values)?))
}

/// Splits ascending `rows` wherever a run of `values` ends. `values` covers the whole row group.
pub(crate) fn rows_by_run<'r, T: Copy + Eq>(
    mut rows: &'r [usize],
    values: &[T],
) -> impl Iterator<Item = &'r [usize]> {
    std::iter::from_fn(move || {
        let start = *rows.first()?;
        let length = first_run_len(&values[start..])?;
        let candidates = &rows[..length.min(rows.len())];
        rows.split_off(..candidates.partition_point(|row| *row < start + length))
    })
}

fn first_run_len<T: Copy + Eq>(values: &[T]) -> Option<usize> {
    let first = *values.first()?;
    let is_uniform = |block: &&[T; BLOCK]| {
        block[BLOCK - 1] == first && block.iter().fold(true, |all, value| all & (*value == first))
    };

    let (blocks, _) = values.as_chunks::<BLOCK>();
    let in_blocks = BLOCK * blocks.iter().take_while(is_uniform).count();
    Some(in_blocks + values[in_blocks..].iter().take_while(|value| **value == first).count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_of_any_length_end_where_the_value_changes() {
        let values = Vec::from_iter((1..100).flat_map(|length| vec![length; length]));
        assert!(runs(&values).eq(values.chunk_by(|a, b| a == b)));

        for step in [1, 2, 45] {
            let rows = Vec::from_iter((0..values.len()).step_by(step));
            assert!(rows_by_run(&rows, &values).eq(rows.chunk_by(|a, b| values[*a] == values[*b])));
        }
    }

    #[test]
    fn other_value_within_a_block_ends_the_run() {
        let mut values = [0; BLOCK];
        values[7] = 1;
        assert!(runs(&values).map(<[_]>::len).eq([7, 1, BLOCK - 8]));
    }
}
