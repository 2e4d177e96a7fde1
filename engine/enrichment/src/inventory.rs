//! Parses a CSV table of networks, hosts or accounts, as spreadsheets and inventories export it.

use crate::assets::{ATTRIBUTES, Asset, Assets, Key, lowercase};
use crate::types::{Error, MAX_VALUE_BYTES, TableSummary};
use csv::{ReaderBuilder, StringRecord, Trim};
use domain::context::{Attribute, check_value};
use domain::{Host, Text};
use ipnet::IpNet;
use std::net::IpAddr;

/// Maximum names and addresses in one table, which then takes about 400 MB.
const MAX_KEYS: usize = 1_000_000;

/// A comment line that is appended to the text. The CSV reader accepts a quote that is never
/// closed, which is detected by this line not being the last record.
const END: &str = "#end";

/// The subject of a table's rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Subject {
    Host,
    Network,
    Account,
}

impl Subject {
    const fn name(self) -> &'static str {
        match self {
            Self::Host => "host",
            Self::Network => "network",
            Self::Account => "account",
        }
    }
}

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Column {
    Network,
    /// The mask or prefix length of the row's network.
    Mask,
    Host,
    Address,
    Account,
    Value(Attribute),
    Ignored,
}

impl Column {
    fn from_title(title: &str) -> Self {
        let plain: String = title.chars().filter(|c| c.is_alphanumeric()).collect();
        match plain.to_lowercase().as_str() {
            "network" | "cidr" | "subnet" | "prefix" => Self::Network,
            "mask" | "netmask" | "subnetmask" | "prefixlength" => Self::Mask,
            "host" | "hostname" | "fqdn" | "dnshostname" => Self::Host,
            "ip" | "address" | "ipaddress" | "ipv4address" | "ipv6address" => Self::Address,
            "account" | "user" | "username" | "samaccountname" | "userprincipalname" | "email" => {
                Self::Account
            }
            "name" | "displayname" => Self::Value(Attribute::Name),
            "owner" => Self::Value(Attribute::Owner),
            "zone" => Self::Value(Attribute::Zone),
            "criticality" => Self::Value(Attribute::Criticality),
            _ => Self::Ignored,
        }
    }

    /// Returns the kind of table in which this column identifies a row.
    const fn subject(self) -> Option<Subject> {
        match self {
            Self::Host | Self::Address => Some(Subject::Host),
            Self::Network => Some(Subject::Network),
            Self::Account => Some(Subject::Account),
            Self::Mask | Self::Value(_) | Self::Ignored => None,
        }
    }
}

/// Returns the subject of a table and the meaning of its columns.
fn parse_header(header: &StringRecord) -> Result<(Subject, Vec<Column>), String> {
    let columns: Vec<Column> = header.iter().map(Column::from_title).collect();
    // An inventory of hosts may also list the subnet and the main user of each.
    let subject = [Subject::Host, Subject::Network, Subject::Account]
        .into_iter()
        .find(|subject| columns.iter().any(|column| column.subject() == Some(*subject)))
        .ok_or("the header needs a column named network, host, ip or account")?;

    let resolve = |column: Column| match column {
        Column::Value(Attribute::Name) if subject == Subject::Network => {
            Column::Value(Attribute::Network)
        }
        Column::Mask if subject != Subject::Network => Column::Ignored,
        _ if column.subject().is_some_and(|other| other != subject) => Column::Ignored,
        _ => column,
    };
    let columns: Vec<Column> = columns.into_iter().map(resolve).collect();

    // A host column is enough, because it also supplies the attribute `name`.
    if !columns.iter().any(|column| matches!(column, Column::Value(_) | Column::Host)) {
        return Err("the header needs a column named name, owner, zone or criticality".into());
    }
    Ok((subject, columns))
}

/// Returns whether a line before the header is a comment or Excel's hint at the delimiter.
fn is_preamble(line: &str) -> bool {
    line.trim().is_empty() || line.starts_with('#') || line.trim_matches('"').starts_with("sep=")
}

