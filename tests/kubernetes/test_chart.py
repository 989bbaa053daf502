"""Goal: the chart refuses wrong values by name, and renders the right manifests for the others. Method: `helm
template`, whose output is parsed. promtool tests the rendered alerts."""

import base64
import json
import pathlib
import re
import tempfile
import tomllib
import unittest

import yaml

import tools
import requirements

BROKERS = {"kafka": {"bootstrapServers": "kafka:9092"}}
OPTIONS = {name: {"enabled": True} for name in ("monitoring", "networkPolicy")}
OPTIONS["autoscaling"] = {"enabled": True, "prometheusUrl": "http://prometheus:9090"}
OWN_SECRETS = {"existingSecrets": {"keys": "my-keys", "tokens": "my-tokens", "tls": "my-tls"}}


def render(values=None, namespace="shop", release="orders", helm=tools.HELM):
    """{(kind, name): object}"""
    command = [tools.helm(helm), "template", release, tools.CHART, "--namespace", namespace, "--values", "-"]
    objects = yaml.safe_load_all(tools.run(*command, input=json.dumps(BROKERS | (values or {}))))
    return {(each["kind"], each["metadata"]["name"]): each for each in objects if each}


def only(objects, kind):
    (found,) = (each for (its_kind, _), each in objects.items() if its_kind == kind)
    return found


def settings(objects):
    return tomllib.loads(only(objects, "ConfigMap")["data"]["shoal.toml"])


class Chart(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_linters(self):
        tools.run(tools.helm(), "lint", "--strict", tools.CHART, "--set", "kafka.bootstrapServers=kafka:9092")
        tools.run("shellcheck", tools.CHART / "prepare.sh", pathlib.Path(__file__).with_name("node.sh"))

    def test_wrong_values_are_refused_by_name(self):
        for name, values in {
            "bootstrapServers": {"kafka": {}},
            "replicaCount": {"replicaCount": 3},
            "repo": {"image": {"repo": "shoal"}},
            "types": {"config": {"types": {}}},
            "shop": {"tokens": {"shop": ["everything"]}},
            "prometheusUrl": {"autoscaling": {"enabled": True}},
            "tokens.prometheus": {"monitoring": {"enabled": True}, "tokens": {"prometheus": []}},
        }.items():
            # The message begins with a line that has the command.
            with self.subTest(name), self.assertRaisesRegex(AssertionError, rf"(?s)\n.*\b{name}\b"):
                render(values)

    def test_the_oldest_helm_renders_the_same(self):
        values = OPTIONS | OWN_SECRETS
        self.assertEqual(render(values), render(values, helm=tools.HELM_OLDEST))
        self.assertEqual(render().keys(), render(helm=tools.HELM_OLDEST).keys())

    def test_each_release_has_its_own_cluster_name_and_journal(self):
        places = [("a-b", "c"), ("a", "b-c"), ("n" * 63, "one"), ("n" * 63, "two")]
        configs = [settings(render(None, *place)) for place in places]
        self.assertEqual(4, len({config["cluster"]["name"] for config in configs}))
        self.assertEqual(4, len({config["journal"]["kafka_topic_prefix"] for config in configs}))
        self.assertEqual(64, max(len(config["cluster"]["name"]) for config in configs))

    def test_config_overrides_and_adds_settings_of_all_types(self):
        config = {"node": {"accept_modules": False, "lanes": 4}, "cluster": {"roles": ["a", 'b"<']}}
        config["kafka"] = {"client": {"message.max.bytes": 10_000_000}}
        objects = render({"config": config})
        found = settings(objects)
        self.assertLessEqual(config["node"].items(), found["node"].items())
        self.assertEqual(config["cluster"]["roles"], found["cluster"]["roles"])
        self.assertEqual("10000000", repr(found["kafka"]["client"]["message"]["max"]["bytes"]))
        self.assertEqual("kafka:9092", found["kafka"]["bootstrap_servers"])
        self.assertNotIn("SHOAL_NODE__LANES", json.dumps(objects["StatefulSet", "orders-shoal"]))

    def test_the_certificate_has_all_names_of_the_service(self):
        secret = render({"tls": {"extraNames": ["shoal.example"]}})["Secret", "orders-shoal-tls"]
        certificate = base64.b64decode(secret["data"]["tls.crt"]).decode()
        text = tools.run("openssl", "x509", "-noout", "-ext", "subjectAltName", input=certificate)
        names = [f"orders-shoal{suffix}" for suffix in ("", ".shop", ".shop.svc", ".shop.svc.cluster.local")]
        self.assertCountEqual([*names, "localhost", "shoal.example"], re.findall(r"DNS:([\w.-]+)", text))

    def test_existing_secrets_replace_the_generated_ones(self):
        objects = render(OPTIONS | OWN_SECRETS)
        self.assertNotIn("Secret", [kind for kind, _ in objects])
        self.assertNotRegex(json.dumps(list(objects.values())), "orders-shoal-(keys|tokens|tls)")

    def test_additions_reach_the_pod(self):
        pod_values = {"nodeSelector": {"pool": "a"}, "tolerations": [{"key": "b"}], "priorityClassName": "c"}
        pod_values["affinity"] = {"nodeAffinity": {}}
        lists = {name: [{"name": name}] for name in ("env", "volumeMounts", "volumes", "initContainers")}
        account = {"serviceAccount": {"name": "cloud", "annotations": {"role": "d"}}}
        objects = render(pod_values | lists | account)
        pod = only(objects, "StatefulSet")["spec"]["template"]["spec"]
        self.assertEqual(pod_values, {name: pod[name] for name in pod_values})
        for name in lists:
            self.assertIn({"name": name}, (pod | pod["containers"][0])[name])
        self.assertEqual("cloud", pod["serviceAccountName"])
        self.assertEqual({"role": "d"}, objects["ServiceAccount", "cloud"]["metadata"]["annotations"])

    def test_the_autoscaler_owns_the_replicas_and_reads_the_lag_of_its_job(self):
        objects = render(OPTIONS)
        self.assertNotIn("replicas", only(objects, "StatefulSet")["spec"])
        query = only(objects, "ScaledObject")["spec"]["triggers"][0]["metadata"]["query"]
        metric, job = re.search(r'(\w+)\{job="(.*)"\}', query).groups()
        self.assertIn(f"`{metric}`", (tools.ROOT / "docs/reference/metrics.md").read_text())
        relabelings = only(objects, "PodMonitor")["spec"]["podMetricsEndpoints"][0]["relabelings"]
        self.assertIn({"action": "replace", "targetLabel": "job", "replacement": job}, relabelings)

    def test_the_alerts_fire_only_for_their_own_release(self):
        rules = only(render(OPTIONS), "PrometheusRule")["spec"]
        for rule in rules["groups"][0]["rules"]:
            self.assertNotRegex(rule["expr"], r'\b(shoal_\w+|process_\w+|up)\b(?!\{job="shoal.shop.orders")')
        (self.folder / "alerts.yaml").write_text(yaml.dump(rules))
        tests = (tools.ROOT / "deploy/prometheus/alerts-test.yaml").read_text()
        (self.folder / "test.yaml").write_text(re.sub(r'(job(="|: )shoal)\b', r"\1.shop.orders", tests))
        tools.run("promtool", "test", "rules", "test.yaml", cwd=self.folder)


def needs():
    tools.helm()
    tools.helm(tools.HELM_OLDEST)


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs)
