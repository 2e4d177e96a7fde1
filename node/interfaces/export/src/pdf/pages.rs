//! Lays out lines from top to bottom, over as many pages as they need.

use super::canvas::{self, Canvas, Font, MARGIN, PAGE_HEIGHT, PAGE_WIDTH};
use coordination::control_log::tenants::Brand;

pub const WIDTH: f32 = PAGE_WIDTH - 2.0 * MARGIN;
/// The width of a table, in characters.
pub const TABLE_CHARS: usize = 116;

/// A PDF document that is filled from top to bottom, with page breaks as needed.
pub struct Pages {
    full: Vec<Canvas>,
    pub page: Canvas,
    /// The baseline of the next line, in points from the top of the page.
    pub top: f32,
}

impl Pages {
    pub fn new() -> Self {
        Self { full: Vec::new(), page: Canvas::default(), top: 60.0 }
    }

    /// Starts a page unless `height` is left. Returns whether it did.
    pub fn reserve(&mut self, height: f32) -> bool {
        let is_full = self.top + height > PAGE_HEIGHT - 50.0;
        if is_full {
            self.full.push(std::mem::take(&mut self.page));
            self.top = 55.0;
        }
        is_full
    }

    pub fn line(&mut self, font: Font, colour: canvas::Colour, text: &str, height: f32) {
        self.page.text(MARGIN, self.top, font, colour, text);
        self.top += height;
    }

    pub fn finish(mut self, title: &str, brand: &Brand) -> Vec<u8> {
        self.full.push(self.page);
        canvas::document(title, brand, self.full)
    }
}
