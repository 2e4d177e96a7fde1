//! Active Directory actuator: disables user and computer accounts over LDAPS.
//!
//! An account is disabled by one flag in its `userAccountControl`, and identified by its security
//! identifier (SID), which survives renames and moves. This file holds the LDAP requests, and
//! `identity.rs` the operation that makes them.

use super::host::Endpoint;
use super::identity::{self, Account, Disable, IdentityService};
use super::ldap::{LdapEntry, LdapOperation, LdapRequest, equality_filter};
use super::openc2::{OpenC2Command, OpenC2Target};
use super::replay::{Interrupt, Replay};
use super::task::{ActuatorDriver, PlanResult};
use super::{AccountState, IoReply, IoRequest};
use crate::document::Secret;
use crate::safety::is_host_name;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const FLAGS: &str = "userAccountControl";
const LOGON_NAME: &str = "sAMAccountName";
const PRINCIPAL_NAME: &str = "userPrincipalName";
const SID: &str = "objectSid";
const ATTRIBUTES: &[&str] = &[FLAGS, LOGON_NAME, PRINCIPAL_NAME, SID, "mail", "proxyAddresses"];

/// The attribute that lists those which the signed-in account may write.
const WRITABLE_ATTRIBUTES: &str = "allowedAttributesEffective";

/// The last part of the SID of a domain's built-in administrator.
const ADMINISTRATOR_RID: u32 = 500;

// The flags in `userAccountControl`.
const DISABLED: i32 = 0x2;
const DOMAIN_TRUST: i32 = 0x800;
const DOMAIN_CONTROLLER: i32 = 0x2000;
const READ_ONLY_DOMAIN_CONTROLLER: i32 = 0x400_0000;

/// A domain, and an account in it that may disable others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ActiveDirectory {
    /// A domain controller, such as `ldaps://dc1.corp.example`.
    pub url: String,
    /// The domain's DNS name, such as `corp.example`.
    pub domain: String,
    /// The domain's short name, such as `CORP` in `CORP\anna`.
    pub netbios_name: String,
    /// The account to sign in with, such as `watchfire@corp.example`.
    pub user: String,
    pub password: Secret,
}

impl ActuatorDriver for ActiveDirectory {
    fn check(&self) -> Result<(), &'static str> {
        if !self.url.starts_with("ldaps://") {
            Err("needs a `url` that starts with ldaps://")
        } else if !is_host_name(&self.domain) {
            Err("has an invalid `domain`: expected a DNS name such as corp.example")
        } else if self.user.is_empty() || self.password.0.is_empty() {
            // LDAP would treat this as an anonymous bind, and report success.
            Err("has an empty `user` or `password`")
        } else {
            Ok(())
        }
    }

    fn endpoint(&self) -> Option<Endpoint<'_>> {
        Some(Endpoint::Url(&self.url))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        // The built-in administrator has the access list that the domain copies from AdminSDHolder
        // to all privileged accounts.
        let own_sid = self.find(replay, &self.user)?.id;
        let domain_sid = own_sid.rsplit_once('-').map_or("", |(domain, _)| domain);
        let administrator = self.search(replay, &format!("{domain_sid}-{ADMINISTRATOR_RID}"))?;

        let reply = replay.send(&self.request(LdapOperation::Search {
            base: administrator.dn,
            filter: "(objectClass=user)".into(),
            attributes: &[WRITABLE_ATTRIBUTES],
        }))?;
        let IoReply::Ldap(entries) = &reply else { return Err(unreadable(FLAGS).into()) };

        let mut writable = entries.iter().flat_map(|entry| entry.texts(WRITABLE_ATTRIBUTES));
        let problem = format!(
            "administrators cannot be disabled: allow {} to write {FLAGS} on the AdminSDHolder \
             object, and on all other accounts that it should contain",
            self.user
        );
        let may_disable = writable.any(|name| name.eq_ignore_ascii_case(FLAGS));
        Ok(Vec::from_iter((!may_disable).then_some(problem)))
    }

    fn plan(&self, command: &OpenC2Command, _: u32) -> PlanResult {
        let OpenC2Target::Account(name) = identity::denied_target(command)? else {
            return Err("use this target: it can only disable accounts");
        };
        Ok(Arc::new(Disable { service: self.clone(), name: name.clone() }))
    }
}

impl IdentityService for ActiveDirectory {
    fn find(&self, replay: &mut Replay<'_>, name: &str) -> Result<Account, Interrupt> {
        let entry = self.search(replay, name)?;
        let sid = entry.values(SID).first().and_then(|sid| format_sid(sid));
        let is_disabled = flags(&entry)? & DISABLED != 0;

        let mut aliases = entry.texts(PRINCIPAL_NAME);
        aliases.push(entry.dn.clone());
        Ok(Account {
            id: sid.ok_or_else(|| unreadable(SID))?,
            name: entry.texts(LOGON_NAME).pop().ok_or_else(|| unreadable(LOGON_NAME))?,
            aliases,
            mail_addresses: [entry.texts("mail"), entry.texts("proxyAddresses")].concat(),
            state: if is_disabled { AccountState::Disabled } else { AccountState::Enabled },
        })
    }

