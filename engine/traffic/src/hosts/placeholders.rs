//! Expands the placeholders in story text. `{{a|b}}` picks an alternative, `{{3-9}}` picks a
//! number, and the named placeholders are defined below. Unknown ones, such as `{{.Names}}` in a Go
//! template, are left unchanged.

use super::linux;
use super::runner::{Account, IntegrityLevel, StoryRunner, hash};
use crate::distributions::{between, one_of};
use crate::names;
use crate::world::{Machine, Role};
use domain::Text;
use domain::entropy::mix64;

const TOPICS: [&str; 24] = [
    "Budget",
    "Forecast",
    "Invoice",
    "Offer",
    "Contract",
    "Minutes",
    "Roadmap",
    "Travel expenses",
    "Project plan",
    "Price list",
    "Training",
    "Onboarding",
    "Inventory",
    "Payroll",
    "Audit",
    "Customer survey",
    "Supplier list",
    "Risk register",
    "Holiday planning",
    "Org chart",
    "Press release",
    "Specification",
    "Test report",
    "Meeting notes",
];
const SUFFIXES: [&str; 10] =
    ["2025", "2026", "Q1", "Q4 final", "v2", "draft", "signed", "(1)", "north", "_new"];

/// The NetBIOS name of the organization's domain.
pub(super) const DOMAIN: &str = "CORP";

