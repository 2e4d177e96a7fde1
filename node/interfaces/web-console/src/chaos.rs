//! The chaos page: start an experiment on a simulated cluster, follow it, and inspect violated
//! invariants.
//!
//! A *run* simulates one experiment for a range of seeds, and a *replay* repeats one reported seed.
//! A node does one run or replay at a time.

use super::widgets::{bar, empty_state, icon, time_tag, with_code_spans};
use super::{Console, PageContent, PageRequest};
use coordination::roles::Resource;
use domain::Timestamp;
use experiment_runner::ExperimentRunner;
use experiment_runner::{
    ExperimentInfo, ExperimentRequest, ExperimentRun, ExperimentVerdict, MINUTES, RunActivity,
    RunProgress, SEEDS, SeedReport, World,
};
use formatting::{number, plural, visible};
use maud::{Html, html};

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let Some(runner) = api.experiments() else {
        let head = html! { div.head #head { h1 { "Experiments are unavailable" } } };
        return PageContent { title: "Chaos".into(), class: "", head, left: vec![], right: vec![] };
    };

    let runs = runner.runs();
    let active = runner.active_run();
    let now = api.wall();
    let named = request.param("run").parse().ok();
    // Default to the latest run, the one just started.
    let shown = runs.iter().find(|run| named.is_none_or(|number: u32| run.number == number));
    let can_write = request.can_write(Resource::Regions);

    PageContent {
        title: "Chaos".into(),
        class: "models",
        head: head(runs.first()),
        left: vec![run_panel(shown, active, can_write, now), run_list(&runs, shown, now)],
        right: vec![experiments(request, &runner.catalog, active, can_write)],
    }
}

fn head(last: Option<&ExperimentRun>) -> Html {
    let headline = last.map_or_else(
        || "No experiment runs yet".to_owned(),
        |run| format!("{}: {}", run.request.experiment, outcome(run)),
    );

    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                "Experiments inject faults into a simulated cluster and check that its guarantees \
                 hold. Each seed gives one repeatable simulation. Your nodes, logs and findings \
                 are not affected."
            }
        } }
    }
}

fn outcome(run: &ExperimentRun) -> String {
    let progress = &run.progress;
    let requested = run.request.seeds;
    let done = plural(progress.done(), "seed", "seeds");
    match (run.running, progress.failed, &progress.verdict) {
        (true, 0, _) => {
            format!("{} of {} done", number(progress.done()), plural(requested, "seed", "seeds"))
        }
        (_, failed @ 1.., _) => format!("{} of {done} failed", number(failed)),
        (false, _, Some(ExperimentVerdict::Pass)) => format!("{done} passed"),
        (false, ..) if run.abort_reason.is_some() => format!("stopped after {done}"),
        _ => "inconclusive".into(),
    }
}

fn render_time(text: &str, now: Timestamp) -> Html {
    match text.parse::<jiff::Timestamp>() {
        Ok(at) => time_tag(Timestamp::from_micros(at.as_microsecond()), now),
        Err(_) => html! { (text) },
    }
}

fn verdict(verdict: &ExperimentVerdict) -> Html {
    let level = match verdict {
        ExperimentVerdict::Pass => "ok",
        ExperimentVerdict::Fail => "bad",
        _ => "warn",
    };
    html! { span.tagline { (icon(level, level)) (verdict) } }
}

fn run_panel(
    run: Option<&ExperimentRun>,
    active: Option<RunActivity>,
    can_write: bool,
    now: Timestamp,
) -> Html {
    let Some(run) = run else {
        let choose = html! { "Select an experiment to start a run." };
        let placeholder = empty_state("loop", "", "No runs yet", &choose);
        return html! { section.panel #run { (placeholder) } };
    };
    let params = &run.request;
    let progress = &run.progress;

    html! {
        section.panel #run aria-labelledby="run-title" {
            header {
                h2 #run-title { "Run " (run.number) ": " (params.experiment) }
                span.more {
                    (params.world.map_or("", World::name)) ", by " (visible(&run.by)) ", "
                    (render_time(&run.started_at, now))
                }
            }

            div.body.stack {
                (counts(run))
                @if let Some(reason) = &run.abort_reason {
                    p.say.warn { (icon("warn", "warn")) span { (visible(reason)) } }
                }
                @if run.running {
                    form.acts method="post" action="/do/stop-experiment" {
                        input type="hidden" name="run" value=(run.number);
                        input type="hidden" name="back" value={ "/chaos?run=" (run.number) };
                        button.btn.stop disabled[!can_write] { "Stop" }
                        span.soft { "Reports are written when the run ends." }
                    }
                }
                @if !progress.reports.is_empty() {
                    ul.seeds {
                        @for report in &progress.reports {
                            (seed_report(run, report, active, can_write))
                        }
                    }
                }
            }
        }
    }
}

fn counts(run: &ExperimentRun) -> Html {
    let RunProgress { passed, failed, inconclusive, .. } = run.progress;
    let part = run.progress.done() as f64 / run.request.seeds as f64;
    let total =
        if run.running { format!("of {}", number(run.request.seeds)) } else { String::new() };

    html! {
        div {
            dl.figures {
                div {
                    dt { "Seeds" } dd { (number(run.progress.done())) " " span.soft { (total) } }
                }
                div { dt { "Passed" } dd { (number(passed)) } }
                div { dt { "Failed" } dd.bad[failed > 0] { (number(failed)) } }
                div { dt { "Inconclusive" } dd.warn[inconclusive > 0] { (number(inconclusive)) } }
            }
            @if run.running { (bar(part, None, "v")) }
        }
    }
}

