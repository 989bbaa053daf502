"""Runs the release's image with runc, and the Compose file's services as an engine would. Needs root."""

import contextlib
import copy
import json
import os
import shutil
import subprocess

import child
import requirements
from broker import HEAP, Broker
from network import Network
from waiting import wait_until

KAFKA_TOOLS = {"/opt/kafka/bin/kafka-topics.sh": "org.apache.kafka.tools.TopicCommand"}
CAPTURED = {"stdin": subprocess.DEVNULL, "capture_output": True, "text": True}


class Image:
    """An OCI archive, which umoci verifies and unpacks below `folder`."""

    def __init__(self, archive, folder):
        shutil.unpack_archive(archive, folder / "layout")
        self.name = subprocess.check_output(["umoci", "ls", "--layout", folder / "layout"], text=True).strip()
        subprocess.run(["umoci", "unpack", f"--image=layout:{self.name}", "bundle"], cwd=folder, check=True)
        self.root = folder / "bundle/rootfs"
        self.spec = json.loads((folder / "bundle/config.json").read_bytes())


def bind(source, target, mode):
    return {"type": "bind", "source": str(source), "destination": target, "options": ["bind", mode]}


class Container:
    """A service of the image, in the network namespace `place`. Volumes are folders in `folder`."""

    def __init__(self, name, service, image, place, folder):
        assert service["image"] == image.name, f"{name} runs {service['image']}, not {image.name}"
        self.id, self.place, self.process = f"{name}-{os.getpid()}", place, None
        self.bundle = folder / f"bundle-{name}"
        self.log_path = self.bundle / "log"
        self.runc = ["runc", "--root", folder / "runc"]
        spec = copy.deepcopy(image.spec)
        spec["root"] = {"path": str(image.root), "readonly": service["read_only"]}
        (network,) = (one for one in spec["linux"]["namespaces"] if one["type"] == "network")
        network["path"] = f"/proc/{os.getpid()}/fd/{place.descriptor}"
        spec["process"].update(terminal=False, rlimits=[], capabilities={})
        spec["process"]["env"] += map("=".join, service.get("environment", {}).items())
        if service.get("entrypoint"):
            spec["process"]["args"] = service["entrypoint"] + service["command"]
        spec["mounts"].append(bind(folder / "hosts", "/etc/hosts", "ro"))
        for target, given in (entry.split(":") for entry in service["tmpfs"]):
            options = ["noexec", *given.split(",")]  # Docker's default comes first
            spec["mounts"].append({"type": "tmpfs", "source": "-", "destination": target, "options": options})
        for volume in service["volumes"]:
            source = folder / volume["source"]
            if not source.exists():  # a new volume is a copy of the image's folder, with its owner
                subprocess.run(["cp", "-a", f"{image.root}{volume['target']}", source], check=True)
            spec["mounts"].append(bind(source, volume["target"], "ro" if volume.get("read_only") else "rw"))
        self.bundle.mkdir()
        (self.bundle / "config.json").write_text(json.dumps(spec), encoding="utf-8")

    def launch(self):
        command = [*self.runc, "run", "--bundle", self.bundle, self.id]
        self.process = child.start(command, self.log_path)

    def execute(self, command):
        return subprocess.run([*self.runc, "exec", self.id, *command], **CAPTURED)

    def close(self):
        subprocess.run([*self.runc, "delete", "--force", self.id], **CAPTURED)
        if self.process:
            self.process.wait()


class Kafka(Broker):
    """Stands in for Kafka's image: the same version, with only the settings of the service's environment."""

    def __init__(self, service, place, folder):
        assert service["image"].endswith(f":{requirements.KAFKA_VERSION}"), "the tests use another Kafka"
        super().__init__(heap=[*HEAP, f"-Djdk.net.hosts.file={folder}/hosts"])
        self.place = place
        (volume,) = service["volumes"]
        with open(self.folder / "server.properties", "w", encoding="utf-8") as file:
            for name, value in service["environment"].items():
                key = name.removeprefix("KAFKA_").lower().replace("_", ".")
                print(f"{key}={self.folder / 'data' if value == volume['target'] else value}", file=file)

    def launch(self):
        with self.place.inside():
            super().launch()

    def execute(self, command):
        java = ["java", *self.heap, "-cp", f"{requirements.jars()}/*:{requirements.tools_jar()}"]
        with self.place.inside():
            return subprocess.run([*java, KAFKA_TOOLS[command[0]], *command[1:]], **CAPTURED)


class Compose(contextlib.ExitStack):
    """The services that `docker-compose config` has printed, each with its own address. A context manager."""

    def __init__(self, services, image, folder):
        super().__init__()
        self.services, self.containers = services, {}
        network = self.enter_context(contextlib.closing(Network(len(services))))
        places = dict(zip(services, network.places))
        names = "".join(f"{place.ip} {name}\n" for name, place in places.items())
        (folder / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}\n{names}", encoding="utf-8")
        for name, service in services.items():
            where = (places[name], folder)
            one = Kafka(service, *where) if name == "kafka" else Container(name, service, image, *where)
            self.containers[name] = self.enter_context(contextlib.closing(one))
        hosts = [name for name in services if "depends_on" in services[name]]
        self.stages = ([name for name in services if name not in hosts], hosts)

    def logs(self):
        started = {name: one.log_path for name, one in self.containers.items() if one.log_path.exists()}
        return "".join(f"\n==> {name} <==\n{child.log_tail(log, 15)}" for name, log in started.items())

    def is_ready(self, name):
        container, check = self.containers[name], self.services[name].get("healthcheck")
        code = container.process.poll()
        assert not code, f"{name} has exited with {code}{self.logs()}"
        return container.execute(check["test"][1:]).returncode == 0 if check else code == 0

    def up(self):
        for stage in self.stages:
            for name in stage:
                self.containers[name].launch()
            wait_until(lambda: all(map(self.is_ready, stage)), self.logs, seconds=600, every=1)

    def down(self):
        """Returns the services' exit codes."""
        codes = {}
        for stage in reversed(self.stages):
            for name in stage:
                self.containers[name].process.terminate()
            codes |= {name: self.containers[name].process.wait(300) for name in stage}
        return codes

    def execute(self, name, *command):
        """The output of a command, which must succeed."""
        done = self.containers[name].execute(command)
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}{self.logs()}"
        return done.stdout
