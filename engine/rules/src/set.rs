//! The loaded rule set and per-event matching.
//!
//! Matching is stateless, so all shards share one set. Each event passes through three filters: its
//! log source ([`Router`]), the rules' trigger strings ([`RuleIndex`]) and their [`Prefilter`].
//! Only the remaining rules reach the rule engine, which lowercases text on every comparison.
//!
//! A rule *emits* if its hits are reported, and *feeds* if a correlation counts them. The built-in
//! *host rules* form three separate sets that load on first use, and a set's *own* rules are all
//! others.
//!
//! A rule's *template* is the metadata that all of its hits share.

use crate::chains::Chains;
use crate::correlation_input::{CorrelationInput, FieldValue};
use crate::event_view::EventView;
use crate::field::Field;
use crate::hit::{HitTemplate, matched_fields};
use crate::index::prefilter::Prefilter;
use crate::index::{MIN_INDEXED_PATTERNS, RuleIndex};
use crate::intent::{Intent, can_judge_parent};
use crate::load::{
    LoadProblem, LoadedCorrelation, LoadedRule, LoadedRules, RuleFile, correlation_key,
    fields_read, load, rule_key,
};
use crate::logsource::{Router, RuleSource};
use crate::provenance::{Provenance, version};
use crate::taxonomy::{LINUX_SYSMON, is_native};
use domain::{RuleHit, Severity, Text};
use features::population::HostRole;
use features::window_fields::{WindowField, WindowValues};
use parsers::Parsers;
use rsigma_eval::{EvaluationResult, evaluate_rule};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock, OnceLock};

/// Indices in [`HOST_RULES`].
const LINUX: usize = 0;
const WINDOWS: usize = 1;
const PARSED_PRODUCTS: usize = 2;

/// The built-in rules for Linux, for Windows, and for the products that parsers read. There are
/// hundreds, and loading them takes longer than analyzing a short network log, so each set is
/// loaded on its first record.
static HOST_RULES: [LazyLock<RuleSet>; 3] = [
    LazyLock::new(|| load_host_rules(LINUX)),
    LazyLock::new(|| load_host_rules(WINDOWS)),
    LazyLock::new(|| load_host_rules(PARSED_PRODUCTS)),
];

fn load_host_rules(system: usize) -> RuleSet {
    let (set, _) = RuleSet::build(built_in_files(Some(system)), std::iter::empty());
    set
}

/// Returns the built-in files at an index of [`HOST_RULES`], or all other files for `None`.
fn built_in_files(system: Option<usize>) -> impl Iterator<Item = (&'static str, &'static str)> {
    let system_of = |path: &str| match path.split_once('/')? {
        ("linux", _) => Some(LINUX),
        ("windows", _) => Some(WINDOWS),
        _ => Some(PARSED_PRODUCTS),
    };
    built_in::rules().iter().copied().filter(move |(name, _)| system_of(name) == system)
}

/// Returns the index in [`HOST_RULES`] for the system that wrote `event`.
fn system_index(event: &domain::Event) -> Option<usize> {
    match event.origin.product.as_str() {
        "linux" => Some(LINUX),
        "windows" if event.origin.service == LINUX_SYSMON => Some(LINUX),
        "windows" => Some(WINDOWS),
        product if is_native(product) => None,
        _ => Some(PARSED_PRODUCTS),
    }
}

/// The rules of one log source.
#[derive(Default)]
struct SourceGroup {
    /// Rule indices, ascending.
    rules: Vec<u32>,
    /// Built on first use, because most logs have few sources.
    index: OnceLock<RuleIndex>,
}

/// Returns the sorted names of all fields that correlations read, and for each rule the indices of
/// those read from its events.
fn correlated_fields(
    rules: &[LoadedRule],
    correlations: &[LoadedCorrelation],
) -> (Vec<Box<str>>, Vec<Box<[u32]>>) {
    let mut reads: Vec<Vec<&str>> = vec![Vec::new(); rules.len()];
    let keys: Vec<String> = (0..rules.len()).map(rule_key).collect();
    let indices: BTreeMap<&str, usize> =
        keys.iter().enumerate().map(|(position, key)| (key.as_str(), position)).collect();

    for correlation in correlations {
        for key in &correlation.compiled.rule_refs {
            if let Some(&position) = indices.get(key.as_str()) {
                reads[position].extend(fields_read(&correlation.compiled, key));
            }
        }
    }

    let names: BTreeSet<&str> = reads.iter().flatten().copied().collect();
    let positions = |read: &Vec<&str>| {
        (0u32..)
            .zip(&names)
            .filter(|(_, name)| read.contains(name))
            .map(|(index, _)| index)
            .collect()
    };
    (names.iter().copied().map(Box::from).collect(), reads.iter().map(positions).collect())
}

