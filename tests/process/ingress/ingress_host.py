"""An ingress for a host under test: its certificate, its tokens, and HTTPS clients.

    with Credentials() as credentials:
        token = credentials.add_token("shop", "call:aircraft")
        ingress = Ingress(credentials, drain_period="0s")
        with Host({"ingress": ingress.table, ...}).start_ready(), ingress.client(token) as client:
            status, text = client.request("GET", "/livez")

Several hosts may share one `Credentials`, but each needs its own `Ingress`.
"""

import http.client
import json
import pathlib
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

import shoal_host  # noqa: E402
from broker import free_ports  # noqa: E402


def make_certificate(certificate_file, key_file, days=90):
    """A self-signed certificate for localhost and 127.0.0.1."""
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        + ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"]
        + ["-days", str(days), "-out", str(certificate_file), "-keyout", str(key_file)],
        check=True,
        capture_output=True,
    )


class Credentials:
    """A temporary folder with a certificate, its key, and a token file in which `admin` is a token."""

    def __init__(self, days=90):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-ingress-"))
        self.certificate_file = self.folder / "host.pem"
        self.key_file = self.folder / "host.key"
        self.token_file = self.folder / "tokens"
        make_certificate(self.certificate_file, self.key_file, days)
        self.admin = self.add_token("ops", "admin")

    def token_command(self, *words):
        command = [shoal_host.SHOAL, "token", *words, "--file", str(self.token_file)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    def add_token(self, name, *rights):
        """Returns the token. A running host accepts it about a second later."""
        return self.token_command("add", name, *(word for right in rights for word in ("--allow", right)))

    def close(self):
        shutil.rmtree(self.folder, ignore_errors=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class Client:
    """One keep-alive connection, which is opened again when the server has announced its end. It never
    repeats a request. Not thread safe."""

    def __init__(self, connection, token):
        self.connection = connection
        self.token = token
        self.headers = {}  # of the last response

    def send(self, method, path, body=None, headers=None):
        """`body` is sent as JSON unless it is bytes."""
        sent = {} if self.token is None else {"Authorization": f"Bearer {self.token}"}
        if body is not None:
            sent["Content-Type"] = "application/json"
            body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.connection.request(method, path, body, {**sent, **(headers or {})})

    def receive(self):
        response = self.connection.getresponse()
        self.headers = response.headers
        return response.status, response.read().decode("utf-8")

    def request(self, method, path, body=None, headers=None):
        """(status, text). Raises OSError if there is no response."""
        try:
            self.send(method, path, body, headers)
            return self.receive()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise OSError(f"{method} {path}: {error!r}") from error

    def get(self, path):
        return self.request("GET", path)

    def close(self):
        self.connection.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class Ingress:
    """`table` is the section [ingress] of one host, with a free port. `settings` override its keys."""

    def __init__(self, credentials, **settings):
        self.credentials = credentials
        self.port = free_ports(1)[0]
        self.table = {
            "bind": f"127.0.0.1:{self.port}",
            "certificate_file": str(credentials.certificate_file),
            "key_file": str(credentials.key_file),
            "token_file": str(credentials.token_file),
            **settings,
        }
        self.has_tls = self.table.get("tls", True)
        self.url = f"{'https' if self.has_tls else 'http'}://127.0.0.1:{self.port}"
        self.trust(credentials.certificate_file)

    def trust(self, certificate_file):
        """New clients accept only this certificate."""
        self.context = ssl.create_default_context(cafile=certificate_file)

    def client(self, token=None, seconds=60):
        if not self.has_tls:
            return Client(http.client.HTTPConnection("127.0.0.1", self.port, timeout=seconds), token)
        return Client(
            http.client.HTTPSConnection("127.0.0.1", self.port, timeout=seconds, context=self.context), token
        )

    def request(self, method, path, body=None, headers=None, token=None):
        """One request on a new connection."""
        with self.client(token) as client:
            return client.request(method, path, body, headers)

    def connect(self):
        """A TCP connection on which nothing has been sent."""
        return socket.create_connection(("127.0.0.1", self.port), timeout=60)
