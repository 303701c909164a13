"""Slides leave out the instructions that work only on the screen or in a shell."""

from pathlib import Path

import pytest

from playground.player.actions import PLAY_ACTIONS
from playground.slides.instructions import KEY_VERBS
from playground.slides.narration import parse_narration, reword_question
from playground.slides.page import Page
from playground.text.markdown import style_prose
from playground.text.styled_text import plain_text
from tests.slides.checks import make_deck, write_file

PROPOSE = "ask p1 Propose value=A"


def show(said: str) -> str:
    return " / ".join(map(plain_text, parse_narration(said)))


@pytest.mark.parametrize(
    "instruction",
    [
        "Press `!` to ask why.",
        "At the violation, press `!`.",
        "Now hit `space`.",
        "Press Enter.",
        "Press **x** to lose it.",
        "Press the space bar to go on.",
        "Pressing `x` loses it.",
        "You can lose it by pressing `x`.",
        "`x` drops it.",
        "`c` crashes a1, and `v` recovers it.",
        "`enter` delivers the selected message.",
        "`space` plays the next step.",
        "`ctrl+r` brings it back.",
        "Forge a promise with `f`.",
        "You can drop the Accept (`x`).",
        "Use `u` to go back.",
        "Select the Accept, and press `x`.",
        "If a1 is slow, and you are not, press `x`.",
        "Type `:why`.",
        "`:advance 1` lets time pass.",
        "r1 reads again when you type `:ask r1 Read`.",
        "Type `crash a1`.",
        "Run `finish` to see the end.",
        "Run `search agreement crashes=1`.",
        "Try `crash a3`, `finish`: A is still decided.",
        "`deliver Accept p1>*` would end the duel.",
        "Split the network with `cut {p1} | {a1,a2}`.",
        "Click a message to select it.",
        "Now click on a1.",
        "A click on a card opens it.",
        "Try it!",
        "Try it yourself.",
        "Try it with five acceptors.",
        "Try it: playground simulate paxos --runs 1000.",
        "In a shell, use `playground why NAME`.",
        "Press `x`. Then watch what happens.",
        "Press `x` to drop it. Then p1 times out.",
        "Press `!`. The answer names the decisive step.",
        "Type `:tick`. What happens?",
        "Press “x” to drop it.",
        "Press [space].",
        "Press x on the Accept.",
        "Press F1 for help.",
        "Press any key.",
        "Press the right arrow to go on.",
        "Use the arrow keys to select it.",
        "Keep pressing space until it ends.",
        "Students should press `x` here.",
        "Type the command `crash a1`.",
        "Type crash a1 at the prompt.",
        "Type `:` and then `heal`.",
        "Your turn: press `x`.",
        "To see the cause, select it, and press `x`.",
        "Play this with other seeds: `playground play px_duel --seed 7`.",
        "Press space, and see what happens.",
        "Press space. Watch what happens.",
    ],
)
def test_an_instruction_is_left_out(instruction: str) -> None:
    assert show(instruction) == ""
    assert show(f"It takes 1.5 s. {instruction} p1 waits.") == "It takes 1.5 s. p1 waits."


@pytest.mark.parametrize(
    "said",
    [
        "Users press `Pay` twice.",
        "The user presses `x`, and the editor sends it.",
        "Two users type `x` at once.",
        "Users log in, and click Pay twice.",
        "Each click is one request. Click counts are a CRDT.",
        "Type `A` messages carry a value, and the type `x` is unknown.",
        "The message has the type `step`.",
        "A cache hit returns `x`. Both reads hit `x`.",
        "`x` drops to 0. `c` crashes. `c` crashes before it logs.",
        "`p` delivers it, and `q` drops it.",
        "Node `x` drops it.",
        "p1 overwrites it with `x`. Replace `y` with `f`.",
        "It tolerates that many crashes (`f`).",
        "p1 calls `enter`, and later `release`. `enter` blocks.",
        "The last line is `goto 3`.",
        "The server replies `:ok`.",
        "Operators restart etcd with `--force-new-cluster`.",
        "Try a simple protocol: the judge decides.",
        "If the call fails, clients try it again.",
        "Then watch what happens.",
        "The press reported it. Hit rates fell.",
        "The playground counts messages.",
        "After `crash a1`, two acceptors remain.",
        "With `cut {p1} | {a1,a2}` in place, p1 has no quorum.",
        "The counters fall, and hit 0.",
    ],
)
def test_a_sentence_about_the_protocol_stays(said: str) -> None:
    assert parse_narration(said) == [style_prose(said)]


