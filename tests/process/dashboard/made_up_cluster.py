"""Serves the dashboard from its source files, with a made-up cluster of any size that has many problems.

    made_up_cluster.py [--hosts N] [--shards N] [--port N]

Use it to work on the page without running Shoal: edit a file, and reload. The page's libraries come from
a build tree.
"""

import argparse
import http.server
import json
import math
import pathlib
import random
import threading
import time
import urllib.parse

ROOT = pathlib.Path(__file__).resolve().parents[3]
PAGE = ROOT / "host/dashboard"
MARKUP = "<img src=x onerror=alert(1)>"
LEVELS = {"lag": [2_000, 10_000, 60_000, 600_000], "work": [4_000, 8_000, 12_000, 16_000]}
LEVELS["entities"] = [900, 1_800, 2_700, 3_600]
MEASURES = {"lag": "lag_ms", "work": "work_us", "entities": "entities"}
SYMBOLS = {"opening": "o", "moving": "m", "unknown": "?"}
EDGES = [
    ("aircraft", "messages", "airport", 17_000),
    ("aircraft", "records", "alerts", 312.5),
    ("aircraft", "records", "removed", 0),
    ("aircraft", "dead_letters", None, 0.4),
    ("airport", "messages", "aircraft", 12),
    ("airport", "messages", "airport", 45),
    ("airport", "records", "gusts", 3),
]


def now_ms():
    return int(time.time() * 1000)


