//! The settings of a named consumer. No node sends to it; see [`crate::consumer`].

use crate::protocol::{ChannelDriver, NotificationChannel};
use crate::settings_error::SettingsError;
use host::address::EgressPolicy;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A client of the API that fetches and acknowledges findings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ConsumerChannel {
    /// The only user or API key that may read and acknowledge its messages.
    pub reader: String,
}

impl NotificationChannel for ConsumerChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Consumer(&self.reader)
    }

    fn check(&self, _: EgressPolicy) -> Result<(), SettingsError> {
        if self.reader.trim().is_empty() {
            let reason = "a consumer requires the name of a user or API key";
            return Err(SettingsError::invalid("reader", reason));
        }
        Ok(())
    }

    fn destination(&self) -> String {
        format!("API client {}", self.reader)
    }
}
