//! Finds records that were parsed but not analyzed, because no parser or rule covers their program.

use domain::event::Origin;
use domain::{Body, Event, EventBatch, EventClass, Text, Timestamp};
use formatting::truncate;
use rules::RuleSet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Programs that one input distinguishes: a server has some dozens that write to its log.
const MAX_KINDS: usize = 256;

/// The product and service under which all further programs are counted.
const OVERFLOW_PRODUCT: &str = "other";
const OVERFLOW_SERVICE: &str = "programs";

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

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Program {
    product: Text,
    service: Text,
}

/// Counts of the events without a class, by product and service. Nodes send them in responses.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct UntypedCounts {
    counts: BTreeMap<Program, u64>,
}

impl UntypedCounts {
    pub fn observe(&mut self, batch: &EventBatch) {
        for event in batch.events.iter().filter(|event| event.class() == EventClass::Generic) {
            let Origin { product, service, .. } = &event.origin;
            self.count(Program { product: product.clone(), service: service.clone() }, 1);
        }
    }

    pub fn add(&mut self, other: Self) {
        for (program, count) in other.counts {
            self.count(program, count);
        }
    }

    fn count(&mut self, mut program: Program, count: u64) {
        if self.counts.len() >= MAX_KINDS && !self.counts.contains_key(&program) {
            program =
                Program { product: OVERFLOW_PRODUCT.into(), service: OVERFLOW_SERVICE.into() };
        }
        *self.counts.entry(program).or_default() += count;
    }

    /// Returns whether all events had a class.
    pub fn is_empty(&self) -> bool {
        self.counts.is_empty()
    }

    /// Returns the programs that no parser or rule covers with their counts, most frequent first.
    pub fn unsupported(&self, rules: &RuleSet) -> Vec<(String, u64)> {
        let mut programs = Vec::new();
        for (Program { product, service }, count) in &self.counts {
            if !is_covered(product, service, rules) {
                programs.push((truncate(&format!("{product} {service}"), NAME_CHARS), *count));
            }
        }

        programs.sort_by(|(name, count), (other_name, other_count)| {
            other_count.cmp(count).then_with(|| name.cmp(other_name))
        });
        programs
    }
}

/// Returns whether a parser or a rule is meant for the records of this program.
fn is_covered(product: &str, service: &str, rules: &RuleSet) -> bool {
    // The number of rules that would be evaluated on an empty event of this service.
    let routed = |service| {
        let origin = Origin::new(product, service);
        rules.routed_count(&Event::new(Timestamp::default(), origin, Body::Generic))
    };
    let has_parser = || {
        let mut parsers = rules.parsers().built_in();
        parsers.any(|parser| parser.log_sources().contains(&(product, service)))
    };

    let is_known = match product {
        // Suricata has a parser, so its untyped records are housekeeping such as statistics.
        "suricata" => true,
        // The model of destinations reads these logs.
        "zeek" if matches!(service, "pe" | "x509") => true,
        // Keyword rules see every syslog line, whatever its program. So a program is covered only
        // if it gets more rules than a line without a service does.
        "linux" => PARSED_PROGRAMS.contains(&service) || routed(service) > routed(""),
        _ => routed(service) > 0,
    };
    // This comes last, because it loads every built-in parser.
    is_known || !GENERAL_PRODUCTS.contains(&product) && has_parser()
}
