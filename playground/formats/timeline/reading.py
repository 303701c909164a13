"""Reads a timeline from a text. What is not certain is refused, or reported in a note."""

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

from playground.formats.jepsen.logs import is_log
from playground.formats.jepsen.places import SourceText
from playground.formats.timeline import initial as initial_values
from playground.formats.timeline import plain_rows
from playground.formats.timeline.characters import CharacterWidths, SourceLine, is_wide, make_line
from playground.formats.timeline.labels import format_value, parse_number, resolve_keys
from playground.formats.timeline.rows import (
    EXAMPLE,
    ProcessRow,
    is_access_to_key,
    is_decoration,
    parse_row,
    resembles_row,
    split_name,
    strip_comment,
)
from playground.formats.timeline.timeline import MODELS, Bar, Initial, Timeline
from playground.text.errors import BadInput, Place

MAX_OPERATIONS = 100
MAX_LINES = 1_000
MAX_LINE_LENGTH = 2_000
"""The limits of a timeline. They are far above any drawing, and keep the work on it bounded."""

SAMPLED_LINE_LENGTH = 200
"""How much of each line is looked at to tell a timeline from a recorded history."""

TAB_WIDTHS = range(2, 9)
"""The widths that a tab may have had in the author's editor."""

_START_OF_BAR = re.compile(r"[|\[<]-++ *+\w")  # as in "|-- w" or "[-r"
_ENTRY_TYPE = re.compile(r"""(?i)[:"]invoke\b|\btype["':\s]+(?:invoke|ok|fail|info)\b""")


def is_timeline(text: str) -> bool:
    """Return whether a text has something like a row, and no entry of a recorded history."""
    if _ENTRY_TYPE.search(text):
        return False
    beginnings = (line[:SAMPLED_LINE_LENGTH] for line in text.split("\n", MAX_LINES)[:MAX_LINES])
    # A line with a brace is taken for a map of EDN or JSON.
    lines = (make_line("", 0, beginning).text for beginning in beginnings if "{" not in beginning)
    has_row = any(resembles_row(line) or plain_rows.resembles_plain_row(line) for line in lines)
    return has_row and not is_log(text[:MAX_LINE_LENGTH])


def read_timeline(
    source: SourceText, model: str | None = None, init: str | None = None
) -> Timeline:
    """Read a timeline. `model` and `init` are the command's options. Raises BadInput."""
    lines = list(_split_lines(source))
    page = _Page(has_bars=any(map(_has_bar, lines)))
    for line in lines:
        page.add_line(line)
    if not page.rows:
        raise BadInput(f"no row such as {EXAMPLE} was found", Place(source.file))
    bars = resolve_keys(_place_bars(page.rows, CharacterWidths()))
    _check_processes(page.rows)
    _check_skipped([line for line in lines if line.number in page.skipped], page.rows)
    notes = [*page.notes, *_note_cases(bars)]
    if page.has_bars:
        notes += _check_widths(page.rows)
    else:
        plain_rows.require_keys(bars)
    model = _choose_model(bars, model)
    initial = page.initial if init is None else initial_values.parse_option(init)
    initial = initial or initial_values.assume_initial(bars, model)
    try:
        initial = initial_values.fit_initial(initial, bars, model)
    except BadInput as bad:
        raise bad.at(page.initial_place if init is None else Place("--init")) from None
    return Timeline(tuple(bars), model, initial, tuple(page.skipped), tuple(notes), page.has_bars)


def _split_lines(source: SourceText) -> Iterator[SourceLine]:
    for number, typed in enumerate(source.text.rstrip().split("\n", MAX_LINES), 1):
        if number > MAX_LINES or len(typed) > MAX_LINE_LENGTH:
            limit = f"{MAX_LINES:,} lines of {MAX_LINE_LENGTH:,} characters"
            raise BadInput(f"a timeline may have up to {limit}", Place(source.file, number))
        yield make_line(source.file, number, typed)


def _has_bar(line: SourceLine) -> bool:
    text = strip_comment(line.text)
    is_row = resembles_row(text) and not is_decoration(text) and not _is_initial_line(text)
    return is_row and plain_rows.has_end_of_bar(text)


