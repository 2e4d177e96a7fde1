use crate::grouping::group;
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::terms::{TermKind, TermRank};
use domain::{Filings, Finding, FindingClass, FindingId, Host, Incident, Severity, Timestamp};

const TACTICS: [FindingClass; 3] =
    [FindingClass::Persistence, FindingClass::CredentialTheft, FindingClass::Execution];

#[derive(Default)]
struct Site {
    findings: Vec<Finding>,
    filings: Filings,
}

impl Site {
    /// Adds a Medium finding, and files `observation` with it.
    fn add(&mut self, host: &str, class: FindingClass, observation: &str) -> FindingId {
        let entity = Entity::Host(Host::parse(host));
        let id = FindingId::new(&entity, class, 0);
        let seen = Timestamp::from_micros(600_000_000 + self.findings.len() as i64);
        let mut rules = Indicators::default();
        rules.add(class.name(), 1);

        self.findings.push(Finding {
            id,
            entity,
            class,
            technique: class.technique().map(Into::into),
            severity: Severity::Medium,
            score: 0.0,
            first_seen: seen,
            last_seen: seen,
            count: 1,
            targets: Indicators::default(),
            rules,
            voters: Default::default(),
            missing: Default::default(),
            labels: Indicators::default(),
        });
        self.file(id, TermKind::Activity, observation);
        id
    }

    fn file(&mut self, id: FindingId, kind: TermKind, text: &str) {
        self.filings.entry(id).or_default().terms.add(kind, TermRank::LAST, text);
    }

    fn incidents(&self) -> Vec<Incident> {
        group(&self.findings, &self.filings)
    }

    fn severities(&self) -> Vec<Severity> {
        self.incidents().iter().map(|incident| incident.severity).collect()
    }
}

#[test]
fn only_connected_matches_raise_each_other() {
    for (activities, expected) in [([1, 2, 3], Severity::Medium), ([1, 1, 1], Severity::High)] {
        let mut site = Site::default();
        for (class, activity) in TACTICS.into_iter().zip(activities) {
            site.add("ws1", class, &format!("{activity} Medium unusual"));
        }
        assert_eq!(site.severities(), [expected], "{activities:?}");
    }
}

#[test]
fn routine_matches_confirm_nothing() {
    let mut site = Site::default();
    for class in TACTICS {
        site.add("ws1", class, "1 High routine");
    }
    assert_eq!(site.severities(), [Severity::Medium]);
}

#[test]
fn dual_use_match_counts_in_full_beside_a_hostile_one() {
    for (activity, expected) in [(2, Severity::Medium), (1, Severity::Critical)] {
        let mut site = Site::default();
        site.add("ws1", FindingClass::Execution, "1 Medium hostile");
        site.add("ws1", FindingClass::CredentialTheft, &format!("{activity} High unusual"));
        assert_eq!(site.severities(), [expected]);
    }
}

#[test]
fn remote_execution_joins_the_activity_that_it_started() {
    // The command ran after 600 seconds. Only the first activity began soon after it.
    for (start, expected) in [(660, 1), (300, 2), (9_000, 2)] {
        let mut site = Site::default();
        let source = site.add("ws1", FindingClass::CredentialTheft, "1 Medium hostile");
        site.file(source, TermKind::Reach, "1 600 execution fs2");
        site.add("fs2", FindingClass::Persistence, &format!("2 Medium unusual {start}"));
        assert_eq!(site.incidents().len(), expected, "{start}");
    }
}

#[test]
fn administrator_who_runs_a_program_elsewhere_joins_no_hosts() {
    let mut site = Site::default();
    let source = site.add("ws1", FindingClass::Execution, "1 Medium unusual");
    site.file(source, TermKind::Reach, "1 600 execution fs2");
    site.add("fs2", FindingClass::Persistence, "2 Medium unusual 660");
    assert_eq!(site.severities(), [Severity::Medium; 2]);
}
