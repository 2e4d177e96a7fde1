//! Compares searches on columns with the rule engine's results on parsed events.

use super::{NOW, encode_as, open, rows, sample_logs};
use crate::adapters::files::SEGMENT;
use crate::catalog::Catalog;
use crate::fanout::stop_condition;
use crate::frame::{JournalKind, Version};
use crate::scan::{ScanError, Scanner, Selector};
use crate::segment::read::Group;
use crate::segment::{RAW, SegmentInfo, partition};
use domain::entropy::Rng;
use domain::time::Clock;
use domain::{Event, Timestamp};
use erasure::{Erasures, Subject};
use parquet::basic::Type;
use parquet::file::reader::SerializedFileReader;
use rules::{EventView, RuleSet, TypedField, WindowValues};
use search::{
    Collector, Filter, Restorer, Search, SearchRequest, SearchResponse, StoredRow, field_text,
    quote,
};
use serde_json::{Value, json};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use vault::{MasterKeys, Policy, Scope, Vault};

static RULES: LazyLock<RuleSet> = LazyLock::new(|| RuleSet::load_only(&[]).0);

/// Aliases, and names that columns cannot answer or that no event has.
const SPECIAL_FIELDS: &str = "Image User ScriptBlockText ThreatName id.orig_h id.resp_p event_type \
    username message rcode ts time cs-uri-stem src_internal summary asset.user.owner \
    logged.asset.user.owner source.geo.city_name nonesuch";

/// One log in one sealed segment.
struct Sealed {
    catalog: Catalog,
    id: String,
    _dir: tempfile::TempDir,
}

impl Sealed {
    fn new(version: Version, log: &[u8]) -> Self {
        Self::in_dir(tempfile::tempdir().unwrap(), version, log)
    }

    fn in_dir(dir: tempfile::TempDir, version: Version, log: &[u8]) -> Self {
        let catalog = open(dir.path());
        let (frames, _) = encode_as(version, log, false);
        catalog.append(&frames, JournalKind::Analyzed, NOW).unwrap();
        catalog.close_journals();
        assert_eq!(catalog.seal_next(), Ok(true));
        let SegmentInfo { id, .. } = catalog.first(|_| true).unwrap();
        Self { catalog, id, _dir: dir }
    }

    fn search(&self, query: &str) -> crate::scan::Result<SearchResponse> {
        let search = plan(query).unwrap();
        let selector = Selector::Filter(Filter::compile(&search.query).unwrap());
        let mut scanner = Scanner::new(&selector, &search.goal, &RULES, &|| false);
        let erased = self.catalog.row_filter(&self.id);
        scanner.scan(&*self.catalog.open(&self.id)?, None, erased.as_ref())?;
        Ok(search.respond(scanner.found, Vec::new(), &|_| ()))
    }

    fn count(&self, filter: &str) -> Option<u64> {
        let response = self.search(&format!("{filter} | count")).ok()?;
        json!(response)["matched"].as_u64()
    }

    fn columns(&self) -> Vec<(String, Type)> {
        let file = self.catalog.open(&self.id).unwrap();
        let columns = file.metadata().file_metadata().schema_descr().columns().iter();
        columns.map(|column| (column.name().to_owned(), column.physical_type())).collect()
    }

    fn content(&self) -> Vec<u8> {
        self.catalog.dir.read(&self.id, SEGMENT).unwrap()
    }

    fn mentions(&self, text: &str) -> bool {
        String::from_utf8_lossy(&self.content()).contains(text)
    }

    /// Overwrites a column's pages, so that a search fails if it reads them.
    fn destroy(&self, column: &str) {
        let position = self.columns().iter().position(|(name, _)| name == column).unwrap();
        let file = self.catalog.open(&self.id).unwrap();
        let (start, length) = file.metadata().row_group(0).column(position).byte_range();
        let mut content = self.content();
        content[start as usize..][..length as usize].fill(0);
        self.catalog.dir.write(&self.id, SEGMENT, &content).unwrap();
    }
}

fn plan(query: &str) -> Option<Search> {
    let request = SearchRequest {
        query: query.into(),
        limit: Some(3),
        all_fields: true,
        ..Default::default()
    };
    Search::new(&request, NOW).ok()
}

