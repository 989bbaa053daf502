"""What the tests on a real Kubernetes share. A test file imports setUpModule, which starts the node."""

import contextlib
import json
import pathlib
import re
import tempfile
import unittest

import tools
import bare_debian
import node
import requirements
import topics
from broker import Broker
from load import Load
from release import Release

PARTITIONS = 12
DURABLE = 'request_window = "1h"\n'  # the clients retry for as long as a fault lasts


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
        return text.replace("[types.aircraft]\n", f"[types.aircraft]\n{type_keys}\n")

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


def needs():
    node.needs()
    requirements.check()
    tools.helm()
    tools.prometheus()
