"""What a broker's disk does to the log of a partition, while the broker is down."""

import pathlib

LENGTH = slice(8, 12)  # of a batch, behind these 12 bytes; its first offset stands before them
CHECKED = 70  # from here on all of a batch is under its checksum


def batches(log):
    """(position, first offset) of each batch: https://kafka.apache.org/documentation/#recordbatch"""
    found, position = [], 0
    while position < len(log):
        found.append((position, int.from_bytes(log[position : position + 8], "big")))
        length = log[position:][LENGTH]
        position += LENGTH.stop + int.from_bytes(length, "big")
    return found


def cut_log(folder: pathlib.Path):
    """As a crash would that loses what was not on the disk yet: the last half of the log is not there. Gives
    the offset at which it ends now."""
    (segment,) = folder.glob("*.log")
    data = segment.read_bytes()
    position, end = next(batch for batch in batches(data) if batch[0] >= len(data) // 2)
    replace_log(folder, data[:position])
    return end


def replace_log(folder: pathlib.Path, data):
    (segment,) = folder.glob("*.log")
    segment.write_bytes(data)
    for derived in [*folder.glob("*.index"), *folder.glob("*.timeindex"), *folder.glob("*.snapshot")]:
        derived.unlink()


def damage_record(folder: pathlib.Path, offset):
    """One bit of its batch is another one. Gives the offset at which that batch begins."""
    (segment,) = folder.glob("*.log")
    data = bytearray(segment.read_bytes())
    position, first = max(batch for batch in batches(data) if batch[1] <= offset)
    data[position + CHECKED] ^= 1
    segment.write_bytes(data)
    return first
