//! `watchfire tenants`: manages the customers that share a cluster.

use crate::options::AllNodesArgs;
use crate::prompt::{ClusterArgs, emit};
use admin::{ClusterClient, Gathered};
use anyhow::{Context as _, Result, bail};
use bootstrap::{Command, Role};
use clap::{Args, Subcommand};
use coordination::control_log::limits::MAX_LOGO_BYTES;
use coordination::control_log::tenants::{
    Brand, TenantSettings, check_tenant_name, guest_name, has_guest_name_of,
};
use domain::Text;
use formatting::{bytes, number, visible};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;
use tenancy::TenantStatus;

const AFTER_HELP: &str = "\
A tenant has its own findings, incidents, archive, models, rules, channels, playbooks and users.
Existing data belongs to the default tenant. Put `--tenant NAME` before any other cluster command to
run it in a tenant.

Examples:
  watchfire tenants add acme --title 'Acme Corp' --colour '#0a7d55' --logo acme.png
  watchfire --tenant acme access key vector --role shipper     a key whose logs belong to acme
  watchfire --tenant acme access invite bo --role admin        the customer's administrator
  watchfire tenants grant ann --role analyst acme globex       one of the provider's analysts
  watchfire tenants set acme --records-per-second 20000 --archive-gb 50
  watchfire tenants list --period 2026-11                      the usage in one month";

/// The time for which `add` waits for all nodes to start the tenant.
const START_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum TenantsCommand {
    /// List the tenants with their quotas and usage
    List {
        /// Year, month or day of the usage, such as 2026-11 [default: this month, in UTC]
        #[arg(long, value_name = "DATE", value_parser = parse_period)]
        period: Option<String>,
        #[command(flatten)]
        nodes: AllNodesArgs,
    },
    /// Add a tenant
    Add(SettingsArgs),
    /// Change a tenant's quotas, appearance or site
    Set(SettingsArgs),
    /// Give a user of the default tenant a role in other tenants
    Grant {
        #[command(flatten)]
        guest: GuestArgs,
        /// Role in these tenants
        #[arg(long)]
        role: Role,
    },
    /// Withdraw a user's role in tenants
    Revoke(GuestArgs),
    /// Remove a tenant and delete its data on all nodes; its name cannot be used again
    Remove {
        /// Name of the tenant
        name: String,
        /// Confirm the deletion
        #[arg(long)]
        yes: bool,
        #[command(flatten)]
        common: ClusterArgs,
    },
}