impl StoryRunner<'_> {
    /// Expands all placeholders in `text`.
    pub fn expand(&mut self, text: &str) -> String {
        let mut full = String::with_capacity(text.len() + 32);
        let mut rest = text;
        while let Some((before, placeholder)) = rest.split_once("{{") {
            full.push_str(before);
            let Some((name, after)) = placeholder.split_once("}}") else {
                full.push_str("{{");
                rest = placeholder;
                continue;
            };

            match self.placeholder_value(name) {
                Some(word) => full.push_str(&word),
                None => full.extend(["{{", name, "}}"]),
            }
            rest = after;
        }
        full.push_str(rest);
        full
    }

    fn placeholder_value(&mut self, name: &str) -> Option<String> {
        if let Some(known) = self.variables.get(name) {
            return Some(known.clone());
        }
        if let Some(script) = name.strip_prefix("encoded ") {
            return Some(encoded(script));
        }

        if name.contains('|') {
            let words = alternatives(name);
            return self.rng.pick(&words).map(|word| (*word).to_owned());
        }
        if let Some((low, high)) = name.split_once('-')
            && let (Ok(low), Ok(high)) = (low.parse(), high.parse())
        {
            return Some(between(self.rng, low, high).to_string());
        }
        if let Some(digits) = name.strip_prefix("hex") {
            return Some(names::hex(self.rng, digits.parse().ok()?));
        }
        if let Some(digits) = name.strip_prefix("base") {
            return Some(names::letters(self.rng, BASE64, digits.parse().ok()?));
        }

        self.entity_value(name).or_else(|| self.generated_value(name))
    }

    /// Expands a user or machine placeholder. Other users and machines stay fixed for the rest of
    /// the story.
    fn entity_value(&mut self, name: &str) -> Option<String> {
        let chosen = match name {
            "host" => return Some(self.host.name.to_string()),
            "HOST" => return Some(self.host.name.as_str().to_ascii_uppercase()),
            "ip" => return Some(self.host.addr.to_string()),
            "domain" => return Some(names::CORP.to_owned()),
            "user" => return Some(self.account("user", None).name.into()),
            "sid" => return Some(self.sid(&self.account("user", None))),
            "admin" => self.administrator().name.to_string(),
            "colleague" => self.rng.pick(&self.net.world.people)?.name.to_string(),
            "dc" => self.pick_machine(|machine| machine.role == Role::Directory)?,
            "files" => self.pick_machine(|machine| machine.role == Role::Files)?,
            "peer" => self.pick_machine(|machine| machine.role == Role::Desk && !machine.linux)?,
            "server" => self.pick_machine(|machine| machine.is_server() && !machine.linux)?,
            "linux" => self.pick_machine(|machine| machine.is_server() && machine.linux)?,
            "jump" => self.net.world.first_with_role(Role::Admin).name.to_string(),
            "backup" => self.net.world.first_with_role(Role::Backup).name.to_string(),
            "mail" => self.net.world.first_with_role(Role::Mail).name.to_string(),
            "monitor" => self.net.world.first_with_role(Role::Monitor).name.to_string(),
            "git" => self.net.world.first_with_role(Role::Build).name.to_string(),
            _ => return None,
        };

        self.variables.insert(name.to_owned(), chosen.clone());
        Some(chosen)
    }

    fn pick_machine(&mut self, fits: impl Fn(&Machine) -> bool) -> Option<String> {
        let here = self.host.name.clone();
        let world = &self.net.world;
        let fitting: Vec<&Machine> =
            world.machines.iter().filter(|machine| machine.name != here && fits(machine)).collect();
        self.rng.pick(&fitting).map(|machine| machine.name.to_string())
    }

    /// Expands a placeholder for a GUID, a document title, a website, the date or `our a/b`.
    fn generated_value(&mut self, name: &str) -> Option<String> {
        Some(match name {
            "guid" | "clsid" => {
                let digits = names::hex(self.rng, 32);
                let guid =
                    [0..8, 8..12, 12..16, 16..20, 20..32].map(|group| &digits[group]).join("-");
                if name == "guid" { guid } else { format!("{{{guid}}}") }
            }
            "doc" => format!("{} {}", one_of(self.rng, &TOPICS), one_of(self.rng, &SUFFIXES)),
            "site" => {
                let world = &self.net.world;
                world.sites[world.popularity.sample(self.rng)].name.to_string()
            }
            "date" => crate::calendar::civil(self.at).date().to_string(),
            // An organization-wide choice, such as a product or version that all machines share.
            _ if name.starts_with("our ") => {
                let words: Vec<&str> = name[4..].split('/').collect();
                // Lists of equal length pick the same index, so a product matches its service.
                let pick = mix64(self.seed ^ words.len() as u64) as usize % words.len();
                words[pick].to_owned()
            }
            _ => return None,
        })
    }

    /// Returns an administrator's privileged account. It is the user's own if the user is an
    /// administrator. Otherwise, the administrators take turns every two hours.
    fn administrator(&self) -> Account {
        let people = &self.net.world.people;
        if self.person.is_some_and(|index| people[index].admin) {
            return self.person_account(self.person, true);
        }

        let admins: Vec<usize> = (0..people.len()).filter(|&i| people[i].admin).collect();
        let index = admins.get(self.at.secs().div_euclid(7_200) as usize % admins.len().max(1));
        self.person_account(index.copied(), true)
    }

    /// Returns the account of the person at `index`, or else the built-in administrator (RID 500).
    fn person_account(&self, index: Option<usize>, privileged: bool) -> Account {
        let person = index.and_then(|index| self.net.world.people.get(index));
        let name = person.map_or("administrator", |person| person.name.as_str());
        // Windows administrators have a separate privileged account.
        let name: Text = match (privileged && !self.host.linux, person) {
            (true, Some(_)) => format!("adm-{name}").into(),
            _ => name.into(),
        };

        // Linux logs the UID itself. On Windows, a person's two accounts get different RIDs.
        let rid_offset = if privileged { 4_000 } else { 100 };
        let offset = if self.host.linux { 0 } else { rid_offset };
        let number = person.map_or(500, |person| person.uid + offset);
        let level = if privileged { IntegrityLevel::High } else { IntegrityLevel::Medium };
        self.domain_account(&name, number, level)
    }

    /// Returns a domain account whose logon ID is stable for this machine and day.
    fn domain_account(&self, name: &str, number: u32, level: IntegrityLevel) -> Account {
        let logon = 0x1_0000 + mix64(self.key() ^ hash(name)) % 0x00ff_0000;
        Account { name: name.into(), domain: DOMAIN.into(), number, logon, login: number, level }
    }

    /// Returns the account called `name`, which belongs to a service or a user.
    fn named_account(&self, name: &str) -> Account {
        let account = |number| self.domain_account(name, number, IntegrityLevel::High);
        match self.net.world.people.iter().find(|person| person.name == name) {
            _ if !self.host.linux => account(1_200 + (hash(name) % 700) as u32),
            Some(person) => {
                // On Linux, the logon ID is an audit session ID: small, and never 0.
                let account = account(person.uid);
                Account { logon: 1 + account.logon % 9_000, ..account }
            }
            // A daemon has no session.
            None => Account { logon: 0, ..account(linux::system_uid(name)) },
        }
    }

    /// Resolves an account keyword of a story. `parent` is the account of the parent process.
    pub fn account(&self, word: &str, parent: Option<&Account>) -> Account {
        let built_in = |name: &str, number, logon| Account {
            name: name.into(),
            domain: "NT AUTHORITY".into(),
            number,
            logon,
            login: number,
            level: IntegrityLevel::System,
        };
        let at_level = |level| {
            let account =
                parent.cloned().unwrap_or_else(|| self.person_account(self.person, false));
            Account { level, ..account }
        };

        // The built-in accounts have the same RIDs and logon IDs on every Windows machine.
        match word {
            "system" => built_in("SYSTEM", 18, 0x3e7),
            "network" => built_in("NETWORK SERVICE", 20, 0x3e4),
            "local" => built_in("LOCAL SERVICE", 19, 0x3e5),
            "low" => at_level(IntegrityLevel::Low),
            "medium" => at_level(IntegrityLevel::Medium),
            "high" => at_level(IntegrityLevel::High),
            "user" => self.person_account(self.person, false),
            // A user with local administrator rights.
            "own" => {
                Account { level: IntegrityLevel::High, ..self.person_account(self.person, false) }
            }
            // As with `sudo`, the session and the login UID remain those of the parent.
            "root" => {
                let logon = parent.map_or(0, |account| account.logon);
                let login = parent.map_or(0, |account| account.login);
                let elevated = at_level(IntegrityLevel::System);
                Account { name: "root".into(), number: 0, logon, login, ..elevated }
            }
            // Whoever last logged on in this story, not Windows' Guest account.
            "guest" => {
                self.last_logon.clone().unwrap_or_else(|| self.person_account(self.person, true))
            }
            "machine" => {
                let machine = self.from.as_ref().unwrap_or(&self.host);
                let name = format!("{}$", machine.name.to_ascii_uppercase());
                let number = 1_100 + (hash(&name) % 8_000) as u32;
                self.domain_account(&name, number, IntegrityLevel::Medium)
            }
            "admin" => match self.variables.get("admin") {
                Some(name) => {
                    let people = &self.net.world.people;
                    let own = name.trim_start_matches("adm-");
                    self.person_account(people.iter().position(|person| person.name == own), true)
                }
                None => self.administrator(),
            },
            other => self.named_account(other),
        }
    }
}

