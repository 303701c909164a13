"""Reloads an edited protocol and scenario, and replays a session's commands on them.

The old session's transcript is divided into groups (`TranscriptGroup`). A command of the user is a
group of its own, and is repeated as it was. The commands of a script step, or of the workload, are
read again from the edited files.

An edit may renumber messages and steps. So a message id is replayed as the message of the same
kind on the same link. And the replay keeps, for each old group, the point that it has led to in
the new session, so that undo, redo and goto lead to the end of the same command as before.

If a group fails, the groups that build on it are skipped. The replay resumes when the user went
back to a point that the new session has reached.

For example, `finish` took steps 3 to 10 in the old run, and takes steps 3 to 14 in the new one. A
later `goto 10` then goes to step 14, the end of the same command, and `goto 5` still goes to step
5.

A `HistoryPoint` is a step together with the branch that first reached it. A `TranscriptEntry`
is a command with the point that it led to.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Sequence
from functools import cache
from typing import NamedTuple

from playground.catalog import catalog, scenario
from playground.catalog.modules import reload_edited
from playground.catalog.scenario import find_overrides
from playground.core import Envelope
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.session.branch import Branch
from playground.session.demo import start_free_play
from playground.session.journal.last_session import JOIN_PREFIX, SCRIPT_PREFIX
from playground.session.long_run import SLICE_SECONDS, LongTask, Slices, estimate_steps, execute_all
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.simulate import workload
from playground.session.state import InFlightMessage
from playground.session.transcript import HistoryPoint, TranscriptEntry
from playground.text.errors import BadInput
from playground.values import replace, text


class TranscriptGroup(NamedTuple):
    """A unit of replay: one user command, or the commands of one script step or of the workload.

    The latter are `scripted`: they are read again from the edited files.
    """

    start: HistoryPoint
    entries: Sequence[TranscriptEntry]
    scripted: bool = False

    @property
    def end(self) -> HistoryPoint:
        return self.entries[-1].end if self.entries else self.start


class MappedPoint(NamedTuple):
    """The new point of a step of the old run, or where and why the replay stopped."""

    point: HistoryPoint
    problem: str = ""


class _ReplayedGroup(NamedTuple):
    """An old group, the new session's step before its replay, and where that replay has led."""

    old: TranscriptGroup
    step_before: int
    outcome: MappedPoint


def group_transcript(session: Session, playback: Playback | None) -> list[TranscriptGroup]:
    """Divide a session's transcript into the scripted groups and the user's commands."""
    entries = session.transcript
    # The entry with an index leads from the point with that index to the next.
    points = [HistoryPoint(session.history.branch.owner(0), 0), *(entry.end for entry in entries)]

    def list_user_groups(first: int, stop: int) -> list[TranscriptGroup]:
        return [TranscriptGroup(points[i], [entries[i]]) for i in range(first, stop)]

    groups: list[TranscriptGroup] = []
    divided = 0  # the number of entries that are already part of a group
    for end, lines in _list_scripted(session, playback):
        commands = [parse(each) for each in lines]
        wanted = HistoryPoint(session.history.branch.owner(end), end)
        first = _find_commands(entries, points, divided, commands, wanted)
        if first is None:  # the remaining entries count as the user's
            break
        groups += list_user_groups(divided, first)
        divided = first + len(commands)
        groups.append(TranscriptGroup(points[first], entries[first:divided], scripted=True))
    return groups + list_user_groups(divided, len(entries))


def _find_commands(
    entries: list[TranscriptEntry],
    points: list[HistoryPoint],
    since: int,
    commands: list[c.Command],
    end: HistoryPoint,
) -> int | None:
    """Return the first index from `since` on at which the transcript has these commands, and they
    lead to the step of `end`. Prefer one where they also lead to its branch.
    """
    count = len(commands)
    starts = [
        i
        for i in range(since, len(points) - count)
        if points[i + count].step == end.step
        and [entry.command for entry in entries[i : i + count]] == commands
    ]
    on_branch = [i for i in starts if points[i + count].branch is end.branch]
    return min(on_branch or starts, default=None)


def _list_scripted(session: Session, playback: Playback | None) -> list[tuple[int, list[str]]]:
    """Return the last step and the commands of each scripted group, including undone ones.

    Without a script, the only such group is the workload, in which each command takes one step.
    """
    if playback is None:
        lines = workload(session)
        return [(len(lines), lines)]
    history = session.history
    here = session.history.step
    history.go(history.branch.tip)  # `executed` lists only what precedes the current step
    steps = [(taken.stop - 1, step.do) for taken, step in playback.executed]
    history.go(here)
    return steps


