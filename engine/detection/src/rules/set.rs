//! The loaded rules, by log source, and how one event meets them.
//!
//! Matching has no state: shards share one set. An event is asked only by rules of its log source
//! ([`Router`]), of these only by those that wait for something in it ([`Index`]) and whose
//! [`Gate`] admits it, and what is left by the rule engine, which lower-cases text for each
//! comparison.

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

/// The shipped rules about what hosts write, by system: hundreds, which take longer to load than a
/// short log of a network to judge. So they are loaded with the first record of such a host.
static HOSTS: [LazyLock<RuleSet>; 2] = [
    LazyLock::new(|| RuleSet::of(shipped(Some("linux")), std::iter::empty()).0),
    LazyLock::new(|| RuleSet::of(shipped(Some("windows")), std::iter::empty()).0),
];

/// The shipped files about the hosts of a system, or all others.
fn shipped(system: Option<&str>) -> impl Iterator<Item = (&'static str, &'static str)> {
    let of = |name: &'static str| name.split_once('/').map(|(system, _)| system);
    PACK.iter().copied().filter(move |(name, _)| of(name) == system)
}

/// The place in [`HOSTS`] of the rules about the host that wrote an event.
fn system(event: &threat::Event) -> Option<usize> {
    match event.origin.product.as_str() {
        "linux" => Some(0),
        "windows" => Some(usize::from(event.origin.service != LINUX_SYSMON)),
        _ => None,
    }
}

/// The rules of a log source.
#[derive(Default)]
struct Group {
    /// Ascending.
    rules: Vec<u32>,
    /// Built for the first event, since most logs are of few sources.
    index: OnceLock<Index>,
}

/// Names of all fields that correlations read, sorted, and for every rule the places of those that
/// are read of its events.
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

/// What is known of a rule without an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleInfo<'s> {
    /// Its id, or its title where it has none.
    pub id: &'s str,
    /// Its title.
    pub title: &'s str,
    /// Its level.
    pub severity: Severity,
    /// Its ATT&CK technique.
    pub technique: Option<&'s str>,
    /// The file that it came from.
    pub file: &'s str,
    /// A correlation over several events.
    pub correlation: bool,
    /// Its author and licence, as far as it names them.
    pub credits: &'s [(Text, Text)],
}

/// What one event matched.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Matched {
    /// Hits of rules that speak for themselves, in the set's order.
    pub hits: Vec<RuleHit>,
    /// What correlations want to know of it, if any does.
    pub correlation: Option<CorrelationInput>,
    /// The number of indicator hits beyond the limit for one event.
    pub dropped_hits: usize,
}

/// A set of rules, immutable and shared by all shards.
pub struct RuleSet {
    rules: Vec<LoadedRule>,
    /// Fields that correlations read of a rule's events, by place in `names`.
    reads: Vec<Box<[u32]>>,
    /// By log source.
    groups: Vec<Group>,
    router: Router,
    pub(super) correlations: Arc<[LoadedCorrelation]>,
    /// Names of all fields that correlations read.
    pub(super) names: Arc<[Box<str>]>,
    fields: Vec<Field>,
    /// Whether [`HOSTS`] belong to it.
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
    /// Loads the shipped pack, if wanted, and files of name and YAML text. Whatever cannot be used
    /// is reported and skipped.
    pub fn load(pack: bool, files: &[(String, String)]) -> (Self, Vec<LoadProblem>) {
        if pack && files.is_empty() {
            let (set, problems) = Self::of(shipped(None), std::iter::empty());
            let version = version(PACK.iter().map(|(_, yaml)| *yaml), std::iter::empty());
            return (Self { hosts: true, version, ..set }, problems);
        }
        Self::whole(pack, files)
    }

    /// As [`Self::load`], but at once: what is given may refer to all shipped rules, and each of
    /// them can be turned off.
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

    /// Without the hits of rules that are off, by id. What correlations count goes on to feed them.
    /// Rules that are loaded later than the set stay on; [`Self::whole`] has none.
    #[must_use]
    pub fn without(mut self, off: &BTreeSet<String>) -> Self {
        self.version = self.version_without(off);
        let is_off = |template: &Template| off.contains(template.id.as_str());
        let rules = &mut self.rules;
        rules.iter_mut().filter(|it| is_off(&it.template)).for_each(|it| it.emits = false);
        // Nobody else holds them before the set is in use.
        let correlations = Arc::get_mut(&mut self.correlations).into_iter().flatten();
        correlations.filter(|it| is_off(&it.template)).for_each(|it| it.emits = false);
        let idle = |place: &u32| !rules[*place as usize].emits && !rules[*place as usize].feeds;
        for group in &mut self.groups {
            group.rules.retain(|place| !idle(place));
            group.index = OnceLock::new();
        }
        self
    }

    /// The same for the same rules, shipped ones included, whatever their files are called.
    pub fn version(&self) -> &str {
        &self.version
    }

    /// [`Self::version`] once these rules are off.
    pub fn version_without(&self, off: &BTreeSet<String>) -> Text {
        let off: Vec<&str> =
            self.own_rules().map(|rule| rule.id).filter(|id| off.contains(*id)).collect();
        if off.is_empty() {
            return self.version.clone();
        }
        version(std::iter::once(self.version.as_str()), off.into_iter())
    }

    /// What is kept with findings about the rules behind them. Shipped ones need no author.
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

    /// With hits of rules too that only feed correlations: cases test each by itself.
    #[must_use]
    pub fn all_speak(mut self) -> Self {
        self.rules.iter_mut().for_each(|rule| rule.emits = true);
        // Nobody else holds them before the set is in use.
        if let Some(correlations) = Arc::get_mut(&mut self.correlations) {
            correlations.iter_mut().for_each(|correlation| correlation.emits = true);
        }
        self
    }

    /// The same rules, with lists of indicators whose hits stand beside theirs.
    #[must_use]
    pub fn with_indicators(self, indicators: Arc<indicators::Set>) -> Self {
        Self { indicators, ..self }
    }

    /// Rules and correlations, in the order in which they were loaded.
    pub fn rules(&self) -> impl Iterator<Item = RuleInfo<'_>> {
        let hosts = self.hosts.then(|| HOSTS.iter()).into_iter().flatten();
        self.own_rules().chain(hosts.flat_map(|hosts| hosts.own_rules()))
    }

    /// The shipped rules about the hosts of a system, by its place.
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

    /// What the correlation with this id counts.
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

    /// Log sources that no log read here is of, with how many rules ask for each: these never fire.
    pub fn unread(&self) -> Vec<(String, usize)> {
        let count = |(place, source): (usize, &Source)| {
            (source.to_string(), self.groups[place].rules.len())
        };
        self.router.unread().map(count).collect()
    }

    /// Rules that an event of this kind is asked by: what routing leaves.
    pub fn routed(&self, event: &threat::Event) -> usize {
        let hosts = system(event).filter(|_| self.hosts).map(Self::about);
        let own = self.router.route(event).iter().map(|&g| self.groups[usize::from(g)].rules.len());
        own.sum::<usize>() + hosts.map_or(0, |hosts| hosts.routed(event))
    }

    /// Hits of one event, without correlations.
    pub fn matches(&self, view: &EventView<'_>) -> Vec<RuleHit> {
        self.evaluate(view).hits
    }

    /// Hits of one event, and what correlations want to know of it.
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
