mod refusals;

use super::*;
use crate::document::{Command, EXTENSION};
use serde_json::{Value, json};

const NOW: Timestamp = Timestamp::from_micros(1_800_000_000_000_000);

fn at(secs: f64) -> Timestamp {
    NOW.plus_secs(secs)
}

/// Builds a playbook from `steps`, with the agent `a` and the targets `t` and `u`.
fn playbook(steps: Value, variables: Value) -> Playbook {
    let agent = json!({ "type": "ssh", "name": "a" });
    let mut all = json!({
        "id": "playbook--1", "name": "p", "modified": "2026-01-01T00:00:00.000Z",
        "workflow_start": "start", "workflow": steps, "playbook_variables": variables,
        "agent_definitions": { "a": agent }, "target_definitions": { "t": agent, "u": agent },
    });
    all["workflow"]["end"] = json!({ "type": "end" });
    if all["workflow"]["exception"].is_object() {
        all["workflow_exception"] = json!("exception");
    }
    serde_json::from_value(all).unwrap()
}

fn action(line: &str, next: &str) -> Value {
    let commands = [json!({ "type": "ssh", "command": line })];
    json!({ "type": "action", "agent": "a", "commands": commands, "on_completion": next })
}

fn start(next: &str) -> Value {
    json!({ "type": "start", "on_completion": next })
}

fn with(mut step: Value, more: Value) -> Value {
    step.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    step
}

fn variable(kind: &str, value: &str) -> Value {
    json!({ "type": kind, "value": value })
}

fn begin(playbook: Playbook) -> Result<(Run, Vec<RunEffect>), Error> {
    let none = |_: &str, _: Option<&str>| None;
    let (values, approve) = (BTreeMap::new(), BTreeSet::new());
    Run::start(
        NOW,
        RunParams {
            id: "run-1".into(),
            playbook,
            values,
            approve,
            safe_for_text: Default::default(),
            lookup: &none,
        },
    )
}

fn run(steps: Value, variables: Value) -> (Run, Vec<RunEffect>) {
    begin(playbook(steps, variables)).unwrap()
}

/// Summarizes effects by their command text.
fn summarize(effects: &[RunEffect]) -> Vec<String> {
    let line = |command: &Command| match command {
        Command::Manual(line) | Command::Ssh(line) => line.command.clone(),
        other => panic!("{other:?}"),
    };
    let short = |effect: &RunEffect| match effect {
        RunEffect::Execute(request) => Some(line(&request.command)),
        RunEffect::Undo(undo) => Some(format!("undo {}", line(&undo.action.command))),
        RunEffect::Ask(question) => Some(match &question.prompt {
            Prompt::Approval { plan, .. } => format!("may I {}", line(&plan[0].command)),
            Prompt::Manual { action: request, .. } => format!("please {}", line(&request.command)),
            Prompt::Outcome { action: request, .. } => {
                format!("what of {}", line(&request.command))
            }
            Prompt::Undo { command, .. } => format!("please {}", line(command)),
        }),
        RunEffect::Ended(RunOutcome::Succeeded) => Some("succeeded".into()),
        RunEffect::Ended(RunOutcome::Failed { reason }) => Some(format!("failed: {reason}")),
        RunEffect::Ended(RunOutcome::Stopped { left, .. }) => {
            Some(format!("stopped, {} left", left.len()))
        }
        RunEffect::WakeAt(_) => None,
    };
    effects.iter().filter_map(short).collect()
}

/// Returns the key of the last action with the command `line`.
fn key(run: &Run, line: &str) -> ActionKey {
    let is = |issued: &&IssuedAction| match &issued.action.command {
        Command::Manual(l) | Command::Ssh(l) => l.command == line,
        _ => false,
    };
    run.actions().iter().rev().find(is).unwrap().action.key.clone()
}

