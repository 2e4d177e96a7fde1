//! Decides which hosts and accounts an event counts for.
//!
//! A `Pass` carries one event, and `Site::update` applies a closure to the counters of one profile.

use super::{Pass, Site};
use crate::features::Kind;
use crate::peers::is_service_account;
use crate::profile::{DEFAULT_GROUP, SERVICE_GROUP};
use domain::entity::Entity;
use domain::event::{AuthActivity, AuthOutcome, Authentication, Dns, Flow};
use domain::{Body, Endpoint, EntityId, Event, Host};
use std::net::IpAddr;

const DNS_PORT: u16 = 53;

/// The entity whose windows an event updates.
#[derive(Clone, Copy)]
pub(super) struct Subject {
    pub id: EntityId,
    pub kind: Kind,
    /// The peer group of a new profile, or `None` if the event does not show that the entity
    /// exists.
    pub new_group: Option<u8>,
}

/// Returns the subject for a host that gets a profile if it has none.
fn host(endpoint: &Endpoint) -> Subject {
    Subject {
        id: EntityId(endpoint.host.hash64()),
        kind: Kind::Host,
        new_group: Some(DEFAULT_GROUP),
    }
}

/// Returns the subject for a host that is counted only if it already has a profile.
fn known_host(endpoint: &Endpoint) -> Subject {
    Subject { new_group: None, ..host(endpoint) }
}

/// Returns whether an event is a connection or query without an answer, whose source may be forged.
pub(super) fn is_unanswered(event: &Event) -> bool {
    match &event.body {
        Body::Flow(flow) => flow.state.is_failed(),
        Body::Dns(dns) => dns.rcode.is_none(),
        _ => false,
    }
}

fn is_unicast(endpoint: &Endpoint) -> bool {
    let Host::Ip(ip) = endpoint.host else { return true };
    // The netmask is unknown, so a private address that ends in 255 counts as a broadcast.
    let is_broadcast = matches!(ip, IpAddr::V4(v4) if v4.octets()[3] == 255 && v4.is_private());
    let is_global_broadcast = matches!(ip, IpAddr::V4(v4) if v4.is_broadcast());
    !(ip.is_multicast() || ip.is_unspecified() || is_broadcast || is_global_broadcast)
}

impl Site {
    /// Counts an event for the profiles that it concerns. Scheduled logons, such as those of cron,
    /// and broadcast or multicast traffic count for none.
    /// A scheduled logon is no evidence of activity by the account's owner.
    pub(super) fn route(&mut self, pass: &mut Pass<'_>) {
        let event = pass.event;
        match (&event.body, &event.src, &event.dst) {
            (Body::Authentication(auth), ..) if auth.is_scheduled() => {}
            (Body::Authentication(auth), ..) => {
                self.route_logon_to_account(pass, auth);
                self.route_logon_to_host(pass, auth);
            }
            (_, Some(src), Some(dst)) if !is_unicast(src) || !is_unicast(dst) => {}
            (Body::Flow(flow), Some(src), Some(dst)) => self.route_flow(pass, flow, src, dst),
            (Body::Dns(dns), Some(src), dst) => self.route_query(pass, dns, src, dst.as_ref()),
            _ => {}
        }
    }

    /// Returns whether a host is internal, by its address or because it has a profile. The latter
    /// covers a site's public addresses, which get profiles from flows that mark them as local.
    fn is_internal(&self, endpoint: &Endpoint) -> bool {
        endpoint.host.is_internal() || self.profiles.position(host(endpoint).id).is_some()
    }

    fn route_flow(&mut self, pass: &mut Pass<'_>, flow: &Flow, src: &Endpoint, dst: &Endpoint) {
        let to_internal = pass.event.is_dst_internal();
        if pass.event.is_src_internal() {
            self.update(pass, host(src), |update, traits| {
                // A resolver's DNS traffic is that of its clients, not its own behavior.
                if !(traits.is_resolver && dst.port == Some(DNS_PORT)) {
                    update.outbound(flow, dst, to_internal);
                }
            });
        } else if to_internal {
            // A failed connection creates no profile, because a scan also tries unused addresses.
            let target = if flow.state.is_failed() { known_host(dst) } else { host(dst) };
            self.update(pass, target, |update, _| update.inbound(src, dst.port));
        }
    }

    /// Counts a query for its internal client, and marks the server that answered as a resolver.
    fn route_query(
        &mut self,
        pass: &mut Pass<'_>,
        dns: &Dns,
        src: &Endpoint,
        dst: Option<&Endpoint>,
    ) {
        let Some(name) = &dns.query else { return };
        if !pass.event.is_src_internal() && !self.is_internal(src) {
            return;
        }

        self.update(pass, host(src), |update, traits| {
            if !traits.is_resolver {
                update.query(dns, name);
            }
        });

        let Some(server) = dst else { return };
        let has_answered = dns.rcode.is_some() && server.host != src.host;
        // Workstations answer NetBIOS and LLMNR queries on other ports.
        if has_answered
            && server.port.is_none_or(|port| port == DNS_PORT)
            && self.is_internal(server)
            && let Some(position) = self.find(pass, host(server))
        {
            // A resolver's queries are not counted. Only a host that is still new can become one,
            // or a compromised host could hide its queries by answering one.
            let profile = self.profiles.update(position);
            profile.is_resolver |= !profile.is_established;
        }
    }

    fn route_logon_to_account(&mut self, pass: &mut Pass<'_>, auth: &Authentication) {
        let event = pass.event;
        let counts = match auth.activity {
            AuthActivity::Logoff => false,
            // Windows does not log the outcome of a logon with another account's credentials.
            AuthActivity::Switch => auth.outcome != AuthOutcome::Failure,
            _ => auth.outcome == AuthOutcome::Success,
        };

        if counts && let Some(name) = &event.user {
            let group = if is_service_account(name) { SERVICE_GROUP } else { DEFAULT_GROUP };
            let id = Entity::User(name.clone()).id();
            let account = Subject { id, kind: Kind::Account, new_group: Some(group) };
            self.update(pass, account, |update, traits| {
                update.logon_by_account(auth, traits.is_usual_hour)
            });
        }
    }

    /// Counts a logon for its source if that is internal, and otherwise for its destination.
    fn route_logon_to_host(&mut self, pass: &mut Pass<'_>, auth: &Authentication) {
        let event = pass.event;
        let (Some(src), Some(dst), AuthActivity::Logon) = (&event.src, &event.dst, auth.activity)
        else {
            return;
        };

        // A loopback source means that the logon came from the destination itself.
        let source = if src.host.is_loopback() { dst } else { src };
        match (auth.outcome, event.is_src_internal() || self.is_internal(src)) {
            (AuthOutcome::Success, true) => {
                self.update(pass, host(source), |update, _| update.logon_from_host(dst));
            }
            (AuthOutcome::Failure, true) => {
                self.update(pass, host(source), |update, _| update.failed_logon(auth, None));
            }
            (AuthOutcome::Failure, false) => {
                self.update(pass, host(dst), |update, _| update.failed_logon(auth, Some(src)));
            }
            (_, true) => {}
            // Other logons from outside count nothing, but create the host's profile, so that its
            // baseline begins before the first attack on it.
            _ => self.update(pass, host(dst), |_, _| ()),
        }
    }
}
