"""Goal: a port without tokens admits only the host's user, root and one group, and names the next step.
Method: real hosts, commands and forwarders run as several users, or cannot see the owners of sockets."""

import contextlib
import ctypes
import errno
import grp
import http.client
import http.server
import json
import os
import pathlib
import platform
import pwd
import re
import shutil
import socket
import struct
import subprocess
import sys
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests" / name) for name in ("kafka", "process/ingress")]

import child  # noqa: E402
from broker import free_ports  # noqa: E402
from ingress_host import Credentials  # noqa: E402
from other_users import (  # noqa: E402
    NOBODY,
    OWNER,
    become,
    call_as,
    forwarder,
    needs_root,
    run_as,
    skip_unless_others_can_run,
)
from shoal_host import SHOAL, Host  # noqa: E402

TALLY = os.path.join(os.environ["SHOAL_TEST_MODULES"], "tally.so")
ADD = ("ask", "tally", "ada", "add", '{"by": 4711}')
SHOW = ("entity", "show", "tally", "ada")
REFUSAL = "admits only the host's user, root and the group node.management_group"
API_VERSIONS = struct.pack("!ihhih", 10, 18, 0, 1, -1)  # a request of Kafka's protocol
SOCKET_CALLS = {"x86_64": 41, "aarch64": 198}


