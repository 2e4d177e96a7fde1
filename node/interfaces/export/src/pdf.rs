//! A PDF report: charts of all findings, and a table of the most severe ones.

mod canvas;
pub mod evidence;
pub mod logo;
mod pages;
pub mod summary;

use crate::{Exporter, Period};
use canvas::{Area, BLUE, Canvas, Colour, Font, GREY, INK, MARGIN, PAGE_HEIGHT, PAGE_WIDTH};
use coordination::control_log::tenants::Brand;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::{Severity, Timestamp};
use formatting::{plural, time};
use pipeline::findings::view::status_name;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The findings in the table, which fill twenty pages.
pub const MAX_LISTED_IN_PDF: usize = 1_000;

const MAX_CLASSES: usize = 10;
const MAX_TIME_BARS: i64 = 48;

const ROW_HEIGHT: f32 = 14.0;
const WIDTH: f32 = PAGE_WIDTH - 2.0 * MARGIN;

/// A column of the table of findings.
struct Column {
    heading: &'static str,
    /// The distance from the left margin, in points.
    left: f32,
    chars: usize,
}

const COLUMNS: [Column; 7] = [
    Column { heading: "ID", left: 0.0, chars: 8 },
    Column { heading: "Severity", left: 42.0, chars: 13 },
    Column { heading: "Last seen (UTC)", left: 104.0, chars: 16 },
    Column { heading: "Finding", left: 180.0, chars: 26 },
    Column { heading: "Host or account", left: 298.0, chars: 29 },
    Column { heading: "Events", left: 430.0, chars: 8 },
    Column { heading: "Status", left: 468.0, chars: 11 },
];

/// One bar of a horizontal bar chart.
struct Bar<'a> {
    label: &'a str,
    count: u64,
    colour: Colour,
}

const fn colour(severity: Severity) -> Colour {
    match severity {
        Severity::Critical => [0.55, 0.05, 0.15],
        Severity::High => [0.82, 0.25, 0.1],
        Severity::Medium => [0.75, 0.52, 0.0],
        Severity::Low => BLUE,
        Severity::Informational => GREY,
    }
}

fn format_hour(hour: i64) -> String {
    format_minute(Timestamp::from_micros(hour * 3_600_000_000))
}

fn format_minute(at: Timestamp) -> String {
    time(at).replace('T', " ").chars().take(16).collect()
}

/// The counts and rows of a report. It is drawn at the end.
#[derive(Default)]
pub struct Report {
    now: Timestamp,
    period: Period,
    brand: Brand,
    closed: u64,
    by_severity: BTreeMap<Severity, u64>,
    by_class: BTreeMap<String, u64>,
    /// The findings by the hour of their first event, counted from the Unix epoch.
    by_hour: BTreeMap<i64, u64>,
    /// The first findings that were written. The caller writes the most severe first.
    rows: Vec<(Severity, [String; COLUMNS.len()])>,
}

impl Report {
    pub fn new(now: Timestamp, period: Period, brand: Brand) -> Self {
        Self { now, period, brand, ..Self::default() }
    }

    fn total(&self) -> u64 {
        self.by_severity.values().sum()
    }

    fn draw_summary(&self, page: &mut Canvas) {
        self.draw_heading(page);
        if self.total() == 0 {
            return;
        }

        let top = draw_bars(page, 135.0, "By severity", &self.severity_bars());
        let top = self.draw_timeline(page, top);
        draw_bars(page, top, "By type", &self.class_bars());
    }

    fn draw_heading(&self, page: &mut Canvas) {
        let Period { since, before } = self.period;
        let bound =
            |at: Option<Timestamp>, word| at.map(|at| format!(" {word} {}", format_minute(at)));
        let period = [bound(since, "since"), bound(before, "before")];
        let period: String = period.into_iter().flatten().collect();
        let total = plural(self.total(), "finding", "findings");
        let counts = format!("{total}{period}, {} closed", self.closed);
        let created = format!("Created {}. All times are in UTC.", format_minute(self.now));

        page.text(MARGIN, 60.0, Font::Bold(20.0), INK, "Watchfire findings");
        page.text(MARGIN, 82.0, Font::Plain(11.0), INK, &counts);
        page.text(MARGIN, 97.0, Font::Plain(9.0), GREY, &created);
    }

