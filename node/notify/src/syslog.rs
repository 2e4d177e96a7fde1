//! A SIEM by syslog: RFC 5424 over TLS or TCP, each message after its length (RFC 5425, RFC 6587).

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

/// Findings that are sent over one connection.
const MOST: usize = 500;

/// A server of syslog.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Syslog {
    /// Its host and port; 6514 is usual with TLS.
    #[schema(example = "siem.example.com:6514")]
    server: String,
    /// How findings are written.
    #[serde(default)]
    format: Format,
    /// Whether it speaks TCP without TLS.
    #[serde(default)]
    tcp: bool,
}

impl Syslog {
    /// A server.
    pub const fn new(server: String, format: Format, tcp: bool) -> Self {
        Self { server, format, tcp }
    }

    /// Refuses what cannot be.
    ///
    /// # Errors
    /// What is wrong.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        allowed.check_server(&self.server, self.tcp)
    }

    /// Where it is.
    pub fn place(&self) -> String {
        self.server.clone()
    }
}

/// A message with its length before it.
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
