"""Parses commands, one per line. `str(command)` is the inverse of `parse`."""

import re
from collections.abc import Callable
from typing import cast, get_args

from playground.notation import commands as c
from playground.notation.command_help import SCREEN_HELP
from playground.notation.commands import Command, Fields, Links, Selector
from playground.notation.node_names import ANY_NODE, NAME_PATTERN, parse_name
from playground.notation.quotes import straighten_quotes
from playground.notation.syntax_trees import BareWord, Reader, Tree, split_at_word
from playground.protocol import Instant
from playground.text.errors import BadInput, describe_unknown
from playground.text.numbers import parse_fraction
from playground.values import quoted, replace


def parse(line: str) -> Command:
    """Parse one line into a command. Raises BadInput."""
    words = line.split(maxsplit=1)
    if not words:
        raise BadInput("a command is missing; try deliver, step, ask or finish")
    parser = _PARSERS.get(words[0])
    if parser is None:
        raise BadInput(_describe_unknown_command(words[0]))
    rest = straighten_quotes(words[1].strip()) if len(words) > 1 else ""
    try:
        return parser(rest)
    except BadInput as error:
        raise BadInput(f"{error.sentence} (in {line!r})") from None
    except ValueError:  # Python refuses to read thousands of digits
        raise BadInput("a number in the command is too long") from None


def _describe_unknown_command(word: str) -> str:
    if word == "until":
        return (
            "until works only on the screen; in a script, write finish, or run fifo N for N events"
        )
    if word.lower() == "set":
        return f"unknown command {word!r}; write :setup n=5 on the screen, or [setup] in a scenario"
    for example, _ in SCREEN_HELP:
        if word == example.split()[0]:
            return f"{word} works only on the screen, as in :{example}; remove it from a script"
    for meant, guesses in _GUESSED_VERBS.items():
        if word.lower() in guesses.split():
            return f"unknown command {word!r}; did you mean {meant}?"
    return describe_unknown("command", word, _PARSERS)


_TIMER = rf"{NAME_PATTERN}(?:\.\([^()\s]*\)\.[\w.]+)?"
"""A timer name, which may include a layer whose key is a tuple: slots.(1,p1).Beat."""
_ID = re.compile(r"m\d{1,18}(?!\d)'*")  # a message, as in m12, or m12' for its duplicate
_NAMES = rf"{NAME_PATTERN}(?:\s*,\s*{NAME_PATTERN})*"
_ARROW = r"(?:->|(?<!-)>|\u2192)"
"""The arrow of a link: >, ->, or the character that word processors make of ->."""
_LINK = re.compile(rf"(\*|{_NAMES})\s*{_ARROW}\s*(\*|{_NAMES})")
_LAYER = re.compile(r'([\w-]+|"[^"]*"|\w*\([^>]*?\))\.')
"""One step of the path to a layer, with its dot: a word, a string, a tuple or a record."""
_KIND = re.compile(r"\*|[\w-]+")
_FIELD = r"([^\W\d][\w.]*)\s*=\s*"  # a field or a part of one, as in event.time, up to its value


def _parse_fields(rest: str) -> Fields:
    """Parse name=value pairs up to the end of the line."""
    if any(re.match(_FIELD, part) for part in split_at_word(f" {rest}", "where")[1:]):
        raise BadInput("only edit with a kind and link takes where; other commands need none")
    fields: list[tuple[str, Tree]] = []
    while rest := rest.strip():
        match = re.match(_FIELD, rest)
        if match is None:
            raise BadInput(f"{rest!r} should be fields, as in n=(1,p1) value=A")
        if match.group(1) in (name for name, _ in fields):
            raise BadInput(f"the field {match.group(1)} is given twice")
        reader = Reader(rest, match.end())
        tree = reader.read_tree()
        fields.append((match.group(1), tree))
        after = reader.rest()
        if isinstance(tree, BareWord) and after and not re.match(rf"[\s,]*{_FIELD}", after):
            if tree.word.endswith(";") or after.startswith((";", "#")):
                raise BadInput("a line holds one command, and no comment; text needs quotes")
            written = re.split(rf"[\s,]+{_FIELD}", rest[match.end() :])[0]
            # Single quotes need no escapes in a scenario's strings.
            value = quoted(written) if "'" in written else f"'{written}'"
            example = f"{match[1]}={value}"
            raise BadInput(f"text needs quotes, as in {example}, and a tuple needs parentheses")
        rest = after
    return tuple(fields)


