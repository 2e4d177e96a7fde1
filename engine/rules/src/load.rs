//! Loads rule files: parses and compiles rules, applies filters and orders correlations.
//!
//! Invalid rules are reported by file and rule and then skipped, so one bad rule never disables the
//! others. Correlations are sorted topologically, and their references by ID, name or title are
//! resolved to indices.
//!
//! In Sigma, a *filter* adds exclusions to other rules.

use crate::budget::{MAX_RULE_SET_BYTES, compiled_size, parse_within_budget, size_of_copies};
use crate::chains::Chains;
use crate::documents::documents;
use crate::hit::HitTemplate;
use crate::semantics::normalize;
use crate::validation;
use domain::Text;
use rsigma_eval::correlation::compile_correlation;
use rsigma_eval::{CompiledCorrelation, CompiledRule, Engine, GroupByField, compile_rule};
use rsigma_parser::{
    ConditionExpr, ConditionOperator, CorrelationCondition, CorrelationRule, CorrelationType,
    Detections, FilterRule, FilterRuleTarget, Level, SigmaCollection, SigmaRule,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

/// Maximum size of a rule file. The largest public files hold a few hundred rules in under 1 MB,
/// and the parser must not be fed arbitrary files from a directory.
pub const MAX_RULE_FILE_BYTES: usize = 4 << 20;

/// Maximum number of rules in a set: about ten times the public SigmaHQ corpus.
pub const MAX_RULES: usize = 30_000;

/// Maximum number of correlations in a set. All of their events go to a single correlator.
pub const MAX_CORRELATIONS: usize = 4_096;

/// The key by which a correlation declares that its upper bound applies to the count so far.
const RUNNING_COUNT: &str = "running_count";

/// A problem found in a rule file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoadProblem {
    pub file: String,
    /// A description of the problem, with the rule's title if it is known.
    pub reason: String,
    /// Whether the rule was loaded anyway, without the invalid part.
    pub loaded: bool,
}

/// A successfully loaded rule.
pub(crate) struct LoadedRule {
    /// The rule, normalized for the engine.
    pub rule: SigmaRule,
    compiled: OnceLock<Option<CompiledRule>>,
    pub template: HitTemplate,
    pub file: String,
    /// Whether the rule's hits are reported. A rule that only feeds correlations is silent,
    /// following Sigma's `generate`.
    pub emits: bool,
    /// Whether a correlation refers to the rule.
    pub feeds: bool,
}

impl LoadedRule {
    /// Returns the compiled rule. Regular expressions dominate load time and few rules are ever
    /// evaluated, so each is compiled when the first event passes its prefilter.
    pub fn compiled(&self) -> Option<&CompiledRule> {
        self.compiled.get_or_init(|| compile_rule(&self.rule).ok()).as_ref()
    }
}

/// A compiled correlation. Its `rule_refs` are keys from [`rule_key`] and [`correlation_key`].
#[derive(Debug)]
pub(crate) struct LoadedCorrelation {
    pub compiled: CompiledCorrelation,
    pub template: HitTemplate,
    pub file: String,
    pub emits: bool,
}

/// The result of loading a set of files.
#[derive(Default)]
pub(crate) struct LoadedRules {
    pub rules: Vec<LoadedRule>,
    /// In topological order.
    pub correlations: Vec<LoadedCorrelation>,
    /// The correlations of findings. They are also in `correlations`, where no event reaches them.
    pub chains: Chains,
    pub problems: Vec<LoadProblem>,
}

/// Returns the key by which correlations refer to the rule at `index`.
pub(crate) fn rule_key(index: usize) -> String {
    format!("r{index}")
}

/// Returns the key by which correlations refer to the correlation at `index`.
pub(crate) fn correlation_key(index: usize) -> String {
    format!("c{index}")
}

/// Returns the fields that a correlation reads from an event matched by `key`.
pub(crate) fn fields_read<'c>(
    correlation: &'c CompiledCorrelation,
    key: &'c str,
) -> impl Iterator<Item = &'c str> {
    let group = correlation.group_by.iter().map(move |field| GroupByField::resolve(field, &[key]));
    let values = correlation.condition.field.iter().flatten().map(String::as_str);
    group.chain(values)
}

