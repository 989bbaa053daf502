"""Goal: the chart's hosts stay one cluster and lose nothing, whatever Kubernetes does to their pods. Method:
Helm installs the release's image on a real Kubernetes, while flights come from a real broker and from clients
of the Service. Several of the faults have stopped or split clusters of Akka or Orleans."""

import contextlib
import json
import re
import time
import unittest

import tools
import node
import prometheus
import requirements
import topics
from kubernetes_case import DURABLE, PARTITIONS, KubernetesCase, needs, setUpModule  # noqa: F401
from load import FLIGHT
from release import is_ready
from waiting import let_pass

OUTAGE_SECONDS = 45  # longer than the liveness probe tolerates a failure
ZONE_LABEL = "topology.kubernetes.io/zone"


class Operations(KubernetesCase):
    namespace = "operations"

    def secrets(self):
        return [self.orders.secret(kind) for kind in ("keys", "tokens", "tls")]

    def change_application(self):
        self.apply(self.orders, f'group = "{self.namespace}"', DURABLE + 'passivate_after = "1h"')

    def upgrade(self):
        """New settings and a new token replace all pods, and keep the existing secrets."""
        (keys, tokens, tls), pods = self.secrets(), self.orders.pods()
        self.orders.upgrade(config={"node": {"lanes": 2}}, tokens={"reader": ["read:aircraft"]})
        self.orders.settle(3)
        tokens["reader.token"] = self.orders.secret("tokens")["reader.token"]
        self.assertEqual([keys, tokens, tls], self.secrets())
        for name, pod in self.orders.pods().items():
            self.assertNotEqual(pods[name]["metadata"]["uid"], pod["metadata"]["uid"])
        self.assertEqual(200, self.orders.request("reader", "GET", "/v1/entities/aircraft/N1")[0])
        self.assertEqual(403, self.orders.request("reader", "GET", "/v1/status")[0])

    def scale(self):
        for count in (5, 2, 3):
            self.orders.upgrade(replicas=count)
            self.orders.settle(count)

    def evict(self):
        """The disruption budget lets one pod go, and refuses the second."""

        def ask(pod):
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
            path = f"/api/v1/namespaces/{self.namespace}/pods/{pod}/eviction"
            self.orders.kubectl("create", "--raw", path, "--filename", "-", input=json.dumps(eviction))

        budget = "poddisruptionbudget", self.orders.name
        self.orders.wait(lambda: self.orders.get(*budget)["status"]["disruptionsAllowed"], "one may go")
        ask("orders-shoal-0")
        with self.assertRaisesRegex(AssertionError, "disruption budget"):
            ask("orders-shoal-1")

    def kill(self, pod="orders-shoal-2"):
        before = self.orders.restarts()
        self.node.kill_hosts(pod)
        wanted = {name: count + name.startswith(pod) for name, count in before.items()}
        self.orders.wait(lambda: self.orders.restarts() == wanted, "the killed hosts are restarted")

    def force_delete(self):
        self.orders.delete_pods("orders-shoal-0", "--force", "--grace-period=0")

    def kill_all_and_change_addresses(self):
        self.node.kill_hosts("orders-shoal-")
        self.orders.delete_pods(*self.orders.pods())

    def new_pod_reaches_only_kafka(self):
        """It must not form a second cluster."""
        running = "{" + ", ".join(self.orders.pod_address(ordinal) for ordinal in range(3)) + "}"
        with self.node.dropping(*(f"ip {end} != {running} tcp dport 25520" for end in ("saddr", "daddr"))):
            self.orders.upgrade(replicas=4)
            address = self.orders.wait(lambda: self.orders.pod_address(3), "the new pod has an address")

            def names_coordinator():
                _, text = self.orders.request("prometheus", "GET", "/readyz?verbose", address=address)
                return "is renewing its claim" in text

            self.orders.wait(names_coordinator, "the new pod says whom it cannot reach")
        self.orders.settle(4)
        self.orders.upgrade(replicas=3)

    def outage(self):
        """A pod is replaced while Kafka is frozen. The others stay ready, and no host is restarted."""
        restarts = self.orders.restarts() | {"orders-shoal-2": 0}
        self.broker.pause()
        try:
            self.orders.wait(lambda: not self.orders.document("/v1/status")["healthy"], "the hosts notice")
            self.orders.delete_pods("orders-shoal-2")
            end = time.monotonic() + OUTAGE_SECONDS
            while time.monotonic() < end:
                ready = {name for name, pod in self.orders.pods().items() if is_ready(pod)}
                self.assertLessEqual({"orders-shoal-0", "orders-shoal-1"}, ready)
                let_pass(1)
            self.assertEqual(restarts, self.orders.restarts())
        finally:
            self.broker.resume()

    def move_journal(self):
        """The maintenance pod copies the journal to another prefix, as for resharding."""
        self.orders.upgrade(maintenance=True)
        self.orders.wait(lambda: not self.orders.pods(), "the hosts have stopped")
        pod = "deployment/orders-shoal-maintenance"
        self.orders.kubectl("rollout", "status", pod)
        journal, config = ("exec", pod, "--", "shoal", "journal"), ("--config", "/etc/shoal/shoal.toml")
        self.orders.kubectl(*journal, "export", *config, "--to", "/var/lib/shoal/export")
        prefix = "--set", "journal.kafka_topic_prefix=moved-"
        self.orders.kubectl(*journal, "import", *config, "--from", "/var/lib/shoal/export", *prefix)
        self.values["config"] = {"journal": {"kafka_topic_prefix": "moved-"}}
        self.orders.upgrade(maintenance=False, config=self.values["config"])
        self.orders.settle(3)
        ends = topics.watermarks(self.broker.bootstrap, "moved-aircraft")
        self.orders.wait(lambda: topics.watermarks(self.broker.bootstrap, "moved-aircraft") != ends, "writes")

    def run_step(self, step):
        """Returns the calls that have failed at their first attempt."""
        began, failure_count = time.monotonic(), len(self.load.failures)
        step()
        self.orders.settle(3)
        wanted = self.load.call_count + 20
        self.orders.wait(lambda: self.load.call_count >= wanted, "calls succeed")
        failures = self.load.failures[failure_count:]
        print(f"{step.__name__}: {time.monotonic() - began:.0f} s, {len(failures)} calls retried", flush=True)
        return failures

    def test_every_flight_is_counted_once(self):
        self.deploy()
        self.assertEqual({node.ZONE}, self.zones(self.orders))
        self.start_load()
        for step in (self.change_application, self.upgrade, self.scale, self.evict):
            self.assertEqual([], self.run_step(step), step.__name__)
            self.assertFalse(any(self.orders.restarts().values()), step.__name__)
        faults = [self.kill, self.force_delete, self.kill_all_and_change_addresses]
        for step in (*faults, self.new_pod_reaches_only_kafka, self.outage, self.move_journal):
            self.run_step(step)
        self.load.stop()
        self.check_flights(self.orders, self.namespace, self.load.produced + self.load.called)

        secrets = self.secrets()
        self.orders.uninstall()
        self.orders.install(self.values)
        self.orders.settle(3)
        self.assertEqual(secrets[::2], self.secrets()[::2], "a new installation keeps keys and certificate")
        self.check_flights(self.orders, self.namespace, self.load.produced + self.load.called)


