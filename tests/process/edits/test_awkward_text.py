"""Goal: an id means the same entity in every command and route, and no text can control the terminal. Method:
each command and route that takes an id gets awkward ones, and must find the right entity on either of two
hosts. The lists are compared with the references, so that a new command or route is not forgotten."""

import base64
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
import urllib.parse
import urllib.request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, Cluster
from purses import SHARDS, TYPES, listing, run_import, tables
from shared_shards import NODE, SHARDING, SharedShards
from shoal_host import Host
from waiting import wait_until

SHOAL = os.environ["SHOAL_BINARY"]
CONTROLS = "\x1b[2J\x07\r\x7f\x9b"
IDS = [
    "AT&T",
    "a%20b",
    "a b",
    "a+b",
    "50%",
    "x/../y?z#",
    'it\'s "$(x)"\\',
    "-v",
    "[a,b]",
    "né=;\n\0" + CONTROLS,
]
COMMANDS = {
    *("ask", "tell", "why", "shard explain"),
    *(f"entity {verb}" for verb in ("show", "list", "history", "watch", "set", "park", "unpark", "erase")),
    *(f"dead-letters {verb}" for verb in ("list", "show", "replay", "discard")),
}
ROUTES = {"", "/ask", "/tell", "/rows", "/history", "/park", "/unpark", "/turns", "/set", "/shard"}
ROUTES |= {"/states", "/states/next"}


def segment(text: str) -> str:
    return urllib.parse.quote(text, safe="")


def shown(text: str) -> str:
    """The id as the host prints it."""
    return urllib.parse.quote(text, safe="!$&'()*+,;=:@")


def word(text: str) -> str:
    return re.sub("^-", "%2D", shown(text))


