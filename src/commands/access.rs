//! `watchfire access`: manages the users, sign-in links and API keys of a cluster.

use crate::prompt::{Common, say};
use admin::Kind;
use admin::api_config::Settings;
use anyhow::Result;
use api::sign_in_path;
use clap::{Args, Subcommand};
use node::bootstrap::Role;
use serde_json::json;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::process::ExitCode;
use text::{time, visible};
use threat::Text;

const AFTER: &str = "\
People sign in to the API with a link that counts once, and then with the password that they set.
Programs send a key. All nodes of the cluster know both. A role says what somebody may change:
viewer, auditor, analyst, responder, detection-engineer, ml-engineer, platform-operator,
chaos-operator or admin. The role shipper may send logs and nothing else, not even read.

Examples:
  watchfire access invite ann --role analyst      a link that signs ann in, within a day
  watchfire access key nightly-report --role viewer --days 365
  watchfire access key failover --role chaos-operator --region eu --region us
  watchfire access list
  watchfire access revoke 5d0c31                  end a key, or a link that nobody used
  watchfire access lock ann                       keep ann out at once
  watchfire access unlock ann";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Access {
    /// Create a single-use sign-in link for a user
    Invite(Invite),
    /// Create an API key
    Key(Key),
    /// List users, API keys and unused links
    List(Common),
    /// Revoke an API key or a link
    Revoke(Revoke),
    /// Disable a user and invalidate their sessions
    Lock(Person),
    /// Re-enable a disabled user
    Unlock(Person),
}

#[derive(Args)]
pub struct Invite {
    /// User name
    name: String,
    /// Role for a new user; an existing user keeps their role
    #[arg(long, default_value_t = Role::Viewer)]
    role: Role,
    /// Limit a new user's write access to this region; repeatable [default: all regions]
    #[arg(long = "region", value_name = "REGION")]
    regions: Vec<String>,
    /// Base URL of the API to use in the link [default: that of a node on this machine]
    #[arg(long, value_name = "URL")]
    url: Option<String>,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Key {
    /// Name of the client that will use the key
    name: String,
    /// Role of the key
    #[arg(long, default_value_t = Role::Viewer)]
    role: Role,
    /// Limit the key's write access to this region; repeatable [default: all regions]
    #[arg(long = "region", value_name = "REGION")]
    regions: Vec<String>,
    /// Days until the key expires
    #[arg(long, default_value_t = 90, value_parser = clap::value_parser!(u16).range(1..=3650))]
    days: u16,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Revoke {
    /// ID of the key or link, or a prefix of it
    id: String,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Person {
    /// User name
    name: String,
    #[command(flatten)]
    common: Common,
}

pub fn run(what: &Access) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Access::Invite(it) => invite(it).await?,
            Access::Key(it) => key(it).await?,
            Access::List(common) => list(common).await?,
            Access::Revoke(it) => {
                let (id, pass) = it.common.open()?.revoke(&it.id).await?;
                let (id, name) = (id.to_string(), visible(&pass.name));
                let words = || format!("{id} ({name}) counts no more");
                say(it.common.output, &json!({ "revoked": id, "name": &*pass.name }), words)?;
            }
            Access::Lock(it) => lock(it, true).await?,
            Access::Unlock(it) => lock(it, false).await?,
        }
        Ok(ExitCode::SUCCESS)
    })
}

async fn invite(it: &Invite) -> Result<()> {
    let cluster = it.common.open()?;
    let secs = api::limits::LINK_SECS;
    let made = cluster.admit(Kind::Link, &it.name, it.role, secs, &it.regions).await?;
    let url = match &it.url {
        Some(url) => url.trim_end_matches('/').to_owned(),
        None => local(&cluster.first().await?.0),
    };
    let link = format!("{url}{}", sign_in_path(&made.secret));
    let (id, until) = (made.id.to_string(), time(made.until));
    say(it.common.output, &json!({ "link": link, "id": id, "until": until }), || {
        format!("{link}\nsigns {} in once, until {until}", visible(&it.name))
    })
}

/// Returns the default API URL of a node on this machine.
pub fn local(node: &str) -> String {
    let address = Settings::default().address(node).ok().flatten();
    address.map_or_else(String::new, |address| format!("http://{address}"))
}

async fn key(it: &Key) -> Result<()> {
    let seconds = f64::from(it.days) * api::limits::DAY_SECS;
    let cluster = it.common.open()?;
    let made = cluster.admit(Kind::Key, &it.name, it.role, seconds, &it.regions).await?;
    let (key, id, until) = (made.secret, made.id.to_string(), time(made.until));
    say(it.common.output, &json!({ "key": key, "id": id, "until": until }), || {
        format!(
            "{key}\nis shown this once; send it as `Authorization: Bearer KEY`. Its id is {id}, it \
             holds until {until}"
        )
    })
}

async fn list(common: &Common) -> Result<()> {
    let cluster = common.open()?;
    let (access, reach) = (cluster.access().await?, cluster.reach().await?);
    let people = access.people().iter().map(|(name, person)| {
        json!({
            "name": &**name,
            "role": person.role,
            "locked": person.locked,
            "has_password": person.password.is_some(),
            "since": time(person.since),
            "regions": reach.of_person(name),
        })
    });
    let passes = || access.passes().iter().filter(|(_, pass)| pass.kind != Kind::Session);
    let listed = passes().map(|(id, pass)| {
        json!({
            "id": id.to_string(),
            "kind": pass.kind,
            "name": &*pass.name,
            "role": pass.role,
            "by": &*pass.by,
            "until": time(pass.until),
            "regions": reach.of_pass(id),
        })
    });
    let value = json!({
        "people": people.collect::<Vec<_>>(),
        "keys_and_links": listed.collect::<Vec<_>>(),
    });
    say(common.output, &value, || {
        let mut text = String::new();
        for (name, person) in access.people() {
            let locked = if person.locked { ", locked" } else { "" };
            _ = writeln!(
                text,
                "person  {:24} {}{}{locked}",
                visible(name),
                person.role,
                within(&reach.of_person(name))
            );
        }
        for (id, pass) in passes() {
            let kind = if pass.kind == Kind::Key { "key" } else { "link" };
            let (name, until) = (visible(&pass.name), time(pass.until));
            _ = writeln!(
                text,
                "{kind:7} {name:24} {}{}, id {id}, until {until}",
                pass.role,
                within(&reach.of_pass(id))
            );
        }
        if text.is_empty() {
            text = "nobody may sign in yet: `watchfire access invite NAME --role admin`".into();
        }
        text.trim_end().to_owned()
    })
}

/// Formats a region restriction as a suffix, which is empty if there is no restriction.
fn within(regions: &BTreeSet<Text>) -> String {
    let all = regions.iter().map(|region| &**region).collect::<Vec<_>>().join(", ");
    if all.is_empty() { all } else { format!(" in {all}") }
}

async fn lock(it: &Person, locked: bool) -> Result<()> {
    it.common.open()?.lock(&it.name, locked).await?;
    let (name, word) = (visible(&it.name), if locked { "locked out" } else { "let in again" });
    let value = json!({ "name": it.name, "locked": locked });
    say(it.common.output, &value, || format!("{name} is {word}"))
}
