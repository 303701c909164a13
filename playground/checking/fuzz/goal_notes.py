"""Notes on goals that a run reached only after further requests, where that is no proven bug.

A campaign judges only some hangs, and keeps the simplest of the others, each as a `Suspect`. If it
has found no failure, each suspect is shrunk, judged and replayed here. It becomes a failure after
all, a note with the reason why it is none, or nothing if a session does not confirm it.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple

from playground.checking.findings.counterexample import replay_actions
from playground.checking.findings.ending import Ending
from playground.checking.findings.folding import Counterexample, ScriptLine, fold_run
from playground.checking.findings.sentences import Sentence
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.hang_reduction import HangReduction, shrink_hang
from playground.checking.fuzz.runs.convergence import Hang, converge
from playground.checking.fuzz.runs.fuzzer import Fuzzer
from playground.checking.fuzz.runs.hangs import has_request, judge_hang
from playground.checking.fuzz.runs.plan import Acquittal
from playground.checking.model_checker.alarm import pause_alarms
from playground.checking.model_checker.errors import Raised, Stopped
from playground.checking.model_checker.random_runs.runner import Run
from playground.checking.model_checker.random_runs.safety import Checker
from playground.checking.model_checker.random_runs.tally import Failure, Suspect
from playground.checking.model_checker.timekeeping import run_until_deadline, stop_if_overdue
from playground.core import Action, Ask, CannotStep
from playground.notation.property_names import name_in_sentence
from playground.protocol import Clash, Property
from playground.session.blame import ACQUITTALS
from playground.session.session import Session
from playground.session.verdicts import look_ahead, run_to_end
from playground.text.english import join_words
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.why.hang import has_users_code, observe_hang
from playground.why.run import read_run

NOTE_SHRINK_STEPS = 5_000
"""The step budget for shrinking the run of a note. It is small, because the campaign has passed."""


@dataclass(frozen=True)
class GoalNote:
    """A run that misses a goal until clients make further requests.

    why      the goal's own explanation, or ""
    reason   why this is no failure
    first    the step of the session after which the run begins
    session  a copy of the fuzzed session, at the end of the run
    ending   the commands after the faults have stopped
    sequel   the further requests and the commands that then reach the goal, if any did
    """

    property: Property
    why: str
    reason: Acquittal
    first: int
    session: Session
    ending: tuple[ScriptLine, ...]
    sequel: tuple[str, ...]

    @cached_property
    def run(self) -> Counterexample:
        return fold_run(self.session, self.first, None, self.ending)

    def describe(self) -> str:
        progress = "reached only after further requests" if self.sequel else "not reached"
        phrase = f"the {name_in_sentence(self.property)} was {progress}"
        complaint = f": {self.why}" if self.why else ""
        return f"Note: in one run, {phrase}{complaint}. {ACQUITTALS[self.reason]}"

    def format_run(self) -> list[str]:
        """Return the commands up to the hang, and those that end it, as one line each."""
        trace = "; ".join(self.run.trace) or "no further event"
        sequel = [f"Reached after: {'; '.join(self.sequel)}"] if self.sequel else []
        return [f"The run: {trace}", *sequel]

    @cached_property
    def facts(self) -> list[str]:
        """The final states and last events, if this may be a hang in the user's code."""
        if self.reason != "unproved" or not has_users_code(self.session):
            return []
        run = run_to_end(read_run(self.session, self.session.state.step))
        hang = run_to_end(observe_hang(self.session, run, continuation=()))
        return [plain_text(row.text) for row in hang.rows]

    def report(self) -> dict[str, Any]:
        return {
            "property": self.property.name,
            "label": self.property.label,
            "why": self.why or None,
            "reason": self.reason,
            "trace": list(self.run.trace),
            "sequel": list(self.sequel),
        }


def note_stall(found: Finding) -> GoalNote:
    """Return the note on a run that has missed a goal for as long as its check lasted."""
    return GoalNote(
        found.property, found.why, "unproved", found.first, found.session, found.ending, sequel=()
    )


def describe_notes(notes: Sequence[GoalNote]) -> list[Sentence]:
    """Describe the first note and the unproved ones, each with its run, and name the rest."""
    shown = [note for note in notes if note is notes[0] or note.reason == "unproved"]
    sentences = []
    for note in shown:
        sentences.append(Sentence(note.describe(), "warn" if note.reason == "unproved" else ""))
        sentences += [Sentence(line, indent=2) for line in (*note.format_run(), *note.facts)]
    if others := [note.property.name for note in notes if note not in shown]:
        sentences.append(Sentence(f"Further requests were also needed for {join_words(others)}."))
    return sentences


class SuspectReview(NamedTuple):
    """What has become of the suspects. `skipped` are the goals that were not examined."""

    finding: Finding | None = None
    notes: tuple[GoalNote, ...] = ()
    skipped: tuple[str, ...] = ()


