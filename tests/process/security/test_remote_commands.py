"""Goal: a client command sends its token only to the host that the URL names, and says why a host refuses it.
Method: the commands call a real host, and Python's HTTP server, which records each request."""

import http.server
import os
import pathlib
import pwd
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / "kafka"), str(TESTS / "process" / "ingress")]

from certificates import authority, openssl  # noqa: E402
from ingress_host import Credentials, Ingress  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402

TOKEN = "a-secret-token"
TELL = ("tell", "account", "17", "deposit")
NOBODY = 65534
# Prints its port, and then what each client has sent first.
LISTENER = """
import socket
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
while True:
    with server.accept()[0] as client:
        print(client.recv(9000), flush=True)
"""


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.authorizations.append(self.headers.get("Authorization"))
        status, body = self.server.answer
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class Server(http.server.HTTPServer):
    answer = (401, b'{"type": "about:blank", "title": "Unauthorized", "status": 401, "detail": "no entry"}')

    def __init__(self, address, certificate):
        self.address_family = socket.AF_INET6 if ":" in address else socket.AF_INET
        super().__init__((address, 0), Handler)
        self.authorizations = []
        self.names = []  # by SNI
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, certificate.with_suffix(".key"))
            context.sni_callback = lambda _socket, name, _context: self.names.append(name)
            self.socket = context.wrap_socket(self.socket, server_side=True)

    def server_bind(self):
        self.socket.bind(self.server_address)  # the base class would also look up the address's name
        self.port = self.socket.getsockname()[1]


