"""Goal: a host sees the same records whether librdkafka delivers whole batches or single records, and others
can read what it compresses.
Method: unusual batches are written into a stopped broker's log, and a module mirrors each record. The class
`Unpatched` repeats the test with a librdkafka that it builds from the pinned source without any patch."""

import json
import os
import pathlib
import random
import subprocess
import tarfile
import tempfile
import unittest

import requirements
import shoal_host
import topics
from broker_disk import batches, damage_record
from host_case import HostCase
from record_batch import ABORT, APPEND_TIME, BASE_MS, COMMIT, GZIP, TRANSACTIONAL, Record, batch, marker

ROOT = pathlib.Path(__file__).resolve().parents[2]
HEADERS = ([], [["a", "1"]], [["a", None], ["", ""], ["a", "é" * 100]])
CODEC_BYTE = 22  # of a batch


def record(offset):
    value = (None, "", "value", "long" * 50)[offset % 4]
    timestamp_ms = BASE_MS + (offset * 7919) % 1000 - 500
    return Record(offset, timestamp_ms, f"k{offset % 5}", value, HEADERS[offset % 3])


def unusual_log():
    """Returns its bytes, and the records that a consumer gets."""
    parts, visible = [], []

    def add(offsets, kept=None, is_visible=True, **options):
        records = [record(offset) for offset in (offsets if kept is None else kept)]
        parts.append(batch(offsets, records, **options))
        if options.get("attributes") == APPEND_TIME:
            newest_ms = max(one.timestamp_ms for one in records)
            records = [one._replace(timestamp_ms=newest_ms) for one in records]
        visible.extend(records if is_visible else [])

    add(range(0, 1200))  # more than a lane takes at a time
    add(range(1200, 1210), attributes=GZIP)
    add(range(1210, 1220), kept=[1212, 1213, 1217])
    add(range(1220, 1230), kept=[])
    add(range(1240, 1250), attributes=APPEND_TIME)
    add(range(1250, 1260), is_visible=False, attributes=TRANSACTIONAL, producer=7)
    add(range(1260, 1270), attributes=TRANSACTIONAL | GZIP, producer=8)
    parts.extend([marker(1270, 7, ABORT), marker(1271, 8, COMMIT)])
    add(range(1272, 1280), padding=b"\0")  # left to librdkafka
    add(range(1280, 1281))
    add(range(1281, 1290), kept=[1281, 1284])
    return b"".join(parts), visible


class Patched(HostCase):
    library = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        topics.create(cls.bootstrap, {"unusual": 1, "damaged": 1})
        log, cls.visible = unusual_log()
        cls.data = cls.broker.folder / "data"
        cls.broker.stop()
        for topic in ("unusual", "damaged"):
            for derived in (cls.data / f"{topic}-0").glob("*index"):
                derived.unlink()
            (cls.data / f"{topic}-0" / f"{0:020}.log").write_bytes(log)
        cls.broker.start()  # rebuilds the indexes, including that of aborted transactions
        topics.wait_led(cls.bootstrap, {"unusual": 1, "damaged": 1})

    def mirror(self, topic, name, start=0, **source):
        """Starts a host whose group and output have this name."""
        topics.create(self.bootstrap, {name: 1})
        topics.answered(lambda: not topics.commit(self.bootstrap, name, topic, {0: start}), "the commit")
        source |= {"name": "in", "topics": [topic], "type": "mirror", "message": "record", "group": name}
        source |= {"dead_letter_topic": "", "commit_interval": "50ms"}
        module = os.environ["SHOAL_MIRROR_MODULE"]
        client = {"compression.codec": "gzip", "compression.level": "1"}
        tables = shoal_host.configuration(self.bootstrap, module, source, {"out": name}, client)
        host = shoal_host.Host(tables)
        self.addCleanup(host.close)
        if self.library:
            host.enter = lambda: os.putenv("LD_LIBRARY_PATH", str(self.library.parent))
        return host.start()

    def check(self, host, topic, name, end, wanted):
        host.wait(lambda: topics.committed(self.bootstrap, name, topic) == {0: end}, "the commit", every=0.2)
        seen = [Record(**json.loads(one.value)) for one in topics.read(self.bootstrap, name)]
        self.assertEqual(len(wanted), len(seen))
        self.assertEqual([], [pair for pair in zip(wanted, seen) if pair[0] != pair[1]][:3])
        if self.library:
            mapped = pathlib.Path(f"/proc/{host.process.pid}/maps").read_text("utf-8")
            self.assertIn(str(self.library), mapped)

    def test_unusual_batches_from_their_start_and_their_middle(self):
        starts = (0, 700, 1205, 1214, 1218, 1255, 1285)
        hosts = {start: self.mirror("unusual", f"from-{start}", start) for start in starts}
        for start, host in hosts.items():
            with self.subTest(start=start):
                wanted = [one for one in self.visible if one.offset >= start]
                self.check(host, "unusual", f"from-{start}", 1290, wanted)

    def test_no_record_follows_a_damaged_batch(self):
        first = damage_record(self.data / "damaged-0", 1245)
        host = self.mirror("damaged", "until-damage")
        self.wait_unhealthy(host, "damaged/0", "damaged", f"offset {first}")
        wanted = [one for one in self.visible if one.offset < first]
        self.check(host, "damaged", "until-damage", wanted[-1].offset + 1, wanted)

    def test_outputs_are_compressed_with_gzip(self):
        draw = random.Random(1)
        values = ["x" * 900_000, draw.randbytes(200_000).hex(), *(str(number) * 9 for number in range(5_000))]
        topics.create(self.bootstrap, {"plain": 1})
        self.produce("plain", [(b"key", value.encode()) for value in values])
        host = self.mirror("plain", "packed")

        def check():
            read = topics.read(self.bootstrap, "plain")
            wanted = [Record(one.offset, one.timestamp_ms, "key", one.value.decode(), []) for one in read]
            self.check(host, "plain", "packed", len(wanted), wanted)

        check()
        log = (self.data / "packed-0" / f"{0:020}.log").read_bytes()
        self.assertEqual(GZIP, log[batches(log)[0][0] + CODEC_BYTE])
        self.assertLess(len(log), sum(map(len, values)) // 3)
        self.produce("plain", [(b"key", b"too short to shrink")])
        check()


class Unpatched(Patched):
    @classmethod
    def setUpClass(cls):
        archives = sorted(pathlib.Path(os.environ["SHOAL_DOWNLOAD_DIR"]).glob("confluentinc-*.tgz"))
        if not archives:
            raise unittest.SkipTest("this build uses the system's librdkafka")
        archive = archives[-1]
        prefix = pathlib.Path(os.environ["SHOAL_RDKAFKA_DIR"], f"unpatched-{archive.stem}")
        if not prefix.exists():
            with tempfile.TemporaryDirectory(dir=prefix.parent) as scratch, tarfile.open(archive) as files:
                files.extractall(scratch, [one for one in files if "/deps/librdkafka/" in one.name])
                deps = pathlib.Path(scratch, "package/deps")
                (deps / "librdkafka").rename(deps / "source")
                deps.rename(prefix)
        recipe = ROOT / "deploy/third_party/build_librdkafka.cmake"
        subprocess.run(["cmake", f"-DPREFIX={prefix}", "-DCC=cc", "-DCXX=c++", "-P", recipe], check=True)
        cls.library = prefix / "lib/librdkafka.so.1"
        super().setUpClass()


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
