"""The set-up form, as the menu and the play screen open it."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.forms.form import Form, Values
from playground.forms.setup_form import setup_form, setup_preview
from playground.text.styled_text import Line, line
from playground.tui.dialogs.form_screen import FormScreen, Submit


def setup_screen(
    protocol: ProtocolFile, current: Mapping[str, Any], submit: Submit, remark: str
) -> FormScreen:
    """Build the form; `remark` says what applying it does.  Raises BadInput."""

    def preview(form: Form, values: Values) -> list[Line]:
        return [line((remark, "now")), *setup_preview(protocol, form, values)]

    return FormScreen(partial(setup_form, protocol, current), submit, {}, preview)
