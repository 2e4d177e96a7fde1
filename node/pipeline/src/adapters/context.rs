//! Reads context tables, and stores them in a state directory. A stored table is a plain copy.
//!
//! A *context table* adds fields to events, such as the location of an address. A cluster
//! distributes it to all nodes as a document.

use domain::context::DOCUMENT_PREFIX;
use enrichment::{ContextTables, Table, TableSummary};
use flate2::read::MultiGzDecoder;
use std::fs;
use std::io::{self, BufRead as _, BufReader, Read};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

const SUFFIX: &str = ".table";

/// The largest table, several times the size of the largest GeoIP2 database.
const MAX_BYTES: u64 = 1 << 30;

/// The magic bytes of gzip, and the method "deflate".
const GZIP_HEADER: [u8; 3] = [0x1f, 0x8b, 0x08];

/// A failure to read or store a table.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{0}: {1}")]
    Io(PathBuf, io::Error),
    #[error("{0}: {1}")]
    Content(PathBuf, enrichment::Error),
    #[error(transparent)]
    Write(#[from] host::files::Error),
    #[error("invalid table name {0:?}: use up to 64 letters, digits, '-', '_', '.'")]
    Name(String),
    #[error("table {0} not found; see `watchfire context list`")]
    Unknown(String),
}

/// Returns the name of a table's document, which is also its path in a state directory.
pub fn document_name(table: &str) -> String {
    format!("{DOCUMENT_PREFIX}{table}{SUFFIX}")
}

/// Returns the table's name if `document` holds one.
pub fn table_of_document(document: &str) -> Option<&str> {
    let name = document.strip_prefix(DOCUMENT_PREFIX)?.strip_suffix(SUFFIX)?;
    super::indicators::is_valid_name(name).then_some(name)
}

/// Returns the content of a file, which may be encrypted at rest and compressed with gzip.
fn read_bytes(path: &Path) -> Result<Vec<u8>, Error> {
    let read = || -> io::Result<Vec<u8>> {
        let mut file = BufReader::new(host::sealed::open(path)?);
        let is_compressed = file.fill_buf()?.starts_with(&GZIP_HEADER);
        let content: Box<dyn Read> =
            if is_compressed { Box::new(MultiGzDecoder::new(file)) } else { Box::new(file) };

        let mut bytes = Vec::new();
        let length = content.take(MAX_BYTES + 1).read_to_end(&mut bytes)?;
        if length as u64 > MAX_BYTES {
            return Err(io::Error::other(format!("larger than {MAX_BYTES} bytes")));
        }
        bytes.shrink_to_fit();
        Ok(bytes)
    };
    read().map_err(|error| Error::Io(path.to_owned(), error))
}

/// Reads and parses one table.
pub fn read(path: &Path) -> Result<Table, Error> {
    Table::parse(read_bytes(path)?).map_err(|error| Error::Content(path.to_owned(), error))
}

/// A table in a state directory.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredTable {
    pub name: String,
    pub path: PathBuf,
}

/// The result of [`TableStore::add`].
pub struct AddedTable {
    pub summary: TableSummary,
    /// Whether a table of that name existed.
    pub is_replaced: bool,
}

/// The tables in a state directory.
pub struct TableStore<'a>(pub &'a Path);

impl TableStore<'_> {
    fn path(&self, name: &str) -> Result<PathBuf, Error> {
        let document = document_name(name);
        if table_of_document(&document).is_none() {
            return Err(Error::Name(name.to_owned()));
        }
        Ok(self.0.join(document))
    }

    /// Returns the name and path of each table, sorted by name.
    pub fn all(&self) -> Result<Vec<StoredTable>, Error> {
        let dir = self.0.join(DOCUMENT_PREFIX);
        let entries = match fs::read_dir(&dir).and_then(Iterator::collect::<io::Result<Vec<_>>>) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            entries => entries.map_err(|error| Error::Io(dir, error))?,
        };

        let named = |entry: fs::DirEntry| {
            let document = format!("{DOCUMENT_PREFIX}{}", entry.file_name().to_str()?);
            Some(StoredTable { name: table_of_document(&document)?.to_owned(), path: entry.path() })
        };
        let mut tables: Vec<_> = entries.into_iter().filter_map(named).collect();
        tables.sort();
        Ok(tables)
    }

    /// Validates the file `source` and stores it atomically.
    pub fn add(&self, name: &str, source: &Path) -> Result<AddedTable, Error> {
        let path = self.path(name)?;
        let bytes = read_bytes(source)?;

        let invalid = |error| Error::Content(source.to_owned(), error);
        let table = Table::parse(bytes.clone()).map_err(invalid)?;
        table.verify().map_err(invalid)?;

        let is_replaced = path.exists();
        host::sealed::write(&path, &bytes, host::sealed::Content::Data)?;
        Ok(AddedTable { summary: table.summary, is_replaced })
    }

    pub fn remove(&self, name: &str) -> Result<(), Error> {
        let path = self.path(name)?;
        fs::remove_file(&path).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => Error::Unknown(name.to_owned()),
            _ => Error::Io(path, error),
        })
    }
}

/// The files and state directories that tables come from, in order of precedence.
#[derive(Clone, Debug, Default)]
pub struct TableSources {
    pub files: Vec<PathBuf>,
    pub states: Vec<PathBuf>,
}

/// The path, modification time and size of each table. It changes when a table does.
pub type TableStamps = Vec<(PathBuf, Option<(SystemTime, u64)>)>;

impl TableSources {
    fn paths(&self) -> Result<Vec<PathBuf>, Error> {
        let mut paths = self.files.clone();
        for state in &self.states {
            paths.extend(TableStore(state).all()?.into_iter().map(|table| table.path));
        }
        Ok(paths)
    }

    pub fn load(&self) -> Result<ContextTables, Error> {
        let tables: Result<Vec<_>, _> = self.paths()?.iter().map(|path| read(path)).collect();
        Ok(ContextTables::new(tables?))
    }

    pub fn stamps(&self) -> TableStamps {
        let stamp = |path: PathBuf| {
            let stamp = fs::metadata(&path).and_then(|meta| Ok((meta.modified()?, meta.len())));
            (path, stamp.ok())
        };
        self.paths().unwrap_or_default().into_iter().map(stamp).collect()
    }
}
