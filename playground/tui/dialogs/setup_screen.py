"""The set-up form, as the menu and the play screen open it."""

from collections.abc import Mapping
from functools import partial
from typing import Any

from playground.catalog.catalog import ProtocolFile
from playground.text.styled_text import line
from playground.tui.dialogs.form_screen import FormScreen, Submit
from playground.tui.forms.setup_form import setup_form, setup_preview


def setup_screen(
    protocol: ProtocolFile, current: Mapping[str, Any], submit: Submit, remark: str
) -> FormScreen:
    """Build the form; `remark` says what applying it does.  Raises BadInput."""
    make = partial(setup_form, protocol, current)
    preview = partial(setup_preview, protocol)
    return FormScreen(make, submit, {}, preview, advice=[line((remark, "now"))])
