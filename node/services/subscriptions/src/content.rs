//! Turns a download into new versions of the cluster's documents. Nothing here changes the cluster.

use crate::adapters::download::download;
use crate::config::{ContentKind, SubscriptionConfig, parse_signer};
use crate::error::RefreshError;
use crate::extent::Extent;
use domain::Timestamp;
use enrichment::{Table, TableSummary};
use flate2::read::MultiGzDecoder;
use formatting::{plural, time};
use host::address::redact_url;
use indicators::IndicatorValue;
use packs::archive::{PLAYBOOKS_DIR, Pack};
use packs::index::{self, Index};
use packs::installed::{Content, Installed, Origin};
use pipeline::adapters::documents::{DocumentStore, MAX_BYTES, PACKS, RULES};
use pipeline::adapters::indicators::IndicatorList;
use pipeline::adapters::parsers::{PARSERS, ParserStore};
use pipeline::adapters::{context, indicators as lists};
use rulebook::{RuleSource, RuleStore, published};
use rules::RuleSet;
use std::collections::{BTreeMap, HashMap};
use std::io::Read as _;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

type Result<T> = std::result::Result<T, RefreshError>;

/// The version and hash of a committed document.
pub struct Committed {
    pub version: u64,
    pub hash: String,
}

/// The cluster's documents when a refresh began.
pub struct Documents {
    pub committed: BTreeMap<String, Committed>,
    pub store: DocumentStore,
}

impl Documents {
    pub fn text(&self, name: &str) -> Result<Option<Vec<u8>>> {
        let Some(Committed { hash, .. }) = self.committed.get(name) else { return Ok(None) };
        let missing = || RefreshError::document(name, "this node has not received it yet");
        self.store.text(name, hash).ok_or_else(missing).map(Some)
    }

    /// Parses a document, or returns the default if there is none.
    pub fn parse<T: Default, E: ToString>(
        &self,
        name: &str,
        parse: fn(&[u8]) -> std::result::Result<T, E>,
    ) -> Result<T> {
        let Some(text) = self.text(name)? else { return Ok(T::default()) };
        parse(&text).map_err(|error| RefreshError::document(name, error))
    }

    /// Returns the change that gives a document this text, unless it has it.
    pub fn change(&self, name: &str, text: Vec<u8>) -> Result<Option<Change>> {
        let expected = self.committed.get(name).map(|own| own.version);
        let is_same = self.text(name)?.is_some_and(|old| old == text);
        Ok((!is_same).then(|| Change { document: name.to_owned(), expected, text }))
    }
}

/// A new version of a document.
pub struct Change {
    pub document: String,
    /// The version that it replaces, so that it cannot overwrite an operator's change.
    pub expected: Option<u64>,
    pub text: Vec<u8>,
}

/// The result of a download.
#[derive(Default)]
pub struct Update {
    /// A description of the content, such as the number of indicators.
    pub summary: String,
    /// The changes, in the order in which they must be made.
    pub changes: Vec<Change>,
    pub playbooks: Vec<String>,
    /// The latest time at which the list has gained an indicator.
    pub latest_addition: Option<Timestamp>,
}

/// One refresh of a subscription.
pub struct Refresh {
    pub config: SubscriptionConfig,
    pub documents: Documents,
    /// The most bytes of a download, packed or unpacked.
    pub limit: u64,
    /// The time that marks new indicators.
    pub now: Timestamp,
    /// Whether an operator accepts a download that lacks most of the current version.
    pub is_forced: bool,
}

impl Refresh {
    /// Downloads and validates the content. It blocks.
    pub fn run(&self) -> Result<Update> {
        match &self.config.spec.kind {
            ContentKind::Indicators { .. } => self.indicators(),
            ContentKind::Rules { license } => self.rules(license),
            ContentKind::Pack { signer } => self.pack(signer),
            ContentKind::Context => self.context(),
        }
    }

    fn url(&self) -> &str {
        self.config.spec.url.expose()
    }

    fn download(&self, url: &str, limit: u64) -> Result<Vec<u8>> {
        download(&self.config.spec, url, limit.min(self.limit))
    }

