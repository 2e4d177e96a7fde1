//! Encodes the Parquet pages of a text column in one row group, which form a *chunk*.
//!
//! The Parquet crate cannot be given a finished dictionary. It would copy, hash and compare the
//! text of every row again, which takes longer than all the rest of sealing.
//!
//! A data page has a *definition level* for each row, which is 0 for a null, and then the other
//! rows' texts or their indexes in the dictionary page. Levels and indexes are in *runs*, which
//! either repeat one number or list several:
//! <https://parquet.apache.org/docs/file-format/data-pages/encodings/>.

use super::dictionary::NULL;
use bytes::Bytes;
use parquet::basic::{Compression, Encoding};
use parquet::bloom_filter::Sbbf;
use parquet::column::page::{CompressedPage, Page, PageWriter};
use parquet::column::writer::ColumnCloseResult;
use parquet::data_type::ByteArray;
use parquet::errors::Result;
use parquet::file::metadata::ColumnChunkMetaData;
use parquet::file::statistics::Statistics;
use parquet::file::writer::{SerializedPageWriter, SerializedRowGroupWriter, TrackedWrite};
use parquet::schema::types::ColumnDescPtr;
use zstd::bulk::Compressor;

/// The size of a page, which a search decompresses to show one record. Smaller ones compress worse.
const PAGE_BYTES: usize = 1 << 20;

/// The longest minimum or maximum that is put in the footer, which every search reads.
const MAX_BOUND_BYTES: usize = 64;

const BLOOM_FALSE_POSITIVES: f64 = 0.05;

/// A run that lists its numbers has a multiple of this many.
const LISTED_GROUP: usize = 8;

pub(super) struct Chunk<'a> {
    compressor: Option<&'a mut Compressor<'static>>,
    pages: TrackedWrite<Vec<u8>>,
    uncompressed_bytes: usize,
    /// The size of the dictionary page, or 0 without one.
    dictionary_bytes: usize,
    rows: usize,
    statistics: Option<Statistics>,
    bloom_filter: Option<Sbbf>,
}

impl<'a> Chunk<'a> {
    pub fn new(compressor: Option<&'a mut Compressor<'static>>) -> Self {
        Self {
            compressor,
            pages: TrackedWrite::new(Vec::new()),
            uncompressed_bytes: 0,
            dictionary_bytes: 0,
            rows: 0,
            statistics: None,
            bloom_filter: None,
        }
    }

    /// Adds all rows without a dictionary. An empty text is null.
    pub fn add_plain(&mut self, texts: impl Iterator<Item = impl AsRef<[u8]>>) -> Result<()> {
        let mut texts = texts.peekable();
        let mut values = Vec::new();
        while texts.peek().is_some() {
            let mut is_present = Vec::new();
            while values.len() < PAGE_BYTES
                && let Some(text) = texts.next()
            {
                let text = text.as_ref();
                is_present.push(!text.is_empty());
                if !text.is_empty() {
                    put_text(text, &mut values);
                }
            }

            let mut levels = Levels::default();
            for run in is_present.chunk_by(bool::eq) {
                levels.add(run[0].into(), run.len());
            }
            self.add_data_page(&levels, &values, Encoding::PLAIN)?;
            values.clear();
        }
        Ok(())
    }

