"""Random Protobuf schemas for the differential test, with values that Python's protobuf writes and reads."""

import base64
import pathlib
import subprocess
import tempfile

import values
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

INTEGERS = [kind + bits for kind in ("int", "uint", "sint", "fixed", "sfixed") for bits in ("32", "64")]
NUMBERS = [*INTEGERS, "bool", "float", "double", "E"]
WRAPPERS = [f"{kind}Value" for kind in "Double Float Int64 UInt64 Int32 UInt32 Bool String Bytes".split()]
WELL_KNOWN = [f"google.protobuf.{name}" for name in [*WRAPPERS, *["Timestamp", "Duration", "Struct"] * 3]]
DEFAULTS = {"bool": "true", "E": "B", "string": '"é"', "bytes": r'"\377"', "float": "0.1", "double": "-inf"}


def random_field(rng, syntax, numbers, messages):
    def any_type():
        return rng.choice(rng.choice([NUMBERS, NUMBERS, ["string", "bytes"], messages, WELL_KNOWN]))

    def named():
        return "f_{0} = {0}".format(numbers.pop())

    kind, form = any_type(), rng.randrange(8)
    if form == 0:
        return f"map<{rng.choice([*INTEGERS, 'bool', 'string', 'string'])}, {kind}> {named()};"
    if form == 1:
        return f"oneof o{len(numbers)} {{ {kind} {named()}; {any_type()} {named()}; }}"
    if form in (2, 3):
        packed = rng.choice(["", "[packed = true]", "[packed = false]"]) if kind in NUMBERS else ""
        return f"repeated {kind} {named()} {packed};"
    if syntax == "proto3":
        return f"{'optional' * (form == 4)} {kind} {named()};"
    if form == 4:
        return f"{rng.choice(['optional', 'repeated'])} group G{named()} {{ optional {kind} {named()}; }}"
    if form == 5 and kind in [*INTEGERS, *DEFAULTS]:
        return f"optional {kind} {named()} [default = {DEFAULTS.get(kind, -7 if kind[0] in 'is' else 7)}];"
    return f"{'required' if form == 6 and kind in NUMBERS else 'optional'} {kind} {named()};"


def random_schema(rng, package):
    syntax = rng.choice(["proto2", "proto3"])
    messages = [f"M{i}" for i in range(rng.randint(1, 3))]
    lines = ["enum E { option allow_alias = true; A = 0; B = -5; C = 300; D = 300; }"]
    for name in messages:
        numbers = rng.sample([*range(1, 19), 2047, 2048, 2**29 - 1], 20)
        fields = [random_field(rng, syntax, numbers, messages) for _ in range(rng.randint(1, 10))]
        lines += [f"message {name} {{", *fields, "}"]
    body = "\n".join(lines)
    files = {"Timestamp": "timestamp", "Duration": "duration", "Struct": "struct", "Value": "wrappers"}
    imports = "".join(f'import "google/protobuf/{file}.proto";' for key, file in files.items() if key in body)
    return f'syntax = "{syntax}"; package {package}; {imports}\n{body}'


def random_scalar(rng, field):
    return {
        field.CPPTYPE_INT32: lambda: values.integer(rng, 32),
        field.CPPTYPE_INT64: lambda: values.integer(rng, 64),
        field.CPPTYPE_UINT32: lambda: values.integer(rng, 32) % 2**32,
        field.CPPTYPE_UINT64: lambda: values.integer(rng, 64) % 2**64,
        field.CPPTYPE_FLOAT: lambda: values.real(rng, "f"),
        field.CPPTYPE_DOUBLE: lambda: values.real(rng, "d"),
        field.CPPTYPE_BOOL: lambda: rng.random() < 0.5,
        field.CPPTYPE_ENUM: lambda: rng.choice([0, -5, 300] + [9] * (not field.enum_type.is_closed)),
        field.CPPTYPE_STRING: lambda: (
            rng.randbytes(rng.randrange(5)) if field.type == field.TYPE_BYTES else values.text(rng)
        ),
    }[field.cpp_type]()


