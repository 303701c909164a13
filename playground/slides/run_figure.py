"""A run as one space-time diagram on a slide: all of it, or as far as it explains a failure.

A snapshot's `track` has the run's steps from `track.start` on. A `DiagramPage` selects some of them
by index, a `Beat` has the narration's words and the last step, and a `Focus` says what stands out.
"""

from collections.abc import Collection
from dataclasses import replace

from playground.core import Envelope
from playground.protocol import Pid
from playground.slides.diagram.pages import Diagram
from playground.slides.diagram.summary import Beat, DiagramPage, Focus
from playground.slides.diagram.traffic import ATTEMPTS, SlideTraffic
from playground.slides.slide import MARGIN, WIDTH, Figure
from playground.slides.snapshots import Snapshot

MAX_LEAD_IN = 16
"""With more events than this before the first that is cited, a figure begins at that one."""


def draw_run(
    run: Snapshot,
    top: int,
    bottom: int,
    left: int = MARGIN,
    right: int = WIDTH - MARGIN,
    marked: Collection[Pid] = (),
    words: frozenset[str] = frozenset(),
) -> Figure:
    """Draw a run from its start up to the snapshot's state, highlighting the `marked` nodes.

    The messages that the slide's `words` name stand out.
    """
    track = run.track
    beat = Beat(run.state.step, fields=track.beats[run.beat].fields)
    page = DiagramPage(range(run.state.step - track.start.step + 1), beat)
    narration = [beat._replace(words=words)] if words else track.beats[: run.beat + 1]
    violations = run.find_violations(narration)
    focus = Focus("overview", violations=violations, marked=marked, words=words)
    return track.diagram.draw(page, top, bottom, focus, left, right)


def find_cited_page(
    run: Snapshot, last: int, cited: Collection[int], is_cycle: bool
) -> DiagramPage:
    """Return the steps that explain a failure: up to event `last`, with all `cited` ones.

    If the run `is_cycle`, a livelock, they begin where one of its repetitions does.
    """
    track = run.track
    start = track.start.step
    last = max(last, start)
    beat = Beat(last, fields=track.beats[run.beat].fields)
    lead_in = min([*cited, last]) - start
    # `first` is an index into the track's steps, whereas `last` and `cited` are numbers of steps.
    first = lead_in if lead_in > MAX_LEAD_IN else 0
    if is_cycle:
        first = _find_whole_attempts(track.diagram, beat, first)
    return DiagramPage(range(first, last - start + 1), beat)


def draw_cited(
    run: Snapshot,
    top: int,
    bottom: int,
    *,
    page: DiagramPage,
    cited: Collection[int],
    decisive: int | None = None,
    late: Collection[tuple[int | None, Envelope]] = (),
    words: frozenset[str] = frozenset(),
) -> Figure:
    """Draw a page of a run, for the explanation of a failure.

    cited     the events that the explanation refers to, which get labels
    decisive  the event that gets a ring
    late      the messages to mark as late, each with the event that sends it

    Only a violation at the last event is marked, since it is the one to be explained.
    """
    track = run.track
    violations = {row.step for row in run.verdicts if row.word == "violated"} & {page.beat.last}
    diagram = replace(track, late=late).diagram if late else track.diagram
    focus = Focus("overview", violations=violations, cited=cited, decisive=decisive, words=words)
    return diagram.narrow(page).draw(page, top, bottom, focus)


def _find_whole_attempts(diagram: Diagram, beat: Beat, first: int) -> int:
    """Return the index at which the figure of a livelock begins, which is at most `first`.

    A livelock repeats attempts, such as ballots. The figure begins with one of them, early enough
    to show `min(ATTEMPTS)`, since fewer would not be marked as a repetition.
    """
    start = diagram.steps[0].n  # the number of the step with index 0
    steps = diagram.steps[: beat.last - start + 1]
    attempts = SlideTraffic(steps, beat, Focus("overview"), diagram.wording).attempts
    if not attempts:
        return first
    # Each attempt is given by the message that opens it, which step `n` sends.
    # The first attempt is shown from the start of the run, and the last few must stay.
    possible = attempts[1 : len(attempts) - min(ATTEMPTS) + 1]
    indexes = (opening.n - start for opening in possible)
    return max((index for index in indexes if index <= first), default=0)
