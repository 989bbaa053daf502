"""Goal: Map and Deque act like dict and deque. Method: the same random operations on both, in many turns."""

import collections
import random
from dataclasses import dataclass

import pytest
import shoal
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
