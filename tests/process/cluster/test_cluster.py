"""Goal: hosts become a cluster by their seeds alone, notice who is gone, let go who leaves, refuse who does
not fit, and end when they are not wanted. Method: real hosts on loopback; they are killed, stopped and told,
and what each of them then says is read over HTTP, by the command line and from their logs."""

import http.client
import json
import os
import pathlib
import signal
import socket
import subprocess
import tempfile
import unittest

from cluster_hosts import PATIENT, SETTLED, Cluster, Member
from broker import free_ports
from shoal_host import AIRCRAFT_MODULE, SHOAL
from waiting import wait_until

TROUBLE_MODULE = os.environ["SHOAL_TROUBLE_MODULE"]
NAMES = ("a", "b", "c")
TROUBLE = {
    "modules": [{"path": TROUBLE_MODULE}],
    "types.trouble": {"shards": 3},
    "sharding": {"quiet_period": "0s"},
}


class ClusterTest(unittest.TestCase):
    def cluster(self, names=NAMES, **options):
        cluster = Cluster(names, **options)
        self.addCleanup(cluster.close)
        return cluster

    def member(self, *arguments, **options):
        host = Member(*arguments, **options)
        self.addCleanup(host.close)
        return host

    def entity_at(self, host):
        """The id of a new entity of type trouble that runs there, once each of three hosts has a shard."""
        host.wait_shards("trouble", dict.fromkeys(NAMES, 1))
        before = host.status()["entities"]
        for number in range(100):
            entity = f"{host.name}{number}"
            self.assertEqual(0, host.shoal("ask", "trouble", entity, "ping", '""')[0])
            if host.status()["entities"] > before:
                return entity
        self.fail(f"no entity runs at {host.name}")