/// Returns the number of lines before the header, and the text from the header on.
fn skip_preamble(text: &str) -> (u64, &str) {
    let mut lines = 0;
    let mut start = 0;
    for line in text.split_inclusive('\n').take_while(|line| is_preamble(line.trim_end())) {
        lines += 1;
        start += line.len();
    }
    (lines, &text[start..])
}

/// Splits a table by the delimiter that is most frequent in its first line.
fn read_records(text: &str) -> impl Iterator<Item = StringRecord> {
    let first = text.lines().next().unwrap_or_default();
    let count = |delimiter: &u8| first.bytes().filter(|byte| byte == delimiter).count();
    let delimiter = b"\t;,".iter().copied().max_by_key(count).unwrap_or(b',');

    let mut reader = ReaderBuilder::new();
    reader.delimiter(delimiter).has_headers(false).flexible(true).trim(Trim::All);
    // Valid text in memory cannot fail to be read.
    reader.from_reader(text.as_bytes()).into_records().flatten()
}

/// Parses a table. An error names the first line that cannot be used.
pub fn parse(bytes: &[u8]) -> Result<(TableSummary, Assets), Error> {
    let text = domain::text::decode(bytes).replace("\r\n", "\n").replace('\r', "\n") + "\n" + END;
    if text.contains('\0') {
        return Err(Error::Binary);
    }

    let (skipped, text) = skip_preamble(&text);
    let mut records = read_records(text).peekable();
    let header = records.next().ok_or(Error::Empty)?;
    let (subject, columns) =
        parse_header(&header).map_err(|reason| Error::Line { line: skipped + 1, reason })?;

    let mut assets = Assets::default();
    let mut rows = 0;
    while let Some(record) = records.next() {
        let line = skipped + line_of(&record, text);
        let at_line = |reason| Error::Line { line, reason };
        if records.peek().is_none() && record.get(0) != Some(END) {
            return Err(at_line("a quote is not closed".into()));
        }

        let is_comment = record.get(0).is_some_and(|cell| cell.starts_with('#'));
        if !is_comment && !record.iter().all(str::is_empty) {
            add_row(&mut assets, &columns, &record, line).map_err(at_line)?;
            rows += 1;
        }
    }
    if rows == 0 {
        return Err(Error::Empty);
    }

    let ignored_columns = header
        .iter()
        .zip(columns)
        .filter(|(title, column)| *column == Column::Ignored && !title.is_empty())
        .map(|(title, _)| title.to_owned())
        .collect();
    Ok((TableSummary::Assets { of: subject.name(), rows, ignored_columns }, assets))
}

/// Returns a record's first line. Its position is before any blank lines that precede it.
fn line_of(record: &StringRecord, text: &str) -> u64 {
    record.position().map_or(0, |at| {
        let rest = text.bytes().skip(at.byte() as usize);
        at.line() + rest.take_while(|byte| *byte == b'\n').count() as u64
    })
}

fn add_row(
    assets: &mut Assets,
    columns: &[Column],
    record: &StringRecord,
    line: u64,
) -> Result<(), String> {
    let (keys, asset) = parse_row(columns, record, line)?;
    for key in keys {
        let known = assets.rows.entry(key).or_insert_with(|| asset.clone());
        if known.values != asset.values {
            let earlier = known.line;
            return Err(format!("line {earlier} has the same name or address, but other values"));
        }
    }

    if assets.rows.len() > MAX_KEYS {
        return Err(format!("more than {MAX_KEYS} names and addresses; split the table"));
    }
    Ok(())
}

