"""Gives each viewer an app of its own, in a folder of its own."""

import os
import re
import shutil
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory

from playground.folders import DATA_VARIABLE, data_folder
from playground.web.links import Link, names_target
from playground.web.server.child import AppProcess, ChildFailed, run_child
from playground.web.server.viewer import Viewer, run_until_first
from playground.web.shared import SharedFiles

MAX_FOLDERS = 500
"""Folders of visitors that are kept; those that were unused for the longest go first."""

MAX_DOWNLOADS = 50
"""Files that may wait for their download."""

RELAYED_KINDS = ("place", "keys", "copy", "link")
"""The app's messages that the page gets unchanged."""


class Visitors:
    def __init__(self, name: str, shared: SharedFiles) -> None:
        """`name` is what a visitor gets without a link."""
        self._first = Link(name).suffix()
        self._shared = shared
        self._present: list[Path] = []  # the folder of each connected viewer
        self.downloads: OrderedDict[str, tuple[str, str]] = OrderedDict()
        """The name and text of each file, by an unguessable key."""

    async def serve(self, viewer: Viewer) -> None:
        """Return when the viewer has left.  Raises ChildFailed."""
        link = viewer.query.get("link", "")
        # A page that is reloaded sends "resumed". If its link names nothing, it may have been at
        # the menu, so only a new arrival is sent to the default.
        if not names_target(link) and "resumed" not in viewer.query:
            link = f"{self._first}&{link.removeprefix('?')}"
        arrival = {
            "width": viewer.width,
            "height": viewer.height,
            "link": link,
            "journal": viewer.query.get("journal", ""),
        }
        start = {"arrival": arrival, "listed": self._shared.listed, "files": [*self._shared.files]}
        with self._open_home(viewer.query.get("visitor", "")) as home:
            environment = {DATA_VARIABLE: str(home / "data")}
            async with run_child("visitor", start, home / "files", environment) as child:
                await run_until_first(
                    self._relay_to_app(viewer, child), self._relay_to_page(child, viewer)
                )

    async def _relay_to_app(self, viewer: Viewer, child: AppProcess) -> None:
        async for kind, value in viewer.messages():
            await child.send(kind, value)

    async def _relay_to_page(self, child: AppProcess, viewer: Viewer) -> None:
        async for kind, value in child.messages():
            if kind == "output":
                await viewer.socket.send_bytes(value.encode(errors="replace"))
            elif kind == "download":
                key = os.urandom(16).hex()
                self.downloads[key] = value["name"], value["text"]
                if len(self.downloads) > MAX_DOWNLOADS:
                    self.downloads.popitem(last=False)
                await viewer.send("deliver_file_start", key)
            elif kind in RELAYED_KINDS:
                await viewer.send(kind, value)

    @contextmanager
    def _open_home(self, token: str) -> Iterator[Path]:
        """Yield the folder of the browser with this secret token; a temporary one without."""
        with TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
            root = data_folder().absolute() / "visitors"
            home = root / sha256(token.encode()).hexdigest()[:32] if token else Path(temporary)
            try:
                (home / "files").mkdir(parents=True, exist_ok=True)
                home.chmod(0o700)
                os.utime(home)
                self._shared.copy_to(home / "files")
            except OSError as error:
                raise ChildFailed(f"{error.filename} can't be used: {error.strerror}") from None
            self._present.append(home)
            try:
                self._prune(root)
                yield home
            finally:
                self._present.remove(home)

    def _prune(self, root: Path) -> None:
        """Delete the visitors' folders beyond the `MAX_FOLDERS` most recent, unless in use."""
        with suppress(OSError):
            homes = [home for home in root.iterdir() if re.fullmatch("[0-9a-f]{32}", home.name)]
            for home in sorted(homes, key=lambda home: home.stat().st_mtime)[:-MAX_FOLDERS]:
                if home not in self._present:
                    shutil.rmtree(home)