class Forming(ClusterTest):
    def test_a_host_with_another_downing_strategy_is_refused_but_not_one_with_another_timeout(self):
        cluster = self.cluster(("a",)).start().wait_up()
        other = self.member("b", free_ports(1)[0], cluster.seeds, {"downing": "keep-oldest"}).start()
        self.assertEqual(78, other.wait_end())
        self.assertRegex(other.log(), "cluster.downing is 'keep-oldest' .* 'keep-majority' in the cluster")
        cluster.wait_up()
        patient = self.member("c", free_ports(1)[0], cluster.seeds, PATIENT).start()
        patient.wait_members({"a": "Up", "c": "Up"})

    def test_seeds_alone_make_a_cluster_in_any_order(self):
        cluster = self.cluster(seeds=2)
        a, b, c = cluster.hosts
        cluster.start([c, b, a]).wait_up()

        def all_say_the_same():
            views = [host.cluster() for host in cluster.hosts]
            keys = ("leader", "oldest", "members")
            return all(view[key] == views[0][key] for view in views for key in keys)

        a.wait(all_say_the_same, "all have the same view, also of how busy each is")
        for host in cluster.hosts:
            self.assertEqual(200, host.get("/readyz")[0])
            self.assertEqual((0, "Up"), (host.shoal("status")[0], host.status()["cluster"]["status"]))

    def test_a_host_waits_until_a_seed_is_there_and_says_so(self):
        seed, late = free_ports(2)
        waiting = self.member("late", late, [f"127.0.0.1:{seed}"]).start()
        asks = f"contacting the seeds 127.0.0.1:{seed}"
        waiting.wait(lambda: asks in waiting.get("/readyz?verbose")[1], "it says whom it asks")
        self.assertEqual(503, waiting.get("/readyz")[0])

        def answered():
            done = waiting.shoal("cluster", "members", "--exit-when-healthy", "--timeout", "300ms")
            return None if done[0] == os.EX_UNAVAILABLE else done  # the command gives a stalled host up

        code, out, err = waiting.wait(answered, "the host answers the command")
        self.assertEqual((10, ""), (code, out))
        self.assertIn("this host is Joining, not Up", err)
        first = self.member("first", seed, [f"127.0.0.1:{seed}"]).start()
        code, out, _ = waiting.shoal("cluster", "members", "--exit-when-healthy", "--timeout", "30s")
        self.assertEqual(0, code)
        self.assertIn("all members agree", out)
        first.wait_members({"first": "Up", "late": "Up"})

    def test_restarted_seeds_wait_for_a_silent_former_member_until_an_operator_decides(self):
        cluster = self.cluster(seeds=2, cluster=PATIENT).start().wait_up()
        a, b, c = cluster.hosts
        a.wait(lambda: c.address in (a.folder / "data/members").read_text(), "a has recorded c")
        for host in cluster.hosts:
            host.kill()
        cluster.start([a, b])
        a.wait(lambda: f"is waiting for {c.address}, where" in a.get("/readyz")[1], "a names c")
        b.wait(lambda: f"the first seed, {a.address}," in b.get("/readyz")[1], "b names a")
        self.assertEqual(0, a.shoal("cluster", "join", a.address)[0])
        cluster.wait_up([a, b])

    def test_a_former_member_is_recognized_at_another_address(self):
        cluster = self.cluster(("a", "b"), cluster=PATIENT).start().wait_up()
        a, b = cluster.hosts
        a.wait(lambda: b.address in (a.folder / "data/members").read_text(), "a has recorded b")
        for host in cluster.hosts:
            host.kill()
        moved = self.member("b", free_ports(1)[0], cluster.seeds, PATIENT)
        cluster.start([a, moved]).wait_up([a, moved])

    def test_who_is_not_let_in_in_time_ends(self):
        seed, late = free_ports(2)
        host = self.member("late", late, [f"127.0.0.1:{seed}"], {"join_timeout": "1s"}).start()
        self.assertEqual(1, host.wait_end())
        host.says("no seed node admitted this node: check that one of cluster.seeds is running")

    def test_a_host_with_a_bind_only_joins_when_it_is_told_to(self):
        one, other = free_ports(2)
        first = self.member("first", one, [f"127.0.0.1:{one}"]).start()
        first.wait_members({"first": "Up"})
        host = self.member("other", other, []).start()
        host.wait(lambda: "cluster join" in host.get("/readyz?verbose")[1], "it waits for the command")
        self.assertEqual(
            (0, f"Joining {first.address}\n", ""), host.shoal("cluster", "join", first.address)
        )
        host.wait_members({"first": "Up", "other": "Up"})
        code, _, err = host.shoal("cluster", "join", first.address)
        self.assertEqual(1, code)
        self.assertIn("already a member of a cluster: make it leave, then restart it (HTTP 409)", err)

    def test_shards_open_when_their_host_has_joined(self):
        port = free_ports(1)[0]
        host = self.member("alone", port, [], tables={"modules": [{"path": TROUBLE_MODULE}]}).start()
        host.wait(lambda: "cluster join" in host.get("/readyz?verbose")[1], "it waits for the command")
        self.assertEqual([], host.status()["types"])
        change = ("POST", "/v1/types/trouble/resume", {})
        for request in (("GET", "/v1/entities/trouble"), ("GET", "/v1/parked/trouble"), change):
            code, text = host.request(*request)
            self.assertEqual(503, code)
            self.assertIn("does not know the members of its cluster yet", text)
        self.assertIn("is waiting for this host to join", host.shoal("ask", "trouble", "x", "ping", '""')[2])
        self.assertEqual(0, host.shoal("cluster", "join", host.address)[0])
        host.wait(lambda: host.get("/readyz")[0] == 200, "it is ready")
        self.assertEqual(0, host.shoal("ask", "trouble", "x", "ping", '""')[0])

    def test_members_min_holds_everybody_at_joining(self):
        cluster = self.cluster(cluster={"members_min": 3})
        a, b, c = cluster.hosts
        cluster.start([a, b])
        a.wait_members({"a": "Joining", "b": "Joining"})
        c.start()
        cluster.wait_up()

    def test_a_port_that_is_taken_is_named_but_the_default_one_moves(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            host = self.member("a", taken.getsockname()[1], ["127.0.0.1:1"]).start()
            self.assertEqual(1, host.wait_end())
        host.says(host.address)
        hosts = [
            self.member(name, 0, ["127.0.0.1:25520"], {"bind": "", "seed_timeout": "300ms"}) for name in "ab"
        ]
        hosts[0].start().wait_members({"a": "Up"})
        hosts[1].start().wait_members({"a": "Up", "b": "Up"})


class Going(ClusterTest):
    def assert_has_left(self, host):
        """The cluster has let it go: it has not ended because its time was over."""
        self.assertEqual(0, host.wait_end())
        self.assertNotIn("did not confirm the leave in time", host.log(1000))

    def test_a_killed_host_is_unreachable_and_the_others_stay_ready_and_can_leave(self):
        a, b, c = self.cluster(cluster=PATIENT).start().wait_up().hosts
        c.kill()
        for host in (a, b):
            host.wait_members({"a": "Up", "b": "Up", "c": "up"})
        shown = json.loads(a.get("/cluster/members")[1])
        self.assertEqual([f"shoal://shoal@{c.address}"], [one["node"] for one in shown["unreachable"]])
        self.assertEqual(200, a.get("/readyz")[0])
        a.process.send_signal(signal.SIGTERM)
        self.assert_has_left(a)
        b.wait(lambda: b.members()["a"] in ("Exiting", "exiting"), "b knows that a has left")
        b.process.send_signal(signal.SIGTERM)
        self.assert_has_left(b)

    def test_a_killed_host_is_downed_by_the_strategy_and_may_come_back(self):
        cluster = self.cluster()
        a, b, c = cluster.start().wait_up().hosts
        was = {one["name"]: one["uid"] for one in a.cluster()["members"]}["c"]
        c.kill()
        cluster.wait_up([a, b])
        # The leader acts on its decision; another may hear of the outcome before it has decided itself.
        leader = a if a.cluster()["leader"] == a.address else b
        code, out, _ = leader.shoal("cluster", "explain", c.address)
        self.assertEqual(0, code)
        self.assertIn("is no longer a member", out)
        self.assertIn("MemberRemoved c", out)
        self.assertRegex(out, r"keep-majority: down-unreachable, down: " + c.address)
        self.assertIn(f"{c.address} Up, unreachable for ", out)
        c.start()
        cluster.wait_up()
        self.assertNotEqual(was, {one["name"]: one["uid"] for one in a.cluster()["members"]}["c"])

    def test_a_host_that_starts_again_at_its_address_takes_the_place_of_the_former(self):
        cluster = self.cluster(cluster=PATIENT)
        a, b, c = cluster.start().wait_up().hosts
        c.kill()
        c.start()
        cluster.wait_up()

    def test_sigterm_leaves_and_so_does_the_last_one(self):
        cluster = self.cluster()
        a, b, c = cluster.start().wait_up().hosts
        self.assertEqual(0, c.stop())
        c.says("leaving the cluster")
        for host in (a, b):
            host.wait_members({"a": "Up", "b": "Up"})
            self.assertNotIn("unreachable", host.log(1000))
        events = json.loads(a.get("/v1/cluster/events?limit=1000")[1])["events"]
        types = [one["type"] for one in events if one["type"] != "LeaderChanged"]
        self.assertEqual(["MemberLeft", "MemberExited", "MemberRemoved"], types[-3:])
        a.process.send_signal(signal.SIGTERM)
        self.assert_has_left(a)
        b.wait_members({"b": "Up"})
        b.process.send_signal(signal.SIGTERM)
        self.assert_has_left(b)

    def test_shards_close_before_their_host_leaves(self):
        cluster = self.cluster(tables=TROUBLE, shutdown_grace="4m")
        a, b, c = cluster.start().wait_up().hosts
        for host in (b, c):
            os.mkfifo(host.folder / "fifo")
            body = json.dumps(str(host.folder / "fifo"))
            entity = self.entity_at(host)
            self.assertEqual(0, host.shoal("ask", "trouble", entity, "block_at_stop", body)[0])
        b.process.send_signal(signal.SIGTERM)
        self.assertEqual(0, a.shoal("cluster", "leave", "c")[0])
        for host in (b, c):
            host.says("stopping: waiting for")
        a.wait(lambda: a.members() == {"a": "Up", "b": "Leaving", "c": "Leaving"}, "neither has left")
        for host in (c, b):
            (host.folder / "fifo").write_text("")
            self.assertEqual(0, host.wait_end())
        cluster.wait_up([a])
        a.wait_shards("trouble", {"a": 3})
        self.assertNotIn("unreachable", a.log(1000))

    def test_all_leave_at_once(self):
        cluster = self.cluster().start().wait_up()
        for host in cluster.hosts:
            host.process.send_signal(signal.SIGTERM)
        for host in cluster.hosts:
            self.assert_has_left(host)

    def test_a_member_leaves_or_goes_down_by_command(self):
        cluster = self.cluster()
        a, b, c = cluster.start().wait_up().hosts
        self.assertEqual(
            (0, f"Leaving shoal://shoal@{b.address}\n", ""), a.shoal("cluster", "leave", "b")
        )
        self.assertEqual(0, b.wait_end())
        cluster.wait_up([a, c])
        code, out, _ = a.shoal("cluster", "down", c.address, "--format", "json")
        self.assertEqual((0, {"message": f"Downing shoal://shoal@{c.address}"}), (code, json.loads(out)))
        self.assertEqual(1, c.wait_end())
        c.says("this host was downed (by another member or an operator)")
        cluster.wait_up([a])
        code, _, err = a.shoal("cluster", "down", "c")
        self.assertEqual(1, code)
        self.assertIn("c is not a member of the cluster", err)

    def test_a_minority_ends_itself_and_says_why(self):
        cluster = self.cluster(cluster=SETTLED)
        a, b, c = cluster.start().wait_up().hosts
        b.kill()
        c.kill()
        self.assertEqual(1, a.wait_end())
        a.says("this host was downed (by its own decision, down-reachable by keep-majority")

    def test_a_host_that_stands_still_for_a_while_comes_back(self):
        cluster = self.cluster(cluster=PATIENT)
        a, b, c = cluster.start().wait_up().hosts
        c.process.send_signal(signal.SIGSTOP)
        try:
            a.wait_members({"a": "Up", "b": "Up", "c": "up"})
        finally:
            c.process.send_signal(signal.SIGCONT)
        cluster.wait_up()
        self.assertIsNone(c.process.poll())

    def test_a_blocked_lane_does_not_make_its_host_unreachable(self):
        cluster = self.cluster(tables=TROUBLE)
        a, b, c = cluster.start().wait_up().hosts
        fifo = c.folder / "fifo"
        os.mkfifo(fifo)
        body = json.dumps(str(fifo))
        self.assertEqual(0, c.shoal("tell", "trouble", self.entity_at(c), "block", body)[0])
        # This fails until the turn has its end of the fifo, and keeps it there.
        writer = c.wait(lambda: os.open(fifo, os.O_WRONLY | os.O_NONBLOCK), "the lane is blocked")
        self.addCleanup(os.close, writer)
        # By then anybody who does not answer is unreachable.
        before = a.status()["cluster"]["channels"][0]["messages_in"]
        a.wait(
            lambda: a.status()["cluster"]["channels"][0]["messages_in"] > before + 60, "members have spoken"
        )
        self.assertEqual({"a": "Up", "b": "Up", "c": "Up"}, a.members())
        for host in (a, b):
            self.assertNotIn("unreachable", host.log(1000))


class Refusing(ClusterTest):
    def test_another_cluster_is_refused_by_name(self):
        seed, other = free_ports(2)
        first = self.member("first", seed, [f"127.0.0.1:{seed}"]).start()
        first.wait_members({"first": "Up"})
        host = self.member("other", other, [f"127.0.0.1:{seed}"], {"name": "elsewhere"}).start()
        host.wait(lambda: "elsewhere" in first.log(1000), "the log names the other cluster")
        self.assertEqual({"first": "Up"}, first.members())

    def test_a_bind_beyond_loopback_needs_keys(self):
        beyond = {"bind": "0.0.0.0:0", "advertise": "10.0.0.1:1"}
        host = self.member("a", free_ports(1)[0], [], beyond).start()
        self.assertEqual(78, host.wait_end())
        host.says("create them with 'shoal key generate' and 'shoal key allow'")

    def test_hosts_with_keys_let_in_those_on_the_list_only(self):
        cluster = self.cluster(("a", "b", "stranger"))
        folder = cluster.hosts[0].folder

        def key(*words):
            done = subprocess.run([SHOAL, "key", *words], capture_output=True, text=True, check=True)
            return done.stdout

        for host in cluster.hosts:
            pair = folder / f"{host.name}.key"
            key("generate", pair)
            self.assertEqual(0o600, pair.stat().st_mode & 0o777)
        # The stranger lets the others in, they do not let it in.
        for of, names in (("all", ("a", "b")), ("stranger", ("a", "b", "stranger"))):
            for host in cluster.hosts:
                if host.name in names:
                    pair = folder / f"{host.name}.key"
                    key("allow", folder / of, host.name, pair, "--address", host.address)
        for host in cluster.hosts:
            allowed = folder / ("stranger" if host.name == "stranger" else "all")
            file = host.folder / "shoal.toml"
            keys = f'[cluster]\nkey_file = "{folder / host.name}.key"\nallow_list = "{allowed}"'
            file.write_text(file.read_text(encoding="utf-8").replace("[cluster]", keys), encoding="utf-8")
        a, b, stranger = cluster.hosts
        a.start()
        b.start()
        cluster.wait_up([a, b])
        stranger.start()
        a.wait(lambda: a.status()["cluster"]["strangers_refused_total"] > 0, "the stranger is refused")
        self.assertEqual({"a": "Up", "b": "Up"}, a.members())
        self.assertEqual(503, stranger.get("/readyz")[0])


class Keys(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="shoal-keys-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def key(self, *words):
        """(exit code, stdout, stderr), in the folder."""
        done = subprocess.run([SHOAL, "key", *words], capture_output=True, text=True, cwd=self.folder)
        return done.returncode, done.stdout.strip(), done.stderr

    def read(self, name):
        return (self.folder / name).read_text(encoding="utf-8")

    def test_a_key_is_made_once_let_in_and_taken_out(self):
        code, public, err = self.key("generate", "a.key")
        self.assertEqual(0, code)
        self.assertRegex(public, "^[0-9a-f]{64}$")
        self.assertIn("shoal key allow", err)
        was = self.read("a.key")
        self.assertEqual(1, self.key("generate", "a.key")[0])
        self.assertEqual(was, self.read("a.key"))
        self.assertEqual((0, public), self.key("allow", "list", "a", "a.key", "--address", "10.0.0.1:7")[:2])
        self.assertIn(f"{public} a 10.0.0.1:7\n", self.read("list"))
        self.assertEqual((0, public), self.key("revoke", "list", public)[:2])
        self.assertNotIn(public, self.read("list"))
        self.assertEqual(1, self.key("revoke", "list", public)[0])
        self.assertIn("neither a public key", self.key("allow", "list", "a", "0" * 63)[2])

    def test_rotating_lets_both_keys_in_and_keeps_the_old_pair(self):
        public = self.key("generate", "a.key")[1]
        self.key("allow", "list", "a", public, "--address", "10.0.0.1:7")
        code, new, err = self.key("rotate", "a.key", "--allow-list", "list")
        self.assertEqual(0, code, err)
        self.assertNotEqual(public, new)
        self.assertIn(new, self.read("a.key"))
        self.assertIn(public, self.read("a.key.old"))
        lines = [line for line in self.read("list").splitlines() if not line.startswith("#")]
        self.assertEqual([f"{public} a 10.0.0.1:7", f"{new} a 10.0.0.1:7"], lines)
        self.assertIn(f"shoal key revoke LIST {public}", err)
        (self.folder / "empty").write_text("", encoding="utf-8")
        code, _, err = self.key("rotate", "a.key", "--allow-list", "empty")
        self.assertEqual(1, code)
        self.assertIn("does not contain the key", err)
        self.assertIn(new, self.read("a.key"))

    def test_a_key_that_others_may_read_is_refused(self):
        self.key("generate", "a.key")
        (self.folder / "a.key").chmod(0o644)
        self.assertEqual(78, self.key("rotate", "a.key")[0])


class Looking(ClusterTest):
    def test_events_are_followed_and_streamed(self):
        cluster = self.cluster()
        a, b, c = cluster.start([cluster.hosts[0], cluster.hosts[1]]).hosts
        cluster.wait_up([a, b])
        words = [SHOAL, "cluster", "events", "-f", "100ms", "--format", "json"]
        words += ["--management", f"127.0.0.1:{a.port}"]
        stream = http.client.HTTPConnection("127.0.0.1", a.port, timeout=30)
        self.addCleanup(stream.close)
        stream.request("GET", "/cluster/domain-events?type=MemberUp")
        answer = stream.getresponse()
        self.assertEqual("text/event-stream", answer.getheader("Content-Type"))
        with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as follower:
            try:
                self.assertEqual("MemberJoined", json.loads(follower.stdout.readline())["type"])
                c.start()
                while True:
                    event = json.loads(follower.stdout.readline())
                    if event["type"] == "MemberUp" and event["member"]["name"] == "c":
                        break
            finally:
                follower.terminate()
        self.assertEqual(0, follower.returncode)
        seen = []
        while len(seen) < 3:
            line = answer.readline().decode()
            if line.startswith("data:"):
                seen.append(json.loads(line[5:])["member"]["uniqueAddress"]["address"])
        self.assertEqual({f"shoal://shoal@{one.address}" for one in cluster.hosts}, set(seen))
        self.assertIn("MemberUp c (", a.shoal("cluster", "events")[1])

    def loads(self, host):
        return [one["load"] for one in host.cluster()["members"]]

    def test_members_are_a_table_and_akkas_document(self):
        cluster = self.cluster(cluster={"roles": ["backend"]}).start().wait_up()
        a = cluster.hosts[0]
        code, out, _ = a.shoal("cluster", "members")
        self.assertEqual(0, code)
        self.assertRegex(out, rf"(?m)^{a.address} +a +Up +backend .*this host, leader, oldest$|this host")
        self.assertIn("all members agree", out)
        for host in cluster.hosts:
            host.wait(lambda host=host: all(self.loads(host)), "all have said how busy they are")
        for load in self.loads(a):
            self.assertGreater(load["resident_memory_bytes"], 1_000_000)
            self.assertEqual((0, 0), (load["shards"], load["lag"]))
        self.assertRegex(a.shoal("cluster", "members")[1], r"(?m)^\S+ +a +Up .* \d+ MiB +0 +0 +")
        shown = json.loads(a.get("/cluster/members")[1])
        self.assertEqual({"Up"}, {one["status"] for one in shown["members"]})
        self.assertEqual(shown["oldest"], shown["oldestPerRole"]["backend"])
        one = json.loads(a.get(f"/cluster/members/{a.address}")[1])
        self.assertEqual((shown["selfNode"], ["backend"]), (one["node"], one["roles"]))
        metrics = a.get("/metrics")[1]
        self.assertIn('shoal_cluster_members{status="Up"} 3\n', metrics)
        self.assertIn("shoal_cluster_converged 1\n", metrics)


if __name__ == "__main__":
    unittest.main(verbosity=2)