/// Builds the hit of a rule that matched, with the source's role and the rates of any flood.
fn build_hit(rule: &LoadedRule, result: &EvaluationResult, view: &EventView<'_>) -> RuleHit {
    let mut fields = matched_fields(result);
    if let Some(role) = HostRole::from_value(view.window(WindowField::SrcRole)).name() {
        fields.insert(0, ("src_role".into(), role.into()));
    }
    features::floods::annotate(&mut fields, view.event(), view.windows());
    rule.template.hit(fields)
}

/// A rule's static metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleInfo<'s> {
    /// The rule's ID, or its title if it has none.
    pub id: &'s str,
    pub title: &'s str,
    pub severity: Severity,
    pub technique: Option<&'s str>,
    pub intent: Option<Intent>,
    pub file: &'s str,
    pub correlation: bool,
    /// The author and licence, if specified.
    pub credits: &'s [(Text, Text)],
}

/// The rule matches for one event.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RuleMatches {
    /// Hits of the rules that report directly, in rule order.
    pub hits: Vec<RuleHit>,
    /// The event's correlation input, if it matched a correlated rule.
    pub correlation: Option<CorrelationInput>,
    /// The number of indicator hits beyond the limit for one event.
    pub dropped_hits: usize,
}

/// A set of rules, immutable and shared by all shards.
pub struct RuleSet {
    pub(crate) rules: Vec<LoadedRule>,
    /// Per rule, the indices in `names` of the fields that correlations read.
    reads: Vec<Box<[u32]>>,
    /// One group per log source.
    groups: Vec<SourceGroup>,
    router: Router,
    pub(crate) correlations: Arc<[LoadedCorrelation]>,
    /// Names of all fields that correlations read.
    pub(crate) names: Arc<[Box<str>]>,
    /// The parsed form of each of `names`.
    fields: Vec<Field>,
    /// The intents of the set's own rules that declare one, by ID.
    intents: BTreeMap<Text, Intent>,
    /// Whether the set includes [`HOST_RULES`].
    includes_host_rules: bool,
    /// The added attack chains.
    pub chains: Arc<Chains>,
    version: Text,
    indicators: Arc<indicators::IndicatorSet>,
    /// The tables whose fields must be added to events before the rules see them.
    pub context: enrichment::SharedTables,
    parsers: Parsers,
}

impl std::fmt::Debug for RuleSet {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RuleSet")
            .field("rules", &self.rules.len())
            .field("correlations", &self.correlations.len())
            .field("sources", &self.groups.len())
            .finish_non_exhaustive()
    }
}

impl RuleSet {
    /// Returns the built-in rules, which tests show to load without problems.
    pub fn built_in() -> Self {
        let (set, _problems) = Self::load_with_built_in(&[]);
        set
    }

    /// Loads `(name, YAML)` files without the built-in rules. Skips invalid rules.
    pub fn load_only(files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        Self::load_files(&[], files)
    }

    /// Loads the built-in rules and `(name, YAML)` files. Skips invalid rules.
    pub fn load_with_built_in(files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        // Without custom files, nothing refers to the host rules, so they can load on first use.
        if files.is_empty() {
            let (set, problems) = Self::build(built_in_files(None), std::iter::empty());
            let version =
                version(built_in::rules().iter().map(|(_, yaml)| *yaml), std::iter::empty());
            return (Self { includes_host_rules: true, version, ..set }, problems);
        }
        Self::load_eager(files)
    }

    /// Like [`Self::load_with_built_in`], but loads all rules eagerly, so that custom rules can
    /// refer to any built-in rule and any of them can be disabled.
    pub fn load_eager(files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        Self::load_files(built_in::rules(), files)
    }

    /// Like [`Self::load_eager`], but each of the `edited` files replaces the built-in file of the
    /// same name. The other built-in rules are still compiled on first use.
    pub fn load_edited(
        edited: &[(String, String)],
        files: &[(String, String)],
    ) -> (Self, Vec<LoadProblem>) {
        let mut unedited = built_in::rules().to_vec();
        unedited.retain(|(name, _)| edited.iter().all(|(other, _)| other != name));
        Self::load_files(&unedited, &[edited, files].concat())
    }

