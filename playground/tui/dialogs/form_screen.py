"""The form dialog: typed fields, validated on each key press, and the resulting command."""

from collections.abc import Callable, Sequence
from typing import ClassVar

from textual import events, on
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Horizontal, Vertical, VerticalScroll
from textual.content import Content
from textual.widgets import Input, Static

from playground.text.errors import BadInput
from playground.text.styled_text import Line, clip, line, make_visible
from playground.tui.dialogs.modal import Modal
from playground.tui.forms.form import Form, FormField, IncompleteForm
from playground.tui.forms.objections import FindObjection, objection_lines
from playground.tui.widgets.bars import Hint, KeyHints
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.picks import Dial, Picks
from playground.tui.widgets.prose import Prose
from playground.views.hues import Hues

FormFactory = Callable[[dict[str, str]], Form]
FormPreview = Callable[[Form, dict[str, str]], list[Line]]
Submit = Callable[[str], str | None]
"""Executes a command and returns the error message, if any."""
UsedValues = dict[str, list[str]]
"""Recently entered values by field key, newest first."""

COLUMNS = 80
"""The width inside the frame on a wide screen."""

OVERHEAD_ROWS = 8
"""The rows taken by the form's margins, frame, key hints and gaps."""

KEYS = (
    ("enter", "apply", "submit"),
    ("esc", "cancel", "dismiss"),
    ("tab", "next field", "app.focus_next"),
)
SINGLE_CHOICE_KEYS = (("← →", "choose", "focused.move(1)"),)
MULTI_CHOICE_KEYS = (
    ("← →", "move", "focused.move(1)"),
    ("space", "toggle", "focused.take"),
    ("*", "all", "focused.take_all"),
)
DIAL_KEYS = (("← →", "change", "focused.move(1)"),)
TEXT_KEYS = (("pgup pgdn", "earlier values", "earlier"),)
"""The key hints for single-choice, multiple-choice, dial and free-text fields."""

MARGIN_COLUMNS = 8
"""The columns of a narrow screen that are not inside the frame."""

MAX_COMMAND_ROWS = 8
MAX_NOTE_ROWS = 8

MIN_NOTE_ROWS = 2
MIN_FIELD_ROWS = 3
"""The rows that the notes and the fields keep on a low screen, if they need them."""

MAX_TOOLTIP_LENGTH = 400

MAX_BRIEF_HINT = 16
"""The hint length up to which fields get extra width."""


