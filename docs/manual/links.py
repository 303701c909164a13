"""A Sphinx extension that makes links behave as on a code host.

A heading has the anchor that GitHub gives it, a link to a source file shows that file, and any
other relative link is reported.
"""

import html
import posixpath
from collections.abc import Iterator
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.highlighting import PygmentsBridge
from sphinx.transforms import SphinxTransform
from sphinx.util import logging
from sphinx.util.osutil import relative_uri

logger = logging.getLogger(__name__)


class HostAnchors(SphinxTransform):
    """Replace the identifiers of docutils, such as `id1` for "0.3.0", by GitHub's: `030`."""

    default_priority = 750  # after MyST has added GitHub's, and before it resolves links

    def apply(self, **_: Any) -> None:
        headings = self.env.metadata[self.env.docname]["myst_slugs"]
        for section in self.document.findall(nodes.section):
            if anchor := section.get("slug"):
                line, _, title = headings[anchor]
                headings[anchor] = (line, anchor, title)
                section["ids"] = [anchor]
                self.document.ids[anchor] = section


def report_unresolved_links(app: Sphinx, tree: nodes.document) -> None:
    """Report links to no file or heading. Sphinx would try them as names, such as `#search`."""
    for link in list(tree.findall(addnodes.pending_xref)):
        if link["refdomain"] is None:
            logger.warning(f"no such file or heading: {link['reftarget']}", location=link)
            link.replace_self(link.children)


def link_to_listings(app: Sphinx, tree: nodes.document) -> None:
    """Point each link to a source file at a page that shows it, in place of a download."""
    page = app.env.docname
    for link in list(tree.findall(addnodes.download_reference)):
        path = posixpath.normpath(posixpath.join(posixpath.dirname(page), link["reftarget"]))
        if path.startswith(("../", "/")):
            logger.warning(f"{link['reftarget']} is not a path in the repository", location=link)
        elif not path.startswith("docs/images/"):
            app.env.metadata[page].setdefault("listings", set()).add(path)
            address = relative_uri(page, f"{path}.html")
            link.replace_self(
                nodes.reference("", "", *link.children, refuri=address, internal=True)
            )


def collect_listings(app: Sphinx) -> Iterator[tuple[str, dict[str, str], str]]:
    paths = {path for facts in app.env.metadata.values() for path in facts.get("listings", ())}
    for path in sorted(paths):
        file = app.srcdir / path
        language = {".py": "python", ".toml": "toml"}.get(file.suffix, "none")
        code = PygmentsBridge().highlight_block(file.read_text(encoding="utf-8"), language)
        title = html.escape(path)
        yield path, {"title": title, "body": f"<h1>{title}</h1>{code}"}, "page.html"


def setup(app: Sphinx) -> None:
    app.add_transform(HostAnchors)
    app.connect("doctree-read", report_unresolved_links)
    app.connect("doctree-read", link_to_listings, priority=400)  # before Sphinx collects downloads
    app.connect("html-collect-pages", collect_listings)
