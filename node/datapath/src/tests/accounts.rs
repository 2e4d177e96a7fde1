//! Tests findings on accounts, whose events span hosts with different owners.

use super::*;
use sharing::Found;
use threat::entity::Entity;

/// Returns an insider misuse finding on an account.
pub fn misuse() -> threat::Threat {
    let (entity, class) = (Entity::User("ann".into()), threat::ThreatClass::InsiderMisuse);
    let seen = threat::Timestamp::from_micros(5);
    threat::Threat {
        id: threat::ThreatId::of(&entity, class, seen.hour()),
        entity,
        class,
        technique: None,
        severity: threat::Severity::Medium,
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
async fn verdicts_on_an_account_add_up_and_those_that_come_again_add_nothing() {
    let world = World::new(&[(1, "eu")]);
    let node = world.start(1).await;
    // Merges an owner's hits from a job that ends at `end`, and returns the total.
    let counted = async |workload: u32, offsets: &[u64], end: u64| {
        let threat = misuse();
        let found = |offset: &u64| Found { threat: threat.id, workload, offset: *offset };
        let found: Vec<Found> = offsets.iter().map(found).collect();
        let records = sharing::records(&[misuse()], &found, ("log", end), &node.threats);
        node.threats.fold(records).await.unwrap();
        node.threats.get(threat.id).unwrap().verdicts()
    };
    // The account's events span several workloads.
    assert_eq!(counted(1, &[10, 20], 100).await, 2);
    assert_eq!(counted(2, &[30], 100).await, 3);
    assert_eq!(counted(7, &[40, 50], 200).await, 5);
    // A new owner analyzes the unacknowledged events again, first alone and then with more.
    assert_eq!(counted(1, &[10, 20], 100).await, 5);
    assert_eq!(counted(1, &[10, 20, 99, 100, 130], 200).await, 7, "up to 100 it is known");
    // The previous owner continues from there when it regains the workload.
    assert_eq!(counted(1, &[250], 300).await, 8);
    assert_eq!(counted(2, &[30, 150], 300).await, 9);
    node.kill().await;
}
