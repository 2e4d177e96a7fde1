//! Descriptions of at-risk accounts: risk factors and recommended actions.

use detection::tally::AccountRisk;
use formatting::{list, plural};

/// Lists the reasons for an account's risk, such as "2 logons to new hosts".
pub fn factors(account: &AccountRisk) -> String {
    let factor = |count: u32, one: &str, many: &str| {
        (count > 0).then(|| plural(u64::from(count), one, many))
    };
    let phrases: Vec<String> = [
        factor(account.new_hosts, "logon to a new host", "logons to new hosts"),
        factor(account.new_sources, "logon from a new source", "logons from new sources"),
        factor(account.odd_hours, "logon at an unusual hour", "logons at unusual hours"),
        factor(account.journeys, "impossible travel event", "impossible travel events"),
    ]
    .into_iter()
    .flatten()
    .collect();

    match phrases.as_slice() {
        // Hosts and sources count as new for an account only after its twentieth logon. Before
        // that, its risk comes from logons that are rare in the whole environment.
        [] => {
            plural(u64::from(account.logons), "logon", "logons")
                + " to new hosts or from new sources, by an account with little history"
        }
        _ => list(&phrases),
    }
}

/// Returns the recommended action for the account's most severe risk factor. `journeys` counts
/// impossible travel: logons too far apart for the time between them.
pub const fn advice(account: &AccountRisk) -> &'static str {
    if account.journeys > 0 {
        return "Revoke the account's sessions, then confirm both locations with its owner.";
    }
    if account.new_hosts > 1 {
        return "Confirm the hosts with the account owner, and review the activity on them.";
    }
    "Confirm the logons with the account owner."
}

#[cfg(test)]
mod tests {
    use super::*;
    use detection::tally::RiskLevel;
    use domain::Timestamp;

    #[test]
    fn advice_follows_most_severe_risk_factor() {
        let mut a = AccountRisk {
            account: "ann".into(),
            risk: 6.5,
            level: RiskLevel::High,
            first: Timestamp::from_micros(0),
            at: Timestamp::from_micros(0),
            logons: 3,
            new_hosts: 0,
            new_sources: 0,
            odd_hours: 0,
            journeys: 0,
        };
        assert_eq!(
            factors(&a),
            "3 logons to new hosts or from new sources, by an account with little history"
        );
        assert!(advice(&a).starts_with("Confirm the logons"));
        (a.new_hosts, a.odd_hours) = (2, 1);
        let expected = "2 logons to new hosts and 1 logon at an unusual hour";
        assert_eq!(factors(&a), expected);
        assert!(advice(&a).contains("hosts"));
        a.journeys = 1;
        assert!(advice(&a).starts_with("Revoke the account's sessions"));
    }
}
