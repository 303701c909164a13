"""Narration as slides show it: without the instructions that work only on the screen or in a shell.

A paragraph is split into sentences, and `instructions` says which of them tell the reader to press
or type something. Such a sentence goes, except for any clause that states a fact (see `clauses`).
So does a block of commands, with the sentence that introduces it.

The sentences after an instruction may depend on it, and there are two cases:

    Press `space`. Then p1 decides.        The next slide shows that, so the second sentence stays.
    Type `crash p1`. Then p2 takes over.   No slide shows that, so both go.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from enum import Enum, auto
from itertools import groupby

from playground.slides.clauses import drop_asides, is_filler, keep_outcome, keep_statement
from playground.slides.code_mask import is_command, mask_code
from playground.slides.instructions import find_instruction
from playground.text.blocks import Block, Paragraph, split_tag
from playground.text.markdown import read_paragraphs, spell_out_links
from playground.text.styled_text import Line, line, merge_cells, plain_text, slice_line


class _SentenceKind(Enum):
    STATEMENT = auto()  # it has no instruction
    PLAY_ON = auto()  # it says to press space, which plays the script as the next slide does
    DETOUR = auto()  # any other instruction, whose outcome is on no slide


_ABBREVIATIONS = (r"\w\.\w", "Fig", "Sec", "Ch", "No", "pp", "al", "cf", "vs", "approx", "resp")
"""A full stop after one of these ends no sentence. The first stands for "e.g" and "i.e"."""

_SENTENCE_END = (
    "".join(rf"(?<!\b{each})" for each in _ABBREVIATIONS)
    + r"(?<!\betc(?=\. [a-z]))"  # nor does that of "etc." before a small letter
    + r"[.?!]['\")]*\s+"  # with any closing quotes and brackets, and the space after them
)
_SENTENCE = re.compile(f".+?(?:{_SENTENCE_END}|$)")
"""A sentence need not begin with a capital, since it may begin with a number or a node's name."""

_LABEL = re.compile(r"(?:Hint|Note|Tip|Task|Exercise)(?: \d+)?: ")
"""A label belongs to its whole paragraph, and stays as long as any sentence does."""

_LINKING_WORDS = "(?:(?:then|now|and),? )*"
_FOLLOW_UPS = (
    # Now watch how p2 reacts.
    rf"{_LINKING_WORDS}(?:watch|see|notice|observe|look) (?:what|how|whether|at what)\b",
    # You will see a timeout. What happens? Do it twice.
    rf"{_LINKING_WORDS}(?:you(?: will|'ll| should| can)? see|what happens\?|do (?:it|so) )",
    # That opens a menu.
    r"(?:it|this|that|the answer) (?:opens|lists|displays|explains|names|takes you|undoes)\b",
    # Afterwards, p2 leads.
    r"(?:then|afterwards|after that|or)\b",
)
_FOLLOW_UP = re.compile("|".join(_FOLLOW_UPS), re.IGNORECASE)
"""The beginning of a sentence that depends on an instruction before it."""

_PRESS_SPACE = re.compile(r"\b(?:press|hit)(?:t?ing)? (?:the )?\W?space", re.IGNORECASE)

_PRESS_KEY_TO = re.compile(r"\b(?:Press|Hit|Type|Use) \S+ to (?=[a-z])")
"""The words before "drop" in "Press `x` to drop it"."""


def parse_narration(text: str) -> list[Line]:
    """Return the paragraphs of Markdown as lines, without instructions."""
    paragraphs = omit_instructions(read_paragraphs(text))
    return [spell_out_links(paragraph.marked_cells) for paragraph in paragraphs]


def omit_instructions[B: Block](blocks: Iterable[B]) -> list[B | Paragraph]:
    """Return the blocks of a text without its instructions. Tables and images stay as they are."""
    kept: list[B | Paragraph] = []
    follows_instruction = False
    for is_code, group in groupby(blocks, _is_code):  # each row of code is a block of its own
        neighbours = [*group]
        if is_code and _are_commands(neighbours):
            _drop_introduction(kept)
            follows_instruction = True
            continue
        for block in neighbours:
            if is_code or not isinstance(block, Paragraph):
                kept.append(block)
                follows_instruction = False
                continue
            rest, follows_instruction = _trim_paragraph(block.cells, follows_instruction)
            if rest or not block.cells:
                kept.append(block._replace(cells=rest))
    return kept


def reword_question(cells: Line) -> Line:
    """Return a question without instructions, but with the premise that one of them states.

    "Press `x` to drop it. Is A chosen?" becomes "Drop it. Is A chosen?" Other instructions go,
    unless a question mark or the whole text would go with them.
    """
    reworded = _drop_keys_before_verbs(cells)
    rest, _ = _trim_paragraph(reworded, follows_instruction=False)
    keeps_questions = plain_text(rest).count("?") == plain_text(reworded).count("?")
    return rest if rest and keeps_questions else reworded


