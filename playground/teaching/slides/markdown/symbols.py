"""A LaTeX preamble for the symbols in a document.

pdflatex stops at a symbol such as ≤ or ₁, and xelatex leaves a gap if its font lacks one. The
Markdown keeps the symbol, which browsers show, and the preamble tells TeX what to print instead:
the same sign from its mathematics, or else the symbol's name. Other scripts need a font.
"""

from __future__ import annotations

import re
import unicodedata

from playground.teaching.slides.strokes import read_arms

_SYMBOL = re.compile("[\u0391-\u03c9\u2000-\u2bff\ufe0e\ufe0f\ufffd\U0001f000-\U0001faff]")
"""Greek letters, the blocks of punctuation and symbols, and emoji."""

_KNOWN_TO_TEX = frozenset("\u2013\u2014\u2018\u2019\u201a\u201c\u201d\u201e\u2039\u203a†‡•…‰€™←↑→↓")

MATH_COMMANDS = {
    "checkmark": "✓✔✅", "times": "✗✘✕✖❌", "leq": "≤", "geq": "≥", "neq": "≠", "approx": "≈",
    "equiv": "≡", "ll": "≪", "gg": "≫", "prec": "≺", "succ": "≻", "preceq": "≼⪯", "succeq": "≽",
    "sqsubseteq": "⊑", "sqcup": "⊔", "sqcap": "⊓", "parallel": "∥‖", "in": "∈",
    "notin": "∉", "subset": "⊂", "subseteq": "⊆", "supset": "⊃", "supseteq": "⊇",
    "cup": "\N{UNION}", "cap": "∩", "setminus": "\N{SET MINUS}", "emptyset": "∅", "forall": "∀",
    "exists": "∃", "wedge": "∧", "vee": "\N{LOGICAL OR}", "bot": "⊥", "top": "\N{DOWN TACK}",
    "vdash": "⊢", "models": "⊨", "infty": "∞", "surd": "√", "sum": "∑", "prod": "∏", "cdot": "⋅∙",
    "circ": "∘○◦", "bullet": "●", "oplus": "⊕", "otimes": "⊗", "oslash": "⊘", "lfloor": "⌊",
    "rfloor": "⌋", "lceil": "⌈", "rceil": "⌉", "langle": "⟨", "rangle": "⟩", "Rightarrow": "⇒⟹",
    "Leftarrow": "⇐", "Leftrightarrow": "⇔⟺", "leftrightarrow": "↔", "rightleftarrows": "⇄",
    "longrightarrow": "⟶", "mapsto": "↦", "leadsto": "⇝↝", "square": "□", "blacksquare": "■▪",
    "lozenge": "◇◊", "blacklozenge": "◆", "blacktriangleright": "▶▸", "blacktriangleleft": "◀◂",
    "blacktriangle": "▲", "blacktriangledown": "▼▾", "bigstar": "★",
    "ell": "\N{SCRIPT SMALL L}", "mathbb{N}": "\N{DOUBLE-STRUCK CAPITAL N}", "lambda": "λ",
    "Lambda": "Λ", "varsigma": "ς", "Delta": "∆", "mid": "\N{DIVIDES}", "circlearrowright": "↻",
}  # fmt: skip
"""The characters that each command of amssymb stands for. Greek ones mostly follow from names."""

_COMMANDS = {char: name for name, chars in MATH_COMMANDS.items() for char in chars}

_GREEK_BY_NAME = "αβγδεζηθικμνξπρστυφχψωΓΔΘΞΠΣΦΨΩ"

_DEFINITION = r"""\newcommand{\playgroundsymbol}[2]{%
  \ifdefined\Umathcode
    \catcode"#1=13
    \AtBeginDocument{\begingroup\lccode`\~="#1 \lowercase{\endgroup\protected\def~}%
      {\iffontchar\font"#1 \char"#1\relax\else#2\fi}}%
  \else\DeclareUnicodeCharacter{#1}{#2}\fi}"""
"""xelatex and lualatex, which have \\Umathcode, print the font's own symbol if there is one. Their
definitions wait until unicode-math has made its own, which only work in formulas.
"""


def declare_symbols(text: str) -> list[str]:
    """Return the lines of the preamble that a text needs."""
    symbols = sorted(set(_SYMBOL.findall(text)) - _KNOWN_TO_TEX)
    lines = [rf"\playgroundsymbol{{{ord(char):04X}}}{{{_spell(char)}}}" for char in symbols]
    return [*_DEFINITION.splitlines(), *lines] if lines else []


def _spell(char: str) -> str:
    """Return TeX that stands for a character."""
    name = unicodedata.name(char, "symbol").lower()
    plain = unicodedata.normalize("NFKC", char).replace("\N{MINUS SIGN}", "-")
    if char in _COMMANDS:
        return rf"\ensuremath{{\{_COMMANDS[char]}}}"
    if char == "\N{PRIME}":
        return r"\textquotesingle{}"  # xelatex would expand \prime to this character, endlessly
    if char in _GREEK_BY_NAME:
        letter = name.split()[-1]
        return rf"\ensuremath{{\{letter.title() if char.isupper() else letter}}}"
    if plain.isascii():
        position = unicodedata.decomposition(char).partition(" ")[0]
        command = {"<sub>": r"\textsubscript", "<super>": r"\textsuperscript"}.get(position, "")
        return f"{command}{{{plain}}}"
    if plain != char and plain in _GREEK_BY_NAME:  # such as the sign of the ohm
        return _spell(plain)
    if arms := read_arms(char):
        return _spell_box_drawing(set(arms))
    category = unicodedata.category(char)
    if category == "Pd":
        return "-"
    return "" if category in ("Cf", "Mn") else f"[{name}]"


def _spell_box_drawing(arms: set[tuple[int, int]]) -> str:
    if not any(dy for _, dy in arms):
        return "-"
    return "+" if any(dx for dx, _ in arms) else r"\textbar{}"
