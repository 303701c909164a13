"""Symbols such as ≤ and ₁, at which pdflatex stops, and for which xelatex leaves a gap.

In prose they become formulas, subscripts and superscripts, which every format has, so that a slide
can move to any deck. For those in code, and those that TeX has no sign for, a preamble tells
pdflatex what to print. Other scripts need a font.
"""

import re
import unicodedata
from itertools import groupby

EMPTY_SPAN = "[]{}"
"""Markdown that shows nothing, and keeps two marks apart."""

_SYMBOL = re.compile("[\u2000-\u2bff\ufe0e\ufe0f\ufffd\U0001f000-\U0001faff]")
"""The blocks of punctuation and symbols, and emoji."""

_KNOWN_TO_TEX = frozenset("\u2013\u2014\u2018\u2019\u201a\u201c\u201d\u201e\u2039\u203a†‡•…‰€™←↑→↓")

MATH_COMMANDS = {
    "checkmark": "✓✔✅", "times": "✗✘✕✖❌", "leq": "≤", "geq": "≥", "neq": "≠", "approx": "≈",
    "equiv": "≡", "ll": "≪", "gg": "≫", "prec": "≺", "succ": "≻", "preceq": "≼⪯", "succeq": "≽",
    "sqsubseteq": "⊑", "sqcup": "⊔", "sqcap": "⊓", "parallel": "∥‖", "in": "∈",
    "notin": "∉", "subset": "⊂", "subseteq": "⊆", "supset": "⊃", "supseteq": "⊇",
    "cup": "\N{UNION}", "cap": "∩", "backslash": "\N{SET MINUS}", "emptyset": "∅", "forall": "∀",
    "exists": "∃", "wedge": "∧", "vee": "\N{LOGICAL OR}", "bot": "⊥", "top": "\N{DOWN TACK}",
    "vdash": "⊢", "models": "⊨", "infty": "∞", "surd": "√", "sum": "∑", "prod": "∏", "cdot": "⋅∙",
    "circ": "∘○◦", "bullet": "●", "oplus": "⊕", "otimes": "⊗", "oslash": "⊘", "lfloor": "⌊",
    "rfloor": "⌋", "lceil": "⌈", "rceil": "⌉", "langle": "⟨", "rangle": "⟩", "Rightarrow": "⇒⟹",
    "Leftarrow": "⇐", "Leftrightarrow": "⇔⟺", "leftrightarrow": "↔", "rightleftarrows": "⇄",
    "longrightarrow": "⟶", "mapsto": "↦", "leadsto": "⇝↝", "square": "□", "blacksquare": "■▪",
    "lozenge": "◇◊", "blacklozenge": "◆", "blacktriangleright": "▶▸", "blacktriangleleft": "◀◂",
    "bigtriangleup": "▲", "bigtriangledown": "▼▾", "star": "★",
    "ell": "\N{SCRIPT SMALL L}", "mathbb{N}": "\N{DOUBLE-STRUCK CAPITAL N}", "lambda": "λ",
    "Lambda": "Λ", "varsigma": "ς", "Delta": "∆", "mid": "\N{DIVIDES}", "circlearrowright": "↻",
    "prime": "\N{PRIME}",
}  # fmt: skip
"""The characters that each command of amssymb stands for. Greek ones mostly follow from names."""

_COMMANDS = {char: name for name, chars in MATH_COMMANDS.items() for char in chars}

_GREEK_BY_NAME = "αβγδεζηθικμνξπρστυφχψωΓΔΘΞΠΣΦΨΩ"

_GREEK_WORD = re.compile("[\u0386-\u03ce]{2}")

_SCRIPTS = {"<sub>": ("~", r"\textsubscript"), "<super>": ("^", r"\textsuperscript")}
"""By Unicode's name for a position, its mark in Markdown and its command in TeX."""


def replace_symbols(escaped: str) -> str:
    """Replace the symbols in escaped prose. Greek prose needs a font anyway, and stays.

    For example, "x₁ ≤ 2" becomes "x~1~ $\\leq$ 2".
    """
    if escaped.isascii() or _GREEK_WORD.search(escaped):
        return escaped
    result = ""
    follows_formula = False
    for mark, group in groupby(escaped, _choose_mark):
        run = "".join(group)
        if mark == "$":
            result += f"${' '.join(map(_find_command, run))}$"
        elif mark:
            result += f"{mark}{_flatten(run)}{mark}"
        else:  # before a digit, a dollar sign does not end a formula
            result += f"{EMPTY_SPAN}{run}" if follows_formula and run[0].isdigit() else run
        follows_formula = mark == "$"
    return result


def _choose_mark(char: str) -> str:
    """Return what encloses a character's replacement in Markdown, or "" if it stays."""
    if _find_command(char):
        return "$"
    position = _find_position(char)
    return _SCRIPTS[position][0] if position else ""


def _find_command(char: str) -> str:
    """Return TeX's command for a symbol or a Greek letter, or "" if there is none."""
    if char in _GREEK_BY_NAME:
        letter = unicodedata.name(char).split()[-1]
        return f"\\{letter.title() if char.isupper() else letter.lower()}"
    return f"\\{_COMMANDS[char]}" if char in _COMMANDS else ""


def _find_position(char: str) -> str:
    """Return the key in `_SCRIPTS` of a raised or lowered character that TeX lacks, or ""."""
    position = unicodedata.decomposition(char).partition(" ")[0]
    is_lacking = char > "\xff" and char not in _KNOWN_TO_TEX
    return position if position in _SCRIPTS and is_lacking and _flatten(char).isascii() else ""


def _flatten(text: str) -> str:
    """Return the plain form of characters, such as "1" for "₁"."""
    return unicodedata.normalize("NFKC", text).replace("\N{MINUS SIGN}", "-")


def declare_symbols(document: str) -> list[str]:
    """Return the lines of the preamble that pdflatex needs for the symbols that remain."""
    lacking = {char for char in set(document) if _SYMBOL.match(char) or _choose_mark(char)}
    lines = [
        rf"  \DeclareUnicodeCharacter{{{ord(char):04X}}}{{{_spell(char)}}}"
        for char in sorted(lacking - _KNOWN_TO_TEX)
    ]
    return [r"\ifPDFTeX", *lines, r"\fi"] if lines else []


def _spell(char: str) -> str:
    """Return TeX that stands for a character: a sign like it, or else its name."""
    if command := _find_command(char):
        return rf"\ensuremath{{{command}}}"
    if position := _find_position(char):
        return f"{_SCRIPTS[position][1]}{{{_flatten(char)}}}"
    if _flatten(char).isascii():
        return _flatten(char)
    name = unicodedata.name(char, "symbol").lower()
    if name.startswith("box drawings"):
        return _spell_box_drawing(name)
    category = unicodedata.category(char)
    # Unicode's categories: Pd is a dash, Cf an invisible format character, Mn a combining mark.
    if category == "Pd":
        return "-"
    return "" if category in ("Cf", "Mn") else f"[{name}]"


def _spell_box_drawing(name: str) -> str:
    if " and " in name:  # a corner or a junction
        return "+"
    return r"\textbar{}" if "vertical" in name else "-"