class AwkwardText(unittest.TestCase):
    def start(self, configuration: dict) -> None:
        self.host = self.enterContext(Host(configuration, 2)).start_ready()

    def start_cluster(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-"))
        settings = {**tables(directory=directory), "sharding": SHARDING}
        cluster = Cluster("ab", seeds=2, cluster={**PATIENT, "members_min": 2}, tables=settings, **NODE)
        self.addCleanup(cluster.close)
        self.host = SharedShards(cluster, SHARDS * len(TYPES)).start().anyone()

    def shoal(self, *words: str, codes: tuple[int, ...] = (0,)) -> str:
        command = [SHOAL, *words, "--management", f"127.0.0.1:{self.host.port}"]
        done = subprocess.run(command, capture_output=True, timeout=120, check=False)
        self.assertIn(done.returncode, codes, done)
        self.assertNotRegex((done.stdout + done.stderr).decode(), r"[\x00-\x09\x0b-\x1f\x7f-\x9f]", words)
        return (done.stderr if done.returncode == 1 else done.stdout).decode()

    def document(self, method: str, path: str, body: object = None) -> dict:
        code, text = self.host.request(method, path, body)
        self.assertLess(code, 300, f"{method} {path}: {text}")
        return json.loads(text or "{}")

    def balances(self) -> dict[str, int]:
        return {one["id"]: one["state"]["balance"] for one in listing(self.host, "stated")}

    def test_no_command_or_route_is_left_out(self) -> None:
        page = subprocess.check_output([SHOAL, "dev", "reference", "commands"], text=True)
        sections = [section.split("\n", 1) for section in page.split("\n## shoal ")[1:]]
        takes_id = r"(?im)^\| `(ID|WHICH|--id ID|--prefix \w+)` \|.*(entity|ids)"
        self.assertEqual(COMMANDS, {name for name, text in sections if re.search(takes_id, text)})
        self.start(tables())
        paths = {path for path in self.document("GET", "/v1/openapi.json")["paths"] if "{type}/{id}" in path}
        entity = {"/v1/entities/{type}/{id}" + route for route in ROUTES}
        self.assertEqual({"/v1/call/{type}/{id}/{message}", *entity}, paths)

    def test_commands(self) -> None:
        self.start_cluster()
        seeds = [{"id": shown(one), "state": {"balance": 100 * at}} for at, one in enumerate(IDS)]
        self.assertEqual(0, run_import(self.host, seeds, "stated", "--create", "--yes")[0])
        for at, one in enumerate(IDS):
            with self.subTest(one):
                self.check_commands(one, 100 * at)
        self.assertEqual({}, self.balances())

    def check_commands(self, one: str, balance: int) -> None:
        entity = ("stated", word(one))
        self.shoal("tell", *entity, "add", '{"amount":1,"then":""}')
        self.assertEqual(f"{balance + 2}\n", self.shoal("ask", *entity, "add", '{"amount":1,"then":""}'))
        self.shoal("entity", "set", *entity, json.dumps({"notes": {"1": one}}), "--patch", "--yes")
        state = json.loads(self.shoal("entity", "show", *entity))
        self.assertEqual((balance + 2, {"1": one}), (state["balance"], state["notes"]))
        self.assertEqual(shown(one) + "\n", self.shoal("entity", "list", "stated", "--prefix", word(one)))
        listed = self.shoal("entity", "list", "stated", "--states", "--prefix", word(one))
        self.assertEqual(state, json.loads(listed)["state"])
        newest = json.loads(self.shoal("entity", "history", *entity).splitlines()[-1])
        self.assertIn(one.encode(), base64.b64decode(newest["state"]["base64"]))
        self.assertIn(f"{shown(one)} is in", self.shoal("shard", "explain", *entity))
        self.assertIn(f"nothing is wrong with stated {shown(one)}\n", self.shoal("why", *entity))
        self.check_watch(entity, balance + 2)
        self.shoal("entity", "park", *entity)
        self.assertIn(shown(one), self.shoal("entity", "parked", "stated"))
        parked = f"stated {shown(one)} is parked"
        self.host.wait(lambda: parked in self.shoal("why", *entity, codes=(0, 10)), parked)
        self.shoal("entity", "unpark", *entity)
        self.shoal(
            "entity", "set", "book", word(one), "null", "--map", "tags", f"--key={json.dumps(one)}", "--yes"
        )
        self.assertEqual(one, json.loads(self.shoal("entity", "show", "book", word(one), "--rows"))["key"])
        self.shoal("entity", "erase", *entity)

    def check_watch(self, entity: tuple[str, str], balance: int) -> None:
        command = [SHOAL, "entity", "watch", *entity, "--count", "1"]
        command += ["--management", f"127.0.0.1:{self.host.port}"]
        watch = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self.addCleanup(watch.kill)
        ask = ("ask", *entity, "add", json.dumps({"amount": 0, "then": CONTROLS}))
        self.host.wait(lambda: self.shoal(*ask) and watch.poll() is not None, "a turn is shown")
        self.assertRegex(watch.communicate()[0], rf"(?s)\\u007f\\u009b.*reply.* {balance}\n")

    def ids_with_prefix(self, prefix: str) -> list[str]:
        """Like most clients, urlencode writes a space as a plus sign."""
        ids, query = [], {"prefix": prefix}
        while True:
            page = self.host.get("/v1/listing/stated?" + urllib.parse.urlencode(query))[1]
            *lines, trailer = map(json.loads, page.splitlines())
            ids += [line["id"] for line in lines]
            if not trailer.get("next"):
                return ids
            query["cursor"] = trailer["next"]

    def first_event(self, path: str) -> dict:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.host.port}{path}", timeout=120) as stream:
            return json.loads(next(line for line in stream if line.startswith(b"data:"))[5:])

    def test_routes(self) -> None:
        self.start_cluster()
        add = {"amount": 1, "then": ""}
        for at, one in enumerate(IDS):
            with self.subTest(one):
                path = f"/v1/entities/stated/{segment(one)}"
                self.document("POST", f"{path}/set", {"balance": 100 * at})
                self.document("POST", f"{path}/tell", {"message": "add", "body": add})
                self.document("POST", f"{path}/ask", {"message": "add", "body": add})
                self.assertEqual(
                    100 * at + 3, self.document("POST", f"/v1/call/stated/{segment(one)}/add", add)
                )
                for route in ("", "/rows", "/history", "/states/next?etag=none"):
                    self.assertEqual(shown(one), self.document("GET", path + route)["id"])
                self.assertEqual(shown(one), self.first_event(f"{path}/states")["id"])
                self.document("GET", f"{path}/turns")
                self.document("GET", f"{path}/shard")
                self.document("POST", f"{path}/park", {})
                self.assertIn(json.dumps(shown(one)), self.host.get("/v1/parked/stated")[1])
                self.document("POST", f"{path}/unpark", {})
                self.assertEqual([shown(one)], self.ids_with_prefix(one))
                why = self.document(
                    "GET", "/v1/why?" + urllib.parse.urlencode({"about": f"stated {shown(one)}"})
                )
                self.assertEqual(("entity", f"stated {shown(one)}"), (why["kind"], why["about"]))
        self.assertEqual({shown(one): 100 * at + 3 for at, one in enumerate(IDS)}, self.balances())
        for one in IDS:
            self.document("DELETE", f"/v1/entities/stated/{segment(one)}")
        self.assertEqual({}, self.balances())

    def start_with_source(self) -> list[str]:
        """Returns the command that feeds a file to the source."""
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        file = self.folder / "bootstrap"
        words = [SHOAL, "dev", "kafka", "--topic", "adds:3", "adds.dead-letters:1", "--bootstrap-file", file]
        kafka = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(kafka.wait)
        self.addCleanup(kafka.kill)
        bootstrap = wait_until(lambda: file.exists() and file.read_text().strip(), "no cluster")
        source = {"name": "adds", "type": "stated", "topics": ["adds"], "message": "add", "start": "earliest"}
        self.start(tables() | {"kafka": {"bootstrap_servers": bootstrap}, "sources": [source]})
        return [SHOAL, "feed", "csv", "--topic", "adds", "--key", "id", "--bootstrap", bootstrap]

    def test_errors_and_dead_letters(self) -> None:
        feed, error = self.start_with_source(), f"throw AT&T's 50%20 né {CONTROLS}"
        rows = [("id", "amount", "then"), *((one, "1", error) for one in IDS)]
        text = "".join(";".join('"' + field.replace('"', '""') + '"' for field in row) + "\r" for row in rows)
        (self.folder / "adds.csv").write_bytes(text.encode("utf-8-sig"))
        subprocess.run([*feed, self.folder / "adds.csv", "--delimiter", ";"], check=True, capture_output=True)

        def pending(*words: str) -> int:
            return self.shoal("dead-letters", "show", *words).count(error[:21])

        self.host.wait(lambda: pending() >= len(IDS), "all records are dead letters")
        body = json.dumps({"amount": 1, "then": error})
        self.assertIn(error[:21], self.shoal("ask", "stated", "a", "add", body, codes=(1,)))
        self.assertIn(error[:21], self.shoal("dead-letters", "recent"))
        for words in (["status"], ["why"], ["dead-letters", "recent"], ["dead-letters"]):
            for form in ("text", "json"):
                self.shoal(*words, "--format", form, codes=(0, 10))
        self.shoal("top", "--once", codes=(0, 10))
        self.assertIn("\\u001b", self.shoal("why", CONTROLS, codes=(1,)))
        for one in IDS:
            with self.subTest(one):
                only = ("--type", "stated", "--id", word(one))
                self.assertIn(f"stated/{shown(one)} ", self.shoal("dead-letters", "show", *only))
                self.assertRegex(self.shoal("dead-letters", "list", *only), r"\n1 ")
                again = self.shoal("dead-letters", "replay", *only, "--yes", codes=(1,))
                self.assertIn("not all dead letters were processed", again)
                self.shoal("dead-letters", "discard", *only, "--yes")
                self.host.wait(lambda only=only: pending(*only) == 0, "the letter is discarded")


if __name__ == "__main__":
    unittest.main()
