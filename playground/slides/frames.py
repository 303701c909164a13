"""Plays a script and records, for each narrated step, everything that its slides show.

The record is a `Frame`. A step without narration usually gets none, and its events, notes and
failed expectations go to the next frame. A script is a scenario with one run, or a comparison with
a run for each lane; `lane_frames` records those. A script may have a tail of steps after the
lesson's end, which get slides only on request.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from playground.catalog.joining import list_narrated
from playground.catalog.parts import Numbering, Until
from playground.catalog.scenario import FigureName, Question, ScenarioStep
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback
from playground.slides.challenge_text import describe_goal, describe_moves
from playground.slides.narration import parse_narration
from playground.slides.narration_blocks import read_narration
from playground.slides.scripts import follow, list_expectations, list_figures
from playground.slides.snapshots import Recorder, ScriptStep, Snapshot
from playground.teaching.compare.overview.standing import Standing
from playground.teaching.grading.challenge import Task
from playground.teaching.grading.par import find_par
from playground.text.blocks import Paragraph
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, plain_text
from playground.text.verdict import STUCK
from playground.views.property_rows import PropertyRow
from playground.views.stage.captions import describe_step
from playground.why import Explanation, explain

MAX_UNNARRATED_STEPS = 300
"""The most steps of a script without any narration, each of which gets a slide."""


class LaneChoice(NamedTuple):
    """What a step of a comparison asks to see.

    is_chosen      its `figure` names the overview
    has_own_lanes  it chooses its `lanes`, rather than only naming them in its narration
    alike          the two lanes that it is about, if the script has called them indistinguishable
    """

    is_chosen: bool = False
    has_own_lanes: bool = False
    alike: Sequence[int] = ()


class Frame(NamedTuple):
    """A narrated step.

    place     where it is in the script, such as "3 of 8"
    position  the same, as the number of the script's tables that have been played
    runs      one for a scenario, and one for each lane of a comparison
    featured  the indexes of those that get `figures` of their own
    standing  how the lanes of a comparison stand, and `choice` which of them the step asks to see
    unmet     the expectations that failed since the previous frame
    notes     the private notes of the steps since the previous frame
    failures  at the end of a lesson, the explanation of each run that has failed
    is_blank  the step needs no slide, and has a frame only because it is the last
    warnings  for the lecturer, on what the slide lacks
    said      the author's own words in the `narration`, as plain text
    """

    place: str
    position: int
    narration: Sequence[Paragraph]
    question: Question | None
    runs: list[Snapshot]
    featured: Sequence[int] = (0,)
    figures: Sequence[FigureName] = ()
    standing: Standing | None = None
    choice: LaneChoice = LaneChoice()
    unmet: Sequence[str] = ()
    notes: Sequence[Line] = ()
    failures: Sequence[tuple[Snapshot, Explanation]] = ()
    is_blank: bool = False
    warnings: Sequence[BadInput] = ()
    said: str = ""

    @property
    def is_comparison(self) -> bool:
        return bool(self.runs[0].name)


def record_scenario(playback: Playback, until: Until | None) -> Iterator[Frame]:
    """Play a scenario up to step `until`. A challenge stops at its task. Raises BadInput."""
    steps = playback.scenario.step
    [recorder] = follow(playback)
    shown = choose_steps(steps, playback.numbering, until)
    task = Task(playback.file, is_graded=False) if playback.scenario.challenge else None
    task_step = _find_task(steps, shown, playback.numbering.last)
    if not shown:
        frame = Frame("", 0, [], None, [recorder.take(ScenarioStep(), {}, last=True)])
        yield _add_task(frame, task, is_narrated=False) if task else frame
    last = max(shown, default=0)
    unmet: list[str] = []
    for number, step, _, expectations in playback.play(until):
        unmet += describe_unmet(expectations)
        if number == len(steps):
            unmet += describe_unmet(playback.end())
        recorder.choose_fields(step.fields)
        if number not in shown:
            continue
        frame = _take_frame(playback, recorder, shown, number, unmet)
        if task and number == task_step:
            frame = _add_task(frame, task, _is_narrated(step))
        yield frame
        if number != last:  # the last frame shares the list, so it also gets the tail's failures
            unmet = []


def _take_frame(
    playback: Playback, recorder: Recorder, shown: set[int], number: int, unmet: Sequence[str]
) -> Frame:
    """Return the frame of step `number`, which has just been played."""
    script = playback.scenario
    step = script.step[number - 1]
    is_last = number == max(shown)
    expected = {**script.end, **step.expect} if number == len(script.step) else step.expect
    run = recorder.take(step, expected, is_last)
    if script.challenge:
        run = _withhold_stuck_goals(run, expected)
    narration = read_narration(step.say, recorder.hues)
    concludes = is_last and playback.over and not script.challenge
    frame = Frame(
        playback.place,
        number,
        narration or describe_commands(step, run),
        step.ask,
        [run],
        figures=list_figures(step),
        unmet=unmet,
        notes=collect_notes(script.step, shown, number),
        failures=[*explain_expected(run, list_expectations(script))] if concludes else [],
        said=join_paragraphs(narration),
    )
    is_only_frame = len(shown) == 1  # which gets a slide in any case
    return frame._replace(is_blank=not is_only_frame and _is_blank(step, frame))


def choose_steps(
    steps: Sequence[ScriptStep], numbering: Numbering, until: Until | None
) -> set[int]:
    """Return the numbers of the steps that get a slide: those with narration, and the last.

    In a script without narration, such as a saved run, every step gets one.
    """
    steps = steps[: numbering.last if until is None else numbering.count(until)]
    if narrated := list_narrated(steps, _is_narrated):
        return {*narrated, len(steps)}
    if len(steps) > MAX_UNNARRATED_STEPS:
        raise BadInput(
            f"none of the script's {len(steps):,} steps is narrated; fill in `say` for those that "
            f"need a slide, or export up to {MAX_UNNARRATED_STEPS} with --until"
        )
    return {*range(1, len(steps) + 1)}


def _is_narrated(step: ScriptStep) -> bool:
    """Check whether a step has words for a slide. An instruction such as "Press space" is none."""
    return bool(step.ask or parse_narration(step.say))


def _is_blank(step: ScriptStep, frame: Frame) -> bool:
    """Check whether a step's slide would only repeat the previous figure, with nothing to say."""
    has_moved = any(run.state is not run.before for run in frame.runs)
    return not (_is_narrated(step) or step.figure or has_moved or frame.notes or frame.unmet)