    /// Refuses a download that lacks most of the current version, unless it is forced.
    fn refuse_shrunk(&self, found: Extent, current: Extent) -> Result<()> {
        if self.is_forced {
            return Ok(());
        }
        Err(RefreshError::Shrunk {
            name: self.config.name.clone(),
            found: found.to_string(),
            current: current.to_string(),
        })
    }

    fn indicators(&self) -> Result<Update> {
        let name = &self.config.name;
        let bytes = self.download(self.url(), self.limit)?;
        let mut list =
            IndicatorList::from_download(name, &self.config.spec.host(), bytes, self.limit)?;

        let document = lists::document_name(name);
        let old = self.documents.text(&document)?.and_then(|text| IndicatorList::decode(&text));
        let known: HashMap<&IndicatorValue, Option<Timestamp>> = old
            .iter()
            .flat_map(|old| &old.indicators)
            .map(|indicator| (&indicator.value, indicator.metadata.added))
            .collect();

        let found = Extent::Indicators(list.indicators.len() as u64);
        if let Some(old) = &old {
            let current = Extent::Indicators(old.indicators.len() as u64);
            // The size of a short list says little, but an error message shares nothing with it.
            let is_unrelated = !list.indicators.iter().any(|new| known.contains_key(&new.value));
            if found.is_far_below(current) || (found.is_few_indicators() && is_unrelated) {
                self.refuse_shrunk(found, current)?;
            }
        }

        for indicator in &mut list.indicators {
            indicator.metadata.added =
                known.get(&indicator.value).copied().unwrap_or(Some(self.now));
        }

        // Many feeds change only the date in their comments. That needs no new version.
        if let Some(old) = old.as_ref().filter(|old| old.indicators == list.indicators) {
            list.info.updated = old.info.updated;
        }
        let mut text = Vec::new();
        list.encode(&mut text)?;
        Ok(Update {
            summary: found.to_string(),
            changes: Vec::from_iter(self.documents.change(&document, text)?),
            latest_addition: list.indicators.iter().filter_map(|own| own.metadata.added).max(),
            playbooks: Vec::new(),
        })
    }

    fn rules(&self, license: &str) -> Result<Update> {
        let name = &self.config.name;
        let bytes = self.download(self.url(), published::MAX_ARCHIVE_BYTES)?;
        let files = published::keep_active(published::read_download(bytes, "rules.yml")?)?;
        // Without an origin, `rules update` skips the source, and the URL stays secret.
        let mut source = RuleSource {
            from: String::new(),
            license: license.to_owned(),
            files,
            is_subscribed: true,
        };

        let (set, problems) = RuleSet::load_only(&source.texts(name).collect::<Vec<_>>());
        let usable = set.rules().count();
        if usable == 0 {
            let reason = problems.into_iter().next().map(|problem| problem.reason);
            return Err(RefreshError::NoUsableRules(reason.unwrap_or_default()));
        }
        let found = Extent::Rules(usable as u64);
        let mut summary = found.to_string();
        if let unusable @ 1.. = problems.iter().filter(|problem| !problem.loaded).count() {
            summary += &format!(", and {unusable} that cannot be used");
        }

        let mut store = self.documents.parse(RULES, RuleStore::from_json)?;
        if let Some(earlier) = store.sources.get(name)
            && let kept @ 1.. = source.keep_working_rules(earlier).len()
        {
            summary += &format!("; kept the last working version of {kept}");
        }
        if let Some(old) = store.sources.insert(name.clone(), source) {
            let (old_set, _) = RuleSet::load_only(&old.texts(name).collect::<Vec<_>>());
            let current = Extent::Rules(old_set.rules().count() as u64);
            if found.is_far_below(current) {
                self.refuse_shrunk(found, current)?;
            }
        }
        let changes = Vec::from_iter(self.documents.change(RULES, store.into_json())?);
        Ok(Update { summary, changes, ..Update::default() })
    }

