"""Goal: tools that others wrote accept the OpenAPI documents, and work with the host that serves them.
Method: openapi-spec-validator, openapi-python-client and Schemathesis, in the versions of requirements.txt,
run against an ingress with TLS and a token. Only a long run installs and runs them."""

import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "ingress"))

from ingress_host import Credentials, Ingress  # noqa: E402
from requirements import fetched, main_guard  # noqa: E402
from shoal_host import AIRCRAFT_MODULE, SHOAL, Host  # noqa: E402

GUIDE = HERE.parents[2] / "docs/guide/openapi.md"
MODULES = pathlib.Path(os.environ["SHOAL_TEST_MODULES"])
CONFORMANCE = [
    "status_code_conformance",
    "content_type_conformance",
    "response_headers_conformance",
    "response_schema_conformance",
]
ECHO = """
from shapes_client import AuthenticatedClient
from shapes_client.api.shapes import shapes_json, shapes_msgpack, shapes_numbers
from shapes_client.models import Everything, Problem

client = AuthenticatedClient(url, token)
sent = {
    "must": True, "i8": -128, "i32": 1, "i64": -(2**63), "u16": 2, "u64": 2**64 - 1, "real": 0.5,
    "wide": 0.1, "text": "é", "phase": "in-flight", "level": 1, "problem": {"what": "fog", "$ref": 3},
    "next": None, "list": [None, 1.5], "set": ["a"], "by_text": {"a": [1]}, "by_number": {"-1": True},
    "by_phase": {"boarding": 4}, "tree": {"branches": [{"branches": []}]},
}
for operation in (shapes_json, shapes_msgpack):
    reply = operation.sync("a/b c", client=client, body=Everything.from_dict(sent))
    assert isinstance(reply, Everything) and reply.to_dict() == sent, reply
assert shapes_numbers.sync("1", client=client, body=[1, 2]) == [1, 2]
refusal = shapes_numbers.sync("1", client=client, body=[40_000])
assert isinstance(refusal, Problem) and refusal.status == 400, refusal
refusal = shapes_numbers.sync("1", client=AuthenticatedClient(url, "wrong"), body=[])
assert isinstance(refusal, Problem) and refusal.status == 401, refusal
"""


def tools():
    """The folder of the tools' programs, in a virtual environment below build/. Raises Missing."""
    requirements = HERE / "requirements.txt"
    name = "openapi-tools-" + hashlib.sha256(requirements.read_bytes()).hexdigest()[:8]
    script = '"$0" -m venv "$1" && "$1/bin/pip" install --quiet --requirement "$2"'
    return fetched(name, lambda folder: ["sh", "-c", script, sys.executable, folder, requirements]) / "bin"


class PublicTools(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.tools = tools()
        modules = [AIRCRAFT_MODULE, str(MODULES / "shapes.so"), str(MODULES / "good.so")]
        cls.credentials = cls.enterClassContext(Credentials())
        cls.token = cls.credentials.add_token("shop", "call:aircraft", "call:shapes")
        cls.ingress = Ingress(cls.credentials)
        tables = {
            "ingress": cls.ingress.table,
            "modules": [{"path": path} for path in modules],
            "types.aircraft": {"durability": "state", "shards": 2},
        }
        cls.host = cls.enterClassContext(Host(tables)).start_ready()

    def run_tool(self, *words):
        """Returns the tool's output. It runs in the host's folder, and trusts the host's certificate."""
        environment = {**os.environ, "PATH": f"{self.tools}:{os.environ['PATH']}", "no_proxy": "*"}
        for variable in ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE"):
            environment[variable] = str(self.credentials.certificate_file)
        done = subprocess.run(
            words, cwd=self.host.folder, env=environment, text=True, check=False,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )
        self.assertEqual(0, done.returncode, f"{done.stdout}\n{self.host.log()}")
        return done.stdout

    def save(self, name, text):
        (self.host.folder / name).write_text(text, encoding="utf-8")
        return name

    def save_served(self, path):
        code, text = self.host.get(path)
        self.assertEqual(200, code, text)
        return self.save("served.json", text)

    def generate(self, name, module):
        self.save(f"{name}.json", self.run_tool(SHOAL, "module", "openapi", module))
        words = "--path", f"{name}.json", "--meta", "none", "--output-path", f"{name}_client"
        self.run_tool("openapi-python-client", "generate", *words, "--fail-on-warning")

    def run_client(self, source):
        return self.run_tool("python", "-c", f"url, token = {self.ingress.url!r}, {self.token!r}\n{source}")

    def test_the_validator_accepts_every_document(self):
        self.run_tool("openapi-spec-validator", self.save_served("/v1/openapi.json"))
        self.run_tool("openapi-spec-validator", self.save_served("/v1/call/good/openapi.json"))
        for module in (AIRCRAFT_MODULE, MODULES / "shapes.so"):
            printed = self.run_tool(SHOAL, "module", "openapi", module)
            self.run_tool("openapi-spec-validator", self.save("printed.json", printed))

    def test_the_client_of_the_guide_calls_each_message_of_aircraft(self):
        self.generate("aircraft", AIRCRAFT_MODULE)
        (example,) = re.findall(r"```python\n(.*?)```", GUIDE.read_text(encoding="utf-8"), re.DOTALL)
        paths = json.loads((self.host.folder / "aircraft.json").read_text(encoding="utf-8"))["paths"]
        for path in paths:
            self.assertIn(f"aircraft_{path.rsplit('/', 1)[1]}.sync(", example)
        source = example.replace('"https://shoal.example:8443"', "url")
        for _ in range(2):  # the second flight has the key of the first
            self.assertEqual("1400\n", self.run_client(source))

    def test_a_generated_client_round_trips_every_kind_of_field(self):
        self.generate("shapes", MODULES / "shapes.so")
        self.run_client(ECHO)

    def test_a_client_can_be_generated_for_a_module_without_schemas(self):
        self.generate("good", MODULES / "good.so")

    def run_schemathesis(self, ingress, path, token, examples):
        report = self.run_tool(
            *("schemathesis", "run", ingress.url + path, "--url", ingress.url),
            *("--header", f"Authorization: Bearer {token}", "--checks", ",".join(CONFORMANCE)),
            *("--phases", "coverage,fuzzing", "--max-examples", str(examples)),
            *("--request-timeout", "120", "--suppress-health-check", "all"),
        )
        self.assertRegex(report, r"\d{3,} generated")
        self.assertNotIn("Authentication failed", report)

    def test_schemathesis_finds_no_response_outside_the_document_of_a_type(self):
        for entity_type in ("aircraft", "shapes"):
            with self.subTest(entity_type):
                self.run_schemathesis(self.ingress, f"/v1/call/{entity_type}/openapi.json", self.token, 100)

    def test_schemathesis_finds_no_response_outside_the_document_of_the_host(self):
        ingress = Ingress(self.credentials)
        with Host({"ingress": ingress.table, "modules": [{"path": AIRCRAFT_MODULE}]}) as administered:
            administered.start_ready()
            self.run_schemathesis(ingress, "/v1/openapi.json", self.credentials.admin, 10)


if __name__ == "__main__":
    main_guard(unittest.main, tools)
