"""A schema registry in a thread of the test, with Confluent's REST API and faults on demand.

It parses no schemas. Tests read `requests`, and set `authorization`, `incompatibility` and `intercept`.
"""

import http.server
import json
import threading
import urllib.parse


def framed(schema_id, payload):
    return b"\0" + schema_id.to_bytes(4, "big") + payload


def avro(*values):
    """Avro's binary encoding of integers and strings."""
    encoded = bytearray()
    for value in values:
        text = value.encode() if isinstance(value, str) else b""
        number = len(text) if isinstance(value, str) else value
        number = (number << 1) ^ (number >> 63)
        while number > 127:
            encoded.append(number & 127 | 128)
            number >>= 7
        encoded += bytes([number]) + text
    return bytes(encoded)


def error(code, message):
    return int(str(code)[:3]), {"error_code": code, "message": message}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        response = self.server.respond(self.command, self.path, self.headers, json.loads(body or "{}"))
        status, content = response
        data = content if isinstance(content, bytes) else json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class FakeRegistry(http.server.ThreadingHTTPServer):
    def __init__(self, tls=None):
        """Starts to serve. `tls` is an ssl.SSLContext."""
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.schemas = {}  # by id
        self.subjects = {}  # the ids of each subject's versions
        self.requests = []  # (method, path without its query)
        self.authorization = None  # the required value of that header
        self.incompatibility = None  # the reason for which new versions are refused
        self.intercept = lambda path: None  # may return (status, JSON or bytes)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()

    def __exit__(self, *_):
        self.close()

    def handle_error(self, *_):
        """Clients hang up, and fail in the handshake, on purpose."""

    def register(self, subject, schema, schema_type="AVRO", references=()):
        """Returns the id. `schema` is text, or else is written as JSON."""
        document = {"schema": schema if isinstance(schema, str) else json.dumps(schema)}
        document |= {"schemaType": schema_type} if schema_type != "AVRO" else {}
        document |= {"references": list(references)} if references else {}
        schema_id = next((i for i, one in self.schemas.items() if one == document), len(self.schemas) + 1)
        self.schemas[schema_id] = document
        if schema_id not in self.subjects.setdefault(subject, []):
            self.subjects[subject].append(schema_id)
        return schema_id

    def respond(self, method, target, headers, body):
        path = target.partition("?")[0]
        self.requests.append((method, path))
        if self.authorization and headers.get("Authorization") != self.authorization:
            return error(401, "Unauthorized")
        return self.intercept(target) or self.route(method, path, body)

    def route(self, method, path, body):
        match [method, *map(urllib.parse.unquote, path.split("/")[1:])]:
            case ["GET", "schemas", "ids", number]:
                found = self.schemas.get(int(number))
                return (200, found) if found else error(40403, f"Schema {number} not found")
            case ["POST", "subjects", subject, "versions"]:
                if self.incompatibility and subject in self.subjects:
                    return error(409, self.incompatibility)
                details = body.get("schemaType", "AVRO"), body.get("references", ())
                return 200, {"id": self.register(subject, body["schema"], *details)}
            case [_, "subjects", name, *_] | [_, _, "subjects", name, *_] if name not in self.subjects:
                return error(40401, f"Subject '{name}' not found.")
            case ["GET", "subjects", subject, "versions", version]:
                return self.version(subject, len(self.subjects[subject]) if version == "latest" else version)
            case ["POST", "subjects", subject]:
                for version, schema_id in enumerate(self.subjects[subject], 1):
                    if self.schemas[schema_id]["schema"] == body["schema"]:
                        return self.version(subject, version)
                return error(40403, "Schema not found")
            case ["POST", "compatibility", "subjects", *_]:
                messages = [self.incompatibility] if self.incompatibility else []
                return 200, {"is_compatible": not messages, "messages": messages}
        return error(404, "HTTP 404 Not Found")

    def version(self, subject, version):
        if not 1 <= int(version) <= len(self.subjects[subject]):
            return error(40402, f"Version {version} not found.")
        schema_id = self.subjects[subject][int(version) - 1]
        return 200, {"subject": subject, "version": int(version), "id": schema_id, **self.schemas[schema_id]}
