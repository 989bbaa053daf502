"""The testkit runs the counter's turns without a host."""

from shoal.testing import Kit

import counter
from counter import Add, Counter


def test_each_counter_adds_up_its_own_amounts() -> None:
    kit = Kit(counter)
    kit.send(Counter.add, "lamp", Add(2))
    kit.send(Counter.add, "door", Add(10))
    kit.send(Counter.add, "lamp", Add(3))
    assert kit.ask(Counter.get, "lamp") == Counter(count=5)
