//! Role-based access control (RBAC). An operator's role is in their certificate; a certificate
//! without a role grants `admin`. The roles of users and API keys are in the control log.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// A class of objects that a role may modify. Its lowercased name is the public permission name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Resource {
    /// Log ingestion.
    Events,
    /// Finding triage and labels.
    Threats,
    /// Approvals of response actions.
    Approvals,
    /// Response playbooks, rules and indicator lists.
    Playbooks,
    /// Model bundles.
    Bundles,
    /// Regions and workloads.
    Regions,
    /// Cluster membership and barred names.
    Members,
    Flags,
    /// Keys, and state that the nodes manage themselves.
    Keys,
    /// Users, API keys and their roles.
    People,
    /// The exchange between an edge node and its cluster.
    Uplink,
}

/// The permission that a request requires, written as `resource:action`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Permission {
    /// Read access to everything but the archive.
    Read,
    /// Read access to the archived events.
    Search,
    /// Write access to the caller's own account, such as the password.
    Own,
    /// Write access to one resource.
    Write(Resource),
}

impl Permission {
    /// Returns whether the permission concerns the cluster itself. No role of a tenant grants it.
    pub const fn is_cluster_wide(self) -> bool {
        matches!(self, Self::Write(Resource::Members | Resource::Regions))
    }
}

impl fmt::Display for Permission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read => f.write_str("*:read"),
            Self::Search => f.write_str("events:search"),
            Self::Own => f.write_str("me:write"),
            Self::Write(resource) => f.write_str(&format!("{resource:?}:write").to_lowercase()),
        }
    }
}

/// A name that no permission has.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown permission {name:?}")]
pub struct UnknownPermission {
    pub name: String,
}

impl FromStr for Permission {
    type Err = UnknownPermission;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        // Some role may write each resource, so the table of roles yields all write permissions.
        Role::ALL
            .iter()
            .flat_map(|(.., writes)| *writes)
            .map(|resource| Self::Write(*resource))
            .chain([Self::Read, Self::Search, Self::Own])
            .find(|permission| permission.to_string() == text)
            .ok_or_else(|| UnknownPermission { name: text.to_owned() })
    }
}

/// The role of an operator, user or API key.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// Has read-only access.
    Viewer,
    /// Has read-only access, for audits.
    Auditor,
    /// Triages findings.
    Analyst,
    /// Triages findings and approves responses.
    Responder,
    /// Writes rules and playbooks.
    DetectionEngineer,
    /// Deploys model bundles.
    MlEngineer,
    /// Operates the cluster and ingests logs.
    PlatformOperator,
    /// Drains regions and fails them over.
    ChaosOperator,
    /// Has all permissions.
    #[default]
    Admin,
    /// Ingests logs only, without read access.
    Shipper,
    /// Is an edge node: sends findings, and receives rules and models.
    Edge,
}

impl Role {
    /// Every role with its name and the resources that it may modify.
    pub const ALL: [(Self, &'static str, &'static [Resource]); 11] = {
        use Resource::{
            Approvals, Bundles, Events, Flags, Keys, Members, People, Playbooks, Regions, Threats,
        };
        [
            (Self::Viewer, "viewer", &[]),
            (Self::Auditor, "auditor", &[]),
            (Self::Analyst, "analyst", &[Threats]),
            (Self::Responder, "responder", &[Threats, Approvals]),
            (Self::DetectionEngineer, "detection-engineer", &[Threats, Playbooks]),
            (Self::MlEngineer, "ml-engineer", &[Bundles]),
            (Self::PlatformOperator, "platform-operator", &[Events, Regions, Members, Flags]),
            (Self::ChaosOperator, "chaos-operator", &[Regions]),
            (
                Self::Admin,
                "admin",
                &[
                    Events, Threats, Approvals, Playbooks, Bundles, Regions, Members, Flags, Keys,
                    People,
                ],
            ),
            (Self::Shipper, "shipper", &[Events]),
            (Self::Edge, "edge", &[Resource::Uplink]),
        ]
    };

    /// Returns the name used in certificates.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(role, ..)| *role == self).map_or("", |(_, name, _)| name)
    }

    pub fn writes(self) -> &'static [Resource] {
        Self::ALL.iter().find(|(role, ..)| *role == self).map_or(&[], |(.., writes)| writes)
    }

    /// Returns whether the role is meant for people. The roles of machines have no read access.
    pub const fn is_for_users(self) -> bool {
        !matches!(self, Self::Shipper | Self::Edge)
    }

    pub fn allows(self, permission: Permission) -> bool {
        match permission {
            Permission::Read | Permission::Own => self.is_for_users(),
            Permission::Search => matches!(
                self,
                Self::Analyst | Self::Responder | Self::DetectionEngineer | Self::Admin
            ),
            Permission::Write(resource) => self.writes().contains(&resource),
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A name that no role has.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown role {name:?}; valid roles: {}", role_names())]
pub struct UnknownRole {
    pub name: String,
}

fn role_names() -> String {
    let names: Vec<&str> = Role::ALL.iter().map(|(_, name, _)| *name).collect();
    names.join(", ")
}

impl FromStr for Role {
    type Err = UnknownRole;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let found = Self::ALL.iter().find(|(_, name, _)| *name == text);
        found.map(|(role, ..)| *role).ok_or_else(|| UnknownRole { name: text.to_owned() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_round_trip_and_grant_only_listed_permissions() {
        for (role, name, writes) in Role::ALL {
            assert_eq!(name.parse(), Ok(role));
            assert_eq!(role.allows(Permission::Read), ![Role::Shipper, Role::Edge].contains(&role));
            assert_eq!(role.allows(Permission::Own), ![Role::Shipper, Role::Edge].contains(&role));
            for resource in Role::ALL[8].2 {
                assert_eq!(role.allows(Permission::Write(*resource)), writes.contains(resource));
            }
        }
        assert!("root".parse::<Role>().unwrap_err().to_string().contains("analyst"));
        for permission in [Permission::Read, Permission::Own, Permission::Write(Resource::People)] {
            assert_eq!(permission.to_string().parse(), Ok(permission));
        }
        assert_eq!(Permission::Write(Resource::Threats).to_string(), "threats:write");
        assert!("threats:read".parse::<Permission>().is_err());
    }
}
