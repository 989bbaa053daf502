"""Random Avro schemas for the differential test, with values that fastavro writes and reads."""

import collections
import datetime
import decimal
import io
import json
import uuid

import fastavro
import values

# `make(depth)` returns a value for fastavro, and the expected conversion. The branches of a union have
# distinct `traits`, so that the converted value determines its branch.
Type = collections.namedtuple("Type", "schema traits make")


def twice(value):
    return value, value


class Case:
    def __init__(self, rng):
        self.rng, self.count, self.named, self.open_records = rng, 0, [], []
        root = self.record(0) if rng.random() < 0.8 else self.union(0)
        self.schema = json.dumps(root.schema)
        self.parsed = fastavro.parse_schema(root.schema)
        value, self.expected = root.make(0)
        out = io.BytesIO()
        fastavro.schemaless_writer(out, self.parsed, value)
        self.binary = out.getvalue()

    def read(self, binary):
        stream = io.BytesIO(binary)
        return fastavro.schemaless_reader(stream, self.parsed), stream.read()

    def name(self):
        self.count += 1
        return f"n{self.count}" + "_long" * self.rng.choice([0, 0, 5, 6])

    def declare(self, kind, **attributes):
        space, name = self.rng.choice(["a", "a.b"]), self.name()
        names = self.rng.choice([{"name": f"{space}.{name}"}, {"name": name, "namespace": space}])
        return f"{space}.{name}", {"type": kind, **names, **attributes}

    def any_type(self, level):
        return self.union(level) if self.rng.random() < 0.25 else self.branch(level)

    def branch(self, level):
        if self.named and self.rng.random() < 0.1:
            return self.rng.choice(self.named)
        if level < 4 and self.rng.random() < 0.35:
            return self.rng.choice([self.record, self.array, self.map])(level + 1)
        return self.rng.choice([self.primitive] * 4 + [self.enum, self.fixed, self.decimal, self.time])()

    def primitive(self):
        rng = self.rng
        name, traits, make = rng.choice(
            [
                ("null", set(), lambda: None),
                ("boolean", set(), lambda: rng.random() < 0.5),
                ("int", {"number"}, lambda: values.integer(rng, 32)),
                ("long", {"number"}, lambda: values.integer(rng, 64)),
                ("float", {"number", "text"}, lambda: values.Float32(values.real(rng, "f"))),
                ("double", {"number", "text"}, lambda: values.real(rng, "d")),
                ("string", {"text"}, lambda: values.text(rng)),
                ("bytes", {"text"}, lambda: rng.randbytes(rng.randrange(80))),
            ]
        )
        if name == "string" and rng.random() < 0.2:
            value = str(uuid.UUID(bytes=rng.randbytes(16)))
            return Type({"type": name, "logicalType": "uuid"}, traits, lambda _: twice(value))
        return Type(rng.choice([name, {"type": name}]), traits | {name}, lambda _: twice(make()))

    def define(self, name, schema, traits, make):
        self.named.append(Type(name, traits, make))
        return Type(schema, traits, make)

    def enum(self):
        symbols = [self.name() for _ in range(self.rng.choice([1, 3, 70]))]
        name, schema = self.declare("enum", symbols=symbols)
        return self.define(name, schema, {"text"}, lambda _: twice(self.rng.choice(symbols)))

    def fixed(self):
        name, schema = self.declare("fixed", size=self.rng.randrange(1, 20))
        return self.define(name, schema, {"text"}, lambda _: twice(self.rng.randbytes(schema["size"])))

    def decimal(self):
        precision = self.rng.randint(1, 80)
        scale = self.rng.randint(0, precision)
        base = self.rng.choice([{"type": "bytes"}, self.declare("fixed", size=precision // 2 + 1)[1]])

        def make(_):
            value = decimal.Decimal(f"{values.integer(self.rng, int(precision * 3.32) + 1)}e-{scale}")
            return value, f"{value:f}"

        schema = {**base, "logicalType": "decimal", "precision": precision, "scale": scale}
        return Type(schema, {"text"}, make)

    def time(self):
        prefix = self.rng.choice(["timestamp", "local-timestamp", "time", "date"])
        unit, per_second = self.rng.choice([("millis", 10**3), ("micros", 10**6)])
        logical = prefix if prefix == "date" else f"{prefix}-{unit}"

        def make(_):
            seconds, part = self.rng.randint(*values.SECONDS), self.rng.randrange(per_second)
            text = values.iso_time(seconds, part * 10**9 // per_second)
            if prefix == "time":
                return seconds % 86400 * per_second + part, text[11:]
            if prefix == "date":
                return datetime.date.fromisoformat(text[:10]), text[:10]
            return seconds * per_second + part, text + "Z" * (prefix == "timestamp")

        base = "int" if logical in ("date", "time-millis") else "long"
        return Type({"type": base, "logicalType": logical}, {"number", "text", "boolean"}, make)

    def array(self, level):
        is_recursive = self.open_records and self.rng.random() < 0.2
        item = self.rng.choice(self.open_records) if is_recursive else self.any_type(level)

        def make(depth):
            pairs = [item.make(depth + 1) for _ in range(self.rng.randrange(4) if depth < 5 else 0)]
            return [value for value, _ in pairs], [expected for _, expected in pairs]

        # fastavro would take bytes for an array.
        return Type({"type": "array", "items": item.schema}, {"array", "text"}, make)

    @staticmethod
    def members(types, depth):
        pairs = {key: each.make(depth + 1) for key, each in types.items()}
        return tuple({key: pair[side] for key, pair in pairs.items()} for side in (0, 1))

    def map(self, level):
        item = self.any_type(level)

        def make(depth):
            return self.members({values.text(self.rng): item for _ in range(self.rng.randrange(3))}, depth)

        return Type({"type": "map", "values": item.schema}, {"map"}, make)

    def record(self, level):
        name, schema = self.declare("record")
        fields = {self.name(): Type("int", set(), lambda _: twice(1))}  # distinguishes it in a union
        self.open_records.append(Type(name, {name}, lambda depth: self.members(fields, depth)))
        for _ in range(self.rng.randrange(8 - level)):
            fields[self.name()] = self.any_type(level)
        schema["fields"] = [{"name": key, "type": each.schema} for key, each in fields.items()]
        return self.define(name, schema, {name}, self.open_records.pop().make)

    def union(self, level):
        branches = [Type("null", {"null"}, lambda _: twice(None))] * self.rng.randrange(2)
        for _ in range(self.rng.randint(1, 4)):
            defined = len(self.named)
            branch = self.branch(level)
            if any(branch.traits & other.traits for other in branches):
                del self.named[defined:]
            else:
                branches.append(branch)

        def make(depth):
            branch = self.rng.choice(branches)
            value, expected = branch.make(depth)
            # fastavro takes a pair as the name of a record and its value.
            return next(((name, value) for name in branch.traits if "." in name), value), expected

        return Type([each.schema for each in branches], set(), make)


def cases(rng, count):
    return (Case(rng) for _ in range(count))
