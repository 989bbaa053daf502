"""Each basic operation has one implementation: what the product may not call, and the exempt files."""

import dataclasses

from tree import Violation, blanked, lines_matching

FOLDERS = ("host/", "cluster/", "journal/")
PROC = "it reads /proc or /sys"
STREAM = "it streams a module's file, which may be large"


@dataclasses.dataclass(frozen=True)
class Operation:
    calls: str  # a regular expression
    instead: str
    exempt: dict  # the reason, by path


OPERATIONS = (
    Operation(
        r"\bfrom_chars\b|\b(strtou?ll?|sto(i|u?ll?)|ato(i|ll?))\s*\(",
        "parse_number of shoal/base/numbers.hpp",
        {"host/command/arguments.cpp": "it parses a floating-point number"},
    ),
    Operation(
        r"\bifstream\b",
        "read_file or read_text_file of shoal/base/files.hpp",
        {
            "host/command/module_project.cpp": "it reads the optional output of a build, line by line",
            "host/engine/group/hang_detector.cpp": PROC,
            "host/modules/module_file.cpp": STREAM,
            "host/process/child_process.cpp": PROC,
            "host/process/data_directory.cpp": PROC,
            "host/process/memory_limit.cpp": PROC,
            "host/process/process_status.cpp": PROC,
            "host/services/cluster_peers.cpp": STREAM,
            "host/storage/journal_lock.cpp": PROC,
            "host/storage/revision_log.cpp": STREAM,
        },
    ),
    Operation(
        r"\bread_file\s*\(",
        "read_text_file of shoal/base/files.hpp",
        {
            "cluster/transport/socket_peer.cpp": PROC,
            "host/command/application_calls.cpp": "it reads a module's file",
            "host/command/application_file.cpp": "it edits a file, and keeps its byte order mark",
            "host/kafka/credential_watch.cpp": "it compares bytes, also those of key stores",
            "host/process/state_file.hpp": "only the host writes these files, and some are binary",
        },
    ),
    Operation(
        r"\bf(data)?sync\s*\(",
        "replace_file or sync_path of shoal/base/files.hpp",
        {"journal/file/posix_storage.cpp": "it implements Storage, the file log's seam for faults"},
    ),
    Operation(
        r"(?<![\w.>])(?<!Result<void> )rename(at2?)?\s*\(",  # not the member function of Storage
        "replace_file of shoal/base/files.hpp",
        {
            "host/command/module_project.cpp": "it moves a file that a build has made",
            "host/features/backup/export_writer.cpp": "it moves a log aside to rewrite it in pieces",
            "host/loading/module_files.cpp": "it moves a corrupt copy aside",
            "host/modules/module_file.cpp": "a copy is a cache, which is synced only once it is deployed",
            "journal/file/posix_storage.cpp": "it implements Storage, the file log's seam for faults",
        },
    ),
    Operation(
        r"\b(posix_spawnp?|v?fork|popen)\s*\(",
        "ChildProcess of host/process/child_process.hpp",
        {"host/process/child_process.cpp": "it is the implementation"},
    ),
    Operation(
        # If the first of its two requests fails, it can return the end offset as the start offset.
        r"\brd_kafka_query_watermark_offsets\b",
        "list_offsets of journal/kafka/kafka_requests.hpp",
        {},
    ),
    Operation(
        r"\brd_kafka_(offsets_for_times|ListOffsets)\b",
        "list_offsets of journal/kafka/kafka_requests.hpp",
        {"journal/kafka/kafka_requests.cpp": "it is the implementation"},
    ),
    Operation(
        r"\brd_kafka_(consume_start\w*|(incremental_)?assign)\b",
        "PartitionScans of journal/kafka/partition_scans.hpp",
        {
            "host/kafka/group_member.cpp": "it answers each rebalance with an empty assignment",
            "host/kafka/lane_consumer.cpp": "it feeds a lane, with pauses and seeks",
            "journal/kafka/kafka_client.cpp": "it follows the shards' logs without blocking",
            "journal/kafka/partition_scans.cpp": "it is the implementation",
        },
    ),
)


def check(tree):
    found = []
    for path, text in tree.cpp().items():
        if not path.startswith(FOLDERS):
            continue
        code = blanked(text)
        for operation in OPERATIONS:
            calls = list(lines_matching(code, operation.calls))
            if path not in operation.exempt:
                found += [Violation("operation", path, line, f"use {operation.instead}") for line, _ in calls]
            elif not calls:
                found.append(Violation("operation", path, 1, f"needless exemption: {operation.instead}"))
    return found
