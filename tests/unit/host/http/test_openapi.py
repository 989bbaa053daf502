"""Goal: what the server answers is what its OpenAPI page says. Method: each documented status of each
operation is made to happen over HTTP, against a host that answers as it is told, and validated against the
page's schemas."""

import hashlib
import http.client
import json
import os
import subprocess
import sys
import tempfile
import unittest

try:
    import jsonschema
except ImportError:
    print("skipped: there is no python3-jsonschema here (./dev test installs it)")
    sys.exit(1 if os.environ.get("CI") == "true" else 77)

SERVER = os.environ["SHOAL_SCRIPTED_SERVER"]
LARGE = "x" * (1024 * 1024 + 1)
HASH = "a" * 64
UPLOAD = "/v1/application/files/{sha256}"
TOKENS = {"root": "admin", "nobody": "read:nothing", "hasty": "admin rate=1"}

# What makes a call of the host fail, by status.
FAILURES = {
    404: ["fail-not_found"],
    409: ["fail-already_exists"],
    422: ["fail-refused", "fail-bad_config"],
    500: ["fail-failed"],
    503: ["fail-unavailable", "fail-overloaded", "fail-unreachable"],
    504: ["fail-deadline"],
}
# Every shoal_status of an entity's reply that is not OK (sdk/include/shoal/abi/base.h).
REPLIES = range(1, 19)
# What the coordinator answers, each with a body that its POST or PUT takes.
OF_COORDINATOR = {
    "/v1/entities/{type}/{id}/shard": None,
    "/v1/shards/{type}/pins": {"pins": {"a": [1]}},
    "/v1/shards/{type}/{shard}": None,
    "/v1/shards/{type}/{shard}/pin": {"host": "a"},
    "/v1/shards/{type}/{shard}/move": {"host": "a"},
    "/v1/strategies": None,
    "/v1/strategies/pause": {"type": "aircraft", "for_ms": 5},
    "/v1/strategies/resume": {},
    "/v1/plans": {"type": "t", "mode": "show", "strategy": "s", "settings": {}, "join": 1, "leave": ["a"]},
    "/v1/plans/{number}/apply": {},
    "/v1/plans/{number}/answer": {"homes": [0]},
    "/v1/sources/pause": {"sources": ["flights"]},
    "/v1/sources/resume": {"sources": ["flights"]},
}


def strict(schema):
    """The schema with no room for members it does not name."""
    if isinstance(schema, dict):
        made = {key: strict(value) for key, value in schema.items()}
        if "properties" in made and made.get("type") == "object":
            made["additionalProperties"] = False
        return made
    return [strict(item) for item in schema] if isinstance(schema, list) else schema


class Exchange:
    """One request to the scripted server and its response."""

    def __init__(self, port, method, target, headers=None, body=None):
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=20)
        try:
            headers = {"Authorization": "Bearer root", **(headers or {})}
            connection.request(method, target, body=body, headers=headers)
            response = connection.getresponse()
            self.status = response.status
            self.content_type = response.getheader("Content-Type", "")
            self.body = response.read()
            self.allow = response.getheader("Allow")
        finally:
            connection.close()


