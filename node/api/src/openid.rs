//! OIDC sign-in, using the authorization code flow with PKCE.
//!
//! The state, nonce and verifier of a login attempt are all derived from one secret in a browser
//! cookie. Any node can therefore complete a login that another started, and only the browser that
//! started it can do so.

use super::guard::shown;
use super::issuer::{About, Issuer};
use super::limits::{OPENID_SECS, TRY_SECS};
use super::problem::Problem;
use super::sessions::cookie;
use super::{Shared, tokens};
use crate::adapters::issuer::{Error, get, post};
use actors::ports::Threads;
use admin::api_config::OpenId;
use admin::{Made, pass};
use axum::extract::State;
use axum::http::header::{HOST, LOCATION, SET_COOKIE};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{AppendHeaders, IntoResponse};
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use form_urlencoded::{Serializer, byte_serialize};
use host::entropy::secret;
use host::files::read;
use regions::control_log::Command;
use regions::control_log::access::Kind;
use regions::roles::Role;
use ring::digest::{SHA256, digest};
use serde_json::Value;
use std::sync::Arc;

/// The values derived from the secret of one login attempt.
struct Try {
    /// Returned in the redirect; protects against CSRF.
    state: String,
    /// Returned in the ID token; protects against replay.
    nonce: String,
    /// The PKCE verifier, which proves that the client exchanging the code requested it.
    verifier: String,
}

impl Try {
    fn of(secret: &str) -> Self {
        let part = |context: &str| {
            blake3::Hash::from_bytes(blake3::derive_key(context, secret.as_bytes())).to_string()
        };
        Self {
            state: part("watchfire 2026 openid state"),
            nonce: part("watchfire 2026 openid nonce"),
            verifier: part("watchfire 2026 openid verifier"),
        }
    }
}

impl Shared {
    /// Returns the issuer and this API's client ID.
    ///
    /// # Errors
    /// Returns 404 if OIDC sign-in is not configured.
    pub fn signs_in(&self) -> Result<(&Arc<Issuer>, &str), Problem> {
        let issuer = self.issuer.as_ref();
        issuer.and_then(|issuer| Some((issuer, issuer.settings.client_id.as_deref()?))).ok_or_else(
            || {
                let detail = "nobody signs in through an issuer here; `client_id` under \
                              [api.openid] has it so";
                Problem::new(StatusCode::NOT_FOUND, detail)
            },
        )
    }

    /// Returns the name of the cookie that holds a login attempt's secret.
    pub fn try_cookie(&self) -> String {
        format!("{}-openid", self.cookie)
    }

    /// Returns the URI that the issuer redirects browsers back to.
    fn way_back(&self, settings: &OpenId, headers: &HeaderMap) -> String {
        let host = headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
        let scheme = if self.secure { "https" } else { "http" };
        let own = || format!("{scheme}://{host}");
        let url = settings.url.clone().unwrap_or_else(own);
        format!("{}/sign-in", url.trim_end_matches('/'))
    }
}

/// Start an OpenID Connect sign-in
///
/// For browsers. Redirects to the configured issuer, which authenticates the user and redirects
/// back to `/sign-in` with a code for `POST /api/v1/sessions`.
#[utoipa::path(
    get,
    path = "/api/v1/openid",
    tag = "access",
    responses((status = 303, description = "To the issuer.")),
    extensions(("x-permission" = json!("none"))),
)]
pub async fn begin(
    State(api): State<Arc<Shared>>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let (issuer, client) = api.signs_in()?;
    issuer.hear_first().await;
    let Some(at) = issuer.about()?.authorization_endpoint else {
        return Err(unable("it signs nobody in"));
    };
    let secret = secret();
    let Try { state, nonce, verifier } = Try::of(&secret);
    let challenge = BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, verifier.as_bytes()));
    let query = Serializer::new(String::new())
        .append_pair("response_type", "code")
        .append_pair("client_id", client)
        .append_pair("redirect_uri", &api.way_back(&issuer.settings, &headers))
        .append_pair("scope", format!("openid {}", issuer.settings.scopes).trim_end())
        .append_pair("state", &state)
        .append_pair("nonce", &nonce)
        .append_pair("code_challenge", &challenge)
        .append_pair("code_challenge_method", "S256")
        .finish();
    let to = format!("{at}{}{query}", if at.contains('?') { '&' } else { '?' });
    let cookie = cookie(&api, &api.try_cookie(), &secret, TRY_SECS);
    Ok((StatusCode::SEE_OTHER, AppendHeaders([(SET_COOKIE, cookie), (LOCATION, to)])))
}

fn unable(why: &str) -> Problem {
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, format!("the issuer cannot help now: {why}"))
}

