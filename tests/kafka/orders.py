"""The input of orders_module.cpp, and the results that it must give. All orders are placed before the first
one is paid or expires, so the join holds them all at once."""

import base64
import json
import random
import zlib

HOUR_MS = 3_600_000
BEGIN_MS = 1_600_000_000_000
SPAN_MS = 23 * HOUR_MS  # of all orders, and from an order to its payment
CLOSING_KEYS = 200  # enough to reach every partition
SOURCE = {"type": "order", "message": "event", "time": "message", "lateness": "1s", "idle_after": "never"}


def random_note(size):
    """Text that LZ4 cannot compress."""
    return base64.b64encode(random.randbytes(size * 3 // 4))


def event(time_ms, is_payment, note):
    flag = b"true" if is_payment else b"false"
    return b'{"time_ms":%d,"is_payment":%s,"note":"%s"}' % (time_ms, flag, note)


class Orders:
    """One in `paid_one_in` orders is paid. The methods that take order numbers yield (key, value)."""

    def __init__(self, count, note_bytes, paid_one_in):
        self.count, self.note_bytes, self.paid_one_in = count, note_bytes, paid_one_in
        self.checksums = {}

    def time_ms(self, number):
        return BEGIN_MS + number * SPAN_MS // self.count

    def payment_note(self, number):
        return "" if number % self.paid_one_in else f"payment-{number}"

    def placed(self, numbers):
        for number in numbers:
            note = random_note(self.note_bytes)
            self.checksums[number] = zlib.adler32(note)
            yield b"order-%d" % number, event(self.time_ms(number), False, note)

    def paid(self, numbers):
        for number in numbers:
            if note := self.payment_note(number):
                yield b"order-%d" % number, event(self.time_ms(number) + SPAN_MS, True, note.encode())

    def closing(self):
        """Payments without an order, which move the watermark past the expiry of all orders."""
        value = event(BEGIN_MS + 72 * HOUR_MS, True, b"")
        return [(b"closing-%d" % number, value) for number in range(CLOSING_KEYS)]

    def wrong_results(self, records):
        """[(key, its results, the expected ones)] for each key that does not have exactly its one result."""
        found = {}
        for record in records:
            found.setdefault(record.key.decode(), []).append(json.loads(record.value))
        wrong = []
        for number in range(self.count):
            expected = {"ordered_ms": self.time_ms(number), "checksum": self.checksums[number]}
            expected["payment"] = self.payment_note(number)
            if (results := found.pop(f"order-{number}", [])) != [expected]:
                wrong.append((f"order-{number}", results, [expected]))
        return wrong + [(key, results, []) for key, results in found.items()]
