//! Reads published indicator files, and stores indicator lists in a state directory.
//!
//! A stored list is JSON Lines: a header, then one indicator per line.

use domain::Timestamp;
use formatting::visible;
use host::{Clock as _, InputLocation, SystemClock, walk};
use indicators::{ImportReport, Indicator, IndicatorSetBuilder, SkippedEntries};
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use unpacking::{Source, Unpacked};

const DIR: &str = "indicators";

const EXTENSION: &str = "jsonl";

const VERSION: u8 = 1;

/// The largest list: about ten million indicators.
pub const MAX_BYTES: u64 = 1 << 30;

/// Zero bytes tolerated in a list. They are skipped, so [`MAX_BYTES`] does not bound them.
const MAX_ZEROS: u64 = 1 << 20;

/// The reason under which unreadable members of an archive and similar damage are reported.
const DAMAGED: &str = "damaged or unreadable parts of the file";

const MAX_NAME_BYTES: usize = 64;

/// Precedes the host in the source of a list that a subscription keeps current.
const SUBSCRIBED_PREFIX: &str = "a subscription to ";

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: io::Error },
    /// The file cannot be decompressed or decoded.
    #[error("{0}: {1}")]
    Read(String, unpacking::Error),
    /// The list would match nothing.
    #[error("{0}: no usable indicators{1}; nothing was changed")]
    Empty(PathBuf, String),
    #[error("{0}: no indicator files found")]
    NoFiles(PathBuf),
    #[error("{0}: larger than {1} bytes; split the list")]
    TooLong(String, u64),
    #[error("{0}: {1}")]
    Damaged(String, String),
    #[error("list {0} comes from a subscription; use `watchfire subscriptions refresh {0}`")]
    Subscribed(String),
    #[error(
        "to download a list and keep it current: watchfire subscriptions add indicators {0} URL"
    )]
    Url(String),
    #[error("{path}: {source}")]
    NoIndicators { path: String, source: indicators::Error },
    #[error("invalid list name {0:?}: use up to {MAX_NAME_BYTES} letters, digits, '-', '_', '.'")]
    Name(String),
    #[error("list {0} already exists; reimport it with `watchfire indicators update {0}`")]
    Exists(String),
    #[error("list {0} not found{1}")]
    Unknown(String, String),
    /// The list was written by another release or by hand.
    #[error("{0}: unsupported list format; remove the list and add it again")]
    Format(PathBuf),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IndicatorListInfo {
    pub name: String,
    pub source: PathBuf,
    pub updated: Timestamp,
    /// The counts of accepted and skipped entries.
    #[serde(flatten)]
    pub account: ImportReport,
}

#[derive(Serialize, Deserialize)]
struct ListHeader {
    version: u8,
    #[serde(flatten)]
    list: IndicatorListInfo,
}

/// Passes each indicator in a file or directory to `emit`. Compressed files are supported.
pub fn read(path: &Path, emit: &mut dyn FnMut(Indicator)) -> Result<ImportReport, Error> {
    let found = walk(&[path.to_owned()]);
    if let Some(problem) = found.problems.first() {
        let source = io::Error::other(problem.reason.clone());
        return Err(Error::Io { path: path.to_owned(), source });
    }
    if found.inputs.is_empty() {
        if let Some(empty) = found.empty.first() {
            return Err(Error::Empty(empty.clone(), ": the file is empty".into()));
        }
        return Err(Error::NoFiles(path.to_owned()));
    }

    let mut report = ImportReport::default();
    for input in found.inputs {
        let name = input.location.to_string();
        let (bytes, problems) = read_text(&input.location)?;
        for first in problems {
            let skipped = report.skipped.entry(DAMAGED.into());
            skipped.or_insert(SkippedEntries { count: 0, first }).count += 1;
        }

        let read = indicators::read(&bytes, emit);
        report.add(read.map_err(|source| Error::NoIndicators { path: name, source })?);
    }
    Ok(report)
}

/// Returns whether [`read`] had to skip a damaged part of a file.
pub fn is_damaged(report: &ImportReport) -> bool {
    report.skipped.contains_key(DAMAGED)
}

/// Returns the text of a file, and a description of each part that was skipped.
fn read_text(location: &InputLocation) -> Result<(Vec<u8>, Vec<String>), Error> {
    let name = location.to_string();
    let source: Box<dyn io::Read + Send> = match location.path() {
        None => Box::new(io::stdin()),
        Some(path) => Box::new(File::open(path).map_err(io_error(path))?),
    };
    unpack(source, name, MAX_BYTES)
}

