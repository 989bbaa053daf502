"""Goal: the examples of docs/python/entities.md work. Method: runs its tests against its module."""

import pathlib
import re
import sys
from datetime import UTC, datetime, timedelta

from shoal.testing import Kit

PAGE = pathlib.Path(__file__).parents[3] / "docs/python/entities.md"


def test_the_examples(tmp_path, monkeypatch, capsys):
    *module, tests = re.findall(r"```python\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.S)
    (tmp_path / "flights.py").write_text("\n".join(module))
    monkeypatch.syspath_prepend(tmp_path)
    exec(tests + "test_a_day(), test_a_reminder()", {})
    flights = sys.modules.pop("flights")
    kit, noon = Kit(flights), datetime(2013, 1, 1, 12, tzinfo=UTC)
    for delay, distance in ((30, 2500), (0, 100)):
        flight = flights.Flight("JFK", distance, noon, delay)
        kit.send(flights.Route.flight, "r", flight)
        kit.send(flights.long_haul, "N1", flight, worker=0)
    assert kit.ask(flights.Eta.minutes, "N1", flight) == 12.5
    kit.close_windows()
    kit.start(flights.Report)
    kit.advance(timedelta(hours=1))
    kit.close()
    assert kit.emitted["means"] == [("r", 15)] * 3
    assert kit.emitted["rushes"] == [("r", {"from": "2013-01-01T12:00:00Z", "flights": 2})]
    assert len(kit.emitted["recoveries"]) == 1
    assert [key for key, _ in kit.emitted["long-flights"]] == ["N1"]
    assert flights.CLIENT.is_closed
    assert "all is well" in capsys.readouterr().out
