//! API configuration: listen address, TLS and OIDC.

use coordination::control_log::tenants::DEFAULT_TENANT;
use coordination::roles::Role;
use host::http::is_safe;
use host::timezone::Timezone;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

/// The `listen` value that disables the API.
pub const OFF: &str = "off";

/// The default offset from a node's peer port to its API port, so that nodes on one machine do not
/// collide.
const API_PORT_OFFSET: u16 = 500;

/// The `[api]` section of a node's configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ApiConfig {
    /// An address and port, or `"off"`. Defaults to loopback, on the node's peer port plus 500.
    pub listen: Option<String>,
    /// The server's PEM certificate chain, leaf first. Required for any address other than
    /// loopback.
    pub certificate: Option<PathBuf>,
    /// The PEM private key of `certificate`. Required with it.
    pub key: Option<PathBuf>,
    /// The URL under which people reach the console, for the links in notifications. Defaults to
    /// `openid.url`, or else to the address of `listen`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// An OIDC identity provider. None by default.
    pub openid: Option<OidcConfig>,
    /// The time zone for log timestamps without one, by API key name, or by `TENANT/NAME`.
    /// Defaults to UTC.
    pub timezones: BTreeMap<String, Timezone>,
    /// Whether the MCP server at `/mcp` offers the tool that comments on incidents. Defaults to
    /// false.
    pub mcp_writes: bool,
    /// The origins of the web applications that may call the API with a key or token (CORS), such
    /// as `https://soc.example.com`. None by default.
    pub cors_origins: Vec<String>,
    /// The addresses or networks of reverse proxies, whose `X-Forwarded-For` header names the
    /// client for rate limits and the audit log. None by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub trusted_proxies: Vec<String>,
}

/// The `[api.openid]` section: an issuer trusted to authenticate users and API clients.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OidcConfig {
    /// The issuer URL, exactly as it appears in the `iss` claim.
    pub issuer: String,
    /// The required `aud` of access tokens. If unset, access tokens are rejected.
    pub audience: Option<String>,
    /// The OAuth client ID for browser sign-in. If unset, OIDC sign-in is disabled.
    pub client_id: Option<String>,
    /// A file that holds the OAuth client secret, if there is one.
    pub client_secret: Option<PathBuf>,
    /// The space-separated scopes to request in addition to `openid`. Defaults to `profile email`.
    #[serde(default = "default_scopes")]
    pub scopes: String,
    /// The API's external URL, if it cannot be derived from the request, as behind a
    /// TLS-terminating proxy.
    pub url: Option<String>,
    /// The claim that lists a user's groups, or a JSON pointer such as `/realm_access/roles`.
    /// Defaults to `groups`.
    #[serde(default = "default_claim")]
    pub claim: String,
    /// The mapping from groups to roles. The first matching entry applies.
    pub groups: Vec<GroupMapping>,
}

/// The access granted to the members of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GroupMapping {
    /// The group's name at the issuer.
    pub name: String,
    /// The role of the group's members.
    pub role: Role,
    /// The regions in which members may make changes. Empty, the default, means all.
    #[serde(default)]
    pub regions: Vec<String>,
    /// The tenants in which members have the role, or `*` for all. Defaults to the default tenant.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tenants: Vec<String>,
}

impl GroupMapping {
    /// Returns whether the mapping applies to a tenant, which is the default one for `None`.
    pub fn applies_to(&self, tenant: Option<&str>) -> bool {
        let name = tenant.unwrap_or(DEFAULT_TENANT);
        self.tenants.iter().any(|listed| listed == "*" || listed == name)
            || self.tenants.is_empty() && tenant.is_none()
    }
}

fn default_claim() -> String {
    "groups".into()
}

fn default_scopes() -> String {
    "profile email".into()
}

/// An invalid setting in `[api.openid]`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OidcConfigError {
    #[error("invalid issuer {issuer:?}: must start with https://")]
    InvalidIssuer { issuer: String },
    #[error("set `audience` for access tokens, or `client_id` for user sign-in")]
    NoAudienceOrClient,
    #[error("`audience` and `client_id` must differ")]
    AudienceIsClient,
    #[error("`url` must be a URL such as https://watchfire.example.com")]
    InvalidUrl,
    #[error("no group has access; add a role mapping under [[api.openid.groups]]")]
    NoGroups,
}

impl OidcConfig {
    /// Validates the configuration without contacting the issuer.
    pub fn validate(&self) -> Result<(), OidcConfigError> {
        if !is_safe(&self.issuer) {
            return Err(OidcConfigError::InvalidIssuer { issuer: self.issuer.clone() });
        }
        if self.audience.is_none() && self.client_id.is_none() {
            return Err(OidcConfigError::NoAudienceOrClient);
        }
        if self.audience == self.client_id {
            // Otherwise an ID token would also be accepted as an access token.
            return Err(OidcConfigError::AudienceIsClient);
        }
        if self.url.as_ref().is_some_and(|url| !is_safe(url)) {
            return Err(OidcConfigError::InvalidUrl);
        }
        if self.groups.is_empty() {
            return Err(OidcConfigError::NoGroups);
        }
        Ok(())
    }
}

