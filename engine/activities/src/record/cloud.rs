//! Reads API calls and sign-ins. A session is the use of one account from one network.

use super::{Operation, Record, Session, SessionKind};
use crate::key::{KeyKind, Scope, hash_folded};
use domain::entity::Entity;
use domain::entropy::mix64;
use domain::event::AuthOutcome;
use domain::{Body, Event, Host};
use identity::field;
use std::net::IpAddr;

/// The field of Google Cloud with the account that impersonates a service account.
const IMPERSONATOR_FIELD: &str = "protoPayload.authenticationInfo.serviceAccountDelegationInfo.\
                                  firstPartyPrincipal.principalEmail";

/// Returns the /24 or, in IPv6, the /48 of an address.
const fn network(address: IpAddr) -> u64 {
    match address {
        IpAddr::V4(address) => (address.to_bits() >> 8) as u64,
        IpAddr::V6(address) => (address.to_bits() >> 80) as u64 | 1 << 48,
    }
}

pub(super) fn read(event: &Event) -> Option<Record<'_>> {
    let is_use = match &event.body {
        Body::Authentication(logon) => {
            logon.outcome == AuthOutcome::Success && event.is_service_sign_in()
        }
        _ => event.is_api_call(),
    };
    if !is_use {
        return None;
    }
    // A platform's own services have no address, and act for everyone.
    let Host::Ip(address) = event.src.as_ref()?.host else { return None };
    let user = event.user.as_ref()?;

    let scope = Scope::new(0, event.is_untrusted());
    let credential = |path| Some(scope.text(KeyKind::Credential, field(event, path)?));
    let product = event.origin.product.as_str();

    let impersonator = (product == "gcp").then(|| field(event, IMPERSONATOR_FIELD)).flatten();
    let account = hash_folded(impersonator.unwrap_or(user));
    let key = scope.number(KeyKind::Account, account ^ mix64(network(address)));

    let mut operation = Operation::Call;
    let mut credential_used = None;
    if product == "aws" {
        credential_used = credential("userIdentity.accessKeyId");
        operation = credential("responseElements.credentials.accessKeyId")
            .map_or(operation, Operation::Switch);
    }

    Some(Record {
        scope,
        owner: Entity::User(user.clone()).id().0,
        process: None,
        session: Some(Session { key, kind: SessionKind::Shell }),
        credential: credential_used,
        operation,
    })
}
