//! Learns from analysts' labels how likely a finding is to be a true positive.
//!
//! A logistic regression weighs the labels of similar findings. Each training row sees only the
//! labels before it, as a new finding does, so a label never predicts itself.
//!
//! A low estimate alone folds nothing. An attack on a noisy rule is rare, so no regression would
//! learn to expect it; a finding must also resemble the false positives in its details.
//!
//! A finding's kind is its class, rules and severity. Folding a finding takes it out of the
//! analysts' queue as noise. A routine is a kind that analysts keep labelling as false.

use crate::risk::score;
use domain::entity::{Entity, hash_bytes};
use domain::entropy::mix64;
use domain::terms::TermKind;
use domain::{Filings, Finding, FindingId, Host, Severity};
use fitting::Logistic;
use ndarray::Array2;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// The estimate below which a finding can be folded.
const NOISE_THRESHOLD: f32 = 0.1;

/// The false positives that a kind needs before any of its findings is folded.
const MIN_FALSE_POSITIVES: u32 = 3;

/// The entities on which a kind must have been false before it is folded for other entities.
const MIN_ENTITIES: u32 = 5;

/// A finding with this many times the events of any false positive of its kind is something else.
const MAX_GROWTH: u64 = 4;

/// The latest labels that the regression is fitted to. All labels count in its features.
const MAX_ROWS: usize = 2_000;

/// The number of features of the regression.
const WIDTH: usize = 6;

/// The terms that distinguish findings of one kind.
const DETAILS: [TermKind; 6] = [
    TermKind::Process,
    TermKind::File,
    TermKind::Domain,
    TermKind::Signature,
    TermKind::User,
    TermKind::Peer,
];

/// The estimate for an unlabelled finding whose kind has labels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Relevance {
    /// The probability of a true positive.
    pub probability: f32,
    /// Whether the finding is folded out of the queue.
    pub is_noise: bool,
}

/// The labels of the findings that share a key.
#[derive(Clone, Copy, Debug, Default)]
struct Tally {
    real: u32,
    benign: u32,
    /// For a kind: its entities with a false positive, and the most events of one.
    entities: u32,
    max_events: u64,
}

impl Tally {
    /// Returns the log-odds of a true positive under a Beta(1/2, 1/2) prior.
    fn log_odds(self) -> f32 {
        ((self.real as f32 + 0.5) / (self.benign as f32 + 0.5)).ln()
    }

    /// Returns whether over 80% of the labels are false positives. Some true positives are
    /// tolerated, because attackers use ordinary programs too.
    const fn is_benign(self) -> bool {
        self.benign > 4 * self.real
    }
}

/// Separates the keys of equal names with different meanings.
#[derive(Clone, Copy)]
enum KeySpace {
    Entity = 0,
    Network = 1,
    Target = 2,
    Detail = 3,
}

/// The keys under which a finding's label counts. All include its kind and severity.
struct Keys {
    kind: u64,
    entity: u64,
    network: u64,
    targets: Vec<u64>,
    details: Vec<u64>,
    /// Whether the kind means the same on any entity: it names a program or signature, or comes
    /// from outside.
    is_transferable: bool,
    is_external: bool,
}

fn kind_key(finding: &Finding) -> u64 {
    mix64(score::kind(finding)) ^ u64::from(finding.severity.id())
}

impl Keys {
    fn new(finding: &Finding, filings: &Filings) -> Self {
        let kind = kind_key(finding);
        let filing = filings.get(&finding.id);
        let key =
            |space: KeySpace, bytes: &[u8]| mix64(mix64(kind) ^ space as u64) ^ hash_bytes(bytes);
        let terms =
            |kind: TermKind| filing.into_iter().flat_map(move |filing| filing.terms.of(kind));

        let entity = finding.entity.with_text(|name| key(KeySpace::Entity, name.as_bytes()));
        // The network of an address is its /24 or /64.
        let network = match &finding.entity {
            Entity::Host(Host::Ip(IpAddr::V4(ip))) => key(KeySpace::Network, &ip.octets()[..3]),
            Entity::Host(Host::Ip(IpAddr::V6(ip))) => key(KeySpace::Network, &ip.octets()[..8]),
            _ => mix64(entity),
        };
        let is_public =
            matches!(&finding.entity, Entity::Host(host @ Host::Ip(_)) if !host.is_internal());
        let is_external = is_public && !filing.is_some_and(|filing| filing.is_internal);

        let details = DETAILS.into_iter().flat_map(terms);
        // A host's own log names the host as the target, which would only repeat the entity.
        let targets = finding.targets.counts.keys();
        let targets =
            targets.filter(|target| finding.entity.with_text(|own| own != target.as_str()));

        Self {
            kind,
            entity,
            network,
            targets: targets.map(|target| key(KeySpace::Target, target.as_bytes())).collect(),
            details: details
                .map(|detail| key(KeySpace::Detail, detail.to_lowercase().as_bytes()))
                .collect(),
            is_external,
            is_transferable: is_external
                || terms(TermKind::Process).chain(terms(TermKind::Signature)).next().is_some(),
        }
    }
}

