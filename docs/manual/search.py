"""A Sphinx extension that gives static/ranking.js the text of every section."""

import json

from docutils import nodes
from sphinx.application import Sphinx


def read_text(section: nodes.section) -> str:
    """Return a section's heading and text on one line, without its subsections."""
    parts = [child.astext() for child in section.children if not isinstance(child, nodes.section)]
    return " ".join(" · ".join(parts).split())


def record_sections(app: Sphinx, tree: nodes.document) -> None:
    sections = {section["ids"][0]: read_text(section) for section in tree.findall(nodes.section)}
    app.env.metadata[app.env.docname]["sections"] = sections


def add_scripts(app: Sphinx, page: str, *_: object) -> None:
    if page == "search":
        sections = {name: facts["sections"] for name, facts in app.env.metadata.items()}
        script = f"const SECTIONS = {json.dumps(sections)};\n"
        (app.outdir / "_static/sections.js").write_text(script, encoding="utf-8")
        app.add_js_file("sections.js")
        app.add_js_file("ranking.js", loading_method="defer")  # after Sphinx defines Scorer


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", record_sections)
    app.connect("html-page-context", add_scripts)