def _require_whole(fields: Fields) -> Fields:
    for name, _ in fields:
        if "." in name:
            raise BadInput(f"{name} can only select a message; give all of {name.split('.')[0]}")
    return fields


_KIND_WITH_WILDCARD = re.compile(rf"([\w-]+)\s+\*(?!\s*{_ARROW})")  # Accept *, but not Accept *>a1


_SELECTOR_HINT = (
    "expected a message: an id, as in m12, a kind and link, as in Accept p1>a2, or all of a kind, "
    "as in Accept *"
)
_FORGE_HINT = "expected a kind, sender and receiver, as in forge Accept p1>a2 n=(9,p1) value=X"


def _parse_kind_and_link(rest: str, wanted: str) -> tuple[str, Links, str]:
    """Parse the start of "Accept p1>a2 n=1". Return the kind, the links and the remaining text."""
    kind = _KIND.match(rest)
    after = rest[kind.end() :].lstrip() if kind else ""
    link = _LINK.match(after)
    if kind is None or link is None:
        raise BadInput(wanted)
    return kind.group(), (_parse_names(link[1]), _parse_names(link[2])), after[link.end() :]


def _parse_links(rest: str) -> Links | None:
    """Parse a line that consists of links between named nodes, or return None."""
    link = _LINK.fullmatch(rest)
    if link is None or "*" in link.groups():
        return None
    if link[1].endswith("<"):  # as the screen writes a link that is cut in both directions
        raise BadInput("name one direction at a time: p1>a2, and then a2>p1")
    return _parse_names(link[1]), _parse_names(link[2])


def _parse_names(listed: str) -> tuple[str, ...]:
    return tuple(parse_name(name) for name in re.findall(rf"\*|{NAME_PATTERN}", listed))


def _parse_selector(rest: str) -> Selector:
    if match := _ID.match(rest):
        if rest[match.end() :].strip():
            raise BadInput(f"unexpected {rest[match.end() :].strip()!r} after {match.group()}")
        return Selector(id=match.group())
    if rest == "*":
        return Selector()
    if match := _KIND_WITH_WILDCARD.match(rest):
        return Selector(kind=match.group(1), fields=_parse_fields(rest[match.end() :]))
    layer, rest = _parse_layer(rest)
    hint = _SELECTOR_HINT
    if named := re.match(r"([A-Z][\w-]*)(?:$|\s+(?![\s,>-]))", rest):
        hint = f"a link is missing; write {named[1]} SENDER>RECEIVER, or {named[1]} * for all"
    kind, (srcs, dsts), fields = _parse_kind_and_link(rest, hint)
    return Selector("", kind, srcs[0], dsts, _parse_fields(fields), srcs[1:], layer)


def _parse_layer(rest: str) -> tuple[tuple[str, ...], str]:
    """Parse the start of "slots.2.Decide p1>p2". Return the layer's path and the remaining text."""
    layer = []
    while step := _LAYER.match(rest):
        layer.append(step.group(1))
        rest = rest[step.end() :]
    return tuple(layer), rest


def _message_parser(verb: c.Verb) -> Callable[[str], Command]:
    return lambda rest: c.MessageCommand(verb, _parse_selector(rest))


def _parse_edit(rest: str) -> Command:
    if match := _ID.match(rest):
        command = c.EditCommand(Selector(id=match.group()), _parse_fields(rest[match.end() :]))
    else:
        change, *conditions = split_at_word(rest, "where")
        which = _parse_selector(change)
        selecting = _parse_fields(" ".join(conditions))
        command = c.EditCommand(replace(which, fields=selecting), which.fields)
    if not command.fields:
        raise BadInput("expected new values after the message, as in edit Accept p1>a2 value=X")
    _require_whole(command.fields)
    return command


def _parse_forge(rest: str) -> Command:
    layer, rest = _parse_layer(rest)
    kind, (srcs, dsts), fields = _parse_kind_and_link(rest, _FORGE_HINT)
    if kind == "*" or ANY_NODE in (*srcs, *dsts):
        raise BadInput("* is not allowed in a forgery; name its kind, sender and receivers")
    values = _require_whole(_parse_fields(fields))
    return c.ForgeCommand(kind, srcs[0], dsts, values, layer, srcs[1:])


def _parse_replay(rest: str) -> Command:
    if to := re.search(rf"\sto\s*=\s*({_NAMES})$", rest):
        if len(_parse_names(to[1])) > 1:
            raise BadInput("to= takes one node; write a command for each")
        return c.ReplayCommand(_parse_selector(rest[: to.start()].strip()), parse_name(to[1]))
    return c.ReplayCommand(_parse_selector(rest))