fn unpack(
    source: Box<dyn io::Read + Send>,
    name: String,
    limit: u64,
) -> Result<(Vec<u8>, Vec<String>), Error> {
    let text = Unpacked::with_max_zeros(Source::Stream(source), MAX_ZEROS);
    let mut text = text.map_err(|error| Error::Read(name.clone(), error))?;

    let mut bytes = Vec::new();
    let read = (&mut text).take(limit + 1).read_to_end(&mut bytes);
    read.map_err(io_error(Path::new(&name)))?;
    if bytes.len() as u64 > limit {
        return Err(Error::TooLong(name, limit));
    }
    Ok((bytes, text.problems()))
}

/// A list in memory.
pub struct IndicatorList {
    pub info: IndicatorListInfo,
    pub indicators: Vec<Indicator>,
}

impl IndicatorList {
    /// Fails if the list would match nothing.
    fn new(
        name: &str,
        source: PathBuf,
        account: ImportReport,
        indicators: Vec<Indicator>,
    ) -> Result<Self, Error> {
        if indicators.is_empty() {
            let lines =
                account.skipped_lines(formatting::number).map(|line| format!("; skipped: {line}"));
            return Err(Error::Empty(source, visible(&lines.collect::<String>())));
        }
        let updated = SystemClock::start().wall();
        Ok(Self {
            info: IndicatorListInfo { name: name.to_owned(), source, updated, account },
            indicators,
        })
    }

    /// Reads a download from `host`, which may unpack to `limit` bytes. Unlike a file, it must be
    /// undamaged, because nobody is there to read a report of skipped parts.
    pub fn from_download(
        name: &str,
        host: &str,
        bytes: Vec<u8>,
        limit: u64,
    ) -> Result<Self, Error> {
        let (text, problems) = unpack(Box::new(io::Cursor::new(bytes)), host.to_owned(), limit)?;
        if let Some(problem) = problems.into_iter().next() {
            return Err(Error::Damaged(host.to_owned(), problem));
        }

        let mut indicators = Vec::new();
        let account = indicators::read(&text, &mut |indicator| indicators.push(indicator))
            .map_err(|source| Error::NoIndicators { path: host.to_owned(), source })?;
        Self::new(name, format!("{SUBSCRIBED_PREFIX}{host}").into(), account, indicators)
    }

    /// Parses the stored form. Returns `None` if it has another format.
    pub fn decode(text: &[u8]) -> Option<Self> {
        let (info, body) = parse_header(str::from_utf8(text).ok()?, Path::new("")).ok()?;
        let indicators = body.lines().map(|line| serde_json::from_str(line).ok());
        Some(Self { info, indicators: indicators.collect::<Option<_>>()? })
    }

    /// Writes the stored form.
    pub fn encode(&self, out: &mut impl io::Write) -> io::Result<()> {
        serde_json::to_writer(
            &mut *out,
            &ListHeader { version: VERSION, list: self.info.clone() },
        )?;
        for indicator in &self.indicators {
            out.write_all(b"\n")?;
            serde_json::to_writer(&mut *out, indicator)?;
        }
        out.write_all(b"\n")
    }
}

/// Returns the name of a list's document, which is also its path in a state directory.
pub fn document_name(list: &str) -> String {
    format!("{DIR}/{list}.{EXTENSION}")
}

pub fn is_valid_name(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    (1..=MAX_NAME_BYTES).contains(&name.len())
        && name.bytes().all(is_allowed)
        && !name.starts_with('.')
}

/// The indicator lists in a state directory.
#[derive(Clone, Debug)]
pub struct IndicatorLists(PathBuf);

impl IndicatorLists {
    pub fn new(state: &Path) -> Self {
        Self(state.join(DIR))
    }

    fn path(&self, name: &str) -> Result<PathBuf, Error> {
        if !is_valid_name(name) {
            return Err(Error::Name(name.to_owned()));
        }
        Ok(self.0.join(format!("{name}.{EXTENSION}")))
    }

    /// Returns all lists, sorted by name.
    pub fn all(&self) -> Result<Vec<IndicatorListInfo>, Error> {
        self.each()?.into_iter().collect()
    }

    /// Like [`Self::all`], with a result for each list.
    pub fn each(&self) -> Result<Vec<Result<IndicatorListInfo, Error>>, Error> {
        let entries = match fs::read_dir(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.map_err(io_error(&self.0))?,
        };

        let mut lists = Vec::new();
        for entry in entries {
            let path = entry.map_err(io_error(&self.0))?.path();
            if path.extension().is_some_and(|extension| extension == EXTENSION) {
                lists.push(read_info(&path));
            }
        }
        lists.sort_by_cached_key(|list| list.as_ref().ok().map(|list| list.name.clone()));
        Ok(lists)
    }

    pub fn add(&self, name: &str, source: &Path) -> Result<IndicatorListInfo, Error> {
        if self.path(name)?.exists() {
            return Err(Error::Exists(name.to_owned()));
        }
        self.import(name, source)
    }

