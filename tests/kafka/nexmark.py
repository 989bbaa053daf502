"""Nexmark's events, and the rows that SQLite computes from them. The events have the fields and the key
distributions of the Rust crate `nexmark` 0.2, but are out of order."""

import collections
import random
import sqlite3

BEGIN_MS = 1_700_000_000_000
SPAN_MS = 100_000  # for any number of events; a million have Nexmark's rate
DISORDER_MS = 4_000
FIRST_ID = 1000
TABLES = {
    "person": ("id", "name", "city", "state", "date_time"),
    "auction": ("id", "seller", "category", "date_time"),
    "bid": ("auction", "bidder", "price", "date_time", "extra"),
}
BEST = """SELECT window_end_ms, auction, score FROM (
    SELECT *, row_number() OVER (PARTITION BY window_end_ms ORDER BY score DESC, auction) place FROM ({}))
    WHERE place = 1"""
QUERIES = {
    "q0": "SELECT * FROM bid",
    "q1": "SELECT auction, bidder, price * 0.908 price, date_time, extra FROM bid",
    "q2": "SELECT auction, price FROM bid WHERE auction % 123 = 0",
    "q3": """SELECT name, city, state, a.id auction FROM person p JOIN auction a ON p.id = seller
        WHERE category = 10 AND state IN ('or', 'id', 'ca')""",
    "q5": BEST.format(
        """SELECT (date_time / 2000 + column1) * 2000 window_end_ms, auction, count(*) score
        FROM bid, (VALUES (1), (2), (3), (4), (5)) GROUP BY 1, 2"""
    ),
    "q7": BEST.format("SELECT (date_time / 10000 + 1) * 10000 window_end_ms, auction, price score FROM bid"),
    "q8": """SELECT DISTINCT p.id, name FROM person p JOIN auction a
        ON p.id = seller AND p.date_time / 10000 = a.date_time / 10000""",
    "q11": """SELECT bidder, count(*) bids, min(date_time) first_ms, max(date_time) last_ms FROM (
        SELECT *, sum(is_first) OVER (PARTITION BY bidder ORDER BY date_time) session FROM (
            SELECT bidder, date_time,
                date_time - lag(date_time, 1, 0) OVER (PARTITION BY bidder ORDER BY date_time) >= 10000
                is_first FROM bid))
        GROUP BY bidder, session""",
}


class Generator(random.Random):
    def text(self, length):
        return self.randbytes(length // 2).hex()

    def price(self):
        return round(100 * 10 ** self.uniform(0, 6))

    def pick(self, newest, *, hot_share, active):
        """The hot id, which changes after every 100, or else a recent id or one of the next ten."""
        if self.random() < hot_share:
            return newest // 100 * 100
        return self.randint(max(FIRST_ID, newest - active), newest + 10)

    def event(self, number, time_ms):
        """(topic, fields). Each round of 50 events has a person, three auctions and 46 bids."""
        rounds, place = divmod(number, 50)
        person, auction = FIRST_ID + rounds, FIRST_ID + 3 * rounds + min(place - 1, 2)
        if place == 0:
            return "person", {
                "id": person,
                "name": self.text(12),
                "email_address": f"{self.text(8)}@example.com",
                "credit_card": self.text(16),
                "city": self.text(8),
                "state": self.choice(("az", "ca", "id", "or", "wa", "wy")),
                "date_time": time_ms,
                "extra": self.text(130),
            }
        if place <= 3:
            return "auction", {
                "id": auction,
                "item_name": self.text(20),
                "description": self.text(100),
                "initial_bid": self.price(),
                "reserve": self.price(),
                "date_time": time_ms,
                "expires": time_ms + self.randint(1, 333),
                "seller": self.pick(person, hot_share=0.75, active=1000),
                "category": self.randint(10, 14),
                "extra": self.text(330),
            }
        return "bid", {
            "auction": self.pick(auction, hot_share=0.5, active=100),
            "bidder": self.pick(person, hot_share=0.75, active=1000) + 1,
            "price": self.price(),
            "channel": self.text(8),
            "url": f"https://example.com/{self.text(40)}",
            "date_time": time_ms,
            "extra": self.text(68),
        }

    def events(self, count):
        """A tenth of the events are delayed, half of those by as much as the sources allow."""
        for number in range(count):
            delay_ms = min(self.randrange(2 * DISORDER_MS), DISORDER_MS) if self.random() < 0.1 else 0
            yield self.event(number, BEGIN_MS + number * SPAN_MS // count - delay_ms)


class Oracle:
    def __init__(self):
        self.database = sqlite3.connect(":memory:")
        for table, columns in TABLES.items():
            self.database.execute(f"CREATE TABLE {table} ({', '.join(columns)})")

    def add(self, table, event):
        values = [event[column] for column in TABLES[table]]
        self.database.execute(f"INSERT INTO {table} VALUES ({', '.join('?' * len(values))})", values)

    def result(self, query):
        """(the names of the columns, a multiset of the rows)"""
        cursor = self.database.execute(QUERIES[query])
        return [column[0] for column in cursor.description], collections.Counter(cursor)
