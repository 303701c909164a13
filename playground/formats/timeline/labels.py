"""Reads the operation inside a bar, such as `Wx1`, `Get(x) -> 1` or `q.enq(a)`, and spells it out.

Every form is reduced to a verb, its arguments, and what follows them. The number of these parts
then tells whether the first is a key. Only a query without a key depends on the rest of the
timeline: in `R(x)` and `Rx`, x may be a key or a value, and `R1` may read the only key there is.
`resolve_keys` decides that.

label           operation  key   value  result
Wx1             write      x     1
W(1)            write      none  1
Get(x) -> 1     read       x            1
R(1)            read       none         1

As in Jepsen, `f` is the name of an operation, such as "read".
"""

import re
import unicodedata
from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from playground.formats.jepsen.entries import format_briefly
from playground.formats.timeline.timeline import NOTHING, Bar, Call
from playground.protocol.consistency.history import UNKNOWN
from playground.text.errors import BadInput

_SPELLINGS = {
    "read": "r g rd read get",
    "write": "w p wr write put set",
    "append": "a app append",
    "cas": "cas compareandset compareandswap",
    "enqueue": "e enq enqueue",
    "dequeue": "d deq dequeue",
}
_VERBS = {word: f for f, words in _SPELLINGS.items() for word in words.split()}
_QUERIES = ("read", "dequeue")
"""The operations that have a result, and no argument but their key."""

FORMS = {
    "read": "Rx1, R(x)=1, Get(x) -> 1, R(1), R() for nothing, or R(x)=?",
    "write": "Wx1, W(x,1), w(x)=1, Put(x, 1) or W(1)",
    "append": 'Aa, A(ab) or Append(x,"a")',
    "cas": "CAS(x,0,1) -> ok, CAS(x,0,1) -> fail or CAS(0,1) -> ?",
    "enqueue": "E(a), Enq(a) or q.enq(a)",
    "dequeue": "D(a), Deq() -> a, q.deq(a), D() for nothing, or D(?)",
}
ALL_FORMS = (
    "Wx1, Rx1, R?, Put(x,1), Get(x) -> 1, Aa, Append(x,a), Enq(a), Deq() -> a or CAS(x,0,1) -> ok"
)

_EMPTY_WORDS = {"nil", "null", "none", "nothing", "empty", "undefined", "notfound", "errnokey"}
_EMPTY_WORDS |= {"_", "⊥", "∅", "ε", "()", "[]"}
_CAS_RESULTS = dict.fromkeys(("ok", "true", "yes", "success"), True)
_CAS_RESULTS |= dict.fromkeys(("fail", "failed", "false", "no", "error"), False)

_WORD = r"-?\d+(?:\.\d+)?(?!\w)|\w+"
TOKEN = rf"""(?>"[^"]*"|'[^']*'|{_WORD}|[?⊥∅]|\(\)|\[\])"""
"""A key or a value: quoted text, a number, a word, `?`, or a sign for nothing."""

_SEPARATOR = r"-*>|=>|:=|[=:/]"
_LONG_FORM = re.compile(
    # The verb, perhaps after its object: `q.enq`.
    rf"(?:(?P<key>\w+)\.)?(?P<verb>[A-Za-z_]+)(?![A-Za-z_])"
    # The arguments, in parentheses or after spaces: `(x, 1)` or ` x 1`.
    rf"(?: *\( *(?P<listed>{TOKEN}(?: *[,=] *{TOKEN})*)? *\)|(?P<spaced>(?: +{TOKEN}){{0,3}}))"
    # What follows them, if anything: ` -> 1`, `=1` or ` Ok(1)`.
    rf"(?: *(?P<separator>{_SEPARATOR})? *"
    rf"(?:(?i:ok)\( *(?P<wrapped>{TOKEN}) *\)|(?P<tail>{TOKEN})))?"
)
_SHORT_FORM = re.compile(
    # One letter for the verb, and perhaps one for the key: `W1`, `Wx1` or `Wx=a`.
    rf"(?P<verb>[A-Za-z])(?:(?P<key>[A-Za-z])"
    # A letter is a key only if a separator follows, or a value that cannot continue a word.
    rf"(?:(?=\d+$|[?⊥∅\"'(]|(?i:nil|null|none|_|ε)$)| *(?:{_SEPARATOR}) *| +))?"
    rf"(?!-)(?P<value>{TOKEN})"
)
_NEGATIVE_SHORT_FORM = re.compile(r"(?P<verb>[A-Za-z])(?P<key>[A-Za-z]) *= *(?P<value>-\d+)")
"""`Wx=-1`. In `W-1`, the minus could be a dash of the bar."""

