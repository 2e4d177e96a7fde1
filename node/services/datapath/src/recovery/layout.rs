//! The way in which a site's events are divided among the site and its divisions.
//!
//! A request can be analyzed in part and then be retried after the divisions have changed. Each
//! layout therefore has its own [slices](crate::recovery::ledger), so that a ledger entry describes
//! the same events forever, and the owners in the next layout can tell which events remain.

use crate::recovery::registers::{self, Registers, WaitFor};
use actors::ports::Clock;
use cluster::topology::{ClusterView, SiteRoute};
use coordination::control_log::limits::MAX_WORKLOADS;
use coordination::findings::SitePart;
use domain::entity::hash_bytes;
use domain::mutants::{Mutant, is_live};
use domain::{Endpoint, Event, Host, lock};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The slice of all events of a source. No workload has this number.
pub const WHOLE_SOURCE: u32 = MAX_WORKLOADS as u32;

/// Marks the slices of a layout. Below it are 23 bits for its ID and 8 for the index of a part.
const SLICE_FLAG: u32 = 1 << 31;

const MAX_ID: u32 = (SLICE_FLAG - 1) >> u8::BITS;

/// The time after its last use for which a layout stays known.
const LIFETIME: Duration = Duration::from_secs(90 * 86_400);

/// The interval at which a layout in use is published again, also to reach new nodes.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(3_600);

/// A site and its divisions, with the networks of each.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Layout {
    /// A hash of the parts and of `is_linked`, or 0 for an undivided site.
    id: u32,
    /// The workload and the networks of the site, and then of each division.
    parts: Vec<(u32, Vec<IpNet>)>,
    /// Whether the parts exchange copies and matches, and each takes all events of its hosts. Older
    /// nodes read layouts too, so only the ID records this.
    #[serde(skip)]
    is_linked: bool,
}

fn layout_id(parts: &[(u32, Vec<IpNet>)], is_linked: bool) -> u32 {
    if parts.len() < 2 {
        return 0;
    }
    // Numbers and networks always serialize.
    let hash = hash_bytes(&serde_json::to_vec(parts).unwrap_or_default());
    (hash.wrapping_add(is_linked.into()) % u64::from(MAX_ID)) as u32 + 1
}

/// Returns the endpoints whose addresses select an event's division, in order of precedence.
///
/// Detection follows each host and account, so one part must get all of its events.
pub(crate) fn deciding_endpoints(event: &Event) -> [Option<&Endpoint>; 2] {
    let src = event.src.as_ref();
    let dst = event.dst.as_ref();
    if event.is_from_host_log() {
        // The destination is the logging host, except in logs with the events of Windows. Those
        // have only its name.
        let is_named = event.origin.product == "windows" || event.extra("EventID").is_some();
        [dst.filter(|_| !is_named), None]
    } else if event.is_api_call() {
        // A cloud account calls from any address.
        [None, None]
    } else if src.is_some_and(|src| matches!(src.host, Host::Ip(_)) && src.host.is_internal()) {
        [src, None]
    } else {
        [src, dst]
    }
}

impl Layout {
    pub(crate) fn new(routes: &[SiteRoute]) -> Self {
        let parts: Vec<_> =
            routes.iter().map(|route| (route.workload, route.networks.clone())).collect();
        Self { id: layout_id(&parts, true), parts, is_linked: true }
    }

    /// Completes a layout that was read from its register.
    fn restored(self) -> Self {
        Self { is_linked: self.id == layout_id(&self.parts, true), ..self }
    }

    /// Returns whether ledgers tell layouts apart, which only a deliberate bug prevents.
    pub(crate) fn is_tracked() -> bool {
        !is_live(Mutant::LayoutChangeIgnored)
    }

    /// Returns the current layout that contains a site or division, and its index there.
    pub fn containing(view: &dyn ClusterView, workload: u32) -> Option<(Self, usize)> {
        let layout = Self::new(&view.site_routes(&view.top_site(workload)?));
        let index = layout.workloads().position(|part| part == workload)?;
        Some((layout, index))
    }

    pub(crate) const fn id(&self) -> u32 {
        self.id
    }

    pub(crate) const fn is_divided(&self) -> bool {
        self.id != 0
    }

    /// Returns the workload of the site itself.
    pub(crate) fn site(&self) -> u32 {
        let (workload, _) = self.parts[0];
        workload
    }

    pub(crate) fn workloads(&self) -> impl Iterator<Item = u32> {
        self.parts.iter().map(|(workload, _)| *workload)
    }

    /// Returns whether the parts exchange copies and matches.
    pub(crate) const fn is_linked(&self) -> bool {
        self.is_linked && self.is_divided()
    }

    /// Returns the networks of the division at `index`.
    pub(crate) fn networks(&self, index: usize) -> &[IpNet] {
        self.parts.get(index).map_or(&[], |(_, networks)| networks)
    }

    /// Returns the index of the division with the longest network that contains the first of the
    /// event's [`deciding_endpoints`] or, failing that, the second. The site takes all other
    /// events.
    pub(crate) fn index_of(&self, event: &Event) -> usize {
        let [first, second] = if self.is_linked {
            deciding_endpoints(event)
        } else {
            [event.src.as_ref(), event.dst.as_ref()]
        };
        self.division_of(first).or_else(|| self.division_of(second)).unwrap_or(0)
    }

    /// Returns whether an event comes from a host of the site, as far as its record shows.
    pub(crate) fn is_from_inside(&self, event: &Event) -> bool {
        event.is_src_internal() || self.division_of(event.src.as_ref()).is_some()
    }

