//! The start of a process, as whatever wrote it down tells of it: Sysmon and the security log of
//! Windows, auditd and Sysmon for Linux.

use super::{Event, Value};

/// What is known of a process that was started; texts are lent from the event.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Process<'e> {
    /// Its program, with the path where it is told.
    pub program: &'e str,
    /// How it was called; empty where that is not logged.
    pub command_line: &'e str,
    /// The program that started it; empty where that is not told.
    pub parent: &'e str,
    /// For whom it runs.
    pub user: &'e str,
    /// Its rights, in the words of the log.
    pub integrity: &'e str,
    /// What names it on its host.
    pub id: Option<&'e Value>,
    /// What names its parent there.
    pub parent_id: Option<&'e Value>,
}

/// The fields that only the start of a process has.
const MARKS: [&str; 2] = ["CommandLine", "NewProcessName"];

impl Event {
    /// Whether it is the start of a process.
    #[inline]
    pub fn starts_process(&self) -> bool {
        self.is_of_host() && MARKS.iter().any(|name| self.extra(name).is_some())
    }

    /// The process that it is the start of.
    pub fn process(&self) -> Option<Process<'_>> {
        if !self.starts_process() {
            return None;
        }
        let text = |names: &[&str]| {
            names.iter().find_map(|name| self.extra(name).and_then(Value::as_str)).unwrap_or("")
        };
        // The security log names the parent by `ProcessId`, and others the process itself.
        const IDS: [[&str; 2]; 3] = [
            ["ProcessGuid", "ParentProcessGuid"],
            ["NewProcessId", "ProcessId"],
            ["ProcessId", "ParentProcessId"],
        ];
        let ids = IDS.iter().find(|[own, _]| self.extra(own).is_some()).unwrap_or(&IDS[2]);
        Some(Process {
            program: text(&["Image", "NewProcessName"]),
            command_line: text(&["CommandLine"]),
            parent: text(&["ParentImage", "ParentProcessName"]),
            user: self.user.as_deref().unwrap_or(""),
            integrity: text(&["IntegrityLevel", "MandatoryLabel"]),
            id: self.extra(ids[0]),
            parent_id: self.extra(ids[1]),
        })
    }
}

/// The name of a program without its folders.
pub fn file_name(path: &str) -> &str {
    path.rsplit(['\\', '/']).next().unwrap_or(path)
}
