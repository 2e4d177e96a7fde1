//! Tests of the reservation of ports, on which all cluster tests rely.

use crate::support::http::API_PORT_OFFSET;
use crate::support::ports::{BLOCK_SIZE, reserve_ports};

#[test]
fn concurrent_reservations_do_not_overlap() {
    let threads = [(); 4].map(|()| std::thread::spawn(reserve_ports));
    let mut used = std::collections::BTreeSet::new();
    for first in threads.map(|thread| thread.join().unwrap()) {
        for port in first..first + BLOCK_SIZE {
            assert!(used.insert(port) && used.insert(port + API_PORT_OFFSET), "{port}");
        }
    }
}
