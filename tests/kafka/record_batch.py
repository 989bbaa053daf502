"""Encodes record batches that no producer would send: https://kafka.apache.org/documentation/#recordbatch"""

import collections
import gzip
import struct

GZIP, APPEND_TIME, TRANSACTIONAL, CONTROL = 1, 8, 16, 32
ABORT, COMMIT = 0, 1
BASE_MS = 1_700_000_000_000

Record = collections.namedtuple("Record", "offset timestamp_ms key value headers")


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def varint(number):
    rest, encoded = number << 1 ^ number >> 63, b""
    while rest >= 0x80:
        encoded, rest = encoded + bytes([rest & 0x7F | 0x80]), rest >> 7
    return encoded + bytes([rest])


def sized(text):
    return varint(-1) if text is None else varint(len(text.encode())) + text.encode()


def encode_record(record, base_offset, padding):
    body = b"\0" + varint(record.timestamp_ms - BASE_MS) + varint(record.offset - base_offset)
    body += sized(record.key) + sized(record.value) + varint(len(record.headers))
    body += b"".join(sized(name) + sized(value) for name, value in record.headers) + padding
    return varint(len(body)) + body


def batch(offsets, records, attributes=0, producer=-1, padding=b""):
    """`offsets` is the range that the batch had before any compaction. `padding` follows each record."""
    payload = b"".join(encode_record(record, offsets[0], padding) for record in records)
    newest_ms = max((record.timestamp_ms for record in records), default=-1)
    epoch = sequence = 0 if producer >= 0 else -1
    checked = struct.pack(">hiqq", attributes, len(offsets) - 1, BASE_MS, newest_ms)
    checked += struct.pack(">qhii", producer, epoch, -1 if attributes & CONTROL else sequence, len(records))
    checked += gzip.compress(payload) if attributes & GZIP else payload
    return struct.pack(">qiibI", offsets[0], 9 + len(checked), 0, 2, crc32c(checked)) + checked


def marker(offset, producer, outcome):
    record = Record(offset, BASE_MS, "\0\0\0" + chr(outcome), "\0" * 6, [])
    return batch([offset], [record], TRANSACTIONAL | CONTROL, producer)
