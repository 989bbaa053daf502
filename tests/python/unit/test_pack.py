"""Goal: a bundle has what its project needs, and nothing else. Method: packs small projects."""

import json
import tarfile

import pytest
from shoal._pack import PackError, pack

PROJECT = '[project]\nname = "my-app"\nversion = "1.2"\n'


def packed(folder, files):
    for name, text in ({"pyproject.toml": PROJECT, "my_app.py": ""} | files).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    with tarfile.open(pack(folder, folder)) as archive:
        return {one.name.removeprefix("data/app/"): archive.extractfile(one).read() for one in archive}


def test_the_project_file_may_start_with_a_byte_order_mark(tmp_path):
    assert b"my-app\0" in packed(tmp_path, {"pyproject.toml": "\ufeff" + PROJECT})["module.so"]


def test_imports_are_followed(tmp_path):
    used = {"my_app.py": "def f():\n import rules", "rules.py": "from tables.a import b", "model.bin": ""}
    used |= {"tables/a.py": "import json, my_app", "tables/rates.csv": ""}
    unused = dict.fromkeys(["train.py", "tables/.env", "tables/__pycache__/a.pyc", "json/a.py"], "")
    files = packed(
        tmp_path, used | unused | {"pyproject.toml": PROJECT + '[tool.shoal]\ninclude = ["*.bin"]'}
    )
    assert files.keys() == {*used, "module.so", "data/python.json"}
    assert b"my-app\0" in files["module.so"] and b"@SHOAL-PYTHON" not in files["module.so"]


def test_an_unchanged_project_keeps_its_file(tmp_path):
    packed(tmp_path, {})
    before = (tmp_path / "my-app.shoal").stat().st_ino
    packed(tmp_path, {})
    assert (tmp_path / "my-app.shoal").stat().st_ino == before


def test_dependencies_are_pinned_unless_they_have_a_range_or_are_vendored(tmp_path):
    settings = """dependencies = ["Pluggy>=1", "absent; os_name == 'nt'"]
                  [tool.shoal]
                  main = "src/app/main.py"
                  vendor = ["iniconfig"]"""
    sources = {"src/app/__init__.py": "", "src/app/main.py": "import pytest, pluggy, iniconfig, msgspec"}
    assert json.loads(
        packed(tmp_path, sources | {"pyproject.toml": PROJECT + settings})["data/python.json"]
    ) == {
        "main": "app.main",
        "modules": ["app"],
        "vendored": ["iniconfig"],
        "requires": {"pluggy": ">=1", "pytest": f"=={pytest.__version__}"},
        "id": "my-app",
    }


@pytest.mark.parametrize(
    ("files", "text"),
    [
        ({"my_app.py": "\ndef f(:"}, r"my_app.py, line 2"),
        ({"my_app.py": "import queue", "queue.py": ""}, "'queue' would hide"),
        ({"pyproject.toml": ""}, "name the .py file"),
        ({"pyproject.toml": PROJECT + 'dependencies = ["absent"]'}, "needs absent"),
        ({"pyproject.toml": PROJECT + "[tool.shoal]\ninclde = []"}, "inclde"),
        ({"pyproject.toml": PROJECT + '[tool.shoal]\ninclude = ["../*"]'}, "must match files below"),
        ({"pyproject.toml": PROJECT + '[tool.shoal]\nvendor = ["msgspec"]'}, "native code"),
    ],
)
def test_a_bad_project_is_refused(tmp_path, files, text):
    with pytest.raises((PackError, SyntaxError), match=text):
        packed(tmp_path, files)
    assert not list(tmp_path.glob("*.shoal"))
