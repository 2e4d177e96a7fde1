//! Finds records that were parsed but not analyzed, because no parser or rule covers their program.

use detection::rules::RuleSet;
use domain::event::Origin;
use domain::{Body, Event, EventBatch, EventClass, Text, Timestamp};
use std::collections::BTreeMap;
use text::truncate;

/// Programs that one input distinguishes: a server has some dozens that write to its log.
const MAX_KINDS: usize = 256;

/// The product and service under which all further programs are counted.
const OVERFLOW: (&str, &str) = ("other", "programs");

/// Characters of a program's name in reports and metrics.
const NAME_CHARS: usize = 80;

/// Linux programs for which the decoder has a parser. Their untyped records are those that the
/// parser found irrelevant, such as a closed connection.
#[rustfmt::skip]
const PARSED_PROGRAMS: &[&str] = &[
    "auditd", "cron", "crond", "dropbear", "login", "sshd", "su", "sudo",
    // Dovecot
    "dovecot", "imap-login", "pop3-login", "submission-login", "managesieve-login", "auth-worker",
    // Postfix
    "anvil", "bounce", "cleanup", "lmtp", "local", "master", "pickup", "pipe", "postfix-script",
    "postscreen", "qmgr", "scache", "smtp", "smtpd", "tlsmgr", "trivial-rewrite", "virtual",
];

/// Products whose parsers read a format that any program may use, and so know nothing about it.
const GENERAL_PRODUCTS: [&str; 2] = ["cef", "leef"];

/// Prefixes of programs that write to every host's syslog and are irrelevant to security. They are
/// counted without a warning, which would otherwise never clear.
const ROUTINE_PROGRAMS: [&str; 9] = [
    "linux anacron",
    "linux chronyd",
    "linux dbus",
    "linux dhclient",
    "linux networkmanager",
    "linux ntpd",
    "linux rsyslogd",
    "linux syslog-ng",
    "linux systemd",
];

/// Returns whether a name from [`UntypedCounts::unsupported`] is that of a housekeeping program.
pub fn is_routine(name: &str) -> bool {
    ROUTINE_PROGRAMS.iter().any(|prefix| name.starts_with(prefix))
}

/// Counts of the events without a class, by product and service.
#[derive(Clone, Debug, Default)]
pub struct UntypedCounts {
    counts: BTreeMap<(Text, Text), u64>,
}

impl UntypedCounts {
    pub fn observe(&mut self, batch: &EventBatch) {
        for event in batch.events.iter().filter(|event| event.class() == EventClass::Generic) {
            self.count((event.origin.product.clone(), event.origin.service.clone()), 1);
        }
    }

    pub fn add(&mut self, other: Self) {
        other.counts.into_iter().for_each(|(kind, count)| self.count(kind, count));
    }

    fn count(&mut self, kind: (Text, Text), count: u64) {
        let has_room = self.counts.len() < MAX_KINDS || self.counts.contains_key(&kind);
        let kind = if has_room { kind } else { (OVERFLOW.0.into(), OVERFLOW.1.into()) };
        *self.counts.entry(kind).or_default() += count;
    }

    /// Returns whether all events had a class.
    pub fn is_empty(&self) -> bool {
        self.counts.is_empty()
    }

    /// Returns the programs that no parser or rule covers with their counts, most frequent first.
    pub fn unsupported(&self, rules: &RuleSet) -> Vec<(String, u64)> {
        let unknown = self.counts.iter().filter(|((p, s), _)| !is_covered(p, s, rules));
        let name = |product, service| truncate(&format!("{product} {service}"), NAME_CHARS);
        let mut named: Vec<_> = unknown.map(|((p, s), count)| (name(p, s), *count)).collect();
        named.sort_by(|a, b| b.1.cmp(&a.1).then_with(|| a.0.cmp(&b.0)));
        named
    }
}

fn is_covered(product: &str, service: &str, rules: &RuleSet) -> bool {
    let routed = |service| {
        let origin = Origin::new(product, service);
        rules.routed_count(&Event::new(Timestamp::default(), origin, Body::Generic))
    };
    let has_parser = || {
        let mut parsers = rules.parsers().built_in();
        parsers.any(|parser| parser.log_sources().contains(&(product, service)))
    };

    let is_known = match product {
        "suricata" => true,
        // Keyword rules see every syslog line. That does not make a firewall's log analyzed.
        "linux" => PARSED_PROGRAMS.contains(&service) || routed(service) > routed(""),
        _ => routed(service) > 0,
    };
    // This comes last, because it loads every built-in parser.
    is_known || !GENERAL_PRODUCTS.contains(&product) && has_parser()
}