fn seed_report(
    run: &ExperimentRun,
    report: &SeedReport,
    active: Option<RunActivity>,
    can_write: bool,
) -> Html {
    let file = format!("/api/v1/experiments/runs/{}/reports/{}", run.number, report.seed);
    let is_replaying =
        active == Some(RunActivity::Replaying { number: run.number, seed: report.seed });

    html! {
        li #{ "seed-" (report.seed) } {
            h3 { "Seed " (report.seed) " " (verdict(&report.verdict)) }
            @if let Some(violation) = &report.violation {
                p {
                    b.bad { (violation.invariant) " failed" } " at "
                    (format!("{:.3}", violation.seconds)) " s: " (visible(&violation.description))
                }
                p.note { "Invariant: " (violation.statement) "." }
            }
            @for doubt in &report.doubts { p { (visible(doubt)) } }

            form.acts method="post" action="/do/replay" {
                input type="hidden" name="run" value=(run.number);
                input type="hidden" name="seed" value=(report.seed);
                input type="hidden" name="back" value={ "/chaos?run=" (run.number) };
                a.btn href={ (file) ".html" } { "Timeline" }
                a.btn href={ (file) ".json" } download { "Download JSON" }
                button.btn disabled[!can_write || active.is_some()] {
                    @if is_replaying { "Replaying…" } @else { "Replay" }
                }
            }

            @if let Some(output) = &report.replay {
                details.deeper {
                    summary { "Replayed " (visible(output.lines().next().unwrap_or_default())) }
                    pre { (output) }
                }
            }
        }
    }
}

fn run_list(runs: &[ExperimentRun], shown: Option<&ExperimentRun>, now: Timestamp) -> Html {
    html! {
        section.panel #runs aria-labelledby="runs-title" {
            header { h2 #runs-title { "Runs" } span.more { "stored on this node" } }

            @if runs.is_empty() {
                p.none { "No runs yet" }
            } @else {
                div.scroll { table {
                    thead { tr {
                        th scope="col" { "Run" } th scope="col" { "Experiment" }
                        th scope="col" { "Outcome" } th scope="col" { "Started" }
                    } }
                    tbody #run-rows data-hold {
                        @for run in runs {
                            @let is_shown = shown.is_some_and(|shown| shown.number == run.number);
                            tr id={ "run-" (run.number) } tabindex="-1" data-row
                                aria-current=[is_shown.then_some("true")]
                            {
                                td.num { (run.number) }
                                th scope="row" { a.name href={ "/chaos?run=" (run.number) } {
                                    (run.request.experiment)
                                } }
                                td.bad[run.progress.failed > 0] { (outcome(run)) }
                                td.num { (render_time(&run.started_at, now)) }
                            }
                        }
                    }
                } }
            }
        }
    }
}

fn experiments(
    request: &PageRequest,
    available: &[ExperimentInfo],
    active: Option<RunActivity>,
    can_write: bool,
) -> Html {
    html! {
        section.panel #experiments aria-labelledby="experiments-title" {
            header { h2 #experiments-title { "Experiments" } }
            ul.experiments {
                @for experiment in available {
                    @let is_chosen = experiment.name == request.param("experiment");
                    li id={ "experiment-" (experiment.name) } tabindex="-1" data-row
                        aria-current=[is_chosen.then_some("true")]
                    {
                        a.name href={ "/chaos?experiment=" (experiment.name) } { (experiment.name) }
                        p { (with_code_spans(&experiment.description)) }
                        @if is_chosen { (start_form(experiment, active, can_write)) }
                    }
                }
            }
        }
    }
}

fn start_form(experiment: &ExperimentInfo, active: Option<RunActivity>, can_write: bool) -> Html {
    let defaults = ExperimentRequest::with_defaults(&experiment.name);
    let field = |name: &str, label: &str, value: u64, max: Option<u64>| {
        html! {
            label.field {
                span { (label) }
                input type="number" name=(name) min="1" max=[max] required value=(value);
            }
        }
    };
    let max = u64::from(*MINUTES.end());
    let threads = plural(ExperimentRunner::threads() as u64, "thread", "threads");

    // `data-whole` forces a full page load, which scrolls to the run at the top.
    html! {
        form.stack method="post" action="/do/experiment" data-whole {
            input type="hidden" name="experiment" value=(experiment.name);
            input type="hidden" name="back" value="/chaos";
            div.three.cols {
                (field("first", "First seed", defaults.first, None))
                (field("seeds", "Number of seeds", defaults.seeds, Some(*SEEDS.end())))
                (field("minutes", "Time limit (minutes)", defaults.minutes.into(), Some(max)))
            }
            div.plan { ul {
                li { "Uses " (threads) " on this node. Live detection gets the CPU first." }
                li { "Runs real nodes on a simulated network." }
            } }
            div.acts { button.btn.main disabled[!can_write || active.is_some()] { "Start" } }
            @if active.is_some() { p.soft { "Another run is in progress." } }
            @if !can_write { p.soft { "This requires the chaos operator role." } }
        }
    }
}
