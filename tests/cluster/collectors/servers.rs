//! Test servers for the services that collectors read.
//!
//! The routes, bounds, orders and errors follow the vendors' own descriptions:
//! `MicrosoftDocs/office-365-management-api`, `microsoftgraph/microsoft-graph-docs-contrib`,
//! `okta/okta-management-openapi-spec`, Google's `admin.reports_v1.json`,
//! `github/rest-api-description`, and botocore's model of SQS.
//!
//! Every server has small pages, repeats records, throttles, fails now and then, and lets access
//! tokens expire early.

mod aws;

use crate::os::thread::sleep;
use crate::support::mock::{MockService, Request, Response};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use domain::Timestamp;
use platform::clock::wall;
use ring::signature::{KeyPair as _, RSA_PKCS1_2048_8192_SHA256, RsaKeyPair, UnparsedPublicKey};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

pub const TENANT: &str = "6f1c1d2e-0000-4000-8000-000000000001";
pub const SECRET: &str = "top&secret";

/// An RSA key that exists only for these tests.
const TEST_KEY: &str = include_str!("test-key.b64");

const PAGE_RECORDS: usize = 90;
const BLOB_RECORDS: usize = 40;
const BLOBS_PER_PAGE: usize = 5;

/// The time after which a token is refused, although its issuer has promised an hour.
const TOKEN_LIFETIME_SECS: i64 = 40;

/// Every so many requests are throttled, or fail.
const THROTTLING_PERIOD: usize = 23;
const FAILURE_PERIOD: usize = 41;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vendor {
    Microsoft365,
    Entra,
    Okta,
    GoogleWorkspace,
    Github,
    Sqs,
}

struct Entry {
    log: &'static str,
    time: Timestamp,
    available_at: Timestamp,
    record: Value,
}

#[derive(Default)]
pub struct State {
    pub lacks_permission: bool,
    /// The time that each response takes.
    pub delay: Duration,
    pub requests: usize,
    /// The records that have been returned, including repeats.
    pub served: usize,
    /// In the order in which they become available.
    entries: Vec<Entry>,
    subscriptions: BTreeSet<String>,
    throttled_until: i64,
    queue: aws::Queue,
}

pub struct Server {
    vendor: Vendor,
    pub url: String,
    state: Arc<Mutex<State>>,
}