fn done(run: &mut Run, line: &str, output: &str) -> Vec<String> {
    let key = key(run, line);
    summarize(&run.step(NOW, RunInput::Done { key, output: output.into() }))
}

fn failed(run: &mut Run, line: &str) -> Vec<String> {
    let key = key(run, line);
    summarize(&run.step(NOW, RunInput::Failed { key, reason: "no".into() }))
}

fn answer(run: &mut Run, key: &ActionKey, by: &str, answer: UserAnswer) -> Vec<String> {
    summarize(&run.step(NOW, RunInput::Answered { key: key.clone(), by: by.into(), answer }))
}

fn status(run: &Run, step: &str) -> StepStatus {
    run.steps().into_iter().rfind(|view| view.step == step).unwrap().status
}

#[test]
fn action_step_runs_each_command_on_each_target() {
    let commands =
        [json!({ "type": "ssh", "command": "x" }), json!({ "type": "ssh", "command": "y" })];
    let step = with(action("", "end"), json!({ "commands": commands, "targets": ["t", "u"] }));
    let (mut run, first) = run(json!({ "start": start("act"), "act": step }), json!({}));
    assert_eq!(summarize(&first), ["x"]);
    assert_eq!(first.last(), Some(&RunEffect::WakeAt(at(ACTION_TIMEOUT_SECS))));
    assert_eq!(
        (status(&run, "act"), status(&run, "end")),
        (StepStatus::Running, StepStatus::Waiting)
    );
    for (line, next) in [("x", "x"), ("x", "y"), ("y", "y"), ("y", "succeeded")] {
        assert_eq!(done(&mut run, line, ""), [next]);
    }
    let keys: BTreeSet<&ActionKey> =
        run.actions().iter().map(|issued| &issued.action.key).collect();
    assert_eq!(keys.len(), 4);
    assert_eq!((status(&run, "act"), status(&run, "end")), (StepStatus::Done, StepStatus::Done));
    // A duplicate result is ignored.
    assert_eq!(done(&mut run, "y", ""), [""; 0]);
}

#[test]
fn failure_follows_on_failure_or_on_completion() {
    let steps = |more: Value| {
        let act = with(action("x", "end"), more);
        json!({ "start": start("act"), "act": act, "other": action("y", "end") })
    };
    let on = |more| {
        let (mut run, _) = run(steps(more), json!({}));
        let next = failed(&mut run, "x");
        assert_eq!(status(&run, "act"), StepStatus::Failed);
        (run, next)
    };
    let (mut handled, next) =
        on(json!({ "on_completion": null, "on_success": "end", "on_failure": "other" }));
    assert_eq!(next, ["y"]);
    assert_eq!(done(&mut handled, "y", ""), ["succeeded"]);
    let (mut passed_over, next) = on(json!({ "on_completion": "other" }));
    assert_eq!(next, ["y"]);
    assert_eq!(done(&mut passed_over, "y", ""), ["failed: act: no"]);
    let (run, next) = on(json!({ "on_completion": null, "on_success": "end" }));
    assert_eq!(next, ["failed: act: no"]);
    assert_eq!(status(&run, "other"), StepStatus::Skipped);
}

#[test]
fn unhandled_failure_runs_exception_step_once() {
    let steps = json!({
        "start": start("act"), "act": with(action("x", ""), json!({ "on_completion": null })),
        "exception": with(action("tell", ""), json!({ "on_completion": null })),
    });
    let (mut run, _) = run(steps, json!({}));
    assert_eq!(failed(&mut run, "x"), ["tell"]);
    assert_eq!(failed(&mut run, "tell"), ["failed: act: no"]);
}

#[test]
fn failure_does_not_name_the_condition_that_chose_its_branch() {
    let steps = json!({
        "start": start("if"), "x": action("x", "end"),
        "if": { "type": "if-condition", "condition": "__n__:value > 5", "on_true": "x",
                "on_completion": "end" },
    });
    let (mut run, _) = run(steps, json!({ "__n__": variable("integer", "7") }));
    assert_eq!(failed(&mut run, "x"), ["failed: x: no"]);
}

