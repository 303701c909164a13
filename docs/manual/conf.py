"""Sphinx's settings. The source folder is the whole repository, because links leave docs/."""

from playground import __version__

project = "Protocol Playground"
release = __version__
extensions = [
    "myst_parser",
    "sphinx_reredirects",
    "docs.manual.navigation",
    "docs.manual.links",
    "docs.manual.search",
]

root_doc = "README"
include_patterns = [
    "README.md",
    "CONTRIBUTING.md",
    "CHANGELOG*.md",
    "docs/*.md",
    "benchmarks/README.md",
    "protocols/README.md",
    "tests/README.md",
]
exclude_patterns = [".*", "build"]  # only spares the walk through them

# Released pages that were merged into others. A target has no anchor, since the link's is added.
redirects = {
    "docs/choosing": "search.html",
    "docs/compatibility": "upgrading.html",
    "docs/counterexamples": "why.html",
    "docs/formats": "slides.html",
    "docs/fuzz_engine": "fuzzing.html",
    "docs/maelstrom": "program_reference.html",
    "docs/progress": "screen.html",
    "docs/schedules": "verdicts.html",
}

# A page reads as it does on a code host: CommonMark with tables, and nothing of MyST's own.
myst_disable_syntax = ["myst_role", "myst_target", "myst_line_comment", "myst_block_break"]
myst_heading_anchors = 6
smartquotes = False  # they would turn --states into a dash
highlight_language = "none"
suppress_warnings = ["misc.highlighting_failure"]  # such a block is shown without colors

html_theme = "furo"
html_title = f"{project} {release}"
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_extra_path = ["index.html"]
html_copy_source = False
html_show_copyright = False
html_use_index = False
html_show_search_summary = False  # static/ranking.js makes the excerpts
