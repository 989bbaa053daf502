"""The rows of replacing a module while it runs."""

import edit_rows

COMMAND = "./dev bench swap"


def measure(build, long):
    return edit_rows.measure(build, 9 if long else 5, COMMAND)
