"""Goal: a move that meets a hanging blocking call is called off, and the shard's other entities keep their
states. Method: three real hosts, and a call that blocks until the test ends it."""

import contextlib
import unittest

from depot_case import PATIENT, DepotCase, application


class Moves(DepotCase):
    def test_a_move_is_called_off(self):
        a, _, _ = self.make_cluster(application(caller={"shards": 1}), **PATIENT).start().wait_up().hosts
        self.assertEqual(1, self.ask(a, "caller", "other", "call", {"path": ""}))
        (home,) = a.open_shards("caller")
        target = "b" if home == "a" else "a"

        def move():
            return a.shoal("shard", "move", "caller", "0", target)[0]

        gate = self.files / "gate"
        gate.touch()
        with contextlib.closing(a.begin_ask("caller", "stuck", "call", {"path": str(gate)})):
            a.wait((self.files / "gate.reached").exists, "the call has begun")
            a.wait(lambda: move() == 0 or "called off" in self.explain(a), "the move begins")
            a.wait(lambda: "called off" in self.explain(a), "the move is called off")
            a.wait_shards("caller", {home: 1})
            self.assertEqual(2, self.ask(a, "caller", "other", "call", {"path": ""}))
            gate.unlink()
        a.wait(lambda: move() == 0 and a.open_shards("caller") == {target: 1}, "the shard moves at last")

    @staticmethod
    def explain(host):
        return host.shoal("shard", "explain", "caller", "0")[1]


if __name__ == "__main__":
    unittest.main()
