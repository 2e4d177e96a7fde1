//! Detects whether a finding adds a higher severity, a tactic or a victim to an incident.
//! Such growth justifies another notification, and can overturn an analyst's earlier decision.
//!
//! A finding's class stands for its ATT&CK tactic.

use domain::targets::{replicated_targets, target_account};
use domain::{Finding, FindingClass, Severity, Text};
use std::collections::BTreeSet;

/// The severity, tactics and victims of some findings.
#[derive(Default)]
pub struct Extent<'a> {
    pub severity: Severity,
    pub classes: BTreeSet<FindingClass>,
    pub victims: BTreeSet<&'a Text>,
}

/// Returns the accounts and hosts that the attacker reached. The targets of a scan or of failed
/// guessing are left out, because they change all the time.
fn victims(finding: &Finding) -> impl Iterator<Item = &Text> {
    // An account is recorded as a target only if a guess succeeded.
    let has_access = finding.class == FindingClass::LateralMovement
        || replicated_targets(finding).any(|target| target_account(target).is_some());
    replicated_targets(finding).filter(move |_| has_access)
}

impl<'a> Extent<'a> {
    pub fn of(findings: impl IntoIterator<Item = &'a Finding>) -> Self {
        let mut extent = Self::default();
        for finding in findings {
            extent.severity = extent.severity.max(finding.severity);
            if finding.severity >= Severity::Medium {
                extent.classes.insert(finding.class);
                extent.victims.extend(victims(finding));
            }
        }
        extent
    }

    /// Returns whether `finding` is more severe, or adds a tactic or a victim. Low findings do not
    /// count, because the responders' own work causes them.
    pub fn is_exceeded_by(&self, finding: &Finding) -> bool {
        if finding.severity < Severity::Medium {
            return false;
        }
        // An anomaly is unclassified, and so stands for no tactic.
        let is_new_tactic =
            finding.class != FindingClass::Anomaly && !self.classes.contains(&finding.class);

        finding.severity > self.severity
            || is_new_tactic
            || victims(finding).any(|victim| !self.victims.contains(victim))
    }
}
