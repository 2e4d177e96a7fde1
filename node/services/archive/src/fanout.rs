//! Distributes a search over the nodes, and runs this node's part of it.
//!
//! The node that receives a search lists the segments of all members, *plans* which member scans
//! each, and merges the results. Whatever cannot be searched becomes a gap in the response instead
//! of an error. A backtest's *subject* is what it runs, such as a rule.

use crate::client::{self, CALL_TIMEOUT};
use crate::message::{ArchiveRequest, ArchiveResponse, Gaps, Scan, Selection, Task};
use crate::scan::{ScanError, Scanner, Selector};
use crate::segment::SegmentInfo;
use crate::{Archive, Member};
use cluster::rpc;
use domain::mutants::{Mutant, is_live};
use domain::time::Clock;
use domain::{Timestamp, lock};
use futures_util::future::join_all;
use platform::task::spawn_blocking;
use rules::RuleSet;
use search::{
    Backtest, BacktestReport, BacktestRequest, Collector, Coverage, Filter, Gap, Goal, Query,
    Search, SearchRequest, SearchResponse, StoredRow, TimeRange,
};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tokio::time::{sleep, timeout};

const DEFAULT_TIMEOUT_SECS: u64 = 30;
const MAX_TIMEOUT_SECS: u64 = 3_600;

/// The events that a backtest or an investigation fetches at once.
const PAGE_EVENTS: usize = 10_000;

/// The time in which a node that has just come back can answer, although it still counts as failed.
const GRACE_PERIOD: Duration = Duration::from_secs(1);

const LIVENESS_INTERVAL: Duration = Duration::from_millis(100);

const UNREACHABLE: &str = "the node is unreachable";

type Result<T> = std::result::Result<T, String>;

/// Consumes a page of rows, on a blocking thread.
type Feed<T> = fn(&mut T, Vec<StoredRow>) -> ControlFlow<()>;

/// The segments that each node scans.
#[derive(Default)]
struct Plan {
    parts: Vec<Part>,
    missing: Vec<Gap>,
}

/// One node's share of a [`Plan`].
struct Part {
    member: Member,
    tasks: Vec<Task>,
}

/// Assigns each byte range to one segment, and each segment to one node: preferably its origin.
///
/// Copies and retries put the same byte range of a log into several segments, and a search must
/// count it once. A segment's origin is the node that received its records.
pub(crate) fn assign(listed: Vec<(&str, Vec<SegmentInfo>)>) -> BTreeMap<String, Vec<Task>> {
    let mut copies = Vec::new();
    for (node, segments) in listed {
        copies.extend(segments.into_iter().map(|info| (node, info)));
    }
    // Whole segments go first. A part that was restored from a bucket has only those rows of its
    // ranges that belong to its partition, so it claims nothing from the parts of other partitions.
    let is_part = |info: &SegmentInfo| info.whole_id().is_some();
    copies
        .sort_by_cached_key(|(node, info)| (is_part(info), info.id.clone(), *node != info.origin));

    let mut covered = Coverage::default();
    let mut by_partition = BTreeMap::<&str, Coverage>::new();
    let mut tasks = BTreeMap::<String, Vec<Task>>::new();
    for (node, info) in &copies {
        if is_live(Mutant::CopiesCountTwice) {
            covered = Coverage::default();
        }
        let own = match info.partition_id() {
            Some(id) => by_partition.entry(id).or_default().claim(&info.coverage.without(&covered)),
            None => covered.claim(&info.coverage),
        };
        let Some(times) = info.times.filter(|_| !own.is_empty()) else { continue };

        // Restrict the scan to the claimed ranges if another segment has claimed some. A journal is
        // always restricted, because it may have grown by the time of the scan.
        let only = (!info.is_sealed || own != info.coverage).then_some(own);
        let task = Task { id: info.id.clone(), times, rows: info.rows, only };
        tasks.entry((*node).to_owned()).or_default().push(task);
    }
    tasks
}

/// Adds gaps, merging those with the same reason.
fn add_gaps(missing: &mut Vec<Gap>, node: &str, gaps: Gaps, range: TimeRange) {
    if is_live(Mutant::SearchHidesGap) {
        return;
    }

    let mut by_reason: BTreeMap<String, TimeRange> = BTreeMap::new();
    for (reason, times) in gaps {
        if let Some(times) = times.intersection(range) {
            by_reason.entry(reason).and_modify(|known| *known = known.hull(times)).or_insert(times);
        }
    }

    for (reason, times) in by_reason {
        let gap = Gap::new(node, times, reason);
        if !missing.contains(&gap) {
            missing.push(gap);
        }
    }
}

impl Archive {
    fn deadline(&self, timeout_secs: Option<u64>) -> Duration {
        let secs = timeout_secs.unwrap_or(DEFAULT_TIMEOUT_SECS).min(MAX_TIMEOUT_SECS);
        self.deps.clock.now() + Duration::from_secs(secs)
    }

    pub(crate) async fn search(
        self: &Arc<Self>,
        request: &SearchRequest,
    ) -> Result<SearchResponse> {
        let deadline = self.deadline(request.timeout_secs);
        let search =
            Search::new(request, self.deps.clock.wall()).map_err(|error| error.to_string())?;
        let mut plan = self.plan(search.goal.range).await;

        let selection = Selection::Query(search.query.text().to_owned());
        let found = self.execute(&mut plan, &selection, &search.goal, deadline).await;
        // The records of a removed site can still be searched.
        if let Some(site) = &request.site
            && self.deps.view.site_routes(site).is_empty()
            && found.searched == 0
        {
            return Err(format!("there is no site {site}; see `watchfire site list`"));
        }

        let tables = self.deps.rules.current().context.current();
        spawn_blocking(move || search.respond(found, plan.missing, &|events| tables.enrich(events)))
            .await
            .map_err(|error| error.to_string())
    }

    /// Runs the subject on the events that it needs, in order of time.
    pub async fn backtest(self: &Arc<Self>, request: BacktestRequest) -> Result<BacktestReport> {
        let BacktestRequest { subject, since, until, timeout_secs } = request;
        let deadline = self.deadline(timeout_secs);
        let now = self.deps.clock.wall();
        let range = TimeRange::parse(since.as_deref(), until.as_deref(), now)
            .map_err(|error| error.to_string())?;
        let backtest = Backtest::new(&subject, &self.deps.rules.current())
            .map_err(|error| error.to_string())?;

        let selection = Selection::Backtest(subject);
        let feed = |backtest: &mut Backtest, rows: Vec<StoredRow>| {
            backtest.feed(rows);
            ControlFlow::Continue(())
        };
        let (backtest, gaps) = self.read_pages(&selection, range, deadline, backtest, feed).await?;
        Ok(backtest.finish(gaps))
    }

    /// Passes the rows that match a query in its canonical spelling to `feed`, a page at a time,
    /// until that breaks. Returns `state`, and the records that could not be searched.
    pub async fn read_matches<T: Send + 'static>(
        self: &Arc<Self>,
        query: &str,
        range: TimeRange,
        state: T,
        feed: Feed<T>,
    ) -> Result<(T, Vec<Gap>)> {
        let selection = Selection::Query(query.to_owned());
        self.read_pages(&selection, range, self.deadline(None), state, feed).await
    }

    /// Pages through the selected rows in order of time.
    async fn read_pages<T: Send + 'static>(
        self: &Arc<Self>,
        selection: &Selection,
        range: TimeRange,
        deadline: Duration,
        mut state: T,
        feed: Feed<T>,
    ) -> Result<(T, Vec<Gap>)> {
        let mut plan = self.plan(range).await;
        let mut goal = Goal::page(range, PAGE_EVENTS);
        loop {
            let page = self.execute(&mut plan, selection, &goal, deadline).await;
            // A page has a cutoff if further events did not fit. The next starts after its last.
            let last = page.cutoff.and(page.events.keys().next_back().copied());
            let consume = move || (feed(&mut state, page.events.into_values().collect()), state);
            let flow;
            (flow, state) = spawn_blocking(consume).await.map_err(|error| error.to_string())?;

            let Some(last) = last else { break };
            goal.after = Some(last);
            let reason = match flow {
                ControlFlow::Break(()) => "there are too many events to read them all".to_owned(),
                _ if self.deps.clock.now() >= deadline => ScanError::Deadline.to_string(),
                _ => continue,
            };
            let rest = TimeRange { from: Timestamp::from_micros(last.time), ..range };
            plan.missing.push(Gap::new("all nodes", rest, reason));
            break;
        }
        Ok((state, plan.missing))
    }

    pub(crate) async fn call(
        self: &Arc<Self>,
        member: &Member,
        request: ArchiveRequest,
    ) -> Result<ArchiveResponse> {
        if member.name == self.deps.name {
            return self.serve(request).await;
        }

        let transport = &self.deps.transport;
        let call = rpc::call::<Self>(transport, &member.address, &request, CALL_TIMEOUT);
        tokio::select! {
            response = call => response.map_err(describe),
            reason = self.failure_of(member) => Err(reason),
        }
    }

    /// Waits until the failure detector has given up on a member. Otherwise a node that hangs or is
    /// cut off would delay every search by a whole timeout.
    async fn failure_of(&self, member: &Member) -> String {
        sleep(GRACE_PERIOD).await;
        while self.deps.view.live_peers().iter().any(|peer| peer.address == member.address) {
            sleep(LIVENESS_INTERVAL).await;
        }
        UNREACHABLE.into()
    }

    async fn list(
        self: &Arc<Self>,
        member: &Member,
        range: TimeRange,
    ) -> Result<(Vec<SegmentInfo>, Gaps)> {
        let mut listed: Vec<SegmentInfo> = Vec::new();
        loop {
            let after = listed.last().map(|info| info.id.clone()).unwrap_or_default();
            let request = ArchiveRequest::List { range, after, has_coverage: true };
            let ArchiveResponse::Segments { segments, gaps, has_more } =
                self.call(member, request).await?
            else {
                return Err("it sent an unexpected response".into());
            };
            listed.extend(segments);
            if !has_more {
                return Ok((listed, gaps));
            }
        }
    }

    /// Asks all members for their segments in `range`, and decides which of them scans each.
    async fn plan(self: &Arc<Self>, range: TimeRange) -> Plan {
        let mut plan = Plan::default();
        let members = (self.deps.members)();
        let listings = join_all(members.iter().map(|member| self.list(member, range)));
        // Losses are records that some member knows to be gone, by the node that received them.
        let (results, losses) = tokio::join!(listings, self.losses(&members, range));
        for (origin, gaps) in losses {
            add_gaps(&mut plan.missing, &origin, gaps, range);
        }

        let all_segments = || results.iter().flatten().flat_map(|(segments, _)| segments);
        let is_member = |name: &str| members.iter().any(|member| member.name == name);
        let origins: BTreeSet<&String> = all_segments().map(|info| &info.origin).collect();
        for origin in origins.into_iter().filter(|origin| !is_member(origin)) {
            let reason =
                "the node has left the cluster, and only its copied segments were searched";
            plan.missing.push(Gap::new(origin, range, reason));
        }
        let copied = |name: &str| all_segments().filter(|info| info.origin == name).count() as u64;
        let copies: Vec<u64> = members.iter().map(|member| copied(&member.name)).collect();

        let mut listed = Vec::new();
        for ((member, result), copies) in members.iter().zip(results).zip(copies) {
            let (segments, gaps) = result.unwrap_or_else(|mut reason| {
                if copies > 0 {
                    let copies = formatting::plural(copies, "segment", "segments");
                    reason +=
                        &format!("; copies of {copies} were searched, but not its newest records");
                }
                (Vec::new(), vec![(reason, range)])
            });
            add_gaps(&mut plan.missing, &member.name, gaps, range);
            listed.push((&*member.name, segments));
        }

        let mut tasks = assign(listed);
        for member in members {
            if let Some(tasks) = tasks.remove(&member.name) {
                plan.parts.push(Part { member, tasks });
            }
        }
        plan
    }

    /// Runs all parts at once and merges their results. What fails is added to `plan.missing`.
    async fn execute(
        self: &Arc<Self>,
        plan: &mut Plan,
        selection: &Selection,
        goal: &Goal,
        deadline: Duration,
    ) -> Collector {
        let timeout_ms = deadline.saturating_sub(self.deps.clock.now()).as_millis() as u64;
        let scans = plan.parts.iter().map(|Part { member, tasks }| {
            let scan = Scan {
                selection: selection.clone(),
                goal: goal.clone(),
                tasks: tasks.clone(),
                timeout_ms,
            };
            self.scan_on(member, scan)
        });
        let results = join_all(scans).await;

        let mut merged = Collector::default();
        for (Part { member, tasks }, result) in plan.parts.iter().zip(results) {
            let (found, gaps) = result.unwrap_or_else(|reason| {
                let gaps = tasks.iter().map(|task| (reason.clone(), task.times)).collect();
                (Collector::default(), gaps)
            });
            merged.merge(goal, found);
            add_gaps(&mut plan.missing, &member.name, gaps, goal.range);
        }
        merged
    }

    async fn scan_on(self: &Arc<Self>, member: &Member, scan: Scan) -> Result<(Collector, Gaps)> {
        if member.name == self.deps.name {
            return self.scan(scan).await;
        }
        tokio::select! {
            found = client::scan(&self.deps.transport, &member.address, scan) => {
                found.map_err(describe)
            }
            reason = self.failure_of(member) => Err(reason),
        }
    }

    pub(crate) async fn scan(self: &Arc<Self>, scan: Scan) -> Result<(Collector, Gaps)> {
        let limit = Duration::from_millis(scan.timeout_ms);
        let deadline = self.deps.clock.now() + limit;
        let permit = timeout(limit, Arc::clone(&self.scans).acquire_owned()).await;
        let permit = permit.map_err(|_| "it is busy with other searches")?;

        // Dropping this future drops `caller`, which the threads notice through `must_stop`.
        let caller = Arc::new(());
        let weak_caller = Arc::downgrade(&caller);
        let archive = Arc::clone(self);
        let work = move || {
            let must_stop = stop_condition(&*archive.deps.clock, deadline, weak_caller);
            let result = archive.scan_blocking(scan, &must_stop);
            drop(permit);
            result
        };
        spawn_blocking(work).await.map_err(|error| error.to_string())?
    }

    fn scan_blocking(
        &self,
        Scan { selection, goal, mut tasks, .. }: Scan,
        must_stop: &(dyn Fn() -> bool + Sync),
    ) -> Result<(Collector, Gaps)> {
        self.check_searchable()?;
        let rules = self.deps.rules.current();
        let selector = compile(selection, &rules)?;

        // Scan in the order of the results. Once the page is full, the later segments need only be
        // counted.
        tasks.sort_by_key(|task| goal.rank_span(task.times));
        let threads = platform::task::cores().min(tasks.len());
        let queue = Mutex::new(tasks.iter());
        let work = || {
            host::usage::lower_thread_priority();
            let mut scanner = Scanner::new(&selector, &goal, &rules, must_stop);
            let mut gaps = Gaps::new();
            // The braces release the queue's lock before the segment is scanned.
            while let Some(task) = { lock(&queue).next() } {
                if !goal.is_counting && !scanner.found.wants_range(&goal, task.times) {
                    continue;
                }
                let reason = match self.scan_segment(&mut scanner, task) {
                    Ok(()) => continue,
                    Err(error @ ScanError::Deadline) => error.to_string(),
                    Err(ScanError::Unreadable(reason)) => {
                        format!("segment {} is unreadable: {reason}", task.id)
                    }
                };
                gaps.push((reason, task.times));
            }
            (scanner.found, gaps)
        };

        let mut merged = Collector::default();
        let mut all_gaps = Gaps::new();
        for result in platform::task::on_threads(threads, work) {
            let (found, gaps) = result.map_err(|_| "a segment is damaged")?;
            merged.merge(&goal, found);
            all_gaps.extend(gaps);
        }
        Ok((merged, all_gaps))
    }

    fn scan_segment(&self, scanner: &mut Scanner<'_>, task: &Task) -> crate::scan::Result<()> {
        scanner.check_deadline()?;
        // A tally cannot leave out the rows that another segment has claimed.
        if task.only.is_none()
            && let Some((tally, times)) = self.catalog.tally(&task.id)
            && scanner.count_tally(&tally, times)
        {
            return Ok(());
        }

        self.opened_segments.fetch_add(1, Ordering::Relaxed);
        let erased = self.catalog.row_filter(&task.id);
        for file in &self.catalog.open_for_search(&task.id, task.rows)? {
            scanner.scan(&**file, task.only.as_ref(), erased.as_ref())?;
        }
        Ok(())
    }
}

/// Returns a check of whether a scan has reached its deadline or lost its caller.
pub(crate) fn stop_condition(
    clock: &dyn Clock,
    deadline: Duration,
    caller: Weak<()>,
) -> impl Fn() -> bool + Sync {
    move || clock.now() >= deadline || caller.strong_count() == 0
}

fn compile(selection: Selection, rules: &Arc<RuleSet>) -> Result<Selector> {
    let text = match selection {
        Selection::Query(text) => text,
        Selection::Backtest(subject) => {
            let backtest = Backtest::new(&subject, rules).map_err(|error| error.to_string())?;
            if let Some(prefilter) = backtest.prefilter() {
                return Ok(Selector::Events(Box::new(prefilter)));
            }
            // The empty query selects every event.
            String::new()
        }
    };

    let filter = Query::parse_stored(&text).and_then(|query| Filter::compile(&query));
    filter.map(Selector::Filter).map_err(|error| error.to_string())
}

fn describe(error: rpc::Error) -> String {
    match error {
        rpc::Error::Transport(_) => UNREACHABLE.into(),
        other => other.to_string(),
    }
}