#[derive(Args)]
pub struct SettingsArgs {
    /// Name of the tenant: lowercase letters, digits and hyphens
    name: String,
    /// Average rate of records per node, above which senders wait [default: 5000]
    #[arg(long, value_name = "N")]
    records_per_second: Option<u64>,
    /// Size of the archive per node, above which the oldest records are deleted [default: 1]
    #[arg(long, value_name = "GB")]
    archive_gb: Option<f64>,
    /// Searches and backtests per hour and node [default: 600]
    #[arg(long, value_name = "N")]
    searches_per_hour: Option<u64>,
    /// Name in the console and in reports; an empty value removes it
    #[arg(long)]
    title: Option<String>,
    /// Colour in the console and in reports; an empty value removes it
    #[arg(long, value_name = "#RRGGBB", alias = "color")]
    colour: Option<String>,
    /// PNG file of up to 32 KiB; an empty value removes it
    #[arg(long, value_name = "FILE")]
    logo: Option<String>,
    /// Site of all the tenant's logs; an empty value selects the receiving node's region
    #[arg(long)]
    site: Option<String>,
    /// Let its channels and playbooks use the nodes' files, programs and private networks, which
    /// gives its administrators control of the nodes [default: false]
    #[arg(long, value_name = "BOOL")]
    host_access: Option<bool>,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct GuestArgs {
    /// Name of a user of the default tenant
    user: String,
    /// Names of the tenants
    #[arg(required = true)]
    tenants: Vec<String>,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &TenantsCommand) -> Result<ExitCode> {
    match command {
        TenantsCommand::List { period, nodes } => return list(period.as_deref(), nodes).await,
        TenantsCommand::Add(args) => put(args, true).await?,
        TenantsCommand::Set(args) => put(args, false).await?,
        TenantsCommand::Grant { guest, role } => grant(guest, Some(*role)).await?,
        TenantsCommand::Revoke(guest) => grant(guest, None).await?,
        TenantsCommand::Remove { name, yes, common } => {
            if !yes {
                bail!("this deletes all data of {name} on all nodes; repeat it with --yes");
            }
            common.open()?.propose(Command::RemoveTenant { name: name.as_str().into() }).await?;
            emit(common.output, &json!({ "removed": name }), || format!("removed tenant {name}"))?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns the title, colour and logo of the client's tenant. The title defaults to its name.
pub async fn brand(cluster: &ClusterClient) -> Result<Brand> {
    let Some(name) = cluster.transport.tenant() else { return Ok(Brand::default()) };
    let mut tenants = cluster.tenants().await?.found;
    let own = tenants.remove(name).map(|tenant| tenant.settings.brand);
    let brand = own.unwrap_or_default();
    Ok(Brand { title: brand.title.or(Some(name.into())), ..brand })
}

fn parse_period(text: &str) -> Result<String, &'static str> {
    let shape: String = text.chars().map(|c| if c.is_ascii_digit() { '0' } else { c }).collect();
    let is_valid = ["0000", "0000-00", "0000-00-00"].contains(&&*shape);
    if is_valid { Ok(text.to_owned()) } else { Err("expected YYYY, YYYY-MM or YYYY-MM-DD") }
}

fn parse_colour(text: &str) -> Result<[u8; 3]> {
    let digits = text.strip_prefix('#').unwrap_or(text);
    let is_valid = digits.len() == 6 && digits.bytes().all(|b| b.is_ascii_hexdigit());
    let value = u32::from_str_radix(digits, 16).ok().filter(|_| is_valid);
    let [_, rgb @ ..] = value.context("--colour must have the form #RRGGBB")?.to_be_bytes();
    Ok(rgb)
}

fn read_logo(path: &Path) -> Result<Vec<u8>> {
    let size = std::fs::metadata(path)?.len();
    if size > MAX_LOGO_BYTES as u64 {
        bail!("{} exceeds the limit of 32 KiB; scale the image down", bytes(size));
    }
    let png = std::fs::read(path)?;
    export::Logo::decode(&png)?;
    Ok(png)
}

impl SettingsArgs {
    fn apply(&self, settings: &mut TenantSettings) -> Result<()> {
        /// Sets an optional value if its flag was given. An empty text removes it.
        fn set<T>(
            value: &mut Option<T>,
            flag: Option<&String>,
            parse: impl FnOnce(&str) -> Result<T>,
        ) -> Result<()> {
            if let Some(text) = flag {
                *value = (!text.is_empty()).then(|| parse(text)).transpose()?;
            }
            Ok(())
        }

        let TenantSettings { quotas, brand, site, has_host_access } = settings;
        quotas.records_per_second = self.records_per_second.unwrap_or(quotas.records_per_second);
        quotas.archive_bytes = self.archive_gb.map_or(quotas.archive_bytes, |gb| (gb * 1e9) as u64);
        quotas.searches_per_hour = self.searches_per_hour.unwrap_or(quotas.searches_per_hour);
        *has_host_access = self.host_access.unwrap_or(*has_host_access);

        set(site, self.site.as_ref(), |text| Ok(text.into()))?;
        set(&mut brand.title, self.title.as_ref(), |text| Ok(text.into()))?;
        set(&mut brand.colour, self.colour.as_ref(), parse_colour)?;
        let logo = |path: &str| read_logo(&PathBuf::from(path)).with_context(|| path.to_owned());
        set(&mut brand.logo, self.logo.as_ref(), logo)
    }
}

async fn put(args: &SettingsArgs, is_new: bool) -> Result<()> {
    let cluster = args.common.open()?;
    let name = args.name.as_str();
    check_tenant_name(name)?;

    let mut tenants = cluster.tenants().await?.found;
    let mut settings = match (tenants.remove(name), is_new) {
        (None, true) => TenantSettings::default(),
        (Some(existing), false) => existing.settings,
        (Some(_), true) => bail!("tenant {name} already exists; change it with `tenants set`"),
        (None, false) => bail!("tenant {name} not found; `tenants list` shows all"),
    };
    args.apply(&mut settings)?;

    cluster.propose(Command::PutTenant { name: name.into(), settings: settings.into() }).await?;
    if is_new && !cluster.wait_for_tenant(name, START_TIMEOUT).await {
        eprintln!("watchfire: some nodes have not started {name} yet; they will when they can");
    }

    let text = if is_new {
        format!(
            "added tenant {name}; create its first key with `watchfire --tenant {name} access key \
             NAME --role shipper`"
        )
    } else {
        format!("changed tenant {name}")
    };
    emit(args.common.output, &json!({ "tenant": name }), || text)
}

/// Gives a user of the default tenant a role in other tenants, or withdraws it if `role` is `None`.
/// In each of them, the user appears under a separate guest name.
async fn grant(args: &GuestArgs, role: Option<Role>) -> Result<()> {
    let cluster = args.common.open()?;
    let user = visible(&args.user);
    if role.is_some() {
        let access = cluster.access().await?;
        if !access.users().contains_key(&*args.user) {
            bail!(
                "user {user} not found; users exist once they have signed in (see `access list`)"
            );
        }
        if let Some(other) = access.users().keys().find(|name| has_guest_name_of(&args.user, name))
        {
            let other = visible(other);
            bail!("tenants cannot tell {user} from {other}; invite the user under a shorter name");
        }
    }
    if api::is_oidc_user(&args.user) {
        bail!(
            "the roles of SSO users follow their groups; set `tenants` under [[api.openid.groups]]"
        );
    }

    let name = guest_name(&args.user);
    if role.is_some() {
        check_unlocked(&cluster, &name, &args.tenants).await?;
    }
    let command = match role {
        Some(role) => Command::PutUser { name, role, locked: false, now: admin::now() },
        None => Command::RemoveUser(name),
    };
    for tenant in &args.tenants {
        cluster.propose(command.in_tenant(tenant)).await.with_context(|| visible(tenant))?;
    }

    let value = json!({ "user": args.user, "role": role, "tenants": args.tenants });
    emit(args.common.output, &value, || {
        let role = role.map_or("no role".into(), |role| format!("role {role}"));
        format!("{user} has {role} in {}", formatting::list(&args.tenants))
    })
}

/// Fails if one of the tenants has locked this guest out, which a grant would undo.
async fn check_unlocked(cluster: &ClusterClient, guest: &str, tenants: &[String]) -> Result<()> {
    let known = cluster.tenants().await?.found;
    for tenant in tenants {
        if !known.contains_key(tenant.as_str()) {
            return Err(admin::Error::unknown("tenant", tenant, known.keys()).into());
        }
        if cluster.for_tenant(tenant).access().await?.is_locked(guest) {
            let guest = visible(guest);
            bail!(
                "tenant {tenant} has locked {guest}; to overrule that, run `watchfire --tenant \
                 {tenant} access unlock {guest}`"
            );
        }
    }
    Ok(())
}

fn to_json(name: &str, status: &TenantStatus, period: &str) -> Value {
    let TenantStatus { settings, guests, usage } = status;
    json!({
        "name": name,
        "title": settings.brand.title,
        "site": settings.site,
        "host_access": settings.has_host_access,
        "quotas": settings.quotas,
        "provider_users": guests,
        "total": usage.total(period),
        "usage": usage,
    })
}

async fn list(period: Option<&str>, nodes: &AllNodesArgs) -> Result<ExitCode> {
    let AllNodesArgs { incomplete, common } = nodes;
    let today = formatting::time(admin::now());
    let period = period.unwrap_or(&today[.."2026-12".len()]);
    let Gathered { found: all, missing } = common.open()?.tenants().await?;
    if !missing.is_empty() {
        eprintln!("watchfire: the usage lacks that of {}: unreachable", formatting::list(&missing));
    }

    let tenants: Vec<Value> =
        all.iter().map(|(name, status)| to_json(name, status, period)).collect();
    let value = json!({ "period": period, "tenants": tenants, "unreachable": missing });
    emit(common.output, &value, || table(&all, period))?;
    Ok(incomplete.exit_code(missing.is_empty()))
}

fn table(all: &BTreeMap<Text, TenantStatus>, period: &str) -> String {
    if all.is_empty() {
        return "no tenants; add one with `watchfire tenants add NAME`".into();
    }

    let mut text = format!(
        "{:20} {:>14} {:>9} {:>10}  QUOTAS PER NODE\n",
        "TENANT", "RECORDS", "SEARCHES", "ARCHIVE"
    );
    for (name, TenantStatus { settings: TenantSettings { quotas, .. }, usage, .. }) in all {
        let total = usage.total(period);
        _ = writeln!(
            text,
            "{:20} {:>14} {:>9} {:>10}  {} records/s, {} searches/h, {}",
            &**name,
            number(total.records),
            number(total.searches),
            bytes(usage.archive_bytes),
            number(quotas.records_per_second),
            number(quotas.searches_per_hour),
            bytes(quotas.archive_bytes),
        );
    }
    text + &format!("Records and searches are those of {period}.")
}
