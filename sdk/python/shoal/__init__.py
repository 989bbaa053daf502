"""Entities in Python: stateful objects, one per Kafka key, that run on Shoal's hosts.

Derive a class from `Entity`, mark its methods with `handler`, and run `shoal pack` on the file.
`shoal.testing` runs the same classes without a host.
"""

from msgspec import field

from ._batch import Batch
from ._context import Context, Record
from ._entity import Entity, flow, handler, on_alarm, on_reminder, on_reply, on_start
from ._errors import AskError, DecodeError, EffectError, Retry
from ._foreign_key_join import ForeignKeyJoin
from ._hooks import on_load, on_unload
from ._join import Join, UnorderedJoin
from ._referenced import Referenced
from ._rows import Deque, Map, Set
from ._versions import Version
from ._windows import Window, Windows

__all__ = [
    "AskError",
    "Batch",
    "Context",
    "DecodeError",
    "Deque",
    "EffectError",
    "Entity",
    "ForeignKeyJoin",
    "Join",
    "Map",
    "Record",
    "Referenced",
    "Retry",
    "Set",
    "UnorderedJoin",
    "Version",
    "Window",
    "Windows",
    "field",
    "flow",
    "handler",
    "on_alarm",
    "on_load",
    "on_reminder",
    "on_reply",
    "on_start",
    "on_unload",
]
