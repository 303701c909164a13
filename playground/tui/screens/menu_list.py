"""The menu's list of entries: by rank while a filter is typed, and otherwise by family.

Within a family, a protocol or a week heads a group, whose lessons can be folded away below it.
Matches are never grouped.
"""

from playground.catalog.entries import LOCAL_FAMILY, Entry, group_lessons
from playground.player.first_lessons import CLAIMED_MARK, DONE_MARK
from playground.text.english import format_count
from playground.text.styled_text import Line, clip_line, line, make_visible
from playground.tui.screens.menu_entries import START_FAMILY
from playground.tui.widgets.lines import CursorLines

TITLE_COLUMNS = 24
"""The width to which a protocol's or a week's title is padded."""

MARK_COLUMNS = 2
"""The width of the cursor's mark."""


def is_head(entry: Entry) -> bool:
    return entry.is_week or (entry.kind == "protocol" and entry.family != START_FAMILY)


def _name_group(entry: Entry) -> str:
    return f"week {entry.week}" if entry.week else entry.protocol


def _collect_groups(entries: list[Entry]) -> dict[str, list[Entry]]:
    """Return the lessons of each protocol and each week, by the name of the group."""
    # A lesson may be listed again in another family, such as "start here". Only the entry in its
    # own family, with which its name begins, goes under its protocol.
    installed = (entry for entry in entries if entry.name.startswith(f"{entry.family}/"))
    groups = group_lessons(installed)
    for entry in entries:
        if entry.week and entry.family and not entry.is_week:
            groups.setdefault(_name_group(entry), []).append(entry)
    return groups


def _is_next_lesson(entry: Entry) -> bool:
    """Check whether an entry is "Continue week N", which stands above all families."""
    return bool(entry.week) and not entry.family


