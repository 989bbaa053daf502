"""Goal: no input reaches a generation that is not ready, and every generation follows the replicated model.
Method: real hosts with scoring_module.cpp, whose settings make its generations. A test decides when one gets
ready by setting the model that it needs."""

import json
import os
import pathlib
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

from tally_case import IDS, TEST_MODULES, Host, TallyCase, without_core_dumps

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from cluster_hosts import PATIENT, Cluster  # noqa: E402
from waiting import wait_until  # noqa: E402


def set_load_timeout(host, ms):
    """Takes effect at the next start, so that the loads before it have the default limit."""
    file = host.folder / "shoal.toml"
    text = file.read_text(encoding="utf-8")
    file.write_text(text.replace("[node]", f"[node]\nmodule_load_timeout = '{ms}ms'"), encoding="utf-8")


class ScoringCase(TallyCase):
    loader = "loader"
    durability = "state"

    def application(self, label, needs, **more):
        settings = {"label": label, "needs": needs, **more}
        loader = {"local": True, "workers": 1, "reads": ["model"], "change_message": "changed"}
        loader.update(backoff_min="20ms", backoff_max="50ms")
        return {
            "modules": [{"path": str(TEST_MODULES / "scoring.so"), "config": settings}],
            "types.model": {"durability": "state", "replicated": True, "shards": 1},
            f"types.{self.loader}": loader,
            "types.scorer": {"durability": self.durability, "shards": 4},
        }

    def start_host(self, needs=1, **node):
        tables = {**self.application("old", needs), "journal": {"lease": "100ms"}}
        host = self.enterContext(Host(tables, 2, accept_modules=True, **node))
        host.enter = without_core_dumps
        return host.start()

    def set_model(self, host, number):
        host.wait(lambda: host.ask("model", "current", "set", {"number": number})[0] == 200, "it is set")

    def scores(self, host):
        answers = [self.ask(host, entity, "score", kind="scorer") for entity in IDS]
        return {(answer["label"], answer["model"]) for answer in answers}

    def wait_scores(self, host, *wanted):
        host.wait_equal(set(wanted), lambda: self.scores(host), "the scores")

    def wait_shown(self, host, text):
        host.wait(lambda: text in host.get("/v1/modules/scoring")[1], text)

    def restart_without_fallback(self, timeout_ms):
        """Returns a host that has started in the trial of "faulty". The former version needs model 2."""
        host = self.start_host(needs=2)
        self.set_model(host, 2)
        host.apply(self.application("faulty", 0))
        self.set_model(host, 1)
        self.assertEqual(0, host.stop(), host.log())
        set_load_timeout(host, timeout_ms)
        return host.start()

    def try_apply(self, host, *settings, **more):
        path = host.write_application(self.application(*settings, **more))
        code, out, err = host.shoal("apply", str(path), "--yes")
        return code, out + err


class Standalone(ScoringCase):
    def test_input_waits_at_the_start(self):
        host = self.start_host(needs=2)
        host.wait(lambda: "there is no model" in host.get("/readyz")[1], "the host is not ready")
        self.set_model(host, 1)
        host.wait(lambda: "model 1 is too old" in host.shoal("why")[1], "the reason is shown")
        waiting = host.begin_ask("scorer", "a", "score", {})
        self.addCleanup(waiting.close)
        self.set_model(host, 2)
        self.assertEqual({"label": "old", "model": 2}, json.load(waiting.getresponse()))
        host.wait(lambda: host.get("/healthz")[0] == 200, "the host is healthy")

    def test_input_waits_for_the_fallback_at_the_start(self):
        host = self.restart_without_fallback(600_000)
        host.wait(lambda: "model 1 is too old" in host.shoal("why")[1], "the reason is shown")
        waiting = host.begin_ask("scorer", "poison", "score", {})
        self.addCleanup(waiting.close)
        self.assertIn("the fallback", host.get("/readyz")[1])
        self.set_model(host, 2)
        self.assertEqual({"label": "old", "model": 2}, json.load(waiting.getresponse()))

    def test_a_bad_model_does_not_count_against_a_release(self):
        host = self.start_host()
        self.set_model(host, 1)
        host.apply(self.application("new", 1))
        self.set_model(host, -1)
        host.wait(lambda: host.log(5_000).count("new cannot load") >= 20, "the loader keeps failing")
        self.assertNotIn("damaged", self.command(host, "show", "scoring")["note"] or "")
        self.assertEqual({("new", 1)}, self.scores(host))

    def test_both_generations_follow_the_model(self):
        host = self.start_host()
        self.set_model(host, 1)
        with ThreadPoolExecutor() as pool:
            applied = pool.submit(host.apply, self.application("new", 3), "--share", "50")
            self.wait_shown(host, "model 1 is too old")
            self.set_model(host, 2)
            self.wait_scores(host, ("old", 2))
            self.set_model(host, 3)
            applied.result()
        self.set_model(host, 4)
        self.wait_scores(host, ("old", 4), ("new", 4))
        self.restart(host)
        self.assertEqual({("old", 4), ("new", 4)}, self.scores(host))
        self.command(host, "share", "scoring", "100")
        self.set_model(host, 5)
        self.wait_scores(host, ("new", 5))
        host.says("old has model 5")
        self.command(host, "rollback", "scoring")
        self.assertEqual({("old", 5)}, self.scores(host))
        self.assertEqual(0, host.stop())

    def test_a_generation_that_never_gets_ready_is_abandoned(self):
        host = self.start_host(module_load_timeout="2s")
        self.set_model(host, 1)
        # On a busy machine, any load may exceed the limit.
        reason = "within 2 s (node.module_load_timeout): model 1 is too old"
        host.wait(lambda: reason in self.try_apply(host, "new", 9, retries=True)[1], "it is abandoned")
        host.says("generation 2 of module scoring", "unloaded")
        self.set_model(host, 2)
        self.wait_scores(host, ("old", 2))


