//! Works around differences between the rule engine and the Sigma specification. A rule is either
//! rewritten so that both agree or rejected with a reason. No part of a rule is silently ignored.
//!
//! In rsigma 0.26:
//! - keywords with wildcards are not searched for within values;
//! - `|neq` and an empty list hold for a missing field;
//! - `|neq` with `|all` holds if any one of several values differs;
//! - `|windash` varies every slash; see [`encodings`].

mod encodings;

use rsigma_eval::matcher::sigma_string_to_regex;
use rsigma_parser::{
    Detection, DetectionItem, Detections, FieldSpec, Modifier, SigmaString, SigmaValue,
};

/// An unsupported rule feature.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Error {
    /// Placeholders need a processing pipeline, which is not supported.
    #[error("{0}|expand: placeholders are not supported; list the values in the rule")]
    Placeholders(String),
    /// The specification does not define these combinations.
    #[error("{0}: |neq cannot be combined with another comparison; use `not` in the condition")]
    Neq(String),
    /// The engine would treat the wildcard as a literal.
    #[error("{0}: wildcards cannot be combined with |windash or encoding modifiers")]
    Wildcards(String),
    /// The engine would ignore `windash`.
    #[error("{0}: |windash cannot be combined with Base64; list each spelling")]
    EncodedDashes(String),
    /// The engine would ignore the encoding.
    #[error("{0}: |wide, |utf16 and |utf16be must be followed by |base64 or |base64offset")]
    BareUtf16(String),
}

/// Modifiers that have their own comparison semantics.
const COMPARISONS: &[Modifier] = {
    use Modifier::{
        Cidr, Day, Exists, FieldRef, Gt, Gte, Hour, Lt, Lte, Minute, Month, Re, Week, Year,
    };
    &[Re, Cidr, Exists, FieldRef, Gt, Gte, Lt, Lte, Minute, Hour, Day, Week, Month, Year]
};

/// Rewrites the detections of a rule or filter so that the engine evaluates them correctly.
pub(crate) fn normalize(detections: &mut Detections) -> Result<(), Error> {
    detections.named.values_mut().try_for_each(normalize_detection)
}

fn normalize_detection(detection: &mut Detection) -> Result<(), Error> {
    match detection {
        Detection::Keywords(values) => {
            // Keywords search the whole record, so numbers are matched as strings.
            for value in values.iter_mut() {
                number_as_text(value);
            }
            if values.iter().any(has_wildcard) {
                let field = FieldSpec::new(None, vec![Modifier::Contains]);
                let mut keywords = DetectionItem { field, values: std::mem::take(values) };
                normalize_item(&mut keywords)?;
                *detection = Detection::AllOf(vec![keywords]);
            }
            Ok(())
        }
        Detection::AllOf(items) => {
            *items = std::mem::take(items).into_iter().flat_map(split_all_keywords).collect();
            items.iter_mut().try_for_each(encodings::apply)?;
            items.iter_mut().try_for_each(normalize_item)?;
            let guards: Vec<_> = items.iter().filter_map(presence_guard).collect();
            items.extend(guards);
            Ok(())
        }
        Detection::AnyOf(parts) | Detection::And(parts) => {
            parts.iter_mut().try_for_each(normalize_detection)
        }
        Detection::ArrayMatch { body, .. } => normalize_detection(body),
        Detection::Conditional { named, .. } => {
            named.values_mut().try_for_each(normalize_detection)
        }
    }
}

/// Splits an `'|all':` list into one item per keyword, as they may occur in different values.
fn split_all_keywords(keywords: DetectionItem) -> Vec<DetectionItem> {
    if keywords.field.name.is_some() || !keywords.field.has_modifier(Modifier::All) {
        return vec![keywords];
    }

    let mut field = keywords.field;
    field.modifiers.retain(|modifier| *modifier != Modifier::All);
    if !field.modifiers.iter().any(|modifier| COMPARISONS.contains(modifier)) {
        field.modifiers.push(Modifier::Contains);
    }

    let to_item = |mut value| {
        number_as_text(&mut value);
        DetectionItem { field: field.clone(), values: vec![value] }
    };
    keywords.values.into_iter().map(to_item).collect()
}

