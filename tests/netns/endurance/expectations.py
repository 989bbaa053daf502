"""The oracle. It sees only the input, the output topics and the clients' replies. Thread safe.

A *fact* is a tuple that describes one output. The workload announces each fact before it sends the input, so
an output that is not pending is repeated or wrong, and a fact that stays pending is lost.
"""

import collections
import json
import threading
import time

NO_ENTRY = {"number": 0, "balance": 0, "pid": 0}


class Oracle:
    def __init__(self):
        self.lock = threading.RLock()
        self.pending = {}  # a fact, and since when; the oldest is first
        self.optional = set()  # the facts of calls whose outcome is unknown
        self.violations = []
        self.outputs = 0
        self.entries = {}  # the last one of each account
        self.ticks = {}  # when each account's last tick was read, and its tariff
        self.debits = {}  # the last one that a payer has told to a payee
        self.balances = collections.defaultdict(lambda: [0])  # of each account, by the entry's number
        self.published = {}  # each account's last number, and its emit id
        self.claims = collections.defaultdict(list)  # balances that were seen before their entry

    def check(self, condition, *violation):
        if not condition:
            self.violations.append(violation)

    def expect(self, *facts):
        with self.lock:
            self.pending.update(dict.fromkeys(facts, time.monotonic()))

    def excuse(self, *facts):
        """Unless one of the facts has happened, they need not."""
        with self.lock:
            if all(fact in self.pending for fact in facts):
                for fact in facts:
                    del self.pending[fact]
                self.optional.update(facts)

    def observe(self, *fact):
        self.check(self.pending.pop(fact, None) or fact in self.optional, "repeated or wrong", fact)
        self.optional.discard(fact)

    def claim(self, account, number, balance):
        """A reply or a published record has shown this balance, so the account's entry must have it too."""
        with self.lock:
            if number < len(self.balances[account]):
                self.check(self.balances[account][number] == balance, "wrong balance", account, number)
            else:
                self.claims[account, number].append(balance)
                self.pending.setdefault(("entry", account, number), time.monotonic())

    def missing(self, moment, tariff):
        """The facts from before `moment` that are pending, and the accounts that have not ticked since then
        with at least this revision of the tariff."""
        with self.lock:
            ticked = {name for name, (when, seen) in self.ticks.items() if when > moment and seen >= tariff}
            facts = [fact for fact, since in self.pending.items() if since < moment]
            return facts + [("tick", name) for name in self.entries.keys() - ticked]

    def on_record(self, topic, key, value, headers):
        with self.lock:
            self.outputs += 1
            if topic == "dead":
                if b"embargo" not in headers["shoal-error"]:  # its credit is pending until the replay
                    self.observe(topic, headers["shoal-reason"].decode(), value.decode(errors="replace"))
            elif topic == "entries":
                self.on_entry(key, json.loads(value))
            elif topic in ("account", "ledger"):
                self.on_published(f"{topic}/{key}", json.loads(value), headers["shoal-emit-id"])
            else:
                report = json.loads(value)
                self.observe(topic, key, report["at"], report["value"])

    def on_entry(self, account, entry):
        last, number = self.entries.get(account, NO_ENTRY), entry["number"]
        follows = (number, entry["balance"]) == (last["number"] + 1, last["balance"] + entry["cents"])
        self.check(follows, "an entry does not follow the last one", account, last, entry)
        is_older = entry["pid"] == last["pid"] and entry["tariff"] < last["tariff"]
        self.check(not is_older, "a replica has gone back", account, last, entry)
        self.entries[account] = entry
        self.balances[account].append(entry["balance"])
        self.pending.pop(("entry", account, number), None)
        for balance in self.claims.pop((account, number), ()):
            self.claim(account, number, balance)
        if self.published.get(account, (0,))[0] < number:
            self.expect(("published", account, number))
        if entry["kind"] == "tick":
            self.ticks[account] = time.monotonic(), entry["tariff"]
        else:
            self.observe(entry["kind"], account, entry["id"], entry["cents"])
        if entry["sender"]:
            route = entry["sender"], account
            self.check(self.debits.get(route, 0) < entry["debit"], "tells are out of order", account, entry)
            self.debits[route] = entry["debit"]

    def on_published(self, account, change, emit_id):
        (last, last_id), number = self.published.get(account, (0, None)), change["number"]
        is_migration = account.startswith("account/") and number == last and emit_id != last_id
        self.check(number == last + 1 or is_migration, "published out of order", account, last, change)
        self.published[account] = number, emit_id
        self.pending.pop(("published", account, number), None)
        balance = change["mills"] / 10 if "mills" in change else change.get("balance", change["cents"])
        self.claim(account, number, balance)
