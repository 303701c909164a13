"""What is shown of each property, as plain data: its names and its verdict."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from playground.protocol.detector import LETTERS
from playground.session.session import Session
from playground.session.verdicts import Blame, Status, blame
from playground.text.property_names import caption, full_title
from playground.text.styled_text import Cell, Line
from playground.values import Record, replace

VERDICT_SYMBOLS: dict[Status, str] = {
    "holds": "✓",
    "reached": "✓",
    "violated": "✗",
    "blocked": "⊘",
    "livelock": "↻",
    "open": "…",
}


WAIVED_VERDICT = "not promised, and not kept"


class PropertyRow(Record):
    """A property with its verdict.

    step, why  the step that violated it, and the explanation
    blame      whether the violation is a bug
    qualified  for a goal, the verdict with whom it affects (`views.progress`)
    is_news    false for a stuck goal that only restates who is cut off
    waived     it is violated, but that is no failure (see `BrokenProperty`)
    optional   it is a goal that the protocol does not promise, and the lesson is not about it
    """

    name: str
    ids: tuple[str, ...]
    goal: bool
    word: Status
    doc: str
    step: int = 0
    why: str = ""
    blame: Blame = Blame(False)
    label: str = ""
    qualified: Cell | None = None
    is_news: bool = True
    waived: bool = False
    optional: bool = False

    @property
    def is_alarm(self) -> bool:
        return self.word == "violated" and not self.waived

    @property
    def verdict(self) -> Cell:
        if self.waived:
            return WAIVED_VERDICT, "dim"
        tags = {"holds": "good", "reached": "good", "open": "warn"}
        text, tag = self.qualified or (self.word, tags.get(self.word, "bad"))
        if self.optional and tag == "bad":
            return f"{text} (not promised)", "dim"
        return text, tag

    @property
    def sign(self) -> str:
        return "–" if self.waived else VERDICT_SYMBOLS[self.word]

    @property
    def caption(self) -> str:
        """The one name that the screen shows for the property, at every size."""
        return caption(self.name, self.label)

    @property
    def title(self) -> str:
        """The property's name in the literature, followed by the name that users type."""
        return full_title(self.name, self.label)


def property_rows(session: Session, words: Mapping[str, Status]) -> list[PropertyRow]:
    """Return a row for every property, in the protocol's order."""
    state = session.state
    broken = {b.property: b for b in state.broken}
    found = []
    for prop in session.properties:
        is_goal = prop.kind == "eventually"
        optional = is_goal and prop.name in session.monitor.waived
        word = words[prop.name]
        row = PropertyRow(
            prop.name, prop.ids, is_goal, word, prop.doc, label=prop.label, optional=optional
        )
        if (violation := broken.get(prop.name)) is not None:
            row = replace(
                row,
                step=violation.step,
                why=violation.why,
                blame=blame(state, prop, violation),
                waived=violation.waived,
            )
        found.append(row)
    return found


def detector_badges(possible: Sequence[str]) -> Line:
    """Show which failure detector classes are consistent with the outputs so far: "✓P ✗S"."""
    cells: list[Cell] = [("detector so far ", "dim")]
    for name, letter in LETTERS.items():
        sign, tag = ("✓", "good") if name in possible else ("✗", "dim")
        cells.append((f"{sign}{letter} ", tag))
    return tuple(cells)
