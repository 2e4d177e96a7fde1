//! Tests that unsupported rule features are reported with the rule and the reason, and do not
//! affect other rules.

use rules::{LoadProblem, RuleSet};

/// Builds a rule with the given title and detection.
fn rule(title: &str, detection: &str) -> String {
    format!(
        "title: {title}\nlogsource:\n  product: windows\n  service: security\ndetection:\n  \
         selection:\n    EventID: 4625\n{detection}level: high\n"
    )
}

fn load(yaml: &str) -> (Vec<String>, Vec<LoadProblem>) {
    let (set, problems) = RuleSet::load_only(&[("a.yml".to_owned(), yaml.to_owned())]);
    (set.rules().map(|r| r.title.to_owned()).collect(), problems)
}

const GOOD: &str = "  condition: selection\n";

#[test]
fn legacy_aggregation_is_reported_with_replacement() {
    for condition in [
        "selection | count(TargetUserName) by IpAddress > 5",
        "selection | near selection",
        "all of them |count() > 5",
    ] {
        let old = format!("  timeframe: 10m\n  condition: {condition}\n");
        let yaml = format!("{}---\n{}", rule("Old", &old), rule("New", GOOD));
        let (titles, problems) = load(&yaml);
        assert_eq!(titles, ["New"], "{condition}");
        assert_eq!(problems.len(), 1, "{problems:?}");
        assert!(!problems[0].loaded && problems[0].reason.starts_with("Old: "), "{problems:?}");
        assert!(problems[0].reason.ends_with("use a correlation"), "{problems:?}");
    }
}

/// Users have stored such rules, although the specification does not allow them.
#[test]
fn loosely_typed_values_are_accepted() {
    for item in [
        "CommandLine|contains: 4444",
        "IpAddress|cidr: 10.0.0.1/8",
        "IpPort|gt: '1024'",
        "TargetUserName|exists: 'true'",
    ] {
        let (titles, problems) = load(&rule("Loose", &format!("    {item}\n{GOOD}")));
        assert_eq!((titles.len(), problems), (1, vec![]), "{item}");
    }
}

#[test]
fn broken_document_does_not_affect_others() {
    let broken = "title: 'Broken'\nlogsource: [\n";
    let yaml = format!("# a\n---\n{}---\n{broken}---\n{}---\n", rule("A", GOOD), rule("B", GOOD));
    let (titles, problems) = load(&yaml);
    assert_eq!(titles, ["A", "B"]);
    assert_eq!(problems.len(), 1, "{problems:?}");
    assert!(problems[0].reason.starts_with("Broken: ") && !problems[0].reason.contains('\n'));

    // Documents that depend on each other are parsed together.
    let global = "action: global\nlogsource: {product: x}\nlevel: low\n";
    let short = |title| format!("title: {title}\ndetection: {{s: {{a: b}}, condition: s}}\n");
    let (titles, problems) = load(&format!("{global}---\n{}---\n{}", short("A"), short("B")));
    assert_eq!((titles.len(), problems), (2, vec![]));
}

#[test]
fn ignored_settings_are_reported_and_rule_loads() {
    let old = rule("Timed", "  timeframe: 5m\n  condition: selection\n");
    let misspelt = rule("Misspelt", GOOD).replace("level: high", "level: hihg");
    let filter = "title: Filter\nlogsource: {product: windows}\nfilter:\n  \
                  rules: [nobody, Timed]\n  selection: {User: a}\n  condition: not selection\n";
    let (titles, problems) = load(&format!("{old}---\n{misspelt}---\n{filter}"));
    assert_eq!(titles, ["Timed", "Misspelt"]);
    let reported: Vec<&str> =
        problems.iter().map(|p| p.reason.split(':').next().unwrap()).collect();
    assert_eq!(reported, ["Timed", "Misspelt", "Filter"], "{problems:?}");
    assert!(problems.iter().all(|p| p.loaded), "{problems:?}");
}

#[test]
fn correlations_without_rules_or_field_are_reported() {
    let correlation = |title: &str, rest: &str| {
        format!("title: {title}\ncorrelation:\n  group-by: [User]\n  timespan: 1h\n{rest}")
    };
    let value = "  type: value_count\n  rules: [A]\n  condition: {gte: 3}\n";
    let nothing = "  type: event_count\n  condition: {gte: 3}\n";
    let yaml = [rule("A", GOOD), correlation("Value", value), correlation("Nothing", nothing)];
    let (titles, problems) = load(&yaml.join("---\n"));
    assert_eq!(titles, ["A"]);
    let reasons: Vec<&str> = problems.iter().map(|p| &*p.reason).collect();
    assert_eq!(
        reasons,
        [
            "Value: Invalid correlation rule: value_count correlation condition requires 'field'",
            "Nothing: the correlation refers to no rules"
        ]
    );
}

#[test]
fn unsupported_log_sources_are_listed() {
    let cloud = rule("Cloud", GOOD).replace("windows", "acme").replace("security", "portal");
    let yaml = format!("{}---\n{cloud}", rule("A", GOOD));
    let (set, problems) = RuleSet::load_with_built_in(&[("a.yml".to_owned(), yaml)]);
    assert!(problems.is_empty(), "{problems:?}");
    assert_eq!(set.unsupported_sources(|_| true), [("acme/portal".to_owned(), 1)]);
}

#[test]
fn filter_is_charged_for_each_rule_that_it_is_copied_to() {
    let rules: String =
        (0..500).map(|number| rule(&format!("R{number}"), GOOD) + "---\n").collect();
    let values: Vec<String> = (0..10_000).map(|number| format!("u{number}")).collect();
    let filter = format!(
        "title: Wide\nlogsource: {{product: windows}}\nfilter:\n  rules: any\n  \
         selection: {{User: {values:?}}}\n  condition: not selection\n"
    );

    let (titles, problems) = load(&(rules + &filter));

    assert_eq!(titles.len(), 500);
    assert!(problems[0].reason.contains("Wide: the added rules would take over"), "{problems:?}");
}