_FORM_WITH_PROCESS = re.compile(r"((?:E|D|Enq|Deq)\(\w+\)|[RW]\(\d+\)) +([A-Z])")
"""Herlihy and Wing name the process after the operation, as in `E(x) A`. Here its row does."""

SUBSCRIPT = r"_?[0-9₀-₉]{1,9}"
_FORM_WITH_SUBSCRIPT = re.compile(rf"([A-Za-z]+)({SUBSCRIPT})(\(.*)")
"""Others put its number after the verb, as in `W1(x)a`, `w_1(x)a` or `W₁(x)a`."""


class _Parts(NamedTuple):
    """A label's tokens, with their quotes.

    `Get(x) -> 1` has the operation `f` "read", the argument "x", the separator "->" and the tail
    "1". `key` is set only if the form says which token is the key, as `q.enq(a)` and `Wx1` do.
    """

    f: str
    key: str | None
    arguments: list[str]
    separator: str = ""
    tail: str | None = None


def parse_label(label: str) -> Call:
    """Read the text inside a bar. Raises BadInput, without a place."""
    plain = re.sub(r"(?i)\bok\(\)$", "ok", label)
    plain = re.sub(r"(?i)\bnot found$", "nothing", plain)
    plain, _ = split_process(plain)
    if re.fullmatch(r"_.*_|.*__", label):
        raise BadInput(f"{format_briefly(label)!r} is underlined; draw lines with - instead of _")
    parts = _split_long_form(plain) or _split_short_form(plain)
    if parts is None or not label.isprintable():
        raise BadInput(f"{format_briefly(label)!r} is not an operation; write {ALL_FORMS}")
    try:
        return _make_call(parts)
    except BadInput as bad:
        sentence = f"{format_briefly(label)!r} {bad.sentence}; write {FORMS[parts.f]}"
        raise BadInput(sentence) from None


def split_process(label: str) -> tuple[str, int | str | None]:
    """Return a label without the number or letter of its process, and that, if it has one."""
    if found := _FORM_WITH_PROCESS.fullmatch(label):
        return found[1], found[2]
    if found := _FORM_WITH_SUBSCRIPT.fullmatch(label):
        return found[1] + found[3], parse_number(found[2].lstrip("_"))
    return label, None


def parse_number(digits: str) -> int:
    """Read digits, which may be subscripts."""
    return int(unicodedata.normalize("NFKC", digits))


def find_verb(word: str) -> str | None:
    return _VERBS.get(word.lower().replace("_", ""))


def _split_long_form(label: str) -> _Parts | None:
    """Split a label such as `Put(x, 1)` or `read x -> 1`. None if it has no such form."""
    found = _LONG_FORM.fullmatch(label)
    if not found or not (f := find_verb(found["verb"])):
        return None
    # `Rd` and `Wr1` begin like the verbs rd and wr, but are short forms with the value d or key r.
    if len(found["verb"]) == 2 and "(" not in label:
        return None
    tail = found["wrapped"] or found["tail"]
    if found["spaced"] and not found["separator"] and tail:
        return None  # without parentheses, only a separator sets a result off from the arguments
    arguments = re.findall(TOKEN, found["listed"] or found["spaced"] or "")
    if not arguments and label.endswith("()") and f in _QUERIES:
        tail = tail or "nothing"  # `R()` has returned nothing
    return _Parts(f, found["key"], arguments, found["separator"] or "", tail)


