"""The rule checker itself: a clean tree has no violation, each planted one is found."""

import pathlib
import re
import shutil
import tempfile
import unittest

import dates
import folders
import headers
import layers
import sizes
import terms
import words
from tree import Tree

HEADER = "#pragma once\n// A header of the planted tree.\n"
CLEAN = {
    "host/README.md": "# host\n",
    "host/engine/README.md": "# lanes\n",
    "host/engine/shard_tables/README.md": "# ledgers\n",
    "host/engine/shard_tables/offset_ledger.hpp": HEADER + '#include "shoal/base/ids.hpp"\n',
    "host/engine/shard_tables/offset_ledger.cpp": "int f(int a) { return a; }\n",
    "host/kafka/README.md": "# kafka\n",
    "host/kafka/producer.cpp": '#include <librdkafka/rdkafka.h>\n#include "host/config/config.hpp"\n',
    "sdk/README.md": "# sdk\n",
    "tests/README.md": "# tests\n",
    "sdk/include/shoal/entity.hpp": HEADER + '#include <string>\n\n#include "shoal/abi/base.h"\n',
}

# The pure files that the checker expects, and the README of each folder they are in.
for pattern in words.PURE_FILES:
    CLEAN.setdefault(re.sub(r"(?<=/)\*(pp)?$", "planted.cpp", pattern).replace("*", "cpp"), HEADER)
    CLEAN.setdefault("/".join(pattern.split("/")[:-1][:2]) + "/README.md", "# A folder\n")


def check(tree):
    checks = (layers.check, sizes.check, words.check, terms.check, folders.check, dates.check)
    return [violation for one in checks for violation in one(tree)]


def found(planted):
    """Rule and path of every violation in the clean tree with these files planted."""
    return {(violation.rule, violation.path) for violation in check(Tree({**CLEAN, **planted}))}


def function_of(lines):
    return "int f(int a,\n      int b) {\n" + "  a += b;\n" * (lines - 3) + "}\n"


