//! Simulates a stateful firewall that restarts and loses its connection table. Existing flows are
//! reset or silently dropped, while new connections succeed.

use super::{Segment, SimNetwork};

impl SimNetwork {
    /// Drops all established connections between `pairs`, which must list both directions. With
    /// `reset`, both sides receive a reset; otherwise the connections become half-open. Returns
    /// whether any connection was affected.
    pub fn forget_connections(&mut self, pairs: &[(usize, usize)], reset: bool) -> bool {
        // A connection is two pipes with adjacent numbers. Attempts are listed under the even one.
        let opening = |number: u64| self.connecting.contains_key(&(number & !1));
        let between = self.pipes.iter().filter(|(_, pipe)| pairs.contains(&(pipe.from, pipe.to)));
        let established: Vec<u64> =
            between.map(|(number, _)| *number).filter(|number| !opening(*number)).collect();

        let mut has_effect = false;
        for number in established {
            if let Some(pipe) = self.pipes.get_mut(&number) {
                has_effect |= !pipe.reset && !pipe.reader_dropped && (reset || !pipe.forgotten);
                pipe.forgotten = true;
            }
            if reset {
                self.send(number, Segment::Reset);
            }
        }
        has_effect
    }

    /// Resets all half-open connections, so that their owners do not discover them only later.
    pub fn reset_half_open(&mut self) {
        let forgotten = self.pipes.iter().filter(|(_, pipe)| pipe.forgotten && !pipe.reset);
        let forgotten: Vec<u64> = forgotten.map(|(number, _)| *number).collect();
        for number in forgotten {
            self.send(number, Segment::Reset);
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::plan::{Micros, SECOND};
    use crate::simulator::net::{ConnectState, SimNetwork, StepSet, TICK};
    use std::task::Waker;
    use tokio::io::ReadBuf;

    fn advance_to(net: &mut SimNetwork, until: Micros) {
        let mut wakes = StepSet { current: vec![0, 1], reached: Vec::new() };
        for now in (net.now()..=until).step_by(TICK as usize) {
            assert_eq!(net.deliver_due(now, &mut wakes), None);
        }
    }

    /// Connects host 0 to host 1 and returns each side's outgoing pipe.
    fn connect(net: &mut SimNetwork, now: Micros) -> (u64, u64) {
        let forward = net.connect(0, "server:80").unwrap();
        advance_to(net, now + SECOND);
        assert_eq!(net.poll_connect(forward, Waker::noop()), ConnectState::Open);
        (forward, net.accept(80, Waker::noop()).unwrap().0)
    }

    /// Reads from the side that writes to `pipe`. Returns the byte count, `None` if no data is
    /// ready, or an error after a reset.
    fn read(net: &mut SimNetwork, pipe: u64) -> Option<Result<usize, ()>> {
        let (mut buf, waker) = ([0; 8], Waker::noop());
        let mut out = ReadBuf::new(&mut buf);
        let read = net.read(pipe ^ 1, &mut out, waker)?;
        Some(read.map(|()| out.filled().len()).map_err(drop))
    }

    #[test]
    fn dropped_flows_reset_or_hang_while_new_connections_work() {
        let pairs = [(0, 1), (1, 0)];
        for reset in [true, false] {
            let mut net = SimNetwork::new(1);
            net.listen(1, 80);
            assert!(!net.forget_connections(&pairs, reset), "no connections exist");
            let (forward, back) = connect(&mut net, 0);
            assert!(net.forget_connections(&pairs, reset));
            assert!(!net.forget_connections(&pairs, false), "the connections are already dropped");
            assert_eq!(net.write(forward, b"lost", Waker::noop()), Some(4));
            advance_to(&mut net, 3 * SECOND);
            let expected = reset.then_some(Err(()));
            assert_eq!((read(&mut net, forward), read(&mut net, back)), (expected, expected));
            net.reset_half_open();
            advance_to(&mut net, 4 * SECOND);
            let broken = Some(Err(()));
            assert_eq!((read(&mut net, forward), read(&mut net, back)), (broken, broken));
            let (forward, back) = connect(&mut net, 4 * SECOND);
            assert_eq!(net.write(forward, b"heard", Waker::noop()), Some(5));
            advance_to(&mut net, 6 * SECOND);
            assert_eq!(read(&mut net, back), Some(Ok(5)));
        }
    }
}