    /// Adds all rows as `codes` of `texts`. It stores and returns only the texts that they use.
    pub fn add_coded<'t>(&mut self, texts: &[&'t [u8]], codes: &[u32]) -> Result<Vec<&'t [u8]>> {
        let mut levels = Levels::default();
        let mut used = Vec::new();
        let mut index_by_code = vec![None; texts.len()];
        let mut indexes = Vec::new();
        let mut rest = codes;
        while !rest.is_empty() {
            let nulls = rest.iter().take_while(|code| **code == NULL).count();
            let present = rest[nulls..].iter().take_while(|code| **code != NULL).count();
            levels.add(0, nulls);
            levels.add(1, present);
            indexes.extend(rest[nulls..][..present].iter().map(|&code| {
                *index_by_code[code as usize].get_or_insert_with(|| {
                    used.push(texts[code as usize]);
                    used.len() as u32 - 1
                })
            }));
            rest = &rest[nulls + present..];
        }

        self.statistics = Some(statistics(&used, codes.len() - indexes.len()));
        if used.is_empty() {
            self.add_data_page(&levels, &[], Encoding::PLAIN)?;
        } else {
            self.add_dictionary_page(&used)?;
            let indexes = encode_indexes(indexes, used.len());
            self.add_data_page(&levels, &indexes, Encoding::RLE_DICTIONARY)?;
        }
        Ok(used)
    }

    pub fn add_bloom_filter(&mut self, texts: &[&[u8]]) -> Result<()> {
        let mut filter = Sbbf::new_with_ndv_fpp(texts.len().max(1) as u64, BLOOM_FALSE_POSITIVES)?;
        for text in texts {
            filter.insert(*text);
        }
        self.bloom_filter = Some(filter);
        Ok(())
    }

    fn add_dictionary_page(&mut self, texts: &[&[u8]]) -> Result<()> {
        let mut content = Vec::new();
        for text in texts {
            put_text(text, &mut content);
        }
        self.add_page(content, |buf| Page::DictionaryPage {
            buf,
            num_values: texts.len() as u32,
            encoding: Encoding::PLAIN,
            is_sorted: false,
        })?;
        self.dictionary_bytes = self.pages.bytes_written();
        Ok(())
    }

    fn add_data_page(&mut self, levels: &Levels, values: &[u8], encoding: Encoding) -> Result<()> {
        self.rows += levels.rows;
        let length = (levels.runs.len() as u32).to_le_bytes();
        self.add_page([&length[..], &levels.runs, values].concat(), |buf| Page::DataPage {
            buf,
            num_values: levels.rows as u32,
            encoding,
            def_level_encoding: Encoding::RLE,
            rep_level_encoding: Encoding::RLE,
            statistics: None,
        })
    }

    fn add_page(&mut self, content: Vec<u8>, describe: impl FnOnce(Bytes) -> Page) -> Result<()> {
        let length = content.len();
        let stored = match &mut self.compressor {
            Some(compressor) => compressor.compress(&content)?,
            None => content,
        };
        let page = CompressedPage::new(describe(stored.into()), length);
        let written = SerializedPageWriter::new(&mut self.pages).write_page(page)?;
        self.uncompressed_bytes += written.uncompressed_size;
        Ok(())
    }

    pub fn append_to(
        self,
        group: &mut SerializedRowGroupWriter<'_, Vec<u8>>,
        column: ColumnDescPtr,
    ) -> Result<()> {
        let pages = Bytes::from(self.pages.into_inner()?);
        let has_dictionary = self.dictionary_bytes > 0;
        let mut encodings = vec![Encoding::PLAIN, Encoding::RLE];
        encodings.extend(has_dictionary.then_some(Encoding::RLE_DICTIONARY));
        let compression = match self.compressor {
            Some(_) => Compression::ZSTD(Default::default()),
            None => Compression::UNCOMPRESSED,
        };

        let mut metadata = ColumnChunkMetaData::builder(column)
            .set_compression(compression)
            .set_encodings(encodings)
            .set_total_compressed_size(pages.len() as i64)
            .set_total_uncompressed_size(self.uncompressed_bytes as i64)
            .set_num_values(self.rows as i64)
            .set_dictionary_page_offset(has_dictionary.then_some(0))
            .set_data_page_offset(self.dictionary_bytes as i64);
        if let Some(statistics) = self.statistics {
            metadata = metadata.set_statistics(statistics);
        }

        let description = ColumnCloseResult {
            bytes_written: pages.len() as u64,
            rows_written: self.rows as u64,
            metadata: metadata.build()?,
            bloom_filter: self.bloom_filter,
            column_index: None,
            offset_index: None,
        };
        group.append_column(&pages, description)
    }
}

/// The definition levels of a page, as repeating runs.
#[derive(Default)]
struct Levels {
    runs: Vec<u8>,
    rows: usize,
}

impl Levels {
    fn add(&mut self, level: u8, rows: usize) {
        if rows > 0 {
            put_varint(rows << 1, &mut self.runs);
            self.runs.push(level);
            self.rows += rows;
        }
    }
}

/// Lists indexes in one run. Each takes whole bytes, in which zstd finds the repetitions.
fn encode_indexes(mut indexes: Vec<u32>, dictionary_len: usize) -> Vec<u8> {
    indexes.resize(indexes.len().next_multiple_of(LISTED_GROUP), 0);
    let (bits, listed): (u8, Vec<u8>) = match dictionary_len {
        ..=0x100 => (8, indexes.iter().map(|index| *index as u8).collect()),
        0x101..=0x1_0000 => {
            (16, indexes.iter().flat_map(|index| (*index as u16).to_le_bytes()).collect())
        }
        _ => (32, indexes.iter().flat_map(|index| index.to_le_bytes()).collect()),
    };

    let mut encoded = vec![bits];
    // The lowest bit marks a run that lists its numbers.
    put_varint(((indexes.len() / LISTED_GROUP) << 1) | 1, &mut encoded);
    encoded.extend(listed);
    encoded
}

fn statistics(texts: &[&[u8]], nulls: usize) -> Statistics {
    let bound = |text: Option<&&[u8]>| {
        text.filter(|text| text.len() <= MAX_BOUND_BYTES).map(|text| ByteArray::from(text.to_vec()))
    };
    let (min, max) = bound(texts.iter().min()).zip(bound(texts.iter().max())).unzip();
    let is_deprecated_order = false;
    Statistics::byte_array(min, max, None, Some(nulls as u64), is_deprecated_order)
}

fn put_text(text: &[u8], out: &mut Vec<u8>) {
    out.extend((text.len() as u32).to_le_bytes());
    out.extend_from_slice(text);
}

fn put_varint(mut number: usize, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}
