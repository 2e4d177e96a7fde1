//! The manager's report as a PDF.

use super::canvas::{self, BLUE, Font, GREY, INK, MARGIN};
use super::pages::{Pages, TABLE_CHARS, WIDTH};
use coordination::control_log::tenants::Brand;
use report::summary::{Summary, Table};

const TITLE: &str = "Watchfire security report";

const ROW_HEIGHT: f32 = 13.0;
const CHART_HEIGHT: f32 = 80.0;

/// The width of the columns after the first, in characters.
const COLUMN_CHARS: usize = 14;

impl Pages {
    fn row(&mut self, cells: &[impl AsRef<str>], colour: canvas::Colour) {
        let first = TABLE_CHARS - (cells.len() - 1) * COLUMN_CHARS;
        self.page.text((MARGIN, self.top), Font::Cell(first), colour, cells[0].as_ref());
        let rest: String =
            cells[1..].iter().map(|it| format!("{:>COLUMN_CHARS$}", it.as_ref())).collect();
        let left = MARGIN + WIDTH * first as f32 / TABLE_CHARS as f32;
        self.page.text((left, self.top), Font::Cell(TABLE_CHARS), colour, &rest);
        self.top += ROW_HEIGHT;
    }

    fn table(&mut self, table: &Table) {
        self.reserve(6.0 * ROW_HEIGHT);
        self.line(Font::Bold(12.0), INK, table.title, 18.0);
        if table.rows.is_empty() {
            self.line(Font::Plain(9.0), GREY, table.empty, ROW_HEIGHT);
        }
        for (index, row) in table.rows.iter().enumerate() {
            if self.reserve(ROW_HEIGHT) || index == 0 {
                self.page.rectangle((MARGIN, self.top + 3.5), (WIDTH, 0.5), GREY);
                self.row(table.columns, GREY);
            }
            self.row(row, INK);
        }
        self.top += 18.0;
    }

    fn chart(&mut self, days: &[(&str, u64)]) {
        let (most, first) =
            (days.iter().map(|it| it.1).max().unwrap_or(0), days.first().map_or("", |it| it.0));
        self.line(Font::Bold(12.0), INK, "Findings per day", 14.0);
        self.line(
            Font::Plain(9.0),
            GREY,
            &format!("From {first}. The highest bar is {most}."),
            8.0,
        );
        let (base, width) = (self.top + CHART_HEIGHT, WIDTH / days.len().max(7) as f32);
        for (index, (_, count)) in days.iter().enumerate() {
            let height = CHART_HEIGHT * *count as f32 / most.max(1) as f32;
            self.page.rectangle(
                (MARGIN + index as f32 * width, base - height),
                (width * 0.85, height),
                BLUE,
            );
        }
        self.page.rectangle((MARGIN, base), (WIDTH, 0.5), GREY);
        self.top = base + 30.0;
    }
}

pub fn summary_pdf(summary: &Summary, brand: &Brand) -> Vec<u8> {
    let mut pages = Pages::new();
    pages.line(Font::Bold(20.0), INK, TITLE, 22.0);
    pages.line(Font::Plain(11.0), INK, &summary.period(), 32.0);
    pages.chart(&summary.daily_findings().collect::<Vec<_>>());
    summary.tables().iter().for_each(|table| pages.table(table));
    pages.finish(TITLE, brand)
}