/// Encodes a script for PowerShell's `-EncodedCommand`: Base64 of UTF-16LE.
fn encoded(script: &str) -> String {
    let bytes: Vec<u8> = script.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let mut text = String::with_capacity(bytes.len() * 4 / 3 + 4);
    for chunk in bytes.chunks(3) {
        let bits = chunk.iter().fold(0u32, |bits, byte| bits << 8 | u32::from(*byte));
        let padded = bits << (8 * (3 - chunk.len()));
        for position in 0..4 {
            let digit = BASE64[(padded >> (18 - 6 * position)) as usize & 63];
            text.push(if position <= chunk.len() { char::from(digit) } else { '=' });
        }
    }
    text
}

/// Splits `text` into alternatives at `|`. A bar next to a space is a shell pipe and is preserved.
fn alternatives(text: &str) -> Vec<&str> {
    let bytes = text.as_bytes();
    let blank = |at: Option<usize>| at.and_then(|i| bytes.get(i)) == Some(&b' ');

    let mut words = Vec::new();
    let mut from = 0;
    for (at, _) in text.match_indices('|') {
        if !blank(at.checked_sub(1)) && !blank(Some(at + 1)) {
            words.push(&text[from..at]);
            from = at + 1;
        }
    }
    words.push(&text[from..]);
    words
}

const BASE64: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

#[cfg(test)]
mod tests {
    #[test]
    fn encodes_commands_and_splits_alternatives() {
        assert_eq!(super::encoded("dir"), "ZABpAHIA");
        assert_eq!(super::encoded("id"), "aQBkAA==");
        let words = ["df -h | tail -1", "free"];
        assert_eq!(super::alternatives("df -h | tail -1|free"), words);
    }
}