def _split_short_form(label: str) -> _Parts | None:
    """Split a label such as `Wx1`. None if it has no such form. Raises BadInput if ambiguous."""
    found = _SHORT_FORM.fullmatch(label) or _NEGATIVE_SHORT_FORM.fullmatch(label)
    if not found or not (f := find_verb(found["verb"])):
        return None
    value = found["value"]
    # `Wxa` could write "xa", or write a to the key x. But `Rab` is a read after two appends.
    is_word = value[0].isalpha() and len(value) > 1 and not is_empty(value)
    is_read_of_letters = re.fullmatch(r"[Rr](?!ead)[A-Za-z]+", label)
    if is_word and not found["key"] and not is_read_of_letters:
        verb = found["verb"]
        raise BadInput(
            f"{format_briefly(label)!r} is ambiguous; write {verb}({value[0]},{value[1:]}) for a "
            f"key and a value, {verb}({value}) for a value, or one of {ALL_FORMS}"
        )
    return _Parts(f, found["key"], [value])


def _make_call(parts: _Parts) -> Call:
    if parts.f in _QUERIES:
        return _make_query(parts)
    return _make_cas(parts) if parts.f == "cas" else _make_update(parts)


def _make_query(parts: _Parts) -> Call:
    """Make a read or a dequeue. The last token is its result, in `R(x,1)` as in `R(x)=1`."""
    tokens = parts.arguments if parts.tail is None else [*parts.arguments, parts.tail]
    if not tokens:
        return Call(parts.f, parts.key)
    key, (result,) = _split_key(parts.key, tokens, 1)
    if result == "?":
        return Call(parts.f, key, asked=True)
    return Call(parts.f, key, result=parse_value(result))


def _make_update(parts: _Parts) -> Call:
    """Make a write, an append or an enqueue. Its tail is "ok" or, as in `W(x)=1`, its value."""
    tokens = parts.arguments
    if parts.tail is not None and not _is_acknowledgement(parts):
        lacks_value = not tokens or (parts.f == "write" and len(tokens) == 1)  # `Enq=a`, `W(x)=1`
        follows_arrow = parts.separator.endswith(">")  # `W(x) -> 1` claims a result
        if not lacks_value or follows_arrow:
            raise BadInput("has a result, but an update returns only ok")
        tokens = [*tokens, parts.tail]
    key, (token,) = _split_key(parts.key, tokens, 1)
    value = parse_value(token)
    if parts.f == "enqueue" and value == NOTHING:
        raise BadInput("enqueues nothing")
    return Call(parts.f, key, value)


def _is_acknowledgement(parts: _Parts) -> bool:
    """Check whether the tail is the "ok" of `W(x,1) -> ok`, and not the value of `W(x)=ok`."""
    is_assigned = parts.separator in ("=", ":=") and len(parts.arguments) < 2
    return str(parts.tail).lower() == "ok" and not is_assigned


def _make_cas(parts: _Parts) -> Call:
    key, tokens = _split_key(parts.key, parts.arguments, 2)
    call = Call("cas", key, tuple(map(parse_value, tokens)), asked=parts.tail == "?")
    if parts.tail is None or call.asked:
        return call
    if parts.tail.lower() not in _CAS_RESULTS:
        raise BadInput("must return ok or fail")
    return replace(call, result=_CAS_RESULTS[parts.tail.lower()])


def _split_key(key: str | None, tokens: list[str], values: int) -> tuple[str | None, list[str]]:
    """Return the key and the value tokens of an operation that takes this many `values`.

    If there is one token more, the first is the key. Raises BadInput for any other number.
    """
    if len(tokens) < values:
        raise BadInput("lacks a value")
    if len(tokens) == values:
        return key, tokens
    if key is not None or len(tokens) > values + 1:
        raise BadInput("has too many arguments")
    key = tokens[0].strip("\"'")
    if not re.fullmatch(r"\w+", key):
        raise BadInput("needs letters or digits as its key")
    return key, tokens[1:]


