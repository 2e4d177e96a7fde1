use super::*;
use crate::library;

const SMALL: &str = r#"
format = 1
name = "small"
duration = "60s"
[topology]
regions = { eu = 3, us = 3 }
"#;

fn parse_error(more: &str) -> String {
    Experiment::parse(&format!("{SMALL}{more}")).unwrap_err().to_string()
}

#[test]
fn library_experiments_parse_and_have_descriptions() {
    for (name, text) in library::EXPERIMENTS {
        let experiment = Experiment::parse(text).unwrap_or_else(|e| panic!("{name}: {e}"));
        assert_eq!(experiment.name, *name);
        assert!(!experiment.about.is_empty(), "{name} has no description");
        let again = toml::from_str::<Experiment>(text).unwrap();
        assert_eq!(experiment, again);
    }
}

#[test]
fn invalid_file_error_names_field_and_valid_values() {
    let unknown = parse_error("[[fault]]\nkind = \"kil\"\nat = \"1s\"");
    assert!(unknown.contains("line 8") && unknown.contains("power-cut"), "{unknown}");
    let field = parse_error("[[fault]]\nkind = \"kill\"\nat = \"1s\"\ntarget = \"all\"\nfoo = 1");
    assert!(field.contains("unknown field `foo`"), "{field}");
    let when = parse_error("[[fault]]\nkind = \"kill\"\ntarget = \"all\"");
    assert!(when.contains("one of `at`, `after` and `on`"), "{when}");
    let target = parse_error("[[fault]]\nkind = \"kill\"\nat = \"1s\"\ntarget = \"node:eu-4\"");
    assert!(target.contains("no node `eu-4`; expected one of eu-1, eu-2"), "{target}");
    let time =
        parse_error("[[fault]]\nkind = \"pause\"\nat = \"1x\"\nfor = \"1s\"\ntarget = \"all\"");
    assert!(time.contains("`1x` is not a duration"), "{time}");
    let share = "kind = \"cpu-limit\"\nat = \"1s\"\nfor = \"1s\"\ntarget = \"all\"\npercent = 0.5";
    let share = parse_error(&format!("[[fault]]\n{share}"));
    assert!(share.contains("`percent` of one core"), "{share}");
    let after = parse_error("[[fault]]\nkind = \"kill\"\nafter = \"x\"\ntarget = \"all\"");
    assert!(after.contains("no fault `x`"), "{after}");
    let goal = parse_error("[invariants]\nsometimes = [\"rain\"]");
    assert!(goal.contains("unknown goal `rain`"), "{goal}");
    let bound = parse_error("[invariants]\nliveness = { R1 = \"2s\" }");
    assert!(bound.contains("`R1` takes no time limit"), "{bound}");
}

#[test]
fn parses_durations_ranges_and_targets() {
    assert_eq!(signed_micros("-1.5s"), Some(-1_500_000));
    assert_eq!(signed_micros("40ms"), Some(40_000));
    assert_eq!(signed_micros("fast"), None);
    let span: DurationRange = "1ms..30ms".parse().unwrap();
    assert_eq!((span.from, span.to), (Duration::from_millis(1), Duration::from_millis(30)));
    assert_eq!(span.to_string(), "1ms..30ms");
    assert!("30ms..1ms".parse::<DurationRange>().is_err());
    for text in ["node:eu-1", "region:us", "role:raft-leader", "role:owner:3", "any:2", "all"] {
        assert_eq!(text.parse::<Target>().unwrap().to_string(), text);
    }
    assert!("percent:101".parse::<Target>().is_err());
}

#[test]
fn library_faults_have_no_ignored_keys() {
    for (name, text) in library::EXPERIMENTS {
        assert_eq!(Experiment::parse(text).unwrap().warnings(), [""; 0], "{name}");
    }
}

/// The first node of the first region bootstraps a cluster of real nodes, and leads it until a
/// fault interferes.
#[test]
fn library_experiments_that_require_a_new_leader_disturb_the_first_one() {
    for (name, text) in library::EXPERIMENTS {
        let experiment = Experiment::parse(text).unwrap();
        if !experiment.invariants.sometimes.iter().any(|goal| goal == "leader-changed") {
            continue;
        }

        let first_region = experiment.topology.regions.keys().next().unwrap();
        let disturbs_leader = experiment.faults.iter().any(|fault| match &fault.target {
            Some(Target::Role(Role::Leader) | Target::All) => true,
            Some(Target::Region(region)) => region == first_region,
            _ => false,
        });
        assert!(disturbs_leader, "{name} is always inconclusive on real nodes");
    }
}

#[test]
fn default_voters_are_spread_over_regions() {
    let topology = Experiment::parse(SMALL).unwrap().topology;
    assert_eq!(topology.voters_by_region(), [("eu".to_owned(), 3), ("us".to_owned(), 2)].into());
}
