"""One host of the demo: its command line, and what its management port says."""

import collections
import http.client
import json
import socket
import time
import urllib.parse

from child import Child

# The first is where `shoal top` and its like look by themselves.
MANAGEMENT_PORTS = range(8558, 8658)
CLUSTER_PORTS = range(25620, 25720)
ANSWER_SECONDS = 20
IDLE_SECONDS = 1  # a host ends connections that have been silent for long

Counts = collections.namedtuple("Counts", "taken finished alerts entities lag in_flight p99_us")


class NoAnswer(Exception):
    """The host does not listen, or has refused; the text says which."""


def free_port(ports, others):
    """The first that nobody listens on, and that is not meant for one of the others."""
    for port in ports:
        with socket.socket() as listener:
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                listener.bind(("127.0.0.1", port))
            except OSError:
                continue
        if port not in others:
            return port
    raise OSError(f"no port from {ports[0]} to {ports[-1]} is free")


class Host(Child):
    def __init__(self, letter, command, directory, others):
        """`command` runs a host; `others` were started before it, and the first of them is the seed."""
        self.letter = letter
        self.management_port = free_port(MANAGEMENT_PORTS, [other.management_port for other in others])
        self.cluster_port = free_port(CLUSTER_PORTS, [other.cluster_port for other in others])
        self.management = f"127.0.0.1:{self.management_port}"
        self._connection = http.client.HTTPConnection(self.management, timeout=ANSWER_SECONDS)
        self._called_at = 0.0
        own = [
            f"node.name={letter}",
            f"node.data_dir={directory}/data-{letter}",
            f"node.management_port={self.management_port}",
            f"cluster.bind=127.0.0.1:{self.cluster_port}",
        ]
        words = [word for setting in own for word in ("--set", setting)]
        seed = f"127.0.0.1:{(others[0] if others else self).cluster_port}"
        super().__init__(f"host {letter}", [*command, *words, "--seed", seed], directory)

    def _call(self, path, body=None):
        if time.monotonic() - self._called_at > IDLE_SECONDS:
            self._connection.close()  # the next request opens it again
        self._called_at = time.monotonic()
        try:
            if body is None:
                self._connection.request("GET", path)
            else:
                self._connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            answer = self._connection.getresponse()
            document = json.load(answer)
        except (OSError, http.client.HTTPException) as error:
            self._connection.close()
            raise NoAnswer(f"{self.name} does not respond at {self.management}: {error}") from error
        if answer.status != 200:
            raise NoAnswer(f"{self.name} replied: {document['detail']}")
        return document

    def is_ready(self):
        """Raises NoAnswer with the reasons where it is not."""
        status = self._call("/v1/status")
        if not status["healthy"]:
            raise NoAnswer(f"{self.name} is not ready: {'; '.join(status['reasons'])}")
        return True

    def counts(self):
        """Of this host alone, since its start. The lag is None while it is unknown."""
        status = self._call("/v1/status")
        (source,), (sink,) = status["sources"], status["sinks"]
        return Counts(
            taken=source["in_total"],
            finished=source["done_total"] + source["dead_letters_total"],
            alerts=sink["acknowledged_total"],
            entities=status["entities"],
            lag=source["lag"],
            in_flight=source["in_flight"] + sink["in_flight"],
            p99_us=status["record_latency"]["p99_us"],
        )

    def homes(self):
        """For each shard of the cluster the letter of its home; None while it is not open."""
        shards = self._call("/v1/shards/aircraft")["shards"]
        return [shard["home"]["name"] if shard["phase"] == "open" else None for shard in shards]

    def generations(self):
        """Of the module, over all hosts."""
        return self._call("/v1/modules/aircraft")["generations"]

    def summary(self, tailnum):
        """Of any aircraft: the host passes the question on to its home."""
        path = f"/v1/entities/aircraft/{urllib.parse.quote(tailnum, safe='')}/ask"
        return self._call(path, {"message": "summary"})
