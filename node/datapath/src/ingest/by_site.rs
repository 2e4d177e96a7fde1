//! Routes events to the owner of their site, and of its divisions if it has any.

use super::{AnalyzedBy, Ingest, OwnerMessage, share};
use crate::layout::Layout;
use crate::ledger::WHOLE_SOURCE;
use crate::limits::{APPEND_TIMEOUT, FAILBACK_WAIT, RETRY_DELAY};
use crate::message::{
    AnalyzedRange, DataRequest, Durability, OVER_QUOTA, SiteChoice, SiteTarget, encode,
    encode_parts,
};
use crate::split::{Portion, group_by_part, split_by};
use cluster::topology::{Owner, SiteRoute};
use coordination::control_log::sites::IDENTITY_SITE;
use domain::mutants::{Mutant, is_live};
use domain::{Event, EventBatch, Text, lock};
use futures_util::future::try_join_all;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The batches of one source, each with its start offset, that fit into one message together.
pub(super) type SourceRange<'a> = (&'a Text, &'a [(EventBatch, u64)]);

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
    /// Returns the site for a request, or `None` if events are still routed by entity. A site that
    /// the sender has named always applies, so that its events wait instead of leaving their
    /// region.
    pub fn choose_site(&self, choice: Option<SiteChoice>) -> Option<SiteChoice> {
        let default = || SiteChoice::new(self.view.default_site());
        choice.or_else(|| self.view.has_sites().then(default))
    }

    /// Fails while the tenant is ahead of its quota.
    fn check_quota(&self) -> Result<(), String> {
        let Some(rate) = self.view.quotas().map(|it| it.records_per_second) else { return Ok(()) };
        let (received, now) = (self.stats.received(), self.local.engine.clock.now());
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
    pub async fn wait_for_owners(&self, choice: Option<&SiteChoice>) -> Result<(), String> {
        let Some(SiteChoice { site, .. }) = &self.choose_site(choice.cloned()) else {
            return Ok(());
        };
        let check = |route: &SiteRoute| {
            let node = self.current_owner(route)?.node;
            let is_reachable = node == self.view.node_id()
                || self.view.live_peers().iter().any(|peer| peer.node == node);
            let reason = || format!("the owner of site {} is unreachable", route.name);
            is_reachable.then_some(()).ok_or_else(reason)
        };
        let attempt = || async {
            self.check_quota()?;
            self.routes(site)?.iter().try_for_each(check)
        };
        retry(APPEND_TIMEOUT, attempt).await
    }

    /// Returns whether the site is owned beyond a cut, so that waiting for a failover is futile.
    pub fn is_cut_off_from(&self, site: Option<&str>) -> bool {
        let region = self.view.region();
        if !self.view.is_detached()
            || self.view.live_peers().iter().any(|peer| peer.region != region)
        {
            return false;
        }

        let peers = self.view.peers();
        let routes = self.view.site_routes(site.unwrap_or(&self.view.default_site()));
        let mut owners = routes.iter().filter_map(|route| route.owner.as_ref());
        owners
            .any(|owner| peers.iter().any(|peer| peer.node == owner.node && peer.region != region))
    }

    /// Sends the events of `sources` in one message per site. Returns each source's counts by node.
    pub(super) async fn deliver(
        &self,
        (choice, limit): (&SiteChoice, Duration),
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
            ..self.target(&routes[index], &layout, index)
        };
        let mut by_route: BTreeMap<usize, Vec<(&Text, Vec<Portion<'_>>)>> = BTreeMap::new();
        let mut analyzed = vec![AnalyzedBy::new(); sources.len()];
        let mut bypassed = Vec::new();
        for ((source, batches), analyzed) in sources.iter().zip(&mut analyzed) {
            let sorted_until = choice.sorted_until.get(*source).copied().unwrap_or_default();
            let mut portions: BTreeMap<u64, Vec<Portion<'_>>> = BTreeMap::new();
            for (batch, start) in *batches {
                let route = |event: &Event| {
                    let is_new = event.position.offset >= sorted_until;
                    Ok::<_, Infallible>(is_new.then(|| layout.index_of(event) as u64))
                };
                let Ok(split) = split_by(batch, *start, route);
                split
                    .into_iter()
                    .for_each(|(index, it)| portions.entry(index).or_default().push(it));
            }
            let range = batches.first().zip(batches.last()).map(|(a, b)| (a.1, b.0.end_offset));
            if let Some((start, end)) = range.filter(|_| portions.keys().next() > Some(&0)) {
                bypassed.push(AnalyzedRange { source: (*source).clone(), start, end, events: 0 });
            }
            for (index, own) in portions {
                let events: usize = own.iter().map(Portion::len).sum();
                *analyzed.entry(self.current_owner(&routes[index as usize])?.node).or_default() +=
                    events as u64;
                let own =
                    group_by_part(own, range.as_slice()).into_iter().map(|own| (*source, own));
                by_route.entry(index as usize).or_default().extend(own);
            }
        }
        let routes = &routes;
        let send = |(index, own): (usize, Vec<(&Text, Vec<Portion<'_>>)>)| {
            let owner = self.current_owner(&routes[index])?;
            let target = Some(target(index));
            let message = if owner.node == self.view.node_id() {
                OwnerMessage::Local(
                    target,
                    own.iter().map(|(source, it)| share(source, it)).collect(),
                )
            } else {
                OwnerMessage::Remote(
                    encode_parts(target, durability, &own).map_err(|e| e.to_string())?,
                )
            };
            Ok::<_, String>(self.send_to_site(&routes[index], owner, durability, message))
        };
        // The site's ledger covers the whole source, so its divisions must have finished first.
        for stage in [by_route.split_off(&1), by_route] {
            try_join_all(stage.into_iter().map(send).collect::<Result<Vec<_>, _>>()?).await?;
        }
        let marks = bypassed
            .into_iter()
            .map(|range| self.send_mark(&routes[0], target(0), durability, range));
        try_join_all(marks).await?;
        Ok(analyzed)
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
            for (index, route) in routes.iter().enumerate().rev() {
                let events = if index == 0 { range.events } else { 0 };
                let target = self.target(route, &layout, index);
                self.send_mark(
                    route,
                    target,
                    durability,
                    AnalyzedRange { events, ..range.clone() },
                )
                .await?;
            }
            Ok(())
        };
        retry(APPEND_TIMEOUT, attempt).await
    }

    fn target(&self, route: &SiteRoute, layout: &Layout, index: usize) -> SiteTarget {
        let slice = if layout.is_divided() && Layout::is_supported(&*self.view) {
            layout.slice(index)
        } else if route.networks.is_empty() {
            WHOLE_SOURCE
        } else {
            route.workload
        };
        SiteTarget { workload: route.workload, slice, is_replay: false }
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
            OwnerMessage::Remote(encode(&request, &[]).map_err(|e| e.to_string())?)
        };
        self.send_to_site(route, owner, durability, message).await
    }

    async fn send_to_site(
        &self,
        route: &SiteRoute,
        owner: &Owner,
        durability: Durability,
        message: OwnerMessage,
    ) -> Result<(), String> {
        let sent = self.send_to_owner(owner, durability, message).await;
        sent.map_err(|reason| format!("site {} on node {}: {reason}", route.name, owner.node))
    }

    fn routes(&self, site: &str) -> Result<Vec<SiteRoute>, String> {
        match self.view.site_routes(site) {
            _ if site == IDENTITY_SITE => Err("the identity site accepts no logs".into()),
            routes if !routes.is_empty() => Ok(routes),
            _ if self.view.has_sites() => {
                Err(format!("site {site} does not exist yet; see `watchfire site list`"))
            }
            _ => Err(format!("site {site} is unavailable until all members support sites")),
        }
    }

    fn current_owner<'a>(&self, route: &'a SiteRoute) -> Result<&'a Owner, String> {
        let (name, now) = (&route.name, self.local.engine.clock.now());
        let mut away = lock(&self.failed_over_at);
        if !route.is_returning {
            away.remove(&route.workload);
        } else if now < *away.entry(route.workload).or_insert(now) + FAILBACK_WAIT {
            return Err(format!("site {name} is returning to its home region"));
        }
        route
            .owner
            .as_ref()
            .ok_or_else(|| format!("site {name} has no owner in a permitted region"))
    }
}
