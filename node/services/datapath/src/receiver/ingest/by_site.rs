//! Routes events to the owner of their site, and of its divisions if it has any.

use super::copies::{Matches, Sharing};
use super::{AnalyzedBy, Ingest, OwnerMessage, PortionsBySource};
use crate::limits::{APPEND_TIMEOUT, FAILBACK_WAIT, RETRY_DELAY};
use crate::protocol::message::{
    AnalyzedRange, CopiedLog, DataRequest, DataResponse, Durability, OVER_QUOTA, PassedLog,
    SiteChoice, SiteTarget, encode,
};
use crate::protocol::priority::Priority;
use crate::protocol::split::{Portion, group_by_part, split_by};
use crate::recovery::layout::Layout;
use crate::recovery::ledger::WHOLE_SOURCE;
use actors::losses::Loss;
use archive::PositionedBatch;
use cluster::topology::{Owner, SiteRoute};
use cluster::transport::limits::MAX_FRAME_BYTES;
use coordination::control_log::sites::IDENTITY_SITE;
use domain::mutants::{Mutant, is_live};
use domain::{Event, Text, lock};
use futures_util::future::try_join_all;
use std::collections::BTreeMap;
use std::slice;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The batches of one source that fit into one message together.
pub(super) type SourceRange<'a> = (&'a Text, &'a [PositionedBatch]);

/// The index of the site itself among its routes. Its divisions follow.
const SITE_INDEX: usize = 0;

/// The distribution of a request over a site and its divisions.
struct Routing<'a> {
    /// By the index of the route.
    portions: BTreeMap<usize, PortionsBySource<'a>>,
    /// The counts of each source.
    analyzed: Vec<AnalyzedBy>,
    /// The ranges whose events all go to divisions. The site must still record them.
    bypassed: Vec<AnalyzedRange>,
}

/// Groups the events from the offset `from` on by the index of their route.
fn split_by_route<'a>(
    batches: &'a [PositionedBatch],
    layout: &Layout,
    from: u64,
) -> BTreeMap<usize, Vec<Portion<'a>>> {
    let route = |event: &Event| {
        let is_new = event.position.offset >= from;
        is_new.then(|| layout.index_of(event))
    };

    let mut portions: BTreeMap<usize, Vec<Portion<'a>>> = BTreeMap::new();
    for PositionedBatch { batch, start } in batches {
        for (index, portion) in split_by(batch, *start, route) {
            portions.entry(index).or_default().push(portion);
        }
    }
    portions
}

/// Repeats `attempt` until it succeeds. Returns the last reason if that takes longer than `limit`.
async fn retry<T, F>(limit: Duration, attempt: impl Fn() -> F) -> Result<T, String>
where
    F: Future<Output = Result<T, String>>,
{
    let mut reason = "timed out waiting for the node that analyzes these events".to_owned();
    let attempts = async {
        loop {
            match attempt().await {
                Ok(value) => return value,
                Err(failure) => reason = failure,
            }
            sleep(RETRY_DELAY).await;
        }
    };
    timeout(limit, attempts).await.map_err(|_| reason)
}

impl Ingest {
    /// Returns the site for a request with this priority: the sender's choice, or else the default.
    pub fn choose_site(&self, choice: Option<SiteChoice>, priority: Priority) -> SiteChoice {
        let choice = choice.unwrap_or_else(|| SiteChoice::new(self.view.default_site()));
        SiteChoice { priority, ..choice }
    }

    /// Fails while the tenant is ahead of its quota.
    fn check_quota(&self) -> Result<(), String> {
        let Some(rate) = self.view.quotas().map(|quotas| quotas.records_per_second) else {
            return Ok(());
        };
        let received = self.stats.received() + self.streams.abandoned_records();
        let now = self.local.engine.clock.now();
        if lock(&self.quota).delay(received, rate, now).is_zero() || is_live(Mutant::QuotaIgnored) {
            return Ok(());
        }

        let reason =
            format!("{OVER_QUOTA} of {rate} records per second; ask the provider for more");
        self.stats.record_error("quota", &format!("senders are delayed: {reason}"));
        Err(reason)
    }