/// An invalid setting in `[api]`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApiConfigError {
    #[error("{text:?} is neither an IP address nor a network")]
    InvalidProxy { text: String },
    #[error("invalid origin {origin:?}: expected https://HOST in lower case, without a path")]
    InvalidOrigin { origin: String },
    #[error("`certificate` and `key` must be set together")]
    IncompleteTls,
    #[error("{text:?} is neither IP:PORT, such as 127.0.0.1:8300, nor \"{}\"", OFF)]
    InvalidAddress { text: String },
    #[error(
        "{address} is not a loopback address and requires TLS; set `certificate` and `key`, or \
         listen on 127.0.0.1:{}",
        .address.port()
    )]
    TlsRequired { address: SocketAddr },
}

impl ApiConfig {
    /// Parses `trusted_proxies`.
    pub fn proxy_networks(&self) -> Result<Vec<IpNet>, ApiConfigError> {
        let parse = |text: &String| {
            text.parse()
                .or_else(|_| text.parse::<IpAddr>().map(IpNet::from))
                .map_err(|_| ApiConfigError::InvalidProxy { text: text.clone() })
        };
        self.trusted_proxies.iter().map(parse).collect()
    }

    /// Checks that each origin is written as browsers send it.
    pub fn check_origins(&self) -> Result<(), ApiConfigError> {
        let is_valid = |origin: &str| {
            let host = origin.strip_prefix("https://").or(origin.strip_prefix("http://"));
            let is_host_byte =
                |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b"-.:[]".contains(&b);
            host.is_some_and(|host| !host.is_empty() && host.bytes().all(is_host_byte))
        };
        match self.cors_origins.iter().find(|origin| !is_valid(origin)) {
            Some(origin) => Err(ApiConfigError::InvalidOrigin { origin: origin.clone() }),
            None => Ok(()),
        }
    }

    /// Returns the API's listen address for a node whose peer address is `node`, or `None` if the
    /// API is disabled.
    pub fn address(&self, node: &str) -> Result<Option<SocketAddr>, ApiConfigError> {
        if self.certificate.is_some() != self.key.is_some() {
            return Err(ApiConfigError::IncompleteTls);
        }

        let address: SocketAddr = match self.listen.as_deref() {
            Some(OFF) => return Ok(None),
            Some(text) => text
                .parse()
                .map_err(|_| ApiConfigError::InvalidAddress { text: text.to_owned() })?,
            None => SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), default_api_port(node)),
        };

        if !address.ip().is_loopback() && self.certificate.is_none() {
            return Err(ApiConfigError::TlsRequired { address });
        }
        Ok(Some(address))
    }
}

/// Derives the API's port from a node's peer address. Port 0, meaning any free port, stays 0. Near
/// the end of the port range, the offset is subtracted instead.
fn default_api_port(peer_address: &str) -> u16 {
    let peer_port = peer_address.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
    match peer_port {
        None | Some(0) => 0,
        Some(port) => port.checked_add(API_PORT_OFFSET).unwrap_or_else(|| port - API_PORT_OFFSET),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listen_address_defaults_to_loopback_and_otherwise_requires_tls() {
        let at = |listen: Option<&str>, tls: bool, node: &str| {
            let file = tls.then(|| PathBuf::from("a"));
            let listen = listen.map(Into::into);
            let settings =
                ApiConfig { listen, certificate: file.clone(), key: file, ..ApiConfig::default() };
            settings.address(node).map(|at| at.map(|at| at.to_string()))
        };
        let loopback = |port: u16| Ok(Some(format!("127.0.0.1:{port}")));
        assert_eq!(at(None, false, "0.0.0.0:7801"), loopback(8301));
        assert_eq!(at(None, false, "10.0.0.1:65300"), loopback(64800));
        assert_eq!(at(None, false, "127.0.0.1:80"), loopback(580));
        assert_eq!(at(None, false, "127.0.0.1:0"), loopback(0));
        assert_eq!(at(Some("off"), false, "a:1"), Ok(None));
        assert_eq!(at(Some("[::1]:9"), false, "a:1"), Ok(Some("[::1]:9".into())));
        assert!(
            at(Some("0.0.0.0:80"), false, "a:1").unwrap_err().to_string().contains("`certificate`")
        );
        assert_eq!(at(Some("0.0.0.0:80"), true, "a:1"), Ok(Some("0.0.0.0:80".into())));
        assert!(at(Some("here"), true, "a:1").unwrap_err().to_string().contains("127.0.0.1:8300"));
        let key_only = ApiConfig { key: Some("a".into()), ..ApiConfig::default() };
        assert!(key_only.address("a:1").is_err());
    }

    #[test]
    fn unsafe_or_incomplete_oidc_config_is_rejected() {
        let text = |more: &str| {
            let groups = "[[groups]]\nname = \"soc\"\nrole = \"analyst\"\n";
            format!("issuer = \"https://a.example\"\naudience = \"b\"\n{more}\n{groups}")
        };
        let check = |text: &str| toml::from_str::<OidcConfig>(text).unwrap().validate();
        let good = text("client_id = \"c\"");
        assert_eq!(check(&good), Ok(()));
        for (from, to, expected) in [
            ("https://a", "http://a", "must start with https://"),
            ("\"c\"", "\"b\"", "must differ"),
            ("\"c\"", "\"c\"\nurl = \"a\"", "https://watchfire.example.com"),
        ] {
            let error = check(&good.replace(from, to)).unwrap_err().to_string();
            assert!(error.contains(expected), "{to}: {error}");
        }
        let no_groups = "issuer = \"https://a.example\"\ngroups = []\n";
        assert!(check(no_groups).unwrap_err().to_string().contains("`client_id` for user sign-in"));
        let no_groups = format!("{no_groups}audience = \"b\"");
        assert!(check(&no_groups).unwrap_err().to_string().contains("no group has access"));
    }
}
