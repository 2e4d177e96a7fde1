//! Renders event tokens as English phrases.
//!
//! These phrases let an analyst read a token and its history in an explanation.
//!
//! A token packs a few small numbers, its *components*, such as a flow's protocol, state and class
//! of port. The tables here are indexed by those numbers, which `tokens` assigns.

use crate::block::Token;
use crate::schema::Schema;
use crate::tokens::{parts, values};
use formatting::{list, number};

/// Placeholder for a token's last component when the grouped events differ in it.
const DIFFERENT: Token = Token::MAX;

/// Maximum number of groups named in a history. More would obscure the first.
const MAX_GROUPS: usize = 3;

/// Singular and plural forms.
type Forms = [&'static str; 2];

const PROTOCOLS: [Forms; 4] = [
    ["TCP connection", "TCP connections"],
    ["UDP flow", "UDP flows"],
    ["ICMP flow", "ICMP flows"],
    ["non-TCP/UDP/ICMP flow", "non-TCP/UDP/ICMP flows"],
];
const TCP: Token = 0;
const ICMP: Token = 2;

const PORTS: [Forms; 16] = [
    [" without a port"; 2],
    [" to port 53 (DNS)"; 2],
    [" to port 80 or 8080"; 2],
    [" to port 443"; 2],
    [" to port 22"; 2],
    [" to port 123 (NTP)"; 2],
    [" to a mail port", " to mail ports"],
    [" to an SMB or RPC port", " to SMB or RPC ports"],
    [" to a remote desktop port", " to remote desktop ports"],
    [" to a DHCP port", " to DHCP ports"],
    [" to a NetBIOS, LLMNR, mDNS or SSDP port", " to NetBIOS, LLMNR, mDNS or SSDP ports"],
    [" to a Kerberos or LDAP port", " to Kerberos or LDAP ports"],
    [" to a Telnet port", " to Telnet ports"],
    [" to an unclassified port below 1024", " to unclassified ports below 1024"],
    [" to a registered port", " to registered ports"],
    [" to an ephemeral port", " to ephemeral ports"],
];

const QUERIES: [&str; 8] = [
    "",
    " of type A",
    " of type AAAA",
    " of type PTR",
    " of type TXT",
    " of type SRV",
    " of type CNAME",
    " of an unclassified type",
];
const ANSWERS: [&str; 4] = [
    " without a recorded response",
    " that returned NOERROR",
    " that returned NXDOMAIN",
    " that returned an error",
];
const LENGTHS: [Forms; 4] = [
    [" with a short name", " with short names"],
    [" with a medium-length name", " with medium-length names"],
    [" with a long name", " with long names"],
    [" with a very long name", " with very long names"],
];

const METHODS: [&str; 6] = ["", "GET ", "POST ", "HEAD ", "PUT ", "other "];
const STATUSES: [&str; 6] = [
    " without a response",
    " that returned 1xx",
    " that returned 2xx",
    " that returned 3xx",
    " that returned 4xx",
    " that returned 5xx",
];
const CONTENTS: [&str; 6] = [
    "",
    " with text",
    " with image data",
    " with JSON",
    " with application data",
    " with other data",
];

const VERSIONS: [&str; 3] = ["TLS", "TLS 1.2 or 1.3", "legacy TLS"];
const HANDSHAKES: [&str; 3] = ["", "established ", "failed "];
const CERTIFICATES: [Forms; 3] = [
    [""; 2],
    [" with a valid certificate", " with valid certificates"],
    [" with an invalid certificate", " with invalid certificates"],
];
/// Port 443, other ports below 1024, registered ports and ephemeral ports.
const TLS_PORTS: [Forms; 4] = [PORTS[3], PORTS[13], PORTS[14], PORTS[15]];

const OUTCOMES: [&str; 3] = ["successful ", "failed ", ""];
const ACTIVITIES: [Forms; 3] =
    [["logon", "logons"], ["logoff", "logoffs"], ["account switch", "account switches"]];
const CREDENTIALS: [&str; 4] =
    ["", " with a password", " with a public key", " with other credentials"];

/// Events that one phrase describes.
struct EventGroup {
    components: Vec<Token>,
    count: usize,
}

/// Describes `count` events with the same token, such as "3 failed logons with a password".
pub fn describe_events(schema: &Schema, token: Token, count: usize) -> String {
    describe_group(schema, &token_components(schema, token), count)
}

/// Describes a history by grouping equal tokens: "8 refused or aborted TCP connections to
/// registered ports and a DNS query". If there are too many groups, those that differ only in
/// the last component are merged.
pub fn describe_history(schema: &Schema, history: &[Token]) -> String {
    let mut groups: Vec<EventGroup> = Vec::new();
    // Iterate newest first, so that the most recent group wins ties.
    for components in history.iter().rev().map(|&token| token_components(schema, token)) {
        match groups.iter_mut().find(|group| group.components == components) {
            Some(group) => group.count += 1,
            None => groups.push(EventGroup { components, count: 1 }),
        }
    }

    if groups.len() > MAX_GROUPS {
        groups = merge_groups(groups);
    }
    groups.sort_by_key(|group| std::cmp::Reverse(group.count));

    let rest: usize = groups.iter().skip(MAX_GROUPS).map(|group| group.count).sum();
    let mut words: Vec<_> = groups
        .iter()
        .take(MAX_GROUPS)
        .map(|group| describe_group(schema, &group.components, group.count))
        .collect();
    if rest > 0 {
        words.push(format!("{} more", number(rest as u64)));
    }
    list(&words)
}

/// Merges groups that differ only in their last component.
fn merge_groups(groups: Vec<EventGroup>) -> Vec<EventGroup> {
    let mut merged: Vec<EventGroup> = Vec::new();
    for group in groups {
        let last = group.components.len() - 1;
        match merged.iter_mut().find(|other| other.components[..last] == group.components[..last]) {
            Some(other) => {
                other.components[last] = DIFFERENT;
                other.count += group.count;
            }
            None => merged.push(group),
        }
    }
    merged
}

/// Returns a token's components, or the token itself if they are unknown.
fn token_components(schema: &Schema, token: Token) -> Vec<Token> {
    let parts = parts(schema);
    if parts.is_empty() { vec![token] } else { values(parts, token) }
}

fn describe_group(schema: &Schema, components: &[Token], count: usize) -> String {
    // The index of the singular or the plural in `Forms`.
    let form = usize::from(count != 1);
    let phrase = match (schema.name.as_str(), components) {
        ("flow", &[protocol, state, port]) => flow(form, protocol, state, port),
        ("dns", &[kind, answer, length]) => {
            let queries = ["DNS query", "DNS queries"][form];
            let kind = word(&QUERIES, kind);
            let answer = word(&ANSWERS, answer);
            format!("{queries}{kind}{}{answer}", forms(&LENGTHS, length, form))
        }
        ("http", &[method, status, content]) => {
            let requests = ["request", "requests"][form];
            let method = word(&METHODS, method);
            let status = word(&STATUSES, status);
            format!("HTTP {method}{requests}{status}{}", word(&CONTENTS, content))
        }
        ("tls", &[version, handshake, certificate, port]) => {
            let sessions = ["session", "sessions"][form];
            let handshake = word(&HANDSHAKES, handshake);
            let version = word(&VERSIONS, version);
            let certificate = forms(&CERTIFICATES, certificate, form);
            format!("{handshake}{version} {sessions}{}{certificate}", ports(&TLS_PORTS, port, form))
        }
        ("authentication", &[activity, outcome, unknown, method]) => {
            let outcome = word(&OUTCOMES, outcome);
            let activity = forms(&ACTIVITIES, activity, form);
            let user =
                if unknown == 1 { [" as an unknown user", " as unknown users"][form] } else { "" };
            format!("{outcome}{activity}{}{user}", word(&CREDENTIALS, method))
        }
        (_, &[DIFFERENT]) => "events of different types".to_owned(),
        (_, components) => {
            let kind = components.first().copied().unwrap_or_default();
            format!("{} of type {kind}", ["event", "events"][form])
        }
    };

    match count {
        1 => format!("{} {phrase}", article(&phrase)),
        _ => format!("{} {phrase}", number(count as u64)),
    }
}

fn flow(form: usize, protocol: Token, state: Token, port: Token) -> String {
    let (prefix, suffix) = match state {
        0 if protocol == TCP => ("established ", ""),
        0 => ("answered ", ""),
        1 => ("unanswered ", ""),
        2 => ("refused or aborted ", ""),
        _ => ("", " in an unknown state"),
    };
    let port = match (protocol, port) {
        // The ICMP "port" is a code, which is nearly always 0.
        (ICMP, 0 | DIFFERENT) => "",
        (ICMP, _) => " with a code",
        _ => ports(&PORTS, port, form),
    };
    format!("{prefix}{}{port}{suffix}", forms(&PROTOCOLS, protocol, form))
}

fn ports(table: &[Forms], port: Token, form: usize) -> &'static str {
    if port == DIFFERENT { " to different ports" } else { forms(table, port, form) }
}

