//! The label table as CSV: one row per campaign, with space-separated lists.

use super::line::iso;
use crate::label::Label;
use domain::Timestamp;
use std::io::{self, Write};

/// Writes the columns `campaign,kind,technique,actors,targets,first,last,records`. Times are UTC,
/// and empty for a campaign without records.
pub fn write(out: &mut dyn Write, labels: &[Label]) -> io::Result<()> {
    writeln!(out, "campaign,kind,technique,actors,targets,first,last,records")?;
    for label in labels {
        let actors: Vec<String> = label.actors.iter().map(ToString::to_string).collect();
        let targets: Vec<&str> = label.targets.iter().map(|target| target.as_str()).collect();
        writeln!(
            out,
            "{},{},{},{},{},{},{},{}",
            label.id,
            label.kind.name(),
            label.kind.technique(),
            actors.join(" "),
            targets.join(" "),
            time(label.first),
            time(label.last),
            label.records,
        )?;
    }
    Ok(())
}

fn time(time: Option<Timestamp>) -> String {
    let Some(time) = time else { return String::new() };
    let mut line = Vec::with_capacity(32);
    iso(&mut line, time);
    line.push(b'Z');
    String::from_utf8_lossy(&line).into_owned()
}
