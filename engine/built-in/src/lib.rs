//! The engine's access to the built-in rules, parsers and weights: the files of `content/`.
//!
//! The engine does not embed them, because each edit would then compile most of the workspace.
//! Instead, a program passes them to [`install`] when it starts. They never change afterwards, so
//! the engine treats them as constants. All other functions panic before that call.

use std::sync::OnceLock;

/// The name and the text of a file.
pub type File = (&'static str, &'static str);

/// File name suffix of the test cases for the adjacent rule file.
pub const CASES_SUFFIX: &str = ".cases.yml";

static CONTENT: OnceLock<Content> = OnceLock::new();

#[derive(Default)]
struct Content {
    rules: Vec<File>,
    rule_cases: Vec<File>,
    parsers: Vec<File>,
    chains: &'static str,
    previous_titles: &'static str,
    recommendations: &'static str,
    process_weights: &'static str,
}

impl Content {
    fn from_files(mut files: Vec<File>) -> Self {
        // The order of the rules determines that of their hits, and the rule set's version.
        files.sort_by(|(left, _), (right, _)| left.split('/').cmp(right.split('/')));

        let mut content = Self::default();
        for (path, text) in files {
            match path.split_once('/').unwrap_or(("", path)) {
                ("", "chains.yml") => content.chains = text,
                ("", "recommendations.txt") => content.recommendations = text,
                ("models", "processes.txt") => content.process_weights = text,
                ("rules", "previous_titles.txt") => content.previous_titles = text,
                ("rules", name) if name.ends_with(CASES_SUFFIX) => {
                    content.rule_cases.push((name, text));
                }
                ("rules", name) if name.ends_with(".yml") => content.rules.push((name, text)),
                ("parsers", name) => {
                    content.parsers.extend(name.strip_suffix(".yml").map(|stem| (stem, text)));
                }
                _ => {}
            }
        }

        content.parsers.sort();
        content
    }
}

/// Sets the content of this process, unless it is already set. `read_files` names each file by its
/// path within `content/`.
pub fn install(read_files: impl FnOnce() -> Vec<File>) {
    CONTENT.get_or_init(|| Content::from_files(read_files()));
}

#[expect(clippy::expect_used, reason = "continuing without rules would silently detect nothing")]
fn installed() -> &'static Content {
    CONTENT.get().expect("call `content::install()` first, or `testkit::install_content!` in tests")
}

/// Returns the rule files in load order, named by their paths within `content/rules`.
pub fn rules() -> &'static [File] {
    &installed().rules
}

/// Returns the files with the test cases of the [`rules`].
pub fn rule_cases() -> &'static [File] {
    &installed().rule_cases
}

/// Returns the name and the YAML of each parser, sorted by name.
pub fn parsers() -> &'static [File] {
    &installed().parsers
}

/// Returns the YAML of the attack chains.
pub fn chains() -> &'static str {
    installed().chains
}

/// Returns the list of the titles that rules had in earlier releases.
pub fn previous_titles() -> &'static str {
    installed().previous_titles
}

/// Returns the recommended response steps for all techniques.
pub fn recommendations() -> &'static str {
    installed().recommendations
}

/// Returns the weights of the model of process starts.
pub fn process_weights() -> &'static str {
    installed().process_weights
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_classified_and_sorted_by_name() {
        let paths = [
            "rules/web.yml",
            "rules/web/shells.yml",
            "rules/web.cases.yml",
            "parsers/web-json.yml",
            "parsers/web.yml",
        ];
        let content = Content::from_files(paths.map(|path| (path, "")).into());

        assert_eq!(content.rules, [("web/shells.yml", ""), ("web.yml", "")]);
        assert_eq!(content.rule_cases, [("web.cases.yml", "")]);
        assert_eq!(content.parsers, [("web", ""), ("web-json", "")]);
    }
}
