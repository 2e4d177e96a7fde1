//! The forms of playbook runs.

use super::forms::{ActionPlan, ApiCall, Form};
use super::widgets::url_encode;
use serde_json::{Value, json};

/// Plans starting, answering or undoing a playbook run, or toggling the emergency stop.
pub fn plan(form: &Form) -> ActionPlan {
    let call =
        |method, path: &str, body| ApiCall::new(method, format!("/api/v1/responses{path}"), body);
    let run = || form.get("run").map(url_encode).ok_or("select a run");

    match form.get("act").unwrap_or_default() {
        "run" => {
            let playbook = form.get("playbook").ok_or("select a playbook")?;
            let values: serde_json::Map<String, Value> = (form.0.iter())
                .filter_map(|(name, value)| {
                    Some((name.strip_prefix("value.")?.into(), json!(value)))
                })
                .collect();
            let body =
                json!({ "playbook": playbook, "finding": form.get("finding"), "values": values });
            call("POST", "", body).confirmed_by(format!("Started {playbook}"))
        }
        act @ ("stop-all" | "resume") => {
            let stopped = act == "stop-all";
            let message = if stopped { "All responses stopped" } else { "Responses resumed" };
            call("PUT", "/stopped", json!({ "stopped": stopped })).confirmed_by(message)
        }
        "undo" => {
            call("POST", &format!("/{}/undo", run()?), Value::Null).confirmed_by("Undo started")
        }
        // Any other button answers the run's question, such as with `approve` or `reject`.
        answer => {
            let question = form.get("question");
            let reason = form.get("reason").map_or("", str::trim);
            let body = json!({ "question": question, "answer": answer, "reason": reason });
            call("POST", &format!("/{}/answers", run()?), body).confirmed_by("Decision recorded")
        }
    }
}
