"""Shrinks a program's failure, and tries to confirm it by replay."""

from collections.abc import Callable, Iterator
from contextlib import suppress

from playground.checking.findings.counterexample import replay_actions
from playground.checking.findings.folding import ScriptLine
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.programs.fuzzer import ProgramFailure, describe_failure
from playground.checking.fuzz.programs.step_shrinker import (
    apply_if_possible,
    find_most_similar,
    shrink_steps,
)
from playground.checking.fuzz.programs.subject import Subject
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs.campaign import Poll
from playground.checking.model_checker.traces.replay import Actions
from playground.core import Ask, Deliver, Drop, Duplicate, Fire
from playground.core.choices import pending_options
from playground.maelstrom.errors import CannotRun
from playground.maelstrom.finishing import finish
from playground.maelstrom.node import Node, Wake
from playground.maelstrom.quotes import quote_errors
from playground.maelstrom.run import ProgramViolated, SteppedRun
from playground.maelstrom.services import Lag, StaleKv
from playground.maelstrom.settling import Abandoned
from playground.session.session import Session
from playground.session.verdicts import Blame, blame
from playground.text.errors import BadInput
from playground.values import replace

SHRINK_SECONDS = 120
"""The limit on shrinking. It is a time, because every attempt also has to start processes."""

LAGS = (0, 2, 3, 8, 32)
"""The numbers of stale answers in a row with which the end of a timed run is repeated."""

FINISH_NARRATION = (
    "The faults stop, the cluster gets up to 10 seconds to settle, and each node is asked."
)


def limit_time(poll: Poll, clock: Callable[[], float], seconds: float) -> Poll:
    """Return a poll that also raises Stopped after this time."""
    deadline = clock() + seconds

    def poll_until_deadline() -> None:
        poll()
        if clock() > deadline:
            raise Stopped

    return poll_until_deadline


class ProgramReduction:
    """Turns a failure into a finding. If no replay shows it, the finding says why, as its doubt.

    A timed run drives the programs under a request rate, without worlds. So its failure has no
    steps and no world at first, and `repeat` tries to supply them. The methods are called in the
    order `repeat` (for such a run only), `shrink` and `confirm`. Throughout, a failure whose
    `world` is None has not been reproduced in steps.

    Real time is another matter: it is a property of the program, whose clock the playground does
    not control. Each of its steps takes real waiting, and a replay may take other steps.
    """

    def __init__(
        self, subject: Subject, failure: ProgramFailure, clock: Callable[[], float]
    ) -> None:
        self._subject = subject
        self._failure = failure
        self._clock = clock
        self._doubt = ""
        self._has_stale_answers = False

    def repeat(self, actions: Actions, poll: Poll, has_stale_answers: bool) -> None:
        """Try to cause the failure of a timed run in steps. Its services may have given more stale
        answers than `finish` does by itself.
        """
        self._has_stale_answers = has_stale_answers
        for lag in LAGS if has_stale_answers else [0]:
            is_reproduced = self._failure.world is not None
            if is_reproduced or self._doubt:
                break
            self._repeat(actions, poll, lag)

    def _repeat(self, actions: Actions, poll: Poll, lag: int) -> None:
        """Replay the actions, with `lag` stale answers at the end. A timed run records no timers,
        so a node is woken when a message of its own is due and not yet in flight.

        If the property is violated again, this replay becomes the failure. If the replay cannot go
        on, that becomes the doubt. If it just ends, neither changes, and the next lag is tried.
        """
        subject = self._subject
        workload = subject.workload
        length = None  # of the run before `finish`; None until it gets there
        if subject.real_time:  # it cannot branch off from an earlier attempt
            subject.forget_runs()
        run = SteppedRun(subject.start.world, [self._failure.property], poll)
        try:
            for action in actions:
                if isinstance(action, Deliver | Drop | Duplicate):
                    while run.world.choosing:  # a service has yet to pick its answer
                        run.apply(Fire(*pending_options(run.world)[0]))
                    if find_most_similar(run, action.envelope) is None:
                        apply_if_possible(run, workload, Fire(action.envelope.src, Wake()))
                apply_if_possible(run, workload, action)
            for service in run.world.up(StaleKv) if lag else ():
                apply_if_possible(run, workload, Ask(service.pid, Lag(lag)))
            length = len(run.actions)
            finish(run, workload)
        except ProgramViolated as violated:
            self._failure = describe_failure(run, violated, length)
        except Abandoned as error:
            self._doubt = f"The replay gave up, because {error}."
        except CannotRun as error:
            self._doubt = f"The replay stopped: {error}."
        except Stopped, KeyboardInterrupt:
            self._doubt = "The replay was stopped before its end."
        finally:
            # Keep the plainest attempt that can still be replayed, to show it.
            if self._failure.world is None and (subject.real_time or not lag):
                self._failure = replace(self._failure, actions=tuple(run.actions[:length]))

    def shrink(self, poll: Poll) -> Iterator[int]:
        """Yield the length of ever shorter failing runs. Raises Stopped if it cannot go on, in
        which case the finding is not called minimal.
        """
        subject = self._subject
        if self._failure.world is None:
            raise Stopped
        # Replays in real time take too long. `timed_sampler` shrinks a timed run's schedule.
        if subject.real_time:
            return
        limited = limit_time(poll, self._clock, SHRINK_SECONDS)
        try:
            for each in shrink_steps(subject.start.world, subject.workload, self._failure, limited):
                self._failure = each
                yield len(each.actions)
        except CannotRun as error:
            self._doubt = f"{error}."
            raise Stopped from error

    def confirm(self, minimal: bool) -> Finding:
        """Replay the failure in a session. `minimal` says whether shrinking ran to its end."""
        failure = self._failure
        subject = self._subject
        self._verify()
        session = subject.start.fork()
        replay_actions(session, failure.actions)
        settling_steps = self._finish(session)
        ending = ScriptLine("finish", settling_steps, FINISH_NARRATION)
        name = failure.property.name
        broken = next((each for each in session.state.broken if each.property == name), None)
        if broken is None and not self._doubt:
            cause = "which answers are stale, or on timing" if self._has_stale_answers else "timing"
            self._doubt = f"The replay did not violate the property; the bug may depend on {cause}."
        # Without a violation in the session, nothing can be assessed, so the first verdict stands.
        blamed = blame(session.state, failure.property, broken) if broken else Blame(bug=True)
        actions = *failure.actions, *failure.settling
        quotes = quote_errors(failure.world, actions, name == "available") if failure.world else ()
        return Finding(
            kind="safety",
            property=failure.property,
            why=broken.why if broken else failure.why,
            blame=blamed,
            first=subject.session.state.step,
            minimal=minimal,
            session=session,
            ending=(ending,) if failure.finish else (),
            replayable=not subject.real_time,
            doubt=self._doubt,
            quotes=quotes,
        )

    def _verify(self) -> None:
        """Check that new processes repeat what each node did in the failing run."""
        world = self._failure.world
        try:
            for node in world.all(Node) if world else ():
                if node.past is not None:
                    node.past.verify()
        except CannotRun as error:
            self._doubt = f"{error}."

    def _finish(self, session: Session) -> range:
        """Settle the session, and return its steps. In real time a second `finish` would take other
        steps, so those of the first are replayed. So they are if the session refuses `finish`.
        """
        failure = self._failure
        if failure.finish and failure.world and not self._subject.real_time:
            with suppress(BadInput):
                return session.execute("finish")
        return replay_actions(session, failure.settling)
