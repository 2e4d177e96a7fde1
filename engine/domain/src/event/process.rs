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
    /// The process ID or GUID, unique on its host.
    pub id: Option<&'e Value>,
    /// The parent's process ID or GUID.
    pub parent_id: Option<&'e Value>,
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
        // Each array holds the alternative names of one field, in order of precedence.
        let ([mut program, mut parent, mut integrity], mut command) = ([[None; 2]; 3], [None; 2]);
        let ([mut guids, mut ids], mut new_id) = ([[None; 2]; 2], None);
        for (name, value) in self.extra.iter().rev() {
            *match name.as_str() {
                "Image" => &mut program[0],
                "NewProcessName" => &mut program[1],
                "ParentImage" => &mut parent[0],
                "ParentProcessName" => &mut parent[1],
                "IntegrityLevel" => &mut integrity[0],
                "MandatoryLabel" => &mut integrity[1],
                "CommandLine" => &mut command[0],
                "ProcessGuid" => &mut guids[0],
                "ParentProcessGuid" => &mut guids[1],
                "ProcessId" => &mut ids[0],
                "ParentProcessId" => &mut ids[1],
                "NewProcessId" => &mut new_id,
                _ => continue,
            } = Some(value);
        }
        let [id, parent_id] = match (guids, new_id) {
            ([Some(_), _], _) => guids,
            // `ProcessId` is the parent in the Security log, but the process itself in other logs.
            (_, Some(_)) => [new_id, ids[0]],
            _ => ids,
        };
        let [program, command_line, parent, integrity] = [program, command, parent, integrity]
            .map(|values| values.into_iter().flatten().find_map(Value::as_str).unwrap_or(""));
        let user = self.user.as_deref().unwrap_or("");
        Process { program, command_line, parent, user, integrity, id, parent_id }
    }
}

/// Returns the last component of a Windows or Unix path.
pub fn file_name(path: &str) -> &str {
    let separator = path.bytes().rposition(|byte| matches!(byte, b'\\' | b'/'));
    separator.map_or(path, |at| &path[at + 1..])
}
