//! Corrupts valid logs for tests of malformed input. The damage is seeded, format-agnostic where
//! possible, and counted by kind so that a parser's own counts can be checked against it.

use domain::entropy::Rng;
use std::collections::BTreeMap;
use strum::VariantArray;

/// Length of an oversized line. It exceeds the record size limit, so a parser must reject it.
pub const OVERSIZED_LEN: usize = domain::limits::MAX_RECORD_BYTES + 4_096;

/// Number of lines by which an out-of-order line is delayed.
const DELAY_LINES: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum Damage {
    /// The line is replaced with random binary data.
    Garbage,
    Truncated,
    /// One separator is removed.
    ColumnMissing,
    /// An extra column, or a stray JSON value, is inserted.
    ColumnExtra,
    InvalidUtf8,
    /// A number becomes `nan` or `inf`.
    NotANumber,
    Negative,
    /// The line is delayed, so that time goes backwards. The record itself stays valid.
    Backwards,
    /// The line is padded to [`OVERSIZED_LEN`] bytes.
    Giant,
    /// The line is replaced with a valid line in another format.
    OtherFormat,
    /// An empty line is inserted. No record is lost.
    Blank,
}

impl Damage {
    pub const ALL: [Self; 11] = domain::variants();
}

/// A corrupted log and a summary of the damage.
#[derive(Clone, Debug, PartialEq)]
pub struct DamagedLog {
    pub bytes: Vec<u8>,
    /// Number of affected records by kind. For [`Damage::Blank`], the number of inserted lines.
    pub counts: BTreeMap<Damage, u64>,
    /// Number of records in the original log, excluding headers.
    pub records: u64,
}

impl DamagedLog {
    /// Returns the number of unmodified records, including those that were moved.
    pub fn intact(&self) -> u64 {
        let harmless = |kind: &Damage| matches!(kind, Damage::Blank | Damage::Backwards);
        let lost: u64 =
            self.counts.iter().filter(|(kind, _)| !harmless(kind)).map(|(_, count)| count).sum();
        self.records - lost
    }
}

/// Corrupts each record of `log` with probability `rate`, using one of `kinds`. Lines that start
/// with `#` and CSV headers are left unchanged.
pub fn damage(seed: u64, log: &[u8], rate: f64, kinds: &[Damage]) -> DamagedLog {
    let mut rng = Rng::fork(seed, "vandal");
    let mut bytes = Vec::with_capacity(log.len() + log.len() / 8);
    let mut counts = BTreeMap::new();
    let mut records = 0;
    // Delayed lines, with the number of lines that each still waits for.
    let mut delayed: Vec<(usize, Vec<u8>)> = Vec::new();

    for (i, line) in log.split(|&byte| byte == b'\n').enumerate() {
        if line.is_empty() {
            continue;
        }
        let csv_header = i == 0 && line.starts_with(b"ts,");
        if line[0] == b'#' || csv_header {
            push(&mut bytes, line);
            continue;
        }

        records += 1;
        let kind = kinds.get(rng.below(kinds.len())).copied().filter(|_| rng.chance(rate));
        if let Some(kind) = kind {
            *counts.entry(kind).or_default() += 1;
        }
        match kind {
            None => push(&mut bytes, line),
            Some(Damage::Blank) => {
                push(&mut bytes, b"");
                push(&mut bytes, line);
            }
            Some(Damage::Backwards) => delayed.push((DELAY_LINES, line.to_vec())),
            Some(kind) => push(&mut bytes, &break_line(&mut rng, line, kind)),
        }

        for (wait, line) in &mut delayed {
            *wait -= 1;
            if *wait == 0 {
                push(&mut bytes, line);
            }
        }
        delayed.retain(|(wait, _)| *wait > 0);
    }

    for (_, line) in &delayed {
        push(&mut bytes, line);
    }
    DamagedLog { bytes, counts, records }
}

fn push(bytes: &mut Vec<u8>, line: &[u8]) {
    bytes.extend_from_slice(line);
    bytes.push(b'\n');
}

fn break_line(rng: &mut Rng, line: &[u8], kind: Damage) -> Vec<u8> {
    let middle = 1 + rng.below(line.len().saturating_sub(2).max(1));
    match kind {
        Damage::Garbage => {
            let length = 20 + rng.below(120);
            // These bytes include no newline or comment marker, so the line stays one record.
            (0..length).map(|_| 0x80 | rng.below(128) as u8).collect()
        }
        Damage::Truncated => line[..middle.min(line.len() / 2).max(1)].to_vec(),
        Damage::ColumnMissing => {
            let mut out = line.to_vec();
            if let Some(at) = random_position(rng, line, separator(line)) {
                out.remove(at);
            }
            out
        }
        Damage::ColumnExtra => {
            let separator = separator(line);
            let at = random_position(rng, line, separator).unwrap_or(line.len());
            let extra = [separator, b'x', b'y', b'z'];
            [&line[..at], &extra, &line[at..]].concat()
        }
        Damage::InvalidUtf8 => [&line[..middle], &[0xff, 0xfe, 0xc0], &line[middle..]].concat(),
        Damage::NotANumber => {
            let word: &[u8] = if rng.chance(0.5) { b"nan" } else { b"inf" };
            replace_number(rng, line, word)
        }
        Damage::Negative => replace_number(rng, line, b"-7"),
        Damage::Giant => {
            let fill = OVERSIZED_LEN.saturating_sub(line.len());
            [&line[..middle], &vec![b'A'; fill][..], &line[middle..]].concat()
        }
        Damage::OtherFormat if line[0] == b'{' => {
            b"Mar  2 09:00:00 gate1 sshd[4242]: Connection closed by 192.0.2.7 port 4711".to_vec()
        }
        Damage::OtherFormat => br#"{"greeting":"a line of another format","n":1}"#.to_vec(),
        Damage::Blank | Damage::Backwards => line.to_vec(),
    }
}

