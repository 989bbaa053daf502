"""Goal: `shoal top` and --watch look again and again, and leave the terminal as they found it on every way
out; no command outlives a stop signal. Method: the built program in a pipe and in a pseudo terminal, against
a server whose numbers grow, and one that falls silent."""

import codecs
import http.client
import http.server
import json
import os
import pty
import select
import signal
import subprocess
import termios
import threading
import time
import unittest

SHOAL = os.environ["SHOAL_BINARY"]
SERVER = os.environ["SHOAL_SCRIPTED_SERVER"]
SECONDS = 30
ENTER, LEAVE = "\x1b[?1049h", "\x1b[?1049l"
HIDE, SHOW = "\x1b[?25l", "\x1b[?25h"


class Server:
    def __init__(self):
        self.process = subprocess.Popen([SERVER], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.name = f"127.0.0.1:{int(self.process.stdout.readline())}"

    def stop(self):
        if self.process.poll() is None:
            self.process.communicate(timeout=SECONDS)


class SilentServer(http.server.ThreadingHTTPServer):
    """Gives the first answers of another server, then none."""

    daemon_threads = True

    def __init__(self, name, answers):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.behind = name
        self.answers = threading.Semaphore(answers)
        self.is_silent = threading.Event()
        self.name = f"127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            if not self.server.answers.acquire(blocking=False):
                self.server.is_silent.set()
                self.rfile.read()  # until the client has gone
                return
            connection = http.client.HTTPConnection(self.server.behind, timeout=SECONDS)
            connection.request("GET", self.path)
            answer = connection.getresponse()
            body = answer.read()
            connection.close()
            self.send_response(answer.status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_POST = do_GET

        def log_message(self, *_):
            pass


class Reader:
    """Text of a descriptor, read until something is in it."""

    def __init__(self, descriptor):
        self.descriptor = descriptor
        self.decoder = codecs.getincrementaldecoder("utf-8")()  # a read may end inside of a character
        self.text = ""

    def until(self, condition):
        deadline = time.monotonic() + SECONDS
        while not condition(self.text):
            left = deadline - time.monotonic()
            if left <= 0 or not select.select([self.descriptor], [], [], left)[0]:
                raise TimeoutError(f"not in time; so far: {self.text!r}")
            try:
                data = os.read(self.descriptor, 65536)
            except OSError:  # the other side of a pseudo terminal has gone
                data = b""
            if not data:
                raise EOFError(f"ended; so far: {self.text!r}")
            self.text += self.decoder.decode(data)
        return self.text

    def rest(self):
        try:
            self.until(lambda _: False)
        except EOFError:
            return self.text


class Live(unittest.TestCase):
    def setUp(self):
        self.server = Server()
        self.addCleanup(self.server.stop)

    def start(self, *arguments, **streams):
        command = [SHOAL, *arguments, "--management", self.server.name]
        process = subprocess.Popen(command, **streams)
        self.addCleanup(self.end, process)
        return process

    @staticmethod
    def end(process):
        if process.poll() is None:
            process.kill()
        process.wait(SECONDS)

    def pipe(self, *arguments):
        pipe = subprocess.PIPE
        process = self.start(*arguments, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.stderr.close)
        return process, Reader(process.stdout.fileno())

    # --- In a pipe --------------------------------------------------------------------------------

    def test_once_prints_one_block_with_rates(self):
        process, reader = self.pipe("top", "--once", "--interval", "100ms")
        text = reader.rest()
        self.assertEqual(0, process.wait(SECONDS))
        self.assertEqual(1, text.count("host host-1"))
        self.assertNotIn("\x1b", text)
        row = next(line for line in text.splitlines() if line.startswith("flights"))
        self.assertGreater(float(row.split()[3]), 0, row)
        for heading in ("SOURCE", "TYPE", "SINK", "HOST", "p99 latency"):
            self.assertIn(heading, text)

    def test_blocks_follow_each_other_until_a_signal(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            process, reader = self.pipe("top", "--interval", "100ms")
            text = reader.until(lambda text: text.count("host host-1") >= 3)
            self.assertIn("\n\nhost host-1", text)
            process.send_signal(number)
            self.assertEqual(0, process.wait(SECONDS))
            self.assertNotIn("\x1b", reader.rest())

    def test_watch_of_json_is_a_document_a_line(self):
        commands = ["status"], ["module", "list"], ["entity", "parked", "a"], ["entity", "show", "a", "1"]
        for command in commands:
            process, reader = self.pipe(*command, "--format", "json", "--watch=100ms")
            text = reader.until(lambda text: text.count("\n") >= 3)
            process.send_signal(signal.SIGINT)
            process.wait(SECONDS)
            for line in text.splitlines()[:3]:
                json.loads(line)

    def test_watch_needs_no_number(self):
        process, reader = self.pipe("status", "--watch")
        reader.until(lambda text: text.count("host host-1") >= 2)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(10, process.wait(SECONDS), "the last look's exit code: it is not ready")

    def test_a_host_that_goes_away_is_told_and_looked_for_again(self):
        process, reader = self.pipe("entity", "show", "aircraft", "N1", "--watch", "100ms")
        reader.until(lambda text: text.count("flights") >= 2)
        self.server.stop()
        errors = Reader(process.stderr.fileno())
        errors.until(lambda text: text.count(self.server.name) >= 2)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(69, process.wait(SECONDS))

    def test_a_host_that_is_not_there_ends_it_at_once(self):
        self.server.stop()
        for command in (["top"], ["top", "--once"], ["status", "--watch"]):
            process, reader = self.pipe(*command)
            self.assertEqual("", reader.rest())
            self.assertEqual(69, process.wait(SECONDS))
            self.assertIn(self.server.name, process.stderr.read().decode())

    def test_a_stop_signal_ends_what_waits_for_a_silent_host(self):
        by_signal = -signal.SIGINT
        commands = {
            ("ask", "aircraft", "N1", "summary"): (0, by_signal),
            ("status",): (0, by_signal),
            ("top",): (0, by_signal),
            ("top", "--interval", "100ms"): (2, 69),
            ("status", "--watch", "100ms"): (1, 69),
            ("dead-letters", "recent", "-f", "100ms"): (1, 69),
            ("cluster", "events", "-f", "100ms"): (1, 69),
            ("cluster", "members", "--exit-when-healthy"): (0, 69),
        }
        for command, (answers, exit_code) in commands.items():
            with self.subTest(command=command):
                server = SilentServer(self.server.name, answers)
                self.addCleanup(server.stop)
                pipe = subprocess.PIPE
                words = [SHOAL, *command, "--management", server.name, "--timeout", "10m"]
                process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe)
                self.addCleanup(self.end, process)
                self.assertTrue(server.is_silent.wait(SECONDS))
                process.send_signal(signal.SIGINT)
                _, errors = process.communicate(timeout=SECONDS)
                self.assertEqual(exit_code, process.returncode, errors)
                told = b"shoal: stopped: the host has not answered\n" if exit_code == 69 else b""
                self.assertEqual(told, errors)

    # --- In a terminal ----------------------------------------------------------------------------

    def check_terminal(self, end, command=("top", "--interval", "100ms"), exit_code=0):
        """The view is drawn at least twice; `end` ends it; the terminal is as before."""
        master, terminal = pty.openpty()
        self.addCleanup(os.close, master)
        before = termios.tcgetattr(terminal)
        process = self.start(*command, stdin=terminal, stdout=terminal, stderr=terminal)
        reader = Reader(master)
        reader.until(lambda text: text.count("host host-1") >= 2)
        self.assertNotEqual(before, termios.tcgetattr(terminal))
        end(process, master)
        reader.until(lambda text: LEAVE in text)  # a full terminal would keep it from ending
        self.assertEqual(exit_code, process.wait(SECONDS))
        self.assertEqual(before, termios.tcgetattr(terminal))
        os.close(terminal)
        text = reader.rest()
        self.assertEqual((1, 1), (text.count(ENTER), text.count(LEAVE)))
        self.assertLess(text.rindex(HIDE), text.rindex(SHOW))
        self.assertTrue(text.endswith(LEAVE), text[-40:])
        return text

    def test_q_ends_it(self):
        self.check_terminal(lambda _, master: os.write(master, b"xq"))

    def test_control_c_ends_it(self):
        self.check_terminal(lambda process, _: process.send_signal(signal.SIGINT))

    def test_a_termination_ends_it(self):
        self.check_terminal(lambda process, _: process.send_signal(signal.SIGTERM))

    def test_a_silent_host_leaves_the_terminal_as_it_was(self):
        server = SilentServer(self.server.name, 2)
        self.addCleanup(server.stop)
        master, terminal = pty.openpty()
        self.addCleanup(os.close, master)
        before = termios.tcgetattr(terminal)
        words = [SHOAL, "top", "--interval", "100ms", "--management", server.name, "--timeout", "10m"]
        process = subprocess.Popen(words, stdin=terminal, stdout=terminal, stderr=terminal)
        self.addCleanup(self.end, process)
        self.assertTrue(server.is_silent.wait(SECONDS))
        process.send_signal(signal.SIGTERM)
        self.assertEqual(69, process.wait(SECONDS))
        self.assertEqual(before, termios.tcgetattr(terminal))
        os.close(terminal)
        text = Reader(master).rest()
        self.assertTrue(text.endswith(LEAVE + "shoal: stopped: the host has not answered\r\n"), text[-90:])

    def test_watch_draws_in_place(self):
        self.check_terminal(lambda _, master: os.write(master, b"q"), ("status", "--watch", "100ms"), 10)

    def test_a_small_terminal_gets_what_fits(self):
        master, terminal = pty.openpty()
        self.addCleanup(os.close, master)
        termios.tcsetwinsize(terminal, (3, 20))
        process = self.start("top", "--interval", "100ms", stdin=terminal, stdout=terminal, stderr=terminal)
        reader = Reader(master)
        reader.until(lambda text: text.count("host host-1") >= 2)
        os.write(master, b"q")
        self.assertEqual(0, process.wait(SECONDS))
        os.close(terminal)
        self.assertIn("host host-1 of clust\x1b[K\r\n", reader.rest())
        self.assertNotIn("SOURCE", reader.text)


if __name__ == "__main__":
    unittest.main()
