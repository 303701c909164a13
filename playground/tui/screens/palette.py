"""The command palette: every action of the screen, and every command that is possible now."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING, Any

from textual.command import DiscoveryHit, Hit, Hits, Provider
from textual.content import Content
from textual.fuzzy import Matcher

from playground.lazy import lazy_import
from playground.player.actions import available_actions
from playground.text.styled_text import make_visible
from playground.text.terms import TERMS
from playground.tui.screens.action_screen import ActionScreen

if TYPE_CHECKING:
    from playground.tui.forms import suggest
    from playground.tui.screens import play
else:
    suggest = lazy_import("playground.tui.forms.suggest")
    play = lazy_import("playground.tui.screens.play")

TERM_WEIGHT = 0.9
HELP_WEIGHT = 0.7
"""A match in a command's name ranks above an equal one in a term, and that above one in its help.
"""


class CommandProvider(Provider):
    """Provides the palette's entries for the current screen."""

    def _entries(self) -> Iterator[tuple[str, Callable[[], Any], str]]:
        """Yield the name of each entry, what it runs, and its help."""
        screen = self.screen
        if not isinstance(screen, ActionScreen):
            return
        for action in available_actions(screen.list_actions()):
            if action.id != "app.command_palette":
                name = f"{action.label} ({action.key})"
                yield name, partial(screen.handle_pick, action.id), action.help
        if isinstance(screen, play.Play):
            for command, about in suggest.possible_commands(screen.opened.session):
                act = partial(screen.gestures.act, command)
                yield make_visible(command), act, make_visible(about)

    async def discover(self) -> Hits:
        for name, act, about in self._entries():
            yield DiscoveryHit(Content(name), act, text=name, help=_escape_markup(about))

    async def search(self, query: str) -> Hits:
        matcher = self.matcher(query)
        for word, term in TERMS.items():
            if word.startswith(query.lower()):
                explain = partial(self.app.run_action, f"explain({word!r})")
                yield Hit(
                    TERM_WEIGHT * matcher.match(word), Content(word), explain, word, term.meaning
                )
        for name, act, about in self._entries():
            score = max(matcher.match(name), HELP_WEIGHT * matcher.match(about))
            if score > 0:
                shown = _highlight_match(matcher, name)
                yield Hit(score, shown, act, text=name, help=_escape_markup(about))


def _highlight_match(matcher: Matcher, name: str) -> Content:
    """Highlight the matching characters, without interpreting the name as markup."""
    content = Content(name)
    _, offsets = matcher.fuzzy_search.match(matcher.query, name)
    for at in offsets:
        content = content.stylize(matcher.match_style, at, at + 1)
    return content


def _escape_markup(text: str) -> str:
    """Escape help text, which Textual parses as markup."""
    return text.replace("[", r"\[")
