//! A common view of process creation in Sysmon (Windows and Linux), the Security log and auditd.

use super::{Event, Value};

/// The details of a started process, borrowed from its event.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Process<'e> {
    /// The executable, with its path if logged.
    pub program: &'e str,
    /// The command line, or empty if not logged.
    pub command_line: &'e str,
    /// The parent executable, or empty if not logged.
    pub parent: &'e str,
    /// The account that runs the process.
    pub user: &'e str,
    /// The integrity level, as logged.
    pub integrity: &'e str,
}

impl Event {
    #[inline]
    pub fn is_process_start(&self) -> bool {
        // Only process creation events have these fields.
        let is_creation = |name: &str| matches!(name, "CommandLine" | "NewProcessName");
        self.is_host_activity()
            && self.extra.iter().any(|(name, _)| is_creation(name))
            && !self.is_api_call()
    }

    /// Returns the started process, if this is a process creation event.
    #[inline]
    pub fn process(&self) -> Option<Process<'_>> {
        self.is_process_start().then(|| self.process_fields())
    }

    fn process_fields(&self) -> Process<'_> {
        let logged = LoggedFields::of(self);
        Process {
            program: first_text([logged.image, logged.new_process_name]),
            command_line: first_text([logged.command_line]),
            parent: first_text([logged.parent_image, logged.parent_process_name]),
            user: self.user.as_deref().unwrap_or(""),
            integrity: first_text([logged.integrity_level, logged.mandatory_label]),
        }
    }
}

/// The fields that describe a process in any of the logs, found in one pass over the event.
#[derive(Default)]
struct LoggedFields<'e> {
    image: Option<&'e Value>,
    new_process_name: Option<&'e Value>,
    parent_image: Option<&'e Value>,
    parent_process_name: Option<&'e Value>,
    integrity_level: Option<&'e Value>,
    mandatory_label: Option<&'e Value>,
    command_line: Option<&'e Value>,
}

impl<'e> LoggedFields<'e> {
    fn of(event: &'e Event) -> Self {
        let mut fields = Self::default();
        // In reverse, so that the first of several fields with one name wins.
        for (name, value) in event.extra.iter().rev() {
            let field = match name.as_str() {
                "Image" => &mut fields.image,
                "NewProcessName" => &mut fields.new_process_name,
                "ParentImage" => &mut fields.parent_image,
                "ParentProcessName" => &mut fields.parent_process_name,
                "IntegrityLevel" => &mut fields.integrity_level,
                "MandatoryLabel" => &mut fields.mandatory_label,
                "CommandLine" => &mut fields.command_line,
                _ => continue,
            };
            *field = Some(value);
        }
        fields
    }
}

/// Returns the first of the alternatives that is text, or else an empty string.
fn first_text<const N: usize>(alternatives: [Option<&Value>; N]) -> &str {
    alternatives.into_iter().flatten().find_map(Value::as_str).unwrap_or("")
}

/// Returns the last component of a Windows or Unix path.
pub fn file_name(path: &str) -> &str {
    let separator = path.bytes().rposition(|byte| matches!(byte, b'\\' | b'/'));
    separator.map_or(path, |at| &path[at + 1..])
}
