//! A PDF report: charts of all findings, and a table of the most severe ones.

mod canvas;
pub mod evidence;
pub mod logo;
mod pages;
pub mod summary;

use crate::{Exporter, Period};
use canvas::{BLUE, Canvas, Colour, Font, GREY, INK, MARGIN, PAGE_HEIGHT, PAGE_WIDTH};
use coordination::control_log::tenants::Brand;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::{Severity, Timestamp};
use pipeline::findings::view::status_name;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use text::{plural, time};

/// The findings in the table, which fill twenty pages.
pub const MAX_LISTED_IN_PDF: usize = 1_000;

const MAX_CLASSES: usize = 10;
const MAX_TIME_BARS: i64 = 48;

const ROW_HEIGHT: f32 = 14.0;
const WIDTH: f32 = PAGE_WIDTH - 2.0 * MARGIN;

/// The heading, offset and width in characters of each column.
const COLUMNS: [(&str, f32, usize); 7] = [
    ("ID", 0.0, 8),
    ("Severity", 42.0, 13),
    ("Last seen (UTC)", 104.0, 16),
    ("Finding", 180.0, 26),
    ("Host or account", 298.0, 29),
    ("Events", 430.0, 8),
    ("Status", 468.0, 11),
];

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
    by_hour: BTreeMap<i64, u64>,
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
        let bound =
            |at: Option<Timestamp>, word| at.map(|at| format!(" {word} {}", format_minute(at)));
        let period = [bound(self.period.0, "since"), bound(self.period.1, "before")];
        let period: String = period.into_iter().flatten().collect();
        let (total, closed) = (plural(self.total(), "finding", "findings"), self.closed);
        let created = format!("Created {}. All times are in UTC.", format_minute(self.now));
        page.text((MARGIN, 60.0), Font::Bold(20.0), INK, "Watchfire findings");
        page.text(
            (MARGIN, 82.0),
            Font::Plain(11.0),
            INK,
            &format!("{total}{period}, {closed} closed"),
        );
        page.text((MARGIN, 97.0), Font::Plain(9.0), GREY, &created);
        if self.total() == 0 {
            return;
        }
        let count = |severity| self.by_severity.get(&severity).copied().unwrap_or(0);
        let severities = Severity::ALL.into_iter().rev();
        let severities: Vec<_> = severities.map(|it| (it.name(), count(it), colour(it))).collect();
        let top = draw_bars(page, 135.0, "By severity", &severities);
        let top = self.draw_timeline(page, top);
        let mut classes: Vec<_> =
            self.by_class.iter().map(|(name, n)| (&**name, *n, BLUE)).collect();
        classes.sort_by_key(|(_, count, _)| Reverse(*count));
        let rest: u64 = classes.drain(classes.len().min(MAX_CLASSES)..).map(|it| it.1).sum();
        classes.extend((rest > 0).then_some(("Others", rest, GREY)));
        draw_bars(page, top, "By type", &classes);
    }

    /// Draws the findings over time, and returns the top of the next chart.
    fn draw_timeline(&self, page: &mut Canvas, top: f32) -> f32 {
        const HEIGHT: f32 = 120.0;
        let hours = || self.by_hour.keys().copied();
        let (first, last) = (hours().next().unwrap_or(0), hours().next_back().unwrap_or(0));
        let step = (last - first) / MAX_TIME_BARS + 1;
        let mut bars = vec![0; ((last - first) / step + 1) as usize];
        self.by_hour
            .iter()
            .for_each(|(hour, count)| bars[((hour - first) / step) as usize] += count);
        let (most, base) = (bars.iter().copied().max().unwrap_or(1), top + 28.0 + HEIGHT);
        let unit = plural(step as u64, "hour", "hours");
        page.text((MARGIN, top), Font::Bold(12.0), INK, "Over time");
        let legend =
            format!("Each bar is {unit}. The highest has {}.", plural(most, "finding", "findings"));
        page.text((MARGIN, top + 15.0), Font::Plain(9.0), GREY, &legend);
        let width = (WIDTH / bars.len() as f32).min(40.0);
        for (index, count) in bars.iter().enumerate() {
            let (left, height) =
                (MARGIN + index as f32 * width, HEIGHT * *count as f32 / most as f32);
            page.rectangle((left, base - height), (width * 0.85, height), BLUE);
        }
        page.rectangle((MARGIN, base), (WIDTH, 0.5), GREY);
        let span = format!("{} to {}", format_hour(first), format_hour(last + 1));
        page.text((MARGIN, base + 13.0), Font::Plain(9.0), GREY, &span);
        base + 48.0
    }

    fn draw_table(&self, pages: &mut Vec<Canvas>) {
        let title = match self.rows.len() as u64 {
            listed if listed < self.total() => format!("The {listed} most severe findings"),
            _ => "All findings, most severe first".into(),
        };
        for rows in self.rows.chunks(((PAGE_HEIGHT - 140.0) / ROW_HEIGHT) as usize) {
            let mut page = Canvas::default();
            page.text((MARGIN, 55.0), Font::Bold(12.0), INK, &title);
            for (heading, left, _) in COLUMNS {
                page.text((MARGIN + left, 78.0), Font::Bold(8.0), INK, heading);
            }
            page.rectangle((MARGIN, 82.0), (WIDTH, 0.5), GREY);
            for (index, (severity, cells)) in rows.iter().enumerate() {
                let top = 94.0 + index as f32 * ROW_HEIGHT;
                for (cell, (heading, left, width)) in cells.iter().zip(COLUMNS) {
                    let ink = if heading == "Severity" { colour(*severity) } else { INK };
                    page.text((MARGIN + left, top), Font::Cell(width), ink, cell);
                }
            }
            pages.push(page);
        }
    }
}

/// Draws a horizontal bar chart, and returns the top of the next chart.
fn draw_bars(page: &mut Canvas, top: f32, title: &str, bars: &[(&str, u64, Colour)]) -> f32 {
    const LABEL_WIDTH: f32 = 150.0;
    page.text((MARGIN, top), Font::Bold(12.0), INK, title);
    let most = bars.iter().map(|(_, count, _)| *count).max().unwrap_or(0).max(1);
    let mut baseline = top;
    for (label, count, colour) in bars {
        baseline += 19.0;
        let length = (WIDTH - LABEL_WIDTH - 50.0) * *count as f32 / most as f32;
        let left = MARGIN + LABEL_WIDTH;
        page.text((MARGIN, baseline), Font::Plain(9.0), INK, label);
        page.rectangle((left, baseline - 10.0), (length, 13.0), *colour);
        page.text((left + length + 5.0, baseline), Font::Plain(9.0), INK, &count.to_string());
    }
    baseline + 38.0
}

impl Exporter for Report {
    fn write(&mut self, findings: &[ReplicatedFinding]) -> Vec<u8> {
        for it in findings {
            let severity = it.effective_severity();
            self.closed += u64::from(it.status() == TriageStatus::Closed);
            *self.by_severity.entry(severity).or_default() += 1;
            *self.by_class.entry(it.name().to_string()).or_default() += 1;
            *self.by_hour.entry(it.first_seen.hour()).or_default() += 1;
            if self.rows.len() < MAX_LISTED_IN_PDF {
                let cells = [
                    format!("{:.8}", it.id.to_string()),
                    severity.name().to_owned(),
                    format_minute(it.last_seen),
                    it.name().to_string(),
                    it.entity.to_string(),
                    it.verdicts().to_string(),
                    status_name(it.status()).to_owned(),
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
