//! Derives the states and moves of a [`Matcher`] from the automaton (NFA) of the `regex` crate.
//!
//! A *node* is a state of that automaton. The matcher has a state for the start, and for each node
//! that follows a character. A *path* leads from there through alternatives, group boundaries and
//! assertions to a node that reads a character or ends the match. The paths that accept a
//! character become its moves, in the pattern's order of preference.

use super::{Boundaries, Matcher, Move, MoveId, NO_MOVE, SKIP, State};
use domain::Text;
use regex_automata::PatternID;
use regex_automata::nfa::thompson::{NFA, State as Node};
use regex_automata::util::look::Look;
use regex_automata::util::primitives::StateID as NodeId;
use regex_syntax::hir::{Class, Hir, HirKind};
use std::collections::{BTreeMap, BTreeSet};

/// These bound a matcher to 384 KiB, a fraction of what the `regex` crate may cache for a pattern.
const MAX_STATES: usize = 512;
const MAX_MOVES: usize = 8 << 10;

/// These bound the time to compile a pattern.
const MAX_NFA_BYTES: usize = 1 << 20;
const MAX_NODES_PER_STATE: usize = 256;

/// The character that stands for all those outside ASCII.
const NON_ASCII: &str = "\u{80}";

/// The lowest first byte of such a character in UTF-8. Its other bytes are lower.
const FIRST_LEADING_BYTE: usize = 0xc0;

#[derive(Clone, Copy)]
struct Path {
    end: NodeId,
    boundaries: Boundaries,
}

/// The facts about an offset in the text that decide `^` and `$`.
#[derive(Clone, Copy)]
struct Anchors {
    is_start: bool,
    is_end: bool,
}

/// A matcher under construction. Its methods return `None` for an unsupported pattern.
struct Builder<'a> {
    nfa: &'a NFA,
    /// The node of each state that has been discovered.
    nodes: Vec<NodeId>,
    state_ids: BTreeMap<NodeId, u16>,
    moves: Vec<Move>,
    move_ids: BTreeMap<Move, MoveId>,
}

pub(super) fn build(pattern: &str) -> Option<Matcher> {
    let syntax = regex_syntax::parse(pattern).ok()?;
    let config = NFA::config().nfa_size_limit(Some(MAX_NFA_BYTES));
    let nfa = NFA::compiler().configure(config).build_from_hir(&syntax).ok()?;
    if !nfa.is_always_start_anchored() || nfa.group_info().slot_len() > Boundaries::BITS as usize {
        return None;
    }

    let mut builder = Builder {
        nfa: &nfa,
        nodes: vec![nfa.start_anchored()],
        state_ids: BTreeMap::new(),
        // The placeholder occupies the index of `SKIP`.
        moves: vec![Move::default()],
        move_ids: BTreeMap::new(),
    };
    let mut states = Vec::new();
    while states.len() < builder.nodes.len() {
        states.push(builder.state(states.len())?);
    }

    let names = nfa.group_info().pattern_names(PatternID::ZERO);
    let matcher = Matcher {
        states: states.into(),
        moves: builder.moves.into(),
        group_names: names.map(|name| name.map(Text::from)).collect(),
        needs_ascii: !is_uniform_outside_ascii(&syntax),
    };
    (matcher.table_bytes() <= budgets::patterns::table_budget(&syntax)).then_some(matcher)
}

/// Returns whether each part of a pattern accepts either all non-ASCII characters or none.
fn is_uniform_outside_ascii(pattern: &Hir) -> bool {
    match pattern.kind() {
        HirKind::Literal(literal) => literal.0.is_ascii(),
        HirKind::Class(Class::Unicode(class)) => class.ranges().last().is_none_or(|range| {
            range.end().is_ascii() || (range.start() <= '\u{80}' && range.end() == char::MAX)
        }),
        other => other.subs().iter().all(is_uniform_outside_ascii),
    }
}

