//! The connection of one sink to its receiver, whatever kind that is.

use std::time::Duration;

use vs_core::error::{ErrorCode, Failure};
use vsd_core_state::meta::table::{sealed::Sealed, sinks::SinkSpec};
use vsd_meta::Meta;

use super::{
    address::{Address, HIDDEN_QUERY},
    amqp::Publisher,
    kafka::Producer,
    refusal::Refusal,
    webhook::Webhook,
};
use crate::cloud_event::Message;

/// How long events gather before the next are read. Brokers sync their disks once for each batch.
const WEBHOOK_GATHER_TIME: Duration = Duration::from_millis(10);
const BROKER_GATHER_TIME: Duration = Duration::from_millis(100);

/// A lazy connection to a sink. It connects when there is something to send, and reconnects after each failure.
pub(super) struct Link {
    meta: Meta,
    spec: SinkSpec,
    transport: Option<Transport>,
}

enum Transport {
    Webhook(Box<Webhook>),
    Amqp(Box<Publisher>),
    Kafka(Producer),
}

impl Link {
    pub(super) fn new(meta: Meta, spec: SinkSpec) -> Self {
        Self { meta, spec, transport: None }
    }

    /// Delivers at least the first of these messages, which must exist. Returns how many.
    pub(super) async fn send(
        &mut self,
        messages: &[Message],
        timeout: Duration,
    ) -> Result<usize, Refusal> {
        let attempt = tokio::time::timeout(timeout, self.attempt(messages));
        attempt.await.unwrap_or_else(|_| {
            let what = format!("the receiver timed out after {} s", timeout.as_secs());
            Err(Failure::new(ErrorCode::OtherServer, what).into())
        })
    }

    pub(super) fn is_webhook(&self) -> bool {
        matches!(Address::parse(&self.spec.url), Ok(Address::Webhook(_)))
    }

    pub(super) fn gather_time(&self) -> Duration {
        match self.transport {
            Some(Transport::Amqp(_) | Transport::Kafka(_)) => BROKER_GATHER_TIME,
            Some(Transport::Webhook(_)) | None => WEBHOOK_GATHER_TIME,
        }
    }

    /// The transport is taken out meanwhile, so it is gone after a failure and after a timeout.
    async fn attempt(&mut self, messages: &[Message]) -> Result<usize, Refusal> {
        let mut transport = match self.transport.take() {
            Some(connected) => connected,
            None => Box::pin(self.connect()).await?,
        };
        let count = match &mut transport {
            Transport::Webhook(webhook) => webhook.post(&messages[0]).await.map(|()| 1)?,
            Transport::Amqp(publisher) => publisher.publish(messages).await?,
            Transport::Kafka(producer) => producer.produce(messages).await?,
        };
        self.transport = Some(transport);
        Ok(count)
    }

    async fn connect(&self) -> Result<Transport, Failure> {
        let SinkSpec { url, secret, query, authorities_pem, .. } = &self.spec;
        check_has_secrets(&self.spec)?;
        let secret = self.unseal(secret.as_ref()).await?;
        let secret = secret.as_deref();

        Ok(match Address::parse(url)? {
            Address::Webhook(url) => {
                let query = self.unseal(query.as_ref()).await?;
                let secret = secret.expect("a webhook uses a secret, which was checked");
                Transport::Webhook(Box::new(Webhook::new(
                    &url,
                    query.as_deref(),
                    secret,
                    authorities_pem,
                )?))
            }
            Address::Amqp(address) => Transport::Amqp(Box::new(
                Publisher::connect(&address, secret, authorities_pem).await?,
            )),
            Address::Kafka(address) => {
                Transport::Kafka(Producer::connect(&address, secret, authorities_pem).await?)
            }
        })
    }

    async fn unseal(&self, sealed: Option<&Sealed>) -> Result<Option<String>, Failure> {
        let Some(sealed) = sealed else { return Ok(None) };
        let opened = self.meta.unseal(sealed).await;
        opened.map(Some).map_err(|failure| failure.hint(command_to_enter_secrets(&self.spec)))
    }
}

/// Fails for a sink from a backup, until its secrets are entered again.
pub(super) fn check_has_secrets(spec: &SinkSpec) -> Result<(), Failure> {
    if spec.notifier.is_some() {
        return Ok(());
    }

    let needs_secret = Address::parse(&spec.url)?.uses_secret() && spec.secret.is_none();
    let needs_query = has_hidden_query(spec) && spec.query.is_none();
    if needs_secret || needs_query {
        let missing = if needs_secret { "its secret" } else { "its URL query string" };
        let what = format!("sink {} is missing {missing}", spec.name);
        return Err(Failure::new(ErrorCode::Conflict, what).hint(command_to_enter_secrets(spec)));
    }
    Ok(())
}

fn has_hidden_query(spec: &SinkSpec) -> bool {
    spec.url.split_once('?').is_some_and(|(_, query)| query == HIDDEN_QUERY)
}

fn command_to_enter_secrets(spec: &SinkSpec) -> String {
    let url = if has_hidden_query(spec) { " --url URL" } else { "" };
    format!("vsctl sink set {}{url} --secret-file FILE", spec.name)
}
