"""Runs the app once while the site is built, under the Python that browsers will run.

That checks the lecturer's files, takes the picture that is shown during the start, and reveals
which modules are worth compiling: compiling them in the browser would double the wait.
"""

import importlib.util
import json
import marshal
import os
import re
import sys
import zipfile
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from types import ModuleType

from playground import lazy
from playground.config import Config
from playground.player import host as hosts
from playground.text.errors import BadInput
from playground.web import shared
from playground.web.visitor.app import VisitorApp
from playground.web.visitor.page import Arrival, WebPage
from playground.web.wasm.main import BrowserHost
from playground.web.wasm.paths import FILES_FOLDER, MANIFEST, PACKAGES, STANDARD_LIBRARY

PICTURE_ARRIVAL = Arrival(130, 36, "?open=px_duel")
OWN_PACKAGES = ("playground", "protocols")

UNCHECKED_PYC_HEADER = (1).to_bytes(4, "little") + bytes(8)
"""The header of bytecode that is used without comparing it with its source (PEP 552)."""


async def rehearse(out: str) -> str:
    """Write `picture.svg` and the folder `bytecode` into `out`; return what is wrong, or ""."""
    manifest = json.loads(Path(MANIFEST).read_text(encoding="utf-8"))
    os.chdir(FILES_FOLDER)
    for name in manifest["listed"]:
        try:
            shared.check(name)
        except BadInput as error:
            return f"{name} does not work in a browser: {error}"
    Path(out, "picture.svg").write_text(await _render_picture(manifest), encoding="utf-8")
    for _ in lazy.load():  # imports the modules that the first screen has put off
        pass
    import_module("playground.web.wasm.searcher")
    for name, bytecode in _compile_modules():
        path = Path(out, "bytecode", name.lstrip("/"))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(bytecode)
    return ""


async def _render_picture(manifest: dict[str, list[str]]) -> str:
    page = WebPage(lambda *_: None, PICTURE_ARRIVAL)
    host = BrowserHost(page, manifest)
    hosts.current = host
    app = VisitorApp(page, host, Config())
    async with app.run_test(size=(PICTURE_ARRIVAL.width, PICTURE_ARRIVAL.height)) as pilot:
        await pilot.pause()
        svg = app.export_screenshot(title=app.TITLE, simplify=True)
        await pilot.press("ctrl+p")  # so that the command palette's modules are imported, too
    return re.sub(r"@font-face\s*{[^}]*}", "", svg)  # Rich takes its font from another host


def _compile_modules() -> Iterator[tuple[str, bytes]]:
    """Yield the path and the bytecode of each imported module.

    Ours goes into `__pycache__`, since the app shows the source of handlers.  That of libraries
    lies beside their source, which it replaces.
    """
    with zipfile.ZipFile(STANDARD_LIBRARY) as library:
        for name, module in sorted(sys.modules.items()):
            file = _find_source_file(module)
            if file.startswith(PACKAGES):
                source = Path(file).read_bytes()
            elif file.startswith(STANDARD_LIBRARY):
                source = library.read(file.removeprefix(f"{STANDARD_LIBRARY}/"))
            else:
                continue
            is_ours = name.partition(".")[0] in OWN_PACKAGES
            # Level 2 drops docstrings, from which Pyodide builds its own interface.
            level = 0 if is_ours or "pyodide" in name else 2
            code = compile(source, file, "exec", dont_inherit=True, optimize=level)
            path = importlib.util.cache_from_source(file) if is_ours else f"{file}c"
            yield path, importlib.util.MAGIC_NUMBER + UNCHECKED_PYC_HEADER + marshal.dumps(code)


def _find_source_file(module: object) -> str:
    """Return the .py file of a plain module, or "". `sys.modules` also holds other objects."""
    if type(module) is not ModuleType:
        return ""
    file = vars(module).get("__file__") or ""
    return file if file.endswith(".py") else ""