/// Returns the item that keeps `item` from matching the events that lack its field.
fn presence_guard(item: &DetectionItem) -> Option<DetectionItem> {
    let needs_guard = item.field.has_modifier(Modifier::Neq) || item.values.is_empty();
    let name = item.field.name.as_ref().filter(|_| needs_guard)?;
    let field = FieldSpec::new(Some(name.clone()), vec![Modifier::Exists]);
    Some(DetectionItem { field, values: vec![SigmaValue::Bool(true)] })
}

fn field_name(item: &DetectionItem) -> String {
    item.field.name.clone().unwrap_or_else(|| "keywords".to_owned())
}

fn normalize_item(item: &mut DetectionItem) -> Result<(), Error> {
    if item.values.len() == 1 {
        item.field.modifiers.retain(|modifier| *modifier != Modifier::All);
    }
    if matches!(item.field.modifiers[..], [] | [Modifier::Neq]) {
        let unpadded: Vec<SigmaValue> = item.values.iter().filter_map(unpadded_code).collect();
        item.values.extend(unpadded);
    }

    let has = |modifier| item.field.has_modifier(modifier);
    let has_any = |modifiers: &[Modifier]| {
        modifiers.iter().any(|modifier| item.field.has_modifier(*modifier))
    };

    if has(Modifier::Expand) {
        return Err(Error::Placeholders(field_name(item)));
    }

    let wildcards = !has_any(COMPARISONS) && item.values.iter().any(has_wildcard);
    let one_ended = has(Modifier::StartsWith) || has(Modifier::EndsWith);
    if has(Modifier::Neq) {
        if has_any(COMPARISONS) || (wildcards && one_ended) {
            return Err(Error::Neq(field_name(item)));
        }
        // The field must differ from every value, but the engine would negate "equals them all".
        item.field.modifiers.retain(|modifier| *modifier != Modifier::All);
    } else if wildcards {
        wildcards_to_regex(item);
    }
    Ok(())
}

/// Rewrites wildcard strings as regular expressions in which `*` and `?` also match line breaks.
fn wildcards_to_regex(item: &mut DetectionItem) {
    let has = |modifier| item.field.has_modifier(modifier);
    let open_start = has(Modifier::Contains) || has(Modifier::EndsWith);
    let open_end = has(Modifier::Contains) || has(Modifier::StartsWith);

    let mut modifiers = vec![Modifier::Re, Modifier::DotAll];
    if !has(Modifier::Cased) {
        modifiers.push(Modifier::IgnoreCase);
    }
    if has(Modifier::All) {
        modifiers.push(Modifier::All);
    }

    for value in &mut item.values {
        number_as_text(value);
        if let SigmaValue::String(text) = value {
            // This gives `(?s)^…$`, but the modifiers supply the flags.
            let anchored = sigma_string_to_regex(&text.parts, false);
            let mut regex = anchored.trim_start_matches("(?s)");
            if open_start {
                regex = regex.strip_prefix('^').unwrap_or(regex);
            }
            if open_end {
                regex = regex.strip_suffix('$').unwrap_or(regex);
            }
            *text = SigmaString::from_raw(regex);
        }
    }
    item.field.modifiers = modifiers;
}

/// Returns `0x17` for `0x00000017`, because the parsers shorten the codes in Windows events so.
fn unpadded_code(value: &SigmaValue) -> Option<SigmaValue> {
    let SigmaValue::String(SigmaString { original, .. }) = value else { return None };
    let digits = original.strip_prefix("0x0").or_else(|| original.strip_prefix("0X0"))?;
    let code = u64::from_str_radix(digits, 16).ok()?;
    Some(SigmaValue::String(SigmaString::from_raw(&format!("{code:#x}"))))
}

fn has_wildcard(value: &SigmaValue) -> bool {
    matches!(value, SigmaValue::String(text) if text.contains_wildcards())
}

