"""Makes a wheel of the Python SDK, with the archive's tree as the folder shoal/host."""

import base64
import csv
import hashlib
import pathlib
import platform
import re
import shutil
import tomllib
import zipfile

from libraries import output

PYPROJECT = pathlib.Path(__file__).resolve().parents[2] / "sdk/python/pyproject.toml"
INTERPRETERS = "cp311-abi3"
# A tag names only a version of glibc, but also implies the libstdc++ of the distributions that have it.
# This maps N of GLIBCXX_3.4.N to M of the first manylinux_2_M that allows it, as in auditwheel's policy.
GLIBC_OF_GLIBCXX = {30: 35, 31: 39, 32: 39, 33: 39}


def files_below(folder):
    return sorted(file for file in folder.rglob("*") if file.is_file())


def platform_tag(root):
    """The oldest manylinux (PEP 600) that has all symbols which the binaries need."""
    binaries = [file for file in files_below(root) if file.read_bytes().startswith(b"\x7fELF")]
    versions = output("readelf", "--version-info", *binaries)
    glibc = max(map(int, re.findall(r"Name: GLIBC_2\.(\d+)", versions)))
    glibcxx = max(map(int, re.findall(r"Name: GLIBCXX_3\.4\.(\d+)", versions)))
    own_glibc = int(platform.libc_ver()[1].split(".")[1])
    return f"manylinux_2_{max(glibc, GLIBC_OF_GLIBCXX.get(glibcxx, own_glibc))}_{platform.machine()}"


def write_metadata(folder, version, tag):
    project = tomllib.loads(PYPROJECT.read_text(encoding="utf-8"))["project"]
    files = {
        "METADATA": [
            "Metadata-Version: 2.4",
            "Name: shoal",
            f"Version: {version}",
            f"Summary: {project['description']}",
            "License: Apache-2.0; the bundled libraries have their own licences",
            "License-File: copyright",
            f"Requires-Python: {project['requires-python']}",
            *(f"Requires-Dist: {requirement}" for requirement in project["dependencies"]),
        ],
        "WHEEL": ["Wheel-Version: 1.0", "Generator: shoal", "Root-Is-Purelib: false", f"Tag: {tag}"],
        "entry_points.txt": ["[console_scripts]", "shoal = shoal_launcher:main"],
    }
    for name, lines in files.items():
        (folder / name).write_text("\n".join(lines) + "\n", encoding="utf-8")


def write_record(root, record):
    rows = []
    for file in files_below(root):
        digest = base64.urlsafe_b64encode(hashlib.sha256(file.read_bytes()).digest()).decode().rstrip("=")
        rows.append((file.relative_to(root), f"sha256={digest}", file.stat().st_size))
    with open(record, "w", encoding="utf-8", newline="") as text:
        csv.writer(text).writerows([*rows, (record.relative_to(root), "", "")])


def make(root, tree, version, folder):
    """Writes the wheel into `folder`. `root` has the installed SDK, and receives the wheel's other files."""
    shutil.copytree(tree, root / "shoal/host")
    tag = f"{INTERPRETERS}-{platform_tag(root)}"
    metadata = root / f"shoal-{version}.dist-info"
    (metadata / "licenses").mkdir(parents=True)
    shutil.copy(tree / "share/doc/shoal/copyright", metadata / "licenses")
    write_metadata(metadata, version, tag)
    write_record(root, metadata / "RECORD")
    target = folder / f"shoal-{version}-{tag}.whl"
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
        for file in files_below(root):
            archive.write(file, file.relative_to(root))