    fn division_of(&self, endpoint: Option<&Endpoint>) -> Option<usize> {
        let Host::Ip(address) = &endpoint?.host else { return None };
        let divisions = self.parts.iter().enumerate().skip(1);
        divisions
            .flat_map(|(index, (_, networks))| networks.iter().map(move |network| (index, network)))
            .filter(|(_, network)| network.contains(address))
            .max_by_key(|(_, network)| network.prefix_len())
            .map(|(index, _)| index)
    }

    /// Returns the slice by which a message names a part of this layout.
    pub const fn slice(&self, index: usize) -> u32 {
        if self.is_divided() {
            SLICE_FLAG | self.id << u8::BITS | index as u32
        } else {
            WHOLE_SOURCE
        }
    }

    /// Returns the layout's ID and the part's index, if the slice belongs to a divided site.
    pub(crate) fn parse_slice(slice: u32) -> Option<(u32, usize)> {
        let bits = slice.checked_sub(SLICE_FLAG)?;
        Some((bits >> u8::BITS, usize::from(bits as u8)))
    }

    /// Returns the slice in which a part is recorded. A site finishes after its divisions, so its
    /// entries cover the whole source in every layout.
    pub(crate) fn ledger_slice(slice: u32) -> u32 {
        if matches!(Self::parse_slice(slice), Some((_, 0))) { WHOLE_SOURCE } else { slice }
    }

    /// Returns the shorter name that a part has in the counts of findings.
    pub(crate) fn part(&self, index: usize) -> SitePart {
        // A divided layout gets 1 added, because 0 is reserved for an undivided site.
        let short_id = (self.id % u32::from(SitePart::MAX_LAYOUT)) as u16;
        SitePart { layout: short_id + u16::from(self.is_divided()), index: index as u8 }
    }
}

/// The layouts in which any node has analyzed events. The control log has only the current ones.
pub(crate) struct LayoutHistory {
    registers: Arc<Registers>,
    clock: Arc<dyn Clock>,
    /// The time at which this node last published each layout.
    published: Mutex<BTreeMap<u32, Duration>>,
}

impl LayoutHistory {
    pub fn new(registers: Arc<Registers>, clock: Arc<dyn Clock>) -> Self {
        Self { registers, clock, published: Mutex::default() }
    }

    /// Makes a layout known to a majority, before a division records events in one of its slices.
    pub async fn publish(&self, layout: &Layout) -> Result<(), registers::Error> {
        let last = lock(&self.published).get(&layout.id).copied();
        if last.is_some_and(|time| self.clock.now() < time + RENEWAL_INTERVAL) {
            return Ok(());
        }
        let name = register_name(layout.id);
        self.registers.write(&name, layout, LIFETIME, WaitFor::Majority).await?;
        lock(&self.published).insert(layout.id, self.clock.now());
        Ok(())
    }

    pub async fn get(&self, id: u32) -> Result<Option<Layout>, registers::Error> {
        let name = register_name(id);
        // A layout never changes, so any copy will do.
        let mut layout = self.registers.read_local(&name).await?.pop();
        if layout.is_none() {
            layout = self.registers.read(&name).await?.pop();
        }
        Ok(layout.map(Layout::restored))
    }
}

fn register_name(id: u32) -> String {
    format!("layout/{id:06x}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Origin;
    use domain::{Body, Text, Timestamp};

    fn layout(is_linked: bool) -> Layout {
        let routes = [&[][..], &["10.0.0.0/8"], &["10.2.0.0/16"]].map(|networks| SiteRoute {
            name: Text::default(),
            workload: 0,
            owner: None,
            is_returning: false,
            networks: networks.iter().map(|network| network.parse().unwrap()).collect(),
        });
        let Layout { parts, .. } = Layout::new(&routes);
        Layout { id: layout_id(&parts, is_linked), parts, is_linked }
    }

    fn event(product: &'static str, src: &str, dst: &str) -> Event {
        let mut event = Event::new(Timestamp::default(), Origin::new(product, ""), Body::Generic);
        [event.src, event.dst] =
            [src, dst].map(|name| Some(Endpoint { host: Host::parse(name), port: None }));
        event
    }

    #[test]
    fn longest_network_of_the_source_wins_over_the_destination() {
        for (src, dst, route) in [
            ("10.2.0.1", "10.1.0.1", 2),
            ("10.1.0.1", "10.2.0.1", 1),
            ("203.0.113.9", "10.2.0.1", 2),
            ("192.168.0.1", "gate", 0),
        ] {
            assert_eq!(layout(true).index_of(&event("zeek", src, dst)), route, "{src} {dst}");
        }
    }

    #[test]
    fn private_source_outside_the_divisions_stays_with_the_site() {
        let event = event("zeek", "192.168.0.1", "10.2.0.1");
        assert_eq!(layout(true).index_of(&event), 0);
        assert_eq!(layout(false).index_of(&event), 2);
    }

    #[test]
    fn one_part_takes_all_of_a_hosts_logs() {
        for (product, dst, route) in
            [("linux", "10.1.0.1", 1), ("linux", "db1", 0), ("windows", "10.1.0.1", 0)]
        {
            let event = event(product, "10.2.0.1", dst);
            assert_eq!(layout(true).index_of(&event), route, "{product} {dst}");
            assert_eq!(layout(false).index_of(&event), 2);
        }
    }

    #[test]
    fn stored_layout_keeps_its_treatment_of_host_logs() {
        for is_linked in [false, true] {
            let stored = serde_json::to_vec(&layout(is_linked)).unwrap();
            let read: Layout = serde_json::from_slice(&stored).unwrap();
            assert_eq!(read.restored().is_linked(), is_linked);
        }
    }
}
