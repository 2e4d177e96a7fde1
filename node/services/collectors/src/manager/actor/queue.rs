//! Reads the S3 objects that an SQS queue announces.
//!
//! The queue itself is the cursor: a message is deleted once its objects have durable verdicts.
//! Each object is a stream of its own, so one that is announced twice counts once.

use super::{Delivery, ROUND_BYTES, RoundError};
use crate::config::CollectorSpec;
use crate::error::FetchError;
use crate::services::sqs::{Announcement, SqsSettings, announcements};
use archive::aws::AwsClient;
use archive::{Bucket, Lookup, StoredObject};
use domain::Timestamp;
use formatting::{truncate, visible};
use host::address::url_host;
use ingest::s3::{LogObject, download, is_log};
use serde::Deserialize;
use serde_json::{Value, json};
use std::time::Duration;

/// The most messages of one request to SQS.
const MESSAGES_PER_CALL: usize = 10;

/// A round merges the objects of this many messages by time, unless they fill it sooner.
const MAX_ROUND_MESSAGES: usize = 100;

/// The time for which SQS waits for a message, in seconds. Without any, it asks only some of its
/// servers, and may miss messages.
const WAIT_SECS: u32 = 1;

/// The time after which a message returns to the queue unless it is deleted, in seconds.
const VISIBILITY_SECS: u32 = 300;

/// The pauses before a failed request is repeated. AWS expects clients to retry single requests,
/// and a round that is given up hides its messages until they return.
const RETRY_PAUSES: [Duration; 3] =
    [Duration::from_millis(500), Duration::from_secs(2), Duration::from_secs(4)];

const MAX_QUOTED_CHARS: usize = 200;

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Message {
    receipt_handle: String,
    body: String,
    #[serde(default)]
    attributes: Value,
}

impl Message {
    fn sent_at(&self) -> Option<Timestamp> {
        let millis: i64 = self.attributes["SentTimestamp"].as_str()?.parse().ok()?;
        millis.checked_mul(1_000).map(Timestamp::from_micros)
    }
}

/// The result of one round.
pub struct QueueRound {
    pub has_more: bool,
    /// The time of the oldest message that was received, if there was any.
    pub oldest: Option<Timestamp>,
    /// The reason why a message stays in the queue, with its time.
    pub unread: Option<(Timestamp, FetchError)>,
}

/// The reader of one queue.
pub struct QueueReader {
    aws: AwsClient,
    queue_url: String,
}

impl QueueReader {
    pub fn new(spec: &CollectorSpec, settings: &SqsSettings) -> Result<Self, FetchError> {
        let endpoint = settings.endpoint_url.clone();
        let aws =
            AwsClient::new(settings.identity(), settings.region(), endpoint, spec.client_options());
        let aws = aws.map_err(|error| FetchError::Refused(error.to_string()))?;
        Ok(Self { aws, queue_url: settings.queue_url.clone() })
    }

    /// Delivers the objects of some messages, and deletes those messages.
    pub async fn round(&self, delivery: &Delivery<'_>) -> Result<QueueRound, RoundError> {
        let mut round = QueueRound { has_more: true, oldest: None, unread: None };
        let mut objects: Vec<LogObject> = Vec::new();
        let mut read = Vec::new();
        let mut received = 0;
        while round.has_more
            && received < MAX_ROUND_MESSAGES
            && objects.iter().map(|object| object.records.len()).sum::<usize>() < ROUND_BYTES
        {
            let messages = self.receive(MESSAGES_PER_CALL, VISIBILITY_SECS).await?;
            round.has_more = !messages.is_empty();
            received += messages.len();
            for message in messages {
                let sent_at = message.sent_at().unwrap_or_else(host::clock::wall);
                round.oldest = Some(round.oldest.map_or(sent_at, |oldest| oldest.min(sent_at)));
                match self.read_message(&message, delivery, &mut objects).await {
                    Ok(()) => read.push(message),
                    Err(error @ FetchError::Refused(_)) => round.unread = Some((sent_at, error)),
                    Err(error) => {
                        // The objects that were read so far are still delivered.
                        round.unread = Some((sent_at, error));
                        round.has_more = false;
                        break;
                    }
                }
            }
        }

        let streams: Vec<_> =
            objects.iter().map(|own| (&own.records[..], own.position.clone())).collect();
        if !streams.is_empty() {
            delivery.analyze(&streams).await?;
        }
        for messages in read.chunks(MESSAGES_PER_CALL) {
            self.delete(messages.iter().map(|message| &*message.receipt_handle)).await?;
        }
        Ok(round)
    }

    /// Checks the permissions without consuming a message.
    pub async fn probe(&self) -> Result<(), FetchError> {
        let messages = self.receive(1, 0).await?;
        // SQS checks the permission before it finds that the handle is invalid.
        self.delete(["test"]).await?;

        let announced = messages.first().and_then(|message| announcements(&message.body));
        match announced.unwrap_or_default().first() {
            Some(announcement) => self.find(announcement).await.map(drop),
            None => Ok(()),
        }
    }

