"""Executes commands in all lanes of a comparison in lockstep.

The work is a generator that yields how much it has done, so that the screen can show progress. To
stop it, the screen throws `Cancelled` into it.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import zip_longest
from time import perf_counter

from playground.core.errors import HandlerFailed, PropertyFailed
from playground.notation.commands import Command, RunCommand
from playground.notation.grammar import parse
from playground.protocol import Input
from playground.session.long_run import (
    Cancelled,
    LongTask,
    Pace,
    Slices,
    estimate_steps,
    run_in_slices,
)
from playground.session.session import Session
from playground.session.waves import plan_wave
from playground.teaching.compare.summaries import is_divided_register
from playground.text.errors import BadInput


@dataclass
class LaneTurn:
    """A step of the script, or a typed command, executed in all lanes.

    before     each lane's step number before the turn
    lines      the commands that each lane executed
    refused    why each lane refused any others
    raised     those of these reasons that are exceptions in the protocol's code, with their lanes
    cut_short  whether the turn was stopped early
    summary    for a what-if, the commands in words; its `heading` is what can be replayed
    """

    heading: str
    scripted: bool
    before: dict[str, int]
    lines: dict[str, list[str]] = field(default_factory=dict)
    refused: dict[str, list[str]] = field(default_factory=dict)
    raised: list[tuple[str, str]] = field(default_factory=list)
    cut_short: bool = False
    summary: str = ""

    @property
    def complete(self) -> bool:
        """Whether the turn completed a step of the script."""
        return self.scripted and not self.cut_short


def take_turn(
    heading: str,
    sessions: Mapping[str, Session],
    lines: Mapping[str, Sequence[str]],
    scripted: bool,
    summary: str = "",
    settles: bool = False,
) -> LongTask[LaneTurn]:
    """Return a task that executes each lane's `lines`, which must be expanded and valid.

    If a lane refuses a command, that is recorded and the others continue. Stopping the task ends a
    run after the same number of steps in every lane. If the turn `settles`, the lanes that have had
    a command then play on until their nodes no longer change.
    """
    commands = {name: [*map(parse, lines[name])] for name in sessions}
    total = sum(estimate_steps(command) for own in commands.values() for command in own)
    turn = LaneTurn(heading, scripted, {name: s.state.step for name, s in sessions.items()})
    turn.summary = summary
    return LongTask(heading, total, _TurnRunner(sessions, turn, settles).play(commands))


class _TurnRunner:
    """The state of a command or script step that is being executed in all lanes."""

    def __init__(self, sessions: Mapping[str, Session], turn: LaneTurn, settles: bool) -> None:
        self._sessions = sessions
        self._settles = settles
        self._turn = turn
        self._done = 0
        turn.lines = {name: [] for name in sessions}
        turn.refused = {name: [] for name in sessions}

    def play(self, commands: Mapping[str, Sequence[Command]]) -> Slices[LaneTurn]:
        """Take the turn in all lanes or, after an internal error, in none."""
        try:
            return (yield from self._play(commands))
        except Exception:
            for name, step in self._turn.before.items():
                self._sessions[name].history.go(step)
            raise

    def _play(self, commands: Mapping[str, Sequence[Command]]) -> Slices[LaneTurn]:
        """Execute the commands, then compute the verdicts, which can take just as long."""
        for name, session in self._sessions.items():
            session.listeners.append(self._turn.lines[name].append)
        try:
            for row in zip_longest(*commands.values()):
                yield from self._execute_row(dict(zip(commands, row, strict=True)))
            if self._settles:
                moved = {
                    name: run for name, run in self._sessions.items() if self._turn.lines[name]
                }
                waves = {name: plan_wave(run, settles=True) for name, run in moved.items()}
                yield from self._execute_row(waves)
        except Cancelled:
            self._turn.cut_short = True
        finally:
            for name, session in self._sessions.items():
                session.listeners.remove(self._turn.lines[name].append)
        for session in self._sessions.values():
            judging = (
                session.judging() if is_divided_register(session) else session.compute_outlook()
            )
            for _ in judging:  # caches the verdicts
                with suppress(Cancelled):
                    yield self._done
        return self._turn

    def _execute_row(self, row: Mapping[str, Command | None]) -> Slices[None]:
        """Execute one command in each lane."""
        runs: dict[str, Slices[None]] = {}
        pace = Pace()
        steps = 0
        for name, command in row.items():
            if isinstance(command, RunCommand) and command.long:
                runs[name] = run_in_slices(self._sessions[name], command, pace=pace)
                steps += command.steps
            elif command is not None:
                try:
                    self._sessions[name].do(command)
                except BadInput as error:
                    self._refuse(name, error)
                self._done += estimate_steps(command)
                yield self._done
        try:
            yield from self._run(runs, pace)
        except Cancelled:
            for name, run in runs.items():  # stop each, and show how far it got
                with suppress(Cancelled):
                    run.throw(Cancelled())
                self._turn.heading = self._turn.lines[name][-1]
            raise
        self._done += steps
        yield self._done

    def _run(self, runs: dict[str, Slices[None]], pace: Pace) -> Slices[None]:
        """Advance all runs by equally many steps at a time, which `pace` adapts to their speed."""
        steps = dict.fromkeys(runs, 0)
        while runs:
            begun = perf_counter()
            for name in [*runs]:
                try:
                    steps[name] = next(runs[name])
                except StopIteration:
                    del runs[name]
                except BadInput as error:
                    self._refuse(name, error)
                    del runs[name]
            pace.adapt(perf_counter() - begun)
            yield self._done + sum(steps.values())

    def _refuse(self, lane: str, error: BadInput) -> None:
        """Note why a lane refused a command, and whether the protocol's own code is at fault."""
        self._turn.refused[lane].append(error.sentence)
        match error.__cause__:
            case HandlerFailed(event=Input(), cause=ValueError()):
                pass  # that is how a handler declines an input
            case HandlerFailed() | PropertyFailed():
                self._turn.raised.append((lane, error.sentence))
