//! Explains why a rule did or did not match a record, by evaluating each of its parts separately.
//!
//! Each part is compiled as its own rule, so the diagnosis always agrees with the rule engine.
//!
//! A Sigma rule has named *selections*, each made of *items* that test a field, and a *condition*
//! that combines the selections. `fractions` maps each selection to the share of it that matches,
//! where 1 means that it holds.

use crate::budget::{compiled_size, parse_within_budget};
use crate::event_view::EventView;
use crate::field::Field;
use crate::hit::truncate;
use crate::logsource::{Router, RuleSource, describe_source};
use crate::semantics::normalize;
use rsigma_eval::{CompiledRule, Event as _, EventValue, compile_rule, evaluate_rule};
use rsigma_parser::{
    ConditionExpr, Detection, DetectionItem, Quantifier, SelectorPattern, SigmaRule, SigmaValue,
};
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Maximum number of an item's values that are shown. Lists of programs can have hundreds.
const MAX_SHOWN_VALUES: usize = 4;

/// Closeness bonus for a record from the right log source. A record from another source ranks
/// higher only if nearly everything else matches.
const SOURCE_BONUS: f32 = 0.4;

/// A rule prepared for part-by-part evaluation.
#[derive(Debug)]
pub struct RuleDiagnoser {
    source: RuleSource,
    /// Selects rules by an event's log source. It knows only this rule.
    router: Router,
    /// The condition's source text.
    condition: String,
    conditions: Vec<ConditionExpr>,
    selections: BTreeMap<String, DetectionPart>,
}

#[derive(Debug)]
enum DetectionPart {
    All(Vec<DetectionPart>),
    Any(Vec<DetectionPart>),
    Item { field: Option<String>, expected: String, rule: Box<CompiledRule> },
}

/// The diagnosis of one rule against one record.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct Diagnosis {
    /// The log source that the rule requires.
    pub source: String,
    /// The record's log source, in Sigma terms.
    pub record_source: String,
    pub source_holds: bool,
    pub selections: Vec<SelectionResult>,
    /// The condition's source text.
    pub condition: String,
    /// The reasons why the condition fails. Empty if it holds.
    pub because: Vec<String>,
}

/// The result of one named selection.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct SelectionResult {
    pub name: String,
    pub holds: bool,
    /// The selection's items. Only the closest of several alternatives is included.
    pub items: Vec<ItemResult>,
}

/// The result of one detection item: the expected and the actual value.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct ItemResult {
    /// The field, modifiers and values, as written in the rule.
    #[serde(rename = "asked")]
    pub expected: String,
    /// The field name, or `None` for a keyword search.
    pub field: Option<String>,
    /// The record's value, if it has the field.
    pub value: Option<String>,
    pub holds: bool,
}

impl RuleDiagnoser {
    /// Prepares the rule with this ID or title. Returns `None` if it is missing or fails to load.
    pub fn from_yaml(yaml: &str, rule: &str) -> Option<Self> {
        let named = |candidate: &SigmaRule| {
            candidate.id.as_deref() == Some(rule) || candidate.title == rule
        };
        let rule = parse_within_budget(yaml).ok()?.rules.into_iter().find(named)?;
        // Refuse a rule that would take too much memory to compile.
        compiled_size(&rule.detection).ok()?;

        let part = |(name, detection): (&String, &Detection)| {
            Some((name.clone(), DetectionPart::from_detection(&rule, detection)?))
        };
        let source = RuleSource::from_sigma(&rule.logsource);
        Some(Self {
            router: Router::new(vec![source.clone()]),
            source,
            condition: rule.detection.condition_strings.join(" or "),
            conditions: rule.detection.conditions.clone(),
            selections: rule.detection.named.iter().map(part).collect::<Option<_>>()?,
        })
    }

    /// Returns `true` if the record is from the rule's log source.
    pub fn matches_source(&self, view: &EventView<'_>) -> bool {
        !self.router.route(view.event()).is_empty()
    }

    /// Scores how nearly the record matches, for finding the closest record.
    pub fn closeness(&self, view: &EventView<'_>) -> f32 {
        let parts = self.selections.iter();
        let fractions =
            parts.map(|(name, part)| (name.as_str(), part.match_fraction(view))).collect();
        let best = self
            .conditions
            .iter()
            .map(|condition| condition_fraction(condition, &fractions))
            .fold(0.0, f32::max);
        if self.matches_source(view) { best + SOURCE_BONUS } else { best }
    }

