//! The scripts of each website, and their clients. A web shell has one client, no page links to it,
//! and its client has no use for the site's images and style sheets.

use super::CrossShardState;
use crate::state::{Checkpointed, StateKind};
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{Http, file_name};
use domain::{Event, Timestamp};
use serde::{Deserialize, Serialize};

const SCRIPT_EXTENSIONS: [&str; 13] = [
    "ashx", "asmx", "asp", "aspx", "cfm", "cgi", "jsp", "jspx", "phar", "php", "php5", "php7",
    "phtml",
];

const ASSET_EXTENSIONS: [&str; 11] =
    ["css", "gif", "ico", "jpeg", "jpg", "js", "png", "svg", "webp", "woff", "woff2"];

/// The time for which a client counts as a browser after it has loaded an asset, in seconds.
const BROWSER_SECS: f64 = 86_400.0;

/// A path that the server has answered successfully.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct WebScript {
    /// The low bits of the hashes of its first clients, or 0.
    clients: [u32; 4],
    is_linked: bool,
}

impl Checkpointed for WebScript {
    const KIND: StateKind = StateKind::WebScript;
}

/// The time at which a client last loaded an asset.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct WebClient(Timestamp);

impl Checkpointed for WebClient {
    const KIND: StateKind = StateKind::WebClient;
}

fn without_query(uri: &str) -> &str {
    uri.split_once('?').map_or(uri, |(path, _)| path)
}

fn has_extension(path: &str, extensions: &[&str]) -> bool {
    file_name(path).rsplit_once('.').is_some_and(|(_, extension)| {
        extensions.iter().any(|known| known.eq_ignore_ascii_case(extension))
    })
}

/// Returns the path of the URL in a referrer.
fn referring_path(referrer: &str) -> Option<&str> {
    let (_, rest) = without_query(referrer).split_once("://")?;
    Some(rest.find('/').map_or("/", |slash| &rest[slash..]))
}

/// Returns a hash that is equal for requests which say the same about a page, or `None` for one
/// that says nothing.
pub(super) fn page_fact(event: &Event, http: &Http) -> Option<u64> {
    // A script keeps only its first few clients, so a few dozen groups of them are enough.
    const CLIENT_GROUPS: u64 = 64;

    let (Some(src), Some(uri), Some(200..=299 | 304)) = (&event.src, &http.uri, http.status) else {
        return None;
    };
    let path = without_query(uri);
    if has_extension(path, &ASSET_EXTENSIONS) {
        return None;
    }

    let server = event.dst.as_ref().map_or(0, |dst| dst.host.hash64());
    let page = mix64(server ^ hash_bytes(path.as_bytes()));
    if !has_extension(path, &SCRIPT_EXTENSIONS) {
        return Some(page);
    }
    let referrer = http.referrer.as_deref().and_then(referring_path).unwrap_or_default();
    Some(mix64(page ^ (src.host.hash64() % CLIENT_GROUPS)) ^ hash_bytes(referrer.as_bytes()))
}

impl CrossShardState {
    /// Records a request in an access log, and sets the fields of a successful one to a script.
    pub(super) fn update_web_script(
        &mut self,
        event: &Event,
        http: &Http,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let (Some(src), Some(uri), Some(200..=299 | 304)) = (&event.src, &http.uri, http.status)
        else {
            return;
        };
        let path = without_query(uri);
        let address = src.host.hash64();
        let agent = http.user_agent.as_deref().unwrap_or_default();
        let client = mix64(address ^ hash_bytes(agent.as_bytes()));
        if has_extension(path, &ASSET_EXTENSIONS) {
            *self.web_clients.touch_by(client, owner) = WebClient(event.time);
            return;
        }

        // The `Host` header is the client's choice, so only the logged server tells sites apart.
        let server = event.dst.as_ref().map_or(0, |dst| dst.host.hash64());
        let key_of = |path: &str| mix64(server ^ hash_bytes(path.as_bytes()));
        // Tools invent referrers, so one counts only if the site has served that page.
        let referrer = http.referrer.as_deref().and_then(referring_path);
        let is_linked = referrer
            .is_some_and(|page| page != path && self.web_scripts.get(key_of(page)).is_some());

        let key = key_of(path);
        let script = self.web_scripts.touch(key);
        if !has_extension(path, &SCRIPT_EXTENSIONS) {
            return;
        }
        let before = *script;
        script.is_linked |= is_linked;
        let own = address as u32 | 1;
        if let Some(slot) = script.clients.iter_mut().find(|known| [own, 0].contains(known)) {
            *slot = own;
        }
        let script = *script;
        if script != before {
            self.web_scripts.mark(key, owner);
        }

        let is_recent = |loaded: &WebClient| event.time.since(loaded.0).abs() <= BROWSER_SECS;
        let clients = script.clients.iter().filter(|known| **known != 0).count();
        window.set(WindowField::WebScriptClients, clients as f32);
        window.set(WindowField::WebScriptLinked, script.is_linked.into());
        window.set(
            WindowField::WebClientAssets,
            self.web_clients.peek(client).is_some_and(is_recent).into(),
        );
    }
}
