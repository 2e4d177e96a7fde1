//! Finds the shell code in the arguments of programs such as `sh -c`, `eval` and `ssh`.

const SSH_VALUE_OPTIONS: &str = "BDEFIJLOPQRSWbceilmopw";

/// Returns the code so far, if the last of a command's `words` is part of code that it runs.
/// The words have no quotes, and the last one is unfinished.
pub fn unfinished_code(words: &[String]) -> Option<String> {
    let (program, arguments) = words.split_first()?;
    match program.rsplit('/').next()? {
        "ash" | "bash" | "csh" | "dash" | "fish" | "ksh" | "mksh" | "sh" | "tcsh" | "zsh" => {
            shell_code(arguments)
        }
        "eval" => Some(arguments.join(" ").trim_start_matches("-- ").to_owned()),
        "ssh" => ssh_code(arguments),
        "runuser" | "su" => su_code(arguments),
        "powershell" | "powershell.exe" | "pwsh" | "pwsh.exe" => powershell_code(arguments),
        "parallel" | "watch" if !is_at_number(arguments) => joined_operands(arguments),
        _ => None,
    }
}

/// Joins the words after the leading options and their numeric values.
pub fn joined_operands(arguments: &[String]) -> Option<String> {
    let is_operand = |word: &String| !word.starts_with(['-', ':']) && word.parse::<f64>().is_err();
    let start = arguments.iter().position(is_operand)?;
    Some(arguments[start..].join(" "))
}

/// Returns whether the last word is the number of jobs or seconds, as in `watch -n 5`.
fn is_at_number(arguments: &[String]) -> bool {
    matches!(arguments, [option, _] if option == "-j" || option == "-n")
}

fn powershell_code(arguments: &[String]) -> Option<String> {
    let is_command = |word: &String| matches!(word.to_lowercase().as_str(), "-c" | "-command");
    let option = arguments.iter().position(is_command)?;
    Some(arguments[option + 1..].join(" "))
}

fn short_options(word: &str) -> Option<&str> {
    word.strip_prefix(['-', '+']).filter(|letters| !letters.starts_with('-'))
}

/// Returns the first operand after `-c`. Later operands are only its parameters.
fn shell_code(arguments: &[String]) -> Option<String> {
    let (last, finished) = arguments.split_last()?;
    let mut words = finished.iter();
    let mut has_code = false;
    while let Some(word) = words.next() {
        if !word.starts_with(['-', '+']) {
            return None;
        }
        let letters = short_options(word).unwrap_or_default();
        has_code |= letters.contains('c');
        if letters.contains(['o', 'O']) || word == "--rcfile" || word == "--init-file" {
            words.next();
        }
    }
    has_code.then(|| last.clone())
}

/// Joins the words after the host, which options may both precede and follow.
fn ssh_code(arguments: &[String]) -> Option<String> {
    let mut words = arguments.iter().enumerate();
    let mut has_host = false;
    while let Some((index, word)) = words.next() {
        if word.starts_with('-') {
            let option = word.split_once(|letter| SSH_VALUE_OPTIONS.contains(letter));
            if option.is_some_and(|(_, value)| value.is_empty()) {
                words.next();
            }
        } else if has_host {
            return Some(arguments[index..].join(" "));
        } else {
            has_host = true;
        }
    }
    None
}

fn su_code(arguments: &[String]) -> Option<String> {
    let (last, finished) = arguments.split_last()?;
    if finished.last().is_some_and(|word| after_su_option(word) == Some("")) {
        return Some(last.clone());
    }
    after_su_option(last).map(str::to_owned)
}

/// Returns the rest of `word`, if it has an option of `su` that names a command or a shell.
fn after_su_option(word: &str) -> Option<&str> {
    if let Some(letters) = short_options(word) {
        return letters.trim_start_matches(['P', 'f', 'l', 'm', 'p']).strip_prefix(['c', 's']);
    }
    let (name, value) = word.split_once('=').unwrap_or((word, ""));
    matches!(name, "--command" | "--session-command" | "--shell").then_some(value)
}
