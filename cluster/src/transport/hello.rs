//! The hello exchange: the first frame that each side sends after the TLS handshake.
//!
//! The certificate identifies the peer. The hello adds its node id, the connection's lane and its
//! tenant. The first byte of the frame tells its three formats apart.

use super::error::Error;
use super::frame;
use super::identity::{Identity, Principal};
use super::lane::Lane;
use super::limits::MAX_HELLO_BYTES;
use super::stream::Stream;
use coordination::roles::{Permission, Role};
use domain::{Text, codec};
use serde::{Deserialize, Serialize};
use tokio::io::AsyncWriteExt;

/// The protocol version. Nodes reject any other, so for rolling upgrades a new release must also
/// support the old one.
const PROTOCOL: u16 = 1;

const FORMAT: u8 = 1;

/// The format tag of a rejection text sent instead of a hello.
const REJECTION_FORMAT: u8 = 2;

/// The format of a hello that is followed by the name of a tenant.
const TENANT_FORMAT: u8 = 3;

/// Maximum length of a rejection text, so that it fits within the hello limit.
const MAX_REJECTION_BYTES: usize = MAX_HELLO_BYTES - 64;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Hello {
    protocol: u16,
    pub lane: Lane,
    /// The node id, or 0 for operators and for nodes without an id.
    pub node: u64,
    /// Sent after the hello under `TENANT_FORMAT`, so that a hello without one keeps its encoding.
    #[serde(skip)]
    pub tenant: Option<Text>,
}

/// The authenticated peer of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The identity from its certificate.
    pub identity: Identity,
    /// The time at which its certificate was issued.
    pub issued: domain::Timestamp,
    /// The node id that it claims, or 0 for none.
    pub node: u64,
    pub lane: Lane,
    /// The tenant that all its requests concern, unless that is the default one.
    pub tenant: Option<Text>,
}

impl Caller {
    /// Checks that the certificate allows the connection's tenant. The provider, who runs the
    /// cluster, is the tenant `None`. Of its operators, only administrators may enter other
    /// tenants.
    pub(super) fn check_tenant(&self) -> Result<(), String> {
        let Principal::Operator { name, role } = &self.identity.principal else { return Ok(()) };
        match (self.identity.tenant.as_deref(), self.tenant.as_deref()) {
            (own, wanted) if own == wanted => Ok(()),
            (None, _) if *role == Role::Admin => Ok(()),
            (Some(own), _) => Err(format!("the certificate of {name} is only for tenant {own}")),
            (None, _) => Err(format!(
                "role {role} cannot enter other tenants; use a certificate from `watchfire ca \
                 issue --tenant`"
            )),
        }
    }

    /// Returns the peer's region if it is a node.
    pub fn region(&self) -> Option<&str> {
        match &self.identity.principal {
            Principal::Node { region, .. } => Some(region),
            Principal::Operator { .. } => None,
        }
    }

    /// Checks that an operator's role grants `permission`. Nodes have no role and always pass;
    /// their requests are checked individually.
    pub fn authorize(&self, permission: Permission) -> Result<(), PermissionDenied> {
        match &self.identity.principal {
            Principal::Operator { name, role } if !role.allows(permission) => {
                Err(PermissionDenied::Role { name: name.clone(), role: *role, permission })
            }
            Principal::Operator { .. } if self.tenant.is_some() && permission.is_cluster_wide() => {
                Err(PermissionDenied::ProviderOnly { permission })
            }
            _ => Ok(()),
        }
    }

    /// Returns the operator name under which changes are recorded, or `None` for a node.
    pub fn operator(&self) -> Option<&str> {
        match &self.identity.principal {
            Principal::Operator { name, .. } => Some(name),
            Principal::Node { .. } => None,
        }
    }
}

/// The reason why an operator lacks a permission.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PermissionDenied {
    #[error("{name} has role {role}, which lacks the permission {permission}")]
    Role { name: String, role: Role, permission: Permission },
    #[error("only the provider has the permission {permission}")]
    ProviderOnly { permission: Permission },
}

/// A policy against peers that have a valid certificate but are barred or claim a false id.
pub trait PeerAuthorizer: Send + Sync + 'static {
    /// Returns the reason for rejecting the peer, if any. It is called for the hello and again for
    /// each request, so that committed changes apply immediately.
    fn rejection_reason(&self, peer: &Caller) -> Option<String>;
}

/// Sends a rejection instead of a hello.
pub(super) async fn reject(to: &mut impl Stream, reason: &str) -> Result<(), Error> {
    let reason = &reason[..reason.floor_char_boundary(MAX_REJECTION_BYTES)];
    frame::write_bytes(to, &codec::encode(REJECTION_FORMAT, &reason)?, MAX_HELLO_BYTES).await?;
    Ok(to.flush().await?)
}

pub(super) async fn send(
    to: &mut impl Stream,
    lane: Lane,
    node: u64,
    tenant: Option<&Text>,
) -> Result<(), Error> {
    let hello = Hello { protocol: PROTOCOL, lane, node, tenant: None };
    let hello = match tenant {
        None => codec::encode(FORMAT, &hello)?,
        Some(tenant) => codec::encode(TENANT_FORMAT, &(hello, tenant))?,
    };

    frame::write_bytes(to, &hello, MAX_HELLO_BYTES).await?;
    Ok(to.flush().await?)
}

pub(super) async fn receive(from: &mut impl Stream) -> Result<Hello, Error> {
    let ended = || Error::Io(std::io::ErrorKind::UnexpectedEof.into());
    let bytes = frame::read_bytes(from, MAX_HELLO_BYTES).await?.ok_or_else(ended)?;

    let hello: Hello = match codec::decode(FORMAT, &bytes) {
        Err(codec::Error::Version { found: REJECTION_FORMAT, .. }) => {
            return Err(Error::Refused(codec::decode(REJECTION_FORMAT, &bytes)?));
        }
        Err(codec::Error::Version { found: TENANT_FORMAT, .. }) => {
            let (hello, tenant) = codec::decode(TENANT_FORMAT, &bytes)?;
            Hello { tenant: Some(tenant), ..hello }
        }
        decoded => decoded?,
    };

    if hello.protocol != PROTOCOL {
        return Err(Error::Protocol { found: hello.protocol, expected: PROTOCOL });
    }
    Ok(hello)
}
