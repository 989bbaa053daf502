"""Who may include what: the layers between own folders, and the one place of each library."""

import fnmatch
import re

from tree import Violation

# Own folders: what each may include besides itself. `sdk` here is everything below `shoal/`.
LAYERS = {
    "sdk": (),
    "cluster": ("sdk",),
    "journal": ("sdk",),
    "plugins": ("sdk",),
    "host": ("sdk", "cluster", "journal"),
}
OWN = ("cluster/", "journal/", "host/", "plugins/", "tests/")

# Inside host/: what each folder may include besides itself, `base`, `api` and `config`. Files directly in
# host/ compose everything, and only `command` knows them.
COMMON = ("base", "api", "config")
RUNTIME = ("engine", "kafka", "modules", "process")
STORAGE = ("application", "sharding", "sources", "transactions", *RUNTIME)
SERVICES = ("deployment", "http", "loading", "node", "storage", "strategies", *STORAGE)
HOST_LAYERS = {
    "http": (),
    "process": (),
    "modules": ("http", "process"),
    "strategies": ("modules", "process"),
    "kafka": ("process",),
    "engine": RUNTIME,
    "transactions": ("engine", "kafka"),
    "node": ("modules", "process"),
    "sharding": ("engine", "modules", "node", "process", "strategies"),
    "sources": ("sharding", *RUNTIME),
    "deployment": ("modules", "process"),
    "application": ("deployment", "modules", "process"),
    "storage": STORAGE,
    "loading": ("application", "deployment", "sources", "strategies", *RUNTIME),
    "services": SERVICES,
    "features": ("services", *SERVICES),
    "command": (
        *("", "features", "services", "storage", "application", "deployment"),
        *("http", "kafka", "kafka/feed", "modules", "process", "strategies"),
    ),
}
# The other features that a feature may include. The files directly in features/ list all of them.
FEATURE_LAYERS = {
    "applications": ("calls",),
    "dead_letters": ("calls",),
    "event_time": ("diagnostics",),
    "following": ("inspection",),
    "rehearsal": ("repair",),
    "repair": ("dead_letters",),
    "type_jobs": ("inspection",),
}
# The subfolders of a feature, and what they may include instead of what the feature may. A lane must not
# block, and routes run without a host in tests and fuzzers.
FEATURE_PARTS = {
    "lane": ("lane", *RUNTIME),
    "routes": ("routes", "overview", "http"),
    "overview": ("overview",),
    "reshard": ("reshard", "", "application", "storage", *RUNTIME),
}
# The same for the subfolders of a folder. A subfolder that is not listed includes no other.
TURN_PARTS = ("replicas", "shard_tables", "counters", "messages")
LANE_CORE = ("remote", "entities", "shard_log", "eviction", "turns", *TURN_PARTS)
LANE_PARTS = ("shards", "inputs", "outputs", "context", "partitions", *LANE_CORE)
INNER_LAYERS = {
    "cluster/sharding": ("arbitration", "coordinator", "allocation", "health", "protocol"),
    "cluster/sharding/coordinator": ("allocation", "arbitration", "health", "protocol"),
    "cluster/sharding/allocation": ("health", "protocol"),
    "cluster/sharding/arbitration": ("protocol",),
    "cluster/sharding/health": ("protocol",),
    "host/command": ("output", "scaffold"),
    "host/command/scaffold": ("", "output"),
    "host/command/demo": ("", "output"),
    "host/kafka/feed": ("",),
    "host/engine/group": ("", *LANE_PARTS),
    "host/engine": LANE_PARTS,
    "host/engine/shards": LANE_PARTS,
    "host/engine/inputs": ("outputs", "context", "partitions", *LANE_CORE),
    "host/engine/outputs": ("context", "partitions", *LANE_CORE),
    "host/engine/context": ("partitions", *LANE_CORE),
    "host/engine/partitions": LANE_CORE,
    "host/engine/entities": ("shard_log", "eviction", "turns", *TURN_PARTS),
    "host/engine/shard_log": ("turns", *TURN_PARTS),
    "host/engine/remote": ("shard_tables", "messages"),
    "host/engine/turns": TURN_PARTS,
    "host/engine/replicas": ("messages",),
    "host/engine/shard_tables": ("counters", "messages"),
    "host/engine/counters": ("messages",),
}
# Inside cluster/ and journal/: the folders beside it that a folder may include; none where it is not named.
# All may include the files that lie directly in cluster/ or journal/, and those include no folder.
SIBLING_LAYERS = {
    "cluster": {"sharding": ("membership",)},
    "journal": {},
}
# Inside host/: the headers of the journal's two backends, and the names of the only files that may include
# them. All other code uses `Journal`.
JOURNAL_BACKENDS = ("journal/file/*", "*/kafka_log.hpp", "*/kafka_observer.hpp", "*/kafka_tail.hpp")
JOURNAL_BACKEND_USERS = (
    *("file_journal.cpp", "journal_lock.cpp"),  # the journal in files
    *("kafka_journal.cpp", "kafka_shard_logs.cpp"),  # the journal in Kafka
    "data_directory.cpp",
    *("journal_commands.cpp", "journal_json.hpp", "open_journal.hpp"),  # `shoal journal`
)

