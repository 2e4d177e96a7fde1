//! Windowed aggregates that rules can refer to as `window.<name>`.
//!
//! The feature stage fills one [`WindowValues`] per event, indexed by [`WindowField`], and rules
//! read it by name. Nodes exchange values by their index, so the fields must keep their order.

use domain::event::AuthOutcome;
use domain::{Body, Event};
use smart_default::SmartDefault;

/// Prefix of a window field's name in a rule.
pub const WINDOW_PREFIX: &str = "window.";

macro_rules! window_fields {
    ($($variant:ident $name:literal $description:literal,)+) => {
        /// The name and description of every window field, in the order of [`WindowField`]. The
        /// first sentence of a description labels the field's value in the console.
        pub const WINDOW_FIELDS: &[(&str, &str)] = &[$(($name, $description)),+];

        /// A window field. The discriminant is its index in [`WINDOW_FIELDS`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum WindowField {
            $(#[doc = $description] $variant,)+
        }

        impl WindowField {
            pub const ALL: [Self; WINDOW_FIELDS.len()] = [$(Self::$variant),+];

            /// Looks up a field by its name without the prefix.
            pub fn parse(name: &str) -> Option<Self> {
                match name {
                    $($name => Some(Self::$variant),)+
                    _ => None,
                }
            }
        }
    };
}

