"""Fetches Biome, the JavaScript linter. Its npm package for one platform is a program that needs no other."""

import hashlib
import pathlib
import platform
import subprocess
import sys
import tarfile
import tempfile

VERSION = "2.6.13"
# The package and its SHA-256, by the machine's architecture.
PACKAGES = {
    "x86_64": ("cli-linux-x64", "3fdf811de0b2d3811bb981e15470654693216ecc1aa6559b9a453fcae7a711b0"),
    "aarch64": ("cli-linux-arm64", "d11b57fb4172586e58a1d7b5b00b36783aa158f7830f0724e70a3c0b7dc94e34"),
}


def program(folder: pathlib.Path) -> pathlib.Path:
    """The path of the program in `folder`. Downloads it if it is missing, and exits if that fails."""
    path = folder / f"biome-{VERSION}"
    if path.exists():
        return path
    if platform.machine() not in PACKAGES:
        sys.exit(f"lint: Biome has no package for {platform.machine()}")
    name, pinned_sha256 = PACKAGES[platform.machine()]
    package = f"@biomejs/{name}@{VERSION}"
    with tempfile.TemporaryDirectory(dir=folder) as scratch:
        command = ["npm", "pack", "--loglevel=error", "--cache", "cache", package]
        if subprocess.run(command, cwd=scratch, stdout=subprocess.DEVNULL).returncode != 0:
            sys.exit(f"lint: npm could not download {package}; see its error above")
        (archive,) = pathlib.Path(scratch).glob("*.tgz")
        sha256 = hashlib.sha256(archive.read_bytes()).hexdigest()
        if sha256 != pinned_sha256:
            sys.exit(f"lint: the SHA-256 of {package} is {sha256}, not {pinned_sha256}")
        unpacked = pathlib.Path(scratch, "biome")
        with tarfile.open(archive) as files:
            unpacked.write_bytes(files.extractfile("package/biome").read())
        unpacked.chmod(0o755)
        return unpacked.rename(path)
