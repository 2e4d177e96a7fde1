//! Routes events to rules by Sigma log source.
//!
//! A rule's `product`, `service` and `category` must each match if specified. Product and service
//! come from the event's origin. The category follows from its class, and on Windows from its
//! channel and event ID (`taxonomy`). `product: watchfire` matches events from any product, and its
//! categories are the event classes and `any`. Routes are computed once per kind of event and
//! cached.
//!
//! A *native* product is read by built-in code, and any other by a YAML parser.
//!
//! A *route* lists the indices of the log sources that a kind of event matches. For example,
//! Sysmon's event 1 matches both `windows/sysmon` and `windows/process_creation`.

use crate::taxonomy::{
    ALIASES, APPLICATION, CHANNELS, EVENT_ID_CATEGORIES, KEY_CREATED, KEY_DELETED,
    LINUX_FIELD_CATEGORIES, LINUX_SYSMON, class_categories, is_native,
};
use domain::entity::hash_bytes;
use domain::event::Value;
use domain::{Event, EventClass};
use parsers::{Parser, Parsers};
use std::collections::BTreeSet;
use std::sync::OnceLock;

/// The product name under which a rule matches events from every product.
pub const OWN_PRODUCT: &str = "watchfire";

/// The product of access logs.
const WEB_SERVER: &str = "web";

/// The product of FortiGate's logs. Those in CEF also match the log source `cef/events`, which they
/// had up to 0.2.0.
pub(crate) const FORTIGATE: &str = "fortigate";

/// The Sysmon event ID that covers both the creation and the deletion of registry keys.
const REGISTRY_KEY_EVENT: i64 = 12;

/// A rule's log source, in lowercase.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RuleSource {
    pub product: Option<String>,
    pub service: Option<String>,
    pub category: Option<String>,
}

impl RuleSource {
    pub fn from_sigma(logsource: &rsigma_parser::LogSource) -> Self {
        let lower = |name: &Option<String>| name.as_ref().map(|name| name.to_ascii_lowercase());
        Self {
            product: lower(&logsource.product),
            service: lower(&logsource.service),
            category: lower(&logsource.category),
        }
    }

    /// Returns `true` if any supported log can have this log source.
    fn is_supported(&self, parsers: &Parsers) -> bool {
        if self.product.as_deref() == Some(OWN_PRODUCT) {
            return self
                .category
                .as_deref()
                .is_none_or(|category| category == "any" || EventClass::parse(category).is_some());
        }

        if self.product.as_deref().is_some_and(|product| !is_native(product)) {
            return parsers.iter().flat_map(Parser::log_sources).any(|(product, service)| {
                EventClass::ALL
                    .into_iter()
                    .any(|class| Facets { product, service, class, kind: &[] }.matches(self))
            });
        }

        let Some(category) = self.category.as_deref() else { return true };
        if EventClass::ALL.into_iter().any(|class| class_categories(class).contains(&category)) {
            return true;
        }
        EVENT_ID_CATEGORIES.iter().any(|&(service, _, categories)| {
            categories.contains(&category)
                && self.product.as_deref().is_none_or(|product| product == product_of(service))
        })
    }
}

impl std::fmt::Display for RuleSource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let parts = [&self.product, &self.service, &self.category];
        let parts: Vec<&str> = parts.into_iter().flatten().map(String::as_str).collect();
        f.write_str(&parts.join("/"))
    }
}

/// Returns the product of a log that has a channel and an event ID.
fn product_of(service: &str) -> &'static str {
    if service == LINUX_SYSMON { "linux" } else { "windows" }
}

/// An event's properties in Sigma's taxonomy.
struct Facets<'a> {
    product: &'a str,
    service: &'a str,
    class: EventClass,
    /// The categories implied by the event ID.
    kind: &'static [&'static str],
}

