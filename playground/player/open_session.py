"""An open session, together with the script that it follows and the journal that it writes.

The run has left the script once it has events that the script did not cause.

`scripted` says that the script has steps left, and `has_commands` that they are not merely a
challenge's hints. While it has commands, three properties tell how the run relates to it:

    the run is                          has_left_script  script_is_next  waits_for_script
    at the end of a script step         no               yes             yes
    in a script step, partly undone     no               no              yes
    after events of the user's own      yes              no              no

A session that is opened as an example, such as the scenario behind a term, writes no journal.
"""

from __future__ import annotations

from collections.abc import Generator, Sequence
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import msgspec

from playground.catalog import catalog, course, scenario, scenarios
from playground.catalog.experiments import defines_demo
from playground.catalog.parts import Until
from playground.catalog.scenarios import CONTINUED_SUFFIX
from playground.catalog.settings import create_nodes, format_settings, read_setup
from playground.lazy import lazy_import
from playground.notation import commands as c
from playground.player import host
from playground.player.actions import key_of
from playground.player.scores import find_following
from playground.protocol.demos import Demo
from playground.protocol.detector import Detector
from playground.session.branch import Branch
from playground.session.demo import demo_of, start_free_play
from playground.session.journal.journal import Journal, ResumedSession
from playground.session.long_run import LongTask
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import ExecutedCommands, Playback, PlayedStep
from playground.session.playback.waivers import list_expected_failures
from playground.session.session import Session
from playground.session.waiting import Remedy, why_idle
from playground.text.errors import BadInput
from playground.values import replace
from playground.views.hues import Hues
from playground.views.open_question import hide_goals
from playground.views.progress import defer_to_script
from playground.views.property_rows import PropertyRow

if TYPE_CHECKING:
    from playground.player.review import Review
    from playground.session.journal.reload import ReloadedSession, TranscriptGroup
    from playground.session.playback import save
    from playground.teaching.grading import attempt as attempts
    from playground.teaching.grading import challenge as grading
else:
    save = lazy_import("playground.session.playback.save")
    attempts = lazy_import("playground.teaching.grading.attempt")
    grading = lazy_import("playground.teaching.grading.challenge")

MAX_EARLY_STEPS = 100
"""The number of initial steps to scan for values to colour."""

SOLVERS_OFF = "searches, why and ready-made attacks are off until you have solved this challenge"
"""The reason to give where `solvers_allowed` is False."""


