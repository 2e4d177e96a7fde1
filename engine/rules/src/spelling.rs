//! Parses Sigma, including the loose spellings that people write and rsigma refuses.
//!
//! Each has a single meaning, such as `contains: 4444` for the text `4444`. A document that fails
//! to parse is respelled and parsed again, so stored rules need no change.

use ipnet::IpNet;
use rsigma_parser::{SelectorPattern, SigmaCollection, SigmaParserError, parse_sigma_yaml};
use serde::Deserialize as _;
use yaml_serde::{Mapping, Value};

/// Stands for a missing log source while the parser runs, because it requires one.
const ANY_PRODUCT: &str = "(any)";

const NUMERIC_MODIFIERS: [&str; 10] =
    ["gt", "gte", "lt", "lte", "minute", "hour", "day", "week", "month", "year"];

/// The modifiers that apply to values of any type.
const NEUTRAL_MODIFIERS: [&str; 2] = ["all", "neq"];

const REGEX_FLAGS: [&str; 3] = ["i", "m", "s"];

/// Parses rules, correlations and filters.
pub(crate) fn parse(yaml: &str) -> Result<SigmaCollection, SigmaParserError> {
    let strict = parse_sigma_yaml(yaml)?;
    if !strict.has_errors() {
        return Ok(strict);
    }
    // The first attempt has already reported invalid YAML.
    let Ok(respelled) = respell(yaml) else { return Ok(strict) };

    let mut parsed = parse_sigma_yaml(&respelled)?;
    let of_rules = parsed.rules.iter_mut().map(|rule| &mut rule.logsource);
    let of_filters = parsed.filters.iter_mut().flat_map(|filter| &mut filter.logsource);
    for logsource in of_rules.chain(of_filters) {
        logsource.product.take_if(|product| product == ANY_PRODUCT);
    }
    Ok(parsed)
}

/// Joins the messages of a parse into one.
pub fn diagnostics(parsed: &SigmaCollection) -> String {
    let messages: Vec<&str> = parsed.diagnostics.iter().map(|it| it.message.as_str()).collect();
    messages.join("; ")
}

fn respell(yaml: &str) -> Result<String, yaml_serde::Error> {
    let mut respelled = Vec::new();
    let mut inherits_logsource = false;
    for document in yaml_serde::Deserializer::from_str(yaml) {
        let mut document = Value::deserialize(document)?;
        match document["action"].as_str() {
            Some("global") => inherits_logsource = has_logsource(&document),
            Some("reset") => inherits_logsource = false,
            None if !inherits_logsource => allow_any_logsource(&mut document),
            _ => {}
        }

        for section in ["detection", "filter"] {
            if let Some(Value::Mapping(selections)) = document.get_mut(section) {
                selections.values_mut().for_each(respell_selection);
                define_missing_selections(selections);
            }
        }
        respelled.push(yaml_serde::to_string(&document)?);
    }
    Ok(respelled.join("---\n"))
}

fn has_logsource(document: &Value) -> bool {
    ["category", "product", "service"].iter().any(|key| !document["logsource"][key].is_null())
}

/// Lets a rule or filter without a log source apply to every log.
fn allow_any_logsource(document: &mut Value) {
    let can_have_product = matches!(document["logsource"], Value::Null | Value::Mapping(_));
    let is_rule = document.is_mapping() && document["correlation"].is_null();
    if is_rule && can_have_product && !has_logsource(document) {
        document["logsource"]["product"] = ANY_PRODUCT.into();
    }
}

/// Defines a selection that never matches for each `1 of filter_*` whose filters have been deleted.
fn define_missing_selections(selections: &mut Mapping) {
    let Some(Value::String(condition)) = selections.get("condition").cloned() else { return };
    let words: Vec<&str> =
        condition.split([' ', '\n', '(', ')']).filter(|word| !word.is_empty()).collect();

    for &[count, of, pattern] in words.array_windows() {
        if !matches!((count, of), ("1" | "any", "of")) || !pattern.contains('*') {
            continue;
        }
        let selector = SelectorPattern::Pattern(pattern.to_owned());
        let mut names = selections.keys().filter_map(Value::as_str);
        if !names.any(|name| selector.matches_detection_name(name)) {
            let nothing = Mapping::from_iter([("none".into(), Value::Sequence(Vec::new()))]);
            selections.insert(pattern.replace('*', "none").into(), nothing.into());
        }
    }
}

fn respell_selection(selection: &mut Value) {
    match selection {
        Value::Sequence(alternatives) => alternatives.iter_mut().for_each(respell_selection),
        Value::Mapping(items) => {
            *items = std::mem::take(items).into_iter().map(respell_item).collect();
        }
        _ => {}
    }
}

fn respell_item((key, mut value): (Value, Value)) -> (Value, Value) {
    // The items of an array's elements are nested.
    respell_selection(&mut value);
    let Some((field, modifiers)) = key.as_str().and_then(|key| key.split_once('|')) else {
        return (key, value);
    };

    let modifiers = respell_modifiers(modifiers);
    match &mut value {
        Value::Sequence(values) => values.iter_mut().for_each(|it| respell_value(it, &modifiers)),
        single => respell_value(single, &modifiers),
    }
    (format!("{field}|{}", modifiers.join("|")).into(), value)
}

/// Drops repeated and redundant modifiers, and puts the flags of a regular expression after it.
fn respell_modifiers(written: &str) -> Vec<&str> {
    let is_regex = written.split('|').any(|modifier| modifier == "re");
    let mut modifiers = Vec::new();
    for modifier in written.split('|') {
        let is_redundant = modifiers.contains(&modifier) || is_regex && modifier == "cased";
        if !is_redundant {
            modifiers.push(modifier);
        }
    }
    modifiers.sort_by_key(|modifier| REGEX_FLAGS.contains(modifier));
    modifiers
}

/// Converts a value to the type that its modifiers compare.
fn respell_value(value: &mut Value, modifiers: &[&str]) {
    let text = match &*value {
        Value::String(text) => text.clone(),
        Value::Number(number) => number.to_string(),
        Value::Bool(flag) => flag.to_string(),
        _ => return,
    };

    let converted = if modifiers.contains(&"exists") {
        Some(Value::Bool(!matches!(text.as_str(), "false" | "no")))
    } else if modifiers.contains(&"cidr") {
        text.parse::<IpNet>().ok().map(|network| network.trunc().to_string().into())
    } else if modifiers.iter().any(|modifier| NUMERIC_MODIFIERS.contains(modifier)) {
        text.parse().ok().map(Value::Number)
    } else {
        let compares_text = modifiers.iter().any(|modifier| !NEUTRAL_MODIFIERS.contains(modifier));
        compares_text.then(|| text.into())
    };
    if let Some(converted) = converted {
        *value = converted;
    }
}
