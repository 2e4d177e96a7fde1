//! Extracts the search terms of a flagged event.
//!
//! A finding keeps a limited number of terms, and their *rank* decides which ones stay.

use domain::context::{Attribute, Party};
use domain::entity::Entity;
use domain::event::{AuthOutcome, ExternalAlert, Value, file_name};
use domain::terms::{MAX_TERM_BYTES, TermKind, TermRank, Terms};
use domain::{Body, Event, Finding, Severity, Verdict};
use std::net::IpAddr;

/// The part of a command line that is searched for files and URLs.
const MAX_COMMAND_BYTES: usize = 2_048;

/// The longest signature ID (SID) that is shown, which leaves room for the signature's name.
const MAX_SID_BYTES: usize = 20;

/// Adds the terms of `event`, except those that `finding` has as its entity or target. Returns
/// whether `terms` changed.
pub(super) fn add(terms: &mut Terms, finding: &Finding, event: &Event, verdict: &Verdict) -> bool {
    let rank = TermRank::new(verdict.severity, event.time);
    let flood = features::floods::hit(verdict).and_then(features::floods::describe);
    let is_changed = flood.is_some_and(|(rank, text)| terms.add(TermKind::Flood, rank, &text));

    let mut collector = Collector { terms, rank, is_changed };
    for technique in verdict.rules.iter().filter_map(|hit| hit.technique.as_deref()) {
        collector.add(TermKind::Technique, technique);
    }
    collector.add_peers(finding, event);
    collector.add_body(event);
    for (name, value) in event.extra.iter() {
        collector.add_field(name, value);
    }
    collector.add_context(event);
    identity::observe(event, |kind, text| collector.add(kind, text));

    // A spray tries more names than fit. Accounts that logged on rank first, then those that
    // failed, and names that do not exist last.
    collector.rank = match &event.body {
        Body::Authentication(auth) if auth.invalid_user => TermRank::LAST,
        Body::Authentication(auth) if auth.outcome == AuthOutcome::Success => {
            TermRank::new(Severity::Critical, event.time)
        }
        Body::Authentication(_) => TermRank::new(verdict.severity.min(Severity::High), event.time),
        _ => rank,
    };
    collector.add_all(TermKind::User, &event.user);
    collector.is_changed
}

/// Adds terms of one rank.
struct Collector<'a> {
    terms: &'a mut Terms,
    rank: TermRank,
    is_changed: bool,
}

