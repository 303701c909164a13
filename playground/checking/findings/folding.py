"""A counterexample as a short script: uneventful stretches are folded into one command each.

A *fold* is a command `run fifo N` that stands for N steps. It replaces exactly the steps that the
fair schedule takes anyway. So steps keep their numbers, and `why` cites the same ones in the
printed trace and in the saved scenario. No new fold hides a step that `why` cites.

A run has a main part, which may be rewritten so that more of it folds (`straighten`), and an
`ending` of commands that stay as they are. The invariant is that every rewritten or folded script
has been replayed, and fails as the original does. If one does not, the longer form is kept.

To *pad* a run is to add steps that it does not need, so that it follows the fair schedule for
longer: it gets more steps, but fewer commands. A plain crash is one that interrupts no step.

`fold_run` has three passes: it simplifies the main part, pads it if it still has too many commands,
and folds it. For example, if steps 2 to 7 are fair deliveries and `why` cites step 5, steps 2 to 4
become `run fifo 3`. Steps 6 and 7 keep their own commands, since they are too few for a fold.

Once the deadline of a given time limit has passed, the run is only folded as it is.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from playground.catalog.program_names import is_program
from playground.checking.findings.counterexample import list_actions, replay_actions
from playground.checking.findings.straighten import MIN_FOLDED_STEPS, pad, straighten
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.timekeeping import (
    is_overdue,
    run_until_deadline,
    stop_if_overdue,
)
from playground.checking.model_checker.traces.replay import Actions
from playground.checking.model_checker.traces.simplify import make_crashes_plain
from playground.core import CannotStep, Elapse, Fire, Tick
from playground.protocol import Property
from playground.session.playback.save import script_lines
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.state import State
from playground.session.step_record import StepRecord
from playground.session.transitions import CrashInStep, MessageAction, is_choice
from playground.session.verbs import StepVerb
from playground.text.english import capitalise, format_count, join_words
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.values import text
from playground.views.narration import describe_action
from playground.why import Explanation, explain_in_slices

MAX_UNPADDED_COMMANDS = 12
"""The length up to which a run reads best with only the steps that it needs."""

MAX_PADDED_SHARE = 0.7
"""Further steps are worth it if they leave at most this share of the commands."""

MAX_NAMED_KINDS = 4
"""The most kinds of message that the description of a fold counts one by one."""

MAX_NARRATED_STEPS = 4
"""The most steps of a program's `finish` that are narrated, besides a possible cause."""

HURRIED = "The time limit ended the work on this run. A higher one may simplify and explain it."


class ScriptLine(NamedTuple):
    """A command and the session steps that it takes. A fold has a `summary` of them."""

    command: str
    steps: range
    summary: str = ""


