//! The chaos page: start an experiment on a simulated cluster, follow it, and inspect violated
//! invariants.

use super::deeds::{Deed, Planned};
use super::look::{bar, empty, icon, when};
use super::{Ask, Part, Sheet};
use crate::Console;
use api::adapters::experiments::Experiments;
use api::chaos::{Far, Known, MINUTES, Report, Run, SEEDS, Wanted, World};
use maud::{Markup, html};
use regions::roles::Resource;
use serde_json::{Value, json};
use text::{number, plural, visible};
use threat::Timestamp;

/// The run in progress, with the seed if it is a replay.
type Busy = Option<(u32, Option<u64>)>;

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let Some(all) = api.experiments() else {
        let head = html! { div.head #head { h1 { "No experiments here" } } }.into();
        return Sheet { title: "Chaos".into(), class: "", head, left: vec![], right: vec![] };
    };
    let (runs, busy, now) = (all.runs(), all.busy(), api.wall());
    let named = ask.field("run").parse().ok();
    // Default to the latest run, which is the one just started.
    let shown = runs.iter().find(|run| named.is_none_or(|number: u32| run.number == number));
    let may = ask.may(Resource::Regions);
    Sheet {
        title: "Chaos".into(),
        class: "models",
        head: head(runs.first()),
        left: vec![run(shown, busy, may, now), kept(&runs, shown, now)],
        right: vec![experiments(ask, &all.known, busy, may)],
    }
}

fn head(last: Option<&Run>) -> Part {
    let headline = last.map_or_else(
        || "No experiment has run here".to_owned(),
        |run| format!("{}: {}", run.asked.experiment, outcome(run)),
    );
    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede { "Experiments break a simulated cluster by seed, and check what must hold. \
                      Your nodes, logs and findings are not touched." }
        } }
    }
    .into()
}

/// Summarizes a run's progress or result.
fn outcome(run: &Run) -> String {
    let (far, asked) = (&run.far, run.asked.seeds);
    let done = plural(far.done(), "seed", "seeds");
    match (run.running, far.failed, far.verdict.as_deref()) {
        (true, 0, _) => {
            format!("{} of {} done", number(far.done()), plural(asked, "seed", "seeds"))
        }
        (_, failed @ 1.., _) => format!("{} of {done} failed", number(failed)),
        (false, _, Some("pass")) => format!("{done} passed"),
        (false, ..) if run.cut.is_some() => format!("ended after {done}"),
        _ => "inconclusive".into(),
    }
}

fn at(text: &str, now: Timestamp) -> Markup {
    let read = text.parse::<jiff::Timestamp>();
    read.map_or_else(
        |_| html! { (text) },
        |at| when(Timestamp::from_micros(at.as_microsecond()), now),
    )
}

fn verdict(verdict: &str) -> Markup {
    let (mark, class) = match verdict {
        "pass" => ("ok", "ok"),
        "fail" => ("bad", "bad"),
        _ => ("warn", "warn"),
    };
    html! { span.tagline { (icon(mark, class)) (verdict) } }
}

fn run(run: Option<&Run>, busy: Busy, may: bool, now: Timestamp) -> Part {
    let Some(run) = run else {
        let choose = html! { "Choose an experiment and start it." };
        return html! { section.panel #run { (empty("loop", "", "Nothing to show yet", &choose)) } }
            .into();
    };
    let (asked, far) = (&run.asked, &run.far);
    html! {
        section.panel #run aria-labelledby="run-title" {
            header {
                h2 #run-title { "Run " (run.number) ": " (asked.experiment) }
                span.more { (asked.world.map_or("", World::name)) ", by " (visible(&run.by)) ", "
                    (at(&run.began, now)) }
            }
            div.body.stack {
                (counts(run))
                @if let Some(why) = &run.cut { p.say.warn { (icon("warn", "warn")) span {
                    (visible(why)) } } }
                @if run.running { form.acts method="post" action="/do/stop-experiment" {
                    input type="hidden" name="run" value=(run.number);
                    input type="hidden" name="back" value={ "/chaos?run=" (run.number) };
                    button.btn.stop disabled[!may] { "Stop" }
                    span.soft { "Reports are written when it ends." }
                } }
                @if !far.reports.is_empty() { ul.seeds { @for report in &far.reports {
                    (seed(run, report, busy, may))
                } } }
            }
        }
    }
    .into()
}

fn counts(run: &Run) -> Markup {
    let Far { passed, failed, inconclusive, .. } = run.far;
    let part = run.far.done() as f64 / run.asked.seeds as f64;
    let of = if run.running { format!("of {}", number(run.asked.seeds)) } else { String::new() };
    html! {
        div {
            dl.figures {
                div { dt { "Seeds" } dd { (number(run.far.done())) " " span.soft { (of) } } }
                div { dt { "Passed" } dd { (number(passed)) } }
                div { dt { "Failed" } dd.bad[failed > 0] { (number(failed)) } }
                div { dt { "Inconclusive" } dd.warn[inconclusive > 0] { (number(inconclusive)) } }
            }
            @if run.running { (bar(part, None, "v")) }
        }
    }
}

