"""Usage: next_release.py SOURCE COPY. Writes a source of the product as an imaginary next release has it.

That release supports one more cluster version, with a record kind for turns, a field in the coordinator's
heartbeat, and the key `config.preview` of a module. With SHOAL_TEST_TOO_EARLY=record or =field in its
environment, it writes that novelty whatever version is active. If the file $SHOAL_TEST_CRASH exists, the
next host that commits a revision deletes that file, and dies.
"""

import pathlib
import sys

PRELUDE = """#include <cstdio>
#include <cstdlib>
#include "cluster/version.hpp"
#define NEXT_VERSION(novelty) \\
  (std::getenv("SHOAL_TEST_TOO_EARLY") && std::string_view(std::getenv("SHOAL_TEST_TOO_EARLY")) == novelty \\
       ? 0 : shoal::cluster::this_build().version_max)
#define CRASH_IF(condition) \\
  ((condition) && std::getenv("SHOAL_TEST_CRASH") && std::remove(std::getenv("SHOAL_TEST_CRASH")) == 0 \\
       ? std::_Exit(1) : void())
"""
HEARTBEAT_END = 'codec.flag("plans", heartbeat.plans_shards);'
EDITS = {
    "cluster/version.cpp": {
        "supported_version_max = ": "supported_version_max = 1 + ",
        "  return build;": """
            static const Build next = [] {
              Build copy = build;
              copy.new_keys["modules.config.preview"] = supported_version_max;
              return copy;
            }();
            return next;""",
    },
    "cluster/sharding/protocol/wire.cpp": {
        HEARTBEAT_END: HEARTBEAT_END + 'if (codec.since(NEXT_VERSION("field"))) codec.constant("next", 42);',
    },
    "journal/record_codec.cpp": {
        "record_kind_max = ": "record_kind_max = 1 + ",
        "static_cast<std::uint32_t>(header.kind)": """
            (CRASH_IF(header.kind == RecordKind::closed &&
                      header.shard == (LogShard{type_number("_application"), ShardId(0)})),
             header.kind == RecordKind::turn) && cluster::active_version() >= NEXT_VERSION("record")
                ? record_kind_max : static_cast<std::uint32_t>(header.kind)""",
        "const std::optional<RecordHeader> header = header_of(record);": """
            std::optional<RecordHeader> header = header_of(record);
            if (header && header->kind == RecordKind(record_kind_max)) header->kind = RecordKind::turn;""",
    },
}


def main(source, copy):
    text = pathlib.Path(source).read_text(encoding="utf-8")
    for old, new in EDITS[source].items():
        if text.count(old) != 1:
            sys.exit(f"{source} must contain `{old}` once: update {__file__}")
        text = text.replace(old, new)
    pathlib.Path(copy).write_text(PRELUDE + text, encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
