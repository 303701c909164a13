"""The options that a user has given to a search, but that made no difference to it."""

from __future__ import annotations

from playground.core.crash_bounds import crashable_nodes, total_crashes
from playground.model_checker.caveats import do_losses_matter, sets_timers
from playground.model_checker.result import Result
from playground.search.options import SearchOptions
from playground.session.session import Session


def list_idle_options(session: Session, options: SearchOptions, result: Result) -> dict[str, str]:
    """Return the reason for each given option that has no effect."""
    world = session.world
    timed = session.world.time is not None
    checked = options.select_properties(session)
    goals = [p for p in checked if p.kind == "eventually"]
    only_goals = bool(goals) and len(goals) == len(checked)
    has_goals = bool(goals) and (only_goals or options.auto or bool(options.properties))
    crashes = total_crashes(options.crashes)
    has_crashes = options.auto or crashes or world.down
    no_timers = options.timers and result.complete and not sets_timers(result)
    all_stay_up = crashes and not crashable_nodes(world, options.crashes)
    reasons = [
        ("timers", timed, "with clocks, any timer may fire once it is due"),
        ("timers", only_goals, "for a goal, timers may fire any number of times"),
        ("timers", no_timers, "no timer is set"),
        ("reports", only_goals, "for a goal, a failure detector always reports"),
        ("exact", only_goals, "the search for a goal omits no step in any case"),
        ("symmetry", only_goals, "the search for a goal tells all nodes apart"),
        ("cluster", only_goals, "a goal is searched on this machine"),
        ("crashes", all_stay_up, "the model's groups keep every node up"),
        ("recoveries", options.recoveries and not has_crashes, "no node crashes"),
        (
            "drops",
            options.drops
            and not (options.exact or options.walks or do_losses_matter(result.start, has_goals)),
            "every search covers the runs in which a message never arrives",
        ),
        ("seed", not _has_random_runs(options, result), "only random runs have a seed"),
        ("fast", True, "it is only accepted for older scripts"),
    ]
    return {name: why for name, holds, why in reversed(reasons) if holds and name in options.given}


def _has_random_runs(options: SearchOptions, result: Result) -> bool:
    is_fuzzed = options.allows_random_runs and (options.auto or result.complete)
    return bool(options.walks) or is_fuzzed
