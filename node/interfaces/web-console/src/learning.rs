//! The retraining panels of the models page: training cycles, drift and new devices.

use super::widgets::error_state;
use super::{Console, PageRequest};
use admin::learning_output;
use admin::learning_output::Description;
use coordination::roles::Resource;
use maud::{Html, html};
use model_service::retraining::cluster_state::LearningMode;
use model_service::retraining::message::LearningStatus;

/// Renders the panels. There are none in standalone mode.
pub async fn panels(api: &Console, request: &PageRequest) -> Vec<Html> {
    let Some(cluster) = api.findings().cluster() else { return Vec::new() };
    let (status, insights, devices) =
        tokio::join!(cluster.retraining_status(), cluster.insights(), cluster.new_devices());

    let learning = html! {
        section.panel #learning aria-labelledby="learning-title" {
            header { h2 #learning-title { "Retraining" } }
            @match &status {
                Ok(status) => (cycles(request, status)),
                Err(error) => (error_state(Some(&error.to_string()))),
            }
        }
    };

    let drift = html! {
        section.panel #drift aria-labelledby="drift-title" {
            header { h2 #drift-title { "Drift and features" } }
            @match &insights {
                Ok(insights) => div.body.stack {
                    p { (learning_output::quality(insights)) }
                    @for class in &insights.classes {
                        @let description = learning_output::drift(class);
                        (render_summary(&description))
                    }
                },
                Err(error) => (error_state(Some(&error.to_string()))),
            }
        }
    };

    let devices = html! {
        section.panel #new-devices aria-labelledby="new-devices-title" {
            header {
                h2 #new-devices-title { "New devices" }
                span.more { "for information; not reported as findings" }
            }
            @match &devices {
                Ok(devices) => div.body.stack {
                    @if devices.devices.is_empty() { p.soft { "No new devices in the last day." } }
                    @for description in learning_output::new_devices(devices) {
                        (render_summary(&description))
                    }
                },
                Err(error) => (error_state(Some(&error.to_string()))),
            }
        }
    };

    vec![learning, drift, devices]
}

fn cycles(request: &PageRequest, status: &LearningStatus) -> Html {
    let can_write = request.can_write(Resource::Bundles);
    let state = &status.state;
    let modes = [
        (LearningMode::On, "on", "Resume retraining"),
        (LearningMode::Pinned, "pinned", "Pin models (retrain, but do not roll out)"),
        (LearningMode::Paused, "paused", "Pause retraining"),
    ];

    html! {
        div.body.stack {
            div { @for line in learning_output::status_lines(status) { p { (line) } } }
            form.acts method="post" action="/do/learning" {
                input type="hidden" name="back" value="/models";
                button.btn name="act" value="run" disabled[!can_write] { "Retrain now" }
                @for (mode, value, title) in modes {
                    @if mode != state.mode {
                        button.btn name="act" value=(value) disabled[!can_write] { (title) }
                    }
                }
            }
            // Cycles are ordered newest first.
            @if let [last, earlier @ ..] = &state.cycles[..] {
                h3 { (learning_output::cycle_line(last)) }
                @for description in learning_output::latest_results(state) {
                    (render_summary(&description))
                }
                @for cycle in earlier { p.soft { (learning_output::cycle_line(cycle)) } }
            }
        }
    }
}

fn render_summary(Description { headline, details }: &Description) -> Html {
    html! { div { p { (headline) } @for line in details { p.soft { (line) } } } }
}
