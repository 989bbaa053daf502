"""Goal: every query of the Grafana dashboard gives values, and the alerts see a real fault. Method: a real
Prometheus scrapes the pods with deploy/prometheus/prometheus.yaml, while flights come in and a node fails."""

import json
import math
import re
import shutil
import time
import urllib.parse
import urllib.request

import yaml

from pod_case import PodCase, main
import child
from stateful_set import ROOT

PROMETHEUS = "127.0.0.1:9090"
VARIABLES = {"$job": "shoal", "$host": ".*", "$__rate_interval": "10s"}


def api(path, **parameters):
    """The data of Prometheus' response, or None while it starts."""
    try:
        url = f"http://{PROMETHEUS}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
            return json.load(response)["data"]
    except OSError:
        return None


def expand(query):
    return re.sub(r"\$\w+", lambda match: VARIABLES[match[0]], query)


class Dashboard(PodCase):
    rows = 20_000

    def start_prometheus(self):
        folder, files = self.set.folder, ROOT / "deploy" / "prometheus"
        config = yaml.safe_load((files / "prometheus.yaml").read_text())
        (job,) = config["scrape_configs"]
        (for_pods,) = yaml.safe_load((files / "kubernetes.yaml").read_text())["scrape_configs"]
        job.update(scrape_interval="2s", tls_config=for_pods["tls_config"])
        job["static_configs"] = [
            {"targets": [f"{pod.ip}:{pod.ports['https']}"], "labels": {"host": pod.name}}
            for pod in self.set.pods.values()
        ]
        config["global"] = {"evaluation_interval": "1s"}
        (folder / "prometheus.yaml").write_text(yaml.dump(config))
        shutil.copy(files / "alerts.yaml", folder)
        shutil.copy(self.set.secrets / "prometheus.token", folder / job["authorization"]["credentials_file"])
        shutil.copy(self.set.secrets / "tls.crt", folder / job["tls_config"]["ca_file"])
        options = ["--config.file=prometheus.yaml", "--storage.tsdb.path=tsdb"]
        command = ["prometheus", *options, f"--web.listen-address={PROMETHEUS}"]
        process = child.start(command, folder / "prometheus.log", cwd=folder)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def legends_of(self, target):
        """The legends of the series that have had a number."""
        data = api("query_range", query=expand(target["expr"]), start=self.began, end=time.time(), step=1)
        return [
            target["legendFormat"].replace("{{", "{").replace("}}", "}").format(**each["metric"])
            for each in (data or {}).get("result", [])
            if any(math.isfinite(float(value)) for _, value in each["values"])
        ]

    def active_alerts(self):
        return {alert["labels"]["alertname"]: alert for alert in api("alerts")["alerts"]}

    def test_all_queries_give_values(self):
        dashboard = json.loads((ROOT / "deploy" / "grafana" / "dashboard.json").read_text())
        self.deploy()
        self.began = time.time()
        self.start_prometheus()
        healthy = {"expr": "sum(rate(process_cpu_seconds_total[10s]) > bool 0) == 3", "legendFormat": ""}
        self.set.wait(lambda: self.legends_of(healthy), "Prometheus scrapes three hosts")
        self.set.wait(lambda: not self.active_alerts(), "a healthy cluster has no alert")

        with self.feeding("flights", next(self.portions(1)), seconds=20):
            self.summary(self.set.pods[0], "N14228")
            self.set.pods[2].place.silence()
            for name in ("ShoalHostDown", "ShoalMemberUnreachable", "ShoalRecordsRejected"):
                self.set.wait(lambda name=name: name in self.active_alerts(), f"{name} is active")
        alert = self.active_alerts()["ShoalRecordsRejected"]
        self.assertEqual("shoal why aircraft", alert["annotations"]["command"])
        # The pods have no timed type, so the queries of the last row only have to be valid.
        timed = [panel["title"] for panel in dashboard["panels"]].index("Event time")
        for panel in dashboard["panels"][timed + 1 :]:
            for target in panel["targets"]:
                self.assertIsNotNone(api("query", query=expand(target["expr"])), target["expr"])
        for panel in dashboard["panels"][:timed]:
            for target in panel.get("targets", []):
                self.set.wait(lambda target=target: self.legends_of(target), target["expr"], 30)
        for variable in dashboard["templating"]["list"][1:]:
            series, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
            self.assertTrue(api(f"label/{label}/values", **{"match[]": expand(series)}), variable["name"])
        for rule in api("rules")["groups"][0]["rules"]:
            self.assertEqual("ok", rule["health"], rule)


if __name__ == "__main__":
    main()
