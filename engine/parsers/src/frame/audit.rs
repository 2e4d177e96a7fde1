//! Groups consecutive Linux audit lines that share an event ID into one record.
//!
//! The kernel writes the lines of a system call in sequence, from `SYSCALL` to `PROCTITLE`, and
//! `ausearch` prints them in reverse. If a busy log interleaves other lines, each fragment becomes
//! its own record.

/// The number of bytes inspected per line: enough for the type and event ID after the longest host
/// name.
pub(super) const MAX_HEADER_BYTES: usize = 512;

/// The start of an audit line.
struct LineHeader<'a> {
    kind: &'a [u8],
    /// Empty if absent.
    node: &'a [u8],
    event_id: &'a [u8],
}

/// Parses `node=web1 type=SYSCALL msg=audit(1767600000.123:45)`, where the node is optional.
fn parse_header(line: &[u8]) -> Option<LineHeader<'_>> {
    let line = &line[..line.len().min(MAX_HEADER_BYTES)];
    let (node, rest) = match line.strip_prefix(b"node=") {
        Some(rest) => rest.split_at(memchr::memchr(b' ', rest)?),
        None => (&b""[..], line),
    };

    let rest = rest.strip_prefix(b" ").unwrap_or(rest).strip_prefix(b"type=")?;
    let (kind, rest) = rest.split_at(memchr::memchr(b' ', rest)?);
    let id = rest.strip_prefix(b" msg=audit(")?;
    Some(LineHeader { kind, node, event_id: &id[..memchr::memchr(b')', id)?] })
}

/// Returns whether more lines of the same event may follow `line`.
pub(super) fn starts_event(line: &[u8]) -> bool {
    const KINDS: [&[u8]; 6] = [b"SYSCALL", b"PROCTITLE", b"EXECVE", b"CWD", b"PATH", b"SOCKADDR"];
    // The first letter of `type=` or `node=` rules out most other lines cheaply.
    matches!(line.first(), Some(b't' | b'n'))
        && parse_header(line).is_some_and(|header| KINDS.contains(&header.kind))
}

/// Returns whether `line` belongs to the event that `first` started.
pub(super) fn continues_event(first: &[u8], line: &[u8]) -> bool {
    let event = |line| parse_header(line).map(|header| (header.node, header.event_id));
    event(line).is_some_and(|found| event(first) == Some(found))
}

/// Returns whether a continuation line is the last of its event.
pub(super) fn ends_event(line: &[u8]) -> bool {
    parse_header(line).is_some_and(|header| header.kind == b"PROCTITLE")
}