    fn severity_bars(&self) -> Vec<Bar<'_>> {
        let bar = |severity: Severity| Bar {
            label: severity.name(),
            count: self.by_severity.get(&severity).copied().unwrap_or(0),
            colour: colour(severity),
        };
        Severity::ALL.into_iter().rev().map(bar).collect()
    }

    /// Returns the most frequent classes, followed by one bar for all others.
    fn class_bars(&self) -> Vec<Bar<'_>> {
        let mut bars: Vec<_> = self
            .by_class
            .iter()
            .map(|(label, &count)| Bar { label, count, colour: BLUE })
            .collect();
        bars.sort_by_key(|bar| Reverse(bar.count));

        let others: u64 = bars.drain(bars.len().min(MAX_CLASSES)..).map(|bar| bar.count).sum();
        if others > 0 {
            bars.push(Bar { label: "Others", count: others, colour: GREY });
        }
        bars
    }

    /// Draws the findings over time, and returns the top of the next chart.
    fn draw_timeline(&self, page: &mut Canvas, top: f32) -> f32 {
        const HEIGHT: f32 = 120.0;
        let hours = || self.by_hour.keys().copied();
        let first = hours().next().unwrap_or(0);
        let last = hours().next_back().unwrap_or(0);
        // The hours per bar.
        let step = (last - first) / MAX_TIME_BARS + 1;
        let mut bars = vec![0; ((last - first) / step + 1) as usize];
        for (hour, count) in &self.by_hour {
            bars[((hour - first) / step) as usize] += count;
        }

        let most = bars.iter().copied().max().unwrap_or(1);
        let base = top + 28.0 + HEIGHT;
        let unit = plural(step as u64, "hour", "hours");
        page.text(MARGIN, top, Font::Bold(12.0), INK, "Over time");
        let legend =
            format!("Each bar is {unit}. The highest has {}.", plural(most, "finding", "findings"));
        page.text(MARGIN, top + 15.0, Font::Plain(9.0), GREY, &legend);

        let width = (WIDTH / bars.len() as f32).min(40.0);
        for (index, count) in bars.iter().enumerate() {
            let left = MARGIN + index as f32 * width;
            let height = HEIGHT * *count as f32 / most as f32;
            page.rectangle(Area { left, top: base - height, width: width * 0.85, height }, BLUE);
        }

        page.rectangle(Area { left: MARGIN, top: base, width: WIDTH, height: 0.5 }, GREY);
        let span = format!("{} to {}", format_hour(first), format_hour(last + 1));
        page.text(MARGIN, base + 13.0, Font::Plain(9.0), GREY, &span);
        base + 48.0
    }

    fn draw_table(&self, pages: &mut Vec<Canvas>) {
        let title = match self.rows.len() as u64 {
            listed if listed < self.total() => format!("The {listed} most severe findings"),
            _ => "All findings, most severe first".into(),
        };

        // The headings and the footer take 140 points of each page.
        for rows in self.rows.chunks(((PAGE_HEIGHT - 140.0) / ROW_HEIGHT) as usize) {
            let mut page = Canvas::default();
            page.text(MARGIN, 55.0, Font::Bold(12.0), INK, &title);
            for Column { heading, left, .. } in COLUMNS {
                page.text(MARGIN + left, 78.0, Font::Bold(8.0), INK, heading);
            }
            page.rectangle(Area { left: MARGIN, top: 82.0, width: WIDTH, height: 0.5 }, GREY);

            for (index, (severity, cells)) in rows.iter().enumerate() {
                let top = 94.0 + index as f32 * ROW_HEIGHT;
                for (cell, Column { heading, left, chars }) in cells.iter().zip(COLUMNS) {
                    let ink = if heading == "Severity" { colour(*severity) } else { INK };
                    page.text(MARGIN + left, top, Font::Cell(chars), ink, cell);
                }
            }
            pages.push(page);
        }
    }
}

/// Draws a horizontal bar chart, and returns the top of the next chart.
fn draw_bars(page: &mut Canvas, top: f32, title: &str, bars: &[Bar<'_>]) -> f32 {
    const LABEL_WIDTH: f32 = 150.0;
    page.text(MARGIN, top, Font::Bold(12.0), INK, title);

    let most = bars.iter().map(|bar| bar.count).max().unwrap_or(0).max(1);
    let mut baseline = top;
    for Bar { label, count, colour } in bars {
        baseline += 19.0;
        let length = (WIDTH - LABEL_WIDTH - 50.0) * *count as f32 / most as f32;
        let left = MARGIN + LABEL_WIDTH;
        page.text(MARGIN, baseline, Font::Plain(9.0), INK, label);
        page.rectangle(Area { left, top: baseline - 10.0, width: length, height: 13.0 }, *colour);
        page.text(left + length + 5.0, baseline, Font::Plain(9.0), INK, &count.to_string());
    }
    baseline + 38.0
}

impl Exporter for Report {
    /// Counts the next page of findings. It returns no bytes, because the charts need all findings,
    /// so `finish` returns the whole file.
    fn write(&mut self, findings: &[ReplicatedFinding]) -> Vec<u8> {
        for finding in findings {
            let severity = finding.effective_severity();
            self.closed += u64::from(finding.status() == TriageStatus::Closed);
            *self.by_severity.entry(severity).or_default() += 1;
            *self.by_class.entry(finding.display_name().to_string()).or_default() += 1;
            *self.by_hour.entry(finding.first_seen.hour()).or_default() += 1;

            if self.rows.len() < MAX_LISTED_IN_PDF {
                let cells = [
                    format!("{:.8}", finding.id.to_string()),
                    severity.name().to_owned(),
                    format_minute(finding.last_seen),
                    finding.display_name().to_string(),
                    finding.entity.to_string(),
                    finding.verdicts().to_string(),
                    status_name(finding.status()).to_owned(),
                ];
                self.rows.push((severity, cells));
            }
        }
        Vec::new()
    }

    fn finish(&mut self) -> Vec<u8> {
        let mut pages = vec![Canvas::default()];
        self.draw_summary(&mut pages[0]);
        self.draw_table(&mut pages);
        canvas::document("Watchfire findings", &self.brand, pages)
    }
}
