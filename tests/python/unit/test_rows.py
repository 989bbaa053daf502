"""Goal: Map, Set and Deque act like dict, set and deque, except that entries may expire. Method: the same
random operations on both, in many turns."""

import collections
import os
import pathlib
import random
import subprocess
import sys
from dataclasses import dataclass

import pytest
import shoal
from shoal import _bridge, _row_keys
from shoal._codec import MS, from_ms
from shoal._row_keys import KeyCodec, decode_parts


@pytest.fixture
def turn_with(kit_of):
    """Returns a function that runs `action(collection)` as a turn."""

    def make(collection):
        actions = []

        class Holder(shoal.Entity):
            row = shoal.Deque(int)
            rows = collection
            rows2 = shoal.Deque(int)

            @shoal.handler
            def act(self, ctx):
                self.row.append(1), self.rows2.append(1)  # the neighbours in the order of keys
                actions.pop()(self.rows)

        kit = kit_of(Holder)
        return lambda action: (actions.append(action), kit.send(Holder.act, "h"))

    return make


def outcome(operation, *arguments):
    try:
        return operation(*arguments)
    except LookupError as error:
        return type(error)


def compare(turn, model, operations, seed):
    chance = random.Random(seed)

    def act(rows):
        for operation in chance.choices(operations, k=3):
            number = chance.randint(-4, 4)
            assert outcome(operation, rows, number) == outcome(operation, model, number)

    for _ in range(200):
        turn(act)


@pytest.mark.parametrize("maxlen", [None, 1, 3])
def test_deque(turn_with, maxlen):
    operations = [
        lambda rows, n: rows.append([n]),
        lambda rows, n: rows.appendleft([n]),
        lambda rows, n: rows.extend([[n], [-n]]),
        lambda rows, n: rows.pop() if n > 0 else rows.popleft() if n else rows.clear(),
        lambda rows, n: rows[n].append(n),
        lambda rows, n: rows.__setitem__(n, []),
        lambda rows, n: (list(rows), list(reversed(rows)), len(rows), bool(rows), [n] in rows),
    ]
    compare(turn_with(shoal.Deque(list[int], maxlen)), collections.deque(maxlen=maxlen), operations, seed=1)


def test_map(turn_with):
    operations = [
        lambda rows, n: rows.setdefault(n * 100, []).append(n),
        lambda rows, n: rows.update({n * 100: [n]}),
        lambda rows, n: rows.pop(n * 100) if n else rows.clear(),
        lambda rows, n: [value.append(n) for value in rows.values()],
        lambda rows, n: (dict(rows), len(rows), bool(rows), n * 100 in rows, rows.get(n * 100)),
    ]
    compare(turn_with(shoal.Map(int, list[int])), {}, operations, seed=1)


def test_set(turn_with):
    operations = [
        lambda rows, n: (n in rows, rows.add(n))[0],
        lambda rows, n: rows.remove(n) if n > 0 else rows.discard(n) if n else rows.clear(),
        lambda rows, n: (sorted(rows), len(rows), bool(rows), rows & {1, n}),
    ]
    compare(turn_with(shoal.Set(int)), set(), operations, seed=1)


class Recent(shoal.Entity):
    times = shoal.Map(int, list[int], time_to_live=10 * MS)
    seen = shoal.Set(int, time_to_live=10 * MS)

    @shoal.handler
    def write(self, ctx, key: int):
        (times := self.times.setdefault(key, [])).append(key)
        ctx.emit("out", [len(times), self.seen.add(key)])

    @shoal.handler
    def read(self, ctx):
        ctx.emit("out", [list(self.times), list(reversed(self.times)), 3 in self.times])
        self.seen.discard(1)

    @shoal.handler
    def pay(self, ctx, key: int):
        ctx.accept()
        if self.seen.add(key):
            ctx.emit("out", key)


def outputs(kit, to, *inputs):
    for time, body in inputs:
        kit.send(to, "a", body, timestamp=from_ms(time))
    return [value for _, value in kit.emitted.pop("out", [])]


def test_an_entry_expires_after_its_last_write(kit_of):
    kit = kit_of(Recent)
    written = outputs(kit, Recent.write, (0, 7), (10, 7), (11, 7))
    assert written == [[1, True], [2, False], [3, True]]
    kit.advance_watermark(21)
    assert (kit.rows(Recent.times, "a"), kit.rows(Recent.seen, "a")) == ({7: [7, 7, 7]}, {7: None})
    kit.advance_watermark(22)
    assert not kit.rows(Recent.times, "a") and not kit.rows(Recent.seen, "a")
    for handler in (Recent.write, Recent.pay):
        with pytest.raises(shoal.EffectError, match="needs a timed turn: set `time`"):
            kit.ask(handler, "a", 7)
    with pytest.raises(ValueError, match="must be positive"):
        shoal.Set(int, time_to_live=0 * MS)


def test_an_entry_that_has_expired_for_one_input_remains_for_an_earlier_one(kit_of):
    kit = kit_of(Recent)
    outputs(kit, Recent.write, (0, 1), (5, 2), (0, 3), (5, 4), (0, 5))
    assert outputs(kit, Recent.read, (11, None)) == [[[2, 4], [4, 2], False]]
    assert 1 in kit.rows(Recent.seen, "a")
    assert outputs(kit, Recent.read, (10, None)) == [[[1, 2, 3, 4, 5], [5, 4, 3, 2, 1], True]]
    assert outputs(kit, Recent.write, (11, 3)) == [[1, True]]
    assert list(kit.rows(Recent.seen, "a")) == [2, 3, 4, 5]


