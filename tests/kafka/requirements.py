"""What tests with a real broker need of this machine: Java, the Kafka jars (by Maven), a Python client."""

import fcntl
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

HERE = pathlib.Path(__file__).resolve().parent
# With 4.3 and 4.4, a restart of a broker can leave transactions hanging (see test_lost_markers.py).
KAFKA_VERSION = os.environ.get("SHOAL_TEST_KAFKA", "4.2.2")
JARS = HERE.parents[1] / "build" / f"kafka-{KAFKA_VERSION}"
SKIPPED = 77
KAFKA_TOOLS = f"kafka-tools:{KAFKA_VERSION}"


class Missing(Exception):
    """Something that this machine lacks; the text says what."""


def jars():
    """The folder of the broker's jars, fetched once for all suites and programs. Raises Missing."""
    JARS.mkdir(parents=True, exist_ok=True)
    with open(JARS / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        wanted = (HERE / "pom.xml").read_text(encoding="utf-8")
        complete = JARS / "complete"
        if complete.exists() and complete.read_text(encoding="utf-8") == wanted:
            return JARS
        fetch()
        complete.write_text(wanted, encoding="utf-8")
    return JARS


def fetch():
    for old in (*JARS.glob("*.jar"), *JARS.glob("*.jsa")):
        old.unlink()
    command = ["mvn", "-q", "-B", "-f", str(HERE / "pom.xml"), "dependency:copy-dependencies"]
    command.append(f"-Dkafka.version={KAFKA_VERSION}")
    done = subprocess.run([*command, f"-DoutputDirectory={JARS}"], capture_output=True, text=True)
    if done.returncode != 0:
        raise Missing("Maven could not fetch the Kafka broker: " + (done.stdout + done.stderr).strip()[-500:])


def fetched(name, command):
    """The folder build/NAME, which `command(folder)` fills once. Raises Missing."""
    folder = JARS.with_name(name)
    with open(folder.with_name(name + ".lock"), "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (folder / "complete").exists():
            return folder
        words = command(folder)
        if shutil.which(words[0]) is None:
            raise Missing(f"there is no {words[0]} here to fetch {name}")
        shutil.rmtree(folder, ignore_errors=True)
        done = subprocess.run(words, capture_output=True, text=True)
        if done.returncode != 0:
            raise Missing(f"{words[0]} could not fetch {name}: " + (done.stdout + done.stderr).strip()[-500:])
        (folder / "complete").touch()
    return folder


def from_conda_forge(name, *packages):
    """The folder of the packages' programs, below build/NAME. Raises Missing."""
    words = ["micromamba", "create", "-y", "--override-channels", "-c", "conda-forge", *packages]
    return fetched(name, lambda folder: [*words, "--prefix", folder]) / "bin"


def tools_jar():
    """Kafka's command-line tools. The ones that the tests run need only the broker's jars. Raises Missing."""
    name = KAFKA_TOOLS.replace(":", "-")
    words = ["mvn", "-q", "-B", "dependency:copy", f"-Dartifact=org.apache.kafka:{KAFKA_TOOLS}"]
    return fetched(name, lambda folder: [*words, f"-DoutputDirectory={folder}"]) / f"{name}.jar"


def or_skip(needs):
    """The result of `needs()`. Skips the test where something is missing, but fails where CI=true."""
    try:
        return needs()
    except Missing as missing:
        if os.environ.get("CI") == "true":
            raise
        raise unittest.SkipTest(str(missing)) from None


def check():
    """Raises Missing where a broker cannot be had here."""
    for program in ("java", "mvn"):
        if shutil.which(program) is None:
            raise Missing(f"there is no {program} here (./dev test installs it)")
    try:
        import confluent_kafka  # noqa: F401
    except ImportError as error:
        raise Missing("there is no python3-confluent-kafka here (./dev test installs it)") from error
    jars()
    tools_jar()


def main_guard(main, needs=check):
    """Runs a test program: exit 77 (skipped) where something is missing, but 1 where CI=true."""
    try:
        needs()
    except Missing as missing:
        print(f"skipped: {missing}", flush=True)
        sys.exit(1 if os.environ.get("CI") == "true" else SKIPPED)
    main()
