"""Goal: the dashboard works in a real browser, for everybody, and says the truth when hosts die.
Method: Chromium shows a real cluster and a large made-up one. Each view is audited with axe-core and saved
as a picture in SHOAL_PICTURES, light and dark, wide and narrow. Only a long run does this."""

import itertools
import os
import pathlib
import re
import shlex
import sys
import unittest
import urllib.parse

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "ingress"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "demo"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "security"))

import made_up_cluster  # noqa: E402
from browser import Browser, axe_script, check_browser  # noqa: E402
from flights_cluster import FlightsCluster  # noqa: E402
from ingress_host import Credentials, Ingress  # noqa: E402
from other_users import NOBODY, forwarder, needs_root  # noqa: E402
from requirements import main_guard  # noqa: E402
from shoal_host import Host  # noqa: E402
from terminal import Terminal  # noqa: E402
from waiting import wait_until  # noqa: E402

PICTURES = pathlib.Path(os.environ["SHOAL_PICTURES"])
MARKUP = "<img src=x onerror=alert(1)>'"
HOSTILE_ID = f"-{MARKUP}$(id)%41?#&"
ENTER, DOWN = "\ue007", "\ue015"
# The nodes and labels of the pipeline that overlap another one, or are cut off.
MISPLACED = """
const all = [...document.querySelectorAll(".node, .edge")], box = (one) => one.getBoundingClientRect();
const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
const within = (a, b) => a.left >= b.left && a.right <= b.right && a.top >= b.top && a.bottom <= b.bottom;
return all.filter((one) => !within(box(one), box(one.closest(".extent"))) ||
  all.some((other) => other !== one && meet(box(one), box(other)))).map((one) => one.textContent);
"""


def why(about):
    return "why?about=" + urllib.parse.quote(about)


def watch(about):
    return "watch?about=" + urllib.parse.quote(about)


