//! Coordinator limits and intervals.

use std::time::Duration;

/// The heartbeat interval, which must match the failure detector's period.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(500);

/// The timeout of one heartbeat. By then, two more have been sent.
pub const HEARTBEAT_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The interval of liveness checks and lease renewal checks: half of the failure detector's maximum
/// tick interval, and a fraction of the renewal interval.
pub const TICK_INTERVAL: Duration = Duration::from_millis(100);

/// The interval at which the leader replans when no event wakes it.
pub const PLAN_INTERVAL: Duration = Duration::from_millis(500);

/// Delay before retrying a rejected lease, which the former owner may have released by then. All
/// retries within one lease fit in the list of pending renewals.
pub const LEASE_RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// Home regions are assigned only after no node was admitted for this long, so that a cluster is
/// laid out once during bootstrap. Failure votes count once a quorum has been healthy for as long.
pub const QUIET_PERIOD: Duration = Duration::from_secs(2);

/// Failback waits until no node of the region has returned for this long. Machines that start
/// together return within seconds, and work sent to the first would stay there for six balancing
/// rounds. Other regions serve it meanwhile.
pub const FAILBACK_DELAY: Duration = Duration::from_secs(5);

/// The interval between balancing rounds. A round's moves finish within it, and a moved workload
/// stays for six rounds.
pub const BALANCE_INTERVAL: Duration = Duration::from_secs(10);

/// Maximum placement commands in flight: half of a client's reply cache, which leaves room for the
/// leader's other commands.
pub const MAX_CONCURRENT_COMMANDS: usize =
    coordination::control_log::limits::MAX_REPLIES_PER_CLIENT / 2;

/// Maximum workloads per heartbeat or renewal message, which is all that can exist.
pub const MAX_WORKLOADS: usize = coordination::control_log::limits::MAX_WORKLOADS;

/// The capacity, in events per second, of a node that sets none. It equals a node's target rate.
pub const DEFAULT_CAPACITY: u64 = 10_000;

/// The timeout for committing one round of moves. A round that exceeds it is replanned.
pub const ROUND_TIMEOUT: Duration = Duration::from_secs(2);

/// A member that is behind and acknowledges no entry for this long loses its workloads. Its leases
/// have lapsed by then, and a member that has just restarted is reached well within it.
pub const STALL_TIMEOUT: Duration = Duration::from_secs(5);

/// The events per second assumed for one core until some node has measured its own.
pub const DEFAULT_CORE_CAPACITY: u64 = 20_000;

/// The heartbeats from which a round-trip time is taken: those of ten seconds.
pub const ROUND_TRIP_SAMPLES: usize = 20;

/// The time for which a refused heartbeat keeps a node from detaching, that is, from analyzing its
/// sites without leases. It spans several heartbeats and the transport's longest delay between
/// connection attempts.
pub const REJECTION_MEMORY: Duration = Duration::from_secs(30);
