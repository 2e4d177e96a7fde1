//! The phrases with which the audit log describes commands.
//!
//! The commands are those of the control log. Each phrase says in the imperative what was
//! requested, such as `activate bundle 7`.

use crate::control_log::access::{AccessToken, TokenKind};
use crate::control_log::second_factors::SecondFactorChange;
use crate::control_log::sites::SiteSettings;
use crate::control_log::tenants::TenantSettings;
use crate::control_log::{Command, PrivacyChange, REGION_FLAG_PREFIX, RESPONSES_STOPPED_FLAG};
use domain::Text;
use formatting::time;
use std::collections::BTreeSet;

pub(super) fn describe_command(command: &Command) -> String {
    let kind = |operator: &bool| if *operator { "operator" } else { "node" };
    match command {
        Command::AssignWorkload { workload, owner: Some(node), .. } => {
            format!("assign workload {workload} to node {node}")
        }
        Command::RehomeWorkload { workload, home, failover, .. } => {
            format!("move workload {workload} to region {home}, with failover to {failover}")
        }
        Command::ShadowBundle { version, .. } => format!("run bundle {version} in shadow mode"),
        Command::CanaryBundle { version, region, .. } => {
            format!("run bundle {version} as a canary in region {region}")
        }
        Command::ActivateBundle { version, .. } => format!("activate bundle {version}"),
        Command::RollbackBundle { version, .. } => format!("roll back bundle {version}"),
        Command::RetireBundle { version } => format!("retire bundle {version}"),
        Command::ActivatePlaybook { name, version } => {
            format!("activate version {version} of playbook {name}")
        }
        Command::WithdrawPlaybook { name } => format!("remove playbook {name}"),
        Command::SetFlag { name, value } => describe_flag(name, value.as_deref()),
        Command::BarName { name, operator } => format!("bar {} {name}", kind(operator)),
        Command::UnbarName { name, operator } => format!("unbar {} {name}", kind(operator)),
        Command::AddException(exception) => {
            let id = exception.id();
            let scope = exception.scope();
            let until = time(exception.until);
            format!("add exception {id} for {scope} until {until} ({})", exception.reason)
        }
        Command::RemoveException(id) => format!("remove exception {id}"),
        Command::PutUser { name, role, locked, .. } => {
            let state = if *locked { "locked" } else { "unlocked" };
            format!("set user {name} to role {role}, {state}")
        }
        Command::PutScopedUser { name, role, regions, locked: None, .. } => {
            format!("set user {name} to role {role} in {}", describe_scope(regions))
        }
        Command::SetPassword { name, .. } => format!("set the password of user {name}"),
        // The filter is omitted, because it can be erased and the audit log cannot.
        Command::SetDefaultFilter { user, .. } => format!("set the default filter of user {user}"),
        Command::ChangeSecondFactor(change) => describe_second_factor(change),
        Command::AddToken { id, pass } => format!("{} (ID {id})", describe_token(pass, None)),
        Command::AddScopedToken { id, pass, regions } => {
            format!("{} (ID {id})", describe_token(pass, Some(regions)))
        }
        Command::BindApiKey { key, site } => format!("bind API key {key} to site {site}"),
        Command::AddSite { name, home, parent, settings } => {
            let parent =
                parent.as_ref().map(|site| format!(", dividing {site}")).unwrap_or_default();
            format!("add site {name} in region {home}{parent}: {}", describe_site(settings))
        }
        Command::UpdateSite { name, settings } => {
            format!("change site {name}: {}", describe_site(settings))
        }
        Command::RemoveSite { name } => format!("remove site {name}"),
        Command::PutTenant { name, settings } => describe_tenant(name, settings),
        Command::RemoveTenant { name } => format!("remove tenant {name} and its data"),
        Command::InTenant { tenant, command } => {
            let phrase = match command.decode_permitted() {
                Some(nested) => describe_command(&nested),
                None => "send an invalid command".into(),
            };
            format!("in tenant {tenant}, {phrase}")
        }
        Command::RemoveUser(name) => format!("remove user {name}"),
        Command::RevokeToken(id) => format!("revoke API key or invitation {id}"),
        Command::PutDocument { name, hash: Some(_), .. } => format!("update {name}"),
        Command::PutDocument { name, hash: None, .. } => format!("remove {name}"),
        Command::ChangePrivacy(change) => describe_privacy(change),
        // The CLI does not send the others, so they are recorded in full.
        other => describe_in_full(other),
    }
}

/// Returns the command's `Debug` text, with the stable `Command::name` in place of the variant's
/// name, as in `send LeaveNode { node: 3 }`.
fn describe_in_full(command: &Command) -> String {
    let debug = format!("{command:?}");
    let fields = debug.trim_start_matches(char::is_alphanumeric);
    format!("send {}{fields}", command.name())
}