@pytest.mark.parametrize(
    ("said", "shown"),
    [
        ("See e.g. Fig. 3, and press `x`. `p1` fails.", "See e.g. Fig. 3. p1 fails."),
        ("w1 is writing, and `:ask r1 Read` starts a read.", "w1 is writing."),
        ("In each round (`:tick`), all send (at once).", "In each round, all send (at once)."),
        ("It is lost (press `x`). Then p1 retries.", "It is lost. Then p1 retries."),
        ("Press `space`. Then p1 retries.", "Then p1 retries."),
        ("Press space. 2 of 3 agree. etcd waits.", "2 of 3 agree. etcd waits."),
        ("It takes approx. 3 s, so press `x`.", "It takes approx. 3 s."),
        ("Press space. Notice how p2 adopts A.", "Notice how p2 adopts A."),
        ("Press space: the leader logs it.", "The leader logs it."),
        ("Press `space` and p1 decides.", "p1 decides."),
        ("c has logged COMMIT: press space to send it.", "c has logged COMMIT."),
        ("c has logged COMMIT — press `x`.", "c has logged COMMIT."),
        ("Now p1 leads, so press `c`.", "Now p1 leads."),
        ("When it fires, p2 runs; press space.", "When it fires, p2 runs."),
        ("Hint: try `:tick`. Order matters.", "Hint: Order matters."),
        ("- Press `x`.\n- Press `d`. It is safe.", "· It is safe."),
        ("Press `x`.\n\nThen see what happens.\n\nIt is safe.", "It is safe."),
        ("It is safe. Enter these:\n```\ncrash a1\nfinish\n```\nWatch how it ends.", "It is safe."),
        ("Check:\n```\n$ playground search paxos\nNo violation.\n```", ""),
        ("The loop:\n```\nx := 1\ngoto 1\n```", "The loop: / x := 1 / goto 1"),
    ],
)
def test_what_remains_stands_alone(said: str, shown: str) -> None:
    assert show(said) == shown


@pytest.mark.parametrize(
    ("asked", "shown"),
    [
        ("Press `x` to drop the Accept. Is A chosen?", "Drop the Accept. Is A chosen?"),
        ("Is A chosen? Press `1` or `2`.", "Is A chosen?"),
        ("Use Paxos to choose. Is A chosen?", "Use Paxos to choose. Is A chosen?"),
        ("A is sent. What if you press `x`?", "A is sent. What if you press x?"),
    ],
)
def test_a_question_keeps_its_premise(asked: str, shown: str) -> None:
    assert plain_text(reword_question(style_prose(asked))) == shown


def test_the_keys_do_what_the_screen_does() -> None:
    actions = {action.key: action.name.partition(".")[2] for action in PLAY_ACTIONS}
    assert {key: actions[key] for key in KEY_VERBS} == KEY_VERBS


def list_step_pages(folder: Path, **script: object) -> list[Page]:
    path = write_file(folder / "script.toml", {"title": "Title", "protocol": "paxos", **script})
    return [page for page in make_deck(path).pages if page.kind == "figure" and page.step]


def read(page: Page) -> str:
    return " ".join(plain_text(paragraph.cells) for paragraph in page.paragraphs)


def test_a_step_with_only_an_instruction_shows_in_the_next(tmp_path: Path) -> None:
    steps = [
        {"say": "Press `space`.", "do": [PROPOSE], "notes": "Wait. Try `crash a1`."},
        {"say": "p1 has begun."},
        {"say": "Press `!`."},
    ]
    [page] = list_step_pages(tmp_path, step=steps)
    assert read(page) == "p1 has begun."
    assert [*map(plain_text, page.notes)] == ["Wait."]


def test_a_hint_that_is_only_an_instruction_gets_no_slide(tmp_path: Path) -> None:
    hints = ["Hint: press `x`.", "Hint: think.", "Hint: try `:finish`."]
    steps = [{"say": "Get A chosen.", "do": [PROPOSE]}, *({"say": hint} for hint in hints)]
    pages = list_step_pages(tmp_path, step=steps, challenge={"goal": "reach chosen", "par": 9})
    assert [page.step for page in pages] == ["1 of 4", "3 of 4"]
