//! Where the API listens, how it is secured, and whose word counts about who somebody is.

use host::http::is_safe;
use host::timezone::Timezone;
use regions::roles::Role;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

/// What stands in the place of an address when there is to be no API.
pub const OFF: &str = "off";

/// From the port where a node listens for others to that of its API, so that nodes of one machine
/// do not get in each other's way.
const FROM_NODE: u16 = 500;

/// `[api]` of a node's configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// An address and a port, or [`OFF`]. Without it, this machine alone is answered, on the port
    /// that is 500 above the one where the node listens for others.
    pub listen: Option<String>,
    /// Certificates of the server, PEM, its own first. Others than this machine are answered by TLS
    /// alone.
    pub certificate: Option<PathBuf>,
    /// The key of the certificate, PEM.
    pub key: Option<PathBuf>,
    /// Who else tells who somebody is.
    pub openid: Option<OpenId>,
    /// For each API key by name, the zone of log timestamps that name none; UTC by default.
    pub timezones: BTreeMap<String, Timezone>,
}

/// `[api.openid]`: an issuer that is believed about people and programs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenId {
    /// Its address, as it stands in what it signs.
    pub issuer: String,
    /// What access tokens for this API have as `aud`. Without it, none are taken.
    pub audience: Option<String>,
    /// How the issuer calls this API, where people sign in through it. Without it, they do not.
    pub client_id: Option<String>,
    /// A file with the secret that the issuer knows the API by, if there is one.
    pub client_secret: Option<PathBuf>,
    /// What is asked of the issuer about people, beside who they are.
    #[serde(default = "usual_scopes")]
    pub scopes: String,
    /// Where browsers find this API, if it is not what they call it, as behind a proxy that speaks
    /// TLS.
    pub url: Option<String>,
    /// The claim that names somebody's groups, or a JSON pointer such as `/realm_access/roles`.
    #[serde(default = "usual_claim")]
    pub claim: String,
    /// What groups may do. Of several groups of somebody, the first that stands here counts.
    pub groups: Vec<Group>,
}

/// What those of a group may do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Group {
    /// Its name, as the issuer has it.
    pub name: String,
    /// The role.
    pub role: Role,
    /// The regions in which they may change something; none for all.
    #[serde(default)]
    pub regions: Vec<String>,
}

fn usual_claim() -> String {
    "groups".into()
}

fn usual_scopes() -> String {
    "profile email".into()
}

impl OpenId {
    /// Checks what can be checked without asking the issuer.
    ///
    /// # Errors
    /// What is wrong, and what to do.
    pub fn check(&self) -> Result<(), String> {
        if !is_safe(&self.issuer) {
            let issuer = &self.issuer;
            return Err(format!("{issuer:?} is no issuer: it begins with https://"));
        }
        if self.audience.is_none() && self.client_id.is_none() {
            return Err("give `audience` to take access tokens, `client_id` for people".into());
        }
        if self.audience == self.client_id {
            // What tells a browser who somebody is would open the API to whoever it is shown to.
            return Err("`audience` and `client_id` have to differ".into());
        }
        if self.url.as_ref().is_some_and(|url| !is_safe(url)) {
            return Err("`url` is an address such as https://watchfire.example.com".into());
        }
        if self.groups.is_empty() {
            return Err(
                "nobody gets in: say what a group may do under [[api.openid.groups]]".into()
            );
        }
        Ok(())
    }
}

impl Settings {
    /// Where to listen for a node that listens for others at `node`; nowhere if it is off.
    ///
    /// # Errors
    /// What is wrong with the settings, and what to do.
    pub fn address(&self, node: &str) -> Result<Option<SocketAddr>, String> {
        if self.certificate.is_some() != self.key.is_some() {
            return Err("a certificate and its key belong together: give both or none".into());
        }
        let address = match self.listen.as_deref() {
            Some(OFF) => return Ok(None),
            Some(text) => text.parse().map_err(|_| {
                format!("{text:?} is no address and port such as 127.0.0.1:8300, and not \"{OFF}\"")
            })?,
            None => {
                let port = node.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
                let port = match port.unwrap_or_default() {
                    0 => 0,
                    port => port.checked_add(FROM_NODE).unwrap_or_else(|| port - FROM_NODE),
                };
                SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), port)
            }
        };
        if !address.ip().is_loopback() && self.certificate.is_none() {
            return Err(format!(
                "{address} is reached by other machines, which need TLS: give `certificate` and \
                 `key`, or an address of this machine such as 127.0.0.1:{}",
                address.port()
            ));
        }
        Ok(Some(address))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn others_than_this_machine_are_answered_by_tls_alone() {
        let at = |listen: Option<&str>, tls: bool, node: &str| {
            let file = tls.then(|| PathBuf::from("a"));
            let listen = listen.map(Into::into);
            let settings =
                Settings { listen, certificate: file.clone(), key: file, ..Settings::default() };
            settings.address(node).map(|at| at.map(|at| at.to_string()))
        };
        let own = |port: u16| Ok(Some(format!("127.0.0.1:{port}")));
        assert_eq!(at(None, false, "0.0.0.0:7801"), own(8301));
        assert_eq!(at(None, false, "10.0.0.1:65300"), own(64800));
        assert_eq!(at(None, false, "127.0.0.1:80"), own(580));
        assert_eq!(at(None, false, "127.0.0.1:0"), own(0));
        assert_eq!(at(Some("off"), false, "a:1"), Ok(None));
        assert_eq!(at(Some("[::1]:9"), false, "a:1"), Ok(Some("[::1]:9".into())));
        assert!(at(Some("0.0.0.0:80"), false, "a:1").unwrap_err().contains("`certificate`"));
        assert_eq!(at(Some("0.0.0.0:80"), true, "a:1"), Ok(Some("0.0.0.0:80".into())));
        assert!(at(Some("here"), true, "a:1").unwrap_err().contains("127.0.0.1:8300"));
        let half = Settings { key: Some("a".into()), ..Settings::default() };
        assert!(half.address("a:1").is_err());
    }

    #[test]
    fn an_issuer_is_believed_in_one_meaning_alone() {
        let text = |more: &str| {
            let groups = "[[groups]]\nname = \"soc\"\nrole = \"analyst\"\n";
            format!("issuer = \"https://a.example\"\naudience = \"b\"\n{more}\n{groups}")
        };
        let check = |text: &str| toml::from_str::<OpenId>(text).unwrap().check();
        let good = text("client_id = \"c\"");
        assert_eq!(check(&good), Ok(()));
        for (from, to, told) in [
            ("https://a", "http://a", "begins with https://"),
            ("\"c\"", "\"b\"", "have to differ"),
            ("\"c\"", "\"c\"\nurl = \"a\"", "https://watchfire.example.com"),
        ] {
            let error = check(&good.replace(from, to)).unwrap_err();
            assert!(error.contains(told), "{to}: {error}");
        }
        let nobody = "issuer = \"https://a.example\"\ngroups = []\n";
        assert!(check(nobody).unwrap_err().contains("`client_id` for people"));
        let nobody = format!("{nobody}audience = \"b\"");
        assert!(check(&nobody).unwrap_err().contains("nobody gets in"));
    }
}