    pub fn diagnose(&self, view: &EventView<'_>) -> Diagnosis {
        let mut fractions = BTreeMap::new();
        let mut selections = Vec::new();
        for (name, part) in &self.selections {
            let share = part.match_fraction(view);
            fractions.insert(name.as_str(), share);
            let mut items = Vec::new();
            part.items(view, &mut items);
            selections.push(SelectionResult { name: name.clone(), holds: share >= 1.0, items });
        }

        let holds = self
            .conditions
            .iter()
            .any(|condition| condition_fraction(condition, &fractions) >= 1.0);
        let mut because = Vec::new();
        if !holds {
            for condition in &self.conditions {
                collect_failures(condition, &fractions, &mut because);
            }
        }

        Diagnosis {
            source: self.source.to_string(),
            record_source: describe_source(view.event()),
            source_holds: self.matches_source(view),
            selections,
            condition: self.condition.clone(),
            because,
        }
    }
}

impl DetectionPart {
    fn from_detection(rule: &SigmaRule, detection: &Detection) -> Option<Self> {
        Some(match detection {
            Detection::AllOf(items) => {
                let compile_item = |item: &DetectionItem| {
                    let field = item.field.name.clone();
                    let expected = describe_item(item);
                    Self::item(rule, Detection::AllOf(vec![item.clone()]), field, expected)
                };
                Self::All(items.iter().map(compile_item).collect::<Option<_>>()?)
            }
            Detection::AnyOf(parts) => Self::Any(Self::each(rule, parts)?),
            Detection::And(parts) => Self::All(Self::each(rule, parts)?),
            Detection::Keywords(words) => {
                let expected = format!("keywords: {}", format_values(words, " or "));
                Self::item(rule, detection.clone(), None, expected)?
            }
            Detection::ArrayMatch { field, quantifier, .. } => {
                let expected = format!("{field}[{quantifier}]");
                Self::item(rule, detection.clone(), Some(field.clone()), expected)?
            }
            Detection::Conditional { condition, .. } => {
                Self::item(rule, detection.clone(), None, condition.to_string())?
            }
        })
    }

    fn each(rule: &SigmaRule, parts: &[Detection]) -> Option<Vec<Self>> {
        parts.iter().map(|part| Self::from_detection(rule, part)).collect()
    }

    /// Compiles a rule that contains only `detection`.
    fn item(
        rule: &SigmaRule,
        detection: Detection,
        field: Option<String>,
        expected: String,
    ) -> Option<Self> {
        // The only selection needs a name for the condition to refer to. Any will do.
        let name = "it".to_owned();
        let mut alone = rule.clone();
        alone.detection.conditions = vec![ConditionExpr::Identifier(name.clone())];
        alone.detection.named = std::iter::once((name, detection)).collect();

        normalize(&mut alone.detection).ok()?;
        Some(Self::Item { field, expected, rule: Box::new(compile_rule(&alone).ok()?) })
    }

    /// Returns the fraction of this part that matches, from 0 to 1.
    fn match_fraction(&self, view: &EventView<'_>) -> f32 {
        match self {
            Self::Item { rule, .. } => f32::from(evaluate_rule(rule, view).is_some()),
            Self::All(parts) => mean(parts.iter().map(|part| part.match_fraction(view))),
            Self::Any(parts) => {
                parts.iter().map(|part| part.match_fraction(view)).fold(0.0, f32::max)
            }
        }
    }

    /// Appends the results of this part's items. Of several alternatives, the closest counts.
    fn items(&self, view: &EventView<'_>, out: &mut Vec<ItemResult>) {
        match self {
            Self::All(parts) => {
                for part in parts {
                    part.items(view, out);
                }
            }
            Self::Any(parts) => {
                let closest = |a: &&Self, b: &&Self| {
                    a.match_fraction(view).total_cmp(&b.match_fraction(view))
                };
                // `max_by` returns the last of equals, so reversing prefers the first alternative.
                if let Some(part) = parts.iter().rev().max_by(closest) {
                    part.items(view, out);
                }
            }
            Self::Item { field, expected, rule } => {
                let value = field.as_ref().and_then(|name| view.value(Field::parse(name), name));
                out.push(ItemResult {
                    expected: expected.clone(),
                    field: field.clone(),
                    value: value.as_ref().map(format_value),
                    holds: evaluate_rule(rule, view).is_some(),
                });
            }
        }
    }
}

/// Formats a value, without quotes if it is a scalar.
fn format_value(value: &EventValue<'_>) -> String {
    let text = value.as_str().map(|text| text.into_owned());
    truncate(&text.unwrap_or_else(|| value.to_json().to_string())).into()
}

