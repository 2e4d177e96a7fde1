//! `watchfire access`: manages the users, sign-in links and API keys of a cluster.
//!
//! The control log stores sign-in links, API keys and sessions alike, as tokens of different kinds.

use crate::backend::SERVER_CLUSTER;
use crate::options::TimeUnit;
use crate::prompt::{ClusterArgs, emit};
use admin::{ClusterClient, FoundToken, TokenKind, check_invitation};
use anyhow::{Context as _, Result};
use api::sign_in_path;
use bootstrap::Role;
use clap::{Args, Subcommand};
use coordination::control_log::RegionScopes;
use coordination::control_log::access::{AccessControl, AccessToken, TokenId};
use coordination::control_log::tenants::guest_name;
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
  watchfire access lock ann                       disable the user and their keys immediately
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
    /// Disable a user: end their sessions, and suspend their keys and links, except shippers' keys
    Lock(UserArgs),
    /// Re-enable a disabled user, with their keys and links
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
    /// Role that the link grants [default: an existing user's own, admin for a first user named
    /// admin, and otherwise viewer]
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
    #[arg(long = "for", value_name = "DURATION")]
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
    let role = args.role.unwrap_or_else(|| default_role(&args.name, &access));
    check_invitation(&access, &cluster.region_scopes().await?, &args.name, role, &args.regions)?;
    cluster.check_operator_is_unlocked(&access)?;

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
    let name = visible(&args.name);
    let link = format!("{url}{}", sign_in_path(cluster.transport.tenant(), &issued.secret));
    let id = issued.id.to_string();
    let until = time(issued.until);
    emit(args.common.output, &json!({ "link": link, "id": id, "until": until }), || {
        format!("{link}\nSingle-use sign-in link for {name} ({role}), valid until {until}")
    })
}

/// Returns the role of an invitation that names none.
fn default_role(name: &str, access: &AccessControl) -> Role {
    let users = access.users();
    match users.get(name) {
        Some(user) => user.role,
        // This replaces the link of `setup`, and a viewer would leave no administrator.
        None if users.is_empty() && name == api::FIRST_ADMIN => Role::Admin,
        None => Role::Viewer,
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
    if args.role.is_for_users() {
        cluster.check_operator_is_unlocked(&cluster.access().await?)?;
    }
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
            "suspended": access.is_suspended(token),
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
        let kind = kind_name(token);
        let name = visible(&token.name);
        let until = time(token.until);
        let role = token.role;
        let regions = region_suffix(&scopes.for_token(id));
        _ = write!(text, "{kind:7} {name:24} {role}{regions}, id {id}, until {until}");
        if !token.by.is_empty() {
            _ = write!(text, ", by {}", visible(&token.by));
        }
        text += if access.is_suspended(token) { ", suspended\n" } else { "\n" };
    }

    if text.is_empty() {
        text = "no users yet; run `watchfire access invite NAME --role admin`".into();
    }
    text.trim_end().to_owned()
}

fn kind_name(token: &AccessToken) -> &'static str {
    if token.kind == TokenKind::Key { "key" } else { "link" }
}

/// Formats a region restriction as a suffix, which is empty if there is no restriction.
fn region_suffix(regions: &BTreeSet<Text>) -> String {
    let all = regions.iter().map(|region| &**region).collect::<Vec<_>>().join(", ");
    if all.is_empty() { all } else { format!(" in {all}") }
}

async fn lock(args: &UserArgs, locked: bool) -> Result<()> {
    let cluster = args.common.open()?;
    cluster.set_user_locked(&args.name, locked).await?;

    let state = if locked { "locked" } else { "unlocked" };
    let headline = format!("{} is {state}", visible(&args.name));
    let created = created_tokens(&cluster, &args.name, locked).await;
    let created =
        created.with_context(|| format!("{headline}, but their keys cannot be listed"))?;

    let listed: Vec<Value> = created.iter().map(CreatedToken::to_json).collect();
    let value = json!({ "name": args.name, "locked": locked, "keys_and_links": listed });
    emit(args.common.output, &value, || {
        let lines = created.iter().map(CreatedToken::to_line);
        [headline].into_iter().chain(lines).collect::<Vec<_>>().join("\n")
    })
}

/// A key or link of a user who has been locked or unlocked.
struct CreatedToken {
    id: TokenId,
    token: AccessToken,
    /// The tenant in which the user has created it as a guest.
    tenant: Option<Text>,
    is_suspended: bool,
}

impl CreatedToken {
    fn to_json(&self) -> Value {
        json!({
            "id": self.id.to_string(),
            "kind": self.token.kind,
            "name": &*self.token.name,
            "role": self.token.role,
            "tenant": self.tenant,
            "suspended": self.is_suspended,
        })
    }

    fn to_line(&self) -> String {
        let Self { id, token, tenant, is_suspended } = self;
        let state = match (is_suspended, token.follows_creator()) {
            (true, _) => "suspended",
            (false, true) => "valid",
            (false, false) => "still valid, so that logs keep arriving",
        };
        let place = tenant.as_ref().map(|name| format!(" in tenant {name}")).unwrap_or_default();
        let name = visible(&token.name);
        format!("  {} {name} ({}, id {id}){place}: {state}", kind_name(token), token.role)
    }
}

/// Returns the keys and links that a user has created, also as a guest of other tenants.
async fn created_tokens(
    cluster: &ClusterClient,
    user: &str,
    is_locked: bool,
) -> Result<Vec<CreatedToken>> {
    let mut accounts = vec![(None, Text::from(user), cluster.access().await?)];
    if cluster.transport.tenant().is_none() {
        for tenant in cluster.tenants().await?.found.into_keys() {
            let access = cluster.for_tenant(&tenant).access().await?;
            accounts.push((Some(tenant), guest_name(user), access));
        }
    }

    let mut created = Vec::new();
    for (tenant, account, access) in &accounts {
        for (id, token) in access.created_by(account, admin::now()) {
            let is_suspended = (is_locked && token.follows_creator()) || access.is_suspended(token);
            let tenant = tenant.clone();
            created.push(CreatedToken { id: *id, token: token.clone(), tenant, is_suspended });
        }
    }
    Ok(created)
}
