//! Writes the configuration files of `up` without losing the user's edits.
//!
//! A file is generated once. Later runs change a key only when the options of `up` give it another
//! value than in the previous run.

use anyhow::{Context, Result};
use host::files::write;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use toml::de::DeTable;
use toml::{Table, Value};

/// The file that records, for each configuration file, the values derived from the previous run's
/// options.
const RECORD: &str = ".up-options";

/// The top-level keys that are derived from the options.
const KEYS: [&str; 6] = ["listen", "seeds", "votes", "profile", "wan_ms", "nodes"];

/// The configuration files in a cluster's directory.
pub struct ConfigFiles {
    directory: PathBuf,
    record: Table,
}

impl ConfigFiles {
    /// Reads the record of the previous run. Without one, the options win and changes are reported.
    pub fn open(directory: &Path) -> Self {
        let text = std::fs::read_to_string(directory.join(RECORD)).unwrap_or_default();
        Self { directory: directory.to_owned(), record: text.parse().unwrap_or_default() }
    }

    /// Creates a file with the `generated` text, or updates the keys whose options changed.
    pub fn update(&mut self, name: &str, generated: &str) -> Result<()> {
        let path = self.directory.join(name);
        let mut desired: Table = generated.parse()?;
        desired.retain(|key, _| KEYS.contains(&key));

        match std::fs::read_to_string(&path) {
            Ok(existing) => {
                let previous = self.record.get(name).and_then(Value::as_table);
                let (text, replaced) = merge(&existing, previous, &desired);
                for change in replaced {
                    eprintln!(
                        "watchfire: {}: overwritten: the options of `up` {change}",
                        path.display()
                    );
                }
                if text != existing {
                    write(&path, text.as_bytes())?;
                }
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {
                write(&path, generated.as_bytes())?;
            }
            Err(error) => return Err(error).with_context(|| path.display().to_string()),
        }

        self.record.insert(name.to_owned(), desired.into());
        Ok(write(&self.directory.join(RECORD), self.record.to_string().as_bytes())?)
    }
}

/// Returns the value of a key. Generated files omit `wan_ms = 0`.
fn get(table: &Table, key: &str) -> Option<Value> {
    table.get(key).cloned().or_else(|| (key == "wan_ms").then_some(Value::Integer(0)))
}

/// Returns the updated text and a description of each user edit that it overwrites.
fn merge(existing: &str, previous: Option<&Table>, desired: &Table) -> (String, Vec<String>) {
    let mut text = existing.to_owned();
    let mut replaced = Vec::new();
    // An invalid file is left alone, because the node reports the error with its position.
    let Ok(current) = existing.parse::<Table>() else { return (text, replaced) };

    for key in KEYS {
        let Some(new) = get(desired, key) else { continue };
        let old = get(&current, key);
        let before = previous.and_then(|table| get(table, key));
        // `old` is the file's value, and `before` the one from the previous run's options. If the
        // options have not changed, any difference is the user's edit, and it stays.
        if old.as_ref() == Some(&new) || before.as_ref() == Some(&new) {
            continue;
        }

        if let Some(edit) = old.filter(|old| Some(old) != before.as_ref()) {
            replaced.push(format!("change `{key}` from {edit} to {new}"));
        }
        set_key(&mut text, key, &new);
    }
    (text, replaced)
}

/// Sets a top-level key in TOML text, preserving its comments and layout.
fn set_key(text: &mut String, key: &str, value: &Value) {
    let span = DeTable::parse(text).ok().and_then(|table| {
        let found = table.get_ref().iter().find(|(name, _)| name.get_ref() == key);
        found.map(|(_, value)| value.span())
    });
    match span {
        Some(span) => text.replace_range(span, &value.to_string()),
        None => text.insert_str(0, &format!("{key} = {value}\n")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EDITED: &str =
        "# mine\nlisten = \"a\"  # why\nseeds = [\n  \"own\",\n]\n\n[[syslog]]\nlisten = \"c\"\n";

    fn table(text: &str) -> Table {
        text.parse().unwrap()
    }

    #[test]
    fn changed_option_touches_only_its_key() {
        let previous = table("listen = 'a'\nseeds = ['x']");
        let desired = table("listen = 'b'\nseeds = ['x']\nwan_ms = 80");
        let expected = format!("wan_ms = 80\n{}", EDITED.replace("\"a\"", "\"b\""));
        assert_eq!(merge(EDITED, Some(&previous), &desired), (expected, Vec::new()));
    }

    #[test]
    fn replaced_edit_is_reported() {
        let desired = table("listen = 'a'\nseeds = ['y']");
        for previous in [Some(table("listen = 'a'\nseeds = ['x']")), None] {
            let (text, replaced) = merge(EDITED, previous.as_ref(), &desired);
            assert!(text.contains("\nseeds = [\"y\"]\n\n[[syslog]]"), "{text}");
            assert_eq!(replaced, ["change `seeds` from [\"own\"] to [\"y\"]"]);
        }
    }
}
