//! A fast path for finding the groups of a regular expression that starts with `^`.
//!
//! The `regex` crate finds groups quickly only if the next byte always decides how a match goes on.
//! Patterns of logs are ambiguous in a few places, such as an optional first field, and then the
//! crate tracks alternatives at every byte of the line.
//!
//! A [`Matcher`] looks up which *moves* the next character allows in its current *state*. It takes
//! the one that the pattern prefers, and backtracks only to places that allowed another. Most
//! characters are inside a field and change nothing, so they are skipped in bulk.
//!
//! Backtracking can take exponential time on hostile text. The matcher therefore gives up after
//! linear work, and the caller asks the `regex` crate. Both find the same groups, because `builder`
//! derives the moves from that crate's automaton.

mod builder;
#[cfg(test)]
mod tests;

use domain::Text;

/// The number of times that a search may read its text. A line that does not match is typically
/// read two or three times.
const MAX_PASSES: usize = 8;

/// The further bytes that a search may read, so that a short text can try all alternatives.
const SPARE_WORK: usize = 256;

/// The most alternatives that a search remembers, which bounds their memory to 24 KiB.
const MAX_ALTERNATIVES: usize = 1024;

/// The alternatives for which a search reserves room.
const TYPICAL_ALTERNATIVES: usize = 16;

/// An index into [`Matcher::moves`], or one of the two following values.
type MoveId = u16;

/// Marks a byte that is consumed without any effect.
const SKIP: MoveId = 0;

/// Marks the absence of a move.
const NO_MOVE: MoveId = MoveId::MAX;

/// A set of group boundaries. Group `n` starts at bit `2n` and ends at bit `2n + 1`.
type Boundaries = u64;

/// The text of each group that took part in a match, starting with the whole match.
pub(super) type Groups<'t> = Vec<Option<&'t str>>;

/// The result of a search.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome<'t> {
    Match(Groups<'t>),
    NoMatch,
    /// The text is beyond the matcher's limits.
    Undecided,
}

/// A compiled pattern.
#[derive(Debug)]
pub(super) struct Matcher {
    /// A search starts in the first state.
    states: Box<[State]>,
    moves: Box<[Move]>,
    group_names: Vec<Option<Text>>,
    /// Whether the pattern tells non-ASCII characters apart, as `\w` does. The moves cannot.
    needs_ascii: bool,
}

/// A place in the pattern, with its preferred moves.
#[derive(Debug)]
struct State {
    /// The first byte of a character makes its move, and the others are skipped.
    by_byte: [MoveId; 256],
    at_end: MoveId,
    /// The bytes that are not skipped, if they are few enough for a SIMD search. They may repeat.
    stops: Option<[u8; 3]>,
}

/// One way to go on from a state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Move {
    /// The boundaries in front of the next character.
    boundaries: Boundaries,
    /// The state after that character, or `None` if the match ends in front of it.
    target: Option<u16>,
    /// The move to try if this one leads to no match.
    alternative: MoveId,
}

/// A move to which a search can backtrack.
struct Alternative {
    id: MoveId,
    offset: usize,
    mark_count: usize,
}

/// The boundaries that a search has passed at an offset in its text.
struct Mark {
    boundaries: Boundaries,
    offset: usize,
}

impl State {
    fn new(by_byte: [MoveId; 256], at_end: MoveId) -> Self {
        let stops = (0..=u8::MAX).filter(|byte| by_byte[usize::from(*byte)] != SKIP);
        let stops = match stops.take(4).collect::<Vec<_>>()[..] {
            [only] => Some([only; 3]),
            [first, second] => Some([first, second, second]),
            [first, second, third] => Some([first, second, third]),
            _ => None,
        };
        Self { by_byte, at_end, stops }
    }

    fn preferred_move(&self, byte: Option<&u8>) -> MoveId {
        byte.map_or(self.at_end, |byte| self.by_byte[usize::from(*byte)])
    }

    /// Returns the number of leading bytes that have no effect in this state.
    fn skipped_length(&self, bytes: &[u8]) -> usize {
        let stop = match self.stops {
            Some([first, second, third]) => memchr::memchr3(first, second, third, bytes),
            None => bytes.iter().position(|byte| self.by_byte[usize::from(*byte)] != SKIP),
        };
        stop.unwrap_or(bytes.len())
    }
}

impl Matcher {
    /// Compiles a pattern. Returns `None` if it is invalid or large, does not start with `^`, or
    /// has assertions other than `^` and `$`.
    pub(super) fn new(pattern: &str) -> Option<Self> {
        builder::build(pattern)
    }

    fn table_bytes(&self) -> usize {
        size_of_val(&*self.states) + size_of_val(&*self.moves)
    }

    pub(super) fn group_names(&self) -> &[Option<Text>] {
        &self.group_names
    }

    /// Matches the start of `text`, in time that is linear in its length.
    pub(super) fn search<'t>(&self, text: &'t str) -> Outcome<'t> {
        if self.needs_ascii && !text.is_ascii() {
            return Outcome::Undecided;
        }

        let bytes = text.as_bytes();
        let mut alternatives: Vec<Alternative> = Vec::with_capacity(TYPICAL_ALTERNATIVES);
        let mut marks = Vec::with_capacity(2 * self.group_names.len());
        let mut repeated_bytes = 0;
        let mut state = &self.states[0];
        let mut offset = 0;

        loop {
            let mut id = state.preferred_move(bytes.get(offset));
            if id == SKIP {
                offset += state.skipped_length(&bytes[offset..]);
                id = state.preferred_move(bytes.get(offset));
            }

            if id == NO_MOVE {
                let Some(alternative) = alternatives.pop() else { return Outcome::NoMatch };
                repeated_bytes += offset - alternative.offset;
                if repeated_bytes > MAX_PASSES * bytes.len() + SPARE_WORK {
                    return Outcome::Undecided;
                }
                id = alternative.id;
                offset = alternative.offset;
                marks.truncate(alternative.mark_count);
            }

            let Move { boundaries, target, alternative } = self.moves[usize::from(id)];
            if alternative != NO_MOVE {
                if alternatives.len() == MAX_ALTERNATIVES {
                    return Outcome::Undecided;
                }
                alternatives.push(Alternative { id: alternative, offset, mark_count: marks.len() });
            }
            if boundaries != 0 {
                marks.push(Mark { boundaries, offset });
            }

            let Some(target) = target else { return Outcome::Match(self.groups(text, &marks)) };
            state = &self.states[usize::from(target)];
            offset += 1;
        }
    }

    /// Cuts the groups out of `text`. A group that repeats has the text of its last repetition.
    fn groups<'t>(&self, text: &'t str, marks: &[Mark]) -> Groups<'t> {
        // A boundary that was not passed stays out of range, so its group is absent.
        let mut offsets = [usize::MAX; Boundaries::BITS as usize];
        for mark in marks {
            let mut remaining = mark.boundaries;
            while remaining != 0 {
                offsets[remaining.trailing_zeros() as usize] = mark.offset;
                remaining &= remaining - 1;
            }
        }

        let (spans, _) = offsets.as_chunks::<2>();
        spans[..self.group_names.len()].iter().map(|&[start, end]| text.get(start..end)).collect()
    }
}
