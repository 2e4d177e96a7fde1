//! Derives from observations which names and addresses belong together.

use crate::names::{fold_host, is_qualified_account, local_name, short_name};
use domain::party::PartyKind;
use domain::{Host, Party, Text, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// The fuller names that were seen for each short one.
type Namesakes<Key = Text> = BTreeMap<Key, BTreeSet<Text>>;

/// Returns the full name for `key`, unless there is none or there are several.
fn only<'a, Key: Ord>(namesakes: &'a Namesakes<Key>, key: &Key) -> Option<&'a Text> {
    namesakes.get(key).filter(|names| names.len() == 1)?.first()
}

/// Resolves names and addresses to identities. The order of learning does not matter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Directory {
    /// The qualified names of the organization's hosts, by their short name.
    hosts: Namesakes,
    /// The names of each address, with the times at which it had them.
    addresses: BTreeMap<IpAddr, BTreeSet<(Timestamp, Text)>>,
    /// The Windows names and ARNs of accounts, by their local name.
    accounts: Namesakes,
    /// The user principal names, by the Windows name that their domain suggests.
    principal_names: Namesakes,
    /// The account of each SID.
    sids: Namesakes,
    /// The account of each UID, which is valid only on one host.
    uids: Namesakes<(Text, Text)>,
}

impl Directory {
    /// Returns a directory of the names that incidents have given their parties.
    pub fn of_parties<'a>(parties: impl IntoIterator<Item = &'a Party>) -> Self {
        let mut directory = Self::default();
        for party in parties {
            match party.kind {
                PartyKind::Host if party.name.parse::<IpAddr>().is_err() => {
                    directory.learn_host(&party.name);
                    for address in party.aliases.iter().filter_map(|alias| alias.parse().ok()) {
                        directory.learn_address(address, Timestamp::default(), &party.name);
                    }
                }
                PartyKind::Account if party.role.is_breached() => {
                    directory.learn_account(&party.name);
                }
                _ => {}
            }
        }
        directory
    }

    /// Notes the name of one of the organization's hosts.
    pub fn learn_host(&mut self, name: &str) {
        let name = fold_host(name);
        if name.contains('.') {
            self.hosts.entry(short_name(&name)).or_default().insert(name);
        }
    }

    /// Notes that the host `name` had `address` at `time`.
    pub fn learn_address(&mut self, address: IpAddr, time: Timestamp, name: &str) {
        self.learn_host(name);
        self.addresses.entry(address).or_default().insert((time, fold_host(name)));
    }

    /// Notes the name of an account that has acted. Names that were only tried must not be learned,
    /// because anyone could then make an account ambiguous.
    pub fn learn_account(&mut self, name: &str) {
        let name = Text::from(name).to_lowercase();
        let local = local_name(&name);
        if let Some((_, realm)) = name.split_once('@').filter(|_| !name.starts_with("arn:")) {
            let windows_name = format!("{}\\{local}", short_name(realm));
            self.principal_names.entry(windows_name.into()).or_default().insert(name);
        } else if is_qualified_account(&name) {
            self.accounts.entry(local).or_default().insert(fold_account(&name));
        }
    }

    /// Notes the account that a SID stands for, or a UID on `host`.
    pub fn learn_account_id(&mut self, id: &str, host: Option<&str>, name: &str) {
        let names = match host {
            _ if is_sid(id) => self.sids.entry(Text::from(id).to_lowercase()).or_default(),
            Some(host) => self.uids.entry((fold_host(host), id.into())).or_default(),
            None => return,
        };
        names.insert(Text::from(name).to_lowercase());
    }

    /// Returns the identity of a host. An address stands for the name that it had at `time`, or for
    /// its first name if none was known yet.
    pub fn host(&self, host: &Host, time: Timestamp) -> Host {
        let name = match host {
            Host::Name(name) => Some(name),
            Host::Ip(address) => self.addresses.get(address).and_then(|names| {
                // The empty text sorts first, so the range ends just before a second after `time`.
                let earlier = names.range(..(time.plus_secs(1.0), Text::default())).next_back();
                earlier.or(names.first()).map(|(_, name)| name)
            }),
        };
        name.map_or_else(|| host.clone(), |name| Host::Name(self.host_name(name)))
    }

    /// Returns the identity of a host's name. A qualified name is shortened only if it is the one
    /// host of the organization with that short name, so `mail.example.net` is never `mail`.
    pub fn host_name(&self, name: &str) -> Text {
        let name = fold_host(name);
        let short = short_name(&name);
        if only(&self.hosts, &short) == Some(&name) { short } else { name }
    }

    /// Like [`Self::host`] at the present, for a host that a person names. They may add a domain
    /// that the logs leave out.
    pub fn find_host(&self, host: &Host) -> Host {
        match host {
            Host::Name(name) if !self.hosts.contains_key(&short_name(name)) => {
                Host::Name(short_name(name))
            }
            _ => self.host(host, Timestamp::from_micros(i64::MAX)),
        }
    }

    /// Returns the qualified name of a host whose identity is its short name.
    pub fn qualified_host(&self, identity: &Text) -> Option<&Text> {
        only(&self.hosts, identity)
    }

    /// Returns each address with the identities of the hosts that had it.
    pub fn addresses(&self) -> impl Iterator<Item = (IpAddr, Text)> {
        self.addresses.iter().flat_map(move |(address, names)| {
            let distinct: BTreeSet<&Text> = names.iter().map(|(_, name)| name).collect();
            distinct.into_iter().map(move |name| (*address, self.host_name(name)))
        })
    }

    /// Returns the identity of an account. `host` is where the name was logged, which a UID needs.
    pub fn account(&self, name: &str, host: Option<&str>) -> Text {
        let name = fold_account(name);
        let by_uid = || only(&self.uids, &(fold_host(host?), name.clone()));
        let is_number = name.bytes().all(|byte| byte.is_ascii_digit());
        let named = if is_number { by_uid() } else { only(&self.sids, &name) };
        let name = named.map_or(name, |named| fold_account(named));

        if let Some(principal_name) = only(&self.principal_names, &name) {
            return principal_name.clone();
        }
        if name.contains('@') {
            return name;
        }

        let local = local_name(&name);
        match only(&self.accounts, &local) {
            Some(full) if name == *full || name == local => {
                only(&self.principal_names, full).cloned().unwrap_or(local)
            }
            // No account of this name has acted, so there is none to confuse it with.
            None if name.contains('\\') && !self.accounts.contains_key(&local) => local,
            _ => name,
        }
    }
}