window_fields! {
    SrcFlows1m "src.flows_1m" "flows that the source started in the last minute",
    SrcHosts1m "src.hosts_1m" "distinct destination hosts of the source in the last minute",
    SrcPorts1m "src.ports_1m"
        "distinct destination (host, port) pairs of the source in the last minute",
    SrcPortsOnHost10m "src.ports_on_host_10m"
        "distinct ports that the source tried on this destination in 10 minutes",
    SrcFailed1m "src.failed_1m" "failed connections from the source in the last minute",
    SrcFailedRatio1m "src.failed_ratio_1m"
        "fraction of the source's flows in the last minute that failed",
    SrcHosts10m "src.hosts_10m" "distinct destination hosts of the source in 10 minutes",
    SrcFailed10m "src.failed_10m" "failed connections from the source in 10 minutes",
    SrcBytesOut1h "src.bytes_out_1h" "bytes that the source sent in the last hour",
    SrcBytesOutBaseline "src.bytes_out_baseline"
        "mean bytes per hour that the source sent in earlier hours, or 0 if unknown",
    SrcAge "src.age" "seconds since the source was first seen",
    PairCount "pair.count"
        "number of events so far for this source, destination and port. For HTTP and TLS, the \
         destination is the server name",
    PairInterval "pair.interval"
        "mean seconds between the events of this source, destination and port. They are those in \
         `pair.count`",
    PairIntervalCv "pair.interval_cv"
        "jitter of the intervals between events, where 0 is periodic. It is the standard deviation \
         ÷ mean of the intervals in `pair.interval`",
    PairBytesCv "pair.bytes_cv"
        "standard deviation ÷ mean of the bytes per event, for this source, destination and port",
    PairAge "pair.age" "seconds since this source, destination and port were first seen together",
    DstSources10m "dst.sources_10m"
        "distinct sources that reached this destination host in 10 minutes",
    DstFailedSources10m "dst.failed_sources_10m"
        "distinct sources whose connections to this destination failed in 10 minutes",
    DnsQueries10m "dns.queries_10m" "DNS queries of the source in 10 minutes",
    DnsNxdomain10m "dns.nxdomain_10m" "NXDOMAIN responses to the source in 10 minutes",
    DnsNxdomainRatio10m "dns.nxdomain_ratio_10m"
        "fraction of the source's queries in 10 minutes that returned NXDOMAIN",
    DnsDomainsNx10m "dns.domains_nx_10m"
        "distinct registered domains that returned NXDOMAIN to the source in 10 minutes",
    DnsSubdomains10m "dns.subdomains_10m"
        "distinct names under this domain that the source queried in 10 minutes",
    DnsQueryEntropy "dns.query_entropy" "entropy of the query's longest label, in bits/character",
    DnsQueryLength "dns.query_length" "length of the queried name",
    AuthFailuresSrc10m "auth.failures_src_10m"
        "failed authentications from the source in 10 minutes",
    AuthFailuresSrc1h "auth.failures_src_1h" "failed authentications from the source in an hour",
    AuthFailuresUser10m "auth.failures_user_10m"
        "failed authentications of the account in 10 minutes",
    AuthUsersSrc10m "auth.users_src_10m" "distinct accounts tried from the source in 10 minutes",
    AuthFailedSourcesDst10m "auth.failed_sources_dst_10m"
        "distinct sources that failed to authenticate at this destination in 10 minutes, and did \
         not log on afterwards",
    AuthSuccessesAfterFailures "auth.successes_after_failures"
        "failed logons from the source in the 10 minutes before this one. It is 0 unless this \
         logon succeeded",
    AuthHostsUser1h "auth.hosts_user_1h" "distinct destination hosts of this account in an hour",
    AuthNewHostForUser "auth.new_host_for_user"
        "1 if the account has earlier logons, but none to this destination",
    AuthHourRarity "auth.hour_rarity"
        "rarity of this hour of day for the account, in bits (3 means that 1 in 8 of its logons \
         is in this hour), or 0 if unknown",
    AdminHosts1h "admin.hosts_1h"
        "distinct internal hosts that this internal source reached on administration ports in an \
         hour",
    AdminBaseline "admin.baseline"
        "internal hosts that the source usually reaches on administration ports in an hour. It is \
         the mean of `admin.hosts_1h` over its earlier hours",
    HttpHostsUa10m "http.hosts_ua_10m"
        "distinct hosts that the source requested with this user agent in 10 minutes",
    UploadRatio "upload.ratio"
        "bytes sent ÷ (bytes received + 1) by the client of this flow",
    PairRegularity "pair.regularity"
        "fraction of recent intervals that are within about 33% of the median interval, for this \
         source, destination and port",
    AuthAccountRisk "auth.account_risk"
        "the risk accumulated from the account's logons, including this one, with a half-life of \
         one day. It is 0 if this logon adds no risk, and at most 3 if only its hour is unusual",
    AuthTravelSpeed "auth.travel_speed"
        "travel speed in km/h needed to get here from the account's previous logon, or 0 if a \
         location is unknown",
    AuthNewSourceForUser "auth.new_source_for_user"
        "1 if the account has earlier logons, but none from this source",
    SrcRole "src.role"
        "the source's inferred role: 1 resolver, 2 directory, 3 web proxy, 4 mail relay, 5 \
         gateway, 6 monitoring, 7 backup, 8 other server, 9 administration, 10 vulnerability \
         scanner, or 0 if unknown",
    SrcUsualFailures "src.usual_failures"
        "1 if the source is internal and its share of failed connections is no higher than usual",
    DstFollowers "dst.followers"
        "fraction of internal hosts that contacted this external host or server name within a \
         day, or 0 if fewer than four did",
    DnsFollowers "dns.followers"
        "fraction of internal hosts that queried this domain within a day, or 0 if fewer than \
         four did",
    DnsRelayed "dns.relayed"
        "1 if the source is probably forwarding: it recently received a query for this domain",
    DnsSubdomainsRatio10m "dns.subdomains_ratio_10m"
        "distinct names queried under this domain ÷ all queries, for the source in 10 minutes",
    AuthSuccessRatioSrc10m "auth.success_ratio_src_10m"
        "fraction of the source's logons in 10 minutes that succeeded. It is at most \
         `auth.recovered_ratio_src_1d` if any account failed",
    PairBytes "pair.bytes" "approximate total bytes for this source, destination and port",
    ProcessNewOnHost "process.new_on_host"
        "1 if this program did not run on the host within a day; 0 until the host has logged 100 \
         process starts",
    ProcessFollowers "process.followers"
        "fraction of hosts that started this program within a day, or 0 if fewer than four did",
    AuthHabits "auth.habits"
        "which parts of this logon are usual for the account, as a sum: 1 host, 2 source, 4 \
         country, 8 activity, 16 hour, 32 weekday",
    AuthFailuresSrc1d "auth.failures_src_1d" "failed authentications from the source in a day",
    AuthFailedUsersSrc1d "auth.failed_users_src_1d"
        "distinct accounts that failed to authenticate from the source in a day",
    AuthRecoveredRatioSrc1d "auth.recovered_ratio_src_1d"
        "fraction of the accounts that failed from the source in a day, but also logged on. If at \
         least 0.8 of all its accounts have logged on, it is that fraction instead",
    AuthFailuresBeforeLogon "auth.failures_before_logon"
        "earlier failed logons of the account from the source. It is 0 except for the account's \
         first logon from there in a day",
    AuthFailedUsersBeforeLogon "auth.failed_users_before_logon"
        "accounts that only failed from the source, less those that logged on. It is 0 except for \
         an account's first logon from there in a day",
    FlowOneSided "flow.one_sided"
        "1 if the connection's state is a failure, but it had data, bad checksums or sampling",
    DstExternalName "dst.external_name"
        "1 if an internal host asks for a server name outside, directly or through a proxy",
    AuthFailuresPair1d "auth.failures_pair_1d"
        "failed authentications of the account from the source in a day, since its last logon",
    AuthEarlyLogonsSrc1d "auth.early_logons_src_1d"
        "first logons from the source in a day that followed failures of two other accounts",
    AuthFailuresUser1d "auth.failures_user_1d" "failed authentications of the account in a day",
    AuthFailedSourcesUser1d "auth.failed_sources_user_1d"
        "distinct sources from which the account only failed to authenticate in a day",
    AuthFailedSourcesBeforeLogon "auth.failed_sources_before_logon"
        "sources from which the account only failed to authenticate in a day. It is 0 except for \
         the first logon from a source whose last failure is over a minute old",
    AuthFailedUsersDst1d "auth.failed_users_dst_1d"
        "distinct accounts that only failed to authenticate at this destination in a day",
    AuthRecoveredRatioDst1d "auth.recovered_ratio_dst_1d"
        "fraction of the accounts that failed at this destination in a day, but also logged on. It \
         is calculated like `auth.recovered_ratio_src_1d`",
    ApiAge "api.age" "seconds since the principal's first API call",
    ApiNewOperation "api.new_operation"
        "1 if the principal first called this operation within the last hour. Nothing is new \
         during its first day and its first 20 calls",
    ApiNewRegion "api.new_region"
        "1 if the region is new for the principal. It is defined like `api.new_operation`",
    ApiNewNetwork "api.new_network"
        "1 if the source's /16 (IPv4) or /32 (IPv6) network is new for the principal. It is \
         defined like `api.new_operation`",
    ApiNewUserAgent "api.new_user_agent"
        "1 if the client software, without its version, is new for the principal. It is defined \
         like `api.new_operation`",
    ApiCalls10m "api.calls_10m" "API calls of the principal in 10 minutes",
    ApiOperations10m "api.operations_10m"
        "distinct operations that the principal called in 10 minutes",
    ApiNewOperations10m "api.new_operations_10m"
        "distinct new operations that the principal called in 10 minutes",
    ApiServices10m "api.services_10m" "distinct services that the principal called in 10 minutes",
    ApiRegions10m "api.regions_10m" "distinct regions that the principal called in 10 minutes",
    ApiDenied10m "api.denied_10m" "denied calls of the principal in 10 minutes",
    ApiDeniedOperations10m "api.denied_operations_10m"
        "distinct operations that were denied to the principal in 10 minutes",
    FloodVector "flood.vector"
        "the kind of flood that this flow is part of: 1 SYN, 2 UDP, 3 ICMP, 4 amplification, or 0 \
         for none",
    FloodPacketRate "flood.packet_rate" "packets per second of the flood, over 10 seconds",
    FloodMbitRate "flood.mbit_rate" "megabits per second of the flood, over 10 seconds",
    FloodUsualRate "flood.usual_rate" "the target's usual peak of such packets per second",
    FloodHosts "flood.hosts"
        "distinct hosts of the flooded /24 or /64 network, or 1 if one host is flooded",
    FloodReflectorPort "flood.reflector_port" "the port of the service that amplifies the flood",
    FloodSurge "flood.surge"
        "1 if this flow is part of a flood or of a burst that may become one. Such a flow does not \
         count for its source",
    AuthNewCountryForUser "auth.new_country_for_user"
        "1 if the account has not logged on from this country in 30 days, but from another one on \
         an earlier day",
    DstVendorService "dst.vendor_service"
        "1 if the server name belongs to a well-known vendor's update or telemetry service",
    AuthRealAccount "auth.real_account"
        "for a failed logon, 2 if the account has logged on before, and 1 if the log shows that it \
         exists; 0 for unknown names and for defaults such as root",
    FirstSeenNetwork "first_seen.network"
        "novelty of the source network of a logon or API call. It is 2 if the site first saw it \
         within the last hour, 1 if only this host or cloud account did, and otherwise 0",
    FirstSeenAccount "first_seen.account"
        "novelty of the account and type of a logon to a host. The values are those of \
         `first_seen.network`",
    FirstSeenClient "first_seen.client"
        "novelty of the client software of a cloud account. The values are those of \
         `first_seen.network`",
    FirstSeenProgram "first_seen.program"
        "novelty of a program that was started, also through sudo. The values are those of \
         `first_seen.network`",
    FirstSeenParent "first_seen.parent"
        "novelty of a program together with its parent. The values are those of \
         `first_seen.network`",
    FirstSeenChange "first_seen.change"
        "novelty of an added service, task, account or group, or of an API write. The values are \
         those of `first_seen.network`",
    FirstSeenDriver "first_seen.driver"
        "novelty of an installed kernel driver. The values are those of `first_seen.network`",
    FirstSeenRead "first_seen.read"
        "novelty of an API call that only reads. The values are those of `first_seen.network`",
    FirstSeenDenied "first_seen.denied"
        "novelty of a denied API call or a refused sudo command. The values are those of \
         `first_seen.network`",
    FirstSeenTarget "first_seen.target"
        "novelty of the target of outgoing RDP or of a failed internal logon. The values are those \
         of `first_seen.network`",
    FirstSeenVisitKinds "first_seen.visit_kinds"
        "how many of network, program, change, denied and target were new to the site during a \
         visit from a new network; 0 unless this event adds a value that is new to the site",
    AuthOwnDevice "auth.own_device"
        "1 if the account has logged on from the source within a day, and at most five others have",
    ProcessInternalUrls "process.internal_urls"
        "1 if the command line has URLs, and all name servers in the host's own DNS domain",
    AuthKnownHostsUser "auth.known_hosts_user"
        "for a successful logon, the distinct hosts that the account has logged on to before",
    ProcessPopularUrls "process.popular_urls"
        "1 if the command line has URLs, and Sysmon saw at least four hosts look up the server of \
         each within a day",
    AuthFailuresBeforeKnownLogon10m "auth.failures_before_known_logon_10m"
        "failed logons of the account from the source in the 10 minutes before its first logon. It \
         is 0 except for a failure that was delivered after that later logon",
    AuthFailuresBeforeKnownLogon1d "auth.failures_before_known_logon_1d"
        "failed logons of the account from the source in the day before its first logon. It is 0 \
         except for a failure that was delivered after that later logon",
    ApiWorkloadKey "api.workload_key"
        "1 if AWS issued the call's access key to a function, container, build or instance",
    ApiWorkloadKeyMoved "api.workload_key_moved"
        "1 if such a key was first used from another public network than that of this call",
    WebScriptClients "web.script_clients"
        "for a successful request to a script in an access log, the addresses that the script has \
         answered, up to 4",
    WebScriptLinked "web.script_linked"
        "1 if a request to this script has named another page of the site as its referrer",
    WebClientAssets "web.client_assets"
        "1 if this script's client, by address and user agent, has loaded an image, a style sheet \
         or JavaScript within a day",
}

