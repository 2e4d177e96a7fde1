//! Draws text and rectangles on A4 pages, in the fonts that every PDF reader has.

use super::logo::Logo;
use coordination::control_log::tenants::Brand;
use pdf_writer::{Content, Filter, Name, Pdf, Rect, Ref, Str, TextStr};

/// Lengths are in points, and positions count from the top left corner.
pub const PAGE_WIDTH: f32 = 595.0;
pub const PAGE_HEIGHT: f32 = 842.0;
pub const MARGIN: f32 = 40.0;

/// Red, green and blue, from 0 to 1.
pub type Colour = [f32; 3];

pub const INK: Colour = [0.1, 0.1, 0.12];
pub const GREY: Colour = [0.42, 0.44, 0.48];
pub const BLUE: Colour = [0.16, 0.38, 0.68];

const PLAIN_FONT: &[u8] = b"Helvetica";
const BOLD_FONT: &[u8] = b"Helvetica-Bold";
const CELL_FONT: &[u8] = b"Courier";
const FONTS: [&[u8]; 3] = [PLAIN_FONT, BOLD_FONT, CELL_FONT];

/// A font with its size.
#[derive(Clone, Copy)]
pub enum Font {
    Plain(f32),
    Bold(f32),
    /// A fixed-width font, for a table cell of this many characters.
    Cell(usize),
}

/// The position and size of a rectangle.
pub struct Area {
    pub left: f32,
    pub top: f32,
    pub width: f32,
    pub height: f32,
}

/// One page.
pub struct Canvas(Content);

impl Default for Canvas {
    fn default() -> Self {
        Self(Content::new())
    }
}

/// Encodes text as Latin-1, which is all that these fonts have. Other characters are escaped, so
/// that different names stay different.
fn encode(text: &str) -> Vec<u8> {
    let encode = |c: char| match u8::try_from(c) {
        Ok(byte) if !c.is_control() => vec![byte],
        _ => c.escape_unicode().to_string().into(),
    };
    text.chars().flat_map(encode).collect()
}

impl Canvas {
    /// Draws a line of text from the start of its baseline.
    pub fn text(&mut self, left: f32, top: f32, font: Font, colour: Colour, text: &str) {
        // The code of `…` in WinAnsiEncoding.
        const ELLIPSIS: u8 = 0x85;
        let mut bytes = encode(text);
        let (name, size) = match font {
            Font::Plain(size) => (PLAIN_FONT, size),
            Font::Bold(size) => (BOLD_FONT, size),
            Font::Cell(width) => {
                if bytes.len() > width {
                    bytes.splice(width - 1.., [ELLIPSIS]);
                }
                (CELL_FONT, 7.3)
            }
        };

        let [red, green, blue] = colour;
        self.0.set_fill_rgb(red, green, blue).begin_text().set_font(Name(name), size);
        // PDF coordinates count from the bottom of the page.
        self.0.next_line(left, PAGE_HEIGHT - top).show(Str(&bytes)).end_text();
    }

    pub fn rectangle(&mut self, area: Area, colour: Colour) {
        let Area { left, top, width, height } = area;
        let [red, green, blue] = colour;
        self.0.set_fill_rgb(red, green, blue).rect(left, PAGE_HEIGHT - top - height, width, height);
        self.0.fill_nonzero();
    }
}

const LOGO: Name<'_> = Name(b"Logo");

impl Canvas {
    /// Draws a tenant's colour, name and logo into the top margin.
    fn draw_brand(&mut self, brand: &Brand, logo: Option<&Logo>) {
        if let Some(colour) = brand.colour {
            self.rectangle(
                Area { left: 0.0, top: 0.0, width: PAGE_WIDTH, height: 6.0 },
                colour.map(|channel| f32::from(channel) / 255.0),
            );
        }
        if let Some(title) = &brand.title {
            self.text(MARGIN, 28.0, Font::Bold(10.0), GREY, title);
        }

        if let Some(Logo { width, height, .. }) = logo {
            // The logo is fitted into 120 by 24 points. A PDF image is a unit square, which the
            // matrix `place` scales and moves to the top right corner.
            let scale = (24.0 / *height as f32).min(120.0 / *width as f32);
            let width = *width as f32 * scale;
            let height = *height as f32 * scale;
            let place = [width, 0.0, 0.0, height, PAGE_WIDTH - MARGIN - width, PAGE_HEIGHT - 36.0];
            self.0.save_state().transform(place).x_object(LOGO).restore_state();
        }
    }
}

/// Numbers and brands the pages, and returns the file.
pub fn document(title: &str, brand: &Brand, pages: Vec<Canvas>) -> Vec<u8> {
    let mut pdf = Pdf::new();
    let mut next_id = Ref::new(1);
    let count = pages.len();
    let tree = next_id.bump();
    let fonts = FONTS.map(|name| (Name(name), next_id.bump()));
    pdf.catalog(next_id.bump()).pages(tree);
    pdf.document_info(next_id.bump()).title(TextStr(title));
    for (name, id) in fonts {
        pdf.type1_font(id).base_font(name).encoding_predefined(Name(b"WinAnsiEncoding"));
    }

    let logo = brand.logo.as_ref().and_then(|png| Some((Logo::decode(png).ok()?, next_id.bump())));
    if let Some((logo, id)) = &logo {
        let mut image = pdf.image_xobject(*id, &logo.pixels);
        image.width(logo.width as i32).height(logo.height as i32).bits_per_component(8);
        image.filter(Filter::FlateDecode);
        image.color_space().device_rgb();
    }

    let mut ids = Vec::new();
    for (number, mut canvas) in (1..).zip(pages) {
        let footer = format!("Page {number} of {count}");
        canvas.text(MARGIN, PAGE_HEIGHT - 25.0, Font::Plain(8.0), GREY, &footer);
        canvas.draw_brand(brand, logo.as_ref().map(|(logo, _)| logo));

        let id = next_id.bump();
        let content = next_id.bump();
        pdf.stream(content, &canvas.0.finish());
        let mut page = pdf.page(id);
        page.parent(tree).media_box(Rect::new(0.0, 0.0, PAGE_WIDTH, PAGE_HEIGHT)).contents(content);
        let mut resources = page.resources();
        resources.fonts().pairs(fonts);
        if let Some((_, logo_id)) = &logo {
            resources.x_objects().pair(LOGO, *logo_id);
        }
        ids.push(id);
    }

    pdf.pages(tree).kids(ids).count(count as i32);
    pdf.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn characters_outside_latin_1_are_escaped() {
        assert_eq!(encode("é\nа"), b"\xe9\\u{a}\\u{430}");
    }
}
