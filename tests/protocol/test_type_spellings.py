"""A protocol behaves the same however its types are spelt."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from playground.catalog.catalog import load
from playground.checking.fuzz.workload import vary_workload
from playground.core.client_programs import start_client
from playground.core.marks import survey
from playground.session.playback import conditions
from playground.session.session import Session
from playground.session.simulate_setups import list_values
from playground.testing import BadInput, Bounds, Faults, search
from playground.tui.forms.form import event_fields
from playground.tui.forms.setup_form import setup_form
from playground.views.explain.page import build_page
from playground.views.hues import Hues
from playground.views.node_rows import field_rows

IMPORTS = """
import typing
from collections import abc
from typing import *
from playground.protocol import Ask, Input, Map, Message, Model, Nodes, Output, Pid, Record, Role
from playground.protocol import System, Verdict, always, ranked, stable, upon
T = TypeVar("T")
Same = TypeAliasType("Same", T, type_params=(T,))
"""

# Each type that is to be respelt stands in «».
PROTOCOL = '''
class Entry(Record):
    term: «Annotated[int, ranked]»
    mode: «Literal["fast", "slow"]»

class Stamp(NamedTuple):
    term: «Annotated[int, ranked]»
    by: «Pid»

class Start(Input):
    mode: «Literal["fast", "slow"]»

class Nudge(Input):
    who: «Pid»
    times: «int»
    is_loud: «bool | None»

class Announce(Message):
    term: «Annotated[int, ranked] | None»
    log: «tuple[Entry, ...]»
    stamp: «Stamp»

class Adopted(Output):
    by: «frozenset[Pid]»

class Leader(Role):
    mode: «Literal["fast", "slow"] | None» = None

    @upon(Start)
    def begin(self, mode) -> None:
        self.mode = mode
        self.send(Announce(1, (Entry(1, mode),), Stamp(1, self.pid)), to="f")

    @upon(Nudge)
    def ignore(self, who, times, is_loud) -> None: ...

class Follower(Role):
    term: «Annotated[int, ranked]» = stable(0)
    ballot: «tuple[int, Pid] | None» = None
    log: «tuple[Entry, ...]» = ()
    heard: «Map[Pid, int]» = Map()
    stamp: «Stamp | None» = None

    @upon(Announce)
    def adopt(self, src, term, log, stamp) -> None:
        self.term = max(self.term, term or 0)
        self.ballot = (self.term, src)
        self.log = log
        self.heard |= {src: 1}
        self.stamp = stamp
        self.output(Adopted(frozenset({src})))

def setup(n: «int» = 1, pace: «Literal["fast", "slow"]» = "fast", sizes: «tuple[int, ...]» = ()):
    return [Leader("l"), Follower("f")]

def model(nodes: Nodes) -> Model:
    return Model()

def workload(nodes: Nodes) -> list[Ask]:
    return [("l", Start("fast"))]

@always()
def known_term(system: System) -> Verdict:
    """The follower never passes the leader's term."""
    return all(each.term <= 1 for each in system.all(Follower))

@always()
def natural_term(system: System) -> Verdict:
    """No term is negative."""
    return all(each.term >= 0 for each in system.all(Follower))