fn describe_scope(regions: &BTreeSet<Text>) -> String {
    let names: Vec<&str> = regions.iter().map(Text::as_str).collect();
    if names.is_empty() { "all regions".into() } else { names.join(", ") }
}

fn describe_privacy(change: &PrivacyChange) -> String {
    match change {
        PrivacyChange::Erase(erasure) => {
            format!("erase the data of subject {}", erasure.subject.id)
        }
        PrivacyChange::Hold(hold) => format!("place a legal hold on subject {}", hold.subject.id),
        PrivacyChange::Release(id) => format!("release the legal hold on subject {id}"),
        PrivacyChange::Pseudonymize { role, .. } => format!("limit role {role} to pseudonyms"),
        PrivacyChange::Unpseudonymize(role) => format!("allow role {role} to see names"),
    }
}

fn describe_tenant(name: &str, settings: &TenantSettings) -> String {
    let TenantSettings { quotas, site, has_host_access, .. } = settings;
    format!(
        "set tenant {name}: {} records per second, {} archive bytes, {} searches per hour, site \
         {}, host access {has_host_access}",
        quotas.records_per_second,
        quotas.archive_bytes,
        quotas.searches_per_hour,
        site.as_deref().unwrap_or("by region"),
    )
}

fn describe_site(SiteSettings { failover, networks }: &SiteSettings) -> String {
    let networks: String = networks.iter().map(|network| format!(", network {network}")).collect();
    format!("failover {failover}{networks}")
}

fn describe_flag(name: &str, value: Option<&str>) -> String {
    // A flag such as `region:eu` holds an operator's directive: `drain`, `failover` or `isolate`.
    if let Some(region) = name.strip_prefix(REGION_FLAG_PREFIX) {
        return match value {
            Some("failover") => format!("fail over region {region}"),
            Some(directive) => format!("{directive} region {region}"),
            None => format!("resume region {region}"),
        };
    }

    match (name, value) {
        (RESPONSES_STOPPED_FLAG, Some(_)) => "stop all response actions".into(),
        (RESPONSES_STOPPED_FLAG, None) => "resume response actions".into(),
        (_, Some(value)) => format!("set flag {name} to {value}"),
        (_, None) => format!("clear flag {name}"),
    }
}

/// Describes the creation of an API key or of a sign-in link, which users know as an invitation.
fn describe_second_factor(change: &SecondFactorChange) -> String {
    match change {
        SecondFactorChange::Add { user, .. } => format!("add a second factor for user {user}"),
        SecondFactorChange::Remove { user } => format!("remove the second factor of user {user}"),
        SecondFactorChange::Redeem { user, .. } => format!("use a one-time code of user {user}"),
        SecondFactorChange::Require(true) => "require a second factor".into(),
        SecondFactorChange::Require(false) => "stop requiring a second factor".into(),
    }
}

fn describe_token(token: &AccessToken, regions: Option<&BTreeSet<Text>>) -> String {
    let AccessToken { name, role, .. } = token;
    let until = time(token.until);
    let scope: String =
        regions.into_iter().flatten().map(|region| format!(", region {region}")).collect();
    if token.kind == TokenKind::Key {
        format!("create API key {name} with role {role}{scope}, until {until}")
    } else {
        // A user who exists by the time that the link is opened keeps their role.
        format!("invite {name} (role {role}{scope}, if the user is new), until {until}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directives::{self, RegionDirective};

    #[test]
    fn command_without_a_phrase_is_recorded_under_its_released_name() {
        assert_eq!(
            describe_command(&Command::RemoveNode { node: 2 }),
            "send LeaveNode { node: 2 }"
        );

        let raise = Command::RaiseFeatureLevel(crate::features::FeatureLevel(3));
        assert_eq!(describe_command(&raise), "send RaiseLevel(FeatureLevel(3))");
    }

    #[test]
    fn region_flags_are_described_by_their_effect() {
        let phrase = |directive| describe_command(&directives::command("ap", directive));
        assert_eq!(phrase(Some(RegionDirective::Drain)), "drain region ap");
        assert_eq!(phrase(Some(RegionDirective::Failover)), "fail over region ap");
        assert_eq!(phrase(None), "resume region ap");
    }

    #[test]
    fn commands_of_a_policy_have_phrases() {
        let withdraw = Command::WithdrawPlaybook { name: "page".into() };
        assert_eq!(describe_command(&withdraw), "remove playbook page");

        let put = Command::PutScopedUser {
            name: "ann".into(),
            role: crate::roles::Role::Analyst,
            regions: ["eu".into(), "us".into()].into(),
            locked: None,
            now: Default::default(),
        };
        assert_eq!(describe_command(&put), "set user ann to role analyst in eu, us");
    }

    #[test]
    fn password_hash_is_not_recorded() {
        let command = Command::SetPassword { name: "ann".into(), hash: "$h".into(), keep: None };
        assert_eq!(describe_command(&command), "set the password of user ann");
    }
}
