use super::*;
use crate::control_log::{Client, Command, CommandRequest, ControlLog};
use proptest::prelude::*;

const fn at(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

fn region(name: &str) -> Subject {
    Subject::Region(name.into())
}

fn regions(names: &str) -> BTreeSet<Subject> {
    names.chars().map(|c| region(&c.to_string())).collect()
}

/// Builds an agreement from simultaneous `(voter, dead)` reports. Each letter is a region.
fn with_reports(voters: &str, reports: &[(&str, &str)]) -> FailureAgreement {
    let mut agreement = FailureAgreement::new(regions(voters)).unwrap();
    for (voter, dead) in reports {
        let report = FailureReport { voter: region(voter), number: (1, 1), dead: regions(dead) };
        agreement.record(at(0), report).unwrap();
    }
    agreement
}

fn failed(voters: &str, reports: &[(&str, &str)]) -> BTreeSet<Subject> {
    with_reports(voters, reports).failed(at(100))
}

#[test]
fn failure_requires_majority_of_all_voters() {
    assert_eq!(failed("abc", &[("a", "c"), ("b", "c")]), regions("c"));
    assert_eq!(failed("abc", &[("a", "c"), ("b", "")]), regions(""));
    // Two of five voters are never a majority.
    assert_eq!(failed("abcde", &[("a", "e"), ("b", "e")]), regions(""));
    assert_eq!(failed("abcde", &[("a", "de"), ("b", "de"), ("c", "de")]), regions("de"));
}

#[test]
fn deaf_voter_evicts_only_itself() {
    // `a` is deaf, so its report is ignored even when it would tip the vote against another region.
    assert_eq!(failed("abc", &[("a", "bc"), ("b", ""), ("c", "")]), regions("a"));
    assert_eq!(failed("abc", &[("a", "bc"), ("b", "c"), ("c", "")]), regions("a"));
    assert_eq!(
        failed("abcde", &[("a", "bcd"), ("b", "c"), ("c", ""), ("d", "c"), ("e", "")]),
        regions("a")
    );
}

#[test]
fn asymmetric_links_fail_only_isolated_voter() {
    // `a` hears everyone, but no voter hears `a`.
    assert_eq!(failed("abc", &[("a", ""), ("b", "a"), ("c", "a")]), regions("a"));
    // Everyone hears `a`, but `a` is deaf. Its leases expire, so it counts as failed.
    assert_eq!(failed("abc", &[("a", "bc"), ("b", ""), ("c", "")]), regions("a"));
    // Only the link between `a` and `b` is broken. `c` hears both, so neither is evicted.
    assert_eq!(failed("abc", &[("a", "b"), ("b", "a"), ("c", "")]), regions(""));
    assert_eq!(failed("abc", &[("a", ""), ("b", "a"), ("c", "")]), regions(""));
    // A ring of five in which each voter hears only its neighbors, which is still a majority.
    let ring = [("a", "cd"), ("b", "de"), ("c", "ea"), ("d", "ab"), ("e", "bc")];
    assert_eq!(failed("abcde", &ring), regions(""));
}

#[test]
fn nothing_fails_without_healthy_quorum() {
    assert_eq!(failed("abc", &[("a", "bc"), ("b", "ac"), ("c", "")]), regions(""));
    assert_eq!(failed("abc", &[("a", "bc")]), regions(""));
    assert_eq!(failed("", &[]), regions(""));
}

#[test]
fn expired_or_stale_reports_are_ignored() {
    let mut agreement = with_reports("abc", &[("a", "c"), ("b", "c")]);
    let ttl = REPORT_TTL.as_millis() as u64;
    assert_eq!(agreement.failed(at(ttl - 1)), regions("c"));
    assert_eq!(agreement.failed(at(ttl)), regions(""));
    assert_eq!(agreement.tally(at(ttl)).silent, regions("abc"));
    let mut report = FailureReport { voter: region("a"), number: (1, 1), dead: regions("") };
    let old = agreement.record(at(5), report.clone()).unwrap_err();
    let text = "failure report (1, 1) from region a is not newer than its last one, (1, 1)";
    assert_eq!(old.to_string(), text);
    assert_eq!((agreement.rejected(), agreement.failed(at(5))), (1, regions("c")));
    report.number = (2, 0);
    agreement.record(at(5), report.clone()).unwrap();
    assert_eq!(agreement.failed(at(5)), regions(""));
    report.voter = region("x");
    assert_eq!(agreement.record(at(5), report), Err(Error::NotAVoter(region("x"))));
}

#[test]
fn voter_changes_respect_limits() {
    let many: BTreeSet<_> = (0..=MAX_VOTERS as u64).map(Subject::Node).collect();
    assert_eq!(FailureAgreement::new(many.clone()).unwrap_err(), Error::Voters(MAX_VOTERS + 1));
    let mut agreement = with_reports("abc", &[("a", "c"), ("b", "c")]);
    assert!(agreement.set_voters(many).is_err());
    let dead = (0..=MAX_SUBJECTS as u64).map(Subject::Node).collect();
    let report = FailureReport { voter: region("a"), number: (9, 9), dead };
    assert_eq!(agreement.record(at(0), report), Err(Error::TooMany(MAX_SUBJECTS + 1)));
    agreement.set_voters(regions("abcde")).unwrap();
    assert_eq!(agreement.failed(at(0)), regions(""));
    agreement.set_voters(regions("bcd")).unwrap();
    assert_eq!(agreement.tally(at(0)).dead_votes, [(region("c"), 1)].into());
}

#[test]
fn region_is_dead_when_all_admitted_nodes_are_dead() {
    let mut log = ControlLog::default();
    let mut commands: Vec<_> =
        ["a", "b", "c"].map(|r| Command::AddRegion { region: r.into() }).into();
    for (node, region, admitted) in
        [(1, "a", true), (2, "a", true), (3, "a", false), (4, "b", true)]
    {
        let (name, address) = (format!("n{node}").into(), "h:1".into());
        let region = region.into();
        commands.push(Command::JoinNode { node, name, region, address, incarnation: 1 });
        commands.extend(admitted.then_some(Command::AdmitNode { node }));
    }
    for (n, command) in (1..).zip(commands) {
        let request = CommandRequest { client: Client::default(), sequence: n, command };
        assert_eq!(log.apply(n, &request).rejection(), None);
    }
    let dead = |ids: &[u64]| dead_subjects(log.nodes(), &ids.iter().copied().collect());
    let node = Subject::Node;
    assert_eq!(dead(&[1, 9]), [node(1)].into());
    assert_eq!(dead(&[1, 2]), [region("a"), node(1), node(2)].into());
    assert_eq!(dead(&[4]), [region("b"), node(4)].into());
}

fn subject() -> impl Strategy<Value = Subject> {
    prop_oneof![
        (0u64..12).prop_map(Subject::Node),
        (0u8..5).prop_map(|n| Subject::Region(["a", "b", "c", "d", "e"][usize::from(n)].into())),
    ]
}

proptest! {
    /// A Byzantine minority cannot evict a voter or node that the other voters hear.
    #[test]
    fn byzantine_minority_cannot_evict_others(
        lies in prop::collection::vec(
            (0usize..2, prop::collection::btree_set(subject(), 0..17), 0u64..6_000), 0..40,
        ),
        now in 0u64..6_000,
    ) {
        let mut agreement = FailureAgreement::new(regions("abcde")).unwrap();
        let liars = [region("a"), region("b")];
        for (n, (index, dead, when)) in (1..).zip(lies) {
            let report = FailureReport { voter: liars[index].clone(), number: (0, n), dead };
            agreement.record(at(when), report).unwrap();
        }
        for voter in ["c", "d", "e"] {
            let report = FailureReport { voter: region(voter), number: (0, 1), dead: regions("") };
            agreement.record(at(now), report).unwrap();
        }
        let failed = agreement.failed(at(now));
        prop_assert!(failed.iter().all(|s| liars.contains(s)), "{:?}", failed);
    }

    /// Every failed subject is either deaf or reported dead by a majority.
    #[test]
    fn failed_subject_is_deaf_or_has_majority(
        reports in prop::collection::vec(
            (0u8..5, prop::collection::btree_set(subject(), 0..8)), 0..6,
        ),
    ) {
        let mut agreement = FailureAgreement::new(regions("abcde")).unwrap();
        let names = ["a", "b", "c", "d", "e"];
        for (n, (index, dead)) in (1..).zip(reports) {
            let voter = region(names[usize::from(index)]);
            agreement.record(at(0), FailureReport { voter, number: (n, 0), dead }).unwrap();
        }
        let view = agreement.tally(at(0));
        for subject in &view.failed {
            let agreed = view.dead_votes.get(subject).is_some_and(|n| *n >= 3);
            prop_assert!(agreed || view.deaf.contains(subject));
        }
    }
}
