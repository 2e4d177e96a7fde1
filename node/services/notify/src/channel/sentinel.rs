//! Delivers to Microsoft Sentinel through the Logs Ingestion API of Azure Monitor.

use crate::change::FindingUpdate;
use crate::format::OutputFormat;
use crate::oauth::OAuthClient;
use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, HttpRequest, MachineChannel, NotificationChannel,
    single_request,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use formatting::time;
use host::address::{EgressPolicy, url_host};
use pipeline::findings::view::{severity_name, status_name};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// Findings per request, which stays well below the API's limit of 1 MB.
const DEFAULT_BATCH: usize = 100;

const API_VERSION: &str = "2023-01-01";

pub const DEFAULT_STREAM: &str = "Custom-Watchfire_CL";

/// A stream of a data collection rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SentinelChannel {
    /// The logs ingestion endpoint of the rule, or of its data collection endpoint.
    #[schema(example = "https://soc-a1b2.westeurope-1.ingest.monitor.azure.com")]
    pub url: String,
    /// The immutable ID of the data collection rule.
    #[schema(example = "dcr-0123456789abcdef0123456789abcdef")]
    pub rule: String,
    /// The stream that the rule declares. Defaults to `Custom-Watchfire_CL`.
    #[serde(default)]
    pub stream: Option<String>,
    /// The ID of the Entra tenant.
    pub tenant: String,
    /// The ID of the application.
    pub client_id: String,
    /// The application's client secret.
    #[schema(value_type = String)]
    pub client_secret: Secret,
    /// The address of Entra ID in a national cloud. Defaults to
    /// `https://login.microsoftonline.com`.
    #[serde(default)]
    pub authority: Option<String>,
    /// The format of the `Record` column.
    #[serde(default)]
    pub format: OutputFormat,
}

impl SentinelChannel {
    fn stream(&self) -> &str {
        self.stream.as_deref().unwrap_or(DEFAULT_STREAM)
    }

    /// Returns the scope of the cloud that the endpoint belongs to.
    fn scope(&self) -> String {
        let host = url_host(&self.url);
        let suffix =
            ["us", "cn"].into_iter().find(|country| host.ends_with(&format!(".azure.{country}")));
        format!("https://monitor.azure.{}/.default", suffix.unwrap_or("com"))
    }

    fn row(&self, change: &FindingUpdate, ctx: DeliveryContext<'_>) -> Value {
        let record = &change.record;
        json!({
            // The time of sending, because Azure would replace a time more than two days old.
            "TimeGenerated": time(ctx.now),
            "MessageId": change.id(),
            "FindingId": change.subject_id(),
            "Activity": change.event(),
            "Severity": severity_name(record.effective_severity()),
            "Status": status_name(change.status()),
            "Class": record.class.name(),
            "Technique": record.technique,
            "Entity": record.entity.to_string(),
            "EntityKind": record.entity.kind(),
            "FirstSeen": time(record.first_seen),
            "LastSeen": time(record.last_seen),
            "EventCount": record.verdicts(),
            "Record": self.format.value(change),
        })
    }
}

impl NotificationChannel for SentinelChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Machine(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        // These become parts of URLs.
        let is_valid = |text: &str| {
            text.starts_with(|c: char| c.is_ascii_alphanumeric())
                && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b))
        };
        if !self.rule.starts_with("dcr-") || !is_valid(&self.rule) {
            let reason = "invalid rule: expected its immutable ID, which starts with dcr-";
            return Err(SettingsError::invalid("rule", reason));
        }
        for (setting, value) in [("stream", self.stream()), ("tenant", self.tenant.as_str())] {
            if !is_valid(value) {
                let reason = "invalid stream or tenant: use letters, digits and - _ .";
                return Err(SettingsError::invalid(setting, reason));
            }
        }
        Ok(policy.check_url(&self.url)?)
    }

    fn destination(&self) -> String {
        format!("{}, stream {}", url_host(&self.url), self.stream())
    }

    fn oauth(&self) -> Option<OAuthClient> {
        let authority = self.authority.as_deref().unwrap_or("https://login.microsoftonline.com");
        let authority = authority.trim_end_matches('/');
        Some(OAuthClient {
            token_url: format!("{authority}/{}/oauth2/v2.0/token", self.tenant),
            client_id: self.client_id.clone(),
            client_secret: self.client_secret.clone(),
            scope: Some(self.scope()),
            refresh_token: None,
        })
    }
}

impl MachineChannel for SentinelChannel {
    fn emits_confidence(&self) -> bool {
        self.format.has_confidence()
    }

    fn default_batch(&self) -> usize {
        DEFAULT_BATCH
    }

    /// Returns the next step of a delivery. The first call yields one request for all `changes`.
    /// The caller sends it and calls again with the response in `ctx`, which decides the outcome.
    fn step(&self, changes: &[FindingUpdate], ctx: DeliveryContext<'_>) -> DeliveryStep {
        single_request(ctx, || {
            let base = self.url.trim_end_matches('/');
            let rule = &self.rule;
            let stream = self.stream();
            let url = format!(
                "{base}/dataCollectionRules/{rule}/streams/{stream}?api-version={API_VERSION}"
            );
            let rows = changes.iter().map(|change| self.row(change, ctx)).collect();
            HttpRequest::json(&url, &rows)
        })
    }
}
