//! The detectors, one per module, and the catalogue that lists them.

use crate::detector::CatalogueEntry;

pub mod bayes;
pub mod forest;
pub mod labelled;
pub mod neighbours;
pub mod sequence;
pub mod users;

/// All detectors, in the order in which votes are displayed.
pub const CATALOGUE: &[CatalogueEntry] = &[
    forest::ENTRY,
    sequence::ENTRY,
    bayes::ENTRY,
    neighbours::ENTRY,
    users::ENTRY,
    labelled::ENTRY,
];

#[cfg(test)]
pub(crate) mod tests;