impl Facets<'_> {
    fn is_category(&self, category: &str) -> bool {
        // Proxy rules are about the organization's own clients, and not about its visitors.
        if self.product == WEB_SERVER && category == "proxy" {
            return false;
        }
        // Sigma's `application` category covers the products of YAML parsers. An empty product
        // stands for one that no rule names.
        class_categories(self.class).contains(&category)
            || self.kind.contains(&category)
            || (category == APPLICATION && !self.product.is_empty() && !is_native(self.product))
    }

    /// Returns whether a rule for `service` applies: by name, by an alias, or because it is one of
    /// Sigma's generic services.
    fn is_service(&self, service: &str) -> bool {
        let aliases = ALIASES
            .iter()
            .find(|(name, _)| *name == service)
            .map_or(&[][..], |&(_, aliases)| aliases);
        if self.service == service || aliases.contains(&self.service) {
            return true;
        }

        match service {
            // The generic services of category `network`.
            "connection" => self.class == EventClass::Flow,
            "dns" => self.class == EventClass::Dns,
            "syslog" => self.product == "linux" && !self.is_service("auditd"),
            _ => false,
        }
    }

    fn matches(&self, source: &RuleSource) -> bool {
        if source.product.as_deref() == Some(OWN_PRODUCT) {
            return source.service.is_none()
                && source
                    .category
                    .as_deref()
                    .is_none_or(|category| category == "any" || category == self.class.name());
        }

        source.product.as_deref().is_none_or(|product| product == self.product)
            && source.service.as_deref().is_none_or(|service| self.is_service(service))
            && source.category.as_deref().is_none_or(|category| self.is_category(category))
    }
}

/// Maps each kind of event to the log sources that it matches.
#[derive(Debug)]
pub(crate) struct Router {
    sources: Vec<RuleSource>,
    /// The index after the last stands for any other product.
    products: Names,
    /// The index after the last stands for any other service.
    services: Names,
    /// Windows services, by lowercase channel or name, with their index in `services`. Sorted
    /// by length.
    channels: Vec<(String, usize)>,
    /// The rows of [`EVENT_ID_CATEGORIES`] for each index of `services`. Most services have none.
    kind_rows: Vec<Vec<usize>>,
    /// Indexed by product, service and class.
    routes: Vec<OnceLock<Box<[u16]>>>,
    /// Indexed by row of [`EVENT_ID_CATEGORIES`].
    kinds: Vec<OnceLock<Box<[u16]>>>,
    /// Routes for Linux records, indexed by row of [`LINUX_FIELD_CATEGORIES`], service and class.
    linux_routes: Vec<OnceLock<Box<[u16]>>>,
    /// Routes for [`FORTIGATE`] records in CEF, indexed by service and class.
    fortigate_cef_routes: Vec<OnceLock<Box<[u16]>>>,
}

/// A set of names, each with an index. They are searched by hash, which is faster than comparing
/// strings for the product and service of every event.
#[derive(Debug)]
struct Names {
    /// Ascending.
    hashes: Vec<u64>,
    names: Vec<String>,
}

impl Names {
    fn new<'n>(names: impl Iterator<Item = &'n str>) -> Self {
        let hashed = names.map(|name| (hash_bytes(name.as_bytes()), name.to_owned()));
        let (hashes, names) = hashed.collect::<BTreeSet<_>>().into_iter().unzip();
        Self { hashes, names }
    }

    fn len(&self) -> usize {
        self.names.len()
    }

    /// Returns [`Self::len`] for any other name.
    fn index_of(&self, name: &str) -> usize {
        let found = self.hashes.binary_search(&hash_bytes(name.as_bytes()));
        found.ok().filter(|index| self.names[*index] == name).unwrap_or(self.len())
    }

    /// Returns the name at `index`, or an empty one for the index that stands for all others.
    fn name(&self, index: usize) -> &str {
        self.names.get(index).map_or("", String::as_str)
    }
}