    /// Reimports a list, from `source` or its original path, and replaces it atomically.
    pub fn update(&self, name: &str, source: Option<&Path>) -> Result<IndicatorListInfo, Error> {
        let path = self.path(name)?;
        if !path.exists() {
            return Err(self.unknown(name));
        }
        match source {
            Some(source) => self.import(name, source),
            None => match read_info(&path)?.source {
                source if source.to_string_lossy().starts_with(SUBSCRIBED_PREFIX) => {
                    Err(Error::Subscribed(name.to_owned()))
                }
                source => self.import(name, &source),
            },
        }
    }

    pub fn remove(&self, name: &str) -> Result<(), Error> {
        let path = self.path(name)?;
        match fs::remove_file(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Err(self.unknown(name)),
            done => done.map_err(io_error(&path)),
        }
    }

    fn unknown(&self, name: &str) -> Error {
        let names: Vec<String> =
            self.each().into_iter().flatten().flatten().map(|list| list.name).collect();
        let hint = if names.is_empty() {
            String::new()
        } else {
            format!("; available: {}", names.join(", "))
        };
        Error::Unknown(name.to_owned(), hint)
    }

    fn import(&self, name: &str, source: &Path) -> Result<IndicatorListInfo, Error> {
        let path = self.path(name)?;
        if source.to_string_lossy().contains("://") && !source.exists() {
            return Err(Error::Url(name.to_owned()));
        }
        let source = fs::canonicalize(source).map_err(io_error(source))?;

        let mut indicators = Vec::new();
        let account = read(&source, &mut |indicator| indicators.push(indicator))?;
        let list = IndicatorList::new(name, source, account, indicators)?;

        write_list(&path, &list).map_err(io_error(&path))?;
        Ok(list.info)
    }

    /// Adds all stored lists to the set against which events are matched.
    pub fn load(&self, builder: &mut IndicatorSetBuilder) -> Result<(), Error> {
        for list in self.all()? {
            let path = self.path(&list.name)?;
            let text = read_list(&path)?;
            builder.start_list(&list.name);
            let (_, body) = parse_header(&text, &path)?;
            for line in body.lines() {
                let indicator = serde_json::from_str(line);
                builder.add(indicator.map_err(|_| Error::Format(path.clone()))?);
            }
        }
        Ok(())
    }
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> Error + use<> {
    let path = path.to_owned();
    move |source| Error::Io { path: path.clone(), source }
}

/// Replaces a stored list atomically.
fn write_list(path: &Path, list: &IndicatorList) -> io::Result<()> {
    let mut text = Vec::new();
    list.encode(&mut text)?;
    host::sealed::write(path, &text, host::sealed::Content::Data).map_err(io::Error::other)
}

fn read_info(path: &Path) -> Result<IndicatorListInfo, Error> {
    let (info, _) = parse_header(&read_list(path)?, path)?;
    Ok(info)
}

/// Reads a stored list, and decrypts it if the vault has encrypted (*sealed*) it.
fn read_list(path: &Path) -> Result<String, Error> {
    host::sealed::read_to_string(path).map_err(io_error(path))
}

/// Parses the header line and returns it with the remaining text.
fn parse_header<'t>(text: &'t str, path: &Path) -> Result<(IndicatorListInfo, &'t str), Error> {
    let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
    match serde_json::from_str(first) {
        Ok(ListHeader { version: VERSION, list }) => Ok((list, rest)),
        _ => Err(Error::Format(path.to_owned())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn list_can_be_added_updated_and_removed() {
        let dir = tempfile::tempdir().unwrap();
        let (file, lists) = (dir.path().join("feed.txt"), IndicatorLists::new(dir.path()));
        fs::write(&file, "203.0.113.9 C2\nevil.example\nnonsense\n").unwrap();
        assert!(lists.all().unwrap().is_empty());
        let added = lists.add("feed", &file).unwrap();
        assert_eq!((added.account.total(), added.account.skipped.len()), (2, 1));
        assert!(matches!(lists.add("feed", &file), Err(Error::Exists(_))));
        assert!(matches!(lists.add("../feed", &file), Err(Error::Name(_))));
        let len = || {
            let mut builder = IndicatorSetBuilder::default();
            lists.load(&mut builder).unwrap();
            builder.build().len()
        };
        assert_eq!(len(), 2);
        fs::write(&file, "203.0.113.10\n").unwrap();
        lists.update("feed", None).unwrap();
        assert_eq!(len(), 1);
        // A file without indicators leaves the list unchanged.
        fs::write(&file, "nonsense\n").unwrap();
        assert!(matches!(lists.update("feed", None), Err(Error::NoIndicators { .. })));
        assert_eq!(len(), 1);
        assert!(lists.remove("fed").unwrap_err().to_string().contains("available: feed"));
        lists.remove("feed").unwrap();
        assert_eq!(len(), 0);
    }
}
