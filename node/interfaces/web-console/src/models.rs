//! The models page: each bundle's rollout stage and evidence, the bundle that each node uses, and
//! rollout steps with their plans.

use super::widgets::{bar, empty_state, error_panel, freshness, reason_field};
use super::{Console, PageContent, PageRequest, learning};
use admin::{BundleStep, Rollouts};
use coordination::roles::Resource;
use coordination::rollout::PairedCounts;
use coordination::rollout::limits::{
    MAX_EXTRA_MISSING_RATE, MAX_SLOWDOWN, MIN_TOLERATED_ALARM_RATE, SLOW_MICROS,
};
use formatting::{number, plural, truncate, visible};
use maud::{Html, html};
use model_service::rollout::describe_evidence;
use model_service::rollout::message::{BundleView, RolloutStage, RolloutStatus};
use std::collections::{BTreeMap, BTreeSet};

/// The rollout stages in order, each with its title.
const STAGES: [(RolloutStage, &str); 4] = [
    (RolloutStage::Registered, "Registered"),
    (RolloutStage::Shadow, "Shadow"),
    (RolloutStage::Canary, "Canary"),
    (RolloutStage::Active, "Active"),
];

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let cached = api.rollouts().await;
    let fresh = freshness(&cached, api.now());
    let Some(rollouts) = &cached.value else {
        let panel = error_panel("bundles", cached.error.as_deref());
        return PageContent::unavailable("Models", "models", "Models", panel);
    };

    let known = &rollouts.latest.bundles;
    let trial = known
        .iter()
        .rev()
        .find(|(_, bundle)| matches!(bundle.stage, RolloutStage::Canary | RolloutStage::Shadow));
    let named =
        request.param("bundle").parse().ok().and_then(|version| known.get_key_value(&version));
    let selected = named.or(trial).or_else(|| known.last_key_value());

    let mut right = vec![usage_panel(rollouts, &fresh)];
    if let Some((version, bundle)) = selected {
        right.insert(0, evidence(*version, rollouts, &fresh));
        right.push(steps_panel(request, *version, bundle, rollouts));
    }
    let mut left = vec![bundles(rollouts, selected.map(|(version, _)| *version), &fresh)];
    left.extend(learning::panels(api, request).await);
    let head = head(rollouts, trial);
    PageContent { title: "Models".into(), class: "models", head, left, right }
}

fn head(rollouts: &Rollouts, trial: Option<(&u64, &BundleView)>) -> Html {
    let headline = match (trial, rollouts.latest.active) {
        (Some((version, bundle)), _) => match &bundle.region {
            Some(region) => format!("Bundle {version} is on trial in region {region} (canary)"),
            None => format!("Bundle {version} is in {} testing", bundle.stage),
        },
        (None, Some(active)) => format!("All nodes use bundle {active}"),
        (None, None) => "Each node uses locally trained models".to_owned(),
    };

    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                @match (trial, rollouts.latest.active) {
                    (Some(_), active) => {
                        "Its results are compared with those of "
                        @if let Some(active) = active {
                            "bundle " (active) " on the same events"
                        } @else {
                            "the locally trained models"
                        }
                        ". A significant regression triggers an automatic rollback."
                    }
                    (None, _) => {
                        "Shared bundles come from retraining, or are created with "
                        code { "watchfire train" }
                        " and registered with " code { "watchfire bundle register FILE" } "."
                    }
                }
            }
        } }
    }
}

fn bundles(rollouts: &Rollouts, selected: Option<u64>, fresh: &Html) -> Html {
    html! {
        section.panel #bundles aria-labelledby="ladder-title" {
            header {
                h2 #ladder-title { "Bundles" }
                span.more { "staged rollout" } (fresh)
            }

            @if rollouts.latest.bundles.is_empty() {
                (empty_state(
                    "model",
                    "",
                    "No model bundles",
                    &html! { "Nodes train their own models once they have seen enough events." },
                ))
            } @else {
                div.scroll { table.ladder {
                    thead { tr {
                        th scope="col" { "Bundle" }
                        @for (_, title) in STAGES { th scope="col" { (title) } }
                        th scope="col" { "Stage" }
                    } }
                    tbody #ladder data-hold {
                        @for (version, bundle) in rollouts.latest.bundles.iter().rev() {
                            (bundle_row(*version, bundle, selected == Some(*version)))
                        }
                    }
                } }
            }
        }
    }
}

