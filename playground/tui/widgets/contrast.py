"""Keeps selected text readable with 256 colours, to which a dark tint rounds as a medium grey."""

from typing import Any

from rich.color import Color as RichColor
from rich.color import ColorSystem
from rich.style import Style
from textual.app import App
from textual.color import Color

MIN_CONTRAST = 4.5
"""The ratio that WCAG 2 requires of ordinary text."""


def rounds_colours(app: App[Any]) -> bool:
    """Check for a terminal with 256 colours. A generated picture must not depend on the shell's."""
    return app.console.color_system == "256" and not app.is_headless


def has_few_colours(app: App[Any]) -> bool:
    """Check for a terminal with 16 colours, to which all dark backgrounds round as black."""
    return app.console.color_system in ("standard", "windows") and not app.is_headless


def raise_contrast(look: Style, app: App[Any]) -> Style:
    """Move the text's colour towards white or black until it stands out after rounding."""
    if not rounds_colours(app) or not look.color or not look.bgcolor or not look.bgcolor.triplet:
        return look  # without a triplet, only the terminal knows the colour
    ink = Color.from_rich_color(look.color)
    extreme = Color.from_rich_color(look.bgcolor).get_contrast_text(1)
    for tenths in range(11):
        colour = ink.blend(extreme, tenths / 10).rich_color
        darker, lighter = sorted(map(_measure_luminance, (colour, look.bgcolor)))
        if (lighter + 0.05) / (darker + 0.05) >= MIN_CONTRAST:
            break
    return look + Style.from_color(colour)


def _measure_luminance(colour: RichColor) -> float:
    """Return WCAG's relative luminance of the colour that the terminal shows."""
    shown = colour.downgrade(ColorSystem.EIGHT_BIT).get_truecolor().normalized
    red, green, blue = (c / 12.92 if c <= 0.04045 else ((c + 0.055) / 1.055) ** 2.4 for c in shown)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue
