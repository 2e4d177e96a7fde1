//! Distributes a search over the nodes, and runs this node's part of it.

use crate::client::{self, CALL_TIMEOUT};
use crate::message::{ArchiveRequest, ArchiveResponse, Gaps, Scan, Selection, Task};
use crate::scan::{Scanner, Selector};
use crate::segment::SegmentInfo;
use crate::{Archive, Member};
use cluster::rpc;
use domain::mutants::{Mutant, is_live};
use domain::{Timestamp, lock};
use futures_util::future::join_all;
use platform::task::spawn_blocking;
use search::{
    Backtest, BacktestReport, BacktestRequest, Collector, Coverage, Filter, Gap, Goal, Query,
    Search, SearchRequest, SearchResponse, TimeRange,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{sleep, timeout};

const DEFAULT_TIMEOUT_SECS: u64 = 30;
const MAX_TIMEOUT_SECS: u64 = 3_600;

/// The events that a backtest fetches at once.
const BACKTEST_PAGE: usize = 10_000;

/// The time in which a node that has just come back can answer, although it still counts as failed.
const GRACE_PERIOD: Duration = Duration::from_secs(1);

const LIVENESS_INTERVAL: Duration = Duration::from_millis(100);

const UNREACHABLE: &str = "the node is unreachable";

const DEADLINE: &str = "the search reached its deadline; narrow it or raise its timeout";

type Result<T> = std::result::Result<T, String>;

/// The segments that each node scans.
#[derive(Default)]
struct Plan {
    parts: Vec<(Member, Vec<Task>)>,

    missing: Vec<Gap>,
}

/// Assigns each byte range to one segment, and each segment to one node: preferably its origin.
pub(crate) fn assign(listed: Vec<(&str, Vec<SegmentInfo>)>) -> BTreeMap<String, Vec<Task>> {
    let mut all = Vec::new();
    for (node, segments) in listed {
        all.extend(segments.into_iter().map(|info| (node, info)));
    }
    all.sort_by_cached_key(|(node, info)| (info.id.clone(), *node != info.origin));
    let (mut covered, mut tasks) = (Coverage::default(), BTreeMap::<String, Vec<Task>>::new());
    for (node, info) in all {
        if is_live(Mutant::CopiesCountTwice) {
            covered = Coverage::default();
        }
        let own = covered.claim(&info.coverage);
        let Some(times) = info.times.filter(|_| !own.is_empty()) else { continue };
        // A journal may have grown by the time that it is scanned.
        let only = (!info.is_sealed || own != info.coverage).then_some(own);
        let task = Task { id: info.id, times, rows: info.rows, only };
        tasks.entry(node.to_owned()).or_default().push(task);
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
            by_reason.entry(reason).and_modify(|it| *it = it.hull(times)).or_insert(times);
        }
    }
    for gap in by_reason.into_iter().map(|(reason, times)| Gap::new(node, times, reason)) {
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
        let search = Search::new(request, self.deps.clock.wall()).map_err(|it| it.0)?;
        let mut plan = self.plan(search.goal.range).await;

        let selection = Selection::Query(request.query.clone());
        let found = self.execute(&mut plan, &selection, &search.goal, deadline).await;
        // The records of a removed site can still be searched.
        let is_unknown = |site: &&String| self.deps.view.site_routes(site).is_empty();
        if let Some(site) = request.site.as_ref().filter(is_unknown).filter(|_| found.searched == 0)
        {
            return Err(format!("there is no site {site}; see `watchfire site list`"));
        }
        let tables = self.deps.rules.current().context.current();
        spawn_blocking(move || search.respond(found, plan.missing, &|events| tables.enrich(events)))
            .await
            .map_err(|it| it.to_string())
    }

    /// Pages through the events that the subject needs, in order of time.
    pub(crate) async fn backtest(
        self: &Arc<Self>,
        request: BacktestRequest,
    ) -> Result<BacktestReport> {
        let BacktestRequest { subject, since, until, timeout_secs } = request;
        let (deadline, now) = (self.deadline(timeout_secs), self.deps.clock.wall());
        let range = TimeRange::parse(since.as_deref(), until.as_deref(), now).map_err(|it| it.0)?;
        let mut backtest =
            Backtest::new(&subject, &self.deps.rules.current()).map_err(|it| it.0)?;
        let (mut plan, selection) = (self.plan(range).await, Selection::Backtest(subject));
        let mut goal = Goal::page(range, BACKTEST_PAGE);
        loop {
            let page = self.execute(&mut plan, &selection, &goal, deadline).await;
            let last = page.cutoff.and(page.events.keys().next_back().copied());
            let feed = move || {
                backtest.feed(page.events.into_values());
                backtest
            };
            backtest = spawn_blocking(feed).await.map_err(|error| error.to_string())?;
            let Some(last) = last else { break };
            goal.after = Some(last);
            if self.deps.clock.now() >= deadline {
                let rest = TimeRange { from: Timestamp::from_micros(last.0), ..range };
                plan.missing.push(Gap::new("all nodes", rest, DEADLINE));
                break;
            }
        }
        Ok(backtest.finish(plan.missing))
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
        let mut all: Vec<SegmentInfo> = Vec::new();
        loop {
            let after = all.last().map(|info| info.id.clone()).unwrap_or_default();
            let request = ArchiveRequest::List { range, after, has_coverage: true };
            let ArchiveResponse::Segments { segments, gaps, has_more } =
                self.call(member, request).await?
            else {
                return Err("it sent an unexpected response".into());
            };
            all.extend(segments);
            if !has_more {
                return Ok((all, gaps));
            }
        }
    }

    async fn plan(self: &Arc<Self>, range: TimeRange) -> Plan {
        let (mut plan, members) = (Plan::default(), (self.deps.members)());
        let listings = join_all(members.iter().map(|member| self.list(member, range)));
        let (results, losses) = tokio::join!(listings, self.losses(&members, range));
        for (origin, gaps) in losses {
            add_gaps(&mut plan.missing, &origin, gaps, range);
        }

        let all = || results.iter().flatten().flat_map(|(segments, _)| segments);
        let is_member = |name: &str| members.iter().any(|member| member.name == name);
        for origin in BTreeSet::from_iter(all().map(|it| &it.origin).filter(|it| !is_member(it))) {
            let reason =
                "the node has left the cluster, and only its copied segments were searched";
            plan.missing.push(Gap::new(origin, range, reason));
        }
        let copied = |name: &str| all().filter(|info| info.origin == name).count() as u64;
        let copies: Vec<u64> = members.iter().map(|member| copied(&member.name)).collect();
        let mut listed = Vec::new();
        for ((member, result), copies) in members.iter().zip(results).zip(copies) {
            let (segments, gaps) = result.unwrap_or_else(|mut reason| {
                if copies > 0 {
                    let copies = text::plural(copies, "segment", "segments");
                    reason +=
                        &format!("; copies of {copies} were searched, but not its newest records");
                }
                (Vec::new(), vec![(reason, range)])
            });
            add_gaps(&mut plan.missing, &member.name, gaps, range);
            listed.push((&*member.name, segments));
        }
        let mut tasks = assign(listed);
        plan.parts
            .extend(members.iter().filter_map(|it| Some((it.clone(), tasks.remove(&it.name)?))));
        plan
    }

    async fn execute(
        self: &Arc<Self>,
        plan: &mut Plan,
        selection: &Selection,
        goal: &Goal,
        deadline: Duration,
    ) -> Collector {
        let timeout_ms = deadline.saturating_sub(self.deps.clock.now()).as_millis() as u64;
        let run = async |(member, tasks): &(Member, Vec<Task>)| {
            let (selection, goal) = (selection.clone(), goal.clone());
            let scan = Scan { selection, goal, tasks: tasks.clone(), timeout_ms };
            if member.name == self.deps.name {
                return self.scan(scan).await;
            }
            tokio::select! {
                found = client::scan(&self.deps.transport, &member.address, scan) => {
                    found.map_err(describe)
                }
                reason = self.failure_of(member) => Err(reason),
            }
        };
        let (results, mut all) = (join_all(plan.parts.iter().map(run)).await, Collector::default());
        for ((member, tasks), result) in plan.parts.iter().zip(results) {
            let (found, gaps) = result.unwrap_or_else(|reason| {
                (Collector::default(), tasks.iter().map(|it| (reason.clone(), it.times)).collect())
            });
            all.merge(goal, found);
            add_gaps(&mut plan.missing, &member.name, gaps, goal.range);
        }
        all
    }

    pub(crate) async fn scan(self: &Arc<Self>, scan: Scan) -> Result<(Collector, Gaps)> {
        let limit = Duration::from_millis(scan.timeout_ms);
        let deadline = self.deps.clock.now() + limit;
        let permit = timeout(limit, Arc::clone(&self.scans).acquire_owned()).await;
        let permit = permit.map_err(|_| "it is busy with other searches")?;
        // The threads stop when this future is dropped.
        let (archive, caller) = (Arc::clone(self), Arc::new(()));
        let is_wanted = Arc::downgrade(&caller);
        let work = move || {
            let is_late = || archive.deps.clock.now() >= deadline || is_wanted.strong_count() == 0;
            let result = archive
                .scan_blocking(scan, &|| if is_late() { Err(DEADLINE.into()) } else { Ok(()) });
            drop(permit);
            result
        };
        spawn_blocking(work).await.map_err(|error| error.to_string())?
    }

    fn scan_blocking(
        &self,
        Scan { selection, goal, mut tasks, .. }: Scan,
        check: &(dyn Fn() -> Result<()> + Sync),
    ) -> Result<(Collector, Gaps)> {
        self.check_searchable()?;
        let rules = self.deps.rules.current();
        let filter = |text: &str| Query::parse(text).and_then(|it| Filter::compile(&it));
        let selector = match selection {
            Selection::Query(text) => filter(&text).map(Selector::Filter),
            Selection::Backtest(subject) => {
                Backtest::new(&subject, &rules).and_then(|it| match it.prefilter() {
                    Some(prefilter) => Ok(Selector::Events(Box::new(prefilter))),
                    None => filter("").map(Selector::Filter),
                })
            }
        };
        let selector = selector.map_err(|error| error.0)?;
        // Once the page is full, the later segments need only be counted.
        tasks.sort_by_key(|task| goal.rank_span(task.times));
        let threads = platform::task::cores().min(tasks.len());
        let queue = Mutex::new(tasks.iter());
        let work = || {
            host::usage::lower_thread_priority();
            let mut scanner = Scanner::new(&selector, &goal, &rules, check);
            let mut gaps = Gaps::new();
            while let Some(task) = { lock(&queue).next() } {
                if goal.is_counting || scanner.found.wants_range(&goal, task.times) {
                    let erased = self.catalog.row_filter(&task.id);
                    let result = check().and_then(|()| {
                        let files = self.catalog.open_for_search(&task.id, task.rows)?;
                        files.iter().try_for_each(|file| {
                            scanner.scan(&**file, task.only.as_ref(), erased.as_ref())
                        })
                    });
                    gaps.extend(result.err().map(|reason| match &*reason {
                        DEADLINE => (reason, task.times),
                        _ => (format!("segment {} is unreadable: {reason}", task.id), task.times),
                    }));
                }
            }
            (scanner.found, gaps)
        };
        let (mut all, mut all_gaps) = (Collector::default(), Gaps::new());
        for result in platform::task::on_threads(threads, work) {
            let (found, gaps) = result.map_err(|_| "a segment is damaged")?;
            all.merge(&goal, found);
            all_gaps.extend(gaps);
        }
        all.shrink(&goal);
        Ok((all, all_gaps))
    }
}

fn describe(error: rpc::Error) -> String {
    match error {
        rpc::Error::Transport(_) => UNREACHABLE.into(),
        other => other.to_string(),
    }
}
