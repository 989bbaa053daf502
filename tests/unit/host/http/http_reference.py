"""Goal: docs/reference/http-api.md matches the endpoints' declarations. Method: renders the page from the
OpenAPI document that a server generates, and compares. With SHOAL_UPDATE_DOCS=1 it rewrites the page."""

import json
import os
import pathlib
import subprocess
import sys
import urllib.request

PAGE = pathlib.Path(__file__).resolve().parents[4] / "docs/reference/http-api.md"
HEAD = """# HTTP API reference

<!-- Generated from host/api by the test test_unit_host_management.reference. Do not edit. -->

The [guide](../guide/http-api.md) explains ids, bodies, errors and forwarding. `GET /v1/openapi.json` returns
the same information as OpenAPI 3.1. Every endpoint can also fail with 400, 413, 421 or 431, and one that
needs a [right](../guide/tokens.md#rights) with 401 or 403."""
SERVED_BY = {
    "here": "",
    "home": " Forwarded to the entity's home.",
    "coordinator": " Forwarded to the coordinator.",
    "all_members": " Sent to all members; their replies are merged.",
}
COMMON_ERRORS = ("400", "401", "403", "413", "421", "431")


def served_document():
    command = [os.environ["SHOAL_SCRIPTED_SERVER"]]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        url = f"http://127.0.0.1:{int(server.stdout.readline())}/v1/openapi.json"
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(url, timeout=60) as response:
            return json.load(response)


def type_of(schema):
    if "$ref" in schema:
        name = schema["$ref"].rsplit("/", 1)[1]
        return f"[{name}](#{name.lower()}-object)"
    if "anyOf" in schema:
        return " or ".join(type_of(choice) for choice in schema["anyOf"])
    if "enum" in schema:
        return ", ".join(f"`{value}`" for value in schema["enum"])
    if "items" in schema:
        return f"array of {type_of(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        return f"map of {type_of(schema['additionalProperties'])}"
    if "maximum" in schema:
        return f"integer, {schema['minimum']} to {schema['maximum']}"
    return schema.get("type", "any")


def row(name, schema, description, is_required):
    note = f", default `{schema['default']}`" if "default" in schema else "" if is_required else ", optional"
    return f"| {name} | {type_of(schema)}{note} | {description} |"


def field_rows(schema, prefix=""):
    """One row for each field, followed by those of its inlined objects."""
    for choice in schema.get("anyOf", [])[:1]:
        yield from field_rows(choice, prefix)
    if "items" in schema:
        yield from field_rows(schema["items"], prefix[:-1] + "[].")
    for name, field in schema.get("properties", {}).items():
        is_required = name in schema.get("required", [])
        yield row(f"`{prefix}{name}`", field, field.get("description", ""), is_required)
        yield from field_rows(field, f"{prefix}{name}.")


def table(heading, rows):
    rows = list(rows)
    return ["\n".join([f"| {heading} | type | meaning |", "| --- | --- | --- |", *rows])] if rows else []


def operation_blocks(path, method, item):
    operation = item[method]
    yield f"### `{method.upper()} {path}`"
    right = f" Right: `{operation['x-right']}`." if "security" in operation else " Needs no token."
    yield f"{operation['summary']}.{SERVED_BY[operation['x-served-by']]}{right}"
    parameters = item.get("parameters", []) + operation.get("parameters", [])
    yield from table(
        "parameter",
        (row(f"`{p['name']}` ({p['in']})", p["schema"], p["description"], p["required"]) for p in parameters),
    )
    if "requestBody" in operation:
        body = next(iter(operation["requestBody"]["content"].values()))["schema"]
        named = type_of(body) if "$ref" in body else "`{}`"
        named = operation["requestBody"].get("description", named)
        yield from table("body field", field_rows(body)) or [f"Body: {named}"]
    lines, errors, inlined = [], [], []
    for status, response in operation["responses"].items():
        if "$ref" in response:
            errors += [] if status in COMMON_ERRORS else [status]
            continue
        schema = next(iter(response.get("content", {}).values()), {}).get("schema", {})
        body = f" Body: {type_of(schema)}" if "$ref" in schema else ""
        lines.append(f"- {status}: {response['description']}{body}")
        inlined += field_rows(schema)
    yield "\n".join(lines + ([f"- [Errors](#errors): {', '.join(errors)}"] if errors else []))
    yield from table("reply field", inlined)


def render(document):
    sections = {}
    for path, item in document["paths"].items():
        for method in (key for key in item if key != "parameters"):
            sections.setdefault(item[method]["tags"][0], []).extend(operation_blocks(path, method, item))
    blocks = [HEAD]
    for name, section in sections.items():
        blocks += [f"## {name}", *section]
    errors = document["components"]["responses"].items()
    blocks += ["## Errors", "The body of an error is a [Problem](#problem-object)."]
    blocks.append("\n".join(f"- {name[-3:]}: {error['description']}" for name, error in errors))
    blocks.append("## Objects")
    for name, schema in document["components"]["schemas"].items():
        blocks += [f"### {name} object", schema.get("description", ""), *table("field", field_rows(schema))]
    return "\n\n".join(block for block in blocks if block) + "\n"


if __name__ == "__main__":
    page = render(served_document())
    if os.environ.get("SHOAL_UPDATE_DOCS") == "1":
        PAGE.write_text(page, encoding="utf-8")
    elif PAGE.read_text(encoding="utf-8") != page:
        sys.exit(f"{PAGE} is stale: run this test with SHOAL_UPDATE_DOCS=1")
