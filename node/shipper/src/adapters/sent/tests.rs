use super::*;
use flate2::{Compression, write::GzEncoder};
use std::io::Write as _;

/// A directory with logs and their saved positions.
struct Sender {
    at: tempfile::TempDir,
}

impl Sender {
    fn new() -> Self {
        let sender = Self { at: tempfile::tempdir().unwrap() };
        let tls = "authorities = \"ca.pem\"\ncertificate = \"b\"\nkey = \"c\"\n";
        sender.write("operator.toml", &format!("nodes = [\"a:1\"]\n[tls]\n{tls}"));
        sender.write("ca.pem", "one");
        sender
    }

    fn path(&self, name: &str) -> PathBuf {
        self.at.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).unwrap();
    }

    fn notes(&self) -> Notes {
        Notes::open(&self.path("state"), &self.path("operator.toml")).unwrap()
    }

    /// Returns the source name and offset at which a file would resume.
    fn begin(&self, name: &str) -> (String, u64) {
        let mut standing = self.notes().of_file(&self.path(name), &self.path(name), None).unwrap();
        let mut input = ByteSource::open(&Place::File(self.path(name))).unwrap();
        assert!(standing.pass(&mut input).unwrap());
        (standing.source, standing.at.offset)
    }

    /// Sends an input to its end and returns the number of new events.
    fn send(&self, mut standing: Standing, mut input: ByteSource) -> u64 {
        assert!(standing.pass(&mut input).unwrap());
        let mut decoder = Decoder::resume(Options::default(), &standing.at);
        let (before, mut bytes) = (standing.at.counts.events, Vec::new());
        while input.read_chunk(&mut bytes).unwrap() > 0 {}
        decoder.push(&bytes);
        decoder.finish();
        while decoder.next_batch(true).is_some() {}
        standing.moved(decoder.checkpoint(), Mark::of_end(&bytes));
        self.notes().keep(&standing).unwrap();
        standing.at.counts.events - before
    }

    fn send_file(&self, name: &str, source: Option<&str>) -> u64 {
        let standing = self.notes().of_file(&self.path(name), &self.path(name), source).unwrap();
        self.send(standing, ByteSource::open(&Place::File(self.path(name))).unwrap())
    }

    fn send_pipe(&self, text: &str) -> u64 {
        let text = std::io::Cursor::new(text.as_bytes().to_vec());
        let mut input = ByteSource::new("-".into(), text).unwrap();
        let begins = input.peek(self.notes().head_bytes("pipe")).unwrap();
        self.send(self.notes().of_pipe(begins, "pipe"), input)
    }

    fn pack(&self, name: &str, text: &str) {
        let file = File::create(self.path(name)).unwrap();
        let mut packed = GzEncoder::new(file, Compression::default());
        packed.write_all(text.as_bytes()).unwrap();
        packed.finish().unwrap();
    }
}

fn line(n: u32) -> String {
    format!("{{\"ts\":{n}.5,\"a\":2}}\n")
}

/// Returns a table whose header is longer than the usual fingerprint.
fn table(day: u32, rows: u32) -> String {
    let names: String = (0..200).map(|n| format!(",column_{n}")).collect();
    let cells = ",0".repeat(200);
    let row = |n| format!("2026-01-{day:02}T10:00:{n:02}Z,192.0.2.{n}{cells}\n");
    format!("time,src_ip{names}\n") + &(0..rows).map(row).collect::<String>()
}

/// `watchfire up` in an empty directory creates a new cluster with the same name and ports.
#[test]
fn another_cluster_has_acknowledged_nothing() {
    let sender = Sender::new();
    sender.write("a.log", &line(1));
    assert_eq!(sender.send_file("a.log", None), 1);
    sender.write("ca.pem", "two");
    assert_eq!(sender.begin("a.log").1, 0);
    sender.write("ca.pem", "one");
    assert_eq!(sender.begin("a.log").1, line(1).len() as u64);
}

#[test]
fn a_file_that_was_rotated_is_known_by_its_bytes() {
    let sender = Sender::new();
    sender.write("a.log", &line(1));
    assert_eq!(sender.send_file("a.log", None), 1);
    let known = sender.begin("a.log");
    // The file grows, is renamed and is replaced.
    sender.write("a.log", &(line(1) + &line(2)));
    assert_eq!(sender.begin("a.log"), known);
    std::fs::rename(sender.path("a.log"), sender.path("a.log.1")).unwrap();
    sender.write("a.log", &line(3));
    assert_eq!(sender.begin("a.log.1"), known);
    assert_ne!(sender.begin("a.log").0, known.0);
    // It is compressed, sent and renamed again.
    std::fs::remove_file(sender.path("a.log.1")).unwrap();
    sender.pack("a.log.2.gz", &(line(1) + &line(2)));
    assert_eq!(sender.begin("a.log.2.gz"), known);
    assert_eq!(sender.send_file("a.log.2.gz", None), 1);
    std::fs::rename(sender.path("a.log.2.gz"), sender.path("a.log.3.gz")).unwrap();
    assert_eq!(sender.send_file("a.log.3.gz", None), 0);
    sender.write("b.log", &line(1));
    assert_ne!(sender.begin("b.log").0, known.0);
}