fn json_log(records: impl Iterator<Item = Value>) -> String {
    let line = |mut record: Value| {
        record["time"] = "2026-01-05T08:00:00Z".into();
        format!("{record}\n")
    };
    records.map(line).collect()
}

struct Parsed {
    row: StoredRow,
    event: Event,
}

/// Evaluates a query on every event, as a search of files does.
fn search_events(search: &Search, events: &[Parsed]) -> SearchResponse {
    let mut found = Collector::default();
    let windows = WindowValues::default();
    for Parsed { row, event } in events {
        let view = EventView::new(event, &windows, row.raw.as_bytes());
        found.searched += 1;
        if search.filter.needs_event_fields(&view) {
            found.extension.census.observe(&view, search.filter.event_fields());
        }
        if search.filter.matches(&view) {
            found.add_match(&search.goal, &view, &row.source, || row.clone());
        }
    }
    search.respond(found, Vec::new(), &|_| ())
}

/// Makes random queries from the names and values in a log.
struct Queries<'a> {
    rng: Rng,
    events: &'a [Parsed],
    lister: Search,
}

impl Queries<'_> {
    fn pick<'t, T>(&mut self, items: &'t [T]) -> &'t T {
        &items[self.rng.below(items.len())]
    }

    fn field(&mut self, Parsed { row, .. }: &Parsed) -> String {
        let listed =
            self.lister.present([row.clone()].into_iter(), &mut Default::default(), &|_| ());
        let name = *self.pick(&Vec::from_iter(listed.events[0].all_fields.keys()));
        match self.rng.below(8) {
            0 => name.to_lowercase(),
            1 => name.split('.').next().unwrap().to_owned(),
            2 => (*self.pick(&Vec::from_iter(SPECIAL_FIELDS.split(' ')))).to_owned(),
            3 => format!("{name}x"),
            _ => name.clone(),
        }
    }

    fn filter(&mut self, depth: usize) -> String {
        let parsed = self.pick(self.events);
        let field = self.field(parsed);
        let windows = WindowValues::default();
        let value = field_text(&EventView::new(&parsed.event, &windows, &[]), &field);
        let word = value.split(|c: char| !c.is_alphanumeric()).next_back().unwrap();
        let number = value.parse::<i64>().unwrap_or(3);

        match self.rng.below(if depth == 0 { 8 } else { 14 }) {
            0 | 1 => format!("{field}:{}", quote(&value.to_uppercase())),
            2 => format!("{field}:*{word}*"),
            3 => format!("{field}:*"),
            4 => format!("{field}:>={number}"),
            5 => format!("{field}:<{number}"),
            6 => format!("{field}!={}", quote(&value)),
            7 => quote(word),
            8 | 9 => format!("NOT {}", self.filter(depth - 1)),
            10 | 11 => format!("({} AND {})", self.filter(depth - 1), self.filter(depth - 1)),
            _ => format!("({} OR {})", self.filter(depth - 1), self.filter(depth - 1)),
        }
    }

    fn query(&mut self) -> String {
        let filter = self.filter(2);
        let parsed = self.pick(self.events);
        let first = self.field(parsed);
        let second = self.field(parsed);
        match self.rng.below(6) {
            0 => format!("{filter} | top {first}, {second}"),
            1 => format!(
                "{filter} | stats count, dc({first}), sum({first}), max({first}) by {second}"
            ),
            2 => format!("{filter} | stats latest({first}), avg({second})"),
            3 => format!("{filter} | sort -{first}"),
            4 => format!("{filter} | timeline"),
            _ => filter,
        }
    }
}

/// Omits the cursor's text, which includes a site.
fn essence(mut response: SearchResponse) -> Value {
    response.next = response.next.map(|_| String::new());
    json!(response)
}