impl Server {
    pub fn start(vendor: Vendor) -> Self {
        let state = Arc::new(Mutex::new(State::default()));
        let shared = Arc::clone(&state);
        let service = MockService::start(move |service, socket| {
            let request = Request::read(socket)?;
            let base = format!("http://{}", service.address);
            let delay = shared.lock().unwrap().delay;
            if !delay.is_zero() {
                sleep(delay);
            }
            let response = shared.lock().unwrap().serve(vendor, &base, &request);
            response.write(socket)
        });
        Self { vendor, url: format!("http://{}", service.address), state }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    /// Adds a record. It must not become available before one that has been served.
    pub fn publish(&self, (log, record): (&'static str, Value), time: Timestamp, delay_secs: f64) {
        let available_at = time.plus_secs(delay_secs);
        let entries = &mut self.state().entries;
        let index = entries.partition_point(|entry| entry.available_at <= available_at);
        entries.insert(index, Entry { log, time, available_at, record });
    }

    /// Returns the name of the service and its settings.
    pub fn settings(&self) -> (&'static str, Vec<(&'static str, String)>) {
        let url = || ("url", self.url.clone());
        let microsoft = || {
            let own = [("tenant", TENANT), ("client_id", "app"), ("client_secret", SECRET)];
            let own = own.map(|(name, value)| (name, value.to_owned()));
            own.into_iter().chain([url(), ("login_url", self.url.clone())]).collect()
        };
        match self.vendor {
            Vendor::Microsoft365 => ("microsoft-365", microsoft()),
            Vendor::Entra => ("entra", microsoft()),
            Vendor::Okta => ("okta", vec![url(), ("token", SECRET.into())]),
            Vendor::GoogleWorkspace => {
                let label = "PRIVATE KEY-----";
                let key = json!({
                    "client_email": "reader@project.example", "private_key_id": "1",
                    "private_key": format!("-----BEGIN {label}\n{TEST_KEY}-----END {label}\n"),
                    "token_uri": format!("{}/token", self.url),
                });
                let admin = ("admin", "admin@corp.example".into());
                ("google-workspace", vec![url(), admin, ("key", key.to_string())])
            }
            Vendor::Github => {
                ("github", vec![url(), ("organization", "corp".into()), ("token", SECRET.into())])
            }
            Vendor::Sqs => {
                let settings = vec![
                    ("queue_url", format!("{}/1/logs", self.url)),
                    ("endpoint_url", self.url.clone()),
                    ("region", "eu-central-1".into()),
                    ("access_key_id", "AKIA1".into()),
                    ("secret_access_key", SECRET.into()),
                ];
                ("sqs", settings)
            }
        }
    }
}

fn parse_time(text: &str) -> Timestamp {
    Timestamp::from_micros(text.parse::<jiff::Timestamp>().unwrap().as_microsecond())
}

fn error(status: u16, code: &str, message: &str) -> Response {
    Response::new(status, json!({ "error": { "code": code, "message": message } }))
}

fn with_header(response: Response, header: &str) -> Response {
    Response { headers: format!("{}{header}\r\n", response.headers), ..response }
}

/// Returns the page that starts at `parameter`, and the query of the next one if there is any.
fn page<T>(
    all: Vec<T>,
    size: usize,
    request: &Request,
    parameter: &str,
) -> (Vec<T>, Option<usize>) {
    let start = request.parameter(parameter).map_or(0, |own| own.parse().unwrap());
    let next = Some(start + size).filter(|next| *next < all.len());
    (all.into_iter().skip(start).take(size).collect(), next)
}

/// Returns the address of a request, with another value for the parameter of its page.
fn link(base: &str, request: &Request, parameter: &str, value: usize) -> String {
    let query = request.query.split(&format!("&{parameter}=")).next().unwrap();
    format!("{base}{}?{query}&{parameter}={value}", request.path)
}

impl State {
    fn serve(&mut self, vendor: Vendor, base: &str, request: &Request) -> Response {
        if request.method == "POST" && request.path.ends_with("/token") {
            return self.issue_token(vendor, base, request);
        }
        self.requests += 1;
        if self.requests.is_multiple_of(FAILURE_PERIOD) {
            return Response::new(500, Value::Null);
        }
        if self.requests.is_multiple_of(THROTTLING_PERIOD) {
            self.throttled_until = wall().secs() + 2;
        }
        if wall().secs() < self.throttled_until {
            return self.throttle(vendor);
        }

        match vendor {
            Vendor::Sqs => self.serve_aws(request),
            _ if !is_authorized(vendor, request) => error(401, "InvalidAuthenticationToken", ""),
            Vendor::Microsoft365 => self.serve_microsoft_365(base, request),
            Vendor::Entra => self.serve_entra(base, request),
            Vendor::Okta => self.serve_okta(base, request),
            Vendor::GoogleWorkspace => self.serve_google(request),
            Vendor::Github => self.serve_github(base, request),
        }
    }

    fn issue_token(&self, vendor: Vendor, base: &str, request: &Request) -> Response {
        let value = |name| request.parameter(name).unwrap_or_default();
        let is_valid = if vendor == Vendor::GoogleWorkspace {
            let assertion = value("assertion");
            let (signed, signature) = assertion.rsplit_once('.').unwrap();
            let der = STANDARD.decode(TEST_KEY.replace('\n', "")).unwrap();
            let key = RsaKeyPair::from_pkcs8(&der).unwrap();
            let key = UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA256, key.public_key());

            let claims = URL_SAFE_NO_PAD.decode(signed.split('.').nth(1).unwrap()).unwrap();
            let claims: Value = serde_json::from_slice(&claims).unwrap();
            key.verify(signed.as_bytes(), &URL_SAFE_NO_PAD.decode(signature).unwrap()).is_ok()
                && claims["sub"] == "admin@corp.example"
                && claims["exp"].as_i64() > Some(wall().secs())
                && !self.lacks_permission
        } else {
            request.path == format!("/{TENANT}/oauth2/v2.0/token")
                && value("client_secret") == SECRET
                && value("scope") == format!("{base}/.default")
        };

        if !is_valid {
            let description = format!("Invalid client {}", value("client_secret"));
            return Response::new(401, json!({ "error_description": description }));
        }
        let token = (wall().secs() + TOKEN_LIFETIME_SECS).to_string();
        Response::new(200, json!({ "access_token": token, "expires_in": 3_599 }))
    }

