//! The bounded tables in which the traits of contacts accumulate.
//!
//! A site learns how common each trait is from its benign contacts. A candidate's traits are
//! withdrawn from those counts, and return only if it is not reported.

use super::lookup::Lookup;
use super::sighting::{Connection, address_key};
use super::state::{Address, Client, Contact, SiteTraits, Suspicion};
use super::traits::{Trait, Traits};
use crate::threshold::MAX_SITES;
use domain::{Event, MemoryBudget, SiteId, Timestamp};
use features::state::{Error, StateEntry, StateKind, append_changed, decode_entry};
use features::table::{Hour, StateTable, Table};

/// The capacities of the tables, which together take about 30 MB.
const MAX_ADDRESSES: usize = 131_072;
const MAX_CONTACTS: usize = 65_536;
const MAX_CLIENTS: usize = 65_536;
const MAX_OBJECTS: usize = 8_192;

/// The time after which a reported contact is reported again, in seconds.
const REPORT_INTERVAL_SECS: f64 = 600.0;

/// The key of a site's only entry.
const SITE: u64 = 0;

pub(super) struct Tables {
    addresses: StateTable<Address>,
    contacts: StateTable<Contact>,
    clients: StateTable<Client>,
    sites: StateTable<SiteTraits>,
    /// The traits of recent certificates and programs. They are not saved.
    objects: StateTable<Traits>,
    /// The restored contacts that were waiting.
    pub abandoned: u64,
}

impl Tables {
    pub fn within(memory: MemoryBudget) -> Self {
        Self {
            addresses: StateTable::new(memory.scale(MAX_ADDRESSES)),
            contacts: StateTable::new(memory.scale(MAX_CONTACTS)),
            clients: StateTable::new(memory.scale(MAX_CLIENTS)),
            sites: StateTable::new(MAX_SITES),
            objects: StateTable::new(memory.scale(MAX_OBJECTS)),
            abandoned: 0,
        }
    }

    pub fn set_site(&mut self, site: SiteId) {
        self.addresses.set_site(site);
        self.contacts.set_site(site);
        self.clients.set_site(site);
        self.sites.set_site(site);
        self.objects.set_site(site);
    }

    pub fn set_time(&mut self, time: Timestamp) {
        let hour = Hour::of(time);
        self.addresses.set_hour(hour);
        self.contacts.set_hour(hour);
        self.clients.set_hour(hour);
    }

    pub fn site(&self) -> SiteTraits {
        self.sites.peek(SITE).copied().unwrap_or_default()
    }

    pub fn client(&self, host: u64) -> Client {
        self.clients.peek(host).copied().unwrap_or_default()
    }

    /// Edits an address, and marks it for the next checkpoint only if it has changed.
    fn edit_address(&mut self, key: u64, edit: impl FnOnce(&mut Address)) -> Address {
        let address = self.addresses.touch(key);
        let before = *address;
        edit(address);
        if *address == before {
            return before;
        }

        if address.is_named && address.counted_unnamed > 0 {
            let counted = std::mem::take(&mut address.counted_unnamed);
            self.sites.touch_by(SITE, 0).change(Trait::Unnamed.into(), -i32::from(counted));
        }
        let after = *address;
        self.addresses.mark(key, key);
        after
    }

    pub fn add_lookup(&mut self, event: &Event, lookup: &Lookup) {
        for address in &lookup.addresses {
            self.edit_address(address_key(*address), |address| address.is_named = true);
        }
        if !lookup.is_complete {
            return;
        }

        if let Some(server) = &event.dst {
            self.edit_address(server.host.hash64(), |address| address.is_resolver = true);
        }
        let lookups = self.site().lookups;
        if !lookup.addresses.is_empty() && lookups.with(event.time) != lookups {
            self.sites.touch_by(SITE, 0).lookups = lookups.with(event.time);
        }

        let Some(host) = event.src.as_ref().map(|client| client.host.hash64()) else { return };
        let lookups = self.clients.touch(host).lookups;
        if lookups.with(event.time) != lookups {
            self.clients.touch_by(host, host).lookups = lookups.with(event.time);
        }
    }

