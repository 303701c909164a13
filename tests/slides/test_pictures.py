"""The protocol's pictures and the stage on slides."""

from pathlib import Path

import pytest

from playground.slides.pictures.graph_layout import arrange
from playground.slides.slide import MIN_SIZE, Slide, Text
from tests.slides.checks import (
    BARE,
    list_shapes,
    make_slides,
    read_figure,
)

PROPOSE = "ask p1 Propose value=A"


def show(folder: Path, *drawings: str, doc: str = "A caption.") -> Slide:
    """Return the checked slide of pictures, given as code. `later` is true after the step."""
    source = BARE + "from playground.protocol.pictures import *\n"
    for n, drawing in enumerate(drawings):
        source += f"@picture()\ndef sketch{n}(system):\n    {doc!r}\n"
        source += f"    later = bool(crashed(system))\n    return {drawing}\n"
    (folder / "drawn.py").write_text(source, encoding="utf-8")
    step = {"say": "Look.", "do": ["crash p1"], "figure": "picture"}
    slide = make_slides(folder, protocol="drawn.py", step=[step])[1]
    assert min(each.size for each in slide.elements if isinstance(each, Text)) >= MIN_SIZE
    return slide


def list_texts(slide: Slide) -> list[str]:
    return read_figure(slide).split("\n")


def test_a_table_drops_empty_rows_and_columns_but_not_those_of_nodes(tmp_path: Path) -> None:
    rows = '[["kept", "x", ""], ["blank", "", ""], ["p1", "", ""]]'
    texts = list_texts(show(tmp_path, f'Table(["", "vote", "locks"], {rows})'))
    assert texts == ["A caption", "vote", "kept", "x", "p1"]


def test_a_cell_that_the_step_has_emptied_stays_and_is_framed(tmp_path: Path) -> None:
    slide = show(tmp_path, 'Table(["", "vote", "locks"], [["a", "x", "" if later else "held"]])')
    assert "locks" in list_texts(slide)
    assert len(list_shapes(slide, "changed")) == 1


def test_a_hole_in_a_log_stays(tmp_path: Path) -> None:
    slide = show(tmp_path, 'Table(["slot", "1", "2", "3", "4"], [["a", "x", "", "y", ""]])')
    assert list_texts(slide) == ["A caption", "slot", "1", "2", "3", "a", "x", "y"]


def test_a_large_table_keeps_what_has_changed_and_marks_the_rest(tmp_path: Path) -> None:
    cell = '"fresh" if later and (x, y) == (7, 9) else "old"'
    rows = f"[[f'r{{y}}', *({cell} for x in range(60))] for y in range(60)]"
    slide = show(tmp_path, f"Table(['', *map(str, range(60))], {rows})")
    assert {"fresh", "7", "r9", "59", "r59", "…"} <= {*list_texts(slide)}
    assert "r0" not in list_texts(slide)
    assert len(slide.figure.remarks) == 2


def test_a_caption_does_not_announce_a_column_that_is_left_out(tmp_path: Path) -> None:
    table = 'Table(["", "vote", "locks"], [["a", "x", ""]])'
    assert list_texts(show(tmp_path, table, doc="Votes and locks."))[0] == "Sketch0"


def test_a_caption_explains_only_the_symbols_that_are_shown(tmp_path: Path) -> None:
    doc = "The logs: ✓ committed, ? unknown. Logs grow."
    slide = show(tmp_path, 'Table(["", "1"], [["a", "x ✓"]])', doc=doc)
    assert list_texts(slide)[0] == "The logs  ·  ✓ committed"


def test_of_several_pictures_the_one_that_has_changed_is_shown(tmp_path: Path) -> None:
    still = 'Table(["", "a"], [["r", "still"]])'
    moving = 'Table(["", "a"], [["r", "after" if later else "before"]])'
    texts = list_texts(show(tmp_path, still, moving))
    assert "after" in texts and "still" not in texts


def test_a_long_timeline_keeps_its_marked_and_latest_bars(tmp_path: Path) -> None:
    bars = "[Bar(n, n + 1, f'op {n}', 'bad' if n == 3 else '') for n in range(200)]"
    texts = list_texts(show(tmp_path, f"Timeline([('c1', {bars}), ('idle', [])])"))
    assert {"✗ op 3", "op 199", "…"} <= {*texts}
    assert {"op 4", "idle"}.isdisjoint(texts)


