//! `filings`: finding → its host name, main target and search terms.

use crate::{Result, StoreView, record};
use domain::{Filing, Filings, FindingId};
use redb::{ReadableTable, TableDefinition, WriteTransaction};

pub(crate) const TABLE: TableDefinition<u128, &[u8]> = TableDefinition::new("filings");
pub const VERSION: u8 = 3;
/// The version without observations, which has the same encoding and is only read.
const PLAIN_VERSION: u8 = 2;
/// The version without search terms, which is only read.
const LEGACY_VERSION: u8 = 1;

pub(crate) fn decode(id: u128, stored: &[u8]) -> Result<Filing> {
    let key = id.to_le_bytes();
    if stored.first() == Some(&LEGACY_VERSION) {
        let (host_name, victim, is_internal) =
            record::open("filings", LEGACY_VERSION, &key, stored)?;
        return Ok(Filing { host_name, victim, is_internal, ..Filing::default() });
    }
    let version = if stored.first() == Some(&PLAIN_VERSION) { PLAIN_VERSION } else { VERSION };
    record::open("filings", version, &key, stored)
}

/// Merges filings into the stored ones.
pub(crate) fn write(txn: &WriteTransaction, filings: &Filings) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for (FindingId(id), filing) in filings {
        let stored = table.get(id)?.map(|stored| decode(*id, stored.value())).transpose()?;
        let mut merged = stored.unwrap_or_default();
        if merged.join(filing) {
            table.insert(id, record::seal(VERSION, &id.to_le_bytes(), &merged)?.as_slice())?;
        }
    }
    Ok(())
}

pub(crate) fn remove(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for id in findings {
        table.remove(id.0)?;
    }
    Ok(())
}

impl StoreView {
    pub fn filings(&self) -> Result<Filings> {
        let entry = |id: u128, stored: &[u8]| Ok((FindingId(id), decode(id, stored)?));
        super::collect(&self.txn.open_table(TABLE)?, entry)
    }
}