'''

COMMANDS = [
    "ask l Nudge who=f times=2 is_loud=-",
    "ask l Nudge who=f times=many is_loud=true",
    "ask l Start mode=fats",
    "forge Announce l>f term=5 log=(Entry(4, slow),) stamp=(3, l)",
    "forge Announce l>f term=x log=() stamp=(3, l)",
    "ask l Start mode=Slow",
    "deliver Announce l>f term=5",
]
CONDITIONS = [
    "f.term > 0",
    "f.ballot >= (1, l)",
    "f.heard != [1]",
    "f.heard[l] == 1",
    "f.heard[nobody] == 1",
    "l in f.heard",
    "f.log == [(4, slow)]",
    "f.stamp == ⟨3, l⟩",
    "f.stamp < (9, l)",
    "l.mode == SLOW",
    "l.mode == f.term",
    "f Adopted {l}",
]


class Spelling(NamedTuple):
    """A way to write types. In both templates, {kind} is the plain type and {name} a new name."""

    annotation: str
    definition: str = ""
    header: str = ""


POSTPONED = "from __future__ import annotations"
ALIAS = '{name} = TypeAliasType("{name}", {kind})'
SPELLINGS = {
    "alias": Spelling("{name}", "{name} = {kind}"),
    "alias type": Spelling("{name}", ALIAS),
    "generic alias": Spelling("Same[{kind}]"),
    "new type": Spelling("{name}", '{name} = NewType("{name}", {kind})'),
    "bound": Spelling("{name}", '{name} = TypeVar("{name}", bound={kind})'),
    "metadata": Spelling('Annotated[{kind}, "a note", ["unhashable"]]'),
    "final": Spelling("Final[{kind}]"),
    "quoted": Spelling("'{kind}'"),
    "postponed": Spelling("{kind}", header=POSTPONED),
    "type checking": Spelling("{name}", "if TYPE_CHECKING:\n    {name} = {kind}", POSTPONED),
    "deferred": Spelling("{name}", "if TYPE_CHECKING:\n    {name} = {kind}"),
    "deferred generic": Spelling("Later[{kind}]", "if TYPE_CHECKING:\n    Later = Same"),
    "nested": Spelling("Final[Annotated[Same['{name}'], 0]]", ALIAS, POSTPONED),
    "statement": Spelling("{name}", "type {name} = {kind}"),
}

SYNONYMS = {
    "typing": {
        r"(.*) \| None": r"Optional[\1]",
        r"\btuple\[": "Tuple[",
        r"frozenset\[": "FrozenSet[",
        r"Map\[": "Dict[",
    },
    "abstract": {
        r"(.*) \| None": r"Union[None, \1]",
        r"tuple\[(\w+), \.\.\.\]": r"abc.Sequence[\1]",
        r"frozenset\[": "abc.Set[",
        r"Map\[": "typing.Mapping[",
    },
    "rearranged": {
        r"Annotated\[int, ranked\] \| None": "Annotated[int | None, ranked]",
        r'Literal\["fast", "slow"\] \| None': 'Literal["fast", None, "slow"]',
        r'Literal\["fast", "slow"\]': 'Literal["fast"] | Literal["slow"]',
    },
}


def respell(spelling: Spelling) -> str:
    """Return the protocol's source, with the definitions that each statement needs before it."""
    source = [spelling.header, IMPORTS]
    for statement in re.split(r"\n(?=class |def setup)", PROTOCOL):
        for kind in re.findall("«(.*?)»", statement):
            words = {"kind": kind, "name": f"Type{len(source)}"}
            source.append(spelling.definition.format(**words))
            annotation = spelling.annotation.format(**words)
            if statement.startswith("class Stamp"):  # a named tuple refuses Final
                annotation = annotation.replace("Final[", "Same[")
            statement = statement.replace(f"«{kind}»", annotation, 1)
        source.append(statement)
    return "\n".join(source)


def replace_synonyms(synonyms: dict[str, str]) -> str:
    def replace(found: re.Match[str]) -> str:
        kind = found[1]
        for plain, other in synonyms.items():
            kind = re.sub(plain, other, kind)
        return kind

    return IMPORTS + re.sub("«(.*?)»", replace, PROTOCOL)


def attempt(action: Callable[..., Any], *arguments: Any) -> Any:
    try:
        return action(*arguments)
    except BadInput as error:
        return f"refused: {error.sentence}"


def execute(run: Session, line: str) -> None:
    run.execute(line)


def evaluate(run: Session, condition: str) -> bool:
    return conditions.read(run, condition).holds(run.state)


def observe(source: str, folder: Path) -> dict[str, Any]:
    """Return all that depends on a protocol's types, in a form that does not name its classes."""
    file = folder / "spelt.py"
    file.write_text(source, encoding="utf-8")
    protocol = load(str(file))
    run = Session(protocol)
    workload = [start_client(*ask) for ask in protocol.workload(run.nodes)]
    inputs = vary_workload(run, workload, workload)
    templates = [each for ask in (*inputs.repeats, *inputs.others) for each in ask.templates]
    forms = [event_fields(event, run, {}) for event in protocol.events.values()]
    forms.append([*setup_form(protocol, {}, {}).fields])
    searches = [
        search(protocol, name, Faults(forgeries=1), Bounds(states=2000))
        for name in ("known_term", "natural_term")
    ]
    commands = [attempt(execute, run, line) for line in COMMANDS]
    hues = Hues(["ask l Start value=fast"])
    hues.complete(protocol)
    page = build_page(protocol).report()
    return {
        "searches": [(result.outcome, result.states) for result in searches],
        "commands": commands,
        "conditions": [attempt(evaluate, run, condition) for condition in CONDITIONS],
        "forms": [(f.key, f.value, f.hint, f.choices) for fields in forms for f in fields],
        "settings": protocol.convert({"n": "2", "pace": "slow", "sizes": [1, 2]}),
        "values of a setting": list_values(protocol, "pace"),
        "workload": [(each.kind.__name__, repr(each.fields)) for each in templates],
        "ranked numbers": survey(run.world.nodes["f"]).numbers,
        "colours": [hues.find("fast"), hues.find("slow")],
        "rows": [repr(field_rows(node)) for node in run.world.nodes.values()],
        "page": [page["events"], [role["fields"] for role in page["roles"]], page["setup"]],
    }


@pytest.fixture(scope="module")
def plain(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    return observe(respell(Spelling("{kind}")), tmp_path_factory.mktemp("plain"))


def test_the_plain_spelling_is_understood(plain: dict[str, Any]) -> None:
    assert [outcome for outcome, _ in plain["searches"]] == ["violation", "complete"]
    assert [line for line, refusal in zip(COMMANDS, plain["commands"], strict=True) if refusal] == [
        "ask l Nudge who=f times=many is_loud=true",
        "ask l Start mode=fats",
        "forge Announce l>f term=x log=() stamp=(3, l)",
    ]
    answers = dict(zip(CONDITIONS, plain["conditions"], strict=True))
    doubtful = [condition for condition, answer in answers.items() if answer is not True]
    assert doubtful == ["f.heard[nobody] == 1", "l.mode == f.term"]
    assert plain["settings"] == {"n": 2, "pace": "slow", "sizes": (1, 2)}
    assert len({*plain["colours"], ""}) == 3
    assert plain["ranked numbers"] == {3, 4, 5}
    assert [name for name, _ in plain["workload"]] == ["Start", "Nudge"]


@pytest.mark.parametrize("name", SPELLINGS)
def test_a_wrapper_changes_nothing(name: str, plain: dict[str, Any], tmp_path: Path) -> None:
    assert observe(respell(SPELLINGS[name]), tmp_path) == plain


@pytest.mark.parametrize("name", SYNONYMS)
def test_a_synonym_changes_nothing(name: str, plain: dict[str, Any], tmp_path: Path) -> None:
    assert observe(replace_synonyms(SYNONYMS[name]), tmp_path) == plain