fn number_as_text(value: &mut SigmaValue) {
    let text = match value {
        SigmaValue::Integer(number) => number.to_string(),
        SigmaValue::Float(number) => number.to_string(),
        _ => return,
    };
    *value = SigmaValue::String(SigmaString::from_raw(&text));
}

#[cfg(test)]
mod tests {
    use crate::{EventView, RuleSet, WindowValues};
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use domain::event::{Origin, Value};
    use domain::{Body, Event, Timestamp};

    fn load(detection: &str) -> (RuleSet, String) {
        let yaml = format!("title: Odd\nlogsource: {{product: x}}\ndetection:\n{detection}");
        let (set, problems) = RuleSet::load_only(&[("odd.yml".to_owned(), yaml)]);
        (set, problems.into_iter().map(|p| p.reason).collect())
    }

    /// Returns `true` if a rule with this selection matches a record with these fields.
    fn matches(selection: &str, fields: &[(&str, &str)]) -> bool {
        let (set, problems) = load(&format!("  s:\n    {selection}\n  condition: s\n"));
        assert_eq!(problems, "", "{selection}");
        let mut event = Event::new(Timestamp::default(), Origin::new("x", "y"), Body::Generic);
        event.extra = fields.iter().map(|(n, v)| ((*n).into(), Value::Text((*v).into()))).collect();
        !set.matches(&EventView::new(&event, &WindowValues::default(), &[])).is_empty()
    }

    #[test]
    fn wildcards_respect_anchors() {
        let command = |text| [("CommandLine", text)];
        for (selection, hit, miss) in [
            ("CommandLine|endswith: 'pass*.txt'", "notepad C:\\Passwords.txt", "pass.txt /a"),
            ("CommandLine|startswith: 'sed -?'", "SED -i x", "a sed -i"),
            ("CommandLine|contains: 'a*c'", "xa\nbcx", "ca"),
            ("CommandLine: 'a*c'", "a\nc", "ac "),
            ("CommandLine|endswith: ['.exe', 'a?b']", "x.EXE", "x.exe y"),
            ("CommandLine|contains|all: ['a*b', 'd']", "d axb", "axb"),
            ("CommandLine|cased|contains: 'A*b'", "xAxb", "xaxb"),
            ("CommandLine|endswith: '\\*x'", "a*x", "abx"),
        ] {
            assert!(matches(selection, &command(hit)), "{selection}: {hit}");
            assert!(!matches(selection, &command(miss)), "{selection}: {miss}");
        }
    }

    #[test]
    fn keywords_match_substrings_of_any_value() {
        let record = [("a", "New-Mailbox -ExternalUrl x"), ("b", "by root 4711")];
        assert!(matches("'|all': [' -externalurl ', 'root']", &record));
        assert!(!matches("'|all': [' -externalurl ', 'toor']", &record));
        assert!(matches("- 'New*Url'", &record));
        assert!(matches("- 4711", &record));
        assert!(!matches("- 'New*root'", &record));
    }

    #[test]
    fn neq_requires_all_values_to_differ() {
        assert!(matches("user|neq: [root, admin]", &[("user", "guest")]));
        assert!(!matches("user|neq: [root, admin]", &[("user", "root")]));
        assert!(!matches("user|neq|all: [root, admin]", &[("user", "root")]));
        assert!(!matches("user|neq: 'ad*'", &[("user", "admin")]));
    }

    #[test]
    fn neq_and_an_empty_list_do_not_match_a_missing_field() {
        for item in ["user|neq: root", "user: []"] {
            let rule = format!("title: T\ndetection: {{s: {{{item}}}, condition: s}}");
            assert!(!crate::Selection::compile(&rule).unwrap().matches_value(None), "{item}");
        }
    }

    #[test]
    fn null_does_not_exist() {
        let rule = "title: T\ndetection: {s: {user|exists: true}, condition: s}";
        let selection = crate::Selection::compile(rule).unwrap();
        assert!(!selection.matches_value(Some(crate::EventValue::Null)));
    }