class PlantedViolations(unittest.TestCase):
    def expect(self, rule, path, text):
        self.assertIn((rule, path), found({path: text}))

    def test_clean_tree_has_none(self):
        self.assertEqual([], [str(violation) for violation in check(Tree(CLEAN))])

    def test_replaced_terms(self):
        for text in ("bool has_room();\n", "struct TypeShape;\n", "int on_counted_;\n", "void look();\n"):
            self.expect("term", "host/engine/lane.cpp", text)
        self.expect("term", "host/engine/post_office.cpp", "\n")
        self.assertEqual(set(), found({"host/engine/lane.cpp": "int headroom, look_up;  // room\n"}))

    def test_layers_between_folders(self):
        self.expect("layers", "cluster/gossip.cpp", '#include "journal/file/file_log.hpp"\n')
        self.expect("layers", "journal/file/file_log.cpp", '#include "host/config/config.hpp"\n')
        self.expect("layers", "plugins/aircraft/aircraft.cpp", '#include "host/config/config.hpp"\n')
        self.expect("layers", "plugins/aircraft/aircraft.cpp", '#include "shoal/base/result.hpp"\n')
        self.expect("layers", "sdk/include/shoal/turn.hpp", HEADER + '#include "host/engine/lane.hpp"\n')
        self.expect("layers", "host/config/load.cpp", '#include "host/engine/turns/turn.hpp"\n')

    def test_libraries_have_their_place(self):
        self.expect("library", "host/engine/lane.cpp", "#include <librdkafka/rdkafka.h>\n")
        self.expect("library", "host/app.cpp", "#include <boost/dll.hpp>\n")
        self.expect("library", "host/command/run.cpp", "#include <boost/asio.hpp>\n")
        self.expect("library", "host/kafka/source.cpp", "#include <zmq.hpp>\n")
        self.expect("library", "host/app.cpp", "#include <eigen/dense.hpp>\n")
        self.expect("library", "journal/state_store.hpp", HEADER + "#include <rocksdb/db.h>\n")

    def test_libraries_are_seen_by_few_files(self):
        text = "#include <boost/beast.hpp>\n"
        planted = {f"host/http/{name}.cpp": text for name in ("client", "fourth", "server", "stream")}
        self.assertIn(("library", "host/http/stream.cpp"), found(planted))
        two = {f"cluster/transport/{name}.cpp": "#include <zmq.hpp>\n" for name in ("socket", "transport")}
        self.assertIn(("library", "cluster/transport/transport.cpp"), found(two))

    def test_sdk_core_needs_the_standard_library_only(self):
        self.expect("sdk-core", "sdk/include/shoal/turn.hpp", HEADER + "#include <nlohmann/json.hpp>\n")
        self.expect("sdk-core", "sdk/include/shoal/turn.hpp", HEADER + "#include <unistd.h>\n")
        self.expect("sdk-core", "sdk/include/shoal/turn.hpp", HEADER + "#include <msgpack.hpp>\n")

    def test_sizes(self):
        self.expect("line-length", "host/engine/lane.cpp", "// " + "a" * 108 + "\n")
        self.expect("file-size", "host/engine/lane.cpp", "\n" * 501)
        self.expect("function-size", "host/engine/lane.cpp", "namespace shoal {\n" + function_of(71) + "}\n")
        self.expect(
            "function-size", "host/engine/lane.hpp", HEADER + "class Lane {\n" + function_of(71) + "};\n"
        )
        self.expect("function-size", "tests/x/long.py", "def f():\n" + "    f()\n" * 70)

    def test_sizes_allow_what_a_readme_lists(self):
        self.assertNotIn(
            ("function-size", "host/engine/lane.cpp"), found({"host/engine/lane.cpp": function_of(70)})
        )
        longer = {"host/engine/lane.cpp": function_of(71)}
        reason = {"host/engine/README.md": "# lanes\n\n## Sizes\n- `lane.cpp`: one table.\n"}
        self.assertNotIn(("function-size", "host/engine/lane.cpp"), found({**longer, **reason}))
        empty = {"host/engine/README.md": "# lanes\n\n## Sizes\n- `lane.cpp`:\n"}
        self.assertIn(("function-size", "host/engine/lane.cpp"), found({**longer, **empty}))

    def test_members_of_a_class_are_defined_in_one_source(self):
        lane = "Result<void> Lane::start() {\n  return Shard::of(1);\n}\n"
        two = {"host/engine/lane.cpp": lane, "host/engine/lane_end.cpp": "Lane::~Lane() {}\n"}
        self.assertIn(("class-size", "host/engine/lane.cpp"), found(two))
        self.assertNotIn(("class-size", "host/engine/lane.cpp"), found({"host/engine/lane.cpp": lane}))
        reason = {"host/engine/README.md": "# lanes\n\n## Sizes\n- `Lane`: one table.\n"}
        self.assertNotIn(("class-size", "host/engine/lane.cpp"), found({**two, **reason}))

    def test_layers_below_a_folder(self):
        self.expect("layers", "host/engine/shard_tables/a.cpp", '#include "host/engine/entities/shard.hpp"\n')
        self.expect("layers", "host/engine/entities/a.cpp", '#include "host/engine/lane.hpp"\n')
        self.expect("layers", "host/kafka/a.cpp", '#include "host/kafka/feed/feed_csv.hpp"\n')
        self.expect("layers", "host/sources/a.cpp", '#include "host/kafka/feed/feed_csv.hpp"\n')
        self.expect("layers", "host/services/a.cpp", '#include "host/app.hpp"\n')
        self.expect("layers", "host/base/a.cpp", '#include "host/config/config.hpp"\n')
        allowed = {"host/engine/lane.cpp": '#include "host/engine/entities/shard.hpp"\n'}
        self.assertNotIn(("layers", "host/engine/lane.cpp"), found(allowed))

    def test_layers_of_features(self):
        for path, target in (
            ("engine/a.cpp", "features/expiry/lane/expiry_run.hpp"),
            ("services/a.cpp", "features/repair/repair.hpp"),
            ("features/expiry/a.cpp", "features/repair/repair.hpp"),
            ("features/expiry/a.cpp", "features/feature_list.hpp"),
            ("features/expiry/a.cpp", "app.hpp"),
            ("features/repair/lane/a.cpp", "features/repair/repair.hpp"),
            ("features/repair/lane/a.cpp", "services/host_parts.hpp"),
            ("features/repair/lane/a.cpp", "sources/source.hpp"),
            ("features/repair/routes/a.cpp", "engine/lane.hpp"),
            ("api/a.cpp", "config/config.hpp"),
        ):
            self.expect("layers", f"host/{path}", f'#include "host/{target}"\n')
        for path, target in (
            ("features/a.cpp", "features/repair/lane/skip_run.hpp"),
            ("features/repair/a.cpp", "features/repair/lane/skip_run.hpp"),
            ("features/repair/a.cpp", "features/dead_letters/letter_parts.hpp"),
            ("features/repair/lane/a.cpp", "engine/lane.hpp"),
            ("features/repair/routes/a.cpp", "http/route_table.hpp"),
        ):
            planted = {f"host/{path}": f'#include "host/{target}"\n'}
            self.assertNotIn(("layers", f"host/{path}"), found(planted))

    def test_only_the_journals_know_their_backends(self):
        for target in ("journal/file/log_thread.hpp", "journal/kafka/kafka_tail.hpp"):
            self.expect("layers", "host/services/a.cpp", f'#include "{target}"\n')
        allowed = "host/storage/file_journal.cpp"
        self.assertNotIn(("layers", allowed), found({allowed: '#include "journal/file/log_thread.hpp"\n'}))

    def test_layers_inside_cluster_and_journal(self):
        for path, target in (
            ("cluster/a.cpp", "cluster/membership/view.hpp"),
            ("cluster/membership/a.cpp", "cluster/sharding/sharding.hpp"),
            ("cluster/membership/a.cpp", "cluster/transport/transport.hpp"),
            ("cluster/transport/a.cpp", "cluster/membership/view.hpp"),
            ("journal/a.cpp", "journal/file/file_log.hpp"),
            ("journal/kafka/a.cpp", "journal/file/storage.hpp"),
            ("journal/store/a.cpp", "journal/kafka/kafka_log.hpp"),
        ):
            self.expect("layers", path, f'#include "{target}"\n')
        for path, target in (
            ("cluster/sharding/a.cpp", "cluster/membership/view.hpp"),
            ("journal/file/a.cpp", "journal/file/storage.hpp"),
            ("journal/file/a.cpp", "journal/record.hpp"),
        ):
            self.assertNotIn(("layers", path), found({path: f'#include "{target}"\n'}))

    def test_function_bodies_are_found_whole(self):
        text = 'int f() {\n  auto g = [](int) {\n  };\n  if (true) { h("}"); }\n}\nint x = 3;\nvoid k() {}\n'
        self.assertEqual([(1, 5), (7, 7)], sizes.cpp_functions(text))

    def test_waiting_by_the_clock(self):
        for line in (
            "std::this_thread::sleep_for(1s);",
            "usleep(3);",
            "sleep(1);",
            "::nanosleep(&t, nullptr);",
        ):
            self.expect("sleep", "host/app.cpp", f"void f() {{ {line} }}\n")
        for line in ("// Never sleep_for(1s) here.", "inbox.sleep(1s);"):
            self.assertNotIn(("sleep", "host/app.cpp"), found({"host/app.cpp": line + "\n"}))
        self.expect(
            "sleep",
            "tests/x/test_it.py",
            '"""Goal and method, told at sufficient length."""\ntime.sleep(1)\n',
        )

    def test_second_implementations_of_basic_operations(self):
        for line in (
            "std::from_chars(a, b, c);",
            "std::stoull(a);",
            "std::ifstream in(a);",
            "::fsync(a);",
            "fs::rename(a, b);",
            "if (rename(a, b) != 0) return;",
            "::posix_spawn(&a, b);",
            "rd_kafka_query_watermark_offsets(a);",
            "rd_kafka_offsets_for_times(a);",
            "rd_kafka_consume_start_queue(a);",
        ):
            for path in ("host/app.cpp", "cluster/a.cpp", "journal/a.cpp"):
                self.expect("operation", path, f"void f() {{ {line} }}\n")
        for line in ("// Never fsync(2) here.", "storage.rename(a, b);", "on_rename(a);"):
            self.assertEqual(set(), found({"host/app.cpp": line + "\n"}))

    def test_an_exemption_from_a_basic_operation_is_specific_and_must_be_needed(self):
        path, reading = "host/process/memory_limit.cpp", "std::ifstream in(a);\n"
        self.assertEqual(set(), found({path: reading}))
        self.expect("operation", path, reading + "::fsync(a);\n")
        self.expect("operation", path, "int a;\n")

    def test_pure_files(self):
        path = "host/engine/shard_tables/offset_ledger.cpp"
        self.expect("pure", path, "auto now = std::chrono::steady_clock::now();\n")
        self.expect("pure", path, "std::random_device device;\n")
        argument = {path: "void at(std::chrono::steady_clock::time_point now);\n"}
        self.assertNotIn(("pure", path), found(argument))
        self.expect("pure", path, "#include <mutex>\n")
        without = {name: text for name, text in CLEAN.items() if "offset_ledger" not in name}
        self.assertTrue(words.check_pure(Tree(without)))

    def test_leftovers(self):
        self.expect("leftover", "host/app.cpp", "// TO" + "DO: later\n")
        self.expect("elsewhere", "host/app.cpp", "// see DESI" + "GN.md\n")
        for line in ("// old_call(1);", "  // int x = 3;", "// return x;", "// if (x) {"):
            self.expect("dead-code", "host/app.cpp", line + "\n")
        example = {"host/app.cpp": "//   int x = f();\n// It stays; nothing else does.\n"}
        self.assertNotIn(("dead-code", "host/app.cpp"), found(example))

    def test_names_goals_and_guards(self):
        self.expect("name", "host/engine/utils.cpp", "\n")
        self.expect("name", "host/common/lane.cpp", "\n")
        self.expect("test-goal", "tests/unit/host/lane_test.cpp", "#include <gtest/gtest.h>\nTEST(A, B) {}\n")
        self.expect("pragma-once", "host/engine/lane.hpp", "// A header.\n")
        self.expect("cstdint", "host/engine/lane.hpp", "#pragma once\nusing Slot = std::uint32_t;\n")

    def test_folders_have_a_readme(self):
        self.assertIn(("readme", "host/sinks"), found({"host/sinks/sink.cpp": "\n"}))
        self.assertNotIn(("readme", "tests/unit/host"), found({"tests/unit/host/a.cpp": "\n"}))

    def test_dated_entries(self):
        for start in ("- ", "  * ", "1. ", "| ", "|", "- **", "> - ", "## "):
            self.expect("dated", "host/README.md", f"# host\n{start}2026-11-21: Rows are deleted singly.\n")
        for heading in ("## Decisions", "# Sharding: design decisions", "# Decisions about the API"):
            self.expect("dated", "host/README.md", f"{heading}\n")
        self.expect("dated", "host/engine/decisions.md", "# Reasons\n")

    def test_releases_and_examples_may_have_dates(self):
        page = "### Decision object\n```yaml\n- 2026-11-21\n```\n| 2013-01-01T10:00:00Z | 3 |\n"
        page += "- `2013-01-01` is a date.\n- 2013-01-01 10:00 is a time.\n"
        self.assertEqual(set(), found({"host/README.md": page, "CHANGELOG.md": "## 0.3.0, 2027-01-05\n"}))
        self.expect("dated", "host/README.md", page + "- 2026-11-21: A choice.\n")

    def test_pages_are_read_everywhere_but_in_builds(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        pages = ["CONTRIBUTING.md", "deploy/helm/README.md", "docs/limits.md"]
        for path in (*pages, "build/site/index.md", "docs/dashboard.png"):
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).touch()
        self.assertEqual(pages, list(Tree.read_pages(root).files))