#[derive(Debug, Default)]
struct Tallies(BTreeMap<u64, Tally>);

impl Tallies {
    fn get(&self, key: u64) -> Tally {
        self.0.get(&key).copied().unwrap_or_default()
    }

    fn add(&mut self, keys: &Keys, finding: &Finding, is_real: bool) {
        if !is_real {
            let is_new = self.get(keys.entity).benign == 0;
            let kind = self.0.entry(keys.kind).or_default();
            kind.entities += u32::from(is_new);
            kind.max_events = kind.max_events.max(finding.count);
        }

        let own = [keys.kind, keys.entity, keys.network];
        for key in own.iter().chain(&keys.targets).chain(&keys.details) {
            let tally = self.0.entry(*key).or_default();
            if is_real {
                tally.real += 1;
            } else {
                tally.benign += 1;
            }
        }
    }

    /// Returns the regression's inputs: the log-odds of earlier labels under each key, and the
    /// severity. Targets are averaged, whereas the most suspicious detail stands for all details.
    fn features(&self, keys: &Keys, finding: &Finding) -> [f32; WIDTH] {
        let odds = |key: &u64| self.get(*key).log_odds();
        let targets = keys.targets.iter().map(odds).sum::<f32>() / keys.targets.len().max(1) as f32;
        let details = keys.details.iter().map(odds).reduce(f32::max).unwrap_or_default();
        let severity = f32::from(finding.severity.id()) - f32::from(Severity::Medium.id());
        [odds(&keys.kind), odds(&keys.entity), odds(&keys.network), targets, details, severity]
    }

    fn probability(&self, model: &Logistic, keys: &Keys, finding: &Finding) -> f32 {
        let log_odds = model.log_odds(&self.features(keys, finding));
        1.0 / (1.0 + (-log_odds).exp())
    }

    /// Returns whether analysts have seen the like of a finding, and nearly always found it false.
    fn is_familiar(&self, keys: &Keys, finding: &Finding) -> bool {
        let kind = self.get(keys.kind);
        let entity = self.get(keys.entity);
        let is_benign = |key: &&u64| self.get(**key).is_benign();
        let is_common = keys.is_transferable && kind.entities >= MIN_ENTITIES && entity.real == 0;

        kind.benign >= MIN_FALSE_POSITIVES
            && (entity.is_benign() || is_common)
            && finding.count <= kind.max_events.saturating_mul(MAX_GROWTH)
            && keys.details.iter().all(|key| is_benign(&key))
            // Half of the targets suffice, because they are a sample that varies.
            && 2 * keys.targets.iter().filter(is_benign).count() >= keys.targets.len()
    }
}

/// Returns rows that state the obvious: findings tend to be like their labelled kin. They make the
/// fit possible while all labels are the same, and real labels soon outweigh them.
fn prior() -> impl Iterator<Item = ([f32; WIDTH], bool)> {
    let row = |odds: f32| ([odds, odds, odds, odds, odds, 0.0], odds > 0.0);
    [-3.0, -2.0, -1.0, 1.0, 2.0, 3.0].into_iter().map(row)
}

/// Adds the `labelled` findings to `tallies` in order, and fits the regression to the latest ones.
fn fit(
    labelled: &[(&Finding, bool)],
    filings: &Filings,
    tallies: &mut Tallies,
) -> Option<Logistic> {
    if labelled.is_empty() {
        return None;
    }

    let mut examples = Vec::new();
    for (index, &(finding, is_real)) in labelled.iter().enumerate() {
        let keys = Keys::new(finding, filings);
        if index + MAX_ROWS >= labelled.len() {
            examples.push((tallies.features(&keys, finding), is_real));
        }
        tallies.add(&keys, finding, is_real);
    }

    let (rows, labels): (Vec<_>, Vec<_>) = examples.into_iter().chain(prior()).unzip();
    Logistic::fit(Array2::from(rows).view(), &labels)
}

