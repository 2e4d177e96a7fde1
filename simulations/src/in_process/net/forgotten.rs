//! Simulates a stateful firewall that restarts and loses its connection table. Existing flows are
//! reset or silently dropped, while new connections succeed.

use super::{Arrival, Net};

impl Net {
    /// Drops all established connections between `pairs`, which must list both directions. With
    /// `reset`, both sides receive a reset; otherwise the connections become half-open. Returns
    /// whether any connection was affected.
    pub fn forget_connections(&mut self, pairs: &[(usize, usize)], told: bool) -> bool {
        let opening = |number: u64| self.opening.contains_key(&(number & !1));
        let between = self.pipes.iter().filter(|(_, pipe)| pairs.contains(&(pipe.from, pipe.to)));
        let all: Vec<u64> = between.map(|(n, _)| *n).filter(|n| !opening(*n)).collect();
        let mut any = false;
        for number in all {
            if let Some(pipe) = self.pipes.get_mut(&number) {
                any |= !pipe.broken && !pipe.unread && (told || !pipe.forgotten);
                pipe.forgotten = true;
            }
            if told {
                self.send(number, Arrival::Broken);
            }
        }
        any
    }

    /// Resets all half-open connections, so that their owners do not discover them only later.
    pub fn break_forgotten(&mut self) {
        let forgotten = self.pipes.iter().filter(|(_, pipe)| pipe.forgotten && !pipe.broken);
        let forgotten: Vec<u64> = forgotten.map(|(number, _)| *number).collect();
        forgotten.into_iter().for_each(|number| self.send(number, Arrival::Broken));
    }
}

#[cfg(test)]
mod tests {
    use crate::experiment::Experiment;
    use crate::in_process::net::{Net, Opening, TICK, Wakes};
    use crate::plan::{Micros, SECOND, expand};
    use std::sync::Arc;
    use std::task::Waker;
    use tokio::io::ReadBuf;

    const TEXT: &str = r#"
        format = 1
        name = "forgotten"
        world = "in-process"
        duration = "10s"
        [topology]
        regions = { eu = 2 }
    "#;

    fn pass(net: &mut Net, until: Micros) {
        let mut wakes = Wakes { current: vec![true; 3], reached: vec![false; 3] };
        for now in (net.now()..=until).step_by(TICK as usize) {
            assert_eq!(net.advance(now, &mut wakes), None);
        }
    }

    /// Connects host 0 to host 1 and returns each side's outgoing pipe.
    fn connect(net: &mut Net, now: Micros) -> (u64, u64) {
        let there = net.open(0, 1);
        pass(net, now + SECOND);
        assert_eq!(net.opening(there, Waker::noop()), Opening::Open);
        (there, net.accept(1, Waker::noop()).unwrap())
    }

    /// Reads from the side that writes to `pipe`. Returns the byte count, `None` if no data is
    /// ready, or an error after a reset.
    fn read(net: &mut Net, way: u64) -> Option<Result<usize, ()>> {
        let (mut room, waker) = ([0; 8], Waker::noop());
        let mut out = ReadBuf::new(&mut room);
        let read = net.read(way ^ 1, &mut out, waker)?;
        Some(read.map(|()| out.filled().len()).map_err(drop))
    }

    #[test]
    fn what_is_forgotten_breaks_or_is_silent_and_new_connections_work() {
        let pairs = [(0, 1), (1, 0)];
        for told in [true, false] {
            let mut net = Net::new(Arc::new(expand(&Experiment::parse(TEXT).unwrap(), 1)));
            (0..2).for_each(|host| net.listen(host));
            assert!(!net.forget_connections(&pairs, told), "there is none");
            let (there, back) = connect(&mut net, 0);
            assert!(net.forget_connections(&pairs, told));
            assert!(!net.forget_connections(&pairs, false), "nobody knows them");
            assert_eq!(net.write(there, b"lost", Waker::noop()), Some(4));
            pass(&mut net, 3 * SECOND);
            let expected = told.then_some(Err(()));
            assert_eq!((read(&mut net, there), read(&mut net, back)), (expected, expected));
            net.break_forgotten();
            pass(&mut net, 4 * SECOND);
            let broken = Some(Err(()));
            assert_eq!((read(&mut net, there), read(&mut net, back)), (broken, broken));
            let (there, back) = connect(&mut net, 4 * SECOND);
            assert_eq!(net.write(there, b"heard", Waker::noop()), Some(5));
            pass(&mut net, 6 * SECOND);
            assert_eq!(read(&mut net, back), Some(Ok(5)));
        }
    }
}
