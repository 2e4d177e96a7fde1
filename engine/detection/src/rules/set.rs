//! The loaded rule set and per-event matching.
//!
//! Matching is stateless, so all shards share one set. Each event passes through three filters: its
//! log source ([`Router`]), the rules' trigger strings ([`RuleIndex`]) and their [`Prefilter`].
//! Only the remaining rules reach the rule engine, which lowercases text on every comparison.

use super::correlator::{CorrelationInput, FieldValue};
use super::event_view::EventView;
use super::field::Field;
use super::gate::Gate;
use super::hit::{Template, matched_fields};
use super::index::{FEW_TEXTS, Index};
use super::load::{
    File, LoadProblem, Loaded, LoadedCorrelation, LoadedRule, correlation_key, fields_read, load,
    rule_key,
};
use super::logsource::{Router, Source};
use super::pack::PACK;
use super::provenance::{Provenance, version};
use super::taxonomy::LINUX_SYSMON;
use super::window_fields::WindowField;
use crate::features::company::Role;
use rsigma_eval::evaluate_rule;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock, OnceLock};
use threat::{RuleHit, Severity, Text};

/// The built-in host rules, per operating system. There are hundreds, and loading them takes longer
/// than analyzing a short network log, so they are loaded on the first host record.
static HOSTS: [LazyLock<RuleSet>; 2] = [
    LazyLock::new(|| RuleSet::of(shipped(Some("linux")), std::iter::empty()).0),
    LazyLock::new(|| RuleSet::of(shipped(Some("windows")), std::iter::empty()).0),
];

/// Returns the built-in host rule files for `system`, or all other built-in files for `None`.
fn shipped(system: Option<&str>) -> impl Iterator<Item = (&'static str, &'static str)> {
    let of = |name: &'static str| name.split_once('/').map(|(system, _)| system);
    PACK.iter().copied().filter(move |(name, _)| of(name) == system)
}

/// Returns the index in [`HOST_RULES`] for the host that wrote `event`.
fn system(event: &threat::Event) -> Option<usize> {
    match event.origin.product.as_str() {
        "linux" => Some(0),
        "windows" => Some(usize::from(event.origin.service != LINUX_SYSMON)),
        _ => None,
    }
}

/// The rules of one log source.
#[derive(Default)]
struct Group {
    /// Rule indices, ascending.
    rules: Vec<u32>,
    /// Built on first use, because most logs have few sources.
    index: OnceLock<Index>,
}

/// Returns the sorted names of all fields that correlations read, and for each rule the indices of
/// those read from its events.
fn fields_of(
    rules: &[LoadedRule],
    correlations: &[LoadedCorrelation],
) -> (Vec<Box<str>>, Vec<Box<[u32]>>) {
    let mut reads: Vec<Vec<&str>> = vec![Vec::new(); rules.len()];
    let keys: Vec<String> = (0..rules.len()).map(rule_key).collect();
    let places: BTreeMap<&str, usize> =
        keys.iter().enumerate().map(|(place, key)| (key.as_str(), place)).collect();
    for correlation in correlations {
        for key in &correlation.compiled.rule_refs {
            if let Some(&place) = places.get(key.as_str()) {
                reads[place].extend(fields_read(&correlation.compiled, key));
            }
        }
    }
    let names: Vec<&str> =
        reads.iter().flatten().copied().collect::<BTreeSet<_>>().into_iter().collect();
    let reads = reads
        .iter()
        .map(|read| {
            let read: BTreeSet<&str> = read.iter().copied().collect();
            names
                .iter()
                .enumerate()
                .filter(|(_, name)| read.contains(*name))
                .map(|(place, _)| place as u32)
                .collect()
        })
        .collect();
    (names.into_iter().map(Box::from).collect(), reads)
}

