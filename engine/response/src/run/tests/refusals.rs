//! Tests that a run refuses answers, values and calls that would take it beyond its playbook.

use super::*;

fn single_step(step: &Value, variables: Value) -> Playbook {
    playbook(json!({ "start": start("x"), "x": step }), variables)
}

fn params<'a>(playbook: Playbook) -> RunParams<'a> {
    RunParams {
        id: "run-1".into(),
        playbook,
        values: BTreeMap::new(),
        approve: BTreeSet::new(),
        safe_for_text: Default::default(),
        lookup: &|_, _| None,
    }
}

/// Starts a run that requires approval of its only step, which declares `approval` itself.
fn awaiting_approval(approval: &Value) -> Run {
    let extensions = json!({ "step_extensions": { EXTENSION: { "approval": approval } } });
    let playbook = single_step(&with(action("x", "end"), extensions), json!({}));
    Run::start(NOW, RunParams { approve: ["x".into()].into(), ..params(playbook) }).unwrap().0
}

fn question_key(run: &Run) -> ActionKey {
    match &run.pending_effects()[..] {
        [RunEffect::Ask(question)] => question.key.clone(),
        other => panic!("{other:?}"),
    }
}

/// Returns the answers that report on an action instead of approving it.
fn reports() -> [UserAnswer; 3] {
    [
        UserAnswer::Done { values: BTreeMap::new() },
        UserAnswer::NotDone { reason: "no".into() },
        UserAnswer::Again,
    ]
}

#[test]
fn step_cannot_opt_out_of_a_required_approval() {
    let run = awaiting_approval(&json!({ "people": 0 }));
    assert_eq!(summarize(&run.pending_effects()), ["may I x"]);
}

#[test]
fn malformed_approval_fails_the_step() {
    let run = awaiting_approval(&json!({ "people": "two" }));
    assert!(matches!(run.outcome(), Some(RunOutcome::Failed { .. })));
    assert_eq!(run.actions(), []);
}

#[test]
fn only_agreement_counts_as_approval() {
    let mut run = awaiting_approval(&json!({}));
    let key = question_key(&run);
    for report in reports() {
        assert_eq!(answer(&mut run, &key, "ann", report), [""; 0]);
    }
    assert_eq!(answer(&mut run, &key, "ann", UserAnswer::Agreed), ["x"]);
}

#[test]
fn approval_after_a_rejection_stop_or_timeout_starts_nothing() {
    let mut waiting = awaiting_approval(&json!({ "people": 2, "minutes": 5 }));
    let key = question_key(&waiting);
    answer(&mut waiting, &key, "ann", UserAnswer::Agreed);
    let answered = |answer| RunInput::Answered { key: key.clone(), by: "bob".into(), answer };

    for (now, input) in [
        (NOW, answered(UserAnswer::Refused { reason: "no".into() })),
        (NOW, RunInput::Stopped { by: "bob".into() }),
        (at(301.0), RunInput::Woken),
    ] {
        let mut run = waiting.clone();
        run.step(now, input);
        run.step(now, answered(UserAnswer::Agreed));
        assert!(run.outcome().is_some());
        assert_eq!(run.actions(), []);
    }
}

#[test]
fn approval_expires_even_if_the_run_was_not_woken() {
    let mut run = awaiting_approval(&json!({ "minutes": 5 }));
    let key = question_key(&run);
    let late = RunInput::Answered { key, by: "ann".into(), answer: UserAnswer::Agreed };
    assert_eq!(summarize(&run.step(at(301.0), late)), ["failed: x: approval timed out"]);
}

#[test]
fn user_cannot_answer_for_an_action_in_flight() {
    let (mut run, _) = begin(single_step(&action("x", "end"), json!({}))).unwrap();
    let key = key(&run, "x");
    for report in reports() {
        assert_eq!(answer(&mut run, &key, "ann", report), [""; 0]);
        assert_eq!(run.actions()[0].status, ActionStatus::Open);
    }
}

#[test]
fn answer_cannot_set_a_variable_that_was_not_requested() {
    let manual = json!({ "commands": [{ "type": "manual", "command": "call" }] });
    let variables = json!({ "__who__": variable("string", "ann") });
    let (mut run, _) = begin(single_step(&with(action("", "end"), manual), variables)).unwrap();
    let key = question_key(&run);

    let values = [("__who__".into(), "bob".into())].into();
    assert_eq!(answer(&mut run, &key, "ann", UserAnswer::Done { values }), ["please call"]);
    assert_eq!(run.variables()["__who__"].value.as_deref(), Some("ann"));
}

#[test]
fn caller_cannot_set_an_internal_variable() {
    let playbook = single_step(&action("x", "end"), json!({ "__n__": variable("integer", "1") }));
    let values = [("__n__".into(), "2".into())].into();
    let error = Run::start(NOW, RunParams { values, ..params(playbook) }).unwrap_err();
    assert_eq!(error, Error::NotExternal("__n__".into()));
}

#[test]
fn output_cannot_change_a_constant_or_a_type() {
    let step = with(action("x", "end"), json!({ "out_args": ["__n__"] }));
    for (is_constant, output) in [(true, "2"), (false, "many")] {
        let declared = with(variable("integer", "1"), json!({ "constant": is_constant }));
        let (mut run, _) = begin(single_step(&step, json!({ "__n__": declared }))).unwrap();
        assert!(done(&mut run, "x", output)[0].contains("its output is invalid"));
        assert_eq!(run.variables()["__n__"].value.as_deref(), Some("1"));
    }
}

#[test]
fn command_for_an_undefined_target_does_not_run_on_the_agent() {
    let step = with(action("x", "end"), json!({ "targets": ["gone"] }));
    let (_, effects) = begin(single_step(&step, json!({}))).unwrap();
    assert_eq!(summarize(&effects), ["failed: x: target gone is not defined in the playbook"]);
}

/// Builds a playbook that calls the one whose ID has one more `+`.
fn caller(id: &str) -> Playbook {
    let call = json!({ "type": "playbook-action", "playbook_id": format!("{id}+") });
    Playbook { id: id.into(), ..single_step(&call, json!({})) }
}

#[test]
fn revoked_premature_or_endlessly_nested_call_is_refused() {
    let refusal = |find: fn(&str) -> Playbook| {
        let lookup = |id: &str, _: Option<&str>| Some(find(id));
        Run::start(NOW, RunParams { lookup: &lookup, ..params(caller("p")) }).unwrap_err()
    };

    let revoked = refusal(|id| Playbook { revoked: true, ..caller(id) });
    assert_eq!(revoked, Error::Revoked("p".into()));
    let premature = refusal(|id| Playbook { valid_from: Some(at(1.0)), ..caller(id) });
    assert_eq!(premature, Error::Invalid("p".into()));
    assert!(matches!(refusal(caller), Error::TooDeep(_)));
}
