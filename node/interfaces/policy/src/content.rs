//! Converts between files and the two documents that hold all of a cluster's rules and parsers.

use crate::error::{Error, Problem};
use crate::item::{Files, Item};
use admin::rules::{RuleCatalog, RuleSource, RuleStore};
use pipeline::adapters::parsers::ParserStore;
use rules::RuleSet;
use std::cell::LazyCell;

/// The license of a source without a license file.
const NO_LICENSE: &str = "not specified";

/// Returns the files of a store. They omit the location of each source, which is a path on
/// someone's machine, or a URL that may have a token.
pub fn rule_files(store: &RuleStore) -> Files {
    let mut files = Files::new();
    for (name, source) in store.sources.iter().filter(|(_, source)| !source.is_subscribed) {
        for (path, yaml) in &source.files {
            files.insert(Item::RuleFile { source: name.clone(), path: path.clone() }, yaml.clone());
        }
        if let Some(license) = stated_license(&source.license) {
            files.insert(Item::RuleLicense(name.clone()), format!("{license}\n"));
        }
    }
    for (id, yaml) in &store.edits {
        files.insert(Item::EditedRule(id.clone()), yaml.clone());
    }

    // The title tells a reviewer which rule is off.
    let catalog = LazyCell::new(|| RuleCatalog::new(store.clone(), None));
    for id in &store.off {
        let title = catalog.find(id).map_or(id, |rule| &rule.title);
        files.insert(Item::DisabledRule(id.clone()), format!("{title}\n"));
    }
    files
}

/// Returns a license unless it is a default. That of `rules add` names the source's host or path.
pub fn stated_license(license: &str) -> Option<&str> {
    let license = license.trim();
    (license != NO_LICENSE && !license.starts_with("as stated by ")).then_some(license)
}

/// Returns the store that the files describe. What they omit is taken from the `current` one.
pub fn rule_store(files: &Files, current: &RuleStore) -> RuleStore {
    let new_source = |name: &String| {
        let old = current.sources.get(name);
        let stated = files.get(&Item::RuleLicense(name.clone())).map(|text| text.trim());
        let default = old.map(|old| &*old.license).filter(|text| stated_license(text).is_none());
        let from = old.map(|old| old.from.clone()).unwrap_or_default();
        RuleSource::new(from, stated.or(default).unwrap_or(NO_LICENSE).into(), Default::default())
    };

    let mut store = RuleStore::default();
    for (item, text) in files {
        match item {
            Item::RuleFile { source, path } => {
                let source = store.sources.entry(source.clone()).or_insert_with_key(new_source);
                source.files.insert(path.clone(), text.clone());
            }
            Item::EditedRule(id) => _ = store.edits.insert(id.clone(), text.clone()),
            Item::DisabledRule(id) => _ = store.off.insert(id.clone()),
            _ => {}
        }
    }
    for (name, source) in current.sources.iter().filter(|(_, source)| source.is_subscribed) {
        store.sources.entry(name.clone()).or_insert_with(|| source.clone());
    }
    store
}

/// Returns the problems that `wanted` adds. Those that the cluster already has block no change.
pub fn check_rules(wanted: &RuleStore, current: &RuleStore) -> Vec<Problem> {
    let load = |store: &RuleStore| {
        let added: Vec<_> = store.files().collect();
        let (_, problems) = RuleSet::load_edited(&store.edited_pack(), &added);
        problems
    };
    // Compiling thousands of rules takes seconds, so it is repeated only when needed.
    let known = LazyCell::new(|| load(current));
    let mut problems: Vec<Problem> = load(wanted)
        .into_iter()
        .filter(|problem| !known.contains(problem))
        .map(|problem| Problem::new(format!("rules, in {}", problem.file), problem.reason))
        .collect();

    let catalog = LazyCell::new(|| RuleCatalog::new(wanted.clone(), None));
    for (id, yaml) in wanted.edits.iter().filter(|(id, yaml)| current.edits.get(*id) != Some(*yaml))
    {
        if let Err(error) = check_edit(&catalog, id, yaml) {
            problems.push(Problem::new(Item::EditedRule(id.clone()), error));
        }
    }
    for id in wanted.off.difference(&current.off) {
        let error = match catalog.find(id) {
            Ok(rule) if rule.id == *id => continue,
            Ok(rule) => Error::Misnamed(Item::DisabledRule(rule.id.clone())),
            Err(error) => error.into(),
        };
        problems.push(Problem::new(Item::DisabledRule(id.clone()), error));
    }
    problems
}

fn check_edit(catalog: &RuleCatalog, id: &str, yaml: &str) -> Result<(), Error> {
    let rule = catalog.find(id)?;
    if rule.id != id {
        return Err(Error::Misnamed(Item::EditedRule(rule.id.clone())));
    }

    catalog.check_edit(rule, yaml)?;
    Ok(())
}

pub fn parser_store(files: &Files) -> ParserStore {
    let mut store = ParserStore::default();
    for (item, yaml) in files {
        if let Item::Parser(name) = item {
            store.parsers.insert(name.clone(), yaml.clone());
        }
    }
    store
}

/// Tests all parsers, because a new one may take the records of another.
pub fn check_parsers(store: &ParserStore) -> Vec<Problem> {
    let parsers = match store.compile() {
        Ok(parsers) => parsers,
        Err(error) => return vec![Problem::new("parsers", error)],
    };
    let failures = parsers
        .added()
        .iter()
        .flat_map(|parser| admin::rules::parser_tests::failures(parser, &parsers));
    failures.map(|failure| Problem::new("parsers", failure)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn location_of_a_source_is_kept_but_not_exported() {
        let from = "https://a.example/rules.zip?token=hunter2".to_owned();
        let license = format!("as stated by {from}");
        let files = [("a.yml".to_owned(), "title: A\n".to_owned())].into();
        let mut store = RuleStore::default();
        store.sources.insert("own".into(), RuleSource::new(from, license, files));

        let files = rule_files(&store);

        assert!(!format!("{files:?}").contains("hunter2"));
        assert_eq!(rule_store(&files, &store).into_json(), store.into_json());
    }
}