fn assert_agreement(name: &str, log: &[u8], cases: usize) {
    let segments = [Version::V1, Version::V2].map(|version| Sealed::new(version, log));
    let mut restorer = Restorer::default();
    let parse = |row: StoredRow| {
        let mut event = restorer.restore_row(&row);
        event.position.offset = row.offset;
        domain::context::rename_reserved(&mut event);
        Parsed { row, event }
    };
    let events: Vec<Parsed> = rows(&segments[0].catalog).into_iter().map(parse).collect();
    if events.is_empty() {
        return;
    }

    let mut queries =
        Queries { rng: Rng::new(log.len() as u64), events: &events, lister: plan("*").unwrap() };
    let random = (0..cases).map(|_| queries.query());
    for query in random.chain(["* | count by host".to_owned()]) {
        let Some(search) = plan(&query) else { continue };
        let expected = essence(search_events(&search, &events));
        for segment in &segments {
            assert_eq!(essence(segment.search(&query).unwrap()), expected, "{name}: {query}");
        }
    }
}

#[test]
fn both_versions_agree_with_rules_on_every_format() {
    for (name, log) in sample_logs() {
        assert_agreement(&name, &log, 12);
    }
}

#[test]
fn both_versions_agree_with_rules_on_hostile_fields() {
    let names =
        json!(["a", "A", "a.b", "a_b", "", "é", "raw", "Site", "user", "log", "asset.user.owner"]);
    let values = json!([
        "", "x", "X", "7", "07", 7, -1, "-1", 1.5, true, null, [], ["x", "y"], [7], [{"b": "x"}],
        {"b": 7}, {"b": {"c": "x"}}, {}, "long ".repeat(1_000),
    ]);
    let mut rng = Rng::new(1);
    let mut pick = |list: &Value| list[rng.below(list.as_array().unwrap().len())].clone();
    let records = (0..300).map(|number| {
        let mut record = json!({"id": format!("n{number}"), "number": number});
        record[format!("rare{number}")] = pick(&values);
        for _ in 0..4 {
            let name = pick(&names);
            record[name.as_str().unwrap()] = pick(&values);
        }
        record
    });
    assert_agreement("hostile", json_log(records).as_bytes(), 200);
}

fn processes() -> String {
    json_log((0..300).map(|number| {
        let mut record = json!({
            "NewProcessName": format!("C:\\{}.exe", number % 3), "Raw": true, "pid": number,
            "file": {"hash": format!("f{number}")}, "load": 0.5,
        });
        if number == 7 {
            record["remark"] = "seldom".into();
        }
        record
    }))
}

#[test]
fn frequent_fields_become_typed_columns() {
    let columns = Sealed::new(Version::V2, processes().as_bytes()).columns();
    let type_of = |wanted| columns.iter().find(|(name, _)| name == wanted).map(|(_, kind)| *kind);

    assert_eq!(type_of("pid"), Some(Type::INT64));
    assert_eq!(type_of("load"), Some(Type::DOUBLE));
    assert_eq!(type_of("Raw_"), Some(Type::BOOLEAN));
    assert_eq!(type_of("file_hash"), Some(Type::BYTE_ARRAY));
    assert_eq!(type_of("remark"), None);
    assert_eq!(Sealed::new(Version::V1, processes().as_bytes()).columns(), columns[..RAW + 3]);
}

const FIREWALL_MESSAGE: &str =
    "kernel: [UFW BLOCK] IN=eth0 OUT= SRC=1.2.3.4 DST=10.0.0.1 LEN=40 PROTO=TCP SPT=1 DPT=22";

#[test]
fn host_is_the_machine_that_logged_the_event() {
    let journal = json!({
        "__REALTIME_TIMESTAMP": "1767600000000000", "_HOSTNAME": "web1",
        "SYSLOG_IDENTIFIER": "cron", "MESSAGE": "started",
    });
    let connection = json!({
        "EventTime": "2026-01-05T08:00:00Z", "Hostname": "web1", "EventID": 3,
        "Channel": "Microsoft-Windows-Sysmon/Operational", "SourceIp": "10.0.0.1",
        "DestinationIp": "10.0.0.2", "DestinationPort": 445,
    });
    let logs = [
        "Jan  5 08:00:00 web1 sshd[1]: Failed password for ann from 10.0.0.9 port 2 ssh2\n".into(),
        format!("Jan  5 08:00:00 web1 {FIREWALL_MESSAGE}\n"),
        format!("{journal}\n"),
        format!("{connection}\n"),
    ];

    for log in logs {
        for version in [Version::V1, Version::V2] {
            let segment = Sealed::new(version, log.as_bytes());
            let counts = segment.search("host:WEB1 | count by host").unwrap().table.unwrap();
            assert_eq!(json!(counts.rows), json!([[["web1"], 1]]), "{log}");
            assert_eq!(segment.search("* | table host").unwrap().rows, [["web1"]], "{log}");
        }
    }
}