def _is_initial_line(text: str) -> bool:
    """Return whether a line states initial values, and is not the row of a client named "init"."""
    _, _, rest = text.partition(":")
    first_word, _, _ = rest.strip().partition(" ")
    is_row = "|" in text or is_access_to_key(first_word.rstrip(",;"))
    return initial_values.states_initial(text) and not is_row


@dataclass
class _Page:
    """The lines so far, sorted into rows, the initial values and other text.

    has_bars  whether the rows have bars; either all have, or none
    """

    has_bars: bool
    rows: list[ProcessRow] = field(default_factory=list)
    initial: Initial | None = None
    initial_place: Place = Place("")
    skipped: list[int] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    def add_line(self, line: SourceLine) -> None:
        text = strip_comment(line.text)
        comment = line.text[len(text) :]
        if _START_OF_BAR.search(comment):
            self.notes.append(f"The bars in the comment in line {line.number} are not read.")
        if is_decoration(text):
            self._note_unread_text(line)
        elif _is_initial_line(text):
            self._add_initial(line, text)
        elif row := self._parse_row(line, text):
            self._add_row(row)
            if initial_values.mentions_initial(comment):
                self._note_initial(f"The comment in line {line.number}")
        else:
            self.skipped.append(line.number)
            self._note_unread_text(line)

    def _parse_row(self, line: SourceLine, text: str) -> ProcessRow | None:
        """Return None for a line of other text. Raises BadInput."""
        if not self.has_bars:
            return plain_rows.read_line(line)
        return parse_row(line) if resembles_row(text) else None

    def _note_unread_text(self, line: SourceLine) -> None:
        if "```" not in line.text and initial_values.mentions_initial(line.text):
            self._note_initial(f"Line {line.number}")

    def _note_initial(self, unread: str) -> None:
        self.notes.append(
            f"{unread} is not read. If it gives initial values, write them as "
            f"{initial_values.FORMS}."
        )

    def _add_initial(self, line: SourceLine, text: str) -> None:
        place = line.place(len(text) - len(text.lstrip()))
        if self.initial is not None:
            sentence = f"line {self.initial_place.line} already gives initial values"
            raise BadInput(f"{sentence}; give them all in one line", place)
        try:
            self.initial = initial_values.parse_statement(text)
        except BadInput as bad:
            raise bad.at(place) from None
        self.initial_place = place

    def _add_row(self, row: ProcessRow) -> None:
        if not row.spans:
            return
        # Text may stand above and below the rows. Between two, it may be a mistyped row.
        if self.rows and self.skipped and self.skipped[-1] > self.rows[-1].line.number:
            example = EXAMPLE if self.has_bars else plain_rows.EXAMPLE
            raise BadInput(
                f"this line is between rows, but is not one such as {example}; put a # before a "
                "remark, and each history in a file of its own",
                Place(row.line.file, self.skipped[-1], 1),
            )
        row = row._replace(name=row.name or f"row {len(self.rows) + 1}")
        for earlier in self.rows:
            if earlier.name == row.name:
                raise row.line.error_at(
                    f"{row.name} already has a row in line {earlier.line.number}; give each "
                    "client one row, and each history a file of its own",
                    0,
                )
        self.rows.append(row)
        if sum(len(each.spans) for each in self.rows) > MAX_OPERATIONS:
            raise row.line.error_at(
                f"a timeline may have up to {MAX_OPERATIONS} operations; "
                "write a longer history in EDN or JSON",
                0,
            )


def _place_bars(rows: Sequence[ProcessRow], widths: CharacterWidths) -> list[Bar]:
    bars = []
    for line, name, spans in rows:
        columns = line.measure_columns(widths)
        for call, start, end, _ in spans:
            last = None if end is None else columns[end]
            bars.append(Bar(str(name), call, columns[start], last, line.place(start)))
    return bars


