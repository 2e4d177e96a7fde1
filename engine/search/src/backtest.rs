//! Counts the hits that a rule or an indicator list would have had on archived events.

use crate::error::QueryError;
use crate::event::FoundEvent;
use crate::replay::Replay;
use crate::response::Gap;
use crate::row::{Restorer, StoredRow, UNPARSED};
use crate::time::{TimeRange, format_time};
use domain::entity::Entity;
use domain::{Event, EventBatch, RuleHit, Text, Timestamp};
use indicators::RULE_ID_PREFIX;
use parsers::RecentRecords;
use rules::{EventView, RuleSet};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use utoipa::ToSchema;

/// The most distinct days, entities or titles that are counted. Further ones are left out.
const MAX_COUNTED: usize = 100_000;
/// The most entities or titles that a report lists.
const MAX_LISTED: usize = 100;

/// The first matching events, which a report lists.
const MAX_EXAMPLES: usize = 20;

/// The most matches that can become findings.
const MAX_MATCHES: usize = 1_000;

/// The subject of a backtest.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum BacktestSubject {
    /// Rule files by name. The hits of the rules in `ids` count; the others are what these need.
    Rules { files: Vec<(String, String)>, ids: Vec<String> },
    /// The name of an indicator list that the nodes have loaded.
    Indicators(String),
    /// The indicators that a subscription has added to its list after the time `after`. A node
    /// must have loaded those that were added at `latest`.
    NewIndicators { list: String, after: Timestamp, latest: Timestamp },
}

/// A backtest. The times are as in a search.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct BacktestRequest {
    pub subject: BacktestSubject,
    pub since: Option<String>,
    pub until: Option<String>,
    pub timeout_secs: Option<u64>,
}

/// The hits of one day, entity or title.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct HitCount {
    pub name: String,
    pub hits: u64,
    pub first: String,
    pub last: String,
}

/// The events of one entity that have the same hit.
#[derive(Clone, Debug)]
pub struct PastMatch {
    pub site: Text,
    pub entity: Entity,
    pub hit: RuleHit,
    pub events: u64,
    pub range: TimeRange,
}

/// The result of a backtest.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct BacktestReport {
    pub hits: u64,
    /// By UTC day, in order.
    pub days: Vec<HitCount>,
    /// The entities with the most hits, and the number of all.
    pub entities: Vec<HitCount>,
    pub entity_count: u64,
    /// By the title of the rule or indicator.
    pub titles: Vec<HitCount>,
    pub examples: Vec<FoundEvent>,
    pub missing: Vec<Gap>,
    /// Only the node that has run the backtest has them.
    #[serde(skip)]
    pub matches: Vec<PastMatch>,
}

/// The number of hits, and the times of the first and the last.
struct Tally {
    hits: u64,
    range: TimeRange,
}

#[derive(Default)]
struct Counts {
    by_name: BTreeMap<String, Tally>,
}

impl Counts {
    fn add(&mut self, name: String, event: &Event) {
        let at = TimeRange::at(event.time);
        if self.by_name.len() < MAX_COUNTED || self.by_name.contains_key(&name) {
            let tally = self.by_name.entry(name).or_insert(Tally { hits: 0, range: at });
            tally.hits += 1;
            tally.range = tally.range.hull(at);
        }
    }

    fn list(self) -> Vec<HitCount> {
        let counts = self.by_name.into_iter().map(|(name, Tally { hits, range })| HitCount {
            name,
            hits,
            first: formatting::time(range.from),
            last: formatting::time(range.to),
        });
        counts.collect()
    }

    fn top(self) -> Vec<HitCount> {
        let mut all = self.list();
        all.sort_by_key(|count| Reverse(count.hits));
        all.truncate(MAX_LISTED);
        all
    }
}

/// An indicator list, or the part of it that was added after some time.
#[derive(Clone)]
struct ListSubject {
    name: String,
    after: Option<Timestamp>,
}

impl ListSubject {
    fn of(subject: &BacktestSubject, live: &RuleSet) -> Result<Option<Self>, QueryError> {
        let (name, after, latest) = match subject {
            BacktestSubject::Rules { .. } => return Ok(None),
            BacktestSubject::Indicators(list) => (list, None, None),
            BacktestSubject::NewIndicators { list, after, latest } => {
                (list, Some(*after), Some(*latest))
            }
        };
        let loaded = live.indicators();
        if !loaded.has_list(name) || loaded.latest_addition(name) < latest {
            return Err(QueryError(format!("the node has not loaded the list {name} yet")));
        }
        Ok(Some(Self { name: name.clone(), after }))
    }

    fn hits(&self, rules: &RuleSet, event: &Event) -> Vec<RuleHit> {
        if let Some(after) = self.after {
            return rules.indicators().new_hits(event, &self.name, after);
        }
        let mut hits = rules.indicators().hits(event).hits;
        hits.retain(|hit| hit.id.strip_prefix(RULE_ID_PREFIX) == Some(&self.name));
        hits
    }
}

/// A running backtest.
pub struct Backtest {
    rules: Arc<RuleSet>,
    /// The IDs of the rules whose hits count.
    ids: Vec<String>,
    /// The subject if it is an indicator list, which needs no replay of windows or correlations.
    list: Option<ListSubject>,
    /// Whether a rule may read a `window.` field, which also counts the events that match no rule.
    needs_all_events: bool,
    sites: BTreeMap<Text, Replay>,
    /// Recognizes the records that were delivered twice, by site. Live detection skipped them, but
    /// the archive has them.
    recent: BTreeMap<Text, RecentRecords>,
    report: BacktestReport,
    days: Counts,
    entities: Counts,
    titles: Counts,
    matches: BTreeMap<(Entity, Text), PastMatch>,
}

