"""Copies the shared libraries that the program needs into its tree, and collects their licences."""

import pathlib
import re
import shutil
import subprocess

# Never packed. Modules that were built with a newer compiler need the machine's own C and C++ libraries.
BASE = re.compile(r"(ld-linux.*|lib(c|m|dl|rt|pthread|resolv|stdc\+\+|gcc_s))\.so")
# The distribution keeps these secure, and their ABI is the same on all supported systems. The machine's
# version is preferred. Only the archive has a copy, for machines that lack them.
SYSTEM = re.compile(r"lib(ssl|crypto|curl|sodium|sasl2|gssapi_krb5|z|zstd|lz4|bz2)\.so")
# Libraries that consist of headers or are linked statically, and so are part of the program and the modules.
COMPILED_IN = (
    "/usr/include/archive.h",
    "/usr/include/boost/version.hpp",
    "/usr/include/CLI/CLI.hpp",
    "/usr/include/concurrentqueue",
    "/usr/include/google/protobuf/descriptor.h",
    "/usr/include/msgpack.hpp",
    "/usr/include/nlohmann/json.hpp",
    "/usr/include/protozero/version.hpp",
    "/usr/include/toml++/toml.h",
    "/usr/include/xxhash.h",
    "/usr/include/zmq.hpp",
)
LIBRDKAFKA_LICENCES = "share/doc/librdkafka/LICENSES.txt"
BUNDLED_FOLDER = "lib/shoal"
FALLBACK_FOLDER = "lib/shoal/fallback"


def output(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def needed(file):
    return [name for name in output("patchelf", "--print-needed", file).split() if not BASE.match(name)]


def closure(names, files, follows):
    """The names, and recursively what those of them need for which `follows` is true."""
    found, waiting = set(), list(names)
    while waiting:
        name = waiting.pop()
        if name not in found:
            found.add(name)
            waiting += needed(files[name]) if follows(name) else []
    return found


def set_search_path(file, bundled):
    """`bundled` is relative to the file. The loader expands $LIB to the distribution's library folder."""
    path = f"$ORIGIN/{bundled}:/usr/$LIB:$ORIGIN/{bundled}/fallback"
    subprocess.run(["patchelf", "--set-rpath", path, file], check=True)


def bundle(tree, built_program):
    """Returns the original files of the bundled copies, and those of the fallback copies."""
    program = tree / "bin/shoal"
    files = dict(re.findall(r"^\s*(\S+) => (/\S+)", output("ldd", built_program), re.M))
    own = closure(needed(program), files, follows=lambda name: not SYSTEM.match(name))
    everything = closure(own, files, follows=lambda name: True)
    (tree / FALLBACK_FOLDER).mkdir(parents=True)
    bundled = {name for name in own if not SYSTEM.match(name)}
    for name in everything:
        is_bundled = name in bundled
        copy = tree / (BUNDLED_FOLDER if is_bundled else FALLBACK_FOLDER) / name
        shutil.copyfile(files[name], copy)
        set_search_path(copy, "." if is_bundled else "..")
    set_search_path(program, f"../{BUNDLED_FOLDER}")
    return [files[name] for name in bundled], [files[name] for name in everything - bundled]


def packages_of(files):
    """The installed packages that own the files. dpkg may know a file with or without the prefix /usr."""
    real = {str(pathlib.Path(file).resolve()).removeprefix("/usr") for file in files}
    patterns = [prefix + file for file in real for prefix in ("", "/usr")]
    found = subprocess.run(["dpkg-query", "--search", *patterns], capture_output=True, text=True).stdout
    lines = re.findall(r"^([^:, \n]+).*: (/.*)$", found, re.M)
    owners = {file.removeprefix("/usr"): package for package, file in lines}
    if unknown := real - set(owners):
        raise SystemExit(f"package: no installed package has {', '.join(unknown)}, so the licence is unknown")
    return sorted(set(owners.values()))


def built_from_source(files):
    """{file: its licences} for a librdkafka that no package owns, which has them below its prefix."""
    built = {file: pathlib.Path(file).resolve().parents[1] / LIBRDKAFKA_LICENCES for file in files}
    return {file: text for file, text in built.items() if "/librdkafka.so" in file and text.exists()}


def licences(files):
    """(title, text) for the libraries' packages, and for the common licences to which those refer."""
    built = built_from_source(files)
    found = [("librdkafka", text.read_text(encoding="utf-8")) for text in built.values()]
    for package in packages_of([*set(files) - set(built), *COMPILED_IN]):
        source = output("dpkg-query", "--show", "--showformat=${source:Package}=${source:Version}\n", package)
        file = pathlib.Path("/usr/share/doc", package, "copyright")
        if not file.exists():
            raise SystemExit(f"package: {file} is missing: install {package} again, with its documentation")
        found.append((f"{package} (apt-get source {source.split()[0]})", file.read_text(encoding="utf-8")))
    for file in sorted(pathlib.Path("/usr/share/common-licenses").iterdir()):
        if any(re.search(rf"common-licenses/{re.escape(file.name)}(?![\w-])", text) for _, text in found):
            found.append((str(file), file.read_text(encoding="utf-8")))
    return found
