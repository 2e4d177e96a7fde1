//! The actors that an `actor:PATH` target selects.
//!
//! A path is one that `watchfire actors` prints, such as `node/response/forecaster`. Its first
//! segment is optional. The detectors of events also have *short paths*, such as
//! `detection/0/bayes`. A pattern that matches a short path selects only such detectors, so that
//! `detection/**` in an existing experiment does not stop the whole node.

use domain::DetectorKind;
use flow_control::tree::TreeSpec;

const ROOT: &str = "node";

/// Stands for the name of any member of a group, as in `channel[..]`.
const ANY_MEMBER: &str = "[..]";

/// A pattern of actor paths, in which `*` matches one segment and `**` any number.
#[derive(Clone, Copy, Debug)]
pub struct ActorPattern<'a> {
    text: &'a str,
    is_short: bool,
}

impl<'a> ActorPattern<'a> {
    pub fn new(text: &'a str) -> Self {
        let is_short = DetectorKind::PER_EVENT.iter().any(|kind| matches(text, &short_path(*kind)));
        Self { text, is_short }
    }

    /// Returns whether the pattern selects the actor with this full path.
    pub fn selects(&self, path: &str) -> bool {
        if self.is_short {
            return event_detector(path).is_some_and(|kind| matches(self.text, &short_path(kind)));
        }
        matches(self.text, path) || matches(&format!("{ROOT}/{}", self.text), path)
    }

    /// Checks that the pattern selects an actor of a simulated node.
    pub(super) fn check(&self) -> Result<(), String> {
        let mut paths = Vec::new();
        list_paths(&declared_tree(), "", &mut paths);
        if paths.iter().any(|path| self.selects(path)) {
            return Ok(());
        }
        Err(format!("no actor matches `{}`; expected one of\n  {}", self.text, paths.join("\n  ")))
    }
}

/// Returns the supervision tree of a simulated node, which has one shard.
pub fn declared_tree() -> TreeSpec {
    pipeline::supervision_tree::tree_spec(1)
}

/// Returns the full path of a detector of events.
fn detector_path(kind: DetectorKind) -> String {
    format!("{ROOT}/detection/shard[0]/detectors/{}", kind.name())
}

/// Returns the detector of events that has this full path, if there is one.
pub fn event_detector(path: &str) -> Option<DetectorKind> {
    DetectorKind::PER_EVENT.into_iter().find(|kind| detector_path(*kind) == path)
}

fn short_path(kind: DetectorKind) -> String {
    format!("detection/0/{}", kind.name())
}

fn list_paths(spec: &TreeSpec, prefix: &str, paths: &mut Vec<String>) {
    let members = if spec.many { ANY_MEMBER } else { "" };
    let path = format!("{prefix}{}{members}", spec.name);
    let prefix = format!("{path}/");
    paths.push(path);

    for child in &spec.children {
        list_paths(child, &prefix, paths);
    }
}

fn matches(pattern: &str, path: &str) -> bool {
    let pattern: Vec<&str> = pattern.split('/').collect();
    let path: Vec<&str> = path.split('/').collect();
    match_segments(&pattern, &path)
}

fn match_segments(pattern: &[&str], path: &[&str]) -> bool {
    match (pattern.split_first(), path.split_first()) {
        (None, None) => true,
        (Some((&"**", rest)), _) => {
            match_segments(rest, path)
                || path.split_first().is_some_and(|(_, deeper)| match_segments(pattern, deeper))
        }
        (Some((want, rest)), Some((have, more))) => {
            match_name(want, have) && match_segments(rest, more)
        }
        _ => false,
    }
}

fn match_name(want: &str, have: &str) -> bool {
    // A pattern may name a whole group, and the declared tree does not know the members' names.
    let includes = |group: &str, member: &str| {
        let key = group.strip_suffix(ANY_MEMBER).and_then(|kind| member.strip_prefix(kind));
        key.is_some_and(|key| key.starts_with('[') && key.ends_with(']'))
    };
    want == "*" || want == have || includes(want, have) || includes(have, want)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SEQUENCE: &str = "node/detection/shard[0]/detectors/sequence";

    fn selects(pattern: &str, path: &str) -> bool {
        ActorPattern::new(pattern).selects(path)
    }

    #[test]
    fn short_paths_select_only_detectors_of_events() {
        for pattern in ["detection/0/sequence", "detection/*/sequence", "detection/**", "**"] {
            assert!(selects(pattern, SEQUENCE), "{pattern}");
            assert!(!selects(pattern, "node/detection/threats"), "{pattern}");
        }
        assert!(!selects("detection/*/forest", SEQUENCE));
    }

    #[test]
    fn full_paths_match_with_wildcards_and_without_the_root() {
        let forecaster = "node/response/forecaster";
        for pattern in [forecaster, "response/forecaster", "**/forecaster", "node/response/*"] {
            assert!(selects(pattern, forecaster), "{pattern}");
        }
        assert!(selects("node/detection/**", "node/detection/threats"));
        assert!(!selects("node/detection/*", SEQUENCE));
    }

    #[test]
    fn members_of_a_group_are_selected_by_name_or_together() {
        let channel = "node/edge/channels/channel[soc]";
        assert_eq!(ActorPattern::new(channel).check(), Ok(()));
        assert!(selects("node/edge/channels/channel[..]", channel));
        assert!(!selects("node/edge/channels/channel[mail]", channel));
    }
}
