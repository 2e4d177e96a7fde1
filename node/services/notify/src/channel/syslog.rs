//! Delivers RFC 5424 syslog over TLS or TCP (RFC 5425, RFC 6587).

use crate::change::FindingUpdate;
use crate::format::OutputFormat;
use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, MachineChannel, NotificationChannel, Payload,
    SendOutcome, StreamPayload,
};
use crate::settings_error::SettingsError;
use domain::Severity;
use formatting::time;
use host::address::{EgressPolicy, Encryption};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The facility `local0`.
const FACILITY: u8 = 16;

/// Findings per connection.
const DEFAULT_BATCH: usize = 500;

/// The way in which messages are separated on a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SyslogFraming {
    /// Each message follows its length, as TLS requires.
    #[default]
    OctetCounting,
    /// Each message ends with a line feed, as many TCP receivers expect.
    Newline,
}

impl SyslogFraming {
    fn frame(self, message: &str) -> String {
        match self {
            Self::OctetCounting => format!("{} {message}", message.len()),
            Self::Newline => format!("{message}\n"),
        }
    }
}

/// A syslog server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SyslogChannel {
    /// Host and port. The usual port for TLS is 6514.
    #[schema(example = "siem.example.com:6514")]
    server: String,
    /// The output format.
    #[serde(default)]
    format: OutputFormat,
    /// Use TCP without TLS.
    #[serde(default)]
    tcp: bool,
    /// The framing. Defaults to octet counting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub framing: Option<SyslogFraming>,
}

impl SyslogChannel {
    pub const fn new(server: String, format: OutputFormat, tcp: bool) -> Self {
        Self { server, format, tcp, framing: None }
    }
}

/// Formats `<PRI>1 TIME HOST APP PROCID MSGID DATA TEXT`, with `-` for the absent fields.
fn message(topic: &str, text: &str, severity: Severity, ctx: DeliveryContext<'_>) -> String {
    let severity = match severity {
        Severity::Critical => 2,
        Severity::High => 3,
        Severity::Medium => 4,
        Severity::Low => 5,
        Severity::Informational => 6,
    };
    let priority = FACILITY * 8 + severity;
    let at = time(ctx.now);
    format!("<{priority}>1 {at} {} watchfire - {topic} - {text}", ctx.node)
}

impl NotificationChannel for SyslogChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Machine(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        let encryption = if self.tcp { Encryption::Plain } else { Encryption::Tls };
        Ok(policy.check_server(&self.server, encryption)?)
    }

    fn destination(&self) -> String {
        self.server.clone()
    }
}

impl MachineChannel for SyslogChannel {
    fn emits_confidence(&self) -> bool {
        self.format.has_confidence()
    }

    fn default_batch(&self) -> usize {
        DEFAULT_BATCH
    }

    /// Returns the bytes to send. The sender writes them, and calls this again for the outcome.
    fn step(&self, changes: &[FindingUpdate], ctx: DeliveryContext<'_>) -> DeliveryStep {
        // The second call follows a successful write, which leaves an empty response.
        if !ctx.responses.is_empty() {
            return DeliveryStep::Done(SendOutcome::Accepted);
        }
        let line = |change: &FindingUpdate| {
            let severity = change.record.effective_severity();
            let text = message(change.topic(), &self.format.line(change), severity, ctx);
            self.framing.unwrap_or_default().frame(&text)
        };
        let bytes = changes.iter().map(line).collect::<String>().into_bytes();
        let stream = StreamPayload { server: self.server.clone(), tls: !self.tcp, bytes };
        DeliveryStep::Send(Payload::Stream(stream))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::context;

    #[test]
    fn length_prefix_counts_bytes() {
        let framed =
            SyslogFraming::default().frame(&message("finding", "ä", Severity::High, context(&[])));
        assert_eq!(framed, "57 <131>1 2026-06-21T00:00:00Z eu-1 watchfire - finding - ä");
    }
}
