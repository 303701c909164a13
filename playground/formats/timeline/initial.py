"""The initial values of a timeline: from `--init`, from a line of the file, or by default."""

import re
from collections.abc import Hashable, Sequence

from playground.formats.jepsen.entries import bare_name
from playground.formats.jepsen.model import parse_initial_state
from playground.formats.timeline.labels import TOKEN, format_value, is_empty, parse_value
from playground.formats.timeline.timeline import NOTHING, Bar, Call, Initial, Timeline, Value
from playground.shell import quote
from playground.text.errors import BadInput, describe_unknown
from playground.values import Map

FORMS = "`initially 0`, `initially x = 0, y = 1` or, for a queue, `initially [a, b]`"

_OPENING = re.compile(
    r"(?i)[ >]*(?:initially\b[ ,:]*|init(?:ial)?(?: values?| state)? *[:=] *"
    r"|init(?:ial)?(?: values?| state)?(?: is)? +(?=\w+ *=|\d))"
)
"""The words before initial values: "initially", "init:", "initial state is" and the like."""

_MENTION = re.compile(r"(?i)\binit|\b(?:start|begin)s? (?:at|as|with|out)\b|\b\w ?:?= ?\w")
"""Other text that may be about them, as in "starts at 0" or "x = 1"."""

_VALUE = rf"\[ *{TOKEN}(?:[, ]+{TOKEN})* *\]|{TOKEN}"
_ASSIGNMENT = re.compile(rf"((?:\w+ *(?::?=|:| is ) *)*)({_VALUE})(?: *[,;] *| and | +|\.?$)")
"""Any number of keys, as in "x = y = ", then their value, and what separates it from the next."""


def states_initial(text: str) -> bool:
    return _OPENING.match(text) is not None


def mentions_initial(text: str) -> bool:
    """Return whether text that is skipped may give an initial value in other words."""
    return _MENTION.search(text) is not None


def parse_statement(text: str) -> Initial:
    """Read a line such as `initially x = 0, y = 1`. Raises BadInput."""
    rest = _OPENING.sub("", text, count=1)
    values: dict[str | None, Value] = {}
    while rest or not values:  # a line without any value is an error too
        found = _ASSIGNMENT.match(rest)
        if not found:
            raise BadInput(f"expected initial values such as {FORMS}")
        targets, value = found.groups()
        keys = re.findall(r"(\w+) *(?::?=|:| is )", targets) or [None]  # None stands for all
        is_repeated = not values.keys().isdisjoint(keys)
        if is_repeated or "?" in re.findall(TOKEN, value):
            raise BadInput(f"expected initial values such as {FORMS}")
        values |= dict.fromkeys(keys, _parse_stated_value(value))
        rest = rest[found.end() :]
    if None not in values:
        return Initial("file", by_key=values)
    if len(values) > 1:
        raise BadInput(f"expected one value for all keys or a value for each, such as {FORMS}")
    return Initial("file", values[None])


def _parse_stated_value(text: str) -> Value:
    if text.startswith("[") and not is_empty(text):
        return tuple(map(parse_value, re.findall(TOKEN, text)))
    return parse_value(text)


def parse_option(words: str) -> Initial:
    """Read `--init`, in the notation that it has for recorded histories. Raises BadInput."""
    given = parse_initial_state(words) if words.strip() else None
    if isinstance(given, Map):
        by_key: dict[str | None, Value] = {bare_name(k): _convert(v) for k, v in given.items()}
        return Initial("option", by_key=by_key)
    if isinstance(given, str) and "=" in given:
        example = quote("{:x 0 :y 1}")
        raise BadInput(f"--init gives a value for each key as in {example}")
    return Initial("option", _convert(given))


def _convert(value: Hashable) -> Value:
    if isinstance(value, tuple):
        return tuple(map(bare_name, value))
    text = "nil" if value is None else bare_name(value)
    return NOTHING if is_empty(text) else text


def fit_initial(initial: Initial, bars: Sequence[Bar], model: str) -> Initial:
    """Match stated values to the keys and the model. Raises BadInput."""
    keys = list(dict.fromkeys(bar.call.key for bar in bars if bar.call.key is not None))
    if not keys and len(initial.by_key) == 1:  # it names the one object, which the bars do not
        initial = Initial(initial.source, next(iter(initial.by_key.values())))
    for key in initial.by_key:
        if key not in keys:
            raise BadInput(describe_unknown("key", str(key), keys))
    for value in filter(None, (initial.default, *initial.by_key.values())):
        if model == "queue" and (isinstance(value, str) or NOTHING in value):
            raise BadInput("a queue starts with a list of values, such as [a, b]")
        if model != "queue" and isinstance(value, tuple):
            raise BadInput(f"only a queue starts with a list such as {format_value(value)}")
    return initial


def assume_initial(bars: Sequence[Bar], model: str) -> Initial:
    """Start empty, except that registers start at 0 if one is seen to hold 0 and none nothing."""
    seen = {find_seen_value(bar.call) for bar in bars}
    is_zero = model in ("register", "cas-register") and "0" in seen and NOTHING not in seen
    return Initial("default", "0" if is_zero else NOTHING)


def find_seen_value(call: Call) -> str | None:
    """Return the value that a read returns, or that a `cas` expects."""
    if call.f == "cas" and call.value:
        return call.value[0]
    return call.result if call.f == "read" and isinstance(call.result, str) else None


def format_initial(timeline: Timeline) -> str:
    """Return the line that states a timeline's initial values."""
    values = {key: format_value(timeline.initial.at(key) or NOTHING) for key in timeline.keys}
    parts = (value if key is None else f"{key} = {value}" for key, value in values.items())
    return f"initially {', '.join(parts)}"
