//! Creates the [`Filing`] of findings: the name of the host behind an address, so that network and
//! host findings about one machine join the same incident, the most frequent target, and the
//! search terms.
//!
//! A *term* is a searchable name from a finding's events, and an *alias* is the term with a named
//! host's address. Filings only grow: `join` merges one into another, and returns whether that
//! changed it. They are *published* by `take_changed`.

mod terms;

use activities::FiledTerm;
use domain::entity::Entity;
use domain::event::Value;
use domain::filing::WeakSignal;
use domain::targets::{most_frequent_target, replicated_victim};
use domain::terms::{TermKind, TermRank};
use domain::{Event, Filing, Filings, Finding, FindingId, Host, SiteId, Text, Timestamp, Verdict};
use identity::{may_be_same_host, short_name};
use std::collections::BTreeMap;

/// Maximum number of addresses with a name, in all sites of a node.
const MAX_ADDRESSES: usize = 65_536;

/// The longest label of a DNS name.
const MAX_LABEL_BYTES: usize = 63;

/// The longest qualified name, which fits into a term together with any address.
const MAX_NAME_BYTES: usize = 112;

/// Learns the names that hosts report in their own logs, and files the open findings.
#[derive(Debug, Default)]
pub struct Filer {
    /// The latest name of each address, with its domain if the log has that.
    names: BTreeMap<(SiteId, Host), Text>,
    /// The latest address of each of those names. The short name comes first, so that namesakes
    /// are adjacent.
    addresses: BTreeMap<(SiteId, Text, Text), Host>,
    /// The open findings about internal addresses whose name is not known yet, and about names
    /// whose address is not, by [`host_key`].
    unnamed: BTreeMap<(Host, FindingId), Waiting>,
    /// The complete filings of the open findings.
    filings: Filings,
    /// The filings that have changed since the last `take_changed`.
    changed: Filings,
}

/// A finding that lacks the name or the address of its host.
#[derive(Debug)]
struct Waiting {
    /// `None` for a finding from before a restart.
    site: Option<SiteId>,
    host: Host,
}

/// Returns a host's name and address if the record has both.
fn name_and_address(event: &Event) -> Option<(&str, &Host)> {
    let text = |name| event.extra(name).and_then(Value::as_str);
    let src = || event.src.as_ref().map(|src| &src.host);
    let dst = || event.dst.as_ref().map(|dst| &dst.host);

    match (event.origin.product.as_str(), event.origin.service.as_str()) {
        // One end of a connection logged by Sysmon or an endpoint agent is the logging host.
        ("windows", "sysmon" | "defender-xdr" | "falcon") => {
            let is_inbound = match event.extra("Initiated")? {
                Value::Text(text) => text.eq_ignore_ascii_case("false"),
                other => *other == Value::Bool(false),
            };
            Some((text("Computer")?, if is_inbound { dst()? } else { src()? }))
        }
        ("windows", "security") => {
            // For an RDP logon, Windows writes the server's own name beside the client's address.
            let name = text("WorkstationName")?;
            let is_server = text("Computer").is_some_and(|server| may_be_same_host(server, name));
            (!is_server).then_some((name, src()?))
        }
        _ => None,
    }
}

/// Returns the form under which findings wait: an address, or a short name.
fn host_key(host: &Host) -> Host {
    match host {
        Host::Name(name) => Host::Name(short_name(name)),
        Host::Ip(_) => host.clone(),
    }
}

/// Returns a logged name in lower case, or `None` if it cannot be that of a host.
fn valid_name(name: &str) -> Option<Text> {
    let Host::Name(name) = Host::parse(name) else { return None };
    let short = short_name(&name);
    if matches!(short.as_str(), "" | "-") || short.len() > MAX_LABEL_BYTES {
        return None;
    }
    Some(if name.len() <= MAX_NAME_BYTES { name.to_ascii_lowercase() } else { short })
}

impl Filer {
    /// Registers a finding from before a restart, so that it is filed once its host's name or
    /// address is learned.
    pub fn restore(&mut self, finding: &Finding) {
        if let Entity::Host(host) = &finding.entity
            && host_key(host).is_internal()
        {
            self.wait(None, host, finding.id);
        }
    }

    fn wait(&mut self, site: Option<SiteId>, host: &Host, id: FindingId) {
        self.unnamed.insert((host_key(host), id), Waiting { site, host: host.clone() });
    }

