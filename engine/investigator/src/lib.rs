//! Investigates an incident as an analyst would: by searching for what its parties did.
//!
//! ```text
//! incident ─> leads ─> questions ─> (the caller searches) ─> sightings ─> trail ─> steps
//!               ^                                                          │
//!               └──────────────────── up to three rounds ──────────────────┘
//! ```
//!
//! A *lead* is a name to search for. A *sighting* stands for equal events in the answers, whoever
//! caused them, and the *trail* is the part of them that the intruder did. The result does not
//! depend on the order of the events, so the archive and a pass over files give the same.
//!
//! Start with [`Inquiry`].

mod case;
mod inquiries;
mod inquiry;
mod question;
mod sighting;
mod sightings;
mod steps;
mod trail;

pub use case::{Guessers, Sign};
pub use inquiries::Inquiries;
pub use inquiry::Inquiry;
pub use question::Question;

#[cfg(test)]
mod tests;

#[cfg(test)]
testkit::install_content!();