fn is_sid(text: &str) -> bool {
    text.starts_with("S-1-") || text.starts_with("s-1-")
}

/// Returns an account's name in lower case. Windows writes a domain as `CORP` or as `corp.example`.
fn fold_account(name: &str) -> Text {
    let name = Text::from(name).to_lowercase();
    match name.split_once('\\') {
        Some((domain, local)) if domain.contains('.') => {
            format!("{}\\{local}", short_name(domain)).into()
        }
        _ => name,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(hour: i64) -> Timestamp {
        Timestamp::from_micros(hour * 3_600_000_000)
    }

    fn host(directory: &Directory, name: &str, hour: i64) -> String {
        directory.host(&Host::parse(name), at(hour)).to_string()
    }

    #[test]
    fn a_namesake_takes_back_the_short_name() {
        let mut directory = Directory::default();
        directory.learn_address([10, 1, 0, 10].into(), at(1), "DC01.east.example");
        for name in ["dc01", "dc01.east.example.", "10.1.0.10"] {
            assert_eq!(host(&directory, name, 2), "dc01", "{name}");
        }
        assert_eq!(host(&directory, "dc01.example.net", 2), "dc01.example.net");

        directory.learn_host("dc01.west.example");
        assert_eq!(host(&directory, "10.1.0.10", 2), "dc01.east.example");
        assert_eq!(host(&directory, "dc01", 2), "dc01");
    }

    #[test]
    fn an_address_stands_for_the_host_that_had_it() {
        let mut directory = Directory::default();
        directory.learn_address([10, 0, 0, 5].into(), at(9), "ws2");
        directory.learn_address([10, 0, 0, 5].into(), at(3), "ws1");

        let names = [0, 5, 12].map(|hour| host(&directory, "10.0.0.5", hour));
        assert_eq!(names, ["ws1", "ws1", "ws2"]);
    }

    #[test]
    fn all_forms_of_an_account_have_one_identity() {
        let sid = "S-1-5-21-1-2-3-1106";
        let mut directory = Directory::default();
        directory.learn_account(r"CORP\ann");
        directory.learn_account("ann@corp.example");
        directory.learn_account_id(sid, None, r"CORP\ann");
        directory.learn_account_id("1000", Some("web1"), "ann");

        for name in ["Ann", r"corp.example\ann", "ANN@corp.example", sid, "1000"] {
            assert_eq!(directory.account(name, Some("web1")), "ann@corp.example", "{name}");
        }
        assert_eq!(directory.account("1000", Some("web2")), "1000");
    }

    #[test]
    fn namesakes_of_other_issuers_stay_apart() {
        let first = "arn:aws:iam::111122223333:user/ann";
        let mut directory = Directory::default();
        directory.learn_account(first);
        assert_eq!(directory.account(first, None), "ann");

        let others = ["arn:aws:iam::444455556666:user/ann", r"corp\ann", "ann@example.net"];
        for name in others {
            directory.learn_account(name);
        }
        for name in others.into_iter().chain([first, "ann"]) {
            assert_eq!(directory.account(name, None), name);
        }
    }
}