class WithoutPoolOrLog(Standalone):
    loader = "lane-loader"
    durability = "none"


class Replacements(ScoringCase):
    def test_the_wait_for_the_fallback_is_limited(self):
        host = self.restart_without_fallback(1000)
        host.wait(lambda: host.get("/readyz")[0] == 200, "the host is ready")
        self.wait_scores(host, ("faulty", 1))
        self.set_model(host, 2)
        rerun = (200, {"label": "old", "model": 2})
        host.wait(lambda: host.ask("scorer", "poison", "score") == rerun, "failed input runs again", every=1)

    def test_a_worker_gets_its_change_messages_again(self):
        host = self.start_host(needs=0)
        self.set_model(host, 1)
        self.wait_scores(host, ("old", 1))
        host.apply(self.application("new", 0))
        self.wait_scores(host, ("new", 1))

    def test_a_module_that_was_never_ready_is_replaced_at_the_second_attempt(self):
        host = self.start_host(needs=9, module_load_timeout="2s")
        self.set_model(host, 1)
        self.assertEqual(1, self.try_apply(host, "worse", 10)[0])
        host.wait(lambda: self.try_apply(host, "fixed", 1)[0] == 0, "the fix is applied")
        self.assertEqual({("fixed", 1)}, self.scores(host))

    @unittest.skipIf(os.environ["SHOAL_SANITIZER"], "a sanitizer handles a crash itself")
    def test_a_rollback_after_a_crash_waits_for_the_former_generation(self):
        tables = self.application("old", 2)
        tables["journal"] = {"lease": "100ms", "directory": str(self.files / "journal")}
        cluster = Cluster("abc", cluster=PATIENT, tables=tables, accept_modules=True)
        self.addCleanup(cluster.close)
        for host in cluster.hosts:
            host.enter = without_core_dumps
        first = cluster.start().hosts[0]
        self.set_model(first, 2)
        cluster.wait_up()
        first.apply(self.application("fatal", 1))
        self.set_model(first, 1)
        for host in cluster.hosts:  # the former generation loses its model
            host.kill()
            set_load_timeout(host, 3000)
        cluster.start().wait_up()
        first.wait(lambda: first.ask("scorer", "a", "score")[0] == 200, "the type runs")
        self.wait_scores(first, ("fatal", 1))
        first.shoal("tell", "scorer", "poison", "score", "{}", "--receipt", "accepted")
        ended = wait_until(lambda: [one for one in cluster.hosts if one.process.poll()], "a host crashes")
        survivor = next(host for host in cluster.hosts if host not in ended)
        survivor.wait(lambda: "model 1 is too old" in survivor.get("/healthz")[1], "the rollback waits")
        ended[0].disconnect()
        ended[0].start()
        waiting = [survivor.begin_ask("scorer", entity, "score", {}) for entity in IDS]
        self.set_model(survivor, 3)
        for connection in waiting:
            self.assertNotEqual(0, json.load(connection.getresponse()).get("model"))
            connection.close()
        self.wait_shown(survivor, "steady")
        self.wait_scores(survivor, ("old", 3))


if __name__ == "__main__":
    unittest.main()