fn refused(detail: &str) -> Problem {
    Problem::new(StatusCode::UNAUTHORIZED, detail)
}

/// Exchanges an authorization code, creates or updates the user, and returns a new session for the
/// caller to commit.
///
/// # Errors
/// Returns 401 if the code or the ID token is invalid, 403 if the user has no access, and 503 if
/// the issuer is unreachable.
pub async fn end(
    api: &Shared,
    headers: &HeaderMap,
    code: String,
    state: &str,
) -> Result<Made, Problem> {
    let (issuer, client) = api.signs_in()?;
    let begun = shown(headers, &api.try_cookie()).map(Try::of);
    let Some(Try { nonce, verifier, .. }) = begun.filter(|begun| begun.state == state) else {
        return Err(refused("this browser did not begin this, or long ago: begin again"));
    };
    issuer.exchanged.take("")?;
    issuer.hear_first().await;
    let (about, settings) = (issuer.about()?, issuer.settings.clone());
    let back = api.way_back(&settings, headers);
    let asked = move || exchange(&about, &settings, &code, &verifier, &back);
    let (mut claims, more) = match Threads::default().wait(asked).await {
        Ok(Ok((token, more))) => {
            let header = tokens::header(&token)?;
            issuer.hear_for(&header).await;
            (issuer.claims(&token, &header, client)?, more)
        }
        Ok(Err(Error::Refused(status, word))) if status < 500 => {
            tracing::warn!("issuer {}: a code: {status} {word}", issuer.settings.issuer);
            return Err(refused(
                "the issuer did not take the code, which counts once: begin again",
            ));
        }
        Ok(Err(error)) => return Err(unable(&error.to_string())),
        Err(error) => return Err(unable(&error.to_string())),
    };
    let for_others = claims.get("azp").is_some_and(|azp| azp != client);
    if claims["nonce"] != *nonce || for_others {
        return Err(refused("the issuer's answer belongs to another sign-in: begin again"));
    }
    // Some issuers report groups only through the UserInfo endpoint.
    if let Some(Value::Object(more)) = more.filter(|more| more["sub"] == claims["sub"])
        && let Some(claims) = claims.as_object_mut()
    {
        more.into_iter().for_each(|(name, value)| _ = claims.entry(name).or_insert(value));
    }
    let (caller, known) = api.agreement.read(|log| {
        let caller = issuer.known(&claims, log.access())?;
        let known = log.access().people().get(&caller.name).map(|person| person.role);
        let regions = log.reach().of_person(&caller.name);
        Ok::<_, Problem>((caller, (known, regions)))
    })??;
    let (name, role, regions, now) =
        (caller.name.clone(), caller.role, caller.regions.clone(), api.clock.wall());
    let person = match known {
        (Some(before), limited) if (before, &limited) == (role, &regions) => None,
        // Prefer the command that nodes on the previous release can also read.
        (_, limited) if limited.is_empty() && regions.is_empty() => {
            Some(Command::PutPerson { name, role, locked: false, now })
        }
        _ => Some(Command::PutPersonIn { name, role, regions, locked: None, now }),
    };
    if let Some(person) = person {
        api.agreement.propose(person).await?;
    }
    Ok(pass(Kind::Session, &caller.name, Role::Viewer, &caller.name, OPENID_SECS))
}

/// Exchanges an authorization code. Returns the ID token and, if available, the UserInfo claims.
fn exchange(
    about: &About,
    settings: &OpenId,
    code: &str,
    verifier: &str,
    back: &str,
) -> Result<(String, Option<Value>), Error> {
    let client = settings.client_id.as_deref().unwrap_or_default();
    let secret = settings.client_secret.as_deref().map(read).transpose()?;
    let mut form = vec![
        ("grant_type", "authorization_code"),
        ("code", code),
        ("redirect_uri", back),
        ("code_verifier", verifier),
        ("client_id", client),
    ];
    let mut authorization = None;
    if let Some(secret) = secret.as_deref().map(str::trim) {
        let ways = &about.token_endpoint_auth_methods_supported;
        if ways.iter().any(|way| way == "client_secret_post") {
            form.push(("client_secret", secret));
        } else {
            let part = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
            let both = format!("{}:{}", part(client), part(secret));
            authorization = Some(format!("Basic {}", BASE64_STANDARD.encode(both)));
        }
    }
    let at = about.token_endpoint.as_deref().unwrap_or_default();
    let said = post(at, authorization.as_deref(), &form)?;
    let token = said["id_token"].as_str().unwrap_or_default().to_owned();
    let more = match (&about.userinfo_endpoint, said["access_token"].as_str()) {
        (Some(at), Some(token)) => get(at, Some(&format!("Bearer {token}"))).ok(),
        _ => None,
    };
    Ok((token, more))
}
