"""Goal: all Kafka clients of a host follow renewed credentials, and keep the former ones while the files are
unusable. Method: the broker revokes the former credentials and restarts, so that every client reconnects."""

import itertools
import json
import signal
import subprocess
import threading
import time
import unittest

import certificates
import java_group
import requirements
from secure_case import TOKEN_EXAMPLE, SecureCase, make_token

RENEWED = "renewed-pa55-of-the-test"


class RotationCase(SecureCase):
    def wait_warned(self, host, *words):
        wanted = ("credentials_invalid", *words)
        host.wait(lambda: all(word in str(host.status()["issues"]) for word in wanted), wanted, every=0.2)

    def flow_for(self, seconds, *hosts):
        """Records keep flowing for longer than a token lasts."""
        end = time.monotonic() + seconds
        for host in itertools.cycle(hosts):
            self.check_flow(host)
            if time.monotonic() > end:
                return

    def wait_renewed(self, host):
        host.says("the renewed Kafka credentials are in effect")
        host.wait(lambda: "credentials_invalid" not in str(host.status()["issues"]), "no warning", every=0.2)


class Files(RotationCase):
    def reconnect(self, *hosts):
        self.broker.restart()
        for host in hosts:
            self.check_flow(host)

    def test_certificate_authority_and_password(self):
        mutual, scram = (self.secure_host(title).start_ready() for title in ("Mutual TLS", "SCRAM"))
        key, certificate = certificates.issue(self.successor, "renewed")
        (mutual.folder / "secrets/client.pem").unlink()
        self.wait_warned(mutual, "client.pem cannot be read: No such file")
        self.write(mutual, {"client.pem": certificate})
        self.write(scram, {"password": ""})
        self.wait_warned(mutual, "key values mismatch")
        self.wait_warned(scram, "password is empty")
        self.write(mutual, dict(zip(("client.key", "client.pem"), certificates.issue(self.stranger, "odd"))))
        self.write(scram, {"password": RENEWED[:9]})
        self.wait_warned(mutual, "no broker has accepted them")
        self.wait_warned(scram, "Authentication failed")
        self.write(mutual, {"client.key": key, "client.pem": certificate[:500]})
        self.wait_warned(mutual, "ssl.certificate.location")
        self.reconnect(mutual, scram)

        both = self.trusted.read_text(encoding="ascii")
        self.write(mutual, {"ca.pem": both, "client.pem": certificate})
        self.write(scram, {"ca.pem": both, "password": RENEWED})  # before the broker knows it
        change = ("--alter", "--user", "shoal", "--add-config", f"SCRAM-SHA-512=[password={RENEWED}]")
        java_group.administer("ConfigCommand", self.bootstrap, *change)
        self.wait_renewed(mutual)
        self.wait_renewed(scram)
        self.trusted.write_bytes(self.successor.read_bytes())
        certificates.broker_store(self.folder, self.successor)
        self.reconnect(mutual, scram)

        scram.process.send_signal(signal.SIGHUP)
        scram.says("reloaded the configuration")
        self.check_masked(scram, RENEWED[:9])
        self.assertEqual((0, 0), (mutual.stop(), scram.stop()))
        self.assertNotIn("requires a restart", scram.log(100_000))


class Tokens(RotationCase):
    def test_tokens_expire_while_the_endpoint_is_down(self):
        endpoint = self.serve_tokens(lifetime=10)
        host = self.secure_host("OIDC").start_ready()
        self.check_flow(host)
        endpoint.close()
        self.wait_unhealthy(host, "Failed to acquire SASL OAUTHBEARER token", seconds=120)
        self.feed(host)
        endpoint = self.serve_tokens(lifetime=10)
        self.check_flow(host)

        self.write(host, {"client-secret": RENEWED})  # before the provider knows it
        self.wait_warned(host, "Failed to acquire SASL OAUTHBEARER token")
        endpoint.secret = RENEWED
        self.wait_renewed(host)
        self.flow_for(25, host)
        self.check_masked(host, RENEWED)


class TokenSources(RotationCase):
    SESSION_MS = 15_000

    def token_host(self, key, value):
        """A host with the manual's example, whose token is in `secrets/token` and lasts for a minute."""
        kafka, client = TOKEN_EXAMPLE.split("\n\n")
        self.assertIn(key, kafka)
        host = self.secure_host("OIDC", {"token": make_token(60)}, edit=lambda _: client)
        config = host.folder / "shoal.toml"
        setting = f"{key} = {json.dumps(value)}".replace("FOLDER", str(host.folder))
        config.write_text(config.read_text().replace("[kafka]", f"[kafka]\n{setting}", 1))
        return host

    def command_host(self):
        host = self.token_host("token_command", ["sh", "FOLDER/secrets/command"])
        self.write(host, {"command": f"cat {host.folder}/secrets/token"})
        return host

    def renew(self, *hosts, lifetime=30):
        for host in hosts:
            self.write(host, {"next": make_token(lifetime)})
            (host.folder / "secrets/next").rename(host.folder / "secrets/token")

    def test_tokens_are_renewed_for_two_minutes(self):
        hosts = self.token_host("token_file", "secrets/token"), self.command_host()
        stopped = threading.Event()
        self.addCleanup(stopped.set)

        def keep_renewing():
            while not stopped.wait(5):
                self.renew(*hosts)

        threading.Thread(target=keep_renewing, daemon=True).start()
        self.flow_for(120, *(host.start_ready() for host in hosts))
        for host in hosts:
            self.assertNotRegex(host.log(10**6), r"\b(warning|error)\b.*uthentication")
            self.assertEqual(0, host.stop())
            options = "--config", host.folder / "shoal.toml", "--to", host.folder / "export"
            subprocess.run([host.program, "journal", "export", *options], check=True)

    def test_the_former_token_outlasts_a_broken_command(self):
        host = self.command_host()
        working = (host.folder / "secrets/command").read_text()
        self.write(host, {"command": "exit 1"})
        self.wait_unhealthy(host.start(), "this host has no valid Kafka token", "exit code 1")
        self.write(host, {"token": (token := make_token(100)), "command": working})
        self.check_flow(host)
        for command, cause in (
            (f"echo 'denied: {token}' >&2; exit 3", "exit code 3: denied: ********"),
            ("echo '<html>'", "is not a single token"),
            ("echo junk", "no broker has accepted them"),
            ("sleep 600", "did not end within"),
        ):
            self.write(host, {"command": command})
            host.wait(lambda cause=cause: cause in str(host.status()["issues"]), cause, 120, every=0.2)
            if "denied" in command:
                self.wait_warned(host, "the former one stays in use")
                self.check_flow(host)
        self.wait_unhealthy(host, "this host has no valid Kafka token", seconds=120)
        self.feed(host)
        self.renew(host, lifetime=600)
        self.write(host, {"command": working})
        self.check_flow(host)
        self.check_masked(host, token.split(".")[1])


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
