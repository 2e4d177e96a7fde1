//! The JSON form of an export request, as far as it is read.
//!
//! Protobuf's JSON mapping omits every empty member, and may write any number as a string. The
//! deserializers of `opentelemetry_proto` fail a whole request on some of these forms.

use base64::Engine as _;
use opentelemetry_proto::tonic::collector::logs::v1::ExportLogsServiceRequest;
use opentelemetry_proto::tonic::common::v1::{self as common, any_value::Value as Any};
use opentelemetry_proto::tonic::logs::v1 as logs;
use opentelemetry_proto::tonic::resource::v1 as resource;
use serde::Deserialize;
use std::str::FromStr;

/// An `ExportLogsServiceRequest`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Request {
    resource_logs: Option<Vec<ResourceLogs>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ResourceLogs {
    resource: Option<Resource>,
    scope_logs: Option<Vec<ScopeLogs>>,
}

#[derive(Deserialize)]
struct Resource {
    attributes: Option<Vec<KeyValue>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ScopeLogs {
    log_records: Option<Vec<LogRecord>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LogRecord {
    time_unix_nano: Option<Number<u64>>,
    observed_time_unix_nano: Option<Number<u64>>,
    body: Option<AnyValue>,
    attributes: Option<Vec<KeyValue>>,
}

#[derive(Deserialize)]
struct KeyValue {
    key: Option<String>,
    value: Option<AnyValue>,
}

/// A value, which is converted at once because its [`Members`] take five times the space.
#[derive(Deserialize)]
#[serde(from = "Members")]
struct AnyValue(Option<Any>);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Members {
    string_value: Option<String>,
    bool_value: Option<bool>,
    int_value: Option<Number<i64>>,
    double_value: Option<Number<f64>>,
    bytes_value: Option<String>,
    array_value: Option<List<AnyValue>>,
    kvlist_value: Option<List<KeyValue>>,
}

#[derive(Deserialize)]
struct List<T> {
    values: Option<Vec<T>>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Number<T> {
    Plain(T),
    Quoted(String),
}

impl<T: FromStr> Number<T> {
    /// Returns the number, or else its text.
    fn parse(self) -> Result<T, String> {
        match self {
            Self::Plain(number) => Ok(number),
            Self::Quoted(text) => text.parse().or(Err(text)),
        }
    }

    fn into_value(self, variant: fn(T) -> Any) -> Any {
        self.parse().map_or_else(Any::StringValue, variant)
    }
}

fn convert<T: Into<U>, U>(list: Option<Vec<T>>) -> Vec<U> {
    list.into_iter().flatten().map(Into::into).collect()
}

impl From<Members> for AnyValue {
    fn from(members: Members) -> Self {
        let bytes = |text: String| match base64::prelude::BASE64_STANDARD.decode(&text) {
            Ok(bytes) => Any::BytesValue(bytes),
            Err(_) => Any::StringValue(text),
        };
        let array = |list: List<Self>| common::ArrayValue { values: convert(list.values) };
        let pairs = |list: List<KeyValue>| common::KeyValueList { values: convert(list.values) };

        let candidates = [
            members.string_value.map(Any::StringValue),
            members.bool_value.map(Any::BoolValue),
            members.int_value.map(|number| number.into_value(Any::IntValue)),
            members.double_value.map(|number| number.into_value(Any::DoubleValue)),
            members.bytes_value.map(bytes),
            members.array_value.map(array).map(Any::ArrayValue),
            members.kvlist_value.map(pairs).map(Any::KvlistValue),
        ];
        Self(candidates.into_iter().flatten().next())
    }
}

impl From<AnyValue> for common::AnyValue {
    fn from(AnyValue(value): AnyValue) -> Self {
        Self { value }
    }
}

impl From<KeyValue> for common::KeyValue {
    fn from(KeyValue { key, value }: KeyValue) -> Self {
        Self { key: key.unwrap_or_default(), value: value.map(Into::into), ..Self::default() }
    }
}

impl From<LogRecord> for logs::LogRecord {
    fn from(record: LogRecord) -> Self {
        // Zero stands for an unknown time.
        let nanos =
            |time: Option<Number<u64>>| time.and_then(|time| time.parse().ok()).unwrap_or(0);
        Self {
            time_unix_nano: nanos(record.time_unix_nano),
            observed_time_unix_nano: nanos(record.observed_time_unix_nano),
            body: record.body.map(Into::into),
            attributes: convert(record.attributes),
            ..Self::default()
        }
    }
}

impl From<ScopeLogs> for logs::ScopeLogs {
    fn from(scope: ScopeLogs) -> Self {
        Self { log_records: convert(scope.log_records), ..Self::default() }
    }
}

impl From<ResourceLogs> for logs::ResourceLogs {
    fn from(logs: ResourceLogs) -> Self {
        let attributes = convert(logs.resource.and_then(|resource| resource.attributes));
        let resource = resource::Resource { attributes, ..Default::default() };
        Self { resource: Some(resource), scope_logs: convert(logs.scope_logs), ..Self::default() }
    }
}

impl From<Request> for ExportLogsServiceRequest {
    fn from(request: Request) -> Self {
        Self { resource_logs: convert(request.resource_logs) }
    }
}
