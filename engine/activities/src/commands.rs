//! Reads a command line: the files that it names, the host on which it runs something, and the
//! script that it hides.

use crate::programs::{is_one_of, is_plantable};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use domain::event::file_name;

/// The part of a command line that is searched, and the part that a story shows.
const MAX_SEARCHED_BYTES: usize = 4_096;
const MAX_SHOWN_BYTES: usize = 1_000;

/// The shortest arguments that identify the command of a service or task.
const MIN_ARGUMENT_BYTES: usize = 12;

/// A way to run a program on another host.
struct RemoteTool {
    /// The program's name, or a word of a script, in lower case.
    names: &'static [&'static str],
    /// One of these words must occur too, unless the list is empty. The tool's other uses only
    /// query the host.
    verbs: &'static [&'static str],
    /// The host follows one of these, within the same word or as the next one.
    markers: &'static [&'static str],
}

const REMOTE_TOOLS: [RemoteTool; 7] = [
    RemoteTool { names: &["at"], verbs: &["cmd", "/interactive", "powershell"], markers: &[UNC] },
    RemoteTool { names: &["psexec", "psexec64", "paexec"], verbs: &[], markers: &[UNC] },
    RemoteTool { names: &["sc"], verbs: &["create", "config", "start"], markers: &[UNC] },
    RemoteTool { names: &["schtasks"], verbs: &["/create", "/run", "/change"], markers: &["/s"] },
    RemoteTool { names: &["wmic"], verbs: &["create"], markers: &["/node:"] },
    RemoteTool { names: &["winrs"], verbs: &[], markers: &["-r:", "/r:", "-remote:", "/remote:"] },
    RemoteTool {
        names: &["invoke-command", "enter-pssession", "new-pssession", "invoke-wmimethod"],
        verbs: &[],
        markers: &["-computername", "-cn"],
    },
];

const UNC: &str = r"\\";

fn searched_part(command: &str) -> &str {
    &command[..command.floor_char_boundary(MAX_SEARCHED_BYTES)]
}

fn words(command: &str) -> impl Iterator<Item = &str> {
    let is_separator = |c: char| c.is_whitespace() || "\"',;|&()<>=".contains(c);
    searched_part(command).split(is_separator).filter(|word| !word.is_empty())
}

/// Returns the files in a command that an attacker may have planted.
pub(crate) fn plantable_files(command: &str) -> impl Iterator<Item = &str> {
    words(command).filter(|word| !word.contains("://") && is_plantable(word))
}

/// Returns a command without its program, if that is long enough to identify it. Windows expands
/// the program's path when it starts a service or task, but passes the arguments on.
pub(crate) fn distinctive_arguments(command: &str) -> Option<&str> {
    let command = command.trim();
    let (_, arguments) = match command.strip_prefix('"') {
        Some(quoted) => quoted.split_once('"')?,
        None => command.split_once(' ')?,
    };
    Some(arguments.trim()).filter(|arguments| arguments.len() >= MIN_ARGUMENT_BYTES)
}

/// Returns the command that `schtasks` or `sc` installs as a task or service.
pub(crate) fn installed_command<'c>(program: &str, command: &'c str) -> Option<&'c str> {
    if !is_one_of(program, &["schtasks.exe", "sc.exe"]) {
        return None;
    }

    let lower = command.to_ascii_lowercase();
    let end_of = |option: &str| Some(lower.find(option)? + option.len());
    let value = command[end_of("/tr ").or_else(|| end_of("binpath="))?..].trim_start();
    let (installed, _) = value.strip_prefix('"')?.split_once('"')?;
    Some(installed)
}

/// Returns the host on which a command runs a program, if it names one.
pub(crate) fn remote_target(program: &str, command: &str) -> Option<String> {
    let name = file_name(program).to_ascii_lowercase();
    let name = name.trim_end_matches(".exe");
    let is_script = matches!(name, "powershell" | "pwsh");
    if !is_script && !REMOTE_TOOLS.iter().any(|tool| tool.names.contains(&name)) {
        return None;
    }

    let lower = searched_part(command).to_ascii_lowercase();
    let words: Vec<&str> = words(&lower).collect();
    let is_used = |tool: &&RemoteTool| {
        let is_cmdlet = |own: &&str| is_script && own.contains('-') && words.contains(own);
        let is_verb = |word: &&str| tool.verbs.contains(word) || is_plantable(word);
        (tool.names.contains(&name) || tool.names.iter().any(is_cmdlet))
            && (tool.verbs.is_empty() || words.iter().skip(1).any(is_verb))
    };
    let tool = REMOTE_TOOLS.iter().find(is_used)?;

    // The first word is the program, which may be on a share.
    let host = words.iter().enumerate().skip(1).find_map(|(index, word)| {
        tool.markers.iter().find_map(|marker| match word.strip_prefix(marker)? {
            "" => words.get(index + 1).copied(),
            rest => (*marker == UNC || marker.ends_with(':')).then_some(rest),
        })
    })?;
    host_name(host).map(str::to_owned)
}

