//! The results of placing events, which the caller must store.

use crate::activity::Evidence;
use domain::activity::Weight;
use domain::terms::{TermKind, TermRank};
use domain::timeline::Match;
use domain::{FindingId, Severity};

/// A term for the filing of a finding.
#[derive(Debug)]
pub struct FiledTerm {
    pub finding: FindingId,
    pub kind: TermKind,
    pub rank: TermRank,
    pub text: String,
}

#[derive(Debug, Default)]
pub struct News {
    pub terms: Vec<FiledTerm>,
    /// The plain steps of confirmed activities, each with the finding whose timeline it joins.
    pub related: Vec<Match>,
}

impl News {
    pub(crate) fn file(&mut self, evidence: &Evidence, kind: TermKind, text: String) {
        // A finding with many activities must keep those that are hostile.
        let is_hostile = evidence.weight == Weight::Hostile;
        let severity = if is_hostile { Severity::Critical } else { evidence.severity };
        let rank = TermRank::new(severity, evidence.time);
        self.terms.push(FiledTerm { finding: evidence.finding, kind, rank, text });
    }
}