#[test]
fn only_a_log_with_the_same_bytes_goes_on_where_it_was() {
    let sender = Sender::new();
    // Each day a different table with the same long header is at the same path.
    for day in 1..4 {
        for (rows, new) in [(20, 20), (20, 0), (30, 10)] {
            sender.write("a.csv", &table(day, rows));
            assert_eq!(sender.send_file("a.csv", None), new, "day {day}");
            sender.pack("b.csv.gz", &table(day, rows));
            assert_eq!(sender.send_file("b.csv.gz", None), new, "day {day}, packed");
            sender.write("c.csv", &table(day, rows));
            assert_eq!(sender.send_file("c.csv", Some("table")), new, "day {day}, named");
        }
    }
    // The same holds for pipes, in any order.
    for (day, new) in [(1, 20), (2, 20), (1, 0), (2, 0), (3, 20)] {
        assert_eq!(sender.send_pipe(&table(day, 20)), new, "day {day}, piped");
    }
    assert_eq!(sender.send_pipe(&table(1, 25)), 5);
    // A log that differs after a common prefix is detected before anything is sent.
    let (one, other) = (table(5, 20), table(5, 10) + &table(6, 20));
    sender.send_pipe(&one);
    let mut input = ByteSource::new("-".into(), std::io::Cursor::new(other)).unwrap();
    let mut standing = sender.notes().of_pipe(input.peek(2_000).unwrap(), "pipe");
    assert!(!standing.pass(&mut input).unwrap());
}

/// Mimics the `olddir` option of logrotate.
#[test]
fn a_log_that_was_moved_to_another_folder_is_the_same_and_a_copy_of_it_is_not() {
    let sender = Sender::new();
    for folder in ["old", "other"] {
        std::fs::create_dir(sender.path(folder)).unwrap();
    }
    sender.write("a.log", &(line(1) + &line(2)));
    assert_eq!(sender.send_file("a.log", None), 2);
    sender.write("a.log", &(line(1) + &line(2) + &line(3)));
    // Another sensor's log may begin with the same records.
    std::fs::copy(sender.path("a.log"), sender.path("other/a.log")).unwrap();
    assert_eq!(sender.send_file("other/a.log", None), 3);
    std::fs::rename(sender.path("a.log"), sender.path("old/a.log.1")).unwrap();
    sender.write("a.log", &line(4));
    assert_eq!(sender.send_file("old/a.log.1", None), 1);
    assert_eq!(sender.send_file("a.log", None), 1);
    std::fs::rename(sender.path("old/a.log.1"), sender.path("old/a.log.2")).unwrap();
    assert_eq!(sender.send_file("old/a.log.2", None), 0);
}

/// Earlier releases saved no fingerprints, or no tail fingerprint for compressed files.
#[test]
fn what_older_versions_noted_goes_on() {
    let sender = Sender::new();
    let text: String = (0..100).map(line).collect();
    sender.write("a.log", &text);
    sender.pack("b.log.1.gz", &text);
    for name in ["a.log", "b.log.1.gz"] {
        assert_eq!(sender.send_file(name, None), 100);
    }
    let folder = std::fs::read_dir(sender.path("state/sent")).unwrap().next().unwrap().unwrap();
    for note in std::fs::read_dir(folder.path()).unwrap() {
        let path = note.unwrap().path();
        let mut note: serde_json::Value = serde_json::from_str(&read(&path).unwrap()).unwrap();
        if note["source"].as_str().unwrap().contains("a.log") {
            note.as_object_mut().unwrap().remove("file");
        } else {
            note["file"]["tail"] = serde_json::to_value(Mark::of(b"")).unwrap();
        }
        std::fs::write(&path, note.to_string()).unwrap();
    }
    sender.write("a.log", &(text.clone() + &line(100)));
    std::fs::rename(sender.path("b.log.1.gz"), sender.path("b.log.2.gz")).unwrap();
    assert_eq!((sender.send_file("a.log", None), sender.send_file("b.log.2.gz", None)), (1, 0));
    // From here on, they are identified by content.
    sender.write("a.log", &(line(101) + &text + &line(102)));
    assert_eq!(sender.send_file("a.log", None), 102);
}
