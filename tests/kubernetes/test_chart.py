"""Goal: the chart refuses wrong values by name, and renders the right manifests for the others. Method: `helm
template`, whose output is parsed. promtool tests the rendered alerts."""

import json
import pathlib
import re
import shutil
import tempfile
import tomllib
import unittest

import yaml

import tools
import requirements

BROKERS = {"kafka": {"bootstrapServers": "kafka:9092"}}
OPTIONS = {name: {"enabled": True} for name in ("monitoring", "networkPolicy")}
OPTIONS["autoscaling"] = {"enabled": True, "prometheusUrl": "http://prometheus:9090"}
OPTIONS["application"] = {"file": "[types.a]", "allow": ["reset"], "modules": {"image": "modules:1"}}
OPTIONS["export"] = {"schedule": "0 3 * * *", "copy": {"command": ["true"]}}
OWN_SECRETS = {"existingSecrets": {"keys": "my-keys", "tokens": "my-tokens", "tls": "my-tls"}}
DIGEST = "sha256:" + "a" * 64
EXTRA = {"apiVersion": "v1", "kind": "Endpoints", "metadata": {"name": "{{ .Release.Name }}-a"}}
CONVENTIONS = {
    "fullnameOverride": "fleet",
    "commonLabels": {"team": "cars", "app.kubernetes.io/name": "not-a-selector"},
    "image": {"tag": "1", "digest": DIGEST},
    "securityContext": {"readOnlyRootFilesystem": False, "capabilities": {"add": ["NET_BIND_SERVICE"]}},
    "probes": {"startup": {"failureThreshold": 900}},
    "topologySpreadConstraints": [{"topologyKey": "rack", "maxSkew": 2}],
    "extraObjects": [EXTRA, json.dumps(EXTRA).replace("-a", "-b")],
}


def render(values=None, namespace="shop", release="orders", helm=tools.HELM, chart=tools.CHART):
    """{(kind, name): object}"""
    command = [tools.helm(helm), "template", release, chart, "--namespace", namespace, "--values", "-"]
    objects = yaml.safe_load_all(tools.run(*command, input=json.dumps(BROKERS | (values or {}))))
    return {(each["kind"], each["metadata"]["name"]): each for each in objects if each}


def only(objects, kind):
    (found,) = (each for (its_kind, _), each in objects.items() if its_kind == kind)
    return found


def settings(objects):
    name = only(objects, "StatefulSet")["metadata"]["name"]
    return tomllib.loads(objects["ConfigMap", name]["data"]["shoal.toml"])


def pod_of(objects):
    return only(objects, "StatefulSet")["spec"]["template"]["spec"]