def test_a_copy_whose_original_has_expired_is_late_even_if_accepted(kit_of):
    kit = kit_of(Recent)
    assert outputs(kit, Recent.pay, (5, 1)) == [1]
    kit.advance_watermark(15)
    assert outputs(kit, Recent.pay, (5, 1), (5, 2)) == [2] and not kit.late
    kit.advance_watermark(16)
    assert not outputs(kit, Recent.pay, (5, 1))
    assert not outputs(kit, Recent.write, (15, 3))  # a write does not accept the input
    assert len(kit.late) == 2


def test_keys_are_sorted(turn_with):
    texts, numbers = ("", "\0", "\1\1", "a", "a\0", "é"), (-(2**63), -257, -1, 0, 255, 256, 2**64 - 1)
    keys = [(text, number) for text in texts for number in numbers]

    def act(rows):
        rows.update(dict.fromkeys(keys[::-1]))
        assert list(rows) == list(reversed(rows))[::-1] == keys
        assert list(rows.range(keys[3], keys[9])) == [(key, None) for key in keys[3:9]]
        assert rows.floor(keys[8]) == rows.ceiling(keys[8]) == (keys[8], None)
        assert (rows.floor(("a", 1))[0], rows.ceiling(("a", 1))[0]) == (("a", 0), ("a", 255))
        assert rows.ceiling(("éé", 0)) is None
        del rows[keys[0]]
        assert rows.floor(keys[0]) is None

    turn_with(shoal.Map(tuple[str, int], int | None))(act)


def test_random_bytes_are_a_key_or_an_error():
    chance = random.Random(1)
    for _ in range(5000):
        data = bytes(chance.choices(b"\0\1\2\x17\x1e\x20\x21\x29\xff", k=chance.randint(0, 6)))
        try:
            key = KeyCodec(tuple[str, int]).decode(data)
        except ValueError:
            continue
        assert decode_parts(KeyCodec(tuple[str, int]).encode(key)) == list(key)


def test_the_bridge_encodes_and_decodes_keys_as_python_does():
    def both(name, *arguments):
        results = []
        for function in (getattr(_bridge, name), getattr(_row_keys, f"_{name}")):
            try:
                results.append(function(*arguments))
            except Exception as error:
                results.append((type(error), str(error)))
        assert results[0] == results[1], arguments
        return results[0]

    assert (_row_keys.encode_parts, _row_keys.decode_parts) == (_bridge.encode_parts, _bridge.decode_parts)
    chance, refused = random.Random(1), collections.Counter()
    numbers = [sign * 2**bit + near for sign in (1, -1) for bit in range(66) for near in (-1, 0, 1)]
    texts = [b"", b"\0", b"\1", b"\0\2", b"\1\1\2\0", "é".encode(), b"\xc3", b"\xed\xa0\x80", b"x" * 2000]
    for part in [*numbers, *texts * 20, True, 1.0, "1", None, bytearray(1)]:
        key = both("encode_parts", b"name\0", (part, chance.choice(numbers[:100] + texts)))
        if not isinstance(key, bytes):
            refused[key[0]] += 1
            continue
        text = part.decode(errors="surrogateescape") if isinstance(part, bytes) else part
        assert both("decode_parts", key, b"name\0")[0] == text
        for at in range(4, min(len(key), 15)):
            both("decode_parts", key[:at], b"name\0")
            for byte in b"\0\1\2\3\x16\x17\x1f\x20\x28\x29\x7f\xff":
                result = both("decode_parts", key[:at] + bytes([byte]) + key[at + 1 :], b"name\0")
                refused[ValueError] += isinstance(result, tuple)
    assert refused[OverflowError] == 12 and refused[TypeError] == 4 and refused[ValueError] > 1000


def test_the_testkit_needs_no_bridge():
    code = """
import sys, datetime, shoal, shoal.testing
class Meter(shoal.Entity):
    sums = shoal.Windows(int, every=datetime.timedelta(1), size=datetime.timedelta(2))
    @shoal.handler
    def add(self, ctx): self.sums.current += 1
    @sums.closed
    def report(self, ctx, window, count): print(window.start.day, count)
kit = shoal.testing.Kit(sys.modules[__name__])
for day in (5, 6): kit.send(Meter.add, "a", timestamp=datetime.datetime(2030, 1, day, tzinfo=datetime.UTC))
kit.close_windows()
assert "shoal._bridge" not in sys.modules
"""
    sources = {"PYTHONPATH": str(pathlib.Path(__file__).parents[3] / "sdk/python")}
    output = subprocess.check_output([sys.executable, "-B", "-c", code], env=os.environ | sources, text=True)
    assert output == "4 1\n5 2\n6 1\n"


@dataclass
class Total:
    count: int = 0


@pytest.mark.parametrize(
    ("action", "text"),
    [
        (
            lambda rows: rows.update(a=Total(0.5)),
            r"row \['a'\] of 'rows' .*`int`, got `float` - at `\$.count`",
        ),
        (lambda rows: setattr(rows.setdefault("a", Total()), "count", None), "cannot be stored"),
        (
            lambda rows: setattr(rows.setdefault("a", Total()), "cuont", 1),
            "Total, which has no field 'cuont'",
        ),
        (lambda rows: rows.update(a={"cuont": 1}), r"`\$.cuont` is unknown"),
        (lambda rows: rows.get(1), "must be a str"),
        (lambda rows: rows.update({"a" * 2000: Total()}), "exceeds 1,024 bytes"),
    ],
)
def test_a_bad_row_fails_the_turn(turn_with, action, text):
    with pytest.raises((TypeError, AttributeError, shoal.EffectError), match=text):
        turn_with(shoal.Map(str, Total))(action)