    #[test]
    fn loose_spellings_keep_their_meaning() {
        for (selection, hit, miss) in [
            ("a|contains: 4444", "port 44445", "444"),
            ("a|endswith: [1.5, true]", "is true", "1.55"),
            ("a|re: 12", "0123", "21"),
            ("a|gte: '10'", "10", "9"),
            ("a|cidr: 10.1.2.3/16", "10.1.9.9", "10.2.0.1"),
            ("a|i|re: '^ab'", "AB", "xab"),
            ("a|re|cased: '^ab'", "ab", "AB"),
            ("a|contains|contains: b", "abc", "ac"),
        ] {
            assert!(matches(selection, &[("a", hit)]), "{selection}");
            assert!(!matches(selection, &[("a", miss)]), "{selection}");
        }
        assert!(matches("{a|exists: 'yes', b|exists: 'no'}", &[("a", "x")]));
        assert!(!matches("{a|exists: 'yes', b|exists: 'no'}", &[("a", "x"), ("b", "x")]));
    }

    #[test]
    fn rule_needs_neither_a_log_source_nor_the_filters_that_it_excludes() {
        let yaml = "title: T\ndetection: {s: {a: x}, condition: s and not 1 of filter_*}";
        let (set, problems) = RuleSet::load_only(&[("t.yml".to_owned(), yaml.to_owned())]);
        let mut event = Event::new(Timestamp::default(), Origin::new("x", "y"), Body::Generic);
        event.extra = [("a".into(), Value::Text("x".into()))].into_iter().collect();

        assert_eq!(problems, []);
        assert_eq!(set.matches(&EventView::new(&event, &WindowValues::default(), &[])).len(), 1);
    }

    #[test]
    fn base64offset_matches_at_every_offset_and_before_any_text() {
        let utf8 = |text: &str| text.as_bytes().to_vec();
        let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let encodings: [(&str, &dyn Fn(&str) -> Vec<u8>); 2] = [("", &utf8), ("|wide", &utf16)];

        for (modifier, to_bytes) in encodings {
            let selection = format!("a{modifier}|base64offset|contains|all: [whoami, 'net u']");
            let is_found =
                |text: &str| matches(&selection, &[("a", &STANDARD.encode(to_bytes(text)))]);
            for prefix in ["", "x", "xy"] {
                assert!(is_found(&format!("{prefix}whoami;net user")), "{selection}: {prefix}");
                assert!(!is_found(&format!("{prefix}whoami;")), "{selection}: {prefix}");
            }
        }
    }

    #[test]
    fn windash_varies_an_option_with_a_slash() {
        let selection = "a|windash|contains: ' /s a/b'";
        assert!(matches(selection, &[("a", "dir -s a/b")]));
        assert!(matches(selection, &[("a", "dir /s a/b")]));
        assert!(!matches(selection, &[("a", "dir /s a-b")]));
    }

    #[test]
    fn padded_code_matches_its_short_form() {
        assert!(matches("a: '0x00000017'", &[("a", "0x17")]));
        assert!(matches("a: '0x00000017'", &[("a", "0x00000017")]));
        assert!(!matches("a|neq: '0x00000017'", &[("a", "0x17")]));
        assert!(!matches("a|contains: '0x00000017'", &[("a", "0x170")]));
    }

    #[test]
    fn all_accepts_a_single_value() {
        assert!(matches("a|contains|all: [b]", &[("a", "abc")]));
    }

    #[test]
    fn unsupported_features_are_reported() {
        for (selection, reason) in [
            ("Host|expand: '%Servers%'", "Odd: Host|expand: placeholders are not supported"),
            ("Host|re|neq: 'a.c'", "Odd: Host: |neq cannot be combined"),
            ("Host|windash|contains: ' -f*'", "Odd: Host: wildcards cannot be combined"),
            ("Host|wide|contains: a", "Odd: Host: |wide, |utf16 and |utf16be must be followed"),
            ("Host|windash|base64: ' -f'", "Odd: Host: |windash cannot be combined with Base64"),
        ] {
            let (set, problems) = load(&format!("  s:\n    {selection}\n  condition: s\n"));
            assert_eq!(set.rules().count(), 0, "{selection}");
            assert!(problems.starts_with(reason), "{problems}");
        }
    }
}
