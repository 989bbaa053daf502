"""The releases of changes_module.cpp, for the tests of ways_in.py."""

import os

import ways_in


class CppReleases:
    files = {release: os.environ[f"SHOAL_CHANGES_{release}_MODULE"] for release in (1, 2, 3)}
    changes = ways_in.CHANGES | ways_in.EVENTS | {"unit", "codec", "timer_payload"}
