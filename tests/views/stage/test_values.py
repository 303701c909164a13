"""A chip keeps its value, and the stage writes a value in one way and without code."""

import re
from itertools import combinations

import pytest

from benchmarks.stage import SIGNS, list_frames
from playground.catalog import catalog
from playground.protocol import Event, Map, Message, Record, digest
from playground.protocol.display import Pane, describe, label_as
from playground.protocol.role import variables
from playground.text.styled_text import plain_text
from playground.values import parts_of
from playground.views.event_text import event_text
from playground.views.message_labels import Labels, Payload
from playground.views.node_rows import headline_rows
from tests.readability import random_run, scenarios_by_protocol, states
from tests.sweeps import sweep

CODE = re.compile(
    r"\b[A-Z]\w+\("  # a constructor
    r"|\b[a-z_]{2,}\.[A-Za-z_]{2,}"  # the path of a layer
    r"|\bh[0-9a-f]{4,7}\b"  # a hash
    r"|\w\.[cr]\d+\.\d"  # a digest of PBFT
)


def list_chips(frame):
    """Yield the label on each chip, with the name and the value of its message."""
    state = frame.panes.selection.state
    for chip in frame.drawing.chips:
        shown = SIGNS.sub("", " ".join(map(plain_text, chip.lines))).strip()
        if not re.fullmatch(r"[\d,]*( blocked)?", shown):
            payload = Payload(state.flights[chip.keys[0]].envelope.message)
            label = Labels([])[payload]
            yield shown, label.name, label.value


def list_faults(frame):
    chips = [each for each in dict.fromkeys(list_chips(frame)) if each[2]]
    for shown, _, value in chips:
        content = shown.partition(" ")[2]
        if not any(word in value for word in re.findall(r"[^\s…·]+", content)):
            yield f"{shown} lacks {value}"
    for (shown, name, value), (other, other_name, other_value) in combinations(chips, 2):
        if (shown, name) == (other, other_name):
            yield f"{shown} is both {value} and {other_value}"
    yield from filter(CODE.search, map(plain_text, frame.drawing.lines()))


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_free_play_shows_every_chips_value_and_no_code(name):
    frames = list_frames(name, scripted=False, most=2)
    assert [fault for frame in frames for fault in list_faults(frame)] == []


@pytest.mark.slow
@pytest.mark.parametrize("name", catalog.names())
def test_lessons_show_every_chips_value_and_no_code(name):
    paths = scenarios_by_protocol().get(name, ())
    frames = (frame for path in paths for frame in list_frames(str(path), scripted=True, most=2))
    assert [fault for frame in frames for fault in list_faults(frame)] == []


def test_every_order_of_an_equivocating_commander_can_be_read():
    frames = list_frames("om1_n4_commander", scripted=True)
    chips = {shown for frame in frames for shown, _, _ in list_chips(frame)}
    assert chips and all(re.search("ATTACK|RETREAT", shown) for shown in chips)


class Config(Record):
    term: int
    leader: str | None
    members: frozenset[str]


class Heartbeat(Message):
    beat: int
    config: Config
    earlier: tuple[Config, ...]


def show_on_card(value):
    pane = Pane(row=value)
    return headline_rows(pane, pane)[0].whole


def test_a_record_reads_the_same_on_a_card_and_in_a_message():
    config = Config(7, None, frozenset({"p1", "p2"}))
    label = "Config term 7 leader none {p1,p2}"
    assert show_on_card(config) == show_on_card((config,)) == label
    assert show_on_card(Map({1: config})) == f"1:{label}"
    assert event_text(Heartbeat(1, config, (config,))) == (
        f"Heartbeat beat 1 · {label} · earlier {label}"
    )


def list_records(value):
    """Yield the records in a value that are no events."""
    fields = parts_of(value)
    if fields is not None and not isinstance(value, Event):
        yield value
    elif fields is not None or isinstance(value, Map):
        for part in (value if fields is None else fields).values():
            yield from list_records(part)
    elif isinstance(value, tuple | frozenset):
        for part in value:
            yield from list_records(part)


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_a_protocols_records_read_the_same_alone_and_inside_another_value(name):
    for state in states(random_run(name, 0))[::30]:
        held = [value for node in state.world.nodes.values() for _, value, _ in variables(node)]
        sent = [flight.envelope.message for flight in state.in_flight()[:10]]
        for record in set(list_records((*held, *sent))):
            assert describe(record) == show_on_card(record) == show_on_card((record,))


class Block(Record):
    parent: str
    value: str


class Vote(Message):
    block: str


class Endorse(Vote):
    pass


label_as(Endorse, lambda vote: f"for {vote.block}")


def test_a_digest_reads_as_the_value_that_it_was_made_from():
    first = digest(Block("genesis", "A"))
    label = "digest of Block genesis A"
    assert show_on_card(first) == label
    assert (event_text(Vote(first)), event_text(Endorse(first))) == (
        f"Vote {label}",
        f"Endorse for {label}",
    )
    assert describe(digest(Block(first, "B"))) == "digest of Block digest B"


def test_a_hash_whose_value_is_unknown_or_may_change_stays_a_hash():
    assert describe("h0000000") == "h0000000"
    assert describe(digest(["A"])) == digest(["A"])
