"""The fuzzer's counterexamples. A violation or an exception is shrunk here, and a missed goal in
`hang_reduction`.

The fuzzer's runs use a faster engine, so nothing is reported until a session, which steps by
`core.step` alone, has shown the same failure.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Literal

from playground.catalog.program_names import is_program
from playground.checking.findings import advice, verdicts
from playground.checking.findings.counterexample import narrate_steps, replay_actions
from playground.checking.findings.folding import Counterexample, ScriptLine, fold_run
from playground.checking.fuzz.runs.enough_inputs import has_further_inputs
from playground.checking.fuzz.runs.fuzzer import Fuzzer
from playground.checking.fuzz.runs.honest_run import find_honest_run
from playground.checking.fuzz.runs.shrinker import Shrinker
from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.random_runs.runner import Runner
from playground.checking.model_checker.random_runs.tally import Failure
from playground.checking.model_checker.traces.causality import reorder
from playground.core import Action, CannotStep
from playground.notation.property_names import full_titles
from playground.protocol import Property
from playground.session.session import Session
from playground.session.verdicts import Blame
from playground.text.english import join_words
from playground.text.verdict import Verdict

SHRINK_STEPS = 300_000
"""The step budget for shrinking a failure."""


@dataclass(frozen=True)
class Finding:
    """A counterexample.

    kind       a violated safety property, or a missed goal with or without a proven dead end
    why        what is wrong, as a clause; `blame` says whether that is a bug
    first      the step of the session after which the run begins
    minimal    shrinking ran to its end
    session    a copy of the fuzzed session, at the end of the run
    ending     the commands after the faults have stopped
    varied     the failure follows inputs beyond the workload
    replayable false for a program that runs in real time, whose replay may differ
    doubt      why a replay has not confirmed it, which can only happen with a program
    timeline   the faults and operations of the timed run that it comes from
    quotes     the errors that a program itself has given in the run
    actions    a protocol's run as core actions, without its ending
    wait       how long a goal is missed without a proof, as a clause
    is_out_of_events  the run had neither ended nor repeated itself when its check was over
    """

    kind: Literal["safety", "dead_end", "no_progress"]
    property: Property
    why: str
    blame: Blame
    first: int
    minimal: bool
    session: Session
    ending: tuple[ScriptLine, ...] = ()
    varied: bool = False
    replayable: bool = True
    doubt: str = ""
    timeline: tuple[str, ...] = ()
    quotes: tuple[str, ...] = ()
    actions: tuple[Action, ...] = ()
    wait: str = ""
    is_out_of_events: bool = False

    @cached_property
    def is_shown(self) -> bool:
        """Whether the steps of `session` end in the failure."""
        broken = (each.property for each in self.session.state.broken)
        return self.kind != "safety" or self.property.name in broken

    @cached_property
    def counterexample(self) -> Counterexample:
        """The run, folded and explained."""
        return self.fold(may_pad=True)

    @cached_property
    def trace(self) -> tuple[str, ...]:
        """The commands that reproduce the failure."""
        return self.counterexample.trace

    @cached_property
    def sentences(self) -> tuple[str, ...]:
        """The narration of each line of `trace`."""
        found = self.counterexample
        return tuple(
            line.summary or narrate_steps(found.session, line.steps)[0] for line in found.script
        )

    def fold(self, may_pad: bool) -> Counterexample:
        """Turn the steps into a script. If they do not show the failure, no property is named.

        With `may_pad`, a long run may gain steps that it does not need, if its script gets shorter.
        """
        if not self.is_shown:
            attempt = fold_run(self.session, self.first, None)
            return replace(attempt, script=(*attempt.script, *self.ending), ending=len(self.ending))
        return fold_run(self.session, self.first, self.property, self.ending, may_pad)

    @cached_property
    def verdict(self) -> Verdict:
        """A program's failure is a violation even if no replay confirms it: a real run has had it.
        Without a proof, a goal may only be slow, unless the session finds it stuck too.
        """
        if self.kind == "safety":
            return Verdict("violated", detail=self.why)
        shown = verdicts.DEAD_END
        if self.kind == "no_progress":
            shown = Verdict("unknown", detail=self.wait)
        with suppress(Stopped):
            shown = verdicts.name_cause(shown, self.property, self.session)
        return verdicts.add_clash(shown, self.property(self.session.world))

    def headline(self, *, name_first: bool = True) -> str:
        return verdicts.format_failure(self.verdict, self.property, name_first=name_first)

    def assessment(self) -> str:
        """Return a sentence on whether the failure is a bug."""
        return self.blame.sentence()

    def hints(self) -> list[str]:
        """Return what an author can do if the protocol was never meant to handle this run."""
        hints = []
        if self.doubt:
            hints.append(self.describe_doubt())
        elif not self.replayable:
            hints.append("The program runs in real time, so a replay may turn out differently.")
        if self.kind != "safety":
            hints += self._name_violations()
        if self.varied:
            hints.append(advice.FURTHER_INPUTS)
        if self.blame.bug and not is_program(self.session.protocol.name):
            hints += advice.advise_on_recovery(self.session.world, self.actions)
            if self.kind != "safety":
                hints += advice.advise_on_waiting(self.session, self.property)
            if self.kind == "dead_end":
                hints += advice.advise_on_refusals(self.session, self.property)
        return hints

    def describe_doubt(self) -> str:
        return f"A replay has not confirmed this. {self.doubt}"

    def _name_violations(self) -> Iterator[str]:
        """Name the safety violations of the run, which may explain a missed goal."""
        titles = full_titles(self.session.properties)
        broken = (titles[b.property] for b in self.session.state.broken if b.step > self.first)
        if violated := list(dict.fromkeys(broken)):
            yield f"The run also violates {join_words(violated)}."


def limit_shrinking(runner: Runner, poll: Callable[[], None]) -> None:
    """Make the runner raise Stopped after SHRINK_STEPS, and whatever `poll` raises."""

    def poll_within_budget() -> None:
        poll()
        if runner.steps > SHRINK_STEPS:
            raise Stopped

    runner.poll = poll_within_budget


class ProtocolReduction:
    """Shrinks a violation or an exception, and then confirms it."""

    def __init__(self, session: Session, fuzzer: Fuzzer, failure: Failure) -> None:
        self._session = session
        self._fuzzer = fuzzer
        self._failure = failure
        self._shrinker = Shrinker(fuzzer, failure)
        fuzzer.runner.steps = 0
        fuzzer.runner.poll = lambda: None
        failing = self._shrinker.find_failing_prefix(failure.actions)
        if failing is None:
            raise SearchError("a failing run cannot be repeated; a property is not deterministic")
        self._best = failing
        self._raised = self._shrinker.raised

    def shrink(self, poll: Callable[[], None]) -> Iterator[int]:
        """Yield the length of the run, at first and whenever it has become simpler. Raises Stopped
        after SHRINK_STEPS, and whatever `poll` raises.
        """
        shrinker = self._shrinker
        limit_shrinking(self._fuzzer.runner, poll)
        yield len(self._best)
        for simpler in shrinker.shrink(self._best):
            self._best = simpler
            self._raised = shrinker.raised
            yield len(simpler)
        if self._failure.kind == "safety":
            yield from self._shrink_without_traitors(poll)

    def _shrink_without_traitors(self, poll: Callable[[], None]) -> Iterator[int]:
        """Prefer a run without traitors, if there is one, once it has been shrunk as well."""
        found = find_honest_run(self._fuzzer.plan, self._failure.name, self._best, poll)
        honest = found and self._shrinker.find_failing_prefix(found)
        if honest:
            ever_simpler = [honest, *self._shrinker.shrink(honest)]
            self._best = ever_simpler[-1]
            yield len(self._best)

    def confirm(self, minimal: bool) -> Finding:
        """Confirm the simplest run so far by replay. For an exception in a handler, raise Raised
        with that run. `minimal` says whether shrinking ran to its end.
        """
        runner = self._fuzzer.runner
        best = self._best
        runner.poll = lambda: None
        if self._raised is not None:
            raise self._raised
        with suppress(CannotStep):  # on links with a capacity, another order may be impossible
            best = self._shrinker.find_failing_prefix(reorder(runner.start, best)) or best
        violation = _confirm_violation(self._session, self._failure.name, best, minimal)
        return replace(violation, varied=has_further_inputs(self._fuzzer.plan, best), actions=best)


def _confirm_violation(
    session: Session, name: str, actions: tuple[Action, ...], minimal: bool
) -> Finding:
    """Replay a run that violates this property. Raises SearchError if the replay does not."""
    session = session.fork()
    steps = replay_actions(session, actions)
    broken = next((b for b in session.state.broken if b.property == name), None)
    if broken is None:
        raise SearchError(
            f"{name} was violated in a run but not in its replay; is it deterministic?"
        )
    violated = session.protocol.property(name)
    cause = verdicts.settle_blame(session, broken)
    return Finding("safety", violated, broken.why, cause, steps.start - 1, minimal, session)