class EntryList(CursorLines, can_focus=False):
    def __init__(self) -> None:
        super().__init__(id="entries", title="choose")
        self._entries: list[Entry] = []
        self._rows: list[Entry | str] = []  # a string is the name of a family
        self._words = ""
        self._lessons: dict[str, list[Entry]] = {}  # what can be folded, by the name of its group
        self._unfolded: set[str] = set()

    def set_entries(self, found: list[Entry], words: str, folded: bool) -> None:
        """Show these entries, which are ranked matches if there are `words`.

        The highlight stays on its entry unless `words` have changed.

        If the entries or the words are new, all groups start `folded`, or else all unfolded.
        """
        here = self.entry if words == self._words else None
        refold = words != self._words or found != self._entries
        self._entries = found
        self._words = words
        self._lessons = {} if words else _collect_groups(found)
        if refold:
            self._unfolded = set() if folded else {*self._lessons}
        self._show(here)

    def _show(self, here: Entry | None) -> None:
        """Build the rows, and highlight an entry, unfolding its group, or else the first."""
        if here and here in self._lessons.get(_name_group(here), ()):
            self._unfolded.add(_name_group(here))
        self._rows = self._list_rows()
        if here in self._rows:
            self.cursor = self._rows.index(here)
        elif places := self._list_entry_indexes():
            self.cursor = places[0]
        self.sync()
        self.reveal(self.cursor)

    def _list_rows(self) -> list[Entry | str]:
        grouped = {lesson for lessons in self._lessons.values() for lesson in lessons}
        rows: list[Entry | str] = []
        family = ""
        for entry in self._entries:
            if entry in grouped:
                continue
            if entry.family != family and not self._words:
                family = entry.family
                rows.append(family)
            rows.append(entry)
            if is_head(entry) and _name_group(entry) in self._unfolded:
                rows += self._lessons[_name_group(entry)]
        return rows

    @property
    def entry(self) -> Entry | None:
        row = self._rows[self.cursor] if self.cursor < len(self._rows) else None
        return row if isinstance(row, Entry) else None

    @property
    def total(self) -> int:
        """The number of different entries, folded ones included."""
        return len({entry.name for entry in self._entries})

    def highlight(self, name: str) -> None:
        named = (e for e in self._entries if e.name == name and not _is_next_lesson(e))
        if entry := next(named, None):
            self._show(entry)

    def toggle(self) -> None:
        """Fold or unfold the group of the highlighted head or lesson, and highlight its head."""
        entry = self.entry
        if entry is None:
            return
        group = _name_group(entry)
        lessons = self._lessons.get(group)
        if not lessons or not (entry.kind == "protocol" or entry.is_week or entry in lessons):
            return
        self._unfolded ^= {group}
        self._show(next(e for e in self._entries if is_head(e) and _name_group(e) == group))
        if group in self._unfolded:
            self.reveal(self.cursor + min(len(lessons), self.rows // 2))

    def move(self, by: int) -> None:
        """Move the highlight by `by` entries, skipping family names."""
        if by > 0:
            beyond = [i for i in self._list_entry_indexes() if i > self.cursor]
        else:
            beyond = [i for i in reversed(self._list_entry_indexes()) if i < self.cursor]
        if beyond:
            self.cursor = beyond[min(abs(by), len(beyond)) - 1]

    def _list_entry_indexes(self) -> list[int]:
        """Return the indexes of the rows that can be highlighted."""
        return [i for i, row in enumerate(self._rows) if isinstance(row, Entry)]

    def count(self) -> int:
        return len(self._rows)

    def line(self, index: int) -> Line:
        row = self._rows[index]
        if isinstance(row, str):
            return line((make_visible(row), "kind"))
        mark = ("▸ " if index == self.cursor else "  ", "now")
        return clip_line(line(mark, *self._describe(row)), self.columns)

    def _describe(self, row: Entry) -> Line:
        title = make_visible(row.title)
        if row.kind == "continue":
            return self._describe_run(row, title)
        if row.kind == "answers":
            return line("  " if row.week else "", (title, "now"))
        if row.kind == "protocol":
            return self._describe_protocol(row)
        if row.is_week:
            progress = (f"  {row.more}", "good" if row.done else "dim")
            return line((title.ljust(TITLE_COLUMNS), "strong"), progress)
        if row.kind == "course":
            return self._describe_course(row, title)
        if _is_next_lesson(row):
            return line((title, "now"))
        return self._describe_lesson(row, title)

    def _describe_run(self, row: Entry, title: str) -> Line:
        """A long title gives way to the date."""
        start = line(("✓ " if row.done else "", "good"), (title, "now"))
        date = f"  {row.more}"
        return line(*clip_line(start, self.columns - len(date) - MARK_COLUMNS), (date, "dim"))

    def _describe_course(self, row: Entry, title: str) -> Line:
        kind = "course, " if self._words and not row.is_index else ""
        deeper = "  go deeper: " if row.week and not self._words else ""
        remark = make_visible(row.name) if row.family == LOCAL_FAMILY else row.more
        return line((deeper, "dim"), (title, "strong"), (f"  {kind}{remark}", "dim"))

    def _describe_lesson(self, row: Entry, title: str) -> Line:
        remark = self._choose_remark(row)
        remarks = f"  {remark}" if remark else ""
        if row.done:
            return line(DONE_MARK, title, (f"{remarks}  done", "dim"))
        if row.is_claimed:
            return line(CLAIMED_MARK, title, (f"{remarks}  claimed impossible", "dim"))
        indent = "" if self._words else "  "  # a match is not below its protocol
        return line((indent, "good"), title, (remarks, "dim"))

    def _choose_remark(self, row: Entry) -> str:
        """Return a lesson's stage in its week, its file, or what kind of match it is."""
        if row.week:
            return row.more
        if row.family == LOCAL_FAMILY:
            return make_visible(row.name)
        if not self._words:
            return ""
        if row.is_challenge:
            return "challenge"
        return make_visible(row.short_name) if row.kind == "scenario" else row.kind

    def _describe_protocol(self, row: Entry) -> Line:
        headline = row.about if ": " in row.about else f"{row.title}: {row.about}"
        title, _, summary = make_visible(headline).partition(": ")
        if row.family == START_FAMILY:
            return line(f"  Free play: {title}")
        lessons = self._lessons.get(row.protocol)
        count = f"  {format_count(len(lessons), 'lesson'):>10}" if lessons else ""
        return line((title.ljust(TITLE_COLUMNS), "strong"), (count, "key"), (f"  {summary}", "dim"))