class Dashboard(unittest.TestCase):
    def setUp(self):
        self.browser = self.enterContext(Browser())
        PICTURES.mkdir(parents=True, exist_ok=True)

    def inspect(self, name):
        for width, scheme in ((400, "dark"), (400, "light"), (1280, "dark"), (1280, "light")):
            self.browser.emulate(width, scheme)
            (PICTURES / f"{name}-{width}-{scheme}.png").write_bytes(self.browser.picture())
            with self.subTest(name=name, width=width, scheme=scheme):
                self.assertEqual([], self.browser.audit())
                self.assertEqual([], self.browser.run(MISPLACED))
        self.assertEqual([], self.browser.errors(), name)

    def visit(self, url, views):
        """`views` maps a picture's name to the view and a text that it shows."""
        for name, (view, text) in views.items():
            self.browser.open(f"{url}/ui/#/{view}", text)
            self.inspect(name)

    def test_a_real_cluster_whose_hosts_are_killed(self):
        credentials = self.enterContext(Credentials())
        rights = {"watcher": ["monitor"], "reader": ["monitor", "read:aircraft"], "caller": ["call:aircraft"]}
        tokens = {name: credentials.add_token(name, *granted) for name, granted in rights.items()}
        ingress = Ingress(credentials)
        cluster = self.enterContext(FlightsCluster(partitions=24, ingress=ingress.table))
        first, _, third = cluster.start()
        cluster.feed(rate=200)
        url = f"http://127.0.0.1:{first.port}"
        browser = self.browser

        browser.open(url, "3 of 3 hosts", "24 shards")
        cluster.start_canary()
        browser.wait_for("1.1.0 (5 %) | 1.0.0")
        self.inspect("overview")
        self.check_pointer_and_keyboard()
        views = {
            "entity": (why("aircraft N14228"), '"flights"'),
            "host": (why("host-2"), "aircraft/"),
            "type": (why("aircraft"), "distance_miles"),
            "partition": (why("flights/17"), "Moves"),
            "unknown": (why("flihgts/17"), "flights/17"),
            "modules": ("modules", "1.1.0"),
            "application": ("application", "Revision 2"),
        }
        self.visit(url, views)
        self.check_markup(url)
        self.check_tokens(ingress.url, tokens)

        browser.open(f"{url}/ui/", "3 of 3 hosts")
        third.kill()
        browser.wait_for("2 of 3 hosts", "No reply from host-3", "Unreachable")
        self.inspect("killed")
        self.visit(url, {"issues": ("why", "host-3"), "timeline": ("timeline", "from host-3")})
        browser.open(f"{url}/ui/", "2 of 3 hosts")
        first.kill()
        browser.wait_for("host-1 does not answer", "These figures are", "24 shards")
        self.inspect("stale")

    def check_pointer_and_keyboard(self):
        browser = self.browser
        browser.run("document.querySelector('.hosts').scrollIntoView()")
        browser.emulate(1280, "light")
        browser.actions().move_to_element(browser.find(".host i")).perform()
        browser.wait_for("of a lane")
        shard = browser.find(".tooltip strong").text
        browser.actions().click().perform()
        browser.wait_for("SHARD\n", shard, "Moves")
        self.inspect("shard")
        browser.type("/host-")
        browser.wait_for("aircraft host-")
        self.inspect("search")
        browser.type(DOWN + ENTER)
        browser.wait_for("shoal why host-2")
        browser.driver.refresh()
        browser.wait_for("shoal why host-2")

    def check_markup(self, url):
        self.browser.open(f"{url}/ui/#/{why('aircraft ' + MARKUP)}", MARKUP, "alert(1)>'\\'''")
        self.assertEqual(0, self.browser.run("return document.querySelectorAll('main img').length"))
        inject = "document.body.append(Object.assign(document.createElement('style'), {textContent: 'a{}'}))"
        self.browser.run(inject)
        wait_until(lambda: "Content Security Policy" in str(self.browser.errors()), "the policy blocks it")

    def sign_in(self, token, *texts):
        self.browser.find("#token").clear()
        self.browser.find("#token").send_keys(token + ENTER)
        self.browser.wait_for(*texts)

    def check_tokens(self, url, tokens):
        browser, sign_in = self.browser, self.sign_in
        browser.open(f"{url}/ui/#/{why('aircraft N14228')}", "Sign in")
        sign_in("wrong", "does not accept the token")
        self.inspect("sign-in")
        sign_in(tokens["caller"], "lacks the right monitor")
        sign_in(tokens["watcher"], "aircraft N14228", "lacks the right read:aircraft")
        self.assertNotIn('"flights"', browser.text())
        browser.open(f"{url}/ui/#/{why('aircraft')}", "Page 1", "lacks the right read:aircraft")
        browser.driver.back()
        browser.find("header button").click()
        browser.wait_for("Sign in")
        sign_in(tokens["reader"], '"flights"')

    @needs_root
    def test_another_user_is_told_how_to_get_in(self):
        host = self.enterContext(Host({})).start_ready()
        port = self.enterContext(forwarder(NOBODY, host.port))
        file = host.folder / "data/management.token"
        self.browser.open(f"http://127.0.0.1:{port}/ui/", "node.management_group", f"use the token in {file}")
        self.sign_in(file.read_text(encoding="ascii").strip(), "Served by test")

    def test_a_live_entity_and_its_dead_letters(self):
        credentials = self.enterContext(Credentials())
        token = credentials.add_token("watcher", "monitor")
        ingress = Ingress(credentials)
        cluster = self.enterContext(FlightsCluster(partitions=3, ingress=ingress.table))
        first = cluster.start()[0]
        url, browser = f"http://127.0.0.1:{first.port}", self.browser
        browser.open(f"{url}/ui/#/dead-letters", "No dead letters")
        self.check_live_view(url, cluster)

        browser.open(f"{url}/ui/#/dead-letters", "2 dead letters with 1 cause", "2 × flight to aircraft")
        browser.find(".card-head a").click()
        browser.wait_for(f'"distance": "{MARKUP}"', f"aircraft {HOSTILE_ID}", "2 of 2 shown")
        browser.find("summary").click()
        self.inspect("dead-letters")
        self.assertEqual(0, browser.run("return document.querySelectorAll('main img').length"))
        bodies, replay = browser.run("return location.hash"), shlex.split(browser.find(".command code").text)
        self.assertRegex(first.shoal(*replay[1:])[1], rf"\n2 +{replay[-1]} +aircraft")

        browser.open(f"{ingress.url}/ui/{bodies}", "Sign in")
        self.sign_in(token, "2 dead letters", "lacks the right read:aircraft")
        self.assertNotIn('"distance":', browser.text())
        self.inspect("dead-letters-denied")
        self.assertEqual(0, first.shoal("dead-letters", "discard", *replay[3:], "--yes")[0])
        browser.find(".toolbar button").click()
        browser.wait_for("No dead letters")
        browser.open(f"{ingress.url}/ui/#/{watch('aircraft N1')}", "Turns", "lacks the right read:aircraft")

    def check_live_view(self, url, cluster):
        browser, first = self.browser, cluster.hosts[0]
        browser.open(f"{url}/ui/#/{why('aircraft ' + urllib.parse.quote(HOSTILE_ID))}", "Watch live")
        browser.find(".card-head a").click()
        browser.wait_for("No turn yet")
        cluster.feed_flights(HOSTILE_ID, MARKUP, [100, MARKUP, MARKUP, 200])
        browser.wait_for("offset 3", "100 → 300", "undecodable", "to alerts", f'"airport": "{MARKUP}"')
        words = shlex.split(browser.find(".command code").text)
        self.assertIn("300", first.shoal("entity", "show", *words[3:])[1])

        shard = re.search(r"flights/(\d) offset", browser.text())[1]
        target = "host-2" if "Watching on host-3" in browser.text() else "host-3"
        self.assertEqual(0, first.shoal("shard", "pin", "aircraft", shard, target)[0])
        browser.wait_for(f"to {target}, and turns may be missing")
        browser.find(".card-head button").click()
        cluster.feed_flights(HOSTILE_ID, "JFK", [50])
        browser.wait_for("Paused", '"distance_miles": 350')
        self.assertNotIn("300 → 350", browser.text())
        browser.find(".card-head button").click()
        browser.wait_for("300 → 350")
        self.inspect("live")
        self.assertEqual(0, browser.run("return document.querySelectorAll('main img').length"))

    def edges(self):
        return dict(text.split(": ") for text in self.browser.texts(".edge"))

    def test_the_pipeline_of_the_demo(self):
        browser, demo = self.browser, Terminal([os.environ["SHOAL_BINARY"], "demo", "--rate", "500"])
        self.addCleanup(demo.close)
        self.addCleanup(demo.expect, "nothing is left behind")
        self.addCleanup(demo.type, "q")
        demo.expect("no tailnum.*become dead letters")
        url = demo.expect(r"dashboard: (\S+)\r")[1]
        demo.type("a")
        demo.expect("it runs on all hosts")
        browser.open(url, "24 shards", "the flight has no tail number")
        expected = {"flights to aircraft", "aircraft to alerts", "alerts to alert", "alert to airport"}
        expected.add("aircraft to dead letters")
        flowing = set()

        def all_have_flowed():
            demo.expect(r"\rdone ")
            flowing.update(edge for edge, rate in self.edges().items() if rate != "0/s")
            return flowing >= expected

        wait_until(all_have_flowed, lambda: f"each edge has had a rate: {flowing}", 120)
        self.assertEqual(expected, set(self.edges()))
        self.inspect("demo")
        groups = map(str.split, browser.texts(".group"))
        cells = [(name, int(number)) for name, *numbers in groups for number in numbers]
        self.assertCountEqual(itertools.product(("aircraft", "airport", "alert"), range(8)), cells)
        browser.open(f"{url}#/{why('airport')}&prefix=BW", "longest_delay_minutes")
        self.assertEqual(["BWI", "851", "N942MQ"], browser.texts(".states td"))

    def test_a_pipeline_with_cycles(self):
        server = self.enterContext(made_up_cluster.Server(hosts=4, shards=200))
        self.browser.open(f"{server.url}/ui/", "failed")
        edges = self.edges()
        del edges["flights to aircraft"]
        expected = {"aircraft to airport": "17,000/s", "airport to aircraft": "12/s"}
        expected |= {"airport to gusts": "3.0/s", "gusts to weather": "3.0/s", "weather to aircraft": "0/s"}
        expected |= {"aircraft to alerts": "313/s", "aircraft to dead letters": "0.4/s"}
        self.assertEqual(expected | {"airport to airport": "45/s"}, edges)
        self.inspect("cycles")

    def test_the_states_of_a_type(self):
        cluster = self.enterContext(FlightsCluster(partitions=6))
        browser, url = self.browser, f"http://127.0.0.1:{cluster.start()[0].port}/ui/#/{why('aircraft')}"
        browser.open(url, "It has no entities")
        miles = {f"N{number}": str(100 + number) for number in range(44)} | {HOSTILE_ID: "7", "a/b +ü": "8"}
        cluster.feed_rows((tailnum, MARKUP, distance) for tailnum, distance in miles.items())
        wait_until(
            lambda: cluster.hosts[0].shoal("entity", "list", "aircraft")[1].count("\n") == len(miles),
            "all aircraft exist",
        )

        def page(button, *texts):
            browser.press(button)
            browser.wait_for(*texts)
            column = browser.texts(".states th").index("distance_miles") + 1
            return list(zip(browser.texts(".states td a"), browser.texts(f".states td:nth-child({column})")))

        def search(prefix):
            browser.find(".pager input").clear()
            browser.find(".pager input").send_keys(prefix)
            return dict(page("Search", "Page 1"))

        pages = [page("Refresh", "Page 1"), page("Next", "Page 2"), page("Next", "Page 3")]
        self.assertEqual([20, 20, 6], list(map(len, pages)))
        self.assertEqual(miles, dict(itertools.chain(*pages)))
        self.assertEqual(["Next"], browser.texts("[aria-disabled=true]"))
        self.assertEqual(pages[1], page("Previous", "Page 2"))
        self.inspect("states")
        self.assertEqual({"N4", "N40", "N41", "N42", "N43"}, set(search("N4")))
        self.assertEqual({"a/b +ü": "8"}, search("a/b +"))
        self.assertEqual({HOSTILE_ID: "7"}, search(HOSTILE_ID))
        self.assertEqual([], browser.texts("main img"))
        browser.driver.refresh()
        browser.wait_for(HOSTILE_ID)
        browser.find(".states td a").click()
        browser.wait_for('"distance_miles": 7', "shoal why aircraft '%2D%3Cimg", "%2541")
        browser.open(f"{url}&prefix=X", "No id begins with X")

    def test_a_hundred_hosts_with_ten_thousand_shards(self):
        server = self.enterContext(made_up_cluster.Server(hosts=100, shards=10_000))
        views = {
            "large-overview": ("", "99 of 100 hosts"),
            "large-work": ("?by=work", "≥ 0.4 %"),
            "large-issues": ("why", "shoal-99"),
            "large-host": (why("shoal-1"), "aircraft/9901"),
            "large-type": (why("aircraft"), str(2**63 - 1)),
            "large-modules": ("modules", "fails more often"),
            "large-timeline": ("timeline", made_up_cluster.MARKUP),
            "large-live": (watch("aircraft N384HA"), "312 turns not shown"),
            "large-dead-letters": ("dead-letters", "9,000 dead letters with 2 causes"),
            "large-entity": (why("aircraft N384HA"), made_up_cluster.MARKUP),
        }
        self.visit(server.url, views)
        self.assertIn(str(2**63 - 1), self.browser.text())
        self.assertEqual(0, self.browser.run("return document.querySelectorAll('main img').length"))
        self.browser.open(f"{server.url}/ui/#/modules", "25 %", "to come")

    def test_a_stuck_watermark_leads_to_its_cause(self):
        server = self.enterContext(made_up_cluster.Server(hosts=4, shards=24))
        self.browser.open(f"{server.url}/ui/", "Nov 2013", "stuck", "too large", "1,204", "has not replied")
        self.inspect("event-time")
        self.browser.find(".hold a").click()
        self.browser.wait_for("shoal why airport EWR", f"which fails: {made_up_cluster.MARKUP}")
        self.inspect("event-time-cause")

    def test_the_headline_agrees_with_the_rate_of_dead_letters(self):
        server = self.enterContext(made_up_cluster.Server(hosts=4, shards=24))
        server.cluster.issues, server.cluster.unanswered = list, []
        self.browser.open(f"{server.url}/ui/", "Rejecting 0.4 inputs/s")
        self.assertNotIn("No issues", self.browser.text())

    def test_the_revisions_of_the_application(self):
        server = self.enterContext(made_up_cluster.Server(hosts=100, shards=100))
        texts = ["converging", "module aircraft to load", "unreachable", "Drift from", "config.fee: 2 → 3"]
        texts += ["by ann@laptop · allowing remove=audit", f"role: not set → {made_up_cluster.MARKUP}"]
        self.browser.open(f"{server.url}/ui/#/application", *texts)
        self.inspect("large-application")
        server.cluster.application = lambda: {"phase": "none", "newest_revision": 0}
        self.browser.wait_for("No application", "shoal apply FILE")

    def test_a_hidden_page_does_not_poll(self):
        server = self.enterContext(made_up_cluster.Server(hosts=4, shards=48))
        self.browser.open(f"{server.url}/ui/", "3 of 4 hosts")
        self.browser.run(
            "const {fetch} = window; window.calls = []; window.changes = [];"
            "document.onvisibilitychange = () => changes.push(document.hidden);"
            "window.fetch = (...all) => (calls.push(document.hidden), fetch(...all))"
        )
        driver = self.browser.driver
        dashboard = driver.current_window_handle
        # The dashboard in the other tab is the clock: the first one would have polled as often.
        driver.switch_to.new_window("tab")
        self.browser.open(f"{server.url}/ui/", "3 of 4 hosts")
        before = server.calls
        wait_until(lambda: server.calls >= before + 4, "the visible tab polls")
        driver.switch_to.window(dashboard)
        self.assertEqual([True, False], self.browser.run("return changes"))
        calls = self.browser.run("return calls.length")
        wait_until(lambda: self.browser.run("return calls.length") > calls, "it polls again")
        self.assertNotIn(True, self.browser.run("return calls"))


if __name__ == "__main__":
    main_guard(unittest.main, lambda: (check_browser(), axe_script()))
