//! Routes requests to the leaders of a topic's partitions. Each partition has its own result.

use super::connection::{Address, Connection, Connector, Error, Request};
use super::{KafkaConfig, StartOffset};
use bytes::Bytes;
use futures_util::future::{join_all, select_ok};
use kafka_protocol::error::{ParseResponseErrorCode as _, ResponseError};
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::{
    BrokerId, FetchRequest, FetchResponse, ListOffsetsRequest, ListOffsetsResponse,
    MetadataRequest, MetadataResponse, TopicName,
};
use kafka_protocol::protocol::StrBytes;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::Instant;

/// The positions of all partitions are stored in the cluster as one value of limited size.
const MAX_PARTITIONS: usize = 512;

/// The bytes fetched from all partitions together. A broker exceeds a partition's share only to
/// return one whole batch, and only for the first partition of a request that has any.
const FETCH_BYTES: usize = 4 << 20;

/// The interval at which the leaders are looked up again while a partition fails.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);

/// A failed broker is left alone for this many times as long as the failure took. One that does not
/// respond therefore takes only a small part of the time from the others.
const BACKOFF_FACTOR: u32 = 5;

/// The replica ID of a client that is not a broker.
const CONSUMER: BrokerId = BrokerId(-1);

/// The isolation level that stops at the first open transaction.
const READ_COMMITTED: i8 = 1;

/// The timestamps that stand for the two ends of a partition.
const EARLIEST_TIMESTAMP: i64 = -2;
const LATEST_TIMESTAMP: i64 = -1;

/// The reason why a request failed for one partition.
#[derive(Clone, Debug, thiserror::Error)]
pub enum PartitionError {
    #[error("it has no leader")]
    NoLeader,
    #[error("it does not have the next offset")]
    OffsetOutOfRange,
    #[error("its leader answers {0}")]
    Refused(ResponseError),
    #[error("{0}")]
    Broker(String),
}

/// The result for each partition of a request.
type Results<T> = BTreeMap<i32, Result<T, PartitionError>>;

fn check(error_code: i16) -> Result<(), PartitionError> {
    match error_code.err() {
        None => Ok(()),
        Some(ResponseError::OffsetOutOfRange) => Err(PartitionError::OffsetOutOfRange),
        Some(error) => Err(PartitionError::Refused(error)),
    }
}

#[derive(Default)]
enum Broker {
    #[default]
    Disconnected,
    Connected(Connection),
    Failed {
        error: PartitionError,
        retry_at: Instant,
    },
}

impl Broker {
    async fn call<R: Request>(
        &mut self,
        connector: &Connector,
        address: &Address,
        request: &R,
    ) -> Result<R::Response, PartitionError> {
        let started = Instant::now();
        if let Self::Failed { error, retry_at } = self
            && started < *retry_at
        {
            return Err(error.clone());
        }

        // The connection is put back only after a whole exchange, so cancellation is safe.
        let exchange = async {
            let mut connection = match std::mem::take(self) {
                Self::Connected(connection) => connection,
                _ => connector.connect(address).await?,
            };
            let response = connection.call(request).await?;
            Ok::<_, Error>((connection, response))
        };

        match exchange.await {
            Ok((connection, response)) => {
                *self = Self::Connected(connection);
                Ok(response)
            }
            Err(error) => {
                let error = PartitionError::Broker(address.describe(&error));
                let backoff = (started.elapsed() * BACKOFF_FACTOR).max(REFRESH_INTERVAL);
                *self = Self::Failed { error: error.clone(), retry_at: Instant::now() + backoff };
                Err(error)
            }
        }
    }
}

/// The partitions of a topic, and the connections to their leaders.
pub struct Topic {
    name: TopicName,
    connector: Connector,
    /// The brokers in the configuration.
    seeds: Vec<Address>,
    brokers: BTreeMap<Address, Broker>,
    leaders: BTreeMap<i32, Option<Address>>,
    /// The time at which to look up the leaders, if they are in doubt.
    refresh_at: Option<Instant>,
}

impl Topic {
    /// Reads the credentials. The topic has no partitions until [`Self::refresh`] finds them.
    pub fn new(config: &KafkaConfig) -> Result<Self, String> {
        Ok(Self {
            name: TopicName(StrBytes::from_string(config.topic.clone())),
            connector: Connector::new(config)?,
            seeds: config.brokers.iter().filter_map(|broker| Address::parse(broker)).collect(),
            brokers: BTreeMap::new(),
            leaders: BTreeMap::new(),
            refresh_at: Some(Instant::now()),
        })
    }

    pub fn partitions(&self) -> impl Iterator<Item = i32> {
        self.leaders.keys().copied()
    }

    /// Looks up the partitions and their leaders, if that is due.
    pub async fn refresh(&mut self) -> Result<(), String> {
        if self.refresh_at.is_none_or(|due| Instant::now() < due) {
            return Ok(());
        }

        let metadata = self.metadata().await.map_err(|error| error.to_string())?;
        let name = self.name.as_str();
        let topic = metadata.topics.first().filter(|topic| !topic.partitions.is_empty());
        let topic = topic.ok_or(format!("topic {name} does not exist, or access is denied"))?;
        if topic.partitions.len() > MAX_PARTITIONS {
            return Err(format!("topic {name} has more than {MAX_PARTITIONS} partitions"));
        }

        let address_of = |id: BrokerId| {
            let broker = metadata.brokers.iter().find(|broker| broker.node_id == id)?;
            Some(Address { host: broker.host.to_string(), port: broker.port.try_into().ok()? })
        };
        self.leaders = topic
            .partitions
            .iter()
            .map(|partition| (partition.partition_index, address_of(partition.leader_id)))
            .collect();

        let leaders: BTreeSet<&Address> = self.leaders.values().flatten().collect();
        self.brokers.retain(|address, _| leaders.contains(address));
        for address in leaders {
            self.brokers.entry(address.clone()).or_default();
        }
        self.refresh_at = None;
        Ok(())
    }