/// Renders the report of one seed.
fn seed(run: &Run, report: &Report, busy: Busy, may: bool) -> Markup {
    let file = format!("/api/v1/experiments/runs/{}/reports/{}", run.number, report.seed);
    let replays = busy == Some((run.number, Some(report.seed)));
    html! {
        li #{ "seed-" (report.seed) } {
            h3 { "Seed " (report.seed) " " (verdict(&report.verdict)) }
            @if let Some(broken) = &report.broken {
                p { b.bad { (broken.invariant) " broken" } " at " (format!("{:.3}", broken.seconds))
                    " s: " (visible(&broken.what)) }
                p.note { "What must hold: " (broken.says) "." }
            }
            @for doubt in &report.doubts { p { (visible(doubt)) } }
            form.acts method="post" action="/do/replay" {
                input type="hidden" name="run" value=(run.number);
                input type="hidden" name="seed" value=(report.seed);
                input type="hidden" name="back" value={ "/chaos?run=" (run.number) };
                a.btn href={ (file) ".html" } { "Timeline" }
                a.btn href={ (file) ".json" } download { "Save as JSON" }
                button.btn disabled[!may || busy.is_some()] {
                    @if replays { "Replaying…" } @else { "Replay" } }
            }
            @if let Some(said) = &report.replay { details.deeper {
                summary { "Replayed " (visible(said.lines().next().unwrap_or_default())) }
                pre { (said) }
            } }
        }
    }
}

fn kept(runs: &[Run], shown: Option<&Run>, now: Timestamp) -> Part {
    html! {
        section.panel #runs aria-labelledby="runs-title" {
            header { h2 #runs-title { "Runs" } span.more { "kept on this node" } }
            @if runs.is_empty() { p.none { "None yet." } } @else { div.scroll { table {
                thead { tr { th scope="col" { "Run" } th scope="col" { "Experiment" }
                    th scope="col" { "Outcome" } th scope="col" { "Began" } } }
                tbody #run-rows data-hold { @for run in runs {
                    @let is_shown = shown.is_some_and(|shown| shown.number == run.number);
                    tr id={ "run-" (run.number) } tabindex="-1" data-row
                        aria-current=[is_shown.then_some("true")] {
                        td.num { (run.number) }
                        th scope="row" { a.name href={ "/chaos?run=" (run.number) } {
                            (run.asked.experiment) } }
                        td.bad[run.far.failed > 0] { (outcome(run)) }
                        td.num { (at(&run.began, now)) }
                    }
                } }
            } } }
        }
    }
    .into()
}

fn experiments(ask: &Ask, known: &[Known], busy: Busy, may: bool) -> Part {
    html! {
        section.panel #experiments aria-labelledby="experiments-title" {
            header { h2 #experiments-title { "Experiments" } }
            ul.experiments { @for one in known {
                @let is_chosen = one.name == ask.field("experiment");
                li id={ "experiment-" (one.name) } tabindex="-1" data-row
                    aria-current=[is_chosen.then_some("true")] {
                    a.name href={ "/chaos?experiment=" (one.name) } { (one.name) }
                    p { (said(&one.about)) }
                    @if is_chosen { (begin(one, busy, may)) }
                }
            } }
        }
    }
    .into()
}

/// Renders a description, formatting text between backticks as code.
fn said(about: &str) -> Markup {
    html! { @for (n, part) in about.split('`').enumerate() {
        @if n % 2 == 1 { code { (part) } } @else { (part) }
    } }
}

fn begin(one: &Known, busy: Busy, may: bool) -> Markup {
    let usual = Wanted::usual(&one.name);
    let field = |name: &str, label: &str, value: u64, most: Option<u64>| {
        html! { label.field { span { (label) } input type="number" name=(name) min="1" max=[most]
        required value=(value); } }
    };
    let most = u64::from(*MINUTES.end());
    let threads = plural(Experiments::threads() as u64, "thread", "threads");
    // `data-whole` forces a full page load, which scrolls to the run at the top.
    html! {
        form.stack method="post" action="/do/experiment" data-whole {
            input type="hidden" name="experiment" value=(one.name);
            input type="hidden" name="back" value="/chaos";
            div.seg role="radiogroup" aria-label="World" {
                @for (n, world) in one.worlds.iter().enumerate() { label {
                    input type="radio" name="world" value=(world.name()) checked[n == 0];
                    (world.name()) } }
            }
            div.three.cols {
                (field("first", "First seed", usual.first, None))
                (field("seeds", "Seeds", usual.seeds, Some(*SEEDS.end())))
                (field("minutes", "Minutes at most", usual.minutes.into(), Some(most)))
            }
            div.plan { ul {
                li { "It gets " (threads) " of this node's machine, after detection." }
                li { b { "virtual" } " has models of nodes and is fast; " b { "in-process" }
                    " has the real parts of nodes." }
            } }
            div.acts { button.btn.main disabled[!may || busy.is_some()] { "Start" } }
            @if busy.is_some() { p.soft { "One at a time: another is under way." } }
            @if !may { p.soft { "A chaos operator may start it." } }
        }
    }
}

/// Translates a form of this page into API calls.
pub fn plan<'a>(deed: &str, field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let count = |name: &str| -> Result<u64, String> {
        let text = field(name).and_then(|text| text.trim().parse().ok());
        text.ok_or_else(|| format!("{name}: a whole number"))
    };
    let post = |path: String, body: Value| vec![Deed { method: "POST", path, body }];
    let runs = "/api/v1/experiments/runs";
    let (deeds, words) = match deed {
        "experiment" => {
            let name = field("experiment").ok_or("name an experiment")?;
            let body = json!({
                "experiment": name,
                "world": field("world"),
                "first": count("first")?,
                "seeds": count("seeds")?,
                "minutes": count("minutes")?,
            });
            (post(runs.into(), body), format!("{name} has begun"))
        }
        "stop-experiment" => {
            let run = count("run")?;
            (post(format!("{runs}/{run}/stop"), json!({})), format!("Run {run} ends"))
        }
        _ => {
            let (run, seed) = (count("run")?, count("seed")?);
            let body = json!({ "seed": seed });
            (post(format!("{runs}/{run}/replays"), body), format!("Seed {seed} runs again"))
        }
    };
    Ok((deeds, words, Vec::new()))
}