#[test]
fn parallel_step_waits_for_all_branches() {
    let steps = json!({
        "start": start("both"), "x": action("x", "end"), "y": action("y", "end"),
        "both": { "type": "parallel", "next_steps": ["x", "y"], "on_completion": "z" },
        "z": action("z", "end"),
    });
    let (mut run, first) = run(steps, json!({}));
    assert_eq!(summarize(&first), ["x", "y"]);
    assert_eq!(failed(&mut run, "y"), [""; 0]);
    assert_eq!(done(&mut run, "x", ""), ["z"]);
    assert_eq!(done(&mut run, "z", ""), ["failed: both: y: no"]);
}

#[test]
fn conditions_and_switches_choose_a_branch() {
    let steps = json!({
        "start": start("if"), "x": action("x", "end"), "y": action("y", "end"),
        "if": { "type": "if-condition", "condition": "__n__:value > 5", "on_true": "x",
                "on_false": "y", "on_completion": "switch" },
        "switch": { "type": "switch-condition", "switch": "__n__:value",
                    "cases": { "3": "x", "default": "y" }, "on_completion": "end" },
    });
    for (n, first, second) in [("3", "y", "x"), ("7", "x", "y")] {
        let (mut run, effects) = run(steps.clone(), json!({ "__n__": variable("integer", n) }));
        assert_eq!(summarize(&effects), [first]);
        assert_eq!(done(&mut run, first, ""), [second]);
        assert_eq!(done(&mut run, second, ""), ["succeeded"]);
    }
}