/// The relevance of the unlabelled findings. A kind without labels gets no estimate.
#[derive(Debug, Default)]
pub struct Estimates {
    tallies: Tallies,
    model: Option<Logistic>,
    by_finding: BTreeMap<FindingId, Relevance>,
    /// The findings whose estimate was withdrawn, because their context differs from the labels'.
    unfolded: BTreeSet<FindingId>,
}

impl Estimates {
    /// `labelled` pairs each finding with whether it was a true positive.
    pub fn new<'a>(
        mut labelled: Vec<(&Finding, bool)>,
        unlabelled: impl Iterator<Item = &'a Finding>,
        filings: &Filings,
    ) -> Self {
        labelled.sort_unstable_by_key(|(finding, _)| (finding.first_seen, finding.id));
        let mut tallies = Tallies::default();
        let Some(model) = fit(&labelled, filings, &mut tallies) else { return Self::default() };

        let mut by_finding = BTreeMap::new();
        // The findings that are noise only by the labels of other entities.
        let mut transferred = Vec::new();
        for finding in unlabelled.filter(|finding| tallies.0.contains_key(&kind_key(finding))) {
            let keys = Keys::new(finding, filings);
            let probability = tallies.probability(&model, &keys, finding);
            let is_noise = probability < NOISE_THRESHOLD
                && finding.severity < Severity::Critical
                && tallies.is_familiar(&keys, finding);

            by_finding.insert(finding.id, Relevance { probability, is_noise });
            if is_noise && !tallies.get(keys.entity).is_benign() {
                transferred.push((finding, keys));
            }
        }

        let mut estimates =
            Self { tallies, model: Some(model), by_finding, unfolded: BTreeSet::new() };
        estimates.limit_transfers(&transferred);
        estimates
    }

    /// Unfolds findings that are noise only by the labels of other entities, in two cases: their
    /// kind reaches more new entities in a day than it has labelled ones, or their entity is
    /// internal and shows several such kinds in a day.
    fn limit_transfers(&mut self, transferred: &[(&Finding, Keys)]) {
        let day = |finding: &Finding| finding.first_seen.hour().div_euclid(24);
        let mut entities = BTreeMap::<_, BTreeSet<_>>::new();
        let mut kinds = BTreeMap::<_, BTreeSet<_>>::new();
        for (finding, keys) in transferred {
            entities.entry((keys.kind, day(finding))).or_default().insert(keys.entity);
            kinds.entry((&finding.entity, day(finding))).or_default().insert(keys.kind);
        }

        for (finding, keys) in transferred {
            let spread = entities[&(keys.kind, day(finding))].len();
            let is_varied = !keys.is_external && kinds[&(&finding.entity, day(finding))].len() > 1;
            if is_varied || spread > self.tallies.get(keys.kind).entities as usize {
                self.unfold(finding.id);
            }
        }
    }

    pub fn get(&self, finding: FindingId) -> Option<Relevance> {
        self.by_finding.get(&finding).copied()
    }

    /// Returns the probability that an unlabelled finding is true, if the labels say anything about
    /// it. The finding may be newer than these estimates.
    pub fn probability(&self, finding: &Finding) -> Option<f32> {
        let model = self.model.as_ref()?;
        if self.unfolded.contains(&finding.id) || !self.tallies.0.contains_key(&kind_key(finding)) {
            return None;
        }
        if let Some(relevance) = self.get(finding.id) {
            return Some(relevance.probability);
        }

        // The details and context of a newer finding are not known yet. They could set it apart
        // from the false positives, so it must not be dismissed without them.
        let keys = Keys::new(finding, &Filings::new());
        let probability = self.tallies.probability(model, &keys, finding);
        (probability >= NOISE_THRESHOLD).then_some(probability)
    }

    pub fn noise(&self) -> impl Iterator<Item = FindingId> {
        self.by_finding.iter().filter(|(_, relevance)| relevance.is_noise).map(|(id, _)| *id)
    }

    /// Returns whether findings of this kind have labels, and therefore estimates.
    pub fn covers_kind(&self, finding: &Finding) -> bool {
        self.model.is_some() && self.tallies.0.contains_key(&kind_key(finding))
    }

    /// Returns whether findings of this kind can be noise at all.
    pub fn has_noisy_kind(&self, finding: &Finding) -> bool {
        finding.severity < Severity::Critical
            && self.tallies.get(kind_key(finding)).benign >= MIN_FALSE_POSITIVES
    }

    /// Returns a finding to the queue, with a neutral estimate.
    pub fn unfold(&mut self, finding: FindingId) {
        self.unfolded.insert(finding);
        self.by_finding.insert(finding, Relevance { probability: 0.5, is_noise: false });
    }
}
