//! Decodes a tenant's logo for embedding.

use flate2::Compression;
use flate2::write::ZlibEncoder;
use png::{Decoder, Transformations};
use std::io::{Cursor, Write as _};

/// The longest side in pixels. A small file could otherwise decode to gigabytes.
const MAX_SIDE: u32 = 1_024;

/// An image on a white ground.
pub struct Logo {
    pub(super) width: u32,
    pub(super) height: u32,
    /// The RGB pixels, compressed with zlib.
    pub(super) pixels: Vec<u8>,
}

/// The reason why a file cannot serve as a logo.
#[derive(Debug, thiserror::Error)]
pub enum LogoError {
    #[error("not a valid PNG image: {0}")]
    InvalidPng(png::DecodingError),
    #[error("a logo has at most {MAX_SIDE} by {MAX_SIDE} pixels")]
    TooLarge { width: u32, height: u32 },
    #[error("{0}")]
    Compression(std::io::Error),
}

impl Logo {
    /// Decodes a PNG file, or returns the reason why it cannot serve as a logo.
    pub fn decode(png: &[u8]) -> Result<Self, LogoError> {
        let mut decoder = Decoder::new(Cursor::new(png));
        decoder
            .set_transformations(Transformations::normalize_to_color8() | Transformations::ALPHA);
        let mut reader = decoder.read_info().map_err(LogoError::InvalidPng)?;
        let (width, height) = reader.info().size();
        if width.max(height) > MAX_SIDE {
            return Err(LogoError::TooLarge { width, height });
        }

        let mut samples = vec![0; reader.output_buffer_size().unwrap_or_default()];
        let frame = reader.next_frame(&mut samples).map_err(LogoError::InvalidPng)?;
        let rgb: Vec<u8> =
            samples.chunks(frame.color_type.samples()).flat_map(blend_onto_white).collect();

        let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
        let pixels = encoder.write_all(&rgb).and_then(|()| encoder.finish());
        Ok(Self { width, height, pixels: pixels.map_err(LogoError::Compression)? })
    }
}

/// Converts an RGBA or grey-and-alpha pixel to RGB.
fn blend_onto_white(pixel: &[u8]) -> [u8; 3] {
    let (colour, alpha) = match *pixel {
        [red, green, blue, alpha] => ([red, green, blue], alpha),
        [grey, alpha] => ([grey; 3], alpha),
        // The decoder adds alpha to every pixel, so this does not occur.
        _ => ([0; 3], 0),
    };
    colour.map(|channel| 255 - (u16::from(255 - channel) * u16::from(alpha) / 255) as u8)
}