#[test]
fn loop_ends_on_false_condition_or_iteration_limit() {
    let ask = with(action("ask __n__:value", "end"), json!({ "out_args": ["__n__"] }));
    let steps = json!({
        "start": start("while"), "ask": ask,
        "while": { "type": "while-condition", "condition": "__n__:value < 2", "on_true": "ask",
                   "on_completion": "end" },
    });
    let variables = json!({ "__n__": variable("integer", "0") });
    let (mut run, first) = run(steps, variables);
    let mut other = run.clone();
    assert_eq!(summarize(&first), ["ask 0"]);
    assert_eq!(done(&mut run, "ask 0", ""), ["ask 0"]);
    assert_eq!(done(&mut run, "ask 0", "1"), ["ask 1"]);
    assert_eq!(done(&mut run, "ask 1", r#"{"n": 2}"#), ["succeeded"]);
    assert_eq!(run.variables()["__n__"].value.as_deref(), Some("2"));
    for _ in 1..MAX_ITERATIONS {
        assert_eq!(done(&mut other, "ask 0", "0"), ["ask 0"]);
    }
    assert!(done(&mut other, "ask 0", "0")[0].contains("did not end after 100 iterations"));
    let keys: BTreeSet<&ActionKey> =
        other.actions().iter().map(|issued| &issued.action.key).collect();
    assert_eq!(keys.len(), MAX_ITERATIONS as usize);
}

#[test]
fn nested_loops_hit_step_limit() {
    let inner = |on_true: &str| {
        json!({ "type": "while-condition", "condition": "a = a", "on_true": on_true,
                "on_failure": "end", "on_success": "end" })
    };
    let steps = json!({ "start": start("outer"), "outer": inner("inner"), "inner": inner("end") });
    let (run, first) = run(steps, json!({}));
    assert!(summarize(&first)[0].contains("more than 2000 steps"), "{first:?}");
    assert_eq!(run.tasks.len(), MAX_STEPS);
}

#[test]
fn called_playbook_receives_and_returns_variables() {
    let call = json!({ "type": "playbook-action", "playbook_id": "playbook--2",
                       "in_args": ["__who__"], "out_args": ["__id__"], "on_completion": "tell" });
    let steps =
        json!({ "start": start("call"), "call": call, "tell": action("tell __id__:value", "end") });
    let variables =
        json!({ "__who__": variable("string", "ann"), "__id__": { "type": "integer" } });
    let inner = with(action("lock __who__:value", "end"), json!({ "out_args": ["__id__"] }));
    let external = json!({ "type": "string", "external": true });
    let called_variables = json!({ "__who__": external, "__id__": { "type": "integer" } });
    let mut called = playbook(json!({ "start": start("lock"), "lock": inner }), called_variables);
    called.id = "playbook--2".into();
    let outer = playbook(steps, variables);
    assert_eq!(begin(outer.clone()).unwrap_err(), Error::Missing("playbook--2".into()));
    let lookup = |id: &str, _: Option<&str>| (id == "playbook--2").then(|| called.clone());
    let (values, approve) = (BTreeMap::new(), BTreeSet::new());
    let start = RunParams {
        id: "r".into(),
        playbook: outer.clone(),
        values,
        approve,
        safe_for_text: Default::default(),
        lookup: &lookup,
    };
    let (mut run, first) = Run::start(NOW, start).unwrap();
    assert_eq!(summarize(&first), ["lock ann"]);
    assert_eq!(done(&mut run, "lock ann", "7"), ["tell 7"]);
    assert_eq!(done(&mut run, "tell 7", ""), ["succeeded"]);
    let circle = |_: &str, _: Option<&str>| Some(outer.clone());
    let (values, approve) = (BTreeMap::new(), BTreeSet::new());
    let start = RunParams {
        id: "r".into(),
        playbook: outer.clone(),
        values,
        approve,
        safe_for_text: Default::default(),
        lookup: &circle,
    };
    assert!(matches!(Run::start(NOW, start), Err(Error::TooDeep(_))));
}

#[test]
fn manual_step_validates_user_values() {
    let manual = with(
        action("", "end"),
        json!({ "commands": [{ "type": "manual", "command": "count" }], "out_args": ["__n__"] }),
    );
    let steps = json!({ "start": start("ask"), "ask": manual });
    let (mut run, first) = run(steps, json!({ "__n__": { "type": "integer" } }));
    assert_eq!(summarize(&first), ["please count"]);
    assert_eq!(status(&run, "ask"), StepStatus::Waiting);
    let key = key(&run, "count");
    let with_value =
        |text: &str| UserAnswer::Done { values: BTreeMap::from([("__n__".into(), text.into())]) };
    // An invalid value repeats the question.
    assert_eq!(answer(&mut run, &key, "ann", with_value("many")), ["please count"]);
    assert_eq!(answer(&mut run, &key, "ann", with_value("3")), ["succeeded"]);
}

#[test]
fn approvals_count_once_per_user_and_plan() {
    let approval = json!({ EXTENSION: { "approval": { "people": 2, "minutes": 5 } } });
    let step = with(action("x __n__:value", "end"), json!({ "step_extensions": approval }));
    let other = with(action("y", "end"), json!({ "out_args": ["__n__"] }));
    let steps = json!({
        "start": start("both"), "x": step, "y": other,
        "both": { "type": "parallel", "next_steps": ["x", "y"], "on_completion": "end" },
    });
    let (mut run, first) = run(steps, json!({ "__n__": variable("integer", "1") }));
    assert_eq!(summarize(&first), ["may I x 1", "y"]);
    let question_key = |effects: &[RunEffect]| {
        effects.iter().find_map(|effect| match effect {
            RunEffect::Ask(question) => Some(question.key.clone()),
            _ => None,
        })
    };
    let old = question_key(&first).unwrap();
    assert_eq!(answer(&mut run, &old, "ann", UserAnswer::Agreed), [""; 0]);
    assert_eq!(answer(&mut run, &old, "ann", UserAnswer::Agreed), [""; 0]);
    // The plan changes, which invalidates the earlier approvals.
    let input = RunInput::Done { key: key(&run, "y"), output: "2".into() };
    let effects = run.step(NOW, input);
    assert_eq!(summarize(&effects), ["may I x 2"]);
    assert_eq!(answer(&mut run, &old, "bob", UserAnswer::Agreed), [""; 0]);
    let new = question_key(&effects).unwrap();
    let mut late = run.clone();
    assert_eq!(answer(&mut run, &new, "bob", UserAnswer::Agreed), [""; 0]);
    assert_eq!(answer(&mut run, &new, "ann", UserAnswer::Agreed), ["x 2"]);
    assert_eq!(
        answer(&mut run, &new, "cid", UserAnswer::Refused { reason: "late".into() }),
        [""; 0]
    );
    assert_eq!(
        summarize(&late.step(at(301.0), RunInput::Woken)),
        ["failed: both: x: approval timed out"]
    );
}

#[test]
fn delay_and_timeout_are_enforced() {
    let x = with(action("x", "end"), json!({ "delay": 2000, "timeout": 3000 }));
    let (mut run, first) = run(json!({ "start": start("x"), "x": x }), json!({}));
    assert_eq!(first, [RunEffect::WakeAt(at(2.0))]);
    assert_eq!(run.step(at(1.0), RunInput::Woken), []);
    let effects = run.step(at(2.0), RunInput::Woken);
    assert_eq!(
        (summarize(&effects), effects.last()),
        (vec!["x".into()], Some(&RunEffect::WakeAt(at(5.0))))
    );
    assert_eq!(
        summarize(&run.step(at(5.0), RunInput::Woken)),
        ["failed: x: no response before the timeout"]
    );
    assert_eq!(status(&run, "x"), StepStatus::Unknown);
    // A late result is recorded but does not resume the run.
    assert_eq!(done(&mut run, "x", ""), [""; 0]);
    assert_eq!(run.actions()[0].status, ActionStatus::Done);
}

#[test]
fn parent_timeout_abandons_children() {
    let steps = json!({
        "start": start("both"), "x": action("x", "end"), "y": action("y", "end"),
        "both": { "type": "parallel", "next_steps": ["x", "y"], "timeout": 1000,
                  "on_success": "end", "on_failure": "z" },
        "z": action("z", "end"),
    });
    let (mut run, _) = run(steps, json!({}));
    assert_eq!(summarize(&run.step(at(1.0), RunInput::Woken)), ["z"]);
    assert_eq!(done(&mut run, "x", ""), [""; 0]);
    assert_eq!(done(&mut run, "z", ""), ["succeeded"]);
}

#[test]
fn unknown_outcome_waits_for_user() {
    let (run, _) = run(json!({ "start": start("x"), "x": action("x", "end") }), json!({}));
    let key = key(&run, "x");
    let unknown = || {
        let mut run = run.clone();
        let input = RunInput::Unknown { key: key.clone(), reason: "the line was cut".into() };
        assert_eq!(summarize(&run.step(NOW, input)), ["what of x"]);
        assert_eq!(status(&run, "x"), StepStatus::Unknown);
        assert_eq!(summarize(&run.step(at(ACTION_TIMEOUT_SECS), RunInput::Woken)), [""; 0]);
        assert_eq!(summarize(&run.step(NOW, RunInput::Restarted)), ["what of x"]);
        run
    };
    let nothing = UserAnswer::Done { values: BTreeMap::new() };
    assert_eq!(answer(&mut unknown(), &key, "ann", nothing), ["succeeded"]);
    let no = UserAnswer::NotDone { reason: "it is not there".into() };
    assert_eq!(answer(&mut unknown(), &key, "ann", no), ["failed: x: ann: it is not there"]);
    let mut again = unknown();
    assert_eq!(answer(&mut again, &key, "ann", UserAnswer::Again), ["x"]);
    assert_eq!((again.actions().len(), done(&mut again, "x", "")), (1, vec!["succeeded".into()]));
}

#[test]
fn stop_undoes_effects_in_reverse_order() {
    let undo = json!({ EXTENSION: { "undo": { "type": "ssh", "command": "free __id__:value" } } });
    let x = with(action("x", "y"), json!({ "out_args": ["__id__"], "step_extensions": undo }));
    let y = with(action("y", "z"), json!({ "out_args": ["__id__"] }));
    let steps = json!({ "start": start("x"), "x": x, "y": y, "z": action("z", "end") });
    let (mut run, _) = run(steps, json!({ "__id__": { "type": "string" } }));
    done(&mut run, "x", "7");
    done(&mut run, "y", "8");
    let stop = || RunInput::Stopped { by: "ann".into() };
    let effects = run.step(NOW, stop());
    // An in-flight action is awaited for a limited time.
    assert_eq!(effects, [RunEffect::WakeAt(at(60.0))]);
    let mut timed_out = run.clone();
    assert_eq!(summarize(&timed_out.step(at(60.0), RunInput::Woken)), ["undo z"]);
    assert_eq!(failed(&mut run, "z"), ["undo y"]);
    assert_eq!(summarize(&run.step(NOW, RunInput::Restarted)), ["undo y"]);
    let reason = "gone".to_owned();
    let input = RunInput::UndoFailed { key: key(&run, "y"), reason };
    let effects = run.step(NOW, input);
    let RunEffect::Undo(undo) = &effects[0] else { panic!("{effects:?}") };
    // The undo uses the value from the time of the action.
    assert!(matches!(&undo.command, Some(Command::Ssh(line)) if line.command == "free 7"));
    let undone = RunInput::Undone { key: key(&run, "x") };
    assert_eq!(summarize(&run.step(NOW, undone)), ["stopped, 1 left"]);
    let statuses = ["x", "y", "z", "end"].map(|step| status(&run, step));
    assert_eq!(
        statuses,
        [StepStatus::Undone, StepStatus::Failed, StepStatus::Skipped, StepStatus::Skipped]
    );
    // A second stop retries the remaining undo.
    assert_eq!(summarize(&run.step(NOW, stop())), ["undo y"]);
    let undone = RunInput::Undone { key: key(&run, "y") };
    assert_eq!(summarize(&run.step(NOW, undone)), ["stopped, 0 left"]);
    assert_eq!(run.step(NOW, stop()), []);
}

#[test]
fn finished_run_can_be_undone() {
    let (mut run, _) = run(json!({ "start": start("x"), "x": action("x", "end") }), json!({}));
    assert_eq!(done(&mut run, "x", ""), ["succeeded"]);
    assert_eq!(summarize(&run.step(at(9.0), RunInput::Stopped { by: "ann".into() })), ["undo x"]);
    let undone = RunInput::Undone { key: key(&run, "x") };
    assert_eq!(summarize(&run.step(at(9.0), undone)), ["stopped, 0 left"]);
}

#[test]
fn invalid_playbook_fails_to_start() {
    let steps = json!({ "start": start("end") });
    let right =
        || playbook(steps.clone(), json!({ "__a__": { "type": "integer", "external": true } }));
    assert!(begin(right()).unwrap_err().to_string().contains("__a__ has no value"));
    let revoked = Playbook { revoked: true, playbook_variables: Variables::new(), ..right() };
    assert!(matches!(begin(revoked), Err(Error::Revoked(_))));
    let over = Playbook { valid_until: Some(NOW), playbook_variables: Variables::new(), ..right() };
    assert!(matches!(begin(over), Err(Error::Invalid(_))));
    let shell = with(action("", "end"), json!({ "commands": [{ "type": "powershell" }] }));
    let unrunnable = playbook(json!({ "start": start("x"), "x": shell }), json!({}));
    assert!(begin(unrunnable).unwrap_err().to_string().contains("uses powershell, which cannot"));
}
