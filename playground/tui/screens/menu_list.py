"""The menu's list of entries: by rank, or by family with lessons under a protocol or week."""

from __future__ import annotations

from playground.catalog.entries import INDEX_LABEL, LOCAL_FAMILY, Entry, group_lessons
from playground.text.styled_text import Line, clip_line, line, make_visible
from playground.tui.widgets.lines import CursorLines

NAME_COLUMNS = 22


def is_head(entry: Entry) -> bool:
    return entry.kind == "protocol" or entry.is_week


def _name_group(entry: Entry) -> str:
    return f"week {entry.week}" if entry.week else entry.protocol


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
        """
        here = self.entry if words == self._words else None
        refold = words != self._words or found != self._entries
        self._entries = found
        self._words = words
        installed = (entry for entry in found if entry.name.startswith(f"{entry.family}/"))
        self._lessons = group_lessons(() if words else installed)
        for entry in () if words else found:
            if entry.week and entry.family and not entry.is_week:
                self._lessons.setdefault(_name_group(entry), []).append(entry)
        if refold:
            self._unfolded = set() if folded else {*self._lessons}
        self._show(here)

    def _show(self, here: Entry | None) -> None:
        """Build the rows, and highlight an entry, unfolding its group, or else the first."""
        if here and here in self._lessons.get(_name_group(here), ()):
            self._unfolded.add(_name_group(here))
        folded = {lesson for own in self._lessons.values() for lesson in own}
        self._rows = []
        family = ""
        for entry in (entry for entry in self._entries if entry not in folded):
            if entry.family != family and not self._words:
                family = entry.family
                self._rows.append(family)
            self._rows.append(entry)
            if is_head(entry) and _name_group(entry) in self._unfolded:
                self._rows += self._lessons[_name_group(entry)]
        if here in self._rows:
            self.cursor = self._rows.index(here)
        elif places := self._find_places():
            self.cursor = places[0]
        self.sync()
        self.reveal(self.cursor)

    @property
    def entry(self) -> Entry | None:
        row = self._rows[self.cursor] if self.cursor < len(self._rows) else None
        return row if isinstance(row, Entry) else None

    @property
    def total(self) -> int:
        """The number of different entries, folded ones included."""
        return len({entry.name for entry in self._entries})

    def highlight(self, name: str) -> None:
        if entry := next(
            (e for e in self._entries if e.name == name and (e.family or not e.week)), None
        ):
            self._show(entry)

    def toggle(self) -> None:
        """Show or hide the lessons of the highlighted protocol or week, or around a lesson."""
        entry = self.entry
        lessons = self._lessons.get(group := _name_group(entry)) if entry else None
        if not entry or not lessons or not (is_head(entry) or entry in lessons):
            return
        self._unfolded ^= {group}
        self._show(next(e for e in self._entries if is_head(e) and _name_group(e) == group))
        if group in self._unfolded:
            self.reveal(self.cursor + min(len(lessons), self.rows // 2))

    def move(self, by: int) -> None:
        """Move the highlight by `by` entries, skipping family names."""
        step = 1 if by > 0 else -1
        beyond = [i for i in self._find_places() if (i - self.cursor) * step > 0][::step]
        if beyond:
            self.cursor = beyond[min(abs(by), len(beyond)) - 1]

    def _find_places(self) -> list[int]:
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
        about = make_visible(row.about)
        if row.kind == "continue":
            return line((title, "now"), (f"  {about}", "dim"))
        if row.kind == "answers":
            return line("  " if row.week else "", (title, "now"))
        if is_head(row):
            return self._describe_head(row, title, about)
        if row.kind == "course":
            kind = "course, " if self._words and row.more != INDEX_LABEL else ""
            deeper = "  go deeper: " if row.week and not self._words else ""
            return line((deeper, "dim"), (title, "strong"), (f"  {kind}{row.more}", "dim"))
        if row.week and not row.family:
            return line((title, "now"))
        remark = make_visible(row.name) if row.family == LOCAL_FAMILY else ""
        if self._words:  # matches are not indented, since they are not below their protocol
            kind = "challenge" if row.is_challenge else row.kind
            remark = remark or (make_visible(row.short_name) if kind == "scenario" else kind)
        remark = row.more if row.week else remark
        sign = "✓ " if row.done else "" if self._words else "  "
        remarks = "".join(f"  {each}" for each in (remark, "done" if row.done else "") if each)
        return line((sign, "good"), title, (remarks, "dim"))

    def _describe_head(self, row: Entry, title: str, about: str) -> Line:
        lessons = len(self._lessons.get(_name_group(row), ()))
        sign = "-" if _name_group(row) in self._unfolded else "+"
        count = f" {sign}{lessons}" if lessons else ""
        columns = NAME_COLUMNS + (4 if row.is_week else 0) - len(title)
        name = line((title, "strong"), (count.ljust(columns), "key"))
        return line(*name, " ", (about or row.more, "good" if row.done else "dim"))
