//! Counts the hits that a rule or an indicator list would have had on archived events.

use crate::error::QueryError;
use crate::event::FoundEvent;
use crate::replay::Replay;
use crate::response::Gap;
use crate::row::{Restorer, StoredRow};
use crate::time::{TimeRange, format_time};
use detection::rules::{EventView, RuleSet};
use domain::{Event, RuleHit, Text};
use indicators::RULE_ID_PREFIX;
use parsers::RecentRecords;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use utoipa::ToSchema;

/// The days, entities or titles that are counted, and those that a report lists.
const MAX_COUNTED: usize = 100_000;
const MAX_LISTED: usize = 100;

const MAX_EXAMPLES: usize = 3;

/// The subject of a backtest.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum BacktestSubject {
    /// Rule files by name. The hits of the rules in `ids` count; the others are what these need.
    Rules { files: Vec<(String, String)>, ids: Vec<String> },
    /// The name of an indicator list that the nodes have loaded.
    Indicators(String),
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
}

#[derive(Default)]
struct Counts(BTreeMap<String, (u64, TimeRange)>);

impl Counts {
    fn add(&mut self, name: String, event: &Event) {
        let at = TimeRange::at(event.time);
        if self.0.len() < MAX_COUNTED || self.0.contains_key(&name) {
            let (hits, range) = self.0.entry(name).or_insert((0, at));
            (*hits, *range) = (*hits + 1, range.hull(at));
        }
    }

    fn list(self) -> Vec<HitCount> {
        let count = |(name, (hits, range)): (String, (u64, TimeRange))| HitCount {
            name,
            hits,
            first: text::time(range.from),
            last: text::time(range.to),
        };
        self.0.into_iter().map(count).collect()
    }

    fn top(self) -> Vec<HitCount> {
        let mut all = self.list();
        all.sort_by_key(|it| Reverse(it.hits));
        all.truncate(MAX_LISTED);
        all
    }
}

/// A running backtest.
pub struct Backtest {
    rules: Arc<RuleSet>,
    ids: Vec<String>,
    is_list: bool,
    needs_all_events: bool,
    sites: BTreeMap<Text, Replay>,
    /// The archive keeps the repeated records that each site's detection has skipped.
    recent: BTreeMap<Text, RecentRecords>,
    report: BacktestReport,
    /// By day, entity and title.
    counts: [Counts; 3],
}

/// Refuses rules that would take far more memory on each node than real rules of their length.
fn check_size(files: &[(String, String)]) -> Result<(), QueryError> {
    const BASE_BYTES: usize = 128 << 20;
    const BYTES_PER_BYTE: usize = 64;

    let texts = files.iter().map(|(_, yaml)| yaml.as_str());
    let limit = BASE_BYTES + BYTES_PER_BYTE * texts.clone().map(str::len).sum::<usize>();
    if detection::rules::estimated_size(texts) > limit {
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
            BacktestSubject::Indicators(list) if !live.indicators().has_list(list) => {
                return Err(QueryError(format!("the node has not loaded the list {list} yet")));
            }
            BacktestSubject::Indicators(list) => {
                (Arc::clone(live), vec![format!("{RULE_ID_PREFIX}{list}")], false)
            }
            BacktestSubject::Rules { files, ids } => {
                check_size(files)?;
                let (mut rules, problems) = RuleSet::load(false, files);
                if let Some(problem) = problems.into_iter().find(|it| !it.loaded) {
                    return Err(QueryError(problem.reason));
                }
                rules.context = live.context.clone();
                let has_windows = files.iter().any(|(_, yaml)| yaml.contains("window."));
                (Arc::new(rules.with_all_hits()), ids.clone(), has_windows)
            }
        };
        let is_list = matches!(subject, BacktestSubject::Indicators(_));
        Ok(Self {
            rules,
            ids,
            is_list,
            needs_all_events,
            sites: BTreeMap::new(),
            recent: BTreeMap::new(),
            report: BacktestReport::default(),
            counts: Default::default(),
        })
    }

    /// Returns a predicate for the events that [`Self::feed`] needs, or `None` if it needs all.
    pub fn prefilter(&self) -> Option<impl Fn(&EventView<'_>) -> bool + Send + Sync + use<>> {
        let (rules, ids, is_list) = (Arc::clone(&self.rules), self.ids.clone(), self.is_list);
        let is_counted = move |hit: &RuleHit| ids.iter().any(|id| *id == hit.id);
        (!self.needs_all_events).then_some(move |view: &EventView<'_>| match is_list {
            true => rules.indicators().hits(view.event()).0.iter().any(&is_counted),
            false => !rules.matches(view).is_empty(),
        })
    }

    /// Replays rows, which must come in order of time.
    pub fn feed(&mut self, rows: impl IntoIterator<Item = StoredRow>) {
        let mut by_site: BTreeMap<Text, Vec<StoredRow>> = BTreeMap::new();
        rows.into_iter().for_each(|row| by_site.entry(row.site.clone()).or_default().push(row));
        let mut restorer = Restorer::default();
        for (site, rows) in by_site {
            for (mut batch, rows) in restorer.batches(&rows) {
                let recent = self.recent.entry(site.clone()).or_default();
                batch.events.retain(|event| recent.insert(event));

                let mut hits = Vec::new();
                let mut collect = |event: &Event, all: Vec<RuleHit>| {
                    let own = all.into_iter().filter(|hit| self.ids.iter().any(|id| *id == hit.id));
                    hits.extend(own.map(|hit| (event.clone(), hit.title)));
                };
                if self.is_list {
                    batch
                        .events
                        .iter()
                        .for_each(|it| collect(it, self.rules.indicators().hits(it).0));
                } else {
                    let replay =
                        self.sites.entry(site.clone()).or_insert_with(|| Replay::new(&self.rules));
                    replay.feed(&self.rules, batch, &mut |view, all| collect(view.event(), all));
                }
                for (event, title) in hits {
                    self.count(&event, title.into(), &rows[event.position.offset as usize]);
                }
            }
        }
    }

    fn count(&mut self, event: &Event, title: String, row: &StoredRow) {
        self.report.hits += 1;
        let day = format_time(event.time).chars().take_while(|c| *c != 'T').collect();
        let entity = event.actor().with_text(str::to_owned);
        self.counts.iter_mut().zip([day, entity, title]).for_each(|(all, it)| all.add(it, event));
        if self.report.examples.len() < MAX_EXAMPLES {
            self.report.examples.push(FoundEvent::new(row.clone(), event));
        }
    }

    pub fn finish(self, missing: Vec<Gap>) -> BacktestReport {
        let [days, entities, titles] = self.counts;
        let entity_count = entities.0.len() as u64;
        let (days, entities, titles) = (days.list(), entities.top(), titles.top());
        BacktestReport { days, entities, entity_count, titles, missing, ..self.report }
    }
}
