"""What is on the table: a session, the script that it follows, and the journal that it writes."""

from __future__ import annotations

from collections.abc import Generator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from playground.catalog import catalog, scenario, scenarios
from playground.catalog.settings import assignments, playable_nodes
from playground.journal.journal import Journal, Resumed
from playground.scripts.expectations import Expectation
from playground.scripts.playback import Playback, Played, Taken
from playground.session.long_run import LongTask
from playground.session.session import Session
from playground.text import commands as c
from playground.text.errors import BadInput
from playground.tui.lazy import later
from playground.views.hues import Hues

if TYPE_CHECKING:
    from playground.catalog import course
    from playground.forms import setup_form
    from playground.journal.reload import Move, Replay
else:
    setup_form = later("playground.forms.setup_form")
    course = later("playground.catalog.course")

EARLY = 100
"""Steps in which most values come into play."""

CONTINUED = ", continued"
"""Ends the title of what is saved."""


class OpenSession:
    """One session on the screen.  Errors are BadInput, and change nothing."""

    def __init__(
        self, session: Session, playback: Playback | None, log: Journal, title: str = ""
    ) -> None:
        self.session = session
        self.playback = playback
        self.journal = log
        self.left: int | None = None
        """Where the script had been left before its last step began; None if it had not been."""
        self._title = title
        self._is_example = False
        self._preloaded = 0  # commands that were executed for the user on opening
        self._unreplayed: tuple[Sequence[Move], list[int]] = (), []  # with the branches' tips
        self.place: course.CoursePlace | None = None
        """The part of a course that this is, if it was opened as one."""
        script = playback.scenario.step if playback else ()
        past = session.past(range(1, min(session.state.step, EARLY) + 1))
        self.hues = Hues((*(do for step in script for do in step.do), *(e.command for e in past)))
        self.hues.complete(session.protocol)

    @classmethod
    def open(
        cls, name: str, until: int | None = None, setup: dict[str, Any] | None = None
    ) -> OpenSession:
        """A scenario after so many steps of its script, by default where it wants to be opened; or
        a protocol in this `setup`, with its workload submitted.  Raises BadInput."""
        if scenarios.exists(name):
            playback = Playback(scenario.load(scenarios.find(name)))
            game = cls(playback.session, playback, Journal.begin(playback.session, playback))
            game._go_to(playback.scenario.start if until is None else until)
            return game
        if until:
            raise BadInput(f"{name} has no script, of which --until could name a step")
        return cls.free_play(catalog.load(name), setup or {})

    @classmethod
    def free_play(cls, protocol: catalog.ProtocolFile, setup: dict[str, Any]) -> OpenSession:
        """Start a protocol without a script and submit its workload.  Raises BadInput."""
        from playground.simulation.simulate import workload

        session = Session(protocol, setup)
        lines = workload(session)
        for line in lines:
            session.say(line)
        opened = cls(session, None, Journal.begin(session, None, past=lines))
        opened._preloaded = len(lines)
        return opened

    @classmethod
    def set_up(cls, protocol: catalog.ProtocolFile, command: str) -> OpenSession:
        """Start free play as `setup NAME=VALUE ...` says.  Raises BadInput."""
        setup = setup_form.read_setup(command)
        playable_nodes(protocol, setup)
        return cls.free_play(protocol, setup)

    def reloaded(self, replay: Replay, moves: Sequence[Move]) -> OpenSession:
        """The successor of this session, after `moves` were replayed on edited files."""
        session, playback = replay.session, replay.playback
        log = self.journal
        if not self._is_example:
            log = Journal.begin(session, playback, past=replay.lines)
        opened = OpenSession(session, playback, log, self._title)
        opened.place, opened._is_example = self.place, self._is_example
        if replay.problems:
            opened._unreplayed = moves, session.history.mark().tips
        return opened

    @property
    def unreplayed(self) -> Sequence[Move]:
        """The run that the last reload could not finish, until the user takes a new step."""
        moves, tips = self._unreplayed
        return moves if tips == self.session.history.mark().tips else ()

    @property
    def played(self) -> bool:
        """Whether the session holds any work of the user's."""
        return len(self.session.transcript) > self._preloaded

    @classmethod
    def example(cls, name: str) -> OpenSession:
        """A scenario to look at in the middle of something else.  It has no journal, which would be
        resumed in place of the session below it, and leads on to no course."""
        playback = Playback(scenario.load(scenarios.find(name)))
        game = cls(playback.session, playback, Journal(Path()))
        game._is_example = True
        game._go_to(playback.scenario.start)
        return game

    def _go_to(self, number: int) -> None:
        """Carry out the script up to this step; all of it can be undone."""
        while self.scripted and self.playback is not None and self.playback.done < number:
            self.playback.skip()
            self.journal.script(self.playback.done, self.playback.first)
        self._preloaded = len(self.session.transcript)

    @classmethod
    def resumed(cls, resuming: LongTask[Resumed]) -> OpenSession:
        """What an earlier session left, as far as it was carried out again."""
        resumed = resuming.end()
        assert resumed is not None, "also stopped, it comes to something"
        log = Journal.go_on(resumed)
        log.renew()
        game = cls(resumed.session, resumed.playback, log)
        game.journal.problem = game.journal.problem or resumed.problem
        return game

    @classmethod
    def of_lane(cls, title: str, session: Session, past: Sequence[str]) -> OpenSession:
        """A lane of a comparison, to be played on by itself; `past` are the lines that led it
        there."""
        return cls(session, None, Journal.begin(session, None, past=past), title)

    @property
    def title(self) -> str:
        if self._title:
            return self._title
        if self.playback:
            return self.playback.scenario.title
        name = self.session.protocol.title.partition(":")[0]
        setup = ", ".join(assignments(self.session.setup))
        return f"{name} ({setup})" if setup else name

    @property
    def following(self) -> course.CoursePlace | None:
        """What a course has after this."""
        if self.playback is None or self._is_example:
            return None
        return course.after(self.playback.file.path, self.place)

    @property
    def scripted(self) -> bool:
        """Is there a step of the script that was not done yet?"""
        return self.playback is not None and self.playback.done < self.playback.total

    def begin(self) -> LongTask[Taken]:
        """The next step of the script, to be gone on with to its end before `finish`."""
        if self.playback is None:
            raise BadInput("there is no script; s takes a step of the schedule")
        self.left = self.playback.left
        return self.playback.begin()

    def finish(self, begun: LongTask[Taken]) -> Played:
        """That was the next step of the script."""
        assert self.playback is not None, "it has begun"
        played = self.playback.finish(begun)
        self.journal.script(played.number, self.playback.first)
        return played

    def end(self) -> list[Expectation]:
        """What the scenario says of its end, if that is where we are."""
        if self.playback is None or self.scripted:
            return []
        return self.playback.end()

    def saving(self, name: str) -> LongTask[Path]:
        """Writes a scenario that replays to the present moment; finds the file's path.  Raises
        BadInput if nothing can have this name."""
        from playground.scripts.save import file_of

        path = file_of(name)
        return LongTask(f"save {path.name}", self.session.state.step, self._saving(path))

    def _saving(self, path: Path) -> Generator[int, None, Path]:
        from playground.scripts.save import saving

        lesson = self.playback.scenario.lesson if self.playback else self.session.protocol.title
        told = self.playback.told if self.playback else []
        title = self.title.removesuffix(CONTINUED)
        solves = self.playback.file.solves if self.playback else ""
        yield from saving(self.session, path, f"{title}{CONTINUED}", lesson, told, solves)
        return path

    @property
    def began(self) -> int:
        """The session's step after which the last command began, or the last step of the script.
        Also of a session that was resumed."""
        here = self.session.state.step
        script = self.playback.told if self.playback else []
        steps = [taken[0] - 1 for taken, _ in script if taken and taken[-1] == here]
        return max(steps or [end for end in self.session.ends() if end < here], default=0)

    def since(self, first: int) -> int:
        """Where the step of the script began that was carried out after the step `first`: before
        that, if a part of it had been done already."""
        return min(first, self.began) if self.session.state.step > first else first

    def back(self) -> bool:
        """Back in the script, by a step of it or to where it was left; without one by a step of the
        session.  False if this is the beginning."""
        here, script = self.session.state.step, self.playback
        to = script.before if script is not None and script.total else max(here - 1, 0)
        if to < here:
            self.session.do(c.UndoCommand(here - to))
        elif script is None or not script.done:
            return False
        else:  # the present step did nothing that could be undone
            script.unmark()
            self.journal.script(script.done, script.first)
        return True

    def close(self) -> None:
        self.journal.close()