class FormScreen(Modal[None]):
    """A form dialog. On an error it stays open, keeps its values and shows the message."""

    CSS_PATH = "form_screen.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("enter", "submit", "apply", show=False, priority=True),
        Binding("escape", "dismiss", "cancel", show=False),
        Binding("up", "app.focus_previous", "field above", show=False),
        Binding("down", "app.focus_next", "field below", show=False),
    ]

    def __init__(
        self,
        make: FormFactory,
        submit: Submit,
        values: dict[str, str],
        preview: FormPreview | None = None,
        used: UsedValues | None = None,
        advice: Sequence[Line] = (),
        find_objection: FindObjection = lambda _: "",
    ) -> None:
        """Build the dialog. Raises BadInput if there is nothing to fill in.

        `preview` describes the command's effect below the fields. `used` holds recent values and is
        updated. `advice` comes before all other notes, except a challenge's objection.
        """
        super().__init__()
        self._make = make
        self._submit = submit
        self._preview = preview
        self._advice = advice
        self._find_objection = find_objection
        self._used: UsedValues = {} if used is None else used
        self.hues: Hues | None = None
        self.form = make(values)
        self.filled = self.form.values()
        self._note_rows = 0  # the most rows that the notes have needed since the form was built
        self.set_class(any(field.dial for field in self.form.fields), "-console")

    def compose(self) -> ComposeResult:
        with Vertical(id="form"):
            with VerticalScroll(id="fields", can_focus=False):
                yield from self._build_rows()
            yield Prose(id="notes", indent=2)
            yield Lines(id="spelled")
            yield KeyHints(*KEYS)

    def on_mount(self) -> None:
        self.hues = getattr(self.app.screen_stack[-2], "hues", None)  # from the screen below
        self.query_one("#form").border_title = Content(make_visible(self.form.title))
        self.query_one("#spelled", Lines).can_focus = False
        self.query_one("#notes", Prose).can_focus = False
        self._focus_first()
        self._update_feedback()

    def on_resize(self) -> None:
        self._update_feedback()

    def on_descendant_focus(self) -> None:
        entry = self.focused
        own: Sequence[Hint] = TEXT_KEYS
        if isinstance(entry, Dial):
            own = DIAL_KEYS
        elif isinstance(entry, Picks):
            own = MULTI_CHOICE_KEYS if entry.many else SINGLE_CHOICE_KEYS
        elif any(getattr(each, "TAKES_PAGE_UP", False) for each in self.app.screen_stack[-2:]):
            own = ()
        self.query_one(KeyHints).set_content(*KEYS, *own)

    def _build_rows(self) -> list[FieldRow]:
        fields = self.form.fields
        used = self._used
        brief = all(len(f.hint) <= MAX_BRIEF_HINT for f in fields if not f.choices)
        return [FieldRow(f, [*used.get(f.key, ()), *f.recent], brief) for f in fields]

    def _focus_first(self) -> None:
        """Focus the first unset choice field, or else the first field."""
        rows = list(self.query(FieldRow))
        empty = [r for r in rows if not r.field.value and (r.field.many or r.field.choices)]
        (empty or rows)[0].entry.focus()

    @on(Input.Changed)
    @on(Picks.Changed)
    async def _handle_change(self, event: Input.Changed | Picks.Changed) -> None:
        entry = event.control
        row = entry.parent
        if not isinstance(row, FieldRow) or self.filled.get(row.field.key) == entry.value:
            return
        self.filled[row.field.key] = entry.value
        if row.field.steers:
            await self._rebuild(row.field.key)
        self._update_feedback()

    async def _rebuild(self, steering: str) -> None:
        """Rebuild the form after a change to a field on which others depend."""
        self._note_rows = 0
        try:
            self.form = self._make(self.filled)
        except BadInput as error:
            self._show_error_note(error.sentence)
            return
        self.filled |= self.form.values()  # keep values whose fields may return
        self.query_one("#form").border_title = Content(make_visible(self.form.title))
        fields = self.query_one("#fields")
        with self.app.batch_update():
            await fields.remove_children()
            await fields.mount_all(self._build_rows())
        for row in self.query(FieldRow):
            if row.field.key == steering:
                row.entry.focus()

    def _update_feedback(self) -> None:
        """Show each field's problem, the resulting command, and the notes about it."""
        problems = self.form.problems(self.filled)
        for row in self.query(FieldRow):
            row.show_problem(problems.get(row.field.key))
        spelled = ""
        notes = [*self._advice]
        try:
            spelled = self.form.spell(self.filled)
        except IncompleteForm as error:
            notes.append(line((make_visible(error.sentence), "dim")))
        except BadInput as error:
            self._show_commands_and_notes([], [_draw_problem(error.sentence)])
            return
        if not problems:
            notes = self._add_preview(notes, spelled)
        self._show_commands_and_notes(spelled.splitlines(), notes)

    def _add_preview(self, notes: list[Line], spelled: str) -> list[Line]:
        """Put a challenge's objection before the notes, and the command's effect after them."""
        try:
            notes = [*objection_lines(self._find_objection, spelled), *notes]
            if self._preview:
                notes += self._preview(self.form, self.filled)
        except IncompleteForm:
            pass  # the notes already say so
        except BadInput as error:
            return [_draw_problem(error.sentence)]
        return notes

    def _show_commands_and_notes(self, commands: Sequence[str], notes: Sequence[Line]) -> None:
        pane = self.query_one("#spelled", Lines)
        pane.styles.height = min(max(len(commands), 1), MAX_COMMAND_ROWS)
        pane.show([line((":", "dim"), (make_visible(each), "code")) for each in commands])
        self._show_notes(notes, len(commands))

    def _show_error_note(self, sentence: str) -> None:
        self._show_notes([_draw_problem(sentence)])

    def _show_notes(self, notes: Sequence[Line], command_rows: int = 1) -> None:
        """Show as many notes as fit beside the fields and the command.

        The fields get their rows first, but leave `MIN_NOTE_ROWS`. Until the form is rebuilt,
        shorter notes do not shrink their area, or the form would jump on each key press.
        """
        shared_rows = self.app.size.height - min(command_rows, MAX_COMMAND_ROWS) - OVERHEAD_ROWS
        field_limit = max(shared_rows - MIN_NOTE_ROWS, MIN_FIELD_ROWS)
        self.query_one("#fields").styles.max_height = field_limit
        field_rows = sum(max(row.outer_size.height, 1) for row in self.query(FieldRow))
        room = shared_rows - min(field_rows, field_limit)
        note_limit = max(min(room, MAX_NOTE_ROWS), MIN_NOTE_ROWS)

        prose = self.query_one("#notes", Prose)
        columns = min(COLUMNS, self.app.size.width - MARGIN_COLUMNS)
        self._note_rows = max(self._note_rows, prose.count_lines(notes, columns))
        prose.display = self._note_rows > 0
        prose.styles.height = min(self._note_rows, note_limit)
        prose.set_paragraphs(notes)

    def action_earlier(self) -> None:
        if isinstance(self.focused, TextEntry):
            self.focused.action_older(1)

    def action_submit(self) -> None:
        problems = self.form.problems(self.filled)
        if problems:
            key, sentence = next(iter(problems.items()))
            self._show_error_note(sentence)
            next(r for r in self.query(FieldRow) if r.field.key == key).entry.focus()
            return
        try:
            wrong = self._submit(self.form.spell(self.filled))
        except BadInput as error:
            wrong = error.sentence
        if wrong:
            self._show_error_note(wrong)
        else:
            self._remember_values()
            self.dismiss()

    def _remember_values(self) -> None:
        for field in self.form.fields:
            value = self.filled.get(field.key, "")
            if value and not field.choices:
                others = [v for v in self._used.get(field.key, ()) if v != value]
                self._used[field.key] = [value, *others]

    def on_click(self, event: events.Click) -> None:
        if event.widget is self:  # beside the form
            self.dismiss()


