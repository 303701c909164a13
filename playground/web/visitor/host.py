"""A visitor's surroundings: one folder, which is the working directory, and downloads."""

from collections.abc import Sequence
from contextlib import suppress
from itertools import chain, count
from pathlib import Path

from playground.catalog import comparisons, course, courses, scenario
from playground.catalog.comparison import load as load_comparison
from playground.files.encodings import read_text
from playground.files.writing import write_folder
from playground.player.host import Host
from playground.text.errors import BadInput
from playground.web.visitor.page import WebPage
from playground.web.visitor.stored_work import relocate_source

SHARED_FAMILY = "this class"
OWN_FAMILY = "yours"
"""The menu families of the lecturer's files and of the visitor's."""

MAX_UPLOAD_BYTES = 1_000_000
MAX_FILES = 200
"""Files that a visitor may keep."""


class VisitorHost(Host):
    hidden = frozenset({"quit", "reload", "narrate", "notes"})
    reload_advice = "reload the page"

    def __init__(self, page: WebPage, listed: Sequence[str], shared: Sequence[str]) -> None:
        """`shared` are the lecturer's files, of which the menu shows those that are `listed`."""
        self._page = page
        self.listed = tuple(listed)
        self.shared = (*listed, *sorted({*shared} - {*listed}))

    def own_files(self) -> list[str]:
        names = (path.name for path in Path().iterdir() if path.suffix.lower() == ".toml")
        return sorted(name for name in names if name not in self.shared)

    def files(self) -> dict[str, str]:
        own = dict.fromkeys(self.own_files(), OWN_FAMILY)
        return dict.fromkeys(self.listed, SHARED_FAMILY) | own

    def check_save(self, path: Path) -> None:
        if path.parent != Path() or path.drive or not path.name.isprintable():
            raise BadInput("give a file name without a folder; your browser downloads the file")
        if path.name.lower() in map(str.lower, self.shared):
            raise BadInput(f"{path} belongs to the class; choose another name")
        if len(own := self.own_files()) >= MAX_FILES and path.name not in own:
            raise BadInput(f"you have {MAX_FILES} files here already; replace one of them")

    def announce_save(self, path: Path) -> str:
        self._page.download(path.name, read_text(path))
        return f"downloaded {path.name}; it is also in the menu, under {OWN_FAMILY}"

    def announce_report(self, path: Path) -> str:
        return "a report was saved on the server"

    def announce_copy(self, what: str) -> str:
        return f"asked the browser to copy {what}"

    def upload(self, name: str, content: bytes) -> str:
        """Keep an uploaded file and return its name, which replaces no other.  Raises BadInput."""
        given = Path(Path(name).name)
        if given.suffix.lower() != ".toml":
            raise BadInput(f"{given} is not a scenario; only .toml files can be opened here")
        if len(content) > MAX_UPLOAD_BYTES:
            raise BadInput(f"{given} is larger than {MAX_UPLOAD_BYTES // 10**6} MB")
        with suppress(UnicodeError):  # it may have been saved before the class's files moved
            content = relocate_source(content.decode(), self.shared).encode()
        paths = chain([given], (given.with_stem(f"{given.stem}_{n}") for n in count(2)))
        # The first name that is free, or that this very file has from an earlier upload.
        path = next(p for p in paths if not p.exists() or p.read_bytes() == content)
        if not path.exists():
            self.check_save(path)
            write_folder(Path(), {path.name: content})
            try:
                _validate_file(path)
            except BadInput:
                path.unlink()
                raise
        return path.name


def _validate_file(path: Path) -> None:
    """Raise BadInput unless the file is a scenario, a comparison or a course."""
    if comparisons.exists(str(path)):
        load_comparison(path, [])
    elif courses.exists(str(path)):
        course.load(path)
    else:
        scenario.load(path)