#[test]
fn host_filter_with_an_address_tests_only_endpoints() {
    let log = format!("Jan  5 08:00:00 192.0.2.1 {FIREWALL_MESSAGE}\n");
    let segment = Sealed::new(Version::V2, log.as_bytes());

    assert_eq!(segment.count("host:192.0.2.1 OR host:192.0.2.0/24"), Some(0));
    assert_eq!(segment.count("host:1.2.3.4 log_host:192.0.2.1"), Some(1));
}

#[test]
fn log_without_a_host_gets_a_hint_only_for_a_column() {
    let segment = Sealed::new(Version::V2, processes().as_bytes());

    assert!(segment.search("host:web1").unwrap().hints.is_empty());
    assert!(segment.search("* | top host").unwrap().hints[0].contains("`src_ip` or `dst_ip`"));
}

#[test]
fn misspelled_field_gets_a_suggestion() {
    let response = Sealed::new(Version::V2, processes().as_bytes()).search("remrak:x").unwrap();
    assert_eq!(
        response.hints,
        ["No examined record has the field `remrak`. Did you mean `remark`?"]
    );
}

#[test]
fn identifiers_are_found_without_a_column() {
    let log = json_log((0..1_500).map(|number| json!({"ticket": format!("t-{number:08}")})));
    let segment = Sealed::new(Version::V2, log.as_bytes());

    assert!(segment.columns().iter().all(|(name, _)| name != "ticket"));
    assert_eq!(segment.count("ticket:t-0000120*"), Some(10));
}

#[test]
fn aggregations_read_no_raw_text() {
    let segment = Sealed::new(Version::V2, processes().as_bytes());
    segment.destroy("raw");

    assert_eq!(segment.count("Image:*1.EXE"), Some(100));
    assert_eq!(segment.count("remark:seldom"), Some(1));
    assert!(segment.search("* | top Image").is_ok());
    assert!(segment.search("* | stats sum(pid) by Image").is_ok());
    assert_eq!(segment.count("seldom"), None);
}

#[test]
fn statistics_and_bloom_filters_save_reading_a_column() {
    let segment = Sealed::new(Version::V2, processes().as_bytes());
    assert_eq!(segment.count("file.hash:F7"), Some(1));
    segment.destroy("pid");
    segment.destroy("file_hash");

    assert_eq!(segment.count("pid:300 OR pid:<0 OR file.hash:f300"), Some(0));
    assert_eq!(segment.count("pid:299"), None);
    assert_eq!(segment.count("file.hash:f7"), None);
}

#[test]
fn erasure_leaves_nothing_in_columns_or_footer() {
    let records = [json!({"owner": "zelda", "zelda_id": 1}), json!({"owner": "ann"})];
    let log = json_log(records.into_iter()).replace("zelda", r"z\u0065lda");
    let segment = Sealed::new(Version::V2, log.as_bytes());
    assert!(segment.mentions("zelda_id"));

    segment.catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("zelda").unwrap())));
    assert_eq!(segment.count("owner:*"), Some(1));
    assert_eq!(segment.catalog.erase_next(), Ok(true));

    assert!(!segment.mentions("zelda"));
    assert_eq!(segment.count("owner:ann"), Some(1));
}

#[test]
fn added_parser_masks_the_columns_of_earlier_records() {
    let log = json_log([json!({"app": "till", "card": "topsecret", "lane": 4})].into_iter());
    let segment = Sealed::new(Version::V2, log.as_bytes());
    assert!(segment.mentions("topsecret"));

    let till = "name: till\ndescription: A till.\nlogsource: {product: till, service: app}\n\
        reader: json\nmatch: {app: till}\nmask: [card]\nmap: {time: time}\n\
        events: [{class: generic}]\n";
    let parsers = parsers::Parsers::new(vec![parsers::Parser::from_yaml(till).unwrap()]);
    while segment.catalog.reparse_next(&parsers).unwrap() {}

    assert!(!segment.mentions("topsecret"));
    segment.destroy("raw");
    assert_eq!(segment.count("product:till LANE:4 NOT card:topsecret"), Some(1));
}