def is_map(field):
    return field.message_type and field.message_type.GetOptions().map_entry


def fill(rng, message, depth):
    message.SetInParent()
    if message.DESCRIPTOR.name == "Timestamp":
        message.seconds = rng.randint(*values.SECONDS)
        message.nanos = rng.choice([0, 5_000_000, rng.randrange(10**9)])
        return message
    if message.DESCRIPTOR.name == "Struct":
        parts = [None, False, 0, rng.random(), values.text(rng), [], {}]
        message.update({values.text(rng): rng.choice([*parts, parts, {"k": parts}]) for _ in range(2)})
        return message
    for field in message.DESCRIPTOR.fields:
        if not field.is_required and rng.random() < 0.2 + depth * 0.2:
            continue
        member = getattr(message, field.name)
        for _ in range(rng.randint(1, 3) if field.is_repeated else 1):
            if is_map(field):
                key, value = field.message_type.fields
                if value.message_type:
                    fill(rng, member[random_scalar(rng, key)], depth + 1)
                else:
                    member[random_scalar(rng, key)] = random_scalar(rng, value)
            elif field.message_type:
                fill(rng, member.add() if field.is_repeated else member, depth + 1)
            elif field.is_repeated:
                member.append(random_scalar(rng, field))
            else:
                setattr(message, field.name, random_scalar(rng, field))
    return message


def converted_value(field, value):
    if field.message_type:
        return converted(value)
    if field.enum_type:
        return next((each.name for each in field.enum_type.values if each.number == value), str(value))
    return values.Float32(value) if field.type == field.TYPE_FLOAT else value


def converted(message):
    """What docs/guide/schema-types.md promises for the message."""
    if message.DESCRIPTOR.name == "Timestamp":
        return message.ToJsonString()
    if message.DESCRIPTOR.name == "Struct":
        return json_format.MessageToDict(message)
    result = {}
    for field in message.DESCRIPTOR.fields:
        member = getattr(message, field.name)
        if is_map(field):
            value = field.message_type.fields[1]
            names = {key: key if isinstance(key, str) else str(key).lower() for key in member}
            result[field.name] = {name: converted_value(value, member[key]) for key, name in names.items()}
        elif field.is_repeated:
            result[field.name] = [converted_value(field, each) for each in member]
        elif not field.has_presence or field.has_default_value or message.HasField(field.name):
            result[field.name] = converted_value(field, member)
    return result["value"] if message.DESCRIPTOR.name in WRAPPERS else result


class Case:
    def __init__(self, rng, schema, message_class):
        self.schema, self.message_class = schema, message_class
        # Concatenated messages are merged.
        parts = [fill(rng, message_class(), 0) for _ in range(rng.choice([1, 1, 2, 3]))]
        self.binary = b"".join(part.SerializeToString() for part in parts)
        self.expected = self.read(self.binary)

    def read(self, binary):
        return converted(self.message_class.FromString(binary))


def cases(rng, count):
    texts = {f"p{i}.proto": random_schema(rng, f"p{i}") for i in range(count)}
    with tempfile.TemporaryDirectory() as folder:
        for name, text in texts.items():
            pathlib.Path(folder, name).write_text(text, encoding="utf-8")
        subprocess.run(["protoc", "--include_imports", "-oall", *texts], cwd=folder, check=True)
        files = descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(folder, "all").read_bytes()).file
    pool = descriptor_pool.DescriptorPool()
    for file in files:
        linked = pool.AddSerializedFile(file.SerializeToString())
        if file.name in texts:
            schema = rng.choice([texts[file.name], base64.b64encode(file.SerializeToString()).decode()])
            yield Case(rng, schema, message_factory.GetMessageClass(linked.message_types_by_name["M0"]))
