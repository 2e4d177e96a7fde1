//! Arranges the steps of a thread as trees of processes.

use super::{FoundSteps, Line, acting_person};
use domain::activity::{Action, Trace};
use domain::event::file_name;
use domain::timeline::{Cause, Parties, Step};
use formatting::{number, time};
use identity::local_name;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The most connections, lookups and files that are noted beside a process.
const MAX_NOTES: usize = 3;

/// Deeper lines are not indented any further.
const MAX_DEPTH: usize = 6;

/// The number of one process's children from which a rule that matches all of them is about it.
const MIN_INHERITING_CHILDREN: usize = 4;

/// A repetition is worth a note if it lasts this long, or is this frequent.
const MIN_REPETITION_SECS: f64 = 60.0;
const MIN_QUICK_REPETITIONS: u64 = 10;

struct Node<'a> {
    line: Line<'a>,
    step: &'a Step,
    /// The rules that matched the line's start, its shell or another log of it.
    causes: Vec<&'a Cause>,
    /// The index of the node above, which is always lower than this one's.
    parent: Option<usize>,
    is_shown: bool,
}

/// The lines of one thread.
#[derive(Default)]
pub(super) struct Tree<'a> {
    nodes: Vec<Node<'a>>,
    /// The node that stands for each process.
    processes: BTreeMap<u64, usize>,
    /// The parties that the thread's heading names.
    account: &'a str,
    source: &'a str,
}

/// Returns a command's arguments without spaces and quotes, which a shell changes.
fn bare_arguments(program: &str, command: &str) -> String {
    let command = command.to_lowercase();
    let name = file_name(program).to_lowercase();
    let stem = name.trim_end_matches(".exe");
    let arguments = command.split_once(stem).map_or(command.as_str(), |(_, rest)| rest);
    arguments.trim_start_matches(".exe").replace([' ', '"', '\''], "")
}

/// Returns whether a process only runs the command of its parent, as the child of a shell does.
fn repeats_parent(child: &Action, parent: &Action) -> bool {
    let (Action::Command { program, line }, Action::Command { program: wrapper, line: whole }) =
        (child, parent)
    else {
        return false;
    };

    let whole = whole.to_lowercase().replace([' ', '"', '\''], "");
    let name = file_name(program).to_lowercase();
    // `net.exe` passes its arguments to `net1.exe`.
    let stem = name.trim_end_matches(".exe").trim_end_matches('1');
    let is_single = !whole.contains(['&', ';', '|']);
    let is_named = !stem.is_empty() && whole.contains(stem);
    is_single && is_named && program != wrapper && whole.contains(&bare_arguments(program, line))
}

