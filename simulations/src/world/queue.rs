//! The event queue, ordered by time and then by insertion.

use super::event::Event;
use crate::plan::Micros;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Number of low bits of a key that hold the event's slot.
const SLOT_BITS: u32 = 24;

/// A priority queue of events. The heap holds only small keys, because events are much larger and a
/// heap moves each entry about a dozen times.
#[derive(Default)]
pub struct EventQueue {
    /// The time of each event, and its sequence number and slot packed together.
    keys: BinaryHeap<Reverse<(Micros, u64)>>,
    events: Vec<Option<Event>>,
    free: Vec<usize>,
    /// Number of events ever pushed.
    sequence: u64,
}

impl EventQueue {
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    pub fn push(&mut self, at: Micros, event: Event) {
        self.sequence += 1;
        let slot = self.free.pop().unwrap_or(self.events.len());
        match self.events.get_mut(slot) {
            Some(free) => *free = Some(event),
            None => self.events.push(Some(event)),
        }
        // A run ends long before the sequence number can overflow the key.
        self.keys.push(Reverse((at, self.sequence << SLOT_BITS | slot as u64)));
    }

    /// Removes and returns the next event and its time, unless that is after `end`.
    pub fn pop(&mut self, end: Micros) -> Option<(Micros, Event)> {
        let Reverse((at, _)) = self.keys.peek()?;
        if *at > end {
            return None;
        }
        let Reverse((at, key)) = self.keys.pop()?;
        let slot = (key & ((1 << SLOT_BITS) - 1)) as usize;
        let event = self.events[slot].take()?;
        self.free.push(slot);
        Some((at, event))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_pop_by_time_then_insertion_order() {
        let mut queue = EventQueue::default();
        let event = |node| Event::Resume { node };
        for (at, node) in [(5, 0), (3, 1), (5, 2), (3, 3), (9, 4)] {
            queue.push(at, event(node));
        }
        let mut popped = Vec::new();
        while let Some((at, Event::Resume { node })) = queue.pop(5) {
            popped.push((at, node));
            if node == 1 {
                queue.push(4, event(7));
            }
        }
        assert_eq!(popped, [(3, 1), (3, 3), (4, 7), (5, 0), (5, 2)]);
        assert!(!queue.is_empty());
        assert!(matches!(queue.pop(9), Some((9, Event::Resume { node: 4 }))));
    }
}
