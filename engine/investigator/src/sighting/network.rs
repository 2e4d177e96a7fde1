//! Reads the connections and the web requests that succeeded.

use super::{Action, Layer};
use crate::case::{Case, is_internal};
use domain::event::{Flow, Http, Protocol};
use domain::timeline::Parties;
use domain::{Body, Event, Host};
use features::server_names;
use incidents::investigation::StepKind;

/// The size from which a connection or a request has moved data.
const TRANSFER_BYTES: u64 = 1 << 20;

/// The ports that every host uses: DNS, the web, NTP and NetBIOS.
const ORDINARY_PORTS: [u16; 6] = [53, 80, 123, 137, 138, 443];

/// The ports of SSH, RPC, SMB, Remote Desktop and WinRM.
const ADMINISTRATION_PORTS: [u16; 6] = [22, 135, 445, 3_389, 5_985, 5_986];

/// The media types that Zeek gives to programs.
const PROGRAM_TYPES: [&str; 2] = ["application/x-dosexec", "application/x-executable"];

/// The parts of a page, which a browser loads by itself.
const ASSET_EXTENSIONS: [&str; 10] =
    ["css", "js", "png", "gif", "jpg", "jpeg", "svg", "ico", "woff", "woff2"];

const ARCHIVE_EXTENSIONS: [&str; 7] = ["zip", "tar", "gz", "tgz", "7z", "sql", "bak"];

/// The length of a connection that did more than load a page.
const LONG_FLOW_SECS: f64 = 60.0;

/// The way in which a connection runs, as seen from the organization.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    /// From an outsider, or from an inside attacker to one of its hosts.
    Inbound,
    /// To an outsider, or to an inside attacker.
    Outbound,
    Within,
}

impl Direction {
    fn of(event: &Event, Parties { source, destination, .. }: &Parties, case: &Case) -> Self {
        let is_own = |name: &str| is_internal(name) || case.victims.contains(name);
        let is_to_own = destination.is_empty() || event.is_dst_internal() || is_own(destination);
        if !is_own(source) || (case.attackers.contains(source) && is_to_own) {
            Self::Inbound
        } else if is_to_own && !case.attackers.contains(destination) {
            Self::Within
        } else {
            Self::Outbound
        }
    }
}

pub(super) fn read(event: &Event, mut parties: Parties, case: &Case) -> Option<Action> {
    let direction = Direction::of(event, &parties, case);
    let is_inbound = direction == Direction::Inbound;
    let name = event.server_name().filter(|name| matches!(Host::parse(name), Host::Name(_)));
    if !is_inbound && name.is_some_and(server_names::is_vendor_service) {
        return None;
    }

    let (kind, object) = match &event.body {
        Body::Flow(flow) => read_flow(event, flow, direction)?,
        Body::Http(http) if is_inbound => read_request_to_victim(http)?,
        Body::Http(http) => read_request_of_victim(http, name.is_some()),
        _ => (StepKind::Look, name?.to_owned()),
    };

    parties.host = if is_inbound { parties.destination.clone() } else { parties.source.clone() };
    parties.account = Default::default();
    if let Some(name) = name.filter(|_| !is_inbound) {
        parties.destination = super::clip(name).to_lowercase();
    }
    Some(Action::new(Layer::Network, kind, parties, &object))
}

fn read_flow(event: &Event, flow: &Flow, direction: Direction) -> Option<(StepKind, String)> {
    let port = event.dst.as_ref()?.port?;
    let sent = flow.sent().unwrap_or_default();
    let received = flow.received().unwrap_or_default();
    // A port scan opens connections without using them.
    let is_used = match flow.protocol {
        Protocol::Tcp => sent > 0 || (received > 0 && direction != Direction::Inbound),
        Protocol::Udp => received > 0,
        Protocol::Icmp | Protocol::Other => false,
    };
    if flow.is_failed() || !is_used {
        return None;
    }

    let is_inbound = direction == Direction::Inbound;
    let (leaving, arriving) = if is_inbound { (received, sent) } else { (sent, received) };
    let is_within = direction == Direction::Within;
    let is_channel = port == 80 && flow.service.is_none() && flow.duration >= Some(LONG_FLOW_SECS);
    let kind = match port {
        _ if is_within && !ADMINISTRATION_PORTS.contains(&port) => return None,
        _ if !is_within && leaving >= TRANSFER_BYTES && leaving > arriving => StepKind::Transfer,
        _ if ORDINARY_PORTS.contains(&port) && !is_channel => StepKind::Look,
        _ => StepKind::Connection,
    };
    Some((kind, format!("{port}/{}", flow.protocol.name())))
}

fn path(http: &Http) -> &str {
    http.uri.as_deref().unwrap_or_default().split('?').next().unwrap_or_default()
}

fn is_submission(http: &Http) -> bool {
    matches!(http.method.as_deref(), Some("POST" | "PUT" | "PATCH" | "DELETE"))
}

fn read_request_to_victim(http: &Http) -> Option<(StepKind, String)> {
    let path = path(http);
    let extension = path.rsplit_once('.').map_or("", |(_, extension)| extension);
    if ASSET_EXTENSIONS.contains(&extension) {
        return None;
    }

    let status = http.status?;
    let is_archive = status == 200 && ARCHIVE_EXTENSIONS.contains(&extension);
    let kind = if is_archive || http.response_bytes >= Some(TRANSFER_BYTES) {
        StepKind::Transfer
    } else if is_submission(http) {
        StepKind::Change
    } else {
        StepKind::Look
    };
    Some((kind, format!("{path} {status}")))
}

fn read_request_of_victim(http: &Http, has_name: bool) -> (StepKind, String) {
    // A browser submits a form from a page, and to a server with a name.
    let is_upload = is_submission(http) && !has_name && http.referrer.is_none();
    if http.mime.as_deref().is_some_and(|mime| PROGRAM_TYPES.contains(&mime)) {
        (StepKind::Download, path(http).to_owned())
    } else if is_upload || http.request_bytes >= Some(TRANSFER_BYTES) {
        (StepKind::Transfer, "upload".to_owned())
    } else {
        (StepKind::Look, http.host.as_deref().unwrap_or_default().to_owned())
    }
}