/// Guesses the line's field separator.
fn separator(line: &[u8]) -> u8 {
    match line {
        [b'{', ..] => b',',
        _ if line.contains(&b'\t') => b'\t',
        _ if line.contains(&b',') => b',',
        _ => b' ',
    }
}

fn random_position(rng: &mut Rng, line: &[u8], separator: u8) -> Option<usize> {
    let found: Vec<usize> = (0..line.len()).filter(|&i| line[i] == separator).collect();
    rng.pick(&found).copied()
}

/// Replaces a random numeric field with `word`. If there is none, prepends `word`.
fn replace_number(rng: &mut Rng, line: &[u8], word: &[u8]) -> Vec<u8> {
    // Find the runs of digits and dots that fill a whole field. The line's ends count as tabs.
    let outside = |byte: u8| !(byte.is_ascii_digit() || byte == b'.');
    let mut numbers: Vec<(usize, usize)> = Vec::new();
    let mut start = 0usize;
    for i in 0..=line.len() {
        if i < line.len() && !outside(line[i]) {
            continue;
        }

        let before = start.checked_sub(1).map_or(b'\t', |previous| line[previous]);
        let after = line.get(i).copied().unwrap_or(b'\t');
        let text = &line[start..i];
        let bounded = matches!(before, b'\t' | b',' | b':' | b' ' | b'[')
            && matches!(after, b'\t' | b',' | b'}' | b']' | b' ');
        let number = std::str::from_utf8(text).is_ok_and(|text| text.parse::<f64>().is_ok());
        if bounded && number {
            numbers.push((start, i));
        }
        start = i + 1;
    }

    let (from, to) = rng.pick(&numbers).copied().unwrap_or((0, 0));
    [&line[..from], word, &line[to..]].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log() -> Vec<u8> {
        let mut log = b"#path\tconn\n#fields\tts\tuid\tbytes\n".to_vec();
        for i in 0..400 {
            log.extend_from_slice(format!("{i}.500000\tC{i}x\t{}\n", i * 7).as_bytes());
        }
        log
    }

    fn lines(bytes: &[u8]) -> Vec<&[u8]> {
        bytes.split(|&b| b == b'\n').filter(|l| !l.is_empty() && l[0] != b'#').collect()
    }

    #[test]
    fn damage_is_seeded_and_noop_at_rate_zero() {
        let log = log();
        assert_eq!(damage(1, &log, 0.0, &Damage::ALL).bytes, log);
        let one = damage(1, &log, 0.3, &Damage::ALL);
        assert_eq!(one, damage(1, &log, 0.3, &Damage::ALL));
        assert_ne!(one.bytes, damage(2, &log, 0.3, &Damage::ALL).bytes);
        assert_eq!(one.counts.len(), Damage::ALL.len());
    }

    proptest::proptest! {
        #[test]
        fn any_bytes_can_be_damaged(log: Vec<u8>, seed: u64, lines: Vec<String>) {
            let out = damage(seed, &log, 0.9, &Damage::ALL);
            proptest::prop_assert!(out.counts.values().sum::<u64>() <= out.records);
            let text = lines.join("\n");
            damage(seed, text.as_bytes(), 1.0, &Damage::ALL);
        }
    }

    #[test]
    fn counts_match_applied_damage() {
        let log = log();
        let good: Vec<&[u8]> = lines(&log);
        for kind in Damage::ALL {
            let out = damage(7, &log, 0.1, &[kind]);
            let n = out.counts[&kind];
            assert!(n > 10 && out.records == 400, "{kind:?}");
            let now = lines(&out.bytes);
            let intact = now.iter().filter(|l| good.contains(l)).count() as u64;
            assert_eq!(intact, out.intact(), "{kind:?}");
            let blanks = out.bytes.windows(2).filter(|w| w == b"\n\n").count() as u64;
            assert_eq!(blanks, if kind == Damage::Blank { n } else { 0 });
            let giants = now.iter().filter(|l| l.len() >= OVERSIZED_LEN).count() as u64;
            assert_eq!(giants, if kind == Damage::Giant { n } else { 0 });
            let invalid = now.iter().filter(|l| std::str::from_utf8(l).is_err()).count() as u64;
            let wild = matches!(kind, Damage::Garbage | Damage::InvalidUtf8);
            assert_eq!(invalid, if wild { n } else { 0 });
            let columns = |l: &&&[u8]| l.iter().filter(|&&b| b == b'\t').count();
            let fewer = now.iter().filter(|l| columns(l) == 1).count() as u64;
            let more = now.iter().filter(|l| columns(l) == 3).count() as u64;
            assert!(kind != Damage::ColumnMissing || fewer == n);
            assert_eq!(more, if kind == Damage::ColumnExtra { n } else { 0 }, "{kind:?}");
            let time = |l: &[u8]| String::from_utf8_lossy(l).split('.').next()?.parse::<i64>().ok();
            let back = now.windows(2).filter(|w| time(w[1]) < time(w[0])).count() as u64;
            assert!(kind != Damage::Backwards || back >= n / 2);
        }
    }
}