def is_empty(token: str) -> bool:
    return token.lower() in _EMPTY_WORDS


def parse_value(token: str) -> str:
    if token == "?":
        raise BadInput("has ? for an argument, but only a result can be asked for")
    if token[0] in "\"'":
        return token[1:-1]
    return NOTHING if is_empty(token) else token


# ---- what depends on the other bars


def resolve_keys(bars: Sequence[Bar]) -> list[Bar]:
    """Give each operation its key, and check that exactly those that return have a result."""
    keys = list(dict.fromkeys(bar.call.key for bar in bars if bar.call.key is not None))
    resolved = []
    for bar in bars:
        try:
            call = (
                _resolve_pending(bar.call, keys)
                if bar.end is None
                else _resolve_returning(bar.call, keys)
            )
        except BadInput as bad:
            raise bad.at(bar.place) from None
        resolved.append(replace(bar, call=call))
    return resolved


def _resolve_returning(call: Call, keys: Sequence[str]) -> Call:
    """Resolve an operation that returns. If x is a key, `R(x)` lacks its result."""
    # `parse_label` has taken the x of `R(x)` for the result.
    names_key = call.key is None and call.result in keys
    lacks_result = call.f in (*_QUERIES, "cas") and call.result is UNKNOWN and not call.asked
    if names_key or lacks_result:
        raise BadInput(f"this {call.f} has no result; write {FORMS[call.f]}")
    return _add_key(call, keys)


def _resolve_pending(call: Call, keys: Sequence[str]) -> Call:
    """Resolve an operation that never returns. If x is a key, `R(x)` is a read of it."""
    if call.key is None and call.result in keys:
        return Call(call.f, key=call.result)
    if call.asked or call.result not in (UNKNOWN, NOTHING):
        raise BadInput(
            f"this {call.f} has a result, but its bar has no end; close the bar, or leave out "
            "the result if it never returns"
        )
    return _add_key(replace(call, result=UNKNOWN), keys)


def _add_key(call: Call, keys: Sequence[str]) -> Call:
    """Let `R?`, `R()` and `R1` read the only key. Any other mixture is more likely a mistake."""
    if call.key is not None or not keys:
        return call
    is_query = call.value is None
    may_be_key = isinstance(call.result, str) and call.result[:1].isalpha()  # the y of `R(y)`
    if len(keys) == 1 and is_query and not may_be_key:
        return replace(call, key=keys[0])
    example = format_call(replace(call, key=keys[0]))
    raise BadInput(
        f"{format_call(call)} names no key, but other operations do; give each its key, "
        f"as in {example}"
    )


# ---- the spelt-out form, which `parse_label` reads too


def format_call(call: Call) -> str:
    if call.f in _QUERIES and call.key and call.result is UNKNOWN and not call.asked:
        return f"{call.key}.{call.f}()"  # in read(x), x could be the result
    values = (call.value,) if isinstance(call.value, str) else call.value or ()
    arguments = [format_value(value) for value in values]
    if call.key is not None:
        arguments.insert(0, call.key)
    text = f"{call.f}({','.join(arguments)})"
    if call.asked:
        return f"{text}=?"
    return text if call.result is UNKNOWN else f"{text}={format_value(call.result)}"


def format_value(value: Any) -> str:
    if isinstance(value, bool):
        return "ok" if value else "fail"
    if isinstance(value, tuple):
        return f"[{', '.join(map(format_value, value))}]"
    if value == NOTHING:
        return "nothing"
    looks_underlined = value.endswith("__")
    if re.fullmatch(_WORD, value) and not (is_empty(value) or looks_underlined):
        return str(value)
    return f"'{value}'" if '"' in value else f'"{value}"'
