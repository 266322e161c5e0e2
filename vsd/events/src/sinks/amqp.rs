//! Publishes events to a durable topic exchange of RabbitMQ, with their types as routing keys.

use std::collections::BTreeSet;

use amqprs::{
    Ack, BasicProperties, Cancel, CloseChannel, Nack, Return,
    callbacks::{ChannelCallback, DefaultConnectionCallback},
    channel::{BasicPublishArguments, Channel, ConfirmSelectArguments, ExchangeDeclareArguments},
    connection::{Connection, OpenConnectionArguments},
    error::Error as AmqpError,
    tls::TlsAdaptor,
};
use tokio::sync::mpsc;
use vs_client::outbound::tls::client_config;
use vs_core::{
    error::{ErrorCode, Failure},
    event_type::EventType,
};

use super::address::AmqpAddress;
use crate::cloud_event::{MEDIA_TYPE, Message};

/// The name and the password of the account that a new RabbitMQ has.
const GUEST: &str = "guest";
const HEARTBEAT_S: u16 = 30;

pub(super) struct Publisher {
    channel: Channel,
    connection: Connection,
    exchange: String,
    /// Bounded by the messages that are not confirmed yet.
    replies: mpsc::UnboundedReceiver<Reply>,
    /// The broker numbers the messages of a channel from 1.
    last_tag: u64,
    /// The types that a queue has taken on this connection.
    routed: BTreeSet<EventType>,
}

/// What the broker says of published messages.
enum Reply {
    Confirmed {
        tag: u64,
        with_earlier: bool,
    },
    Refused,
    /// No queue has taken the message with this id. It is confirmed all the same afterwards.
    Returned {
        id: Option<String>,
    },
    Closed(String),
}

impl Publisher {
    pub(super) async fn connect(
        address: &AmqpAddress,
        password: Option<&str>,
        authorities_pem: &str,
    ) -> Result<Self, Failure> {
        let AmqpAddress { host, port, virtual_host, exchange, .. } = address;
        let user = address.user.as_deref().unwrap_or(GUEST);
        let mut arguments =
            OpenConnectionArguments::new(host, *port, user, password.unwrap_or(GUEST));
        arguments.virtual_host(virtual_host).connection_name("v-stack").heartbeat(HEARTBEAT_S);
        if address.uses_tls {
            let name = host.trim_matches(['[', ']']).to_owned();
            arguments.tls_adaptor(TlsAdaptor::new(client_config(authorities_pem)?.into(), name));
        }

        // RabbitMQ answers a wrong password only by closing the connection.
        let connection = Connection::open(&arguments).await.map_err(|error| {
            failed(format!("cannot log in to RabbitMQ at {host}:{port} as {user}")).because(error)
        })?;
        connection.register_callback(DefaultConnectionCallback).await.map_err(lost)?;
        let channel = connection.open_channel(None).await.map_err(lost)?;
        let (sender, mut replies) = mpsc::unbounded_channel();
        channel.register_callback(Replies(sender)).await.map_err(lost)?;

        let durable_topics =
            ExchangeDeclareArguments::new(exchange, "topic").durable(true).finish();
        if let Err(error) = channel.exchange_declare(durable_topics).await {
            let why = match replies.try_recv() {
                Ok(Reply::Closed(why)) => why,
                _ => error.to_string(),
            };
            return Err(failed(format!("cannot declare the exchange {exchange}")).because(why));
        }
        channel.confirm_select(ConfirmSelectArguments::default()).await.map_err(lost)?;

        let exchange = exchange.clone();
        Ok(Self { channel, connection, exchange, replies, last_tag: 0, routed: BTreeSet::new() })
    }