/// A rule's static metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleInfo<'s> {
    /// The rule's ID, or its title if it has none.
    pub id: &'s str,
    pub title: &'s str,
    pub severity: Severity,
    /// The ATT&CK technique.
    pub technique: Option<&'s str>,
    pub file: &'s str,
    /// Whether the rule is a correlation.
    pub correlation: bool,
    /// The author and licence, if specified.
    pub credits: &'s [(Text, Text)],
}

/// The rule matches for one event.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Matched {
    /// Hits of the rules that report directly, in rule order.
    pub hits: Vec<RuleHit>,
    /// The event's correlation input, if it matched a correlated rule.
    pub correlation: Option<CorrelationInput>,
    /// The number of indicator hits beyond the limit for one event.
    pub dropped_hits: usize,
}

/// A set of rules, immutable and shared by all shards.
pub struct RuleSet {
    rules: Vec<LoadedRule>,
    /// Per rule, the indices in `names` of the fields that correlations read.
    reads: Vec<Box<[u32]>>,
    /// One group per log source.
    groups: Vec<Group>,
    router: Router,
    pub(super) correlations: Arc<[LoadedCorrelation]>,
    /// Names of all fields that correlations read.
    pub(super) names: Arc<[Box<str>]>,
    fields: Vec<Field>,
    /// Whether the set includes [`HOST_RULES`].
    hosts: bool,
    version: Text,
    indicators: Arc<indicators::Set>,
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
    /// Loads the built-in rules if `pack` is set, and the given `(name, YAML)` files. Invalid rules
    /// are reported and skipped.
    pub fn load(pack: bool, files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        if pack && files.is_empty() {
            let (set, problems) = Self::of(shipped(None), std::iter::empty());
            let version = version(PACK.iter().map(|(_, yaml)| *yaml), std::iter::empty());
            return (Self { hosts: true, version, ..set }, problems);
        }
        Self::whole(pack, files)
    }

    /// Like [`Self::load`], but loads all rules eagerly, so that custom rules can refer to any
    /// built-in rule and any of them can be disabled.
    pub fn whole(pack: bool, files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        let pack = if pack { PACK } else { &[] };
        let given = files.iter().map(|(name, yaml)| (name.as_str(), yaml.as_str()));
        let texts = pack.iter().map(|(_, yaml)| *yaml).chain(given.clone().map(|(_, yaml)| yaml));
        let version = version(texts, std::iter::empty());
        let (set, problems) = Self::of(pack.iter().copied(), given);
        (Self { version, ..set }, problems)
    }