    /// Learns a host's name from an event, and files the findings that were waiting for it.
    pub fn observe(&mut self, site: SiteId, event: &Event) {
        let Some((name, address @ Host::Ip(_))) = name_and_address(event) else { return };
        let Some(name) = valid_name(name).filter(|_| !address.is_loopback()) else { return };

        for id in self.take_waiting(site, address) {
            self.file_name(id, event.time, address, &name);
        }
        for id in self.take_waiting(site, &Host::Name(name.clone())) {
            self.file_alias(id, address);
        }
        self.record_name(site, address, name);
    }

    /// Makes `name` the latest name of `address`, unless the address is new and the table is full.
    fn record_name(&mut self, site: SiteId, address: &Host, mut name: Text) {
        let key = (site, address.clone());
        match self.names.get(&key) {
            None if self.names.len() >= MAX_ADDRESSES => return,
            None => {}
            // A log without domains must not erase the one that another log has given.
            Some(previous) if *previous == name || short_name(previous) == name => {
                name = previous.clone();
            }
            Some(previous) => {
                // The previous name may have moved to another address in the meantime.
                let previous_key = (site, short_name(previous), previous.clone());
                if self.addresses.get(&previous_key) == Some(address) {
                    self.addresses.remove(&previous_key);
                }
            }
        }

        self.names.insert(key, name.clone());
        self.addresses.insert((site, short_name(&name), name), address.clone());
    }

    /// Returns the latest address of the host `name`, unless the name is ambiguous.
    fn address_of(&self, site: SiteId, name: &str) -> Option<&Host> {
        let short = short_name(name);
        let namesakes: Vec<(&Text, &Host)> = self
            .addresses
            .range((site, short.clone(), Text::default())..)
            .take_while(|((own_site, own_short, _), _)| *own_site == site && *own_short == short)
            .map(|((_, _, full), address)| (full, address))
            .collect();

        let exact = namesakes.iter().find(|(full, _)| full.eq_ignore_ascii_case(name));
        let domains = namesakes.iter().filter(|(full, _)| **full != short).count();
        let similar = || namesakes.iter().find(|(full, _)| may_be_same_host(full, name));
        exact.or_else(|| similar().filter(|_| domains <= 1)).map(|(_, address)| *address)
    }

    /// Removes and returns the findings about `host` that still lack its name or address.
    fn take_waiting(&mut self, site: SiteId, host: &Host) -> Vec<FindingId> {
        let key = host_key(host);
        let of_host = (key.clone(), FindingId(0))..=(key, FindingId(u128::MAX));
        let is_meant = |waiting: &Waiting| match (&waiting.host, host) {
            _ if waiting.site.is_some_and(|own| own != site) => false,
            (Host::Name(own), Host::Name(name)) => may_be_same_host(own, name),
            _ => true,
        };
        let waiting = self.unnamed.extract_if(of_host, |_, waiting| is_meant(waiting));
        waiting.map(|((_, id), _)| id).collect()
    }

    /// Files a finding after `verdict` on `event` was added to it.
    pub fn add(&mut self, site: SiteId, finding: &Finding, event: &Event, verdict: &Verdict) {
        let filing = self.filings.entry(finding.id).or_default();
        let is_changed = terms::add(&mut filing.terms, finding, event, verdict);

        // The finding itself carries its technique, so a filing with no other term is not
        // published.
        let is_recorded = |(kind, text): (TermKind, &str)| {
            kind == TermKind::Technique && finding.technique.as_deref() == Some(text)
        };
        if is_changed && !filing.terms.iter().all(is_recorded) {
            self.changed.entry(finding.id).or_default().join(filing);
        }

        // An attack on an address is one on the host that has it.
        if let Some(target) = event.dst.as_ref().filter(|_| event.is_dst_internal())
            && let Some(name) = self.names.get(&(site, target.host.clone()))
        {
            self.file_synonym(finding.id, &target.host, &name.clone());
        }

        let Entity::Host(host @ Host::Name(name)) = &finding.entity else {
            return self.add_name(site, finding, event);
        };
        match self.address_of(site, name).cloned() {
            Some(address) => self.file_alias(finding.id, &address),
            None => self.wait(Some(site), host, finding.id),
        }
    }

