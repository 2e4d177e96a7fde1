//! Routes that register webhooks and SIEMs. Both become ordinary notification channels.

use super::notify::describe_channel;
use super::problem::{Problem, unprocessable};
use super::{ApiState, SharedState};
use axum::body::Bytes;
use axum::http::StatusCode;
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use host::entropy::{random_bytes, secret};
use host::tls::TlsOptions;
use notify::channel::Channel;
use notify::channel::sentinel::SentinelChannel;
use notify::channel::splunk::SplunkChannel;
use notify::channel::syslog::{SyslogChannel, SyslogFraming};
use notify::channel::webhook::{self, WebhookAuth, WebhookChannel};
use notify::config::{ChannelSpec, describe_parse_error};
use notify::filter::ChannelFilter;
use notify::format::OutputFormat;
use notify::secret::Secret;
use pipeline::adapters::documents::channel_document;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(register_webhook)).routes(routes!(register_siem))
}

/// A webhook to register.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct WebhookRegistration {
    /// The endpoint.
    #[schema(value_type = String)]
    url: Secret,
    /// The types of events, such as `finding.created` or `source.*`. Empty means all.
    #[serde(default)]
    events: Vec<String>,
    /// The credentials that the endpoint requires.
    authentication: Option<WebhookAuth>,
    /// Selects the findings to deliver.
    #[serde(default)]
    filters: ChannelFilter,
    /// The name of the channel. By default, one is generated.
    name: Option<String>,
    /// The most findings in one request, 1 to 1,000. Defaults to 1.
    batch_size: Option<usize>,
    /// Allow loopback and private network addresses.
    #[serde(default)]
    internal: bool,
    /// Allow remote connections without TLS.
    #[serde(default)]
    plain: bool,
    /// A private CA, a pinned certificate or a client certificate.
    #[serde(default)]
    tls: TlsOptions,
}

/// A SIEM product.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum SiemPlatform {
    Splunk,
    Qradar,
    Sentinel,
}

/// The format of the findings. `json` is OCSF.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum SiemFormat {
    Cef,
    Leef,
    Json,
}

/// A SIEM to register.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct SiemRegistration {
    /// The product.
    platform: SiemPlatform,
    /// The format. Defaults to `leef` for QRadar, and otherwise to `json`.
    export_format: Option<SiemFormat>,
    /// The most findings in one request, 1 to 1,000.
    batch_size: Option<usize>,
    /// The URL of Splunk's event collector or Sentinel's logs ingestion endpoint, or the
    /// `HOST:PORT` of QRadar's syslog listener.
    endpoint: String,
    /// Splunk's collector token, or the client secret of Sentinel's application.
    #[schema(value_type = Option<String>)]
    token: Option<Secret>,
    /// Splunk's index, or the stream of Sentinel's data collection rule.
    index: Option<String>,
    /// The immutable ID of Sentinel's data collection rule.
    rule: Option<String>,
    /// The ID of Sentinel's Entra tenant.
    tenant: Option<String>,
    /// The ID of Sentinel's application.
    client_id: Option<String>,
    /// The address of Entra ID in a national cloud.
    authority: Option<String>,
    /// Selects the findings to deliver.
    #[serde(default)]
    filters: ChannelFilter,
    /// The name of the channel. By default, one is generated.
    name: Option<String>,
    /// Allow loopback and private network addresses.
    #[serde(default)]
    internal: bool,
    /// Allow remote connections without TLS. QRadar is then reached over plain TCP.
    #[serde(default)]
    plain: bool,
    /// A private CA, a pinned certificate or a client certificate.
    #[serde(default)]
    tls: TlsOptions,
}

/// A channel that was added.
#[derive(Serialize, ToSchema)]
struct RegisteredChannel {
    /// The channel's name under `/api/v1/notify/targets`, which tests, pauses and removes it.
    name: String,
    /// The secret with which a webhook's requests are signed. It is shown only once.
    secret: Option<String>,
}

/// Parses a body without serde's error message, which could quote a secret.
fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, String> {
    serde_json::from_slice(body).map_err(|error| describe_parse_error(&error))
}

/// A channel to add. Without a name, one is generated.
struct NewChannel {
    name: Option<String>,
    spec: ChannelSpec,
}

fn parse_webhook(body: &[u8], secret: &str) -> Result<NewChannel, String> {
    let request: WebhookRegistration = parse(body)?;
    let mut hook = WebhookChannel::new(request.url, Secret::new(secret.into()));
    hook.events = request.events;
    hook.authentication = request.authentication;

    let WebhookRegistration { filters: filter, internal, plain, tls, batch_size, .. } = request;
    let target = Channel::Webhook(hook);
    let spec = ChannelSpec { filter, internal, plain, tls, batch_size, ..ChannelSpec::new(target) };
    Ok(NewChannel { name: request.name, spec })
}