@dataclass(frozen=True)
class Counterexample:
    """A run that was found after step `first` of a session.

    session      a session of its own, at the end of the run
    failed       the property that fails; None for a run that leads to an exception
    script       the commands that take the steps after `first`; any folds are confirmed by replay
    explanation  the answer of `why`, if it has one
    ending       how many commands at the end repair the run, or let it settle after its faults
    unpadded     the number of steps before others were added to fold more; None if none were
    is_hurried   the deadline has ended the work on the run before it was explained
    """

    session: Session
    first: int
    failed: Property | None
    script: tuple[ScriptLine, ...]
    explanation: Explanation | None
    ending: int = 0
    unpadded: int | None = None
    is_hurried: bool = False

    @property
    def padded(self) -> bool:
        return self.unpadded is not None

    @property
    def steps(self) -> range:
        return range(self.first + 1, self.session.state.step + 1)

    @property
    def trace(self) -> tuple[str, ...]:
        return tuple(line.command for line in self.script)

    @property
    def _main_part_length(self) -> int:
        """The number of commands before the ending."""
        return len(self.script) - self.ending

    @property
    def _repair_steps(self) -> int:
        """The steps of the ending, if that ends with a repair and so follows a proven dead end."""
        if not self.ending or self.script[-1].summary:
            return 0
        return sum(len(line.steps) for line in self.script[self._main_part_length :])

    def describe_length(self, counts_commands: bool = True) -> str:
        steps = len(self.steps) - self._repair_steps
        commands = self._main_part_length if self._repair_steps else len(self.script)
        length = format_count(steps, "event")
        if counts_commands and commands < steps:
            length += f" in {format_count(commands, 'command')}"
        if self._repair_steps:
            length += f", then {self._repair_steps} with repairs that do not help"
        return length

    @cached_property
    def cited(self) -> tuple[int, ...]:
        """The steps that the explanation cites. If a program's run is too long to explain, they are
        its last requests, outputs and choices.
        """
        if self.explanation:
            return self.explanation.steps
        if not (self.ending and is_program(self.session.protocol.name)):
            return ()
        records = self.session.past(self.script[-1].steps)
        notable = [record.number for record in records if _is_notable(record)]
        return tuple(notable[-MAX_NARRATED_STEPS:])

    @property
    def _causes(self) -> dict[int, str]:
        """The explanation's own sentences for the steps that it holds responsible."""
        return self.explanation.stale | self.explanation.suspects if self.explanation else {}

    def narrate_fold(self, fold: ScriptLine) -> str:
        """Return the summary of a fold. That of a program's `finish` tells what went wrong."""
        if not is_program(self.session.protocol.name):
            return fold.summary
        inside = [n for n in self.cited if n in fold.steps]
        causes = [n for n in inside if n in self._causes]
        narrated = {*inside[-MAX_NARRATED_STEPS:], *causes[-1:]}
        records = (next(self.session.past(range(n, n + 1))) for n in sorted(narrated))
        return " ".join([fold.summary, *map(self.narrate_step, records)])

    def narrate_step(self, record: StepRecord) -> str:
        """Narrate a step without its changes and sends, which playback shows anyway."""
        if record.number in self._causes:
            return f"{self._causes[record.number]}."
        outputs = (f"{pid} outputs {text(output)}." for pid, output in record.outputs)
        broken = (f"This violates {each.format_account(each.property)}." for each in record.broken)
        # The input with which `finish` makes a client's last request final is only bookkeeping.
        protocol = self.session.protocol.name
        gives_up = record.broken and record.kind == "GiveUp" and is_program(protocol)
        action = [] if gives_up else [describe_action(record)]
        return " ".join([*action, *outputs, *broken])

    def list_parts(self, unfold: bool = False) -> Iterator[range | ScriptLine]:
        """Yield what a reader is shown: stretches of single steps, and folds. A command of the
        ending always stays folded, and is followed by those of its steps that `why` cites.
        """
        unfolded = self.script[: self._main_part_length] if unfold else ()

        def stays_folded(line: ScriptLine) -> bool:
            return bool(line.summary) and line not in unfolded

        for is_fold, group in groupby(self.script, stays_folded):
            lines = list(group)
            if not is_fold:
                yield range(lines[0].steps.start, lines[-1].steps.stop)
                continue
            for fold in lines:
                yield fold
                yield from (range(n, n + 1) for n in self.cited if n in fold.steps)

    def format_lines(self) -> list[str]:
        """Return the numbered commands and the explanation as plain text."""
        rows = self.explanation.rows(verdict=False) if self.explanation else ()
        commands = (f"  {line.steps.start}. {line.command}" for line in self.script)
        notes = [HURRIED] if self.is_hurried else []
        return [*commands, *notes, *(plain_text(row.text) for row in rows)]

    def report(self, minimal: str) -> dict[str, Any]:
        """Return the keys that `search` and `fuzz` share in the JSON of a violation."""
        return {
            "minimal": "padded" if self.padded and minimal == "1-minimal" else minimal,
            "trace": list(self.trace),
            "steps": len(self.steps),
            "steps_before_padding": self.unpadded or len(self.steps) - self._repair_steps,
            **({"hurried": True} if self.is_hurried else {}),
        }

    def report_why(self) -> dict[str, Any] | None:
        found = self.explanation
        return found.to_json() if found and found.has_failed else None


def fold_run(
    session: Session,
    first: int,
    failed: Property | None,
    ending: Sequence[ScriptLine] = (),
    may_pad: bool = False,
    may_reorder: bool = True,
) -> Counterexample:
    """Return the session's steps after `first` as a counterexample. The session does not move.

    `ending` are the commands of its last steps, which stay as they are.
    """
    run = _Run(session.fork(), first, failed, ending)
    if may_reorder and not is_program(session.protocol.name):  # each new order starts processes
        with suppress(Stopped):
            run = run.simplify()
    commands = run.count_commands() if may_pad and not is_overdue() else 0
    if commands > MAX_UNPADDED_COMMANDS and (longer := run.pad()):
        padded = longer.fold()  # the steps that `why` cites may split the new folds
        if len(padded.script) <= MAX_PADDED_SHARE * commands:
            return replace(padded, unpadded=run.session.state.step - first)
    return run.fold()


