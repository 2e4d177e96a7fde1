//! A common view of the API calls in the audit logs of cloud and SaaS platforms.

use super::{Body, Event, Value};

/// The untyped field with which an API call starts, and no other record.
const OPERATION_FIELD: &str = "api.operation";

/// The Sigma products whose sign-ins name the platform as their destination.
const PLATFORMS: [&str; 7] = ["aws", "azure", "gcp", "github", "google_workspace", "m365", "okta"];

/// The details of an API call, borrowed from its event. The event's user is the principal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ApiCall<'e> {
    pub operation: &'e str,
    pub service: Option<&'e str>,
    pub region: Option<&'e str>,
    pub resource: Option<&'e str>,
    /// `success`, `failure` or `denied`.
    pub status: Option<&'e str>,
    pub user_agent: Option<&'e str>,
}

impl ApiCall<'_> {
    /// Returns whether the principal lacked the permission for the call.
    pub fn is_denied(&self) -> bool {
        self.status == Some("denied")
    }
}

impl Event {
    #[inline]
    pub fn is_api_call(&self) -> bool {
        matches!(self.body, Body::Generic)
            && matches!(self.extra.first(), Some((name, Value::Text(_))) if name == OPERATION_FIELD)
    }

    /// Returns the details of the call, if this is an API call.
    #[inline]
    pub fn api_call(&self) -> Option<ApiCall<'_>> {
        if !self.is_api_call() {
            return None;
        }

        let text = |name| self.extra(name).and_then(Value::as_str);
        Some(ApiCall {
            operation: text(OPERATION_FIELD)?,
            service: text("api.service"),
            region: text("api.region"),
            resource: text("api.resource"),
            status: text("api.status"),
            user_agent: text("user_agent"),
        })
    }

    /// Turns an API call into a generic event with the same fields.
    pub fn demote_api_call(&mut self) {
        if self.is_api_call() {
            // Only the first field marks an API call, so any other in front of it removes the mark.
            self.extra.insert(0, ("api.demoted".into(), Value::Bool(true)));
        }
    }

    /// Returns whether this is a sign-in to a service, such as an identity provider, and not to a
    /// host.
    #[inline]
    pub fn is_service_sign_in(&self) -> bool {
        matches!(self.body, Body::Authentication(_))
            && !self.is_from_host_log()
            && (self.dst.is_none() || PLATFORMS.contains(&self.origin.product.as_str()))
    }
}