def _draw_problem(sentence: str) -> Line:
    return line(("✗ ", "bad"), (make_visible(sentence), "bad"))


class TextEntry(Input):
    """A free-text field. Page up and page down browse its earlier values."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("pageup", "older(1)", "earlier value", show=False),
        Binding("pagedown", "older(-1)", "later value", show=False),
    ]

    def __init__(self, value: str, before: Sequence[str]) -> None:
        """`before` holds the earlier values, newest first."""
        super().__init__(value, compact=True, select_on_focus=True)
        self._values = list(dict.fromkeys([value, *before]))
        self._at = 0

    def action_older(self, by: int) -> None:
        self._at = (self._at + by) % len(self._values)
        self.value = self._values[self._at]
        self.cursor_position = len(self.value)


class FieldRow(Horizontal):
    """A field's name, its input, and its hint or error."""

    def __init__(self, field: FormField, before: Sequence[str], brief: bool) -> None:
        """`before` holds earlier values; `brief` (short hints) widens the input."""
        classes = {"-brief": brief, "-dial": field.dial}
        super().__init__(classes=" ".join(name for name, applies in classes.items() if applies))
        self.field = field
        self.entry: Input | Picks
        if field.choices:
            chosen = field.value.split(",") if field.many else [field.value]
            kind = Dial if field.dial else Picks
            self.entry = kind(field.choices, chosen, field.many, field.labels)
        else:
            self.entry = TextEntry(field.value, before)
        self.hint = Static("", classes="hint -side" if field.choices else "hint", markup=False)

    def compose(self) -> ComposeResult:
        yield Static(make_visible(self.field.name), classes="field", markup=False)
        yield self.entry.add_class("picks" if self.field.choices else "free")
        yield self.hint

    def show_problem(self, problem: str | None) -> None:
        self.hint.set_class(problem is not None, "-wrong")
        hint = "" if self.field.choices else self.field.hint
        text = f"✗ {problem}" if problem else hint
        self.hint.update(Content(make_visible(text)))  # which may take more lines, or fewer
        tooltip = clip(make_visible(text), MAX_TOOLTIP_LENGTH)
        self.hint.tooltip = Content(tooltip) if problem else None
