//! Forbids dependency cycles between the top-level modules of a crate.
//!
//! A module depends on another if its production code names it in a `crate::` or `super::` path,
//! directly or through a name that the crate root imports. Items that the root defines belong to no
//! module. To break a cycle, move the shared items to a lower module, or nest one module under the
//! other.

mod tokens;

use crate::workspace::sources;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use tokens::{UsePath, production_tokens, read_paths};

/// The text of each Rust file, by path.
type Sources = BTreeMap<String, String>;

/// The dependencies between the top-level modules of one crate.
struct ModuleGraph<'a> {
    sources: &'a Sources,
    /// The directory of the crate root.
    directory: &'a str,
    /// The top-level module behind each name in the crate root.
    root_names: BTreeMap<&'a str, &'a str>,
    /// The imports by which the first module depends on the second.
    edges: BTreeMap<(&'a str, &'a str), BTreeSet<String>>,
}

impl<'a> ModuleGraph<'a> {
    fn new(sources: &'a Sources, root: &'a str) -> Self {
        let tokens = production_tokens(&sources[root]);
        let modules: Vec<&str> = file_modules(&tokens).collect();
        let mut root_names: BTreeMap<_, _> = modules.iter().map(|name| (*name, *name)).collect();
        for at in (0..tokens.len()).filter(|at| tokens[*at] == "use") {
            for UsePath { segments, name } in read_paths(&mut &tokens[at + 1..]) {
                let first = segments.into_iter().find(|s| !["crate", "self"].contains(s));
                if let Some(module) = first.filter(|first| modules.contains(first)) {
                    assert_ne!(name, "*", "{root}: a glob import hides the users of `{module}`");
                    root_names.entry(name).or_insert(module);
                }
            }
        }
        let directory = root.rsplit_once('/').unwrap().0;
        let mut graph = Self { sources, directory, root_names, edges: BTreeMap::new() };
        for module in modules {
            graph.add_module(&[module]);
        }
        graph
    }

    /// Adds the dependencies of the module at `path` and of its submodules.
    fn add_module(&mut self, path: &[&'a str]) {
        let stem = format!("{}/{}", self.directory, path.join("/"));
        let (file, text) = [format!("{stem}.rs"), format!("{stem}/mod.rs")]
            .iter()
            .find_map(|file| self.sources.get_key_value(file))
            .unwrap_or_else(|| panic!("{stem}: the module has no file"));
        let tokens = production_tokens(text);
        for segments in paths_from_root(&tokens, path.len()) {
            assert_ne!(segments[0], "*", "{file}: a glob import hides dependencies");
            if let Some(&used) = self.root_names.get(segments[0]).filter(|used| **used != path[0]) {
                let import = format!("{file}: crate::{}", segments.join("::"));
                self.edges.entry((path[0], used)).or_default().insert(import);
            }
        }
        for child in file_modules(&tokens) {
            self.add_module(&[path, &[child]].concat());
        }
    }

    /// Returns the shortest cycle through `start`, with `start` at both ends.
    fn shortest_cycle(&self, start: &'a str) -> Option<Vec<&'a str>> {
        let mut seen = BTreeSet::new();
        let mut pending = VecDeque::from([vec![start]]);
        while let Some(path) = pending.pop_front() {
            for &(_, next) in self.edges.keys().filter(|(from, _)| Some(from) == path.last()) {
                let longer = [&path[..], &[next]].concat();
                if next == start {
                    return Some(longer);
                }
                if seen.insert(next) {
                    pending.push_back(longer);
                }
            }
        }
        None
    }

    /// Describes a cycle for each module that is on one, with the imports that form it.
    fn describe_cycles(&self) -> Vec<String> {
        let mut reported = BTreeSet::new();
        let mut descriptions = Vec::new();
        for &(module, _) in self.edges.keys() {
            let Some(cycle) = self.shortest_cycle(module) else { continue };
            if reported.insert(BTreeSet::from_iter(cycle.clone())) {
                let imports = cycle.windows(2).flat_map(|pair| &self.edges[&(pair[0], pair[1])]);
                let mut lines = vec![format!("{}: {}", self.directory, cycle.join(" -> "))];
                lines.extend(imports.cloned());
                descriptions.push(lines.join("\n  "));
            }
        }
        descriptions
    }
}

/// Returns the names of the modules that are declared with a file of their own.
fn file_modules<'a>(tokens: &[&'a str]) -> impl Iterator<Item = &'a str> {
    tokens.windows(3).filter(|w| w[0] == "mod" && w[2] == ";").map(|w| w[1])
}

