"""The model of a run, with the faults that it has used so far, as short texts for a status bar."""

from playground.core import World
from playground.core.assumptions import count_crashes, counted_nodes, tolerated_traitors
from playground.protocol import Model, Pid
from playground.values import format_time


def describe_assumptions(world: World, rebooted: frozenset[Pid] = frozenset()) -> str:
    """Summarize the model and the faults used so far: "async · lossy dup reorder · crashes 0/1".

    `rebooted` are the recovered nodes whose crash counted as Byzantine; they still count as failed.
    """
    model = world.rules.model
    brief = {"duplicating": "dup", "reordering": "reorder"}
    links = " ".join(brief.get(link, link) for link in model.links) or "reliable links"
    crashes = _describe_crashes(world, failed=world.down | rebooted)
    parts = [model.timing, links, crashes, *status_texts(world)]
    if model.auth != "channel":
        parts.append(f"auth {model.auth}")
    if model.partitions != "hold":
        parts.append("cuts drop")
    return " · ".join(parts)


def _describe_crashes(world: World, failed: frozenset[Pid]) -> str:
    """Compare the failed nodes with the model's bound, for each group that has its own."""
    # The group that is furthest over its bound, or closest to it. In a Byzantine model, crashes
    # beyond that bound use up the allowance for traitors.
    down, group = count_crashes(world, failed)
    allowed = group.crashes
    count_as_byzantine = world.rules.model.byzantine and down > allowed and not group.never_fails
    if count_as_byzantine:
        faulty = len((failed | world.corrupt).intersection(counted_nodes(world)))
        return f"faulty {faulty}/{allowed + tolerated_traitors(world)}"
    if groups := world.rules.groups:
        counts = (f"{g.name or 'others'} {len(g.members & failed)}/{g.crashes}" for g in groups)
        return f"crashes {', '.join(counts)}"
    return f"crashes {down}/{allowed}"


def status_texts(world: World) -> list[str]:
    """Return status texts for the Byzantine nodes ("byzantine 1/1") and the elapsed time."""
    model = world.rules.model
    traitors = len(world.corrupt.intersection(counted_nodes(world)))
    parts = []
    if model.byzantine or traitors:
        bound = _describe_resilience(model, world, traitors)
        parts.append(f"byzantine {traitors}/{tolerated_traitors(world)}{bound}")
    if world.time is not None:
        parts.append(f"time {format_time(world.time.now)}")
    return parts


def _describe_resilience(model: Model, world: World, traitors: int) -> str:
    """Compare the node count with the resilience bound: ", n=4 > 3f"."""
    if not model.resilience:
        return ""
    n = len(counted_nodes(world))
    sign = ">" if n > model.resilience * max(traitors, model.byzantine) else "≤"
    return f", n={n} {sign} {model.resilience}f"
