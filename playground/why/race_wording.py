"""Says which race a schedule needs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from playground.core import Envelope
from playground.text.english import join_words
from playground.why import phrases
from playground.why.other_order import Difference, Effect
from playground.why.phrases import format_value, name_nodes
from playground.why.races import LateMessage, Race
from playground.why.rows import Row, cite, make_heading

MAX_EFFECTS = 2


def describe_race(race: Race, blocked: bool, last: int, unit: str) -> Iterator[Row]:
    """Yield a heading, the late message, the step that it had to precede, and the difference."""
    first = race.late[0]
    yield make_heading("A race that this schedule needs:")
    fate = f" {_describe_fate(first, last, unit)}{_describe_context(race, unit)}"
    yield cite(first.sent, (_name_messages([first.envelope]), "warn"), fate)
    outcome = "the goal is reached" if blocked else "there is no violation"
    rival = phrases.describe_move(race.rival)
    yield cite(race.rival.step, f"{outcome} if {_describe_arrival(race)} just before {rival}")
    yield cite(None, describe_difference(race.difference))


def _name_messages(envelopes: Sequence[Envelope]) -> str:
    """Name messages of one kind."""
    message = envelopes[0].message
    alike = all(envelope.message == message for envelope in envelopes)
    what = format_value(message) if alike else type(message).__name__
    senders, receivers = {e.src for e in envelopes}, {e.dst for e in envelopes}
    if len(senders) > 1 and len(receivers) > 1:
        links = dict.fromkeys(f"from {e.src} to {e.dst}" for e in envelopes)
        return f"{what} {join_words([*links])}"
    return f"{what} from {name_nodes(senders)} to {name_nodes(receivers)}"


def _describe_fate(late: LateMessage, last: int, unit: str) -> str:
    if late.sent is None:
        return f"is not even sent by {unit} {last}"
    if late.arrives is not None:
        return f"is sent, and arrives only at {unit} {late.arrives}"
    if late.lost is not None:
        return f"is sent, and is lost at {unit} {late.lost}"
    return f"is sent, and has not arrived by {unit} {last}"


def _describe_context(race: Race, unit: str) -> str:
    clauses = []
    if move := race.meanwhile:
        clauses.append(f"meanwhile {phrases.describe_move(move)} at {unit} {move.step}")
    if (move := race.overtaker) and move.delivered:
        kind = type(move.delivered.message).__name__
        clauses.append(f"a later {kind} overtakes it at {unit} {move.step}")
    return f"; {', and '.join(clauses)}" if clauses else ""


def _describe_arrival(race: Race) -> str:
    first, *others = race.late
    subjects = ["it", *([_name_messages([late.envelope for late in others])] if others else [])]
    if race.answers:
        kinds = join_words([*dict.fromkeys(type(e.message).__name__ for e in race.answers)])
        subjects.append(f"the messages that follow ({kinds} to {race.answers[0].dst})")
    s = "" if subjects[1:] else "s"
    is_unsent = first.sent is None or first.sent > race.rival.step
    sending = f"{'is' if s else 'are'} sent and " if is_unsent else ""
    return f"{join_words(subjects)} {sending}arrive{s}"


def describe_difference(difference: Difference) -> str:
    if difference.field:
        variable, value, was = difference.field
        contrast = phrases.contrast_values(value, was)
        return f"then {difference.pid}.{variable.dotted} {contrast}"
    gained, spared = _name_effects(difference.gained), _name_effects(difference.spared)
    parts = [f"would {join_words(gained)}"] if gained else []
    parts += [f"would not {join_words(spared, 'or')}"] if spared else []
    return f"then {difference.pid} {', and '.join(parts)}"


def _name_effects(effects: Iterable[Effect]) -> list[str]:
    """Name the first effects, outputs before messages."""
    receivers: dict[str, list[str]] = {}
    for event, to in sorted(effects, key=lambda effect: effect.to is not None):
        verb = "send" if to else "output"
        receivers.setdefault(f"{verb} {format_value(event)}", []).extend([to] if to else [])
    names = [f"{what} to {name_nodes(pids)}" if pids else what for what, pids in receivers.items()]
    return names[:MAX_EFFECTS]
