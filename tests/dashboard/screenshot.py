#!/usr/bin/env python3
"""Takes the manual's dashboard.png anew, in about three minutes: the job "shop" of tests/jobs/troubles.cpp, rescaled and then slow.

Reduced to 256 colours, the picture has a third of the size.
"""

from pathlib import Path

import looks
from browser import Browser
from troubles import Stage

PICTURE = Path(__file__).resolve().parents[2] / "deploy/manual/operations/dashboard.png"
WIDTH = 1280


def main():
    with Stage(1) as stage:
        job = stage.program("shop")

        def state():
            return stage.api(f"/jobs/{job}")

        stage.until(lambda: state()["records_read"] > 8000, "a first stretch of history")
        stage.api(f"/jobs/{job}/changes", {"parallelism": 2})
        stage.until(lambda: state()["health"].get("cause") == "slow_calls", "the slow calls")
        stage.until(lambda: state()["rates"]["lag"]["seconds"] > 45, "a lag")
        with Browser() as browser:
            browser.resize(WIDTH, 2000)
            browser.prefer("light")
            browser.open(f"{stage.url()}#/jobs/{job}")
            events = browser.find(".events").rect
            browser.resize(WIDTH, int(events["y"] + events["height"]) + 24)
            browser.driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
            browser.run(looks.SETTLED)
            browser.screenshot(PICTURE)


if __name__ == "__main__":
    main()
