"""`shoal pack`: makes a bundle from a project's sources, without running them."""

import argparse
import ast
import hashlib
import io
import os
import re
import sys
import tarfile
import tomllib
from pathlib import Path

import msgspec

from ._manifest import Manifest

# What every host has.
PROVIDED = sys.stdlib_module_names | {"shoal", "msgspec", "packaging", "__main__"}
NATIVE = re.compile(r"\.so(\.\d+)*$")


class PackError(Exception):
    pass


class Options(msgspec.Struct, forbid_unknown_fields=True):
    main: str = ""
    include: list[str] = msgspec.field(default_factory=list)
    vendor: list[str] = msgspec.field(default_factory=list)


class Tools(msgspec.Struct):
    shoal: Options = msgspec.field(default_factory=Options)


class Metadata(msgspec.Struct):
    name: str = ""
    version: str = ""
    dependencies: list[str] = msgspec.field(default_factory=list)


class Pyproject(msgspec.Struct):
    project: Metadata = msgspec.field(default_factory=Metadata)
    tool: Tools = msgspec.field(default_factory=Tools)


class Project:
    def __init__(self, source: Path) -> None:
        self.directory = source if source.is_dir() else source.parent
        self.settings_file = self.directory / "pyproject.toml"
        try:
            text = self.settings_file.read_text(encoding="utf-8-sig") if self.settings_file.exists() else ""
            settings = msgspec.convert(tomllib.loads(text), Pyproject)
        except (UnicodeDecodeError, tomllib.TOMLDecodeError, msgspec.ValidationError) as error:
            raise PackError(f"{self.settings_file}: {error}") from None
        self.metadata, self.options = settings.project, settings.tool.shoal
        if source.is_dir() and not (self.options.main or self.metadata.name):
            raise PackError(f"{source} has no pyproject.toml with a project.name: name the .py file to pack")
        default = self.directory / (self.options.main or self.metadata.name.replace("-", "_") + ".py")
        main = default if source.is_dir() else source
        if main.suffix != ".py" or not main.is_file():
            raise PackError(f"{main} is not a Python file: name one, or set tool.shoal.main")
        # Imports are relative to the directory above the main file's packages.
        self.root = next(one for one in main.parents if not (one / "__init__.py").exists())
        parts = main.relative_to(self.root).with_suffix("").parts
        if any("." in part for part in parts):
            raise PackError(f"Python cannot import {main}: remove the dot from its name")
        self.main = ".".join(parts).removesuffix(".__init__")
        self.id = ((main == default and self.metadata.name) or parts[0].replace("_", "-")).lower()
        if not re.fullmatch(r"[a-z][a-z0-9_-]{0,63}", self.id):
            raise PackError(f"the module's id '{self.id}' must match [a-z][a-z0-9_-]{{0,63}}: rename it")
        self.files: dict[str, bytes] = {}
        self.inputs = [self.settings_file] if text else []
        self.external: set[str] = set()
        self._add(main)
        self._follow_import(parts[0])
        for pattern in self.options.include:
            self._include(pattern)

    def _include(self, pattern: str) -> None:
        found = [] if pattern.startswith("/") or ".." in pattern else list(self.directory.glob(pattern))
        if not found or not all(path.is_relative_to(self.root) for path in found):
            raise PackError(f"tool.shoal.include: '{pattern}' must match files below {self.root}")
        for path in found:
            self._add(path)

    def _follow_import(self, name: str) -> None:
        package, module = self.root / name, self.root / f"{name}.py"
        if (package / "__init__.py").is_file():
            self._add(package)
        elif module.is_file():
            self._add(module)
        elif name not in PROVIDED and any(package.rglob("*.py")):
            self._add(package)
        elif name not in PROVIDED:
            self.external.add(name)

    def _add(self, path: Path) -> None:
        if path in self.inputs:
            return
        self.inputs.append(path)
        if path.is_dir():
            for child in path.iterdir():
                is_generated = child.name == "__pycache__" or child.suffix == ".shoal"
                if not (is_generated or child.name.startswith(".") or (child / "pyvenv.cfg").exists()):
                    self._add(child)
            return
        name = str(path.relative_to(self.root))
        self.files[name] = path.read_bytes()
        if path.suffix == ".py":
            for node in ast.walk(ast.parse(self.files[name], name)):
                if isinstance(node, ast.Import):
                    for alias in node.names:
                        self._follow_import(alias.name.partition(".")[0])
                elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
                    self._follow_import(node.module.partition(".")[0])

    def dependencies(self) -> tuple[dict[str, str], dict[str, bytes]]:
        """Return the distributions that a host must have, and the files of the vendored ones."""
        if not (self.external or self.metadata.dependencies or self.options.vendor):
            return {}, {}
        # These imports take longer than packing a small project.
        from importlib import metadata

        from packaging.requirements import Requirement
        from packaging.utils import canonicalize_name

        owners = metadata.packages_distributions() if self.external else {}
        ranges = {canonicalize_name(one): "" for name in self.external for one in owners.get(name, ())}
        for wanted in map(Requirement, self.metadata.dependencies):
            if wanted.marker is None or wanted.marker.evaluate():
                ranges[canonicalize_name(wanted.name)] = str(wanted.specifier)
        files = {}
        try:
            for name in self.options.vendor:
                ranges.pop(canonicalize_name(name), None)
                for file in metadata.files(name) or ():
                    if file.parts[0] != ".." and file.suffix != ".pyc":
                        files[str(file)] = file.read_binary()
            needed = sorted(name for name in ranges if ranges[name] or name not in PROVIDED)
            return {name: ranges[name] or f"=={metadata.version(name)}" for name in needed}, files
        except metadata.PackageNotFoundError as error:
            raise PackError(f"the project needs {error.name}: install it in this environment") from None


