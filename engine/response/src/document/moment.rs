//! Serde adapters for playbook timestamps, which are RFC 3339 in UTC.

use domain::Timestamp;
use jiff::Timestamp as Moment;
use serde::{Deserialize, Deserializer, Serializer, de::Error as _, ser::Error as _};

fn parse(text: &str) -> Result<Timestamp, jiff::Error> {
    text.parse::<Moment>().map(|instant| Timestamp::from_micros(instant.as_microsecond()))
}

/// Formats a timestamp with at least millisecond precision, as CACAO requires.
fn write(time: Timestamp) -> Result<String, jiff::Error> {
    let digits = if time.micros() % 1_000 == 0 { 3 } else { 6 };
    Moment::from_microsecond(time.micros()).map(|instant| format!("{instant:.digits$}"))
}

pub fn serialize<S: Serializer>(time: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&write(*time).map_err(S::Error::custom)?)
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Timestamp, D::Error> {
    parse(&String::deserialize(deserializer)?).map_err(D::Error::custom)
}

/// The adapter for optional timestamps.
pub mod option {
    use super::{Deserialize, Deserializer, Serializer, Timestamp, parse};
    use serde::de::Error;

    pub fn serialize<S: Serializer>(
        time: &Option<Timestamp>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        match time {
            Some(time) => super::serialize(time, serializer),
            None => serializer.serialize_none(),
        }
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Timestamp>, D::Error> {
        let text = Option::<String>::deserialize(deserializer)?;
        text.map(|text| parse(&text).map_err(D::Error::custom)).transpose()
    }
}
