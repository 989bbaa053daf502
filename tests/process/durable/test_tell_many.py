"""Goal: `shoal tell` reaches each of many entities once, and accounts for those that it has not reached.
Method: a real host, which is killed while the command runs; files of ids as people save them."""

import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import SHOAL, Host

ONE = '{"by":1}'


class TellMany(unittest.TestCase):
    def setUp(self):
        tables = {
            "modules": [{"path": os.environ["SHOAL_DURABLE_MODULE"]}],
            "journal": {"lease": "100ms"},
            "types.register": {"durability": "state", "shards": 4},
        }
        self.host = self.enterContext(Host(tables)).start_ready()
        self.file = self.host.folder / "ids.txt"

    def tell(self, *words):
        return self.host.shoal("tell", "register", *words)

    def tell_file(self, content, *words):
        self.file.write_bytes(content)
        return self.tell("--ids", str(self.file), *words)

    def sums(self):
        code, out, err = self.host.shoal("entity", "list", "register", "--states")
        self.assertEqual(0, code, err)
        return {line["id"]: line["state"]["sum"] for line in map(json.loads, out.splitlines())}

    def test_a_file_conditions_and_all(self):
        content = b"\xef\xbb\xbfa\r\n\r\n b \r\nc%20d\ra"
        code, out, err = self.tell_file(content, "add", ONE)
        self.assertEqual((1, "preview: 3 entities: a b c%20d\n", {}), (code, out, self.sums()))
        self.assertIn("add --yes", err)
        told = self.tell_file(content, "add", ONE, "--yes")
        self.assertEqual((0, "3 told, 0 failed, 0 unconfirmed\n"), told[:2])
        self.assertEqual(0, self.tell("b", "add", ONE)[0])
        self.assertEqual(0, self.tell("--where", "sum<2", "add", '{"by":10}', "--yes")[0])
        self.assertEqual(0, self.tell("--all", "add", '{"by":100}', "--yes")[0])
        self.assertEqual({"a": 111, "b": 102, "c%20d": 111}, self.sums())
        nobody = self.tell("--where", "sum<0", "add", ONE, "--yes")
        self.assertEqual((0, "0 told, 0 failed, 0 unconfirmed\n"), nobody[:2])

    def test_an_id_with_separators_is_told_as_advised(self):
        advised = re.search(r"write it as (\S+)", self.tell_file(b"a,b;c", "add", ONE, "--yes")[2])[1]
        self.assertEqual(0, self.tell_file(advised.encode(), "add", ONE, "--yes")[0])
        self.assertEqual({"a,b;c": 1}, self.sums())

    def test_bad_input_sends_nothing(self):
        for content, cause in (
            (b"a\nb,JFK\n", "line 2: put one id on each line"),
            (b"```\na\n```\n", "line 1: put one id on each line"),
            (b'"a"\n', "write it as %22a%22"),
            ("a\n".encode("utf-16"), "UTF-16"),
            (b"device_id\na\n", "looks like a header"),
            (b"a\n" + b"x" * 1_025, "line 2: the id exceeds"),
        ):
            code, _, err = self.tell_file(content, "add", ONE, "--yes")
            self.assertEqual(1, code, err)
            self.assertIn(cause, err)
        for words, wanted, cause in (
            (("--all", "a", "add", ONE), 2, "give no id"),
            (("--all", "--where", "sum=1", "add", ONE), 2, "exclude each other"),
            (("--all",), 2, "message is required"),
            (("--ids", "/nowhere", "add", ONE), 1, "/nowhere"),
        ):
            code, _, err = self.tell(*words, "--yes")
            self.assertEqual(wanted, code, err)
            self.assertIn(cause, err)
        for confirmation in ((), ("--yes",)):
            code, out, err = self.tell_file(b"a\nb\n", "subtract", ONE, *confirmation)
            self.assertEqual((1, "", 1), (code, out, err.count("has no message 'subtract'")), err)
            self.assertNotRegex(err, "repeat the command|add --yes")
        code, out, err = self.host.shoal("tell", "unknown", "--ids", str(self.file), "add", ONE)
        self.assertEqual((1, ""), (code, out), err)
        self.assertEqual({}, self.sums())
        self.assertEqual(0, self.tell("a", "add", ONE)[0])
        code, _, err = self.tell("--where", "total=1", "add", ONE, "--yes")
        self.assertEqual((1, {"a": 1}), (code, self.sums()))
        self.assertIn("changes", err)

    def test_the_key_repeats_only_what_has_failed(self):
        self.tell_file(b"a\nb\nc", "add", ONE, "--yes")
        self.assertEqual(0, self.host.shoal("entity", "park", "register", "b")[0])
        code, out, err = self.tell("--all", "add", ONE, "--yes", "--format", "json")
        failure, totals = map(json.loads, out.splitlines())
        self.assertEqual((1, "b", 422), (code, failure["id"], failure["status"]))
        self.assertEqual({"told": 2, "failed": 1, "unconfirmed": 0}, totals)
        self.assertEqual(0, self.host.shoal("entity", "unpark", "register", "b")[0])
        key = re.search(r"repeat the command with --key (\S+)", err)[1]
        self.assertEqual(0, self.tell("--all", "add", ONE, "--yes", "--key", key)[0])
        self.assertEqual({"a": 2, "b": 2, "c": 2}, self.sums())

    def test_each_entity_is_told_once_through_an_interruption_and_a_kill(self):
        names = [f"e{number}" for number in range(3_000)]
        words = [SHOAL, "tell", "register", "--ids", "-", "add", ONE, "--yes", "--key", "k"]
        words += ["--concurrency", "4", "--management", f"127.0.0.1:{self.host.port}"]

        def begin(entities_min):
            command = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            self.enterContext(command)
            self.addCleanup(command.kill)
            command.stdin.write("\n".join(names))
            command.stdin.close()
            self.host.wait(
                lambda: self.host.status()["entities"] >= entities_min, "tells arrive", every=0.002
            )
            command.send_signal(signal.SIGSTOP)
            return command

        first = begin(10)
        first.send_signal(signal.SIGINT)
        first.send_signal(signal.SIGCONT)
        self.assertEqual(1, first.wait(60))
        second = begin(len(self.sums()) + 10)
        self.host.kill()
        second.send_signal(signal.SIGCONT)
        self.host.start_ready()
        self.assertEqual(("3000 told, 0 failed, 0 unconfirmed\n", 0), (second.stdout.read(), second.wait(60)))
        self.assertEqual(dict.fromkeys(names, 1), self.sums())


if __name__ == "__main__":
    unittest.main()