/// The origin of a rule file. Only custom files count against the memory limits.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    BuiltIn,
    Custom,
}

#[derive(Default)]
struct ParsedRules {
    rules: Vec<LoadedRule>,
    /// The filters and, below, the correlations, each with the name of its file.
    filters: Vec<(FilterRule, String)>,
    correlations: Vec<(CorrelationRule, String)>,
    problems: Vec<LoadProblem>,
    /// The approximate memory of the added rules and filters.
    compiled_bytes: usize,
}

impl ParsedRules {
    /// Normalizes detections, and charges a user's to the budget.
    fn prepare(&mut self, detections: &mut Detections, origin: Origin) -> Result<(), String> {
        normalize(detections).map_err(|error| error.to_string())?;
        if origin == Origin::BuiltIn {
            return Ok(());
        }

        self.charge(compiled_size(detections).map_err(|error| error.to_string())?)
    }

    fn charge(&mut self, bytes: usize) -> Result<(), String> {
        let total = self.compiled_bytes.saturating_add(bytes);
        if total > MAX_RULE_SET_BYTES {
            let limit = MAX_RULE_SET_BYTES >> 20;
            return Err(format!("the added rules would take over {limit} MiB; remove some"));
        }
        self.compiled_bytes = total;
        Ok(())
    }

    fn problem(&mut self, file: &str, reason: String) {
        self.problems.push(LoadProblem { file: file.to_owned(), reason, loaded: false });
    }

    /// Records a problem that does not prevent the rule from loading.
    fn warn(&mut self, file: &str, reason: String) {
        self.problems.push(LoadProblem { file: file.to_owned(), reason, loaded: true });
    }

    /// Adds a file's rules, correlations and filters. `ids` holds the rule IDs of all files so far,
    /// so that a duplicate is rejected.
    fn add_file(&mut self, file: &str, yaml: &str, origin: Origin, ids: &mut BTreeSet<String>) {
        if yaml.len() > MAX_RULE_FILE_BYTES {
            let size = yaml.len();
            let limit = MAX_RULE_FILE_BYTES;
            let reason = format!("the file has {size} bytes, and the limit is {limit}; split it");
            return self.problem(file, reason);
        }

        for document in documents(yaml) {
            let Some(collection) = self.parse_document(file, document, origin) else { continue };

            for rule in collection.rules {
                if self.rules.len() >= MAX_RULES {
                    return self.problem(file, format!("limit of {MAX_RULES} rules reached"));
                }
                self.add_rule(file, rule, origin, ids);
            }

            for correlation in collection.correlations {
                if self.correlations.len() >= MAX_CORRELATIONS {
                    let reason = format!("limit of {MAX_CORRELATIONS} correlations reached");
                    return self.problem(file, reason);
                }
                self.correlations.push((correlation, file.to_owned()));
            }

            for mut filter in collection.filters {
                match self.prepare(&mut filter.detection, origin) {
                    Ok(()) => self.filters.push((filter, file.to_owned())),
                    Err(error) => self.problem(file, format!("{}: {error}", filter.title)),
                }
            }
        }
    }

    /// Parses one YAML document, and records its problems under its title.
    fn parse_document(
        &mut self,
        file: &str,
        document: &str,
        origin: Origin,
    ) -> Option<SigmaCollection> {
        let title = title(document).map_or_else(String::new, |title| format!("{title}: "));
        let parsed = if origin == Origin::BuiltIn {
            crate::spelling::parse(document).map_err(|error| error.to_string())
        } else {
            parse_within_budget(document).map_err(|error| error.to_string())
        };
        let collection = match parsed {
            Ok(collection) => collection,
            Err(error) => {
                self.problem(file, format!("{title}{error}"));
                return None;
            }
        };

        for diagnostic in &collection.diagnostics {
            let reason = format!("{title}{}", condense_error(&diagnostic.message));
            if collection.is_empty() { self.problem(file, reason) } else { self.warn(file, reason) }
        }
        Some(collection)
    }

    /// Prepares a rule. A user's rule is also validated, so that its errors show at load time.
    fn check(&mut self, rule: &mut SigmaRule, origin: Origin) -> Result<(), String> {
        self.prepare(&mut rule.detection, origin)?;
        if origin == Origin::BuiltIn {
            return Ok(());
        }
        validation::validate(rule).map_err(|error| error.to_string())
    }

