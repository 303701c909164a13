"""Counts how much of each bound of a search a run uses."""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Any

from playground.checking.model_checker.caveats import do_losses_matter
from playground.core import (
    Action,
    Corrupt,
    Crash,
    Drop,
    Duplicate,
    Elapse,
    Fire,
    Forge,
    Recover,
    SetClock,
    World,
)
from playground.protocol import Choice, Map, Pid


def count_used(start: World, run: Sequence[Action], is_goal: bool = False) -> dict[str, Any]:
    """Return the least bounds that allow a run, by their names in `SearchOptions`."""
    used = Counter(type(action) for action in run if not _is_choice(action))
    duration = sum(action.by for action in run if isinstance(action, Elapse))
    timing = {"timers": used[Fire]} if start.time is None else {"horizon": duration}
    return timing | {
        "crashes": len(list_crashed(run)),
        "recoveries": used[Recover],
        "drops": used[Drop] if do_losses_matter(start, liveness=is_goal) else 0,
        "duplicates": used[Duplicate],
        "forgeries": used[Forge],
        "drifts": used[SetClock],
        "corrupt": tuple(dict.fromkeys(a.pid for a in run if isinstance(a, Corrupt))),
    }


def _is_choice(action: Action) -> bool:
    """Check for a node's choice, which fires like a timer but is no timeout."""
    return isinstance(action, Fire) and isinstance(action.timer.bare, Choice)


def list_crashed(run: Sequence[Action]) -> list[Pid]:
    return [action.pid for action in run if isinstance(action, Crash)]


def count_by_role(world: World, pids: Iterable[Pid]) -> Map[str, int]:
    """Return the bound on crashes that lets these nodes crash, whatever the model allows."""
    return Map(Counter(type(world.nodes[pid]).__name__.lower() for pid in sorted(pids)))