def collect_notes(steps: Sequence[ScriptStep], shown: Collection[int], number: int) -> list[Line]:
    """Return the notes of a step, after those of the steps before it that get no slide."""
    first = number
    while first > 1 and first - 1 not in shown:
        first -= 1
    return [each for step in steps[first - 1 : number] for each in parse_narration(step.notes)]


def explain_expected(
    run: Snapshot, expected: Iterable[Mapping[str, Any]], preferred: str = ""
) -> Iterator[tuple[Snapshot, Explanation]]:
    """Explain a violation, or else a stuck goal if the script expects one.

    `preferred` is the label of the property to explain if several are violated.
    """
    return explain_failure(run, any(map(_expects_stuck_goal, expected)), preferred)


def _expects_stuck_goal(table: Mapping[str, Any]) -> bool:
    """A table maps names to values, as in {"progress": "blocked"}. Any goal's name counts."""
    return any(word in table.values() for word in STUCK)


def explain_failure(
    run: Snapshot, with_goals: bool = True, preferred: str = ""
) -> Iterator[tuple[Snapshot, Explanation]]:
    """Explain a violation, or else a stuck goal if `with_goals`."""
    failed = _choose_failure(run, STUCK if with_goals else (), preferred)
    if failed is None:
        return
    try:
        explanation = explain(run.session, failed.name)
    except BadInput:  # the run is too long to explain, which does not spoil its other slides
        return
    if explanation:
        yield run, explanation


def _choose_failure(run: Snapshot, words: Collection[str], preferred: str) -> PropertyRow | None:
    """Return the `preferred` violation, or else the worst, or else a goal with one of `words`."""
    # `violation` leaves out those that are `known` already, so clear them.
    worst = run._replace(known=()).violation
    if worst is None:
        return next((row for row in run.verdicts if row.word in words), None)
    violated = (row for row in run.verdicts if row.word == "violated")
    return next((row for row in violated if row.caption == preferred), worst)


def join_paragraphs(paragraphs: Iterable[Paragraph]) -> str:
    return " ".join(plain_text(paragraph.cells) for paragraph in paragraphs)


def describe_commands(step: ScriptStep, run: Snapshot | None = None) -> list[Paragraph]:
    """Return the text for a step without narration."""
    if step.ask:
        return []
    if run and run.only_event:
        before = run.track.get_state(run.state.step - 1)
        sentence = describe_step(run.only_event, before, run.state, columns=160)  # two lines
        return [Paragraph(run.track.hues.paint(sentence))]
    return [Paragraph(line((" · ".join(step.do), "code")))] if step.do else []


def _find_task(steps: Sequence[ScriptStep], shown: Collection[int], last: int) -> int:
    """Return the step whose slide sets a challenge's task.

    It is the first shown one at which all commands have run. Any later steps are hints.
    """
    ready = max((n for n, step in enumerate(steps[:last], 1) if step.do), default=0)
    return min((number for number in shown if number >= ready), default=0)


def _withhold_stuck_goals(run: Snapshot, expected: Mapping[str, Any]) -> Snapshot:
    """Hide that a challenge's goal is stuck, unless the step expects that.

    The verdict says what the run would do by itself, while the player may still make other moves.
    """
    if _expects_stuck_goal(expected):
        return run
    return run._replace(verdicts=[row for row in run.verdicts if row.word not in STUCK])


def _add_task(frame: Frame, task: Task, is_narrated: bool) -> Frame:
    """Add a challenge's task to a frame: the allowed moves, and its par.

    Narration states the goal in its own words, so the formal wording then goes to the notes.
    """
    try:
        par = find_par(task)
    except BadInput as error:  # the slide is still of use without it
        par = None
        frame = frame._replace(warnings=[error])
    goal = describe_goal(task)
    moves = Paragraph(describe_moves(task, par))
    if is_narrated:
        return frame._replace(narration=[*frame.narration, moves], notes=[*frame.notes, goal])
    return frame._replace(narration=[*frame.narration, Paragraph(goal), moves], is_blank=False)


def describe_unmet(expectations: Iterable[Expectation]) -> list[str]:
    return [each.describe_failure() for each in expectations if not each.ok]