class Chart(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_linters(self):
        tools.run(tools.helm(), "lint", "--strict", tools.CHART, "--set", "kafka.bootstrapServers=kafka:9092")
        scripts = *tools.CHART.glob("scripts/*"), pathlib.Path(__file__).with_name("node.sh")
        tools.run("shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *scripts)

    def test_wrong_values_are_refused_by_name(self):
        for name, values in {
            "bootstrapServers": {"kafka": {}},
            "replicaCount": {"replicaCount": 3},
            "repo": {"image": {"repo": "shoal"}},
            "types": {"config": {"types": {}}},
            "shop": {"tokens": {"shop": ["everything"]}},
            "prometheusUrl": {"autoscaling": {"enabled": True}},
            "tokens.prometheus": {"monitoring": {"enabled": True}, "tokens": {"prometheus": []}},
            "tokens.deploy": {"application": OPTIONS["application"], "tokens": {"deploy": []}},
            "configMap": {"application": {"file": "#", "modules": {"image": "a", "configMap": "b"}}},
            "export.claim": {"export": {"schedule": "@daily"}},
            "config.journal": {"export": OPTIONS["export"], "config": {"journal": {"mode": "off"}}},
            "serviceAccount.name": {"serviceAccount": {"create": False}},
            "digest": {"image": {"digest": "latest"}},
            "httpGet": {"probes": {"liveness": {"httpGet": {}}}},
            "fullnameOverride": {"fullnameOverride": "a.b"},
            "config.ingress.bind": {"config": {"ingress": {"bind": ""}}},
            "config.cluster.bind": {"config": {"cluster": {"bind": "127.0.0.1:25520"}}},
            "config.cluster.advertise": {"config": {"cluster": {"advertise": "here:25520"}}},
            "config.node.shutdown_grace": {"config": {"node": {"shutdown_grace": 120}}},
            "config.ingress.tls": {"env": [{"name": "SHOAL_INGRESS__TLS", "value": "false"}]},
            "terminationGracePeriodSeconds": {"terminationGracePeriodSeconds": 25},
        }.items():
            # The message begins with a line that has the command.
            with self.subTest(name), self.assertRaisesRegex(AssertionError, rf"(?s)\n.*\b{name}\b"):
                render(values)

    def test_rendering_is_repeatable_also_with_the_oldest_helm(self):
        for values in (OPTIONS | CONVENTIONS, OWN_SECRETS):
            self.assertEqual(render(values), render(values))
            self.assertEqual(render(values), render(values, helm=tools.HELM_OLDEST))

    def test_another_application_makes_other_jobs_but_replaces_no_pod(self):
        before, after = (render({"application": {"file": text}}) for text in ("# 1", "# 2"))
        self.assertEqual(["Job", "Job"], [kind for kind, _ in after.keys() - before.keys()])
        self.assertEqual(only(before, "StatefulSet")["spec"], only(after, "StatefulSet")["spec"])

    def test_the_jobs_accept_the_additions_to_the_pods(self):
        values = OPTIONS | {"podLabels": {"mesh": "on"}, "jobs": {"podLabels": {"mesh": "off"}}}
        values["volumes"] = [{"name": name} for name in ("modules", "exports")]
        values["initContainers"] = [{"name": "modules", "volumeMounts": [{"name": "keys"}]}]
        for (kind, _), each in render(values).items():
            if kind not in ("StatefulSet", "Job", "CronJob"):
                continue
            pod = each["spec"].get("jobTemplate", each)["spec"]["template"]
            self.assertEqual(kind == "StatefulSet", pod["metadata"]["labels"]["mesh"] == "on")
            containers = pod["spec"]["initContainers"] + pod["spec"]["containers"]
            volumes = [volume["name"] for volume in pod["spec"]["volumes"]]
            for names in (volumes, [container["name"] for container in containers]):
                self.assertCountEqual(set(names), names)
            mounts = {mount["name"] for container in containers for mount in container["volumeMounts"]}
            self.assertLessEqual(mounts - {"data"}, set(volumes))  # that of a host is a claim

    def test_no_container_that_runs_modules_can_call_the_api(self):
        pod = pod_of(render(OPTIONS))
        self.assertFalse(pod["automountServiceAccountToken"])
        self.assertNotIn("api", [mount["name"] for mount in pod["containers"][0]["volumeMounts"]])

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

    def test_existing_secrets_replace_the_generated_ones(self):
        objects = render(OPTIONS | OWN_SECRETS)
        self.assertNotIn("secrets", json.dumps(only(objects, "Role")))
        self.assertNotRegex(json.dumps(list(objects.values())), "orders-shoal-(keys|tokens|tls)")

    def test_additions_reach_the_pod(self):
        pod_values = {"nodeSelector": {"pool": "a"}, "tolerations": [{"key": "b"}], "priorityClassName": "c"}
        pod_values["affinity"] = {"nodeAffinity": {}}
        lists = {name: [{"name": name}] for name in ("env", "volumeMounts", "volumes", "initContainers")}
        account = {"serviceAccount": {"name": "cloud", "annotations": {"role": "d"}}}
        objects = render(pod_values | lists | account)
        pod = pod_of(objects)
        self.assertEqual(pod_values, {name: pod[name] for name in pod_values})
        for name in lists:
            self.assertIn({"name": name}, (pod | pod["containers"][0])[name])
        self.assertEqual("cloud", pod["serviceAccountName"])
        self.assertEqual({"role": "d"}, objects["ServiceAccount", "cloud"]["metadata"]["annotations"])

    def test_the_grace_period_outlasts_a_shutdown(self):
        def seconds(grace=None, drain=None, **values):
            config = {"node": {"shutdown_grace": grace}, "ingress": {"drain_period": drain}}
            return pod_of(render(values | {"config": config}))["terminationGracePeriodSeconds"]

        reference = tomllib.loads((tools.ROOT / "configs/reference.toml").read_text())
        defaults = reference["node"]["shutdown_grace"], reference["ingress"]["drain_period"]
        self.assertEqual((40, 40), (seconds(), seconds(*defaults)))
        self.assertEqual((140, 137, 15), (seconds("120s"), seconds("2m", "1001ms"), seconds("0s", "0s")))
        self.assertEqual(2_000_000, seconds("1d", terminationGracePeriodSeconds=2_000_000))

    def test_ports_and_probes_follow_the_config(self):
        config = {"cluster": {"bind": "0.0.0.0:7000"}, "ingress": {"bind": "[::]:8080", "tls": False}}
        objects = render(OPTIONS | OWN_SECRETS | {"config": config})
        self.assertNotRegex(json.dumps(list(objects.values())), r'(?i)25520|8443|"https"|tlsConfig')
        host = pod_of(objects)["containers"][0]
        ports = {port["name"]: port["containerPort"] for port in host["ports"]}
        self.assertEqual({"cluster": 7000, "http": 8080}, ports)
        probe = host["readinessProbe"]["httpGet"]
        self.assertEqual({"path": "/readyz", "port": "http", "scheme": "HTTP"}, probe)
        self.assertEqual(["orders-shoal-members:7000"], settings(objects)["cluster"]["seeds"])
        rules = only(objects, "NetworkPolicy")["spec"]["ingress"]
        self.assertEqual([[{"port": 7000}], [{"port": 8080}]], [rule["ports"] for rule in rules])

    def test_the_usual_values_of_other_charts(self):
        objects = render(OPTIONS | CONVENTIONS)
        for name in ("orders-a", "orders-b"):
            del objects["Endpoints", name]
        stateful_set, pod = only(objects, "StatefulSet")["spec"], pod_of(objects)
        for each in (*objects.values(), stateful_set["template"]):
            self.assertRegex(each["metadata"].get("name", "fleet"), "^fleet")
            labels = each["metadata"]["labels"]
            self.assertEqual(("cars", "shoal"), (labels["team"], labels["app.kubernetes.io/name"]))
        plain = render()
        for fixed in ("selector", "volumeClaimTemplates"):
            self.assertEqual(only(plain, "StatefulSet")["spec"][fixed], stateful_set[fixed])
        self.assertEqual(settings(plain)["journal"], settings(objects)["journal"])
        capabilities = {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}
        security = CONVENTIONS["securityContext"] | {"capabilities": capabilities}
        for container in pod["containers"] + pod["initContainers"]:
            self.assertEqual(f"localhost/shoal:1@{DIGEST}", container["image"])
            self.assertEqual(security | {"allowPrivilegeEscalation": False}, container["securityContext"])
        probe = pod["containers"][0]["startupProbe"]
        self.assertEqual((900, 2), (probe["failureThreshold"], probe["periodSeconds"]))
        spread = CONVENTIONS["topologySpreadConstraints"][0] | {"labelSelector": stateful_set["selector"]}
        self.assertEqual([spread], pod["topologySpreadConstraints"])

    def test_aliases_in_a_parent_chart_are_separate_clusters(self):
        """The chart's version is as Flux writes it."""
        chart = shutil.copytree(tools.CHART, self.folder / "charts/shoal")
        about = yaml.safe_load((chart / "Chart.yaml").read_text()) | {"version": "1.0.0+abc"}
        (chart / "Chart.yaml").write_text(yaml.dump(about))
        aliases = "cars", "vans", "off"
        each = {"name": "shoal", "version": about["version"]}
        dependencies = [each | {"alias": name, "condition": f"{name}.enabled"} for name in aliases]
        parent = about | {"name": "all", "dependencies": dependencies}
        (self.folder / "Chart.yaml").write_text(yaml.dump(parent))
        values = {name: BROKERS | {"enabled": name != "off", "fullnameOverride": name} for name in aliases}
        objects = render(values | {"global": {"region": "north"}}, chart=self.folder)
        self.assertNotIn(("StatefulSet", "off"), objects)
        for name in aliases[:2]:
            own = {key: value for key, value in objects.items() if key[1] == name}
            self.assertEqual(f"shoal.shop.{name}.journal-", settings(own)["journal"]["kafka_topic_prefix"])
            self.assertEqual(name, only(own, "Service")["spec"]["selector"]["app.kubernetes.io/instance"])
            self.assertEqual(f"{name}-1.0.0_abc", only(own, "Service")["metadata"]["labels"]["helm.sh/chart"])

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
        (self.folder / "alerts.yaml").write_text(yaml.dump({"groups": rules["groups"][:1]}))
        tests = (tools.ROOT / "deploy/prometheus/alerts-test.yaml").read_text()
        (self.folder / "test.yaml").write_text(re.sub(r'(job(="|: )shoal)\b', r"\1.shop.orders", tests))
        tools.run("promtool", "test", "rules", "test.yaml", cwd=self.folder)

    def test_an_alert_fires_without_a_recent_export(self):
        _, group = only(render(OPTIONS), "PrometheusRule")["spec"]["groups"]
        (self.folder / "alerts.yaml").write_text(yaml.dump({"groups": [group]}))

        def case(fires, **times_hours):
            """At the hour 30."""
            labels = '{namespace="shop", cronjob="orders-shoal-export"}'
            series = [
                {"series": f"kube_cronjob_{name}{labels}", "values": f"{hours * 3600}+0x1800"}
                for name, hours in times_hours.items()
            ]
            check = {"expr": 'count(ALERTS{alertstate="firing"}) or vector(0)', "eval_time": "30h"}
            check["exp_samples"] = [{"value": int(fires)}]
            return {"interval": "1m", "input_series": series, "promql_expr_test": [check]}

        cases = [case(hours < 4, created=0, status_last_successful_time=hours) for hours in (3, 5)]
        cases += [case(True, created=3), case(False, created=5), case(True)]
        (self.folder / "test.yaml").write_text(yaml.dump({"rule_files": ["alerts.yaml"], "tests": cases}))
        tools.run("promtool", "test", "rules", "test.yaml", cwd=self.folder)


def needs():
    tools.helm()
    tools.helm(tools.HELM_OLDEST)


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs)
