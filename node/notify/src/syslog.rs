//! Delivers to a SIEM as RFC 5424 syslog over TLS or TCP, with octet-counted framing (RFC 5425, RFC
//! 6587).

use super::change::Change;
use super::format::Format;
use super::sending::{Answer, Around, Feeds, Judged, Piece, Step, Stream};
use host::address::Allowed;
use serde::{Deserialize, Serialize};
use text::time;
use threat::Severity;
use utoipa::ToSchema;

/// The facility `local0`.
const FACILITY: u8 = 16;

/// Findings per connection.
const MOST: usize = 500;

/// A syslog server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Syslog {
    /// Host and port. The usual port for TLS is 6514.
    #[schema(example = "siem.example.com:6514")]
    server: String,
    /// The output format.
    #[serde(default)]
    format: Format,
    /// Use TCP without TLS.
    #[serde(default)]
    tcp: bool,
}

impl Syslog {
    pub const fn new(server: String, format: Format, tcp: bool) -> Self {
        Self { server, format, tcp }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        allowed.check_server(&self.server, self.tcp)
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        self.server.clone()
    }
}

/// Formats a syslog message with its length prefix.
fn message(text: &str, severity: Severity, around: Around<'_>) -> String {
    let severity = match severity {
        Severity::Critical => 2,
        Severity::High => 3,
        Severity::Medium => 4,
        Severity::Low => 5,
        Severity::Informational => 6,
    };
    let (priority, at) = (FACILITY * 8 + severity, time(around.now));
    let message = format!("<{priority}>1 {at} {} watchfire - finding - {text}", around.node);
    format!("{} {message}", message.len())
}

impl Feeds for Syslog {
    fn most(&self) -> usize {
        MOST
    }

    fn step(&self, changes: &[Change], around: Around<'_>, answers: &[Answer]) -> Step {
        if !answers.is_empty() {
            return Step::Over(Judged::Taken);
        }
        let line =
            |change: &Change| message(&self.format.line(change), change.record.gravity(), around);
        let bytes = changes.iter().map(line).collect::<String>().into_bytes();
        Step::Send(Piece::Stream(Stream { server: self.server.clone(), tls: !self.tcp, bytes }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::around;

    #[test]
    fn each_message_follows_its_length_in_bytes() {
        let told = message("ä", Severity::High, around());
        assert_eq!(told, "57 <131>1 2026-06-21T00:00:00Z eu-1 watchfire - finding - ä");
    }
}