@dataclass(frozen=True)
class _Run:
    """A run that is being rewritten. Its fields are those of `Counterexample`."""

    session: Session
    first: int
    failed: Property | None
    ending: Sequence[ScriptLine]

    @property
    def _main_part(self) -> range:
        """The steps before the ending."""
        end = self.ending[0].steps.start if self.ending else self.session.state.step + 1
        return range(self.first + 1, end)

    @property
    def _violation(self) -> str | None:
        """What the property says about its violation, if that is how the run ends."""
        state = self.session.state
        name = self.failed.name if self.failed else None
        last = (b for b in state.broken if b.step == state.step)
        return next((b.why for b in last if b.property == name), None)

    def count_commands(self) -> int:
        """Return the length of the script if `why` cites no step."""
        return len(self.list_lines(kept=()))

    def simplify(self) -> _Run:
        """Return the run with plain crashes where they suffice, and with a fairer order."""
        run = self
        while plain := run._make_a_crash_plain():
            run = plain
        with suppress(CannotStep):  # such as a message that was held at the start
            fairer = run._rewrite(straighten(run._start, run._actions()))
            if fairer and fairer.count_commands() < run.count_commands():
                return fairer
        return run

    def _make_a_crash_plain(self) -> _Run | None:
        for actions in make_crashes_plain(self._actions()):
            if rewritten := self._rewrite(actions):
                return rewritten
        return None

    def pad(self) -> _Run | None:
        """Return the padded run, or None. Padding is checked by replaying up to the violation, so
        that must be the last step of the main part.
        """
        if self.failed is None or self._violation is None or self.ending:
            return None
        with suppress(CannotStep, Stopped):
            return self._rewrite(pad(self._start, self._actions(), self.failed))
        return None

    @property
    def _start(self) -> State:
        return self.session.history.at(self.first)

    def _actions(self) -> Actions:
        return list_actions(self.session, self._main_part)

    def _rewind(self) -> Session:
        """Return a session of its own at step `first`."""
        session = self.session.fork()
        session.history.go(self.first)
        return session.fork()  # a copy has no steps beyond its current one

    def _rewrite(self, actions: Actions) -> _Run | None:
        """Return the run with another main part, or None unless that differs and fails in the same
        way: with the same violation, or else in the same world. Raises Stopped at the deadline.
        """
        stop_if_overdue()
        if actions == self._actions():
            return None
        session = self._rewind()
        try:
            replay_actions(session, actions)
            ending = [line._replace(steps=session.execute(line.command)) for line in self.ending]
        except BadInput, CannotStep:
            return None
        other = _Run(session, self.first, self.failed, ending)
        if violation := self._violation:
            fails_alike = other._violation == violation
        else:
            fails_alike = session.world == self.session.world
        return other if fails_alike and session.outside() == self.session.outside() else None

    def fold(self) -> Counterexample:
        explanation = None
        is_hurried = False
        try:
            explanation = self._explain()
        except Stopped:
            is_hurried = True
        script = self.list_lines(explanation.steps if explanation else ())
        ends_with_fold = bool(script and script[-1].summary) and not self.ending
        if ends_with_fold and self.failed:  # `finish` replaces that fold if it takes the same steps
            finishing = (*script[:-1], script[-1]._replace(command="finish"))
            if self._is_reproduced_by(finishing):
                script = finishing
        has_folds = len(script) < len(self._main_part) + len(self.ending)
        if has_folds and not self._is_reproduced_by(script):
            script = self.list_lines(kept=self._main_part)  # every step, without folds
        found = Counterexample(
            self.session, self.first, self.failed, script, explanation, len(self.ending)
        )
        return replace(found, is_hurried=is_hurried)

    def _explain(self) -> Explanation | None:
        """Ask `why` about the failure. Raises Stopped at the deadline."""
        if self.failed is None:
            return None
        with suppress(BadInput, CannotStep):  # the run is too long, or its continuation raises
            name = self.failed.name
            return run_until_deadline(explain_in_slices(self.session, name, missed=[name]))
        return None

    def list_lines(self, kept: Collection[int]) -> tuple[ScriptLine, ...]:
        """Return the script in which these steps, and all eventful ones, have their own line."""
        session = self.session
        lines = list[ScriptLine]()
        commands = dict(zip(self._main_part, script_lines(session, self._main_part), strict=True))
        records = list(session.past(self._main_part))
        uneventful = {
            record.number
            for record, (before, after) in zip(records, pairwise(self._walk_states()), strict=True)
            if record.number not in kept and self._is_uneventful(record, before, after)
        }
        for foldable, group in groupby(records, lambda record: record.number in uneventful):
            stretch = list(group)
            numbers = range(stretch[0].number, stretch[-1].number + 1)
            if foldable and len(stretch) >= MIN_FOLDED_STEPS:
                lines.append(ScriptLine(f"run fifo {len(stretch)}", numbers, _summarize(stretch)))
            else:
                lines += (ScriptLine(commands[n], range(n, n + 1)) for n in numbers)
        return (*lines, *self.ending)

    def _walk_states(self) -> Iterator[State]:
        """Yield the state before the main part, and after each of its steps.

        Asking for a state that is not cached replays many steps, so a long run is replayed once.
        """
        history = self.session.history
        main_part = self._main_part
        yield self._start
        if all(history.find_cached(number) is not None for number in main_part):
            yield from map(history.at, main_part)
        else:
            yield from (result.state for _, result in history.walk(main_part[0], main_part[-1]))

    def _is_uneventful(self, record: StepRecord, before: State, after: State) -> bool:
        """Check whether the fair schedule takes this step, and a reader can do without it.

        Without rounds, that excludes the arrival of a forgery or a duplicate. Without clocks, it
        excludes a timeout, which is a decision of the schedule.
        """
        history = self.session.history
        number = record.number
        cut_short = number < history.step and isinstance(history.action(number + 1), CrashInStep)
        if record.broken or record.outside or cut_short or before.world.down != after.world.down:
            return False
        timing = before.world.rules.model.timing
        match record.action:
            case MessageAction("deliver", key):
                is_routine = timing == "rounds" or not before.flights[key].origin
            case Fire():
                is_routine = timing != "async" and not is_choice(record.action)
            case other:
                is_routine = isinstance(other, Tick | Elapse)
        return is_routine and FairSchedule().next(before) == record.action

    def _is_reproduced_by(self, script: Iterable[ScriptLine]) -> bool:
        """Check whether a script takes the same steps to the same end."""
        session = self._rewind()
        try:
            same = all(session.execute(line.command) == line.steps for line in script)
        except BadInput:
            return False
        end = self.session.state
        return same and (session.world, session.state.broken) == (end.world, end.broken)


