//! Rate limits for traffic to a flooded address or network.
//!
//! They have their own table, in which each action request owns a chain and a set of the same name.
//! The chain's rules apply to the set's only element, which expires in the kernel. The next change
//! removes the chains and sets of expired limits.
//!
//! The last argument of `Nftables::run` says whether the command changes anything.

use super::Nftables;
use super::table::{address_of, read_objects};
use crate::action_request::ActionKey;
use crate::actions::format_minutes;
use crate::actions::reconcile::{Reconciler, reconcile};
use crate::actions::task::{ALREADY_EXPIRED, Attempt, Operation, UndoAttempt};
use crate::actions::traffic::RateLimit;
use crate::actions::{AppliedEffect, IoReply, IoRequest, Progress, UndoToken};
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy, format_net};
use ipnet::IpNet;
use std::collections::BTreeMap;
use std::sync::Arc;

const TABLE: &str = "inet watchfire-limits";

/// The hook priority: after the blocks, whose packets must not use up the limit, and before
/// connection tracking.
const PRIORITY: i32 = -299;

/// The number of rules of a limit. Each kind of packet has its own, so that a flood of one kind
/// does not starve the others.
const RULES: usize = 3;

const DAY_SECS: u32 = 86_400;

/// The objects of one limit.
#[derive(Default)]
struct Installed {
    has_set: bool,
    has_chain: bool,
    rules: usize,
    /// Seconds until expiry, or `None` after it.
    seconds: Option<u32>,
}

/// The limits in the table, by name.
type Limits = BTreeMap<String, Installed>;

/// Limits the SYNs, datagrams and pings to a network. Established TCP connections are unaffected.
pub(super) struct LimitRate {
    pub firewall: Nftables,
    pub limit: RateLimit,
    pub seconds: u32,
}

impl LimitRate {
    /// Installs the limit of `key`, or removes it unless `is_wanted`.
    fn reconcile(&self, key: &ActionKey, is_wanted: bool, replies: &[IoReply]) -> Progress<u32> {
        // `address_of` reduces the action request's key to 128 bits.
        let name = format!("limit-{:032x}", address_of(key).to_bits());
        let replies = self.firewall.place.classify_replies(replies);
        reconcile(&DesiredLimit { operation: self, name, is_wanted }, &replies)
    }

    /// Returns the commands that create the limit. They fail if a concurrent attempt came first.
    fn commands(&self, name: &str) -> String {
        let (ip, kind, icmp) = match self.limit.network {
            IpNet::V4(_) => ("ip", "ipv4_addr", "icmp"),
            IpNet::V6(_) => ("ip6", "ipv6_addr", "icmpv6"),
        };

        let network = format_net(self.limit.network);
        // nft rejects a number of seconds with many digits.
        let timeout = format!("{}d{}s", self.seconds / DAY_SECS, self.seconds % DAY_SECS);
        let mut commands = format!(
            "create set {TABLE} {name} {{ type {kind}; flags interval, timeout; }}\n\
             add element {TABLE} {name} {{ {network} timeout {timeout} }}\n\
             add chain {TABLE} {name} {{ type filter hook prerouting priority {PRIORITY}; }}\n"
        );

        let rate = self.limit.packets_per_second;
        let ping = format!("{icmp} type echo-request");
        let kinds: [&str; RULES] = ["tcp flags & (syn | ack) == syn", "meta l4proto udp", &ping];
        for packets in kinds {
            commands += &format!(
                "add rule {TABLE} {name} {ip} daddr @{name} {packets} \
                 limit rate over {rate}/second burst {rate} packets counter drop\n"
            );
        }
        commands
    }
}

impl Operation for LimitRate {
    /// During a flood, a limit also drops legitimate packets, such as those of an operator.
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        policy.check(&AffectedResource::Network(self.limit.network))
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        if self.seconds == 0 {
            return Progress::Failed(ALREADY_EXPIRED.to_owned());
        }

        let description = format!("{}: limit {}", attempt.actuator(), self.limit);
        self.reconcile(attempt.key(), true, replies).map(|left| AppliedEffect {
            expires: Some(attempt.expiry(left)),
            ..attempt.effect(description, UndoToken::Keyed)
        })
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        Some(self.reconcile(attempt.key, false, replies).map(|_| ()))
    }

    fn with_duration(&self, seconds: u32) -> Option<Arc<dyn Operation>> {
        Some(Arc::new(Self { firewall: self.firewall.clone(), limit: self.limit, seconds }))
    }

    fn describe(&self, actuator: &str) -> String {
        format!("Limit {} for {} on {actuator}", self.limit, format_minutes(self.seconds))
    }
}

/// The presence or absence of one limit. Its outcome is the number of seconds remaining.
struct DesiredLimit<'a> {
    operation: &'a LimitRate,
    name: String,
    is_wanted: bool,
}

impl Reconciler<Limits, u32> for DesiredLimit<'_> {
    fn read_request(&self) -> IoRequest {
        let arguments: Vec<_> =
            ["-j", "list", "table"].into_iter().chain(TABLE.split(' ')).collect();
        self.operation.firewall.run(&arguments, String::new(), false)
    }

    fn read(&self, reply: &IoReply) -> Result<Limits, String> {
        let mut limits = Limits::new();
        for object in read_objects(reply)? {
            if let Some(name) = object["set"]["name"].as_str() {
                let seconds = object["set"]["elem"][0]["elem"]["expires"].as_u64();
                let limit = limits.entry(name.into()).or_default();
                limit.has_set = true;
                limit.seconds = seconds.map(|seconds| u32::try_from(seconds).unwrap_or(u32::MAX));
            } else if let Some(name) = object["chain"]["name"].as_str() {
                limits.entry(name.into()).or_default().has_chain = true;
            } else if let Some(name) = object["rule"]["chain"].as_str() {
                limits.entry(name.into()).or_default().rules += 1;
            }
        }

        // `change` puts these names into commands unquoted, so keep only those of our own form.
        let is_key = |key: &str| key.bytes().all(|digit| digit.is_ascii_hexdigit());
        limits.retain(|name, _| name.strip_prefix("limit-").is_some_and(is_key));
        Ok(limits)
    }

    fn outcome(&self, observed: &Limits) -> Option<u32> {
        match observed.get(&self.name) {
            Some(limit) => limit.seconds.filter(|_| self.is_wanted && limit.rules == RULES),
            None => (!self.is_wanted).then_some(0),
        }
    }

    fn change(&self, observed: &Limits) -> Result<IoRequest, String> {
        let mut commands = format!("add table {TABLE}\n");
        for (name, limit) in observed {
            // This limit's own objects are unwanted or incomplete, or no change would be needed.
            let is_obsolete = *name == self.name || limit.seconds.is_none();
            if is_obsolete && limit.has_chain {
                commands += &format!("flush chain {TABLE} {name}\ndelete chain {TABLE} {name}\n");
            }
            if is_obsolete && limit.has_set {
                commands += &format!("delete set {TABLE} {name}\n");
            }
        }

        if self.is_wanted {
            commands += &self.operation.commands(&self.name);
        }
        Ok(self.operation.firewall.run(&["-f", "-"], commands, true))
    }

    /// Detects a concurrent change to the table, after which a rejected change is retried.
    fn has_conflict(&self, before: &Limits, after: &Limits) -> bool {
        before.keys().ne(after.keys())
    }
}
