//! The feature schema of each event class.
//!
//! Each class has a table of numeric columns and one of categorical columns (`*_KINDS`). The
//! sequence detector instead reads one token per event.

use crate::schema::{
    ACCOUNT, CategoricalFeature, FeatureGroup, FeatureGroup::*, HABITS, HOUR, NumericFeature, RISK,
    Schema, WEEKDAY,
};
use crate::tokens;
use domain::EventClass;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Bump this whenever a built-in schema changes.
pub const VERSION: u32 = 3;

/// The name, group and unit of a numeric column, and whether it is a volume. Volumes are the
/// columns that the Bayesian mixture models.
type NumericSpec = (&'static str, FeatureGroup, &'static str, bool);
type CategorySpec = (&'static str, FeatureGroup);

/// The first ten columns are a flow's core dimensions: eight volumes and two mean packet sizes.
const FLOW: &[NumericSpec] = &[
    ("duration", Core, "seconds", true),
    ("orig_bytes", Core, "bytes", true),
    ("resp_bytes", Core, "bytes", true),
    ("missed_bytes", Core, "bytes", true),
    ("orig_packets", Core, "packets", true),
    ("orig_ip_bytes", Core, "bytes", true),
    ("resp_packets", Core, "packets", true),
    ("resp_ip_bytes", Core, "bytes", true),
    ("orig_packet_size", Core, "bytes", false),
    ("resp_packet_size", Core, "bytes", false),
    ("history_length", Packet, "letters", false),
    ("upload_ratio", Distribution, "ratio", false),
    ("flows_1m", Behavioural, "count", false),
    ("failed_ratio_1m", Behavioural, "ratio", false),
    ("hosts_10m", Topology, "count", false),
    ("ports_1m", Topology, "count", false),
    ("pair_interval", Temporal, "seconds", false),
    ("pair_interval_cv", Temporal, "ratio", false),
];
const FLOW_KINDS: &[CategorySpec] = &[
    ("protocol", Core),
    ("service", Core),
    ("state", Core),
    ("history", Packet),
    ("port", Topology),
];

const DNS: &[NumericSpec] = &[
    ("query_length", Core, "characters", true),
    ("labels", Core, "count", true),
    ("query_entropy", Distribution, "bits", true),
    ("digit_ratio", Distribution, "ratio", true),
    ("answers", Core, "count", true),
    ("rtt", Temporal, "seconds", false),
    ("queries_10m", Behavioural, "count", false),
    ("nxdomain_ratio_10m", Behavioural, "ratio", false),
    ("subdomains_10m", Distribution, "count", false),
];
const DNS_KINDS: &[CategorySpec] = &[("qtype", Core), ("rcode", Core), ("tld", Topology)];

const HTTP: &[NumericSpec] = &[
    ("uri_length", Core, "characters", true),
    ("request_bytes", Core, "bytes", true),
    ("response_bytes", Core, "bytes", true),
    ("host_length", Core, "characters", true),
    ("uri_entropy", Distribution, "bits", true),
    ("user_agent_length", Core, "characters", true),
    ("hosts_ua_10m", Topology, "count", false),
];
const HTTP_KINDS: &[CategorySpec] = &[
    ("method", Core),
    ("status", Core),
    ("mime", Core),
    ("user_agent", Behavioural),
    ("port", Topology),
];

const TLS: &[NumericSpec] = &[
    ("server_name_length", Core, "characters", true),
    ("server_name_entropy", Distribution, "bits", true),
    ("subject_length", Core, "characters", true),
    ("pair_interval_cv", Temporal, "ratio", false),
];
const TLS_KINDS: &[CategorySpec] = &[
    ("version", Core),
    ("cipher", Core),
    ("established", Core),
    ("validation", Core),
    ("issuer", Topology),
    ("ja3", Behavioural),
    ("port", Topology),
];

const AUTHENTICATION: &[NumericSpec] = &[
    ("attempts", Core, "count", true),
    ("failures_src_10m", Behavioural, "count", false),
    ("failures_user_10m", Behavioural, "count", false),
    ("users_src_10m", Topology, "count", false),
    ("hosts_user_1h", Topology, "count", false),
    ("hour_rarity", Temporal, "bits", false),
    (RISK, Behavioural, "nats", false),
];
const AUTHENTICATION_KINDS: &[CategorySpec] = &[
    ("activity", Core),
    ("outcome", Core),
    ("service", Core),
    ("method", Core),
    ("invalid_user", Core),
    ("client", Behavioural),
    (ACCOUNT, Identity),
    ("account_host", Identity),
    ("account_source", Identity),
    ("account_country", Identity),
    ("account_doing", Identity),
    (HOUR, Identity),
    (WEEKDAY, Identity),
    (HABITS, Identity),
];

const RECORD: &[NumericSpec] =
    &[("record_length", Core, "bytes", true), ("fields", Core, "count", true)];
const RECORD_KINDS: &[CategorySpec] =
    &[("service", Core), ("name", Core), ("kind", Core), ("shape", Packet), ("port", Topology)];

const PROCESS: &[NumericSpec] = &[
    ("command_length", Core, "characters", true),
    ("command_entropy", Distribution, "bits", true),
    ("longest_word", Distribution, "characters", true),
    ("signs_ratio", Distribution, "ratio", true),
    ("new_on_host", Behavioural, "ratio", false),
    ("program_followers", Topology, "ratio", false),
];
const PROCESS_KINDS: &[CategorySpec] = &[
    ("program", Core),
    ("started_by", Topology),
    ("folder", Core),
    ("runs_as", Behavioural),
    ("integrity", Core),
];

const API: &[NumericSpec] = &[
    ("calls_10m", Behavioural, "count", true),
    ("operations_10m", Topology, "count", true),
    ("denied_10m", Behavioural, "count", false),
    ("new_operations_10m", Topology, "count", false),
    ("new_operation", Behavioural, "ratio", false),
    ("new_region", Behavioural, "ratio", false),
    ("new_network", Behavioural, "ratio", false),
    ("new_user_agent", Behavioural, "ratio", false),
];
const API_KINDS: &[CategorySpec] = &[
    ("operation", Core),
    ("service", Core),
    ("region", Topology),
    ("outcome", Core),
    ("client", Behavioural),
];

pub fn for_class(class: EventClass) -> Schema {
    match class {
        EventClass::Flow => build(class, FLOW, FLOW_KINDS, tokens::FLOW_TOKENS),
        EventClass::Dns => build(class, DNS, DNS_KINDS, tokens::DNS_TOKENS),
        EventClass::Http => build(class, HTTP, HTTP_KINDS, tokens::HTTP_TOKENS),
        EventClass::Tls => build(class, TLS, TLS_KINDS, tokens::TLS_TOKENS),
        EventClass::Authentication => {
            build(class, AUTHENTICATION, AUTHENTICATION_KINDS, tokens::AUTHENTICATION_TOKENS)
        }
        EventClass::Finding | EventClass::File | EventClass::Anomaly | EventClass::Generic => {
            build(class, RECORD, RECORD_KINDS, 0)
        }
        EventClass::Process => build(class, PROCESS, PROCESS_KINDS, 0),
        EventClass::Api => build(class, API, API_KINDS, 0),
        // The `entities` crate defines the columns of windows.
        EventClass::Window => build(class, &[], &[], 0),
    }
}

/// `tokens` is the size of the sequence detector's alphabet, or 0 if the class has no sequences.
fn build(
    class: EventClass,
    numeric: &[NumericSpec],
    categories: &[CategorySpec],
    tokens: u16,
) -> Schema {
    let numeric = numeric
        .iter()
        .map(|&(name, group, unit, volume)| NumericFeature {
            name: name.to_owned(),
            group,
            unit: unit.to_owned(),
            volume,
        })
        .collect();
    let categories = categories
        .iter()
        .map(|&(name, group)| CategoricalFeature { name: name.into(), group })
        .collect();

    Schema { name: class.name().to_owned(), version: VERSION, numeric, categories, tokens }
}

pub fn all() -> BTreeMap<EventClass, Arc<Schema>> {
    EventClass::ALL.into_iter().map(|class| (class, Arc::new(for_class(class)))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_schema_has_distinct_columns_and_a_volume() {
        for class in EventClass::ALL {
            let s = for_class(class);
            let names: BTreeSet<_> = (0..s.width()).map(|i| s.column(i)).collect();
            assert_eq!(names.len(), s.width(), "{class:?}");
            assert!(!s.volumes().is_empty(), "{class:?}");
        }
        assert_eq!(FLOW.iter().filter(|n| n.1 == Core).count(), 10, "the ten core dimensions");
    }

    #[test]
    fn schema_hashes_are_distinct() {
        let hashes: BTreeSet<_> =
            EventClass::ALL.into_iter().map(|c| for_class(c).hash()).collect();
        assert_eq!(hashes.len(), EventClass::ALL.len());
    }
}