/// A stored shape would report a new typed field as absent, so that needs a new segment version.
#[test]
fn typed_fields_are_those_of_version_2() {
    let names: String = TypedField::CANONICAL.iter().map(|(_, name)| *name).collect();
    assert_eq!(crc32fast::hash(names.as_bytes()), 1_105_346_702);
}

#[test]
fn erasure_finds_escaped_names_in_fields_without_a_column() {
    let identifiers = (0..1_500).map(|number| json!({"badge": format!("u{number:07}")}));
    let log = json_log(identifiers.chain([json!({"guests": [{"badge": "u0000007"}]})]));
    for version in [Version::V1, Version::V2] {
        let segment = Sealed::new(version, log.replace("u0", r"\u00750").as_bytes());
        segment.catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("u0000007").unwrap())));

        assert_eq!(segment.catalog.erase_next(), Ok(true));
        assert_eq!(rows(&segment.catalog).len(), 1_499);
    }
}

/// A clock that advances by a second whenever it is read, so that work takes the same time on any
/// machine.
#[derive(Debug, Default)]
struct SteppingClock(AtomicU64);

impl Clock for SteppingClock {
    fn now(&self) -> Duration {
        Duration::from_secs(self.0.fetch_add(1, Ordering::Relaxed))
    }

    fn wall(&self) -> Timestamp {
        NOW
    }
}

#[test]
fn expensive_search_stops_within_a_row_group() {
    // The notes differ, because a search tests each distinct value only once.
    let log = json_log((0..1_000).map(|number| json!({"note": format!("aaaaaa {number}")})));
    let search = plan("note:*a?a*a?7*b").unwrap();
    let selector = Selector::Filter(Filter::compile(&search.query).unwrap());
    let deadline = Duration::from_secs(20);
    let caller = Arc::new(());

    // The first version has no columns of fields, so its events are parsed.
    for version in [Version::V1, Version::V2] {
        let segment = Sealed::new(version, log.as_bytes());
        let file = segment.catalog.open(&segment.id).unwrap();
        assert_eq!(file.num_row_groups(), 1);
        let clock = SteppingClock::default();
        let must_stop = stop_condition(&clock, deadline, Arc::downgrade(&caller));

        let mut scanner = Scanner::new(&selector, &search.goal, &RULES, &must_stop);
        let result = scanner.scan(&*file, None, None);

        assert!(matches!(result, Err(ScanError::Deadline)), "{version:?}");
        assert_eq!(scanner.found.searched, 0, "the row group must be unfinished");
        assert_eq!(clock.now(), deadline + Duration::from_secs(1), "the scan must stop at once");
    }
}

#[test]
fn reading_a_rare_field_stops_at_the_deadline() {
    // These are more fields than a segment has columns.
    let members: Value = (0..400).map(|number| (format!("f{number:03}"), 1)).collect();
    let log = json_log((0..50).map(|number| json!({"id": number, "p": members})));
    let segment = Sealed::new(Version::V2, log.as_bytes());
    let search = plan("* | top p.f399").unwrap();
    let selector = Selector::Filter(Filter::compile(&search.query).unwrap());
    let checks = std::cell::Cell::new(0);
    let must_stop = || checks.replace(checks.get() + 1) > 20;

    let mut scanner = Scanner::new(&selector, &search.goal, &RULES, &must_stop);
    let result = scanner.scan(&*segment.catalog.open(&segment.id).unwrap(), None, None);
    assert!(matches!(result, Err(ScanError::Deadline)));
}

#[test]
fn long_names_of_rare_fields_do_not_multiply_the_size() {
    let parent = "p".repeat(90);
    let members: Value = (0..70).map(|number| (format!("f{number}"), 1)).collect();
    let record = json_log([json!({&parent: members})].into_iter());
    let segment = Sealed::new(Version::V2, (processes() + &record).as_bytes());

    let file = segment.catalog.open(&segment.id).unwrap();
    let rest = segment.columns().iter().position(|(name, _)| name == "rest").unwrap();
    assert!(
        file.metadata().row_group(0).column(rest).uncompressed_size() < 3 * record.len() as i64
    );
    assert_eq!(segment.count(&format!("{parent}.f69:1")), Some(1));
}

