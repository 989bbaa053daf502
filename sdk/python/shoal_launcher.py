"""The wheel's `shoal` command, which tells the host's program which Python to embed, and executes it.

It is outside the package, because importing that would slow down every command.
"""

import os
import signal
import sys
import sysconfig


def variables(package: str) -> dict[str, str]:
    """Return the variables with which a host embeds this interpreter and the package in that directory."""
    library = f"libpython{sysconfig.get_config_var('LDVERSION')}"
    file = f"{library}.so.1.0"
    # A relocated Python may still name the directory in which it was built.
    paths = [f"{sys.base_prefix}/lib/{file}", f"{sysconfig.get_config_var('LIBDIR')}/{file}"]
    return {
        "PYSHOAL_PROGRAM": sys.executable,
        "PYSHOAL_LIBRARY": next(filter(os.path.exists, paths), paths[-1]),
        "PYSHOAL_LIBRARY_PACKAGE": library,
        "PYSHOAL_BRIDGE": f"{package}/_bridge.abi3.so",
    }


def conda_variables(program: str) -> dict[str, str]:
    """Return the variables with which the program uses the OpenSSL and libstdc++ of a conda environment.

    A process has only one copy of each, and conda's extension modules need newer ones than most systems have.
    """
    found: dict[str, str] = {}
    # A copy of an environment may lack conda-meta.
    is_conda_build = "-conda" in (sysconfig.get_config_var("HOST_GNU_TYPE") or "")
    if is_conda_build or os.path.isdir(f"{sys.base_prefix}/conda-meta"):
        import subprocess

        for names in (["libcrypto.so.3", "libssl.so.3"], ["libgcc_s.so.1", "libstdc++.so.6"]):
            paths = [f"{sys.base_prefix}/lib/{name}" for name in names]
            wanted = {"LD_PRELOAD": " ".join([(os.environ | found).get("LD_PRELOAD", ""), *paths])}
            # The loader complains if a library is missing, or too old for the program.
            trial = subprocess.run([program, "--version"], env=os.environ | wanted, capture_output=True)
            if trial.returncode == 0 and not trial.stderr:
                found = wanted
    return found


def main() -> None:
    """Replace this process with the host's program."""
    package = os.path.join(os.path.dirname(os.path.abspath(__file__)), "shoal")
    # Python ignores these signals, which the program would inherit.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    program = f"{package}/host/bin/shoal"
    os.execve(program, ["shoal", *sys.argv[1:]], os.environ | variables(package) | conda_variables(program))
