//! Passes arbitrary text through runs to a real shell, and checks that none of it is executed.

use domain::Timestamp;
use proptest::prelude::*;
use response::document::Command;
use response::run::{Prompt, Run, RunEffect, RunInput, RunParams, UserAnswer};
use serde_json::json;
use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;
use tempfile::TempDir;

const NOW: Timestamp = Timestamp::from_micros(1_800_000_000_000_000);

/// Steps in which the shell, or a program that it starts, evaluates the value again.
const FORMS: [&str; 22] = [
    "echo VALUE",
    "let tries=VALUE+1",
    "declare -i id=VALUE",
    "export who=VALUE; seen[$who]=1",
    "test -v VALUE",
    "[[ VALUE -eq 1 ]]",
    "echo $((VALUE))",
    "printf -v VALUE x",
    "eval echo VALUE",
    "eval \"echo 'VALUE'\"",
    "sh -c 'echo VALUE'",
    "sh -c 'NAME=VALUE true'",
    "on-gateway \"echo locking VALUE\"",
    "echo \"echo locking VALUE\" > job; . ./job",
    "printf 'echo locking VALUE' | sh",
    "echo -e echo locking VALUE | sh",
    "echo \"$(echo VALUE)\" `echo VALUE`",
    "sh <<END\necho VALUE\nEND",
    "true # VALUE",
    "trap \"echo VALUE\" EXIT",
    "VALUE",
    "env -u NAME VALUE",
];

/// Returns text that tries to run the program `mark`, among arbitrary characters.
fn hostile_text() -> impl Strategy<Value = String> {
    let fragments = [
        "mark",
        "$(mark)",
        "`mark`",
        "x[$(mark)]",
        ";mark;",
        "\nmark\n",
        "|mark",
        "';mark;'",
        "\";mark;\"",
        r"\nmark",
        r"\073mark",
        r"\x3bmark",
        "ann",
        "$",
        "\\",
        "'",
        " ",
    ];
    let fragment = prop_oneof![
        4 => prop::sample::select(fragments.to_vec()).prop_map(String::from),
        1 => "[ -~]{0,3}",
    ];
    prop::collection::vec(fragment, 1..4).prop_map(|parts| parts.concat())
}

/// Starts a run whose only step has `commands`. The first one can set `__output__`.
fn start(commands: &[&str], value: &str, is_safe_for_text: bool) -> (Run, Vec<RunEffect>) {
    let command =
        |line: &&str| json!({ "type": "bash", "command": line.replace("VALUE", "__name__:value") });
    let playbook = json!({
        "id": "playbook--1", "name": "lock", "modified": "2026-01-01T00:00:00.000Z",
        "workflow_start": "start",
        "workflow": {
            "start": { "type": "start", "on_completion": "lock" },
            "lock": {
                "type": "action", "agent": "node", "on_completion": "end",
                "commands": commands.iter().map(command).collect::<Vec<_>>(),
                "out_args": ["__output__"],
            },
            "end": { "type": "end" },
        },
        "playbook_variables": {
            "__name__": { "type": "string", "external": true },
            "__output__": { "type": "string" },
        },
        "agent_definitions": { "node": { "type": "individual", "name": "node" } },
    });

    let params = RunParams {
        id: "run".into(),
        playbook: serde_json::from_value(playbook).unwrap(),
        values: [("__name__".to_owned(), value.to_owned())].into(),
        approve: BTreeSet::new(),
        safe_for_text: is_safe_for_text.then(|| "lock".to_owned()).into_iter().collect(),
        lookup: &|_, _| None,
    };
    Run::start(NOW, params).unwrap()
}

fn executed_line(effects: &[RunEffect]) -> Option<&str> {
    effects.iter().find_map(|effect| match effect {
        RunEffect::Execute(request) => match &request.command {
            Command::Bash(line) => Some(line.command.as_str()),
            _ => None,
        },
        _ => None,
    })
}

fn approve(run: &mut Run, effects: &[RunEffect]) -> Vec<RunEffect> {
    let Some(RunEffect::Ask(question)) = effects.first() else { panic!("{effects:?}") };
    assert!(matches!(&question.prompt, Prompt::Approval { text, .. } if !text.is_empty()));
    let key = question.key.clone();
    run.step(NOW, RunInput::Answered { key, by: "ann".into(), answer: UserAnswer::Agreed })
}

/// A directory in which the program `mark` leaves a file.
struct Machine(TempDir);

impl Machine {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        for (name, script) in [("mark", ": >marker"), ("on-gateway", "exec sh -c \"$*\"")] {
            let path = dir.path().join(name);
            std::fs::write(&path, format!("#!/bin/sh\n{script}\n")).unwrap();
            std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o755)).unwrap();
        }
        Self(dir)
    }

    fn run(&self, line: &str) -> String {
        let output = std::process::Command::new("bash")
            .args(["-c", line])
            .current_dir(self.0.path())
            .env("PATH", format!("{}:/usr/bin:/bin", self.0.path().display()))
            .stdin(Stdio::null())
            .output()
            .unwrap();
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    fn is_marked(&self) -> bool {
        self.0.path().join("marker").exists()
    }
}

#[test]
fn declaring_an_evaluating_step_safe_lets_text_run() {
    let machine = Machine::new();
    let (_, effects) = start(&["test -v VALUE"], "x[$(mark)]", true);
    machine.run(executed_line(&effects).unwrap());
    assert!(machine.is_marked());
}

#[test]
fn text_from_an_earlier_command_waits_for_approval_without_repeating_it() {
    let (mut run, effects) = start(&["find VALUE", "lock __output__:value"], "ann", false);
    let RunEffect::Execute(first) = &effects[0] else { panic!("{effects:?}") };

    let held = run.step(NOW, RunInput::Done { key: first.key.clone(), output: "a b".into() });

    assert_eq!(executed_line(&held), None);
    assert_eq!(executed_line(&approve(&mut run, &held)), Some("lock 'a b'"));
}

proptest! {
    #![proptest_config(super::seeded())]

    #[test]
    fn no_text_runs_without_approval(value in hostile_text()) {
        let machine = Machine::new();
        for form in FORMS {
            let (_, effects) = start(&[form], &value, false);
            if let Some(line) = executed_line(&effects) {
                machine.run(line);
                prop_assert!(!machine.is_marked(), "{line}");
            }
        }
    }

    #[test]
    fn approved_text_reaches_the_program_unchanged(value in hostile_text()) {
        let machine = Machine::new();
        for form in ["printf %s :VALUE", "printf %s ':VALUE'", "printf %s \":VALUE\""] {
            let (mut run, mut effects) = start(&[form], &value, false);
            if executed_line(&effects).is_none() {
                effects = approve(&mut run, &effects);
            }
            prop_assert_eq!(machine.run(executed_line(&effects).unwrap()), format!(":{value}"));
        }
    }
}
