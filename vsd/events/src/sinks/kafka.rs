//! Produces events to a Kafka topic. All events of one subject go to one partition, in order.

use std::{collections::BTreeMap, time::Duration};

use futures::future::{join_all, try_join_all};
use rskafka::{
    BackoffConfig,
    chrono::DateTime,
    client::{
        ClientBuilder, Credentials, SaslConfig,
        partition::{Compression, PartitionClient, UnknownTopicHandling},
    },
    record::Record,
};
use vs_client::outbound::tls::client_config;
use vs_core::{
    crc::Crc,
    error::{ErrorCode, Failure},
};
use vsd_base::system::wall_ms;

use super::address::{KafkaAddress, SaslMechanism};
use crate::cloud_event::{MEDIA_TYPE, Message};

/// rskafka would retry for ever, and so hide its error.
const RETRY_FOR: Duration = Duration::from_secs(1);
/// Half of what a broker takes by default.
const BATCH_BYTES_MAX: usize = 512 << 10;

pub(super) struct Producer {
    /// Never empty.
    partitions: Vec<PartitionClient>,
}

impl Producer {
    pub(super) async fn connect(
        address: &KafkaAddress,
        password: Option<&str>,
        authorities_pem: &str,
    ) -> Result<Self, Failure> {
        let KafkaAddress { brokers, topic, .. } = address;
        let backoff = BackoffConfig { deadline: Some(RETRY_FOR), ..BackoffConfig::default() };
        let mut builder =
            ClientBuilder::new(brokers.clone()).client_id("v-stack").backoff_config(backoff);
        if address.uses_tls {
            builder = builder.tls_config(client_config(authorities_pem)?);
        }
        if let Some((user, password)) = address.user.clone().zip(password) {
            let credentials = Credentials::new(user, password.to_owned());
            builder = builder.sasl_config(match address.mechanism {
                SaslMechanism::Plain => SaslConfig::Plain(credentials),
                SaslMechanism::ScramSha256 => SaslConfig::ScramSha256(credentials),
                SaslMechanism::ScramSha512 => SaslConfig::ScramSha512(credentials),
            });
        }

        let unreachable = |error| {
            failed(format!("cannot connect to Kafka at {}", brokers.join(", "))).because(error)
        };
        let client = builder.build().await.map_err(unreachable)?;

        // Asking for a topic by name creates it, if the broker is set up to do that.
        let no_topic =
            || failed(format!("cannot use the topic {topic}")).hint("create it in Kafka");
        let partition =
            |number| client.partition_client(topic, number, UnknownTopicHandling::Retry);
        partition(0).await.map_err(|error| no_topic().because(error))?;

        let topics = client.list_topics().await.map_err(unreachable)?;
        let found = topics.into_iter().find(|it| it.name == *topic && !it.partitions.is_empty());
        let numbers = found.ok_or_else(no_topic)?.partitions;
        let partitions =
            try_join_all(numbers.into_iter().map(partition)).await.map_err(unreachable)?;
        Ok(Self { partitions })
    }

    /// Produces the first of these messages, and returns how many. rskafka always waits until all
    /// replicas that are in sync have them.
    pub(super) async fn produce(&self, messages: &[Message]) -> Result<usize, Failure> {
        let mut batches: BTreeMap<usize, Vec<Record>> = BTreeMap::new();
        let mut bytes = 0;
        for message in messages {
            let partition = Crc::of(message.subject.as_bytes()).0 as usize % self.partitions.len();
            batches.entry(partition).or_default().push(record_of(message));
            bytes += message.json.len();
            if bytes > BATCH_BYTES_MAX {
                break;
            }
        }

        let count = batches.values().map(Vec::len).sum();
        let producing = batches.into_iter().map(|(partition, records)| {
            self.partitions[partition].produce(records, Compression::NoCompression)
        });
        for produced in join_all(producing).await {
            produced.map_err(|error| failed("Kafka did not accept the events").because(error))?;
        }
        Ok(count)
    }
}

fn record_of(message: &Message) -> Record {
    Record {
        key: Some(message.subject.clone().into_bytes()),
        value: Some(message.json.clone().into_bytes()),
        headers: [("content-type".to_owned(), MEDIA_TYPE.into())].into(),
        // With the event's own time, Kafka's retention would delete a replayed event at once.
        timestamp: DateTime::UNIX_EPOCH + Duration::from_millis(wall_ms()),
    }
}

fn failed(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::OtherServer, what)
}
