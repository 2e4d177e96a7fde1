//! `watchfire access`: manages the users, sign-in links and API keys of a cluster.
//!
//! The control log stores sign-in links, API keys and sessions alike, as tokens of different kinds.
//! A region scope limits the regions in which a user or a token may make changes.

use crate::backend::SERVER_CLUSTER;
use crate::options::TimeUnit;
use crate::prompt::{ClusterArgs, emit};
use admin::{FoundToken, TokenKind};
use anyhow::Result;
use api::sign_in_path;
use bootstrap::Role;
use clap::{Args, Subcommand};
use coordination::control_log::RegionScopes;
use coordination::control_log::access::{AccessControl, AccessToken, TokenId};
use domain::Text;
use formatting::{time, visible};
use node_config::api::ApiConfig;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fmt::Write as _;

const AFTER_HELP: &str = "\
Users sign in with a single-use link and then set a password. Programs use API keys. Both work on
every node. A role determines the permissions: viewer, auditor, analyst, responder,
detection-engineer, ml-engineer, platform-operator, chaos-operator or admin. The shipper role can
only send logs.

Examples:
  watchfire access invite ann --role analyst      create a sign-in link, valid for one day
  watchfire access key nightly-report --role viewer --for 365d
  watchfire access key failover --role chaos-operator --region eu --region us
  watchfire access key paris-vector --role shipper --site paris
  watchfire access list
  watchfire access revoke 5d0c31                  revoke an API key or an unused link
  watchfire access lock ann                       disable the user immediately
  watchfire access unlock ann
  watchfire access require-second-factor          let no password suffice by itself";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum AccessCommand {
    /// Create a single-use sign-in link for a user
    Invite(InviteArgs),
    /// Create an API key
    Key(KeyArgs),
    /// List users, API keys and unused links
    List(ClusterArgs),
    /// Revoke an API key or a link
    Revoke(RevokeArgs),
    /// Disable a user and invalidate their sessions
    Lock(UserArgs),
    /// Re-enable a disabled user
    Unlock(UserArgs),
    /// Make users with a password add an authenticator app
    RequireSecondFactor(SecondFactorArgs),
}