/// Returns the names and addresses in a row, and the attributes that they share.
fn parse_row(
    columns: &[Column],
    record: &StringRecord,
    line: u64,
) -> Result<(Vec<Key>, Asset), String> {
    if record.iter().skip(columns.len()).any(|cell| !cell.is_empty()) {
        return Err("more cells than the header; quote values that contain the delimiter".into());
    }
    let mask = columns.iter().position(|column| *column == Column::Mask);
    let mask = mask.and_then(|index| record.get(index)).filter(|cell| !cell.is_empty());

    let mut asset = Asset { line, ..Asset::default() };
    let mut keys = Vec::new();
    let mut host_name = None;
    for (column, cell) in columns.iter().zip(record).filter(|(_, cell)| !cell.is_empty()) {
        let items = cell.split([' ', ',', ';', '\n']).filter(|item| !item.is_empty());
        match column {
            Column::Ignored | Column::Mask => {}
            Column::Value(attribute) => set_value(&mut asset, *attribute, cell)?,
            Column::Account => keys.push(Key::Account(lowercase(checked(cell)?))),
            Column::Network => {
                for item in items {
                    let mut network = parse_network(checked(item)?)?;
                    if let Some(mask) = mask
                        && !item.contains('/')
                    {
                        network = apply_mask(network.addr(), checked(mask)?)?;
                    }
                    keys.push(Key::Network(network.trunc()));
                }
            }
            Column::Host if matches!(Host::parse(cell), Host::Name(_)) && !cell.contains('/') => {
                keys.push(Key::Host(lowercase(checked(cell)?.trim_end_matches('.'))));
                host_name = host_name.or(Some(cell));
            }
            Column::Host | Column::Address => {
                for item in items {
                    let address = parse_address(checked(item)?)?;
                    asset.address = asset.address.or(Some(address));
                    keys.push(Key::Network(address.into()));
                }
            }
        }
    }

    // This comes last, so that a `name` column takes precedence.
    if let Some(name) = host_name {
        set_value(&mut asset, Attribute::Name, name)?;
    }
    if keys.is_empty() {
        return Err("the row names no network, host or account".into());
    }
    Ok((keys, asset))
}

/// Returns a cell if it is one line within the length limit.
fn checked(cell: &str) -> Result<&str, String> {
    if cell.len() > MAX_VALUE_BYTES || cell.contains(char::is_control) {
        return Err(format!("a value must be one line of at most {MAX_VALUE_BYTES} bytes"));
    }
    Ok(cell)
}

/// Sets an attribute, unless an earlier column has.
fn set_value(asset: &mut Asset, attribute: Attribute, cell: &str) -> Result<(), String> {
    check_value(attribute, checked(cell)?)
        .map_err(|expected| format!("expected {expected}, not {cell:?}"))?;

    let mut slots = ATTRIBUTES.into_iter().zip(&mut asset.values);
    if let Some((_, slot)) = slots.find(|(own, slot)| *own == attribute && slot.is_empty()) {
        *slot =
            if attribute == Attribute::Criticality { lowercase(cell) } else { Text::from(cell) };
    }
    Ok(())
}

fn parse_network(text: &str) -> Result<IpNet, String> {
    let single = |_| text.parse().map(|address: IpAddr| address.to_canonical().into());
    text.parse::<IpNet>()
        .or_else(single)
        .map_err(|_| format!("{text:?} is not an address or a network such as 10.1.0.0/16"))
}

/// Combines an address with a mask such as `255.255.0.0`, or a prefix length such as `16`.
fn apply_mask(address: IpAddr, mask: &str) -> Result<IpNet, String> {
    let network = match mask.trim_start_matches('/').parse() {
        Ok(length) => IpNet::new(address, length).ok(),
        Err(_) => mask.parse().ok().and_then(|mask| IpNet::with_netmask(address, mask).ok()),
    };
    network.ok_or_else(|| format!("{mask:?} is not a mask such as 255.255.0.0 or 16"))
}

/// Parses a host's address. Some inventories append the prefix length of its network.
fn parse_address(text: &str) -> Result<IpAddr, String> {
    let network = parse_network(text)?;
    // `10.1.0.0/16` names a network, and `10.1.0.5/16` a host. In a /31 or /32, the first address
    // is a host too.
    if network == network.trunc() && network.prefix_len() + 1 < network.max_prefix_len() {
        return Err(format!("{text} is a network; list it in a table with the column `network`"));
    }
    Ok(network.addr())
}

