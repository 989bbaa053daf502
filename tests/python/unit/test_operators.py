"""Goal: hopping windows, sessions, joins, alarms and flows give the right results, each once. Method: random
input and watermarks, compared with a calculation over all input."""

import collections
import dataclasses
import functools
import operator
import random
from datetime import UTC, datetime, timedelta

import msgspec
import pytest
import shoal
from shoal._codec import MS, from_ms, to_ms
from shoal._simulated_turn import SimulatedTurn


def feed(kit, to, seed, behind=0, count=80):
    """Returns the time and watermark of each input, whose body is its index."""
    below, watermark, inputs = random.Random(seed).randrange, 100, []
    for index in range(count):
        kit.advance_watermark(watermark := watermark + below(12) * (below(3) == 0))
        inputs.append((watermark + below(30) - behind, watermark))
        kit.send(to, "a", index, timestamp=from_ms(inputs[-1][0]))
    kit.close_windows()
    return inputs


def collector(**shape):
    """Returns a type, and its final and early results by window."""
    final, early = {}, {}

    def bounds(window):
        return to_ms(window.start), to_ms(window.end)

    class Meter(shoal.Entity):
        windows = shoal.Windows(list[int], **shape)

        @shoal.handler
        def item(self, ctx, index: int):
            self.windows.current.append(index)

        @windows.changed
        def update(self, ctx, window, indexes):
            early[bounds(window)] = sorted(indexes)
            assert (window, sorted(indexes)) in [(one, sorted(value)) for one, value in self.windows.items()]

        @windows.replaced
        def retract(self, ctx, window):
            del early[bounds(window)]

        @windows.closed
        def report(self, ctx, window, indexes):
            assert bounds(window) not in final and to_ms(ctx.event_time) == to_ms(window.end) - 1
            final[bounds(window)] = sorted(indexes)

    return Meter, final, early


@pytest.mark.parametrize("seed", range(12))
def test_hopping_windows(kit_of, seed):
    below = random.Random(seed).randrange
    step, offset = 1 + below(9), below(5)
    size = step + below(20)
    meter, final, early = collector(size=size * MS, every=step * MS, offset=offset * MS)
    kit, wanted = kit_of(meter), collections.defaultdict(list)
    for index, (time, watermark) in enumerate(feed(kit, meter.item, seed, behind=15)):
        for start in range(time - size + 1, time + 1):
            if (start - offset) % step == 0 and start + size > watermark:
                wanted[start, start + size].append(index)
    assert final == early == wanted
    assert len(kit.late) == 80 - len({index for indexes in wanted.values() for index in indexes})
    assert not kit.rows(meter.windows, "a")


@pytest.mark.parametrize("seed", range(12))
def test_sessions(kit_of, seed):
    gap = 1 + seed % 4
    meter, final, early = collector(gap=gap * MS)
    kit, sessions = kit_of(meter), []
    inputs = feed(kit, meter.item, seed, behind=seed % 2 * 5)
    taken = {index for indexes in final.values() for index in indexes}
    assert len(taken) + len(kit.late) == 80
    assert all(time < watermark for index, (time, watermark) in enumerate(inputs) if index not in taken)
    for time, index in sorted((inputs[index][0], index) for index in taken):
        if not sessions or time >= sessions[-1][1]:
            sessions.append([time, 0, []])
        sessions[-1][1:] = time + gap, sorted([*sessions[-1][2], index])
    assert final == early == {(start, end): indexes for start, end, indexes in sessions}


@pytest.mark.parametrize(("before", "after", "count"), [(0, 5, 80), (3, 0, 80), (-2, 9, 80), (999, 999, 200)])
def test_a_join(kit_of, before, after, count):
    results = []

    class Pairs(shoal.Entity):
        join = shoal.Join(int, str, before=before * MS, after=after * MS)

        @shoal.handler
        def item(self, ctx, index: int):
            assert self.join.add_right(str(index)) if index % 2 else self.join.add_left(index)

        @join.matched
        def both(self, ctx, left, right):
            results.append((left, int(right), to_ms(ctx.event_time)))

        @join.only_left
        def left(self, ctx, left):
            results.append((left,))

        @join.only_right
        def right(self, ctx, right):
            results.append((int(right),))

    kit = kit_of(Pairs)
    times = [time for time, _ in feed(kit, Pairs.item, before, count=count)]
    pairs = [
        (left, right, max(times[left], times[right]))
        for left in range(0, count, 2)
        for right in range(1, count, 2)
        if -before <= times[right] - times[left] <= after
    ]
    alone = [(index,) for index in range(count) if not any(index in pair[:2] for pair in pairs)]
    assert sorted(results) == sorted(pairs + alone)
    assert not kit.rows(Pairs.join, "a")


