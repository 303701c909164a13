"""The fuzzer of a program in virtual time as a campaign's Sampler."""

from collections.abc import Callable
from math import inf

from playground.checking.fuzz.programs.fuzzer import ProgramFailure, ProgramFuzzer
from playground.checking.fuzz.programs.reduction import ProgramReduction
from playground.checking.fuzz.programs.subject import Subject
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs.campaign import Poll
from playground.checking.model_checker.random_runs.tally import Effort, Failure, Tally


class ProgramSampler:
    """One endless batch of runs. Each starts afresh, because branching restarts processes."""

    def __init__(self, subject: Subject, clock: Callable[[], float]) -> None:
        self._subject = subject
        self._clock = clock
        self._failure: ProgramFailure | None = None

    def count_steps(self, number: int) -> float:
        return inf

    def run_batch(self, number: int, tally: Tally, poll: Poll) -> None:
        fuzzer = ProgramFuzzer(self._subject)

        def count() -> None:
            tally.effort = Effort(fuzzer.runs, fuzzer.steps, fuzzer.settled)

        def count_and_poll() -> None:
            count()
            try:
                poll()
            except Stopped:
                # The first run may settle beyond the limit, or a slow failure would be a pass.
                if not fuzzer.is_in_first_check:
                    raise

        fuzzer.poll = count_and_poll
        try:
            while (failure := fuzzer.attempt()) is None:
                count_and_poll()
        finally:
            count()
        self._failure = failure
        tally.note(Failure("safety", failure.property.name, failure.actions))

    def reduce(self, failure: Failure) -> ProgramReduction:
        assert self._failure is not None
        return ProgramReduction(self._subject, self._failure, self._clock)
