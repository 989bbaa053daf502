"""Goal: the examples of docs/python/entities.md work. Method: runs its tests against its module."""

import pathlib
import re

PAGE = pathlib.Path(__file__).parents[3] / "docs/python/entities.md"


def test_the_examples(tmp_path, monkeypatch):
    *module, tests = re.findall(r"```python\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.S)
    (tmp_path / "flights.py").write_text("\n".join(module))
    monkeypatch.syspath_prepend(tmp_path)
    exec(tests + "test_a_day(), test_a_reminder()", {})
