"""Goal: a type's OpenAPI document says what the running module accepts and replies, on every host. Method:
hosts run a module that echoes every kind of field, and a JSON Schema validator judges the same values as the
module's decoder."""

import json
import os
import pathlib
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, Member  # noqa: E402
from broker import free_ports  # noqa: E402
from requirements import Missing, main_guard  # noqa: E402
from shoal_host import AIRCRAFT_MODULE, SHOAL, Host  # noqa: E402

try:
    import jsonschema
except ImportError:
    jsonschema = None

MODULES = pathlib.Path(os.environ["SHOAL_TEST_MODULES"])
LIMITS = [limit + step for bits in (7, 8, 15, 16, 31, 32, 63, 64) for limit in (2**bits, -(2**bits))
          for step in (-1, 0) if limit + step >= -(2**63) - 1]
NUMBERS = [0, -1, 1.0, 1.5, 3.4028235e38, 3.41e38, -3.41e38, *LIMITS]
OTHERS = [
    *(None, True, "", "é", "boarding", "in-flight", "in_flight"),
    *([], [None], [1.5], ["a", "a"], [40_000], [[]]),
    *({}, {"a": []}, {"a": [1]}, {"a": [40_000]}, {"-128": True}, {"128": True}, {"1": 1}),
    *({"in-flight": 1}, {"in-flight": -1}, {"landed": 1}),
    *({"what": "w"}, {"what": "w", "$ref": None, "unknown": 1}, {"what": "w", "$ref": "x"}),
    *({"branches": [{"branches": []}]}, {"branches": [{}]}),
    *({"base64": "AAE="}, {"base64": "AAF="}, {"base64": "AAE"}, {"base64": "", "more": 1}),
]


def openapi_command(module):
    words = [SHOAL, "module", "openapi", str(module)]
    return subprocess.run(words, capture_output=True, text=True, timeout=60, check=False)


def document_of(host, entity_type):
    code, text = host.get(f"/v1/call/{entity_type}/openapi.json")
    if code != 200:
        raise OSError(f"{code} {text}")
    return json.loads(text)


def schemas_of(document, entity_type, message):
    """The schemas of the body and of the reply. The latter is None if there is no reply."""
    operation = document["paths"][f"/v1/call/{entity_type}/{{id}}/{message}"]["post"]
    parts = operation["requestBody"], operation["responses"].get("200")
    return [part and part["content"]["application/json"]["schema"] for part in parts]


