"""Times turns that change a large state, without a host, beside a library that decodes and encodes it.

    python_states.py msgspec|pydantic

Prints both processor times, in microseconds per kB of the state, as JSON.
"""

import dataclasses
import json
import sys
import time
from datetime import UTC, datetime, timedelta

import msgspec
import pydantic

import shoal
from shoal._entity_type import FIRST_MESSAGE_TURN, EntityType

LEGS, TURNS = 120, 2000
START = datetime(2013, 1, 1, tzinfo=UTC)
FIELDS = {"route": str, "departed": datetime, "miles": int, "delay": float | None, "is_full": bool}


def microseconds_per_kb(step, state):
    began = time.process_time()
    for _ in range(TURNS):
        state = step(state)
    return (time.process_time() - began) * 1e9 / TURNS / len(state), state


def main():
    if sys.argv[1] == "pydantic":
        leg = pydantic.create_model("Leg", **FIELDS)
        adapter = pydantic.TypeAdapter(dict[str, list[leg]])
        decode, encode = adapter.validate_json, adapter.dump_json
    else:
        leg = dataclasses.make_dataclass("Leg", FIELDS.items())
        decode, encode = msgspec.json.Decoder(dict[str, list[leg]]).decode, msgspec.json.encode

    class Logbook(shoal.Entity):
        legs: list[leg] = shoal.field(default_factory=list)

        @shoal.handler
        def extend(self, ctx: shoal.Context) -> None:
            self.legs[0].miles += 1

    legs = [(f"EWR-{n}", START + timedelta(hours=n), 7 * n, n / 8 or None, n % 3 == 0) for n in range(LEGS)]
    state = encode({"legs": [leg(**dict(zip(FIELDS, one, strict=True))) for one in legs]})
    turn = EntityType(Logbook).turns[FIRST_MESSAGE_TURN]
    figure, after = microseconds_per_kb(lambda state: turn(None, state, None), state)
    assert decode(after)["legs"][0].miles == TURNS
    print(json.dumps([figure, microseconds_per_kb(lambda state: encode(decode(state)), state)[0]]))


if __name__ == "__main__":
    main()
