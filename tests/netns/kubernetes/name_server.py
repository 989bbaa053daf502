"""A DNS server for A records, whose answers are cached and therefore out of date, like those of CoreDNS."""

import socket
import struct
import threading
import time

CACHE_SECONDS = 5
HEADER_BYTES = 12
TYPE_A = 1
NO_ERROR, NO_SUCH_NAME = 0x8580, 0x8583


class NameServer(threading.Thread):
    """Set `records` to {name: [IP address]}."""

    def __init__(self, ip):
        super().__init__(daemon=True)
        self.records = {}
        self.cache = {}
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((ip, 53))
        self.start()

    def run(self):
        while True:
            query, client = self.socket.recvfrom(512)
            self.socket.sendto(self.answer(query, client[0]), client)

    def answer(self, query, client):
        labels, end = [], HEADER_BYTES
        while query[end]:
            labels.append(query[end + 1 : end + 1 + query[end]].decode())
            end += 1 + query[end]
        name = ".".join(labels)
        expiry, ips = self.cache.get((client, name), (0, []))
        if time.monotonic() >= expiry:
            ips = self.records.get(name, [])
            self.cache[client, name] = (time.monotonic() + CACHE_SECONDS, ips)
        found = ips if struct.unpack_from("!H", query, end + 1)[0] == TYPE_A else []
        header = query[:2] + struct.pack("!5H", NO_ERROR if ips else NO_SUCH_NAME, 1, len(found), 0, 0)
        record = struct.pack("!3HIH", 0xC000 | HEADER_BYTES, TYPE_A, 1, CACHE_SECONDS, 4)
        question = query[HEADER_BYTES : end + 5]
        return header + question + b"".join(record + socket.inet_aton(ip) for ip in found)
