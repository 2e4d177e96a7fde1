//! Checks that the links and test names in the documentation refer to things that exist.

use crate::workspace::{files, root, text};
use std::collections::BTreeSet;
use std::path::Path;

/// Returns whether a page has a heading to which GitHub gives this anchor.
fn has_heading(page: &Path, anchor: &str) -> bool {
    let page = std::fs::read_to_string(page).unwrap();
    page.lines().filter(|line| line.starts_with('#')).any(|line| {
        let words = line.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        words.replace(|c: char| !c.is_alphanumeric() && !"-_".contains(c), "") == anchor
    })
}

#[test]
fn relative_links_resolve() {
    let mut broken = Vec::new();
    let mut checked = 0;
    for path in files().into_iter().filter(|f| f.ends_with(".md")) {
        let dir = root().join(&path).parent().unwrap().to_path_buf();
        for link in text(&path).split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
            if link.contains("://") || link.contains(' ') {
                continue;
            }
            checked += 1;
            let (target, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if target.is_empty() { root().join(&path) } else { dir.join(target) };
            if !(target.exists() && (anchor.is_empty() || has_heading(&target, anchor))) {
                broken.push(format!("{path}: {link}"));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
    assert!(checked > 10, "only {checked} links were found");
}

#[test]
fn invariants_refer_to_existing_tests() {
    let all = crate::workspace::sources();
    let invariants = text("docs/design/invariants.md");
    let names: Vec<&str> = invariants
        .split('`')
        .skip(1)
        .step_by(2)
        .filter(|name| {
            name.contains('_') && name.bytes().all(|b| b == b'_' || b.is_ascii_alphanumeric())
        })
        .collect();
    assert!(names.len() > 10, "only {} tests were found", names.len());

    let functions: BTreeSet<&str> = all
        .iter()
        .flat_map(|(_, text)| text.split("fn ").skip(1))
        .filter_map(|rest| Some(rest.split_once('(')?.0))
        .collect();
    for name in names {
        assert!(functions.contains(name), "there is no test {name}");
    }
}
