//! Classifies the server names of web requests and TLS sessions.

use crate::rows;
use domain::Host;

/// Top-level domains that the public DNS does not delegate to servers. `arpa` covers `home.arpa`.
const PRIVATE_DOMAINS: [&str; 8] =
    ["arpa", "corp", "home", "internal", "lan", "local", "localdomain", "svc"];

/// Domains under which anyone can get a name.
const SHARED_DOMAINS: [&str; 20] = [
    "appspot.com",
    "azureedge.net",
    "azurefd.net",
    "azurewebsites.net",
    "cloudfront.net",
    "cloudfunctions.net",
    "duckdns.org",
    "fastly.net",
    "github.io",
    "herokuapp.com",
    "netlify.app",
    "ngrok-free.app",
    "ngrok.io",
    "on.aws",
    "pages.dev",
    "run.app",
    "trycloudflare.com",
    "vercel.app",
    "web.app",
    "workers.dev",
];

/// Domains that operating systems and browsers poll for updates, telemetry and certificate status.
/// No domain under which customers can host content belongs here.
const VENDOR_DOMAINS: &[&str] = &[
    "addons.mozilla.org",
    "api.snapcraft.io",
    "appstream.ubuntu.com",
    "archive.ubuntu.com",
    "aus5.mozilla.org",
    "cdn.mozilla.net",
    "changelogs.ubuntu.com",
    "clientservices.googleapis.com",
    "daisy.ubuntu.com",
    "data.microsoft.com",
    "dl.fedoraproject.org",
    "esm.ubuntu.com",
    "gvt1.com",
    "gvt2.com",
    "lencr.org",
    "metaservices.microsoft.com",
    "mp.microsoft.com",
    "ocsp.digicert.com",
    "ocsp.globalsign.com",
    "ocsp.godaddy.com",
    "ocsp.sectigo.com",
    "odrs.gnome.org",
    "officecdn.microsoft.com",
    "packages.microsoft.com",
    "safebrowsing.googleapis.com",
    "security.debian.org",
    "security.ubuntu.com",
    "services.mozilla.com",
    "telemetry.microsoft.com",
    "telemetry.mozilla.org",
    "update.googleapis.com",
    "update.microsoft.com",
    "weather.microsoft.com",
    "windowsupdate.com",
];

fn is_listed(list: &[&str], domain: &str) -> bool {
    list.iter().any(|listed| listed.eq_ignore_ascii_case(domain))
}

/// Returns whether a name or address can only refer to a server inside the organization.
pub fn is_internal(name: &str) -> bool {
    let top = name.trim_end_matches('.').rsplit('.').next().unwrap_or_default();
    is_listed(&PRIVATE_DOMAINS, top) || Host::parse(name).is_internal()
}

/// Returns the part of a name that identifies its owner. Under a shared domain that is the whole
/// name, because the popularity of a hosting service says nothing about one of its customers.
/// Otherwise it is the suffix after the last label that looks like encoded data, or else the
/// registered domain: `example.com` for `www.example.com`.
pub(crate) fn owner_zone(name: &str) -> &str {
    if is_listed(&SHARED_DOMAINS, rows::registered_domain(name)) { name } else { rows::zone(name) }
}

/// Returns whether a name belongs to a vendor's update or telemetry service. A large network learns
/// that from the name's popularity, but a small one has too few hosts.
pub fn is_vendor_service(name: &str) -> bool {
    let name = name.trim_end_matches('.');
    std::iter::successors(Some(name), |domain| domain.split_once('.').map(|(_, parent)| parent))
        .any(|domain| is_listed(VENDOR_DOMAINS, domain))
}
