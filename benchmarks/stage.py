"""How much of a run the stage shows, in all scenarios and in free play of all protocols.

    python -m benchmarks.stage

Every step of a scenario is one state. Free play is a live run with a request, a partition, a crash
and a heal. The panes are laid out as the play screen does it, but without a terminal.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from textual.geometry import Region

from playground.catalog import catalog, scenario, scenarios
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.session.journal.journal import Journal
from playground.session.playback.playback import Playback
from playground.session.schedule import why_not_deliverable
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, plain_text, wrap
from playground.tui.screens.play_layout import BAR_ROWS
from playground.tui.screens.play_story import reserve_story_rows, split_story
from playground.tui.widgets.lines import FRAME_COLUMNS
from playground.tui.widgets.picture import TITLE_ROW
from playground.tui.widgets.stage import CAPTION_ROWS
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.stage_plan import Plan
from playground.views.event_text import event_text
from playground.views.grouping import group_by
from playground.views.message_labels import Labels, Payload
from playground.views.stage.surface import StageDrawing

WANTED = {(120, 40): 0.95, (80, 24): 0.85}
"""For each screen, the target share of states in which every deliverable message is visible."""

MAX_STATES = 60
"""The most states that are taken from one step of a script."""

RUN_STEPS = 20
"""The steps of the live schedule between two events of free play."""

SIGNS = re.compile(r"^[ *☠‶‖⊘↺]*(\S+: )?(\d+× )?")
"""What precedes the label on a chip."""

LABEL_END = re.compile(r"[─╌▶◀●○★✖│┊║╯]|  | \((was|forged|edited|lost|rejected|ignored|discarded)")
"""What follows the label in a row of the history."""

TERM = re.compile(r"^\S+|[a-z]+ [a-z#(]*\d[^\s…]*|[^\s·…]+")
"""A label's name, a number with the word that says what it means, or another word."""

Size = tuple[int, int]


def fits(shown: str, whole: str) -> bool:
    """Check whether a label on the screen could be a shortened form of a whole label."""
    name, *terms = TERM.findall(shown)
    whole_name, *whole_terms = TERM.findall(whole)
    remaining = iter(whole_terms)
    named = whole_name.startswith(name[:-1]) if name.endswith("…") else name == whole_name
    return named and all(term in remaining for term in terms)


class Frame(NamedTuple):
    """One state on one screen."""

    size: Size
    panes: StagePanes
    plan: Plan
    drawing: StageDrawing

    @property
    def shows_all(self) -> bool:
        state = self.panes.selection.state
        shown = {key for chip in self.drawing.chips for key in chip.keys}
        return all(k in shown or why_not_deliverable(state, f) for k, f in state.flights.items())

    def list_labels(self) -> Iterator[tuple[str, Payload]]:
        """Yield the label of each chip and each arrow as it is drawn, with its message."""
        state, log = self.panes.selection.state, self.panes.diagram.step_log
        for chip in self.drawing.chips:
            text = SIGNS.sub("", " ".join(map(plain_text, chip.lines))).strip()
            if text and not re.fullmatch(r"[\d,]+( blocked)?", text):
                envelope = state.flights[chip.keys[0]].envelope
                # Its wire names the sender, so a chip can go without a final "path c>l1" or
                # "entry p1".
                payload = Payload.of(envelope, state.world)
                last_term = TERM.findall(event_text(envelope.message))[-1]
                has_wire = f"({envelope.src})" in plain_text(self.drawing.lines()[chip.y])
                for term in last_term, payload.layer:
                    names_sender = term.endswith((f" {envelope.src}", f">{envelope.src}"))
                    if has_wire and names_sender and term not in text:
                        text += f" {term}"
                yield text, payload
        lines = self.drawing.lines()
        for steps, own in group_by(lambda each: each.steps, self.drawing.past).items():
            moment = log[steps[-1]]
            if moment.payload and moment.record.verb in ("deliver", "drop"):
                text = "  ".join(plain_text(lines[each.y]) for each in own)
                if "idle events" in text:  # that row lists kinds, and labels no message
                    continue
                if (start := text.find(f" {type(moment.payload.message).__name__[:4]}")) >= 0:
                    yield LABEL_END.split(text[start + 1 :])[0].strip(), moment.payload

    def list_ambiguous(self) -> list[tuple[str, str]]:
        """Return the shortened labels that also fit another visible message, with its label."""
        drawn = [*self.list_labels()]
        labels = Labels(payload for _, payload in drawn)
        wholes = {each: f"{labels[each].name} {labels[each].whole}" for _, each in drawn}
        return [
            (shown, other)
            for shown, payload in dict.fromkeys(drawn)
            for other in wholes.values()
            if other != wholes[payload] and fits(shown, other) and not fits(wholes[payload], other)
        ]

    @property
    def steps_in_view(self) -> int:
        return len({step for each in self.drawing.past for step in each.steps})

    @property
    def cuts_picture(self) -> bool:
        rows = self.plan.get("picture", Region()).height
        _, titled_rows = self.panes.picture.measure_size(self.size[0])
        return rows < titled_rows - TITLE_ROW

    @property
    def cards(self) -> object:
        """The upper left corner of each card."""
        spots = (spot for spot in self.drawing.spots if isinstance(spot.target, str))
        top = self.plan["stage"].y
        return [(spot.target, spot.columns.start, top + spot.rows.start) for spot in spots]