/// Returns the names of the record's fields, as rules refer to them.
pub fn field_names(view: &EventView<'_>) -> Vec<String> {
    let serde_json::Value::Object(fields) = view.to_json() else { return Vec::new() };
    fields.into_iter().map(|(name, _)| name).collect()
}

fn describe_item(item: &DetectionItem) -> String {
    let mut name = item.field.name.clone().unwrap_or_default();
    for modifier in &item.field.modifiers {
        if let Ok(serde_json::Value::String(modifier)) = serde_json::to_value(modifier) {
            name.push('|');
            name.push_str(&modifier);
        }
    }

    let needs_all = item.field.has_modifier(rsigma_parser::Modifier::All);
    let separator = if needs_all { " and " } else { " or " };
    format!("{name}: {}", format_values(&item.values, separator))
}

fn format_values(values: &[SigmaValue], separator: &str) -> String {
    let quoted = |value: &SigmaValue| match value {
        SigmaValue::String(text) => format!("'{text}'"),
        other => other.to_string(),
    };

    let mut shown_values: Vec<String> = values.iter().take(MAX_SHOWN_VALUES).map(quoted).collect();
    if let more @ 1.. = values.len().saturating_sub(MAX_SHOWN_VALUES) {
        shown_values.push(format!("{more} more"));
    }
    shown_values.join(separator)
}

fn mean(shares: impl Iterator<Item = f32>) -> f32 {
    let (sum, count) = shares.fold((0.0, 0.0), |(sum, count), share| (sum + share, count + 1.0));
    if count > 0.0 { sum / count } else { 0.0 }
}

/// Returns the selections that `pattern` names, each with the fraction of it that matches.
fn selected<'h>(
    fractions: &'h BTreeMap<&str, f32>,
    pattern: &SelectorPattern,
) -> Vec<(&'h str, f32)> {
    let chosen = fractions.iter().filter(|(name, _)| pattern.matches_detection_name(name));
    chosen.map(|(name, share)| (*name, *share)).collect()
}

/// Returns the fraction of `condition` that matches, from 0 to 1.
fn condition_fraction(condition: &ConditionExpr, fractions: &BTreeMap<&str, f32>) -> f32 {
    match condition {
        ConditionExpr::Identifier(name) => {
            fractions.get(name.as_str()).copied().unwrap_or_default()
        }
        ConditionExpr::And(parts) => {
            mean(parts.iter().map(|part| condition_fraction(part, fractions)))
        }
        ConditionExpr::Or(parts) => {
            parts.iter().map(|part| condition_fraction(part, fractions)).fold(0.0, f32::max)
        }
        ConditionExpr::Not(part) => f32::from(condition_fraction(part, fractions) < 1.0),
        ConditionExpr::Selector { quantifier, pattern } => {
            let mut shares: Vec<f32> =
                selected(fractions, pattern).into_iter().map(|(_, share)| share).collect();
            shares.sort_by(|a, b| b.total_cmp(a));
            match quantifier {
                Quantifier::All => mean(shares.into_iter()),
                Quantifier::Any => shares.first().copied().unwrap_or_default(),
                // For `N of`, average the best N selections. Any that are missing count as 0.
                Quantifier::Count(count) => {
                    let missing = std::iter::repeat(0.0);
                    mean(shares.into_iter().chain(missing).take(count.get() as usize))
                }
            }
        }
    }
}

/// Collects the reasons why `condition` fails.
fn collect_failures(
    condition: &ConditionExpr,
    fractions: &BTreeMap<&str, f32>,
    because: &mut Vec<String>,
) {
    if condition_fraction(condition, fractions) >= 1.0 {
        return;
    }

    match condition {
        ConditionExpr::And(parts) | ConditionExpr::Or(parts) => {
            for part in parts {
                collect_failures(part, fractions, because);
            }
        }
        ConditionExpr::Identifier(name) => because.push(format!("{name} does not match")),
        ConditionExpr::Selector { .. } => because.push(format!("`{condition}` is not satisfied")),
        ConditionExpr::Not(part) => {
            let mut names = Vec::new();
            if let ConditionExpr::Selector { pattern, .. } = &**part {
                let matching =
                    selected(fractions, pattern).into_iter().filter(|&(_, share)| share >= 1.0);
                names.extend(matching.map(|(name, _)| name));
            }
            let subject = if names.is_empty() { part.to_string() } else { names.join(" and ") };
            because.push(format!("{subject} matches, but the condition excludes it"));
        }
    }
}
