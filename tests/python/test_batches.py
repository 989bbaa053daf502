"""Goal: the bridge gives each input of a batch its own turn, reply and failure.
Method: concurrent asks to a real host, whose batches wait until they are full."""

import json
import unittest

from scripted_case import SOURCE, ScriptedCase, bundle

BATCHES = """
import asyncio
KEPT, RETRIES = [], [1]

class Divider(shoal.Entity):
    @shoal.handler(batch=shoal.Batch(size=4, wait=timedelta(seconds=1)))
    async def divide(self, contexts, items: list[Item]) -> list[tuple[str, int] | None]:
        await asyncio.sleep(0)
        KEPT[:] = contexts
        weights = [item.weight for item in items]
        if 5 in weights and RETRIES:
            raise shoal.Retry(RETRIES.pop())
        for ctx, weight in zip(contexts, weights):
            if weight < 0:
                ctx.reject("it is negative")
            else:
                ctx.tell(Script.run, "counter", Code("self.count += 1\\n"))
        return [None if weight < 0 else (ctx.id, 60 // weight) for ctx, weight in zip(contexts, weights)]
"""


class Batches(ScriptedCase):
    def divide(self, *weights):
        asks = [
            self.host.begin_ask("divider", f"d{index}", "divide", {"weight": weight})
            for index, weight in enumerate(weights)
        ]
        for connection in asks:
            self.addCleanup(connection.close)
        responses = [connection.getresponse() for connection in asks]
        bodies = [json.load(one) for one in responses]
        return [
            body if one.status == 200 else (one.status, body["detail"])
            for one, body in zip(responses, bodies, strict=True)
        ]

    def test_each_input_has_its_own_outcome(self):
        self.start(bundle(SOURCE + BATCHES))
        wanted, rounds = [["d0", 60], ["d1", 30], ["d2", 20], ["d3", 12]], []

        def fills():
            rounds.append(self.divide(1, 2, 3, 5))
            return self.value("len(KEPT)") == 4

        self.host.wait(fills, "a full batch")
        self.assertEqual([wanted] * len(rounds), rounds)
        self.assertIn("ctx is valid only during its turn", self.failure("KEPT[0].id"))

        first, malformed, rejected, last = self.divide(1, "x", -1, 5)
        self.assertEqual([wanted[0], wanted[3], 400, 422], [first, last, malformed[0], rejected[0]])
        self.assertIn("$.weight", malformed[1])

        first, failed, *rest = self.divide(1, 0, 3, 5)
        self.assertEqual([wanted[0], *wanted[2:]], [first, *rest])
        self.assertEqual(500, failed[0])
        self.assertRegex(failed[1], r"ZeroDivisionError.*scripted.py:\d+ in divide")
        # The effects of the attempts that failed are discarded.
        self.host.wait_equal(
            4 * len(rounds) + 2 + 3, lambda: self.value("self.count", "counter"), "the tells"
        )


if __name__ == "__main__":
    unittest.main()
