//! Encodes raw features into detector inputs. A number becomes the mean of its standardized,
//! clipped signed logarithm and its rank among the training rows (`numeric`). A category becomes
//! its surprisal, −ln of its smoothed training frequency (`table`).
//!
//! The encoder also stores the baselines that explanations use: quantiles for numbers and
//! frequencies for categories. Each row is encoded independently, so it gives the same bits alone
//! and in a matrix. Logarithms use only basic IEEE operations, so the bits are also identical on
//! every machine.

use crate::schema::{FeatureGroup, Schema};
use ndarray::{Array2, ArrayView2, ArrayViewMut1};
use serde::{Deserialize, Serialize};

mod numeric;
mod table;
use numeric::NumericEncoder;
pub use numeric::{BASELINE, CLIP, DEVIATION_FLOOR};
use table::CategoryEncoder;
pub use table::MAX_CATEGORY_VALUES;

/// Per-column statistics for one schema, fitted to benign rows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "StoredEncoder", into = "StoredEncoder")]
pub struct Encoder {
    numeric: Vec<NumericEncoder>,
    categories: Vec<CategoryEncoder>,
    rows: u64,
}

/// The serialized form: columns in schema order, category values sorted by hash.
#[derive(Serialize, Deserialize)]
struct StoredEncoder {
    rows: u64,
    numeric: Vec<NumericEncoder>,
    categories: Vec<table::CategoryStats>,
}

impl From<Encoder> for StoredEncoder {
    fn from(encoder: Encoder) -> Self {
        let categories = encoder.categories.into_iter().map(CategoryEncoder::into_parts).collect();
        Self { rows: encoder.rows, numeric: encoder.numeric, categories }
    }
}

impl TryFrom<StoredEncoder> for Encoder {
    type Error = String;

    fn try_from(stored: StoredEncoder) -> Result<Self, String> {
        if let Some(bad) = stored.numeric.iter().find(|encoder| !encoder.is_valid()) {
            return Err(format!("invalid numeric column: {bad:?}"));
        }

        let column = |stats| CategoryEncoder::from_parts(stats, stored.rows);
        let categories = stored.categories.into_iter().map(column).collect::<Result<_, _>>()?;
        Ok(Self { numeric: stored.numeric, categories, rows: stored.rows })
    }
}

impl Encoder {
    /// Fits an encoder to benign rows. `raw` is `rows x schema.numeric` and `categories` is `rows x
    /// schema.categories`. NaN counts as 0. With no rows, every number encodes to 0 and every
    /// category is treated as unseen.
    pub fn fit(schema: &Schema, raw: &Array2<f32>, categories: &Array2<u64>) -> Self {
        assert_eq!(raw.ncols(), schema.numeric.len());
        assert_eq!(categories.ncols(), schema.categories.len());

        let numeric =
            raw.columns().into_iter().map(|column| NumericEncoder::fit(column.to_vec())).collect();
        let rows = raw.nrows() as u64;
        let categories = categories.columns().into_iter().zip(&schema.categories);
        let categories = categories.map(|(values, column)| match column.group {
            // Identity columns, such as the account, are compared with the account's own history
            // instead. Fitting no values makes them all encode to 0.
            FeatureGroup::Identity => CategoryEncoder::fit(Vec::new()),
            _ => CategoryEncoder::fit(values.to_vec()),
        });
        Self { numeric, categories: categories.collect(), rows }
    }

    /// Encodes rows into a `rows x (numeric + categories)` matrix.
    pub fn encode(&self, raw: ArrayView2<f32>, categories: ArrayView2<u64>) -> Array2<f32> {
        let width = self.width();
        let mut out = vec![0.0f32; raw.nrows() * width];

        // Column order keeps each table in cache.
        let mut values = vec![0.0; raw.nrows()];
        let mut scratch = vec![0; raw.nrows()];
        for (index, (column, encoder)) in raw.columns().into_iter().zip(&self.numeric).enumerate() {
            ArrayViewMut1::from(&mut values[..]).assign(&column);
            encoder.encode_all(&mut values, &mut scratch);
            for (row, value) in out.chunks_exact_mut(width).zip(&values) {
                row[index] = *value;
            }
        }

        let category_columns = categories.columns().into_iter().zip(&self.categories);
        for (index, (column, encoder)) in (self.numeric.len()..).zip(category_columns) {
            for (row, hash) in out.chunks_exact_mut(width).zip(column) {
                row[index] = encoder.surprisal(*hash);
            }
        }

        let shape = (raw.nrows(), width);
        // `out` has exactly this shape, so the fallback is never used.
        Array2::from_shape_vec(shape, out).unwrap_or_else(|_| Array2::zeros(shape))
    }

