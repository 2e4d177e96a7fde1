//! Fault targets, such as `node:eu-1`, `region:us`, `role:raft-leader`, `any:2`, `percent:50` or
//! `actor:node/edge/selector`.

use std::fmt;
use std::str::FromStr;

/// A node's role at the time a fault starts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    Leader,
    /// The owner of this workload.
    Owner(u32),
    Voter,
    Learner,
}

/// The nodes or actors that a fault applies to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    Node(String),
    Region(String),
    Role(Role),
    /// This many random nodes.
    Any(u32),
    /// This percentage of the nodes, chosen at random.
    Percent(u32),
    /// The node that triggered the fault, for example by becoming leader or owner, or by voting.
    Subject,
    All,
    /// Actors on all nodes whose path matches this [pattern](super::ActorPattern).
    Actor(String),
}

impl FromStr for Target {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = |n: &str| n.parse::<u32>().map_err(|_| format!("`{n}` is not a number"));
        let invalid = || {
            format!(
                "invalid target `{text}`; expected node:NAME, region:NAME, any:N, percent:P, \
                 role:raft-leader|voter|learner|owner:WORKLOAD, actor:PATH, subject or all"
            )
        };

        Ok(match text.split_once(':') {
            None if text == "all" => Self::All,
            None if text == "subject" => Self::Subject,
            Some(("node", name)) => Self::Node(name.into()),
            Some(("region", name)) => Self::Region(name.into()),
            Some(("role", "raft-leader")) => Self::Role(Role::Leader),
            Some(("role", "voter")) => Self::Role(Role::Voter),
            Some(("role", "learner")) => Self::Role(Role::Learner),
            Some(("role", name)) => {
                let workload = name.strip_prefix("owner:").ok_or_else(invalid)?;
                Self::Role(Role::Owner(number(workload)?))
            }
            Some(("any", count)) => Self::Any(number(count)?),
            Some(("percent", percent)) => match number(percent)? {
                percent @ 0..=100 => Self::Percent(percent),
                percent => return Err(format!("percentage {percent} exceeds 100")),
            },
            Some(("actor", path)) => Self::Actor(path.into()),
            _ => return Err(invalid()),
        })
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(name) => write!(f, "node:{name}"),
            Self::Region(name) => write!(f, "region:{name}"),
            Self::Role(Role::Leader) => f.write_str("role:raft-leader"),
            Self::Role(Role::Owner(workload)) => write!(f, "role:owner:{workload}"),
            Self::Role(Role::Voter) => f.write_str("role:voter"),
            Self::Role(Role::Learner) => f.write_str("role:learner"),
            Self::Any(count) => write!(f, "any:{count}"),
            Self::Percent(percent) => write!(f, "percent:{percent}"),
            Self::Subject => f.write_str("subject"),
            Self::All => f.write_str("all"),
            Self::Actor(path) => write!(f, "actor:{path}"),
        }
    }
}

super::units::serde_as_text!(Target);
