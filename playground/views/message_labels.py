"""Shortens a message's label, in the same way on a chip, in the history and in the diagram.

The label "Prepare view 0 · #2 write A by c1" has a name, "Prepare", and two parts. Its value is
what the message proposes or writes, here "A". The other visible labels of the same name are its
*siblings*.

A part is shortened from its end, and never between a number and the words that say what it means,
nor inside a list. So a shortened label is given by where each part ends (`Ends`). The value is
shown besides. A sibling matches a shortened label if it has all of its text.

A value is qualified if a later part gives it its own number, as in "(2,p1) · accepted (1,p1) A".
Without that number it never stands beside another part, to which it would seem to belong.

The least that must be shown is found greedily: starting from the value alone, add the piece that
rules out the most siblings, until none matches. Beside "Prepare view 0 · #3 write A by c1", the
label above needs "#2", but not "view 0", so its least ends are (0, 2). `Label.fit` then gives:

    columns  text
    24       Prepare #2 write A by c1   more is added while it fits
    12       Prepare #2 A               the minimum: the least ends and the value
    10       Prep… #2 A                 the name is clipped before the minimum is
     9       Prepa… A…                  a last resort: the value alone

So a narrow label gives up, in this order: what its siblings have too, the end of its name, what
tells it from them (a view, a route, a layer), and last the end of its value.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property, lru_cache
from itertools import chain, dropwhile, islice
from typing import NamedTuple

from playground.core import Envelope, World
from playground.protocol import Event, Signed
from playground.protocol.execution import one_of_many
from playground.protocol.labels import SEPARATOR, describe
from playground.text.elision import clip_ballots, clip_middle, count_common, elide, elide_or_clip
from playground.text.layer_names import name_field, name_layer
from playground.text.styled_text import clip, format_short, make_visible, width
from playground.values import naturally, parts_of
from playground.views.event_text import REFUSALS, event_text, split_label
from playground.views.grouping import group_by
from playground.views.hues import PAYLOAD_FIELDS

Parts = tuple[str, ...]

Ends = tuple[int, ...]
"""For each part of a label, the number of its characters that are shown."""

MIN_NAME_COLUMNS = 5
"""The width to which a message's name may shrink, with its ellipsis."""

MIN_VALUE_COLUMNS = 6
"""The width at which a clipped value, with its ellipsis, can still be recognized: "RETRE…"."""

MAX_FIELD_COLUMNS = 12
"""The longest field that is added to a label. A longer one, such as a certificate, is numbered."""

MAX_VALUES = 20
"""The most values to look for in one message."""

LOG_ENTRY = "₀"
"""What `_find_pattern` returns for a log's entry, which ends in its term as a subscript: "A₁"."""

VALUE_FIELDS = (*PAYLOAD_FIELDS, "v")
"""The fields that hold a value if they hold a text. A `v` that is a number is a view."""

NUMBER = re.compile(r"\b\d+")
"""A term, a slot or the like, but not the end of a name such as p1."""

_VALUE = re.compile(r'(?:\w+=)?[A-Z](?![a-z])\S*|\{[A-Z]+(?:,[A-Z]+)*\}|(?:\w+=)?"\d+"')
"""A word that holds a value, such as ATTACK, C₁, x=A, {A,B} or "0"."""

_WORD = re.compile(r"""(?:\([^()]*\)|\{[^{}]*\}|\[[^\[\]]*\]|"[^"]*"|\S)+""")
"""Text up to a space that is outside brackets and quotation marks."""


class Payload(NamedTuple):
    """A message, and the layer that it is for if its receiver has many alike: "slots 3"."""

    message: Event
    layer: str = ""

    @classmethod
    def of(cls, envelope: Envelope, world: World) -> Payload:
        node = world.nodes[envelope.dst]
        layer = name_layer(node, envelope.path) if one_of_many(node, envelope.path) else ""
        return cls(envelope.message, layer)