    /// Encodes one row into `out`, which must have [`width`](Self::width) elements.
    pub fn encode_row(&self, raw: &[f32], categories: &[u64], out: &mut [f32]) {
        let (numbers, surprisals) = out.split_at_mut(self.numeric.len().min(out.len()));
        for ((out, &value), encoder) in numbers.iter_mut().zip(raw).zip(&self.numeric) {
            *out = encoder.encode(value);
        }
        for ((out, &hash), encoder) in surprisals.iter_mut().zip(categories).zip(&self.categories) {
            *out = encoder.surprisal(hash);
        }
    }

    /// Encodes one value of a numeric column. Returns 0 if the column is not numeric.
    pub fn encode_numeric(&self, column: usize, value: f32) -> f32 {
        self.numeric.get(column).map_or(0.0, |encoder| encoder.encode(value))
    }

    /// Returns the number of encoded columns: the numeric ones, then one per category.
    pub fn width(&self) -> usize {
        self.numeric.len() + self.categories.len()
    }

    pub fn is_compatible(&self, schema: &Schema) -> bool {
        self.numeric.len() == schema.numeric.len()
            && self.categories.len() == schema.categories.len()
    }

    /// Returns the 5th, 50th and 95th percentiles of a numeric column's training values, in its
    /// native unit. Returns zeros if the column is not numeric.
    pub fn baseline(&self, column: usize) -> [f32; 3] {
        self.numeric.get(column).map_or([0.0; 3], |encoder| encoder.stored.quantiles)
    }

    /// Returns the training frequency of a value, or 0 if it is unseen. `column` counts from the
    /// first category.
    pub fn frequency(&self, column: usize, hash: u64) -> f32 {
        let count = self.categories.get(column).map_or(0, |encoder| encoder.count(hash));
        if self.rows == 0 { 0.0 } else { (count as f64 / self.rows as f64) as f32 }
    }

    /// Returns the most frequent training value, or `None` if there were no rows. Ties go to the
    /// smaller hash. `column` counts from the first category.
    pub fn most_frequent(&self, column: usize) -> Option<u64> {
        self.categories.get(column).and_then(CategoryEncoder::most_frequent)
    }

    /// Returns the native value that encodes to `encoded` in a numeric column. Returns the constant
    /// for a constant column, and 0 if the column is not numeric.
    pub fn decode_numeric(&self, column: usize, encoded: f32) -> f32 {
        self.numeric.get(column).map_or(0.0, |encoder| encoder.decode(encoded))
    }
}

/// Returns sign(x)·ln(1 + |x|) for a finite `x`.
#[inline(always)]
pub(crate) fn signed_log(x: f32) -> f64 {
    ln_from_one(1.0 + f64::from(x.abs())).copysign(f64::from(x))
}

/// Returns ln(y) for a finite `y` ≥ 1, with a relative error below 1e-11, using only basic
/// operations. Writes y = m·2^e with m near 1, and evaluates the series for ln m = 2·artanh((m −
/// 1)/(m + 1)).
#[inline(always)]
pub(crate) fn ln_from_one(y: f64) -> f64 {
    const SQRT_HALF: u64 = 0x3fe6_a09e_667f_3bcd;

    let bits = y.to_bits();
    // Offset by √½, so that m lies in [√½, √2) and small arguments lose no precision.
    let offset = bits.wrapping_sub(SQRT_HALF);
    // This is a signed shift of `offset` by 52. It is done on the high half, because baseline SIMD
    // has no signed shift of 64 bits.
    let exponent = (offset >> 32) as i32 >> 20;
    let m = f64::from_bits(bits.wrapping_sub(offset >> 52 << 52));

    let s = (m - 1.0) / (m + 1.0);
    let q = s * s;
    let high = q * (1.0 / 9.0 + q * (1.0 / 11.0 + q * (1.0 / 13.0 + q * (1.0 / 15.0))));
    let series = 1.0 + q * (1.0 / 3.0 + q * (1.0 / 5.0 + q * (1.0 / 7.0 + high)));
    f64::from(exponent) * std::f64::consts::LN_2 + 2.0 * s * series
}

#[cfg(test)]
mod tests;