    fn throttle(&self, vendor: Vendor) -> Response {
        let until = self.throttled_until;
        match vendor {
            Vendor::Microsoft365 => error(403, "AF429", "Too many requests."),
            Vendor::Entra => with_header(error(429, "TooManyRequests", ""), "Retry-After: 2.128"),
            Vendor::Okta => {
                let response = Response::new(429, json!({ "errorCode": "E0000047" }));
                with_header(response, &format!("X-Rate-Limit-Reset: {until}"))
            }
            Vendor::GoogleWorkspace | Vendor::Sqs => Response::new(503, Value::Null),
            Vendor::Github => {
                let headers = format!("x-ratelimit-remaining: 0\r\nx-ratelimit-reset: {until}");
                with_header(Response::new(403, json!({})), &headers)
            }
        }
    }

    fn available(&self, log: &str) -> impl DoubleEndedIterator<Item = &Entry> {
        self.entries.iter().filter(move |entry| entry.log == log && entry.available_at <= wall())
    }

    /// Returns the records between two times, both inclusive, newest first.
    fn between(&self, log: &str, from: &str, to: &str) -> Vec<Value> {
        let range = parse_time(from)..=parse_time(to);
        let mut found: Vec<_> =
            self.available(log).filter(|own| range.contains(&own.time)).collect();
        found.sort_by_key(|entry| std::cmp::Reverse(entry.time));
        found.into_iter().map(|entry| entry.record.clone()).collect()
    }

    fn serve_microsoft_365(&mut self, base: &str, request: &Request) -> Response {
        assert_eq!(request.parameter("PublisherIdentifier").as_deref(), Some(TENANT));
        if self.lacks_permission {
            return error(
                401,
                "AF10001",
                "The permission set () does not include the expected one.",
            );
        }

        let root = format!("/api/v1.0/{TENANT}/activity/feed/");
        let log = request.parameter("contentType").unwrap_or_default();
        match request.route(&root)[..] {
            ["POST", "subscriptions", "start"] if self.subscriptions.insert(log) => {
                Response::new(200, json!({ "status": "enabled" }))
            }
            ["POST", "subscriptions", "start"] => error(400, "AF20024", "Already enabled."),
            ["GET", "subscriptions", "content"] => self.list_blobs(base, &root, request),
            ["GET", "audit", id] => {
                let (log, number) = id.split_once('$').unwrap();
                let (_, records) = self.blobs(log).swap_remove(number.parse().unwrap());
                self.served += records.len();
                Response::new(200, records.into_iter().rev().collect())
            }
            _ => Response::new(404, Value::Null),
        }
    }

    /// Returns the blobs of a log with their times. Each has the records of at most ten seconds.
    fn blobs(&self, log: &str) -> Vec<(Timestamp, Vec<Value>)> {
        let end = |entry: &Entry| (entry.available_at.secs() / 10 + 1) * 10;
        let entries: Vec<_> = self.available(log).filter(|own| end(own) <= wall().secs()).collect();
        let periods = entries.chunk_by(|a, b| end(a) == end(b));
        let blob = |entries: &[&Entry]| {
            let records = entries.iter().map(|entry| entry.record.clone()).collect();
            (Timestamp::from_micros(end(entries[0]) * 1_000_000), records)
        };
        periods.flat_map(|period| period.chunks(BLOB_RECORDS)).map(blob).collect()
    }

    fn list_blobs(&self, base: &str, root: &str, request: &Request) -> Response {
        let log = request.parameter("contentType").unwrap();
        if !self.subscriptions.contains(&log) {
            return error(400, "AF20022", "No subscription found for the specified content type.");
        }
        let [from, to] = ["startTime", "endTime"]
            .map(|name| parse_time(&(request.parameter(name).unwrap() + "Z")));
        if from >= to || to.since(from) > 86_400.0 || wall().since(from) > 7.0 * 86_400.0 {
            return error(400, "AF20030", "Start time and end time must be within a day.");
        }

        let blobs = self.blobs(&log).into_iter().enumerate();
        let listed =
            blobs.filter(|(_, (created, _))| (from..to).contains(created)).map(|(number, _)| {
                let id = format!("{log}${number}");
                json!({ "contentUri": format!("{base}{root}audit/{id}"), "contentId": id })
            });
        let (blobs, next) = page(listed.collect(), BLOBS_PER_PAGE, request, "nextPage");
        let header =
            next.map(|next| format!("NextPageUri: {}", link(base, request, "nextPage", next)));
        header.iter().fold(Response::new(200, blobs.into()), |own, header| with_header(own, header))
    }