class OneHost(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        modules = [{"path": str(MODULES / f"{name}.so")} for name in ("shapes", "good", "endless_schema")]
        cls.host = cls.enterClassContext(Host({"modules": modules})).start_ready()
        cls.document = document_of(cls.host, "shapes")

    def assert_agree(self, message, values):
        """The schema allows exactly the values that the host accepts, and their echoes."""
        body, reply = (
            jsonschema.Draft202012Validator({**schema, "components": self.document["components"]})
            for schema in schemas_of(self.document, "shapes", message)
        )
        accepted = 0
        for value in values:
            code, text = self.host.request("POST", f"/v1/call/shapes/1/{message}?timeout_ms=25000", value)
            self.assertEqual(200 if body.is_valid(value) else 400, code, f"{message} {value}: {text}")
            if code == 200:
                reply.validate(json.loads(text))
                accepted += 1
        self.assertGreater(accepted, 0, message)

    def test_the_schema_of_each_field_agrees_with_the_codecs(self):
        fields = self.document["components"]["schemas"]["Everything"]["properties"]
        for message in ("json", "msgpack"):
            self.assert_agree(message, [{}, [], 1, {"must": True, "unknown": 1}])
            for name, schema in fields.items():
                numbers = NUMBERS if schema.get("type") in ("integer", "number") else [1]
                values = [*numbers, *OTHERS]
                if message == "msgpack" and name in ("problem", "tree"):
                    values = [value for value in values if not isinstance(value, list)]
                self.assert_agree(message, [{"must": True, name: value} for value in values])

    def test_only_messagepack_accepts_an_array_for_a_struct(self):
        for message, code in (("json", 400), ("msgpack", 200)):
            path = f"/v1/call/shapes/1/{message}?timeout_ms=25000"
            self.assertEqual(code, self.host.request("POST", path, [True])[0])

    def test_a_quoted_number_is_accepted_although_the_schema_has_only_the_number(self):
        def echo(value):
            return self.host.request(
                "POST", "/v1/call/shapes/1/json?timeout_ms=25000", {"must": True, **value}
            )

        code, text = echo({"i8": "127"})
        self.assertEqual((200, 127), (code, json.loads(text)["i8"]))
        self.assertEqual(400, echo({"i8": "128"})[0])

    def test_messages_that_are_not_structs_agree_too(self):
        for message in ("numbers", "any", "bytes"):
            self.assert_agree(message, [value for value in (1, *OTHERS) if value is not None])

    def test_a_document_has_only_the_structs_of_its_type(self):
        self.assertEqual(
            {"Everything", "ModuleProblem", "Phase", "Problem", "Tree"},
            set(self.document["components"]["schemas"]),
        )

    def test_the_command_prints_all_types_of_a_module(self):
        done = openapi_command(MODULES / "shapes.so")
        self.assertEqual((0, ""), (done.returncode, done.stderr))
        served = {**self.document["paths"], **document_of(self.host, "hidden")["paths"]}
        self.assertEqual(served, json.loads(done.stdout)["paths"])

    def test_a_module_without_schemas_takes_any_json(self):
        self.assertEqual([{}, {}], schemas_of(document_of(self.host, "good"), "good", "record"))

    def test_a_module_whose_schemas_are_too_large_runs_without_them(self):
        name = "endless_schema"
        self.assertEqual([{}, {}], schemas_of(document_of(self.host, name), name, "record"))
        self.host.says(name, "its schemas exceed 1 MiB")
        self.assertIn("its schemas exceed 1 MiB", openapi_command(MODULES / f"{name}.so").stderr)

    def test_what_cannot_be_called_has_no_document(self):
        self.assertEqual(404, self.host.get("/v1/call/absent/openapi.json")[0])
        for name, reason in (("absent", "No such file"), ("placing", "only strategies")):
            done = openapi_command(MODULES / f"{name}.so")
            self.assertEqual((1, ""), (done.returncode, done.stdout))
            self.assertIn(reason, done.stderr)


class Gateway(unittest.TestCase):
    def test_a_member_without_the_module_follows_its_versions(self):
        first = pathlib.Path(AIRCRAFT_MODULE)
        second = first.with_name("aircraft-1.1.so")
        ports = free_ports(2)
        seeds = [f"127.0.0.1:{ports[0]}"]
        tables = {"modules": [{"path": str(first), "role": "home"}], "types.aircraft": {"shards": 4}}
        options = {"tables": tables, "accept_modules": True}
        home = self.enterContext(Member("home", ports[0], seeds, {**PATIENT, "roles": ["home"]}, **options))
        gateway = self.enterContext(Member("gateway", ports[1], seeds, PATIENT, **options))
        home.start()
        gateway.start()

        def assert_served(module):
            printed = json.loads(openapi_command(module).stdout)
            for host in (home, gateway):
                host.wait_equal(printed, lambda: document_of(host, "aircraft"), f"{host.name}'s document")
            return printed

        document = assert_served(first)
        flight = {"$ref": "#/components/schemas/Flight"}
        self.assertEqual([flight, None], schemas_of(document, "aircraft", "flight"))
        self.assertNotIn("last_flight", document["components"]["schemas"]["Aircraft"]["properties"])
        home.wait_members({"home": "Up", "gateway": "Up"})
        code, out, err = home.shoal("module", "load", str(second), seconds=120)
        self.assertEqual(0, code, out + err)
        document = assert_served(second)
        self.assertEqual("1.1.0", document["info"]["version"])
        self.assertIn("last_flight", document["components"]["schemas"]["Aircraft"]["properties"])
        code, out, err = home.shoal("module", "rollback", "aircraft", seconds=120)
        self.assertEqual(0, code, out + err)
        assert_served(first)
        code, out, err = home.shoal("module", "unload", "aircraft", seconds=120)
        self.assertEqual(0, code, out + err)
        for host in (home, gateway):
            host.wait_equal(404, lambda: host.get("/v1/call/aircraft/openapi.json")[0], "the type is gone")


def needs():
    if jsonschema is None:
        raise Missing("there is no python3-jsonschema here (./dev test installs it)")


if __name__ == "__main__":
    main_guard(unittest.main, needs)