class Value(NamedTuple):
    """The place of a label's value: the index of its part, and its characters there.

    `qualified` is a qualified value from its number on, such as "… (1,p1) A", and otherwise "".
    """

    part: int
    start: int
    end: int
    qualified: str = ""


_split_label = lru_cache(maxsize=1024)(split_label)


class Labels:
    """The labels of messages that are visible together."""

    def __init__(self, payloads: Iterable[Payload]) -> None:
        named = group_by(lambda payload: _split_label(payload.message)[0], set(payloads))
        self._families = {name: frozenset(family) for name, family in named.items()}

    def __getitem__(self, payload: Payload) -> Label:
        return self.find(payload)

    def find(self, payload: Payload, sender: str = "") -> Label:
        """Return a label. If its `sender` is drawn too, "c>l1" need not tell it from "c>l2"."""
        name = _split_label(payload.message)[0]
        family = self._families.get(name, frozenset())
        if payload not in family:
            family |= {payload}
        parts = _list_family_parts(family)
        if sender and _ends_with(parts[payload], sender):
            numbers = NUMBER.findall(event_text(payload.message))
            twins = (each for each in family if NUMBER.findall(event_text(each.message)) == numbers)
            family -= {twin for twin in twins if not _ends_with(parts[twin], sender)}
        other_names = (other for other in self._families if other != name)
        shared_letters = max((count_common(name, other) for other in other_names), default=0)
        return _make_label(payload, family, shared_letters)


def _ends_with(parts: Parts, word: str) -> bool:
    return " ".join(parts).endswith((f" {word}", f">{word}"))


@lru_cache(maxsize=1024)
def _make_label(payload: Payload, family: frozenset[Payload], shared_letters: int) -> Label:
    parts = _list_family_parts(family)
    own = parts[payload]
    siblings = [other for other in parts.values() if other != own]
    name = _split_label(payload.message)[0]
    others = {_format_value(each.message) for each in family} - {_format_value(payload.message)}
    value = _find_value(payload.message)
    return Label(name, own, value, siblings, shared_letters, frozenset(others))


@lru_cache(maxsize=256)
def _list_family_parts(family: frozenset[Payload]) -> dict[Payload, Parts]:
    """Return the parts of each label. Equal labels get the fields that differ."""
    found: dict[Payload, Parts] = {}
    for parts, alike in group_by(lambda each: _split_label(each.message)[1], family).items():
        extras = _tell_apart(alike)
        found |= {payload: parts + extra for payload, extra in zip(alike, extras, strict=True)}
    return found


def _tell_apart(payloads: list[Payload]) -> list[Parts]:
    """Return the parts to add to messages whose labels are equal, such as ("seq 4",).

    The candidates are the layer and then each field. One is added if it tells more of them apart.
    """
    extras: list[Parts] = [() for _ in payloads]
    fields = _describe_differences("", [payload.message for payload in payloads])
    layers = [f"for {payload.layer or 'the node'}" for payload in payloads]
    for texts in chain([layers], fields):
        longer = [(*extra, text) for extra, text in zip(extras, texts, strict=True)]
        if len(set(longer)) > len(set(extras)):
            extras = longer
    return extras


def _describe_differences(
    name: str, values: Sequence[object], outer_fields: Collection[str] = ()
) -> Iterator[list[str]]:
    """Yield a text such as "seq 4" for each value, for each field in which the values differ.

    A field that has the name of one of the `outer_fields` follows its record's name: "config term".

    Records of one type are compared field by field, recursively. Each yielded list has one text for
    each of `values`, in their order.
    """
    if len({*map(_drop_signers, values)}) == 1:
        return
    records = [parts_of(value) or {} for value in values]
    fields = records[0].keys()
    if not fields or len({type(value) for value in values}) > 1:
        yield _name_values(name, values)
        return
    for field in fields:
        title = f"{name} {field}" if field in outer_fields else field
        contents = [record[field] for record in records]
        yield from _describe_differences(title, contents, {*outer_fields, *fields})