def lay_out(opened: OpenSession, narrator: ScriptNarrator, panes: StagePanes, size: Size) -> Frame:
    columns, rows = size

    def count_rows(paragraphs: Sequence[Line]) -> int:
        return sum(len(wrap(each, columns - FRAME_COLUMNS)) for each in paragraphs)

    state, story = panes.selection.state, reserve_story_rows(narrator, *size)
    prompt = count_rows(split_story(narrator, line(""), story, columns, count_rows)[1])
    verdicts = 2 if state.broken else bool(state.outside)
    limit = rows - BAR_ROWS - story
    area = Region(0, story, columns, max(limit - verdicts - prompt, (limit - verdicts) // 3))
    panes.stage.show_selection(panes.stage.look._replace(steered=opened.playback is None))
    plan = panes.make_plan(area, limit, rows, requests=opened.playback is None)
    layout = panes.stage.choose_layout(columns)
    drawing = layout.draw(plan["stage"].height - CAPTION_ROWS)
    return Frame(size, panes, plan, drawing)


def play_script(playback: Playback) -> Iterator[range]:
    yield range(playback.session.state.step, playback.session.state.step + 1)
    while playback.position < playback.total:
        first = playback.session.state.step
        playback.skip()
        last = playback.session.state.step
        yield range(min(first + 1, last), last + 1)


def play_freely(session: Session) -> Iterator[range]:
    pids, requests = session.world.rules.pids, workload(session)
    half = (len(pids) - 1) // 2 or 1
    cut = " | ".join(f"{{{','.join(side)}}}" for side in (pids[:half], pids[half:]))
    for commands in (requests, requests[:1], [f"cut {cut}"], [f"crash {pids[-1]}"], ["heal"]):
        first = session.state.step
        for command in (*commands, f"run live {RUN_STEPS}"):
            with suppress(BadInput):  # such as a run in which nothing can happen
                session.execute(command)
        yield range(first + 1, session.state.step + 1)


def list_frames(name: str, scripted: bool, most: int = MAX_STATES) -> Iterator[Frame]:
    """Yield the states of a scenario, or of a protocol's free play, on both screens."""
    playback = Playback(scenario.load(scenarios.find(name))) if scripted else None
    session = playback.session if playback else Session(catalog.load(name))
    opened = OpenSession(session, playback, Journal(Path()))
    narrator = ScriptNarrator(opened)
    panes = {size: StagePanes(session, opened.hues) for size in WANTED}
    for steps in play_script(playback) if playback else play_freely(session):
        for step in steps[:: len(steps) // most + 1]:
            for size, each in panes.items():
                each.stage.show_state(
                    session.history.at(max(step - 1, 0)), session.history.at(step)
                )
                each.picture.draw(each.selection.state, each.selection.state)
                yield lay_out(opened, narrator, each, size)


def count_faults(name: str, scripted: bool) -> dict[Size, Counter[str]]:
    counts: dict[Size, Counter[str]] = {size: Counter() for size in WANTED}
    last: dict[Size, tuple[object, object]] = {}
    for frame in list_frames(name, scripted):
        here = frame.panes.selection.state.world.cuts, frame.cards
        cuts, cards = last.get(frame.size, here)
        last[frame.size] = here
        ambiguous = frame.list_ambiguous()
        overflows = 0 < frame.steps_in_view < frame.panes.selection.state.step
        counts[frame.size].update(
            states=1,
            hidden=not frame.shows_all,
            ambiguous=bool(ambiguous),
            alike=any("…" not in shown for shown, _ in ambiguous),
            overflows=overflows,
            steps=frame.steps_in_view if overflows else 0,
            abridged=frame.cuts_picture,
            moved=cuts == here[0] and cards != here[1],
        )
    return counts


def main() -> None:
    protocols = catalog.names()
    for what, names in (("scenarios", scenarios.names()), ("free play", protocols)):
        runs = [count_faults(name, what == "scenarios") for name in names]
        for size, wanted in WANTED.items():
            total = sum((run[size] for run in runs), Counter[str]())
            print(
                f"{what}, {size[0]}x{size[1]}, {total['states']:,} states: every deliverable "
                f"message visible in {1 - total['hidden'] / total['states']:.1%} ({wanted:.0%} "
                f"wanted); a label fits another message in {total['ambiguous']}, without an "
                f"ellipsis in {total['alike']}; picture cut in {total['abridged']}; "
                f"cards moved in {total['moved']}",
                flush=True,
            )
            if total["overflows"]:
                print(f"    a full history shows {total['steps'] / total['overflows']:.1f} steps")


if __name__ == "__main__":
    main()