    fn serve_entra(&mut self, base: &str, request: &Request) -> Response {
        if self.lacks_permission {
            return error(403, "Authentication_MSGraphPermissionMissing", "");
        }
        let filter = request.parameter("$filter").unwrap();
        let [field, "ge", from, "and", _, "le", to, ..] = filter.split(' ').collect::<Vec<_>>()[..]
        else {
            return error(400, "BadRequest", "Invalid filter clause");
        };
        let log = match (request.path.as_str(), field) {
            ("/v1.0/auditLogs/directoryAudits", "activityDateTime") => "directoryAudits",
            ("/v1.0/auditLogs/signIns", "createdDateTime") => "signIns",
            ("/beta/auditLogs/signIns", "createdDateTime") => "other sign-ins",
            _ => return error(400, "BadRequest", "Invalid filter clause"),
        };
        if log == "directoryAudits" && wall().since(parse_time(from)) > 7.0 * 86_400.0 {
            return error(400, "UnknownError", "Minimum allowed time for activityDateTime is …");
        }

        let (records, next) =
            page(self.between(log, from, to), PAGE_RECORDS, request, "$skiptoken");
        self.served += records.len();
        let next = next.map(|next| link(base, request, "$skiptoken", next));
        Response::new(200, json!({ "value": records, "@odata.nextLink": next }))
    }

    fn serve_okta(&mut self, base: &str, request: &Request) -> Response {
        if self.lacks_permission {
            return Response::new(403, json!({ "errorCode": "E0000006" }));
        }
        assert_eq!((request.path.as_str(), request.parameter("until")), ("/api/v1/logs", None));
        let all: Vec<&Entry> = self.available("system").collect();
        let start = match [request.parameter("since"), request.parameter("after")] {
            [Some(since), None] => all.partition_point(|own| own.available_at < parse_time(&since)),
            [None, Some(after)] => after.parse().unwrap(),
            _ => return Response::new(400, json!({ "errorCode": "E0000001" })),
        };

        let records = all.iter().skip(start).take(PAGE_RECORDS).map(|own| own.record.clone());
        let records: Vec<Value> = records.collect();
        self.served += records.len();
        let next = format!("{base}/api/v1/logs?limit=1000&after={}", start + records.len());
        let links =
            format!("link: <{base}/api/v1/logs>; rel=\"self\"\r\nlink: <{next}>; rel=\"next\"");
        with_header(Response::new(200, records.into()), &links)
    }

    fn serve_google(&mut self, request: &Request) -> Response {
        let prefix = "/admin/reports/v1/activity/users/all/applications/";
        let log = request.path.strip_prefix(prefix).unwrap();
        let [from, to] = ["startTime", "endTime"].map(|name| request.parameter(name).unwrap());
        let (records, next) =
            page(self.between(log, &from, &to), PAGE_RECORDS, request, "pageToken");
        self.served += records.len();

        let mut body = json!({ "kind": "admin#reports#activities" });
        if !records.is_empty() {
            body["items"] = records.into();
            body["nextPageToken"] = next.map(|next| next.to_string()).into();
        }
        Response::new(200, body)
    }

    fn serve_github(&mut self, base: &str, request: &Request) -> Response {
        if self.lacks_permission || request.path != "/orgs/corp/audit-log" {
            return Response::new(404, json!({ "message": "Not Found" }));
        }
        assert!(request.header("user-agent").is_some());
        let phrase = request.parameter("phrase").unwrap();
        let (from, to) = phrase.strip_prefix("created:").unwrap().split_once("..").unwrap();
        let mut all = self.between(&request.parameter("include").unwrap(), from, to);
        all.reverse();

        let (records, next) = page(all, PAGE_RECORDS, request, "after");
        self.served += records.len();
        let first = format!("<{}>; rel=\"first\"", link(base, request, "after", 0));
        let next =
            next.map(|next| format!(", <{}>; rel=\"next\"", link(base, request, "after", next)));
        let header = format!("link: {first}{}", next.unwrap_or_default());
        with_header(Response::new(200, records.into()), &header)
    }
}

fn is_authorized(vendor: Vendor, request: &Request) -> bool {
    match (vendor, request.authorization.split_once(' ')) {
        (Vendor::Okta, Some(("SSWS", token))) | (Vendor::Github, Some(("Bearer", token))) => {
            token == SECRET
        }
        (_, Some(("Bearer", expiry))) => expiry.parse().is_ok_and(|at: i64| wall().secs() < at),
        _ => false,
    }
}