@pytest.mark.parametrize("seed", range(30))
def test_both_joins_equal_their_models(kit_of, seed):
    """Some seeds leave the entity empty between items, some are behind, and some exceed a turn's budget."""
    below, ordered, unordered, added = random.Random(seed).randrange, [], [], []
    low, stride, behind = below(20) - 14, (2, 6, 40)[seed % 3], seed % 2 * 12
    high, padding = low + below(16), "x" * (0 if seed % 5 else 12_000)

    class Pairs(shoal.Entity):
        join = shoal.Join(tuple[int, str], int, before=-low * MS, after=high * MS)
        eager = shoal.UnorderedJoin(tuple[int, str], int, before=-low * MS, after=high * MS)

        @shoal.handler
        def item(self, ctx, index: int):
            joins, time = (self.join, self.eager), to_ms(ctx.event_time)
            (is_taken,) = {
                one.add_right(index) if index % 2 else one.add_left((index, padding)) for one in joins
            }
            if is_taken:
                queued = max(time, watermark + lead)
                added.append((queued, index, time, time + max(-low if index % 2 else high, 0)))

        @join.matched
        def in_order(self, ctx, left, right):
            ordered.append((left[0], right, to_ms(ctx.event_time)))

        @eager.matched
        def on_arrival(self, ctx, left, right):
            unordered.append((left[0], right))

    kit, watermark = kit_of(Pairs), 100
    for count in range(60):
        kit.advance_watermark(watermark := watermark + below(2) * below(stride))
        time, lead = from_ms(watermark + below(10 + behind) - behind), below(2) * below(behind + 1)
        kit._watermark_ms += lead  # that of a partition that is ahead
        kit.send(Pairs.item, "a", 2 * count + below(2), timestamp=time)
        kit._watermark_ms -= lead
    on_arrival = len(unordered)
    kit.advance_watermark(watermark + 100)

    in_order, pairs = [], []
    for position, (queued, index, time, _) in enumerate(added := sorted(added)):
        for its_queued, other, its_time, end in sorted(added[:position], key=lambda one: one[2]):
            left, right, distance = (
                (other, index, time - its_time) if index % 2 else (index, other, its_time - time)
            )
            if (index + other) % 2 and low <= distance <= high:
                in_order += [(left, right, queued)] * (end >= queued)
                pairs += [(left, right)] * (max(end, its_queued) >= queued)
    assert ordered == in_order
    assert sorted(unordered) == sorted(pairs) and (padding or on_arrival == len(pairs))
    assert behind or len(pairs) == len(in_order)
    assert len(added) + len(kit.late) == 60
    assert not kit.rows(Pairs.join, "a") and not kit.rows(Pairs.eager, "a")


def test_an_item_may_arrive_between_the_alarms_of_one_with_very_many_pairs(kit_of):
    pairs, fails = [], True

    class Pairs(shoal.Entity):
        join = shoal.UnorderedJoin(int, int, before=10 * MS, after=10 * MS)

        @shoal.handler
        def item(self, ctx, index: int):
            self.join.add_right(index) if index == 100 else self.join.add_left(index)

        @join.matched
        def both(self, ctx, left, right):
            if fails and left == 63:
                raise ValueError("not yet")
            pairs.append(left)

    kit = kit_of(Pairs)
    for index in (*range(70), 100):
        kit.send(Pairs.item, "a", index, timestamp=from_ms(10))
    assert not pairs
    with pytest.raises(ValueError, match="not yet"):
        kit.advance_watermark(11)
    kit.send(Pairs.item, "a", 70, timestamp=from_ms(5))
    fails = False
    kit.advance_watermark(21)
    assert pairs == list(range(71)) and not kit.rows(Pairs.join, "a")


