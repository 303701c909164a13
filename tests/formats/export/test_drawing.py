"""Tests of the exported space-time diagram."""

from __future__ import annotations

import re
from xml.etree import ElementTree

import pytest

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import load
from playground.formats.export.drawing import as_svg, as_text
from playground.session.playback.playback import Playback
from playground.session.session import Session

SVG = "{http://www.w3.org/2000/svg}"


def paxos(*lines: str) -> Session:
    session = Session(load("consensus/paxos"), {"proposers": 2, "acceptors": 3})
    for line in lines:
        session.say(line)
    return session


def test_the_text_is_the_diagram_of_the_screen_without_colours() -> None:
    drawn = as_text(paxos("ask p1 Propose value=A", "deliver m1", "drop m2", "crash a3"))
    diagram, _, _picture = drawn.partition("\n\n")
    rows = diagram.splitlines()
    assert rows[0].split() == ["p1", "p2", "a1", "a2", "a3"]
    assert len(rows) == 5 and not any(row != row.rstrip() for row in rows)
    assert "Prepare (1,p1)──▶●" in rows[2] and " m1 " in rows[2]
    assert "×" in rows[3] and "✖ crash" in rows[4]
    assert not any("◀ now" in row for row in rows)


def test_an_arrow_of_the_picture_begins_where_its_message_was_sent() -> None:
    picture = ElementTree.fromstring(as_svg(paxos("ask p1 Propose value=A", "cut p1>a1",
                                                  "deliver m2"), "late"))  # fmt: skip
    [arrow] = [e for e in picture.iter(f"{SVG}line") if e.get("class") == "arrow"]
    numbers = {e.text: float(e.get("y", "")) - 4 for e in picture.iter(f"{SVG}text")
               if e.get("text-anchor") == "end"}  # fmt: skip
    assert (float(arrow.get("y1", "")), float(arrow.get("y2", ""))) == (numbers["1"], numbers["3"])
    assert len([e for e in picture.iter(f"{SVG}line") if e.get("class") == "flying"]) == 3


def test_no_arrow_appears_to_be_relayed_by_a_node_in_between() -> None:
    session = Session(load("commit/two_phase_commit"))
    for line in ("ask c Begin", "deliver Prepare c>*"):  # each arrives a lane and a row further
        session.say(line)
    picture = ElementTree.fromstring(as_svg(session, "broadcast"))
    arrows = [e for e in picture.iter() if e.get("class") == "arrow"]
    assert [arrow.tag for arrow in arrows] == [f"{SVG}line", f"{SVG}path", f"{SVG}path"]


def test_messages_in_flight_are_named_below_their_receivers_lane() -> None:
    drawn = as_svg(paxos("ask p1 Propose value=A", "ask p2 Propose value=B", "deliver m1"), "on")
    lanes = {told: x for x, _, told in texts(drawn, "name")}
    below = {x: told for x, _, told in texts(drawn, "dim") if told.startswith("m")}
    assert [below.get(lanes[pid]) for pid in ("p1", "a1", "a3")] == ["m7", "m4", "m3 m6"]


def test_a_lane_is_dotted_while_its_node_is_down() -> None:
    drawn = as_svg(paxos("crash a1", "ask p1 Propose value=A", "recover a1"), "down")
    assert drawn.count('class="down"') == 1
    assert drawn.count('class="lane"') == 6


def texts(drawn: str, style: str) -> list[tuple[float, float, str]]:
    """Return the position of each text of this style."""
    found = [e for e in ElementTree.fromstring(drawn).iter(f"{SVG}text") if e.get("class") == style]
    return [(float(e.get("x", "")), float(e.get("y", "")), e.text or "") for e in found]


def test_labels_on_the_last_lane_do_not_overlap_the_notes() -> None:
    session = Session(load("commit/two_phase_commit"))
    for line in ("ask c Begin", "deliver Prepare c>*", "fire p3 DecisionTimeout"):
        session.say(line)
    drawn = as_svg(session, "timeout")
    [(x, y, told)] = [t for t in texts(drawn, "halo") if t[2] == "DecisionTimeout"]
    [note] = [left for left, row, _ in texts(drawn, "dim") if row == y and left > x]
    assert x + 7.3 * len(told) < note


def test_no_label_of_a_message_covers_another() -> None:
    playback = Playback(scenario.load(scenarios.find("consensus/px_duel")))
    for _ in playback.play():
        pass
    labels = [
        t for t in texts(as_svg(playback.session, "duel"), "halo") if re.match(r"m\d+ ", t[2])
    ]
    both = [(a, b) for i, a in enumerate(labels) for b in labels[:i]]
    assert len(labels) > 40
    assert not [(a, b) for a, b in both if abs(a[1] - b[1]) < 11 and abs(a[0] - b[0]) < 60]


def test_a_message_is_lost_on_the_row_of_its_loss_and_no_label_hides_a_sign() -> None:
    session = paxos("ask p1 Propose value=A", "ask p2 Propose value=B", "crash a1", "drop m3")
    drawn = as_svg(session, "lost")
    rows = {told: y for _, y, told in texts(drawn, "dim")}
    [(_, lost, _)] = [t for t in texts(drawn, "sign halo") if t[2] == "×"]
    assert lost == rows["4"]
    [(end, label, _)] = [t for t in texts(drawn, "halo") if t[2] == "m3 Prepare"]
    for x, y, _ in texts(drawn, "sign halo"):
        assert abs(y - label) > 11 or not end - 80 < x < end


def test_oracle_reports_and_held_messages_are_drawn() -> None:
    session = Session(load("consensus/omega_consensus"))
    for line in ("leader p1 p1", "ask p1 Propose value=A", "hold m1"):
        session.say(line)
    drawn = as_svg(session, "beliefs")
    assert ">◌<" in drawn and ">leader<" in drawn and ">hold m1<" in drawn


def test_a_crash_in_the_middle_of_a_step_is_drawn_where_it_happens() -> None:
    drawn = as_svg(paxos("crash a1 after=1", "ask p1 Propose value=A", "deliver m1"), "middle")
    rows = {told: y for _, y, told in texts(drawn, "sign halo")}
    assert list(rows) == ["✂", "✖"] and rows["✖"] - rows["✂"] == 60


def test_the_end_of_a_round_is_not_drawn_as_a_cut() -> None:
    playback = Playback(scenario.load(scenarios.find("synchronous/om_trusts_path")))
    for _ in playback.play():
        pass
    drawn = as_svg(playback.session, "rounds")
    assert 'class="pause"' in drawn and 'class="band"' not in drawn


@pytest.mark.parametrize("name", [n for n in scenarios.names() if n.startswith("commit/")][:4])
def test_pictures_of_scenarios_are_valid_and_load_nothing(name: str) -> None:
    playback = Playback(scenario.load(scenarios.find(name)))
    for _ in playback.play():
        pass
    drawn = as_svg(playback.session, playback.scenario.title)
    ElementTree.fromstring(drawn)
    assert not re.search(r"https?://(?!www\.w3\.org/2000/svg)|<script|@import", drawn)


def test_message_contents_cannot_inject_markup() -> None:
    hostile = 'ask p1 Propose value="</text><script>alert(1)</script>"'
    drawn = as_svg(paxos(hostile, "deliver m1"), "<b>title")
    ElementTree.fromstring(drawn)
    assert "<script" not in drawn and "<b>" not in drawn
