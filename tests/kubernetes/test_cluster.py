"""Goal: the chart's hosts stay one cluster and lose nothing, whatever Kubernetes does to their pods. Method:
Helm installs the release's image on a real Kubernetes, while flights come from a real broker and from clients
of the Service. Several of the faults have stopped or split clusters of Akka or Orleans."""

import contextlib
import fcntl
import json
import pathlib
import re
import tempfile
import time
import unittest

import tools
import bare_debian
import node
import prometheus
import requirements
import topics
from broker import Broker
from load import FLIGHT, Load
from release import Release, is_ready
from waiting import let_pass

PARTITIONS = 12
OUTAGE_SECONDS = 45  # longer than the liveness probe tolerates a failure
DURABLE = 'durability = "state"\nrequest_window = "1h"\n'  # the clients retry for as long as a fault lasts
ZONE_LABEL = "topology.kubernetes.io/zone"


class KubernetesCase(unittest.TestCase):
    """All cases share the node and the broker. Each has its own namespace and source topic."""

    namespace = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.topic = f"{self.namespace}-flights"
        topics.create(self.broker.bootstrap, {self.topic: PARTITIONS})
        if self.namespace != "default":
            self.node.run("kubectl", "create", "namespace", self.namespace)
        restricted = "pod-security.kubernetes.io/enforce=restricted"
        self.node.run("kubectl", "label", "namespace", self.namespace, restricted)
        self.values = {"kafka": {"bootstrapServers": self.broker.bootstrap}}
        self.values["tokens"] = {"app": ["call:aircraft"]}
        self.orders = self.release("orders")

    def release(self, name):
        release = Release(self.node, self.namespace, name)
        self.addCleanup(release.uninstall)
        return release

    def application(self, source="", type_keys=DURABLE):
        """The chart's app.toml. `source` is added to the source's keys, and `type_keys` to the type's."""
        text = (tools.CHART / "app.toml").read_text()
        text = text.replace('topics = ["flights"]', f'topics = ["{self.topic}"]\n{source}')
        return text.replace('durability = "state"', type_keys)

    def apply(self, release, source="", type_keys=DURABLE):
        release.upgrade(application={"file": self.application(source, type_keys)})

    def follow_manual(self, heading, **replacements):
        """Runs the first script below the heading, in the test's folder."""
        page = (tools.ROOT / "docs/operations/kubernetes.md").read_text()
        script = re.search(rf"## {heading}\n.*?```sh\n(.*?)```", page, re.S)[1]
        for old, new in (replacements | {"deploy/helm": str(tools.CHART)}).items():
            script = script.replace(old, new)
        script = re.sub(r"\b(kubectl|helm) (?=[a-z])", rf"\1 --namespace {self.namespace} ", script)
        folders = self.package / "usr/bin", *(each.parent for each in self.node.programs.values()), "/usr/bin"
        environment = self.node.environment | {"PATH": ":".join(map(str, folders))}
        return tools.run("sh", "-ec", script, cwd=self.folder, env=environment, timeout=900)

    def deploy(self, **options):
        application = {"file": self.application(f'group = "{self.namespace}"', **options)}
        self.orders.install(self.values | {"application": application})
        self.orders.settle(3)

    def start_load(self):
        clients = [self.orders.client("app") for _ in range(4)]
        self.load = self.enterContext(contextlib.closing(Load(self.broker.bootstrap, self.topic, clients)))

    def check_flights(self, release, group, expected):
        bootstrap = self.broker.bootstrap
        ends = topics.watermarks(bootstrap, self.topic)
        release.wait(lambda: topics.committed(bootstrap, group, self.topic) == ends, "all is committed")
        with contextlib.closing(release.client("app")) as client:
            for aircraft, flights in expected.items():
                status, text = client.request("POST", f"/v1/call/aircraft/{aircraft}/summary", "{}")
                self.assertEqual((200, flights), (status, json.loads(text).get("flights")), aircraft)

    def zones(self, release):
        return {member.get("zone") for member in release.members()}


