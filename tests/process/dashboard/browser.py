"""Headless Chromium for the dashboard: waits for text, saves pictures, and audits accessibility."""

import base64
import os
import pathlib
import shutil
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "kafka"))

from requirements import Missing, fetched  # noqa: E402
from waiting import wait_until  # noqa: E402

AXE = "axe-core@4.14.2"
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync"]
FLAGS += ["--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage"]
FLAGS += ["--hide-scrollbars", "--no-proxy-server", "--ignore-certificate-errors", "--disable-lcd-text"]
SECONDS = 120
AUDIT = """
axe.run().then(({violations}) => arguments[0](violations.flatMap(
  ({id, nodes}) => nodes.map((node) => `${id}: ${node.html.slice(0, 200)} ${node.failureSummary}`))));
"""


def check_browser():
    """Raises Missing."""
    try:
        import selenium  # noqa: F401
    except ImportError as error:
        raise Missing("there is no python3-selenium here (./dev test --gate installs it)") from error
    for program in ("chromium", "chromedriver"):
        if shutil.which(program) is None:
            raise Missing(f"there is no {program} here (it is in Debian's chromium-driver)")


def axe_script():
    """The text of axe-core, which is installed below build/. Raises Missing."""
    words = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", AXE, "--prefix"]
    folder = fetched(AXE.replace("@", "-"), lambda folder: [*words, str(folder)])
    return (folder / "node_modules/axe-core/axe.min.js").read_text(encoding="utf-8")


class Browser:
    def __init__(self):
        from selenium import webdriver
        from selenium.webdriver.chrome.service import Service

        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        for flag in FLAGS + (["--no-sandbox"] if os.geteuid() == 0 else []):
            options.add_argument(flag)
        self.driver = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
        self.driver.set_script_timeout(SECONDS)
        self.run = self.driver.execute_script
        self.emulate(1280, "light")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.driver.quit()

    def devtools(self, command, **parameters):
        return self.driver.execute_cdp_cmd(command, parameters)

    def emulate(self, width, scheme, scale=1):
        """`scheme` is light or dark."""
        metrics = {"width": width, "height": 720, "deviceScaleFactor": scale, "mobile": False}
        self.devtools("Emulation.setDeviceMetricsOverride", **metrics)
        features = [{"name": "prefers-color-scheme", "value": scheme}]
        self.devtools("Emulation.setEmulatedMedia", features=features)
        self.driver.execute_async_script("requestAnimationFrame(() => requestAnimationFrame(arguments[0]))")

    def open(self, url, *texts):
        self.driver.get(url)
        self.wait_for(*texts)

    def text(self):
        return self.run("return document.body.innerText")

    def wait_for(self, *texts):
        """Waits until the page has loaded its parts, and shows all these texts."""

        def shows():
            shown = self.text()
            return all(text in shown for text in texts) and "Loading…" not in shown

        wait_until(shows, lambda: f"the page shows {texts}:\n{self.text()}\n{self.errors()}", SECONDS, 0.1)

    def find(self, selector):
        return self.driver.find_element("css selector", selector)

    def texts(self, selector):
        script = "return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent)"
        return [" ".join(text.split()) for text in self.run(script, selector)]

    def press(self, button):
        self.driver.find_element("xpath", f"//button[.='{button}']").send_keys(" ")

    def actions(self):
        from selenium.webdriver import ActionChains

        return ActionChains(self.driver)

    def type(self, keys):
        self.actions().send_keys(keys).perform()

    def errors(self):
        """What the console got since the last call, except for failed calls of the API."""
        entries = [(one["source"], one["message"]) for one in self.driver.get_log("browser")]
        return [message for source, message in entries if source != "network" or "/v1/" not in message]

    def picture(self):
        """The whole page, as PNG."""
        width, height = self.run("return [innerWidth, document.documentElement.scrollHeight]")
        clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
        shot = self.devtools("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)
        return base64.b64decode(shot["data"])

    def audit(self):
        """What axe-core objects to, and whether the page is wider than the window."""
        if not self.run("return 'axe' in window"):
            self.run(axe_script())
        is_too_wide = self.run("return document.documentElement.scrollWidth > innerWidth")
        return self.driver.execute_async_script(AUDIT) + ["the page scrolls sideways"] * is_too_wide
