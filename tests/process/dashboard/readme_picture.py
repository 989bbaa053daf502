"""Makes the README's picture: the dashboard of the demo after two minutes, with both pipelines.

    ./dev build && /usr/bin/python3 -B tests/process/dashboard/readme_picture.py [--build DIR]

Needs Debian's chromium-driver, python3-selenium, python3-pil and fonts-inter.
"""

import argparse
import contextlib
import io
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "demo"))

from browser import Browser  # noqa: E402
from PIL import Image  # noqa: E402
from terminal import Terminal  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[3]


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/release")
    parser.add_argument("--rate", type=int, default=2_000, help="flights a second")
    options = parser.parse_args()
    build = options.build.resolve()
    command = [build / "shoal", "demo", "--rate", str(options.rate)]
    with Browser() as browser, contextlib.closing(Terminal(command)) as demo:
        url, address = demo.expect(r"dashboard: (http://(\S+)/ui/)").groups()
        demo.type("a")
        demo.expect("it runs on all hosts")
        canary = ["module", "load", build / "modules/aircraft-1.1.so", "--share", "5"]
        subprocess.run([build / "shoal", *canary, "--management", address], check=True)
        browser.emulate(1280, "light", scale=1.5)
        browser.open(f"{url}#/?by=work")
        while "last 2 min" not in browser.text():
            demo.expect(r"\rdone ")
        browser.wait_for("(5 %)")
        picture = Image.open(io.BytesIO(browser.picture())).convert("RGB")
        demo.type("q")
        demo.expect("nothing is left behind")
    picture.quantize(256, Image.Quantize.MEDIANCUT).save(ROOT / "docs/dashboard.png", optimize=True)


if __name__ == "__main__":
    main()