def _drop_keys_before_verbs(cells: Line) -> Line:
    """Turn each "Press `x` to drop" into "Drop"."""
    while match := _PRESS_KEY_TO.search(plain_text(cells)):
        text = plain_text(cells)
        start, verb_start = match.span()
        if find_instruction(mask_code(cells)[start:], text[start:]) is None:
            break
        before = slice_line(cells, 0, start)
        capital = text[verb_start].upper()
        after = slice_line(cells, verb_start + 1, len(text))
        cells = line(*before, capital, *after)
    return cells


def _is_code(block: Block) -> bool:
    return isinstance(block, Paragraph) and block.form == "code"


def _are_commands(rows: Sequence[Block]) -> bool:
    """Check whether a block of code is to be typed."""
    texts = [plain_text(row.cells).strip() for row in rows if isinstance(row, Paragraph)]
    texts = [text for text in texts if text]
    if texts and texts[0].startswith("$ "):  # a shell's prompt; the other rows may be output
        return is_command(texts[0])
    return bool(texts) and all(map(is_command, texts))


def _drop_introduction[B: Block](blocks: list[B | Paragraph]) -> None:
    """Remove the last sentence of the blocks, if it ends in a colon and has no link."""
    last = blocks[-1] if blocks else None
    if not (isinstance(last, Paragraph) and plain_text(last.cells).endswith(":")):
        return
    *earlier, introduction = _split_sentences(last.cells)
    if _has_link(introduction):
        return
    blocks.pop()
    if rest := _join(earlier):
        blocks.append(last._replace(cells=rest))


def _trim_paragraph(cells: Line, follows_instruction: bool) -> tuple[Line, bool]:
    """Return a paragraph without its instructions, and whether it ended with one."""
    text = plain_text(cells)
    label = _LABEL.match(text)
    label_end = label.end() if label else 0
    sentences = [*_split_sentences(slice_line(cells, label_end, len(text)))]
    previous = _SentenceKind.DETOUR if follows_instruction else _SentenceKind.STATEMENT
    kept: list[Line] = []
    for sentence in sentences:
        # A dangling sentence goes and leaves `previous` as it is, so the next one may dangle too.
        if not _is_dangling(sentence, previous):
            remains, previous = _trim_sentence(sentence)
            kept += remains
    ends_with_instruction = previous is not _SentenceKind.STATEMENT
    if kept == sentences:
        return cells, ends_with_instruction
    rest = _join(kept)
    if not rest:
        return (), ends_with_instruction
    return slice_line(cells, 0, label_end) + rest, ends_with_instruction


def _is_dangling(sentence: Line, previous: _SentenceKind) -> bool:
    """Check whether a sentence makes no sense without the instruction before it."""
    if previous is _SentenceKind.STATEMENT or _has_link(sentence):
        return False
    text = plain_text(sentence)
    if is_filler(text):
        return True
    return previous is _SentenceKind.DETOUR and bool(_FOLLOW_UP.match(text))


def _trim_sentence(sentence: Line) -> tuple[list[Line], _SentenceKind]:
    """Return the sentences that remain of one without its instructions, and its kind."""
    if _has_link(sentence):
        return [sentence], _SentenceKind.STATEMENT
    rest = drop_asides(sentence)
    position = find_instruction(mask_code(rest), plain_text(rest))
    if position is None:
        return [rest], _SentenceKind.STATEMENT
    statement = keep_statement(rest, position)
    if _PRESS_SPACE.search(plain_text(sentence)):
        return [statement, keep_outcome(rest, position)], _SentenceKind.PLAY_ON
    return [statement], _SentenceKind.DETOUR


def _has_link(cells: Line) -> bool:
    """Check for a link. With one, even "Click on the form" works on a slide."""
    targets = (split_tag(tag)[1] for _, tag in cells)  # a tag is a style and a link's address
    return any(targets)


def _split_sentences(cells: Line) -> Iterator[Line]:
    """Yield the sentences with their styles. Code is masked, so that a dot in it ends none."""
    characters = [(character, tag) for text, tag in cells for character in text]
    for match in _SENTENCE.finditer(mask_code(cells)):
        yield tuple(merge_cells(characters[match.start() : match.end()]))


def _join(sentences: Sequence[Line]) -> Line:
    """Join sentences, without the space after the last."""
    cells = tuple(cell for sentence in sentences for cell in sentence)
    return slice_line(cells, 0, len(plain_text(cells).rstrip()))