impl WindowField {
    /// Returns the field's name in [`WINDOW_FIELDS`], without the prefix.
    pub const fn name(self) -> &'static str {
        let (name, _) = WINDOW_FIELDS[self as usize];
        name
    }

    /// Returns whether the field counts things. Sliding windows and sketches only estimate a count,
    /// so its value may still have a fraction.
    pub fn is_count(self) -> bool {
        const MEASURES: [&str; 12] = [
            "age",
            "baseline",
            "cv",
            "entropy",
            "followers",
            "interval",
            "rarity",
            "rate",
            "ratio",
            "regularity",
            "risk",
            "speed",
        ];
        !self.name().split(['.', '_']).any(|word| MEASURES.contains(&word))
    }
}

/// One event's window values, in the order of [`WINDOW_FIELDS`]. Fields that do not apply are 0.
#[derive(Clone, Copy, Debug, PartialEq, SmartDefault)]
pub struct WindowValues {
    /// The values, each in its field's native unit.
    #[default([0.0; WINDOW_FIELDS.len()])]
    pub values: [f32; WINDOW_FIELDS.len()],
}

impl WindowValues {
    /// Sets a field, unless it has a higher value.
    pub fn raise(&mut self, field: WindowField, value: f32) {
        self.set(field, value.max(self.get(field)));
    }