@pause_alarms()
def review_suspects(session: Session, fuzzer: Fuzzer, suspects: Iterable[Suspect]) -> SuspectReview:
    """Return a note for each goal with a suspect that a replay confirms, or else a failure, if
    shrinking shows that a suspect is a bug after all. Ctrl-C leaves out the remaining ones.
    """
    if fuzzer.plan.only_proven:  # these few runs leave the examination to `fuzz`
        return SuspectReview(skipped=tuple(dict.fromkeys(suspect.name for suspect in suspects)))
    notes: dict[str, GoalNote] = {}
    skipped = dict[str, None]()
    with suppress(KeyboardInterrupt):
        for suspect in suspects:
            if suspect.name in notes:
                continue
            try:
                found = _review(session, fuzzer, Failure("hang", suspect.name, suspect.actions))
            except Stopped:
                if suspect.is_doubtful:
                    skipped[suspect.name] = None
                continue
            if isinstance(found, Finding):
                return SuspectReview(found)
            if found:
                notes[suspect.name] = found
    ordered = sorted(notes.values(), key=lambda note: [*ACQUITTALS].index(note.reason))
    return SuspectReview(None, tuple(ordered), tuple(skipped))


def _review(session: Session, fuzzer: Fuzzer, failure: Failure) -> Finding | GoalNote | None:
    """Shrink and judge one suspect. Return a bug, a note, or None if neither is confirmed.

    A hang's `faulty` actions are its run until the faults stop, and its `settled` ones continue
    until it has settled. `judge_hang` returns the reason why it is no bug, or None for a bug.

    Raises Stopped at the deadline.
    """
    stop_if_overdue()
    hangs = _shrink_briefly(fuzzer, failure)
    if not hangs:
        return None
    simplest = hangs[-1]
    original = hangs[0]
    for hang in dict.fromkeys([simplest, original]):  # requests may not end the simplest
        reason = judge_hang(fuzzer.plan, hang)
        if reason is None:
            return _reduce_bug(session, fuzzer, failure._replace(actions=hang.faulty))
        if reason == "not_promised" and hang.goal.name not in fuzzer.limits.model.gives_up:
            continue  # as when all clients have failed; the fuzzer never reports such runs
        with suppress(Raised, CannotStep, BadInput):  # the random runs report a handler that raises
            if note := _confirm(session, hang, _list_requests(fuzzer, hang), reason):
                return note
    return None


def _shrink_briefly(fuzzer: Fuzzer, failure: Failure) -> list[Hang]:
    """Return the hang of a run and ever simpler ones, which have enough inputs if it has."""
    runner = fuzzer.runner
    hangs: list[Hang] = []

    def poll() -> None:
        if hangs and runner.steps > NOTE_SHRINK_STEPS:
            raise Stopped

    def accept(hang: Hang) -> bool:
        """Refuse a run without a request, and one that loses the evidence for its inputs."""
        had_enough = bool(hangs) and hangs[-1].has_enough_inputs
        return has_request(fuzzer.plan, hang) and (hang.has_enough_inputs or not had_enough)

    runner.steps = 0
    runner.poll = poll
    with suppress(Stopped):
        for hang in shrink_hang(fuzzer, failure, accept):
            hangs.append(hang)  # noqa: PERF402 - `poll` and `accept` read the list meanwhile
    runner.poll = lambda: None
    return hangs


def _reduce_bug(session: Session, fuzzer: Fuzzer, failure: Failure) -> Finding:
    reduction = HangReduction(session, fuzzer, failure)
    try:
        for _ in reduction.shrink(lambda: None):
            pass
    except KeyboardInterrupt, Stopped:
        return reduction.confirm(minimal=False)
    return reduction.confirm(minimal=True)


def _list_requests(fuzzer: Fuzzer, hang: Hang) -> tuple[tuple[Ask, ...], ...]:
    """Return the rounds of further requests that the fuzzer makes after this hang."""
    run = Run(fuzzer.runner, Checker(fuzzer.runner.behaviour, [hang.goal]))
    for action in hang.faulty:
        run.apply(action)
    rest = tuple(fuzzer.plan.inputs.list_unasked(hang.faulty))
    return tuple(filter(None, [rest, *converge(run, fuzzer.limits).requests]))


def _confirm(
    start: Session, hang: Hang, rounds: tuple[tuple[Ask, ...], ...], reason: Acquittal
) -> GoalNote | None:
    """Return the note, if a session misses the goal without the requests and reaches it with them.

    The live schedule may avoid a hang that began while the fuzzer's run settled.
    """
    stuck = _replay_hang(start, hang.goal, hang.faulty)
    stuck = stuck or _replay_hang(start, hang.goal, hang.settled)
    if stuck is None:
        return None
    session, ending = stuck
    continued = Ending(session.fork(), hang.goal, is_optional=True)
    if not any(continued.advance(requests) for requests in rounds):
        return None
    verdict = hang.goal(session.world)
    why = str(verdict) if isinstance(verdict, Clash) else ""
    commands = tuple(line.command for line in continued.lines)
    return GoalNote(hang.goal, why, reason, start.state.step, session, ending, commands)


def _replay_hang(
    start: Session, goal: Property, actions: tuple[Action, ...]
) -> tuple[Session, tuple[ScriptLine, ...]] | None:
    """Replay a run and let it settle. Return None if it reaches the goal, or a fair run would."""
    session = start.fork()
    replay_actions(session, actions)
    live = Ending(session, goal, is_optional=True)
    # `advance` returns whether the live schedule reaches the goal.
    if live.advance() or goal.name in run_until_deadline(look_ahead(session.state, (goal,))).goals:
        return None
    return session, tuple(live.lines)
