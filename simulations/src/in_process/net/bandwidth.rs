//! Bandwidth limits. Segments are serialized onto the link at a fixed bit rate. The connections'
//! windows bound the queue.

use super::{Segment, SimNetwork, TICK};
use crate::plan::{MILLI, Micros};
use std::cmp::Reverse;
use std::collections::BTreeMap;

impl SimNetwork {
    /// Reserves the link for `segment` and returns the time at which its transmission completes.
    pub(super) fn departure_time(
        &mut self,
        now: Micros,
        (from, to): (usize, usize),
        segment: &Segment,
    ) -> Micros {
        let link = self.link(from, to);
        let (Some(kbit), Segment::Bytes(bytes)) = (self.faults[link].kbit, segment) else {
            return now;
        };
        self.busy_until[link] =
            self.busy_until[link].max(now) + bytes.len() as Micros * 8 * MILLI / kbit;
        self.busy_until[link]
    }

    /// Flushes the queues of links whose limit was lifted, preserving each connection's order.
    pub(super) fn flush_unlimited_links(&mut self) {
        let now = self.now;
        let free = |link: usize| self.faults[link].kbit.is_none() && self.busy_until[link] > now;
        let free: Vec<bool> = (0..self.busy_until.len()).map(free).collect();
        if !free.contains(&true) {
            return;
        }
        let mut all: Vec<_> = std::mem::take(&mut self.queue).into_iter().map(|f| f.0).collect();
        all.sort_unstable_by_key(|flight| flight.order);
        let mut last: BTreeMap<u64, Micros> = BTreeMap::new();
        for flight in &mut all {
            let Some(pipe) = self.pipes.get(&flight.pipe) else { continue };
            if free[self.link(pipe.from, pipe.to)] {
                let delay = self.plan.link(pipe.from, pipe.to).map_or(TICK, |link| link.delay);
                let before = last.entry(flight.pipe).or_default();
                flight.at = flight.at.min(now + delay.max(TICK)).max(*before);
                *before = flight.at;
            }
        }
        for (pipe, at) in last {
            if let Some(pipe) = self.pipes.get_mut(&pipe) {
                pipe.last_arrival = at;
            }
        }
        self.queue = all.into_iter().map(Reverse).collect();
        for (taken, _) in self.busy_until.iter_mut().zip(free).filter(|(_, free)| *free) {
            *taken = now;
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::experiment::Experiment;
    use crate::in_process::net::{Pipe, Segment, SimNetwork, StepSet};
    use crate::plan::{MILLI, Micros, SECOND, expand};
    use crate::schedule::LinkFaults;
    use std::collections::BTreeMap;
    use std::sync::Arc;

    const TEXT: &str = r#"
        format = 1
        name = "narrow"
        world = "in-process"
        duration = "10s"
        [topology]
        regions = { eu = 2 }
    "#;

    /// Advances to `now` and returns the bytes received on the test connection.
    fn arrived(net: &mut SimNetwork, now: Micros) -> Vec<u8> {
        let mut wakes = StepSet { current: vec![true; 3], reached: vec![false; 3] };
        assert_eq!(net.advance(now, &mut wakes), None);
        net.pipes[&2].ready.iter().copied().collect()
    }

    #[test]
    fn bytes_queue_only_while_bandwidth_is_limited() {
        let mut net = SimNetwork::new(Arc::new(expand(&Experiment::parse(TEXT).unwrap(), 1)));
        net.listeners[1].powered = true;
        net.pipes.insert(2, Pipe { from: 0, to: 1, ..Pipe::default() });
        net.set_faults(&[((0, 1), LinkFaults { kbit: Some(80), ..LinkFaults::default() })].into());
        for n in 0..20 {
            // Each segment takes 100 ms.
            net.send(2, Segment::Bytes(vec![n; 1_000]));
        }
        assert_eq!(arrived(&mut net, 99 * MILLI).len(), 0);
        assert_eq!(arrived(&mut net, 310 * MILLI).len(), 3_000);
        net.set_faults(&BTreeMap::new());
        net.release();
        let all = arrived(&mut net, 320 * MILLI);
        assert_eq!(all.len(), 20_000, "the rest arrives at once");
        assert!(all.is_sorted());
        net.send(2, Segment::Bytes(vec![20; 1_000]));
        assert_eq!(arrived(&mut net, SECOND).len(), 21_000);
    }
}