/// Refuses rules that would take far more memory on each node than real rules of their length.
fn check_size(files: &[(String, String)]) -> Result<(), QueryError> {
    const BASE_BYTES: usize = 128 << 20;
    const BYTES_PER_BYTE: usize = 64;

    let texts = files.iter().map(|(_, yaml)| yaml.as_str());
    let limit = BASE_BYTES + BYTES_PER_BYTE * texts.clone().map(str::len).sum::<usize>();
    if rules::estimated_size(texts) > limit {
        let limit = limit >> 20;
        return Err(QueryError(format!(
            "the rules would take over {limit} MiB; test fewer at once"
        )));
    }
    Ok(())
}

impl Backtest {
    /// `live` is the node's rule set, which has the indicators and the context tables.
    pub fn new(subject: &BacktestSubject, live: &Arc<RuleSet>) -> Result<Self, QueryError> {
        let (rules, ids, needs_all_events) = match subject {
            BacktestSubject::Indicators(_) | BacktestSubject::NewIndicators { .. } => {
                (Arc::clone(live), Vec::new(), false)
            }
            BacktestSubject::Rules { files, ids } => {
                check_size(files)?;
                let (mut rules, problems) = RuleSet::load_only(files);
                if let Some(problem) = problems.into_iter().find(|problem| !problem.loaded) {
                    return Err(QueryError(problem.reason));
                }
                rules.context = live.context.clone();
                let has_windows = files.iter().any(|(_, yaml)| yaml.contains("window."));
                (Arc::new(rules.with_all_hits()), ids.clone(), has_windows)
            }
        };

        Ok(Self {
            rules,
            ids,
            list: ListSubject::of(subject, live)?,
            needs_all_events,
            sites: BTreeMap::new(),
            recent: BTreeMap::new(),
            report: BacktestReport::default(),
            days: Counts::default(),
            entities: Counts::default(),
            titles: Counts::default(),
            matches: BTreeMap::new(),
        })
    }

    /// Returns a predicate for the events that [`Self::feed`] needs, or `None` if it needs all.
    pub fn prefilter(&self) -> Option<impl Fn(&EventView<'_>) -> bool + Send + Sync + use<>> {
        if self.needs_all_events {
            return None;
        }

        let rules = Arc::clone(&self.rules);
        let list = self.list.clone();
        Some(move |view: &EventView<'_>| match &list {
            Some(list) => !list.hits(&rules, view.event()).is_empty(),
            None => !rules.matches(view).is_empty(),
        })
    }

    /// Replays rows, which must come in order of time.
    pub fn feed(&mut self, rows: impl IntoIterator<Item = StoredRow>) {
        let mut by_site: BTreeMap<Text, Vec<StoredRow>> = BTreeMap::new();
        for row in rows {
            by_site.entry(row.site.clone()).or_default().push(row);
        }

        let mut restorer = Restorer::default();
        for (site, rows) in by_site {
            for (mut batch, rows) in restorer.batches(&rows) {
                let recent = self.recent.entry(site.clone()).or_default();
                // Live detection sees neither unparsed records nor repeated ones.
                batch
                    .events
                    .retain(|event| event.origin.product != UNPARSED && recent.insert(event));

                // `batches` has set each event's offset to the index of its row.
                for (event, hit) in self.find_hits(&site, batch) {
                    self.note_match(&site, &event, &hit);
                    self.count(&event, hit.title.into(), &rows[event.position.offset as usize]);
                }
            }
        }
    }

    /// Returns the hits of the backtest's subject in a batch, each with its event.
    fn find_hits(&mut self, site: &Text, batch: EventBatch) -> Vec<(Event, RuleHit)> {
        let mut counted = Vec::new();
        if let Some(list) = &self.list {
            for event in &batch.events {
                counted.extend(
                    list.hits(&self.rules, event).into_iter().map(|hit| (event.clone(), hit)),
                );
            }
            return counted;
        }

        let replay = self.sites.entry(site.clone()).or_insert_with(|| Replay::new(&self.rules));
        replay.feed(&self.rules, batch, &mut |view, hits| {
            let own = hits.into_iter().filter(|hit| self.ids.iter().any(|id| *id == hit.id));
            counted.extend(own.map(|hit| (view.event().clone(), hit)));
        });
        counted
    }

    fn note_match(&mut self, site: &Text, event: &Event, hit: &RuleHit) {
        let entity = event.actor();
        let range = TimeRange::at(event.time);
        let key = (entity.clone(), hit.title.clone());
        if let Some(known) = self.matches.get_mut(&key) {
            known.events += 1;
            known.range = known.range.hull(range);
        } else if self.matches.len() < MAX_MATCHES {
            let first =
                PastMatch { site: site.clone(), entity, hit: hit.clone(), events: 1, range };
            self.matches.insert(key, first);
        }
    }

    fn count(&mut self, event: &Event, title: String, row: &StoredRow) {
        self.report.hits += 1;
        let day = format_time(event.time).chars().take_while(|c| *c != 'T').collect();
        let entity = event.actor().with_text(str::to_owned);
        self.days.add(day, event);
        self.entities.add(entity, event);
        self.titles.add(title, event);

        if self.report.examples.len() < MAX_EXAMPLES {
            self.report.examples.push(FoundEvent::new(row.clone(), event));
        }
    }

    /// Returns the report. `missing` describes the parts of the archive that were not searched.
    pub fn finish(self, missing: Vec<Gap>) -> BacktestReport {
        BacktestReport {
            days: self.days.list(),
            matches: self.matches.into_values().collect(),
            entity_count: self.entities.by_name.len() as u64,
            entities: self.entities.top(),
            titles: self.titles.top(),
            missing,
            ..self.report
        }
    }
}
