"""Goal: no error of the SDK shows a value. Method: a private value fails in each place that decodes or checks
one, and the whole traceback is searched for it."""

import dataclasses
import enum
import functools
import traceback
import warnings
import zoneinfo
from collections import Counter
from collections.abc import Callable
from typing import Annotated, Any, Literal

import attrs
import msgspec
import numpy
import pydantic
import pytest

import shoal
from shoal._entity_type import decode_settings
from shoal._method import Parameter
from shoal._stored import RowCodec, StateCodec
from shoal.testing import Kit

WORD, NUMBER = "plum-tree", 987654


class Finding(enum.Enum):
    NONE = "none"


class Cat(msgspec.Struct, tag=True):
    pass


class Login(pydantic.BaseModel):
    user: str
    password: str


class Cash(pydantic.BaseModel):
    kind: Literal["cash"]


class Card(pydantic.BaseModel):
    kind: Literal["card"]


class Profile(pydantic.BaseModel):
    payment: Annotated[Cash | Card, pydantic.Field(discriminator="kind")] | None = None
    logins: dict[str, list[Login]] = {}
    limits: dict[int, int] = {}
    zone: zoneinfo.ZoneInfo | None = None


@attrs.define
class Size:
    name: str = attrs.field(validator=attrs.validators.in_(["small"]))


def shown(action: Callable[[], object]) -> str:
    with pytest.raises((ValueError, TypeError, msgspec.DecodeError)) as caught:
        action()
    text = "".join(traceback.format_exception(caught.value))
    assert WORD not in text and str(NUMBER) not in text
    return str(caught.value)


@pytest.mark.parametrize(
    ("hint", "data", "text"),
    [
        (Finding, WORD, "Invalid enum value - at `$.value`"),
        (Finding, f"a - at `$.{WORD}`", "Invalid enum value - at `$.value`"),
        (Literal[1], NUMBER, "Invalid enum value - at `$.value`"),
        (dict[Finding, int], {WORD: 1}, "Invalid enum value"),
        (Counter[Finding], {WORD: 1}, "Invalid enum value"),
        (tuple[float, Finding], ["NaN", WORD], "`$.value["),
        (Cat, {"type": WORD}, "Invalid value - at `$.value.type`"),
        (numpy.int8, NUMBER, "Invalid `int8`"),
        (Size, {"name": WORD}, "A validator of attrs has refused the value - at `$.value`"),
        (Login, {"password": WORD}, "Field required - at `$.user`"),
        (Profile, {"payment": {"kind": WORD}}, "(union_tag_invalid) - at `$.payment`"),
        (Profile, {"logins": {WORD: [{"user": "a"}]}}, "`$.logins[...][0].password`"),
        (Profile, {"limits": {str(NUMBER): WORD}}, "`$.limits[...]`"),
        (Profile, {"zone": WORD}, "`$.zone`"),
    ],
)
def test_a_decoding_error_has_only_the_path_and_the_kind(hint: Any, data: object, text: str) -> None:
    cls = msgspec.defstruct("Holder", [("value", hint)])
    json, packed = msgspec.json.encode({"value": data}), msgspec.msgpack.encode({"value": data})
    assert text in shown(lambda: Parameter(cls, "a body", None, "json").decode(json))
    assert text in shown(lambda: Parameter(cls, "a body", None, "msgpack").decode(packed))
    assert text in shown(lambda: StateCodec(cls).load(json))
    assert text in shown(lambda: RowCodec(cls, "a row").decode(packed))
    assert text in shown(lambda: decode_settings(json, cls, "config"))
    shown(lambda: Parameter(hint, "a body", None, "json").decode(msgspec.json.encode(data)))


@dataclasses.dataclass
class Marked:
    text: str

    def __post_init__(self) -> None:
        self.text = "#" + self.text


class Patient(shoal.Entity):
    marked: Marked | None = None
    login: Login | None = None
    name: str = ""

    @shoal.handler
    def mark(self, ctx: shoal.Context) -> None:
        self.marked = Marked(WORD)

    @shoal.handler
    def mistype(self, ctx: shoal.Context) -> None:
        self.login = Login.model_construct(user="a", password=NUMBER)

    @shoal.handler
    def misaddress(self, ctx: shoal.Context) -> None:
        self.name = WORD
        ctx.tell(functools.partial(self.mark), "p")


def test_a_failed_turn_shows_no_value(kit_of: Callable[..., Kit]) -> None:
    kit = kit_of(Patient)
    assert "`$.marked.text` would come back as a different str" in shown(lambda: kit.send(Patient.mark, "p"))
    assert "a partial is neither" in shown(lambda: kit.send(Patient.misaddress, "p"))
    with warnings.catch_warnings(record=True, action="always") as warned:
        assert "`$.password`" in shown(lambda: kit.send(Patient.mistype, "p"))
    assert not warned


def test_the_text_of_a_validator_is_kept() -> None:
    def refuse(text: str) -> str:
        raise ValueError(f"{text} is taken")

    parameter = Parameter(Annotated[str, pydantic.AfterValidator(refuse)], "a body", None, "json")
    with pytest.raises(msgspec.ValidationError, match="ada is taken"):
        parameter.decode(b'"ada"')
