//! Records operator changes in the node's log and the cluster's audit log.

use super::Inner;
use regions::control_log::Command;
use regions::control_log::access::Access;
use regions::control_log::audit::Entry;
use regions::control_log::limits::AUDIT_BYTES;
use std::sync::atomic::Ordering;
use threat::Text;

impl Inner {
    /// Records a performed or denied change and its outcome.
    pub(super) async fn note(&self, who: &str, change: &str, outcome: &str) {
        tracing::info!(target: "audit", "audit: {who}: {change}: {outcome}");
        // Releases without an audit log cannot decode these entries. Once users or tokens exist, no
        // such node is a member.
        if self.consensus.read(|log| *log.access() == Access::default()).1 {
            return;
        }
        let (what, detail) = split(change);
        let detail = format!("{outcome}: {detail}");
        let most = detail.floor_char_boundary(AUDIT_BYTES - what.len());
        let (what, detail) = (Text::from(what), Text::from(&detail[..most]));
        let entry = Entry { at: self.replication.time(), who: who.into(), what, detail };
        if let Err(error) = self.command(Command::Note(Box::new(entry))).await {
            self.failed_notes.fetch_add(1, Ordering::Relaxed);
            tracing::warn!(who, change, outcome, %error, "an audit entry may not be committed");
        }
    }
}

/// Splits a change into its leading name and the details.
fn split(change: &str) -> (&str, &str) {
    let end = change.find(|c: char| !c.is_alphanumeric()).unwrap_or(change.len());
    let end = change.floor_char_boundary(end.min(AUDIT_BYTES / 2));
    (&change[..end], change[end..].trim())
}

#[cfg(test)]
mod tests {
    use super::split;

    #[test]
    fn a_change_has_a_name() {
        assert_eq!(split("SetFlag { name: 1 }"), ("SetFlag", "{ name: 1 }"));
        assert_eq!(split("Snapshot"), ("Snapshot", ""));
    }
}