def _is_notable(record: StepRecord) -> bool:
    return record.verb is StepVerb.ASK or bool(record.outputs) or is_choice(record.action)


def _summarize(records: Sequence[StepRecord]) -> str:
    """Describe a fair stretch, as in "9 messages arrive (6 Prepare, 3 Commit)."."""
    return f"{capitalise(join_words([*_list_events(records)]))}."


def _list_events(records: Sequence[StepRecord]) -> Iterator[str]:
    """Yield a phrase for each kind of step that a fold can contain (`_is_uneventful`)."""
    if arrivals := Counter(record.kind for record in records if record.verb is StepVerb.DELIVER):
        yield _describe_arrivals(arrivals)
    verbs = Counter(record.verb for record in records)
    if timers := verbs[StepVerb.FIRE]:
        yield format_count(timers, "timer fires", "timers fire")
    if rounds := verbs[StepVerb.TICK]:
        yield format_count(rounds, "round begins", "rounds begin")
    if verbs[StepVerb.ADVANCE]:
        yield "time passes"


def _describe_arrivals(kinds: Counter[str | None]) -> str:
    if len(kinds) == 1:
        [kind] = kinds
        return format_count(kinds.total(), f"{kind} message arrives", f"{kind} messages arrive")
    arrive = f"{kinds.total()} messages arrive"
    if len(kinds) > MAX_NAMED_KINDS:
        return arrive
    counts = ", ".join(f"{count} {kind}" for kind, count in kinds.items())
    return f"{arrive} ({counts})"
