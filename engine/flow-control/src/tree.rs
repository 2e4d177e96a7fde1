//! The supervision tree as data: its specification, its live state, and their differences.
//!
//! Every node lists its children in start order. Nothing here starts an actor.

use crate::supervision::{Restart, Strategy, SupervisorPolicy};
use derive_more::Display;
use serde::{Deserialize, Serialize};
use std::fmt;
use strum::IntoStaticStr;
use utoipa::ToSchema;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeKind {
    /// Starts, monitors and restarts its children.
    Supervisor(SupervisorPolicy),
    Worker,
}

/// The specification of a node in the supervision tree.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TreeSpec {
    /// Unique among siblings. For a dynamic node, the prefix before the bracket.
    pub name: String,
    pub kind: NodeKind,
    pub restart: Restart,
    /// Whether this spec matches any number of live nodes named `name[..]`.
    pub many: bool,
    /// The children, in start order.
    pub children: Vec<Self>,
}

impl TreeSpec {
    pub fn supervisor(
        name: impl Into<String>,
        policy: SupervisorPolicy,
        children: impl IntoIterator<Item = Self>,
    ) -> Self {
        let children = children.into_iter().collect();
        Self { kind: NodeKind::Supervisor(policy), children, ..Self::worker(name) }
    }

    pub fn worker(name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            kind: NodeKind::Worker,
            restart: Restart::Permanent,
            many: false,
            children: Vec::new(),
        }
    }

    #[must_use]
    pub const fn restart(mut self, restart: Restart) -> Self {
        self.restart = restart;
        self
    }

    /// Makes the spec match zero or more nodes named `name[..]`.
    #[must_use]
    pub const fn many(mut self) -> Self {
        self.many = true;
        self
    }

    /// Returns whether a live node has this spec: `shard` for a single one, or `shard[3]` for many.
    fn matches(&self, name: &str) -> bool {
        match name.strip_prefix(self.name.as_str()) {
            Some("") => !self.many,
            Some(rest) => self.many && rest.starts_with('[') && rest.ends_with(']'),
            None => false,
        }
    }
}

/// The lifecycle status of a live node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum LifecycleStatus {
    Starting,
    Up,
    Restarting,
    Finished,
    /// Down with no restart pending, because its supervisor escalated or is down.
    Down,
    /// Running, but its messages are buffered until an operator resumes it.
    Suspended,
    /// Stopped by an operator, and not restarted until requested.
    Stopped,
}

impl LifecycleStatus {
    pub const fn is_up(&self) -> bool {
        matches!(self, Self::Up)
    }

    pub const fn name(&self) -> &'static str {
        self.into_str()
    }
}

/// A node of the live supervision tree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveTree {
    /// Unique among siblings.
    pub name: String,
    pub supervisor: bool,
    pub status: LifecycleStatus,
    pub restarts: u64,
    /// The children, in start order.
    pub children: Vec<Self>,
}

/// A difference between the live tree and its specification. Path segments are joined by `/`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, Display)]
#[serde(rename_all = "snake_case")]
pub enum TreeDifference {
    #[display("{_0} is declared but missing")]
    Missing(String),
    #[display("{_0} is running but not declared")]
    Undeclared(String),
    /// A worker where a supervisor is declared, or the reverse.
    #[display("{_0} is not of the declared kind")]
    OtherKind(String),
    #[display("{path} is {}", status.name())]
    NotUp { path: String, status: LifecycleStatus },
    /// The node's children are not in the declared order.
    #[display("{_0} has children out of the declared order")]
    OtherOrder(String),
}

/// Returns the differences between `declared` and `live`. Temporary and transient children may be
/// absent or finished.
pub fn diff(declared: &TreeSpec, live: &LiveTree) -> Vec<TreeDifference> {
    let mut out = Vec::new();
    if declared.matches(&live.name) {
        compare(declared, live, &live.name, &mut out);
    } else {
        out.push(TreeDifference::Missing(declared.name.clone()));
        out.push(TreeDifference::Undeclared(live.name.clone()));
    }
    out
}

fn compare(declared: &TreeSpec, live: &LiveTree, path: &str, out: &mut Vec<TreeDifference>) {
    if matches!(declared.kind, NodeKind::Supervisor(_)) != live.supervisor {
        out.push(TreeDifference::OtherKind(path.to_owned()));
    }
    let may_finish =
        declared.restart != Restart::Permanent && live.status == LifecycleStatus::Finished;
    if live.status != LifecycleStatus::Up && !may_finish {
        out.push(TreeDifference::NotUp { path: path.to_owned(), status: live.status.clone() });
    }

    // The index in the specification of each live child.
    let mut order = Vec::new();
    for child in &live.children {
        let path = format!("{path}/{}", child.name);
        match declared.children.iter().position(|spec| spec.matches(&child.name)) {
            Some(index) => {
                order.push(index);
                compare(&declared.children[index], child, &path, out);
            }
            None => out.push(TreeDifference::Undeclared(path)),
        }
    }

    for (index, spec) in declared.children.iter().enumerate() {
        if !spec.many && spec.restart == Restart::Permanent && !order.contains(&index) {
            out.push(TreeDifference::Missing(format!("{path}/{}", spec.name)));
        }
    }
    if !order.is_sorted() {
        out.push(TreeDifference::OtherOrder(path.to_owned()));
    }
}

