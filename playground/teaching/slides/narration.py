"""Narration as slides show it: without the instructions that work only on the screen or in a shell.

An instruction takes along what would dangle without it: the rest of its sentence, a following "Then
watch what happens", and the words that introduce a block of commands. A clause before it stays if
it can stand alone: "p1 has a majority, so press `space`" becomes "p1 has a majority."

`instructions` finds the instructions, and defines the *mask* that the patterns here search.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import Literal, TypeVar

from playground.teaching.slides.instructions import find_instruction, is_command, mask_code
from playground.text.blocks import Block, Paragraph, split_tag
from playground.text.markdown import read_paragraphs, spell_out_links
from playground.text.styled_text import Line, line, merge_cells, plain_text, slice_line

B = TypeVar("B", bound=Block)

_Previous = Literal["statement", "go on", "detour"]
"""What the last sentence was: no instruction, one to play on, or one that leaves the script. What
happens after the last kind is on no slide."""

_ABBREVIATIONS = (r"\w\.\w", "Fig", "Sec", "Ch", "No", "pp", "al", "cf", "vs", "approx", "resp")
_NO_ABBREVIATION = "".join(rf"(?<!\b{each})" for each in _ABBREVIATIONS)
_SENTENCE = re.compile(rf".+?(?:{_NO_ABBREVIATION}(?<!\betc(?=\. [a-z]))[.?!]['\")]*\s+|$)")
"""A sentence may begin with anything, such as a number or the name of a node or a program."""

_LABEL = re.compile(r"(?:Hint|Note|Tip|Task|Exercise)(?: \d+)?: ")
"""It belongs to its whole paragraph, and stays as long as any sentence does."""

_ASIDE = re.compile(r" \([^()]*\)")

_JOINT = re.compile(r", (?:and|so|but|then|or) |[;:] | [–—] ")
"""What stands between two clauses."""

_STATEMENT = re.compile(
    r"(?:(?:now|then),? )?+(?:(?:if|when|once|after|before|while|to)\b[^,]*, )*+"
    r"(?!(?:if|when|once|after|before|while|to|select|open|mark|move|go|and|or)\b)\S+ \S",
    re.IGNORECASE,
)
"""A main clause, after any subordinate ones, that does not just lead up to an instruction."""

MAX_LABEL_WORDS = 2
"""So few words before a colon or a dash only announce the instruction, as "Your turn" does."""

_SEQUEL = re.compile(
    r"(?:(?:then|now|and),? )*(?:watch|see|notice|observe|look) (?:what|how|whether|at what)\b"
    r"|(?:(?:then|now|and),? )*(?:you(?: will|'ll| should| can)? see|what happens\?|do (?:it|so) )"
    r"|(?:it|this|that|the answer) (?:opens|lists|displays|explains|names|takes you|undoes)\b",
    re.IGNORECASE,
)
_CONSEQUENCE = re.compile(r"(?:then|afterwards|after that|or)\b", re.IGNORECASE)
"""The beginnings of sentences that depend on an instruction before them."""

_GO_ON = re.compile(r"\b(?:press|hit)(?:t?ing)? (?:the )?\W?space", re.IGNORECASE)
"""This instruction plays the script, as the next slide does, so what it leads to stays true."""

_OUTCOME = re.compile(
    r"[;:] | [–—] |,? and (?=(?:the|an?|each|every|all|both|no|it|they|[a-z]\d*) )"
)
"""What stands between an instruction and a clause with a subject of its own."""

_EMPTY_SEQUEL = re.compile(r"(?:\w+,? ){0,3}what happens\W*$", re.IGNORECASE)
"""A sentence such as "Watch what happens", which says nothing even after `_GO_ON`."""

_WORD = re.compile(r"(?:[a-z]{2,}|a) ")
"""An ordinary word, which gets a capital if it comes to begin a sentence."""

_MEANS = re.compile(r"\b(?:Press|Hit|Type|Use) \S+ to (?=[a-z])")
"""The key in "Press `x` to drop it", up to the verb that says what it does."""


def parse_narration(text: str) -> list[Line]:
    """Return the paragraphs of Markdown as lines, without instructions."""
    paragraphs = omit_instructions(read_paragraphs(text))
    return [spell_out_links(paragraph.marked_cells) for paragraph in paragraphs]


def omit_instructions(blocks: Iterable[B]) -> list[B | Paragraph]:
    """Return the blocks of a text without its instructions. Tables and images stay as they are."""
    kept: list[B | Paragraph] = []
    follows_instruction = False
    for is_code, group in groupby(blocks, _is_code):
        run = [*group]
        if is_code and _are_commands(run):
            _drop_lead_in(kept)
            follows_instruction = True
            continue
        for block in run:
            if is_code or not isinstance(block, Paragraph):
                kept.append(block)
                follows_instruction = False
                continue
            rest, follows_instruction = _drop_sentences(block.cells, follows_instruction)
            if rest or not block.cells:
                kept.append(block._replace(cells=rest))
    return kept


def drop_instructions(cells: Line) -> Line:
    """Return a paragraph without its instructions. It is empty if nothing else remains."""
    return _drop_sentences(cells, follows_instruction=False)[0]


def reword_question(cells: Line) -> Line:
    """Return a question without instructions, but with the premise that one of them states.

    "Press `x` to drop it. Is A chosen?" becomes "Drop it. Is A chosen?" A question that cannot do
    without its instruction stays as it is.
    """
    while means := _MEANS.search(plain_text(cells)):
        text = plain_text(cells)
        if find_instruction(mask_code(cells)[means.start() :], text[means.start() :]) is None:
            break
        before = slice_line(cells, 0, means.start())
        after = slice_line(cells, means.end() + 1, len(text))
        cells = line(*before, text[means.end()].upper(), *after)
    rest = drop_instructions(cells)
    return rest if plain_text(rest).count("?") == plain_text(cells).count("?") and rest else cells


def _has_link(cells: Line) -> bool:
    """A sentence such as "Click on the form" works on a slide, if it has the link."""
    return any(split_tag(tag)[1] for _, tag in cells)


def _is_code(block: Block) -> bool:
    return isinstance(block, Paragraph) and block.form == "code"


def _are_commands(rows: Sequence[Block]) -> bool:
    """Check whether a block of code is to be typed. What follows a shell's prompt is its output."""
    texts = [plain_text(row.cells).strip() for row in rows if isinstance(row, Paragraph)]
    texts = [text for text in texts if text]
    if texts and texts[0].startswith("$ "):
        return is_command(texts[0])
    return bool(texts) and all(map(is_command, texts))


