use crate::grouping::group;
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::terms::{TermKind, TermRank};
use domain::{
    Filings, Finding, FindingClass as Class, FindingId, Host, Incident, Severity, Timestamp,
};
use std::collections::BTreeMap;

#[derive(Default)]
struct Case {
    findings: Vec<Finding>,
    filings: Filings,
}

impl Case {
    fn add(
        &mut self,
        entity: &str,
        class: Class,
        severity: Severity,
        targets: &[&str],
    ) -> &mut Self {
        let entity = match entity.strip_prefix("user ") {
            Some(name) => Entity::User(name.into()),
            None => Entity::Host(Host::parse(entity)),
        };
        let seen = Timestamp::from_micros(self.findings.len() as i64 * 60_000_000);
        let mut finding = Finding {
            id: FindingId::new(&entity, class, 0),
            entity,
            class,
            technique: None,
            severity,
            score: 0.0,
            first_seen: seen,
            last_seen: seen,
            count: 1,
            targets: Indicators::default(),
            rules: Indicators::default(),
            voters: BTreeMap::new(),
            missing: BTreeMap::new(),
            labels: Indicators::default(),
        };
        for target in targets {
            finding.targets.add(target, 1);
        }
        self.findings.push(finding);
        self
    }

    /// Adds a term to the filing of the last finding.
    fn with(&mut self, kind: TermKind, text: &str) -> &mut Self {
        let id = self.findings.last().unwrap().id;
        self.filings.entry(id).or_default().terms.add(kind, TermRank::LAST, text);
        self
    }

    fn incidents(&self) -> Vec<Incident> {
        group(&self.findings, &self.filings)
    }
}

fn parties(incident: &Incident) -> Vec<String> {
    let all = incident.parties.iter();
    all.map(|party| format!("{} {} {}", party.role.name(), party.kind.name(), party.name)).collect()
}

#[test]
fn a_break_in_tells_the_host_that_let_it_in_from_those_that_were_tried() {
    let mut case = Case::default();
    case.add(
        "203.0.113.9",
        Class::BruteForce,
        Severity::Critical,
        &["web1", "web2", "account root"],
    )
    .with(TermKind::Destination, "web2");

    assert_eq!(
        parties(&case.incidents()[0]),
        [
            "attacker address 203.0.113.9",
            "victim host web2",
            "compromised account root",
            "target host web1"
        ]
    );
}

#[test]
fn a_victim_that_attacks_others_stays_a_victim() {
    let mut case = Case::default();
    case.add("10.0.0.5", Class::Scan, Severity::High, &["10.0.0.6:22/tcp"]);
    assert_eq!(parties(&case.incidents()[0]), ["attacker host 10.0.0.5", "target host 10.0.0.6"]);

    case.add("10.0.0.5", Class::CommandAndControl, Severity::High, &["203.0.113.9:443/tcp"]);
    assert_eq!(
        parties(&case.incidents()[0]),
        ["attacker address 203.0.113.9", "victim host 10.0.0.5", "target host 10.0.0.6"]
    );
}

#[test]
fn only_a_significant_finding_compromises_an_account_and_its_key() {
    let arn = "arn:aws:iam::111122223333:user/ann";
    let parties_at = |severity| {
        let mut case = Case::default();
        case.add(
            "user ann",
            Class::Persistence,
            severity,
            &["call PutUserPolicy (from 203.0.113.9)"],
        )
        .with(TermKind::Principal, arn)
        .with(TermKind::Key, "AKIAEXAMPLE");
        parties(&case.incidents()[0])
    };

    assert_eq!(parties_at(Severity::Low), [format!("suspect account {arn}")]);
    assert_eq!(
        parties_at(Severity::High),
        [
            "attacker address 203.0.113.9",
            &format!("compromised account {arn}"),
            "compromised key AKIAEXAMPLE"
        ]
    );
}

#[test]
fn an_address_joins_its_own_host_and_not_a_namesake() {
    let mut case = Case::default();
    for host in ["dc01.east.example", "dc01.west.example"] {
        case.add(host, Class::DefenceEvasion, Severity::High, &[host]);
    }
    case.add("10.1.0.10", Class::Scan, Severity::High, &[])
        .with(TermKind::Synonym, "10.1.0.10 dc01.east.example");

    let incidents = case.incidents();
    let east = &incidents[0].parties[0];
    assert_eq!((incidents.len(), incidents[0].findings.len()), (2, 2));
    assert_eq!((&*east.name, &east.aliases[..]), ("dc01.east.example", &["10.1.0.10".into()][..]));
}

#[test]
fn advice_covers_each_step_of_a_confirmed_attack_whatever_the_scores() {
    let mut case = Case::default();
    case.add("ws1", Class::Persistence, Severity::High, &["ws1"]);
    case.add("ws1", Class::CredentialTheft, Severity::High, &["ws1"]);

    let advice = case.incidents().remove(0).advice;
    assert!(advice.starts_with("Isolate the hosts"), "{advice}");
    assert!(advice.contains("Remove the services") && advice.contains("Reset every password"));

    case.findings[1].score = 9.0;
    assert_eq!(case.incidents()[0].advice, advice);
}