class OpenApi(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        with tempfile.TemporaryDirectory() as folder, open(f"{folder}/tokens", "w") as tokens:
            for name, right in TOKENS.items():
                digest = hashlib.blake2b(name.encode(), digest_size=32).hexdigest()
                print(name, digest, right, file=tokens, flush=True)
            pipe = subprocess.PIPE
            cls.server = subprocess.Popen([SERVER, tokens.name], stdin=pipe, stdout=pipe)
            cls.port = int(cls.server.stdout.readline())
        cls.page = json.loads(Exchange(cls.port, "GET", "/v1/openapi.json").body)
        cls.components = strict(cls.page["components"])
        cls.seen = set()
        cls.codes = set()

    @classmethod
    def tearDownClass(cls):
        cls.server.communicate(timeout=20)

    # --- Reading the page -------------------------------------------------------------------------

    def operations(self):
        """(path, method, operation) of each."""
        for path, item in self.page["paths"].items():
            for method, operation in item.items():
                if method != "parameters":
                    yield path, method.upper(), operation

    def response_of(self, operation, status):
        response = operation["responses"][str(status)]
        if "$ref" not in response:
            return response
        return self.page["components"]["responses"][response["$ref"].rsplit("/", 1)[1]]

    def validator(self, schema):
        return jsonschema.Draft202012Validator({**strict(schema), "components": self.components})

    def check(self, path, method, operation, exchange):
        """The response has a documented status, content type and body."""
        where = f"{method} {path}: {exchange.status} {exchange.body[:300]!r}"
        self.assertIn(str(exchange.status), operation["responses"], where)
        content = self.response_of(operation, exchange.status).get("content", {})
        self.seen.add((method, path, exchange.status))
        if not content:
            self.assertEqual((b"", ""), (exchange.body, exchange.content_type), where)
            return
        self.assertIn(exchange.content_type, content, where)
        is_json = exchange.content_type.split(";")[0].endswith("json")
        value = json.loads(exchange.body) if is_json else exchange.body.decode()
        self.validator(content[exchange.content_type]["schema"]).validate(value)
        if exchange.content_type == "application/problem+json":
            self.codes.add(value["code"])
            self.assertEqual(exchange.status, value["status"], where)

    # --- Making things happen ---------------------------------------------------------------------

    def ask_for(self, path, method, name="m", headers=None, body=None, query="", entity_type="aircraft"):
        target = path.replace("modules/{id}", f"modules/{name}")
        target = target.replace("{type}", entity_type).replace("{id}", "N1").replace("{node}", name) + query
        target = target.replace("{shard}", "2").replace("{number}", "7").replace("{message}", name)
        target = target.replace("{source}", "flights" if name == "m" else name)
        sent = {"Content-Type": "application/json"} if method in ("POST", "PUT") else {}
        if path == UPLOAD:
            target = path.replace("{sha256}", HASH) + (query or "?size=100")
            sent = {"Content-Type": "application/octet-stream"}
        if sent and body is None and path in OF_COORDINATOR:
            body = json.dumps(OF_COORDINATOR[path])
        if method == "PUT" and body is None:
            body = '{"operation": "down"}'
        if method == "POST" and body is None:
            member = {"/v1/application": "document", "/cluster/members": "address"}.get(path, "message")
            body = json.dumps({"sha256": HASH, "path": name} if path == "/v1/modules" else {member: name})
            if path.endswith(("/park", "/unpark", "/resume", "/rollback", "/unload")):
                body = "{}"
            if path == "/v1/cluster/version":
                body = '{"version": 2}'
            if path.startswith("/v1/import/"):
                body = '{"edits": [{"id": "N1", "state": {}}, {"id": "N2"}]}'
            if path.endswith("/rehearsals"):
                body = json.dumps({"id": name, "sha256": HASH})
            if path.startswith("/v1/dead-letters/"):
                body = json.dumps({"note": name, "letters": ["letters/0/1"]})
            if path.endswith("/skip"):
                body = '{"names": ["emits:0:7"], "apply": true}'
            if path.endswith("/reset"):
                body = '{"step": "begin", "epoch": 1}'
            if path.endswith("/seek"):
                body = '{"to": "offsets", "offsets": [{"partition": 1, "offset": 5}], "apply": true}'
            if path == "/v1/journal/pause":
                body = '{"duration_ms": 1}'
            if path.endswith("/share"):
                body = '{"share": 5, "allow": ["one-way"]}'
        sent.update(headers or {})
        return Exchange(self.port, method, target, sent, body)

    def over_the_rate(self, path, method):
        """A cheap request empties the token's bucket, which may refill while a slow route answers."""
        hasty = {"Authorization": "Bearer hasty"}
        for _ in range(99):
            self.ask_for("/v1/no-such-path", "GET", headers=hasty)
            if (exchange := self.ask_for(path, method, headers=hasty)).status == 429:
                return exchange
        self.fail(f"{method} {path} is not limited")

    def of_every_route(self, path, method):
        """What any route can answer."""
        yield self.ask_for(path, method)
        yield self.ask_for(path, method, query="?no-such-parameter=1")
        yield self.ask_for(path, method, headers={"Host": "evil.example"})
        yield self.ask_for(path, method, headers={"Filling": "x" * 9000})
        yield self.ask_for(path, method, body=LARGE)
        if path not in ("/livez", "/readyz"):
            for token in ("wrong", "nobody"):
                yield self.ask_for(path, method, headers={"Authorization": f"Bearer {token}"})
            yield self.over_the_rate(path, method)
        if method == "DELETE":
            yield self.ask_for(path, method, headers={"Origin": "http://127.0.0.1"})
        if method in ("POST", "PUT"):
            yield self.ask_for(path, method, headers={"Origin": "http://127.0.0.1"})
            yield self.ask_for(path, method, headers={"Content-Type": "text/plain"})
            for body in ("", "{", "[]", '{"no_such_member": 1}', '{"message": 5}', '{"path": 5}'):
                yield self.ask_for(path, method, body=body)

    def of_calls(self, path, method, operation):
        """What a call of the host can end with."""
        for status, names in FAILURES.items():
            if str(status) not in operation["responses"]:
                continue
            for name in names:
                by_type = method != "POST" or path.endswith("park") or path.startswith("/v1/types/")
                by_type = by_type or operation["operationId"] in ("setEntity", "importEntities")
                if path in OF_COORDINATOR:
                    self.ask_for("/v1/shards/{type}/{shard}/move", "POST", body=json.dumps({"host": name}))
                    yield self.ask_for(path, method)
                elif path.startswith(("/v1/application", "/v1/cluster/version")):
                    self.ask_for("/v1/application", "POST", name=name)
                    yield self.ask_for(path, method)
                elif path.startswith("/v1/dead-letters/pending"):
                    yield self.ask_for(path, method, query=f"?cursor={name}")
                elif path == "/v1/why":
                    yield self.ask_for(path, method, query=f"?about={name}")
                elif "{type}" in path and by_type:
                    yield self.ask_for(path, method, entity_type=name)
                elif method == "POST" or "{node}" in path or path == "/v1/modules/{id}":
                    yield self.ask_for(path, method, name=name)

    def test_every_documented_status_happens_and_no_other(self):
        documented = set()
        for path, method, operation in self.operations():
            documented |= {(method, path, int(status)) for status in operation["responses"]}
            exchanges = list(self.of_every_route(path, method))
            exchanges += self.of_calls(path, method, operation)
            if path in ("/livez", "/readyz", "/healthz"):
                exchanges += [self.ask_for(path, method, query=q) for q in ("", "", "?verbose", "?verbose")]
            if (method, path) == ("POST", "/v1/modules"):
                exchanges += [self.ask_for(path, method, name) for name in ("same", "new")]
            if path.endswith(("/ask", "/{message}")):
                exchanges += [self.ask_for(path, method, f"reply-{number}") for number in REPLIES]
            if path in ("/v1/entities/{type}", "/v1/entities/{type}/{id}/rows", "/v1/parked/{type}"):
                exchanges += [self.ask_for(path, method, query=f"?limit={limit}") for limit in (1, 0, "x")]
            if path.endswith("{id}/history"):
                exchanges += [self.ask_for(path, method, query=q) for q in ("?from=1&limit=1", "?from=x")]
            if path.endswith("/turns"):
                exchanges += [self.ask_for(path, method, query=q) for q in ("?cursor=1-0", "?cursor=x")]
            if path.endswith("/set"):
                exchanges.append(self.ask_for(path, method, query="?if_match=stale"))
            if path.endswith("/tell"):
                for name in ("m", *(f"reply-{number}" for number in REPLIES)):
                    body = json.dumps({"message": name, "receipt": "processed"})
                    exchanges.append(self.ask_for(path, method, body=body))
            if path == "/v1/overview":
                exchanges += [self.ask_for(path, method, query=q) for q in ("?by=work&host=host-1", "?by=x")]
            if path == "/v1/dead-letters":
                exchanges += [self.ask_for(path, method, query=q) for q in ("?after=1&limit=2", "?after=x")]
            if path in ("/v1/cluster/events", "/cluster/domain-events"):
                exchanges += [self.ask_for(path, method, query=q) for q in ("?after=1", "?type=MemberUp")]
            if method == "PUT" and "cluster" in path:
                form = {"Content-Type": "application/x-www-form-urlencoded"}
                for body in ("operation=Leave", "a"):
                    exchanges.append(self.ask_for(path, method, headers=form, body=body))
            if path.endswith("/shards"):
                exchanges.append(self.ask_for(path, method))
            if "cluster" in path and "shards" not in path and "version" not in path:
                for how in ("go-alone", "go-later"):
                    self.ask_for("/cluster/members", "POST", name=how)
                    exchanges.append(self.ask_for(path, method))
            if "{source}" in path:
                exchanges.append(self.ask_for(path, method, name="other"))
            if path.endswith("/reset"):
                for body in ('{"step": "begin"}', '{"step": "inspect", "epoch": 504}'):
                    exchanges.append(self.ask_for(path, method, body=body))
                self.ask_for("/cluster/members", "POST", name="go-later")
                exchanges.append(self.ask_for(path, method))
            if path.endswith("/seek"):
                for body in ('{"to": "time"}', '{"to": "time", "time_ms": 504}'):
                    exchanges.append(self.ask_for(path, method, body=body))
            if path == "/v1/journal/pause":
                exchanges.append(self.ask_for(path, method, body='{"duration_ms": 504}'))
            if path in ("/v1/replicas/{type}", "/v1/journal/pause", "/v1/dead-letters") or "{source}" in path:
                self.ask_for("/cluster/members", "POST", name="go-later")
                exchanges.append(self.ask_for(path, method))
            if "{type}" in path:
                exchanges.append(self.ask_for(path, method, entity_type="No-Type"))
            for exchange in exchanges:
                self.check(path, method, operation, exchange)
        self.assertEqual(documented, self.seen)
        self.check_what_is_no_operation()
        schema = self.page["components"]["schemas"]["Problem"]
        self.assertEqual(set(schema["properties"]["code"]["enum"]), self.codes)

    def check_what_is_no_operation(self):
        for path in self.page["paths"]:
            wrong = self.ask_for(path, "PATCH", headers={"Content-Type": "application/json"})
            self.check_problem(wrong, 405)
            self.assertTrue(wrong.allow)
        self.check_problem(self.ask_for("/no/such/path", "GET"), 404)
        self.check_problem(Exchange(self.port, "GET", "/livez", {"Content-Length": "many"}), 400)

    def check_problem(self, exchange, status):
        self.assertEqual((status, "application/problem+json"), (exchange.status, exchange.content_type))
        value = json.loads(exchange.body)
        self.validator({"$ref": "#/components/schemas/Problem"}).validate(value)
        self.codes.add(value["code"])

    # --- The page itself --------------------------------------------------------------------------

    def test_schemas_are_schemas_and_references_lead_somewhere(self):
        for name, schema in self.page["components"]["schemas"].items():
            with self.subTest(name):
                jsonschema.Draft202012Validator.check_schema(schema)
        text = json.dumps(self.page)
        for kind in ("schemas", "responses"):
            for name in self.page["components"][kind]:
                self.assertIn(f'"#/components/{kind}/{name}"', text, "nobody refers to it")
        self.assert_references(self.page)

    def assert_references(self, value):
        if isinstance(value, list):
            for item in value:
                self.assert_references(item)
        if not isinstance(value, dict):
            return
        if "$ref" in value:
            _, _, kind, name = value["$ref"].split("/")
            self.assertIn(name, self.page["components"][kind])
        for item in value.values():
            self.assert_references(item)

    def test_operations_have_names_and_their_path_parameters(self):
        names = [operation["operationId"] for _, _, operation in self.operations()]
        self.assertEqual(len(names), len(set(names)))
        for path, item in self.page["paths"].items():
            in_path = {part[1:-1] for part in path.split("/") if part.startswith("{")}
            described = {p["name"] for p in item.get("parameters", []) if p["in"] == "path"}
            self.assertEqual(in_path, described, path)

    def test_the_page_allows_what_the_coordinator_is_sent(self):
        for path, _, operation in self.operations():
            if path in OF_COORDINATOR and "requestBody" in operation:
                schema = operation["requestBody"]["content"]["application/json"]["schema"]
                self.validator(schema).validate(OF_COORDINATOR[path])

    def test_requests_that_the_page_allows_are_taken_and_others_refused(self):
        path = "/v1/entities/{type}/{id}/ask"
        validator = self.validator({"$ref": "#/components/schemas/Message"})
        bodies = [
            '{"message": "m"}',
            '{"message": "m", "body": null, "timeout_ms": 1}',
            '{"message": ""}',
            '{"message": "m", "timeout_ms": 0}',
            '{"message": "m", "timeout_ms": 86400001}',
            '{"message": "m", "timeout_ms": 1.5}',
            '{"body": 1}',
            '{"message": "m", "more": 1}',
            "5",
        ]
        for body in bodies:
            allowed = validator.is_valid(json.loads(body))
            self.assertEqual(200 if allowed else 400, self.ask_for(path, "POST", body=body).status, body)


if __name__ == "__main__":
    unittest.main()