impl Router {
    pub fn new(sources: Vec<RuleSource>) -> Self {
        // Routing treats these three specially, so they need an index even if no rule names them.
        let products = sources.iter().filter_map(|source| source.product.as_deref());
        let products = Names::new(products.chain(["linux", "windows", WEB_SERVER]));

        let aliases = ALIASES.iter().flat_map(|(service, names)| names.iter().chain([service]));
        let known = aliases.chain(CHANNELS.iter().map(|(_, service)| service));
        let services = sources.iter().filter_map(|source| source.service.as_deref());
        let services = Names::new(services.chain(known.map(|name| &**name)));

        let mut channels: Vec<(String, usize)> = CHANNELS
            .iter()
            .flat_map(|&(channel, service)| [(channel, service), (service, service)])
            .map(|(name, service)| (name.to_owned(), services.index_of(service)))
            .collect();
        channels.sort_unstable_by(|(left, left_service), (right, right_service)| {
            (left.len(), left, left_service).cmp(&(right.len(), right, right_service))
        });
        channels.dedup();

        let mut kind_rows = vec![Vec::new(); services.len() + 1];
        for (row, (service, _, _)) in EVENT_ID_CATEGORIES.iter().enumerate() {
            let index = services.index_of(service);
            if index < services.len() {
                kind_rows[index].push(row);
            }
        }

        let empty_routes = |count| std::iter::repeat_with(OnceLock::new).take(count).collect();
        let routes_per_product = (services.len() + 1) * EventClass::ALL.len();
        let routes = empty_routes((products.len() + 1) * routes_per_product);
        let linux_routes = empty_routes(LINUX_FIELD_CATEGORIES.len() * routes_per_product);
        let kinds = empty_routes(EVENT_ID_CATEGORIES.len());
        let fortigate_cef_routes = empty_routes(routes_per_product);
        Self {
            sources,
            products,
            services,
            channels,
            kind_rows,
            routes,
            kinds,
            linux_routes,
            fortigate_cef_routes,
        }
    }

    /// Returns the log sources that no event can match, with their indices.
    pub fn unsupported(&self, parsers: &Parsers) -> impl Iterator<Item = (usize, &RuleSource)> {
        self.sources.iter().enumerate().filter(|(_, source)| !source.is_supported(parsers))
    }

    /// Returns the indices of the log sources that `event` matches, ascending.
    pub fn route(&self, event: &Event) -> &[u16] {
        if event.origin.product == "windows" {
            return self.channel_route(event);
        }

        let service = self.services.index_of(&event.origin.service);
        // Records of auditd, sudo and cron have no event ID, so a field reveals their category. For
        // example, one with a `CommandLine` is a `process_creation`.
        let has_field = |(field, _): &(&str, _)| event.extra(field).is_some();
        if event.origin.product == "linux"
            && let Some(row) = LINUX_FIELD_CATEGORIES.iter().position(has_field)
        {
            let class = event.class();
            return self.linux_routes[self.route_index(row, service, class)].get_or_init(|| {
                let service = self.services.name(service);
                let (_, kind) = LINUX_FIELD_CATEGORIES[row];
                self.matching_sources(&Facets { product: "linux", service, class, kind })
            });
        }

        if event.origin.product == FORTIGATE && event.extra("cef.vendor").is_some() {
            return self.fortigate_cef_route(service, event.class());
        }

        self.product_route(self.products.index_of(&event.origin.product), service, event.class())
    }

    fn fortigate_cef_route(&self, service: usize, class: EventClass) -> &[u16] {
        self.fortigate_cef_routes[self.route_index(0, service, class)].get_or_init(|| {
            let own = self.product_route(self.products.index_of(FORTIGATE), service, class);
            let earlier = Facets { product: "cef", service: "events", class, kind: &[] };
            let both: BTreeSet<u16> =
                own.iter().copied().chain(self.matching_sources(&earlier)).collect();
            both.into_iter().collect()
        })
    }

    /// Returns the index in `services` of an event's Windows channel.
    fn channel_service(&self, event: &Event) -> usize {
        let channel = event.extra("Channel").and_then(Value::as_str);
        let name = channel.unwrap_or(&event.origin.service);

        let first = self.channels.partition_point(|(channel, _)| channel.len() < name.len());
        let mut same_length =
            self.channels[first..].iter().take_while(|(channel, _)| channel.len() == name.len());
        let known = same_length.find(|(channel, _)| channel.eq_ignore_ascii_case(name));
        known.map_or_else(|| self.services.index_of(name), |(_, index)| *index)
    }

