//! Test fixtures for the control log and the findings.

use crate::control_log::sites::SiteSettings;
use crate::control_log::{Client, Command, CommandReply, CommandRequest, ControlLog};
use crate::findings::{FindingReplica, ReplicatedFinding, SourceCount};
use domain::entity::Entity;
use domain::{Finding, FindingClass, FindingId, Host, Severity, Timestamp};

/// A control log with a single client.
#[derive(Clone, Debug, Default)]
pub struct Bench {
    pub log: ControlLog,
    sequence: u64,
}

impl Bench {
    /// Creates a log with these `(id, region)` nodes, all admitted.
    pub fn with_nodes(nodes: &[(u64, &str)]) -> Self {
        let mut bench = Self::default();
        for (node, region) in nodes {
            bench.run(Command::AddRegion { region: (*region).into() });
            let name = format!("n{node}").into();
            let address = "h:1".into();
            let region = (*region).into();
            bench.run(Command::JoinNode { node: *node, name, region, address, incarnation: 1 });
            bench.run(Command::AdmitNode { node: *node });
        }
        bench
    }

    /// Applies a command, which may be rejected.
    pub fn try_run(&mut self, command: Command) -> CommandReply {
        self.sequence += 1;
        let request =
            CommandRequest { client: Client::default(), sequence: self.sequence, command };
        self.log.apply(self.sequence, &request)
    }

    /// Applies a command and asserts that it is accepted.
    pub fn run(&mut self, command: Command) -> CommandReply {
        let reply = self.try_run(command.clone());
        assert_eq!(reply.rejection(), None, "{command:?}");
        reply
    }

    /// Defines a workload with one shard.
    pub fn define(&mut self, workload: u32, home: &str, failover: &str) {
        let home = home.into();
        let failover = failover.into();
        self.run(Command::DefineWorkload { workload, shards: [workload].into(), home, failover });
    }

    /// Adds a site with default settings and returns its workload.
    pub fn add_site(&mut self, name: &str, home: &str) -> u32 {
        let settings = SiteSettings::default();
        self.run(Command::AddSite { name: name.into(), home: home.into(), parent: None, settings });
        self.log.sites().find(name).unwrap().0
    }

    /// Sets the failover regions of a site, in command-line syntax.
    pub fn restrict_site(&mut self, name: &str, failover: &str) {
        let settings = SiteSettings { failover: failover.parse().unwrap(), ..Default::default() };
        self.run(Command::UpdateSite { name: name.into(), settings });
    }

    /// Assigns a workload and returns the new epoch.
    pub fn assign(&mut self, workload: u32, owner: Option<u64>) -> u64 {
        let expected_epoch = self.log.workloads().all()[&workload].epoch;
        self.run(Command::AssignWorkload { workload, owner, expected_epoch });
        self.log.workloads().all()[&workload].epoch
    }
}

/// Returns a finding for host `n`, counted in `source` up to `offset`.
pub fn record(n: u32, source: u64, offset: u64) -> ReplicatedFinding {
    let entity = Entity::Host(Host::parse(&format!("10.{}.{}.{}", n >> 16, n >> 8 & 255, n & 255)));
    let class = FindingClass::Scan;
    let finding = Finding {
        id: FindingId::new(&entity, class, 0),
        entity,
        class,
        technique: class.technique().map(Into::into),
        severity: Severity::Medium,
        score: 4.0,
        first_seen: Timestamp::from_micros(1),
        last_seen: Timestamp::from_micros(2),
        count: 1,
        targets: Default::default(),
        rules: Default::default(),
        voters: Default::default(),
        missing: Default::default(),
        labels: Default::default(),
    };
    ReplicatedFinding::from_finding(
        &finding,
        SourceCount { source, segment: 0, offset, verdicts: offset },
    )
}

/// Returns a replica that holds these records.
pub fn state(records: impl IntoIterator<Item = ReplicatedFinding>) -> FindingReplica {
    let mut state = FindingReplica::new([1; 32]);
    for record in records {
        state.merge_local(record).unwrap();
    }
    state
}