    fn add_rule(
        &mut self,
        file: &str,
        mut rule: SigmaRule,
        origin: Origin,
        ids: &mut BTreeSet<String>,
    ) {
        if let Err(error) = self.check(&mut rule, origin) {
            return self.problem(file, format!("{}: {error}", rule.title));
        }

        if rule.id.as_ref().is_some_and(|id| !ids.insert(id.clone())) {
            return self.problem(file, format!("{}: another rule has the same `id`", rule.title));
        }
        if rule.detection.timeframe.is_some() {
            let reason = "`timeframe` is ignored; use a correlation rule";
            self.warn(file, format!("{}: {reason}", rule.title));
        }

        let template = HitTemplate::new(rule.id.as_deref(), &rule.title, rule.level, &rule.tags)
            .with_credits(rule.author.as_deref(), rule.license.as_deref());
        let file = file.to_owned();
        self.rules.push(LoadedRule {
            rule,
            compiled: OnceLock::new(),
            template,
            file,
            emits: true,
            feeds: false,
        });
    }

    /// Returns the titles that only rules below Medium have, skipping this many of each kind.
    fn minor_titles(&self, rules: usize, correlations: usize) -> BTreeSet<Text> {
        let plain = self.rules[rules..].iter().map(|own| (&own.rule.title, own.rule.level));
        let counted =
            self.correlations[correlations..].iter().map(|(own, _)| (&own.title, own.level));

        let (minor, serious): (Vec<_>, Vec<_>) = plain.chain(counted).partition(|(_, level)| {
            matches!(level, None | Some(Level::Informational | Level::Low))
        });
        let mut titles: BTreeSet<Text> = minor.into_iter().map(|(title, _)| title.into()).collect();
        for (title, _) in serious {
            titles.remove(title.as_str());
        }
        titles
    }

    /// Applies the filters. `indices` maps every rule ID, name and title to its rule.
    fn apply_filters(&mut self, indices: &BTreeMap<String, usize>) {
        if self.filters.is_empty() {
            return;
        }

        let mut valid = SigmaCollection::new();
        for (mut filter, file) in std::mem::take(&mut self.filters) {
            let unknown = self.resolve_filter(&mut filter, indices);
            if !unknown.is_empty() {
                let unknown = unknown.join(", ");
                self.warn(&file, format!("{}: refers to unknown rules: {unknown}", filter.title));
            }

            // Try each filter on an empty engine first, so that an invalid one is reported by name.
            let compiles = Engine::new().apply_filter(&filter).map_err(|error| error.to_string());
            match compiles.and_then(|()| self.charge(size_of_copies(&filter, self.rules.len()))) {
                Ok(()) => valid.filters.push(filter),
                Err(error) => self.problem(&file, format!("{}: {error}", filter.title)),
            }
        }

        // An engine merges the filters into its rules, which are then copied back. They are added
        // all at once, because it rebuilds its index after each call.
        let mut engine = Engine::new();
        engine.extend_compiled_rules(self.rules.iter().filter_map(|rule| rule.compiled().cloned()));
        if let Err(error) = engine.add_collection(&valid) {
            return self.problem("filters", error.to_string());
        }

        let usable = self.rules.iter_mut().filter(|rule| rule.compiled().is_some());
        for (rule, filtered) in usable.zip(engine.rules()) {
            rule.compiled = OnceLock::from(Some(filtered.clone()));
        }
    }

    /// Rewrites a filter's rule references to the IDs or titles that the engine uses. Removes and
    /// returns the unknown ones.
    fn resolve_filter(
        &self,
        filter: &mut FilterRule,
        indices: &BTreeMap<String, usize>,
    ) -> Vec<String> {
        let FilterRuleTarget::Specific(names) = &mut filter.rules else { return Vec::new() };
        let unknown = names.extract_if(.., |name| !indices.contains_key(name)).collect();
        for name in names {
            let rule = &self.rules[indices[name]].rule;
            name.clone_from(rule.id.as_ref().unwrap_or(&rule.title));
        }
        unknown
    }
}

