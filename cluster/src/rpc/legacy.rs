//! The envelopes of releases below feature level 3, for rolling upgrades and older command lines.
//!
//! Those releases have one control request for the service `actors` and one for `models`. Three
//! further services travel inside the latter, in a frame whose header is only an enum tag. A tag is
//! the position of a variant in the request and response enums of those releases.

use super::Error;
use crate::control::{ControlRequest, ControlResponse};
use crate::framing;
use domain::codec;

/// The format version of both envelopes.
const VERSION: u8 = 1;

/// The tags of the nested services, which are the same in requests and responses.
const NESTED: [(&str, u32); 3] = [("notify", 9), ("playbooks", 10), ("learning", 11)];

/// The tags of the refusals in the responses of `models` and `actors`.
const MODELS_REFUSED: u32 = 7;
const ACTORS_REFUSED: u32 = 1;

/// Returns the request for an older node, or `None` if such nodes lack the service.
pub(super) fn wrap_request(service: &str, body: Vec<u8>) -> Option<ControlRequest> {
    Some(match service {
        "actors" => ControlRequest::LegacyActorsCall(body),
        "models" => ControlRequest::LegacyModelsCall(body),
        _ => ControlRequest::LegacyModelsCall(nest(service, &body)?),
    })
}

/// Returns the body or the refusal in the response of an older node.
pub(super) fn unwrap_response(response: ControlResponse) -> Result<Vec<u8>, Error> {
    match response {
        ControlResponse::Actors(body) => match codec::decode(VERSION, &body) {
            Ok((ACTORS_REFUSED, reason)) => Err(Error::from_reason(reason)),
            _ => Ok(body),
        },
        ControlResponse::Models(body) => match framing::decode(VERSION, &body) {
            Ok(((MODELS_REFUSED, reason), _)) => Err(Error::from_reason(reason)),
            _ => {
                let (_, inner) = unnest(&body);
                Ok(inner.to_vec())
            }
        },
        other => Err(Error::unexpected(&other)),
    }
}

/// Returns the service and the body of a [`ControlRequest::LegacyModelsCall`] or its response.
pub(crate) fn unnest(body: &[u8]) -> (&'static str, &[u8]) {
    if let Ok((tag, inner)) = framing::decode::<u32>(VERSION, body)
        && let Some((service, _)) = NESTED.iter().find(|(_, known)| *known == tag)
    {
        return (service, inner);
    }
    ("models", body)
}

/// Puts `body` behind the tag of `service`, if that is a nested one.
pub(crate) fn nest(service: &str, body: &[u8]) -> Option<Vec<u8>> {
    let (_, tag) = NESTED.iter().find(|(name, _)| *name == service)?;
    framing::encode(VERSION, tag, body).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIST_CHANNELS: &[u8] = b"\x05\0\0\0\x01\x09\0\0\0\"list\"";

    #[test]
    fn nested_request_has_the_released_bytes() {
        let request = wrap_request("notify", b"\"list\"".to_vec());
        assert!(
            matches!(request, Some(ControlRequest::LegacyModelsCall(body)) if body == LIST_CHANNELS)
        );
        assert_eq!(unnest(LIST_CHANNELS), ("notify", &b"\"list\""[..]));
        assert!(wrap_request("archive", Vec::new()).is_none());
    }

    #[test]
    fn rollout_request_is_not_mistaken_for_a_nested_one() {
        let status = framing::encode(VERSION, &5u32, &[]).unwrap();
        assert_eq!(unnest(&status), ("models", &status[..]));
    }

    #[test]
    fn released_refusals_become_errors() {
        let reason = Error::outcome_unknown("timeout").to_string();
        let models = framing::encode(VERSION, &(MODELS_REFUSED, reason), &[]).unwrap();
        let result = unwrap_response(ControlResponse::Models(models));
        assert!(matches!(result, Err(Error::OutcomeUnknown(cause)) if cause == "timeout"));
        let actors = codec::encode(VERSION, &(ACTORS_REFUSED, "no")).unwrap();
        let result = unwrap_response(ControlResponse::Actors(actors));
        assert!(matches!(result, Err(Error::Rejected(reason)) if reason == "no"));
    }
}
