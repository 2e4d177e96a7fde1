//! Supplies a playbook's `__principal__`: the full name of the account that acted in a finding.
//!
//! A replicated finding lacks that name. It is read from the finding's examples, which are stored
//! on the nodes that analyzed them. If those leave a doubt, its matches decide: all of its events,
//! with longer records.

use super::ResponseService;
use cluster::replication::ReplicatedFinding;
use detection::explain::MAX_RAW_BYTES;
use domain::entity::Entity;
use domain::timeline::Match;
use domain::{Event, Example, FindingClass, Severity};
use pipeline::stored_record;
use platform::task::spawn_blocking;
use response::document::Playbook;
use response::principal::{Error, identify};
use std::collections::BTreeMap;
use std::slice;

const VARIABLE: &str = "__principal__";

impl ResponseService {
    /// Adds the finding's principal to `values`, if they lack it and `playbook` expects it.
    pub(super) async fn with_principal(
        &self,
        mut values: BTreeMap<String, String>,
        playbook: &Playbook,
        record: &ReplicatedFinding,
    ) -> Result<BTreeMap<String, String>, Error> {
        let Some(variable) = playbook.playbook_variables.get(VARIABLE) else { return Ok(values) };
        if !variable.external || values.contains_key(VARIABLE) {
            return Ok(values);
        }

        let principal = self.principal(record).await;
        let value = principal.or_else(|error| variable.value.clone().ok_or(error))?;
        values.insert(VARIABLE.into(), value);
        Ok(values)
    }

    /// Returns whether `playbook` needs a principal, and the finding involves no account at all.
    pub(super) async fn lacks_principal(
        &self,
        playbook: &Playbook,
        record: &ReplicatedFinding,
    ) -> bool {
        !matches!(record.entity, Entity::User(_))
            && self.with_principal(BTreeMap::new(), playbook, record).await == Err(Error::Unnamed)
    }

    async fn principal(&self, record: &ReplicatedFinding) -> Result<String, Error> {
        let examples = (self.deps.examples)(record.id).await;
        let is_complete = count_distinct(&examples) as u64 >= record.verdicts();

        // A host's finding may also hold minor events of its other users.
        let severe = examples.iter().filter(|example| example.verdict.severity >= record.severity);
        let records = severe.map(|example| example.raw.as_str()).collect();
        let evidence = Evidence { records, is_complete };
        let principal = evidence.principal(&record.entity, record.class);

        let has_truncated = evidence.records.iter().copied().any(may_be_truncated);
        if has_truncated || matches!(principal, Err(Error::Unconfirmed(_))) {
            return self.principal_in_matches(record).await.unwrap_or(principal);
        }
        principal
    }

    /// Identifies the principal from all events. Returns `None` if some are unavailable.
    async fn principal_in_matches(
        &self,
        record: &ReplicatedFinding,
    ) -> Option<Result<String, Error>> {
        let matches = self.incident_service().ok()?.first_matches(record.id).await.ok()?;
        if (matches.len() as u64) < record.verdicts() {
            return None;
        }

        let record = record.clone();
        let identify = move || {
            Evidence::from_matches(&matches, record.severity)
                .principal(&record.entity, record.class)
        };
        spawn_blocking(identify).await.ok()
    }
}

/// Counts the events behind `examples`. After a failover, two nodes may store the same one.
fn count_distinct(examples: &[Example]) -> usize {
    let is_first = |(index, example): &(usize, &Example)| {
        let is_same =
            |other: &Example| other.position == example.position && other.raw == example.raw;
        !examples[..*index].iter().any(is_same)
    };
    examples.iter().enumerate().filter(is_first).count()
}

/// Returns whether a stored record may lack its end. Only JSON and XML show that they are whole.
fn may_be_truncated(raw: &str) -> bool {
    match stored_record::complete_json(raw) {
        Some(completed) => !raw.starts_with(&completed),
        None => raw.len() >= MAX_RAW_BYTES && !raw.trim_end().ends_with("</Event>"),
    }
}

struct Evidence<'a> {
    /// The raw records of a finding's most severe events.
    records: Vec<&'a str>,
    /// Whether every event of the finding was found.
    is_complete: bool,
}

impl<'a> Evidence<'a> {
    /// Selects the most severe among all `matches` of a finding with this `severity`.
    fn from_matches(matches: &'a [Match], severity: Severity) -> Self {
        let severity_of = |matched: &Match| matched.causes.iter().map(|cause| cause.severity).max();
        // A finding can be more severe than any of its rules.
        let threshold = matches.iter().filter_map(severity_of).max().min(Some(severity));
        let severe = matches.iter().filter(|matched| severity_of(matched) >= threshold);
        Self { records: severe.map(|matched| matched.record.as_str()).collect(), is_complete: true }
    }

