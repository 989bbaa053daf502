"""Goal: batch handlers and async handlers work in the testkit, and mistakes in them are named.
Method: small classes that record their batches."""

import asyncio
import contextlib
import json
from datetime import timedelta

import numpy as np
import pytest

import shoal
from shoal._entity_type import EntityType
from shoal._event_loop import EventLoop
from shoal._schemas import message_schemas

BATCHES = []


class Model(shoal.Entity):
    @shoal.handler(batch=shoal.Batch(size=3, wait=timedelta(milliseconds=7)))
    def double(self, contexts, numbers: list[int]) -> list[int]:
        BATCHES.append([ctx.id for ctx in contexts])
        return np.array(numbers) * 2


class Asker(shoal.Entity):
    total: int = 0

    @shoal.handler
    def add(self, ctx, number: int):
        ctx.ask(Model.double, ctx.id, number, then=self.doubled)

    @shoal.on_reply
    def doubled(self, ctx, reply: int):
        self.total += reply


def test_each_ask_of_a_batch_gets_its_own_reply(kit_of):
    BATCHES.clear()
    kit = kit_of(Model, Asker)
    with kit.batch():
        for number, id in enumerate("abac", 1):
            kit.send(Asker.add, id, number)
        assert not BATCHES
    assert [kit.state(Asker, id).total for id in "abc"] == [8, 4, 8]
    with kit.batch():
        kit.send(Model.double, "d", 1)
        assert kit.ask(Model.double, "e", 21) == 42
    assert BATCHES == [["a", "b", "a"], ["c"], ["d", "e"]]


def test_the_declaration_describes_one_input():
    model = EntityType(Model)
    assert model.declaration()[1] and model.declaration()[-1] == [("double", 0, 1, 3, 7)]
    schemas = json.loads(message_schemas([model]))["types"]["model"]["double"]
    assert schemas == {"body": {"type": "integer"}, "reply": {"type": "integer"}}


def test_a_flow_keeps_keys_and_leaves_out_what_is_undecodable(kit_of):
    @shoal.flow(to="out", batch=shoal.Batch())
    async def halves(numbers: list[int | None]) -> list[int | None]:
        await asyncio.sleep(0)
        return [number and number // 2 for number in numbers]

    kit = kit_of(halves)
    with pytest.raises(shoal.DecodeError, match="message 'halves'"), kit.batch():
        for key, value in zip("abd", (2, None, 6), strict=True):
            kit.send(halves, key, value, worker=0)
        kit.ask(halves, "c", b"{")
    assert kit.emitted["out"] == [("a", 1), ("d", 3)]


@pytest.mark.parametrize(
    ("result", "text"),
    [
        (lambda self, ctx: [], "has returned 0 results for 1 inputs"),
        (lambda self, ctx: "a", "must return a list or None, not a str"),
        (lambda self, ctx: 1, "must return a list or None"),
        (lambda self, ctx: ["a"], "would not arrive as it was sent"),
        (lambda self, ctx: ctx.ask(Model.double, "a", 1, then=self.replied), "can only reply, emit, tell"),
    ],
)
def test_a_batch_that_fails_has_no_effects(kit_of, result, text):
    class Faulty(shoal.Entity):
        @shoal.handler(batch=shoal.Batch())
        def run(self, contexts, bodies) -> list[int]:
            contexts[0].emit("out", 1)
            return result(self, contexts[0])

        @shoal.on_reply
        def replied(self, ctx, reply): ...

    kit = kit_of(Faulty, Model)
    with pytest.raises((TypeError, ValueError, shoal.EffectError), match=text):
        kit.ask(Faulty.run, "a")
    assert not kit.emitted


@pytest.mark.parametrize(
    ("code", "text"),
    [
        ("n: int = 0\n @batched\n def f(self, c, b): ...", "cannot have fields"),
        ("rows = shoal.Set(int)\n @batched\n def f(self, c, b): ...", "cannot have fields or collections"),
        ("@batched\n def f(self, c): ...", r"\(self, contexts, bodies\)"),
        ("@batched\n def f(self, c, b: int): ...", r"the input of A.f .* list\["),
        ("@batched\n def f(self, c, b) -> int: ...", r"the result of A.f .* list\["),
        ("@shoal.handler(batch=500)\n def f(self, c, b): ...", "must be a shoal.Batch"),
        ("B = shoal.Batch(size=0)", "from 1 to 10,000"),
        ("B = shoal.Batch(size=10_001)", "from 1 to 10,000"),
        ("B = shoal.Batch(wait=5)", "must be a timedelta"),
        ("@shoal.handler\n async def f(self, c): ...", "is async, but only a blocking type can wait"),
        ("pass\n@shoal.flow(to='out')\nasync def A(value): ...", "is async, so it needs `batch`"),
    ],
)
def test_a_bad_declaration_is_refused(kit_of, code, text):
    scope = {"shoal": shoal, "batched": shoal.handler(batch=shoal.Batch())}
    with pytest.raises((TypeError, ValueError), match=text):
        exec(f"class A(shoal.Entity):\n {code}", scope)
        kit_of(scope["A"])


def test_async_methods_of_all_kits_share_a_loop(kit_of):
    loops = set()

    class _Base(shoal.Entity, blocking=True):
        total: int = 0

        @shoal.handler
        async def add(self, ctx, number: int) -> int:
            loops.add(asyncio.get_running_loop())
            ctx.ask(Model.double, ctx.id, number, then=self.doubled)
            return 1 // await asyncio.sleep(0, number)

        @shoal.on_reply
        async def doubled(self, ctx, reply: int):
            self.total += await asyncio.sleep(0, reply)

    class Waiter(_Base):
        pass

    async def inside_a_loop():
        kit = kit_of(Waiter, Model)
        assert kit.ask(Waiter.add, "a", 1) == 1
        with pytest.raises(ZeroDivisionError):
            kit.ask(Waiter.add, "a", 0)
        assert kit.state(Waiter, "a").total == 2

    for _ in range(2):
        asyncio.run(inside_a_loop())
    assert len(loops) == 1


def test_a_lost_probe_interrupts_a_responsive_loop_only_once():
    loop = EventLoop(contextlib.nullcontext)
    loop.result_of(asyncio.sleep(0))
    loop._probed_s = 0
    assert loop.stuck_thread(0) is not None
    loop.result_of(asyncio.sleep(0))
    assert loop.stuck_thread(0) is None
    assert loop.close(60)


@pytest.mark.parametrize("last", [shoal.Retry, KeyError])
def test_a_task_group_is_retried_unless_it_has_another_error(kit_of, last):
    async def fail(kind):
        raise kind("down")

    @shoal.flow(to="out", batch=shoal.Batch())
    async def write(numbers: list[int]) -> list[int]:
        async with asyncio.TaskGroup() as outer:
            outer.create_task(fail(shoal.Retry))
            async with asyncio.TaskGroup() as inner:
                inner.create_task(fail(last))
        return numbers

    with pytest.raises(last, match="down"):
        kit_of(write).send(write, "a", 1, worker=0)
