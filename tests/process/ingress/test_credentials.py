"""Goal: an ingress starts only with the protection that it needs, and follows changes of its tokens and its
certificate. Method: real hosts with good and bad files; Python's and OpenSSL's TLS clients."""

import json
import os
import subprocess
import time
import unittest

from ingress_host import Credentials, Ingress, make_certificate
from shoal_host import SHOAL, Host


class Case(unittest.TestCase):
    def setUp(self):
        self.credentials = self.enterContext(Credentials())

    def start(self, node=None, **settings):
        self.ingress = Ingress(self.credentials, **settings)
        self.host = self.enterContext(Host({"ingress": self.ingress.table}, **(node or {}))).start()
        self.host.wait(lambda: self.ingress.request("GET", "/readyz")[0] == 200, "the ingress is ready")

    def status_of(self, token, path="/v1/status"):
        return self.ingress.request("GET", path, token=token)[0]


class Start(Case):
    def expect_refusal(self, words, without=(), node=None, **settings):
        table = Ingress(self.credentials, **settings).table
        table = {key: value for key, value in table.items() if key not in without}
        with Host({"ingress": table}, **(node or {})) as host:
            for command in ("run", "check-config"):
                line = [SHOAL, command, "--config", str(host.folder / "shoal.toml")]
                done = subprocess.run(line, capture_output=True, text=True, timeout=60, check=False)
                self.assertEqual(78, done.returncode, done.stderr)
                self.assertIn(words, done.stderr)

    def test_a_public_address_needs_tokens(self):
        for bind in ("0.0.0.0:0", "[::]:0"):
            self.expect_refusal("shoal token add", ["token_file"], bind=bind)
        self.expect_refusal("shoal token add", ["token_file", "bind"], {"management_auth": "token"})
        self.expect_refusal("no-tokens", token_file="no-tokens")

    def test_tls_needs_a_certificate_and_a_key(self):
        for key in ("certificate_file", "key_file"):
            self.expect_refusal("ingress.tls = false", [key])
            self.expect_refusal(f"ingress.{key} /nothing cannot be read", **{key: "/nothing"})
            self.expect_refusal("has no usable", **{key: str(self.credentials.token_file)})

    def test_the_key_must_match_and_have_no_passphrase(self):
        other = self.credentials.folder / "other.key"
        for words, options in (
            ("does not match", ["-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"]),
            ("does not match", ["-algorithm", "ED25519"]),
            ("without a passphrase", ["-algorithm", "ED25519", "-aes128", "-pass", "pass:secret"]),
        ):
            subprocess.run(["openssl", "genpkey", *options, "-out", str(other)], check=True)
            self.expect_refusal(words, key_file=str(other))

    def test_the_address_must_be_one_of_this_machine(self):
        self.expect_refusal("must be IP:PORT", bind="127.example.org:8443")
        self.expect_refusal("choose another ingress.bind", bind="203.0.113.7:8443")

    def test_the_two_ports_must_differ(self):
        self.expect_refusal("both use port 18558", node={"management_port": 18558}, bind="0.0.0.0:18558")

    def test_other_ways_in_for_local_users_get_warnings(self):
        tables = {"ingress": Ingress(self.credentials).table}
        with Host(tables, management_auth="token") as host:
            config = host.folder / "shoal.toml"
            for file in (config, self.credentials.key_file):
                file.chmod(0o666)
            line = [SHOAL, "check-config", "--config", str(config)]
            text = subprocess.run(line, capture_output=True, text=True, timeout=60, check=False).stderr
        for words in (f"o-w {config}", f"o-w {self.credentials.key_file}"):
            self.assertIn(words, text)

    def test_a_token_that_cannot_be_printed_is_an_error(self):
        line = [SHOAL, "token", "add", "shop", "--file", self.credentials.token_file, "--allow", "monitor"]
        with open("/dev/full", "wb") as full:
            done = subprocess.run(line, stdout=full, stderr=subprocess.PIPE, timeout=60, check=False)
        self.assertEqual(1, done.returncode, done.stderr)

    def test_without_tls_tokens_are_still_needed(self):
        self.start(tls=False)
        self.assertEqual((401, 200), (self.status_of(None), self.status_of(self.credentials.admin)))
        self.assertIsNone(self.host.status()["ingress"]["certificate_expiry_seconds"])

    def test_only_an_ingress_with_tokens_accepts_any_host_name(self):
        self.start()
        foreign = {"Host": "shoal.example"}
        self.assertEqual(200, self.ingress.request("GET", "/livez", headers=foreign)[0])
        ingress = Ingress(self.credentials)
        del ingress.table["token_file"]
        with Host({"ingress": ingress.table}).start_ready():
            self.assertEqual(200, ingress.request("GET", "/v1/status")[0])
            self.assertEqual(421, ingress.request("GET", "/v1/status", headers=foreign)[0])

    def test_the_management_port_can_require_tokens_without_an_ingress(self):
        tables = {"ingress": {"token_file": str(self.credentials.token_file)}}
        host = self.enterContext(Host(tables, management_auth="token")).start()
        host.wait(lambda: host.get("/readyz")[0] == 200, "the host is ready")
        self.assertEqual(401, host.get("/v1/status")[0])
        headers = {"Authorization": f"Bearer {self.credentials.admin}"}
        code, text = host.request("GET", "/v1/status", None, headers)
        self.assertEqual((200, None), (code, json.loads(text)["ingress"]))

    def test_tls_older_than_1_2_is_refused(self):
        # The system's own policy would refuse it too, so the host runs under one that allows everything.
        policy = self.credentials.folder / "openssl.cnf"
        policy.write_text(
            "openssl_conf = a\n[a]\nssl_conf = b\n[b]\nsystem_default = c\n"
            "[c]\nMinProtocol = TLSv1\nCipherString = ALL:@SECLEVEL=0\n"
        )
        os.environ["OPENSSL_CONF"] = str(policy)
        self.addCleanup(os.environ.pop, "OPENSSL_CONF")
        self.start()
        for version, is_accepted in (("1", False), ("1_1", False), ("1_2", True), ("1_3", True)):
            line = ["openssl", "s_client", "-connect", f"127.0.0.1:{self.ingress.port}", f"-tls{version}"]
            done = subprocess.run(line, input="", capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(is_accepted, done.returncode == 0, done.stderr)
            self.assertEqual(is_accepted, "alert protocol version" not in done.stderr, done.stderr)


class Reload(Case):
    def test_a_client_with_an_expired_token_is_reported(self):
        token = self.credentials.token_command("add", "ana", "--allow", "operate", "--expires-in", "2s")
        self.start()
        self.host.wait(lambda: self.status_of(token) == 401, "the token expires")
        self.assertIn("token_expired", self.host.get("/v1/why")[1])
        self.assertRegex(self.credentials.token_command("list"), r"ana +\w+ +expired")
        token = self.credentials.token_command("add", "ana", "--allow", "operate", "--expires-in", "8h")
        self.host.wait(lambda: self.status_of(token) == 200, "the new token is accepted")

    def test_a_token_is_held_to_its_rate_and_no_other(self):
        limited = self.credentials.token_command("add", "ana", "--allow", "monitor", "--rate", "2")
        free = self.credentials.add_token("grafana", "monitor")
        self.assertRegex(self.credentials.token_command("list"), "monitor, ?rate=2")
        self.start()
        began = time.monotonic()
        statuses = []
        self.host.wait(lambda: statuses.append(self.status_of(limited)) or 429 in statuses, "a refusal")
        self.assertEqual([200, 200], statuses[:2])
        self.assertLessEqual(statuses.count(200), 2 + 2 * (time.monotonic() - began))
        self.assertEqual({200}, {self.status_of(free) for _ in range(20)})
        self.host.wait(lambda: self.status_of(limited) == 200, "the token may call again")

    def reasons(self):
        return " ".join(self.host.status()["reasons"])

    def test_tokens_are_added_and_revoked_on_open_connections(self):
        self.start()
        token = self.credentials.add_token("grafana", "monitor")
        client = self.enterContext(self.ingress.client(token))
        self.host.wait(lambda: client.get("/metrics")[0] == 200, "the new token works")
        self.credentials.token_command("remove", "grafana")
        self.host.wait(lambda: client.get("/metrics")[0] == 401, "the token is revoked")

    def test_a_bad_token_file_leaves_the_tokens_valid(self):
        self.start()
        good = self.credentials.token_file.read_text()
        self.credentials.token_file.write_text("nonsense\n")
        self.host.wait(lambda: "the tokens were not reloaded" in self.reasons(), "the status says so")
        self.host.says("the tokens were not reloaded")
        self.assertEqual(200, self.status_of(self.credentials.admin))
        self.assertEqual((503, 200), (self.host.get("/healthz")[0], self.status_of(None, "/readyz")))
        self.credentials.token_file.write_text(good)
        self.host.wait(lambda: self.reasons() == "", "the host is healthy again")

    def test_a_certificate_is_replaced_once_its_key_matches(self):
        self.start()
        opened_before = self.enterContext(self.ingress.client(self.credentials.admin))
        self.assertEqual(200, opened_before.get("/livez")[0])
        self.assertEqual([], self.host.status()["issues"])
        certificate, key = self.credentials.folder / "new.pem", self.credentials.folder / "new.key"
        make_certificate(certificate, key, days=13)
        certificate.replace(self.credentials.certificate_file)
        self.host.wait(lambda: "does not match" in self.reasons(), "the status says so")
        self.assertEqual(200, self.status_of(None, "/readyz"))

        key.replace(self.credentials.key_file)
        self.ingress.trust(self.credentials.certificate_file)
        self.host.wait(lambda: self.status_of(None, "/livez") == 200, "the new certificate is in use")
        self.assertEqual(200, opened_before.get("/livez")[0])
        self.host.wait(lambda: self.reasons() == "", "the host is healthy again")
        self.assertEqual(["certificate_expiring"], [one["code"] for one in self.host.status()["issues"]])
        self.host.says("the ingress's certificate expires on")
        metric = "shoal_ingress_certificate_expiry_seconds "
        line = next(line for line in self.host.get("/metrics")[1].splitlines() if line.startswith(metric))
        self.assertAlmostEqual(time.time() + 13 * 86_400, int(line.split()[1]), delta=3_600)


if __name__ == "__main__":
    unittest.main()