    /// Returns the row of [`EVENT_ID_CATEGORIES`] for an event of the service with this index.
    fn kind_row(&self, event: &Event, service: usize) -> Option<usize> {
        let rows = &self.kind_rows[service];
        if rows.is_empty() {
            return None;
        }

        let id = event_id(event)?;
        rows.iter().copied().find(|row| {
            let (_, ids, _) = EVENT_ID_CATEGORIES[*row];
            ids.contains(&id)
        })
    }

    /// Routes an event that has a channel and an event ID.
    fn channel_route(&self, event: &Event) -> &[u16] {
        let service = self.channel_service(event);
        let service_name = self.services.name(service);
        let product = product_of(service_name);
        let Some(row) = self.kind_row(event, service) else {
            return self.product_route(self.products.index_of(product), service, event.class());
        };

        self.kinds[row].get_or_init(|| {
            // All events of the row share this route, so the class comes from the row too.
            let (_, _, kind) = EVENT_ID_CATEGORIES[row];
            let is_process_start = kind.contains(&"process_creation");
            let class = if is_process_start { EventClass::Process } else { EventClass::Generic };
            self.matching_sources(&Facets { product, service: service_name, class, kind })
        })
    }

    /// Returns the position of a route in a table that is indexed by service and class.
    fn route_index(&self, row: usize, service: usize, class: EventClass) -> usize {
        (row * (self.services.len() + 1) + service) * EventClass::ALL.len() + class as usize
    }

    /// Routes an event whose categories follow from its class alone.
    fn product_route(&self, product: usize, service: usize, class: EventClass) -> &[u16] {
        self.routes[self.route_index(product, service, class)].get_or_init(|| {
            let product = self.products.name(product);
            let service = self.services.name(service);
            self.matching_sources(&Facets { product, service, class, kind: &[] })
        })
    }

    fn matching_sources(&self, facets: &Facets<'_>) -> Box<[u16]> {
        let matching = self.sources.iter().enumerate().filter(|(_, source)| facets.matches(source));
        matching.filter_map(|(index, _)| u16::try_from(index).ok()).collect()
    }
}

/// Describes an event's Sigma log source: product, service and categories.
pub(crate) fn describe_source(event: &Event) -> String {
    let of_kinds = EVENT_ID_CATEGORIES.iter().flat_map(|(_, _, categories)| *categories);
    let of_classes = EventClass::ALL.into_iter().flat_map(class_categories);
    let categories = Vec::from_iter(of_kinds.chain(of_classes).copied().collect::<BTreeSet<_>>());

    // A router with one log source per category finds those of the event.
    let source_for = |category: &&str| RuleSource {
        category: Some((*category).to_owned()),
        ..RuleSource::default()
    };
    let router = Router::new(categories.iter().map(source_for).collect());
    let matching: Vec<&str> =
        router.route(event).iter().map(|&index| categories[usize::from(index)]).collect();

    let name = format!("{}/{}", event.origin.product, event.origin.service);
    if matching.is_empty() { name } else { format!("{name} ({})", matching.join(", ")) }
}