    fn load_files(pack: &[RuleFile<'_>], files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        let custom = files.iter().map(|(name, yaml)| (name.as_str(), yaml.as_str()));
        let texts = pack.iter().map(|(_, yaml)| *yaml).chain(custom.clone().map(|(_, yaml)| yaml));
        let version = version(texts, std::iter::empty());

        let (set, problems) = Self::build(pack.iter().copied(), custom);
        (Self { version, ..set }, problems)
    }

    fn build<'f>(
        built_in: impl Iterator<Item = RuleFile<'f>>,
        custom: impl Iterator<Item = RuleFile<'f>>,
    ) -> (Self, Vec<LoadProblem>) {
        let LoadedRules { rules, correlations, chains, problems } = load(built_in, custom);

        let (names, reads) = correlated_fields(&rules, &correlations);
        let fields = names.iter().map(|name| Field::parse(name)).collect();

        let mut by_source: BTreeMap<RuleSource, SourceGroup> = BTreeMap::new();
        for (position, loaded) in (0u32..).zip(&rules) {
            let source = RuleSource::from_sigma(&loaded.rule.logsource);
            by_source.entry(source).or_default().rules.push(position);
        }
        let (sources, groups) = by_source.into_iter().unzip();

        let templates = rules.iter().map(|rule| &rule.template);
        let templates = templates.chain(correlations.iter().map(|rule| &rule.template));
        let intents = templates.filter_map(|own| Some((own.id.clone(), own.intent?))).collect();

        let set = Self {
            intents,
            rules,
            reads,
            groups,
            router: Router::new(sources),
            correlations: correlations.into(),
            names: names.into(),
            fields,
            includes_host_rules: false,
            chains: Arc::new(chains),
            version: Text::default(),
            indicators: Arc::default(),
            context: Default::default(),
            parsers: Parsers::default(),
        };
        (set, problems)
    }

    /// Disables the hits of the rules with the given IDs. Disabled rules still feed correlations.
    /// Lazily loaded rules are not affected; [`Self::load_eager`] has none.
    #[must_use]
    pub fn without(mut self, disabled: &BTreeSet<String>) -> Self {
        self.chains = Arc::new(self.chains.without(disabled));
        self.version = self.version_without(disabled);

        let is_disabled = |template: &HitTemplate| disabled.contains(template.id.as_str());
        for rule in &mut self.rules {
            if is_disabled(&rule.template) {
                rule.emits = false;
            }
        }
        // The `Arc` is not shared until the set is in use.
        for correlation in Arc::get_mut(&mut self.correlations).into_iter().flatten() {
            if is_disabled(&correlation.template) {
                correlation.emits = false;
            }
        }

        for group in &mut self.groups {
            group.rules.retain(|&position| {
                let rule = &self.rules[position as usize];
                rule.emits || rule.feeds
            });
            group.index = OnceLock::new();
        }
        self
    }

    /// Returns the [`Self::version`] that the set would have with these rules disabled.
    pub fn version_without(&self, disabled: &BTreeSet<String>) -> Text {
        let disabled: Vec<&str> =
            self.own_rules().map(|rule| rule.id).filter(|id| disabled.contains(*id)).collect();
        if disabled.is_empty() {
            return self.version.clone();
        }
        version(std::iter::once(self.version.as_str()), disabled.into_iter())
    }

    /// Returns the provenance to store with findings. Built-in rules need no attribution.
    pub fn provenance(&self) -> Provenance {
        let plain_rules = self.rules.iter().map(|rule| (&rule.template, rule.file.as_str()));
        let correlations = self
            .correlations
            .iter()
            .map(|correlation| (&correlation.template, correlation.file.as_str()));
        let is_custom = |file: &str| !built_in::rules().iter().any(|(name, _)| *name == file);
        let custom = plain_rules.chain(correlations).filter(|(_, file)| is_custom(file));

        Provenance {
            version: self.version.clone(),
            credits: custom
                .map(|(template, _)| (template.id.clone(), template.credits.clone()))
                .collect(),
        }
    }

