//! Feature schemas: the named, versioned numeric and categorical columns of an event class.

use serde::{Deserialize, Serialize};

/// The feature group that a column belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FeatureGroup {
    /// The event's own values and categories.
    Core,
    /// Time of day, intervals and regularity.
    Temporal,
    /// The entity's recent activity.
    Behavioural,
    /// Packets and flags.
    Packet,
    /// Distribution statistics such as entropy and spread.
    Distribution,
    /// The communication graph: degrees and first contacts.
    Topology,
    /// Identities and locations. They are compared with an account's own history and are never
    /// encoded, because most names are globally rare.
    Identity,
}

/// The identity column that names the account. Columns compared with the account's history use this
/// name as their prefix.
pub const ACCOUNT: &str = "account";
/// The identity column for the hour of the day.
pub const HOUR: &str = "account_hour";
/// The identity column for the day of the week.
pub const WEEKDAY: &str = "account_weekday";
/// The identity column with a bit for each other identity value that is a habit of the account. It
/// is the last column, and bundles with schema version 2 lack it.
pub const HABITS: &str = "account_habits";
/// The numeric column for the account's risk.
pub const RISK: &str = "account_risk";

/// Number of days on which a value must recur after its first use to become a habit. That takes at
/// least 60 hours, the length of a weekend.
pub const HABIT_DAYS: u8 = 3;

/// A numeric feature.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NumericFeature {
    /// A `snake_case` name, unique within the schema.
    pub name: String,
    pub group: FeatureGroup,
    /// The unit, such as `bytes`, `seconds`, `count` or `ratio`.
    pub unit: String,
    /// Whether this is a per-event quantity that is modelled as a density. Window features are not,
    /// because they vary more between devices than under attack.
    pub volume: bool,
}

/// A categorical feature.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CategoricalFeature {
    /// A `snake_case` name, unique within the schema.
    pub name: String,
    pub group: FeatureGroup,
}

/// The features of one event class, in column order.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Schema {
    pub name: String,
    /// Increases whenever a column's meaning or position changes.
    pub version: u32,
    pub numeric: Vec<NumericFeature>,
    pub categories: Vec<CategoricalFeature>,
    /// Size of the token alphabet, or 0 if the events have no sequence.
    pub tokens: u16,
}

impl Schema {
    /// Returns the number of encoded columns: the numeric ones, then one surprisal per category.
    pub fn width(&self) -> usize {
        self.numeric.len() + self.categories.len()
    }

    /// Returns the name of an encoded column, or `?` if `index` is out of range.
    pub fn column(&self, index: usize) -> &str {
        match index.checked_sub(self.numeric.len()) {
            None => &self.numeric[index].name,
            Some(category) => self.categories.get(category).map_or("?", |feature| &feature.name),
        }
    }

    /// Returns the indices of the volume columns.
    pub fn volumes(&self) -> Vec<usize> {
        (0..self.numeric.len()).filter(|&column| self.numeric[column].volume).collect()
    }

    /// Returns the BLAKE3 hash of the canonical form, which identifies the schema in artifacts.
    pub fn hash(&self) -> [u8; 32] {
        let mut hasher = blake3::Hasher::new();
        hasher.update(self.name.as_bytes());
        hasher.update(&self.version.to_le_bytes());
        hasher.update(&self.tokens.to_le_bytes());

        // The prefixes separate the names, and mark each column as numeric or categorical.
        for feature in &self.numeric {
            hasher.update(b"\0n");
            hasher.update(feature.name.as_bytes());
            hasher.update(&[u8::from(feature.volume)]);
        }
        for feature in &self.categories {
            hasher.update(b"\0c");
            hasher.update(feature.name.as_bytes());
        }

        *hasher.finalize().as_bytes()
    }
}