def _parse_node_event(rest: str, example: str) -> tuple[str, str, Fields]:
    """Parse "p1 Propose value=A" into the node, the name of the event, and its fields."""
    match = re.match(rf"(\*|{NAME_PATTERN})\s+({_TIMER})", rest)
    if match is None:
        raise BadInput(f"expected a node and an event, as in {example}")
    who, what = map(parse_name, match.groups())
    return who, what, _require_whole(_parse_fields(rest[match.end() :]))


def _parse_fire(rest: str) -> Command:
    return c.FireCommand(*_parse_node_event(rest, "fire p1 Retry"))


def _parse_choose(rest: str) -> Command:
    return c.ChooseCommand(*_parse_node_event(rest, "choose p1 Coin side=heads"))


def _parse_ask(rest: str) -> Command:
    first, *later = split_at_word(rest, "then")
    who, what, fields = _parse_node_event(first, "ask p1 Propose value=A")
    then = []
    for each in later:  # these name no node, so a wildcard takes its place
        _, name, given = _parse_node_event(f"* {each}", "ask p1 Get then Put value=A")
        then.append((name, given))
    return c.AskCommand(who, what, fields, tuple(then))


def _parse_crash(rest: str) -> Command:
    match = re.fullmatch(rf"({NAME_PATTERN})(?:\s+(after|start)\s*=\s*(\d+))?", rest)
    if match is None:
        raise BadInput("name a node, and optionally after how many effects: crash a1 after=1")
    return c.CrashCommand(parse_name(match[1]), **({match[2]: int(match[3])} if match[2] else {}))


def _parse_recover(rest: str) -> Command:
    match = re.fullmatch(rf"({NAME_PATTERN})(\s+(?:--)?amnesia)?", rest)
    if match is None:
        raise BadInput("name a node, and add amnesia if its disk is lost: recover a1 amnesia")
    return c.RecoverCommand(parse_name(match.group(1)), bool(match.group(2)))


def _parse_corrupt(rest: str) -> Command:
    """Parse "a3 silent to=p1" for one node, or "version=2 silent" for all with that constant."""
    if by_constant := re.fullmatch(r"(\w+)=(\S+)(?:\s+(\w+))?", rest):
        constant, value, strategy = by_constant.groups()
        return c.CorruptCommand(ANY_NODE, strategy or "", alike=(constant, value))
    to = rf"\s+to\s*=\s*({_NAMES})"
    match = re.fullmatch(rf"({NAME_PATTERN})(?:\s+(\w+))?(?:{to})?", rest)
    if match is None:
        raise BadInput("name a node, and optionally its strategy: corrupt a3 silent")
    who, strategy, receivers = match.groups()
    if receivers and strategy != "silent":
        raise BadInput("to= needs the strategy silent, as in corrupt a3 silent to=p1")
    return c.CorruptCommand(parse_name(who), strategy or "", to=_parse_names(receivers or ""))


def _oracle_parser(verb: c.OracleVerb) -> Callable[[str], Command]:
    def read(rest: str) -> Command:
        match = re.fullmatch(rf"(\*|{NAME_PATTERN})\s+({NAME_PATTERN})", rest)
        if match is None:
            raise BadInput(f"name the observer and the observed node: {verb} p1 p2, or {verb} * p2")
        return c.OracleCommand(verb, *map(parse_name, match.groups()))

    return read


_NUMBER = r"\d+(?:\.\d+)?(?:/\d+)?"


def _parse_number(word: str | None) -> Instant | None:
    return None if word is None else parse_fraction(word)


def _parse_advance(rest: str) -> Command:
    if not re.fullmatch(_NUMBER, rest):
        raise BadInput("expected a duration, as in advance 10")
    return c.AdvanceCommand(parse_fraction(rest))


def _parse_clock(rest: str) -> Command:
    match = re.fullmatch(
        rf"(\*|{NAME_PATTERN})"
        rf"(?:\s+rate\s*=\s*({_NUMBER}))?"
        rf"(?:\s+offset\s*=\s*(-?{_NUMBER}))?"
        r"(\s+strobe)?",
        rest,
    )
    if match is None or not any(match.groups()[1:]):
        raise BadInput("name a node and a setting: clock p1 rate=0.5, offset=2 or strobe")
    who, rate, offset, strobe = match.groups()
    return c.ClockCommand(parse_name(who), _parse_number(rate), _parse_number(offset), bool(strobe))


_GROUP = rf"\{{\s*({_NAMES})\s*\}}"


