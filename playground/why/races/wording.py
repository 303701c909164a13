"""Says which race a schedule needs.

A `Race` is described in three rows, such as:

    4  Commit from c to p1 is sent, but arrives only at event 9
    7  the violation is avoided if it arrives just before p1's timer Timeout fires
       then p1 would not output Aborted

The last row is the `Difference`: the messages and outputs that a node has only in that other order
(`added`) or only in the run (`avoided`), or else its fields, or the order of what it does.
"""

from collections.abc import Iterable, Iterator, Sequence

from playground.core import Envelope, Fire, World
from playground.text.english import join_words
from playground.text.layer_names import name_field
from playground.why import phrases
from playground.why.phrases import format_value, name_nodes
from playground.why.races.other_order import Contrast, Difference, Effect
from playground.why.races.race import LateMessage, Race
from playground.why.races.ranking import is_timeout
from playground.why.rows import MAX_DIFFERENCES, Row, cite, make_heading
from playground.why.run import RecordedStep


def describe_race(race: Race, blocked: bool, last: int) -> Iterator[Row]:
    """Yield a heading, the late message, the step that it had to precede, and the difference.

    `last` is the last step of the run.
    """
    first = race.late[0]
    account = f" {_describe_lateness(first, last)}"
    if first.is_lost:
        yield make_heading("What the lost message would change:")
    else:
        yield make_heading("A race that this schedule needs:")
        account += _describe_context(race)
    row = cite(first.sent, (_name_messages([first.envelope]), "warn"), account)
    yield row._replace(also=tuple(sorted(race.steps - {first.sent})))
    outcome = "the goal is reached" if blocked else "the violation is avoided"
    condition = f"{_describe_arrival(race)} just before {_describe_step(race.rival)}"
    yield cite(race.rival.number, f"{outcome} if {condition}")
    yield cite(race.difference.step, describe_difference(race.difference, race.rival.after.world))


def _describe_step(step: RecordedStep) -> str:
    if isinstance(step.action, Fire) and is_timeout(step):
        return f"{step.action.pid}'s timer {format_value(step.action.timer.bare)} fires"
    return phrases.describe_step(step)


def _name_messages(envelopes: Sequence[Envelope]) -> str:
    """Name messages of one kind."""
    what = phrases.name_contents(envelopes)
    senders = {e.src for e in envelopes}
    receivers = {e.dst for e in envelopes}
    if len(senders) > 1 and len(receivers) > 1:
        links = dict.fromkeys(f"from {e.src} to {e.dst}" for e in envelopes)
        return f"{what} {join_words([*links])}"
    return f"{what} from {name_nodes(senders)} to {name_nodes(receivers)}"


def _describe_lateness(late: LateMessage, last: int) -> str:
    """Say what becomes of a late message in the run."""
    if late.sent is None:
        return f"has not been sent by event {last}"
    start = "is duplicated, but the copy" if late.is_duplicate else "is sent, but"
    if late.arrives is not None:
        return f"{start} arrives only at event {late.arrives}"
    if late.lost is not None:
        return f"{start} is lost at event {late.lost}"
    return f"{start} has not arrived by event {last}"


def _describe_context(race: Race) -> str:
    """Say what happens while the message is late, as in "; meanwhile p2 crashes at event 5"."""
    clauses = {}
    if race.meanwhile:
        clauses[race.meanwhile.number] = _describe_step(race.meanwhile)
    if race.overtaker and race.overtaker.delivered:
        kind = type(race.overtaker.delivered.message).__name__
        clauses[race.overtaker.number] = f"a later {kind} overtakes it"
    listed = [f"{clause} at event {number}" for number, clause in sorted(clauses.items())]
    return f"; meanwhile {', and '.join(listed)}" if listed else ""


def _describe_arrival(race: Race) -> str:
    """Say what must arrive before the rival, as in "it and Ack from p2 to p1 arrive"."""
    first, *others = race.late
    kinds: dict[type, list[Envelope]] = {}
    for late in others:
        kinds.setdefault(type(late.envelope.message), []).append(late.envelope)
    subjects = ["it", *map(_name_messages, kinds.values())]
    if race.answers:
        names = join_words([*dict.fromkeys(type(e.message).__name__ for e in race.answers)])
        subjects.append(f"the messages that follow ({names} to {race.answers[0].dst})")
    is_plural = len(subjects) > 1
    if first.sent is None or first.sent > race.rival.number:
        verbs = "are sent and arrive" if is_plural else "is sent and arrives"
    else:
        verbs = "arrive" if is_plural else "arrives"
    return f"{join_words(subjects)} {verbs}"


def describe_difference(difference: Difference, world: World) -> str:
    """Say what the node would do differently in the other order."""
    pid = difference.pid
    added = difference.added
    avoided = difference.avoided
    if difference.fields:
        contrasts = [_contrast(field, world) for field in difference.fields[:MAX_DIFFERENCES]]
        return f"then {join_words(contrasts)}"
    if difference.order:
        first, second = (_name_effects([effect])[0] for effect in difference.order)
        return f"then {pid} would first {first}, and only later {second}"
    if _is_one_replacement(added, avoided):
        return f"then {pid} would {_describe_replacement(added, avoided[0])}"
    parts = []
    if added:
        parts.append(f"would {join_words(_name_effects(added))}")
    if avoided:
        parts.append(f"would not {join_words(_name_effects(avoided), 'or')}")
    return f"then {pid} {', and '.join(parts)}"


def _contrast(field: Contrast, world: World) -> str:
    name = phrases.name_possession(world, field.variable.pid, field.variable.dotted)
    return f"{name} {phrases.contrast_values(field.other, field.actual)}"


def _is_one_replacement(added: Sequence[Effect], avoided: Sequence[Effect]) -> bool:
    """Check whether one event takes the place of another of its type, for the same receivers."""
    new = {effect.event for effect in added}
    old = {effect.event for effect in avoided}
    kinds = {type(event) for event in new | old}
    same_receivers = {effect.to for effect in added} == {effect.to for effect in avoided}
    return same_receivers and len(new) == 1 and len(old) == 1 and len(kinds) == 1


def _describe_replacement(added: Sequence[Effect], avoided: Effect) -> str:
    """Show only the fields that differ, which shortening the whole might cut off."""
    new, old = added[0].event, avoided.event
    values = ((name, getattr(new, name), getattr(old, name)) for name in new.names())
    contrasts = [
        f"{name_field(name)} {phrases.contrast_values(value, was)}"
        for name, value, was in values
        if value != was
    ]
    receivers = name_nodes(effect.to for effect in added if effect.to)
    kind = type(new).__name__
    action = f"send {kind} to {receivers}" if receivers else f"output {kind}"
    return f"{action}, in which {join_words(contrasts)}"


def _name_effects(effects: Iterable[Effect]) -> list[str]:
    """Name the first effects, outputs before messages."""
    receivers: dict[object, list[str]] = {}
    for event, to in sorted(effects, key=lambda effect: effect.to is not None):
        receivers.setdefault(event, [])
        if to:
            receivers[event].append(to)
    names = [
        f"send {format_value(event)} to {name_nodes(to)}" if to else f"output {format_value(event)}"
        for event, to in receivers.items()
    ]
    return names[:MAX_DIFFERENCES]