# A library: the start of its includes, where it may be included, and by how many files at most (None: any).
LIBRARIES = (
    ("zmq", ("cluster/transport/*",), 1),
    ("rocksdb/", ("journal/store/rocks_*",), 5),
    ("isa-l/", ("journal/crc32c.cpp",), 1),
    ("librdkafka/", ("host/kafka/*", "journal/kafka/*"), None),
    ("boost/dll", ("host/modules/*",), 1),
    ("archive", ("host/modules/*",), 1),
    ("boost/beast", ("host/http/*",), 3),
    ("boost/asio", ("host/http/*",), 4),
    ("openssl/", ("host/http/*", "host/modules/*", "journal/kafka/kafka_credentials.cpp"), 5),
    ("boost/outcome", ("sdk/base/*",), None),
    ("fmt/", ("sdk/base/*", "cluster/*", "journal/*", "host/*"), None),
    ("nlohmann/", ("host/*",), None),
    ("msgpack", ("sdk/include/shoal/msgpack_define.hpp", "sdk/include/shoal/detail/msgpack_library.hpp"), 2),
    ("google/protobuf/", ("plugins/registry/codecs/protobuf_files.*",), 2),
    ("Python.h", ("sdk/python/native/*",), 1),
    ("protozero/", ("host/features/tracing/*",), 1),
    ("toml++", ("host/config/*",), None),
    ("CLI/", ("host/command/*",), None),
    ("spdlog/", ("host/*",), None),
    ("concurrentqueue", ("host/*", "cluster/transport/*"), None),
    ("csv.h", ("host/kafka/feed/csv_reader.cpp",), 1),
    ("zlib.h", ("host/kafka/*",), None),
    ("zstd.h", ("host/engine/turns/forwarded_record.cpp",), None),
    ("sqlite3.h", ("plugins/shopping-cart/*",), 1),
    ("xgboost/", ("plugins/model-serving/*",), 1),
    ("curl/", ("plugins/http/*", "plugins/registry/rest_client.cpp"), 2),
    ("sodium", ("host/*", "cluster/transport/keys.cpp"), None),
    ("xxhash.h", ("host/*", "journal/state_store.cpp", "journal/store/rocks_disk.cpp"), None),
    ("mimalloc", ("host/*",), None),
    ("boost/context", ("tests/sim/journal/fiber.hpp",), None),
    ("sanitizer/", ("tests/sim/journal/fiber.cpp",), None),
    ("simdjson.h", ("tests/bench/raw_stats.cpp",), 1),
    ("leg.pb.h", ("tests/kafka/releases/*",), 1),
    ("gtest/", ("tests/*", "sdk/template/*"), None),
    ("gmock/", ("tests/*", "sdk/template/*"), None),
    ("rapidcheck.h", ("tests/unit/journal/file/log_property_test.cpp",), 1),
)

SYSTEM = re.compile(
    r"^(assert|ctype|errno|float|inttypes|limits|math|setjmp|signal|stdalign|stdarg|stdatomic|stdbool|stddef|"
    r"stdint|stdio|stdlib|string|threads|time|wchar|"
    r"dirent|dlfcn|elf|err|fcntl|getopt|grp|libgen|link|malloc|mntent|netdb|poll|pthread|pwd|sched|"
    r"regex|spawn|semaphore|syslog|cxxabi|termios|unistd|execinfo|arpa/\w+|netinet/\w+|sys/\w+|linux/\w+)\.h$"
)
C_STANDARD = ("stdint.h", "stddef.h", "stdbool.h", "string.h", "stdlib.h")


def includes(text):
    """(line, target, quoted) of every #include."""
    found = []
    for number, line in enumerate(text.splitlines(), 1):
        match = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
        if match:
            found.append((number, match.group(2), match.group(1) == '"'))
    return found


def is_standard(target):
    return "." not in target and "/" not in target


def is_library_free_sdk(path):
    return path.startswith(("sdk/include/", "sdk/testkit/"))


def folder_of(target):
    """The own folder that an include names, or None."""
    if target.startswith("shoal/"):
        return "sdk"
    return target.split("/")[0] if target.startswith(OWN) else None


