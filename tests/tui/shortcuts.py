"""Skips work that hundreds of apps in one process would repeat with the same result.

Tests on a pseudo-terminal and in a browser run the app without these shortcuts.
"""

import gc
from functools import cache
from typing import Any

import pytest
from textual._compositor import Compositor
from textual.css.model import RuleSet
from textual.css.styles import RulesMap
from textual.css.stylesheet import Stylesheet
from textual.dom import DOMNode

from playground.catalog import entries
from playground.tui import base_app


def paint_on_demand(monkeypatch: pytest.MonkeyPatch) -> None:
    """Render the screen only when a test reads it, and restyle only widgets that have changed."""
    monkeypatch.setattr(Stylesheet, "apply", _apply_if_changed)
    monkeypatch.setattr(Compositor, "render_update", _render_only_screenshots)


def share_start_up(monkeypatch: pytest.MonkeyPatch) -> None:
    """Share style sheets and the packaged menu entries, and leave the garbage collector alone."""
    monkeypatch.setattr(Stylesheet, "_parse_rules", _parse_once)
    monkeypatch.setattr(entries, "list_installed", _packaged_once)
    monkeypatch.setattr(base_app, "WARM_UP_DELAY", 3600)
    monkeypatch.setattr(base_app, "GC_THRESHOLD", gc.get_threshold()[0])


_render = Compositor.render_update
_parse = Stylesheet._parse_rules
_apply = Stylesheet.apply
_matched: dict[object, tuple[RulesMap, bool]] = {}
_parsed: dict[object, list[RuleSet]] = {}
_packaged_once = cache(entries.list_installed)


def _render_only_screenshots(compositor: Compositor, full: bool = False, **how: Any) -> Any:
    if full:
        return _render(compositor, full, **how)
    compositor._dirty_regions.clear()
    return None


def _apply_if_changed(sheet: Stylesheet, node: DOMNode, animate: bool = False, **_: Any) -> None:
    """Match the rules once for each path of widgets, as described by all that selectors see."""
    path = [(type(n), n.id, n.classes, n._pseudo_classes_cache_key) for n in node.css_path_nodes]
    key = tuple(map(id, sheet.rules)), node.app.no_color, node.app.app_focus, *path
    if (matched := _matched.get(key)) is None:
        cacheable: dict[Any, RulesMap] = {}  # stays empty if the rules also depend on other widgets
        _apply(sheet, node, animate=animate, cache=cacheable)
        for rules in cacheable.values():
            matched = _matched[key] = rules, node._has_hover_style
    elif matched is not vars(node).get("matched_rules"):
        rules, node._has_hover_style = matched
        sheet.replace_rules(node, rules, animate=animate)
        sheet._process_component_classes(node)
    vars(node)["matched_rules"] = matched


def _parse_once(sheet: Stylesheet, *source: Any, **how: Any) -> list[RuleSet]:
    key = source, *how.items(), *sheet._variables.items()
    if key not in _parsed:
        _parsed[key] = _parse(sheet, *source, **how)
    return _parsed[key]
