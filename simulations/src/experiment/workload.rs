//! Client workloads that run while faults are injected.

use super::Error;
use super::units::Rate;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorkloadKind {
    /// Event batches that must receive verdicts.
    Ingest,
    /// Control log reads and writes.
    Control,
    /// Analysts triaging findings on nodes across the cluster.
    Threats,
    /// Users running, approving, rejecting and undoing playbooks.
    Responses,
    /// Analysts listing incidents, commenting on them and merging them.
    Incidents,
    /// A log whose records are searched while they arrive.
    Searches,
    /// Break-ins after password guessing that an analyst has closed.
    Attacks,
    /// A tenant that exceeds its quota beside the default tenant.
    Tenants,
    /// People whose names are erased.
    Erasures,
    /// Encrypted disks whose keys are rotated, with power cuts in between if there are faults.
    Rotations,
    /// Sites that are added, moved and divided.
    Sites,
    /// An edge node that detects attacks while its line and its power fail.
    Edge,
    /// A client that measures ingest, search, the API and notifications from outside.
    Availability,
    /// Attacks on each region, which must report and block them even while it is cut off.
    Containment,
    /// Break-ins amid enough failed guessing to use up the limits on messages and responses.
    Noise,
    /// Syslog over UDP, which a node sheds when it cannot keep up.
    Datagrams,
}

impl WorkloadKind {
    /// Returns whether this workload would replace the other's response configuration or webhook.
    pub(super) const fn excludes(self, other: Self) -> bool {
        matches!(
            (self, other),
            (Self::Containment, Self::Responses | Self::Attacks)
                | (Self::Noise, Self::Responses | Self::Attacks | Self::Containment)
        )
    }

    /// Returns whether only the in-process world runs this workload.
    pub const fn needs_in_process(self) -> bool {
        !matches!(
            self,
            Self::Ingest | Self::Control | Self::Threats | Self::Incidents | Self::Availability
        )
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Workload {
    pub kind: WorkloadKind,
    /// Cluster-wide rate of operations (event batches, commands or edits).
    pub rate: Rate,
    /// Number of clients. Each performs one operation at a time.
    #[serde(default = "Workload::clients")]
    pub clients: u32,
    /// Events per operation of an `ingest` workload.
    #[serde(default = "Workload::batch")]
    pub batch: u32,
    /// Number of distinct hosts, findings or keys.
    #[serde(default = "Workload::keys")]
    pub keys: u32,
    /// Zipf exponent of the key distribution. 0 is uniform.
    #[serde(default)]
    pub zipf: f64,
    #[serde(default)]
    pub mix: OperationMix,
    /// Restricts the workload to these `(client, operation number)` pairs. Set by shrinking.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub only: Option<Vec<(u32, u32)>>,
}

/// Relative weights of the operation types.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct OperationMix {
    pub benign: f64,
    /// Events that match a rule.
    pub known_bad: f64,
    /// Events that only the learned detectors flag.
    pub unusual: f64,
    /// Linearizable reads.
    pub read: f64,
    pub write: f64,
    /// Compare-and-set writes: bundle activations and rollbacks.
    pub cas: f64,
}

impl Default for OperationMix {
    fn default() -> Self {
        Self { benign: 0.9, known_bad: 0.05, unusual: 0.05, read: 0.4, write: 0.4, cas: 0.2 }
    }
}

impl Workload {
    const fn clients() -> u32 {
        4
    }

    const fn batch() -> u32 {
        8
    }

    const fn keys() -> u32 {
        256
    }

    pub(super) fn validate(&self, field: &str) -> Result<(), Error> {
        if self.clients == 0 || self.clients > 256 {
            return Err(Error::invalid(format!("{field}.clients"), "must be 1 to 256"));
        }
        if self.batch == 0 || self.batch > 256 {
            return Err(Error::invalid(format!("{field}.batch"), "must be 1 to 256 events"));
        }
        if self.keys == 0 || self.keys > 65_536 {
            return Err(Error::invalid(format!("{field}.keys"), "must be 1 to 65536"));
        }
        if self.rate.0 > 100_000.0 {
            return Err(Error::invalid(format!("{field}.rate"), "must be at most 100000/s"));
        }

        let OperationMix { benign, known_bad, unusual, read, write, cas } = self.mix;
        let weights = [benign, known_bad, unusual, read, write, cas];
        if weights.iter().any(|weight| !(weight.is_finite() && *weight >= 0.0)) {
            return Err(Error::invalid(format!("{field}.mix"), "weights must not be negative"));
        }

        let total: f64 = match self.kind {
            WorkloadKind::Ingest => benign + known_bad + unusual,
            WorkloadKind::Control => read + write + cas,
            _ => 1.0,
        };
        if total <= 0.0 {
            return Err(Error::invalid(format!("{field}.mix"), "needs a weight above 0"));
        }
        Ok(())
    }
}
