"""What several tests share: real sessions and scenarios, no stand-ins."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from playground.catalog.catalog import load
from playground.catalog.scenario import parse
from playground.protocol import Map
from playground.session.playback.playback import Playback
from playground.session.session import Session

ROOT = Path(__file__).parent.parent


def session(protocol: str = "consensus/paxos", setup: Mapping[str, Any] = Map()) -> Session:
    return Session(load(protocol), setup)


def played(protocol: str, *lines: str, setup: Mapping[str, Any] = Map()) -> Session:
    """A session in which these lines have been carried out."""
    result = session(protocol, setup)
    for line in lines:
        result.say(line)
    return result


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
