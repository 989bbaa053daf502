"""Goal: the files in deploy/ refer only to metrics and labels that exist, and to the current version. Method:
they are compared with the reference page of the metrics, which is generated from the code."""

import json
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
DEPLOY = ROOT / "deploy"
ALERTS = (DEPLOY / "prometheus" / "alerts.yaml").read_text()
LABELS_OF_SCRAPER = {"job", "host"}


def known_metrics():
    """{name: its labels}"""
    page = (ROOT / "docs" / "reference" / "metrics.md").read_text()
    metrics = {"up": set()}
    for name, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \|(.*?)\|", page, re.M):
        metrics[name + ("_bucket" if kind == "histogram" else "")] = set(re.findall(r"\w+", labels))
    return metrics


def queries():
    dashboard = json.loads((DEPLOY / "grafana" / "dashboard.json").read_text())
    targets = [target for panel in dashboard["panels"] for target in panel.get("targets", [])]
    return [target["expr"] for target in targets] + re.findall(r"expr: (.*)", ALERTS)


class Names(unittest.TestCase):
    def test_metrics_and_labels_exist(self):
        known = known_metrics()
        for query in queries():
            metrics = re.findall(r"\b(?:shoal_\w+|process_\w+|up)\b", query)
            self.assertTrue(metrics, query)
            self.assertEqual([], [name for name in metrics if name not in known], query)
            grouped = re.findall(r"\w+", " ".join(re.findall(r"by \((.*?)\)", query)))
            labels = {*grouped, *re.findall(r'(\w+)=~?"', query)} - LABELS_OF_SCRAPER
            for name in metrics[:1]:
                self.assertLessEqual(labels, known[name], query)

    def test_each_alert_names_a_command_and_is_tested_and_documented(self):
        names = re.findall(r"alert: (\w+)", ALERTS)
        self.assertEqual(len(names), ALERTS.count('command: "shoal why'))
        tests = (DEPLOY / "prometheus" / "alerts-test.yaml").read_text()
        self.assertEqual(names, re.findall(r"- alertname: (\w+)", tests))
        page = (ROOT / "docs" / "operations" / "monitoring.md").read_text()
        self.assertEqual(names, re.findall(r"^\| `(Shoal\w+)`", page, re.M))

    def test_the_chart_and_its_image_have_the_version_of_the_project(self):
        version = re.search(r"project\(shoal VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        chart = (DEPLOY / "helm" / "Chart.yaml").read_text()
        self.assertIn(f"\nversion: {version}\nappVersion: {version}\n", chart)

    def test_the_chart_has_a_default_for_each_value_of_its_schema(self):
        schema = json.loads((DEPLOY / "helm" / "values.schema.json").read_text())
        defaults = re.findall(r"^(\w+):", (DEPLOY / "helm" / "values.yaml").read_text(), re.M)
        self.assertCountEqual(schema["properties"], [*defaults, "global", "enabled"])


if __name__ == "__main__":
    unittest.main()
