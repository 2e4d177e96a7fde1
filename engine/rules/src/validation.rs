//! Finds the errors that compiling a rule would report, without building its automata.
//!
//! Few of a large collection's rules ever pass their prefilter, so rules are compiled on first use.
//! A user must still see a rule's errors at once. They depend on its structure and on its unusual
//! values, so a copy without the ordinary values is compiled instead.

use budgets::patterns::is_small_and_valid;
use rsigma_eval::{EvalError, compile_rule};
use rsigma_parser::{Detection, Modifier, SigmaRule, SigmaString, SigmaValue};

/// Checks that a normalized rule compiles.
pub(crate) fn validate(rule: &SigmaRule) -> Result<(), EvalError> {
    let mut reduced = rule.clone();
    reduced.detection.named.values_mut().for_each(reduce);
    compile_rule(&reduced).map(drop)
}

fn reduce(detection: &mut Detection) {
    match detection {
        Detection::Keywords(values) => reduce_values(&[], values),
        Detection::AllOf(items) => {
            for item in items {
                reduce_values(&item.field.modifiers, &mut item.values);
            }
        }
        Detection::AnyOf(parts) | Detection::And(parts) => parts.iter_mut().for_each(reduce),
        Detection::ArrayMatch { body, .. } => reduce(body),
        Detection::Conditional { named, .. } => named.values_mut().for_each(reduce),
    }
}

/// Removes the values that certainly compile, and adds a trivial one if none remains.
fn reduce_values(modifiers: &[Modifier], values: &mut Vec<SigmaValue>) {
    values.retain(|value| !is_ordinary(modifiers, value));
    if values.is_empty() {
        values.push(SigmaValue::String(SigmaString::from_raw("x")));
    }
}

fn is_ordinary(modifiers: &[Modifier], value: &SigmaValue) -> bool {
    use Modifier::{All, Cased, Contains, DotAll, EndsWith, IgnoreCase, Multiline, Re, StartsWith};
    let SigmaValue::String(text) = value else { return false };
    let are_among = |allowed: &[Modifier]| modifiers.iter().all(|own| allowed.contains(own));

    if modifiers.contains(&Re) {
        let pattern = text.as_plain().unwrap_or_else(|| text.original.clone());
        are_among(&[Re, All, IgnoreCase, Multiline, DotAll]) && is_small_and_valid(&pattern)
    } else {
        are_among(&[Contains, StartsWith, EndsWith, All, Cased]) && text.is_plain()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rsigma_parser::parse_sigma_yaml;

    #[test]
    fn validation_reports_the_errors_of_compilation() {
        let many = "a, b, c, d, e, f, g, h, i";
        let selections = [
            (format!("{{f|contains: [{many}]}}"), true),
            (format!("{{f|contains|all: [{many}]}}"), true),
            (format!("{{f|re: [{many}, '(?<!a)b']}}"), false),
            (format!("{{f|re|i: [{many}, '\\w{{1000}}{{1000}}']}}"), false),
            (format!("{{f|windash: [{many}, '---------']}}"), false),
        ];
        for (selection, is_valid) in selections {
            let yaml = format!(
                "title: T\nlogsource: {{product: x}}\ndetection: {{s: {selection}, condition: s}}"
            );
            let rule = parse_sigma_yaml(&yaml).unwrap().rules.remove(0);

            let compiled = compile_rule(&rule).map(drop).map_err(|error| error.to_string());
            assert_eq!(compiled.is_ok(), is_valid, "{selection}");
            assert_eq!(validate(&rule).map_err(|error| error.to_string()), compiled, "{selection}");
        }
    }
}
