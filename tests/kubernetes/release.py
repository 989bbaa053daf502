"""A Helm release of the chart on the node, and clients of its ingress."""

import base64
import contextlib
import http.client
import json
import socket
import ssl

import tools
from waiting import wait_until

INGRESS_PORT = 8443


class Client:
    """Verifies the certificate for `name`, and keeps its connection. Not thread safe."""

    def __init__(self, address, name, certificate, token):
        self.address, self.name, self.connection = address, name, None
        self.tls = ssl.create_default_context(cadata=certificate)
        self.headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}

    def request(self, method, path, body=None, headers=None):
        """The status and the body, or 0 and the error."""
        try:
            if self.connection is None:
                self.connection = http.client.HTTPConnection(self.name, INGRESS_PORT)
                self.connection.auto_open = False
                plain = socket.create_connection((self.address, INGRESS_PORT), timeout=20)
                self.connection.sock = self.tls.wrap_socket(plain, server_hostname=self.name)
            self.connection.request(method, path, body, self.headers | (headers or {}))
            response = self.connection.getresponse()
            result = response.status, response.read().decode()
            if response.will_close:
                self.close()
            return result
        except (OSError, http.client.HTTPException) as error:
            self.close()
            return 0, repr(error)

    def close(self):
        if self.connection:
            self.connection.close()
        self.connection = None


def is_ready(pod):
    conditions = {each["type"]: each["status"] for each in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


class Release:
    def __init__(self, node, namespace, release):
        self.node, self.namespace, self.release = node, namespace, release
        self.name = f"{release}-shoal"

    def kubectl(self, *arguments, **options):
        return self.node.run("kubectl", "--namespace", self.namespace, *arguments, **options)

    def helm(self, verb, *arguments, **options):
        return self.node.run("helm", "--namespace", self.namespace, verb, self.release, *arguments, **options)

    def install(self, values):
        """Returns the notes."""
        return self.helm("install", tools.CHART, "--values", "-", input=json.dumps(values))

    def upgrade(self, **values):
        self.helm("upgrade", tools.CHART, "--reuse-values", "--values", "-", input=json.dumps(values))

    def uninstall(self):
        self.helm("uninstall", "--ignore-not-found")
        self.wait(lambda: not self.pods(), "the pods are gone")

    def get(self, *arguments):
        return json.loads(self.kubectl("get", *arguments, "--output", "json"))

    def pods(self):
        selector = f"app.kubernetes.io/name=shoal,app.kubernetes.io/instance={self.release}"
        return {pod["metadata"]["name"]: pod for pod in self.get("pods", "--selector", selector)["items"]}

    def delete_pods(self, *arguments):
        """Waits until they are gone. kubectl's own wait can mistake a replacement for the deleted pod."""
        before = self.pods()
        names = self.kubectl("delete", "pod", *arguments, "--wait=false", "--output=name").split()
        deleted = {before[name.removeprefix("pod/")]["metadata"]["uid"] for name in names}

        def are_gone():
            return deleted.isdisjoint(pod["metadata"]["uid"] for pod in self.pods().values())

        self.wait(are_gone, "the deleted pods are gone")

    def pod_address(self, ordinal):
        return self.pods().get(f"{self.name}-{ordinal}", {}).get("status", {}).get("podIP")

    def restarts(self):
        """{pod: how often its host has been restarted}"""
        statuses = {name: pod["status"].get("containerStatuses", []) for name, pod in self.pods().items()}
        return {name: sum(each["restartCount"] for each in status) for name, status in statuses.items()}

    def secret(self, kind):
        name = f"{self.name}-{kind}"
        self.wait(lambda: self.kubectl("get", "secret", name, "--ignore-not-found"), f"{name} is generated")
        data = self.get("secret", name)["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def job_log(self, role):
        """Of the newest pod with this role, or "" if it has none yet."""
        selector = f"app.kubernetes.io/name=shoal-{role},app.kubernetes.io/instance={self.release}"
        pods = self.get("pods", "--selector", selector, "--sort-by=.metadata.creationTimestamp")["items"]
        names = [pod["metadata"]["name"] for pod in pods[-1:]]
        logs = (log for name in names for log in self.node.folder.glob(f"log/pods/*_{name}_*/*/*.log"))
        return "".join(log.read_text() for log in logs)

    def client(self, holder, address=None):
        """A client of the Service, or of the pod at `address`."""
        address = address or self.get("service", self.name)["spec"]["clusterIP"]
        token = self.secret("tokens")[f"{holder}.token"].strip()
        return Client(address, f"{self.name}.{self.namespace}.svc", self.secret("tls")["ca.crt"], token)

    def request(self, holder, method, path, body=None, address=None):
        with contextlib.closing(self.client(holder, address)) as client:
            return client.request(method, path, body)

    def document(self, path):
        """The JSON response, or None."""
        status, text = self.request("prometheus", "GET", path)
        return json.loads(text) if status == 200 else None

    def wait(self, condition, what):
        return wait_until(condition, lambda: f"{what}\n{self.describe()}", seconds=300, every=1)

    def describe(self):
        parts = [self.kubectl("get", "pods", "--output", "wide"), self.kubectl("get", "events")[-2000:]]
        for log in sorted(self.node.folder.glob(f"log/pods/{self.namespace}_{self.name}-*/*/*.log")):
            parts.append(f"==> {log} <==\n{log.read_text()[-2500:]}")
        return "\n".join(parts)

    def settle(self, count):
        """Waits until so many up-to-date pods are ready, are the only members, and have no health issue."""

        def is_settled():
            stateful_set, pods = self.get("statefulset", self.name), self.pods()
            status = stateful_set["status"]
            if status.get("observedGeneration") != stateful_set["metadata"]["generation"]:
                return False
            revisions = {pod["metadata"]["labels"]["controller-revision-hash"] for pod in pods.values()}
            if len(pods) != count or revisions != {status["updateRevision"]}:
                return False
            if not all(map(is_ready, pods.values())):
                return False
            wanted = sorted((name, f"{pod['status']['podIP']}:25520", "Up") for name, pod in pods.items())
            found = sorted((each["name"], each["address"], each["status"]) for each in self.members())
            return found == wanted and (self.document("/v1/status") or {}).get("healthy")

        self.wait(is_settled, f"{count} pods are one healthy cluster")

    def members(self):
        return (self.document("/v1/cluster") or {}).get("members", [])
