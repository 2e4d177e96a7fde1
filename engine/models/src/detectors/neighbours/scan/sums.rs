//! SIMD kernels that compare a quantized row with all points.
//!
//! The nearest-neighbour search uses them to rule out stored *points* that are far from a row. A
//! point's *rounding error* is the most that its quantization adds to a distance. It is subtracted,
//! so that a near point is never ruled out.
//!
//! The compiler targets only baseline instructions and does not emit the instruction that sums
//! eight absolute byte differences. The hot loop therefore has an AVX2 version, selected when a
//! sample is loaded. The sums are integers, so both versions agree exactly.
//!
//! A quantized value is one byte, so a 64-bit *word* holds one chunk. SAD is the sum of absolute
//! differences.

use super::{CHUNK_WIDTH, LANES};

/// Number of points per register, one word each.
const WORDS: usize = 4;

const REGISTERS: usize = LANES / WORDS;

/// The bytes of eight columns for all points in a group, one word per point.
pub(super) type GroupChunk = [[u64; WORDS]; REGISTERS];

pub(super) type Sums = [i16; LANES];

/// The sums of a group and their minimum.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct GroupSums {
    pub sums: Sums,
    pub min: i16,
}

/// A kernel that sums the absolute byte differences between points (`groups x chunks`) and a row,
/// minus each point's rounding error. 128 columns that differ by 255 still fit in an `i16`.
pub(super) type SadKernel = fn(&[GroupChunk], &[u64], &[Sums], &mut [GroupSums]);

/// Returns the register and word in which a lane's point is stored. The AVX2 kernel packs four
/// registers into 16 sums: word 0 of each register, then word 1 of each, and so on. Storing the
/// points in that order makes the sums come out in lane order.
pub(super) fn lane_position(lane: usize) -> (usize, usize) {
    (lane / 16 * 4 + lane % 4, lane % 16 / 4)
}

/// Returns the fastest kernel that this CPU supports.
pub(super) fn select_kernel() -> SadKernel {
    #[cfg(target_arch = "x86_64")]
    #[expect(unsafe_code, reason = "AVX2 is detected at runtime and is four times faster")]
    if std::arch::is_x86_feature_detected!("avx2") {
        // SAFETY: the function's only requirement is AVX2, which was detected above.
        return |points, row, rounding_error, out| unsafe {
            avx2::sum_abs_diffs(points, row, rounding_error, out)
        };
    }
    sum_abs_diffs
}

#[cfg(target_arch = "x86_64")]
mod avx2 {
    use super::{GroupChunk, GroupSums, REGISTERS, Sums, WORDS, subtract_rounding};
    use std::arch::x86_64::{
        __m256i, _mm256_add_epi64, _mm256_extract_epi64, _mm256_or_si256, _mm256_sad_epu8,
        _mm256_set1_epi64x, _mm256_setr_epi64x, _mm256_setzero_si256, _mm256_slli_epi64,
    };

    #[target_feature(enable = "avx2")]
    pub(super) fn sum_abs_diffs(
        points: &[GroupChunk],
        row: &[u64],
        rounding_error: &[Sums],
        out: &mut [GroupSums],
    ) {
        let groups = points.chunks_exact(points.len() / rounding_error.len());
        for ((group, rounding_error), out) in groups.zip(rounding_error).zip(out) {
            let mut sums = [_mm256_setzero_si256(); REGISTERS];
            for (points, &row) in group.iter().zip(row) {
                let row = _mm256_set1_epi64x(row as i64);
                for (sum, words) in sums.iter_mut().zip(points) {
                    *sum = _mm256_add_epi64(*sum, _mm256_sad_epu8(load(words), row));
                }
            }
            *out = subtract_rounding(gather(sums), rounding_error);
        }
    }

    #[target_feature(enable = "avx2")]
    fn load([a, b, c, d]: &[u64; WORDS]) -> __m256i {
        _mm256_setr_epi64x(*a as i64, *b as i64, *c as i64, *d as i64)
    }

    /// Packs the sums, which all fit in 16 bits, in the order of [`super::lane_position`].
    #[target_feature(enable = "avx2")]
    fn gather([a, b, c, d, e, f, g, h]: [__m256i; REGISTERS]) -> Sums {
        let mut lanes = Sums::default();
        let (halves, _) = lanes.as_chunks_mut::<16>();
        for (half, [a, b, c, d]) in halves.iter_mut().zip([[a, b, c, d], [e, f, g, h]]) {
            let ab = _mm256_or_si256(a, _mm256_slli_epi64::<16>(b));
            let cd = _mm256_or_si256(c, _mm256_slli_epi64::<16>(d));
            let all = _mm256_or_si256(ab, _mm256_slli_epi64::<32>(cd));

            let words = [
                _mm256_extract_epi64::<0>(all),
                _mm256_extract_epi64::<1>(all),
                _mm256_extract_epi64::<2>(all),
                _mm256_extract_epi64::<3>(all),
            ];
            let (fours, _) = half.as_chunks_mut::<4>();
            for (four, word) in fours.iter_mut().zip(words) {
                *four = [0, 16, 32, 48].map(|shift| (word >> shift) as i16);
            }
        }
        lanes
    }
}

/// The portable kernel. `rounding_error` and `out` have one entry per group.
fn sum_abs_diffs(
    points: &[GroupChunk],
    row: &[u64],
    rounding_error: &[Sums],
    out: &mut [GroupSums],
) {
    let groups = points.chunks_exact(points.len() / rounding_error.len());
    for ((group, rounding_error), out) in groups.zip(rounding_error).zip(out) {
        let sums = std::array::from_fn(|lane| {
            let (register, word) = lane_position(lane);
            let differences = group.iter().zip(row).map(|(points, row)| {
                differences(points[register][word].to_le_bytes(), row.to_le_bytes())
            });
            differences.sum()
        });
        *out = subtract_rounding(sums, rounding_error);
    }
}

#[inline(always)]
fn subtract_rounding(mut sums: Sums, rounding_error: &Sums) -> GroupSums {
    for (sum, error) in sums.iter_mut().zip(rounding_error) {
        *sum = sum.saturating_sub(*error);
    }
    GroupSums { sums, min: sums.iter().fold(i16::MAX, |min, &sum| min.min(sum)) }
}

fn differences(point: [u8; CHUNK_WIDTH], row: [u8; CHUNK_WIDTH]) -> i16 {
    (0..CHUNK_WIDTH).map(|i| i16::from(point[i].abs_diff(row[i]))).sum()
}

#[cfg(test)]
mod tests {
    use super::super::MAX_CHUNKS;
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn simd_and_scalar_kernels_agree(
            words in prop::collection::vec(
                prop_oneof![any::<u64>(), Just(0), Just(u64::MAX)],
                MAX_CHUNKS * (1 + 3 * LANES),
            ),
            used in 1..=MAX_CHUNKS,
            rounding_error in
                prop::collection::vec(prop_oneof![0..400i16, Just(i16::MIN)], 3 * LANES),
        ) {
            let (row, words) = words.split_at(MAX_CHUNKS);
            let words: Vec<[u64; WORDS]> = words.as_chunks().0.to_vec();
            let points: Vec<GroupChunk> = words.as_chunks().0.to_vec();
            let (points, rounding_error) =
                (&points[..3 * used], rounding_error.as_chunks::<LANES>().0);
            let sums = |kernel: SadKernel| {
                let mut out = [GroupSums::default(); 3];
                kernel(points, row, rounding_error, &mut out);
                out
            };
            prop_assert_eq!(sums(select_kernel()), sums(sum_abs_diffs));
        }
    }
}