def reload(
    session: Session, playback: Playback | None, groups: Sequence[TranscriptGroup]
) -> LongTask[ReloadedSession]:
    """Replay groups on the files as they are now.  If the task is stopped, or raises BadInput
    because they can't be loaded, the old session remains usable."""
    total = sum(estimate_steps(entry.command) for group in groups for entry in group.entries)
    return LongTask("reload", total, _reload(session, playback, groups))


def _reload(
    old: Session, script: Playback | None, groups: Sequence[TranscriptGroup]
) -> Slices[ReloadedSession]:
    overrides = find_overrides(old.world.rules.model, old.protocol.model(old.nodes))
    with reload_edited(old.protocol.module):
        if script is not None:
            playback = Playback(scenario.load(script.file.path))
            replay = ReloadedSession(playback.session, playback)
        else:
            protocol = catalog.load(old.protocol.name)
            model = overrides.over(protocol, protocol.setup(old.setup))
            replay = ReloadedSession(start_free_play(protocol, old.setup, model), None)
        replay.session.protocol.whole()  # report errors in the files of bugs and traitors now
        yield from replay.run(groups)
    return replay


class ReloadedSession:
    """A new session that repeats the groups of an old one.

    lines     its journal
    problems  why groups failed, on any branch; those that build on a failed one are skipped
    stopped   why the old session's present moment was not reached, or ""
    unmet     the script's expectations that failed
    """

    def __init__(self, session: Session, playback: Playback | None) -> None:
        self.session = session
        self.playback = playback
        self.lines: list[str] = []
        self.problems: list[str] = []
        self.stopped = ""
        self.unmet: list[Expectation] = []
        # By old branch, the groups that extended it, in the order of their last steps.
        self._replayed: dict[Branch, list[_ReplayedGroup]] = defaultdict(list)

    def run(self, groups: Iterable[TranscriptGroup]) -> Slices[None]:
        """Repeat the old groups in order, yielding the progress in steps.

        A group that only goes to a point which has been replayed, as an undo does, goes to its
        counterpart, and so ends the skipping after a failure. Any other group is executed again.
        """
        self.session.listeners.append(self.lines.append)
        # The screen may record one action of the user as several commands, which undo as one.
        # The old branches know at which steps such an action ended.
        old_command_ends = cache(lambda branch: {0, *branch.ends_until(branch.tip)})
        done = 0  # the progress, in estimated steps
        command_start = 0  # the step after which the user's current command began
        for group in groups:
            step_before = self.session.state.step
            counterpart = self._map_point(group.end)  # None if the group led to a new point
            if counterpart and not group.scripted and _is_navigation(group):
                self._go_to(counterpart)
                command_start = self.session.state.step
            elif not self.stopped:  # else the group builds on a failed one, and is skipped
                yield from self._try(group, done)
                begins_command = group.scripted or (
                    group.start.step in old_command_ends(group.end.branch)
                )
                if begins_command:
                    command_start = step_before
                elif command_start < step_before:  # it continues a command that has taken steps
                    self.session.history.branch.join(command_start, self.session.state.step)
                    self.lines.append(f"{JOIN_PREFIX}{command_start}")
            # A skipped group is recorded too, so that going back to it stops the replay again.
            if not counterpart or group.scripted:
                self._record(group, step_before)
            done += sum(estimate_steps(entry.command) for entry in group.entries)
            yield done
        self.session.listeners.remove(self.lines.append)

    def _try(self, group: TranscriptGroup, done: int) -> Slices[None]:
        """Execute a group, or record why it fails."""
        try:
            yield from self._execute(group, done)
        except BadInput as error:
            self.stopped = error.brief
            self.problems.append(self.stopped)

    def _record(self, group: TranscriptGroup, step_before: int) -> None:
        """Remember where a group has led, for each old branch that it extended.

        `step_before` is where the new session was before the group.
        """
        outcome = MappedPoint(HistoryPoint.of(self.session.history), self.stopped)
        # A script's step may include an undo, and so end its commands on several branches.
        for branch in {entry.end.branch for entry in group.entries}:
            on_branch = [entry for entry in group.entries if entry.end.branch is branch]
            last = max(on_branch, key=lambda entry: entry.end.step)
            replayed = self._replayed[branch]
            # Only a group that got further on the branch is added, which keeps the list sorted.
            if not replayed or replayed[-1].old.end.step < last.end.step:
                replayed.append(
                    _ReplayedGroup(TranscriptGroup(group.start, [last]), step_before, outcome)
                )

    def _map_point(self, old: HistoryPoint) -> MappedPoint | None:
        """Map a point in the old run to the new run. Return None if it is not replayed yet.

        A point within a group keeps its distance from the group's start, if the new group is
        long enough. If a group led from step 2 to 10, and now leads from 4 to 9:

            old step  3  6  8  10
            new step  5  8  9  9
        """
        if not old.step:
            return MappedPoint(HistoryPoint(self.session.history.branches[0], 0))
        replayed = self._replayed[old.branch]
        # The group that took the old step is the first that ends at or after it.
        index = bisect_left(replayed, old.step, key=lambda each: each.old.end.step)
        if index == len(replayed):
            return None
        group, step_before, outcome = replayed[index]
        steps_into_group = old.step - group.start.step  # negative if the group began with an undo
        step = max(step_before + steps_into_group, 0)
        if old == group.end or step > outcome.point.step:
            return outcome
        # The new run did reach this step, so a later failure of the group is no problem here.
        return MappedPoint(HistoryPoint(outcome.point.branch, step))

    def _go_to(self, outcome: MappedPoint) -> None:
        """Go to a replayed point, and take over whether the replay had stopped there."""
        branch, step = outcome.point
        self.stopped = outcome.problem
        # Staying on the present branch keeps its later steps available to redo.
        is_shared = self.session.history.branch.owner(step) is branch.owner(step)
        self.session.do(c.GoToCommand(str(step) if is_shared else f"b{branch.number}.{step}"))

    def _execute(self, group: TranscriptGroup, done: int) -> Slices[None]:
        """Run a group's script step, workload or command. `done` is the progress so far."""
        if group.scripted and self.playback is not None:
            yield from self._run_script_step(self.playback, done)
            return
        if group.scripted:
            commands = [parse(each) for each in workload(self.session)]
        else:
            commands = [self._renumber(entry) for entry in group.entries]

        def refuse(index: int, error: BadInput) -> None:
            raise BadInput(f"{commands[index]}: {error.brief}")

        yield from execute_all(self.session, commands, refuse, done)

    def _run_script_step(self, playback: Playback, done: int) -> Slices[None]:
        if playback.position == playback.total:  # the edit removed steps
            return
        task = playback.begin()
        while not task.over:
            task.run_for(SLICE_SECONDS)
            yield done + task.done
        self.unmet += [each for each in playback.finish(task).expectations if not each.ok]
        self.lines.append(f"{SCRIPT_PREFIX}{playback.position} {playback.began_after}")

    def _renumber(self, entry: TranscriptEntry) -> c.Command:
        """Return a command, with the id that its message has in the new session."""
        command, _, message = entry
        if message is None or not isinstance(command, c.SelectingCommand):
            return command
        history = self.session.history
        is_replay = isinstance(command, c.ReplayCommand)
        flights = history.list_sent(history.step) if is_replay else history.state.in_flight()
        # After `replay m3 to=a2`, the recorded receiver is a2 and says nothing about m3.
        if not (isinstance(command, c.ReplayCommand) and command.to):
            flights = [flight for flight in flights if flight.envelope.dst == message.dst]
        name = _find_counterpart(command, command.which.id, message, flights)
        return replace(command, which=c.Selector(id=name))


def _is_navigation(group: TranscriptGroup) -> bool:
    """Check whether a group that added no step is an undo, redo or goto.

    The alternative is a command that stays in place, such as a bookmark.
    """
    return group.start != group.end or isinstance(group.entries[0].command, c.GoToCommand)


def _find_counterpart(
    command: c.Command, name: str, old: Envelope, candidates: Iterable[InFlightMessage]
) -> str:
    """Return the id of the candidate most similar to the old message. Raises BadInput."""
    # The reloaded classes are new objects, so they are compared by name, and messages as text.
    kind = type(old.message).__name__
    content = text(old.message)
    sent = (f for f in candidates if f.envelope.src == old.src)
    alike = [f for f in sent if type(f.envelope.message).__name__ == kind]
    if not alike:
        raise BadInput(f"{command}: there is no {kind} from {old.src} to {old.dst} any more")

    def rank(flight: InFlightMessage) -> tuple[bool, bool, int]:
        """Prefer the same contents, then the same id, then the oldest."""
        return text(flight.envelope.message) != content, flight.name != name, flight.key

    return min(alike, key=rank).name
