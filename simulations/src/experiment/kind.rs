//! The catalogue of faults.

use super::{FaultFamily, WorldKind};
use serde::{Deserialize, Serialize};
use strum::VariantArray;

/// A kind of fault.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    VariantArray,
)]
#[serde(rename_all = "kebab-case")]
pub enum FaultKind {
    /// No traffic passes between the sides.
    #[default]
    Partition,
    /// Links repeatedly go down and come back.
    Flap,
    Delay,
    Loss,
    /// Messages are delivered twice.
    Duplicate,
    Reorder,
    /// Link bandwidth is limited. To the sender this looks like a slow reader.
    Bandwidth,
    /// Messages are held back, then delivered all at once when the fault ends.
    Clog,
    /// Existing connections are reset and new ones succeed, as when a restarted firewall rejects
    /// unknown flows.
    Reset,
    /// Existing connections go silent and new ones succeed, as when a restarted firewall drops
    /// unknown flows.
    HalfOpen,
    /// Processes are killed. Data they have written survives.
    Kill,
    Pause,
    /// Machines lose power. Unsynced data is lost.
    PowerCut,
    DiskSlow,
    /// An fsync fails. The node must exit.
    DiskError,
    /// The disk is full. The node must exit, and restarts once there is space again.
    DiskFull,
    /// Bits on the disk flip while the node is down. The node must either recover all its data or
    /// refuse to start, in which case it rejoins as a new node.
    DiskRot,
    /// The disk is lost. The node rejoins as a new node.
    DiskLost,
    /// The wall clock jumps.
    ClockStep,
    /// The clocks run fast or slow.
    ClockDrift,
    ActorKill,
    /// Actors stop responding.
    ActorHang,
    /// Clients send at a higher rate.
    Burst,
    /// Additional clients send logs with corrupt and oversized records, which nodes must
    /// quarantine.
    BadInput,
    /// An operator deploys models to a region that flag every event as an attack. They must be
    /// rolled back automatically.
    BrokenModel,
    /// A region is drained, as for maintenance, and resumes when the fault ends.
    Drain,
    /// Unauthenticated peers connect to nodes with no certificate, an expired one, or one from
    /// another CA or cluster.
    #[serde(rename = "strangers")]
    Intruders,
    /// Nodes rotate their certificates.
    NewCertificates,
    /// Messages arrive with a flipped bit that network checksums do not detect.
    Corrupt,
    /// Each node is limited to a fraction of one CPU core.
    CpuLimit,
    /// Each node's memory is limited. The nodes must keep running.
    MemoryLimit,
    /// Nodes that run an older binary shut down and restart with the current one.
    Upgrade,
    /// A second process is started on a running node's data. It must refuse to start.
    DoubleStart,
    /// Nodes are presumed lost and removed, but return with their old state. The cluster must
    /// ignore them. When the fault ends, they get a new disk and rejoin as new nodes.
    Zombie,
}

impl FaultKind {
    pub const ALL: [Self; 34] = domain::variants();

    pub const fn family(self) -> FaultFamily {
        match self {
            Self::Partition
            | Self::Flap
            | Self::Delay
            | Self::Loss
            | Self::Duplicate
            | Self::Reorder
            | Self::Bandwidth
            | Self::Clog
            | Self::Reset
            | Self::HalfOpen => FaultFamily::Net,
            Self::Kill | Self::Pause | Self::Upgrade | Self::DoubleStart | Self::Zombie => {
                FaultFamily::Process
            }
            Self::PowerCut
            | Self::DiskSlow
            | Self::DiskError
            | Self::DiskFull
            | Self::DiskRot
            | Self::DiskLost => FaultFamily::Storage,
            Self::ClockStep | Self::ClockDrift => FaultFamily::Clock,
            Self::ActorKill | Self::ActorHang | Self::BrokenModel => FaultFamily::Actor,
            Self::Burst | Self::BadInput => FaultFamily::Load,
            Self::Drain => FaultFamily::Membership,
            Self::Intruders | Self::NewCertificates | Self::Corrupt => FaultFamily::Access,
            Self::CpuLimit | Self::MemoryLimit => FaultFamily::Resource,
        }
    }

    /// Returns whether the fault is instantaneous and therefore takes no `for` option.
    pub const fn is_instant(self) -> bool {
        matches!(
            self,
            Self::Reset
                | Self::HalfOpen
                | Self::Kill
                | Self::PowerCut
                | Self::DiskError
                | Self::DiskRot
                | Self::DiskLost
                | Self::ClockStep
                | Self::ActorKill
                | Self::BrokenModel
                | Self::NewCertificates
                | Self::Upgrade
                | Self::DoubleStart
        )
    }

    /// Returns the keys that this kind reads, apart from those that say when it starts and ends.
    pub const fn keys(self) -> &'static [&'static str] {
        match self {
            Self::Partition => &["target", "sides", "shape", "direction"],
            Self::Flap => &["target", "sides", "shape", "direction", "period"],
            Self::Delay => &["target", "sides", "shape", "delay"],
            Self::Loss | Self::Duplicate | Self::Reorder | Self::Corrupt => {
                &["target", "sides", "shape", "percent"]
            }
            Self::Bandwidth => &["target", "sides", "shape", "kbit"],
            Self::Clog | Self::Reset | Self::HalfOpen => &["target", "sides", "shape"],
            Self::Kill
            | Self::PowerCut
            | Self::DiskError
            | Self::DiskRot
            | Self::DiskLost
            | Self::Upgrade => &["target", "restart"],
            Self::DiskSlow => &["target", "delay"],
            Self::ClockStep => &["target", "by"],
            Self::ClockDrift => &["target", "ppm"],
            Self::ActorKill | Self::ActorHang | Self::CpuLimit => &["target", "percent"],
            Self::MemoryLimit => &["target", "mib"],
            Self::Burst => &["factor"],
            Self::BadInput => &[],
            Self::Pause
            | Self::DiskFull
            | Self::BrokenModel
            | Self::Drain
            | Self::Intruders
            | Self::NewCertificates
            | Self::DoubleStart
            | Self::Zombie => &["target"],
        }
    }

    /// Returns whether swarm testing may pick this kind in `world`. Kinds that would have no effect
    /// there are excluded.
    pub const fn is_sampled_in(self, world: WorldKind) -> bool {
        match self {
            Self::Duplicate
            | Self::Reorder
            | Self::Corrupt
            | Self::CpuLimit
            | Self::MemoryLimit
            | Self::DoubleStart => matches!(world, WorldKind::Processes),
            // An upgrade needs an explicitly given older binary. A model rollback depends on a
            // region's statistics over a period in which few other faults may affect it.
            Self::Upgrade | Self::BrokenModel => false,
            _ => true,
        }
    }

    /// Returns the name used in experiment files.
    pub fn name(self) -> String {
        let value = serde_json::to_value(self).unwrap_or_default();
        value.as_str().unwrap_or_default().to_owned()
    }
}
