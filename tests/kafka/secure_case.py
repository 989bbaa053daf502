"""A broker with a listener for each example of docs/guide/kafka-security.md, and hosts that use those
examples. The hosts have a Kafka journal and exactly-once output, so that every kind of client logs in."""

import base64
import collections
import http.server
import json
import pathlib
import re
import ssl
import subprocess
import tempfile
import threading
import time

import certificates
import shoal_host
import topics
from broker import Broker, free_ports
from host_case import HostCase, records

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/guide/kafka-security.md"
EXAMPLES = dict(re.findall(r"## ([^\n]*)\n```toml\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.S))
TOKEN_EXAMPLE = EXAMPLES.pop("Tokens from a file or a command")
PASSWORD, SECRET = "pa55-of-the-test", "s3cret-of-the-test"
LISTENERS = {"TLS": "TLS", "Mutual TLS": "MUTUAL", "SCRAM": "SCRAM", "OIDC": "OIDC"}
LOGIN = "org.apache.kafka.common.security"


def make_token(lifetime):
    """An unsigned token, which Kafka's default validator accepts."""
    claims = {"sub": "shoal", "iat": int(time.time()) - 1, "exp": int(time.time()) + lifetime}
    parts = (base64.urlsafe_b64encode(json.dumps(one).encode()) for one in ({"alg": "none"}, claims))
    return "".join(part.decode().rstrip("=") + "." for part in parts)


class TokenRequest(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        body = {"access_token": make_token(self.server.lifetime)}
        login = base64.b64decode(self.headers["Authorization"].split()[1]).decode()
        is_known = login == f"shoal:{self.server.secret}"
        text = json.dumps(body if is_known else {"error": "invalid_client"}).encode()
        self.send_response(200 if is_known else 401)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass


class TokenEndpoint(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, port, store, lifetime):
        super().__init__(("127.0.0.1", port), TokenRequest)
        self.lifetime, self.secret = lifetime, SECRET
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(store)
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()


class SecureCase(HostCase):
    SESSION_MS = 3_600_000

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-secure-")))
        cls.authority, cls.successor, cls.stranger = (
            certificates.authority(cls.folder, name) for name in ("authority", "successor", "stranger")
        )
        cls.store = certificates.broker_store(cls.folder, cls.authority)
        cls.trusted = cls.folder / "trusted.pem"
        cls.trusted.write_bytes(cls.authority.read_bytes() + cls.successor.read_bytes())
        cls.addresses = {title: f"127.0.0.1:{free_ports(1)[0]}" for title in LISTENERS}
        listeners = "PLAINTEXT://127.0.0.1:{port}"
        listeners += "".join(f",{name}://{cls.addresses[title]}" for title, name in LISTENERS.items())
        settings = {
            "listeners": listeners + ",CONTROLLER://127.0.0.1:{controller}",
            "advertised.listeners": listeners,
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL,MUTUAL:SSL,"
            "SCRAM:SASL_SSL,OIDC:SASL_SSL",
            "listener.name.mutual.ssl.client.auth": "required",
            "listener.name.scram.sasl.enabled.mechanisms": "SCRAM-SHA-512",
            "listener.name.scram.scram-sha-512.sasl.jaas.config": f"{LOGIN}.scram.ScramLoginModule required;",
            "listener.name.oidc.sasl.enabled.mechanisms": "OAUTHBEARER",
            "listener.name.oidc.oauthbearer.sasl.jaas.config": f"{LOGIN}.oauthbearer.OAuthBearerLoginModule "
            'required unsecuredLoginStringClaim_sub="broker";',
            "listener.name.oidc.oauthbearer.connections.max.reauth.ms": cls.SESSION_MS,
            "ssl.keystore.type": "PEM",
            "ssl.keystore.location": cls.store,
            "ssl.truststore.type": "PEM",
            "ssl.truststore.location": cls.trusted,
        }
        user = f"SCRAM-SHA-512=[name=shoal,password={PASSWORD}]"
        cls.broker = cls.enterClassContext(Broker(settings, format_options=["--add-scram", user]))
        cls.bootstrap = cls.broker.bootstrap
        cls.key, cls.certificate = certificates.issue(cls.authority, "client")

    def setUp(self):
        self.token_port = free_ports(1)[0]

    def serve_tokens(self, lifetime=3_600):
        endpoint = TokenEndpoint(self.token_port, self.store, lifetime)
        self.addCleanup(endpoint.close)
        return endpoint

    def secure_host(self, title, files=(), edit=lambda example: example):
        """A host with the example under this heading. `files` replaces some of its secrets."""
        name = f"secure-{free_ports(1)[0]}"
        topics.create(self.bootstrap, {name: 2, f"{name}.out": 1})
        source = {"name": "in", "topics": [name], "type": "register", "message": "add", "group": name}
        address, sinks = self.addresses[title], {"alerts": f"{name}.out"}
        tables = shoal_host.configuration(address, shoal_host.DURABLE_MODULE, source, sinks)
        del tables["kafka"]["client"]
        tables["types.register"] = {"durability": "state", "outputs": "exactly_once"}
        tables |= {"journal": {"log": "kafka", "kafka_topic_prefix": f"{name}-"}, "log": {"level": "debug"}}
        host = self.enterContext(shoal_host.Host(tables))
        host.topic, host.rounds = name, 0
        with open(host.folder / "shoal.toml", "a", encoding="utf-8") as config:
            config.write(edit(EXAMPLES[title]).replace("login.example.com", f"127.0.0.1:{self.token_port}"))
        (host.folder / "secrets").mkdir()
        self.write(host, {"ca.pem": self.authority.read_text(encoding="ascii"), "password": PASSWORD + "\n"})
        self.write(host, {"client.key": self.key, "client.pem": self.certificate, "client-secret": SECRET})
        self.write(host, dict(files))
        return host

    def write(self, host, files):
        for name, text in files.items():
            (host.folder / "secrets" / name).write_text(text, encoding="ascii")

    def feed(self, host):
        self.produce(host.topic, records(10, json.dumps({"by": 1, "then": "alert"}).encode()))
        host.rounds += 1

    def check_flow(self, host):
        """New records are processed, and every record so far has had one output."""

        def outputs():
            read = topics.read(self.bootstrap, f"{host.topic}.out", isolation="read_committed")
            return collections.Counter(record.key for record in read)

        self.feed(host)
        host.wait_finished(10 * host.rounds, 180)
        host.wait_equal({key: host.rounds for key, _ in records(10)}, outputs, "the outputs")
        self.wait_ready(host)

    def check_masked(self, host, *secrets):
        config = str(host.folder / "shoal.toml")
        said = [host.log(100_000), host.get("/healthz?verbose")[1], host.get("/v1/status")[1]]
        for command in ("print-config", "check-config"):
            asked = [shoal_host.SHOAL, command, "--config", config]
            said.append(subprocess.run(asked, capture_output=True, text=True, check=True).stdout)
        self.assertIn("security.protocol", said[3])
        for secret in (PASSWORD, SECRET, self.key.splitlines()[5], *secrets):
            self.assertNotIn(secret, "".join(said))
