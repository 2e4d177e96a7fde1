//! Checks how a node returns after a fault of its storage.

use crate::support::three_nodes::ThreeNodes;
use std::fs;

impl ThreeNodes {
    /// Checks that the others keep committing while a node is down, and that the node then rejoins
    /// with its old identity.
    pub fn check_rejoins(&mut self, name: &'static str, flag: &str) {
        let (id, incarnation) = self.identity(name);
        self.commit_flag(flag);
        self.run(name);
        self.wait_ready(name);
        self.assert_converged();
        assert_eq!(self.identity(name), (id, incarnation + 1));
    }

    /// Removes a node that has lost its Raft state, and checks that it joins under a new identity.
    pub fn check_joins_as_new(&mut self, name: &'static str, flag: &str) {
        let (id, _) = self.identity(name);
        self.commit_flag(flag);
        self.settle();
        self.cluster(&["remove", name]).unwrap();
        let _ = fs::remove_dir_all(self.data(name));
        self.run(name);
        self.wait_ready(name);
        self.assert_converged();
        assert!(self.identity(name).0 > id);
    }
}
