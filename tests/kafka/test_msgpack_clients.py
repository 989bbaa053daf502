"""Goal: other MessagePack programs exchange messages with a module through Kafka, in both directions. Method:
Python's msgpack and a C++ program with MSGPACK_DEFINE send readings to two types, and decode their emits."""

import importlib
import os
import subprocess
import unittest

import requirements
import topics
from host_case import HostCase
from shoal_host import Host

MODULE = os.environ.get("SHOAL_SENSORS_MODULE", "")
CLIENT = os.environ.get("SHOAL_SENSOR_CLIENT", "")
AT_MS = 1_359_610_800_250


def import_msgpack():
    try:
        return importlib.import_module("msgpack")
    except ImportError as error:
        raise requirements.Missing("there is no python3-msgpack here (./dev test installs it)") from error


def source(type_name, topic):
    name = f"{type_name}-{topic}"
    return {"name": name, "topics": [topic], "type": type_name, "message": "reading", "group": name}


class Clients(HostCase):
    TOPICS = dict.fromkeys(("readings", "maps", "summaries", "doubled"), 1)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        tables = {
            "kafka": {"bootstrap_servers": cls.bootstrap},
            "modules": [{"path": MODULE}],
            "sources": [
                source("summarizer", "readings"),
                source("summarizer", "maps"),
                source("doubler", "readings"),
            ],
            "sinks": [{"name": name, "topic": name} for name in ("summaries", "doubled")],
        }
        cls.host = cls.enterClassContext(Host(tables)).start_ready()

    def test_cpp(self):
        printed = subprocess.run([CLIENT, self.bootstrap], stdout=subprocess.PIPE, text=True).stdout
        self.assertEqual([f"cpp {AT_MS} 256 599.75", "cpp 0 2 0.5 4"], printed.splitlines(), self.host.log())

    def test_python(self):
        msgpack = requirements.or_skip(import_msgpack)

        def expect(topic, key, wanted):
            def read():
                values = [record.value for record in topics.read(self.bootstrap, topic) if record.key == key]
                return [msgpack.unpackb(value, strict_map_key=False) for value in values]

            self.host.wait_equal([wanted], read, f"the records of {key} in {topic}")

        at = msgpack.Timestamp.from_unix_nano(AT_MS * 1_000_000)
        reading = {"sensor": "python", "at": at, "frame": b"\x01\xff", "channels": {-1: 0.25, 300: 2.0}}
        self.produce("maps", [("map", msgpack.packb({"unknown": {1: {(2, 3): at}}, **reading}))])
        self.produce("readings", [("array", msgpack.packb(list(reading.values())))])

        summary = {"sensor": "python", "at_ms": AT_MS, "frame_sum": 256, "weighted_sum": 599.75}
        expect("summaries", b"map", summary)
        expect("summaries", b"array", summary)
        expect("doubled", b"array", ["python", at, b"\x01\xff", {-1: 0.5, 300: 4}])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