    pub fn add_object(&mut self, id: u64, own: Trait) {
        *self.objects.touch(id) |= own.into();
    }

    /// Counts a connection's host among the users of its address, and returns that.
    pub fn add_user(&mut self, connection: &Connection) -> Address {
        self.edit_address(connection.server(), |address| {
            address.add_host(connection.client);
            address.is_named |= connection.is_named;
        })
    }

    /// Adds a connection to its contact, and returns whether that has become a candidate.
    pub fn add_connection(&mut self, connection: &Connection, time: Timestamp) -> bool {
        let address = self.add_user(connection);
        let key = connection.contact();
        let known = self.contacts.get(key).copied();
        // Hosts that an attacker infects later do not clear those that were reported.
        let is_reported = known.is_some_and(|contact| contact.reported_at.is_some());
        if (address.is_popular || address.is_resolver) && !is_reported {
            return false;
        }

        let mut contact = known.unwrap_or_else(|| self.open_contact(connection, time));
        if !connection.is_internal {
            contact.add(connection, time);
        }
        let traits = self.traits_of(connection, &contact, address);
        let is_overdue = |reported: Timestamp| time.since(reported) >= REPORT_INTERVAL_SECS;
        let is_candidate = traits.can_alert()
            && !contact.is_waiting
            && (traits != contact.scored || contact.reported_at.is_some_and(is_overdue));

        if is_candidate {
            contact.is_waiting = true;
            self.count(connection, &mut contact, Traits::default());
        } else if !contact.is_waiting && !is_reported {
            self.count(connection, &mut contact, traits);
        }

        *self.contacts.touch(key) = contact;
        // Most contacts are with named addresses, and are not worth a checkpoint.
        if traits.has(Trait::Unnamed) || traits.can_alert() {
            self.contacts.mark(key, connection.client);
        }
        is_candidate
    }

    fn open_contact(&mut self, connection: &Connection, time: Timestamp) -> Contact {
        let mut contact = Contact::new(time.plus_secs(-connection.age_secs));
        if connection.is_internal {
            let suspicion = self.client(connection.client).suspicion_at(time);
            let is_suspicious = suspicion.is_some_and(|own| own.is_strong && own.time <= time);
            contact.traits.add_if(Trait::RemoteAdministration, is_suspicious);
        } else {
            self.sites.touch_by(SITE, 0).add_destination();
        }
        contact
    }

    fn traits_of(&self, connection: &Connection, contact: &Contact, address: Address) -> Traits {
        let of_object = contact.object.and_then(|id| self.objects.peek(id)).copied();
        let mut traits = contact.traits | of_object.unwrap_or_default();
        if address.is_named || address.is_resolver || connection.is_internal {
            return traits;
        }

        // A server's own lookups often bypass the sensor. Its handshakes then have to show that it
        // knows no name.
        let knows_no_name = traits.has(Trait::NoServerName)
            || self.client(connection.client).lookups.covers(contact.first);
        traits.add_if(Trait::Unnamed, knows_no_name && self.site().lookups.covers(contact.first));
        traits
    }

    /// Makes `traits` the contact's share of the site's counts.
    fn count(&mut self, connection: &Connection, contact: &mut Contact, traits: Traits) {
        if contact.is_admitted.is_none() && !traits.is_empty() {
            let client = self.clients.touch(connection.client);
            contact.is_admitted = Some(client.admit_lesson(contact.first));
        }
        if contact.is_admitted != Some(true) {
            return;
        }
        let before = std::mem::replace(&mut contact.counted, traits);
        if before == traits {
            return;
        }

        // Naming an address takes back the counts of all its contacts at once.
        let unnamed = Traits::from(Trait::Unnamed);
        let mut change =
            i8::from(traits.has(Trait::Unnamed)) - i8::from(before.has(Trait::Unnamed));
        self.edit_address(connection.server(), |address| {
            match address.counted_unnamed.checked_add_signed(change) {
                Some(count) => address.counted_unnamed = count,
                None => change = 0,
            }
        });

        let site = self.sites.touch_by(SITE, 0);
        site.change(unnamed, change.into());
        site.change(traits - before - unnamed, 1);
        site.change(before - traits - unnamed, -1);
    }

