"""The real `shoal` as a process under test: its configuration, its life, and what it says over HTTP.

The programs come from the build that runs the tests: SHOAL_BINARY, SHOAL_AIRCRAFT_MODULE,
SHOAL_ECHO_MODULE, SHOAL_SCRIPT_MODULE, SHOAL_OFFSET_STORE_MODULE, SHOAL_LOGBOOK_MODULE,
SHOAL_DURABLE_MODULE, SHOAL_BANK_MODULE. One management connection is kept alive. Not thread safe.
"""

import hashlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time
import urllib.parse

import child
from broker import free_ports
from volatile_types import with_volatile_types
from waiting import wait_until

SHOAL = os.environ.get("SHOAL_BINARY", "")
AIRCRAFT_MODULE = os.environ.get("SHOAL_AIRCRAFT_MODULE", "")
ECHO_MODULE = os.environ.get("SHOAL_ECHO_MODULE", "")
SCRIPT_MODULE = os.environ.get("SHOAL_SCRIPT_MODULE", "")
OFFSET_STORE_MODULE = os.environ.get("SHOAL_OFFSET_STORE_MODULE", "")
DURABLE_MODULE = os.environ.get("SHOAL_DURABLE_MODULE", "")
BANK_MODULE = os.environ.get("SHOAL_BANK_MODULE", "")
LOGBOOK_MODULE = os.environ.get("SHOAL_LOGBOOK_MODULE", "")


def configuration(bootstrap, module, source, sinks, kafka_client=None):
    """A host with one module, one source and sinks, as nested tables."""
    return {
        "kafka": {"bootstrap_servers": bootstrap, "client": kafka_client or {}},
        "modules": [{"path": module}],
        "sources": [source],
        "sinks": [{"name": name, "topic": topic} for name, topic in sinks.items()],
    }


def aircraft(bootstrap, alerts="alerts", **source):
    flights = {"name": "flights", "topics": ["flights"], "type": "aircraft", "message": "flight", **source}
    return configuration(bootstrap, AIRCRAFT_MODULE, flights, {"alerts": alerts})


def echo(bootstrap, topic, out="out", kafka_client=None, **source):
    records = {"name": "records", "topics": [topic], "type": "echo", "message": "record", **source}
    return configuration(bootstrap, ECHO_MODULE, records, {"out": out}, kafka_client)


def application_of(tables):
    """A host's tables without those of its host keys."""
    kinds = ("modules", "types", "sources", "sinks")
    return {name: table for name, table in tables.items() if name.partition(".")[0] in kinds}


def table_of(tables, name):
    return tables.get(f"types.{name}") or tables.get("types", {}).get(name, {})


def partitioners_for(tables):
    """The partitioner of topics.producer for each durable type that would otherwise wait for keys."""
    suffixes = {"string": "", "uuid": "", "int": "-int", "long": "-long"}
    found = {}
    for source in tables.get("sources", []):
        name, suffix = source.get("type"), suffixes.get(source.get("key_format", "string"))
        table = table_of(tables, name)
        is_hashed = suffix is not None and source.get("id") != "message" and table.get("shards") != 1
        if is_hashed and table.get("durability", "none") != "none":
            found[name] = min(f"murmur2{suffix}", found.get(name, "z"))
    return found


def with_partitioners(tables, partitioners):
    """A table's own partitioner takes precedence. "auto" leaves the key out."""

    def named(name, table):
        is_open = name in partitioners and "workers" not in table
        table = {**table, "partitioner": table.get("partitioner", partitioners[name])} if is_open else table
        return {key: value for key, value in table.items() if (key, value) != ("partitioner", "auto")}

    result = dict(tables)
    for key, content in tables.items():
        if key == "types":
            result[key] = {name: named(name, table) for name, table in content.items()}
        elif key.startswith("types."):
            result[key] = named(key.removeprefix("types."), content)
    return result


def toml_value(value):
    """JSON's text of a string, a number, a truth value or a list of them is TOML's, too."""
    return json.dumps(value)


def toml(tables):
    lines = []
    for name, content in tables.items():
        for table in content if isinstance(content, list) else [content]:
            lines.append(f"[[{name}]]" if isinstance(content, list) else f"[{name}]")
            inner = {key: value for key, value in table.items() if isinstance(value, dict)}
            lines += [f"{key} = {toml_value(value)}" for key, value in table.items() if key not in inner]
            for key, value in inner.items():
                lines.append(f"[{name}.{key}]")
                lines += [f"{json.dumps(one)} = {toml_value(other)}" for one, other in value.items()]
    return "\n".join(lines) + "\n"


