//! Trains the weights of the process model on a table of labelled starts.

use super::model::INTERCEPT;
use super::terms::{TermKeys, Terms, term_key};
use super::tree::MIN_NOVEL_SCORE;
use crate::Error;
use domain::event::Process;
use fitting::sparse::{SparseLogistic, SparseRow};
use std::collections::{BTreeMap, BTreeSet};

/// The inverse of the strength of the L2 penalty.
const COST: f64 = 10.0;

/// The rows in which a term must occur. One that occurs once only identifies its row.
const MIN_ROWS_PER_TERM: usize = 2;

/// One row of the training table.
#[derive(Clone, Copy, Debug)]
pub struct LabelledStart<'t> {
    pub process: Process<'t>,
    pub is_attack: bool,
}

/// Returns the weights as text, with one term per line. The same rows give the same text.
pub fn train(starts: &[LabelledStart<'_>]) -> Result<String, Error> {
    let mut names = BTreeMap::new();
    let mut distinct = BTreeSet::new();
    for start in starts {
        let terms = Terms::of(&start.process);
        names.extend(terms.phrases().chain(terms.context()).map(|name| (term_key(&name), name)));
        let TermKeys { words, context } = terms.keys();
        distinct.insert((words, context, start.is_attack));
    }

    let mut occurrences: BTreeMap<u64, usize> = BTreeMap::new();
    for key in distinct.iter().flat_map(|(words, context, _)| words.iter().chain(context)) {
        *occurrences.entry(*key).or_default() += 1;
    }
    names.retain(|key, _| occurrences.get(key) >= Some(&MIN_ROWS_PER_TERM));
    let columns: BTreeMap<u64, usize> = names.keys().copied().zip(0..).collect();

    let row = |(words, context, is_positive)| {
        let keys = TermKeys { words, context };
        let cells = keys.values().filter_map(|(key, value)| Some((*columns.get(&key)?, value)));
        SparseRow { cells: cells.collect(), is_positive }
    };
    let rows: Vec<SparseRow> = distinct.into_iter().map(row).collect();
    let model = SparseLogistic::fit(&rows, columns.len(), COST).ok_or(Error::OneClass)?;

    let log_odds = |row: &SparseRow| {
        let terms =
            row.cells.iter().map(|(column, value)| model.weights[*column] * f64::from(*value));
        model.intercept + terms.sum::<f64>()
    };
    if rows.iter().all(|row| log_odds(row) < f64::from(MIN_NOVEL_SCORE)) {
        return Err(Error::TooWeak);
    }

    let weights: BTreeMap<String, f64> = names.into_values().zip(model.weights).collect();
    let lines = weights.iter().map(|(name, weight)| format!("{name}\t{weight:.3}\n"));
    Ok(format!("{INTERCEPT}\t{:.3}\n", model.intercept) + &lines.collect::<String>())
}
