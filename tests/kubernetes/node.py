"""A real Kubernetes of one node, without a container engine. Needs root.

The node runs in namespaces of its own, as a user without rights on the machine. So the kubelet can neither
set the machine's sysctls nor kill other processes, and everything ends with the node's PID 1.
"""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

import tools
import child
import requirements
from network import CLONE_NEWNET, LIBC, check, returning
from waiting import wait_until

ADDRESS = "10.240.0.1"
ZONE = "zone-a"
FIRST_USER = 1_000_000  # the node's root is this user on the machine
NAMESPACES = ("--net", "--mount", "--pid", "--cgroup", "--uts", "--ipc")
# That user may have no access to the checkout, so the programs are mounted into its folder.
ENTER = """
mkdir kubernetes runtime && mount --bind "$1" kubernetes && mount --bind "$2" runtime && shift 2
exec "$@"
"""


def needs():
    """Raises Missing."""
    os.environ["PATH"] += ":/usr/sbin"
    if os.geteuid() != 0:
        raise requirements.Missing("mapping the node's user ids needs root")
    probe = ["unshare", "--user", "--map-root-user", *NAMESPACES, "--fork", "--mount-proc"]
    done = subprocess.run([*probe, "nft", "add", "table", "probe"], capture_output=True, text=True)
    if done.returncode != 0:
        raise requirements.Missing(f"the node needs namespaces and nftables: {done.stderr.strip()}")
    tools.kubernetes()
    tools.container_runtime()


@contextlib.contextmanager
def user_namespace():
    """Yields the path of a new one, with 65,536 ids."""
    command = ["unshare", "--user", "sh", "-c", "echo && read -r line"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        for name in ("uid_map", "gid_map"):
            pathlib.Path(f"/proc/{holder.pid}/{name}").write_text(f"0 {FIRST_USER} 65536")
        yield f"/proc/{holder.pid}/ns/user"


class Node(contextlib.ExitStack):
    """Until it is closed, the calling thread and its new threads and children are in the node's network."""

    def start(self, image):
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="shoal-node-")))
        for source, name in ((image, "shoal.tar"), (pathlib.Path(__file__).with_name("node.sh"), "node.sh")):
            shutil.copyfile(source, self.folder / name)
            os.chown(self.folder / name, FIRST_USER, FIRST_USER)
        os.chown(self.folder, FIRST_USER, FIRST_USER)
        self.folder.chmod(0o755)
        self.programs = {"kubectl": tools.kubernetes() / "kubectl", "helm": tools.helm()}
        self.environment = {"HOME": str(self.folder), "KUBECONFIG": str(self.folder / "kubeconfig")}
        self.launch()
        wait_until(self.is_ready, self.logs, seconds=600, every=0.5)
        self.enter_context(returning())
        with open(f"/proc/{self.process.pid}/ns/net", "rb") as network:
            check(LIBC.setns(network.fileno(), CLONE_NEWNET))
        return self

    def launch(self):
        folders = tools.kubernetes().parent, tools.container_runtime()
        command = ["unshare", "--mount", "sh", "-ec", ENTER, "sh", *folders]
        command += ["nsenter", f"--user={self.enter_context(user_namespace())}"]
        command += ["unshare", *NAMESPACES, "--fork", "--kill-child", "--mount-proc"]
        self.process = subprocess.Popen(
            [*command, "bash", "node.sh", ADDRESS, ZONE],
            cwd=self.folder,
            env={"PATH": "/usr/sbin:/usr/bin"},
            stdin=subprocess.PIPE,
            stdout=self.enter_context(open(self.folder / "node.log", "wb")),
            stderr=subprocess.STDOUT,
        )
        self.callback(self.stop)

    def stop(self):
        if not (self.folder / "ready").exists():  # it does not read its input yet
            self.process.kill()
        self.process.communicate()

    def is_ready(self):
        assert self.process.poll() is None, f"the node has ended:{self.logs()}"
        return (self.folder / "ready").exists()

    def logs(self):
        files = self.folder / "node.log", *self.folder.glob("log/*.log")
        return "".join(f"\n==> {file.name} <==\n{child.log_tail(file, 8)}" for file in files)

    def run(self, program, *arguments, **options):
        """The output of kubectl or helm, which must succeed."""
        return tools.run(self.programs[program], *arguments, env=self.environment, timeout=900, **options)

    def kill_hosts(self, pod=""):
        """Sends SIGKILL to the hosts in the pods whose names begin with `pod`."""
        killed = 0
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if self.runs_host(process, pod):
                    os.kill(int(process.name), signal.SIGKILL)
                    killed += 1
        assert killed, f"no host runs in {pod}"

    def runs_host(self, process, pod):
        return (
            (process / "cmdline").read_bytes().startswith(b"shoal\0run\0")
            and f"SHOAL_NODE__NAME={pod}".encode() in (process / "environ").read_bytes()
            and str(self.folder) in (process / "mountinfo").read_text()
        )

    @contextlib.contextmanager
    def dropping(self, *matches):
        """Drops the packets to and from pods that match one of these expressions of nftables."""
        rules = "".join(f"{match} drop\n" for match in matches)
        chains = [
            f"chain {hook} {{ type filter hook {hook} priority -10\n{rules}}}\n"
            for hook in ("input", "forward", "output")
        ]
        tools.run("nft", "-f", "-", input=f"table ip faults {{\n{''.join(chains)}}}\n")
        try:
            yield
        finally:
            tools.run("nft", "delete", "table", "ip", "faults")
