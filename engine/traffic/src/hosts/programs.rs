//! Metadata of Windows programs: install paths and version resources.

/// Install directories of programs that are invoked without a path. The default is `System32`.
const INSTALL_DIRS: [(&str, &str); 21] = [
    ("powershell.exe", r"C:\Windows\System32\WindowsPowerShell\v1.0\"),
    ("powershell_ise.exe", r"C:\Windows\System32\WindowsPowerShell\v1.0\"),
    ("wmic.exe", r"C:\Windows\System32\wbem\"),
    ("mofcomp.exe", r"C:\Windows\System32\wbem\"),
    ("wmiprvse.exe", r"C:\Windows\System32\wbem\"),
    ("explorer.exe", r"C:\Windows\"),
    ("regedit.exe", r"C:\Windows\"),
    ("notepad.exe", r"C:\Windows\System32\"),
    ("pwsh.exe", r"C:\Program Files\PowerShell\7\"),
    ("git.exe", r"C:\Program Files\Git\cmd\"),
    ("bash.exe", r"C:\Program Files\Git\usr\bin\"),
    ("docker.exe", r"C:\Program Files\Docker\Docker\resources\bin\"),
    ("kubectl.exe", r"C:\Program Files\Docker\Docker\resources\bin\"),
    ("node.exe", r"C:\Program Files\nodejs\"),
    ("python.exe", r"C:\Program Files\Python312\"),
    ("java.exe", r"C:\Program Files\Eclipse Adoptium\jdk-21.0.5.11-hotspot\bin\"),
    ("dotnet.exe", r"C:\Program Files\dotnet\"),
    ("code.exe", r"C:\Program Files\Microsoft VS Code\"),
    ("ssh.exe", r"C:\Windows\System32\OpenSSH\"),
    ("scp.exe", r"C:\Windows\System32\OpenSSH\"),
    ("psexec64.exe", r"C:\Tools\Sysinternals\"),
];

/// Returns the path of the executable that a command line runs.
pub(super) fn image(command: &str) -> String {
    let quoted = command.strip_prefix('"').and_then(|rest| rest.split_once('"'));
    let program = match quoted {
        Some((path, _)) => path,
        None => unquoted(command),
    };
    let mut program = program.replace("%SystemRoot%", r"C:\Windows").replace('/', r"\");
    if let Some(rest) = program.strip_prefix(r"\SystemRoot") {
        program = format!(r"C:\Windows{rest}");
    }
    if !program.rsplit('\\').next().is_some_and(|file| file.contains('.')) {
        program.push_str(".exe");
    }
    if let Some(native) = program.strip_prefix(r"\??\") {
        return image(native);
    }
    if program.contains('\\') {
        // Command lines use any case, but records use the case on disk.
        let dir = program.get(..19).filter(|f| f.eq_ignore_ascii_case(r"C:\Windows\System32"));
        if dir.is_some() {
            program.replace_range(..19, r"C:\Windows\System32");
        }
        let at = program.rfind('\\').map_or(0, |at| at + 1);
        if let Some(known) = program_info(&program[at..]) {
            program.replace_range(at.., known.0);
        }
        return program;
    }
    let home = INSTALL_DIRS.iter().find(|(name, _)| program.eq_ignore_ascii_case(name));
    let file = program_info(&program).map_or(program.as_str(), |known| known.0);
    format!("{}{file}", home.map_or(r"C:\Windows\System32\", |h| h.1))
}

/// Returns the program in an unquoted command line. Paths may contain spaces, so it ends at the
/// file extension.
fn unquoted(command: &str) -> &str {
    let first = command.split(' ').next().unwrap_or(command);
    if !first.contains('\\') {
        return first;
    }
    let lower = command.to_ascii_lowercase();
    let end = [".exe", ".com", ".scr", ".tmp"].iter().filter_map(|e| lower.find(e)).min();
    end.map_or(first, |at| &command[..at + 4])
}

type ProgramInfo = (&'static str, &'static str, &'static str);

/// File name, original file name and description of well-known programs.
const PROGRAMS: [ProgramInfo; 62] = [
    ("cmd.exe", "Cmd.Exe", "Windows Command Processor"),
    ("powershell.exe", "PowerShell.EXE", "Windows PowerShell"),
    ("pwsh.exe", "pwsh.dll", "pwsh"),
    ("net.exe", "net.exe", "Net Command"),
    ("net1.exe", "net1.exe", "Net Command"),
    ("sc.exe", "sc.exe", "Service Control Manager Configuration Tool"),
    ("reg.exe", "reg.exe", "Registry Console Tool"),
    ("schtasks.exe", "schtasks.exe", "Task Scheduler Configuration Tool"),
    ("wmic.exe", "wmic.exe", "WMI Commandline Utility"),
    ("WmiPrvSE.exe", "Wmiprvse.exe", "WMI Provider Host"),
    ("rundll32.exe", "RUNDLL32.EXE", "Windows host process (Rundll32)"),
    ("regsvr32.exe", "REGSVR32.EXE", "Microsoft(C) Register Server"),
    ("mshta.exe", "MSHTA.EXE", "Microsoft (R) HTML Application host"),
    ("wscript.exe", "wscript.exe", "Microsoft ® Windows Based Script Host"),
    ("cscript.exe", "cscript.exe", "Microsoft ® Console Based Script Host"),
    ("certutil.exe", "CertUtil.exe", "CertUtil.exe"),
    ("bitsadmin.exe", "bitsadmin.exe", "BITS administration utility"),
    ("whoami.exe", "whoami.exe", "whoami - displays logged on user information"),
    ("systeminfo.exe", "sysinfo.exe", "Displays system information"),
    ("tasklist.exe", "tasklist.exe", "Lists the current running tasks"),
    ("taskkill.exe", "taskkill.exe", "Terminates Processes"),
    ("ipconfig.exe", "ipconfig.exe", "IP Configuration Utility"),
    ("ping.exe", "ping.exe", "TCP/IP Ping Command"),
    ("nslookup.exe", "nslookup.exe", "nslookup"),
    ("netstat.exe", "netstat.exe", "TCP/IP Netstat Command"),
    ("arp.exe", "arp.exe", "TCP/IP Arp Command"),
    ("route.exe", "route.exe", "TCP/IP Route Command"),
    ("nltest.exe", "nltestrk.exe", "Microsoft® Logon Server Test Utility"),
    ("quser.exe", "quser.exe", "Query User Utility"),
    ("query.exe", "query.exe", "MultiUser Query Utility"),
    ("netsh.exe", "netsh.exe", "Network Command Shell"),
    ("bcdedit.exe", "bcdedit.exe", "Boot Configuration Data Editor"),
    ("vssadmin.exe", "VSSADMIN.EXE", "Command Line Interface for Microsoft® Volume Shadow Copy"),
    ("wevtutil.exe", "wevtutil.exe", "Eventing Command Line Utility"),
    ("wbadmin.exe", "WBADMIN.EXE", "Command Line Interface for Microsoft® BLB Backup"),
    ("msiexec.exe", "msiexec.exe", "Windows® installer"),
    ("svchost.exe", "svchost.exe", "Host Process for Windows Services"),
    ("services.exe", "services.exe", "Services and Controller app"),
    ("lsass.exe", "lsass.exe", "Local Security Authority Process"),
    ("explorer.exe", "EXPLORER.EXE", "Windows Explorer"),
    ("conhost.exe", "CONHOST.EXE", "Console Window Host"),
    ("dllhost.exe", "dllhost.exe", "COM Surrogate"),
    ("taskhostw.exe", "taskhostw.exe", "Host Process for Windows Tasks"),
    ("gpupdate.exe", "GPUpdate.exe", "Microsoft® Group Policy Update Utility"),
    ("robocopy.exe", "robocopy.exe", "Microsoft Robocopy"),
    ("icacls.exe", "iCACLS.EXE", ""),
    ("takeown.exe", "takeown.exe", "Takes ownership of a file"),
    ("attrib.exe", "ATTRIB.EXE", "Attribute Utility"),
    ("curl.exe", "curl.exe", "The curl executable"),
    ("notepad.exe", "NOTEPAD.EXE", "Notepad"),
    ("mmc.exe", "mmc.exe", "Microsoft Management Console"),
    ("mstsc.exe", "mstsc.exe", "Remote Desktop Connection"),
    ("regedit.exe", "REGEDIT.EXE", "Registry Editor"),
    ("taskmgr.exe", "Taskmgr.exe", "Task Manager"),
    ("userinit.exe", "USERINIT.EXE", "Userinit Logon Application"),
    ("wsmprovhost.exe", "wsmprovhost.exe", "Host process for WinRM plug-ins"),
    ("PsExec64.exe", "psexec.c", "Execute processes remotely"),
    ("PSEXESVC.exe", "psexesvc.exe", "PsExec Service"),
    ("WINWORD.EXE", "WinWord.exe", "Microsoft Word"),
    ("EXCEL.EXE", "Excel.exe", "Microsoft Excel"),
    ("OUTLOOK.EXE", "Outlook.exe", "Microsoft Outlook"),
    ("POWERPNT.EXE", "POWERPNT.EXE", "Microsoft PowerPoint"),
];

fn program_info(file: &str) -> Option<ProgramInfo> {
    PROGRAMS.into_iter().find(|(name, ..)| name.eq_ignore_ascii_case(file))
}

/// Returns an image's file version, description, product, company and original file name.
pub(super) fn version_resource(image: &str) -> [String; 5] {
    let file = image.rsplit('\\').next().unwrap_or(image);
    let known = program_info(file);
    let stem = file.rsplit_once('.').map_or(file, |(stem, _)| stem);
    let dir = image.strip_prefix(r"C:\Program Files (x86)\");
    let dir = dir.or_else(|| image.strip_prefix(r"C:\Program Files\"));
    let company = dir.and_then(|f| f.split('\\').next());
    let version = super::runner::hash(image);
    let (major, minor) = (version % 30 + 1, version >> 8 & 15);
    let system_file = |version, description, original| {
        let product = "Microsoft® Windows® Operating System";
        [version, description, product, "Microsoft Corporation", original].map(str::to_owned)
    };
    match (known, company) {
        (Some((_, original, description)), None) => {
            system_file("10.0.22621.4391 (WinBuild.160101.0800)", description, original)
        }
        (_, None) if image.starts_with(r"C:\Windows\") => {
            system_file("10.0.22621.4249 (WinBuild.160101.0800)", stem, file)
        }
        (known, company) => {
            let description = known.map_or(stem, |k| k.2).to_owned();
            let company = company.unwrap_or("-");
            let version = format!("{major}.{minor}.{}.0", version >> 16 & 4_095);
            let original = known.map_or(file, |k| k.1).to_owned();
            [version, description, company.to_owned(), company.to_owned(), original]
        }
    }
}

#[cfg(test)]
mod tests {
    use super::image;

    #[test]
    fn extracts_image_from_command_line() {
        for (command, want) in [
            ("cmd /c dir", r"C:\Windows\System32\cmd.exe"),
            (r#""C:\A b\c.exe" -x"#, r"C:\A b\c.exe"),
            (r"C:\WINDOWS\system32\svchost.exe -k a", r"C:\Windows\System32\svchost.exe"),
            (r"C:\Program Files\A b\c.exe /d", r"C:\Program Files\A b\c.exe"),
            ("wmic os get", r"C:\Windows\System32\wbem\wmic.exe"),
            (r"\??\C:\Windows\system32\conhost.exe 0x4", r"C:\Windows\System32\conhost.exe"),
        ] {
            assert_eq!(image(command), want);
        }
    }
}
