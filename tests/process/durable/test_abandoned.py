"""Goal: a type never starts empty while the journal has its states, and each way out that the refusal names
works. Method: real hosts whose configuration changes between starts. A type is renamed in a copy of its
module's file."""

import pathlib
import re
import shutil
import signal
import sys
import tempfile
import unittest

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / at) for at in ("kafka", "process/cluster")]

from cluster_hosts import PATIENT, Cluster  # noqa: E402
from shoal_host import DURABLE_MODULE, Host  # noqa: E402
from waiting import wait_until  # noqa: E402

IDS = [f"id{number}" for number in range(8)]
DURABLE = {"durability": "state", "shards": 4}
EVENTS = {**DURABLE, "durability": "events"}
RENAMED = {**DURABLE, "renamed_from": "register"}
NEW_TABLE = '[types.registry]\ndurability = "state"\n'


def renamed_module(folder, module=DURABLE_MODULE, old="register", new="registry"):
    """The path of a copy of the module, in which a type has another name of the same length."""
    path = pathlib.Path(folder) / f"{new}.so"
    path.write_bytes(pathlib.Path(module).read_bytes().replace(f"{old}\0".encode(), f"{new}\0".encode()))
    return str(path)


def edit(host, old, new):
    file = host.folder / "shoal.toml"
    text = file.read_text()
    assert old in text, text
    file.write_text(text.replace(old, new))


def allow(host, line='application.allow = ["remove=register"]'):
    edit(host, "[node]\n", f"{line}\n[node]\n")
    return host


class Abandoned(unittest.TestCase):
    def setUp(self):
        self.files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-journal-")))
        self.renamed = renamed_module(self.files)

    def journal_tables(self):
        return {"journal": {"directory": str(self.files / "journal"), "lease": "100ms"}}

    def tables(self, module, **types):
        named = {f"types.{name}": settings for name, settings in types.items()}
        return {**self.journal_tables(), "modules": [{"path": module}] if module else [], **named}

    def host(self, module=DURABLE_MODULE, **types):
        return self.enterContext(Host(self.tables(module, **types)))

    def cluster(self, module, **types):
        cluster = Cluster("ab", cluster={**PATIENT, "members_min": 2}, tables=self.tables(module, **types))
        self.addCleanup(cluster.close)
        return cluster

    def add(self, host, kind, count):
        """Adds one to each entity, which then has that count."""
        for entity in IDS:
            code, reply = host.ask(kind, entity, "add", {"by": 1})
            self.assertEqual((200, count), (code, reply.get("changes")), f"{reply}\n{host.log()}")

    def run_once(self, host, kind, count):
        self.add(host.start_ready(), kind, count)
        self.assertEqual(0, host.stop())

    def expect_why(self, host, kind, *words):
        host.wait(lambda: words[0] in host.get("/readyz?verbose")[1], f"/readyz says {words[0]}")
        code, out, err = host.shoal("why")
        self.assertNotEqual(0, code)
        for word in words:
            self.assertIn(word, " ".join((out + err).split()))
        self.assertNotEqual(200, host.ask(kind, IDS[0], "look")[0])

    def expect_refused(self, host, kind, *words):
        self.expect_why(host.start(), kind, *words)
        self.assertEqual(0, host.stop())

    def delete(self, host, code, text, *words):
        exited, output = host.run_with_configuration("journal", "delete", *words)
        self.assertEqual(code, exited, output)
        self.assertIn(text, output)

    def test_a_type_loses_its_durability_only_when_its_log_is_deleted(self):
        durable = self.host(register=DURABLE, account=EVENTS).start_ready()
        for kind in ("register", "account"):
            self.add(durable, kind, 1)
        self.delete(durable, 1, "stop", "register", "--yes")
        self.assertEqual(0, durable.stop())
        ways = ('set types.register.durability to "state"', "shoal journal delete register")
        plain = self.host(account=EVENTS)
        self.expect_refused(plain, "register", "type register would start empty", *ways)
        self.expect_refused(self.host(), "register", "would start empty", "shoal journal delete")

        self.delete(plain, 1, "it has account, register", "other", "--yes")
        self.delete(plain, 0, "would delete", "register")
        self.run_once(durable, "register", 2)
        self.delete(plain, 0, "deleted", "register", "--yes")
        self.run_once(plain, "register", 1)
        self.run_once(durable, "register", 1)
        self.run_once(durable, "account", 2)

    def test_a_renamed_type_keeps_its_log_as_long_as_it_names_it(self):
        self.run_once(self.host(register=DURABLE), "register", 1)
        way = 'set types.registry.renamed_from = "register"'
        misspelt = self.host(self.renamed, registry={**DURABLE, "renamed_from": "regster"})
        self.expect_refused(allow(misspelt), "registry", "no log regster", way)
        renamed = self.host(self.renamed, registry=RENAMED).start_ready()
        self.add(renamed, "registry", 2)
        renamed.kill()
        self.expect_refused(self.host(self.renamed, registry=DURABLE), "registry", "in the log register", way)
        unchanged = shutil.copy(DURABLE_MODULE, self.files / "module.so")  # which gets no implicit tables
        former_code = self.host(str(unchanged), registry=RENAMED)
        self.assertEqual(78, former_code.start().process.wait(60))
        former_code.says("a module still provides type register")
        self.run_once(renamed, "registry", 3)

    def test_the_fallback_of_a_hot_load_recreates_no_deleted_log(self):
        key = self.files / "module.key"
        key.touch(0o600)
        key.write_text("ab" * 32, encoding="utf-8")
        node = {"accept_modules": True, "module_key_file": str(key)}
        host = self.enterContext(Host(self.journal_tables(), **node)).start_ready()
        tables = {"modules": [{"path": DURABLE_MODULE}], "types.register": DURABLE}
        host.apply(tables)
        renamed = tables | {"modules": [{"path": self.renamed}], "types.registry": DURABLE}
        host.apply(renamed, "--allow", "drop-type", "--allow", "reset")
        self.assertEqual(0, host.stop())
        self.delete(host, 0, "deleted", "register", "--yes")
        self.add(host.start_ready(), "registry", 1)
        host.wait(lambda: host.log(1_000).count("is loaded as generation 2") == 2, "the fallback is loaded")
        self.assertEqual(0, host.stop())
        self.delete(host, 1, "has no log register", "register")

    def test_a_cluster_refuses_and_renames_likewise(self):
        def stop(cluster):
            self.assertEqual([0, 0], [host.stop() for host in reversed(cluster.hosts)])

        before = self.cluster(DURABLE_MODULE, register=DURABLE).start().wait_up()
        self.add(before.hosts[0], "register", 1)
        stop(before)
        plain = self.cluster(DURABLE_MODULE).start()
        for host in plain.hosts:
            self.expect_why(host, "register", "type register would start empty", "journal delete register")
        plain.close()
        after = self.cluster(self.renamed, registry=RENAMED)
        for host, role in zip(after.hosts, ("home", "router")):  # a router learns the type from the others
            file = host.folder / "shoal.toml"
            text = file.read_text().replace("[[modules]]\n", '[[modules]]\nrole = "home"\n')
            file.write_text(text.replace("[cluster]\n", f'[cluster]\nroles = ["{role}"]\n'))
        after.start().wait_up().hosts[0].wait_shards("registry", {"a": 4})
        after.hosts[1].wait(lambda: after.hosts[1].ask("registry", "x", "look")[0] == 200, "b routes calls")
        self.add(after.hosts[1], "registry", 2)
        self.delete(after.hosts[0], 1, "stop", "register", "--yes")
        self.add(after.hosts[0], "registry", 3)