impl<'a> Tree<'a> {
    /// Builds the tree of `steps`, which are in order of time.
    pub(super) fn new(steps: &[&'a Step], found: &FoundSteps<'a>) -> Self {
        static NO_TRACE: LazyLock<Trace> = LazyLock::new(Trace::default);
        let traced = steps.iter().map(|&step| (step, step.trace.as_deref().unwrap_or(&NO_TRACE)));
        let (mut starts, others): (Vec<_>, Vec<_>) =
            traced.partition(|(step, _)| step.command().is_some());

        let first = |name: fn(&'a Step) -> &'a str| {
            let traced = steps.iter().filter(|own| own.trace.is_some() || found.of(own).is_some());
            traced.map(|step| name(step)).find(|own| !own.is_empty()).unwrap_or("")
        };
        let account = first(acting_person);
        let source = first(|step| &step.parties.source);
        let mut tree = Self { account, source, ..Self::default() };

        // Logs with coarse times may have a child before its parent, which must then wait.
        while let Some(time) = starts.first().map(|(step, _)| step.time) {
            let simultaneous = starts.iter().take_while(|(step, _)| step.time == time);
            let processes: BTreeSet<_> = simultaneous.clone().map(|(_, own)| own.process).collect();
            let is_ready = |(_, own): &(_, &Trace)| !processes.contains(&own.parent);
            let (step, trace) = starts.remove(simultaneous.clone().position(is_ready).unwrap_or(0));
            tree.add_start(step, trace);
        }
        for (step, trace) in others {
            tree.add_action(step, trace);
        }
        tree.choose_causes();
        tree.add_search_notes(found);
        tree
    }

    /// Notes beside each line how often a search has found the same, and marks the first step from
    /// each source that is no known attacker.
    fn add_search_notes(&mut self, found: &FoundSteps<'a>) {
        let mut doubtful_sources = BTreeSet::new();
        for Node { line, step, .. } in &mut self.nodes {
            line.found = found.of(step);
            let Some(found) = line.found else { continue };

            let lasts = found.last.since(found.first.time) >= MIN_REPETITION_SECS;
            if found.count >= MIN_QUICK_REPETITIONS || lasts {
                line.notes.push(format!(
                    "{} times until {}",
                    number(found.count),
                    time(found.last)
                ));
            }
            let Parties { account, source, .. } = &step.parties;
            let is_doubtful = !found.is_certain && line.cause.is_none() && !account.is_empty();
            if is_doubtful && !source.is_empty() && doubtful_sources.insert(source) {
                line.notes.push("new source, may be the owner".into());
            }
        }
    }

    pub(super) fn lines(&self) -> impl Iterator<Item = &Line<'a>> {
        self.nodes.iter().map(|node| &node.line)
    }

    /// Gives each line its most severe rule. A rule about a parent, such as one for an implant that
    /// starts a shell, would hide what its children do, so only the first of them keeps it.
    fn choose_causes(&mut self) {
        let mut children = BTreeMap::<usize, usize>::new();
        let mut matches = BTreeMap::<(usize, &str), Vec<usize>>::new();
        for (index, node) in self.nodes.iter().enumerate() {
            let Some(parent) = node.parent.filter(|_| node.step.command().is_some()) else {
                continue;
            };
            *children.entry(parent).or_default() += 1;
            let titles: BTreeSet<&str> = node.causes.iter().map(|own| own.title.as_str()).collect();
            for title in titles {
                matches.entry((parent, title)).or_default().push(index);
            }
        }

        for ((parent, title), indices) in matches {
            // A more severe rule may have hidden it on some children.
            let is_common =
                indices.len() >= MIN_INHERITING_CHILDREN && 2 * indices.len() > children[&parent];
            // A rule that matches one tool again and again is about that tool.
            let programs: BTreeSet<_> = indices
                .iter()
                .map(|&index| self.nodes[index].line.text.split(' ').next())
                .collect();
            if is_common && programs.len() >= MIN_INHERITING_CHILDREN {
                for &index in &indices[1..] {
                    self.nodes[index].causes.retain(|cause| cause.title != title);
                }
            }
        }
        for node in &mut self.nodes {
            node.line.cause = node.causes.iter().rev().max_by_key(|cause| cause.severity).copied();
        }
    }

    /// Adds a line for a parent whose start is not in the log.
    fn add_unlogged_parent(&mut self, step: &'a Step, trace: &'a Trace) -> Option<usize> {
        let (process, command) = trace.parent.zip(trace.unlogged_parent.as_deref())?;
        let mut notes = vec!["its start is not in the log".to_owned()];
        let account = acting_person(step);
        if !account.is_empty() && local_name(account) != local_name(self.account) {
            notes.push(format!("as {account}"));
        }
        let line = Line { text: command.into(), cause: None, notes, ..Line::new(step) };

        self.nodes.push(Node { line, step, causes: Vec::new(), parent: None, is_shown: false });
        self.processes.insert(process, self.nodes.len() - 1);
        Some(self.nodes.len() - 1)
    }

    fn node_of(&self, process: Option<u64>) -> Option<usize> {
        self.processes.get(&process?).copied()
    }

    fn add_start(&mut self, step: &'a Step, trace: &'a Trace) {
        let known_parent = self.node_of(trace.parent);
        let repeated = known_parent.filter(|&index| {
            let above = self.nodes[index].step.trace.as_deref();
            let is_repeated = |above: &Trace| {
                // The line of an unlogged parent has only the step of its first child.
                above.parent != trace.parent && repeats_parent(&trace.action, &above.action)
            };
            trace.link.is_none() && above.is_some_and(is_repeated)
        });

        // A second log of the same start, and the child of a shell, add only their rule.
        let index = match self.node_of(trace.process).or(repeated) {
            Some(index) => {
                self.nodes[index].causes.extend(Line::new(step).cause);
                index
            }
            None => {
                let parent = known_parent.or_else(|| self.add_unlogged_parent(step, trace));
                self.push(step, trace, parent)
            }
        };
        self.processes.extend(trace.process.map(|process| (process, index)));
    }

    fn add_action(&mut self, step: &'a Step, trace: &Trace) {
        let process = self.node_of(trace.process);
        if !step.cause.is_related() || trace.process.is_none() {
            self.push(step, trace, process);
            return;
        }

        let note = match &trace.action {
            Action::Connection(endpoint) => format!("connected to {endpoint}"),
            Action::Lookup(name) => format!("looked up {name}"),
            Action::File(path) => format!("wrote {path}"),
            // The many other changes of a process are only in the exported timeline.
            _ => return,
        };
        match process.map(|index| &mut self.nodes[index].line.notes) {
            Some(notes) if notes.len() < MAX_NOTES && !notes.contains(&note) => notes.push(note),
            Some(_) => {}
            None => drop(self.push(step, trace, None)),
        }
    }

    fn push(&mut self, step: &'a Step, trace: &Trace, parent: Option<usize>) -> usize {
        let mut line = Line::new(step);
        let is_start = step.command().is_some();
        let is_call =
            step.parties.host.is_empty() && (step.trace.is_some() || step.cause.is_related());
        if is_start {
            line.notes.extend(trace.link.map(|link| link.reason().to_owned()));
        } else if is_call && !self.source.is_empty() {
            line.text = line.text.replacen(&format!(" from {} ", self.source), " ", 1).into();
        }

        let account = acting_person(step);
        let above = parent.map(|index| acting_person(self.nodes[index].step));
        let above = above.filter(|name| !name.is_empty()).unwrap_or(self.account);
        if (is_start || is_call) && !account.is_empty() && local_name(above) != local_name(account)
        {
            line.notes.push(format!("as {account}"));
        }

        let causes = Vec::from_iter(line.cause);
        self.nodes.push(Node { line, step, causes, parent, is_shown: false });
        self.nodes.len() - 1
    }

    /// Shows a node and those above it, and returns the number of lines that this adds.
    pub(super) fn show(&mut self, index: usize) -> usize {
        let mut added = 0;
        let mut next = Some(index);
        while let Some(node) = next.map(|index| &mut self.nodes[index]).filter(|own| !own.is_shown)
        {
            node.is_shown = true;
            added += 1;
            next = node.parent;
        }
        added
    }

    /// Returns the chosen lines, each followed by those below it.
    pub(super) fn into_lines(self) -> Vec<Line<'a>> {
        let mut children = BTreeMap::<Option<usize>, Vec<usize>>::new();
        for (index, node) in self.nodes.iter().enumerate().filter(|(_, node)| node.is_shown) {
            children.entry(node.parent).or_default().push(index);
        }
        let mut latest_first = |parent| {
            let mut indices = children.remove(&parent).unwrap_or_default();
            indices.sort_by_key(|&index| Reverse((self.nodes[index].line.time, index)));
            indices
        };

        let mut lines = Vec::new();
        let mut pending: Vec<_> = latest_first(None).into_iter().map(|index| (index, 0)).collect();
        while let Some((index, depth)) = pending.pop() {
            lines.push(Line { depth: MAX_DEPTH.min(depth), ..self.nodes[index].line.clone() });
            pending.extend(latest_first(Some(index)).into_iter().map(|child| (child, depth + 1)));
        }
        lines
    }
}
