//! Helpers for reading and deserializing request bodies.

use super::limits::BODY_TIMEOUT;
use super::problem::Problem;
use axum::body::{Body, Bytes, to_bytes};
use axum::http::StatusCode;
use domain::FindingId;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value, from_value};
use tokio::time::timeout;

const ID_DIGITS: usize = 32;

/// Buffers a request body of at most `limit` bytes.
///
/// # Errors
/// Returns 408 if the body does not arrive in time, and 413 if it is too large.
pub async fn read_body(body: Body, limit: usize) -> Result<Bytes, Problem> {
    match timeout(BODY_TIMEOUT, to_bytes(body, limit)).await {
        Ok(Ok(bytes)) => Ok(bytes),
        Ok(Err(error)) => {
            let detail = format!("failed to read the body (limit: {limit} bytes): {error}");
            Err(Problem::new(StatusCode::PAYLOAD_TOO_LARGE, detail))
        }
        Err(_) => {
            let detail =
                format!("the body was not received within {BODY_TIMEOUT:?}; nothing was changed");
            Err(Problem::new(StatusCode::REQUEST_TIMEOUT, detail))
        }
    }
}

/// Deserializes `T` from a JSON object only. Serde structs would otherwise also accept an array of
/// their fields in order.
#[derive(Clone, Debug)]
pub struct Object<T>(pub T);

impl<'de, T: DeserializeOwned> Deserialize<'de> for Object<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let fields = Map::<String, Value>::deserialize(deserializer)?;
        from_value(Value::Object(fields)).map(Self).map_err(D::Error::custom)
    }
}

/// Deserializes full finding IDs. Prefixes are rejected because they would parse as a different ID.
pub fn deserialize_ids<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<FindingId>, D::Error> {
    let all = Vec::<String>::deserialize(deserializer)?;
    let parse = |id: &String| {
        let id = Some(id).filter(|id| id.len() == ID_DIGITS).and_then(|id| id.parse().ok());
        id.ok_or_else(|| {
            D::Error::custom(format!("a finding ID must have {ID_DIGITS} hexadecimal digits"))
        })
    };
    all.iter().map(parse).collect()
}