/// Looks up a component's phrase. Returns an empty string if the events differ in it.
fn word(table: &[&'static str], part: Token) -> &'static str {
    table.get(usize::from(part)).copied().unwrap_or_default()
}

fn forms(table: &[Forms], part: Token, form: usize) -> &'static str {
    table.get(usize::from(part)).map_or("", |forms| forms[form])
}

/// Chooses the article by pronunciation: "an HTTP request", "a UDP flow".
fn article(words: &str) -> &'static str {
    let vowel = words.starts_with(['a', 'e', 'i', 'o', 'u', 'I']) || words.starts_with("HTTP");
    if vowel { "an" } else { "a" }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schemas;
    use crate::tokens;
    use domain::EventClass;
    use domain::event::{AuthOutcome, Authentication, ConnState, Dns, Flow, Http, Protocol};
    use std::collections::BTreeMap;

    #[test]
    fn every_token_has_distinct_phrase() {
        for schema in EventClass::ALL.map(schemas::for_class) {
            for count in [1, 2] {
                let mut seen = BTreeMap::new();
                for token in 0..schema.tokens {
                    let words = describe_events(&schema, token, count);
                    let is_numbered = words.contains(&format!("of type {token}"));
                    let known = !is_numbered && !words.contains("  ");
                    assert!(known, "{}: {words}", schema.name);
                    let other = seen.insert(words.clone(), token);
                    // ICMP codes are not ports, so their tokens may share a phrase.
                    assert!(
                        other.is_none() || words.contains("ICMP"),
                        "{other:?} {token}: {words}"
                    );
                }
            }
        }
    }

    fn tcp(state: ConnState, port: u16) -> Token {
        tokens::flow(&Flow { protocol: Protocol::Tcp, state, ..Flow::default() }, Some(port))
    }

    #[test]
    fn tokens_render_as_natural_phrases() {
        let flows = schemas::for_class(EventClass::Flow);
        let one = "a refused or aborted TCP connection to a registered port";
        assert_eq!(describe_events(&flows, tcp(ConnState::REJ, 3_306), 1), one);
        let dns = Dns {
            qtype: Some("TXT".into()),
            rcode: Some("NXDOMAIN".into()),
            query: Some("a".repeat(40).into()),
            ..Dns::default()
        };
        let words = describe_events(&schemas::for_class(EventClass::Dns), tokens::dns(&dns), 1);
        assert_eq!(words, "a DNS query of type TXT with a long name that returned NXDOMAIN");
        let http = Http { method: Some("POST".into()), status: Some(404), ..Http::default() };
        let words = describe_events(&schemas::for_class(EventClass::Http), tokens::http(&http), 1);
        assert_eq!(words, "an HTTP POST request that returned 4xx");
        let logon = Authentication {
            outcome: AuthOutcome::Failure,
            invalid_user: true,
            method: Some("password".into()),
            ..Authentication::default()
        };
        let logons = schemas::for_class(EventClass::Authentication);
        let words = describe_events(&logons, tokens::authentication(&logon), 3);
        assert_eq!(words, "3 failed logons with a password as unknown users");
    }

    #[test]
    fn history_is_grouped_and_merged() {
        let flows = schemas::for_class(EventClass::Flow);
        let [rejected, done] = [ConnState::REJ, ConnState::SF];
        let mut history = vec![tcp(done, 443), tcp(rejected, 3_306), tcp(rejected, 3_306)];
        let ports = "2 refused or aborted TCP connections to registered ports";
        let one = "an established TCP connection to port 443";
        assert_eq!(describe_history(&flows, &history), format!("{ports} and {one}"));
        history.extend([22, 25, 40_000].map(|port| tcp(rejected, port)));
        let ports = "5 refused or aborted TCP connections to different ports";
        assert_eq!(describe_history(&flows, &history), format!("{ports} and {one}"));
        let table = Schema { name: "commands".into(), tokens: 90, ..flows };
        assert_eq!(
            describe_history(&table, &[7, 7, 8]),
            "2 events of type 7 and an event of type 8"
        );
        assert_eq!(describe_history(&table, &[1, 2, 3, 4]), "4 events of different types");
    }
}
