//! The world map of the listed incidents, with a circle for each country that they come from.
//!
//! The outline and the countries' positions are compiled in, so the map needs no network. They are
//! derived from Natural Earth; see `world/README.md`.

use super::url_with;
use crate::PageRequest;
use domain::{Filings, Severity};
use formatting::{number, plural};
use incidents::IncidentRecord;
use maud::{Html, html};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The land as SVG path data, within [`VIEW_BOX`].
const LAND: &str = include_str!("world/land.txt");

/// One line for each country: its code, x, y and name.
const PLACES: &str = include_str!("world/countries.txt");

const VIEW_BOX: &str = "0 0 1080 432";

const MIN_RADIUS: f64 = 4.0;
const MAX_RADIUS: f64 = 18.0;

/// The name of a country and its position on the map.
struct Place {
    x: &'static str,
    y: &'static str,
    name: &'static str,
}

impl Place {
    fn find(code: &str) -> Option<Self> {
        let line = PLACES.lines().find_map(|line| line.strip_prefix(code)?.strip_prefix(' '))?;
        let mut fields = line.splitn(3, ' ');
        Some(Self { x: fields.next()?, y: fields.next()?, name: fields.next()? })
    }
}

/// The incidents that come from one country.
struct Country {
    code: String,
    /// `None` for a few small territories, which are only listed.
    place: Option<Place>,
    incidents: u64,
    /// The incidents of high or critical severity.
    severe: u64,
}

impl Country {
    fn new(code: &str) -> Self {
        Self { code: code.to_owned(), place: Place::find(code), incidents: 0, severe: 0 }
    }

    fn name(&self) -> &str {
        self.place.as_ref().map_or(self.code.as_str(), |place| place.name)
    }

    /// Returns the URL of the current list, narrowed to this country.
    fn url(&self, request: &PageRequest) -> String {
        let term = format!("source_country:{}", self.code);
        let query = match request.param("q").trim() {
            current if current.is_empty() || current == term => term,
            current => format!("({current}) {term}"),
        };
        url_with(request, "q", &query)
    }
}

/// Returns a country code in upper case. Logs can supply any text as the country, and this keeps
/// it out of searches and bounds the number of rows.
fn parse_code(text: &str) -> Option<String> {
    let is_code = text.len() == 2 && text.bytes().all(|byte| byte.is_ascii_alphabetic());
    is_code.then(|| text.to_ascii_uppercase())
}

/// Returns the codes of the countries that an incident's events come from.
fn source_countries(incident: &IncidentRecord, filings: &Filings) -> BTreeSet<String> {
    incident
        .findings()
        .filter_map(|id| filings.get(&id))
        .flat_map(|filing| filing.terms.source_countries())
        .filter_map(parse_code)
        .collect()
}

pub fn render(request: &PageRequest, incidents: &[&IncidentRecord], filings: &Filings) -> Html {
    let mut by_code = BTreeMap::<String, Country>::new();
    let mut unlocated = 0;
    for incident in incidents {
        let codes = source_countries(incident, filings);
        unlocated += u64::from(codes.is_empty());
        for code in codes {
            let country = by_code.entry(code).or_insert_with_key(|code| Country::new(code));
            country.incidents += 1;
            country.severe += u64::from(incident.summary.severity >= Severity::High);
        }
    }

    // This order also draws the small circles on top of the large ones.
    let mut countries: Vec<Country> = by_code.into_values().collect();
    countries.sort_by_key(|country| Reverse(country.incidents));

    html! {
        section.panel #world aria-labelledby="world-title" {
            header {
                h2 #world-title { "Incidents by country of origin" }
                @if unlocated > 0 { span.more { (number(unlocated)) " without a country" } }
            }
            @if countries.is_empty() {
                p.none {
                    "No listed incident has a country of origin. To locate the addresses in new "
                    "events, add a GeoIP database with " code { "watchfire context add" } "."
                }
            } @else {
                div.body.world { (draw(request, &countries)) (table(request, &countries)) }
                p.foot {
                    span {
                        "An incident counts for each country that it comes from. Red marks a "
                        "country with a High or Critical incident."
                    }
                    span { "Made with Natural Earth" }
                }
            }
        }
    }
}

fn draw(request: &PageRequest, countries: &[Country]) -> Html {
    let most = countries.iter().map(|country| country.incidents).max().unwrap_or(1);
    // The area of a circle is proportional to its count.
    let radius = |count: u64| (MAX_RADIUS * (count as f64 / most as f64).sqrt()).max(MIN_RADIUS);

    html! {
        // The table has the same links for keyboards and screen readers.
        svg viewBox=(VIEW_BOX) aria-hidden="true" {
            path.land d=(LAND) {}
            @for country in countries {
                @if let Some(place) = &country.place {
                    @let count = plural(country.incidents, "incident", "incidents");
                    a href=(country.url(request)) tabindex="-1" {
                        title { (place.name) ": " (count) }
                        circle.severe[country.severe > 0] cx=(place.x) cy=(place.y)
                            r=(format!("{:.1}", radius(country.incidents))) {}
                    }
                }
            }
        }
    }
}

fn table(request: &PageRequest, countries: &[Country]) -> Html {
    html! {
        div { table.plain {
            thead { tr {
                th scope="col" { "Country" }
                th.r scope="col" { "Incidents" } th.r scope="col" { "High or above" }
            } }
            tbody {
                @for country in countries {
                    tr {
                        th scope="row" { a href=(country.url(request)) { (country.name()) } }
                        td.r { (number(country.incidents)) }
                        td.r { (number(country.severe)) }
                    }
                }
            }
        } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_place_is_on_the_map() {
        for line in PLACES.lines() {
            let place = Place::find(&line[..2]).unwrap();
            assert!(place.x.parse::<u16>().unwrap() <= 1080, "{line}");
            assert!(place.y.parse::<u16>().unwrap() <= 432, "{line}");
        }
    }

    #[test]
    fn only_two_letters_are_a_code() {
        assert_eq!(parse_code("de").as_deref(), Some("DE"));
        for text in ["", "é", "*)", "DE OR x"] {
            assert_eq!(parse_code(text), None, "{text}");
        }
    }
}