    fn of<'f>(
        shipped: impl Iterator<Item = File<'f>>,
        given: impl Iterator<Item = File<'f>>,
    ) -> (Self, Vec<LoadProblem>) {
        let Loaded { rules, correlations, problems } = load(shipped, given);

        let (names, reads) = fields_of(&rules, &correlations);
        let fields = names.iter().map(|name| Field::parse(name)).collect();

        let mut by_source: BTreeMap<Source, Group> = BTreeMap::new();
        for (place, loaded) in (0u32..).zip(&rules) {
            by_source.entry(Source::of(&loaded.rule.logsource)).or_default().rules.push(place);
        }
        let (sources, groups) = by_source.into_iter().unzip();
        let set = Self {
            rules,
            reads,
            groups,
            router: Router::new(sources),
            correlations: correlations.into(),
            names: names.into(),
            fields,
            hosts: false,
            version: Text::default(),
            indicators: Arc::default(),
        };
        (set, problems)
    }

    /// Disables the hits of the rules with the given IDs. Disabled rules still feed correlations.
    /// Lazily loaded rules are not affected; [`Self::load_eager`] has none.
    #[must_use]
    pub fn without(mut self, off: &BTreeSet<String>) -> Self {
        self.version = self.version_without(off);
        let is_off = |template: &Template| off.contains(template.id.as_str());
        let rules = &mut self.rules;
        rules.iter_mut().filter(|it| is_off(&it.template)).for_each(|it| it.emits = false);
        // The `Arc` is not shared until the set is in use.
        let correlations = Arc::get_mut(&mut self.correlations).into_iter().flatten();
        correlations.filter(|it| is_off(&it.template)).for_each(|it| it.emits = false);
        let idle = |place: &u32| !rules[*place as usize].emits && !rules[*place as usize].feeds;
        for group in &mut self.groups {
            group.rules.retain(|place| !idle(place));
            group.index = OnceLock::new();
        }
        self
    }

    /// Returns a content hash of all rules, including the built-in ones. File names do not affect
    /// it.
    pub fn version(&self) -> &str {
        &self.version
    }

    /// Returns the [`Self::version`] that the set would have with these rules disabled.
    pub fn version_without(&self, off: &BTreeSet<String>) -> Text {
        let off: Vec<&str> =
            self.own_rules().map(|rule| rule.id).filter(|id| off.contains(*id)).collect();
        if off.is_empty() {
            return self.version.clone();
        }
        version(std::iter::once(self.version.as_str()), off.into_iter())
    }

    /// Returns the provenance to store with findings. Built-in rules need no attribution.
    pub fn provenance(&self) -> Provenance {
        let of_rules = self.rules.iter().map(|it| (&it.template, it.file.as_str()));
        let correlations = self.correlations.iter().map(|it| (&it.template, it.file.as_str()));
        let is_given = |file: &str| !PACK.iter().any(|(name, _)| *name == file);
        let given = of_rules.chain(correlations).filter(|(_, file)| is_given(file));
        Provenance {
            version: self.version.clone(),
            credits: given.map(|(it, _)| (it.id.clone(), it.credits.clone())).collect(),
        }
    }

    /// Makes rules that only feed correlations report hits too, so that test cases can check each
    /// rule alone.
    #[must_use]
    pub fn all_speak(mut self) -> Self {
        self.rules.iter_mut().for_each(|rule| rule.emits = true);
        // The `Arc` is not shared until the set is in use.
        if let Some(correlations) = Arc::get_mut(&mut self.correlations) {
            correlations.iter_mut().for_each(|correlation| correlation.emits = true);
        }
        self
    }

    /// Attaches indicator lists, whose hits are reported alongside the rules' hits.
    #[must_use]
    pub fn with_indicators(self, indicators: Arc<indicators::Set>) -> Self {
        Self { indicators, ..self }
    }

    /// Returns the rules and correlations in load order.
    pub fn rules(&self) -> impl Iterator<Item = RuleInfo<'_>> {
        let hosts = self.hosts.then(|| HOSTS.iter()).into_iter().flatten();
        self.own_rules().chain(hosts.flat_map(|hosts| hosts.own_rules()))
    }

    /// Returns the built-in host rules for the operating system at index `system`.
    pub(super) fn about(system: usize) -> &'static Self {
        &HOSTS[system]
    }

    fn own_rules(&self) -> impl Iterator<Item = RuleInfo<'_>> {
        let info = |template, file, correlation| {
            let Template { id, title, severity, technique, credits }: &Template = template;
            let technique = technique.as_deref();
            RuleInfo { id, title, severity: *severity, technique, file, correlation, credits }
        };
        let rules = self.rules.iter().map(move |r| info(&r.template, r.file.as_str(), false));
        let correlations = self.correlations.iter();
        rules.chain(correlations.map(move |c| info(&c.template, c.file.as_str(), true)))
    }

    /// Returns the rules that the correlation with this ID refers to.
    pub fn counted(&self, id: &str) -> impl Iterator<Item = RuleInfo<'_>> {
        let correlation = self.correlations.iter().find(|c| c.template.id == id);
        let keys = correlation.map_or(&[][..], |c| &c.compiled.rule_refs);
        let is_counted = move |(place, _): &(usize, RuleInfo<'_>)| {
            let key = match place.checked_sub(self.rules.len()) {
                None => rule_key(*place),
                Some(place) => correlation_key(place),
            };
            keys.contains(&key)
        };
        self.rules().enumerate().filter(is_counted).map(|(_, rule)| rule)
    }

    /// Returns the log sources that no supported log can match, each with its number of rules.
    /// These rules never fire.
    pub fn unread(&self) -> Vec<(String, usize)> {
        let count = |(place, source): (usize, &Source)| {
            (source.to_string(), self.groups[place].rules.len())
        };
        self.router.unread().map(count).collect()
    }

    /// Returns the number of rules that are routed to this kind of event.
    pub fn routed(&self, event: &threat::Event) -> usize {
        let hosts = system(event).filter(|_| self.hosts).map(Self::about);
        let own = self.router.route(event).iter().map(|&g| self.groups[usize::from(g)].rules.len());
        own.sum::<usize>() + hosts.map_or(0, |hosts| hosts.routed(event))
    }

    /// Returns the hits for one event, without correlations.
    pub fn matches(&self, view: &EventView<'_>) -> Vec<RuleHit> {
        self.evaluate(view).hits
    }

    /// Returns the hits and the correlation input for one event.
    pub fn evaluate(&self, view: &EventView<'_>) -> Matched {
        let mut matched = self.evaluate_own(view);
        if let Some(system) = system(view.event()).filter(|_| self.hosts) {
            let more = Self::about(system).evaluate_own(view);
            matched.hits.extend(more.hits);
            if let Some(more) = more.correlation {
                let nothing = CorrelationInput { rules: Vec::new(), ..more.clone() };
                let input = matched.correlation.get_or_insert(nothing);
                input.hosts = Some((system, Box::new(more)));
            }
        }
        let (hits, dropped) = self.indicators.hits(view.event());
        matched.hits.extend(hits);
        matched.dropped_hits = dropped;
        matched
    }

    fn evaluate_own(&self, view: &EventView<'_>) -> Matched {
        let mut hits: Vec<(u32, RuleHit)> = Vec::new();
        let mut fed: Vec<u32> = Vec::new();
        for &group in self.router.route(view.event()) {
            let Group { rules, index } = &self.groups[usize::from(group)];
            let gate = |place: &u32| Gate::of(&self.rules[*place as usize].rule.detection);
            let index =
                index.get_or_init(|| Index::of(rules.iter().map(gate).collect(), FEW_TEXTS));
            index.ask(view, &mut |at| {
                let (place, rule) = (rules[at], &self.rules[rules[at] as usize]);
                let Some(result) = rule.compiled().and_then(|it| evaluate_rule(it, view)) else {
                    return;
                };
                if rule.emits {
                    let mut fields = matched_fields(&result);
                    let role = Role::of(view.window(WindowField::SrcRole)).name();
                    fields.splice(0..0, role.map(|role| ("src_role".into(), role.into())));
                    hits.push((place, rule.template.hit(fields, false)));
                }
                if rule.feeds {
                    fed.push(place);
                }
            });
        }
        hits.sort_by_key(|(place, _)| *place);
        let correlation = (!fed.is_empty()).then(|| self.input(view, fed));
        let hits = hits.into_iter().map(|(_, hit)| hit).collect();
        Matched { hits, correlation, dropped_hits: 0 }
    }

    fn input(&self, view: &EventView<'_>, mut rules: Vec<u32>) -> CorrelationInput {
        rules.sort_unstable();
        let mut places: Vec<u32> =
            rules.iter().flat_map(|&r| self.reads[r as usize].iter().copied()).collect();
        places.sort_unstable();
        places.dedup();
        let fields = places
            .into_iter()
            .filter_map(|place| {
                let at = place as usize;
                let value = view.value(self.fields[at], &self.names[at])?;
                Some((place, FieldValue::of(&value)?))
            })
            .collect();
        CorrelationInput { time: view.event().time, rules, fields, hosts: None }
    }
}