    fn principal(&self, entity: &Entity, class: FindingClass) -> Result<String, Error> {
        if self.records.is_empty() {
            return Err(Error::NoEvents);
        }
        let events: Vec<_> =
            self.records.iter().copied().filter_map(stored_record::decode).collect();
        let principal = identify(entity, class, &events)?;

        // The events of a user's finding share one name. On a host, anyone may have acted next.
        let is_representative = self.is_complete || matches!(entity, Entity::User(_));
        if !is_representative || events.len() < self.records.len() {
            return Err(Error::Unconfirmed(principal));
        }

        // The lost end of a record may name another user, or for GuardDuty another AWS account.
        let is_conclusive = |event: &Event| {
            event.origin.service != "guardduty"
                && identify(entity, class, slice::from_ref(event)).is_ok()
        };
        let mut records = self.records.iter().zip(&events);
        if records.any(|(raw, event)| may_be_truncated(raw) && !is_conclusive(event)) {
            return Err(Error::Unconfirmed(principal));
        }
        Ok(principal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entity::Host;
    use domain::timeline::Cause;
    use serde_json::{Value, json};

    const SID: &str = "S-1-5-21-1-2-3-1106";

    fn principal(entity: &str, records: &[&str]) -> Result<String, Error> {
        let evidence = Evidence { records: records.to_vec(), is_complete: false };
        evidence.principal(&Entity::User(entity.into()), FindingClass::Anomaly)
    }

    fn windows(id: u32, mut fields: Value) -> String {
        fields["EventID"] = id.into();
        fields["Channel"] = "Security".into();
        fields["Computer"] = "dc1".into();
        fields["@timestamp"] = "2026-12-22T05:00:00Z".into();
        fields.to_string()
    }

    fn security(id: u32, subject: &str, target: &str) -> String {
        let fields = json!({
            "SubjectDomainName": "CORP", "SubjectUserName": subject, "SubjectUserSid": SID,
            "TargetDomainName": "CORP", "TargetUserName": target,
        });
        windows(id, fields)
    }

    /// Returns a CloudTrail record that is truncated in the middle of a list.
    fn aws_call(session: &str) -> String {
        let arn = format!("arn:aws:sts::111122223333:assumed-role/{session}");
        let record = json!({
            "eventTime": "2026-12-22T05:00:00Z", "eventSource": "s3.amazonaws.com",
            "eventName": "DeleteBucket", "userIdentity": { "arn": arn },
            "values": vec![json!({ "a": "\",{" }); 300],
        });
        record.to_string()[..MAX_RAW_BYTES].to_owned()
    }

    #[test]
    fn windows_event_names_the_account_that_acted() {
        for record in [
            security(4624, "DC1$", "ann"),
            security(4724, "ann", "victim"),
            security(4648, "ann", "victim"),
            windows(1, json!({ "User": r"CORP\ann" })),
            windows(10, json!({ "SourceUser": r"CORP\ann", "TargetUser": r"CORP\victim" })),
            windows(1116, json!({ "Detection User": r"CORP\ann" })),
        ] {
            assert_eq!(principal("ann", &[&record]).unwrap(), r"CORP\ann", "{record}");
        }
    }

    #[test]
    fn failed_logon_service_and_linux_user_are_no_principals() {
        for record in [
            security(4625, "bob", "ann@corp.example"),
            security(4724, "DC1$", "victim"),
            windows(1, json!({ "User": r"NT AUTHORITY\SYSTEM" })),
            "2026-12-22T05:00:00Z web sshd[7]: Accepted password for ann from ::1 port 4".into(),
        ] {
            assert_eq!(principal("ann@corp.example", &[&record]), Err(Error::Unnamed), "{record}");
        }
        assert_eq!(principal("ann", &[]), Err(Error::NoEvents));
    }

    #[test]
    fn victim_of_failed_sign_ins_is_no_principal() {
        let login = "ann@corp.example";
        for kind in ["user.session.start", "user.authentication.auth_via_mfa"] {
            let [failed, denied, passed] = ["FAILURE", "DENY", "SUCCESS"].map(|result| {
                let record = json!({
                    "published": "2026-12-22T05:00:00Z", "eventType": kind,
                    "actor": { "alternateId": login }, "outcome": { "result": result },
                    "client": { "ipAddress": "203.0.113.9" },
                });
                record.to_string()
            });
            assert_eq!(principal(login, &[&failed, &denied]), Err(Error::Unnamed), "{kind}");
            assert_eq!(principal(login, &[&failed, &passed]).unwrap(), login);
        }
    }

    #[test]
    fn unreadable_record_leaves_the_principal_open() {
        let readable = security(4724, "ann", "victim");
        assert_eq!(principal("ann@corp.example", &["4724,bob"]), Err(Error::Unnamed));
        assert!(matches!(principal("ann", &[&readable, "4724,bob"]), Err(Error::Unconfirmed(_))));
    }

    #[test]
    fn record_that_is_cut_before_its_user_leaves_the_principal_open() {
        let by_ann = windows(1, json!({ "User": r"CORP\ann" }));
        let start = windows(1, json!({})).replace('}', "");
        let padding = "a".repeat(Match::MAX_STORED_BYTES);
        let record = format!(r#"{start},"CommandLine":"{padding}","User":"CORP\\bob"}}"#);
        let stored = Match { record, ..Match::default() }.into_stored().record;

        for by_bob in [&stored[..MAX_RAW_BYTES], &stored] {
            assert!(matches!(principal("ann", &[&by_ann, by_bob]), Err(Error::Unconfirmed(_))));
        }
        let by_nobody = windows(1, json!({ "CommandLine": padding }));
        assert_eq!(principal("ann", &[&by_ann, &by_nobody]).unwrap(), r"CORP\ann");
    }

    #[test]
    fn truncated_guardduty_record_may_hide_a_foreign_caller() {
        let record = concat!(
            r#"{"arn":"arn:aws:guardduty:eu-west-1:111122223333:detector/d1/finding/f1","#,
            r#""schemaVersion":"2.0","accountId":"111122223333","partition":"aws","severity":8,"#,
            r#""type":"Recon:IAMUser/UserPermissions","updatedAt":"2026-12-22T05:00:00Z","#,
            r#""resource":{"accessKeyDetails":{"userType":"IAMUser","userName":"ann"}},"#,
            r#""service":{"action":{"actionType":"AWS_API_CALL","awsApiCallAction":{"remoteAcc"#,
        );
        let arn = "arn:aws:iam::111122223333:user/ann";
        assert_eq!(principal("ann", &[record]), Err(Error::Unconfirmed(arn.into())));
    }

    #[test]
    fn finding_about_a_host_needs_all_of_its_events() {
        let record = security(4724, "ann", "victim");
        let host = Entity::Host(Host::Name("dc1".into()));
        for is_complete in [true, false] {
            let evidence = Evidence { records: vec![record.as_str(); 3], is_complete };
            assert_eq!(evidence.principal(&host, FindingClass::Anomaly).is_ok(), is_complete);
        }
    }

    #[test]
    fn events_must_agree_on_the_account() {
        let by_name = security(4724, "ann", "victim");
        let by_sid = windows(7045, json!({ "Security_UserID": SID }));
        let other = security(4624, "DC1$", "bob");

        assert_eq!(principal("ann", &[&by_sid, &by_name]).unwrap(), r"CORP\ann");
        assert!(matches!(principal("ann", &[&by_name, &other]), Err(Error::Ambiguous(..))));
    }

    #[test]
    fn aws_session_stands_for_its_role_unless_federated() {
        let role = principal("Ops", &[&aws_call("Ops/one"), &aws_call("Ops/two")]);
        assert_eq!(role.unwrap(), "arn:aws:iam::111122223333:role/Ops");

        let federated = aws_call("AWSReservedSSO_Admin_0a1b/bob@corp.example");
        assert_eq!(principal("bob@corp.example", &[&federated]).unwrap(), "bob@corp.example");
    }

    #[test]
    fn mail_address_in_an_application_log_is_no_principal() {
        let record = r#"203.0.113.9 - ann@corp.example [05/Jan/2026:08:00:00 +0000] "GET /" 200 5"#;
        assert!(stored_record::decode(record).is_some());
        assert_eq!(principal("ann@corp.example", &[record]), Err(Error::Unnamed));
    }

    #[test]
    fn guardduty_names_only_callers_of_its_own_aws_account() {
        let name = "ann@corp.example";
        let caller = |kind: &str, call: Value| {
            let record = json!({
                "arn": "arn:aws:guardduty:eu-west-1:111122223333:detector/d1/finding/f1",
                "schemaVersion": "2.0", "accountId": "111122223333", "partition": "aws",
                "type": "Recon:IAMUser/UserPermissions", "severity": 8,
                "updatedAt": "2026-12-22T05:00:00Z",
                "resource": { "accessKeyDetails": { "userType": kind, "userName": name } },
                "service": { "action": { "actionType": "AWS_API_CALL", "awsApiCallAction": call } },
            });
            principal(name, &[&record.to_string()])
        };

        for (kind, path) in [("IAMUser", "user"), ("AssumedRole", "role")] {
            let arn = format!("arn:aws:iam::111122223333:{path}/{name}");
            assert_eq!(caller(kind, json!({})), Ok(arn));
        }
        let foreign = json!({ "remoteAccountDetails": { "accountId": "444455556666" } });
        assert_eq!(caller("IAMUser", foreign), Err(Error::Unnamed));
        assert_eq!(caller("FederatedUser", json!({})), Err(Error::Unnamed));
    }

    #[test]
    fn only_the_most_severe_matches_must_agree() {
        let host = Entity::Host(Host::Name("dc1".into()));
        let matched = |user: &str, severity| Match {
            record: security(4624, "DC1$", user),
            causes: vec![Cause { title: "Rule".into(), severity, technique: None }],
            ..Match::default()
        };
        let with_other_user = |severity| {
            let matches = [matched("ann", Severity::High), matched("bob", severity)];
            Evidence::from_matches(&matches, Severity::High).principal(&host, FindingClass::Anomaly)
        };

        assert_eq!(with_other_user(Severity::Low).unwrap(), r"CORP\ann");
        assert!(matches!(with_other_user(Severity::High), Err(Error::Ambiguous(..))));
    }
}