fn bundle_row(version: u64, bundle: &BundleView, is_chosen: bool) -> Html {
    // Keep the last step of each kind, since a bundle can be rolled back and promoted again.
    let done: BTreeMap<&str, &str> =
        bundle.steps.iter().map(|(step, evidence)| (&**step, &**evidence)).collect();
    // The furthest stage that the bundle has ever reached. A step's name starts with its stage.
    let reached = STAGES
        .iter()
        .rposition(|(stage, _)| done.keys().any(|step| step.starts_with(stage.name())));
    let current = STAGES.iter().position(|(stage, _)| *stage == bundle.stage);
    let class = match &bundle.stage {
        RolloutStage::Active => "ok",
        RolloutStage::Canary | RolloutStage::Shadow => "high",
        _ => "soft",
    };

    html! {
        tr id={ "bundle-" (version) } tabindex="-1" data-row
            aria-current=[is_chosen.then_some("true")]
        {
            th scope="row" {
                a.name href={ "/models?bundle=" (version) } { (version) }
                " " span.soft.mono { (bundle.hash.get(..8).unwrap_or_default()) }
            }

            @for (index, (stage, _)) in STAGES.iter().enumerate() {
                @let is_past = reached.is_some_and(|reached| index <= reached);
                @let class = match (current == Some(index), is_past) {
                    (true, _) => "step here",
                    (_, true) if reached == Some(index) => "step past end",
                    (_, true) => "step past",
                    _ => "step none",
                };
                td class=(class) {
                    i {}
                    span {
                        @match stage {
                            RolloutStage::Registered => {
                                (plural(bundle.ready.len() as u64, "node is", "nodes are")) " ready"
                            }
                            RolloutStage::Canary => {
                                (bundle.region.as_deref().unwrap_or("done"))
                            }
                            _ => { "done" }
                        }
                    }
                }
            }

            td class=(class) {
                (bundle.stage) @if bundle.auto { " " span.soft { "automatic rollout" } }
            }
        }
    }
}

/// Sums all nodes' comparisons of a bundle with the one it would replace.
fn total_comparisons(version: u64, rollouts: &Rollouts) -> PairedCounts {
    let mut sum = PairedCounts::default();
    let nodes = rollouts.nodes.values().flatten();
    for report in
        nodes.flat_map(|status| &status.reports).filter(|report| report.version == version)
    {
        sum.add(&report.pairs);
    }
    sum
}

/// Renders a measurement against its limit. `part` is the fraction of the limit that it reaches.
/// The limit is marked at 95% of the bar, so that an excess is visible.
fn gauge(name: &str, value: String, part: f64, limit: String) -> Html {
    html! {
        tr {
            th scope="row" { (name) } td.r { b { (value) } }
            td.bar { (bar(part * 0.95, Some(0.95), if part >= 1.0 { "odd" } else { "v" })) }
            td.soft { (limit) }
        }
    }
}

/// Renders the three measurements by which a bundle is rolled back.
fn gauges(pairs: &PairedCounts) -> Html {
    // `lacking` counts the events that miss a detector's score, and `micros` the scoring time, with
    // this bundle. `lacked` and `took` are the same for the current models.
    let share = |some: u64| some as f64 / pairs.rows.max(1) as f64;
    let per_event = |micros: u64| micros as f64 / pairs.rows.max(1) as f64;
    let max_micros = (per_event(pairs.took) * MAX_SLOWDOWN as f64).max(SLOW_MICROS as f64);
    let percent = |part: f64| format!("{:.2}%", part * 100.0);
    let extra_missing = (share(pairs.lacking) - share(pairs.lacked)).max(0.0);

    html! {
        table.plain.gauges { tbody {
            (gauge(
                "Alerts only with this bundle",
                percent(share(pairs.new)),
                share(pairs.new) / MIN_TOLERATED_ALARM_RATE,
                format!("limit {}", percent(MIN_TOLERATED_ALARM_RATE)),
            ))
            (gauge(
                "Increase in events missing a detector's score",
                percent(extra_missing),
                extra_missing / MAX_EXTRA_MISSING_RATE,
                format!("limit {}", percent(MAX_EXTRA_MISSING_RATE)),
            ))
            (gauge(
                "Time per event",
                format!("{:.0} µs", per_event(pairs.micros)),
                per_event(pairs.micros) / max_micros,
                format!("limit {max_micros:.0} µs"),
            ))
        } }
    }
}