class InFiles(Abandoned):
    def expect_exit(self, host):
        """Returns the two lines that the refusal offers: the one that renames, and the one that consents."""
        self.assertEqual(78, host.process.wait(60), host.log())
        host.says("type register is removed", "To consent")
        rename = re.search(r'set types\.registry\.(renamed_from = "\w+")', host.log())[1]
        return rename, re.search(r"set (application\.allow = \[.*?\])", host.log())[1]

    def test_a_start_with_a_renamed_type_needs_its_former_name_or_a_consent(self):
        former = self.host(register=DURABLE)
        self.run_once(former, "register", 1)
        rename, consent = self.expect_exit(self.host(self.renamed, registry=DURABLE).start())
        self.run_once(former, "register", 2)
        renamed = self.host(self.renamed, registry=DURABLE)
        edit(renamed, "[types.registry]", f"[types.registry]\n{rename}")
        self.run_once(renamed, "registry", 3)
        self.assertEqual('application.allow = ["remove=register"]', consent)

    def test_a_cluster_needs_the_consent_after_a_full_stop(self):
        before = self.cluster(DURABLE_MODULE, register=DURABLE).start().wait_up()
        self.add(before.hosts[0], "register", 1)
        self.assertEqual([0, 0], [host.stop() for host in reversed(before.hosts)])
        refused = self.cluster(self.renamed, registry=DURABLE).start()
        ended = wait_until(lambda: [one for one in refused.hosts if one.process.poll()], "a host exits")
        _, consent = self.expect_exit(ended[0])
        refused.close()
        after = self.cluster(self.renamed, registry=DURABLE)
        for host in after.hosts:
            allow(host, consent)
        self.add(after.start().wait_up().hosts[0], "registry", 1)

    def replace_the_file_at_its_path(self):
        path = shutil.copy(DURABLE_MODULE, self.files / "module.so")
        host = self.host(str(path), register=DURABLE)
        self.run_once(host, "register", 1)
        shutil.copy(self.renamed, path)
        self.expect_refused(host, "registry", "type registry has state", 'add durability = "state"')
        edit(host, "[types.register]", NEW_TABLE + "[types.register]")
        ways = ('renamed_from = "register"', 'application.allow = ["remove=register"]')
        self.expect_why(host.start(), "registry", "no longer has the durable type register", *ways)
        return host

    def test_a_file_that_is_replaced_at_its_path_renames_no_type_silently(self):
        host = self.replace_the_file_at_its_path()
        self.assertEqual(0, host.stop())
        edit(host, NEW_TABLE + "[types.register]", '[types.registry]\nrenamed_from = "register"')
        self.run_once(host, "registry", 2)

    def test_a_file_that_is_replaced_at_its_path_runs_with_the_consent(self):
        host = allow(self.replace_the_file_at_its_path())
        host.process.send_signal(signal.SIGHUP)
        host.wait(lambda: host.ask("registry", IDS[0], "look")[0] == 200, "the new type runs")

    def test_check_config_refuses_what_a_start_would(self):
        self.run_once(self.host(register=DURABLE), "register", 1)
        refusals = {
            "shoal journal delete register": self.host(),
            "renamed_from requires a log": self.host(self.renamed, registry={"renamed_from": "register"}),
            "is still configured": self.host(self.renamed, registry=RENAMED, register=DURABLE),
            "names the same log": self.host(self.renamed, registry=RENAMED, account=RENAMED),
            "set types.registry.shards = 4": self.host(self.renamed, registry={**RENAMED, "shards": 5}),
        }
        for text, host in refusals.items():
            code, output = host.run_with_configuration("check-config")
            self.assertNotEqual(0, code, output)
            self.assertIn(text, output)


if __name__ == "__main__":
    unittest.main(defaultTest="InFiles")