class OpenSession:
    """A session on the screen. Its methods raise BadInput on errors. If a step of the script fails,
    its earlier commands stay executed.
    """

    def __init__(
        self, session: Session, playback: Playback | None, log: Journal, title: str = ""
    ) -> None:
        self.session = session
        self.playback = playback
        self.journal = log
        self._began_off_script = False  # when `begin` last started a step of the script
        self._title = title
        self._unscripted: list[Branch] = []  # the branches on which no script is offered
        self.is_example = False
        self.is_lane = False
        """Whether it is a copy of a comparison's lane, and covers that comparison."""
        self.pending_key = ""
        """The key that has opened such a copy, and has yet to act on it."""
        self.notice = ""
        """What to tell the user when the session appears."""
        self.warning = ""
        """Why a resumed run is incomplete or out of date."""
        self._preloaded = 0  # commands that were executed for the user on opening
        self._unreplayed: Sequence[TranscriptGroup] = ()  # all, if a reload failed on some
        self._tips_after_reload: list[int] = []  # the last step of each branch at that time
        self.place: course.CoursePlace | None = None
        """The session's position in a course, if it was opened from one."""
        self.review: Review | None = None
        """The review that has opened the session at a missed question, if any."""
        # Values get their colours in the order in which the script and the run mention them.
        script = playback.scenario.step if playback else ()
        past = session.past(range(1, min(session.state.step, MAX_EARLY_STEPS) + 1))
        commands = [do for step in script for do in step.do] + [record.command for record in past]
        self.hues = Hues(commands, session.world.nodes)
        self.hues.complete(session.protocol)

    @classmethod
    def open(
        cls, name: str, until: Until | None = None, setup: dict[str, Any] | None = None
    ) -> OpenSession:
        """Open a scenario after `until` steps of its script (by default its `start`, or a
        challenge's task), or a protocol in this `setup` with its workload. Raises BadInput.
        """
        if scenarios.exists(name):
            playback = Playback(scenario.load(scenarios.find(name)))
            if playback.scenario.challenge:
                grading.Task(playback.file)  # a mistake in it must raise before the screen is built
            opened = cls(playback.session, playback, Journal.begin(playback.session, playback))
            opened._go_to(playback.scenario.start if until is None else until)
            return opened.open_task() if until is None else opened
        if until:
            raise BadInput(f"{name} has no script; --until works only with a scenario")
        return cls.free_play(catalog.load(name), setup or {})

    @classmethod
    def free_play(cls, protocol: catalog.ProtocolFile, setup: dict[str, Any]) -> OpenSession:
        """Start a protocol without a script and submit its workload.  Raises BadInput."""
        from playground.session.simulate import workload

        session = start_free_play(protocol, setup)
        lines = workload(session)
        for line in lines:
            session.execute(line)
        opened = cls(session, None, Journal.begin(session, None, past=lines))
        opened._preloaded = len(lines)
        return opened

    @classmethod
    def set_up(cls, protocol: catalog.ProtocolFile, command: str) -> OpenSession:
        """Start free play with the arguments of `setup NAME=VALUE ...`.  Raises BadInput."""
        setup = read_setup(command)
        create_nodes(protocol, setup)
        return cls.free_play(protocol, setup)

    def make_successor(
        self, replay: ReloadedSession, groups: Sequence[TranscriptGroup]
    ) -> OpenSession:
        """Return this session's successor, after `groups` of commands were replayed on edited
        files.

        Its journal replaces this session's, unless that is the first to hold commands that could
        not be replayed.
        """
        session = replay.session
        playback = replay.playback
        log = self.journal
        if not self.is_example:
            log = Journal.begin(session, playback, past=replay.lines)
            log.has_user_commands = self.journal.has_user_commands or self.journal.path.is_file()
            if log.has_user_commands:
                log.store()
            if log.writing and (self.unreplayed or not replay.problems):
                self.journal.discard()
        opened = OpenSession(session, playback, log, self._title)
        opened.place = self.place
        opened.is_example = self.is_example
        opened.is_lane = self.is_lane
        opened.review = self.review
        if replay.problems:
            opened._unreplayed = groups
            opened._tips_after_reload = session.history.mark().tips
        return opened

    @property
    def unreplayed(self) -> Sequence[TranscriptGroup]:
        """The commands that the last reload failed to replay, until the user takes a step."""
        is_unchanged = self._tips_after_reload == self.session.history.mark().tips
        return self._unreplayed if is_unchanged else ()

    @property
    def played(self) -> bool:
        """Whether the user has executed commands in this session that could be lost."""
        return len(self.session.transcript) > self._preloaded

    @property
    def is_unsaved(self) -> bool:
        """Whether the run has commands of the user's that no journal keeps."""
        return self.played if self.is_example else self.journal.error is not None

    @classmethod
    def open_example(cls, name: str, until: Until | None = None) -> OpenSession:
        """Open a scenario as an example, in front of the current session.

        The example belongs to no course and writes no journal, so `--resume` ignores it.
        """
        playback = Playback(scenario.load(scenarios.find(name)))
        opened = cls(playback.session, playback, Journal(Path()))
        opened.is_example = True
        opened._go_to(playback.scenario.start if until is None else until)
        return opened

    @classmethod
    def open_review(cls, review: Review) -> OpenSession:
        """Open a scenario at a missed question. It writes no journal."""
        opened = cls.open_example(str(review.asked.script), review.until)
        opened.review = review
        return opened

    def open_task(self) -> OpenSession:
        """Play a challenge that has not begun up to its first narration, which states the task."""
        script = self.playback
        if script and script.scenario.challenge and script.total and not script.position:
            task = script.joining.find_next(0)
            self._go_to(script.numbering.until(task))
        return self

    def repeat_attempt(self, lines: Sequence[str], is_claim: bool) -> None:
        """Finish a challenge's set-up, and repeat the moves and the claim of a saved attempt."""
        assert self.playback is not None, "a challenge has a script"
        with self.journal.opening():
            while lines and self.has_commands:
                self.playback.skip()
                self._record_position()
            for line in lines:
                self.session.execute(line)
            if is_claim:
                self.claim_impossible()

    def _go_to(self, until: Until) -> None:
        """Execute the script up to a step or part. These steps can be undone."""
        assert self.playback is not None, "only a script has steps"
        earlier = len(self.session.transcript)
        with self.journal.opening():
            for _ in range(self.playback.numbering.count(until)):
                self.playback.skip()
                self._record_position()
        self._preloaded += len(self.session.transcript) - earlier

    def _record_position(self) -> None:
        assert self.playback is not None, "only a script has steps"
        self.journal.record_script(self.playback.position, self.playback.began_after)

    @classmethod
    def from_journal(cls, resuming: LongTask[ResumedSession]) -> OpenSession:
        """Return an earlier session, as far as its journal could be replayed."""
        resumed = resuming.end()
        assert resumed is not None, "even a stopped task has a result"
        opened = cls(resumed.session, resumed.playback, Journal.resume(resumed))
        opened.warning = resumed.problem or opened._warn_if_outdated()
        return opened

    def _warn_if_outdated(self) -> str:
        """Return a warning if this is a run of a challenge whose file has changed since."""
        if self.attempt is None or self.attempt.find_correction() is None:
            return ""
        how = host.current.reload_advice or f"press {key_of('reload')}"
        return f"this run is of an old version of the challenge; {how} for the new one"

    @classmethod
    def from_lane(
        cls, title: str, session: Session, past: Sequence[str], is_example: bool = False
    ) -> OpenSession:
        """Open a comparison's lane as its own session. `past` holds the lane's commands so far."""
        journal = Journal(Path()) if is_example else Journal.begin(session, None, past=past)
        opened = cls(session, None, journal, title)
        opened.is_example = is_example
        opened.is_lane = True
        return opened

    @property
    def title(self) -> str:
        if self._title:
            return self._title
        if self.playback:
            return self.playback.scenario.title
        name = self.session.protocol.title.partition(":")[0]
        settings = dict(self.session.setup)
        if self.session.protocol.names:  # the cards show them
            del settings["names"]
        setup = ", ".join(format_settings(settings))
        return f"{name} ({setup})" if setup else name

    @property
    def following(self) -> course.CoursePlace | None:
        """The next part of the course or the week's score, if any."""
        if self.playback is None or self.is_example:
            return None
        return find_following(self.playback.file.path, self.place)

    @property
    def scripted(self) -> bool:
        """Whether the lesson has any steps left that may follow here."""
        if self.playback is None or self.playback.over:
            return False
        history = self.session.history
        for branch, last in history.branch.chain(history.step):
            is_on_path = last > branch.fork  # the run has steps of this very branch
            if is_on_path and branch in self._unscripted:
                return False
        return True

    def mark_unscripted(self) -> None:
        """Stop offering the script on the current branch, if that has left it.

        This is for a branch that already has the events of the script's next steps, such as the
        other order of a race that `why` has played.
        """
        if self.has_left_script:
            self._unscripted.append(self.session.history.branch)

    @property
    def script_is_next(self) -> bool:
        """Whether the script has commands left, and it alone has led to the current state."""
        script = self.playback
        return script is not None and self.has_commands and script.is_in_sync

    @property
    def has_left_script(self) -> bool:
        """Whether the run has steps that are not the script's."""
        return self.playback is not None and self.playback.diverged_after is not None

    @property
    def is_continued_off_script(self) -> bool:
        """Whether the script's last step was begun on a diverged run, which is still diverged."""
        return self._began_off_script and self.has_left_script

    @property
    def has_commands(self) -> bool:
        """Whether the lesson has steps left, other than a challenge's hints."""
        script = self.playback
        if script is not None and script.scenario.challenge is not None:
            return any(step.do for step in script.scenario.step[script.position :])
        return self.scripted

    @property
    def waits_for_script(self) -> bool:
        """Whether the script has commands left, and the run has not left it."""
        return self.has_commands and not self.has_left_script

    def why_idle(self) -> str:
        """Describe what the nodes are waiting for, and which key lets the run continue."""
        if self.waits_for_script:
            return f"the nodes are waiting for the script: press `{key_of('next')}`"
        state = self.session.state
        may_ask = self.attempt.allows_request() if self.attempt else None
        is_blocked = any(f.envelope.dst not in state.world.down for f in state.in_flight())
        if may_ask is None or is_blocked:
            return why_idle(state, self.session.properties, _find_remedy_key)
        # The usual advice, such as to recover a node, may break the rules of a challenge.
        return f"`{key_of('ask')}` submits a request" if may_ask else "no input is allowed here"

    def select_shown(self, rows: list[PropertyRow], asking: bool) -> list[PropertyRow]:
        """Return the verdicts as a lesson shows them, which are fewer while it is `asking`."""
        played = self.playback.scenario.step[: self.playback.position] if self.playback else ()
        if self.script_is_next:
            tables = [step.expect for step in played[-1:]]
            rows = defer_to_script(rows, list_expected_failures(self.session.properties, tables))
        return hide_goals(rows, played[:-1]) if asking else rows

    @property
    def is_free_play(self) -> bool:
        return self.playback is None and not self.is_lane

    @cached_property
    def demo(self) -> Demo:
        """The demo, if this is free play in the set-up and model that its experiment was written
        for, and else an empty one.
        """
        session = self.session
        protocol = session.protocol
        if session.setup or not self.is_free_play:
            return Demo()
        if session.world.rules.model != protocol.model(session.nodes):
            return Demo()
        demo = demo_of(protocol)
        return replace(demo, answer="") if demo.answer and not defines_demo(protocol) else demo

    @cached_property
    def is_about_detectors(self) -> bool:
        """Whether a failure detector's classes are of interest. They would be unexplained marks
        where the detector is only a layer, and in a lesson that expects nothing of them.
        """
        if self.playback is None or not self.playback.total:
            # Every class is complete, so its ✓ would contradict a detector that gives that up.
            is_complete = "completeness" not in self.session.world.rules.model.gives_up
            return is_complete and any(isinstance(node, Detector) for node in self.session.nodes)
        script = self.playback.scenario
        return "detector" in script.end or any("detector" in step.expect for step in script.step)

    @cached_property
    def attempt(self) -> attempts.Attempt | None:
        """The attempt at a challenge, if this session plays one or continues a saved attempt."""
        if self.playback is None or not self.playback.file.solves:
            return None
        return attempts.Attempt(
            self.playback.file, self.session, map(Path, host.current.files() or ())
        )

    @property
    def solvers_allowed(self) -> bool:
        """Whether the app may search for the user, or offer ready-made attacks.

        Both would give away the solution of a challenge. SOLVERS_OFF says so.
        """
        return self.attempt is None or self.attempt.solvers_allowed

    @property
    def claims_impossible(self) -> bool:
        return self.attempt is not None and self.attempt.claims_impossible

    @property
    def is_claim_right(self) -> bool | None:
        """Whether the claim is true, if there is one and the challenge gives feedback."""
        return self.attempt.is_claim_right if self.attempt else None

    def find_objection(self, typed: str) -> str:
        """Return the rule of the open challenge that these commands would break, or ""."""
        return self.attempt.find_objection(typed) if self.attempt else ""

    def claim_impossible(self) -> None:
        """Claim that no run reaches the challenge's goal.  Raises BadInput."""
        if self.attempt is None or not self.attempt.may_claim:
            raise BadInput("impossible answers a challenge that asks whether its goal is possible")
        if self.attempt.is_solved:
            raise BadInput("you have already found a run that reaches the goal")
        self.session.do(c.BookmarkCommand(attempts.CLAIM_BOOKMARK))

    def check_allowed(self, command: c.Command) -> c.Command:
        """Return the command.  Raises BadInput if it searches while solvers are off."""
        searches = isinstance(command, c.RunCommand) and command.policy == "bivalent"
        if searches and not self.solvers_allowed:
            raise BadInput(SOLVERS_OFF)
        return command

    def begin(self) -> LongTask[ExecutedCommands]:
        """Start the next step of the script, as a task to complete before calling `finish`.

        It includes the steps that are joined to it, unless the run has left the script.
        """
        script = self.playback
        if script is None:
            raise BadInput("there is no script; s runs an event of the schedule")
        self._began_off_script = self.has_left_script
        if self._began_off_script:
            return script.begin()
        end = script.joining.find_next(script.position)
        return script.begin_until(end, self.journal.record_script)

    def finish(self, begun: LongTask[ExecutedCommands]) -> PlayedStep:
        """Record that the next step of the script is complete, and return its result."""
        assert self.playback is not None, "begin() needs a script"
        played = self.playback.finish(begun)
        self._record_position()
        return played

    def explain_failed_step(self, error: str) -> str:
        """Return the error of a script's step, unless that would blame it for the user's steps."""
        if self.is_continued_off_script:
            return f"the script cannot go on from here; {key_of('return')} returns to it"
        return error

    def end(self) -> list[Expectation]:
        """Check the scenario's final expectations, if the script has ended."""
        if self.playback is None or self.playback.position < self.playback.total:
            return []
        return self.playback.end()

    def begin_save(self, name: str) -> LongTask[Path]:
        """Return a task that saves the run so far as a scenario and yields its path.

        Raises BadInput for an invalid file name.
        """
        path = save.file_of(name)
        return LongTask(f"save {path.name}", self.session.state.step, self._save_in_slices(path))

    @property
    def _is_unsolved_challenge(self) -> bool:
        if self.playback is None or self.playback.scenario.challenge is None:
            return False
        assert self.attempt is not None, "every challenge has one"
        return not (self.attempt.is_solved or self.is_claim_right)

    def _save_in_slices(self, path: Path) -> Generator[int, None, Path]:
        is_unsolved = self._is_unsolved_challenge  # its lesson and notes would tell the answer
        is_visitor = host.current.files() is not None
        lesson = self.playback.scenario.lesson if self.playback and not is_unsolved else ""
        script = self.playback.executed if self.playback else []
        if is_unsolved or is_visitor:
            script = [(taken, msgspec.structs.replace(step, notes="")) for taken, step in script]
        title = self.title.removesuffix(CONTINUED_SUFFIX) + CONTINUED_SUFFIX
        solves = self.playback.file.solves if self.playback else ""
        yield from save.save_in_slices(
            self.session, path, title, lesson, script, solves, self.claims_impossible
        )
        return path

    @property
    def previous_end(self) -> int:
        """The step after which the last command or scripted step began, even after a resume."""
        here = self.session.state.step
        executed = self.playback.executed if self.playback else []
        # Each executed step of the script has the range of the session's steps that it took.
        script_starts = [taken[0] - 1 for taken, _ in executed if taken and taken[-1] == here]
        command_start = max((end for end in self.session.ends() if end < here), default=0)
        # Take the earlier start. A command spans several script steps if they are joined, and a
        # script step spans several commands if it was played on opening.
        return min(max(script_starts), command_start) if script_starts else command_start

    def step_start(self, first: int, position: int) -> int:
        """Return the session step after which the script steps since `position` began.

        `first` is the session step at which the user continued the script. If a script step took
        the session steps 5 to 8, and was undone to 6 and continued there, the result is 4.
        """
        assert self.playback is not None, "only a script has steps"
        if self.session.state.step <= first:
            return first
        return min([first, *(taken.start - 1 for taken, _ in self.playback.executed[position:])])

    def join_steps(self, first: int) -> None:
        """Join all steps after step `first` into one command."""
        history = self.session.history
        if history.branch.join(first, history.step):
            self.journal.join(first)

    def back(self) -> bool:
        """Go back by one key press, and return False at the start of the run. What is undone:

        at the end of a script step    that step, with those joined to it
        past the end of a script step  the events since then
        at its end, on a diverged run  back to the previous script step; none are joined there
        without a script               one event
        """
        here = self.session.state.step
        script = self.playback
        if script is not None and script.position and script.is_in_sync:
            self._return_to(script, script.joining.find_previous(script.position))
            return True
        target = script.undo_target if script is not None and script.total else max(here - 1, 0)
        if target < here:
            self.session.do(c.UndoCommand(here - target))
        elif script is None or not script.position:
            return False
        else:  # the current step had no effect to undo
            script.unmark()
            self._record_position()
        return True

    def _return_to(self, script: Playback, position: int) -> None:
        """Undo the run and the script back to `position`."""
        events = self.session.state.step - script.find_end(position)
        if events > 0:
            self.session.do(c.UndoCommand(events))
        while script.position > position:  # steps without events
            script.unmark()
            self._record_position()

    def close(self) -> None:
        self.journal.close()


def _find_remedy_key(remedy: Remedy) -> str:
    """Return the key for a suggested command. Most actions have their command's name as id."""
    if remedy == "run live 100":
        return key_of("run")
    if remedy == "release":
        return key_of("hold")
    if remedy == "goto 0":
        return key_of("again")
    return key_of(remedy)