def test_overlapping_bars_and_many_lanes_fit(tmp_path: Path) -> None:
    lanes = "[(f'c{n}', [Bar(n, None, 'long ' * 90), Bar(n + 1, n + 2, 'b')]) for n in range(40)]"
    assert "…" in list_texts(show(tmp_path, f"Timeline({lanes})"))


def test_a_network_has_heads_only_on_links_with_a_direction(tmp_path: Path) -> None:
    arrows = "[Arrow('a', 'b'), Arrow('b', 'a'), Arrow('b', 'c', 'token')]"
    slide = show(tmp_path, f"Network(dict(a='', b='leads', c=''), {arrows})")
    counts = [len(list_shapes(slide, name)) for name in ("node", "link", "arrowhead")]
    assert counts == [3, 2, 1]
    assert {"leads", "token"} <= {*list_texts(slide)}


def test_a_network_that_is_too_large_becomes_a_table(tmp_path: Path) -> None:
    nodes = "{f'n{n}': 'new' if later and n == 5 else '' for n in range(90)}"
    arrows = "[Arrow(f'n{n}', f'n{(n + 1) % 90}') for n in range(90)]"
    texts = list_texts(show(tmp_path, f"Network({nodes}, {arrows})"))
    assert {"arrows to", "n5", "new", "n6", "…"} <= {*texts}


@pytest.mark.parametrize("empty", ["Table([], [])", "Timeline([('c', [])])", "Network({}, [])"])
def test_an_empty_picture_says_so(tmp_path: Path, empty: str) -> None:
    assert list_texts(show(tmp_path, empty))[1:] == ["(empty)"]


def test_a_mesh_is_arranged_in_rows_and_a_tree_from_its_root_down() -> None:
    node, area = complex(100, 60), complex(1800, 700)
    mesh = arrange(
        "abcdef", [(a, b) for a, b in ("ab", "bc", "de", "ef", "ad", "be", "cf")], node, area
    )
    assert mesh and mesh["a"].imag == mesh["c"].imag < mesh["d"].imag == mesh["f"].imag
    tree = arrange("abcd", [("a", "b"), ("a", "c"), ("c", "d")], node, area)
    assert tree and tree["a"].imag < tree["b"].imag == tree["c"].imag < tree["d"].imag


def test_the_stage_shows_every_node_and_counts_the_messages(tmp_path: Path) -> None:
    step = {"say": "See the Promise.", "do": [PROPOSE, "deliver m1"], "figure": "stage"}
    slide = next(s for s in make_slides(tmp_path, step=[step]) if "in flight" in read_figure(s))
    texts = list_texts(slide)
    assert {"p1", "a1", "a2, a3", "promised: (1,p1)"} <= {*texts}
    assert texts[-1] == "in flight: 2 × Prepare from p1 and Promise from a1 to p1"


def test_the_stage_omits_empty_fields_and_messages_that_are_not_narrated(tmp_path: Path) -> None:
    step = {"say": "Look.", "do": [PROPOSE], "figure": "stage", "fields": ["accepted", "phase"]}
    shown = read_figure(make_slides(tmp_path, step=[step])[1])
    assert "phase: prepare" in shown and "accepted" not in shown and "in flight" not in shown


def test_equal_nodes_of_a_large_cluster_share_a_card(tmp_path: Path) -> None:
    step = {"say": "An election.", "do": ["fire p1 ElectionTimeout"]}
    slides = make_slides(tmp_path, protocol="raft", setup={"n": 60}, step=[step])
    slide = next(each for each in slides if list_shapes(each, "card"))
    assert {"p1", "p2 to p60", "in flight: 59 × RequestVote from p1"} <= {*list_texts(slide)}


def test_a_stage_with_too_many_different_nodes_counts_the_rest(tmp_path: Path) -> None:
    do = [f"fire p{n} ElectionTimeout" for n in range(1, 21) for _ in range(n)]
    step = {"say": "Elections.", "do": do, "figure": "stage"}
    slides = make_slides(tmp_path, protocol="raft", setup={"n": 20}, step=[step])
    slide = next(each for each in slides if list_shapes(each, "card"))
    named = len(list_shapes(slide, "card")) - 1
    assert f"… {20 - named} more nodes" in list_texts(slide)