    /// Files a finding under the current name of its address, or else under the next one.
    fn add_name(&mut self, site: SiteId, finding: &Finding, event: &Event) {
        let Entity::Host(address @ Host::Ip(_)) = &finding.entity else { return };
        let is_source = event.src.as_ref().is_some_and(|src| src.host == *address);
        // Only the event shows that a public address is internal, so the filing must record it.
        let is_marked = !address.is_internal() && is_source && event.is_src_internal();
        if is_marked {
            self.file(finding.id, &Filing { is_internal: true, ..Filing::default() });
        }

        if self.filings.get(&finding.id).is_some_and(|filing| filing.host_name.is_some()) {
            return;
        }
        match self.names.get(&(site, address.clone())) {
            Some(name) => self.file_name(finding.id, event.time, address, &name.clone()),
            None if is_marked || address.is_internal() => {
                self.wait(Some(site), address, finding.id);
            }
            None => {}
        }
    }

    /// Files a weak signal, a score just below the alert threshold. It has no open finding, so it
    /// is only published and not retained.
    pub fn add_signal(&mut self, site: SiteId, signal: WeakSignal) {
        let mut filing = Filing::default();
        if let Entity::Host(address) = &signal.entity
            && let Some(name) = self.names.get(&(site, address.clone()))
        {
            filing = name_filing(signal.time, address, name);
        }

        let id = signal.id();
        filing.signal = Some(Box::new(signal));
        self.changed.entry(id).or_default().join(&filing);
    }

    /// Files a term about the activity of a finding, which may have closed meanwhile.
    pub fn add_term(&mut self, term: &FiledTerm) {
        let FiledTerm { finding, kind, rank, text } = term;
        let open = self.filings.get_mut(finding);
        if open.is_none_or(|filing| filing.terms.add(*kind, *rank, text)) {
            self.changed.entry(*finding).or_default().terms.add(*kind, *rank, text);
        }
    }

    fn file_name(&mut self, id: FindingId, time: Timestamp, address: &Host, name: &str) {
        self.file(id, &name_filing(time, address, name));
    }

    fn file_synonym(&mut self, id: FindingId, address: &Host, name: &str) {
        let mut filing = Filing::default();
        filing.terms.add(TermKind::Synonym, TermRank::LAST, &identity::synonym(address, name));
        self.file(id, &filing);
    }

    fn file_alias(&mut self, id: FindingId, address: &Host) {
        let mut filing = Filing::default();
        filing.terms.add(TermKind::Alias, TermRank::LAST, &address.to_string());
        self.file(id, &filing);
    }

    fn file(&mut self, id: FindingId, filing: &Filing) {
        if self.filings.entry(id).or_default().join(filing) {
            self.changed.entry(id).or_default().join(filing);
        }
    }

    /// Files the most frequent target of the `changed` findings, and returns all filings that
    /// changed since the last call.
    pub fn take_changed(&mut self, changed: &[Finding]) -> Filings {
        for finding in changed.iter().filter(|finding| finding.targets.counts.len() > 1) {
            let Some(victim) = most_frequent_target(finding) else { continue };
            let is_filed =
                self.filings.get(&finding.id).is_some_and(|filing| filing.victim.is_some());
            // Other nodes infer the victim from a replicated sample of the targets. It is filed
            // only if they would infer another host, or if an earlier filing needs updating.
            if is_filed || replicated_victim(finding).as_ref() != Some(&victim) {
                let filing = Filing { victim: Some((finding.count, victim)), ..Filing::default() };
                self.file(finding.id, &filing);
            }
        }
        std::mem::take(&mut self.changed)
    }

    pub fn remove(&mut self, closed: &Finding) {
        self.filings.remove(&closed.id);
        if let Entity::Host(host) = &closed.entity {
            self.unnamed.remove(&(host_key(host), closed.id));
        }
    }
}

/// Returns the filing of a finding about `address`. Every release reads the short name, and the
/// synonym adds the domain.
fn name_filing(time: Timestamp, address: &Host, name: &str) -> Filing {
    let mut filing = Filing { host_name: Some((time, short_name(name))), ..Filing::default() };
    if name.contains('.') {
        filing.terms.add(TermKind::Synonym, TermRank::LAST, &identity::synonym(address, name));
    }
    filing
}