/// Returns the paths that lead through the crate root, relative to it. The file's module is `depth`
/// levels below the root.
fn paths_from_root<'a>(mut tokens: &[&'a str], depth: usize) -> Vec<Vec<&'a str>> {
    let mut paths = Vec::new();
    // For each open brace, whether it belongs to an inline module.
    let mut braces = Vec::new();
    while !tokens.is_empty() {
        let mut length = 1;
        match tokens {
            ["crate" | "super", "::", ..] => {
                let depth = depth + braces.iter().filter(|is_module| **is_module).count();
                for UsePath { segments, .. } in read_paths(&mut tokens) {
                    let rest = segments.strip_prefix(&["crate"]);
                    let rest = rest.or_else(|| segments.strip_prefix(&vec!["super"; depth][..]));
                    paths.extend(rest.filter(|rest| !rest.is_empty()).map(<[_]>::to_vec));
                }
                continue;
            }
            ["mod", _, "{", ..] => {
                braces.push(true);
                length = 3;
            }
            ["{", ..] => braces.push(false),
            ["}", ..] => braces.truncate(braces.len() - 1),
            _ => {}
        }
        tokens = &tokens[length..];
    }
    paths
}

/// Describes the cycles of all crates in `sources`.
fn cycles(sources: &Sources) -> Vec<String> {
    let is_root = |path: &&String| path.ends_with("src/lib.rs") || path.ends_with("src/main.rs");
    let roots = sources.keys().filter(is_root);
    roots.flat_map(|root| ModuleGraph::new(sources, root).describe_cycles()).collect()
}

#[test]
fn top_level_modules_form_no_cycles() {
    let cycles = cycles(&sources().into_iter().collect());
    assert!(cycles.is_empty(), "modules depend on each other:\n{}", cycles.join("\n"));
}

/// Returns the cycles of a crate in which `a` uses `b`, and `b/inner.rs` contains `code`.
fn sample_cycles(code: &str) -> Vec<String> {
    let files = [
        ("src/lib.rs", "mod a; mod b; pub use a::{Item as Renamed}; struct Root;"),
        ("src/a.rs", "use super::b::Other;"),
        ("src/b.rs", "mod inner; #[cfg(test)] mod tests;"),
        ("src/b/tests.rs", "use crate::a::Item;"),
        ("src/b/inner.rs", code),
    ];
    cycles(&files.into_iter().map(|(path, text)| (path.into(), text.into())).collect())
}

#[test]
fn cycle_is_described_with_its_imports() {
    let expected =
        "src: a -> b -> a\n  src/a.rs: crate::b::Other\n  src/b/inner.rs: crate::a::Item";
    assert_eq!(sample_cycles("use crate::a::Item;"), [expected]);
}

#[test]
fn every_form_of_path_is_a_dependency() {
    for code in [
        "use crate::{Root, a::{self, Item}};",
        "use crate::Renamed;",
        "use super::{super::a as other};",
        "fn f<'a>(c: &'a char) { g('\"', '{', super::super::a::g::<u8>()) }",
        "mod inline { use super::super::super::a; }",
        "mod inline {} use super::super::a;",
        "#[cfg(test)] fn f() { g(); } use crate::a;",
        "struct S { #[cfg(test)] f: u8, g: crate::a::Item }",
    ] {
        assert_eq!(sample_cycles(code).len(), 1, "{code}");
    }
}

#[test]
fn comments_literals_and_tests_are_no_dependencies() {
    for code in [
        "/// [`crate::a`]\n/* crate::a */",
        r##"f("\" crate::a", r#"" crate::a"#);"##,
        "#[cfg(test)] mod tests { use crate::a; }",
        "#[cfg(test)] use crate::{Root, a};",
        "#[cfg(test)] impl<A, B> S<A, B> { fn f(_: crate::a::Item) {} }",
        "use crate::Root; use super::a;",
        "mod inline { use super::super::a; }",
    ] {
        assert!(sample_cycles(code).is_empty(), "{code}");
    }
}
