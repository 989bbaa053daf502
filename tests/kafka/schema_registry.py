"""A real schema registry (Apicurio, by Maven) and Confluent's current Python clients.

    with Apicurio() as registry:
        tables["modules"].append(module(registry.url))
        registry.kill()
        registry.start()        # the same port, schemas and ids

A test program that needs both ends with `requirements.main_guard(unittest.main, schema_registry.check)`.
"""

import hashlib
import json
import os
import pathlib
import shutil
import sys
import tempfile
import urllib.parse
import urllib.request

import child
import requirements
from broker import HEAP, free_ports
from waiting import wait_until

REGISTRY_MODULE = os.path.join(os.environ.get("SHOAL_EXAMPLE_MODULES", ""), "registry.so")
APICURIO_VERSION = "2.3.1.Final"
CLIENTS = requirements.HERE / "registry_clients.txt"


def module(url, **settings):
    """The entry of `[[modules]]`."""
    return {"path": REGISTRY_MODULE, "config": {"url": url, **settings}}


def apicurio_jar():
    """Raises Missing."""
    artifact = f"io.apicurio:apicurio-registry-app:{APICURIO_VERSION}:tar.gz:all"
    script = 'mvn -q -B dependency:copy -Dartifact="$0" -DoutputDirectory="$1" && cd "$1" && tar -xf *.tar.gz'
    name = f"apicurio-{APICURIO_VERSION}"
    folder = requirements.fetched(name, lambda to: ["sh", "-c", script, artifact, to])
    return folder / f"apicurio-registry-app-{APICURIO_VERSION}-runner.jar"


def clients_python():
    """The interpreter of a virtual environment with the packages of registry_clients.txt. Raises Missing."""
    name = "registry-clients-" + hashlib.sha256(CLIENTS.read_bytes()).hexdigest()[:8]
    script = '"$0" -m venv "$1" && "$1/bin/pip" install --quiet --requirement "$2"'
    folder = requirements.fetched(name, lambda to: ["sh", "-c", script, sys.executable, to, CLIENTS])
    return folder / "bin/python"


def use_clients():
    """Restarts this program in that environment, so import its packages only afterwards. Raises Missing."""
    python = str(clients_python())
    if sys.executable != python:
        os.execv(python, [python, "-B", *sys.argv])


def check():
    """Provides a broker, Apicurio and the clients. Raises Missing."""
    use_clients()
    requirements.check()
    apicurio_jar()


class Apicurio:
    def __init__(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-apicurio-"))
        self.log_path = self.folder / "registry.log"
        self.port = free_ports(1)[0]
        self.url = f"http://127.0.0.1:{self.port}/apis/ccompat/v6"
        self.process = None

    def start(self):
        """Returns when the registry answers."""
        settings = {
            "http.host": "127.0.0.1",
            "http.port": self.port,
            "datasource.jdbc.url": f"jdbc:h2:file:{self.folder}/schemas;WRITE_DELAY=0;FILE_LOCK=FS",
        }
        options = [f"-Dquarkus.{name}={value}" for name, value in settings.items()]
        options.append(f"-Djava.io.tmpdir={self.folder}")
        self.process = child.start(["java", *HEAP, *options, "-jar", apicurio_jar()], self.log_path)

        def answers():
            if self.process.poll() is not None:
                raise RuntimeError(f"the registry has ended: {child.log_tail(self.log_path)}")
            try:
                return self.request("GET", "/subjects") is not None
            except OSError:
                return False

        wait_until(answers, lambda: f"the registry answers: {child.log_tail(self.log_path)}", 400, every=0.2)
        return self

    def request(self, method, path, body=None):
        """The response's JSON. Raises OSError."""
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/vnd.schemaregistry.v1+json"}
        request = urllib.request.Request(self.url + path, data, headers, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=90) as answer:
            return json.load(answer)

    def register(self, subject, schema, schema_type="AVRO", references=()):
        """Returns the id. `schema` is text, or else is written as JSON."""
        text = schema if isinstance(schema, str) else json.dumps(schema)
        body = {"schema": text, "schemaType": schema_type, "references": list(references)}
        return self.request("POST", f"/subjects/{urllib.parse.quote(subject, safe='')}/versions", body)["id"]

    def kill(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()

    def close(self):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.close()