/// Extracts the title from a possibly invalid document. Returns `None` unless there is exactly one.
fn title(document: &str) -> Option<&str> {
    let mut titles = document.lines().filter_map(|line| line.strip_prefix("title:"));
    let title = titles.next()?.trim().trim_matches(['\'', '"']);
    (titles.next().is_none() && !title.is_empty()).then_some(title)
}

/// Condenses a parser error to one line. The parser quotes an invalid condition after its line
/// number and a bar, as in `1 | selection | count() > 5`. A second bar therefore reveals the
/// aggregation syntax of Sigma 1, which gets a message of its own.
fn condense_error(error: &str) -> String {
    let quoted = |line: &str| line.trim_start().starts_with(|c: char| c.is_ascii_digit());
    if error.lines().any(|line| quoted(line) && line.matches('|').count() > 1) {
        return "aggregations such as `| count() by` are obsolete; use a correlation".to_owned();
    }
    error.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A file's name and contents.
pub(crate) type RuleFile<'f> = (&'f str, &'f str);

/// Parses and compiles the files in order. Built-in files are known to compile.
pub(crate) fn load<'f>(
    built_in: impl Iterator<Item = RuleFile<'f>>,
    custom: impl Iterator<Item = RuleFile<'f>>,
) -> LoadedRules {
    let mut parsed = ParsedRules::default();
    let mut ids = BTreeSet::new();
    for (file, yaml) in built_in {
        parsed.add_file(file, yaml, Origin::BuiltIn, &mut ids);
    }
    let built_in_rules = parsed.rules.len();
    let built_in_correlations = parsed.correlations.len();
    for (file, yaml) in custom {
        parsed.add_file(file, yaml, Origin::Custom, &mut ids);
    }
    let minor_rules = parsed.minor_titles(built_in_rules, built_in_correlations).into();

    let mut indices = BTreeMap::new();
    for (index, LoadedRule { rule, .. }) in parsed.rules.iter().enumerate() {
        for name in names_of(rule.id.as_deref(), rule.name.as_deref(), &rule.title) {
            indices.entry(name).or_insert(index);
        }
    }
    parsed.apply_filters(&indices);

    let mut chains = Chains::default();
    chains.minor_rules = minor_rules;
    for (correlation, file) in std::mem::take(&mut parsed.correlations) {
        match chains.add(&correlation, |name| Some(&parsed.rules[*indices.get(name)?].rule)) {
            Ok(()) => parsed.correlations.push((correlation, file)),
            Err(error) => parsed.problem(&file, format!("{}: {error}", correlation.title)),
        }
    }

    let mut names = indices.into_iter().map(|(name, index)| (name, rule_key(index))).collect();
    let mut loaded = LoadedRules {
        rules: parsed.rules,
        correlations: Vec::new(),
        chains,
        problems: parsed.problems,
    };
    order_correlations(parsed.correlations, &mut names, &mut loaded);
    set_generation(&mut loaded);
    loaded
}

/// Returns the names by which filters and correlations can refer to a rule.
fn names_of(id: Option<&str>, name: Option<&str>, title: &str) -> Vec<String> {
    // A reference to the former title of a built-in rule must still resolve.
    let previous_titles = super::pack::RENAMED
        .iter()
        .filter(|(_, current)| *current == title)
        .map(|&(previous, _)| previous);
    id.into_iter().chain(name).chain(previous_titles).chain([title]).map(str::to_owned).collect()
}