def _drop_signers(value: object) -> object:
    """Reduce a certificate to its statements and size. Which quorum has signed is no difference."""
    if isinstance(value, frozenset) and all(isinstance(each, Signed) for each in value):
        return frozenset(each.body for each in value), len(value)
    return value


def _name_values(name: str, values: Sequence[object]) -> list[str]:
    """Put a name before each value. Values that are long or look alike are only numbered."""
    texts = [describe(value) for value in values]
    look_alike = len(set(texts)) < len(set(values))
    if look_alike or max(map(width, texts)) > MAX_FIELD_COLUMNS:
        variants = sorted(set(values), key=format_short)
        texts = [f"variant {variants.index(value) + 1}" for value in values]
    return [make_visible(f"{name_field(name)} {text}".strip()) for text in texts]


def _format_value(message: Event) -> str:
    """Return the words of a message's label that are its value, or "" if it has none."""
    value = _find_value(message)
    return _split_label(message)[1][value.part][value.start : value.end] if value else ""


@lru_cache(maxsize=1024)
def _find_value(message: Event) -> Value | None:
    """Find the words that show what a message proposes, writes or orders.

    They are taken from the first part that has any, and reach from its first value to its last.
    A refusal that carries none has the words that refuse instead.
    """
    parts = _split_label(message)[1]
    fields = message.names()
    carried = {*islice(_list_carried(message), MAX_VALUES)}
    for index, part in enumerate(parts):
        words = [*_WORD.finditer(part)]
        values = [word[0] for word in words if _is_value(word[0], fields, carried)]
        if LOG_ENTRY in map(_find_pattern, values):
            # Without its other entries, such as no-op₁, a log would read as a different one.
            values += [word[0] for word in words if _find_pattern(word[0]) == LOG_ENTRY]
        found = [word for word in words if word[0] in values]
        if found:
            start, end = found[0].start(), found[-1].end()
            qualified = _qualify(part[:start], part[start:end]) if index else ""
            return Value(index, start, end, qualified)
    refusals = (Value(index, 0, len(part)) for index, part in enumerate(parts) if part in REFUSALS)
    return next(refusals, None)


def _qualify(before: str, value: str) -> str:
    """Return "… (1,p1) A" for "accepted (1,p1) " and "A", or "" if no number precedes the value.

    A slot that opens a part, as in "view 0 · #2 write A", belongs to the whole message.
    """
    words = _WORD.findall(re.sub(r"^#\d+", "", before))
    numbered = [*dropwhile(lambda word: not NUMBER.search(word), words)]
    return " ".join(["…", *numbered, value]) if numbered else ""


def _list_carried(value: object, is_payload: bool = False) -> Iterator[str]:
    """Yield the texts in the fields of a message, or of its parts, that hold what users submit."""
    if isinstance(value, str):
        if is_payload and not value.isdigit():
            yield value
    elif isinstance(value, tuple | frozenset) and parts_of(value) is None:
        for item in naturally(value) if isinstance(value, frozenset) else value:
            yield from _list_carried(item, is_payload)
    else:
        for name, field in (parts_of(value) or {}).items():
            yield from _list_carried(field, name in VALUE_FIELDS)


def _is_value(word: str, fields: Sequence[str], carried: set[str]) -> bool:
    """Check whether a word looks like a value, or shows one that its message is known to carry."""
    if word.rpartition("=")[2].strip('",') in carried:
        return True
    is_field_name = len(word) > 1 and word.lower() in fields  # such as ISR
    return bool(_VALUE.fullmatch(word)) and not is_field_name


