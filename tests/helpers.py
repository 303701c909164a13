"""What several tests share: real sessions and scenarios, no stand-ins."""

import re
from collections.abc import Mapping
from inspect import signature
from pathlib import Path
from typing import Any, NamedTuple

from playground.catalog.catalog import ProtocolFile, load
from playground.catalog.scenario import parse
from playground.core.client_programs import start_client
from playground.notation.commands import RunCommand
from playground.protocol import Map
from playground.session.playback.playback import Playback
from playground.session.playback.until import look_ahead
from playground.session.schedule import Odds
from playground.session.session import Session
from playground.session.verdicts import run_to_end

ROOT = Path(__file__).parent.parent


def session(protocol: str = "consensus/paxos", setup: Mapping[str, Any] = Map()) -> Session:
    return Session(load(protocol), setup)


def played(protocol: str, *lines: str, setup: Mapping[str, Any] = Map()) -> Session:
    """A session in which these lines have been carried out."""
    result = session(protocol, setup)
    for line in lines:
        result.execute(line)
    return result


def find_run_until(session: Session, wanted: str) -> RunCommand:
    return run_to_end(look_ahead(session, wanted))


def with_workload(protocol: ProtocolFile) -> Session:
    """Return a session in which the protocol's workload has been submitted."""
    result = Session(protocol)
    for ask in protocol.workload(result.nodes):
        result.history.do(start_client(*ask))
    return result


def allowed_faults(run: Session) -> Odds:
    """Return the odds of a random schedule with every fault that the model allows."""
    model = run.world.rules.model
    return Odds(
        loss=0.1 if "lossy" in model.links else 0,
        duplicate=0.1 if "duplicating" in model.links else 0,
        crashes=model.crashes,
        recover=0.5 if model.recovery else 0,
    )


def playback(source: str) -> Playback:
    """A scenario that is written in a test."""
    return Playback(parse(source, Path("lesson.toml")))


class Block(NamedTuple):
    """A fenced block of a page.  The title, which readers do not see, is the file that the text is
    of, or to which it is added if a plus stands before the name."""

    language: str
    title: str
    text: str


def blocks(page: str) -> list[Block]:
    source = (ROOT / page).read_text(encoding="utf-8")
    found = re.findall(r"^```(\w+)(?: title=(\S+))?\n(.*?)^```$", source, re.MULTILINE | re.DOTALL)
    return [Block(*each) for each in found]


def make_stand_in(method):
    """Return a method with the same parameters, which returns "overridden"."""

    def stand_in(*_):
        return "overridden"

    stand_in.__signature__ = signature(method)
    return stand_in


def find_foreign_steps(text: str, steps: int) -> list[str]:
    """Return each "step N" in a text whose N is beyond a lesson's `steps`."""
    return [m[0] for m in re.finditer(r"\b[Ss]teps?\s+(\d+)", text) if int(m[1]) > steps]
