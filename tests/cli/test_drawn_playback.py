"""On a terminal, `play` draws a narrated script, and the drawing loses nothing that matters."""

import json
import re
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from msgspec.structs import replace

from playground.catalog import scenarios
from playground.cli import history_text, styled_out
from playground.cli.history_text import HistoryPrinter
from playground.cli.play import command, open_playback
from playground.cli.styled_out import StyledPrinter
from playground.session.step_record import StepRecord
from playground.text.styled_text import make_visible, width
from playground.views.event_text import event_text
from playground.views.step_log import StepLog
from tests.helpers import blocks
from tests.sweeps import sweep

COLUMNS = 80
PROPOSE = "ask p1 Propose value=A"

Play = Callable[..., str]


@pytest.fixture
def play(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Play:
    """Make the output a terminal without colours, and return a function that plays on it."""
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("COLUMNS", str(COLUMNS))
    monkeypatch.setenv("NO_COLOR", "1")
    monkeypatch.setattr(type(sys.stdout), "isatty", lambda _: True, raising=False)

    def call(name: str | Path, **options: object) -> str:
        command([str(name)], **options)
        return capsys.readouterr().out

    return call


def write_script(folder: Path, *steps: list[str], say: str = "Look.", head: str = "") -> Path:
    path = folder / "script.toml"
    tables = [f'[[step]]\nsay = "{say}"\ndo = {json.dumps(do)}\n' for do in steps]
    path.write_text("".join([f'title = "T"\nprotocol = "paxos"\n{head}\n', *tables]))
    return path


def squeeze(text: str) -> str:
    return "".join(text.split())


def is_drawn(text: str, drawing: str) -> bool:
    """Check that a text is on one line, or that it may be wrapped and has all its words."""
    may_be_wrapped = width(text) > COLUMNS // 3
    words = re.split("[ ,]", text)
    return text in drawing or (may_be_wrapped and all(word[:20] in drawing for word in words))


def check_event(event: StepRecord, drawing: str, printed: str) -> None:
    for _, output in event.outputs:
        assert is_drawn(event_text(output), drawing)
    if event.envelope:
        assert is_drawn(event_text(event.envelope.message), drawing)
    for sentence in (*event.outside, *(each.why for each in event.alarms)):
        assert squeeze(make_visible(sentence)) in squeeze(printed)
    if event.mishap:
        assert is_drawn(event.plain_note, drawing) or squeeze(event.plain_note) in squeeze(printed)


@pytest.mark.parametrize(
    "name",
    sweep(
        scenarios.names(),
        also="abd_write_back chain_dirty_read chan_handshake cl_two_initiators cm_server_crash "
        "crdt_stock pc_f0 quiz1_two_readers redlock_clock_jump rowaa_split_brain tm_lost "
        "vr_logged_view",
    ),
)
def test_a_lesson_is_drawn_with_every_output_label_and_fault(
    play: Play, capsys: pytest.CaptureFixture[str], name: str
) -> None:
    playback = open_playback(name)
    printer = HistoryPrinter(playback.session, StyledPrinter())
    for played in playback.play(playback.numbering.until(playback.numbering.last)):
        assert printer.fits()
        printer.print_steps(played.taken)
        printed = capsys.readouterr().out
        assert all(width(row) <= COLUMNS for row in printed.splitlines())
        drawing = re.split(r"\n {5}(?:[!✗] )?(?:events? \d|\S+ changed: |in flight: )", printed)[0]
        events = [*playback.session.past(played.taken)]
        log = StepLog(playback.session)
        for index, following in enumerate(events[1:]):
            if (kept := log[following.number].kept) is not None:  # a crash has cut the event short
                events[index] = replace(events[index], outputs=tuple(kept))
        signs = len(re.findall(r"★|(?<=.)✗", drawing))
        assert signs >= sum(len(event.outputs) for event in events)
        for event in events:
            check_event(event, drawing, printed)


def test_the_readme_shows_what_is_printed(play: Play, tmp_path: Path) -> None:
    script, sample = (b.text for b in blocks("README.md") if b.language in ("toml", "text"))
    path = tmp_path / "blocked.toml"
    path.write_text(script, encoding="utf-8")
    printed = play(path)
    for excerpt in sample.split("...\n"):
        assert excerpt in printed


def test_the_table_and_then_the_verdict_close_the_run(play: Play) -> None:
    _, ending = play("om1_n4_commander").split("At the end:")
    assert ending.index("to l3  RETREAT") < ending.index("Holds: ")


def test_faults_keep_their_particulars(play: Play, tmp_path: Path) -> None:
    faults = ["duplicate m1", "deliver m1'", "drop m2", "hold m3", "crash a2"]
    forgery = ["forge Accept p2>a1 n=(9,p2) value=X", "deliver Accept p2>a1", "crash a1 after=0"]
    out = play(write_script(tmp_path, [PROPOSE, *faults], forgery, ["cut {p1} | {a1,a2,a3,p2}"]))
    for text in (
        "‶ duplicated Prepare (1,p1) to a1",
        "! event 3: a1 receives a duplicate",
        "Prepare (1,p1) (lost)",
        "p1 → a3 Prepare (1,p1) (held)",
        "a2 changed: down",
        "☠ Accept (9,p2) X (forged)",
        "! event 7: outside the model: ",
        "! event 9: a1 crashes after 0 effects of that event",
        "! event 9: event 8 was cut short",
        "═ cut {a1,a2,a3,p2} | {p1} ═",
        "(held, link cut)",
    ):
        assert text in out


def test_a_script_that_goes_back_is_drawn_from_there(play: Play, tmp_path: Path) -> None:
    out = play(write_script(tmp_path, [PROPOSE, "deliver Prepare *"], ["goto 1", "deliver m3"]))
    _, after = out.split("Back to event 1.")
    arrow = r"\n   2  p1─ Prepare \(1,p1\) ─+▶●\n"
    assert re.search(arrow + r"     a3 changed: promised \(1,p1\)\n", after)


def test_in_ascii_the_lifelines_are_straight_and_the_signs_differ(
    play: Play, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(styled_out, "_needs_ascii", lambda: True)
    out = play("rf_figure8")
    assert out.isascii()
    assert "@ ElectionTimeout" in out and "* Committed #1 x" in out and "#1 x_1, commit 0" in out
    names = next(row for row in out.splitlines() if row.split() == ["p1", "p2", "p3"])
    columns = {match.start() + 1 for match in re.finditer(r"p\d", names)}
    rows = [row for row in out.splitlines() if re.match(r"[ x] *(\d+ | {6}[|+*])", row)]
    signs = {match.start() for row in rows for match in re.finditer(r"[|@O]", row)}
    assert signs == columns


def test_the_trace_remains_where_a_drawing_does_not_suit(play: Play, tmp_path: Path) -> None:
    traced = "1 p1 request Propose A"
    assert traced not in play(write_script(tmp_path, [PROPOSE]))
    assert traced in play(write_script(tmp_path, [PROPOSE], say=""))
    crowd = write_script(tmp_path, [PROPOSE], head="setup = { acceptors = 15 }")
    assert "1 p1  request Propose A" in play(crowd)
    assert "●" not in play(write_script(tmp_path, [PROPOSE]), verbose=True)


def test_a_long_step_is_drawn_in_batches_and_pauses_for_each_event(
    play: Play, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    pauses: list[float] = []
    monkeypatch.setattr(history_text, "pause", pauses.append)
    monkeypatch.setattr(history_text, "MAX_SCANNED_STEPS", 3)
    out = play(write_script(tmp_path, [PROPOSE, "deliver Prepare *", "deliver Promise *"]), speed=5)
    assert re.findall(r"^ +(\d+) ", out, re.MULTILINE) == ["1", "3", "4", "6", "7"]
    assert pauses == [5] * 7
