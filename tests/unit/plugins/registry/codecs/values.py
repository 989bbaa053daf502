"""Random scalars for the differential test, and the comparison of converted values with expected ones."""

import base64
import datetime
import math
import struct

EPOCH = datetime.datetime(1970, 1, 1)
SECONDS = (-62135596800, 253402300799)  # the years 1 to 9999


class Float32(float):
    """Its JSON has only the digits that identify a 32-bit number."""


def integer(rng, bits):
    limit = 1 << rng.choice([bits - 1, rng.randrange(bits)])
    return rng.choice([-limit, limit - 1, 0, rng.randrange(-limit, limit), rng.randrange(-limit, limit)])


def real(rng, code):
    """Never -0.0, which the SDK writes as 0."""
    arbitrary = struct.unpack(code, rng.randbytes(struct.calcsize(code)))[0]
    special = rng.choice([math.nan, math.inf, -math.inf, 0.1, 2.0**63, -(2.0**63)])
    value = rng.choice([arbitrary or 0.0, special, float(integer(rng, 20))])
    return struct.unpack(code, struct.pack(code, math.nan if math.isnan(value) else value))[0]


def text(rng):
    alphabet = rng.choice(["abc 1", 'a"\\\n\0\x7fé€\uef80😀'])
    return "".join(rng.choices(alphabet, k=rng.choice([0, 1, 3, 7, 20, 150])))


def iso_time(seconds, nanos):
    fraction = f".{nanos:09}".removesuffix("000").removesuffix("000") if nanos else ""
    return (EPOCH + datetime.timedelta(seconds=seconds)).isoformat() + fraction


def as_json(value):
    """Reverses the fields, since writers must match them by name."""
    if isinstance(value, dict):
        return {key: as_json(value[key]) for key in reversed(value)}
    if isinstance(value, list):
        return [as_json(each) for each in value]
    if isinstance(value, float) and not math.isfinite(value):
        return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity"
    return base64.b64encode(value).decode() if isinstance(value, bytes) else value


def same(expected, actual):
    if isinstance(expected, float) and type(actual) in (int, float, Float32):
        if isinstance(expected, Float32):
            actual = struct.unpack("f", struct.pack("f", actual))[0]
        return expected == actual or (math.isnan(expected) and math.isnan(actual))
    if type(expected) is not type(actual):
        return False
    if isinstance(expected, dict):
        return expected.keys() == actual.keys() and all(same(expected[key], actual[key]) for key in expected)
    if isinstance(expected, (list, tuple)):
        return len(expected) == len(actual) and all(map(same, expected, actual))
    return expected == actual
