//! Bounds the memory of users' rules, before they are parsed and before they are compiled.
//!
//! The rules are in Sigma. Their *detections* hold the values to match, and `normalize` rewrites
//! them into the form that is compiled. A *filter* adds its detections to other rules.

use crate::documents::documents;
use crate::semantics::normalize;
use budgets::patterns::{self, TooLarge};
use rsigma_eval::matcher::sigma_string_to_regex;
use rsigma_parser::{
    Detection, Detections, FilterRule, FilterRuleTarget, Modifier, SigmaCollection, SigmaValue,
};

/// The most memory for the values and patterns of all added rules of one tenant.
pub(crate) const MAX_RULE_SET_BYTES: usize = 1 << 30;

/// The most text that `action: global` and `action: repeat` may produce from one file.
const MAX_REPEATED_BYTES: usize = 64 << 20;

/// The memory of a plain value, and of each of its bytes, in the rule, its matcher and prefilter.
const VALUE_BYTES: usize = 256;
const BYTES_PER_BYTE: usize = 16;

/// The built-in rules to which a filter for `any` rule may be copied.
const APPROXIMATE_BUILT_IN_RULES: usize = 2_000;

/// The spellings that `|windash` gives each dash.
const DASH_VARIANTS: usize = 5;

/// The reason why a user's rule file was not parsed.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    YamlLimit(#[from] budgets::yaml::Error),
    #[error("too many rules share their parts through `action`; split the file")]
    TooManySharedParts,
    #[error("{reason}")]
    Syntax { reason: String },
}

/// Parses a user's rules, unless their YAML exceeds a limit.
pub fn parse_within_budget(yaml: &str) -> Result<SigmaCollection, Error> {
    // With Sigma's `action: global` or `action: repeat`, a document inherits another one's content.
    let shares_parts =
        yaml.contains("action") && (yaml.contains("global") || yaml.contains("repeat"));
    if shares_parts || !budgets::yaml::is_plain(yaml) {
        let size = budgets::yaml::check(yaml)?;
        // In the worst case, each document is as large as the whole file.
        if shares_parts && size.saturating_mul(yaml.matches("\n---").count()) > MAX_REPEATED_BYTES {
            return Err(Error::TooManySharedParts);
        }
    }

    crate::spelling::parse(yaml).map_err(|error| Error::Syntax { reason: error.to_string() })
}

/// Returns the approximate memory of normalized detections once they are compiled.
pub(crate) fn compiled_size(detections: &Detections) -> Result<usize, TooLarge> {
    patterns::total(values(detections).map(|(modifiers, value)| value_size(modifiers, value)))
}

/// Returns the approximate memory of a filter's copies in a set of `rule_count` rules. Each rule
/// that it applies to gets its own values, but shares the automata of its patterns.
pub(crate) fn size_of_copies(filter: &FilterRule, rule_count: usize) -> usize {
    let copies = match &filter.rules {
        FilterRuleTarget::Specific(names) => names.len(),
        FilterRuleTarget::Any => rule_count,
    };
    let size = values(&filter.detection)
        .map(|(modifiers, value)| plain_size(modifiers, value))
        .fold(VALUE_BYTES, usize::saturating_add);
    size.saturating_mul(copies)
}

/// Returns the approximate memory of rule files, without compiling them. Invalid rules take none.
pub fn estimated_size<'f>(files: impl IntoIterator<Item = &'f str>) -> usize {
    let measure = |detections: &mut Detections| {
        normalize(detections).ok().and_then(|()| compiled_size(detections).ok()).unwrap_or(0)
    };

    let mut size = 0;
    let mut rule_count = APPROXIMATE_BUILT_IN_RULES;
    let mut filters = Vec::new();
    for document in files.into_iter().flat_map(documents) {
        let Ok(mut parsed) = parse_within_budget(document) else { continue };
        let rules = parsed.rules.iter_mut().map(|rule| &mut rule.detection);
        let all = rules.chain(parsed.filters.iter_mut().map(|filter| &mut filter.detection));
        size += all.map(measure).sum::<usize>();
        rule_count += parsed.rules.len();
        filters.append(&mut parsed.filters);
        if size > MAX_RULE_SET_BYTES {
            break;
        }
    }

    let copies = filters.iter().map(|filter| size_of_copies(filter, rule_count));
    copies.fold(size, usize::saturating_add)
}

/// Returns every value in `detections`, at any depth, with the modifiers of its field.
fn values(detections: &Detections) -> impl Iterator<Item = (&[Modifier], &SigmaValue)> {
    let mut lists: Vec<(&[Modifier], &[SigmaValue])> = Vec::new();
    let mut pending: Vec<&Detection> = detections.named.values().collect();
    while let Some(detection) = pending.pop() {
        match detection {
            Detection::Keywords(values) => lists.push((&[], values)),
            Detection::AllOf(items) => {
                for item in items {
                    lists.push((&item.field.modifiers, &item.values));
                }
            }
            Detection::AnyOf(parts) | Detection::And(parts) => pending.extend(parts),
            Detection::ArrayMatch { body, .. } => pending.push(body),
            Detection::Conditional { named, .. } => pending.extend(named.values()),
        }
    }

    lists
        .into_iter()
        .flat_map(|(modifiers, values)| values.iter().map(move |value| (modifiers, value)))
}

fn value_size(modifiers: &[Modifier], value: &SigmaValue) -> usize {
    let SigmaValue::String(text) = value else { return VALUE_BYTES };
    if modifiers.contains(&Modifier::Re) {
        return patterns::compiled_size(&text.original);
    }
    if text.contains_wildcards() {
        // A wildcard string runs as a regular expression, which is measured without case folding.
        return patterns::compiled_size(&sigma_string_to_regex(&text.parts, false));
    }
    plain_size(modifiers, value)
}

/// Returns the memory of a value without any automaton. Under `|windash`, there is a copy for each
/// combination of spellings of its dashes.
fn plain_size(modifiers: &[Modifier], value: &SigmaValue) -> usize {
    let SigmaValue::String(text) = value else { return VALUE_BYTES };
    let dashes = if modifiers.contains(&Modifier::WindAsh) {
        text.original.matches(['-', '/']).count()
    } else {
        0
    };
    let size = VALUE_BYTES + BYTES_PER_BYTE * text.original.len();
    size.saturating_mul(DASH_VARIANTS.saturating_pow(dashes as u32))
}