#[cfg(test)]
mod tests {
    use crate::{ContextTables, Table};
    use domain::Host;
    use domain::context::to_text;

    fn lookup(files: &[&[u8]], host: &str, is_local: bool) -> String {
        let tables = ContextTables::new(files.iter().map(|it| Table::parse(it.to_vec()).unwrap()));
        let attributes = tables.look_up_host(&Host::parse(host), is_local);
        attributes.values().map(|it| to_text(it).to_string()).collect::<Vec<_>>().join("|")
    }

    #[test]
    fn network_takes_its_mask_from_another_column() {
        let table = b"subnet,mask,zone\n10.1.0.0,255.255.0.0,dmz\n10.2.0.0,/16,lab\n";

        assert_eq!(lookup(&[table], "10.1.0.5", false), "dmz");
        assert_eq!(lookup(&[table], "10.2.9.9", false), "lab");
        assert!(Table::parse(b"subnet,mask,zone\n10.1.0.0,255.0.255.0,dmz".to_vec()).is_err());
    }

    #[test]
    fn encodings_and_delimiters_give_the_same_row() {
        let utf16 = "\u{feff}Host Name\tOwner\r\ndb1\tJürgen\r\n".encode_utf16();
        let utf16: Vec<u8> = utf16.flat_map(u16::to_le_bytes).collect();
        for file in [
            "\u{feff}sep=;\r\nHOSTNAME;Owner;\r\ndb1;Jürgen;\r\n;;\r\n".as_bytes(),
            "#TYPE Selected\n\"host\",\"owner\"\n# old\n db1 ,\"Jürgen\"".as_bytes(),
            &b"host,owner\rdb1,J\xfcrgen\r"[..],
            &utf16[..],
        ] {
            assert_eq!(lookup(&[file], "DB1", false), "db1|Jürgen");
        }
    }

    #[test]
    fn table_from_excel_has_the_same_names_as_a_log() {
        assert_eq!(lookup(&[b"host,owner\r\ndb1,\x8aimon\r\n"], "db1", false), "db1|Šimon");
    }

    #[test]
    fn host_inherits_from_its_networks() {
        let files: [&[u8]; 2] = [
            b"cidr,name,zone,owner\n10.0.0.0/8,All,corp,it\n10.1.0.0/16,,dmz,\nfd00::/8,Six,,",
            b"host,ip,criticality\nweb1.corp.example,10.1.0.5/16,High\ndb1,,low",
        ];
        for (host, is_local, expected) in [
            ("10.1.0.5", false, "web1.corp.example|All|it|dmz|high"),
            ("web1", false, "web1.corp.example|All|it|dmz|high"),
            ("10.2.0.1", false, "All|it|corp"),
            ("fd00::1", false, "Six"),
            ("db1.corp.example", true, "db1|low"),
            ("db1.evil.example", false, ""),
            ("web1.evil.example", true, ""),
        ] {
            assert_eq!(lookup(&files, host, is_local), expected, "{host}");
        }
    }

    #[test]
    fn errors_name_the_line() {
        for (file, expected) in [
            ("# note\nfoo,zone\na,b", "line 2: the header needs a column named network"),
            ("network,zone\r\n\r\n\r\n10.0.0/8,a\r\n", "line 4: \"10.0.0/8\" is not"),
            ("host,note,criticality\na,\"x\ny\",low\nb,,5", "line 4: expected low"),
            ("host,zone\na,x\nA,y", "line 3: line 2 has the same name"),
            ("host,note\na,\"x\nb,y\n", "line 2: a quote is not closed"),
            ("host,owner\na,Lee, Ann", "line 2: more cells"),
            ("ip,zone\n10.0.0.0/8,a", "line 2: 10.0.0.0/8 is a network"),
            ("account,zone\n,a", "line 2: the row names no"),
            ("host,zone\n", "the table has no rows"),
            ("", "the table has no rows"),
        ] {
            let error = Table::parse(file.into()).err().unwrap().to_string();
            assert!(error.starts_with(expected), "{file:?}: {error}");
        }
    }
}
