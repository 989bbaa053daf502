"""Makes the README's picture: the dashboard of three real hosts, two minutes into a replay of flights.

    ./dev build && /usr/bin/python3 -B tests/process/dashboard/readme_picture.py [--build DIR]

Needs Debian's chromium-driver, python3-selenium, python3-pil and fonts-inter.
"""

import argparse
import io
import os
import pathlib

from PIL import Image

ROOT = pathlib.Path(__file__).resolve().parents[3]


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/release")
    parser.add_argument("--rate", type=int, default=2_000, help="flights a second")
    options = parser.parse_args()
    build = options.build.resolve()
    os.environ["SHOAL_BINARY"] = str(build / "shoal")
    os.environ["SHOAL_AIRCRAFT_MODULE"] = str(build / "modules/aircraft.so")
    os.environ["SHOAL_REPLACEMENT_MODULE"] = str(build / "modules/aircraft-1.1.so")
    from browser import Browser
    from flights_cluster import FlightsCluster

    with FlightsCluster(partitions=24) as cluster, Browser() as browser:
        first, *_ = cluster.start()
        cluster.feed(options.rate)
        browser.emulate(1120, "light", scale=1.5)
        browser.open(f"http://127.0.0.1:{first.port}/ui/#/?by=work", "last 1 min")
        cluster.start_canary()
        browser.wait_for("last 2 min", "(5 %)", "No issues")
        picture = Image.open(io.BytesIO(browser.picture())).convert("RGB")
    picture.quantize(256, Image.Quantize.MEDIANCUT).save(ROOT / "docs/dashboard.png", optimize=True)


if __name__ == "__main__":
    main()
