"""The forging sheet: ready-made attacks beside the fields of a message, below the nodes.

The left list has the attacks, each a named `Draft` with the result of trying it; its last one, "By
hand", holds the user's own draft. The right list has the fields of one draft, and edits them.
"""

import asyncio
from collections.abc import Callable
from typing import ClassVar

from textual import events, on
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Horizontal, Vertical

from playground.attacks.forger import Forger
from playground.attacks.ready import search_attacks
from playground.attacks.rows import Draft
from playground.attacks.trials import Attack, describe_draft, try_attack
from playground.catalog.program_names import is_program
from playground.core import Envelope
from playground.player.actions import key_of
from playground.protocol import Message
from playground.session.session import Session
from playground.session.state import InFlightMessage
from playground.text.errors import BadInput
from playground.text.styled_text import Line, clip_line, line, make_visible, wrap
from playground.tui.dialogs.modal import Modal
from playground.tui.forms.objections import FindObjection, objection_lines
from playground.tui.widgets.bars import Hint, KeyHints, SplitBar
from playground.tui.widgets.forge_lists import AttackList, DraftRows
from playground.tui.widgets.lines import Lines

BY_HAND_LABEL = "By hand"

OUTCOME_ROWS = 2
"""The rows that say what the receivers would do."""


class ForgeSheet(Modal[None]):
    """Forges a message similar to `like`, or edits `flight`. The last attack is the user's own.

    `attacks` is the left list. Its entries are `attacks.attacks`, and `attacks.chosen` is the
    highlighted one. `parts` is the right list, with a `row` for each part of its `draft`.

    The fields are always those of the highlighted attack, and `enter` sends them. The other attacks
    are tried after the sheet has been drawn, and the first is then highlighted, unless the user
    `_has_chosen` already, by moving to an attack or by entering the fields.

    Until it is known what `enter` sends, the sheet shows no command and highlights nothing.
    """

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("enter", "submit", "send", show=False),
        Binding("tab,shift+tab", "switch", "switch lists", show=False),
        Binding("escape", "dismiss", "cancel", show=False),
    ]

    def __init__(
        self,
        session: Session,
        submit: Callable[[str], str | None],
        like: Envelope | None,
        is_chosen: bool,
        flight: InFlightMessage | None,
        ready_made: bool,
        find_objection: FindObjection = lambda _: "",
    ) -> None:
        """`submit` executes a command and returns any error. Without `ready_made`, there is only
        the user's own attack. Raises BadInput.
        """
        super().__init__()
        self._forger = forger = Forger(session, flight)
        self._submit = submit
        self._find_objection = find_objection
        self._like = Draft.of(like) if like else None
        self.attacks = AttackList(forger, self._complete_search)
        self.parts = DraftRows(forger, self._like)
        offered = ready_made and not is_program(session.protocol.name)
        self.attacks.display = offered
        # A generator that makes one trial at a time, and returns the attacks. None once it ends.
        self._search = search_attacks(forger, like, is_chosen) if offered else None
        self._has_chosen = not offered  # whether the user has chosen an attack or the fields
        self._remark = "" if ready_made else "no ready-made attacks in a challenge"
        self._impossible: Attack | None = None  # says why no attack can be sent, until an edit
        if not any(issubclass(kind, Message) for kind in session.protocol.events.values()):
            # With no message to forge, this raises BadInput. A layer may still have sent one.
            forger.start()

    def compose(self) -> ComposeResult:
        with Vertical(id="sheet"):
            yield SplitBar(id="heading")
            yield Horizontal(self.attacks, self.parts)
            yield Lines(id="outcome")
            yield KeyHints()

    def on_mount(self) -> None:
        self.hues = getattr(self.app.screen_stack[-2], "hues", None)  # from the screen below
        self.query_one("#outcome").can_focus = False
        if self._like or not self._search:  # else the search does it, so that the sheet opens fast
            self._load_real_message()
        (self.attacks if self.attacks.display else self.parts).focus()
        self.call_after_refresh(self.run_worker, self._search_in_background)

    def _load_real_message(self) -> None:
        """Make the real message the "By hand" attack and show its fields, unless that is done.

        If no message is selected, finding one takes a short run.
        """
        if not self.attacks.attacks:
            own = self._like or self._forger.start()
            self.attacks.insert([try_attack(self._forger, BY_HAND_LABEL, own)], 0)
            self.parts.load(own)
            self._show_outcome()

    async def _search_in_background(self) -> None:
        """Search on the event loop, since a browser has no threads. Keys act between trials."""
        while self._search and self.is_current:
            self._try_next()
            await asyncio.sleep(0)

    def _complete_search(self) -> None:
        """Complete the list, so that a key typed ahead acts on the attacks as any other does."""
        while self._search:
            self._try_next()

    def _try_next(self) -> None:
        """Advance the search for attacks by one trial, and list them when it ends."""
        self._load_real_message()
        try:
            next(self._search or iter(()))
        except StopIteration as end:
            self._end_search(end.value, "no ready-made attack can be sent now")
        except BadInput as error:
            self._end_search([], error.sentence)

    def _end_search(self, found: list[Attack], otherwise: str) -> None:
        """List the attacks. If none can be sent, hide the list and say `otherwise`."""
        self._search = None
        self.attacks.is_complete = True
        self.attacks.has_cursor = True
        if found and found[0].trial is None:
            self._impossible = None if self._has_chosen else found[0]
            found = []
        # They go above "By hand", which keeps the cursor if the user has chosen already.
        self.attacks.insert(found, len(found) if self._has_chosen else 0)
        if not self._has_chosen:
            self.parts.load(self.attacks.chosen.draft)
        if not found:
            self._remark = otherwise
            self.attacks.display = False
            self.parts.focus()
        self._show_outcome()

    @property
    def _starts_by_hand(self) -> bool:
        """Whether `tab` leads to the real message, so that an edit changes only what is typed."""
        return self._forger.flight is not None and not self._has_chosen

    def action_switch(self) -> None:
        if self._starts_by_hand:
            self._highlight_own_attack()
            self._load_highlighted_attack()
        elif not self._has_chosen:  # a key that is typed ahead must reach the same fields
            self._complete_search()
        self.focus_next()

    def _highlight_own_attack(self) -> None:
        self.attacks.has_cursor = True
        self.attacks.place(self.attacks.count() - 1)
        self.attacks.fit_to_size()

    @on(events.DescendantFocus)
    def _follow_focus(self) -> None:
        if self.parts.has_focus:
            self._has_chosen = True
            self._load_real_message()
        self._show_outcome()

    @on(DraftRows.Edited)
    def _keep_edit(self) -> None:
        """Store the edited draft as the user's own attack, and highlight that."""
        self._impossible = None
        self.attacks.attacks[-1] = try_attack(self._forger, BY_HAND_LABEL, self.parts.draft)
        self._highlight_own_attack()
        self._show_outcome()

    @on(Lines.Moved)
    def _follow_cursor(self, event: Lines.Moved) -> None:
        if event.control is self.attacks and not self._search:  # mounting also posts this
            self._load_highlighted_attack()
        self._show_outcome()

    def _load_highlighted_attack(self) -> None:
        """Load the highlighted attack into the fields."""
        self._has_chosen = True
        self.parts.load(self.attacks.chosen.draft)

    @on(events.Resize)
    def _show_outcome(self, _: object = None, problem: str = "") -> None:
        """Show what each receiver would do, the command, and the keys that apply."""
        if self._search and not self._has_chosen:
            self._show_waiting()
            return
        if not self.attacks.attacks:
            return
        draft = self.parts.draft
        columns = self.size.width - 2  # a margin on each side
        notes, remark = self._describe_effect(draft, columns)
        command, objections = self._describe_command(draft)
        for objection in objections:
            notes = [*wrap(objection, columns), *notes]
        if problem := problem or self.parts.problem:
            notes = wrap(line((f"✗ {problem}", "bad")), columns)
        padding = [line()] * (OUTCOME_ROWS - len(notes))
        rows = [*notes[:OUTCOME_ROWS], *padding, command]
        self.query_one("#outcome", Lines).show([line(" ", *clip_line(r, columns)) for r in rows])
        src, dsts = self._forger.endpoints(draft)
        link = f"   {src} → {', '.join(dsts)}"
        title = line((f" {self._verb} {draft.kind.__name__}", "title"), link)
        self.query_one(SplitBar).set_content(title, line((f"{remark} ", "warn")))
        self.query_one(KeyHints).set_content(*self._list_keys())

    def _show_waiting(self) -> None:
        note = line((" enter sends the first attack, as soon as it is found.", "dim"))
        self.query_one("#outcome", Lines).show([note])
        self.query_one(SplitBar).set_content(line((f" {self._verb}", "title")), ())
        self.query_one(KeyHints).set_content(*self._list_keys())

    @property
    def _verb(self) -> str:
        flight = self._forger.flight
        return f"Edit {flight.name}" if flight else "Forge"

    def _describe_effect(self, draft: Draft, columns: int) -> tuple[list[Line], str]:
        """Return what the draft would do, or why no attack can be sent, and a remark on that."""
        attack = self._impossible or self.attacks.chosen
        notes, remark = describe_draft(self._forger, draft, columns, OUTCOME_ROWS, attack)
        if self._impossible:
            why = make_visible(f"No ready-made attack can be sent: {attack.obstacle}")
            notes = wrap(line((why, "dim")), columns)
        else:
            remark = self._remark or remark
        if attack.violates_later and attack.draft == draft:
            remark = f"then {key_of('deliver')} delivers, and {key_of('run')} runs live"
        may_advise = self._impossible or not self._remark
        if may_advise and attack.lacks_key and not self._forger.world.corrupt:
            remark = f"{key_of('corrupt')} corrupts a node, which gives you its keys"
        return notes, remark

    def _describe_command(self, draft: Draft) -> tuple[Line, list[Line]]:
        """Return the draft's command, or why it has none, and a challenge's objections to it."""
        try:
            spelled = self._forger.spell(draft)
            objections = objection_lines(self._find_objection, spelled)
        except BadInput as error:
            return line((error.sentence, "dim")), []
        return line((":", "dim"), (spelled.replace("\n", "  :"), "code")), objections

    def _list_keys(self) -> list[Hint]:
        # A row's `tree` is its value, which the row that adds an item lacks. Its `item` is set if
        # it belongs to an item of a list.
        row = self.parts.row if self.parts.has_focus and self.parts.parts else None
        keys = [(" enter", "add" if row and not row.tree else "send", "submit")]
        keys.append(("esc", "cancel", "dismiss"))
        if self.attacks.display:
            edit = "edit the real message" if self._starts_by_hand else "edit the fields"
            keys.append(("tab", "attacks" if row else edit, "switch"))
        if row and row.tree:
            keys.append(("← → or type", "change", "focused.turn(1)"))
        if row and row.item:
            keys.append(("del", "remove", "focused.remove"))
        return [*keys, ("↑ ↓", "choose", "focused.move(1)")]

    @on(Lines.Chosen, "#attacks")
    def _handle_click(self, event: Lines.Chosen) -> None:
        event.stop()
        self.attacks.has_cursor = True
        self.attacks.mark_stale()
        self._load_highlighted_attack()  # a click on that attack does not move the cursor
        if event.chain > 1:
            self.action_submit()

    def action_submit(self) -> None:
        """Send the draft and close the sheet, or show why that fails."""
        if not self._has_chosen:
            self._complete_search()
        if self.parts.has_focus and self.parts.row.tree is None:  # the row that adds an item
            self.parts.action_turn(1)
        elif not self.parts.problem:
            try:
                lines = self._forger.spell(self.parts.draft).splitlines()
                # Try it first, or a forgery that fails would still start the next round.
                self._forger.send(self.parts.draft)
                errors = (self._submit(each) for each in lines)
                problem = next(filter(None, errors), "")  # stops at the first
            except BadInput as error:
                problem = error.sentence
            if problem:
                self._show_outcome(problem=problem)
            else:
                self.dismiss()

    def on_click(self, event: events.Click) -> None:
        if event.screen_y < self.query_one("#sheet").region.y:
            self.dismiss()