    fn pack(&self, signer: &str) -> Result<Update> {
        let (pack, origin) = self.download_pack()?;
        let mut content = Content {
            installed: self.documents.parse(PACKS, Installed::from_json)?,
            parsers: self.documents.parse(PARSERS, ParserStore::from_json)?,
            rules: self.documents.parse(RULES, RuleStore::from_json)?,
        };
        if let Ok(installed) = content.installed.get(&self.config.name) {
            installed.check_update(&pack)?;
        }
        let parsers_before = content.parsers.parsers.clone();
        content.install(&pack, origin, Some(parse_signer(signer)?))?;

        let mut changes =
            Vec::from_iter(self.documents.change(PACKS, content.installed.to_json())?);
        if content.parsers.parsers != parsers_before {
            changes.extend(self.documents.change(PARSERS, content.parsers.to_json())?);
        }
        changes.extend(self.documents.change(RULES, content.rules.into_json())?);
        let playbooks = pack.files(PLAYBOOKS_DIR).map(|(_, text)| text.clone()).collect();
        let summary = format!("version {}", pack.manifest.version);
        Ok(Update { summary, changes, playbooks, latest_addition: None })
    }

    /// Downloads a pack's file, or its latest version in an index.
    fn download_pack(&self) -> Result<(Pack, Origin)> {
        let name = &self.config.name;
        let fetch = |url: &str| self.download(url, packs::archive::MAX_BYTES);
        // Every user can read the origin.
        let location = redact_url(self.url());

        if self.url().split('?').next().unwrap_or_default().ends_with(".tar.gz") {
            let pack = Pack::decode(&fetch(self.url())?)?;
            if pack.manifest.name.to_string() != *name {
                return Err(RefreshError::OtherPack(pack.manifest.name.to_string()));
            }
            return Ok((pack, Origin::File(location)));
        }

        let fetch_file = |file: &str| fetch(&index::join(self.url(), file));
        let index = Index::parse(&fetch_file(index::FILE)?)?;
        let listed = index.latest(name)?;
        let pack = index::check_listed(listed, Pack::decode(&fetch_file(&listed.file_name())?)?)?;
        Ok((pack, Origin::Index(location)))
    }

    fn context(&self) -> Result<Update> {
        let bytes = unpack_table(self.download(self.url(), self.limit)?, self.limit)?;
        let table = Table::parse(bytes.clone())?;
        table.verify()?;

        let summary = match &table.summary {
            TableSummary::Geoip { database, built } => {
                format!("{database}, built {}", time(*built))
            }
            TableSummary::Assets { rows: 0, .. } => return Err(RefreshError::EmptyTable),
            TableSummary::Assets { rows, .. } => plural(*rows, "row", "rows"),
        };

        let document = context::document_name(&self.config.name);
        let found = Extent::of_table(&table.summary, bytes.len());
        if let Some(current) = self.table_extent(&document)?
            && found.is_far_below(current)
        {
            self.refuse_shrunk(found, current)?;
        }

        let change = self.documents.change(&document, bytes)?;
        Ok(Update { summary, changes: Vec::from_iter(change), ..Update::default() })
    }

    /// Returns the extent of the current table, or `None` if there is none that nodes can use.
    fn table_extent(&self, document: &str) -> Result<Option<Extent>> {
        let Some(stored) = self.documents.text(document)? else { return Ok(None) };
        let bytes = unpack_table(stored, MAX_BYTES)?;
        let size = bytes.len();
        Ok(Table::parse(bytes).ok().map(|table| Extent::of_table(&table.summary, size)))
    }
}

/// Returns the table in a download, which may be compressed. MaxMind publishes a tar archive with
/// the database and its license.
fn unpack_table(mut bytes: Vec<u8>, limit: u64) -> Result<Vec<u8>> {
    if bytes.starts_with(&GZIP_MAGIC) {
        let mut unpacked = Vec::new();
        if MultiGzDecoder::new(&bytes[..]).take(limit + 1).read_to_end(&mut unpacked)? as u64
            > limit
        {
            return Err(RefreshError::TooLarge(limit));
        }
        bytes = unpacked;
    }
    if bytes.get(257..262) != Some(b"ustar") {
        return Ok(bytes);
    }

    for entry in tar::Archive::new(&bytes[..]).entries()? {
        let entry = entry?;
        if entry.path_bytes().ends_with(b".mmdb") {
            let mut database = Vec::new();
            entry.take(limit).read_to_end(&mut database)?;
            return Ok(database);
        }
    }
    Err(RefreshError::NoDatabase)
}
