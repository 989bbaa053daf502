"""Goal: values in Git suffice to run, upgrade, back up and restore a service. Method: the manual's scripts
run on a real Kubernetes, while flights come from a real broker and from clients of the Service."""

import fcntl
import json
import re
import unittest

import tools
import requirements
from kubernetes_case import KubernetesCase, needs, setUpModule  # noqa: F401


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


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs)