    /// Publishes the first of these messages, and returns how many of them are in a queue.
    pub(super) async fn publish(&mut self, messages: &[Message]) -> Result<usize, Failure> {
        // A batch is at most as long as all before it. A full queue ends the connection, so it is
        // not flooded with the same events at every retry.
        let proven = usize::try_from(self.last_tag).unwrap_or(usize::MAX);
        let messages = &messages[..proven.clamp(1, messages.len())];

        // A type that no queue may take ends the batch, or the messages behind it would overtake it.
        let untried = messages.iter().position(|message| !self.routed.contains(&message.kind));
        let batch = untried.map_or(messages, |at| &messages[..=at]);

        let mut unconfirmed = BTreeSet::new();
        for message in batch {
            unconfirmed.insert(self.send(message).await?);
        }

        let mut taken = batch.len();
        while !unconfirmed.is_empty() {
            match self.next_reply().await? {
                Reply::Confirmed { tag, with_earlier: true } => {
                    unconfirmed.retain(|open| *open > tag)
                }
                Reply::Confirmed { tag, with_earlier: false } => _ = unconfirmed.remove(&tag),
                Reply::Returned { id } => {
                    let at = batch.iter().position(|message| Some(&message.id) == id.as_ref());
                    taken = taken.min(at.unwrap_or(0));
                }
                Reply::Refused => {
                    return Err(failed("RabbitMQ rejected an event").because("a queue may be full"));
                }
                Reply::Closed(why) => return Err(lost(why)),
            }
        }

        self.routed.extend(batch[..taken].iter().map(|message| message.kind));
        if let Some(Message { kind, .. }) = batch.get(taken) {
            self.routed.remove(kind);
            if taken == 0 {
                return Err(failed(format!(
                    "no queue is bound to {kind} on exchange {}",
                    self.exchange
                ))
                .hint("bind a queue with this routing key, or with `vstack.#`"));
            }
        }
        Ok(taken)
    }

    /// Returns the tag under which the broker will confirm it.
    async fn send(&mut self, message: &Message) -> Result<u64, Failure> {
        let routing_key = message.kind.to_string();
        let properties = BasicProperties::default()
            .with_persistence(true)
            .with_content_type(MEDIA_TYPE)
            .with_message_id(&message.id)
            .with_message_type(&routing_key)
            .finish();
        let to_a_queue =
            BasicPublishArguments::new(&self.exchange, &routing_key).mandatory(true).finish();

        let body = message.json.clone().into_bytes();
        self.channel.basic_publish(properties, body, to_a_queue).await.map_err(lost)?;
        self.last_tag += 1;
        Ok(self.last_tag)
    }

    async fn next_reply(&mut self) -> Result<Reply, Failure> {
        let reply = tokio::select! {
            biased;
            reply = self.replies.recv() => reply,
            _ = self.connection.listen_network_io_failure() => None,
        };
        reply.ok_or_else(|| lost("it was closed"))
    }
}

/// Passes the callbacks of a channel on. A publisher that has gone needs none of them.
struct Replies(mpsc::UnboundedSender<Reply>);

#[tonic::async_trait]
impl ChannelCallback for Replies {
    async fn close(&mut self, _: &Channel, close: CloseChannel) -> Result<(), AmqpError> {
        let _ = self.0.send(Reply::Closed(close.reply_text().to_owned()));
        Ok(())
    }

    async fn cancel(&mut self, _: &Channel, _: Cancel) -> Result<(), AmqpError> {
        Ok(())
    }

    async fn flow(&mut self, _: &Channel, is_active: bool) -> Result<bool, AmqpError> {
        Ok(is_active)
    }

    async fn publish_ack(&mut self, _: &Channel, ack: Ack) {
        let _ =
            self.0.send(Reply::Confirmed { tag: ack.delivery_tag(), with_earlier: ack.mutiple() });
    }

    async fn publish_nack(&mut self, _: &Channel, _: Nack) {
        let _ = self.0.send(Reply::Refused);
    }

    async fn publish_return(&mut self, _: &Channel, _: Return, sent: BasicProperties, _: Vec<u8>) {
        let _ = self.0.send(Reply::Returned { id: sent.message_id().cloned() });
    }
}

fn failed(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::OtherServer, what)
}

fn lost(why: impl std::fmt::Display) -> Failure {
    failed("lost the connection to RabbitMQ").because(why)
}