class TwoReleases(KubernetesCase):
    namespace = "neighbours"

    def create_secrets(self, release):
        self.follow_manual("Your own Secrets", orders=release.release, default=self.namespace)
        return {kind: f"{release.name}-{kind}" for kind in ("keys", "tokens", "tls")}

    def rotate_the_cluster_key(self):
        self.follow_manual("Rotate the cluster key")
        self.orders.settle(3)
        files = self.orders.kubectl("exec", "orders-shoal-0", "--", "grep", "-rh", ".", "/etc/shoal")
        self.assertIn(f"secret {(self.folder / 'new.key').read_text()}", files)

    def test_they_share_a_namespace_and_a_kafka_but_nothing_else(self):
        """The second also has its own Secrets, no volumes, and the pod label of a newer Kubernetes."""
        billing = self.release("billing")
        values = {"replicas": 2, "persistence": {"enabled": False}, "podLabels": {ZONE_LABEL: "zone-b"}}
        billing.install(self.values | values | {"existingSecrets": self.create_secrets(billing)})
        self.deploy()
        billing.settle(2)
        self.apply(billing, 'group = "billing"')
        self.assertEqual(({node.ZONE}, {"zone-b"}), (self.zones(self.orders), self.zones(billing)))
        self.start_load()
        billing.delete_pods("billing-shoal-0")
        billing.settle(2)
        self.rotate_the_cluster_key()
        self.load.stop()
        self.assertEqual([], self.load.failures)
        self.check_flights(self.orders, self.namespace, self.load.produced + self.load.called)
        self.check_flights(billing, "billing", {**self.load.produced, **dict.fromkeys(self.load.called, 0)})
        names = topics.counts(topics.admin(self.broker.bootstrap))
        for release in ("orders", "billing"):
            self.assertIn(f"shoal.neighbours.{release}.journal-aircraft", names)