/// Returns the event ID. Sysmon's registry key event becomes a pseudo ID for creation or deletion,
/// because Sigma has a category for each.
fn event_id(event: &Event) -> Option<i64> {
    let id = match event.extra("EventID")? {
        Value::Int(id) => *id,
        Value::Text(id) => id.parse().ok()?,
        _ => return None,
    };

    if id != REGISTRY_KEY_EVENT {
        return Some(id);
    }
    Some(match event.extra("EventType").and_then(Value::as_str) {
        Some("CreateKey") => KEY_CREATED,
        Some("DeleteKey" | "DeleteValue") => KEY_DELETED,
        _ => id,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::{Authentication, Flow, Origin};
    use domain::{Body, Timestamp};

    fn source(product: &str, service: &str, category: &str) -> RuleSource {
        let some = |s: &str| (!s.is_empty()).then(|| s.to_owned());
        RuleSource { product: some(product), service: some(service), category: some(category) }
    }

    fn event(product: &str, service: &str, body: Body) -> Event {
        Event::new(Timestamp::default(), Origin::new(product, service), body)
    }

    fn windows(channel: &str, id: i64) -> Event {
        let mut e = event("windows", "eventlog", Body::Generic);
        e.extra = vec![
            ("Channel".into(), Value::Text(channel.into())),
            ("EventID".into(), Value::Int(id)),
        ];
        e
    }

    #[test]
    fn windows_events_find_their_category_and_service() {
        let router = Router::new(vec![
            source("windows", "", "process_creation"),
            source("windows", "security", ""),
            source("windows", "", "registry_set"),
            source("windows", "", "registry_event"),
            source("linux", "", "process_creation"),
            source("windows", "", ""),
        ]);
        let sysmon = "Microsoft-Windows-Sysmon/Operational";
        assert_eq!(router.route(&windows(sysmon, 1)), [0, 5]);
        assert_eq!(router.route(&windows(sysmon, 13)), [2, 3, 5]);
        assert_eq!(router.route(&windows("Security", 4688)), [0, 1, 5]);
        assert_eq!(router.route(&windows("Security", 4625)), [1, 5]);
        assert_eq!(router.route(&event("windows", "security", Body::Generic)), [1, 5]);
        assert_eq!(router.route(&windows("Unheard/Of", 1)), [5]);
    }

    #[test]
    fn classes_and_own_product_match_any_product() {
        let router = Router::new(vec![
            source("zeek", "conn", ""),
            source("", "", "firewall"),
            source(OWN_PRODUCT, "", "flow"),
            source(OWN_PRODUCT, "", "any"),
            source("linux", "auth", ""),
            source("linux", "syslog", ""),
            source("zeek", "http", ""),
        ]);
        let flow = || Body::Flow(Flow::default());
        assert_eq!(router.route(&event("zeek", "conn", flow())), [0, 1, 2, 3]);
        assert_eq!(router.route(&event("csv", "whatever", flow())), [1, 2, 3]);
        let auth = Body::Authentication(Box::<Authentication>::default());
        assert_eq!(router.route(&event("linux", "sshd", auth)), [3, 4, 5]);
        assert_eq!(router.route(&event("linux", "cron", Body::Generic)), [3, 5]);
        assert_eq!(router.route(&event("linux", "auditd", Body::Generic)), [3]);
    }

    /// Asserts that `event` matches the log sources in `met` and none in `not`.
    fn check(event: &Event, met: &[(&str, &str, &str)], not: &[(&str, &str, &str)]) {
        let sources = met.iter().chain(not).map(|(p, s, c)| source(p, s, c)).collect();
        let want: Vec<u16> = (0..met.len() as u16).collect();
        let name = (&event.origin, &event.extra);
        assert_eq!(Router::new(sources).route(event), want, "{name:?}: {met:?}, not {not:?}");
    }

    #[test]
    fn linux_programs_map_to_sigma_services() {
        let (any, syslog) = (("linux", "", ""), ("linux", "syslog", ""));
        let (sshd, auth) = (("linux", "sshd", ""), ("linux", "auth", ""));
        let (cron, audit) = (("linux", "cron", ""), ("linux", "auditd", ""));
        for program in ["sshd", "sshd-session", "sshd-auth"] {
            let e = event("linux", program, Body::Generic);
            check(&e, &[any, sshd, auth, syslog], &[cron, audit]);
        }
        check(&event("linux", "crond", Body::Generic), &[cron, syslog], &[sshd, auth]);
        let mut e = event("linux", "audispd", Body::Generic);
        let created = ("linux", "", "process_creation");
        check(&e, &[audit, any], &[syslog, created]);
        e.extra.push(("CommandLine".into(), Value::Text("id".into())));
        let written = ("linux", "", "file_event");
        check(&e, &[audit, any, created], &[syslog, written]);
        e.extra[0].0 = "TargetFilename".into();
        check(&e, &[audit, any, written], &[syslog, created]);
        let mut e = event("linux", "sudo", Body::Authentication(Box::default()));
        e.extra.push(("CommandLine".into(), Value::Text("/usr/bin/id".into())));
        check(&e, &[auth, created, (OWN_PRODUCT, "", "authentication")], &[audit]);
    }

    #[test]
    fn sysmon_routes_by_os_and_registry_event_type() {
        let created = ("linux", "", "process_creation");
        let e = windows("Linux-Sysmon/Operational", 1);
        let elsewhere = [("windows", "", ""), ("windows", "", "process_creation")];
        check(&e, &[created, ("linux", "sysmon", ""), ("", "", "process_creation")], &elsewhere);
        let category = |c| ("windows", "", c);
        let (add, delete) = (category("registry_add"), category("registry_delete"));
        let mut e = windows("Microsoft-Windows-Sysmon/Operational", 12);
        check(&e, &[add, delete, category("registry_event")], &[category("registry_set")]);
        e.extra.push(("EventType".into(), Value::Text("CreateKey".into())));
        check(&e, &[add, category("registry_event")], &[delete]);
        e.extra[2].1 = Value::Text("DeleteValue".into());
        check(&e, &[delete, category("registry_event")], &[add]);
        check(
            &windows("Microsoft-Windows-Sysmon/Operational", 24),
            &[category("clipboard_capture")],
            &[],
        );
    }

    #[test]
    fn powershell_text_events_share_one_category() {
        let (text, script) = (("windows", "", "ps_text"), ("windows", "", "ps_script"));
        check(&windows("Microsoft-Windows-PowerShell/Operational", 4104), &[text, script], &[]);
        check(&windows("Microsoft-Windows-PowerShell/Operational", 4103), &[text], &[script]);
        check(&windows("Windows PowerShell", 800), &[text], &[script]);
        check(&windows("Windows PowerShell", 400), &[], &[text, script]);
    }

    #[test]
    fn channels_map_to_current_service_names() {
        let service = |s| ("windows", s, "");
        for (channel, name) in [
            ("Microsoft-Windows-AppxPackaging/Operational", "appxpackaging-om"),
            ("Microsoft-ServiceBus-Client/Admin", "servicebus-client"),
            ("Microsoft-ServiceBus-Client/Operational", "microsoft-servicebus-client"),
            ("Microsoft-Windows-PrintService/Operational", "printservice-operational"),
            ("Microsoft-Windows-BitLocker/BitLocker Management", "bitlocker"),
        ] {
            check(&windows(channel, 1), &[service(name)], &[service("system")]);
        }
        let detection = windows("Microsoft-Windows-Windows Defender/Operational", 1116);
        check(&detection, &[("", "", "antivirus"), service("windefend")], &[]);
    }

    #[test]
    fn generic_network_services_are_classes() {
        let (connection, dns) = (("", "connection", "network"), ("", "dns", "network"));
        check(&event("suricata", "flow", Body::Flow(Flow::default())), &[connection], &[dns]);
        check(&event("zeek", "dns", Body::Dns(Box::default())), &[dns], &[connection]);
        let visit = event("web", "access", Body::Http(Box::default()));
        check(&visit, &[("", "", "webserver")], &[("", "", "proxy")]);
    }

    #[test]
    fn unsupported_log_sources_are_detected() {
        let sources = [
            ("acme", "portal", "", false),
            ("windows", "", "file_access", false),
            ("linux", "", "registry_set", false),
            ("windows", "", "registry_set", true),
            ("linux", "", "process_creation", true),
            ("", "", "proxy", true),
            ("linux", "anything", "", true),
            (OWN_PRODUCT, "", "flow", true),
        ];
        for (product, service, category, supported) in sources {
            let source = source(product, service, category);
            assert_eq!(source.is_supported(&Parsers::default()), supported, "{source}");
        }
        assert_eq!(source("aws", "cloudtrail", "").to_string(), "aws/cloudtrail");
    }

    #[test]
    fn every_event_kind_has_known_service() {
        for (service, ..) in EVENT_ID_CATEGORIES {
            assert!(CHANNELS.iter().any(|(_, s)| s == service), "{service}");
        }
    }
}