def test_a_bad_shape_is_refused():
    for shape in (
        {},
        {"every": MS, "gap": MS},
        {"every": 2 * MS, "size": MS},
        {"gap": -MS},
        {"every": MS * 1.5},
    ):
        with pytest.raises(ValueError):
            shoal.Windows(int, **shape)
    for value in (dict, bool, tuple):
        with pytest.raises(TypeError, match="need `merge`"):
            shoal.Windows(value, gap=MS)


@dataclasses.dataclass
class Tally:
    count: int = 0

    def merge(self, later):
        return Tally(self.count + later.count)


def test_the_result_of_merge_counts(kit_of):
    def totals(**options):
        class Meter(shoal.Entity):
            windows = shoal.Windows(Tally, size=2 * MS, every=MS, **options)

            @shoal.handler
            def item(self, ctx):
                self.windows.current.count += 1

            @windows.closed
            def report(self, ctx, window, tally):
                ctx.emit("out", tally.count)

        kit = kit_of(Meter)
        for time in (10, 11):
            kit.send(Meter.item, "a", timestamp=from_ms(time))
        kit.close_windows()
        return [count for _, count in kit.emitted["out"]]

    assert totals() == [1, 2, 1]
    with pytest.raises(TypeError, match="must return"):
        totals(merge=lambda *_: None)


def test_a_long_hopping_window_reads_each_pane_once_and_merges_them_in_order(kit_of, monkeypatch):
    class Meter(shoal.Entity):
        windows = shoal.Windows(float, size=50 * MS, every=MS)

        @shoal.handler
        def item(self, ctx, amount: float):
            self.windows.current += amount

        @windows.closed
        def report(self, ctx, window, total):
            ctx.emit("out", total)

    kit, amounts = kit_of(Meter), [(-3.7) ** (index % 23) for index in range(60)]
    for time, amount in enumerate(amounts, 230):  # the size of a time's encoding changes at 256
        kit.send(Meter.item, "a", amount, timestamp=from_ms(time))
    seeks, seek = [], SimulatedTurn._row_seek
    monkeypatch.setattr(SimulatedTurn, "_row_seek", lambda *given: seeks.append(1) or seek(*given))
    kit.close_windows()
    wanted = [functools.reduce(operator.add, amounts[max(end - 50, 0) : end]) for end in range(1, 110)]
    assert [total for _, total in kit.emitted["out"]] == wanted
    assert len(seeks) < 50 * len(amounts) + 15 * len(wanted)


def test_rows_of_other_versions_are_merged_and_moved(kit_of):
    """The fields that this version lacks are kept, and a row that it cannot read is named."""

    class Meter(shoal.Entity):
        windows = shoal.Windows(Tally, size=2 * MS, every=MS)
        older = shoal.Windows(
            int, size=2 * MS, every=MS, older=[shoal.Version(1, int, migrate=lambda count: 10 * count)]
        )
        join = shoal.Join(Tally, int, after=9 * MS)

        @shoal.handler
        def item(self, ctx, is_left: bool):
            self.windows.current.count += 1
            self.older.current += 1
            self.join.add_left(Tally(7)) if is_left else self.join.add_right(8)

        @windows.closed
        def report(self, ctx, window, tally):
            ctx.emit("windows", tally.count)

        @older.closed
        def report_older(self, ctx, window, count):
            ctx.emit("older", count)

        @join.matched
        def both(self, ctx, left, right):
            ctx.emit("join", [left.count, right])

    def kit_with(**values):
        kit = kit_of(Meter)
        for time in (11, 10):
            kit.send(Meter.item, "a", time == 10, timestamp=from_ms(time))
        rows = kit._stored["meter", b"a"].rows
        for name, value in values.items():
            at = next(at for at, row in enumerate(rows) if row[0].startswith(name.encode()))
            rows[at] = rows[at][0], msgspec.msgpack.encode(value)
        return kit

    newer = {"left": {"count": 7, "new": 1}, "right": None, "matched": False, "next": None, "new": 2}
    kit = kit_with(windows={"count": 5, "new": 1}, older=3, join=newer)
    kit.advance_watermark(13)
    assert [[value for _, value in kit.emitted[name]] for name in ("windows", "older", "join")] == [
        [5, 6, 1],
        [30, 31, 1],
        [[7, 8]],
    ]
    assert [msgspec.msgpack.decode(row[1]) for row in kit._stored["meter", b"a"].rows] == [
        newer | {"matched": True}
    ]
    for name, value in (("windows", {"count": ""}), ("join", []), ("join", {"left": {"count": ""}})):
        with pytest.raises(ValueError, match=rf"row \[.*\] of '{name}' cannot be decoded"):
            kit_with(**{name: value}).close_windows()


