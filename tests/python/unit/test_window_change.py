"""Goal: a change of the windows' size or offset rejects no input, loses none and counts none twice. Method:
random input, watermarks and changes among three versions, compared with the model of the C++ SDK's test."""

import random

import pytest
import shoal
from shoal._codec import MS, from_ms, to_ms
from shoal._row_keys import encode_parts


def version(size, offset, reported):
    class Meter(shoal.Entity):
        first = shoal.Windows(list[int], every=size * MS, offset=offset * MS)
        second = shoal.Windows(list[int], every=3 * size * MS)

        @shoal.handler
        def item(self, ctx, id: int):
            self.first.current.append(id)

        @first.closed
        def feed(self, ctx, window, ids):
            assert to_ms(ctx.event_time) == to_ms(window.end) - 1
            reported["first"].append((to_ms(window.start), to_ms(window.end), ids))
            self.second.current.extend(ids)

        @second.closed
        def report(self, ctx, window, ids):
            assert to_ms(ctx.event_time) == to_ms(window.end) - 1
            reported["second"] += ids

    return Meter


def add_to_model(model, size, offset, time, watermark, id):
    """The rule of sdk/ABI.md."""
    start = time - (time - offset) % size
    window = start, start + size
    if window[1] <= watermark or window not in model:
        last = max((one for one in model if one[0] <= time), default=(0, 0))
        window = last if last[1] > max(time, watermark) else window
    if window[1] > watermark:
        model.setdefault(window, []).append(id)


@pytest.mark.parametrize("seed", range(20))
def test_windows_match_a_model(kit_of, seed):
    below = random.Random(seed).randrange
    reported = {"first": [], "second": []}
    shapes = [(1 + below(40), below(2)) for _ in range(3)]
    classes = [version(*shape, reported) for shape in shapes]
    kits = [kit_of(cls) for cls in classes]
    kit, model, modelled, watermark = kit_of(classes[0]), {}, [], 100
    kit.advance_watermark(watermark)
    for id in range(60):
        if id == 0 or below(8) == 0:
            current = below(3)
            kit._types = kits[current]._types  # like a hot-load
        time = watermark + below(25) - 6
        kit.send(classes[current].item, "a", id, timestamp=from_ms(time))
        add_to_model(model, *shapes[current], time, watermark, id)
        if below(3) == 0:
            kit.advance_watermark(watermark := watermark + below(20))
            modelled += [(*one, model.pop(one)) for one in list(model) if one[1] <= watermark]
    kit.close_windows()

    assert sorted(reported["first"]) == sorted(modelled + [(*one, ids) for one, ids in model.items()])
    assert sorted(reported["second"]) == sorted(id for *_, ids in reported["first"] for id in ids)
    assert len(reported["second"]) + len(kit.late) == 60


@pytest.mark.parametrize("seed", range(20))
def test_hopping_windows_of_several_shapes_close_on_time(kit_of, seed):
    def version(size, step):
        class Meter(shoal.Entity):
            windows = shoal.Windows(list[int], size=size * MS, every=step * MS)

            @shoal.handler
            def item(self, ctx, time: int):
                self.windows.current.append(time)

            @windows.closed
            def report(self, ctx, window, times):
                assert ctx.event_time == window.end - MS
                assert all(window.start <= from_ms(time) < window.end for time in times)
                reported.update(times)

        return Meter

    below, reported, sent = random.Random(seed).randrange, set(), set()
    classes = [version(6 + below(60), 1 + below(6)) for _ in range(3)]
    kit = kit_of(classes[0])
    for watermark in range(200, 320, 3):
        kit._types = kit_of(cls := classes[below(3)])._types
        kit.advance_watermark(watermark)
        sent.add(time := watermark + below(80))
        kit.send(cls.item, "a", time, timestamp=from_ms(time))
    kit.close_windows()
    assert reported == sent and not kit.rows(cls.windows, "a")


def test_sessions_and_hopping_windows_of_a_former_version_close(kit_of):
    def kit_with(*parts):
        kit = kit_of(meter)
        kit.send(meter.item, "a", 1, timestamp=from_ms(0))
        kit._stored["meter", b"a"].rows.append((encode_parts(b"first\0", parts), b"\x91\2"))
        return kit

    reported = {"first": [], "second": []}
    meter = version(10, 0, reported)
    kit_with(25, 50, 30, 0, 5).close_windows()
    assert reported["first"] == [(0, 10, [1]), (20, 50, [2])]
    kit_with(20, 30, 20, 10, 0).close_windows()
    assert reported["first"][2:] == [(0, 10, [1]), (10, 30, [2]), (20, 40, [2])]
