"""Goal: all Kafka clients of a host follow renewed credentials, and keep the former ones while the files are
unusable. Method: the broker revokes the former credentials and restarts, so that every client reconnects."""

import signal
import unittest

import certificates
import java_group
import requirements
from secure_case import SecureCase

RENEWED = "renewed-pa55-of-the-test"


class RotationCase(SecureCase):
    def wait_warned(self, host, *words):
        wanted = ("credentials_invalid", *words)
        host.wait(lambda: all(word in str(host.status()["issues"]) for word in wanted), wanted, every=0.2)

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
        self.serve_tokens()
        self.check_flow(host)
        self.write(host, {"client-secret": RENEWED})
        self.wait_warned(host, "sasl.oauthbearer.client.secret", "restart the host")


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