@lru_cache(maxsize=2048)
def _list_ends(part: str) -> tuple[int, ...]:
    """Return the lengths to which a part may be shortened, and its whole length.

    "#2 write A by c1" may end after "#2" and "A". It may not end after a word such as "write" or
    "by", or after a count, which need the next word, nor between the items of a list.
    """
    words = [*_WORD.finditer(part)]
    ends = []
    for index, word in enumerate(words[:-1]):
        following = words[index + 1][0]
        is_name = word[0].isalpha() and not word[0].isupper()
        is_count = index == 0 and word[0].isdigit()  # as in "2 entries"
        in_list = word[0][-1] in ",:" or _find_pattern(word[0]) == _find_pattern(following)
        if not (is_name or is_count or in_list):
            ends.append(word.end())
    return *ends, len(part)


def _find_pattern(word: str) -> str:
    """Return what the items of a list have in common: "p2" and "p10" both give "a0"."""
    if re.search("[₀-₉]$", word):
        return LOG_ENTRY
    for pattern, sign in (("[A-Z]+", "A"), ("[a-z]+", "a"), ("[0-9]+", "0")):
        word = re.sub(pattern, sign, word)
    return word


def _clip_value(value: str, others: Iterable[str], columns: int) -> str:
    """Clip a long value, after a word if one fits.

    If another value begins with all that this would show, its start is dropped instead: beside
    "no-op₁ A₁", the value "no-op₁ B₁" becomes "…B₁". A word keeps its own start: "va…2".
    """
    start = elide_or_clip(value, columns)
    shared = max((count_common(value, other) for other in others), default=0)
    hides_difference = len(start.rstrip(" …")) <= shared < len(value)
    if not hides_difference or not shared or columns < len("…x…"):
        return start
    word_starts = (word.start() for word in re.finditer(r"\w[\w-]*", value[: shared + 1]))
    rest = value[max(word_starts, default=0) :]
    common = rest.removesuffix(value[shared:])
    if common and width(rest) >= columns:  # no room for all of it, so skip to the very difference
        return clip_middle(rest, len(common), columns)
    return f"…{elide_or_clip(rest, columns - 1)}"


def _fit_ballots(text: str, columns: int) -> str:
    """Clip the names in a text's ballots, or return "" if not even their initials would fit."""
    clipped = clip_ballots(text, columns)
    return clipped if width(clipped) <= columns and ",…)" not in clipped else ""