    /// Asks a connected broker, or else the first of the configured ones to answer.
    async fn metadata(&mut self) -> Result<MetadataResponse, PartitionError> {
        let topic = MetadataRequestTopic::default().with_name(Some(self.name.clone()));
        let request = &MetadataRequest::default()
            .with_topics(Some(vec![topic]))
            .with_allow_auto_topic_creation(false);
        let connector = &self.connector;

        for (address, broker) in &mut self.brokers {
            if matches!(broker, Broker::Connected(_))
                && let Ok(response) = broker.call(connector, address, request).await
            {
                return Ok(response);
            }
        }

        let mut attempts = Vec::new();
        for seed in &self.seeds {
            attempts.push(Box::pin(async move {
                Broker::Disconnected.call(connector, seed, request).await
            }));
        }
        // `select_ok` panics without any attempt, but validated settings name at least one broker.
        select_ok(attempts).await.map(|(response, _)| response)
    }

    /// Returns the earliest or the latest offset of each partition.
    pub async fn offsets(&mut self, partitions: &[i32], at: StartOffset) -> Results<i64> {
        let name = self.name.clone();
        let timestamp = match at {
            StartOffset::Earliest => EARLIEST_TIMESTAMP,
            StartOffset::Latest => LATEST_TIMESTAMP,
        };

        let request = |partitions: &[i32]| {
            let partitions = partitions.iter().map(|id| {
                ListOffsetsPartition::default().with_partition_index(*id).with_timestamp(timestamp)
            });
            let topic = ListOffsetsTopic::default()
                .with_name(name.clone())
                .with_partitions(partitions.collect());
            ListOffsetsRequest::default()
                .with_replica_id(CONSUMER)
                .with_isolation_level(READ_COMMITTED)
                .with_topics(vec![topic])
        };
        let result = |response: &ListOffsetsResponse, id: i32| {
            let mut answers = response.topics.iter().flat_map(|topic| &topic.partitions);
            let answer = answers
                .find(|answer| answer.partition_index == id)
                .ok_or(PartitionError::NoLeader)?;
            check(answer.error_code).map(|()| answer.offset)
        };
        self.ask_leaders(partitions, request, result).await
    }

    /// Returns the record batches of each partition from its offset on. If batches are large, the
    /// first of the `partitions` take precedence.
    pub async fn fetch(
        &mut self,
        partitions: &[i32],
        offset_of: impl Fn(i32) -> i64,
        max_wait: Duration,
    ) -> Results<Bytes> {
        let name = self.name.clone();
        let share = (FETCH_BYTES / partitions.len().max(1)) as i32;

        let request = |partitions: &[i32]| {
            let partitions = partitions.iter().map(|id| {
                FetchPartition::default()
                    .with_partition(*id)
                    .with_fetch_offset(offset_of(*id))
                    .with_partition_max_bytes(share)
            });
            let topic = FetchTopic::default()
                .with_topic(name.clone())
                .with_partitions(partitions.collect());
            FetchRequest::default()
                .with_max_wait_ms(max_wait.as_millis() as i32)
                .with_min_bytes(1)
                .with_isolation_level(READ_COMMITTED)
                .with_topics(vec![topic])
        };
        let result = |response: &FetchResponse, id: i32| {
            check(response.error_code)?;
            let mut answers = response.responses.iter().flat_map(|topic| &topic.partitions);
            // A broker that enforces a quota answers without any partitions.
            let Some(answer) = answers.find(|answer| answer.partition_index == id) else {
                return Ok(Bytes::new());
            };
            check(answer.error_code).map(|()| answer.records.clone().unwrap_or_default())
        };
        self.ask_leaders(partitions, request, result).await
    }

    /// Sends each leader one `request` for its partitions, and extracts the `result` of each.
    async fn ask_leaders<R: Request, T>(
        &mut self,
        partitions: &[i32],
        request: impl Fn(&[i32]) -> R,
        result: impl Fn(&R::Response, i32) -> Result<T, PartitionError>,
    ) -> Results<T> {
        let connector = &self.connector;
        let mut calls = Vec::new();
        for (address, broker) in &mut self.brokers {
            let is_led = |id: &i32| self.leaders.get(id).and_then(Option::as_ref) == Some(address);
            let led: Vec<i32> = partitions.iter().copied().filter(is_led).collect();
            if !led.is_empty() {
                let request = request(&led);
                calls.push(async move { (led, broker.call(connector, address, &request).await) });
            }
        }
        let responses = join_all(calls).await;

        let mut results: Results<T> =
            partitions.iter().map(|id| (*id, Err(PartitionError::NoLeader))).collect();
        for (led, response) in responses {
            for id in led {
                let response = response.as_ref().map_err(Clone::clone);
                results.insert(id, response.and_then(|response| result(response, id)));
            }
        }

        if results.values().any(Result::is_err) {
            self.refresh_at.get_or_insert(Instant::now() + REFRESH_INTERVAL);
        }
        results
    }
}