/// Repeatedly adds the correlations whose references are all resolved, until there is no progress.
/// `names` maps each known ID, name and title to its key, and gains those of the correlations.
fn order_correlations(
    mut pending: Vec<(CorrelationRule, String)>,
    names: &mut BTreeMap<String, String>,
    loaded: &mut LoadedRules,
) {
    loop {
        let before = pending.len();
        for (mut rule, file) in std::mem::take(&mut pending) {
            if rule.rules.iter().any(|reference| !names.contains_key(reference)) {
                pending.push((rule, file));
                continue;
            }

            let own_names = names_of(rule.id.as_deref(), rule.name.as_deref(), &rule.title);
            resolve(&mut rule, names);
            let compiled = compile_correlation(&rule).map_err(|error| error.to_string());
            let compiled = match compiled.and_then(|compiled| validate(compiled, &rule)) {
                Ok(compiled) => compiled,
                Err(error) => {
                    let reason = format!("{}: {error}", rule.title);
                    loaded.problems.push(LoadProblem { file, reason, loaded: false });
                    continue;
                }
            };

            let key = correlation_key(loaded.correlations.len());
            for name in own_names {
                names.entry(name).or_insert_with(|| key.clone());
            }
            let template =
                HitTemplate::new(rule.id.as_deref(), &rule.title, rule.level, &rule.tags)
                    .with_credits(rule.author.as_deref(), rule.license.as_deref());
            loaded.correlations.push(LoadedCorrelation { compiled, template, file, emits: true });
        }
        if pending.is_empty() || pending.len() == before {
            break;
        }
    }

    for (rule, file) in pending {
        let missing: Vec<_> =
            rule.rules.iter().filter(|reference| !names.contains_key(*reference)).collect();
        let problem = "refers to rules that are not loaded or that refer back to it";
        let reason = format!("{}: {problem}: {missing:?}", rule.title);
        loaded.problems.push(LoadProblem { file, reason, loaded: false });
    }
}

/// Rejects a correlation that can never fire, or that would fire before its result is known.
fn validate(
    correlation: CompiledCorrelation,
    rule: &CorrelationRule,
) -> Result<CompiledCorrelation, String> {
    if correlation.rule_refs.is_empty() {
        return Err("the correlation refers to no rules".to_owned());
    }

    let is_intended = rule.custom_attributes.get(RUNNING_COUNT) == Some(&true.into());
    if has_only_upper_bounds(&correlation) && !is_intended {
        return Err(format!(
            "a condition with only `lt` or `lte` holds for the first event of every group; add a \
             lower bound, or `{RUNNING_COUNT}: true` to report such first events"
        ));
    }
    Ok(correlation)
}

/// Returns whether the condition only limits a value that grows with each event.
fn has_only_upper_bounds(correlation: &CompiledCorrelation) -> bool {
    use CorrelationType::{EventCount, ValueCount, ValueSum};

    let mut operators = correlation.condition.predicates.iter().map(|(operator, _)| operator);
    matches!(correlation.correlation_type, EventCount | ValueCount | ValueSum)
        && operators
            .all(|operator| matches!(operator, ConditionOperator::Lt | ConditionOperator::Lte))
}

/// Replaces every reference in a correlation with its key.
fn resolve(rule: &mut CorrelationRule, names: &BTreeMap<String, String>) {
    for reference in &mut rule.rules {
        reference.clone_from(&names[reference.as_str()]);
    }
    for alias in &mut rule.aliases {
        let resolve = |(name, field)| (names.get::<String>(&name).cloned().unwrap_or(name), field);
        alias.mapping = std::mem::take(&mut alias.mapping).into_iter().map(resolve).collect();
    }
    if let CorrelationCondition::Extended(expr) = &mut rule.condition {
        resolve_expression(expr, names);
    }
}

fn resolve_expression(expr: &mut ConditionExpr, names: &BTreeMap<String, String>) {
    match expr {
        ConditionExpr::Identifier(name) => {
            if let Some(key) = names.get(name.as_str()) {
                name.clone_from(key);
            }
        }
        ConditionExpr::And(parts) | ConditionExpr::Or(parts) => {
            for part in parts {
                resolve_expression(part, names);
            }
        }
        ConditionExpr::Not(inner) => resolve_expression(inner, names),
        ConditionExpr::Selector { .. } => {}
    }
}

/// Silences the inputs of correlations, unless one of those correlations sets `generate: true`.
fn set_generation(loaded: &mut LoadedRules) {
    let mut generate: BTreeMap<String, bool> = BTreeMap::new();
    for correlation in &loaded.correlations {
        for key in &correlation.compiled.rule_refs {
            *generate.entry(key.clone()).or_default() |= correlation.compiled.generate;
        }
    }

    for (index, rule) in loaded.rules.iter_mut().enumerate() {
        if let Some(&shown) = generate.get(&rule_key(index)) {
            rule.feeds = true;
            rule.emits = shown;
        }
    }
    for (index, correlation) in loaded.correlations.iter_mut().enumerate() {
        if let Some(&shown) = generate.get(&correlation_key(index)) {
            correlation.emits = shown;
        }
    }
}
