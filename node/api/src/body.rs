//! What comes with a request.

use super::limits::BODY_TIME;
use super::problem::Problem;
use axum::body::{Body, Bytes, to_bytes};
use axum::http::StatusCode;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value, from_value};
use threat::ThreatId;
use tokio::time::timeout;

/// Digits of the id of a finding.
const ID_DIGITS: usize = 32;

/// A body of at most so many bytes, once it is there.
///
/// # Errors
/// 408 for one that does not come, 413 for a longer one.
pub async fn whole(body: Body, limit: usize) -> Result<Bytes, Problem> {
    match timeout(BODY_TIME, to_bytes(body, limit)).await {
        Ok(Ok(bytes)) => Ok(bytes),
        Ok(Err(error)) => {
            let detail = format!("a body has at most {limit} bytes here: {error}");
            Err(Problem::new(StatusCode::PAYLOAD_TOO_LARGE, detail))
        }
        Err(_) => {
            let detail = format!("the body did not come whole in {BODY_TIME:?}: nothing was done");
            Err(Problem::new(StatusCode::REQUEST_TIMEOUT, detail))
        }
    }
}

/// A JSON object. Types with named fields would take an array as well, by the order of the fields.
#[derive(Clone, Debug)]
pub struct Object<T>(pub T);

impl<'de, T: DeserializeOwned> Deserialize<'de> for Object<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let fields = Map::<String, Value>::deserialize(deserializer)?;
        from_value(Value::Object(fields)).map(Self).map_err(D::Error::custom)
    }
}

/// Whole ids of findings: the beginning of one would be read as another.
pub fn ids<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<ThreatId>, D::Error> {
    let all = Vec::<String>::deserialize(deserializer)?;
    let read = |id: &String| {
        let id = Some(id).filter(|id| id.len() == ID_DIGITS).and_then(|id| id.parse().ok());
        id.ok_or_else(|| {
            D::Error::custom(format!("an id has {ID_DIGITS} digits, 0 to 9 and a to f"))
        })
    };
    all.iter().map(read).collect()
}