impl Collector<'_> {
    fn add(&mut self, kind: TermKind, text: &str) {
        // Windows and Zeek write a dash for a missing value.
        self.is_changed |= text != "-" && self.terms.add(kind, self.rank, text);
    }

    fn add_all(&mut self, kind: TermKind, texts: impl IntoIterator<Item = impl AsRef<str>>) {
        for text in texts {
            self.add(kind, text.as_ref());
        }
    }

    /// Adds the ends of an event that are neither the finding's entity nor its target.
    fn add_peers(&mut self, finding: &Finding, event: &Event) {
        // The target of a query or a proxied request is the name, not the resolver or proxy.
        let is_dst_target = !matches!(event.body, Body::Dns(_)) && !event.is_proxied();
        let dst = if is_dst_target { None } else { event.dst.as_ref() };

        for end in event.src.iter().chain(dst) {
            if !matches!(&finding.entity, Entity::Host(own) if *own == end.host) {
                self.add(TermKind::Peer, &end.host.to_string());
            }
        }
    }

    /// Adds the source's country, and the searchable attributes that enrichment has added.
    fn add_context(&mut self, event: &Event) {
        self.add_all(TermKind::Country, features::geo::country(event));

        let (_, added) = domain::context::split(event);
        if added.is_empty() {
            return;
        }
        for domain::context::Searchable { attribute, kind, .. } in Attribute::SEARCHABLE {
            for party in Party::ALL {
                let Some(value) = attribute.get(event, party) else { continue };
                // The rank tells `Terms::source_countries` which countries to leave out.
                if kind == TermKind::Country && party != Party::Source {
                    self.is_changed |= self.terms.add(kind, TermRank::LAST, &value);
                } else {
                    self.add(kind, &value);
                }
            }
        }
    }

    fn add_body(&mut self, event: &Event) {
        if let Some(name) = event.server_name() {
            self.add_domain(name);
        }

        match &event.body {
            Body::Dns(dns) => {
                if let Some(name) = &dns.query {
                    self.add_domain(name);
                }
                let addresses =
                    dns.answers.iter().filter(|answer| answer.parse::<IpAddr>().is_ok());
                self.add_all(TermKind::Peer, addresses);
            }
            Body::Tls(tls) => self.add_all(TermKind::Hash, &tls.ja3),
            Body::File(file) => {
                self.add_all(TermKind::File, file.name.as_deref().map(file_name));
                let hashes = [&file.md5, &file.sha1, &file.sha256];
                self.add_all(TermKind::Hash, hashes.into_iter().flatten());
            }
            Body::Finding(alert) => self.add(TermKind::Signature, &signature(alert)),
            _ => {}
        }
    }

    /// Adds a domain. A long one keeps its end, which identifies the owner.
    fn add_domain(&mut self, name: &str) {
        let start = name.ceil_char_boundary(name.len().saturating_sub(MAX_TERM_BYTES));
        self.add(TermKind::Domain, name[start..].trim_end_matches('.'));
    }

    fn add_field(&mut self, name: &str, value: &Value) {
        let text = match value {
            Value::Text(text) => text.as_str(),
            Value::List(items) => {
                for item in items.iter() {
                    self.add_field(name, item);
                }
                return;
            }
            _ => return,
        };

        match name {
            "User" | "SubjectUserName" | "TargetUserName" => self.add(TermKind::User, text),
            "Image" | "NewProcessName" | "ProcessName" | "ParentImage" | "ParentProcessName"
            | "SourceImage" | "TargetImage" | "exe" => self.add(TermKind::Process, file_name(text)),
            "TargetFilename" | "ImageLoaded" | "RelativeTargetName" | "fileinfo.filename" => {
                self.add(TermKind::File, file_name(text));
            }
            "QueryName" | "DestinationHostname" | "http.hostname" | "tls.sni" | "dns.rrname" => {
                self.add_domain(text);
            }
            // Sysmon writes `MD5=…,SHA256=…`.
            "Hashes" | "Hash" | "fileinfo.md5" | "fileinfo.sha1" | "fileinfo.sha256"
            | "tls.ja3.hash" => {
                let hashes = text.split(',').filter_map(|entry| entry.rsplit('=').next());
                self.add_all(TermKind::Hash, hashes);
            }
            "CommandLine" | "ScriptBlockText" | "ImagePath" | "ServiceFileName" | "Details" => {
                self.add_command(&text[..text.floor_char_boundary(MAX_COMMAND_BYTES)]);
            }
            _ => {}
        }
    }

    /// Adds the host in the authority of a URL or UNC path.
    fn add_server(&mut self, authority: &str) {
        // A URL may have a password before the host, which must not be replicated.
        let server = authority.rsplit('@').next().unwrap_or(authority);
        let host = server.split(':').next().unwrap_or(server);

        if host.parse::<IpAddr>().is_err() && host.contains('.') {
            self.add_domain(host);
        } else {
            self.add(TermKind::Peer, host);
        }
    }

    /// Adds the servers and files that a command names.
    fn add_command(&mut self, command: &str) {
        let is_separator = |c: char| c.is_whitespace() || "\"'`,;|&()<>=?".contains(c);
        for word in command.split(is_separator).filter(|word| word.contains('.')) {
            let remote = word.split_once("://").map(|(_, rest)| rest).or(word.strip_prefix(r"\\"));
            let mut path = word;
            if let Some(remote) = remote {
                let (server, rest) = remote.split_once(['/', '\\']).unwrap_or((remote, ""));
                self.add_server(server);
                path = rest;
            }

            let name = file_name(path);
            if name.parse::<IpAddr>().is_ok() {
                self.add(TermKind::Peer, name);
            } else if name.rsplit_once('.').is_some_and(|(_, suffix)| is_extension(suffix)) {
                self.add(TermKind::File, name);
            }
        }
    }
}

/// Returns whether this is the extension of a program, script, archive or dump. Other words of a
/// command are left out, because they may be secrets.
fn is_extension(text: &str) -> bool {
    const KNOWN: [&str; 30] = [
        "exe", "dll", "sys", "scr", "msi", "lnk", "hta", "bat", "cmd", "ps1", "psm1", "vbs", "js",
        "sct", "jar", "sh", "py", "pl", "php", "so", "elf", "bin", "zip", "rar", "7z", "gz", "iso",
        "dmp", "dit", "kirbi",
    ];
    KNOWN.iter().any(|known| known.eq_ignore_ascii_case(text))
}

/// Returns an alert's name with its number, which truncation must not remove.
fn signature(alert: &ExternalAlert) -> String {
    let is_number = |id: &&str| id.len() <= MAX_SID_BYTES && id.parse::<u64>().is_ok();
    let sid = alert.rule_id.as_deref().filter(is_number);
    let sid = sid.map_or_else(String::new, |sid| format!(" (SID {sid})"));
    let name = &alert.name[..alert.name.floor_char_boundary(MAX_TERM_BYTES - sid.len())];
    format!("{name}{sid}")
}
