"""Parts of a condition that may be misspelt, although no type excludes them.

A field of type `str` can hold any word, and a card can show any text. A run in which `p1.state ==
leader` holds proves the spelling right. But to find no run to `p1.state == leeder` proves nothing,
and neither does a run to `p1.state != leeder`. So such a part is kept as a `Doubt`, and an answer
that rests on it is refused.

A word is beyond doubt if a node can get it from somewhere: its code, the state, or an input.
"""

from collections.abc import Collection, Iterable, Iterator
from functools import cached_property
from string import digits
from types import FunctionType
from typing import Any, NamedTuple

from playground.catalog.role_code import find_mentions, list_strings
from playground.core import Ask
from playground.notation.value_types import list_alternatives, types_in
from playground.protocol import Pid
from playground.protocol.role import kinds
from playground.protocol.typed_values import (
    arguments_of,
    choices_of,
    fields_of,
    list_parts,
    select_member,
    strip_type,
)
from playground.session.session import Session
from playground.text.errors import BadInput, describe_unknown, nearest_name

NO_NAMES = ("", "none")
"""The strings by which protocols say that there is no value, as in the first ballot."""

MIN_SIMILARITY = 0.7
"""How close a word must be to another to count as its misspelling: "leeder" is, "later" is not."""


class Doubt(NamedTuple):
    """A part of a condition that may be misspelt.

    problem           the error for an answer that rests on it, and `fix` the rest of that sentence
    word              the word in question, which an input may still bring; "" for any other text
    is_negated        a misspelling would make the condition true, so no run settles the doubt
    needs_other_case  it counts only if an input has the same word in another case
    """

    problem: str
    fix: str = ""
    word: str = ""
    is_negated: bool = False
    needs_other_case: bool = False

    def describe(self, brought: Collection[str] = ()) -> str:
        """Return the error, given the words that inputs have brought."""
        similar = self.word and nearest_name(self.word, brought, MIN_SIMILARITY)
        fix = f"did you mean {similar}?" if similar else self.fix
        return f"{self.problem}; {fix}" if fix else self.problem


def negate_doubts(doubts: Iterable[Doubt]) -> tuple[Doubt, ...]:
    return tuple(doubt._replace(is_negated=True) for doubt in doubts)


def refuse_doubts(doubts: Iterable[Doubt], asks: Iterable[Ask], is_met: bool) -> None:
    """Raise BadInput if the answer that a condition `is_met`, or is not, may be due to spelling."""
    brought = sorted(set(list_strings([*asks])) - {""})
    for doubt in doubts:
        is_void = doubt.needs_other_case and doubt.word.swapcase() not in brought
        is_settled = _is_known(doubt.word, brought) or (is_met and not doubt.is_negated)
        if not (is_void or is_settled):
            raise BadInput(doubt.describe(brought))


def _is_known(word: str, words: Collection[str]) -> bool:
    """Return whether a word is one of these. Where some values are numerals, any numeral may be."""
    return word in words or (word.isdecimal() and any(map(str.isdecimal, words)))


class Vocabulary:
    """The strings that the nodes of a session can hold without a further input."""

    def __init__(self, session: Session) -> None:
        self._session = session

    @cached_property
    def roles(self) -> set[type]:
        running = {
            type(part) for node in self._session.world.nodes.values() for part in kinds(node)
        }
        return running | set(self._session.protocol.roles)

    @cached_property
    def in_code(self) -> set[str]:
        forge = getattr(self._session.protocol.module, "forgeries", None)
        declared = self._session.protocol.given_states
        writers = [form.write for form in declared.short_forms.values()] if declared else []
        owners = [*self.roles, *(f for f in (forge, *writers) if isinstance(f, FunctionType))]
        return {word for owner in owners for word in find_mentions(owner).strings}

    @cached_property
    def words(self) -> set[str]:
        state = self._session.state
        world = state.world
        held = [
            [*world.nodes.values(), *world.programs.values(), *world.network, *world.timers],
            [*state.outputs.values(), *state.list_asks(), *world.ghosts],
        ]
        events = self._session.protocol.events.values()
        declared = types_in(*(kind for event in events for kind in fields_of(event).values()))
        choices = [choices_of(kind) for kind in declared]
        return self.in_code | set(list_strings([held, choices]))

    def list_doubts(self, what: str, value: Any, kind: Any) -> Iterator[Doubt]:
        """Yield a doubt for each unknown word in a value. Raises BadInput for an unknown node."""
        for word, word_kind in list_words(value, kind):
            if word_kind == Pid:
                yield from self._doubt_node(word)
            elif self._is_unknown(word, word_kind, is_part=word is not value):
                yield self._doubt_word(what, word)

    def _doubt_node(self, word: str) -> Iterator[Doubt]:
        pids = self._session.world.rules.pids
        if word in (*pids, *NO_NAMES):
            return
        problem = describe_unknown("node", word, pids)
        if word not in self.in_code:
            raise BadInput(problem)
        yield Doubt(problem, word=word)  # it may be the protocol's own word for "nobody"

    def _is_unknown(self, word: str, kind: Any, is_part: bool) -> bool:
        if choices_of(kind):
            return False
        if word in NO_NAMES:
            return not is_part and self.words.isdisjoint(NO_NAMES)
        return not _is_known(word, self.words)

    def _doubt_word(self, what: str, word: str) -> Doubt:
        similar = nearest_name(word, sorted(self.words), MIN_SIMILARITY)
        fix = f"did you mean {similar}?" if similar else "correct it, or give an input that has it"
        return Doubt(f"{what}: {word!r} is in no input, no state and no node's code", fix, word)


def list_words(value: Any, kind: Any) -> Iterator[tuple[str, Any]]:
    """Yield the strings in a value, each with its declared type."""
    if isinstance(value, str):
        yield value, select_member(value, kind)
    elif list_alternatives(kind) == [Any]:
        yield from ((word, Any) for word in list_strings(value))
    else:
        for place, part, part_kind in list_parts(value, kind):
            if isinstance(value, dict):
                yield from list_words(place, arguments_of(strip_type(value, kind))[0])
            yield from list_words(part, part_kind)


def list_nodes(value: Any, kind: Any) -> list[Pid]:
    """Return the parts of a value that its type declares as names of nodes."""
    return [word for word, word_kind in list_words(value, kind) if word_kind == Pid]


def check_node_names(session: Session, value: Any, kind: Any) -> None:
    """Raise BadInput if a value has a misspelt node name. Unrelated names may mean "no node"."""
    pids = session.world.rules.pids
    groups = {name.rstrip(digits) for name in pids}  # such as "p" for p1 and p2
    for pid in list_nodes(value, kind):
        is_unknown = pid not in (*pids, *NO_NAMES)
        if is_unknown and (pid.rstrip(digits) in groups or nearest_name(pid, pids)):
            raise BadInput(describe_unknown("node", pid, pids))