    fn check_dispensable(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
    ) -> Result<(), Interrupt> {
        if self.find(replay, &self.user)?.id == account.id {
            return Err(identity::own_account_refusal(&account.name));
        }

        let essential = DOMAIN_TRUST | DOMAIN_CONTROLLER | READ_ONLY_DOMAIN_CONTROLLER;
        if flags(&self.search(replay, &account.id)?)? & essential != 0 {
            return Err(Interrupt::Failed(format!(
                "account {:?} is always protected: it belongs to a domain controller or a trust",
                account.name
            )));
        }
        Ok(())
    }

    fn set_state(
        &self,
        replay: &mut Replay<'_>,
        account: &Account,
        state: AccountState,
    ) -> Result<IoReply, Interrupt> {
        // All flags are written together, so the others are read at the last moment.
        let entry = self.search(replay, &account.id)?;
        let changed = match state {
            AccountState::Enabled => flags(&entry)? & !DISABLED,
            AccountState::Disabled => flags(&entry)? | DISABLED,
        };
        let value = changed.to_string();
        replay.send(&self.request(LdapOperation::Replace { dn: entry.dn, attribute: FLAGS, value }))
    }
}

impl ActiveDirectory {
    fn request(&self, operation: LdapOperation) -> IoRequest {
        IoRequest::Ldap(Box::new(LdapRequest {
            url: self.url.clone(),
            user: self.user.clone(),
            password: self.password.clone(),
            operation,
        }))
    }

    /// Returns the only account that has `name`.
    fn search(&self, replay: &mut Replay<'_>, name: &str) -> Result<LdapEntry, Interrupt> {
        let domain = self.domain.trim_end_matches('.');
        let reply = replay.send(&self.request(LdapOperation::Search {
            base: format!("DC={}", domain.replace('.', ",DC=")),
            filter: format!("(&(objectClass=user){})", self.name_filter(name)?),
            attributes: ATTRIBUTES,
        }))?;

        let IoReply::Ldap(entries) = &reply else {
            return Err(reply.error().unwrap_or_else(|| "the reply is not LDAP".into()).into());
        };
        match entries.as_slice() {
            [entry] => Ok(entry.clone()),
            [] => Err(format!("{domain} has no account {name:?}").into()),
            _ => Err(format!("{name:?} names several accounts in {domain}: use the SID").into()),
        }
    }

    /// Returns the filter for a name in any of the forms that Windows logs.
    fn name_filter(&self, name: &str) -> Result<String, String> {
        if name.starts_with("S-1-") {
            return Ok(equality_filter(SID, name));
        }
        if name.contains('=') {
            return Ok(equality_filter("distinguishedName", name));
        }

        if let Some((domain, logon_name)) = name.split_once('\\') {
            // A machine's local account is unrelated to the domain's account of the same name.
            if !self.is_own_domain(domain) {
                return Err(format!("{name:?} is not in the domain {}", self.netbios_name));
            }
            return Ok(equality_filter(LOGON_NAME, logon_name));
        }

        let by_principal = equality_filter(PRINCIPAL_NAME, name);
        Ok(match name.rsplit_once('@') {
            // Kerberos events have NAME@REALM, whatever the account's principal name is.
            Some((logon_name, realm)) if self.is_own_domain(realm) => {
                format!("(|{by_principal}{})", equality_filter(LOGON_NAME, logon_name))
            }
            Some(_) => by_principal,
            None => equality_filter(LOGON_NAME, name),
        })
    }

    fn is_own_domain(&self, name: &str) -> bool {
        name.eq_ignore_ascii_case(&self.domain) || name.eq_ignore_ascii_case(&self.netbios_name)
    }
}

fn flags(entry: &LdapEntry) -> Result<i32, String> {
    entry.texts(FLAGS).pop().and_then(|text| text.parse().ok()).ok_or_else(|| unreadable(FLAGS))
}

fn unreadable(attribute: &str) -> String {
    format!("cannot read the account's {attribute}: check the permissions of `user`")
}

/// Formats a binary SID: revision 1, a count, the six bytes of authority 5, which issues all
/// accounts, and that many little-endian subauthorities.
fn format_sid(bytes: &[u8]) -> Option<String> {
    let [1, count, 0, 0, 0, 0, 0, 5, rest @ ..] = bytes else { return None };
    if rest.len() != usize::from(*count) * 4 {
        return None;
    }

    let (words, _) = rest.as_chunks::<4>();
    let numbers: Vec<_> = words.iter().map(|word| u32::from_le_bytes(*word).to_string()).collect();
    Some(format!("S-1-5-{}", numbers.join("-")))
}