class Host:
    asked_at = 0.0  # of the last request
    last_answer = "none"  # for the message of a wait that fails
    partitioners = {}  # those that its file has got from `partitioners_for`; its applies keep them
    enter = None  # called in the child before it runs the host

    def __init__(self, tables, lanes=1, *, takes_defaults=False, **node):
        """Without `takes_defaults`, a type that has no durability gets "none", also in each apply."""
        self.takes_defaults = takes_defaults
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-host-"))
        self.log_path = self.folder / "host.log"
        self.port = free_ports(1)[0]
        self.program = SHOAL
        self.process = None
        self.connection = None
        own = {"name": "test", "data_dir": str(self.folder / "data"), "lanes": lanes}
        own["turn_timeout"] = "10m"  # many tests block a lane on purpose
        self.partitioners = partitioners_for(tables)
        tables = self.completed(tables)
        whole = {"node": {**own, "management_port": self.port, **node}, **tables}
        (self.folder / "shoal.toml").write_text(toml(whole), encoding="utf-8")

    def completed(self, tables):
        """The tables with the keys that this class adds to each file."""
        tables = with_partitioners(tables, self.partitioners)
        return tables if self.takes_defaults else with_volatile_types(tables)

    # Life

    def start(self):
        self.process = child.start(self.command(), self.log_path, self.enter)
        return self

    def command(self):
        return [self.program, "run", "--config", str(self.folder / "shoal.toml")]

    def start_ready(self, seconds=60.0):
        return self.start().wait_ready(seconds)

    def give_consents(self):
        """Waits until the module is refused because of stored data, and reloads the host's file with the
        consents that the refusal names."""
        find = re.compile(r"stored-data=[^ :]+:[0-9a-f]{8}").findall
        consents = self.wait(lambda: find(self.get("/healthz?verbose")[1]), "the module is refused")
        with open(self.folder / "shoal.toml", "a", encoding="utf-8") as file:
            file.write(toml({"application": {"allow": sorted(set(consents))}}))
        self.process.send_signal(signal.SIGHUP)
        return self

    def wait_ready(self, seconds=60.0):
        self.wait(lambda: self.get("/healthz?verbose")[0] == 200, "the host is ready", seconds)
        return self

    def wait(self, condition, what, seconds=60.0, every=0.02, progress=lambda: None):
        """Waits on a condition that may ask the (starting) host; fails at once when the host ends."""

        def holds():
            if self.process.poll() is not None:
                raise RuntimeError(f"the host ended with {self.process.returncode}: {self.log()}")
            try:
                return condition()
            except OSError as error:
                self.last_answer = repr(error)
                return False

        def failure():
            seen = self.last_answer
            return f"{what() if callable(what) else what}\nthe last answer: {seen}\n{self.log()}"

        return wait_until(holds, failure, seconds, every, progress)

    def wait_equal(self, wanted, read, what):
        """Waits until `read()` gives what is wanted."""
        seen = None

        def is_equal():
            nonlocal seen
            seen = read()
            return seen == wanted

        self.wait(is_equal, lambda: f"{what}: {wanted!r} is wanted, {seen!r} was seen last", every=0.1)

    def stop(self, seconds=60.0):
        """SIGTERM; gives the exit code."""
        self.process.send_signal(signal.SIGTERM)
        try:
            return self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise TimeoutError(f"the host does not end on SIGTERM: {self.log()}") from None
        finally:
            self.disconnect()

    def pause(self):
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def kill(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()
        self.disconnect()

    def kill_blamelessly(self):
        """As `kill`, but the death does not count against a release on trial. A test that picks its victims
        at random would otherwise roll a sound release back now and then."""
        self.kill()
        (self.folder / "data" / "deployments" / "trials").unlink(missing_ok=True)

    def close(self):
        self.kill()
        if "SHOAL_TEST_KEEP" not in os.environ:
            shutil.rmtree(self.folder, ignore_errors=True)

    def log(self, lines=40):
        return child.log_tail(self.log_path, lines)

    def says(self, *words):
        """Waits until a line of the log has all of them: it is written a moment after what it tells."""

        def is_logged():
            return any(all(word in line for word in words) for line in self.log(5_000).splitlines())

        wait_until(is_logged, lambda: f"the log has {words}\n{self.log()}")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def shoal(self, *command, seconds=60):
        """(exit code, stdout, stderr) of a client command."""
        words = [SHOAL, *command, "--management", f"127.0.0.1:{self.port}"]
        done = subprocess.run(words, capture_output=True, text=True, timeout=seconds, check=False)
        return done.returncode, done.stdout, done.stderr

    def write_application(self, tables):
        """Writes an application's file from nested tables, and returns its path."""
        file = self.folder / "application.toml"
        file.write_text(toml(self.completed(tables)), encoding="utf-8")
        return str(file)

    def apply(self, tables, *options, code=0):
        """Runs `shoal apply --yes`, which waits until all members have converged, and returns its output.
        The tables have no host keys. `code` is the expected exit code."""
        file = self.write_application(tables)
        exit_code, out, err = self.shoal("apply", file, "--yes", "--wait", "4m", *options, seconds=300)
        assert exit_code == code, f"`shoal apply` exited with {exit_code}:\n{out}{err}\n{self.log()}"
        return out + err

    def run_with_configuration(self, *words):
        """The exit code and the output of a command that reads the host's configuration."""
        command = [SHOAL, *words, "--config", str(self.folder / "shoal.toml")]
        done = subprocess.run(command, capture_output=True, text=True, timeout=180, check=False)
        return done.returncode, done.stdout + done.stderr

    # HTTP

    def disconnect(self):
        if self.connection is not None:
            self.connection.close()
            self.connection = None

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)

    def request(self, method, path, body=None, headers=None):
        """(status, text). `body` is sent as JSON unless it is bytes. Raises OSError where the host cannot be
        reached."""
        if time.monotonic() - self.asked_at > 1:
            self.disconnect()  # the host ends connections that have been silent for too long
        self.asked_at = time.monotonic()
        if self.connection is None:
            self.connection = self.connect()
        try:
            sent = dict(headers or {})
            if isinstance(body, bytes):
                sent["Content-Type"] = "application/octet-stream"
            elif body is not None:
                sent["Content-Type"], body = "application/json", json.dumps(body)
            self.connection.request(method, path, body, sent)
            answer = self.connection.getresponse()
            text = answer.read().decode("utf-8")
            self.last_answer = f"{method} {path}: {answer.status} {text[:8_000]}"
            return answer.status, text
        except http.client.HTTPException as error:
            self.disconnect()
            raise OSError(f"{method} {path}: {error!r}") from error
        except OSError:
            self.disconnect()
            raise

    def load_module(self, path, **body):
        """Uploads the file and loads it. (status, text) of the load, or of a part that was refused."""
        file = pathlib.Path(path)
        content, part_bytes = file.read_bytes(), 1 << 20
        sha256 = hashlib.sha256(content).hexdigest()
        for offset in range(0, len(content), part_bytes):
            target = f"/v1/application/files/{sha256}?size={len(content)}&offset={offset}"
            code, text = self.request("PUT", target, content[offset : offset + part_bytes])
            if code != 200:
                return code, text
        return self.request("POST", "/v1/modules", {"sha256": sha256, "path": file.name, **body})

    def get(self, path):
        return self.request("GET", path)

    def status(self):
        code, text = self.get("/v1/status")
        assert code == 200, (code, text)
        return json.loads(text)

    def source(self):
        """The status of the only source."""
        return self.status()["sources"][0]

    def ask(self, entity_type, entity_id, message, body=None, key=None):
        """(HTTP status, the reply or problem document; None for 204). `key` is an idempotency key."""
        path = f"/v1/entities/{entity_type}/{urllib.parse.quote(entity_id, safe='')}/ask"
        ask = {"message": message, "body": body or {}, "timeout_ms": 10_000}
        code, text = self.request("POST", path, ask, None if key is None else {"Idempotency-Key": key})
        return code, json.loads(text) if text else None

    def begin_ask(self, entity_type, entity_id, message, body, headers=None):
        """Sends an ask on a new connection, and returns that connection without waiting for the response."""
        connection = self.connect()
        ask = json.dumps({"message": message, "body": body, "timeout_ms": 120_000})
        sent = {"Content-Type": "application/json", **(headers or {})}
        connection.request("POST", f"/v1/entities/{entity_type}/{entity_id}/ask", ask, sent)
        return connection

    # Conditions

    def wait_finished(self, total, seconds=60.0):
        """Until `total` records are finished and the source's counts add up. Their commit may come later."""

        def finished():
            source = self.source()
            is_done = source["done_total"] + source["dead_letters_total"] >= total
            return source if is_done and source["lag"] == 0 else None

        source = self.wait(finished, f"{total} records are finished", seconds)
        parts = source["done_total"] + source["dead_letters_total"] + source["in_flight"]
        assert source["in_total"] == parts, source
        return source