impl fmt::Display for TreeSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fn line(f: &mut fmt::Formatter<'_>, spec: &TreeSpec, depth: usize) -> fmt::Result {
            let many = if spec.many { "[..]" } else { "" };
            write!(f, "{:indent$}{}{many}", "", spec.name, indent = 2 * depth)?;
            if let NodeKind::Supervisor(policy) = spec.kind {
                let strategy = match policy.strategy {
                    Strategy::OneForOne => "one for one",
                    Strategy::RestForOne => "rest for one",
                    Strategy::OneForAll => "one for all",
                };
                let limit = policy.intensity;
                write!(f, " ({strategy}, max {} restarts in {:?})", limit.restarts, limit.window)?;
            }
            match spec.restart {
                Restart::Permanent => {}
                Restart::Transient => f.write_str(" transient")?,
                Restart::Temporary => f.write_str(" temporary")?,
            }
            writeln!(f)?;

            for child in &spec.children {
                line(f, child, depth + 1)?;
            }
            Ok(())
        }

        line(f, self, 0)
    }
}

impl fmt::Display for LiveTree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fn line(f: &mut fmt::Formatter<'_>, live: &LiveTree, depth: usize) -> fmt::Result {
            write!(f, "{:indent$}{}", "", live.name, indent = 2 * depth)?;
            write!(f, " {}", live.status.name())?;
            if live.restarts > 0 {
                write!(f, ", restarted {} times", live.restarts)?;
            }
            writeln!(f)?;

            for child in &live.children {
                line(f, child, depth + 1)?;
            }
            Ok(())
        }

        line(f, self, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn declared() -> TreeSpec {
        TreeSpec::supervisor(
            "node",
            SupervisorPolicy::new(Strategy::RestForOne),
            [
                TreeSpec::worker("store"),
                TreeSpec::supervisor(
                    "detection",
                    SupervisorPolicy::new(Strategy::OneForOne),
                    [
                        TreeSpec::worker("shard").many(),
                        TreeSpec::worker("tuner").restart(Restart::Transient),
                    ],
                ),
            ],
        )
    }

    fn up(name: &str, children: Vec<LiveTree>) -> LiveTree {
        let supervisor = !children.is_empty();
        LiveTree {
            name: name.to_owned(),
            supervisor,
            status: LifecycleStatus::Up,
            restarts: 0,
            children,
        }
    }

    fn live() -> LiveTree {
        let shards = vec![up("shard[0]", vec![]), up("shard[1]", vec![])];
        up("node", vec![up("store", vec![]), up("detection", shards)])
    }

    #[test]
    fn matching_tree_has_no_differences() {
        assert_eq!(diff(&declared(), &live()), []);
    }

    #[test]
    fn diff_reports_every_kind_of_difference() {
        let mut tree = live();
        tree.children[1].children[0].name = "shard".to_owned();
        tree.children[1].children[1].status = LifecycleStatus::Restarting;
        tree.children[0].supervisor = true;
        let got: Vec<String> = diff(&declared(), &tree).iter().map(ToString::to_string).collect();
        assert_eq!(
            got,
            [
                "node/store is not of the declared kind",
                "node/detection/shard is running but not declared",
                "node/detection/shard[1] is restarting",
            ]
        );
        let mut tree = live();
        tree.children.reverse();
        assert_eq!(diff(&declared(), &tree), [TreeDifference::OtherOrder("node".to_owned())]);
        tree.children.pop();
        assert_eq!(diff(&declared(), &tree), [TreeDifference::Missing("node/store".to_owned())]);
    }

    #[test]
    fn finished_child_differs_only_if_permanent() {
        let mut tree = live();
        let mut tuner = up("tuner", vec![]);
        tuner.status = LifecycleStatus::Finished;
        tree.children[1].children.push(tuner);
        assert_eq!(diff(&declared(), &tree), []);
        tree.children[0].status = LifecycleStatus::Finished;
        assert_eq!(diff(&declared(), &tree).len(), 1);
    }

    #[test]
    fn spec_displays_as_indented_tree() {
        assert_eq!(
            declared().to_string(),
            "node (rest for one, max 5 restarts in 10s)\n  store\n  \
             detection (one for one, max 5 restarts in 10s)\n    \
             shard[..]\n    tuner transient\n"
        );
    }
}
