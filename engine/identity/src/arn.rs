//! Reads the Amazon Resource Names (ARNs) by which AWS logs name users and roles.

/// The kind of identity that an ARN names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrincipalKind {
    User,
    Role,
}

/// The user or role that an ARN stands for.
#[derive(Clone, Copy, Debug)]
pub struct PrincipalArn<'a> {
    /// The number of the AWS account.
    account: &'a str,
    pub kind: PrincipalKind,
    pub name: &'a str,
    /// The name of the session, if the ARN is that of an assumed role.
    pub session: Option<&'a str>,
}

impl<'a> PrincipalArn<'a> {
    /// Parses `arn:PARTITION:SERVICE::ACCOUNT:RESOURCE`. A session stands for its role.
    pub fn parse(text: &'a str) -> Option<Self> {
        let parts: Vec<&str> = text.splitn(6, ':').collect();
        let ["arn", _, "iam" | "sts", "", account, resource] = parts[..] else { return None };

        let (kind, name, session) = match resource.split('/').collect::<Vec<_>>()[..] {
            ["user", .., name] => (PrincipalKind::User, name, None),
            ["role", .., name] => (PrincipalKind::Role, name, None),
            ["assumed-role", name, session] => (PrincipalKind::Role, name, Some(session)),
            _ => return None,
        };
        Some(Self { account, kind, name, session })
    }

    /// Returns whether `other` is an ARN of the same user or role.
    pub fn is_same_as(&self, other: &str) -> bool {
        PrincipalArn::parse(other).is_some_and(|other| {
            self.account == other.account
                && self.kind == other.kind
                && self.name.eq_ignore_ascii_case(other.name)
        })
    }
}

/// Returns the name of the user, role or root user, if `text` is the ARN of one.
pub(crate) fn principal_name(text: &str) -> Option<&str> {
    if text.starts_with("arn:") && text.ends_with(":root") {
        return Some("root");
    }
    PrincipalArn::parse(text).map(|arn| arn.name)
}