def setUpModule():
    folder = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    files = bare_debian.files_to_test(folder / "files", "--release")
    (image,), (deb,) = files.glob("*.oci.tar"), files.glob("*.deb")
    KubernetesCase.package = folder / "package"
    tools.run("dpkg-deb", "--extract", deb, KubernetesCase.package)
    KubernetesCase.node = unittest.enterModuleContext(node.Node()).start(image)
    KubernetesCase.broker = unittest.enterModuleContext(Broker(ip=node.ADDRESS))
    topics.create(KubernetesCase.broker.bootstrap, {"flights.alerts": 2})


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
        self.orders.delete_pods("--all")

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
        self.load.stop()
        self.assertEqual([], self.load.failures)
        self.check_flights(self.orders, self.namespace, self.load.produced + self.load.called)
        self.check_flights(billing, "billing", {**self.load.produced, **dict.fromkeys(self.load.called, 0)})
        names = topics.counts(topics.admin(self.broker.bootstrap))
        for release in ("orders", "billing"):
            self.assertIn(f"shoal.neighbours.{release}.journal-aircraft", names)


class FromGit(KubernetesCase):
    """The first release is made of rendered manifests. Helm manages the one that is restored from it."""

    namespace = "git"

    def commit(self, **values):
        self.values |= values
        (self.folder / "values.yaml").write_text(json.dumps(self.values))

    def sync(self, application):
        """Raises AssertionError with the Job's log if it fails."""
        self.commit(application=application)
        self.follow_manual("From Git")
        annotations = self.orders.get("statefulset", self.orders.name)["metadata"]["annotations"]

        def outcome():
            status = self.orders.get("job", annotations["shoal/apply-job"])["status"]
            return {each["type"] for each in status.get("conditions", [])} & {"Complete", "Failed"}

        assert self.orders.wait(outcome, "the Job ends") == {"Complete"}, self.orders.job_log("apply")

    def revision(self, release):
        """Its number, and the version of its module."""
        history = release.kubectl("exec", f"{release.name}-0", "--", "shoal", "app", "history")
        newest = re.search(r"module aircraft .*(1\.\d\.0)", history)
        return int(re.match(r"revision (\d+)", history)[1]), newest[1]

    def with_module(self, path, **modules):
        text = re.sub(r'path = ".*"', f'path = "{path}"', self.first["file"])
        return {"file": text, "modules": modules}

    def upgrade_and_roll_back(self, release, change, roll_back, newer):
        (number, version), pods = self.revision(release), release.pods()
        change(newer)
        upgraded = self.revision(release)
        self.assertEqual((number + 1, "1.1.0"), upgraded)
        without_sink = newer | {"file": newer["file"].partition("[[sinks]]")[0]}
        damaged = self.with_module("damaged.so", configMap="modules", image="")
        for bad, reason in ((without_sink, "alerts"), (damaged, "truncated")):
            with self.assertRaisesRegex(AssertionError, reason):
                change(bad)
            self.assertEqual(upgraded, self.revision(release))
        roll_back()
        self.assertEqual((number + 2, version), self.revision(release))
        uids = [[pod["metadata"]["uid"] for pod in each.values()] for each in (pods, release.pods())]
        self.assertEqual(*uids, "no pod is replaced")

    def create_modules_and_claim(self):
        newer = self.package / "usr/lib/shoal/modules/aircraft-1.1.so"
        (self.folder / "damaged.so").write_bytes(newer.read_bytes()[:9000])
        files = f"--from-file={newer}", f"--from-file={self.folder}/damaged.so"
        self.orders.kubectl("create", "configmap", "modules", *files)
        claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "exports"}}
        claim["spec"] = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        self.orders.kubectl("create", "--filename", "-", input=json.dumps(claim))

    def install_three_times(self):
        seen = []
        for _ in range(3):
            self.sync(self.first)
            self.orders.settle(3)
            secrets = [self.orders.secret(kind) for kind in ("keys", "tokens", "tls")]
            seen.append((secrets, self.revision(self.orders)))
        self.assertEqual([(secrets, (1, "1.0.0"))] * 3, seen)
        text = tools.run("openssl", "x509", "-noout", "-ext", "subjectAltName", input=secrets[2]["tls.crt"])
        names = [f"orders-shoal{suffix}" for suffix in ("", ".git", ".git.svc", ".git.svc.cluster.local")]
        self.assertCountEqual([*names, "localhost", "shoal.example"], re.findall(r"DNS:([\w.-]+)", text))

    def export_on_schedule(self):
        """The copy command lists what it would copy."""
        export = {"schedule": "* * * * *", "claim": "exports", "keep": 1}
        self.commit(export=export | {"copy": {"command": ["sh", "-c", "echo copying /exports/*/manifest"]}})
        self.sync(self.first)
        self.orders.kubectl("create", "job", "by-hand", "--from=cronjob/orders-shoal-export")
        self.orders.wait(lambda: "copying" in self.orders.job_log("export"), "an export by hand is copied")
        self.orders.wait(
            lambda: re.search(r"(?s)^(?=.*deleted 2)(?=.*copying \S+\n)", self.orders.job_log("export")),
            "a scheduled export has replaced the former one",
        )

    def overlap_an_export(self):
        """The test takes the lock of a running export, on the node's volume."""
        self.orders.kubectl("patch", "cronjob/orders-shoal-export", "--patch", '{"spec": {"suspend": true}}')
        (path,) = self.node.folder.glob("volumes/*/.lock")
        with open(path) as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            exports = sorted(path.parent.iterdir())
            self.orders.kubectl("create", "job", "overlapping", "--from=cronjob/orders-shoal-export")
            self.orders.wait(lambda: "still running" in self.orders.job_log("export"), "the export gives up")
            self.orders.kubectl("delete", "job", "overlapping", "--cascade=foreground")
            self.assertEqual(exports, sorted(path.parent.iterdir()))

    def stop_first_release(self):
        selector = "--selector=app.kubernetes.io/instance=orders"
        self.orders.kubectl("delete", "cronjob,statefulset", selector, "--cascade=foreground")

    def restore(self):
        self.stop_first_release()
        self.commit(export={"claim": "exports"})
        restored = self.release("restored")
        self.follow_manual("Backups")
        restored.settle(3)
        return restored

    def lose_the_keys(self, release):
        keys = release.secret("keys")
        release.kubectl("delete", "secret", f"{release.name}-keys")
        release.upgrade()
        release.wait(lambda: "has no module.key" in release.job_log("secrets"), "the Job refuses")
        self.assertFalse(release.kubectl("get", "secret", f"{release.name}-keys", "--ignore-not-found"))
        literals = (f"--from-literal={key}={value}" for key, value in keys.items())
        release.kubectl("create", "secret", "generic", f"{release.name}-keys", *literals)

    def replace_a_token_and_the_certificate(self, release):
        tokens, tls = release.secret("tokens"), release.secret("tls")
        release.kubectl("delete", "secret", f"{release.name}-tls")
        release.upgrade(tokens={"app": [], "other": ["call:aircraft"]})
        release.settle(3)
        self.assertNotEqual(tls, release.secret("tls"))
        self.assertEqual({"app.token", "other.token"}, tokens.keys() ^ release.secret("tokens").keys())
        self.assertEqual(200, release.request("other", "POST", "/v1/call/aircraft/N1/summary", "{}")[0])

    def test_nothing_is_lost(self):
        self.first = {"file": self.application(f'group = "{self.namespace}"')}
        self.commit(tls={"extraNames": ["shoal.example"]})
        self.addCleanup(self.stop_first_release)
        self.create_modules_and_claim()
        self.install_three_times()
        self.start_load()
        image = self.orders.pods()["orders-shoal-0"]["spec"]["containers"][0]["image"]
        newer = self.with_module("aircraft-1.1.so", image=image, directory="/usr/lib/shoal/modules")
        self.upgrade_and_roll_back(self.orders, self.sync, lambda: self.sync(self.first), newer)
        self.follow_manual("Rotate the module key")
        self.assertEqual((self.folder / "new.key").read_text(), self.orders.secret("keys")["module.key"])
        self.export_on_schedule()
        self.overlap_an_export()
        self.orders.settle(3)
        self.load.stop()
        self.assertEqual(([], False), (self.load.failures, any(self.orders.restarts().values())))
        self.check_flights(self.orders, self.namespace, self.load.produced + self.load.called)

        restored = self.restore()
        newer = self.with_module("aircraft-1.1.so", configMap="modules")
        steps = (lambda to: restored.upgrade(application=to)), (lambda: restored.helm("rollback", "2"))
        self.upgrade_and_roll_back(restored, *steps, newer)
        self.check_flights(restored, self.namespace, self.load.produced)
        self.lose_the_keys(restored)
        self.replace_a_token_and_the_certificate(restored)


class WithoutJournal(KubernetesCase):
    namespace = "volatile"

    def test_dns_alone_keeps_one_cluster(self):
        """The service account also lacks the Role, so the hosts must start without a zone."""
        self.values["config"] = {"journal": {"mode": "off"}}
        self.deploy(type_keys="")
        self.orders.upgrade(replicas=4, podAnnotations={"revision": "2"})
        self.orders.settle(4)
        self.orders.kubectl("delete", "rolebinding", self.orders.name)
        self.node.kill_hosts("orders-shoal-")
        self.orders.delete_pods("--all")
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


def needs():
    node.needs()
    requirements.check()
    tools.helm()
    tools.prometheus()


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs)
