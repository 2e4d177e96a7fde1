use super::*;
use crate::questions::{find_question, question_id};
use response::run::{Prompt, Question, RunParams};
use serde_json::{from_value, json};

pub fn stored_run(id: &str) -> StoredRun {
    let now = Timestamp::from_micros(0);
    let playbook = json!({
        "id": "playbook--1", "name": "p", "modified": "2026-01-01T00:00:00.000Z",
        "workflow_start": "end", "workflow": { "end": { "type": "end" } },
    });
    let params = RunParams {
        id: id.into(),
        playbook: from_value(playbook).unwrap(),
        values: BTreeMap::new(),
        approve: BTreeSet::new(),
        safe_for_text: Default::default(),
        lookup: &|_, _| None,
    };
    let metadata = json!({
        "entity": "", "playbook": "p", "playbook_id": "playbook--1", "version": 1,
        "by": "ann", "begun": now,
    });
    StoredRun::new(from_value(metadata).unwrap(), Run::start(now, params).unwrap().0)
}

#[test]
fn run_in_an_unknown_format_is_not_decoded() {
    let mut json = serde_json::to_value(stored_run("one")).unwrap();
    json["format"] = json!(99);
    let state = from_value::<StoredRun>(json).unwrap().encode().unwrap();
    assert_eq!(
        StoredRun::decode(&state).unwrap_err(),
        "unsupported run format 99: upgrade this node"
    );
}

#[test]
fn ambiguous_or_repeated_answer_finds_no_question() {
    let mut stored = stored_run("one");
    let pending = ["a", "b"].map(|step| Question {
        key: ActionKey::from_parts(&[step]),
        step: step.into(),
        prompt: Prompt::Approval {
            plan: Vec::new(),
            people: 1,
            agreed: [].into(),
            text: [].into(),
        },
        deadline: Timestamp::from_micros(0),
        note: None,
    });
    let id = question_id(&stored, &pending[1]);
    assert_eq!(find_question(&stored, &pending, Some(&id)), Ok(&pending[1]));
    assert!(find_question(&stored, &pending, None).unwrap_err().contains("several"));

    // The question has been answered, or is asked again about a later attempt.
    assert!(find_question(&stored, &pending[..1], Some(&id)).is_err());
    stored.attempts.insert(pending[1].key.clone(), Timestamp::from_micros(0));
    assert!(find_question(&stored, &pending, Some(&id)).is_err());
}