fn evidence(version: u64, rollouts: &Rollouts, fresh: &Html) -> Html {
    let pairs = total_comparisons(version, rollouts);
    html! {
        section.panel #evidence aria-labelledby="evidence-title" {
            header { h2 #evidence-title { "Bundle " (version) " vs. current models" } (fresh) }

            div.body {
                @if pairs.rows == 0 {
                    p.soft {
                        "No data yet. Events are compared only in the shadow and canary stages."
                    }
                } @else {
                    (gauges(&pairs))
                    p.note {
                        (plural(pairs.rows, "event was", "events were")) " scored by both; "
                        (number(pairs.both)) " alerted with both, " (number(pairs.gone))
                        " only with the current models. Percentages are of all these events. The \
                         bundle is rolled back if it clearly exceeds a limit."
                    }
                }

                @if let Some(bundle) = rollouts.latest.bundles.get(&version) {
                    details.deeper {
                        summary { "Rollout history" }
                        ol {
                            @for (step, reason) in &bundle.steps {
                                li {
                                    b { (visible(step)) } " "
                                    (visible(&truncate(&describe_evidence(reason), 300)))
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn usage_panel(rollouts: &Rollouts, fresh: &Html) -> Html {
    let mut regions: BTreeMap<&str, Vec<&RolloutStatus>> = BTreeMap::new();
    for status in rollouts.nodes.values().flatten() {
        regions.entry(&status.region).or_default().push(status);
    }
    let unreachable = rollouts.nodes.iter().filter(|(_, result)| result.is_err());
    let unreachable: Vec<&str> = unreachable.map(|(name, _)| &**name).collect();

    let bundle_names = |nodes: &[&RolloutStatus]| {
        let name = |version: Option<u64>| {
            version.map_or("local models".into(), |version| format!("bundle {version}"))
        };
        let names: BTreeSet<String> = nodes.iter().map(|status| name(status.uses)).collect();
        Vec::from_iter(names).join(", ")
    };

    html! {
        section.panel #uses aria-labelledby="uses-title" {
            header { h2 #uses-title { "Models by node" } (fresh) }

            ul.body.works.uses {
                @for (region, nodes) in &regions {
                    li {
                        b { (region) }
                        svg width=(nodes.len().min(10) * 15) height="13" aria-hidden="true" {
                            @for (index, status) in nodes.iter().take(10).enumerate() {
                                @let is_new =
                                    status.uses.is_some() && status.uses != rollouts.latest.active;
                                rect class=(if is_new { "new" } else { "v" })
                                    x=(format!("{}.5", index * 15)) y=".5" width="12" height="12"
                                    rx="2.5"
                                {
                                    title { (status.name) }
                                }
                            }
                        }
                        span { (bundle_names(nodes)) }
                    }
                }

                @if !unreachable.is_empty() {
                    li.bad { b {} span { (unreachable.join(", ")) ": unreachable" } }
                }
            }
        }
    }
}

/// A rollout step that the page offers.
struct OfferedStep {
    /// The form value: the stage that the step leads to.
    stage: &'static str,
    name: String,
    step: BundleStep,
}

/// Returns the region with the fewest reachable nodes.
fn smallest_region(rollouts: &Rollouts) -> Option<String> {
    let mut regions: BTreeMap<&str, usize> = BTreeMap::new();
    for status in rollouts.nodes.values().flatten() {
        *regions.entry(&status.region).or_default() += 1;
    }
    regions.into_iter().min_by_key(|(_, nodes)| *nodes).map(|(region, _)| region.to_owned())
}

/// Returns the steps that can follow a bundle's stage. A canary is offered in the smallest region,
/// where it affects the fewest nodes.
fn available_steps(bundle: &BundleView, rollouts: &Rollouts) -> Vec<OfferedStep> {
    let offer = |stage, name: &str, step| OfferedStep { stage, name: name.to_owned(), step };
    let back = offer("rolled-back", "Roll back", BundleStep::Rollback);
    let active = offer("active", "Activate", BundleStep::Activate);

    match &bundle.stage {
        RolloutStage::Registered | RolloutStage::RolledBack | RolloutStage::Former => {
            vec![offer("shadow", "Shadow", BundleStep::Shadow)]
        }
        RolloutStage::Shadow => {
            let canary = smallest_region(rollouts).map(|region| {
                offer("canary", &format!("Canary in {region}"), BundleStep::Canary(region))
            });
            canary.into_iter().chain([back]).collect()
        }
        RolloutStage::Canary => vec![active, back],
        RolloutStage::Active => vec![back],
        _ => Vec::new(),
    }
}

fn steps_panel(
    request: &PageRequest,
    version: u64,
    bundle: &BundleView,
    rollouts: &Rollouts,
) -> Html {
    let steps = available_steps(bundle, rollouts);
    let selected = steps.iter().find(|offered| offered.stage == request.param("step"));
    let can_write = request.can_write(Resource::Bundles);

    html! {
        section.panel #steps aria-labelledby="steps-title" {
            header { h2 #steps-title { "Bundle " (version) } }

            div.body.stack {
                @if steps.is_empty() {
                    p.soft { "No rollout step is available." }
                } @else {
                    form method="get" action="/models" data-auto {
                        input type="hidden" name="bundle" value=(version);
                        div.seg role="radiogroup" aria-label="Step" {
                            @for OfferedStep { stage, name, .. } in &steps {
                                label {
                                    input type="radio" name="step" value=(stage)
                                        checked[*stage == request.param("step")];
                                    (name)
                                }
                            }
                        }
                        noscript { button.btn { "Show plan" } }
                    }
                }

                @if let Some(OfferedStep { stage, name, step }) = selected {
                    form.stack method="post" action="/do/bundle" {
                        input type="hidden" name="version" value=(version);
                        input type="hidden" name="stage" value=(stage);
                        @if let BundleStep::Canary(region) = step {
                            input type="hidden" name="region" value=(region);
                        }
                        input type="hidden" name="back" value={ "/models?bundle=" (version) };
                        div.plan {
                            h3 { "Impact" }
                            ul { li {
                                @match rollouts.plan(version, step) {
                                    Ok(description) => { (visible(&description)) "." }
                                    Err(reason) => { (visible(&reason.to_string())) }
                                }
                            } }
                        }
                        (reason_field("misses the port 3389 case"))
                        div.acts { button.btn.main disabled[!can_write] { (name) } }
                    }
                }

                @if !can_write {
                    p.soft { "Your role " (request.role) " lacks permission; ask an ML engineer." }
                }
            }
        }
    }
}
