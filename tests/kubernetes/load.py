"""Flights that arrive through Kafka and through the Service, and are counted by their senders."""

import collections
import contextlib
import itertools
import json
import threading
import uuid

import topics
from waiting import let_pass

FLIGHT = json.dumps({"dep_time": 1, "arr_delay": 1, "distance": 1, "dest": "PDX", "time_hour": ""})
INTERVAL_SECONDS = 0.1
RECORDS_PER_INTERVAL = 20
AIRCRAFT_COUNT = 100


class Load:
    """`produced` and `called` have the acknowledged flights of each aircraft, once the load has stopped.
    `failures` has the calls whose first attempt has failed. They are retried with their idempotency key."""

    def __init__(self, bootstrap, topic, clients):
        self.produced, self.called, self.failures = collections.Counter(), collections.Counter(), []
        self.call_count, self.is_stopping, self.is_abandoned = 0, False, False
        self.threads = [threading.Thread(target=self.produce, args=(bootstrap, topic))]
        self.threads += [threading.Thread(target=self.call, args=each) for each in enumerate(clients)]
        for thread in self.threads:
            thread.start()

    def produce(self, bootstrap, topic):
        def on_delivery(error, record):
            self.produced[record.key().decode()] += error is None

        producer, numbers = topics.producer(bootstrap), itertools.cycle(range(AIRCRAFT_COUNT))
        while not self.is_stopping:
            for number in itertools.islice(numbers, RECORDS_PER_INTERVAL):
                producer.produce(topic, FLIGHT, f"N{number}", on_delivery=on_delivery)
            producer.poll(0)
            let_pass(INTERVAL_SECONDS)
        producer.flush(120)

    def call(self, index, client):
        """Every other client opens a connection for each call."""
        with contextlib.closing(client):
            for number in itertools.cycle(range(AIRCRAFT_COUNT // 4)):
                if self.is_stopping:
                    return
                self.call_once(client, f"C{index}-{number}")
                if index % 2:
                    client.close()
                let_pass(INTERVAL_SECONDS)

    def call_once(self, client, aircraft):
        key = {"Idempotency-Key": f'"{uuid.uuid4()}"'}
        for attempt in itertools.count():
            status, text = client.request("POST", f"/v1/call/aircraft/{aircraft}/flight", FLIGHT, key)
            if status == 204 or self.is_abandoned:
                break
            if attempt == 0:
                self.failures.append((aircraft, status, text))
            let_pass(INTERVAL_SECONDS)
        self.called[aircraft] += 1
        self.call_count += 1

    def stop(self):
        """Waits until all flights have been acknowledged."""
        self.is_stopping = True
        for thread in self.threads:
            thread.join(300)
            assert not thread.is_alive(), f"a flight is not acknowledged: {self.failures[-3:]}"

    def close(self):
        self.is_abandoned = True
        self.stop()
