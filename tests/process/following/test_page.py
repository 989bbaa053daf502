"""Goal: the web page of the recipe lists the offline devices, updates live, and survives a restart of the
host. Method: the recipe's own files, in Chromium, from an origin that is allowed and from one that is not."""

import functools
import http.server
import pathlib
import subprocess
import sys
import tempfile
import threading
import tomllib
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / at) for at in ("docs", "kafka", "python", "process/dashboard", "process/ingress")]

import environment  # noqa: E402
from browser import Browser, check_browser  # noqa: E402
from ingress_host import Credentials, Ingress  # noqa: E402
from pages import steps  # noqa: E402
from requirements import main_guard  # noqa: E402
from shoal_host import SHOAL, Host  # noqa: E402

RECIPE = TESTS.parent / "docs/recipes/live-page.md"


class Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Page(unittest.TestCase):
    def setUp(self):
        credentials = self.enterContext(Credentials())
        self.token = credentials.add_token("page", "read:device", "read:site")
        self.browser = self.enterContext(Browser())
        environment.activate()  # last, because other programs may not start with its variables
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        saves = [one.commands for one in steps(RECIPE.read_text("utf-8")) if one.commands.startswith("cat >")]
        subprocess.run(["bash", "-ec", "".join(saves)], cwd=folder, check=True)
        subprocess.run([SHOAL, "pack", "fleet.py"], cwd=folder, check=True)

        handler = functools.partial(Files, directory=folder)
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.port = server.server_port

        ingress = Ingress(credentials, drain_period="0s", allowed_origins=[f"http://127.0.0.1:{self.port}"])
        page = folder / "fleet.html"
        page.write_text(page.read_text("utf-8").replace("http://127.0.0.1:8443", ingress.url), "utf-8")
        types = tomllib.loads((folder / "fleet.toml").read_text("utf-8"))["types"]
        tables = {f"types.{name}": settings for name, settings in types.items()}
        tables |= {"modules": [{"path": str(folder / "fleet.shoal")}], "ingress": ingress.table}
        self.host = self.enterContext(Host(tables, takes_defaults=True)).start_ready()

    def report(self, device, status, site="JFK"):
        self.assertLess(self.host.ask("device", device, "report", {"site": site, "status": status})[0], 300)

    def sign_in(self, host, token):
        self.browser.open(f"http://{host}:{self.port}/fleet.html")
        self.browser.find("input").send_keys(token + "\n")

    def expect(self, *devices):
        self.host.wait_equal(list(devices), lambda: self.browser.texts("li"), "the listed devices")

    def test_the_page(self):
        self.report("gate-1", "offline")
        self.report("gate-2", "online")
        self.report("gate-3", "offline", site="LGA")
        self.sign_in("127.0.0.1", self.token)
        self.expect("gate-1")
        self.report("<b>&</b>", "offline")
        self.expect("<b>&</b>", "gate-1")
        self.report("gate-1", "online")
        self.expect("<b>&</b>")

        self.assertEqual(0, self.host.stop())
        self.browser.wait_for("Reconnecting")
        self.host.start_ready()
        self.report("gate-2", "offline")
        self.expect("<b>&</b>", "gate-2")
        self.browser.wait_for("Live")

        self.sign_in("127.0.0.1", "wrong")
        self.browser.wait_for("no bearer token that this host accepts")
        self.sign_in("localhost", self.token)
        self.browser.wait_for("Failed to fetch")
        self.expect()


if __name__ == "__main__":
    main_guard(unittest.main, check_browser)
