"""Goal: a host never waits for what is behind stderr, and says how many lines were lost. Method: a real host
whose stderr is a pipe that is full before it starts, or a disk without room."""

import os
import pathlib
import signal
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from shoal_host import SHOAL, Host  # noqa: E402


class LogOfHost(unittest.TestCase):
    def start_host(self, stderr):
        """A host that writes its log to this descriptor."""
        return self.start_prepared(lambda: os.dup2(stderr, 2))

    def start_prepared(self, enter):
        host = Host({})
        self.addCleanup(host.close)
        host.enter = enter
        return host.start_ready()

    def full_pipe(self):
        """(the end to read, the end to write, the bytes in it)"""
        read_end, write_end = os.pipe()
        self.addCleanup(os.close, read_end)
        self.addCleanup(os.close, write_end)
        os.set_blocking(write_end, False)
        size = 0
        try:
            while True:
                size += os.write(write_end, bytes(4096))
        except BlockingIOError:
            os.set_blocking(write_end, True)
        return read_end, write_end, size

    def test_only_an_unoptimized_build_begins_with_the_notice_of_its_version(self):
        _, *notice = subprocess.check_output([SHOAL, "--version"], text=True).splitlines()
        host = self.start_prepared(None)
        host.says("host test ")
        first, *_ = host.log_path.read_text(encoding="utf-8").splitlines()
        self.assertIn(notice[0] if notice else "host test ", first)

    def test_a_reader_that_stands_still_stops_nothing(self):
        _, write_end, _ = self.full_pipe()
        host = self.start_host(write_end)
        self.assertEqual(200, host.get("/livez")[0])
        host.process.send_signal(signal.SIGHUP)
        host.wait(lambda: host.status()["config"]["last_reload"], "reloaded the configuration")
        self.assertEqual(0, host.stop())

    def test_what_waited_is_written_when_the_reader_goes_on(self):
        read_end, write_end, size = self.full_pipe()
        host = self.start_host(write_end)
        while size > 0:
            size -= len(os.read(read_end, min(size, 65536)))
        written = b""
        while b"host test " not in written:
            written += os.read(read_end, 65536)
        self.assertEqual(0, host.stop())
        self.assertTrue(os.read(read_end, 65536).endswith(b"stopped\n"))
        self.assertTrue(os.get_blocking(write_end), "the descriptor is shared with others")

    def test_lines_that_find_no_room_on_the_disk_are_counted(self):
        with open("/dev/full", "wb") as disk:
            host = self.start_host(disk.fileno())
        host.wait(lambda: host.status()["log_lines_lost_total"] > 0, "lost lines are counted")
        self.assertNotIn("shoal_log_lines_lost_total 0\n", host.get("/metrics")[1])
        self.assertEqual(0, host.stop())

    def test_without_stderr_no_file_of_the_host_gets_its_log(self):
        host = self.start_prepared(lambda: os.closerange(0, 3))
        self.assertEqual(0, host.stop())
        for file in (host.folder / "data").rglob("*"):
            if file.is_file():
                self.assertNotIn(b"host test ", file.read_bytes(), file)


if __name__ == "__main__":
    unittest.main()
