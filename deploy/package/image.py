"""Makes an OCI image of a minimal Debian 12 with the package. No container engine takes part."""

import json
import os
import shlex

from libraries import output

SOURCES = (
    "deb http://deb.debian.org/debian bookworm main",
    "deb http://deb.debian.org/debian bookworm-updates main",
    "deb http://deb.debian.org/debian-security bookworm-security main",
)
OMITTED = (
    *(f"path-exclude=/usr/share/{folder}/*" for folder in ("doc", "info", "locale", "man")),
    "path-include=/usr/share/doc/*/copyright",
)
# The package uses the user `shoal` if it exists. The fixed id lets a volume be assigned to it.
USER = 65532
INSTALL = f"""
groupadd --gid {USER} shoal
useradd --uid {USER} --gid shoal --no-log-init --home-dir /var/lib/shoal --shell /usr/sbin/nologin shoal
dpkg --install /shoal.deb
rm -f /shoal.deb /etc/hostname /etc/resolv.conf
"""
CONFIGURATION = (
    f"--config.user={USER}:{USER}",
    "--config.workingdir=/var/lib/shoal",
    "--config.env=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin",
    "--config.entrypoint=shoal",
    *(f"--config.cmd={word}" for word in ("run", "--config", "/etc/shoal/shoal.toml")),
)


def field(deb, name):
    return output("dpkg-deb", "--field", deb, name).strip()


def make_layer(deb, file, database):
    # Of two alternatives, the last is Debian 12's.
    relations = f"{field(deb, 'Depends')}, {field(deb, 'Recommends')}".split(",")
    packages = [relation.split("|")[-1].split()[0] for relation in relations]
    hooks = (
        shlex.join(["upload", str(deb), "/shoal.deb"]),
        f'chroot "$1" sh -ec {shlex.quote(INSTALL)}',
        shlex.join(["download", "/var/lib/dpkg/status", str(database / "status")]),
    )
    options = ["--variant=apt", f"--include={','.join(packages)}"]
    options += [f"--dpkgopt={option}" for option in OMITTED] + [f"--customize-hook={hook}" for hook in hooks]
    output("mmdebstrap", *options, "bookworm", file, *SOURCES)


def add_docker_names(layout, name):
    """Docker's classic image store reads only manifest.json, and containerd only its own annotation."""

    def blob(descriptor):
        return "blobs/" + descriptor["digest"].replace(":", "/")

    index = json.loads((layout / "index.json").read_bytes())
    (descriptor,) = index["manifests"]
    descriptor["annotations"]["io.containerd.image.name"] = name
    manifest = json.loads((layout / blob(descriptor)).read_bytes())
    entry = {"Config": blob(manifest["config"]), "Layers": [blob(layer) for layer in manifest["layers"]]}
    (layout / "index.json").write_text(json.dumps(index), encoding="utf-8")
    (layout / "manifest.json").write_text(json.dumps([{**entry, "RepoTags": [name]}]), encoding="utf-8")


def make(deb, revision, work, file):
    """Writes the image as an archive. Returns a copy of its dpkg database, in the new folder `work`."""
    layer, layout, database = work / "layer.tar", work / "layout", work / "dpkg"
    database.mkdir(parents=True)
    make_layer(deb, layer, database)
    version = field(deb, "Version")
    name = f"localhost/shoal:{version}"
    image = f"--image={layout}:{name}"
    labels = {"title": "shoal", "version": version, "revision": revision}
    options = [f"--config.label=org.opencontainers.image.{key}={value}" for key, value in labels.items()]
    output("umoci", "init", "--layout", layout)
    output("umoci", "new", image)
    output("umoci", "raw", "add-layer", image, layer)
    output("umoci", "config", image, *CONFIGURATION, *options)
    output("umoci", "gc", "--layout", layout)
    add_docker_names(layout, name)
    output("tar", "--owner=0", "--group=0", "--mode=a+rX", "-cf", file, "-C", layout, *os.listdir(layout))
    return database
