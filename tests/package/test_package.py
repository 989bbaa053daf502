"""Goal: the archive and the .deb work on a Debian 12 that has nothing else installed.

Method: the build is packed once. Each test copies a system that mmdebstrap has made, and types a user's
commands in a chroot.
"""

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
sys.path[:0] = [str(ROOT / "tests/kafka"), str(ROOT / "tests/docs")]

import bare_debian  # noqa: E402
import requirements  # noqa: E402
import session  # noqa: E402
from bare_debian import CHECK_MODULES, USER, BareDebian  # noqa: E402
from pages import section, steps  # noqa: E402

CHECKED = "26,849 flights, none lost, none twice"
LGPL = "/usr/share/common-licenses/LGPL"
INSTALL = "apt-get update && apt-get install -y ./shoal_*.deb"


def read(file):
    return file.read_text(encoding="utf-8")


class Package(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = bare_debian.files_to_test(pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())))
        (cls.archive,), (cls.deb,) = folder.glob("*.tar.gz"), folder.glob("*.deb")

    def setUp(self):
        self.system = self.enterContext(BareDebian())
        for file in (self.archive, self.deb):
            shutil.copy(file, self.system.home)

    def follow(self, text):
        """Follows a page, except for the step that builds Shoal from source."""
        with_package = [step for step in steps(text) if "./dev build" not in step.commands]
        session.check(with_package, "/", self.system.home, self.system.launcher(USER))

    def files_of_shoal(self):
        return self.system.run("find / -xdev -path /home -prune -o -iname '*shoal*' -print -prune").split()

    def check_service(self):
        """Runs the unit's commands as its user, with the default configuration."""
        unit = read(self.system.root / "usr/lib/systemd/system/shoal.service")
        start, reload = (re.search(f"(?m)^{key}=(.*)", unit)[1] for key in ("ExecStart", "ExecReload"))
        environment = " ".join(re.findall("(?m)^Environment=(.*)", unit))
        token = self.system.run("shoal token add ops --file /etc/shoal/tokens --allow admin 2>/dev/null")
        script = f"""
            export {environment} SHOAL_TOKEN={token.strip()}
            {start} & host=$!
            until shoal status; do kill -0 $host; sleep 0.2; done
            env -u SHOAL_TOKEN shoal status 2>&1 | grep 'HTTP 401'
            MAINPID=$host {reload.replace("$$", "$")}
            until shoal status --format json | grep '"result":"applied"'; do sleep 0.2; done
            kill $host && wait $host
        """
        self.system.run(script, user="shoal:shoal")

    def test_deb_from_installation_to_removal(self):
        run = self.system.run
        run(INSTALL)
        self.assertIn(CHECKED, run("shoal demo", user=USER))
        run(CHECK_MODULES, user=USER)
        self.assertRegex(run("ldd /usr/bin/shoal"), r"libssl\.so\.3 => (/usr)?/lib/\w+-linux-gnu/")
        self.assertEqual(run("dpkg --verify shoal"), "")
        run("source /usr/share/bash-completion/completions/shoal && complete -p shoal")
        self.check_service()

        run("apt-get install -y --no-install-recommends systemd")
        self.assertEqual(run("systemd-analyze verify shoal.service"), "")
        run("systemctl enable shoal && echo '# edited' >>/etc/shoal/shoal.toml && dpkg -i shoal_*.deb")
        run("systemctl is-enabled shoal && grep edited /etc/shoal/shoal.toml && grep ops /etc/shoal/tokens")
        run("apt-get remove -y shoal && test -s /etc/shoal/tokens && apt-get purge -y shoal")
        self.assertEqual(self.files_of_shoal(), ["/var/lib/shoal"])

    def test_tutorial_from_the_package_alone(self):
        self.system.run(INSTALL)
        tutorial = read(self.system.root / "usr/share/doc/shoal/docs/tutorial.md")
        self.system.run("yes | " + re.search(r"\$ sudo (apt-get install .*)", tutorial)[1])
        self.follow(tutorial)
        self.follow(section(read(ROOT / "README.md"), "Your first module"))

    def test_installed_program_logs_in_and_rebalances_cooperatively(self):
        """The broker tests run outside. Their hosts run in the system, which sees the tests' files."""
        self.system.run(INSTALL)
        modules = pathlib.Path(os.environ["SHOAL_BUILD"], "modules").resolve()
        shared = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(modules / "echo.so", shared)
        (self.system.root / shared.relative_to("/")).mkdir(parents=True)
        enter = 'root=$1; for one in /proc /dev "$2"; do mount --rbind "$one" "$root$one"; done; shift 2; '
        enter += 'exec chroot "$root" /usr/bin/shoal "$@"'
        words = ["unshare", "--mount", "sh", "-ec", enter, "sh", str(self.system.root), str(shared)]
        (shared / "shoal").write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n', encoding="utf-8")
        (shared / "shoal").chmod(0o755)
        environment = {**os.environ, "TMPDIR": shared, "SHOAL_BINARY": shared / "shoal"}
        environment["SHOAL_ECHO_MODULE"] = shared / "echo.so"
        fixtures = shutil.copytree(modules.with_name("test-modules"), shared / "test-modules")
        for name in ("durable", "offset_store"):
            environment[f"SHOAL_{name.upper()}_MODULE"] = fixtures / f"{name}.so"
        for script, cases in (("security", "settings_of_the_manual"), ("consumer_groups", "Cooperative")):
            command = [sys.executable, "-B", ROOT / f"tests/kafka/test_{script}.py", "-k", cases]
            subprocess.run(command, env=environment, check=True)

    def test_archive_without_any_other_package(self):
        def run(script):
            return self.system.run(script, user=USER)

        run("tar -xf shoal-*.tar.gz && mv shoal-*/ 'my tools' && ln -s 'my tools/bin/shoal' .")
        self.assertRegex(run("ldd 'my tools/bin/shoal'"), r"libssl\.so\.3 => .*/fallback/")
        self.assertIn(CHECKED, run("./shoal demo"))
        self.assertIn("my tools", run("./shoal new counter && cat counter/CMakeLists.txt"))
        self.assertEqual(run("find 'my tools' -name 'libstdc++*' -o -name 'libc.*' -o -name 'libgcc*'"), "")
        licences = read(self.system.home / "my tools/share/doc/shoal/copyright")
        for title in ("Shoal", "librdkafka", "librocksdb", "libssl3", "nlohmann", LGPL):
            self.assertIn(f"===== {title}", licences)
        run("./shoal module check 'my tools/lib/shoal/modules/http.so'")
        cart = "./shoal module check 'my tools/lib/shoal/modules/shopping-cart.so'"
        self.assertIn("libsqlite3.so.0", self.system.run(cart, succeeds=False, user=USER))

        self.system.run("apt-get update && apt-get install -y libssl3 libprotobuf32")
        registry = "my tools/lib/shoal/modules/registry.so"
        run(f"""echo 'modules = [{{path = "{registry}", config.url = "http://a"}}]' >registry.toml""")
        run(f"./shoal module check '{registry}' --config registry.toml")
        self.assertRegex(run("ldd 'my tools/bin/shoal'"), r"libssl\.so\.3 => (/usr)?/lib/\w+-linux-gnu/")

    def test_a_system_that_is_too_old_is_told_what_it_lacks(self):
        """The system pretends to have the C++ library of Debian 11, in its package list and in the file."""
        self.system.run("tar -xf shoal-*.tar.gz")
        older = "/^Package: libstdc++6$/,/^$/s/^Version: .*/Version: 10.2.1-6/"
        self.system.run(f"sed -i '{older}' /var/lib/dpkg/status")
        refusal = self.system.run("dpkg -i shoal_*.deb", succeeds=False)
        self.assertRegex(refusal, r"shoal depends on libstdc\+\+6 \(>= 1\d")
        (library,) = self.system.root.glob("usr/lib/*/libstdc++.so.6.*")
        library.write_bytes(library.read_bytes().replace(b"GLIBCXX_3.4.30", b"GLIBCXX_0.0.00"))
        refusal = self.system.run("shoal-*/bin/shoal --version", succeeds=False)
        self.assertIn("libstdc++.so.6: version `GLIBCXX_3.4.30' not found", refusal)


if __name__ == "__main__":
    requirements.main_guard(lambda: unittest.main(verbosity=2), needs=bare_debian.pristine)