    pub const fn get(&self, field: WindowField) -> f32 {
        self.values[field as usize]
    }

    /// Returns whether the event is part of a flood, or of a burst that may become one.
    pub const fn is_flood_surge(&self) -> bool {
        self.get(WindowField::FloodSurge) > 0.0
    }

    /// Returns whether `event` looks like a device that retries an outdated password: a failed
    /// logon from the account's own device, at a rate too low for a guessing tool.
    pub fn is_old_password(&self, event: &Event) -> bool {
        // The built-in rules take this many failures in ten minutes for a tool.
        const TOOL_FAILURES: f32 = 60.0;

        let Body::Authentication(auth) = &event.body else { return false };
        auth.outcome == AuthOutcome::Failure
            && self.get(WindowField::AuthOwnDevice) > 0.0
            && self.get(WindowField::AuthFailuresSrc10m) < TOOL_FAILURES
    }

    pub const fn set(&mut self, field: WindowField, value: f32) {
        self.values[field as usize] = value;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Converts `src.flows_1m` to `SrcFlows1m`.
    fn variant_name(name: &str) -> String {
        name.split(['.', '_']).map(|part| part[..1].to_uppercase() + &part[1..]).collect()
    }

    #[test]
    fn enum_and_table_agree() {
        for (i, (name, meaning)) in WINDOW_FIELDS.iter().enumerate() {
            let field = WindowField::ALL[i];
            assert_eq!(field as usize, i);
            assert_eq!(format!("{field:?}"), variant_name(name));
            assert_eq!(WindowField::parse(name), Some(field));
            assert!(!meaning.is_empty());
        }
        assert_eq!(WindowField::parse("src.flows"), None);
    }

    #[test]
    fn values_are_set_by_field() {
        let mut w = WindowValues::default();
        w.set(WindowField::UploadRatio, 3.5);
        assert_eq!(w.get(WindowField::UploadRatio), 3.5);
        assert_eq!(w.values.iter().sum::<f32>(), 3.5);
    }
}
