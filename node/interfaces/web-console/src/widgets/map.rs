//! The region connectivity diagram: a box per region and an arrow per link direction.

use maud::{Html, html};
use std::collections::BTreeMap;
use std::f64::consts::PI;

const WIDTH: f64 = 400.0;
const HEIGHT: f64 = 212.0;
const BOX_WIDTH: f64 = 112.0;
const BOX_HEIGHT: f64 = 48.0;

/// With more regions than this, only the table is shown.
pub const MAX_REGIONS: usize = 8;

/// A region in the diagram.
pub struct RegionBox<'a> {
    pub name: &'a str,
    pub note: String,
    pub is_unhealthy: bool,
}

/// Whether each directed link is up, keyed by (from, to) region.
pub type LinkStates<'a> = BTreeMap<(&'a str, &'a str), bool>;

#[derive(Clone, Copy)]
struct Point {
    x: f64,
    y: f64,
}

/// Returns the center of one of `count` boxes.
fn center(index: usize, count: usize) -> Point {
    // Two boxes go side by side, and a third goes below them. More form an ellipse.
    const FEW: [Point; 3] =
        [Point { x: 86.0, y: 34.0 }, Point { x: 314.0, y: 34.0 }, Point { x: 200.0, y: 174.0 }];

    match count {
        1 => Point { x: WIDTH / 2.0, y: HEIGHT / 2.0 },
        2 => Point { x: FEW[index].x, y: HEIGHT / 2.0 },
        3 => FEW[index],
        _ => {
            let angle = 2.0 * PI * index as f64 / count as f64 - PI / 2.0;
            let radius_x = (WIDTH - BOX_WIDTH) / 2.0 - 4.0;
            let radius_y = (HEIGHT - BOX_HEIGHT) / 2.0 - 4.0;
            Point {
                x: WIDTH / 2.0 + radius_x * angle.cos(),
                y: HEIGHT / 2.0 + radius_y * angle.sin(),
            }
        }
    }
}

/// Returns the endpoints of an arrow between two boxes, offset sideways so that the two directions
/// do not overlap.
fn arrow_ends(from: Point, to: Point) -> [Point; 2] {
    let dx = to.x - from.x;
    let dy = to.y - from.y;
    let length = dx.hypot(dy).max(1.0);
    let unit = Point { x: dx / length, y: dy / length };

    // The distance from a box's center to 5 units beyond its border, in this direction. The lower
    // bound of 1e-6 avoids a division by zero.
    let to_side = (BOX_WIDTH / 2.0 + 5.0) / unit.x.abs().max(1e-6);
    let to_top = (BOX_HEIGHT / 2.0 + 5.0) / unit.y.abs().max(1e-6);
    let border = to_side.min(to_top);

    // 7 units at a right angle to the arrow.
    let aside = Point { x: -unit.y * 7.0, y: unit.x * 7.0 };
    [
        Point { x: from.x + unit.x * border + aside.x, y: from.y + unit.y * border + aside.y },
        Point { x: to.x - unit.x * border + aside.x, y: to.y - unit.y * border + aside.y },
    ]
}

/// Draws the link between two box centers, crossed out if it is down.
fn link_arrow(from: Point, to: Point, is_up: bool) -> Html {
    let [start, end] = arrow_ends(from, to);
    let middle = Point { x: (start.x + end.x) / 2.0, y: (start.y + end.y) / 2.0 };

    html! {
        path class=(if is_up { "link" } else { "link cut" })
            marker-end=(if is_up { "url(#tip)" } else { "url(#tip-cut)" })
            d=(format!("M{:.1} {:.1}L{:.1} {:.1}", start.x, start.y, end.x, end.y)) {}
        @if !is_up {
            path.cross
                d=(format!("M{:.1} {:.1}l12 12m0-12l-12 12", middle.x - 6.0, middle.y - 6.0)) {}
        }
    }
}

pub fn map(regions: &[RegionBox<'_>], links: &LinkStates<'_>) -> Html {
    let position = |index: usize| center(index, regions.len());
    let down = links.iter().filter(|(_, is_up)| !**is_up);
    let broken: Vec<String> =
        down.map(|((from, to), _)| format!("link {from} to {to} is down")).collect();
    let label =
        if broken.is_empty() { "All regions are connected".into() } else { broken.join("; ") };

    html! {
        svg.map viewBox=(format!("0 0 {WIDTH} {HEIGHT}")) role="img" aria-label=(label) {
            defs {
                @for id in ["tip", "tip-cut"] {
                    marker id=(id) viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7"
                        markerHeight="7" orient="auto"
                    {
                        path d="M0 .8L7 4 0 7.2z" {}
                    }
                }
            }

            @for (from_index, from) in regions.iter().enumerate() {
                @for (to_index, to) in regions.iter().enumerate() {
                    @if let Some(&is_up) = links.get(&(from.name, to.name)) {
                        (link_arrow(position(from_index), position(to_index), is_up))
                    }
                }
            }

            @for (index, region) in regions.iter().enumerate() {
                @let Point { x, y } = position(index);
                g class=(if region.is_unhealthy { "box bad" } else { "box" }) {
                    rect x=(format!("{:.1}", x - BOX_WIDTH / 2.0))
                        y=(format!("{:.1}", y - BOX_HEIGHT / 2.0)) width=(BOX_WIDTH)
                        height=(BOX_HEIGHT) rx="9" {}
                    text x=(format!("{x:.1}")) y=(format!("{:.1}", y - 3.0)) { (region.name) }
                    text.s x=(format!("{x:.1}")) y=(format!("{:.1}", y + 14.0)) { (region.note) }
                }
            }
        }
    }
}