class RemoteCommands(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-tls-")))
        cls.authority = authority(cls.folder, "ca")

    def certificate(self, names):
        path = self.folder / "host.pem"
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        signer = ["-CA", self.authority, "-CAkey", self.authority.with_suffix(".key")]
        content = ["-subj", "/CN=host", "-addext", f"subjectAltName={names}"]
        openssl("req", "-x509", *key, *signer, *content, "-keyout", path.with_suffix(".key"), "-out", path)
        return path

    def serve(self, names=None, address="127.0.0.1"):
        """With TLS, if the certificate's `names` are given."""
        server = self.enterContext(Server(address, names and self.certificate(names)))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def shoal(self, *words, **variables):
        """(exit code, stderr)"""
        environment = {**os.environ, "SHOAL_TOKEN": TOKEN, **variables}
        options = {"env": environment, "capture_output": True, "text": True}
        done = subprocess.run([SHOAL, *words], timeout=60, check=False, **options)
        self.assertNotIn(TOKEN, done.stdout + done.stderr)
        return done.returncode, done.stderr

    def expect(self, outcome, code, *texts):
        self.assertEqual(code, outcome[0], outcome[1])
        for text in texts:
            self.assertIn(text, outcome[1])

    def tell(self, host, server, **variables):
        url = f"https://{host}:{server.port}"
        return self.shoal(*TELL, "--url", url, "--ca-file", self.authority, "--timeout", "50s", **variables)

    def test_a_real_host_serves_what_the_token_allows_on_both_ports(self):
        credentials = self.enterContext(Credentials())
        monitor = credentials.add_token("dashboard", "monitor")
        ingress = Ingress(credentials, drain_period="0s")
        module = {"path": os.path.join(os.environ["SHOAL_TEST_MODULES"], "tally.so")}
        tables = {"ingress": ingress.table, "modules": [module]}
        host = self.enterContext(Host(tables, management_auth="token"))
        host.start().wait(lambda: ingress.request("GET", "/readyz")[0] == 200, "the host is ready")
        remote = ("--url", ingress.url, "--ca-file", credentials.certificate_file, "--timeout", "50s")
        for port in (remote, ("--management", f"127.0.0.1:{host.port}", "--timeout", "50s")):
            ask = ("ask", "tally", "a", "add", '{"by": 1}', *port)
            self.expect(self.shoal(*ask, SHOAL_TOKEN=credentials.admin), 0)
            self.expect(self.shoal(*ask, SHOAL_TOKEN=monitor), 1, "lacks the right call:tally", "HTTP 403")
            self.expect(self.shoal(*ask), 1, "HTTP 401", "does not know the token")
            self.expect(self.shoal("top", "--once", "--interval", "100ms", *port, SHOAL_TOKEN=monitor), 0)
        self.expect(self.shoal("status", "--management", f"127.0.0.1:{ingress.port}"), 69, "--url https://")
        self.expect(self.shoal("status", "--url", f"https://127.0.0.1:{host.port}"), 69, "use http://")

    def test_every_command_that_calls_a_host_has_the_options(self):
        reference = subprocess.run([SHOAL, "dev", "reference", "commands"], capture_output=True, text=True)
        counts = [reference.stdout.count(f"| `--{name} ") for name in ("management", "url", "ca-file")]
        self.assertEqual([counts[0]] * 3, counts)
        self.assertGreater(counts[0], 30)

    def test_the_variables_serve_commands_that_poll(self):
        server = self.serve("DNS:localhost")
        variables = {"SHOAL_URL": f"https://localhost:{server.port}", "SHOAL_CA_FILE": str(self.authority)}
        commands = [["top"], ["status", "--watch"]]
        commands += [["dead-letters", "recent", "-f"], ["cluster", "events", "-f"]]
        for command in commands:
            self.expect(self.shoal(*command, SHOAL_MANAGEMENT="127.0.0.1:1", **variables), 1, "HTTP 401")
        self.assertEqual([f"Bearer {TOKEN}"] * len(commands), server.authorizations)
        self.expect(self.shoal("status", "--management", "127.0.0.1:1", **variables), 69, "127.0.0.1:1")

    def test_a_name_is_sent_as_sni_and_an_address_is_not(self):
        server = self.serve("DNS:localhost,IP:127.0.0.1")
        for host in ("localhost", "127.0.0.1"):
            self.expect(self.tell(host, server), 1, "HTTP 401")
        self.assertEqual(["localhost", None], server.names)

    def test_an_ipv6_address_is_verified(self):
        try:
            server = self.serve("IP:::1", "::1")
        except OSError:
            self.skipTest("this machine has no IPv6")
        self.expect(self.tell("[::1]", server), 1, "HTTP 401")
        self.expect(self.tell("[::1]", self.serve("IP:::2", "::1")), 1, "IP address mismatch")

    def test_nothing_is_sent_to_a_host_with_another_certificate(self):
        server = self.serve("DNS:other.example,DNS:127.0.0.1,IP:127.0.0.2")
        self.expect(self.tell("localhost", server), 1, "hostname mismatch", "--url")
        self.expect(self.tell("127.0.0.1", server), 1, "IP address mismatch", "--url")
        self.assertEqual([], server.authorizations)

    def test_only_the_given_authorities_are_trusted(self):
        server = self.serve("IP:127.0.0.1")
        tell = (*TELL, "--url", f"https://127.0.0.1:{server.port}")
        system = {"SSL_CERT_FILE": str(self.authority)}
        self.expect(self.shoal(*tell), 1, "is rejected", "--ca-file")
        other = authority(self.folder, "other")
        self.expect(self.shoal(*tell, "--ca-file", other, **system), 1, "is rejected")
        self.expect(self.shoal(*tell, "--ca-file", __file__), 1, "no certificates can be read")
        self.assertEqual([], server.authorizations)
        self.expect(self.shoal(*tell, **system), 1, "HTTP 401")
        self.expect(self.shoal(*tell, "--ca-file", self.folder / "host.pem"), 1, "HTTP 401")

    def test_a_silent_host_times_out_in_the_handshake(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        url = f"https://127.0.0.1:{silent.getsockname()[1]}"
        self.expect(self.shoal("status", "--url", url, "--timeout", "1ms"), 69, "did not answer")

    def test_a_refusal_says_what_to_do(self):
        server = self.serve()
        status = ("status", "--management", f"127.0.0.1:{server.port}")
        self.expect(self.shoal(*status, SHOAL_TOKEN=""), 1, "no entry (HTTP 401)", "no token was sent")
        self.expect(self.shoal(*status), 1, "does not know the token")
        self.assertEqual([None, f"Bearer {TOKEN}"], server.authorizations)

    def test_the_token_may_come_from_a_file(self):
        server = self.serve()
        file = self.folder / "token"
        status = ("status", "--url", f"http://localhost:{server.port}")
        self.expect(self.shoal(*status, SHOAL_TOKEN="", SHOAL_TOKEN_FILE=str(file)), 2, "cannot be read")
        file.write_text(f"{TOKEN}\n", encoding="ascii")
        self.expect(self.shoal(*status, SHOAL_TOKEN_FILE=str(file)), 2, "unset one")
        self.expect(self.shoal(*status, SHOAL_TOKEN=f"{TOKEN}\r\nOrigin: a"), 2, "SHOAL_TOKEN: a token is")
        self.assertNotIn("clear text", self.shoal(*status, SHOAL_TOKEN="", SHOAL_TOKEN_FILE=str(file))[1])
        self.assertEqual([f"Bearer {TOKEN}"], server.authorizations)

    @unittest.skipUnless(os.geteuid() == 0, "only root can start a process as another user")
    def test_the_token_is_not_sent_to_another_local_user(self):
        options = {"user": NOBODY, "cwd": "/", "stdout": subprocess.PIPE, "text": True}
        listener = self.enterContext(subprocess.Popen([sys.executable, "-c", LISTENER], **options))
        self.addCleanup(listener.kill)
        address = f"127.0.0.1:{int(listener.stdout.readline())}"
        status = ("status", "--management", address, "--timeout", "50s")
        self.expect(self.shoal(*status), 1, "the token was not sent", f"SHOAL_HOST_USER={NOBODY}")
        self.assertEqual("b''\n", listener.stdout.readline())
        for user in (str(NOBODY), pwd.getpwuid(NOBODY).pw_name):
            self.shoal(*status, SHOAL_HOST_USER=user)
            self.assertIn(TOKEN, listener.stdout.readline())

    def test_a_token_in_clear_text_beyond_loopback_gets_one_warning(self):
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
            if probe.connect_ex(("198.51.100.1", 1)) != 0:
                self.skipTest("this machine has only a loopback address")
            address = probe.getsockname()[0]
        server = self.serve(address=address)
        server.answer = (200, b"{}")
        top = ("top", "--once", "--interval", "100ms", "--url", f"http://{address}:{server.port}")
        self.assertEqual(1, self.shoal(*top)[1].count("clear text"))
        self.assertEqual(2, len(server.authorizations))
        self.assertNotIn("clear text", self.shoal(*top, SHOAL_TOKEN="")[1])


if __name__ == "__main__":
    unittest.main()
