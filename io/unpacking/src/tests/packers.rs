//! Encoders that produce test inputs in each supported format.

use flate2::write::{DeflateEncoder, GzEncoder};
use flate2::{Compression, Crc};
use std::io::Write;

/// Returns `n` distinct lines.
pub fn lines(n: usize) -> Vec<u8> {
    (0..n).flat_map(|i| format!("{i}\trecord {}\n", i * i).into_bytes()).collect()
}

pub fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut e = GzEncoder::new(Vec::new(), Compression::default());
    e.write_all(bytes).unwrap();
    e.finish().unwrap()
}

pub fn bzip2(bytes: &[u8]) -> Vec<u8> {
    let mut e = bzip2::write::BzEncoder::new(Vec::new(), bzip2::Compression::fast());
    e.write_all(bytes).unwrap();
    e.finish().unwrap()
}

pub fn zstd(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = zstd::Encoder::new(Vec::new(), 1).unwrap();
    encoder.include_checksum(true).unwrap();
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn crc(bytes: &[u8]) -> u32 {
    let mut crc = Crc::new();
    crc.update(bytes);
    crc.sum()
}

/// Appends the CRC-32.
fn with_crc(bytes: &[u8]) -> Vec<u8> {
    [bytes, &crc(bytes).to_le_bytes()].concat()
}

/// Encodes a varint with seven bits per byte.
fn varint(mut n: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    while n > 0x7f {
        bytes.push(n as u8 | 0x80);
        n >>= 7;
    }
    bytes.push(n as u8);
    bytes
}

fn pad_to_four(mut bytes: Vec<u8>) -> Vec<u8> {
    bytes.resize(bytes.len().next_multiple_of(4), 0);
    bytes
}

/// Builds an XZ container with valid checksums and uncompressed content.
pub fn xz(bytes: &[u8]) -> Vec<u8> {
    let flags = [0, 1]; // CRC-32
    let header = with_crc(&[2, 0, 0x21, 1, 0x16, 0, 0, 0]);
    let mut block = Vec::new();
    for (n, chunk) in bytes.chunks(1 << 16).enumerate() {
        block.push(if n == 0 { 1 } else { 2 });
        block.extend(((chunk.len() - 1) as u16).to_be_bytes());
        block.extend(chunk);
    }
    block.push(0);
    let unpadded = header.len() + block.len() + 4;
    let index = [vec![0, 1], varint(unpadded), varint(bytes.len())].concat();
    let index = with_crc(&pad_to_four(index));
    let size = (index.len() as u32 / 4 - 1).to_le_bytes();
    let footer = [&size[..], &flags].concat();
    let head = [b"\xfd7zXZ\0", &with_crc(&flags)[..]].concat();
    let sum = crc(bytes).to_le_bytes().to_vec();
    let tail = [&crc(&footer).to_le_bytes()[..], &footer, b"YZ"].concat();
    [head, header, pad_to_four(block), sum, index, tail].concat()
}

/// The way a file is stored in a zip archive.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ZipMethod {
    Stored,
    Deflated,
    /// Deflated with a trailing data descriptor, as when written to a pipe.
    Streamed,
    Encrypted,
}

pub fn zip(files: &[(&str, &[u8], ZipMethod)]) -> Vec<u8> {
    let (mut out, mut directory) = (Vec::new(), Vec::new());
    for (name, bytes, storage) in files {
        let (mut flags, mut method, mut packed) = (0_u16, 0_u16, bytes.to_vec());
        if matches!(storage, ZipMethod::Deflated | ZipMethod::Streamed) {
            let mut e = DeflateEncoder::new(Vec::new(), Compression::default());
            e.write_all(bytes).unwrap();
            (method, packed) = (8, e.finish().unwrap());
        }
        let sizes = [crc(bytes), packed.len() as u32, bytes.len() as u32].map(u32::to_le_bytes);
        let mut declared = sizes.concat();
        let mut descriptor = Vec::new();
        if *storage == ZipMethod::Streamed {
            flags = 8;
            descriptor = [b"PK\x07\x08", &declared[..]].concat();
            declared.fill(0);
        }
        flags |= u16::from(*storage == ZipMethod::Encrypted);
        let common = |declared: &[u8]| {
            let length = (name.len() as u16).to_le_bytes();
            let kind = [[20, 0], flags.to_le_bytes(), method.to_le_bytes()].concat();
            [&kind, &[0; 4][..], declared, &length, &[0, 0]].concat()
        };
        let at = (out.len() as u32).to_le_bytes();
        out.extend(
            [b"PK\x03\x04", &common(&declared)[..], name.as_bytes(), &packed, &descriptor].concat(),
        );
        let rest = [&[0; 10][..], &at, name.as_bytes()].concat();
        directory.extend([b"PK\x01\x02\x14\0", &common(&sizes.concat())[..], &rest].concat());
    }
    let (at, count) = ((out.len() as u32).to_le_bytes(), (files.len() as u16).to_le_bytes());
    let size = (directory.len() as u32).to_le_bytes();
    out.extend(directory);
    out.extend([b"PK\x05\x06\0\0\0\0", &count[..], &count, &size, &at, &[0, 0]].concat());
    out
}

pub fn tar(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut out = Vec::new();
    for (name, bytes) in files {
        let mut header = [0; 512];
        header[..name.len()].copy_from_slice(name.as_bytes());
        header[124..135].copy_from_slice(format!("{:011o}", bytes.len()).as_bytes());
        header[148..156].fill(b' ');
        header[156] = if name.ends_with('/') { b'5' } else { b'0' };
        header[257..265].copy_from_slice(b"ustar\x0000");
        let sum: u32 = header.iter().map(|b| u32::from(*b)).sum();
        header[148..155].copy_from_slice(format!("{sum:06o}\0").as_bytes());
        out.extend(header);
        out.extend(*bytes);
        out.resize(out.len().next_multiple_of(512), 0);
    }
    out.resize(out.len() + 1_024, 0);
    out
}

/// Encodes UTF-16 in either byte order, with or without a BOM.
pub fn utf16(text: &[u8], little_endian: bool, bom: bool) -> Vec<u8> {
    let text = std::str::from_utf8(text).unwrap();
    let units = bom.then_some(0xfeff).into_iter().chain(text.encode_utf16());
    units.flat_map(|u| if little_endian { u.to_le_bytes() } else { u.to_be_bytes() }).collect()
}
