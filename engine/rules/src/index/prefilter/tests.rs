use super::*;
use crate::index::RuleIndex;
use crate::semantics::normalize;
use crate::{EventView, WindowField, WindowValues};
use domain::event::{Http, Origin, Value};
use domain::{Body, Event, Timestamp};
use proptest::prelude::*;
use rsigma_eval::{CompiledRule, compile_rule, evaluate_rule};

/// The last entry selects keywords.
const FIELDS: [&str; 7] = ["Image", "p.Image", "user_agent", "n", "window.pair.count", "flag", ""];
const MODIFIERS: [&str; 15] = [
    "",
    "|contains",
    "|startswith",
    "|endswith",
    "|gte",
    "|lt",
    "|re",
    "|cased",
    "|exists",
    "|contains|all",
    "|neq",
    "|gt",
    "|re|i",
    "|windash|contains",
    "|base64offset|contains",
];
const VALUES: [&str; 17] = [
    "a",
    "AB",
    "7",
    "true",
    "k",
    "''",
    "null",
    "'7*'",
    "[a, B, '7']",
    "[x, ab, b, a, '1', z]",
    "'(ab|xA)b?'",
    "'a-b'",
    "s",
    "'*A?y'",
    "'a-b*'",
    "'*k'",
    "'*\u{17f}'",
];
const CONDITIONS: [&str; 10] = [
    "k",
    "s and not k",
    "s and t",
    "s or t",
    "s and not t",
    "not s",
    "1 of them",
    "all of them",
    "s",
    "t or not s",
];
const TEXTS: [&str; 11] =
    ["a", "Ab", "xAbY", "7", "\u{212a}", "true", "", "7b", "A/b", "\u{17f}", "xYWJz"];

fn rule(items: &[(usize, usize, usize)], condition: usize) -> Option<(Prefilter, CompiledRule)> {
    let mut yaml = "title: t\nlogsource: {category: x}\ndetection:\n".to_owned();
    for (name, part) in ["s", "t"].iter().zip(items.chunks(items.len().div_ceil(2))) {
        yaml += &format!("  {name}:\n");
        for (f, m, v) in part {
            // Make one selection a list of maps and the other a map.
            let lead = if *name == "s" { "    - " } else { "    " };
            yaml += &format!("{lead}'{}{}': {}\n", FIELDS[*f], MODIFIERS[*m], VALUES[*v]);
        }
    }
    yaml += &format!("  k: {}\n", VALUES[items[0].2]);
    yaml += &format!("  condition: {}\n", CONDITIONS[condition]);
    let parsed = crate::spelling::parse(&yaml).ok()?;
    let mut rule = parsed.rules.into_iter().next()?;
    normalize(&mut rule.detection).ok()?;
    Some((Prefilter::from_detections(&rule.detection), compile_rule(&rule).ok()?))
}

fn event(texts: &[usize; 2], number: Option<i64>, flag: u8) -> Event {
    let agent = Some(TEXTS[texts[0]].into());
    let http = Http { user_agent: agent, ..Http::default() };
    let body = Body::Http(Box::new(http));
    let mut e = Event::new(Timestamp::default(), Origin::new("zeek", "http"), body);
    e.extra.push(("Image".into(), Value::Text(TEXTS[texts[1]].into())));
    e.extra.extend(number.map(|n| ("n".into(), Value::Int(n))));
    let text = Value::Text("ab".into());
    e.extra.extend(match flag {
        0 => None,
        1 => Some(("flag".into(), Value::Bool(true))),
        2 => Some(("flag".into(), Value::Null)),
        _ => Some(("flag".into(), Value::List(vec![text, Value::Int(7)]))),
    });
    e
}

