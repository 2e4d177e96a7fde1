//! Locates the schema columns that identify the account and those compared with its history.
//!
//! The categories of the group `Identity` are a logon's account, place, method and time.

use crate::schema::{ACCOUNT, FeatureGroup, HABITS, HOUR, RISK, Schema, WEEKDAY};

/// The domain of a categorical column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnKind {
    /// Hour of the day, starting at 1. The values wrap around.
    Hour,
    Weekday,
    /// Unordered values such as hosts, sources and methods.
    Nominal,
}

/// A categorical column that is compared with the account's history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ComparedColumn {
    /// Index among the categories.
    pub category: usize,
    pub kind: ColumnKind,
}

/// The column indices that the user behaviour detector reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserColumns {
    pub account: Option<usize>,
    pub kinds: Vec<ComparedColumn>,
    /// The category whose bits mark which compared values are habits.
    pub habits: Option<usize>,
    /// The numeric column with the account's risk from its recent logons.
    pub risk: Option<usize>,
}

impl UserColumns {
    pub fn from_schema(schema: &Schema) -> Self {
        let mut kinds = Vec::new();
        for (category, column) in schema.categories.iter().enumerate() {
            if column.group != FeatureGroup::Identity {
                continue;
            }
            let kind = match column.name.as_str() {
                // These identify the account and mark its habits, and are not compared themselves.
                ACCOUNT | HABITS => continue,
                HOUR => ColumnKind::Hour,
                WEEKDAY => ColumnKind::Weekday,
                _ => ColumnKind::Nominal,
            };
            kinds.push(ComparedColumn { category, kind });
        }

        Self {
            account: schema.categories.iter().position(|column| column.name == ACCOUNT),
            kinds,
            habits: schema.categories.iter().position(|column| column.name == HABITS),
            risk: schema.numeric.iter().position(|column| column.name == RISK),
        }
    }
}
