"""Goal: the manual's settings for TLS, mutual TLS, SCRAM and OIDC work. A failed login is named, loses
nothing, and shows no secret. Method: real hosts and a real broker (secure_case.py)."""

import unittest

import certificates
import requirements
from host_case import Quiet
from secure_case import EXAMPLES, LISTENERS, PASSWORD, SecureCase

WRONG = "wr0ng-of-the-test"


class Security(SecureCase):
    def test_settings_of_the_manual(self):
        self.assertEqual(LISTENERS.keys(), EXAMPLES.keys())
        self.serve_tokens()
        for title, codec in zip(EXAMPLES, ("gzip", "snappy", "lz4", "zstd")):
            with self.subTest(title):
                host = self.secure_host(title, edit=lambda text: f'{text}compression.type = "{codec}"\n')
                self.check_flow(host.start_ready())
                self.check_masked(host)
                self.assertEqual(0, host.stop())

    def test_wrong_password_is_named_until_it_is_corrected(self):
        host = self.secure_host("SCRAM", {"password": WRONG}).start()
        self.feed(host)
        self.wait_unhealthy(host, "kafka", "Authentication failed", "security", "[kafka.client]")
        Quiet(host).check(3)
        self.wait_unhealthy(host, "Authentication failed")
        self.check_masked(host, WRONG)
        self.write(host, {"password": PASSWORD})
        self.check_flow(host)

    def test_expired_certificate_is_named_until_it_is_renewed(self):
        key, expired = certificates.issue(self.authority, "expired", days="-1")
        host = self.secure_host("Mutual TLS", {"client.key": key, "client.pem": expired}).start()
        self.feed(host)
        self.wait_unhealthy(host, "the Kafka client certificate expired")
        self.write(host, {"client.key": self.key, "client.pem": self.certificate})
        self.check_flow(host)

    def test_unreachable_token_endpoint_is_named(self):
        host = self.secure_host("OIDC").start()
        self.wait_unhealthy(host, "Failed to acquire SASL OAUTHBEARER token", str(self.token_port))
        self.check_masked(host)

    def test_wrong_authority_is_named(self):
        host = self.secure_host("TLS", {"ca.pem": self.stranger.read_text(encoding="ascii")}).start()
        self.wait_unhealthy(host, "broker certificate could not be verified", "ssl.ca.location")
        Quiet(host).check(3)
        self.assertEqual(0, host.stop())

    def test_plaintext_to_a_secure_listener_is_named(self):
        host = self.secure_host("TLS", edit=lambda _: "").start()
        self.wait_unhealthy(host, "kafka", "security.protocol")
        self.assertEqual(0, host.stop())


if __name__ == "__main__":
    requirements.main_guard(unittest.main)
