//! The YAML documents of a rule file. Each is one rule, which can be replaced without the others.

use std::collections::BTreeMap;

const REVISION_DIGITS: usize = 16;

/// Splits a file at its `---` lines, as the rule loader does. A file with Sigma's `action` key
/// stays whole, because its documents inherit from each other.
pub fn split(yaml: &str) -> Vec<&str> {
    let mut documents = Vec::new();
    let mut start = 0;
    let mut offset = 0;
    for line in yaml.split_inclusive('\n') {
        if line.starts_with("action:") {
            return vec![yaml];
        }
        if line.trim_end() == "---" {
            documents.push(&yaml[start..offset]);
            start = offset + line.len();
        }
        offset += line.len();
    }

    documents.push(&yaml[start..]);
    documents.retain(|document| !document.trim().is_empty());
    documents
}

/// Returns the key under which a document's edit is stored: its ID, or else its title. Returns
/// `None` for text that cannot be replaced on its own.
pub fn key(document: &str) -> Option<&str> {
    if document.lines().any(|line| line.starts_with("action:") || line.starts_with("---")) {
        return None;
    }
    let value = |name| document.lines().find_map(|line| line.strip_prefix(name));
    Some(value("id:").or_else(|| value("title:"))?.trim().trim_matches(['\'', '"']))
}

/// Returns the file with its edited documents replaced, or `None` if it has none.
pub fn apply_edits(yaml: &str, edits: &BTreeMap<String, String>) -> Option<String> {
    if edits.is_empty() {
        return None;
    }

    let mut documents = split(yaml);
    let mut is_edited = false;
    for document in &mut documents {
        if let Some(edit) = key(document).and_then(|key| edits.get(key)) {
            *document = edit;
            is_edited = true;
        }
    }
    is_edited.then(|| documents.join("---\n"))
}

/// Removes the differences that editors and browsers introduce, such as CRLF line ends.
pub fn normalize(yaml: &str) -> String {
    let yaml = yaml.replace("\r\n", "\n");
    let yaml = yaml.trim_start_matches('\n');
    format!("{}\n", yaml.strip_prefix("---\n").unwrap_or(yaml).trim_end())
}

/// Returns the hash by which a change names the text that it replaces.
pub fn revision(yaml: &str) -> String {
    blake3::hash(normalize(yaml).as_bytes()).to_hex()[..REVISION_DIGITS].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn edit_replaces_only_its_document() {
        let edits = BTreeMap::from([("2".to_owned(), "title: C\nid: 2\n".to_owned())]);
        let file = "title: A\nid: 1\n---\ntitle: B\nid: '2'\n---\ntitle: D";
        let expected = "title: A\nid: 1\n---\ntitle: C\nid: 2\n---\ntitle: D";
        assert_eq!(apply_edits(file, &edits).as_deref(), Some(expected));
        assert_eq!(apply_edits("action: global\nid: 2\n---\nlevel: low\n", &edits), None);
    }
}