#[derive(Args)]
pub struct SecondFactorArgs {
    /// Make it optional again; users keep the second factors that they have
    #[arg(long)]
    off: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct InviteArgs {
    /// User name
    name: String,
    /// Role for a new user; an existing user keeps their role [default: viewer, or admin for a
    /// first user named admin]
    #[arg(long)]
    role: Option<Role>,
    /// Limit a new user's write access to this region; repeatable [default: all regions]
    #[arg(long = "region", value_name = "REGION")]
    regions: Vec<String>,
    /// Base URL of the API to use in the link [default: that of a node on this machine]
    #[arg(long, value_name = "URL")]
    url: Option<String>,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct KeyArgs {
    /// Name of the client that will use the key
    name: String,
    /// Role of the key
    #[arg(long, default_value_t = Role::Viewer)]
    role: Role,
    /// Limit the key's write access to this region; repeatable [default: all regions]
    #[arg(long = "region", value_name = "REGION")]
    regions: Vec<String>,
    /// Assign all logs that are sent with the key to this site [default: that of the receiving
    /// node's region]
    #[arg(long, value_name = "SITE")]
    site: Option<String>,
    /// Lifetime of the key
    #[arg(long = "for", alias = "days", value_name = "DURATION")]
    #[arg(default_value = "90d", value_parser = TimeUnit::DAYS.whole::<u16>(1..=3650))]
    days: u16,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct RevokeArgs {
    /// ID of the key or link, or a prefix of it
    id: String,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct UserArgs {
    /// User name
    name: String,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &AccessCommand) -> Result<()> {
    match command {
        AccessCommand::Invite(args) => invite(args).await,
        AccessCommand::Key(args) => create_key(args).await,
        AccessCommand::List(common) => list(common).await,
        AccessCommand::Revoke(args) => {
            let FoundToken { id, token } = args.common.open()?.revoke(&args.id).await?;
            let id = id.to_string();
            let name = visible(&token.name);
            let text = || format!("revoked {id} ({name})");
            emit(args.common.output, &json!({ "revoked": id, "name": &*token.name }), text)
        }
        AccessCommand::Lock(args) => lock(args, true).await,
        AccessCommand::Unlock(args) => lock(args, false).await,
        AccessCommand::RequireSecondFactor(args) => require_second_factor(args).await,
    }
}

async fn require_second_factor(args: &SecondFactorArgs) -> Result<()> {
    args.common.open()?.require_second_factor(!args.off).await?;
    let text = if args.off {
        "a second factor is optional"
    } else {
        "a second factor is required; the console asks each user with a password to add one"
    };
    emit(args.common.output, &json!({ "required": !args.off }), || text.to_owned())
}

async fn invite(args: &InviteArgs) -> Result<()> {
    let cluster = args.common.open()?;
    let access = cluster.access().await?;
    let role = role_after_sign_in(args, &access);
    let name = visible(&args.name);
    if args.role.is_some_and(|wanted| wanted != role) {
        eprintln!("warning: {name} keeps the role {role}; change it under Manage > Users");
    }

    let secs = api::limits::LINK_TTL_SECS;
    let issued =
        cluster.create_token(TokenKind::Link, &args.name, role, secs, &args.regions).await?;

    let url = match &args.url {
        Some(url) => url.trim_end_matches('/').to_owned(),
        None if args.common.cluster.as_os_str() == SERVER_CLUSTER => super::setup::console_url()?,
        None => {
            let node = cluster.first_reachable().await?.address;
            local_api_url(&node)
        }
    };
    let link = format!("{url}{}", sign_in_path(cluster.transport.tenant(), &issued.secret));
    let id = issued.id.to_string();
    let until = time(issued.until);
    emit(args.common.output, &json!({ "link": link, "id": id, "until": until }), || {
        format!("{link}\nSingle-use sign-in link for {name} ({role}), valid until {until}")
    })
}

/// Returns the role that an invited user will have.
fn role_after_sign_in(args: &InviteArgs, access: &AccessControl) -> Role {
    let users = access.users();
    match (users.get(args.name.as_str()), args.role) {
        (Some(user), _) => user.role,
        (None, Some(role)) => role,
        // This replaces the link of `setup`, and a viewer would leave no administrator.
        (None, None) if users.is_empty() && args.name == api::FIRST_ADMIN => Role::Admin,
        (None, None) => Role::Viewer,
    }
}

/// Returns the default API URL of the node on this machine that listens for peers at the address
/// `node`, or an empty string if there is none.
pub fn local_api_url(node: &str) -> String {
    let address = ApiConfig::default().address(node).ok().flatten();
    address.map_or_else(String::new, |address| format!("http://{address}"))
}

async fn create_key(args: &KeyArgs) -> Result<()> {
    let seconds = f64::from(args.days) * api::limits::SECS_PER_DAY;
    let cluster = args.common.open()?;
    let issued =
        cluster.create_token(TokenKind::Key, &args.name, args.role, seconds, &args.regions).await?;
    if let Some(site) = &args.site {
        cluster.bind_new_key(issued.id, site).await?;
    }

    let key = issued.secret;
    let id = issued.id.to_string();
    let until = time(issued.until);
    emit(args.common.output, &json!({ "key": key, "id": id, "until": until }), || {
        format!(
            "{key}\nThis key is shown only once. Send it as `Authorization: Bearer KEY`. ID {id}, \
             valid until {until}"
        )
    })
}

async fn list(common: &ClusterArgs) -> Result<()> {
    let cluster = common.open()?;
    let access = cluster.access().await?;
    let scopes = cluster.region_scopes().await?;
    emit(common.output, &access_json(&access, &scopes), || access_text(&access, &scopes))
}

fn keys_and_links(access: &AccessControl) -> impl Iterator<Item = (&TokenId, &AccessToken)> {
    access.tokens().iter().filter(|(_, token)| token.kind != TokenKind::Session)
}

fn access_json(access: &AccessControl, scopes: &RegionScopes) -> Value {
    let users = access.users().iter().map(|(name, user)| {
        json!({
            "name": &**name,
            "role": user.role,
            "locked": user.locked,
            "has_password": user.password.is_some(),
            "since": time(user.since),
            "regions": scopes.for_user(name),
        })
    });
    let listed = keys_and_links(access).map(|(id, token)| {
        json!({
            "id": id.to_string(),
            "kind": token.kind,
            "name": &*token.name,
            "role": token.role,
            "by": &*token.by,
            "until": time(token.until),
            "regions": scopes.for_token(id),
        })
    });

    json!({
        "people": users.collect::<Vec<_>>(),
        "keys_and_links": listed.collect::<Vec<_>>(),
    })
}

fn access_text(access: &AccessControl, scopes: &RegionScopes) -> String {
    let mut text = String::new();
    for (name, user) in access.users() {
        let locked = if user.locked { ", locked" } else { "" };
        let regions = region_suffix(&scopes.for_user(name));
        _ = writeln!(text, "user    {:24} {}{regions}{locked}", visible(name), user.role);
    }

    for (id, token) in keys_and_links(access) {
        let kind = if token.kind == TokenKind::Key { "key" } else { "link" };
        let name = visible(&token.name);
        let until = time(token.until);
        let role = token.role;
        let regions = region_suffix(&scopes.for_token(id));
        _ = writeln!(text, "{kind:7} {name:24} {role}{regions}, id {id}, until {until}");
    }

    if text.is_empty() {
        text = "no users yet; run `watchfire access invite NAME --role admin`".into();
    }
    text.trim_end().to_owned()
}

/// Formats a region restriction as a suffix, which is empty if there is no restriction.
fn region_suffix(regions: &BTreeSet<Text>) -> String {
    let all = regions.iter().map(|region| &**region).collect::<Vec<_>>().join(", ");
    if all.is_empty() { all } else { format!(" in {all}") }
}

async fn lock(args: &UserArgs, locked: bool) -> Result<()> {
    args.common.open()?.set_user_locked(&args.name, locked).await?;
    let name = visible(&args.name);
    let state = if locked { "locked" } else { "unlocked" };
    let value = json!({ "name": args.name, "locked": locked });
    emit(args.common.output, &value, || format!("{name} is {state}"))
}