def get(port, path, token=None):
    """Returns the status, the body and the headers."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
        response = connection.getresponse()
        return response.status, response.read().decode(errors="replace"), response.headers


def token_file_in(refusal):
    return re.search(r"use the token in (\S+\.token)", refusal)[1]


@contextlib.contextmanager
def mock_kafka(enter, *words):
    """Yields the port and the process. `enter` is called in the child."""
    command = [SHOAL, "dev", "kafka", "--topic", "orders:1", *words]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, cwd="/", preexec_fn=enter, **pipes) as process:
        try:
            yield int(process.stdout.readline().rpartition(":")[2]), process
        finally:
            process.kill()


def deny_netlink():
    """For a child process: a seccomp filter like that of systemd's RestrictAddressFamilies."""
    load, skip_unless, answer = 0x20, 0x15, 0x06
    steps = [(load, 0, 0, 0), (skip_unless, 0, 3, SOCKET_CALLS[platform.machine()])]
    steps += [(load, 0, 0, 16), (skip_unless, 0, 1, socket.AF_NETLINK)]
    steps += [(answer, 0, 0, 0x50000 | errno.EAFNOSUPPORT), (answer, 0, 0, 0x7FFF0000)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    no_new_privileges, seccomp, by_filter = 38, 22, 2
    assert child.LIBC.prctl(no_new_privileges, *map(ctypes.c_ulong, (1, 0, 0, 0))) == 0
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    assert child.LIBC.prctl(seccomp, ctypes.c_ulong(by_filter), program) == 0


@needs_root
class OtherUsers(unittest.TestCase):
    def setUp(self):
        skip_unless_others_can_run(SHOAL, "--version")

    def start(self, tables=None, **node):
        host = self.enterContext(Host(tables or {}, accept_modules=True, **node))
        self.application = host.write_application({"modules": [{"path": shutil.copy(TALLY, host.folder)}]})
        os.chown(host.folder, OWNER, OWNER)
        for path in (host.folder, *host.folder.iterdir()):
            path.chmod(0o755)
        host.enter = lambda: become(OWNER)
        return host.start_ready(120)

    def shoal(self, uid, port, *words, **variables):
        return run_as(uid, SHOAL, *words, "--management", f"127.0.0.1:{port}", "--timeout=60s", **variables)

    def expect(self, outcome, code, *texts):
        self.assertEqual(code, outcome[0], outcome[1])
        for text in texts:
            self.assertIn(text, outcome[1])

    def test_only_the_owner_and_root_may_use_either_port(self):
        ingress = free_ports(1)[0]
        host = self.start({"ingress": {"bind": f"127.0.0.1:{ingress}", "tls": False}})
        apply = ("apply", self.application, "--yes")
        self.expect(self.shoal(NOBODY, host.port, *apply), 1, REFUSAL)
        self.expect(self.shoal(OWNER, host.port, *apply), 0)
        self.expect(self.shoal(OWNER, host.port, *ADD), 0)
        for port in (host.port, ingress):
            for words in (ADD, SHOW, ("entity", "erase", "tally", "ada")):
                self.expect(self.shoal(NOBODY, port, *words), 1, REFUSAL, "HTTP 401")
            for uid in (OWNER, 0):
                self.expect(self.shoal(uid, port, *SHOW), 0, "4711")
            self.check_forwarders(port)
        host.says("audit: anonymous from", f"(uid {NOBODY}): DELETE /v1/entities/tally/ada -> 401")

        # An engine runs the health check as the container's user, like the host.
        compose = (ROOT / "deploy/compose/compose.yaml").read_text(encoding="utf-8")
        check = re.search(r"test: \[CMD, shoal, (.*)\]", compose)[1].split(", ")
        host.wait(lambda: self.shoal(OWNER, host.port, *check)[0] == 0, "the health check passes")

    def test_the_mock_kafka_admits_others_only_on_request(self):
        with mock_kafka(lambda: become(OWNER)) as (port, process):
            answers = [call_as(uid, port, API_VERSIONS) for uid in (NOBODY, OWNER, 0)]
            self.assertEqual(["closed", "answered", "answered"], answers)
            process.terminate()
            self.assertIn(f"user {NOBODY}: to admit other users, add --any-user", process.stderr.read())
        with mock_kafka(lambda: become(OWNER), "--any-user") as (port, _):
            self.assertEqual("answered", call_as(NOBODY, port, API_VERSIONS))

    def check_forwarders(self, port):
        """The host sees the forwarder's user, whoever its client is."""
        for uid in (OWNER, 0):
            with forwarder(uid, port) as forwarded:
                self.expect(self.shoal(NOBODY, forwarded, *SHOW), 0, "4711")
        with forwarder(NOBODY, port) as forwarded:
            self.expect(self.shoal(0, forwarded, *SHOW), 1, REFUSAL)
            for probe in ("/livez", "/readyz?verbose", "/healthz?verbose"):
                self.assertEqual((200, "ok"), get(forwarded, probe)[:2], "the reasons are not shown")
            self.assertEqual([200, 200], [get(forwarded, path)[0] for path in ("/metrics", "/ui/")])
            self.assertEqual(401, get(forwarded, "/no/such/path")[0])

            # This is the dashboard's first request.
            status, text, headers = get(forwarded, "/v1/overview")
            self.assertEqual((401, True), (status, "Shoal-Token-File" in headers))
            file = token_file_in(json.loads(text)["detail"])
            self.expect(run_as(NOBODY, "/bin/cat", file), 1, "denied")
            token = pathlib.Path(file).read_text(encoding="ascii").strip()
            self.assertEqual(200, get(forwarded, "/v1/overview", token)[0])
            self.assertEqual(401, get(forwarded, "/v1/overview", token.replace("shoal_", "shoal_0"))[0])
            self.expect(self.shoal(0, forwarded, *SHOW, SHOAL_TOKEN_FILE=file, SHOAL_HOST_USER="65534"), 0)

    def test_the_members_of_the_group_are_admitted(self):
        host = self.start(management_group=grp.getgrgid(pwd.getpwuid(NOBODY).pw_gid).gr_name)
        self.expect(self.shoal(NOBODY, host.port, "status"), 0)
        self.expect(self.shoal(OWNER - 1, host.port, "status"), 1, REFUSAL)

    def test_a_token_gives_another_user_its_rights_and_no_more(self):
        credentials = self.enterContext(Credentials())
        credentials.folder.chmod(0o755)
        token = {"SHOAL_TOKEN": credentials.add_token("ana", "monitor"), "SHOAL_HOST_USER": str(OWNER)}
        host = self.start({"ingress": {"token_file": str(credentials.token_file)}}, management_group="0")
        self.expect(self.shoal(NOBODY, host.port, "status"), 1, REFUSAL)
        self.expect(self.shoal(NOBODY, host.port, "status", **token), 0)
        self.expect(self.shoal(NOBODY, host.port, *SHOW, **token), 1, "lacks the right read:tally")


class Refuser(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.authorizations.append(self.headers.get("Authorization"))
        self.send_response(401)
        self.send_header("Shoal-Token-File", str(self.server.file))
        self.end_headers()

    def log_message(self, *_):
        pass


class OneUser(unittest.TestCase):
    def test_a_group_that_does_not_exist_is_refused(self):
        host = self.enterContext(Host({}, management_group="no-such-group"))
        self.assertEqual(78, host.start().process.wait(120))
        self.assertIn("groupadd no-such-group", host.log())

    @unittest.skipUnless(platform.machine() in SOCKET_CALLS, "the filter lacks this architecture")
    def test_where_owners_are_unknown_commands_use_the_data_directory(self):
        host = self.enterContext(Host({}, accept_modules=True))
        host.enter = deny_netlink
        file = host.folder / "data/management.token"
        file.mkdir(parents=True)
        status, text = host.start_ready(120).get("/v1/status")
        self.assertEqual(401, status)
        self.assertIn(f"{file} cannot be written", text)
        file.rmdir()
        self.assertEqual(str(file), token_file_in(host.get("/v1/status")[1]))
        host.apply({"modules": [{"path": TALLY}]})

        former = file.read_text(encoding="ascii").strip()
        self.assertEqual(0, host.stop())
        self.assertEqual(401, get(host.start_ready(120).port, "/v1/status", former)[0])
        words = [SHOAL, *ADD, "--management", f"localhost:{host.port}", "--timeout=60s"]
        done = subprocess.run(words, preexec_fn=deny_netlink, capture_output=True, text=True, check=False)
        self.assertEqual((0, ""), (done.returncode, done.stderr))
        self.assertIn("4711", done.stdout)

    @unittest.skipUnless(platform.machine() in SOCKET_CALLS, "the filter lacks this architecture")
    def test_where_owners_are_unknown_the_mock_kafka_needs_a_consent(self):
        options = {"preexec_fn": deny_netlink, "capture_output": True, "text": True, "timeout": 120}
        for words in (("dev", "kafka", "--topic", "orders:1"), ("demo",)):
            done = subprocess.run([SHOAL, *words], check=False, **options)
            self.assertEqual(1, done.returncode)
            self.assertIn("add --any-user", done.stderr)
        with (
            mock_kafka(deny_netlink, "--any-user") as (port, _),
            socket.create_connection(("127.0.0.1", port), 120) as link,
        ):
            link.sendall(API_VERSIONS)
            self.assertNotEqual(b"", link.recv(1))

    def test_a_command_sends_a_file_only_to_the_address_in_it(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Refuser))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)
        server.file = self.enterContext(Host({})).folder / "token"
        token, port = "shoal_" + "0" * 64, server.server_port
        valid = f"{token}@127.0.0.1:{port}"
        others = (token, f"{token}@127.0.0.1:1", f"{token}@127.0.0.2:{port}", f"password@127.0.0.1:{port}")
        for content in (*others, valid):
            server.authorizations = []
            server.file.write_text(content, encoding="ascii")
            words = [SHOAL, "status", "--management", f"127.0.0.1:{port}", "--timeout=60s"]
            self.assertEqual(1, subprocess.run(words, capture_output=True, check=False).returncode)
            self.assertEqual([None, f"Bearer {valid}"] if content == valid else [None], server.authorizations)


if __name__ == "__main__":
    unittest.main()
