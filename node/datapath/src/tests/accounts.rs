//! Tests findings on accounts, whose events span hosts with different owners.

use super::*;
use domain::entity::Entity;
use finding_counts::FindingHit;

/// Returns an insider misuse finding on an account.
pub fn misuse() -> domain::Finding {
    let (entity, class) = (Entity::User("ann".into()), domain::FindingClass::InsiderMisuse);
    let seen = domain::Timestamp::from_micros(5);
    domain::Finding {
        id: domain::FindingId::new(&entity, class, seen.hour()),
        entity,
        class,
        technique: None,
        severity: domain::Severity::Medium,
        score: 3.0,
        first_seen: seen,
        last_seen: seen,
        count: 1,
        targets: Default::default(),
        rules: Default::default(),
        voters: Default::default(),
        missing: Default::default(),
        labels: Default::default(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn account_verdicts_sum_across_workloads_without_duplicates() {
    let cluster = TestCluster::new(&[(1, "eu")]);
    let node = cluster.start(1).await;
    // Merges an owner's hits from a job that ends at `end`, and returns the total.
    let counted = async |slice: u32, offsets: &[u64], end: u64| {
        let finding = misuse();
        let hits = |offset: &u64| FindingHit { finding: finding.id, slice, offset: *offset };
        let hits: Vec<FindingHit> = offsets.iter().map(hits).collect();
        let records = finding_counts::records(&[misuse()], &hits, ("log", end), &node.findings);
        node.findings.merge(records).await.unwrap();
        node.findings.get(finding.id).unwrap().verdicts()
    };
    // The account's events span several workloads.
    assert_eq!(counted(1, &[10, 20], 100).await, 2);
    assert_eq!(counted(2, &[30], 100).await, 3);
    assert_eq!(counted(7, &[40, 50], 200).await, 5);
    // A new owner analyzes the unacknowledged events again, first alone and then with more.
    assert_eq!(counted(1, &[10, 20], 100).await, 5);
    assert_eq!(
        counted(1, &[10, 20, 99, 100, 130], 200).await,
        7,
        "offsets up to 100 must be in the ledger"
    );
    // The previous owner continues from there when it regains the workload.
    assert_eq!(counted(1, &[250], 300).await, 8);
    assert_eq!(counted(2, &[30, 150], 300).await, 9);
    node.kill().await;
}