class WithoutJournal(KubernetesCase):
    namespace = "volatile"

    def test_dns_alone_keeps_one_cluster(self):
        """The service account also lacks the Role, so the hosts must start without a zone."""
        self.values["config"] = {"journal": {"mode": "off"}}
        self.deploy(type_keys='durability = "none"')
        self.orders.upgrade(replicas=4, podAnnotations={"revision": "2"})
        self.orders.settle(4)
        self.orders.kubectl("delete", "rolebinding", self.orders.name)
        self.node.kill_hosts("orders-shoal-")
        self.orders.delete_pods(*self.orders.pods())
        self.orders.settle(4)
        self.assertEqual(200, self.orders.request("app", "POST", "/v1/call/aircraft/N1/summary", "{}")[0])
        self.assertFalse(any(self.zones(self.orders)))
        self.assertIn("403 Forbidden", self.orders.kubectl("logs", "orders-shoal-0", "--container=prepare"))


class Options(KubernetesCase):
    namespace = "options"

    def test_the_api_server_accepts_the_production_values_and_the_network_policy(self):
        export = {"schedule": "@daily", "copy": {"command": ["true"]}}
        values = json.dumps(self.values | {"application": {"file": self.application()}, "export": export})
        files = "--values", tools.CHART / "values-production.yaml", "--values", "-"
        manifests = self.orders.helm("template", tools.CHART, *files, input=values)
        options = "--dry-run=server", "--validate=strict", "--warnings-as-errors"
        created = self.orders.kubectl("create", *options, "--filename", "-", input=manifests)
        self.assertIn("networkpolicy", created)


class Monitoring(KubernetesCase):
    namespace = "default"

    def test_the_dashboard_has_values_and_the_alerts_see_a_fault(self):
        self.deploy()
        server = self.enterContext(contextlib.closing(prometheus.Prometheus(self.orders, self.folder)))
        wait = self.orders.wait
        healthy = {"expr": "sum(rate(process_cpu_seconds_total[10s]) > bool 0) == 3", "legendFormat": ""}
        wait(lambda: server.legends_of(healthy), "Prometheus scrapes three hosts")
        wait(lambda: not server.active_alerts(), "a healthy cluster has no alert")

        self.start_load()
        misplaced = [("N1", FLIGHT, partition) for partition in range(PARTITIONS)]  # these are forwarded
        topics.produce(self.broker.bootstrap, self.topic, [("N1", "not JSON"), *misplaced])
        alert = wait(lambda: server.active_alerts().get("ShoalRecordsRejected"), "the record is reported")
        self.assertEqual("shoal why aircraft", alert["annotations"]["command"])
        address = self.orders.pod_address(2)
        with self.node.dropping(f"ip saddr {address}", f"ip daddr {address}"):
            for name in ("ShoalMemberUnreachable", "ShoalHostDown"):
                wait(lambda name=name: name in server.active_alerts(), f"{name} is active")
        self.check_dashboard(server)
        for rule in server.api("rules")["groups"][0]["rules"]:
            self.assertEqual("ok", rule["health"], rule)

    def check_dashboard(self, server):
        dashboard = json.loads((tools.ROOT / "deploy/grafana/dashboard.json").read_text())
        # The pods have no timed type, so the queries of the last row only have to be valid.
        timed = [panel["title"] for panel in dashboard["panels"]].index("Event time")
        for panel in dashboard["panels"][timed + 1 :]:
            for target in panel["targets"]:
                self.assertIsNotNone(server.api("query", query=prometheus.expand(target["expr"])), target)
        for panel in dashboard["panels"][:timed]:
            for target in panel.get("targets", []):
                self.orders.wait(lambda target=target: server.legends_of(target), target["expr"])
        for variable in dashboard["templating"]["list"][1:]:
            series, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
            values = server.api(f"label/{label}/values", **{"match[]": prometheus.expand(series)})
            self.assertTrue(values, variable["name"])


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs)
