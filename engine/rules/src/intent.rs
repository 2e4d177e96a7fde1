//! The intent that a rule declares, and the rules that can judge a process of which only the
//! program and the command line are known.

use rsigma_parser::{ConditionExpr, Detection, Detections};

/// The fields that the event of a child has about its parent.
const PARENT_FIELDS: [&str; 2] = ["Image", "CommandLine"];

/// The intent that a rule's tag declares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intent {
    /// `watchfire.hostile`: only attackers do this.
    Hostile,
    /// `watchfire.dual-use`: administrators and ordinary software also do this.
    DualUse,
}

impl Intent {
    pub(crate) fn from_tags(tags: &[String]) -> Option<Self> {
        tags.iter().find_map(|tag| match tag.as_str() {
            "watchfire.hostile" => Some(Self::Hostile),
            "watchfire.dual-use" => Some(Self::DualUse),
            _ => None,
        })
    }
}

/// Returns whether a rule's exclusions read only [`PARENT_FIELDS`]. Another rule could match a
/// parent merely because the fields that would excuse it are missing.
pub(crate) fn can_judge_parent(detections: &Detections) -> bool {
    let mut pending: Vec<_> = detections.conditions.iter().map(|part| (part, false)).collect();
    while let Some((condition, is_negated)) = pending.pop() {
        let is_selected = |name: &str| match condition {
            ConditionExpr::Identifier(own) => own == name,
            ConditionExpr::Selector { pattern, .. } => pattern.matches_detection_name(name),
            _ => false,
        };
        let mut selected = detections.named.iter().filter(|(name, _)| is_selected(name));
        if is_negated && !selected.all(|(_, detection)| reads_only_parent_fields(detection)) {
            return false;
        }

        match condition {
            ConditionExpr::And(parts) | ConditionExpr::Or(parts) => {
                pending.extend(parts.iter().map(|part| (part, is_negated)));
            }
            ConditionExpr::Not(part) => pending.push((part, true)),
            _ => {}
        }
    }
    true
}

fn reads_only_parent_fields(detection: &Detection) -> bool {
    match detection {
        Detection::AllOf(items) => items.iter().all(|item| {
            item.field.name.as_deref().is_some_and(|name| PARENT_FIELDS.contains(&name))
        }),
        Detection::AnyOf(parts) | Detection::And(parts) => {
            parts.iter().all(reads_only_parent_fields)
        }
        _ => false,
    }
}