impl Builder<'_> {
    /// Builds the state with this index, and discovers those that follow it.
    fn state(&mut self, index: usize) -> Option<State> {
        let node = self.nodes[index];
        let is_start = index == 0;
        let paths = self.paths(node, Anchors { is_start, is_end: false })?;
        let final_paths = self.paths(node, Anchors { is_start, is_end: true })?;

        let mut by_byte = [SKIP; 256];
        let classes = self.nfa.byte_classes();
        for byte in 0..=0x7f {
            let is_like_previous = byte > 0 && classes.get(byte) == classes.get(byte - 1);
            by_byte[usize::from(byte)] = if is_like_previous {
                by_byte[usize::from(byte - 1)]
            } else {
                self.add_moves(&paths, Some(&[byte]))?
            };
        }
        by_byte[FIRST_LEADING_BYTE..].fill(self.add_moves(&paths, Some(NON_ASCII.as_bytes()))?);

        // If the match can end in this state, a move back to it never needs its alternative.
        let can_end = paths.iter().any(|path| self.is_match(path.end));
        for id in &mut by_byte {
            if let Some(preferred) = self.moves.get(usize::from(*id))
                && preferred.target.map(usize::from) == Some(index)
                && preferred.boundaries == 0
                && (preferred.alternative == NO_MOVE || can_end)
            {
                *id = SKIP;
            }
        }
        Some(State::new(by_byte, self.add_moves(&final_paths, None)?))
    }

    /// Returns the paths from `start`, the preferred one first.
    fn paths(&self, start: NodeId, anchors: Anchors) -> Option<Vec<Path>> {
        let mut paths = Vec::new();
        let mut visited = BTreeSet::new();
        let mut pending = vec![Path { end: start, boundaries: 0 }];

        while let Some(path) = pending.pop() {
            if !visited.insert(path.end) {
                continue;
            }
            if visited.len() > MAX_NODES_PER_STATE {
                return None;
            }

            let continued = |end: &NodeId| Path { end: *end, ..path };
            match self.nfa.state(path.end) {
                Node::Union { alternates } => {
                    pending.extend(alternates.iter().rev().map(continued))
                }
                Node::BinaryUnion { alt1, alt2 } => pending.extend([alt2, alt1].map(continued)),
                Node::Capture { next, slot, .. } => {
                    let boundaries = path.boundaries | (1 << slot.as_usize());
                    pending.push(Path { end: *next, boundaries });
                }
                Node::Look { look, next } => {
                    let holds = match look {
                        Look::Start => anchors.is_start,
                        Look::End => anchors.is_end,
                        _ => return None,
                    };
                    if holds {
                        pending.push(continued(next));
                    }
                }
                Node::ByteRange { .. } | Node::Sparse(_) | Node::Dense(_) => paths.push(path),
                Node::Match { .. } => {
                    // This path cannot fail, so no later one is ever tried.
                    paths.push(path);
                    break;
                }
                Node::Fail => {}
            }
        }
        Some(paths)
    }

    /// Adds the moves for a character, or for the end of the text. Returns the preferred one.
    fn add_moves(&mut self, paths: &[Path], character: Option<&[u8]>) -> Option<MoveId> {
        let mut preferred = NO_MOVE;
        for &Path { end, boundaries } in paths.iter().rev() {
            let target = match character.and_then(|bytes| node_after(self.nfa, end, bytes)) {
                Some(next) => Some(intern(next, &mut self.nodes, &mut self.state_ids)),
                None if self.is_match(end) => None,
                None => continue,
            };
            let added = Move { boundaries, target, alternative: preferred };
            preferred = intern(added, &mut self.moves, &mut self.move_ids);
        }
        (self.nodes.len() <= MAX_STATES && self.moves.len() <= MAX_MOVES).then_some(preferred)
    }

    fn is_match(&self, node: NodeId) -> bool {
        matches!(self.nfa.state(node), Node::Match { .. })
    }
}

/// Returns the node that follows `start` after the bytes of a character, if it accepts them.
fn node_after(nfa: &NFA, start: NodeId, character: &[u8]) -> Option<NodeId> {
    character.iter().try_fold(start, |node, &byte| match nfa.state(node) {
        Node::ByteRange { trans } => trans.matches_byte(byte).then_some(trans.next),
        Node::Sparse(transitions) => transitions.matches_byte(byte),
        Node::Dense(transitions) => transitions.matches_byte(byte),
        _ => None,
    })
}

/// Returns the index of `item` in `items`, to which it is added if it is new.
fn intern<T: Copy + Ord>(item: T, items: &mut Vec<T>, indexes: &mut BTreeMap<T, u16>) -> u16 {
    *indexes.entry(item).or_insert_with(|| {
        items.push(item);
        (items.len() - 1) as u16
    })
}