class HeadersAlone(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp(prefix="shoal-rules-"))
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / "build").mkdir()
        (self.root / "build/compile_commands.json").write_text("[]")

    def check(self, text):
        path = self.root / "host/engine/lane.hpp"
        path.parent.mkdir(parents=True)
        path.write_text(text)
        build = self.root / "build"
        return headers.check(Tree.read(self.root), self.root, build, build / "alone")

    def test_complete_header_compiles(self):
        self.assertEqual(
            [], self.check("#pragma once\n#include <string>\nstruct Lane { std::string name; };\n")
        )

    def test_header_that_needs_another_is_found(self):
        violations = self.check("#pragma once\nstruct Lane { std::string name; };\n")
        self.assertEqual(["header-alone"], [violation.rule for violation in violations])

    def test_only_headers_that_include_each_other_share_a_unit(self):
        texts = {"a.hpp": '#include "b.hpp"\n', "b.hpp": '#include "c.hpp"\n', "c.hpp": "", "d.hpp": ""}
        found = headers.chains(Tree(texts), ["a.hpp", "c.hpp", "d.hpp"])
        self.assertEqual([["c.hpp", "a.hpp"], ["d.hpp"]], found)

    def test_header_that_needs_what_its_user_includes_is_found(self):
        (self.root / "journal").mkdir()
        (self.root / "journal" / "log.hpp").write_text("#pragma once\nstruct Log { std::string name; };\n")
        violations = self.check('#pragma once\n#include <string>\n#include "journal/log.hpp"\n')
        self.assertEqual(["journal/log.hpp"], [violation.path for violation in violations])

    def test_what_a_source_includes_first_is_left_to_it(self):
        lane, turn = '#include "host/engine/lane.hpp"\n', '#include "host/engine/turns/turn.hpp"\n'
        tree = Tree({"host/engine/lane.cpp": f"// A source.\n{lane}{turn}", "tests/turn_test.cpp": turn})
        self.assertIn("host/engine/lane.hpp", headers.first_included(tree))
        self.assertNotIn("host/engine/turns/turn.hpp", headers.first_included(tree))


if __name__ == "__main__":
    unittest.main()
