//! Human-readable descriptions of feature columns. Rules and machine formats use the names.

use crate::schema::{ACCOUNT, HABITS, HOUR, RISK, WEEKDAY};

/// Column descriptions. They have no article and are the same for every event class.
const COLUMNS: &[(&str, &str)] = &[
    // Flows.
    ("duration", "duration in seconds"),
    ("orig_bytes", "bytes sent by the client"),
    ("resp_bytes", "bytes sent by the server"),
    ("missed_bytes", "bytes missing from the capture"),
    ("orig_packets", "packets sent by the client"),
    ("orig_ip_bytes", "bytes sent by the client with headers"),
    ("resp_packets", "packets sent by the server"),
    ("resp_ip_bytes", "bytes sent by the server with headers"),
    ("orig_packet_size", "mean bytes in a packet of the client"),
    ("resp_packet_size", "mean bytes in a packet of the server"),
    ("history_length", "length of the packet history"),
    ("upload_ratio", "bytes sent for each byte received"),
    ("flows_1m", "connections of the source in the last minute"),
    ("failed_ratio_1m", "failed share of the source's connections in the last minute"),
    ("hosts_10m", "hosts tried by the source in 10 minutes"),
    ("ports_1m", "ports tried by the source on all hosts in the last minute"),
    ("pair_interval", "mean seconds between contacts with this service"),
    ("pair_interval_cv", "irregularity of contacts with this service (0 is clockwork)"),
    ("protocol", "protocol"),
    ("service", "service"),
    ("state", "connection state"),
    ("history", "packet history"),
    ("port", "destination port"),
    // DNS.
    ("query_length", "characters in the name asked for"),
    ("labels", "labels in the name asked for"),
    ("query_entropy", "randomness of the name asked for (bits a character)"),
    ("digit_ratio", "share of digits in the name asked for"),
    ("answers", "answers received"),
    ("rtt", "seconds until the answer"),
    ("queries_10m", "DNS queries of the source in 10 minutes"),
    ("nxdomain_ratio_10m", "share of the source's DNS queries in 10 minutes that found no name"),
    ("subdomains_10m", "subdomains of this domain asked for by the source in 10 minutes"),
    ("qtype", "query type"),
    ("rcode", "response code"),
    ("tld", "top-level domain"),
    // HTTP.
    ("uri_length", "characters in the URI"),
    ("request_bytes", "bytes in the request's body"),
    ("response_bytes", "bytes in the response's body"),
    ("host_length", "characters in the host's name"),
    ("uri_entropy", "randomness of the URI (bits a character)"),
    ("user_agent_length", "characters in the user agent"),
    ("hosts_ua_10m", "hosts that the source asked with this user agent in 10 minutes"),
    ("method", "method"),
    ("status", "status code"),
    ("mime", "content type"),
    ("user_agent", "user agent"),
    // TLS.
    ("server_name_length", "characters in the server's name"),
    ("server_name_entropy", "randomness of the server's name (bits a character)"),
    ("subject_length", "characters in the certificate's subject"),
    ("version", "TLS version"),
    ("cipher", "cipher suite"),
    ("established", "success of the handshake"),
    ("validation", "validity of the certificate"),
    ("issuer", "issuer of the certificate"),
    ("ja3", "client fingerprint (JA3)"),
    // Authentications.
    ("attempts", "attempts in this record"),
    ("failures_src_10m", "failed logons from the source in 10 minutes"),
    ("failures_user_10m", "failed logons of the account in 10 minutes"),
    ("users_src_10m", "accounts tried from the source in 10 minutes"),
    ("hosts_user_1h", "hosts that the account was on in the last hour"),
    ("hour_rarity", "rarity of this hour for the account (bits)"),
    (RISK, "suspicion left by the account's latest logons (0 is none)"),
    ("activity", "activity"),
    ("outcome", "outcome"),
    ("invalid_user", "unknown account"),
    ("client", "client software"),
    (ACCOUNT, "account"),
    ("account_host", "host logged on to"),
    ("account_source", "source of the logon"),
    ("account_country", "country of the logon"),
    ("account_doing", "activity with its service and method"),
    (HOUR, "hour of the day"),
    (WEEKDAY, "day of the week"),
    (HABITS, "habits of the account"),
    // Processes.
    ("command_length", "characters in the command line"),
    ("command_entropy", "randomness of the command line (bits a character)"),
    ("longest_word", "characters in the longest word of the command line"),
    ("signs_ratio", "share of signs in the command line"),
    ("new_on_host", "first start of the program on this host within a day (1 is yes)"),
    ("program_followers", "share of hosts that start this program"),
    ("program", "program"),
    ("started_by", "program with the one that started it"),
    ("folder", "folder of the program"),
    ("runs_as", "program with the kind of account"),
    ("integrity", "rights of the process"),
    // All other records.
    ("record_length", "bytes in the record"),
    ("fields", "fields beyond the common ones"),
    ("name", "name of the event"),
    ("kind", "kind of event"),
    ("shape", "set of fields"),
];

/// Returns the description of a column, or `None` if it is not in a built-in schema.
pub fn describe_column(name: &str) -> Option<&'static str> {
    COLUMNS.iter().find(|c| c.0 == name).map(|c| c.1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::features::schemas;
    use domain::EventClass;
    use std::collections::BTreeSet;

    #[test]
    fn every_column_has_distinct_description() {
        let mut names = BTreeSet::new();
        for schema in EventClass::ALL.map(schemas::for_class) {
            let columns = (0..schema.width()).map(|c| schema.column(c).to_owned());
            names.extend(columns);
        }
        let listed: BTreeSet<String> = COLUMNS.iter().map(|c| c.0.to_owned()).collect();
        assert_eq!(listed, names, "left: columns with words; right: columns of the schemas");
        let words: BTreeSet<&str> = COLUMNS.iter().map(|c| c.1).collect();
        assert_eq!(words.len(), COLUMNS.len(), "no words twice");
        assert!(words.iter().all(|w| !w.is_empty() && !w.contains(',')), "they stand in lists");
    }
}
