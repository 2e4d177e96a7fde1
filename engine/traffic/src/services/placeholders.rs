//! Expands the `{{placeholders}}` in the stories of cloud, identity and web logs.
//!
//! | Placeholder | Value |
//! |---|---|
//! | `name`, `name:default` | A variable, or the default if it is missing or empty. |
//! | `a\|b`, `3-9` | A random alternative or number. |
//! | `guid`, `hex8`, `digits8`, `id8`, `key8` | Random text. `id` is base 62, and `key` base 32. |
//! | `colleague`, `typo` | A random account; the current account, mistyped. |
//! | `guid per user day` | Random, but the same for the same values or literal words. |
//! | `time`, `ms`, `us`, `epoch`, `clf` | ISO seconds, their fractions, Unix milliseconds, CLF. |
//!
//! Values are not escaped. An unknown placeholder is left unchanged, which a test detects.

use super::staff::Staff;
use crate::calendar::civil;
use crate::distributions::between;
use crate::names;
use domain::Timestamp;
use domain::entropy::Rng;

const ALPHABETS: [(&str, &[u8]); 4] = [
    ("hex", b"0123456789abcdef"),
    ("digits", b"123456789"),
    ("id", b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"),
    ("key", b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"),
];

/// The state from which placeholders get their values.
pub(super) struct Scope<'a> {
    pub staff: &'a Staff,
    /// The day for which the story was planned.
    pub day: i64,
    pub now: Timestamp,
    pub rng: Rng,
    /// A stack, in which later entries hide earlier ones.
    pub variables: Vec<(&'static str, String)>,
}

impl Scope<'_> {
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.variables.iter().rfind(|(key, _)| *key == name).map(|(_, value)| value.as_str())
    }

    /// Returns a generator that depends only on the seed, `purpose` and the values of `keys`.
    pub(super) fn stable_rng(&self, purpose: &str, keys: &str) -> Rng {
        let values: Vec<&str> = keys.split(' ').map(|key| self.get(key).unwrap_or(key)).collect();
        Rng::fork(self.staff.seed, &format!("{purpose} {}", values.join(" ")))
    }

    /// Appends `text` to `out`, with its placeholders expanded.
    pub(super) fn expand(&mut self, text: &str, out: &mut String) {
        let mut parts = text.split("{{");
        out.extend(parts.next());
        for part in parts {
            let (name, after) = part.split_once("}}").unwrap_or((part, ""));
            if let Some(value) = self.get(name) {
                out.push_str(value);
            } else {
                out.push_str(&self.value(name).unwrap_or_else(|| ["{{", name, "}}"].concat()));
            }
            out.push_str(after);
        }
    }

    fn value(&mut self, name: &str) -> Option<String> {
        // In a list of alternatives, a colon is ordinary text and does not start a default.
        if let Some((variable, default)) = name.split_once(':').filter(|_| !name.contains('|')) {
            return Some(
                self.get(variable).filter(|value| !value.is_empty()).unwrap_or(default).into(),
            );
        }

        let (name, mut rng) = match name.rsplit_once(" per ") {
            Some((name, keys)) => (name, self.stable_rng(name, keys)),
            None => (name, Rng::new(self.rng.next_u64())),
        };
        self.time(name).or_else(|| self.random(name, &mut rng))
    }

    fn time(&self, name: &str) -> Option<String> {
        let format = match name {
            "time" => "%FT%T",
            "ms" => "%3f",
            "us" => "%6f",
            "clf" => "%d/%b/%Y:%T +0000",
            "epoch" => return Some(self.now.millis().to_string()),
            _ => return None,
        };
        Some(civil(self.now).strftime(format).to_string())
    }

    fn random(&self, name: &str, rng: &mut Rng) -> Option<String> {
        if name.contains('|') {
            return rng
                .pick(&name.split('|').collect::<Vec<_>>())
                .map(|choice| (*choice).to_owned());
        }
        if let Some((low, high)) = name.split_once('-') {
            return Some(between(rng, low.parse().ok()?, high.parse().ok()?).to_string());
        }

        match name {
            "guid" => {
                let mut hex = |digits| names::hex(rng, digits);
                Some(format!("{}-{}-4{}-a{}-{}", hex(8), hex(4), hex(3), hex(3), hex(12)))
            }
            "colleague" => Some(self.staff.name(rng.below(self.staff.size), self.day)),
            "typo" => Some(names::typo(rng, self.get("user")?)),
            _ => ALPHABETS.iter().find_map(|(prefix, alphabet)| {
                let length = name.strip_prefix(prefix)?.parse().ok()?;
                Some(names::letters(rng, alphabet, length))
            }),
        }
    }
}