    async fn read_message(
        &self,
        message: &Message,
        delivery: &Delivery<'_>,
        objects: &mut Vec<LogObject>,
    ) -> Result<(), FetchError> {
        let Some(announced) = announcements(&message.body) else {
            let reason = "the queue has a message that is no notification from S3; remove it";
            return Err(FetchError::Refused(reason.into()));
        };

        for announcement in announced {
            let Some((bucket, object)) = self.find(&announcement).await? else {
                delivery
                    .report(&format!("{} was deleted before it was read", announcement.keys[0]));
                continue;
            };
            if !is_log(&object) {
                continue;
            }

            let source = format!("{}/{}", delivery.source, announcement.bucket);
            let log = retry(|| async {
                download(&bucket, &object, &source).await.map_err(FetchError::unavailable)
            });
            let log = log.await?.ok_or_else(|| denied(&object.key))?;
            for problem in &log.problems {
                delivery.report(problem);
            }
            if !log.records.is_empty() && objects.iter().all(|own| own.position != log.position) {
                objects.push(log);
            }
        }
        Ok(())
    }

    /// Looks up an object under each spelling of its key. Returns `None` if it does not exist.
    async fn find(&self, own: &Announcement) -> Result<Option<(Bucket, StoredObject)>, FetchError> {
        let bucket = self.aws.bucket(&own.bucket, "", own.region.as_deref());
        let bucket = bucket.map_err(|error| FetchError::Refused(error.to_string()))?;

        let mut result = Ok(None);
        for key in &own.keys {
            let lookup =
                retry(|| async { bucket.look_up(key).await.map_err(FetchError::unavailable) });
            match lookup.await? {
                Lookup::Found(object) => return Ok(Some((bucket, object))),
                Lookup::Missing => {}
                Lookup::Denied => result = Err(denied(key)),
                Lookup::InvalidKey => {
                    let reason = format!("the key {} cannot be read; rename it", quote(key));
                    result = Err(FetchError::Refused(reason));
                }
            }
        }
        result
    }

    async fn receive(&self, count: usize, visibility: u32) -> Result<Vec<Message>, FetchError> {
        let request = json!({
            "QueueUrl": self.queue_url,
            "MaxNumberOfMessages": count,
            "WaitTimeSeconds": WAIT_SECS,
            "VisibilityTimeout": visibility,
            "MessageSystemAttributeNames": ["SentTimestamp"],
        });
        let mut response =
            retry(|| self.call("ReceiveMessage", "sqs:ReceiveMessage", &request)).await?;
        // An empty response has no list.
        let messages: Option<Vec<Message>> =
            serde_json::from_value(response["Messages"].take()).map_err(FetchError::unavailable)?;
        Ok(messages.unwrap_or_default())
    }

    /// Deletes messages. One that fails returns to the queue, and its objects are then skipped.
    async fn delete(&self, handles: impl IntoIterator<Item = &str>) -> Result<(), FetchError> {
        let entry =
            |(handle, id): (&str, u32)| json!({ "Id": id.to_string(), "ReceiptHandle": handle });
        let entries: Vec<Value> = handles.into_iter().zip(0..).map(entry).collect();
        let request = json!({ "QueueUrl": self.queue_url, "Entries": entries });
        retry(|| self.call("DeleteMessageBatch", "sqs:DeleteMessage", &request)).await.map(drop)
    }

    async fn call(
        &self,
        action: &str,
        permission: &str,
        body: &Value,
    ) -> Result<Value, FetchError> {
        let scheme = self.queue_url.split("://").next().unwrap_or_default();
        let request = http::Request::post(format!("{scheme}://{}/", url_host(&self.queue_url)))
            .header("content-type", "application/x-amz-json-1.0")
            .header("x-amz-target", format!("AmazonSQS.{action}"));
        let response = self.aws.call("sqs", request, body.to_string()).await;
        let response = response.map_err(FetchError::unavailable)?;

        let status = response.status().as_u16();
        let json: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        if status == 200 && json.is_object() {
            return Ok(json);
        }

        let kind = json["__type"].as_str().and_then(|own| own.rsplit('#').next());
        let reason = format!("HTTP {status}: {}", quote(kind.unwrap_or("no details")));
        Err(match (status, kind.unwrap_or_default()) {
            (_, "RequestThrottled" | "ThrottlingException" | "OverLimit") | (500.., _) => {
                FetchError::unavailable(reason)
            }
            (_, "QueueDoesNotExist") => {
                FetchError::Refused(format!("check the queue's URL and region ({reason})"))
            }
            _ => FetchError::Refused(format!(
                "allow {permission} on the queue, and check the credentials ({reason})"
            )),
        })
    }
}

/// Repeats a request for as long as the service is unavailable and pauses remain.
async fn retry<T, F>(request: impl Fn() -> F) -> Result<T, FetchError>
where
    F: Future<Output = Result<T, FetchError>>,
{
    for pause in RETRY_PAUSES {
        match request().await {
            Err(FetchError::Unavailable { .. }) => tokio::time::sleep(pause).await,
            result => return result,
        }
    }
    request().await
}

fn quote(text: &str) -> String {
    visible(&truncate(text, MAX_QUOTED_CHARS))
}

fn denied(key: &str) -> FetchError {
    FetchError::Refused(format!(
        "allow s3:GetObject, and kms:Decrypt if the bucket has a KMS key (access to {} is denied)",
        quote(key)
    ))
}
