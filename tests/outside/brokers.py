"""The other side of sinks, with clients that share no code with V-Stack.

    brokers.py run-kafka DATA           runs librdkafka's mock cluster
    brokers.py set-up-kafka PORT        creates the topic, and the user vstack with the password right
    brokers.py read-kafka PORT          prints every event of the topic, one on a line
    brokers.py bind PORT QUEUE KEY      declares a durable queue in RabbitMQ
    brokers.py read-queue PORT QUEUE    prints its events
    brokers.py verify SECRET            checks a webhook's request, given as JSON on standard input
"""

import json
import sys
from pathlib import Path

import pika
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition, admin
from standardwebhooks import Webhook

NAME = "vstack.events"
MEDIA_TYPE = "application/cloudevents+json"


def run_kafka(data):
    owner = Producer({"test.mock.num.brokers": 3})
    broker = next(iter(owner.list_topics(NAME).brokers.values()))
    Path(data, "port").write_text(str(broker.port))
    while True:
        owner.poll(1)


def set_up_kafka(port: str) -> None:
    client = admin.AdminClient({"bootstrap.servers": f"127.0.0.1:{port}"})
    client.create_topics([admin.NewTopic(NAME, num_partitions=3, replication_factor=1)])[NAME].result()

    for mechanism in (admin.ScramMechanism.SCRAM_SHA_256, admin.ScramMechanism.SCRAM_SHA_512):
        credential = admin.UserScramCredentialUpsertion("vstack", admin.ScramCredentialInfo(mechanism, 4096), b"right")
        client.alter_user_scram_credentials([credential])["vstack"].result()


def read_kafka(port):
    settings = {"group.id": "test", "enable.partition.eof": True, "check.crcs": True}
    consumer = Consumer({"bootstrap.servers": f"127.0.0.1:{port}", **settings})
    unread = set(consumer.list_topics(NAME).topics[NAME].partitions)
    consumer.assign([TopicPartition(NAME, number, OFFSET_BEGINNING) for number in unread])

    partition_of = {}
    while unread:
        message = consumer.poll(60)
        assert message is not None, f"no end of the partitions {unread}"
        if message.error():
            assert message.error().code() == KafkaError._PARTITION_EOF, message.error()
            unread.discard(message.partition())
            continue

        assert message.key().decode() == json.loads(message.value())["subject"]
        assert partition_of.setdefault(message.key(), message.partition()) == message.partition()
        assert message.headers() == [("content-type", MEDIA_TYPE.encode())]
        print(message.value().decode())


def channel_at(port):
    return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(port))).channel()


def bind(port, queue, key):
    channel = channel_at(port)
    channel.exchange_declare(NAME, "topic", durable=True)
    channel.queue_declare(queue, durable=True)
    channel.queue_bind(queue, NAME, key)


def read_queue(port, queue):
    channel = channel_at(port)
    count = channel.queue_declare(queue, passive=True).method.message_count
    for _, (method, properties, body) in zip(range(count), channel.consume(queue, auto_ack=True)):
        event = json.loads(body)
        assert (method.routing_key, properties.message_id) == (event["type"], event["id"])
        assert (properties.delivery_mode, properties.content_type) == (2, MEDIA_TYPE)
        print(body.decode())


def verify(secret):
    request = json.load(sys.stdin)
    Webhook(secret).verify(request["body"], request["headers"])


COMMANDS = {
    "run-kafka": run_kafka,
    "set-up-kafka": set_up_kafka,
    "read-kafka": read_kafka,
    "bind": bind,
    "read-queue": read_queue,
    "verify": verify,
}
COMMANDS[sys.argv[1]](*sys.argv[2:])