    /// Reports the hits of rules that only feed correlations, so that test cases can check them.
    #[must_use]
    pub fn with_all_hits(mut self) -> Self {
        for rule in &mut self.rules {
            rule.emits = true;
        }
        // The `Arc` is not shared until the set is in use.
        if let Some(correlations) = Arc::get_mut(&mut self.correlations) {
            for correlation in correlations {
                correlation.emits = true;
            }
        }
        self
    }

    /// Attaches indicator lists, whose hits are reported alongside the rules' hits.
    #[must_use]
    pub fn with_indicators(self, indicators: Arc<indicators::IndicatorSet>) -> Self {
        Self { indicators, ..self }
    }

    /// Attaches the parsers whose events the rules see, so that both are reloaded together.
    #[must_use]
    pub fn with_parsers(self, parsers: Parsers) -> Self {
        Self { parsers, ..self }
    }

    pub fn indicators(&self) -> &indicators::IndicatorSet {
        &self.indicators
    }

    pub const fn parsers(&self) -> &Parsers {
        &self.parsers
    }

    /// Returns the rules and correlations in load order.
    pub fn rules(&self) -> impl Iterator<Item = RuleInfo<'_>> {
        let hosts = if self.includes_host_rules { &HOST_RULES[..] } else { &[] };
        self.own_rules().chain(hosts.iter().flat_map(|hosts| hosts.own_rules()))
    }

    /// Returns the index of the built-in host rules that this set applies to `event`, if any.
    pub(crate) fn host_system(&self, event: &domain::Event) -> Option<usize> {
        system_index(event).filter(|_| self.includes_host_rules)
    }

    /// Returns the built-in host rules for the operating system at index `system`.
    pub(crate) fn host_rules(system: usize) -> &'static Self {
        &HOST_RULES[system]
    }

    fn own_rules(&self) -> impl Iterator<Item = RuleInfo<'_>> {
        let info = |template, file, correlation| {
            let own: &HitTemplate = template;
            let HitTemplate { id, title, credits, .. } = own;
            let HitTemplate { severity, intent, .. } = *own;
            let technique = own.technique.as_deref();
            RuleInfo { id, title, severity, technique, intent, file, correlation, credits }
        };

        let rules =
            self.rules.iter().map(move |rule| info(&rule.template, rule.file.as_str(), false));
        let correlations = self.correlations.iter();
        rules.chain(
            correlations.map(move |correlation| {
                info(&correlation.template, correlation.file.as_str(), true)
            }),
        )
    }

    /// Returns the rules that the correlation with this ID refers to.
    pub fn correlated_rules(&self, id: &str) -> impl Iterator<Item = RuleInfo<'_>> {
        let correlation =
            self.correlations.iter().find(|correlation| correlation.template.id == id);
        let keys = correlation.map_or(&[][..], |correlation| &correlation.compiled.rule_refs);
        // `rules` lists the plain rules and then the correlations, which are numbered separately.
        let is_counted = move |(position, _): &(usize, RuleInfo<'_>)| {
            let key = match position.checked_sub(self.rules.len()) {
                None => rule_key(*position),
                Some(position) => correlation_key(position),
            };
            keys.contains(&key)
        };
        self.rules().enumerate().filter(is_counted).map(|(_, rule)| rule)
    }

    /// Returns the log sources that no supported log can match, with their numbers of rules. Only
    /// the rules in the selected files count.
    pub fn unsupported_sources(&self, is_selected: impl Fn(&str) -> bool) -> Vec<(String, usize)> {
        let count = |(position, source): (usize, &RuleSource)| {
            let rules =
                self.groups[position].rules.iter().map(|index| &self.rules[*index as usize]);
            let selected = rules.filter(|rule| is_selected(&rule.file)).count();
            (selected > 0).then(|| (source.to_string(), selected))
        };
        self.router.unsupported(&self.parsers).filter_map(count).collect()
    }

    /// Returns the number of rules that are routed to this kind of event.
    pub fn routed_count(&self, event: &domain::Event) -> usize {
        let hosts = self.host_system(event).map(Self::host_rules);
        let own = self
            .router
            .route(event)
            .iter()
            .map(|&group| self.groups[usize::from(group)].rules.len());
        own.sum::<usize>() + hosts.map_or(0, |hosts| hosts.routed_count(event))
    }

    /// Returns this set and the built-in host rules that apply to `event`.
    fn sets_for(&self, event: &domain::Event) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(self.host_system(event).map(Self::host_rules))
    }

    /// Returns the intent that the rule of a hit on `event` declares.
    pub fn intent(&self, hit: &RuleHit, event: &domain::Event) -> Option<Intent> {
        self.sets_for(event).find_map(|set| set.intents.get(&hit.id).copied())
    }

    /// Returns the hostile rules that match the start of a process of which only the program and
    /// the command line are known.
    pub fn judge_parent(&self, start: &domain::Event) -> Vec<RuleHit> {
        let can_judge = |hit: &RuleHit| {
            let mut rules = self.sets_for(start).flat_map(|set| &set.rules);
            rules.find(|rule| rule.template.id == hit.id).is_some_and(|own| {
                own.template.intent == Some(Intent::Hostile)
                    && can_judge_parent(&own.rule.detection)
            })
        };

        let mut hits = self.matches(&EventView::new(start, &WindowValues::default(), &[]));
        hits.retain(can_judge);
        hits
    }

    /// Returns the hits for one event, without correlations.
    pub fn matches(&self, view: &EventView<'_>) -> Vec<RuleHit> {
        self.evaluate(view).hits
    }

    /// Returns the hits and the correlation input for one event.
    pub fn evaluate(&self, view: &EventView<'_>) -> RuleMatches {
        let mut matched = self.evaluate_own(view);
        if let Some(system) = self.host_system(view.event()) {
            let host_matches = Self::host_rules(system).evaluate_own(view);
            matched.hits.extend(host_matches.hits);
            if let Some(host_input) = host_matches.correlation {
                // The host set has its own rule indices, so its input is nested in this set's. An
                // input without rules carries it if none of this set matched.
                let empty = CorrelationInput { rules: Vec::new(), ..host_input.clone() };
                let input = matched.correlation.get_or_insert(empty);
                input.hosts = Some((system, Box::new(host_input)));
            }
        }

        let listed = self.indicators.hits(view.event());
        matched.hits.extend(listed.hits);
        matched.dropped_hits = listed.omitted;
        matched
    }

    fn build_index(&self, rules: &[u32]) -> RuleIndex {
        let prefilters = rules
            .iter()
            .map(|&position| {
                Prefilter::from_detections(&self.rules[position as usize].rule.detection)
            })
            .collect();
        RuleIndex::new(prefilters, MIN_INDEXED_PATTERNS)
    }

    /// Like [`Self::evaluate`], without [`HOST_RULES`] and indicators.
    fn evaluate_own(&self, view: &EventView<'_>) -> RuleMatches {
        let mut hits: Vec<(u32, RuleHit)> = Vec::new();
        let mut correlated: Vec<u32> = Vec::new();
        for &group in self.router.route(view.event()) {
            let SourceGroup { rules, index } = &self.groups[usize::from(group)];
            let index = index.get_or_init(|| self.build_index(rules));
            index.for_each_candidate(view, &mut |candidate| {
                let position = rules[candidate];
                let rule = &self.rules[position as usize];
                let Some(compiled) = rule.compiled() else { return };
                let Some(result) = evaluate_rule(compiled, view) else { return };

                if rule.emits {
                    hits.push((position, build_hit(rule, &result, view)));
                }
                if rule.feeds {
                    correlated.push(position);
                }
            });
        }

        if hits.is_empty() && correlated.is_empty() {
            return RuleMatches::default();
        }

        hits.sort_by_key(|(position, _)| *position);
        let correlation =
            (!correlated.is_empty()).then(|| self.correlation_input(view, correlated));
        let hits = hits.into_iter().map(|(_, hit)| hit).collect();
        RuleMatches { hits, correlation, dropped_hits: 0 }
    }

    /// Copies what the correlator, which keeps the state across events, needs of this one: the
    /// `rules` that matched, and the fields that their correlations read.
    fn correlation_input(&self, view: &EventView<'_>, mut rules: Vec<u32>) -> CorrelationInput {
        rules.sort_unstable();
        let mut indices: Vec<u32> =
            rules.iter().flat_map(|&rule| self.reads[rule as usize].iter().copied()).collect();
        indices.sort_unstable();
        indices.dedup();

        let fields = indices.into_iter().filter_map(|position| {
            let index = position as usize;
            let value = view.value(self.fields[index], &self.names[index])?;
            Some((position, FieldValue::from_event_value(&value)?))
        });
        CorrelationInput { time: view.event().time, rules, fields: fields.collect(), hosts: None }
    }
}
