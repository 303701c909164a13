"""What a demo's answer refers to: rules and a lesson. Also checks those of a user's protocol."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

from playground.catalog import scenarios
from playground.catalog.modules import locate_global
from playground.catalog.rules import read_rules
from playground.files.encodings import try_read_text
from playground.notation.grammar import parse
from playground.protocol.demos import Demo
from playground.protocol.remarks import Remark
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.catalog.protocol_file import ProtocolFile

_CITATION = re.compile(r"\b[Rr]ules? (\d+(?:(?:,|,? and) \d+)*)")
"""As in "rule 4" or "rules 2, 3 and 5"."""


def defines_demo(protocol: ProtocolFile) -> bool:
    """Check that the demo is the file's own. An imported one answers for another protocol."""
    source = try_read_text(Path(str(protocol.module.__file__)))
    return re.search(r"\bDemo\(", source) is not None


def quote_rules(protocol: ProtocolFile, answer: str) -> dict[int, str]:
    """Return the text of each rule that an answer cites, or "" if the docstring has none such."""
    rules = read_rules(protocol.doc)
    stated = dict(enumerate(rules.items if rules else (), 1))
    numbers = re.findall(r"\d+", " ".join(_CITATION.findall(answer)))
    return {number: stated.get(number, "") for number in sorted(map(int, numbers))}


def find_lesson(protocol: ProtocolFile, name: str) -> Path:
    """Return a lesson's file. A path starts at the protocol's folder. Raises BadInput."""
    folder = Path(protocol.place).parent
    return scenarios.find(str(folder / name) if scenarios.is_path(name) else name)


def check_experiment(protocol: ProtocolFile) -> None:
    """Warn of what the answer's page could not show or play. Raises BadInput for a wrong type."""
    demo = getattr(protocol.module, "demo", None)
    if not (isinstance(demo, Demo) and defines_demo(protocol)):
        return
    if problem := _find_wrong_type(demo):
        raise protocol.locate_problem("demo", problem)
    file = str(protocol.module.__file__)
    for problem, remedy in _find_mistakes(protocol, demo):
        line = locate_global(protocol.module, "demo") or 1
        Remark("definition", file, line, problem, remedy).warn()


def _find_wrong_type(demo: Demo) -> str:
    for name in ("answer", "lesson"):
        if not isinstance(getattr(demo, name), str):
            return f"the demo's {name} must be one string"
    moves: object = demo.moves  # a user's file need not keep to the types
    if isinstance(moves, list | tuple) and all(isinstance(move, str | int) for move in moves):
        return ""
    return """the demo's moves must be a list of commands and numbers, such as [3, "crash p1"]"""


def _find_mistakes(protocol: ProtocolFile, demo: Demo) -> Iterator[tuple[str, str]]:
    """Yield each problem with its remedy."""
    for number, rule in quote_rules(protocol, demo.answer).items():
        if not rule:
            yield f"the demo's answer cites rule {number}", "state it under Rules in the docstring"
    for move in (move for move in demo.moves if isinstance(move, str)):
        try:
            parse(move)
        except BadInput as error:
            yield f"the demo's move {move!r} is no command", error.brief
    if demo.lesson:
        try:
            find_lesson(protocol, demo.lesson)
        except BadInput as error:
            yield "the demo's lesson is not found", error.brief
