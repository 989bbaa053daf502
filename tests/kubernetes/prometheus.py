"""A real Prometheus that discovers and scrapes a release's pods with deploy/prometheus/kubernetes.yaml."""

import json
import math
import re
import shutil
import time
import urllib.parse
import urllib.request

import yaml

import tools
import child

ADDRESS = "127.0.0.1:9090"
FILES = tools.ROOT / "deploy" / "prometheus"
VARIABLES = {"$job": "shoal", "$host": ".*", "$__rate_interval": "10s"}


def expand(query):
    """Replaces the variables of the Grafana dashboard."""
    return re.sub(r"\$\w+", lambda match: VARIABLES[match[0]], query)


class Prometheus:
    def __init__(self, release, folder):
        config = yaml.safe_load((FILES / "kubernetes.yaml").read_text())
        config["global"] = {"evaluation_interval": "1s"}
        (job,) = config["scrape_configs"]
        job["scrape_interval"] = "2s"
        job["kubernetes_sd_configs"][0]["kubeconfig_file"] = release.node.environment["KUBECONFIG"]
        (folder / "prometheus.yaml").write_text(yaml.dump(config))
        shutil.copy(FILES / "alerts.yaml", folder)
        token = release.secret("tokens")["prometheus.token"]
        (folder / job["authorization"]["credentials_file"]).write_text(token)
        (folder / job["tls_config"]["ca_file"]).write_text(release.secret("tls")["ca.crt"])
        command = [tools.prometheus(), "--config.file=prometheus.yaml", f"--web.listen-address={ADDRESS}"]
        self.process = child.start(command, folder / "prometheus.log", cwd=folder, env={})
        self.began = time.time()

    def close(self):
        self.process.kill()
        self.process.wait()

    def api(self, path, **parameters):
        """The data of the response, or None if Prometheus is starting or refuses the request."""
        try:
            url = f"http://{ADDRESS}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
                return json.load(response)["data"]
        except OSError:
            return None

    def legends_of(self, target):
        """The legends of the series of a dashboard's target that have had a number."""
        query = expand(target["expr"])
        data = self.api("query_range", query=query, start=self.began, end=time.time(), step=1)
        return [
            target["legendFormat"].replace("{{", "{").replace("}}", "}").format(**each["metric"])
            for each in (data or {}).get("result", [])
            if any(math.isfinite(float(value)) for _, value in each["values"])
        ]

    def active_alerts(self):
        return {alert["labels"]["alertname"]: alert for alert in self.api("alerts")["alerts"]}
