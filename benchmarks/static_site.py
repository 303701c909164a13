"""`python -m benchmarks.static_site [RUNS]`: the site's first screen, against Pyodide's own start.

Both are timed from the request of the page, in turns, in new profiles of headless Chromium.  The
baseline is Pyodide as npm ships it, in a worker, until it has evaluated one expression.
"""

import sys
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from benchmarks.measure import HEADING, Figure
from playground.web.shared import SharedFiles
from playground.web.site import runtime
from playground.web.site.build import build, read_npm_package, write_all
from tests.web.browser import PATIENCE, chromium, hosting

TARGET = 1.6
PAGES = {"menu": "", "px_duel": "?open=px_duel"}

BASELINE = {
    "index.html": b"""<div id="cover"></div><script>
        new Worker("worker.js", {type: "module"}).onmessage = () => cover.hidden = true</script>""",
    "worker.js": b"""import { loadPyodide } from "./pyodide.mjs";
        postMessage((await loadPyodide()).runPython("1 + 1"));""",
}

STOPWATCH = """window.shown = new Promise((resolve) => new MutationObserver(
    () => document.getElementById("cover")?.hidden && resolve(performance.now())
).observe(document, {subtree: true, attributeFilter: ["hidden"]}))"""


def seconds(browser: Any, address: str) -> float:
    context = browser.new_context(viewport={"width": 1300, "height": 760})
    page = context.new_page()
    page.add_init_script(STOPWATCH)
    page.goto(address, timeout=PATIENCE)
    milliseconds = float(page.evaluate("window.shown"))
    context.close()
    return milliseconds / 1000


def main(runs: int = 5) -> int:
    with TemporaryDirectory() as folder:
        size = build(Path(folder, "site"), SharedFiles(), print)
        write_all(Path(folder, "baseline"), read_npm_package(runtime.PYODIDE) | BASELINE)
        print(f"The site has {size / 1e6:.1f} MB.  Wall time, median of {runs}.\n\n{HEADING}")
        paths = {"baseline": "baseline/"} | {name: f"site/{link}" for name, link in PAGES.items()}
        with hosting(Path(folder), typed=True) as address, chromium() as browser:
            seconds(browser, f"{address}baseline/")  # the browser's own first start
            rounds = [
                {name: seconds(browser, address + path) for name, path in paths.items()}
                for _ in range(runs)
            ]
    figures = [
        Figure(
            f"first screen: {name}",
            f"{median(each[name] for each in rounds):.1f} s",
            f"{median(each['baseline'] for each in rounds):.1f} s",
            median(each[name] / each["baseline"] for each in rounds),
            TARGET,
        )
        for name in PAGES
    ]
    print(*figures, sep="\n")
    return not all(figure.met for figure in figures)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:2])))
