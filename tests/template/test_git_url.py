"""Goal: a project gets the SDKs and the host from a Git URL, as docs/guide/git-url.md says.
Method: the work tree is committed to a temporary repository, from which CMake and pip fetch it."""

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/kafka"))

import shoal_host  # noqa: E402

PAGE = (ROOT / "docs/guide/git-url.md").read_text(encoding="utf-8")
# Fails if fetching has changed a variable, or has added one that is not Shoal's or FetchContent's.
UNCHANGED = """
function(list_variables result)
  get_cmake_property(names VARIABLES)
  list(FILTER names EXCLUDE REGEX "^(shoal_|SHOAL_|FETCHCONTENT_|GIT_|ARG|result$|before$|CMAKE_CURRENT_|_)")
  foreach(name IN LISTS names)
    list(APPEND lines "${name}=${${name}}")
  endforeach()
  list(REMOVE_DUPLICATES lines)
  set(${result} "${lines}" PARENT_SCOPE)
endfunction()
list_variables(before)
FetchContent_MakeAvailable(shoal)
list_variables(after)
list(REMOVE_ITEM after ${before})
get_property(languages GLOBAL PROPERTY ENABLED_LANGUAGES)
if(after OR "C" IN_LIST languages OR TARGET shoal_base)
  message(FATAL_ERROR "the project has changed: ${after} ${languages}")
endif()
"""


def run(*command, succeeds=True, cwd=None, **variables):
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"} | variables
    done = subprocess.run(
        command, cwd=cwd, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )
    assert (done.returncode == 0) == succeeds, f"{command} has exited with {done.returncode}:\n{done.stdout}"
    return done.stdout


class GitUrlCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        repository = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "shoal.git"
        run("git", "init", "--bare", repository)
        settings = ("user.name=test", "user.email=test@example.com", "core.compression=0", "gc.auto=0")
        git = ["git", f"--git-dir={repository}", f"--work-tree={ROOT}"]
        git += [word for setting in settings for word in ("-c", setting)]
        run(*git, "add", "--all", cwd=ROOT)
        run(*git, "commit", "--no-gpg-sign", "--message=Shoal", cwd=ROOT)
        run(*git, "tag", "--no-sign", "v1")
        page = PAGE.replace("https://git.example.com/shoal.git", repository.as_uri())
        cls.page = re.sub(r"\bTAG\b", "v1", page)

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.bin = self.folder / "venv/bin"

    def configure(self, *options, edit=lambda text: text):
        for name in ("counter.cpp", "counter_test.cpp"):
            shutil.copy(ROOT / "sdk/template" / name, self.folder)
        text = re.search(r"```cmake\n(.*?)```", self.page, re.S)[1]
        (self.folder / "CMakeLists.txt").write_text(edit(text), encoding="utf-8")
        # No library or package of this machine can be found.
        hidden = [f"-DCMAKE_FIND_ROOT_PATH_MODE_{kind}=ONLY" for kind in ("INCLUDE", "LIBRARY", "PACKAGE")]
        hidden.append(f"-DCMAKE_FIND_ROOT_PATH={self.folder}/nothing")
        run("cmake", "-G", "Ninja", "-B", "build", *hidden, *options, cwd=self.folder)

    def pip_install(self, form, *more, **options):
        run(sys.executable, "-m", "venv", self.folder / "venv")
        words = shlex.split(re.findall(r"`pip (install \"git.*?)`", self.page)[form])
        return run(self.bin / "pip", *words, *more, cwd=self.folder, **options)

    def check_counts(self, module):
        with shoal_host.Host({"modules": [{"path": str(module)}]}) as host:
            host.start_ready()
            self.assertEqual(0, host.shoal("tell", "counter", "lamp", "add", '{"amount": 2}')[0])
            host.wait(lambda: host.ask("counter", "lamp", "get", {}) == (200, {"count": 2}), "it has counted")


class Configure(GitUrlCase):
    def test_fetching_changes_nothing_in_the_project(self):
        for option in ("", " SOURCE_SUBDIR sdk"):
            shutil.rmtree(self.folder / "build", ignore_errors=True)
            self.configure(
                edit=lambda text, option=option: text.replace("v1)", f"v1{option})").replace(
                    "FetchContent_MakeAvailable(shoal)", UNCHANGED
                )
            )
            planned = run("ninja", "-C", "build", "-t", "commands", "all", cwd=self.folder)
            sources = {"counter.cpp", "counter_test.cpp", "json_codec.cpp", "testkit.cpp"}
            self.assertEqual(sources, set(re.findall(r" -c \S*/(\w+\.c(?:pp)?)$", planned, re.M)))
            self.assertIn(" -o counter.so ", planned)
            run("cmake", "--install", "build", "--prefix", "installed", cwd=self.folder)
            self.assertFalse((self.folder / "installed").exists())


class CMake(GitUrlCase):
    def test_the_counter_and_its_test_run(self):
        self.configure("-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON")
        run("cmake", "--build", "build", "--parallel", "2", cwd=self.folder)
        self.assertIn("100% tests passed", run("ctest", "--test-dir", "build", cwd=self.folder))
        headers = run("ninja", "-C", "build", "-t", "deps", cwd=self.folder)
        self.assertNotRegex(headers, r"/include/(boost|fmt|msgpack|nlohmann)")
        self.check_counts(self.folder / "build/counter.so")


class Pip(GitUrlCase):
    def test_the_sdk_alone_tests_the_counter(self):
        self.pip_install(1, "pytest")
        project = shutil.copytree(ROOT / "sdk/python/template", self.folder / "counter")
        self.assertIn("1 passed", run(self.bin / "pytest", cwd=project))
        self.assertFalse((self.bin / "shoal").exists())
        self.assertEqual(1, len(list(self.folder.glob("venv/lib/*/site-packages/shoal/py.typed"))))

    def test_missing_packages_are_named_and_not_installed(self):
        scripts = {
            "dpkg-query": f'{shutil.which("dpkg-query")} "$@" | grep -v -e librocksdb-dev -e patchelf',
            "apt-get": f"touch {self.folder}/installed; exit 1",
            "sudo": f"touch {self.folder}/installed; exit 1",
        }
        for name, script in scripts.items():
            (self.folder / name).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
            (self.folder / name).chmod(0o755)
        printed = self.pip_install(0, succeeds=False, PATH=f"{self.folder}:{os.environ['PATH']}")
        self.assertRegex(printed, r"sudo apt-get install .*librocksdb-dev.* patchelf")
        self.assertIn("#subdirectory=sdk/python", printed)
        self.assertFalse((self.folder / "installed").exists())


class PipWithHost(GitUrlCase):
    def test_the_command_packs_and_runs_the_counter(self):
        self.pip_install(0)
        shoal = self.bin / "shoal"
        run(shoal, "new", "--python", "counter", cwd=self.folder)
        run(shoal, "pack", cwd=self.folder / "counter")
        shoal_host.SHOAL = str(shoal)
        self.check_counts(*(self.folder / "counter").rglob("counter.shoal"))


if __name__ == "__main__":
    unittest.main()