    /// Waits until the quota allows more records, and a site and its divisions have owners that
    /// this node can reach. Requests do so before they take a permit, so that those of one site
    /// cannot starve the others.
    pub async fn wait_for_owners(&self, site: &str) -> Result<(), String> {
        let attempt = || async {
            self.check_quota()?;
            for route in &self.routes(site)? {
                self.check_reachable(route)
                    .inspect_err(|_| self.stats.waiting.record_refusal(route.workload))?;
            }
            Ok(())
        };
        retry(APPEND_TIMEOUT, attempt).await
    }

    fn check_reachable(&self, route: &SiteRoute) -> Result<(), String> {
        let node = self.current_owner(route)?.node;
        let is_reachable = node == self.view.node_id()
            || self.view.live_peers().iter().any(|peer| peer.node == node);
        if !is_reachable {
            return Err(format!("the owner of site {} is unreachable", route.name));
        }
        Ok(())
    }

    /// Returns whether the site has an owner in another region while this region can reach no
    /// other. Waiting for a failover is then futile.
    pub fn is_cut_off_from(&self, site: &str) -> bool {
        let region = self.view.region();
        if !self.view.is_detached()
            || self.view.live_peers().iter().any(|peer| peer.region != region)
        {
            return false;
        }

        let peers = self.view.peers();
        let routes = self.view.site_routes(site);
        let mut owners = routes.iter().filter_map(|route| route.owner.as_ref());
        owners
            .any(|owner| peers.iter().any(|peer| peer.node == owner.node && peer.region != region))
    }

    /// Returns the target of a site if it is undivided and this node owns it.
    pub(super) fn local_target(&self, choice: &SiteChoice) -> Result<Option<SiteTarget>, String> {
        let routes = self.routes(&choice.site)?;
        let [route] = &routes[..] else { return Ok(None) };
        let is_local = self.current_owner(route)?.node == self.view.node_id();
        Ok(is_local.then(|| SiteTarget {
            is_replay: choice.is_replay,
            priority: choice.priority,
            ..self.target(route, &Layout::new(&routes), SITE_INDEX)
        }))
    }

    /// Like [`Self::local_target`], but waits until the engine has loaded the site's state, which
    /// it shows by admitting a message without events.
    pub(super) async fn wait_for_local_target(
        &self,
        choice: &SiteChoice,
    ) -> Result<Option<SiteTarget>, String> {
        let attempt = || async {
            let Some(target) = self.local_target(choice)? else { return Ok(None) };
            match self.local.analyze(target, Durability::Local, Vec::new()).await {
                DataResponse::Analyzed => Ok(Some(target)),
                _ => Err(format!("site {} is not ready on this node", choice.site)),
            }
        };
        retry(APPEND_TIMEOUT, attempt).await
    }

