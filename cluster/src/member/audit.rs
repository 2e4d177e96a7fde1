//! Records operator changes in the node's log and the cluster's audit log.

mod description;

pub(super) use description::describe;

use super::Inner;
use coordination::control_log::Command;
use coordination::control_log::audit::AuditEntry;
use coordination::control_log::limits::MAX_AUDIT_ENTRY_BYTES;
use domain::Text;
use std::sync::atomic::Ordering;

impl Inner {
    /// Records a performed or denied change and its outcome. Returns `false` if that failed.
    pub(super) async fn audit(&self, who: &str, change: &str, outcome: &str) -> bool {
        let (action, detail) = split(change);
        let phrase = formatting::visible(detail);
        let tenant = self.tenant.as_deref();
        tracing::info!(target: "audit", action, tenant, "audit: {who}: {phrase}: {outcome}");

        let detail = format!("{outcome}: {detail}");
        let end = detail.floor_char_boundary(MAX_AUDIT_ENTRY_BYTES - action.len());
        let entry = AuditEntry {
            at: self.replication.time(),
            actor: who.into(),
            action: Text::from(action),
            detail: Text::from(&detail[..end]),
        };

        if let Err(error) = self.command(Command::AppendAuditEntry(Box::new(entry))).await {
            self.failed_audit_entries.fetch_add(1, Ordering::Relaxed);
            tracing::warn!(who, change, outcome, %error, "failed to commit audit entry");
            return false;
        }
        true
    }
}

/// Splits a change, such as `Promote make node eu-2 a voter`, into its leading name and the
/// details. The name gets at most half of an entry, which leaves room for the details.
fn split(change: &str) -> (&str, &str) {
    let end = change.find(|c: char| !c.is_alphanumeric()).unwrap_or(change.len());
    let end = change.floor_char_boundary(end.min(MAX_AUDIT_ENTRY_BYTES / 2));
    (&change[..end], change[end..].trim())
}

#[cfg(test)]
mod tests {
    use super::split;

    #[test]
    fn split_separates_name_from_details() {
        assert_eq!(split("SetFlag clear flag a"), ("SetFlag", "clear flag a"));
        assert_eq!(split("Snapshot"), ("Snapshot", ""));
    }
}