/// Returns the host in `\\host\share` or `http://host:5985`, unless it is a variable or this host.
fn host_name(text: &str) -> Option<&str> {
    let text = text.rsplit("://").next()?.trim_start_matches('\\');
    let name = text.split(['\\', ':', '/']).next()?;
    let is_valid = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    (is_valid && !matches!(name, "" | "." | "localhost" | "127.0.0.1")).then_some(name)
}

/// Returns a command line for people: on one line, with encoded PowerShell decoded.
pub(crate) fn readable(command: &str) -> String {
    let mut line = String::new();
    let mut follows_option = false;
    for word in command.split_whitespace() {
        if !line.is_empty() {
            line.push(' ');
        }
        match follows_option.then(|| decode_powershell(word)).flatten() {
            Some(script) => {
                line.push_str("(decoded)");
                line.extend(script.split_whitespace().flat_map(|word| [" ", word]));
            }
            None => line.push_str(word),
        }

        if line.len() > MAX_SHOWN_BYTES {
            line.truncate(line.floor_char_boundary(MAX_SHOWN_BYTES));
            line.push('…');
            break;
        }
        follows_option = is_encoded_command_option(word);
    }
    line
}

/// Returns whether PowerShell reads `word` as `-EncodedCommand`, which it accepts abbreviated.
fn is_encoded_command_option(word: &str) -> bool {
    let Some(name) = word.strip_prefix(['-', '/']).filter(|name| !name.is_empty()) else {
        return false;
    };
    name.eq_ignore_ascii_case("ec")
        || "encodedcommand".get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name))
}

/// Decodes Base64 of UTF-16 text. A log may have cut it short.
fn decode_powershell(word: &str) -> Option<String> {
    let word = word.trim_matches(['"', '\'']);
    let bytes = STANDARD.decode(word.get(..word.len() / 4 * 4)?).ok()?;
    let (pairs, _) = bytes.as_chunks::<2>();
    let units: Vec<u16> = pairs.iter().map(|pair| u16::from_le_bytes(*pair)).collect();

    // An ordinary word after `-e` may be valid Base64 too, but does not decode to Latin letters.
    let is_text = 2 * units.iter().filter(|unit| **unit < 0x80).count() > units.len();
    is_text.then(|| String::from_utf16_lossy(&units))
}

/// Returns the servers of the URLs in a command.
pub fn url_hosts(command: &str) -> impl Iterator<Item = &str> {
    let is_part = |c: char| c.is_ascii_alphanumeric() || "-._:@".contains(c);
    command.split("://").skip(1).filter_map(move |rest| {
        let authority = rest.split(|c| !is_part(c)).next()?;
        authority.rsplit('@').next()?.split(':').next()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remote_target_needs_a_command_that_runs_something() {
        for (program, command, expected) in [
            ("at.exe", r"at.exe \\FS-02 09:53 C:\Temp\w.exe", Some("fs-02")),
            ("at.exe", r"at \\fs-02", None),
            ("PsExec64.exe", r"\\tools\bin\PsExec64.exe -s \\10.0.0.7 cmd", Some("10.0.0.7")),
            ("sc.exe", r"sc \\fs-02 query spooler", None),
            ("schtasks.exe", "schtasks /create /sc once /s fs-02 /tr calc", Some("fs-02")),
            ("schtasks.exe", "schtasks /create /sc once /tr calc", None),
            ("wmic.exe", r#"wmic /node:"fs-02" process call create calc"#, Some("fs-02")),
            ("winrs.exe", "winrs -r:http://fs-02:5985 whoami", Some("fs-02")),
            ("powershell.exe", "powershell Invoke-Command -ComputerName fs-02 {ls}", Some("fs-02")),
            ("powershell.exe", "powershell Invoke-Command -ComputerName $name {ls}", None),
        ] {
            assert_eq!(remote_target(program, command).as_deref(), expected, "{command}");
        }
    }

    #[test]
    fn encoded_powershell_is_decoded() {
        let script: Vec<u8> = "iwr\n http://a".encode_utf16().flat_map(u16::to_le_bytes).collect();
        let command = format!("powershell  -EnC {}", STANDARD.encode(script));

        assert_eq!(readable(&command), "powershell -EnC (decoded) iwr http://a");
        assert_eq!(readable("grep -e password notes"), "grep -e password notes");
    }
}