    /// Sends the events of `sources` in one message per site. Returns each source's counts by node.
    pub(super) async fn deliver(
        &self,
        choice: &SiteChoice,
        limit: Duration,
        durability: Durability,
        sources: &[SourceRange<'_>],
    ) -> Result<Vec<AnalyzedBy>, String> {
        retry(limit, || self.deliver_once(choice, durability, sources)).await
    }

    async fn deliver_once(
        &self,
        choice: &SiteChoice,
        durability: Durability,
        sources: &[SourceRange<'_>],
    ) -> Result<Vec<AnalyzedBy>, String> {
        let routes = self.routes(&choice.site)?;
        let layout = Layout::new(&routes);
        let target = |index: usize| SiteTarget {
            is_replay: choice.is_replay,
            priority: choice.priority,
            ..self.target(&routes[index], &layout, index)
        };
        let Routing { mut portions, analyzed, bypassed } =
            self.route(choice, &routes, &layout, sources)?;

        let sharing = (layout.is_linked() && Layout::is_tracked())
            .then(|| Sharing::new(choice, &layout, sources, &lock(&self.delivered_news)));

        // The site correlates its divisions' matches, and its ledger covers the whole source, so
        // they must have finished first.
        let mut matches = Matches::default();
        for stage in [SITE_INDEX + 1..routes.len(), SITE_INDEX..SITE_INDEX + 1] {
            let mut calls = Vec::new();
            for index in stage {
                let own = portions.remove(&index).unwrap_or_default();
                let copies = sharing.as_ref().map(|all| all.copies_for(index, &mut matches));
                if own.is_empty() && copies.as_ref().is_none_or(Vec::is_empty) {
                    continue;
                }

                let owner = self.current_owner(&routes[index])?;
                let mut message = self.message_for(owner, target(index), durability, &own)?;
                if let Some(copies) = copies {
                    message = self.with_copies(message, target(index), copies)?;
                }
                calls.push(self.send_to_site(&routes[index], owner, durability, message));
            }
            matches.extend(try_join_all(calls).await?.into_iter().flatten());
        }
        if let Some(sharing) = sharing {
            lock(&self.delivered_news).extend(sharing.news);
        }

        let marks = bypassed.into_iter().map(|range| {
            self.send_mark(&routes[SITE_INDEX], target(SITE_INDEX), durability, range)
        });
        try_join_all(marks).await?;
        Ok(analyzed)
    }

    /// Adds the copies of other parts' events to the message with a part's own.
    fn with_copies(
        &self,
        message: OwnerMessage,
        target: SiteTarget,
        copies: Vec<CopiedLog>,
    ) -> Result<OwnerMessage, String> {
        let (priority, own) = match message {
            OwnerMessage::Local(_, shares) => {
                return Ok(OwnerMessage::LocalWithCopies(target, shares, copies));
            }
            OwnerMessage::Remote(priority, own) => (priority, own),
            other => return Ok(other),
        };

        let batches = copies.iter().flat_map(|log| &log.batches);
        let count: usize = batches.map(|batch| batch.events.len()).sum();
        let wrap = |copies| encode(&DataRequest::WithCopies(copies), &own);
        let body = match wrap(copies) {
            Ok(body) if body.len() <= MAX_FRAME_BYTES => body,
            // Every retry would be too large as well, and block the source.
            _ => {
                self.losses.record(Loss::EventNotShared, count as u64);
                wrap(Vec::new()).map_err(|error| error.to_string())?
            }
        };
        Ok(OwnerMessage::Remote(priority, body))
    }

    /// Assigns the events to the site and its divisions. Fails if one that gets any has no owner.
    fn route<'a>(
        &self,
        choice: &SiteChoice,
        routes: &[SiteRoute],
        layout: &Layout,
        sources: &[SourceRange<'a>],
    ) -> Result<Routing<'a>, String> {
        let mut portions: BTreeMap<usize, PortionsBySource<'a>> = BTreeMap::new();
        let mut analyzed = vec![AnalyzedBy::new(); sources.len()];
        let mut bypassed = Vec::new();

        for (&(source, batches), analyzed) in sources.iter().zip(&mut analyzed) {
            let Some(&PositionedBatch { start, .. }) = batches.first() else { continue };
            let end = batches.last().map_or(start, |last| last.batch.end_offset);
            // The events before this offset have already been analyzed as a sorted stream.
            let sorted_until = choice.sorted_until.get(source).copied().unwrap_or_default();

            let by_route = split_by_route(batches, layout, sorted_until);
            if !by_route.is_empty() && !by_route.contains_key(&SITE_INDEX) {
                bypassed.push(AnalyzedRange { source: source.clone(), start, end, events: 0 });
            }

            for (index, own) in by_route {
                let events: usize = own.iter().map(Portion::len).sum();
                let owner = self.current_owner(&routes[index])?;
                *analyzed.entry(owner.node).or_default() += events as u64;

                let parts = group_by_part(own, slice::from_ref(&(start..end))).into_iter();
                portions.entry(index).or_default().extend(parts.map(|part| (source, part)));
            }
        }
        Ok(Routing { portions, analyzed, bypassed })
    }

    /// Records at a site and its divisions that a range of a source has been analyzed.
    pub(super) async fn deliver_mark(
        &self,
        choice: &SiteChoice,
        durability: Durability,
        range: &AnalyzedRange,
    ) -> Result<(), String> {
        let attempt = || async {
            let routes = self.routes(&choice.site)?;
            let layout = Layout::new(&routes);
            // The site goes last, as in `deliver_once`. Only its entry counts the events.
            for (index, route) in routes.iter().enumerate().rev() {
                let events = if index == SITE_INDEX { range.events } else { 0 };
                let mark = AnalyzedRange { events, ..range.clone() };
                let target = self.target(route, &layout, index);
                self.send_mark(route, target, durability, mark).await?;
            }
            Ok(())
        };
        retry(APPEND_TIMEOUT, attempt).await
    }

    /// Returns a route's target with its slice, the key under which the ledger records its events.
    /// Outside a divided layout, a site has the whole source. A division, which is a route with
    /// networks, then uses its workload.
    fn target(&self, route: &SiteRoute, layout: &Layout, index: usize) -> SiteTarget {
        let slice = if layout.is_divided() && Layout::is_tracked() {
            layout.slice(index)
        } else if route.networks.is_empty() {
            WHOLE_SOURCE
        } else {
            route.workload
        };
        SiteTarget { workload: route.workload, slice, is_replay: false, priority: Priority::Normal }
    }

    async fn send_mark(
        &self,
        route: &SiteRoute,
        target: SiteTarget,
        durability: Durability,
        range: AnalyzedRange,
    ) -> Result<(), String> {
        let owner = self.current_owner(route)?;
        let message = if owner.node == self.view.node_id() {
            OwnerMessage::LocalMark(target, range)
        } else {
            let request = DataRequest::SiteMark { target, durability, range };
            let body = encode(&request, &[]).map_err(|error| error.to_string())?;
            OwnerMessage::Remote(target.priority, body)
        };
        self.send_to_site(route, owner, durability, message).await.map(drop)
    }

    async fn send_to_site(
        &self,
        route: &SiteRoute,
        owner: &Owner,
        durability: Durability,
        message: OwnerMessage,
    ) -> Result<Vec<PassedLog>, String> {
        let sent = self.send_to_owner(owner, durability, message).await;
        sent.map_err(|reason| format!("site {} on node {}: {reason}", route.name, owner.node))
    }

    /// Returns the routes to a site and its divisions, or the reason why it takes no events.
    fn routes(&self, site: &str) -> Result<Vec<SiteRoute>, String> {
        if site == IDENTITY_SITE {
            return Err("the identity site accepts no logs".into());
        }

        let routes = self.view.site_routes(site);
        if !routes.is_empty() {
            Ok(routes)
        } else if self.view.has_sites() {
            Err(format!("site {site} does not exist yet; see `watchfire site list`"))
        } else {
            Err(format!(
                "site {site} is unavailable until all members have started with this release"
            ))
        }
    }

    /// Returns a site's owner. If the site is about to return to this region, it fails for up to
    /// [`FAILBACK_WAIT`], so that events wait instead of being sent to another region.
    fn current_owner<'a>(&self, route: &'a SiteRoute) -> Result<&'a Owner, String> {
        let name = &route.name;
        let now = self.local.engine.clock.now();

        let mut failed_over_at = lock(&self.failed_over_at);
        if !route.is_returning {
            failed_over_at.remove(&route.workload);
        } else if now < *failed_over_at.entry(route.workload).or_insert(now) + FAILBACK_WAIT {
            return Err(format!("site {name} is returning to its home region"));
        }

        route
            .owner
            .as_ref()
            .ok_or_else(|| format!("site {name} has no owner in a permitted region"))
    }
}