fn required<T>(field: &str, value: Option<T>) -> Result<T, String> {
    value.ok_or_else(|| format!("`{field}` is required for this platform"))
}

fn parse_siem(body: &[u8]) -> Result<NewChannel, String> {
    let request: SiemRegistration = parse(body)?;
    let format = match (request.export_format, request.platform) {
        (Some(SiemFormat::Cef), _) => OutputFormat::Cef,
        (Some(SiemFormat::Leef), _) | (None, SiemPlatform::Qradar) => OutputFormat::Leef,
        _ => OutputFormat::Ocsf,
    };

    let target = match request.platform {
        SiemPlatform::Splunk => {
            let mut splunk = SplunkChannel::new(
                request.endpoint,
                required("token", request.token)?,
                request.index,
            );
            splunk.format = Some(format);
            Channel::Splunk(splunk)
        }
        SiemPlatform::Qradar => {
            let mut syslog = SyslogChannel::new(request.endpoint, format, request.plain);
            // QRadar expects one message per line, not the default octet-counted framing.
            syslog.framing = Some(SyslogFraming::Newline);
            Channel::Syslog(syslog)
        }
        SiemPlatform::Sentinel => Channel::Sentinel(SentinelChannel {
            url: request.endpoint,
            rule: required("rule", request.rule)?,
            stream: request.index,
            tenant: required("tenant", request.tenant)?,
            client_id: required("clientId", request.client_id)?,
            client_secret: required("token", request.token)?,
            authority: request.authority,
            format,
        }),
    };

    let SiemRegistration { filters: filter, internal, plain, tls, batch_size, .. } = request;
    let spec = ChannelSpec { filter, internal, plain, tls, batch_size, ..ChannelSpec::new(target) };
    Ok(NewChannel { name: request.name, spec })
}

/// Returns the audit detail of a request to one of these routes, without its secrets.
pub fn audit_detail(path: &str, body: &[u8]) -> Option<String> {
    let parsed = match path {
        // The description omits the signing secret, so an empty one will do.
        "/api/webhooks/register" => parse_webhook(body, ""),
        "/api/integrations/siem" => parse_siem(body),
        _ => return None,
    };
    Some(parsed.map_or_else(|error| error, |channel| describe_channel(&channel.spec)))
}

impl ApiState {
    /// Adds a channel that must not exist yet, and returns its name.
    async fn add_channel(
        &self,
        NewChannel { name, spec }: NewChannel,
        caller: &AuthenticatedCaller,
    ) -> Result<String, Problem> {
        let name = name.unwrap_or_else(|| format!("{}-{}", spec.target.kind(), &secret()[..8]));
        let cluster = self.cluster()?;
        if cluster.documents().await?.contains_key(&channel_document(&name)) {
            return Err(Problem::conflict(format!("channel {name} exists; choose another name")));
        }
        cluster.put_channel(&name, spec, &caller.name).await.map_err(unprocessable)?;
        Ok(name)
    }
}

/// Register a webhook
///
/// Requests are signed according to Standard Webhooks, with the secret in the response.
#[utoipa::path(
    post,
    path = "/api/webhooks/register",
    tag = "notify",
    request_body = WebhookRegistration,
    responses((status = 201, description = "The channel was added.", body = RegisteredChannel)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
async fn register_webhook(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    body: Bytes,
) -> Result<(StatusCode, Json<RegisteredChannel>), Problem> {
    let secret = webhook::secret(&random_bytes());
    let channel = parse_webhook(&body, &secret).map_err(Problem::invalid)?;
    let name = api.add_channel(channel, &caller).await?;
    Ok((StatusCode::CREATED, Json(RegisteredChannel { name, secret: Some(secret) })))
}

/// Register a SIEM
///
/// Splunk receives findings through its HTTP Event Collector, QRadar through syslog, and Microsoft
/// Sentinel through the Logs Ingestion API.
#[utoipa::path(
    post,
    path = "/api/integrations/siem",
    tag = "notify",
    request_body = SiemRegistration,
    responses((status = 201, description = "The channel was added.", body = RegisteredChannel)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
async fn register_siem(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    body: Bytes,
) -> Result<(StatusCode, Json<RegisteredChannel>), Problem> {
    let name = api.add_channel(parse_siem(&body).map_err(Problem::invalid)?, &caller).await?;
    Ok((StatusCode::CREATED, Json(RegisteredChannel { name, secret: None })))
}
