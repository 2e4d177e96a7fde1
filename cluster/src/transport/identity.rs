//! Certificate identities, as [SPIFFE](https://spiffe.io/docs/latest/spiffe-specs/spiffe-id/)-style
//! URIs:
//!
//! - `spiffe://CLUSTER/node/REGION/NAME` for a node;
//! - `spiffe://CLUSTER/operator/NAME` for an administrator;
//! - `spiffe://CLUSTER/operator/NAME/ROLE` for any other operator;
//! - `spiffe://CLUSTER/tenant/TENANT/operator/NAME/ROLE` for an operator of one tenant.

use super::error::Error;
use coordination::roles::Role;
use rustls::pki_types::CertificateDer;
use std::fmt;
use std::str::FromStr;

/// Maximum length of each URI segment, which is that of a DNS label.
const MAX_LABEL_BYTES: usize = 63;

/// A principal and the cluster that it belongs to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Identity {
    /// Peers from other clusters are rejected before anything is decoded.
    pub cluster: String,
    pub principal: Principal,
    /// The only tenant that this operator may access.
    pub tenant: Option<String>,
}

/// The holder of a certificate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Principal {
    /// A node, whose name is unique within the cluster.
    Node { region: String, name: String },
    /// A user or program. It may use only the control and data lanes.
    Operator { name: String, role: Role },
}

impl Identity {
    /// Creates a node identity. All parts must be lowercase DNS labels.
    pub fn node(cluster: &str, region: &str, name: &str) -> Result<Self, Error> {
        format!("spiffe://{cluster}/node/{region}/{name}").parse()
    }

    /// Creates an administrator identity.
    pub fn operator(cluster: &str, name: &str) -> Result<Self, Error> {
        Self::operator_as(cluster, name, Role::Admin)
    }

    pub fn operator_as(cluster: &str, name: &str, role: Role) -> Result<Self, Error> {
        format!("spiffe://{cluster}/operator/{name}/{role}").parse()
    }

    /// Restricts an operator to one tenant.
    pub fn in_tenant(self, tenant: &str) -> Result<Self, Error> {
        // Formatting and parsing validates the tenant's name, and rejects a node.
        Self { tenant: Some(tenant.to_owned()), ..self }.to_string().parse()
    }

    /// Returns the CLI command that issues a certificate for this identity.
    pub fn issue_command(&self) -> String {
        match &self.principal {
            Principal::Node { region, name } => {
                format!("watchfire ca issue {name} --region {region}")
            }
            Principal::Operator { name, role } => {
                let tenant = self.tenant.as_ref().map(|tenant| format!(" --tenant {tenant}"));
                let tenant = tenant.unwrap_or_default();
                format!("watchfire ca issue {name} --operator --role {role}{tenant}")
            }
        }
    }

    /// Extracts the identity from a certificate, which must have exactly one URI name.
    pub fn from_certificate(certificate: &CertificateDer<'_>) -> Result<Self, Error> {
        let parsed = webpki::EndEntityCert::try_from(certificate).map_err(Error::certificate)?;
        let mut names = parsed.valid_uri_names();
        match (names.next(), names.next()) {
            (Some(name), None) => name.parse(),
            _ => Err(Error::Certificate("expected exactly one spiffe:// name".into())),
        }
    }

    /// Returns the DNS name that all certificates of a cluster share, and that clients verify.
    pub(super) fn server_name(cluster: &str) -> String {
        format!("{cluster}.watchfire.internal")
    }
}

impl fmt::Display for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "spiffe://{}/", self.cluster)?;
        if let Some(tenant) = &self.tenant {
            write!(f, "tenant/{tenant}/")?;
        }
        match &self.principal {
            Principal::Node { region, name } => write!(f, "node/{region}/{name}"),
            // A name without a role stands for an administrator.
            Principal::Operator { name, role: Role::Admin } => write!(f, "operator/{name}"),
            Principal::Operator { name, role } => write!(f, "operator/{name}/{role}"),
        }
    }
}

impl FromStr for Identity {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        // The text is untrusted, so the error quotes only its start.
        let invalid = || Error::Name(text.chars().take(4 * MAX_LABEL_BYTES).collect());
        let rest = text.strip_prefix("spiffe://").ok_or_else(invalid)?;
        let parts: Vec<&str> = rest.split('/').collect();
        if !parts.iter().all(|part| is_label(part)) {
            return Err(invalid());
        }

        let (tenant, principal) = match &parts[1..] {
            ["tenant", tenant, rest @ ..] => (Some((*tenant).to_owned()), rest),
            rest => (None, rest),
        };
        let principal = match *principal {
            ["node", region, name] if tenant.is_none() => {
                Principal::Node { region: region.into(), name: name.into() }
            }
            ["operator", name] => Principal::Operator { name: name.into(), role: Role::Admin },
            ["operator", name, role] => Principal::Operator {
                name: name.into(),
                role: role.parse().map_err(|_| invalid())?,
            },
            _ => return Err(invalid()),
        };

        Ok(Self { cluster: parts[0].into(), principal, tenant })
    }
}

/// Returns whether `part` is a DNS label of lowercase letters, digits and inner hyphens.
fn is_label(part: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let has_outer_hyphen = part.starts_with('-') || part.ends_with('-');
    (1..=MAX_LABEL_BYTES).contains(&part.len()) && part.bytes().all(is_allowed) && !has_outer_hyphen
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn valid_names_round_trip_and_invalid_ones_fail() {
        let ann = "spiffe://a1/operator/ann/analyst";
        let bound = "spiffe://a1/tenant/acme/operator/ann/shipper";
        for name in ["spiffe://acme/node/eu/eu-1", "spiffe://a1/operator/laptop", ann, bound] {
            assert_eq!(name.parse::<Identity>().unwrap().to_string(), name);
        }
        let long = format!("spiffe://{}/operator/x", "c".repeat(MAX_LABEL_BYTES + 1));
        for bad in [
            "",
            "spiffe://",
            "spiffe://a",
            "spiffe://a/node/eu",
            "spiffe://a/node/eu/n/more",
            "spiffe://a/node/EU/n",
            "spiffe://a/node/-eu/n",
            "spiffe://a//eu/n",
            "https://a/node/e/n",
            "spiffe://a/robot/n",
            "spiffe://a/tenant/t/node/eu/n",
            "spiffe://a/operator/n/root",
            "spiffe://a/node/e u/n",
            &long,
        ] {
            assert!(bad.parse::<Identity>().is_err(), "{bad}");
        }
    }

    proptest! {
        #[test]
        fn parsing_arbitrary_text_does_not_panic(text in ".*") {
            let _ = text.parse::<Identity>();
            let _ = Identity::from_certificate(&CertificateDer::from(text.as_bytes()));
        }
    }
}
