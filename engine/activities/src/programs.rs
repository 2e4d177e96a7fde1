//! Classifies programs by their path, which decides their place in a process tree.

use domain::event::file_name;

/// The programs of Windows that start others on behalf of anyone.
const WINDOWS_LAUNCHERS: [&str; 18] = [
    "csrss.exe",
    "dllhost.exe",
    "explorer.exe",
    "lsass.exe",
    "runtimebroker.exe",
    "services.exe",
    "sihost.exe",
    "smss.exe",
    "svchost.exe",
    "system",
    "taskeng.exe",
    "taskhost.exe",
    "taskhostw.exe",
    "taskmgr.exe",
    "userinit.exe",
    "wininit.exe",
    "winlogon.exe",
    "wmiprvse.exe",
];

/// The other launchers, which may be installed anywhere: browsers, mail clients and the agents of
/// management tools, and the daemons of Linux.
const OTHER_LAUNCHERS: [&str; 24] = [
    "amazon-ssm-agent.exe",
    "brave.exe",
    "ccmexec.exe",
    "chrome.exe",
    "firefox.exe",
    "iexplore.exe",
    "microsoft.management.services.intunewindowsagent.exe",
    "msedge.exe",
    "opera.exe",
    "outlook.exe",
    "sshd.exe",
    "thunderbird.exe",
    "vmtoolsd.exe",
    "windowsazureguestagent.exe",
    "atd",
    "containerd",
    "cron",
    "crond",
    "dockerd",
    "gnome-shell",
    "init",
    "kubelet",
    "sshd",
    "systemd",
];

/// The programs that run the commands of a remote logon: WMI, WinRM and SSH.
const REMOTE_SHELLS: [&str; 4] = ["sshd.exe", "winrshost.exe", "wmiprvse.exe", "wsmprovhost.exe"];

/// The programs that start services and scheduled tasks, which another host can create.
const SCHEDULERS: [&str; 3] = ["services.exe", "svchost.exe", "taskeng.exe"];

/// The processes that work for all others. An injection into one links nothing.
const SHARED_PROCESSES: [&str; 4] = ["csrss.exe", "lsass.exe", "services.exe", "system"];

/// The directories into which only installers write.
const SYSTEM_DIRECTORIES: [&str; 14] = [
    r"\program files (x86)\",
    r"\program files\",
    r"\programdata\microsoft\",
    r"\windows\explorer.exe",
    r"\windows\microsoft.net\",
    r"\windows\system32\",
    r"\windows\syswow64\",
    r"\windows\winsxs\",
    r"\windowspowershell\v1.0\",
    r"\systemroot\",
    r"%systemroot%\",
    r"%windir%\",
    "/bin/",
    "/sbin/",
];

/// The extensions of files that can be run or loaded.
const PROGRAM_EXTENSIONS: [&str; 15] = [
    "bat", "cmd", "com", "cpl", "dll", "exe", "hta", "jar", "js", "msi", "ps1", "py", "scr", "sh",
    "vbs",
];

/// Returns whether the file at `path` has one of these names, in any case.
pub(crate) fn is_one_of(path: &str, names: &[&str]) -> bool {
    let name = file_name(path);
    names.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// Returns whether a program is part of the system or of installed software. A name without a
/// directory counts as such.
pub fn is_system_path(path: &str) -> bool {
    let directory = &path[..path.len() - file_name(path).len()];
    if directory.len() <= 1 || path.starts_with("/usr/") {
        return true;
    }
    let folded = path.to_ascii_lowercase();
    SYSTEM_DIRECTORIES.iter().any(|known| folded.contains(known))
}

/// Returns whether a program is a launcher. Malware that only has the name of one is not.
pub(crate) fn is_launcher(path: &str) -> bool {
    (is_one_of(path, &WINDOWS_LAUNCHERS) && is_system_path(path))
        || is_one_of(path, &OTHER_LAUNCHERS)
}

pub(crate) fn is_remote_shell(path: &str) -> bool {
    is_one_of(path, &REMOTE_SHELLS)
}

pub(crate) fn is_scheduler(path: &str) -> bool {
    is_one_of(path, &SCHEDULERS)
}

pub(crate) fn is_shared(path: &str) -> bool {
    is_one_of(path, &SHARED_PROCESSES)
}

/// Returns whether an attacker may have planted this file: a program or script outside the system's
/// directories, or any file in the temporary directories of Linux.
pub(crate) fn is_plantable(path: &str) -> bool {
    let is_program = path.rsplit_once('.').is_some_and(|(_, extension)| {
        PROGRAM_EXTENSIONS.iter().any(|known| known.eq_ignore_ascii_case(extension))
    });
    let is_temporary = ["/tmp/", "/var/tmp/", "/dev/shm/"].iter().any(|dir| path.starts_with(dir));
    is_temporary || (is_program && !is_system_path(path))
}

/// Returns a file's name with its last directory. Logs abbreviate the rest in different ways.
pub(crate) fn path_ending(path: &str) -> &str {
    let directory = path[..path.len() - file_name(path).len()].trim_end_matches(['\\', '/']);
    &path[directory.len() - file_name(directory).len()..]
}