class MadeUpCluster:
    """The second host is late, the third is unreachable, and a module is being replaced."""

    def __init__(self, hosts, shards):
        self.began_ms = now_ms()
        self.names = [f"shoal-{number}" for number in range(hosts)]
        self.shards = {name: [] for name in self.names}
        chance = random.Random(1)
        for number in range(shards):
            host = number % hosts
            is_late = host == 1 or chance.random() < 0.004
            state = "unknown" if host == 2 else chance.choices(["open", "moving", "opening"], [300, 2, 1])[0]
            lag_ms = int(chance.choice([3e3, 3e4, 24e4, 7e5])) if is_late else chance.randrange(300)
            shard = {"type": "aircraft", "shard": number, "state": state, "lag": lag_ms * 4, "lag_ms": lag_ms}
            shard |= {"work_us": int(chance.expovariate(1 / 4000)), "entities": chance.randrange(4_500)}
            self.shards[self.names[host]].append(shard)
        self.unanswered = [{"name": self.names[2], "address": "", "reason": "that member is unreachable"}]

    def totals(self, time_ms):
        trouble = max(0, time_ms - self.began_ms + 700_000)
        wave = 1 + 0.15 * math.sin(time_ms / 400_000) + random.Random(time_ms).random() / 20
        rate = round(40_000 * len(self.names) * wave, 1)
        rates = {"records_in": rate, "records_done": rate * (0.8 if trouble else 1), "messages": rate / 9}
        return rates | {"dead_letters": 0.4, "lag": trouble * 4, "lag_ms": trouble, "p99_us": int(200 * wave)}

    def issues(self):
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.began_ms / 1000 - 700))
        late = {"code": "turn_stuck", "severity": "warning", "host": self.names[1], "since": since}
        late |= {"cause": "a turn of aircraft N384HA has not ended for 11 min", "lag_ms": 700_000}
        late |= {"next_step": "find out what the turn waits for, or restart the host"}
        late |= {"command": "shoal why aircraft N384HA"}
        partitions = [f"flights/{shard['shard']}" for shard in self.shards[self.names[1]][:5]]
        issues = [late | {"about": about, "message": f"{about} is 11 min late"} for about in partitions]
        lost = {"code": "home_unreachable", "severity": "error", "about": self.names[2], "command": ""}
        lost |= {"message": f"the shards of {self.names[2]} do not run", "cause": "it is unreachable"}
        lost |= {"next_step": "restart it", "host": self.names[0], "since": since}
        return [lost, *issues]

    def host(self, name, by):
        shards = self.shards[name]
        levels = (str(sum(shard[MEASURES[by]] >= bound for bound in LEVELS[by])) for shard in shards)
        cells = "".join(SYMBOLS.get(shard["state"], level) for shard, level in zip(shards, levels))
        busy = {self.names[1]: 98, self.names[2]: None}.get(name, random.Random(name).randrange(25, 70))
        host = {"name": name, "status": "Up" if busy else "Unreachable", "busy_percent": busy, "cells": cells}
        is_small = sum(map(len, self.shards.values())) <= 256
        host["cell_names"] = [f"aircraft/{shard['shard']}" for shard in shards if is_small]
        return host | {"entities": sum(shard["entities"] for shard in shards), "turns": (busy or 0) * 811}

    def event_time(self):
        hold = {"kind": "alarm", "about": "airport EWR", "host": self.names[1], "state": "stuck"}
        hold["cause"] = f"the alarm of airport EWR, which fails: {MARKUP}"
        airport = {"type": "airport", "watermark_ms": 1_384_000_000_000, "unchanged_ms": 420_000}
        flights = {"source": "flights", "lateness_ms": 60_000, "disorder_max_ms": 185_000}
        flights |= {"late_total": 1_204, "no_time_total": 0, "future_total": 3, "idle_after_ms": None}
        return {
            "types": [
                airport | {"held_by": hold},
                airport | {"type": "region", "watermark_ms": None, "held_elsewhere": True},
            ],
            "sources": [flights | {"idle_partitions": 0, "aligned_partitions": 12}],
        }

    def overview(self, by="lag", host=None):
        totals = self.totals(now_ms())
        hosts = [self.host(name, by) for name in self.names]
        source = {"name": "flights", "type": "aircraft", "topics": ["flights"], "state": "running", **totals}
        weather = {"name": "weather", "topics": ["wind", "rain"], "state": "paused", "records_in": 0}
        aircraft = {"name": "aircraft", "module": "aircraft", "version": "1.0.0", "next_version": "1.1.0"}
        aircraft |= {"share": 5, "entities": sum(one["entities"] for one in hosts), "parked": 2}
        aircraft |= {"shards": sum(map(len, self.shards.values())), "unassigned": 0}
        aircraft |= {"memory_bytes": 412 << 20, "disk_bytes": 38 << 30}
        aircraft |= {"stored_entities": 41_000_000, "journal_bytes": 52 << 30}
        airport = {"name": "airport", "next_version": None, "entities": 104, "parked": 0}
        return {
            **{"time_ms": now_ms(), "cluster": "production", "host": self.names[0], "totals": totals},
            **{"issues": self.issues(), "issues_omitted": 0, "unanswered": self.unanswered},
            "sources": [source, source | weather],
            "types": [aircraft, aircraft | airport | {"shards": 4, "unassigned": 4}],
            "event_time": self.event_time(),
            "sinks": [
                {"name": "alerts", "topic": "flight-alerts", "emitted": 312.5},
                {"name": "gusts", "topic": "wind", "emitted": 3},
            ],
            "cluster_version": 3,
            "edges": [dict(zip(("from", "kind", "to", "rate"), edge)) for edge in EDGES],
            **{"hosts": hosts, "levels": LEVELS[by], "shards": self.shards.get(host, [])},
        }

    def history(self):
        times = range(now_ms() // 10_000 * 10_000 - 3_600_000, now_ms() - 10_000, 10_000)
        points = [self.totals(time_ms) for time_ms in times]
        return {"time_ms": list(times), **{name: [point[name] for point in points] for name in points[0]}}

    def timeline(self):
        first, second, third = self.names[:3]
        events = [
            ("move", "aircraft", f"12 shards of aircraft moved from {third} to {first}", "cause: gone"),
            ("member", third, f"{third} is unreachable", "10.4.0.19:25520"),
            ("dead_letter", f"aircraft {MARKUP}", f"a dead letter for aircraft {MARKUP}", "failed"),
            ("deployment", None, "module aircraft is switching 5 % of its entities to 1.1.0", None),
            ("member", second, f"{second} is up", "10.4.0.18:25520"),
        ]
        events = [dict(zip(("kind", "about", "message", "detail"), event)) for event in events * 3]
        for index, event in enumerate(events):
            event["time_ms"] = self.began_ms - index**3 * 47_000
        return {"events": events, "unanswered": self.unanswered}

    def why(self, about=""):
        kinds = {"": "cluster", "aircraft": "type", **dict.fromkeys(self.names, "host")}
        kind = kinds.get(about, "entity" if " " in about else "partition" if "flights/" in about else "shard")
        facts = [("shard", "aircraft/1"), ("home", f"{self.names[1]}, since 2026-01-05T02:47:00Z")]
        if kind == "cluster":
            facts = [(name, f"ready, {len(self.shards[name])} shards") for name in self.names]
        return {
            **{"about": about, "kind": kind, "summary": "something is wrong", "unanswered": self.unanswered},
            "event_time": self.event_time(),
            "facts": [{"name": name, "value": value} for name, value in facts],
            "issues": self.issues()[slice(None) if kind == "cluster" else slice(1, 2)],
        }

    def module(self):
        old = {"version": "1.0.0", "sha256": "3fa4c1d09b7e" * 5, "entities": 950_310, "turns": 81_220_417}
        new = {"version": "1.1.0", "sha256": "9c02be77a1f4" * 5, "entities": 49_871, "turns": 412_007}
        return {
            **{"id": "aircraft", "phase": "stuck", "share": 5, "note": None, "unanswered": [self.names[2]]},
            "generations": [old | {"failed_turns": 12}, new | {"failed_turns": 1_204}],
            **{"steps": [1, 5, 25, 100], "hold_ms": 120_000},
            "stuck_count": 1,
            "stuck": [{"type": "aircraft", "id": "N384HA", "reason": "its state cannot be loaded"}],
            "members": [{"name": self.names[1], "error": "the file needs libcurl.so.4, which is missing"}],
        }

    def revisions(self):
        def change(action, kind, name, *keys):
            keys = [dict(zip(("key", "from", "to"), key)) for key in keys]
            return {"action": action, "kind": kind, "name": name, "keys": keys}

        first = [change("add", "module", "aircraft", ("version", None, "1.0.0"))]
        first.append(change("add", "source", "flights", ("topics", None, '["flights"]')))
        second = [change("remove", "sink", "audit")]
        second.append(change("change", "type", "aircraft", ("role", None, MARKUP)))
        keys = ("version", "1.0.0", "1.1.0"), ("config.fee", "2", "3")
        third = [change("change", "module", "aircraft", *keys)]
        rows = [(3, "ci", None, [], third), (2, "ann@laptop", None, ["remove=audit"], second)]
        rows.append((1, self.names[0], "from the host's file", [], first))
        fields = ("number", "author", "note", "consents", "changes")
        return [dict(zip(fields, row), unix_ms=self.began_ms - (3 - row[0]) * 60_000_000) for row in rows]

    def application(self):
        members = [{"name": name, "reachable": True, "revision": 3, "waits_for": None} for name in self.names]
        members[1] |= {"revision": 2, "waits_for": "module aircraft to load"}
        members[-1] |= {"reachable": False, "revision": 0}
        drift = self.revisions()[0]["changes"]
        return {"phase": "converging", "newest_revision": 3, "members": members, "drift": drift}

    def dead_letters(self, cursor=None):
        """Both pages have the same letters, as if each were written twice."""
        if cursor is None:
            return {"causes": [], "letters": [], "next": ["a", "b"]}
        failed = {"cause": "0", "type": "aircraft", "message": "flight", "reason": "turn_failed"}
        failed["error"] = MARKUP
        foreign = {"cause": "1", "error": "the record is not from Shoal", "obstacle": "foreign"}
        letters = [
            {"identity": number, "cause": str(number // 8_990), "time_ms": self.began_ms - number * 100}
            for number in range(9_000)
        ]
        return {"causes": [foreign, failed], "letters": letters, "next": []}

    def turns(self, cursor=None):
        turn = {"time_ms": self.began_ms, "kind": "tell", "name": "flight", "sender": "airport/JFK"}
        turn |= {"duration_ns": 8_200, "outcome": "ok", "body": "x" * 300, "dropped_before": 312}
        turn["changes"] = [{"field": "id", "after": 2**63 - 1}]
        turn |= {"effects": [{"kind": "timer", "name": MARKUP, "delay_ms": 0}], "notes": ["9 more effects"]}
        return {"host": self.names[1], "cursor": "1-313", "turns": [] if cursor else [turn]}

    def listing(self, limit, prefix="", cursor=0, **_):
        ids = [MARKUP, *(f"N{number}HA" for number in range(380, 425))]
        end = int(cursor) + min(int(limit), 7)
        lines = [{"id": urllib.parse.quote(one)} for one in ids[int(cursor) : end] if one.startswith(prefix)]
        return [*lines, {"next": str(end) if end < len(ids) else None, "percent": 100 * end // len(ids)}]

    def document(self, path, query):
        moved = {"from": self.names[2], "to": self.names[1], "reason": "its home is unreachable"}
        moves = {"moves": [moved | {"decided_at_ms": self.began_ms, "opened_at_ms": self.began_ms + 840}]}
        record = {"kind": "state", "time_ms": self.began_ms, "module_version": "1.0.0", "state": MARKUP}
        fixed = {
            "overview": lambda: self.overview(**query),
            "overview/history": self.history,
            "timeline": self.timeline,
            "dead-letters/pending": lambda: self.dead_letters(**query),
            "dead-letters/pending/aircraft": lambda: {"letters": [], "next": []},
            "why": lambda: self.why(**query),
            "application": self.application,
            "application/history": lambda: {"revisions": self.revisions()},
            "modules": lambda: {"modules": []},
            "modules/aircraft": self.module,
            "listing/aircraft": lambda: self.listing(**query),
        }
        if path in fixed:
            return fixed[path]()
        if path.endswith("/turns"):
            return self.turns(**query)
        if path.endswith("/history"):
            return {"records": [record | {"sequence": number * 37} for number in range(1, 6)], "next": None}
        return moves if "shard" in path else {"state": {"flights": 33, "id": 2**63 - 1, "note": MARKUP}}


class Server(http.server.ThreadingHTTPServer):
    def __init__(self, hosts, shards, port=0):
        super().__init__(("127.0.0.1", port), Handler)
        self.cluster = MadeUpCluster(hosts, shards)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.calls = 0

    def __enter__(self):
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def newest_libraries():
    folders = list(ROOT.glob("build/*/host/dashboard/vendor"))
    assert folders, "no build tree has the page's libraries: run cmake --preset dev"
    return max(folders, key=lambda folder: folder.stat().st_mtime)


class Handler(http.server.SimpleHTTPRequestHandler):
    def __init__(self, *arguments):
        super().__init__(*arguments, directory=PAGE)

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        if not url.path.startswith("/v1/"):
            self.path = self.path.removeprefix("/ui")
            if self.path.startswith("/vendor/"):
                self.directory = str(newest_libraries().parent)
            return super().do_GET()
        self.server.calls += 1
        document = self.server.cluster.document(url.path[4:], dict(urllib.parse.parse_qsl(url.query)))
        self.send_response(200)
        lines, subtype = (document, "jsonl") if isinstance(document, list) else ([document], "json")
        self.send_header("Content-Type", f"application/{subtype}")
        self.end_headers()
        self.wfile.write("".join(json.dumps(line) + "\n" for line in lines).encode())

    def log_message(self, *_):
        pass


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    for option, default in (("--hosts", 4), ("--shards", 48), ("--port", 8000)):
        parser.add_argument(option, type=int, default=default)
    server = Server(**vars(parser.parse_args()))
    print(f"{server.url}/ui/", flush=True)
    server.serve_forever()