/// Turns an event into that of a YAML parser, with its `Image` in one of the nested layouts.
fn nest(event: &mut Event, layout: usize) {
    let field = |name: &str, value: &Value| (name.into(), value.clone());
    let (image, other) = (event.extra[0].1.clone(), Value::Text("ab".into()));
    let object = |value| Value::Map(vec![field("IMAGE", value)]);
    let list = Value::List(vec![object(&image)]);
    event.origin = Origin::new("acme", "app");
    event.extra.extend(match layout {
        0 => vec![field("p", &object(&image))],
        1 => vec![field("P.image", &image)],
        2 => vec![field("p", &Value::List(vec![object(&other), object(&image)]))],
        3 => vec![field("p", &Value::List(vec![list]))],
        _ => vec![field("p", &object(&other)), field("p.Image", &image)],
    });
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(testkit::cases(20_000)))]
    /// The prefilter must never reject an event that the rule matches.
    #[test]
    fn prefilter_never_rejects_a_match(
        items in prop::collection::vec((0..7usize, 0..15usize, 0..VALUES.len()), 2..6),
        condition in 0..10usize,
        texts in [0..11usize, 0..11usize],
        number in prop::option::of(0..9i64),
        flag in 0..4u8,
        count in 0..9u8,
        layout in prop::option::of(0..5usize),
    ) {
        let Some((prefilter, rule)) = rule(&items, condition) else { return Ok(()) };
        let mut event = event(&texts, number, flag);
        layout.into_iter().for_each(|layout| nest(&mut event, layout));
        let mut window = WindowValues::default();
        window.set(WindowField::PairCount, f32::from(count));
        let view = EventView::new(&event, &window, &[]);
        if evaluate_rule(&rule, &view).is_some() {
            for min_patterns in [usize::MAX, 0] {
                let mut candidates = 0;
                RuleIndex::new(vec![prefilter.clone()], min_patterns)
                    .for_each_candidate(&view, &mut |_| candidates += 1);
                prop_assert!(
                    candidates == 1,
                    "{min_patterns} {prefilter:?} {:?}",
                    rule.detections
                );
            }
        }
    }
}

#[test]
fn missing_keyword_skips_engine() {
    let (prefilter, _) = rule(&[(0, 0, 8), (0, 0, 0)], 0).unwrap();
    let admitted = |text| {
        let (event, window, mut candidates) = (event(&[6, text], None, 0), Default::default(), 0);
        let view = EventView::new(&event, &window, &[]);
        RuleIndex::new(vec![prefilter.clone()], 0)
            .for_each_candidate(&view, &mut |_| candidates += 1);
        candidates
    };
    assert_eq!([1, 5].map(admitted), [1, 0]);
}

#[test]
fn missing_text_of_a_wildcard_value_skips_engine() {
    // Both selections are `Image: '7*'`.
    let (prefilter, _) = rule(&[(0, 0, 7), (0, 0, 7)], 2).unwrap();
    let index = RuleIndex::new(vec![prefilter], 0);
    let admitted = |text| {
        let event = event(&[6, text], None, 0);
        let window = WindowValues::default();
        let mut candidates = 0;
        index.for_each_candidate(&EventView::new(&event, &window, &[]), &mut |_| candidates += 1);
        candidates
    };
    assert_eq!([7, 2].map(admitted), [1, 0]);
}

#[test]
fn window_test_runs_first_and_rejects() {
    // The window test comes first, regardless of its position in the rule.
    let yaml = "title: t\nlogsource: {category: x}\ndetection:\n  s:\n    Image: a\n    \
                window.pair.count|gte: 5\n  condition: s\n";
    let parsed = rsigma_parser::parse_sigma_yaml(yaml).unwrap();
    let prefilter = Prefilter::from_detections(&parsed.rules[0].detection);
    let Prefilter::All(parts) = &prefilter else { panic!("{prefilter:?}") };
    assert!(matches!(parts[0], Prefilter::Test(FieldTest { field: Field::Window(_), .. })));
    let event = event(&[0, 0], None, 0);
    let window = WindowValues::default();
    let view = EventView::new(&event, &window, &[]);
    RuleIndex::new(vec![prefilter], 0)
        .for_each_candidate(&view, &mut |_| panic!("the rule must not be a candidate"));
}

#[test]
fn index_admits_every_dash_that_windash_matches() {
    let yaml = "title: t\nlogsource: {category: x}\ndetection:\n  s:\n    \
                Image|windash|contains: ' -enc'\n  condition: s\n";
    let rule = rsigma_parser::parse_sigma_yaml(yaml).unwrap().rules.remove(0);
    let index = RuleIndex::new(vec![Prefilter::from_detections(&rule.detection)], 0);
    let window = WindowValues::default();

    for dash in ['-', '/', '\u{2013}', '\u{2014}', '\u{2015}'] {
        let mut event = event(&[0, 0], None, 0);
        event.extra[0].1 = Value::Text(format!("powershell {dash}enc").into());
        let view = EventView::new(&event, &window, &[]);
        assert!(evaluate_rule(&compile_rule(&rule).unwrap(), &view).is_some());

        let mut candidates = 0;
        index.for_each_candidate(&view, &mut |_| candidates += 1);
        assert_eq!(candidates, 1, "{dash}");
    }
}