def _drop_lead_in(blocks: list[B | Paragraph]) -> None:
    """Remove the last sentence, if it ends in a colon and has no link."""
    last = blocks[-1] if blocks else None
    if isinstance(last, Paragraph) and plain_text(last.cells).endswith(":"):
        *sentences, lead_in = _split_sentences(last.cells)
        rest = last.cells if _has_link(lead_in) else _join(sentences)
        blocks[-1:] = [last._replace(cells=rest)] if rest else []


def _drop_sentences(cells: Line, follows_instruction: bool) -> tuple[Line, bool]:
    """Return what remains of a paragraph, and whether it ended with an instruction."""
    text = plain_text(cells)
    label = _LABEL.match(text)
    start = label.end() if label else 0
    sentences = [*_split_sentences(slice_line(cells, start, len(text)))]
    previous: _Previous = "detour" if follows_instruction else "statement"
    kept: list[Line] = []
    for sentence in sentences:
        if not _is_dangling(sentence, previous):
            remains, previous = _trim_sentence(sentence)
            kept += remains
    ends_with_instruction = previous != "statement"
    if kept == sentences:
        return cells, ends_with_instruction
    rest = _join(kept)
    return (slice_line(cells, 0, start) + rest if rest else ()), ends_with_instruction


def _is_dangling(sentence: Line, previous: _Previous) -> bool:
    """Check whether a sentence makes no sense without the instruction before it."""
    if previous == "statement" or _has_link(sentence):
        return False
    text = plain_text(sentence)
    if _EMPTY_SEQUEL.match(text):
        return True
    return previous == "detour" and bool(_SEQUEL.match(text) or _CONSEQUENCE.match(text))


def _trim_sentence(sentence: Line) -> tuple[list[Line], _Previous]:
    """Return what remains of a sentence without its instructions, and what it was."""
    if _has_link(sentence):
        return [sentence], "statement"
    rest = _drop_asides(sentence)
    position = find_instruction(mask_code(rest), plain_text(rest))
    if position is None:
        return [rest], "statement"
    if _GO_ON.search(plain_text(sentence)):
        return [_keep_statement(rest, position), _keep_outcome(rest, position)], "go on"
    return [_keep_statement(rest, position)], "detour"


def _split_sentences(cells: Line) -> Iterator[Line]:
    tagged = [(character, tag) for text, tag in cells for character in text]
    for match in _SENTENCE.finditer(mask_code(cells)):
        yield tuple(merge_cells(tagged[match.start() : match.end()]))


def _join(sentences: Sequence[Line]) -> Line:
    cells = tuple(cell for sentence in sentences for cell in sentence)
    return slice_line(cells, 0, len(plain_text(cells).rstrip()))


def _drop_asides(sentence: Line) -> Line:
    """Remove each parenthesis that holds an instruction."""
    mask = mask_code(sentence)
    text = plain_text(sentence)
    for aside in reversed([*_ASIDE.finditer(mask)]):
        start, end = aside.span()
        if find_instruction(mask[start:end], text[start:end]) is not None:
            sentence = slice_line(sentence, 0, start) + slice_line(sentence, end, len(text))
    return sentence


def _keep_statement(sentence: Line, position: int) -> Line:
    """Return the clauses before the instruction at `position`, if they can stand alone."""
    mask = mask_code(sentence)
    joints = [*_JOINT.finditer(mask, 0, position)]
    if not joints:
        return ()
    joint = joints[-1]
    if _is_lead_in(mask, joint) or not _STATEMENT.match(mask, 0, joint.start()):
        return ()
    return line(*slice_line(sentence, 0, joint.start()), ". ")


def _is_lead_in(mask: str, joint: re.Match[str]) -> bool:
    """Check whether the words before a colon or a dash are a label, or introduce a bare command."""
    if joint[0].startswith((",", ";")):
        return False
    after = mask[joint.end() :]
    is_bare = not after[:1].isalpha() or after.startswith("playground ")
    return is_bare or len(mask[: joint.start()].split()) <= MAX_LABEL_WORDS


def _keep_outcome(sentence: Line, position: int) -> Line:
    """Return the clause after the instruction at `position`: "Press space, and p1 decides"."""
    mask = mask_code(sentence)
    joint = _OUTCOME.search(mask, position)
    if joint is None:
        return ()
    outcome = slice_line(sentence, joint.end(), len(mask))
    mask = mask_code(outcome)
    text = plain_text(outcome)
    if _EMPTY_SEQUEL.match(text) or find_instruction(mask, text) is not None:
        return ()
    if not _WORD.match(mask):  # code and the names of nodes keep their case
        return outcome
    return line((text[0].upper(), outcome[0][1]), *slice_line(outcome, 1, len(text)))