class Label:
    """A message's label among its siblings. Its content is all of it but the name."""

    def __init__(
        self,
        name: str,
        parts: Parts,
        value: Value | None,
        siblings: Iterable[Parts],
        shared_letters: int = 0,
        others: frozenset[str] = frozenset(),
    ) -> None:
        """`shared_letters` counts the first letters that `name` shares with another name, and
        `others` are the values of the siblings that have another one.
        """
        self._others = others
        self.name = name
        self._parts = parts
        self._value = value
        # Spaces at the ends let a search for " word " match only whole words.
        self._siblings = [f" {' '.join(sibling)} " for sibling in siblings]
        # A clipped name needs one letter more than it shares: "Prep…" beside "PreVote".
        distinct_name_columns = shared_letters + len("x…")
        self._least_name_columns = min(max(MIN_NAME_COLUMNS, distinct_name_columns), width(name))
        self._least = self._find_least(value)
        self._fitted: dict[int, tuple[str, str]] = {}
        self._identity = name, parts, value, self._least, self._least_name_columns, others

    def __eq__(self, other: object) -> bool:
        """Labels are equal if they must keep the same, so a new sibling seldom redraws a row."""
        return isinstance(other, Label) and self._identity == other._identity

    def __hash__(self) -> int:
        return hash(self._identity)

    @property
    def whole(self) -> str:
        """The unshortened content."""
        return SEPARATOR.join(self._parts)

    @cached_property
    def least_columns(self) -> int:
        """The width of the whole name with the minimum of the content."""
        return width(f"{self.name} {self._format(self._least, self._value, tight=True)}".rstrip())

    @property
    def value(self) -> str:
        """The words that show what the message proposes or writes, or "" if it has none."""
        return self._format(self._nothing, self._value)

    @cached_property
    def core_columns(self) -> int:
        """The width of the shortest name with the value, or else with the minimum."""
        content = width(self._format(self._least, self._value, tight=True))
        if self._value:
            content = min(content, width(f"{self.value}…"), MIN_VALUE_COLUMNS)
        name = min(MIN_NAME_COLUMNS, width(self.name))
        return name + 1 + content if content else name

    @property
    def difference(self) -> str:
        """The least content that no sibling has, whether or not that includes the value."""
        value = self._value
        if value and not self._list_matching(self._nothing, value, self._siblings):
            return self._format(self._nothing, value)
        return self._format(self._find_least(None), None)

    def fits(self, columns: int) -> bool:
        """Check whether the minimum fits beside a name that is clipped, but still distinct."""
        return self.least_columns - width(self.name) + self._least_name_columns <= columns

    def fit(self, columns: int) -> tuple[str, str]:
        """Return the name and the content that fit on one line."""
        if columns not in self._fitted:
            self._fitted[columns] = self._share_columns(columns)
        return self._fitted[columns]

    def _share_columns(self, columns: int) -> tuple[str, str]:
        """Reserve the name's columns, fit the content, and give what that leaves to the name."""
        is_roomy = self.least_columns <= columns
        if is_roomy:
            name_columns = width(self.name)
        elif self.fits(columns):
            name_columns = self._least_name_columns
        else:  # the content has to lose something, so the name need not stay distinct either
            name_columns = min(MIN_NAME_COLUMNS, width(self.name))
            if self.value and columns == MIN_NAME_COLUMNS + 1 + width(self.value):
                name_columns = min(name_columns, MIN_NAME_COLUMNS - 1)  # for the value's ellipsis
        content = self.fit_content(columns - name_columns - 1, grow=is_roomy)
        if not content and (any(self._least) or self._value):  # no room even for an ellipsis
            return clip(f"{self.name}…", columns), ""
        name_room = columns - width(content) - 1 if content else columns
        return clip(self.name, name_room), content

    def fit_content(self, columns: int, grow: bool = True) -> str:
        """Return the content that fits, which with `grow` may be more than the minimum.

        If the minimum is too wide, try it without separators, then the forms with an
        ellipsis, and at last the value alone, clipped.
        """
        ends = self._least
        value = self._value
        if grow and ends == (0,) and (brief := _fit_ballots(self.whole, columns)):
            return brief  # "(4,Al…) A" says more than "A"
        if width(self._format(ends, value)) <= columns:
            return self._format_grown(columns) if grow else self._format(ends, value)
        if width(tight := self._format(ends, value, tight=True)) <= columns:
            return tight
        for text in self._list_last_resorts(_fit_ballots(tight, columns)):
            if text and width(text) <= columns:
                return text
        return _clip_value(self.value, self._others, columns) if value else elide(tight, columns)

    def _format_grown(self, columns: int) -> str:
        """Return the minimum with all that fits besides."""
        ends = self._grow(self._least, columns)
        qualified = self._value.qualified if self._value else ""
        if qualified and not any(ends) and width(qualified) <= columns:
            return qualified
        return self._format(ends, self._value)

    def _list_last_resorts(self, clipped: str) -> Iterator[str]:
        """Yield forms that are shorter than the minimum, best first. An ellipsis marks the loss.

        They are the value with a word that no sibling has ("A …c1"), the minimum with its ballots
        `clipped` ("(4,Al…) A"), and the value alone ("A…"). A label may have no value ("…c1").
        A qualified value keeps its number, or gives way to a first part that tells the label apart.
        """
        unique = self._list_unique_words() if self._siblings else []
        if self._value and self._value.qualified:
            yield f"{self._parts[0]} …" if self._least[0] else self._value.qualified
            yield f"{self.value}…"
        elif value := self.value:
            yield from (f"{value} …{word}" for word in unique if word not in value)
            yield from (clipped, f"{value}…")
        else:
            yield from (f"…{word}" for word in unique)
            yield clipped

    def _list_unique_words(self) -> list[str]:
        """Return the words that no sibling has, except numbers, which mean nothing alone."""
        words = (word for part in self._parts for word in _WORD.findall(part) if not word.isdigit())
        return [word for word in words if all(f" {word} " not in each for each in self._siblings)]

    @property
    def _nothing(self) -> Ends:
        """The ends that show no part."""
        return (0,) * len(self._parts)

    def _list_pieces(self, ends: Ends, value: Value | None) -> list[list[str]]:
        """Return what is shown of each part: its beginning, and the value if that comes later.

            part                it ends        pieces
            #2 write A by c1    at 0           "A"
            #2 write A by c1    after "#2"     "#2", "A"
            #2 term 3 write A   after "#2"     "#2 term 3 write A", since no number is skipped

        Parts of which nothing is shown are left out.
        """
        pieces = [[part[:end]] if end else [] for part, end in zip(self._parts, ends, strict=True)]
        if value and ends[value.part] < value.end:
            part = self._parts[value.part]
            skipped = part[ends[value.part] : value.start].split()
            has_context = any(ends) if value.qualified else ends[value.part] > 0
            may_skip = not has_context or all(word.isalpha() for word in skipped)
            if skipped and may_skip:
                pieces[value.part].append(part[value.start : value.end])
            else:
                pieces[value.part] = [part[: value.end]]
        return [each for each in pieces if each]

    def _format(self, ends: Ends, value: Value | None, tight: bool = False) -> str:
        """Return the shortened text. If `tight`, spaces replace separators where that is clear."""
        texts = [" ".join(pieces) for pieces in self._list_pieces(ends, value)]
        # Without its separator, a number would seem to belong to the part before it.
        is_clear = not any(text[:1].isdigit() for text in texts[1:])
        return (" " if tight and is_clear else SEPARATOR).join(texts)

    def _list_matching(self, ends: Ends, value: Value | None, siblings: list[str]) -> list[str]:
        """Return those of `siblings` that contain every piece of a shortened label."""
        shown = [f" {piece} " for pieces in self._list_pieces(ends, value) for piece in pieces]
        return [sibling for sibling in siblings if all(piece in sibling for piece in shown)]

    def _list_longer(self, ends: Ends) -> Iterator[Ends]:
        """Yield the ends that show more of one part."""
        for index, part in enumerate(self._parts):
            for end in _list_ends(part):
                if end > ends[index]:
                    yield *ends[:index], end, *ends[index + 1 :]

    def _find_least(self, value: Value | None) -> Ends:
        """Add the text that rules out the most siblings, until none is left.

        No text rules out a sibling that contains the whole label, so then nothing is left out.
        """
        whole = tuple(map(len, self._parts))
        if self._list_matching(whole, value, self._siblings):
            return whole
        ends = self._nothing
        matching = self._list_matching(ends, value, self._siblings)
        while matching:

            def rate(longer: Ends, matching: list[str] = matching) -> tuple[int, int]:
                """Prefer the ends that leave the fewest siblings, and then the shortest."""
                return len(self._list_matching(longer, value, matching)), sum(longer)

            ends = min(self._list_longer(ends), key=rate)
            matching = self._list_matching(ends, value, matching)
        return ends

    def _grow(self, ends: Ends, columns: int) -> Ends:
        """Lengthen each part as far as it fits.

        Parts of one word, such as "rejected", go first, then the value's part, then the others.
        """
        parts = self._parts
        value_part = self._value.part if self._value else None

        def rank(index: int) -> tuple[bool, bool]:
            is_outcome = parts[index].isalpha()
            return not is_outcome, index != value_part

        for index in sorted(range(len(parts)), key=rank):
            for end in _list_ends(parts[index]):
                longer = *ends[:index], end, *ends[index + 1 :]
                if end > ends[index] and width(self._format(longer, self._value)) <= columns:
                    ends = longer
        return ends
