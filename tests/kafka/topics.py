"""What tests do with topics and groups beside the host under test, through librdkafka's Python client."""

import collections
import uuid

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

from waiting import wait_until

Record = collections.namedtuple("Record", "partition offset key value headers timestamp_ms", defaults=[None])


def admin(bootstrap):
    """A client that knows the controller. A fenced broker names none, and librdkafka does not ask again."""
    client = AdminClient({"bootstrap.servers": bootstrap})
    answered(lambda: client.list_topics(timeout=10).controller_id >= 0, "a broker names the controller")
    return client


def answered(ask, what):
    """The first true value of `ask()`. A broker refuses questions about what it has not learned yet."""
    refusal = None

    def answer():
        nonlocal refusal
        try:
            return ask()
        except KafkaException as error:
            refusal = error
            return None

    return wait_until(answer, lambda: f"{what}; the last refusal: {refusal}", every=0.05)


def counts(client):
    """{topic: partition count} of all topics that a broker knows."""
    return {name: len(topic.partitions) for name, topic in client.list_topics(timeout=10).topics.items()}


def ends_of(one, topic, count):
    """{partition: high watermark}, as soon as the leader of each partition answers."""

    def ends():
        return {p: one.get_watermark_offsets(TopicPartition(topic, p), timeout=10)[1] for p in range(count)}

    return answered(ends, f"the leaders of topic {topic} answer")


def wait_led(bootstrap, partitions_of):
    """The controller confirms new partitions before the brokers know and lead them."""
    one = consumer(bootstrap, "shoal-tests-look")
    try:
        answered(lambda: partitions_of.items() <= counts(one).items(), f"a broker knows {partitions_of}")
        for topic, count in partitions_of.items():
            ends_of(one, topic, count)
    finally:
        one.close()


def wait_applied(bootstrap):
    """Until a single broker goes by all rights and settings that were changed before. It applies changes
    in batches, in order: the first topic may be in the same batch as they are, the second one cannot."""
    for _ in range(2):
        create(bootstrap, {f"applied-{uuid.uuid4().hex}": 1})


def create(bootstrap, partitions_of, config=None, replicas=1):
    """Creates topics, {name: partition count}, and waits until all are there."""
    missing = {name: NewTopic(name, n, replicas, config=config or {}) for name, n in partitions_of.items()}
    client = admin(bootstrap)

    def create_missing():
        for name, future in client.create_topics(list(missing.values())).items():
            error = future.exception()
            # On an overloaded machine, a broker may miss its heartbeats and be fenced for a moment.
            if error is None or error.args[0].code() != KafkaError.INVALID_REPLICATION_FACTOR:
                future.result()
                del missing[name]
        return not missing

    wait_until(create_missing, lambda: f"{replicas} brokers are available for {list(missing)}", every=0.2)
    wait_led(bootstrap, partitions_of)


def add_partitions(bootstrap, topic, total):
    client = admin(bootstrap)
    for future in client.create_partitions([NewPartitions(topic, total)]).values():
        future.result()
    wait_led(bootstrap, {topic: total})


def delete(bootstrap, topic):
    client = admin(bootstrap)
    for future in client.delete_topics([topic]).values():
        future.result()
    answered(lambda: topic not in counts(client), f"topic {topic} is gone")


def alter(bootstrap, topic, config):
    client = admin(bootstrap)
    for future in client.alter_configs([ConfigResource("topic", topic, set_config=config)]).values():
        future.result()


def partition_count(bootstrap, topic):
    client = admin(bootstrap)
    return answered(lambda: counts(client).get(topic), f"a broker knows topic {topic}")


def producer(bootstrap, partitioner="murmur2_random"):
    """As the project's own producers are: Java's partitioner, nothing lost, nothing doubled."""
    return Producer(
        {
            "bootstrap.servers": bootstrap,
            "partitioner": partitioner,
            "enable.idempotence": True,
            "linger.ms": 5,
            "message.max.bytes": 4 << 20,
            "log_level": 2,
        }
    )


def produce(bootstrap, topic, records, partitioner="murmur2_random"):
    """Sends (key, value) or (key, value, partition) and waits for every acknowledgement."""
    failures = []

    def on_delivery(error, _):
        if error:
            failures.append(error)

    one = producer(bootstrap, partitioner)
    for count, (key, value, *partition) in enumerate(records, 1):
        options = {"partition": partition[0]} if partition else {}
        one.produce(topic, key=key, value=value, on_delivery=on_delivery, **options)
        if count % 50_000 == 0:
            one.flush(60)
    if one.flush(60) or failures:
        raise RuntimeError(f"{topic}: not all records were acknowledged: {failures[:3]}")


def commit(bootstrap, group, topic, offsets):
    """Sets a group's offsets, {partition: offset}, as Kafka's tools do."""
    one = consumer(bootstrap, group)
    wanted = [TopicPartition(topic, partition, offset) for partition, offset in offsets.items()]
    one.commit(offsets=wanted, asynchronous=False)
    one.close()


def consumer(bootstrap, group, isolation="read_uncommitted"):
    return Consumer(
        {
            "bootstrap.servers": bootstrap,
            "group.id": group,
            "enable.auto.commit": False,
            "enable.partition.eof": True,
            "isolation.level": isolation,
            "fetch.wait.max.ms": 50,
        }
    )


def watermarks(bootstrap, topic):
    """{partition: high watermark}"""
    one = consumer(bootstrap, "shoal-tests-look")
    try:
        return ends_of(one, topic, partition_count(bootstrap, topic))
    finally:
        one.close()


def read(bootstrap, topic, start=None, isolation="read_uncommitted"):
    """Every record from `start` ({partition: offset}, default all from 0) to the end when it is met."""
    one = consumer(bootstrap, "shoal-tests-look", isolation)
    count = partition_count(bootstrap, topic)
    one.assign([TopicPartition(topic, p, (start or {}).get(p, 0)) for p in range(count)])
    found, open_partitions = [], set(range(count))
    try:
        while open_partitions:
            for message in one.consume(10_000, timeout=0.05):
                if message.error() is None:
                    headers = dict(message.headers() or [])
                    place = message.partition(), message.offset()
                    content = message.key(), message.value(), headers
                    found.append(Record(*place, *content, message.timestamp()[1]))
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    open_partitions.discard(message.partition())
                else:
                    raise KafkaException(message.error())
    finally:
        one.close()
    return found


def committed(bootstrap, group, topic):
    """{partition: next offset}; 0 where the group has committed none."""
    one = consumer(bootstrap, group)
    asked = [TopicPartition(topic, p) for p in range(partition_count(bootstrap, topic))]
    try:
        found = answered(lambda: one.committed(asked, timeout=10), f"the offsets of group {group}")
        return {answer.partition: max(answer.offset, 0) for answer in found}
    finally:
        one.close()