def test_a_join_refuses_a_wrong_item_before_it_changes_anything(kit_of):
    class Pairs(shoal.Entity):
        join = shoal.Join(Tally, str)

        @shoal.handler
        def item(self, ctx):
            with pytest.raises(TypeError, match="of 'join' cannot be stored"):
                self.join.add_left(Tally(0.5))
            with pytest.raises(ValueError, match="over 200,000 bytes"):
                self.join.add_right("x" * 200_000)

        @join.matched
        def both(self, ctx, left, right):
            pass

    kit = kit_of(Pairs)
    kit.send(Pairs.item, "a", timestamp=from_ms(1))
    assert not kit.rows(Pairs.join, "a") and kit._stored["pairs", b"a"].alarm_ms is None


def test_an_alarm_and_a_timestamp(kit_of):
    class Watch(shoal.Entity):
        @shoal.handler
        def beat(self, ctx):
            ctx.set_alarm(ctx.event_time + 10 * MS)

        @shoal.on_alarm
        def silent(self, ctx):
            ctx.emit("out", 1)
            ctx.emit("out", 2, timestamp=datetime(2030, 1, 1, tzinfo=UTC))

    kit = kit_of(Watch)
    kit.send(Watch.beat, "w", timestamp=from_ms(100))
    kit.advance_watermark(110)
    assert not kit.emitted
    kit.advance_watermark(111)
    assert kit.timestamps["out"] == [from_ms(110), datetime(2030, 1, 1, tzinfo=UTC)]
    kit.send(Watch.beat, "w", timestamp=from_ms(100))
    assert kit.late == [("watch", "w")]


def test_flows_and_workers_keep_the_key(kit_of):
    @shoal.flow(to="out")
    def large(cents: int) -> int | None:
        return cents if cents > 100 else None

    @shoal.flow(to="out", format="text")
    def words(line: str):
        yield from line.split()

    class Worker(shoal.Entity):
        @shoal.on_start
        def start(self, ctx):
            ctx.remind(self.tick, every=timedelta(hours=1))

        @shoal.on_reminder
        def tick(self, ctx):
            ctx.emit("out", "tick", key=ctx.id)

        @shoal.handler
        def order(self, ctx):
            ctx.ask("prices.get", "p", then=self.priced, parallelism=4)

        @shoal.on_reply
        def priced(self, ctx, price: int):
            ctx.emit("out", price)

    kit = kit_of(large, words, Worker, external={"prices.get": lambda *_: 7})
    for to, key, body in (
        (large, "a", 5),
        (large, "b", 500),
        (words, None, "x y"),
        (Worker.order, "c", None),
    ):
        kit.send(to, key, body, worker=0)
    kit.start(Worker)
    kit.advance(timedelta(hours=1))
    assert kit.emitted["out"] == [("b", 500), (None, "x"), (None, "y"), ("c", 7), ("0", "tick")]
    assert large(101) == 101


def test_a_worker_without_a_record_has_no_default_key(kit_of):
    @shoal.flow(to="out")
    def same(cents: int) -> int:
        return cents

    class Enrich(shoal.Entity):
        @shoal.handler
        def order(self, ctx):
            ctx.ask("prices.get", "p", then=self.priced)

        @shoal.on_reply
        def priced(self, ctx, price: int):
            ctx.emit("out", price)

    kit = kit_of(same, Enrich, external={"prices.get": lambda *_: 7})
    with pytest.raises(shoal.EffectError, match="no default key: pass key="):
        kit.send(Enrich.order, "alice", worker=1)
    kit.send(same, "bob", 5, worker=1)
    with pytest.raises(shoal.EffectError, match="no default key: feed the flow from a source"):
        kit.ask(same, 1, 5)
    kit.send(Enrich.order, "2")  # not a worker
    assert kit.emitted["out"] == [("bob", 5), ("2", 7)]
