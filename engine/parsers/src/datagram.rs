//! Assigns a priority to a syslog datagram from its first bytes, because load shedding cannot
//! afford to parse it.

use flow_control::admission::Priority;

/// The facilities `auth` and `authpriv` (RFC 5424, table 1).
const AUTHENTICATION: [u16; 2] = [4, 10];

/// Severities up to this value, emergency and alert, get the highest priority (RFC 5424, table 2).
const ALERT: u16 = 1;

/// Severities up to this value, critical and error, get high priority.
const ERROR: u16 = 3;

const DEBUG: u16 = 7;

/// The highest facility, 23, times 8, plus the highest severity, 7.
const MAX_PRIORITY_VALUE: u16 = 191;

/// Returns the priority of a datagram from its `<PRI>` header, or normal priority if it has none.
pub fn datagram_priority(datagram: &[u8]) -> Priority {
    let Some(value) = priority_value(datagram) else { return Priority::Normal };
    let facility = value / 8;
    let severity = value % 8;
    match severity {
        _ if severity <= ALERT => Priority::Critical,
        _ if severity <= ERROR || AUTHENTICATION.contains(&facility) => Priority::High,
        DEBUG => Priority::Low,
        _ => Priority::Normal,
    }
}

/// Parses the value of `<PRI>`.
fn priority_value(datagram: &[u8]) -> Option<u16> {
    let rest = datagram.strip_prefix(b"<")?;
    let digits = rest.iter().take(4).position(|&b| b == b'>')?;
    let text = std::str::from_utf8(&rest[..digits]).ok()?;
    text.parse().ok().filter(|value| *value <= MAX_PRIORITY_VALUE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn priority_follows_facility_and_severity() {
        let cases: [(&[u8], Priority); 8] = [
            (b"<86>Nov 25 10:00:00 h sshd[1]: Accepted", Priority::High),
            (b"<38>1 2026-11-25T10:00:00Z h sshd - - - x", Priority::High),
            (b"<8>kernel panic", Priority::Critical),
            (b"<11>error", Priority::High),
            (b"<14>informational", Priority::Normal),
            (b"<15>debugging", Priority::Low),
            (b"<999>no priority", Priority::Normal),
            (b"{\"event_type\":\"flow\"}", Priority::Normal),
        ];
        for (datagram, expected) in cases {
            assert_eq!(
                datagram_priority(datagram),
                expected,
                "{}",
                String::from_utf8_lossy(datagram)
            );
        }
    }
}
