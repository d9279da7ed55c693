"""Headless Chromium, and the base of tests that look at the dashboard of a cluster in it."""

import os
import shutil
import time
import unittest

from cluster import SECONDS, Cluster, skip

try:
    from selenium import webdriver
    from selenium.common.exceptions import ElementClickInterceptedException, NoSuchElementException, StaleElementReferenceException
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.common.by import By
except ImportError:
    webdriver = None

# Even without a window Chromium renders its address bar's pop-ups, which takes two thirds of the processor time of its start.
QUIET = (
    "--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync "
    "--disable-dev-shm-usage --disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,PreloadTopChromeWebUI"
)


def require_browser():
    if webdriver is None:
        skip("this Python has no selenium")
    for program in ("chromium", "chromedriver"):
        if not shutil.which(program):
            skip(f"there is no {program}")


class Browser:
    """A context manager. Elements are named by CSS selectors, and what needs one waits for it. `driver` is selenium's."""

    def __enter__(self):
        require_browser()
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in QUIET.split() + (["--no-sandbox"] if os.geteuid() == 0 else []):
            options.add_argument(flag)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
        self.driver.set_page_load_timeout(SECONDS)
        self.driver.set_script_timeout(SECONDS)
        self.resize(1400)
        return self

    def __exit__(self, *_):
        self.driver.quit()

    def open(self, url):
        """Loads the page anew, also where the address differs from the last only behind its #."""
        self.driver.get("about:blank")
        self.driver.get(url)

    def resize(self, width, height=900):
        """In CSS pixels. A window cannot be made as narrow as a phone, so this is emulated."""
        metrics = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)

    def prefer(self, scheme):
        """The system's colour scheme: light or dark."""
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})

    def run(self, script, *arguments):
        """The body of a JavaScript function. A promise that it returns is awaited."""
        return self.driver.execute_script(script, *arguments)

    def until(self, value, what):
        """Waits until `value()` is true, and returns it. An element that is missing, or was moved or redrawn, is looked for again."""
        deadline = time.monotonic() + SECONDS
        while True:
            try:
                if found := value():
                    return found
            except (ElementClickInterceptedException, NoSuchElementException, StaleElementReferenceException):
                pass
            if time.monotonic() > deadline:
                raise AssertionError(f"{what} did not come; errors: {self.errors()}; the page says:\n{self.text()[:4000]}")
            time.sleep(0.1)

    def all(self, selector):
        return self.driver.find_elements(By.CSS_SELECTOR, selector)

    def find(self, selector, text=""):
        """The first visible element that holds the text."""
        script = (
            "return [...document.querySelectorAll(arguments[0])]"
            ".find((each) => each.getClientRects().length > 0 && each.textContent.includes(arguments[1]))"
        )
        return self.until(lambda: self.run(script, selector, text), f"{selector} {text}")

    def click(self, selector, text=""):
        def clicked():
            element = self.find(selector, text)
            self.run("arguments[0].scrollIntoView({block: 'center'})", element)  # at the screen's edge its middle may be outside
            element.click()
            return True

        self.until(clicked, f"a click on {selector} {text}")

    def type(self, selector, keys):
        """Replaces what the field holds."""
        field = self.find(selector)
        field.clear()
        field.send_keys(keys)

    def press(self, keys):
        """To whatever has the focus."""
        webdriver.ActionChains(self.driver).send_keys(keys).perform()

    def focused(self, selector):
        """Waits until such an element has the focus."""
        self.until(lambda: self.run("return document.activeElement.matches(arguments[0])", selector), f"the focus on {selector}")

    def texts(self, selector):
        """The text of each such element, all at one moment."""
        return self.run("return [...document.querySelectorAll(arguments[0])].map((each) => each.textContent)", selector)

    def text(self):
        """All that the page shows."""
        return self.run("return document.body.innerText")

    def wait_for_text(self, text):
        self.until(lambda: text in self.text(), f"the text {text!r}")

    def errors(self):
        """The console's errors since the last call: exceptions, breaches of the page's policy, and requests that failed."""
        return [entry["message"] for entry in self.driver.get_log("browser") if entry["level"] == "SEVERE"]

    def screenshot(self, file):
        self.driver.save_screenshot(str(file))


class DashboardTest(unittest.TestCase):
    """The tests of a class share `cluster` and `browser`. A test fails if it leaves an error in the console; `errors()` takes them out."""

    @classmethod
    def make_cluster(cls):
        return Cluster(3)

    @classmethod
    def setUpClass(cls):
        require_browser()
        cls.cluster = cls.enterClassContext(cls.make_cluster())
        cls.browser = cls.enterClassContext(Browser())

    def open(self, place="", node=0):
        """`place` follows the node's address: "#/jobs/1"."""
        self.browser.open(self.cluster.url(node) + place)

    def tearDown(self):
        self.browser.driver.get("about:blank")
        self.assertEqual(self.browser.errors(), [])