    /// Returns a contact with its present traits.
    fn find(&self, connection: &Connection) -> Option<(Contact, Traits)> {
        let contact = *self.contacts.peek(connection.contact())?;
        let address = *self.addresses.peek(connection.server())?;
        Some((contact, self.traits_of(connection, &contact, address)))
    }

    /// Ends a candidate's wait, and returns its traits unless they can no longer justify an alert.
    pub fn end_wait(&mut self, connection: &Connection) -> Option<Traits> {
        self.contacts.get(connection.contact())?.is_waiting = false;
        self.contacts.mark(connection.contact(), connection.client);
        let (_, traits) = self.find(connection)?;
        if !traits.can_alert() {
            self.learn(connection);
            return None;
        }
        Some(traits)
    }

    /// Counts a contact that was a candidate as benign.
    pub fn learn(&mut self, connection: &Connection) {
        let Some((mut contact, traits)) = self.find(connection) else { return };
        contact.reported_at = None;
        self.count(connection, &mut contact, traits);
        *self.contacts.touch_by(connection.contact(), connection.client) = contact;
    }

    /// Notes that a contact has been scored, and returns whether it had other traits before.
    pub fn record_score(&mut self, connection: &Connection, traits: Traits) -> bool {
        let contact = self.contacts.touch_by(connection.contact(), connection.client);
        std::mem::replace(&mut contact.scored, traits) != traits
    }

    pub fn record_alert(&mut self, connection: &Connection, suspicion: Suspicion) {
        let host = connection.client;
        self.contacts.touch_by(connection.contact(), host).reported_at = Some(suspicion.time);
        // Administration is suspicious only after other alerts, and must not prolong them.
        if !connection.is_internal {
            self.clients.touch_by(host, host).suspicion = Some(suspicion);
        }
    }

    pub fn is_suspicious(&self, connection: &Connection) -> bool {
        self.find(connection).is_some_and(|(contact, traits)| {
            contact.reported_at.is_some() || traits.has(Trait::Unnamed)
        })
    }

    pub fn take_evictions(&mut self) -> u64 {
        let tables: [&mut dyn Table; 3] =
            [&mut self.addresses, &mut self.contacts, &mut self.clients];
        tables.into_iter().map(|table| table.take_losses().evicted).sum()
    }

    pub fn append_changed(&mut self, entries: &mut Vec<StateEntry>) {
        append_changed(&mut self.addresses, entries);
        append_changed(&mut self.contacts, entries);
        append_changed(&mut self.clients, entries);
        append_changed(&mut self.sites, entries);
    }

    /// Restores an entry of the selected site, unless it belongs to another table.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), Error> {
        match entry.kind()? {
            StateKind::Address => {
                let saved: Address = decode_entry(entry)?;
                let local = self.addresses.touch(entry.key);
                let was_named = std::mem::replace(local, saved).is_named;
                local.is_named |= was_named;
            }
            StateKind::Contact => {
                let contact = self.contacts.touch(entry.key);
                *contact = decode_entry(entry)?;
                if std::mem::take(&mut contact.is_waiting) {
                    self.abandoned += 1;
                    self.contacts.mark(entry.key, entry.owner);
                }
            }
            StateKind::Client => *self.clients.touch(entry.key) = decode_entry(entry)?,
            StateKind::SiteTraits => *self.sites.touch(entry.key) = decode_entry(entry)?,
            _ => {}
        }
        Ok(())
    }

    pub fn forget(&mut self, is_host: &dyn Fn(u64) -> bool) {
        self.clients.forget(is_host);
        self.addresses.forget(is_host);
    }
}
