"""The left side of a foreign-key join. Its row is that of the C++ SDK's foreign_key_join.hpp."""

import inspect
import re
import secrets
from collections.abc import Callable, Iterable
from typing import Any, Generic, TypeVar, cast

import msgspec

from ._assignable import is_assignable
from ._codec import Id, encode_id
from ._collection import current_rows
from ._entity import Entity, members
from ._join_side import Action, JoinRequest, JoinSide, encode_change, percent_decoded, percent_encoded
from ._method import Method
from ._referenced import Referenced
from ._versions import Version

L = TypeVar("L")
R = TypeVar("R")
E = TypeVar("E")  # the entity
C = TypeVar("C")  # its context

# The encoded key 0 of the only row.
ROW_PARTS = b"\x20"
KEY_BYTES_MAX = 1024
# The id is part of a row's key in the referenced entity, with three names.
ID_BYTES_MAX = 800
# A double holds as many, so no tool that reads JSON rounds a token.
TOKEN_BITS = 53


class Subscription(msgspec.Struct):
    key: str  # percent-encoded, or empty for none
    token: int
    version: int  # of the last result's right value
    is_reported: bool  # whether the left value has had a result


def _referenced_type(to: type[Entity] | str, right: Any) -> str:
    if isinstance(to, str) and re.fullmatch(r"[a-z][a-z0-9_-]{0,63}", to):
        return to
    if not (isinstance(to, type) and issubclass(to, Entity)):
        raise TypeError('`to` must be the class of the referenced entities, or its name, such as "customer"')
    for name, one in members(to).items():
        if isinstance(one, Referenced):
            if not is_assignable(one._annotation, right):
                raise TypeError(f"the join's second type must be that of the values of {to.__name__}.{name}")
            return to.__type_name__
    raise TypeError(f"{to.__name__} has nothing to join with: give it a shoal.Referenced")


class ForeignKeyJoin(JoinSide, Generic[L, R]):
    """A left join of this entity's value with the `Referenced` value of the entity that its `key` names.

    The result follows the changes of both, whichever exists first. `to` is the referenced type, or its name
    if it is this type or belongs to another module. `key` returns the foreign key of a left value; None or an
    empty one matches nothing. With `erases_entity`, deleting the left value erases the entity. The rules of
    `Map` apply, and `older` has the versions of the left value.
    """

    _kind = "ForeignKeyJoin"

    def __init__(
        self,
        left: type[L],
        right: type[R],
        *,
        to: type[Entity] | str,
        key: Callable[[L], Id | None],
        erases_entity: bool = False,
        name: str | None = None,
        older: Iterable[Version[Any, L]] = (),
    ) -> None:
        super().__init__(int, left, Subscription, name, older)
        if not callable(key):
            raise TypeError(
                "`key` must be a function of the left value, such as lambda order: order.customer"
            )
        self._to, self._foreign_key, self._joined = _referenced_type(to, right), key, ""
        self._erases_entity = erases_entity
        fields = [("join", str), ("key", str), ("token", int), ("version", int)]
        self._answer_class = msgspec.defstruct(
            "JoinAnswer", [*fields, ("value", cast(Any, right) | None, None)]
        )

    def get(self) -> L | None:
        """Return a copy of the left value, if there is one."""
        return cast("L | None", self._load(self._prefix + ROW_PARTS)[0].value)

    def put(self, left: L | None) -> None:
        """Store the left value. Its result follows in a later turn, unless the next `put` comes first.

        None deletes the value and has no result, so the turn can emit a tombstone. Raises ValueError if the
        foreign key has over 1,024 bytes, or the entity's own id over 800.
        """
        row_key, turn = self._prefix + ROW_PARTS, current_rows().turn
        former, current = self._load(row_key)[0].progress, None
        if left is None:
            self._erase(row_key)
            self._erase_entity_if_empty()
        else:
            key = self._checked_key(left)
            is_same = former and former.key == key
            token, version = (former.token, former.version) if is_same else (secrets.randbits(TOKEN_BITS), 0)
            current = Subscription(key, token, version, is_reported=False)
            self._store(turn, row_key, self._row_class(left, current), {})
            if key:
                self._notify("subscribe", current)
            else:
                self._answer(turn._type_name, self._name, turn._id(), token, encode_change(b"", 0, None))
        if former and not (current and current.key == former.key):
            self._notify("unsubscribe", former)

    def joined(self, method: Callable[[E, C, L, R | None], None]) -> Callable[[E, C, L, R | None], None]:
        """Mark the method `(self, ctx, left, right)` that gets each result. `right` may be None."""
        if self._joined:
            raise TypeError(f"`joined` already marks the method {self._joined}")
        self._joined = method.__name__
        return method

    def _handler(self, cls: type[Entity]) -> Callable[..., None]:
        if not inspect.isfunction(method := getattr(cls, self._joined, None)):
            raise TypeError(f"{cls.__name__} needs a method with @{self._name}.joined")
        Method(method, "joined")
        return self._as_handler(self._name, self._answer_class, self._receive)

    def _checked_key(self, left: L) -> str:
        key = self._foreign_key(left)
        id = b"" if key is None else encode_id(key)
        if len(id) > KEY_BYTES_MAX:
            raise ValueError(
                f"the join '{self._name}' got a foreign key of over 1,024 bytes, which is no entity's id"
            )
        if len(current_rows().turn._id()) > ID_BYTES_MAX:
            raise ValueError(
                f"the join '{self._name}' needs an entity id of at most 800 bytes: use a shorter key"
            )
        return percent_encoded(id)

    def _notify(self, action: Action, one: Subscription) -> None:
        if one.key:
            turn = current_rows().turn
            subscriber = turn._type_name, self._name, percent_encoded(turn._id())
            self._request(
                self._to, percent_decoded(one.key), JoinRequest(action, *subscriber, one.token, one.version)
            )

    def _receive(self, entity: Entity, answer: Any) -> None:
        row_key, turn = self._prefix + ROW_PARTS, current_rows().turn
        row, unknown = self._load(row_key)
        current = row.progress
        if row.value is None or not current or current.token != answer.token:
            # If the entity was erased without `put(None)`, this is what ends its subscription.
            self._notify("unsubscribe", Subscription(answer.key, answer.token, 0, is_reported=False))
            self._erase_entity_if_empty()
        elif answer.version > current.version or (
            answer.version == current.version and not current.is_reported
        ):
            current.version, current.is_reported = answer.version, True
            self._store_progress(row_key, row, unknown)
            getattr(entity, self._joined)(turn, row.value, answer.value)
