"""A Sphinx extension that takes the navigation from the tables of the index, docs/README.md."""

import posixpath
import re
from collections import defaultdict
from pathlib import Path

from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment
from sphinx.util import logging

INDEX = "docs/README"
PAGE_LINK = re.compile(r"\[([^]]+)\]\(([^):#]+)\.md\)")

logger = logging.getLogger(__name__)


def read_index(root: Path) -> dict[str, dict[str, str]]:
    """Return the groups of the index by caption, each with the titles of its pages by name.

    A heading begins a group. A row whose first cell names a topic, not a page, is its own group.
    """
    groups: dict[str, dict[str, str]] = defaultdict(dict)
    heading = ""
    for line in (root / f"{INDEX}.md").read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            heading = line.removeprefix("## ")
        elif line.startswith("|"):
            topic = line.split("|")[1].strip()
            caption = heading if PAGE_LINK.search(topic) else f"{heading}: {topic}"
            for title, path in PAGE_LINK.findall(line):
                groups[caption][posixpath.normpath(f"docs/{path}")] = title
    return groups


def write_toctree(caption: str, pages: dict[str, str]) -> str:
    options = [":hidden:", f":caption: {caption}"] if caption else [":hidden:"]
    entries = [f"{title} <{page}>" for page, title in pages.items()]
    return "\n".join(["", "```{toctree}", *options, "", *entries, "```", ""])


def append_navigation(app: Sphinx, page: str, source: list[str]) -> None:
    if page == app.config.root_doc:
        groups = {"": {INDEX: "The manual"}} | read_index(app.srcdir)
        source[0] += "".join(write_toctree(caption, pages) for caption, pages in groups.items())


def report_unlisted_pages(app: Sphinx, env: BuildEnvironment) -> None:
    listed = {INDEX}.union(*read_index(app.srcdir).values())
    for page in sorted(env.found_docs - listed):
        # Sphinx's own warning would ask for a toctree, and also for pages outside docs/.
        env.metadata[page]["orphan"] = True
        if page.startswith("docs/"):
            logger.warning(f"the index omits this page; add it to {INDEX}.md", location=page)


def setup(app: Sphinx) -> None:
    app.connect("source-read", append_navigation)
    app.connect("env-updated", report_unlisted_pages)