def part_of(path):
    """The subfolder of a feature that a file is in; empty where there is none."""
    return (path.split("/")[3:-1] + [""])[0]


def is_allowed_in_feature(path, target):
    """The rules that apply to a feature's file in addition to those of features/."""
    (_, feature), (folder, other) = place_of(path), place_of(target)
    if folder == "features" and other not in (feature, *FEATURE_LAYERS.get(feature, ())):
        return False
    place = part_of(target) if folder == "features" else folder
    return not part_of(path) or place in (*COMMON, *FEATURE_PARTS.get(part_of(path), ()))


def is_allowed_inside(top, path, target):
    """Whether a file may include that header of its own top folder."""
    if top != "host" and top not in SIBLING_LAYERS:
        return True
    (outer, inner), (outer_of_target, inner_of_target) = place_of(path), place_of(target)
    if (top, outer) == ("host", "features") and inner and not is_allowed_in_feature(path, target):
        return False
    if top == "host" and outer == outer_of_target == "features":
        return True
    if outer == outer_of_target:
        layers = INNER_LAYERS.get(f"{top}/{outer}/{inner}".rstrip("/"), ())
        return inner == inner_of_target or inner_of_target in layers
    if top != "host":
        return outer_of_target in ("", *SIBLING_LAYERS[top].get(outer, ()))
    if not outer or outer_of_target == "base":
        return True
    if outer in COMMON or outer_of_target in COMMON:
        return outer not in COMMON
    is_feed = (outer_of_target, inner_of_target) == ("kafka", "feed")
    return ("kafka/feed" if is_feed else outer_of_target) in HOST_LAYERS[outer]


def place_of(path):
    """The folder of a top folder that a file is in, and the one below; empty where there is none."""
    folders = path.split("/")[1:-1] + ["", ""]
    return folders[0], folders[1]


def check_own(path, number, target):
    """One include of an own header."""
    source, destination = path.split("/")[0], folder_of(target)
    if source in LAYERS and destination not in (source, *LAYERS[source]):
        return [Violation("layers", path, number, f"{source}/ must not know {destination}/ ({target})")]
    if source == "plugins" and target.startswith("shoal/base/"):
        return [Violation("layers", path, number, f"plugins see the installed SDK only, not {target}")]
    is_backend = any(fnmatch.fnmatch(target, pattern) for pattern in JOURNAL_BACKENDS)
    if source == "host" and is_backend and path.rsplit("/", 1)[-1] not in JOURNAL_BACKEND_USERS:
        return [Violation("layers", path, number, f"use the interface Journal instead of {target}")]
    if source == destination and not is_allowed_inside(source, path, target):
        folder, other = path.rsplit("/", 1)[0], target.rsplit("/", 1)[0]
        return [Violation("layers", path, number, f"{folder} must not know {other} ({target})")]
    return []


def library_of(target):
    return next((entry for entry in LIBRARIES if target.startswith(entry[0])), None)


def check_foreign(path, number, target):
    """One include of something that is not ours."""
    if is_standard(target) or (SYSTEM.match(target) and not is_library_free_sdk(path)):
        return []
    entry = library_of(target)
    if entry and any(fnmatch.fnmatch(path, place) for place in entry[1]):
        return []
    if is_library_free_sdk(path):
        if target in C_STANDARD:
            return []
        return [
            Violation(
                "sdk-core", path, number, f"needs the standard library and nothing else, not <{target}>"
            )
        ]
    if entry is None:
        return [Violation("library", path, number, f"<{target}> is of no library in tests/rules/layers.py")]
    if path.startswith("tests/"):
        return []
    return [Violation("library", path, number, f"<{target}> belongs in {' or '.join(entry[1])}")]


def check_counts(tree):
    """A library that only so many files may see."""
    found = []
    for start, _, files_max in LIBRARIES:
        if files_max is None:
            continue
        users = sorted(
            path
            for path, text in tree.cpp().items()
            if not path.startswith("tests/")
            and any(target.startswith(start) for _, target, _ in includes(text))
        )
        for path in users[files_max:]:
            found.append(
                Violation("library", path, 1, f"only {files_max} file(s) may include {start}: {users}")
            )
    return found


def is_beside(tree, path, target):
    """A quoted include of a file in the same folder, or below a folder of its own project."""
    folder = path.rsplit("/", 1)[0]
    return f"{folder}/{target}" in tree.files


def check(tree):
    found = []
    for path, text in tree.cpp().items():
        for number, target, quoted in includes(text):
            if folder_of(target):
                found += check_own(path, number, target)
            elif not (quoted and is_beside(tree, path, target)):
                found += check_foreign(path, number, target)
    return found + check_counts(tree)