def top_level_modules(files: dict[str, bytes]) -> list[str]:
    for name in filter(NATIVE.search, files):
        raise PackError(f"{name} is native code, which cannot be replaced: install its package on the hosts")
    modules = {name.partition("/")[0].removesuffix(".py") for name in files if name.endswith(".py")}
    for name in modules & PROVIDED:
        raise PackError(f"the project's '{name}' would hide the host's module of that name: rename it")
    return sorted(modules)


def make_bundle(project: Project) -> bytes:
    requires, vendored = project.dependencies()
    manifest = Manifest(
        project.main, top_level_modules(project.files), top_level_modules(vendored), requires, project.id
    )
    entries = {f"data/app/{name}": data for name, data in sorted((vendored | project.files).items())}
    entries["data/python.json"] = msgspec.json.encode(manifest)
    version = project.metadata.version or hashlib.sha256(b"".join(entries.values())).hexdigest()[:8]
    if len(version.encode()) > 64:
        raise PackError("project.version must have at most 64 bytes")
    stub = Path(__file__).with_name("_stub.so").read_bytes()
    for mark, text in ((b"@SHOAL-PYTHON-ID@", project.id), (b"@SHOAL-PYTHON-VERSION@", version)):
        stub = stub.replace(mark.ljust(65, b"\0"), text.encode().ljust(65, b"\0"))
    bundle = io.BytesIO()
    with tarfile.open(fileobj=bundle, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for name, data in ({"module.so": stub} | entries).items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return bundle.getvalue()


def pack(source: Path, output: Path, inputs: Path | None = None) -> Path:
    """Write the bundle unless it is up to date, and return its path."""
    project = Project(source.resolve())
    if inputs:
        inputs.write_bytes(b"".join(bytes(path) + b"\n" for path in project.inputs if path.is_file()))
    bundle = make_bundle(project)
    file = output / f"{project.id}.shoal" if output.is_dir() else output
    if file.resolve() in project.inputs:
        raise PackError(f"{file} is part of the project: choose another output")
    if not file.exists() or file.read_bytes() != bundle:
        file.parent.mkdir(parents=True, exist_ok=True)
        temporary = file.with_name(f".{file.name}.{os.getpid()}")
        temporary.write_bytes(bundle)
        temporary.chmod(0o644)  # a host refuses a world-writable module
        temporary.replace(file)
    return file


def main() -> None:
    parser = argparse.ArgumentParser(prog="shoal pack")
    parser.add_argument("source", type=Path, nargs="?", default=Path())
    parser.add_argument("--output", type=Path, default=Path())
    parser.add_argument("--inputs", type=Path, help="a file that gets the paths of the project's files")
    try:
        print(pack(**vars(parser.parse_args())))
    except SyntaxError as error:
        sys.exit(f"shoal: {error.filename}:{error.lineno}: {type(error).__name__}: {error.msg}")
    except (PackError, OSError, ValueError) as error:
        sys.exit(f"shoal: {error}")


if __name__ == "__main__":
    main()