#[test]
fn rows_in_several_groups_and_pages_keep_their_values() {
    let log =
        json_log((0..34_000).map(|id| json!({"id": id, "room": format!("the hall {}", id / 100)})));
    let segment = Sealed::new(Version::V2, log.as_bytes());

    assert!(rows(&segment.catalog).iter().map(|row| &row.raw).eq(log.lines()));
    assert_eq!(segment.count(r#"room:"the hall 327" id:>=32700 id:<32800"#), Some(100));
}

#[test]
fn stored_event_does_not_repeat_the_message() {
    let log = format!("Jan  5 08:00:00 web1 sshd[1]: {}end\n", "word ".repeat(200));
    let segment = Sealed::new(Version::V2, log.as_bytes());
    let file = segment.catalog.open(&segment.id).unwrap();

    assert!(file.metadata().row_group(0).column(crate::segment::EVENT).uncompressed_size() < 200);
    let (_, events) = encode_as(Version::V2, log.as_bytes(), false);
    super::assert_restores(&rows(&segment.catalog), events, "sshd");
}

#[test]
fn parts_have_columns_for_rare_fields_and_identifiers() {
    let tickets = json_log((0..1_500).map(|number| json!({"ticket": format!("t-{number:08}")})));
    let logon = r#"{"EventTime":"2026-01-05T08:00:00Z","EventID":7,"Channel":"Security"}"#;
    let segment = Sealed::new(Version::V2, format!("{tickets}{logon}\n").as_bytes());

    let mut found = Vec::new();
    let whole = segment.catalog.open(&segment.id).unwrap();
    for part in partition::split(&*whole, "1", Default::default()).unwrap() {
        let file = SerializedFileReader::new(bytes::Bytes::from(part.content)).unwrap();
        let group = Group::open(&file, 0).unwrap();
        for position in ["ticket", "EventID"].iter().filter_map(|name| group.field_position(name)) {
            found.push(group.column(position).unwrap().get(0).to_vec());
        }
    }
    assert_eq!(found, ["t-00000000", "7"].map(str::as_bytes));
}

#[test]
fn encrypted_segment_hides_its_columns_and_stays_searchable() {
    let dir = tempfile::tempdir().unwrap();
    let keys = MasterKeys::parse(&vault::generate_key()).unwrap();
    let vault =
        Vault::mount(&[dir.path().into()], Policy { keys, scope: Scope::All, generation: 0 });
    let segment = Sealed::in_dir(dir, Version::V2, processes().as_bytes());
    segment.catalog.set_erasures(Arc::new(Erasures::only(&Subject::new("f101").unwrap())));

    for awaits_erasure in [true, false] {
        let stored = std::fs::read(segment.catalog.dir.path(&segment.id, SEGMENT)).unwrap();
        for text in ["NewProcessName", "0.exe"] {
            assert!(segment.mentions(text) && !String::from_utf8_lossy(&stored).contains(text));
        }
        assert_eq!(segment.count("file.hash:f7 remark:seldom"), Some(1));
        assert_eq!(segment.count("Image:*2.exe"), Some(99));
        assert_eq!(segment.catalog.erase_next(), Ok(awaits_erasure));
    }

    drop(vault);
    assert_eq!(segment.count("*"), None);
}

#[test]
fn journal_that_spans_an_upgrade_is_searched_in_full() {
    let dir = tempfile::tempdir().unwrap();
    let catalog = open(dir.path());
    let log = processes();
    let start: String = log.split_inclusive('\n').take(150).collect();
    for (version, log) in [(Version::V1, start), (Version::V2, log)] {
        let (frames, _) = encode_as(version, log.as_bytes(), false);
        catalog.append(&frames, JournalKind::Analyzed, NOW).unwrap();
    }
    catalog.close_journals();

    let segment = Sealed { id: catalog.first(|_| true).unwrap().id, catalog, _dir: dir };
    for is_journal in [true, false] {
        assert_eq!(segment.count("Image:*1.exe"), Some(100));
        assert_eq!(segment.catalog.seal_next(), Ok(is_journal));
    }
}
