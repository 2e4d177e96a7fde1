//! Draws an attack for the console and the HTML report: one lane per host and account, numbered
//! steps along the time axis, and arrows for the movement between lanes.
//!
//! A *step* is a rule match or a model alert, and a *lane* is a horizontal line. `layout` chooses
//! which of them fit.

mod layout;

use domain::entity::Entity;
use domain::timeline::Step;
use formatting::{severity_key, time, truncate, visible};
use layout::{Layout, PlacedStep};
use maud::{Html, html};

const WIDTH: f64 = 900.0;
const LABEL_WIDTH: f64 = 215.0;
const MARGIN: f64 = 32.0;
const LANE_HEIGHT: f64 = 34.0;
const AXIS_HEIGHT: f64 = 32.0;
const RADIUS: f64 = 9.0;

/// The least distance between two steps, and between two labels of the axis.
const STEP_DISTANCE: f64 = 2.0 * RADIUS + 2.0;
const TICK_DISTANCE: f64 = 70.0;

const MAX_LABEL_CHARS: usize = 22;

/// Renders the picture and its legend, or nothing without steps. `link` gives a lane's page.
pub fn attack_picture<'a>(
    steps: impl IntoIterator<Item = &'a Step>,
    parties: &[domain::Party],
    link: &dyn Fn(&Entity) -> Option<String>,
) -> Html {
    let layout = Layout::new(steps, parties);
    if layout.steps.is_empty() {
        return html! {};
    }
    let positions = positions(&layout.steps);
    let height = layout.lanes.len() as f64 * LANE_HEIGHT;

    html! {
        figure.attack-picture {
            div tabindex="0" role="group" aria-label="Steps of the attack by host and account" {
                svg viewBox={ "0 0 " (WIDTH) " " (height + AXIS_HEIGHT) } {
                    @for entity in &layout.lanes {
                        (lane(entity, level(&layout, entity), link(entity)))
                    }
                    (axis(&layout.steps, &positions, height))
                    @for (index, placed) in layout.steps.iter().enumerate() {
                        (step(&layout, placed, index + 1, positions[index]))
                    }
                }
            }
            (legend(&layout))
        }
    }
}

/// Returns each step's x coordinate. An attack consists of bursts, which a linear axis would
/// pile up, so the distances grow with the logarithm of the pauses.
fn positions(steps: &[PlacedStep<'_>]) -> Vec<f64> {
    let pause = |pair: &[PlacedStep<'_>]| pair[1].step.time.since(pair[0].step.time).ln_1p();
    let pauses: Vec<f64> = steps.windows(2).map(pause).collect();
    let spare = WIDTH - LABEL_WIDTH - 2.0 * MARGIN - STEP_DISTANCE * pauses.len() as f64;
    let scale = spare / pauses.iter().sum::<f64>().max(1.0);

    let mut x = LABEL_WIDTH + MARGIN;
    let mut positions = vec![x];
    for pause in pauses {
        x += STEP_DISTANCE + pause * scale;
        positions.push(x.round());
    }
    positions
}

/// Returns the y coordinate of an entity's lane.
fn level(layout: &Layout<'_>, entity: &Entity) -> f64 {
    let index = layout.lanes.iter().position(|lane| lane == entity).unwrap_or_default();
    (index as f64 + 0.5) * LANE_HEIGHT
}

fn lane(entity: &Entity, y: f64, url: Option<String>) -> Html {
    let kind = if matches!(entity, Entity::User(_)) { "account" } else { "host" };
    let name = visible(&entity.to_string());
    let label = html! { text.party x="52" y=(y) { (truncate(&name, MAX_LABEL_CHARS)) } };
    html! {
        g data-lane=(name) {
            title { (name) }
            text y=(y) { (kind) }
            @if let Some(url) = url { a href=(url) { (label) } } @else { (label) }
            path.rail d={ "M" (LABEL_WIDTH) " " (y) "H" (WIDTH) } {}
        }
    }
}

/// Returns the date and the time of day of a step. A relative time has no date.
fn date_and_clock(step: &Step) -> (String, String) {
    let full = time(step.time);
    let (date, clock) = full.split_once('T').unwrap_or(("", &full));
    (date.to_owned(), clock.trim_end_matches('Z').to_owned())
}

/// Labels the steps with their times, as far as the labels do not overlap. A date appears only
/// where it changes.
fn axis(steps: &[PlacedStep<'_>], positions: &[f64], top: f64) -> Html {
    let mut ticks = Vec::new();
    let mut last_x = 0.0;
    let mut last_date = String::new();
    for (placed, &x) in steps.iter().zip(positions) {
        if x - last_x < TICK_DISTANCE {
            continue;
        }
        let (date, clock) = date_and_clock(placed.step);
        ticks.push(html! {
            path.rail d={ "M" (x) " " (top - 5.0) "v6" } {}
            text.centered x=(x) y=(top + 9.0) { (clock) }
            @if date != last_date { text.centered x=(x) y=(top + 23.0) { (date) } }
        });
        last_x = x;
        last_date = date;
    }
    html! {
        text y=(top + 9.0) { "UTC; pauses are shortened" }
        @for tick in ticks { (tick) }
    }
}

/// Draws a step as a numbered circle on its lane, with a line to the acting account, and arrows
/// from and to the other hosts involved.
fn step(layout: &Layout<'_>, placed: &PlacedStep<'_>, number: usize, x: f64) -> Html {
    let Step { cause, summary, .. } = placed.step;
    let y = level(layout, &placed.lane);
    html! {
        g class=(severity_key(cause.severity)) {
            title { (time(placed.step.time)) " " (visible(&cause.title)) "\n" (visible(summary)) }
            @if let Some(account) = &placed.account {
                @let account_y = level(layout, account);
                path.acting d={ "M" (x) " " (y) "V" (account_y) } {}
                circle cx=(x) cy=(account_y) r="3" {}
            }
            // An incoming arrow stops at the step's circle. An outgoing one reaches the other lane.
            @if let Some(from) = &placed.from { (arrow(x, level(layout, from), y, RADIUS)) }
            @if let Some(to) = &placed.to { (arrow(x, y, level(layout, to), 0.0)) }
            circle cx=(x) cy=(y) r=(RADIUS) {}
            text.centered.ordinal x=(x) y=(y) { (number) }
        }
    }
}

/// Draws a vertical arrow that ends `clearance` before `to`.
fn arrow(x: f64, from: f64, to: f64, clearance: f64) -> Html {
    let direction = (to - from).signum();
    let tip = to - direction * (clearance + 1.0);
    let barb = tip - direction * 6.0;
    let outline = format!("M{x} {from}V{tip}M{} {barb}L{x} {tip}L{} {barb}", x - 4.0, x + 4.0);
    html! {
        circle cx=(x) cy=(from) r="3" {}
        path.movement d=(outline) {}
    }
}

fn legend(layout: &Layout<'_>) -> Html {
    html! {
        figcaption {
            ol {
                @for PlacedStep { step, .. } in &layout.steps {
                    @let (_, clock) = date_and_clock(step);
                    li {
                        span.soft.num { (clock) } " "
                        b class=(severity_key(step.cause.severity))
                            title=(step.cause.severity.name())
                        {
                            (visible(&step.cause.title))
                        }
                        " " code { (visible(&step.summary)) }
                    }
                }
            }
            @if layout.has_omissions {
                p.soft { "Similar and less severe steps are only in the exported timeline." }
            }
        }
    }
}