def _parse_cut(rest: str) -> Command:
    if links := _parse_links(rest):
        return c.CutCommand(links=links)
    if not re.fullmatch(rf"{_GROUP}(?:\s*\|\s*{_GROUP})*", rest):
        raise BadInput("expected groups or a link, as in cut {p1,a1} | {a2,a3} or cut p1>a2")
    groups = tuple(_parse_names(group) for group in re.findall(_GROUP, rest))
    if len(groups) < 2:
        raise BadInput("a partition needs two groups, as in cut {p1,a1} | {a2,a3}")
    return c.CutCommand(groups)


def _parse_heal(rest: str) -> Command:
    links = _parse_links(rest)
    if rest and links is None:
        raise BadInput("heal takes no argument or links, as in heal p1>a2 or heal a1,a2>p1")
    return c.HealCommand(links)


def _parse_run(rest: str) -> Command:
    match = re.fullmatch(r"(fifo|live|random|bivalent)\s+(\d+)", rest)
    if match is None:
        raise BadInput(
            "give a schedule and a number of events, as in run fifo 20 or seed 7 random 100"
        )
    policy = cast(c.Policy, match.group(1))
    return c.RunCommand(policy, int(match.group(2)), 0 if policy == "random" else None)


def _parse_seed(rest: str) -> Command:
    match = re.fullmatch(r"(\d+)\s+random\s+(\d+)", rest)
    if match is None:
        raise BadInput("give a seed and a number of events, as in seed 7 random 100")
    return c.RunCommand("random", int(match.group(2)), int(match.group(1)))


def _parse_tick(rest: str) -> Command:
    if rest:
        raise BadInput("tick takes no argument; if the model has clocks, advance 10 moves them")
    return c.TickCommand()


def _bare_parser(command: Callable[[], Command]) -> Callable[[str], Command]:
    def read(rest: str) -> Command:
        if rest:
            raise BadInput(f"unexpected argument {rest!r}")
        return command()

    return read


def _count_parser(command: Callable[[int], Command]) -> Callable[[str], Command]:
    def read(rest: str) -> Command:
        if rest and not re.fullmatch(r"[1-9]\d*", rest):
            raise BadInput(f"{rest!r} is not a number of events")
        return command(int(rest or 1))

    return read


def _name_parser(command: Callable[[str], Command], example: str) -> Callable[[str], Command]:
    def read(rest: str) -> Command:
        if not re.fullmatch(r"[\w.-]+", rest):
            raise BadInput(f"expected one name or number, as in {example}")
        return command(rest)

    return read


_PARSERS: dict[str, Callable[[str], Command]] = {
    **{verb: _message_parser(verb) for verb in get_args(c.Verb)},
    **{verb: _oracle_parser(verb) for verb in get_args(c.OracleVerb)},
    "edit": _parse_edit,
    "forge": _parse_forge,
    "replay": _parse_replay,
    "fire": _parse_fire,
    "choose": _parse_choose,
    "ask": _parse_ask,
    "crash": _parse_crash,
    "recover": _parse_recover,
    "corrupt": _parse_corrupt,
    "cut": _parse_cut,
    "heal": _parse_heal,
    "step": _bare_parser(c.StepCommand),
    "tick": _parse_tick,
    "advance": _parse_advance,
    "clock": _parse_clock,
    "run": _parse_run,
    "seed": _parse_seed,
    "finish": _bare_parser(c.FinishCommand),
    "undo": _count_parser(c.UndoCommand),
    "redo": _count_parser(c.RedoCommand),
    "goto": _name_parser(c.GoToCommand, "goto 12"),
    "bookmark": _name_parser(c.BookmarkCommand, "bookmark start"),
}

_GUESSED_VERBS = {
    "crash": "kill stop fail down pause",
    "recover": "restart revive resume reboot up",
    "cut, as in cut {p1} | {p2,p3}": "partition isolate split disconnect",
    "heal": "reconnect connect repair",
    "ask": "request submit propose put get read write",
    "fire, for a timer that starts an election, or leader, to set a leader detector": (
        "elect election campaign"
    ),
    "fire": "timer timeout",
    "corrupt": "byzantine traitor lie",
    "forge": "send inject",
    "drop": "lose",
    "duplicate": "copy dup",
    "hold": "delay reorder",
    "edit": "change modify tamper",
    "seed": "random",
    "advance": "wait sleep",
    "step": "next continue",
    "undo": "back rewind",
    "goto 0": "reset",
}
"""What to suggest for the words that users try by analogy with other tools."""

COMMAND_WORDS: tuple[str, ...] = tuple(_PARSERS)