def _check_processes(rows: Sequence[ProcessRow]) -> None:
    """Refuse an operation such as `W2(x)a` if its process is not that of its row."""
    owners: dict[int | str, ProcessRow] = {}
    for row in rows:
        named = [span for span in row.spans if span.process is not None]
        number = re.fullmatch(r"\D*([0-9₀-₉]{1,9})", split_name(row.line.text)[0] or "")
        for span in named:
            assert span.process is not None
            own = named[0].process
            if number and isinstance(span.process, int):
                own = parse_number(number[1])
            if span.process != own or owners.setdefault(span.process, row) is not row:
                raise row.line.error_at(
                    f"this operation of process {span.process} is in the row of {row.name}; give "
                    "each process one row, with only its own operations",
                    span.start,
                )


def _check_skipped(skipped: Sequence[SourceLine], rows: Sequence[ProcessRow]) -> None:
    """Refuse a row without bars among others. A line that only lists their operations is a remark,
    such as a solution.
    """
    drawn = {span.call for row in rows for span in row.spans}
    for line in skipped:
        if not drawn.issuperset(plain_rows.list_client_calls(line)):
            raise line.error_at(
                f"this row has no bars, but others have; draw all rows as in {EXAMPLE}, or put a # "
                "before a remark",
                0,
            )


def _note_cases(bars: Sequence[Bar]) -> Iterator[str]:
    """Point out clients, keys or values that differ only in case, which is more often a slip."""
    values = [each for bar in bars for each in (bar.call.value, bar.call.result)]
    names = {
        "clients": [bar.client for bar in bars],
        "keys": [bar.call.key for bar in bars if bar.call.key],
        "values": [format_value(value) for value in values if isinstance(value, str)],
    }
    for kind, words in names.items():
        first: dict[str, str] = {}
        for word in dict.fromkeys(words):
            if (other := first.setdefault(word.casefold(), word)) != word:
                yield f"Case matters, so {other} and {word} are different {kind}."


def _check_widths(rows: Sequence[ProcessRow]) -> Iterator[str]:
    """Refuse tabs and wide characters if their width decides which operations overlap."""
    drawn = _list_relations(rows, CharacterWidths())
    if tab := _find_character(rows, lambda char: char == "\t"):
        if any(_list_relations(rows, CharacterWidths(tab=width)) != drawn for width in TAB_WIDTHS):
            raise BadInput(
                "which operations overlap depends on the width of a tab, which the file does not "
                "give; replace the tabs with spaces",
                tab,
            )
        yield f"Tabs of any width from {TAB_WIDTHS[0]} to {TAB_WIDTHS[-1]} give this history."
    wide = _find_character(rows, is_wide)
    if wide and any(
        _list_relations(rows, CharacterWidths(width, wide=1)) != drawn for width in TAB_WIDTHS
    ):
        raise BadInput(
            "which operations overlap depends on whether a wide character such as this one "
            "takes one column or two; replace them with ASCII characters",
            wide,
        )


def _find_character(rows: Sequence[ProcessRow], wanted: Callable[[str], bool]) -> Place | None:
    for row in rows:
        for at, char in enumerate(row.line.typed[: len(strip_comment(row.line.text))]):
            if wanted(char):
                return row.line.place(at)
    return None


def _list_relations(rows: Sequence[ProcessRow], widths: CharacterWidths) -> list[tuple[bool, bool]]:
    """Return all that the columns decide: for each pair of bars, whether it precedes or touches."""
    bars = _place_bars(rows, widths)
    return [(one.precedes(other), one.touches(other)) for one in bars for other in bars]


def _choose_model(bars: Sequence[Bar], wanted: str | None) -> str:
    """Return `wanted`, or else the first model that has all operations. Raises BadInput."""
    fitting = list(MODELS)
    for count, bar in enumerate(bars, 1):
        fitting = [name for name in fitting if bar.call.f in MODELS[name].calls]
        if not fitting:
            calls = " and ".join(dict.fromkeys(each.call.f for each in bars[:count]))
            raise BadInput(
                f"no model has the operations {calls} together; use read and write with either "
                "append or cas, or enqueue and dequeue",
                bar.place,
            )
    if wanted is not None and wanted not in fitting:
        raise BadInput(
            f"the model of this timeline can be {' or '.join(fitting)}, not {wanted}; "
            "leave out --model, or write the history in EDN or JSON"
        )
    return wanted or fitting[0]
