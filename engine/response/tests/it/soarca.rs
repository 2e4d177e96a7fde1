//! Tests with the example playbooks of SOARCA, an orchestrator with its own CACAO dialect.

use response::check::{Grade, check, import};
use response::document::{Command, Playbook};
use response::run::{Answer, Asked, Effect, Input, Outcome, Run, Start};
use std::collections::{BTreeMap, BTreeSet};
use threat::Timestamp;

/// Reads an example, or returns `None` if the public data set is missing.
fn example(name: &str) -> Option<String> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../shared/data/cacao/soarca/examples");
    let text = std::fs::read_to_string(format!("{folder}/{name}-playbook.json")).ok();
    if text.is_none() {
        println!("skipped: no example {name}");
    }
    text
}

/// Imports an example.
fn taken(name: &str) -> Option<Playbook> {
    let report = import(&example(name)?);
    let problems = format!("{name}: {:#?}", report.problems);
    Some(report.accepted().expect(&problems))
}

#[test]
fn playbooks_in_its_dialect_are_refused_strictly_and_taken_with_warnings() {
    for name in ["fin", "http", "manual", "openc2", "powershell", "ssh"] {
        let Some(text) = example(name) else { return };
        assert!(check(&text).accepted().is_none(), "{name}");
        let report = import(&text);
        assert!(report.problems.iter().any(|p| p.grade == Grade::Warning), "{name}");
        let runnable = report.problems.iter().all(|p| p.grade != Grade::Unrunnable);
        assert_eq!(runnable, !["fin", "powershell"].contains(&name), "{name}");
        assert!(taken(name).is_some());
    }
}

const NOW: Timestamp = Timestamp::from_micros(1_800_000_000_000_000);

fn begin(name: &str) -> Option<(Run, Vec<Effect>)> {
    let (values, approve) = (BTreeMap::new(), BTreeSet::new());
    let playbook = taken(name)?;
    let start = Start { id: name.into(), playbook, values, approve, lookup: &|_, _| None };
    Some(Run::start(NOW, start).unwrap())
}

/// Runs an example to completion and returns each command with its target's name.
fn played(name: &str) -> Option<Vec<(Command, String)>> {
    let (mut run, mut effects) = begin(name)?;
    let mut commands = Vec::new();
    while let Some(Effect::Do(order)) = effects.first() {
        commands.push((order.command.clone(), order.target.clone().unwrap().name));
        let key = order.key.clone();
        effects = run.step(NOW, Input::Done { key, output: "200".into() });
    }
    assert_eq!(effects, [Effect::Ended(Outcome::Succeeded)]);
    Some(commands)
}

#[test]
fn requests_are_understood_as_they_are_written() {
    for (name, expected) in [("http", ("GET", "/get")), ("openc2", ("POST", "/post"))] {
        let Some(commands) = played(name) else { return };
        let [(Command::HttpApi(http) | Command::Openc2Http(http), target)] = commands.as_slice()
        else {
            panic!("{commands:?}")
        };
        let (method, path) = http.request().unwrap();
        assert_eq!((method, path.as_str()), expected);
        assert_eq!(target, "httpbin");
        let content = http.content.as_deref().unwrap_or_default();
        assert_eq!(content.contains("\"action\": \"deny\""), name == "openc2");
    }
}

#[test]
fn lines_for_shells_have_their_constants() {
    let Some(commands) = played("ssh") else { return };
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
fn a_person_is_asked_and_has_as_long_as_the_playbook_says() {
    let Some((mut run, effects)) = begin("manual") else { return };
    let Effect::Ask(question) = &effects[0] else { panic!("{effects:?}") };
    let Asked::Manual { order, values } = &question.asked else { panic!("{question:?}") };
    assert!(matches!(&order.command, Command::Manual(l) if l.command.contains("hyperspeed")));
    assert_eq!(values, &[("__hyperspeed_ready__".to_owned(), "string".to_owned())]);
    assert_eq!(question.deadline, NOW.plus_secs(100.0));
    let values = BTreeMap::from([("__hyperspeed_ready__".to_owned(), "true".to_owned())]);
    let (key, by) = (question.key.clone(), "ann".into());
    let mut late = run.clone();
    let effects = run.step(NOW, Input::Answered { key, by, answer: Answer::Done { values } });
    assert_eq!(effects, [Effect::Ended(Outcome::Succeeded)]);
    let effects = late.step(question.deadline, Input::Woken);
    assert!(matches!(&effects[0], Effect::Ended(Outcome::Failed { .. })), "{effects:?}");
}

#[test]
fn what_cannot_run_refuses_to_start_with_the_reason() {
    for name in ["powershell", "fin"] {
        let Some(playbook) = taken(name) else { return };
        let (values, approve) = (BTreeMap::new(), BTreeSet::new());
        let start = Start { id: name.into(), playbook, values, approve, lookup: &|_, _| None };
        let reason = Run::start(NOW, start).unwrap_err().to_string();
        assert!(reason.contains("which cannot be run: "), "{reason}");
    }
}
