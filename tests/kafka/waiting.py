"""Waiting on a condition with a deadline: the one place of the Python tests where time passes."""

import time


def wait_until(condition, what, seconds=60.0, every=0.02, progress=lambda: None):
    """The first true value of `condition()`; fails with `what` at the deadline.
    If `progress()` has changed by then, the wait begins anew."""
    deadline, reached = time.monotonic() + seconds, progress()
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() >= deadline:
            before, reached = reached, progress()
            if reached == before:
                raise TimeoutError(f"not within {seconds:g} s: {what() if callable(what) else what}")
            deadline = time.monotonic() + seconds
        time.sleep(every)


def let_pass(seconds):
    """For a time that is the subject itself: a modelled delay, or the window of a measurement."""
    if seconds > 0:
        time.sleep(seconds)
