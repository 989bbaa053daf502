"""A minimal Debian in a chroot, and the packages to install on it. Needs root."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

import requirements

ROOT = pathlib.Path(__file__).resolve().parents[2]
RELEASE_SUITE = "bookworm"  # Debian 12, on which releases are built
USER = "1000:1000"
HOME = "home/user"
CHECK_MODULES = """
echo 'modules = [{path = "/usr/lib/shoal/modules/registry.so", config.url = "http://a"}]' >registry.toml
for module in /usr/lib/shoal/modules/*.so; do
  case $module in
    */registry.so) shoal module check "$module" --config registry.toml ;;
    *) shoal module check "$module" ;;
  esac
done
"""
# The mounts are private to the command, and vanish with it.
ENTER = """
root=$1 user=$2 && shift 2
[ "$(readlink /proc/self/ns/net)" = "$OUTER_NETWORK" ] || ip link set lo up
mount --bind "$root" "$root" && mount -t proc proc "$root/proc" && mount --rbind /dev "$root/dev" &&
exec chroot --userspec="$user" "$root" "$@"
"""


def mirror():
    """Where this machine's apt gets Debian from. Raises Missing."""
    command = ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"]
    found = subprocess.run(command, capture_output=True, text=True).stdout.split()
    if not found:
        raise requirements.Missing("apt has no package list of Debian here (run apt-get update)")
    return found[0]


def pristine(suite=RELEASE_SUITE):
    """The folder of the untouched system. Raises Missing."""
    if os.geteuid() != 0:
        raise requirements.Missing("a chroot needs root")
    return requirements.fetched(
        f"bare-{suite}", lambda folder: ["mmdebstrap", "--variant=minbase", suite, str(folder), mirror()]
    )


def pack(build, folder, *options):
    """The archive and the .deb of a build."""
    script = ROOT / "deploy/package/package.py"
    command = [sys.executable, "-B", script, "--build", build, "--to", folder, *options]
    subprocess.run(command, check=True, stdout=sys.stderr)
    (archive,), (deb,) = folder.glob("*.tar.gz"), folder.glob("*.deb")
    return archive, deb


def files_to_test(folder, *options):
    """The folder that SHOAL_ARTIFACTS names, or else `folder`, into which SHOAL_BUILD is packed."""
    if "SHOAL_ARTIFACTS" in os.environ:
        return ROOT / os.environ["SHOAL_ARTIFACTS"]
    pack(os.environ["SHOAL_BUILD"], folder, *options)
    return folder


class BareDebian:
    """A fresh copy of the system, with an empty home directory for USER. A context manager."""

    def __init__(self, suite=RELEASE_SUITE):
        self.suite = suite

    def __enter__(self):
        self.root = pathlib.Path(tempfile.mkdtemp(prefix="shoal-bare-"))
        subprocess.run(["cp", "-a", f"{pristine(self.suite)}/.", self.root], check=True)
        for file in ("etc/hosts", "etc/resolv.conf"):
            shutil.copyfile(f"/{file}", self.root / file)
        self.home = self.root / HOME
        self.home.mkdir()
        os.chown(self.home, *map(int, USER.split(":")))
        return self

    def __exit__(self, *_):
        shutil.rmtree(self.root)

    def launcher(self, user="0:0", directory=f"/{HOME}"):
        """The words before a command that runs in the system. Only root, who needs the mirror, shares this
        machine's network. The processes that the command leaves behind are killed."""
        network = [] if user == "0:0" else ["--net"]
        proxies = [f"{name}={value}" for name, value in os.environ.items() if name.endswith("_proxy")]
        variables = [f"HOME=/{HOME}", "PATH=/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive"]
        return [
            *("env", f"OUTER_NETWORK={os.readlink('/proc/self/ns/net')}"),
            *("unshare", "--mount", "--pid", "--fork", "--kill-child", *network),
            *("sh", "-c", ENTER, "sh", str(self.root), user),
            *("env", "-i", "-C", directory, *variables, *proxies),
        ]

    def run(self, script, succeeds=True, **where):
        """The output of a shell script. Asserts that it succeeds, or that it fails."""
        command = [*self.launcher(**where), "bash", "-e", "-c", script]
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        assert (done.returncode == 0) == succeeds, f"exit code {done.returncode}:\n{script}\n{done.stdout}"
        return done.stdout
