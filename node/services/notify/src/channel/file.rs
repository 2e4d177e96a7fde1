//! Delivers to a file in the sending node's data directory, for log collectors.
//!
//! The channel performs no I/O itself: the sender calls `step`, sends the returned payload, and
//! calls it again with the responses so far.

use crate::change::FindingUpdate;
use crate::format::OutputFormat;
use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, MachineChannel, NotificationChannel, Payload,
    SendOutcome,
};
use crate::settings_error::SettingsError;
use host::address::EgressPolicy;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Findings per write.
const DEFAULT_BATCH: usize = 1_000;

/// A file named after the channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FileChannel {
    /// The output format.
    #[serde(default)]
    format: OutputFormat,
}

impl FileChannel {
    pub const fn new(format: OutputFormat) -> Self {
        Self { format }
    }
}

impl NotificationChannel for FileChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Machine(self)
    }

    /// Accepts any policy on network destinations, because a file has none.
    fn check(&self, _: EgressPolicy) -> Result<(), SettingsError> {
        Ok(())
    }

    fn destination(&self) -> String {
        "the notify directory on the sending node".into()
    }
}

impl MachineChannel for FileChannel {
    fn emits_confidence(&self) -> bool {
        self.format.has_confidence()
    }

    fn default_batch(&self) -> usize {
        DEFAULT_BATCH
    }

    fn step(&self, changes: &[FindingUpdate], ctx: DeliveryContext<'_>) -> DeliveryStep {
        // The second call follows a successful write, which leaves an empty response.
        if !ctx.responses.is_empty() {
            return DeliveryStep::Done(SendOutcome::Accepted);
        }
        let line = |change: &FindingUpdate| self.format.line(change) + "\n";
        DeliveryStep::Send(Payload::Lines(changes.iter().map(line).collect()))
    }
}
