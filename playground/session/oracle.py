"""Collects the outputs of a run's failure detectors, and checks which detector classes they fit.

A `Scene` has the nodes that are up after a step, and what their detectors output in it. `Opinions`
accumulates scenes, and tells which classes, such as "eventually perfect", could have produced them.
"""

from collections.abc import Iterator

from playground.protocol.detector import (
    CLASSES,
    Detector,
    Leader,
    Opinions,
    Scene,
    Suspect,
    accuracy,
)
from playground.protocol.events import Emit, Indicate
from playground.session.history import History
from playground.session.state import State
from playground.text.verdict import Word

MAX_STEPS = 2_000
"""The maximum number of steps to process in one call."""

MAX_CACHED_RESULTS = 500
"""The number of steps whose results are cached."""

BEFORE_START = -1
"""The step up to which nothing has been processed, not even the initial state."""


def scenes(history: History) -> Iterator[Scene]:
    """Yield the detectors' outputs at each step of a run, for `detector.satisfied`."""
    yield _initial_scene(history)
    yield from _scenes_from(history, 1)


def _initial_scene(history: History) -> Scene:
    first = history.at(0).world
    leaders = tuple((d.pid, Leader(d.leader)) for d in first.all(Detector) if d.leader)
    pids = frozenset(first.rules.pids)
    without_detector = pids - {d.pid for d in first.all(Detector)}
    return Scene(pids - first.down, leaders, without_detector)


def _scenes_from(history: History, first: int) -> Iterator[Scene]:
    for _, result in history.walk(first, history.step):
        effects = [(h.pid, e) for h in result.step.node_steps for e in h.effects]
        outputs = [(pid, e.output) for pid, e in effects if isinstance(e, Emit | Indicate)]
        world = result.state.world
        yield Scene(frozenset(world.rules.pids) - world.down, tuple(outputs))


class DetectorChecker:
    """Tracks which detector classes fit the outputs of a session.

    The results of recent calls are cached. A call continues from the latest one at or before its
    step on the current branch, or else from the start.
    """

    def __init__(self, history: History) -> None:
        self._history = history
        self._known: dict[int, tuple[State, Opinions]] = {}  # by step, oldest entry first

    @property
    def needed(self) -> bool:
        """Whether the protocol has a failure detector."""
        return bool(self._history.state.world.all(Detector))

    def judge_classes(self) -> dict[str, Word]:
        """Return a verdict on each class that concerns the detectors' kinds of output.

        Only a false suspicion rules a class out. A class that waits for an output is open.
        """
        opinions = self.collect_opinions()
        if opinions is None:
            return {}
        state = self._history.state
        claims = opinions.claims()
        # The property also covers a false report of a restart, which is no suspicion.
        if any(each.property == accuracy.name for each in state.broken):
            claims -= {"accurate"}
        detectors = state.world.all(Detector)
        kinds = {kind for each in detectors for kind in each.__outputs__ or (Suspect, Leader)}
        verdicts: dict[str, Word] = {}
        for name, needed in CLASSES.items():
            is_relevant = Leader in kinds if name == "Omega" else kinds != {Leader}
            if not is_relevant:
                continue
            missing = needed - claims
            if missing & {"accurate", "weakly accurate"}:
                verdicts[name] = "violated"
            else:
                verdicts[name] = "open" if missing else "holds"
        return verdicts

    def collect_opinions(self) -> Opinions | None:
        """Return what the detectors have output so far, or None if that would take too long."""
        step = self._history.step
        state = self._history.state
        known, opinions = self._nearest_result(step)
        if step - known > MAX_STEPS:
            return None
        if known == BEFORE_START:
            opinions.hear(_initial_scene(self._history))
            known = 0
        if step > known:
            for scene in _scenes_from(self._history, known + 1):
                opinions.hear(scene)
        self._known.pop(step, None)  # so that it becomes the newest entry
        self._known[step] = state, opinions
        if len(self._known) > MAX_CACHED_RESULTS:
            del self._known[next(iter(self._known))]
        return opinions

    def _nearest_result(self, step: int) -> tuple[int, Opinions]:
        """Return the latest cached result on the current branch, up to `step`."""
        for known in sorted((k for k in self._known if k <= step), reverse=True):
            state, opinions = self._known[known]
            # Another branch has another state at the same step.
            if self._history.find_cached(known) is state:
                return known, opinions.copy()
        return BEFORE_START, Opinions()
