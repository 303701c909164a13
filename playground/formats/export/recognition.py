"""Recognises exported files by their first lines, so that an export overwrites no other file."""

from __future__ import annotations

import re

_HEADER_PATTERNS = {
    "svg": r'<svg .* role="img">\n  <title>.*\n  <style>',
    "text": r"(.+\n)? {5,}\S.*\n( .*[\u2500-\u25ff]| +1 .*[✖✂☠‖‶×]|\n|$)",
    "mermaid": r'---\ntitle: ".*\n---\nsequenceDiagram\n',
    "cast": r'\{"version": 2, "width": \d+, "height": \d+, "title"',
    "json": r'\{\s*"(scenario|script)": "[^"]*",\s*"(protocol|verdict)"',
    "itf": r'\{\n "#meta": \{\s*"format": "ITF",\s*"description"',
    "tla": r"---- MODULE .*\nEXTENDS .*\n\nTrace == ",
    "shiviz": r"\(\?<host>",
    "jepsen": r"(; each value .*\n)?\{:index 0, :process \d+, :type :invoke, :f :\w+, :value ",
}
"""For each format, a pattern for the beginning of what its writer produces.

That of "text" is an optional first line, the indented names of the nodes, and then a row with
box-drawing characters, a blank line or the end of the file. The text of a fault may cover all
lifelines, so its symbol counts too.
"""


def is_export(source: str) -> bool:
    return any(re.match(beginning, source) for beginning in _HEADER_PATTERNS.values())
