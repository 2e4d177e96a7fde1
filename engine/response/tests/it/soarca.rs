//! Tests with the example playbooks of SOARCA, an orchestrator with its own CACAO dialect.

use domain::Timestamp;
use response::check::{ProblemLevel, check, import};
use response::document::{Command, Playbook};
use response::run::{Prompt, Run, RunEffect, RunInput, RunOutcome, RunParams, UserAnswer};
use std::collections::{BTreeMap, BTreeSet};

/// Reads an example.
fn example(name: &str) -> String {
    let path = testkit::data(&format!("cacao/soarca/examples/{name}-playbook.json"));
    std::fs::read_to_string(path).unwrap()
}

/// Imports an example.
fn imported(name: &str) -> Playbook {
    let report = import(&example(name));
    let problems = format!("{name}: {:#?}", report.problems);
    report.accepted().expect(&problems)
}

#[test]
#[ignore = "needs public data"]
fn examples_fail_strict_check_but_import_with_warnings() {
    for name in ["fin", "http", "manual", "openc2", "powershell", "ssh"] {
        let text = example(name);
        assert!(check(&text).accepted().is_none(), "{name}");
        let report = import(&text);
        assert!(report.problems.iter().any(|p| p.level == ProblemLevel::Warning), "{name}");
        let runnable = report.problems.iter().all(|p| p.level != ProblemLevel::Unrunnable);
        assert_eq!(runnable, !["fin", "powershell"].contains(&name), "{name}");
        imported(name);
    }
}

const NOW: Timestamp = Timestamp::from_micros(1_800_000_000_000_000);

fn begin(name: &str) -> (Run, Vec<RunEffect>) {
    let (values, approve) = (BTreeMap::new(), BTreeSet::new());
    let playbook = imported(name);
    let start = RunParams {
        id: name.into(),
        playbook,
        values,
        approve,
        safe_for_text: Default::default(),
        lookup: &|_, _| None,
    };
    Run::start(NOW, start).unwrap()
}

/// Runs an example to completion and returns each command with its target's name.
fn run_example(name: &str) -> Vec<(Command, String)> {
    let (mut run, mut effects) = begin(name);
    let mut commands = Vec::new();
    while let Some(RunEffect::Execute(action)) = effects.first() {
        commands.push((action.command.clone(), action.target.clone().unwrap().name));
        let key = action.key.clone();
        effects = run.step(NOW, RunInput::Done { key, output: "200".into() });
    }
    assert_eq!(effects, [RunEffect::Ended(RunOutcome::Succeeded)]);
    commands
}

#[test]
#[ignore = "needs public data"]
fn nonstandard_request_lines_are_parsed() {
    for (name, expected) in [("http", ("GET", "/get")), ("openc2", ("POST", "/post"))] {
        let commands = run_example(name);
        let [(Command::HttpApi(http) | Command::Openc2Http(http), target)] = commands.as_slice()
        else {
            panic!("{commands:?}")
        };
        let (method, path) = http.request_line().unwrap();
        assert_eq!((method, path.as_str()), expected);
        assert_eq!(target, "httpbin");
        let content = http.content.as_deref().unwrap_or_default();
        assert_eq!(content.contains("\"action\": \"deny\""), name == "openc2");
    }
}

#[test]
#[ignore = "needs public data"]
fn shell_commands_substitute_constants() {
    let commands = run_example("ssh");
    let line = |(command, target): &(Command, String)| match command {
        Command::Ssh(line) => format!("{target}: {}", line.command),
        other => panic!("{other:?}"),
    };
    let lines: Vec<String> = commands.iter().map(line).collect();
    assert_eq!(lines.len(), 2);
    assert_eq!(lines[0], "system 1: ls -la");
    assert!(lines[1].starts_with("system 1: touch /") && lines[1].ends_with("/file1"));
}

#[test]
#[ignore = "needs public data"]
fn manual_step_uses_playbook_timeout() {
    let (mut run, effects) = begin("manual");
    let RunEffect::Ask(question) = &effects[0] else { panic!("{effects:?}") };
    let Prompt::Manual { action, values } = &question.prompt else { panic!("{question:?}") };
    assert!(matches!(&action.command, Command::Manual(l) if l.command.contains("hyperspeed")));
    assert_eq!(values, &[("__hyperspeed_ready__".to_owned(), "string".to_owned())]);
    assert_eq!(question.deadline, NOW.plus_secs(100.0));
    let values = BTreeMap::from([("__hyperspeed_ready__".to_owned(), "true".to_owned())]);
    let (key, by) = (question.key.clone(), "ann".into());
    let mut late = run.clone();
    let effects =
        run.step(NOW, RunInput::Answered { key, by, answer: UserAnswer::Done { values } });
    assert_eq!(effects, [RunEffect::Ended(RunOutcome::Succeeded)]);
    let effects = late.step(question.deadline, RunInput::Woken);
    assert!(matches!(&effects[0], RunEffect::Ended(RunOutcome::Failed { .. })), "{effects:?}");
}

#[test]
#[ignore = "needs public data"]
fn unrunnable_example_fails_to_start_with_reason() {
    for name in ["powershell", "fin"] {
        let playbook = imported(name);
        let (values, approve) = (BTreeMap::new(), BTreeSet::new());
        let start = RunParams {
            id: name.into(),
            playbook,
            values,
            approve,
            safe_for_text: Default::default(),
            lookup: &|_, _| None,
        };
        let reason = Run::start(NOW, start).unwrap_err().to_string();
        assert!(reason.contains("which cannot be run: "), "{reason}");
    }
}
