"""Reads the numbered rules in a protocol's docstring:

Rules    1. The first rule,
            and its continuation.
         2. The second rule.

Authors lay this out in many ways, which are all accepted. The heading may be written as in Markdown
or be underlined, and the list may be indented or flush with the heading. The section ends at the
next heading, or at text on the margin that neither introduces the list nor continues a rule.
"""

import re
from collections.abc import Sequence
from itertools import takewhile
from typing import NamedTuple

RULES_LABEL = "Rules"

_HEADING = re.compile(
    rf"(?:#+ *)?[*_]*{RULES_LABEL}[*_]*(?:[:.][*_]*|(?=\s\s|\s*$|\s\(?\d)) *", re.IGNORECASE
)
"""The heading, as in "## Rules", "**Rules:**" or "Rules  1.", but not "Rules are ..."."""

_UNDERLINE = re.compile(r"\s*[-=~]{3,}\s*")

_NUMBER = re.compile(r"(?P<indent>\s*)\(?(?P<number>\d{1,3})(?:[.)](?!\d)|:(?=\s))\s*")
"""The number of a rule, as in "1.", "1)", "(1)" or "1:", but not "1.5"."""

_NEXT_LABEL = re.compile(r"#|\*\*\w+[:.]?\*\*|[A-Z]\w*(?::|\s\s|\s*$)")
"""The heading of another section, as in "# Model", "**Model**", "Model:" or "Model  text"."""


class StatedRules(NamedTuple):
    """A protocol's rules, each as one line of Markdown without its number.

    preamble  the text before the first rule, if any
    """

    preamble: str
    items: tuple[str, ...]

    def list_extended(self) -> list[str]:
        """Return the protocols whose rules apply too, as in "The rules of `raft` apply"."""
        return re.findall(r"[Rr]ules of `([\w/]+)`", self.preamble)


class RulesSection(NamedTuple):
    """The rules of a docstring, and the text around them."""

    before: str
    rules: StatedRules
    after: str


def read_rules(doc: str) -> StatedRules | None:
    """Return the rules of a docstring, or None if no section `Rules` has a numbered list."""
    section = find_rules_section(doc)
    return section.rules if section else None


def find_rules_section(doc: str) -> RulesSection | None:
    """Split a docstring around the first heading `Rules` that has a numbered list."""
    lines = doc.expandtabs().replace("\N{NO-BREAK SPACE}", " ").splitlines()
    for start, line in enumerate(lines):
        heading = _HEADING.match(line.lstrip())
        if heading is None:
            continue
        margin = _measure_indent(line)
        text_column = margin + heading.end()
        # The heading is blanked out, because the first rule may follow on its line.
        first = " " * text_column + line[text_column:]
        body = _take_section([first, *lines[start + 1 :]], margin)
        rules = _split_rules(body)
        if rules.items:
            after = lines[start + len(body) :]
            return RulesSection("\n".join(lines[:start]), rules, "\n".join(after))
    return None


def _measure_indent(line: str) -> int:
    return len(line) - len(line.lstrip())


def _take_section(lines: Sequence[str], margin: int) -> Sequence[str]:
    """Return the lines up to the next section. `margin` is the indentation of the heading.

    Blank and indented lines always belong to the section. Only one on the margin can end it.
    """
    is_flush = False  # the list is not indented, so its rules may continue at the margin
    for index, line in enumerate(lines):
        if not line.strip() or _measure_indent(line) > margin or _UNDERLINE.fullmatch(line):
            continue
        if _NUMBER.match(line):
            is_flush = True
            continue
        if is_flush and _precedes_rule(lines[index:]):
            continue
        if _NEXT_LABEL.match(line.lstrip()):
            return lines[:index]
        is_first_text = all(_is_blank(each) for each in lines[:index])
        continues_rule = is_flush and bool(lines[index - 1].strip())
        if not (is_first_text or continues_rule):
            return lines[:index]
    return lines


def _precedes_rule(lines: Sequence[str]) -> bool:
    """Check whether a rule other than the first follows before the next blank line.

    Then the first of these lines continues a rule, even if it looks like a heading.
    """
    numbers = filter(None, map(_NUMBER.match, takewhile(str.strip, lines)))
    following = next(numbers, None)
    return following is not None and int(following["number"]) > 1


def _is_blank(line: str) -> bool:
    return not line.strip() or _UNDERLINE.fullmatch(line) is not None


def _split_rules(lines: Sequence[str]) -> StatedRules:
    """Join the lines of the section into its preamble and one text for each rule."""
    paragraphs: list[list[str]] = [[]]  # the preamble, and then each rule
    previous: re.Match[str] | None = None
    for line in (each for each in lines if not _is_blank(each)):
        number = _NUMBER.match(line)
        if number and _begins_rule(number, previous, paragraphs[-1]):
            previous = number
            paragraphs.append(line[number.end() :].split())
        else:
            paragraphs[-1] += line.split()
    preamble, *items = (" ".join(words) for words in paragraphs)
    return StatedRules(preamble, tuple(filter(None, items)))


def _begins_rule(number: re.Match[str], previous: re.Match[str] | None, words: list[str]) -> bool:
    """Check whether a number at the start of a line begins a rule.

    It may instead continue the current rule, whose number is `previous` and whose text so far is
    `words`: a line break can fall between "as in rule" and "2.".
    """
    if previous is None:
        return int(number["number"]) <= 1
    indent = len(number["indent"])
    if indent <= len(previous["indent"]):
        return True
    # Indented further, it is a rule only if it is the next one, and not where a sentence wraps.
    is_unfinished = bool(words) and not words[-1].endswith((".", ";"))
    continues = is_unfinished and indent == previous.end()
    return not continues and int(number["number"]) == int(previous["number"]) + 1
