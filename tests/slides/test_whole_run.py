"""The single figure of a run, which `export --to svg` writes."""

import re
from itertools import combinations
from xml.etree import ElementTree

import pytest

from playground.catalog import scenarios
from playground.cli.export import ExportSubject, as_svg
from playground.cli.run import run
from playground.slides.svg import COLOURS, DARK_COLOURS, FILLS
from tests.slides.checks import write_file
from tests.sweeps import pick_core, sweep

SVG = "{http://www.w3.org/2000/svg}"


def draw(name, until=None):
    subject = ExportSubject(str(name), until)
    return ElementTree.fromstring(as_svg(subject)), subject


def list_texts(root):
    return ["".join(text.itertext()) for text in root.iter(f"{SVG}text")]


def count(root, name):
    return sum(each.get("class") == name for each in root.iter())


@pytest.mark.parametrize(
    "name", sweep(sorted({*scenarios.names()[::20], *pick_core(scenarios.names())}))
)
def test_a_figure_has_every_delivery_and_loads_nothing(name):
    root, subject = draw(name)
    session = subject.playback.session
    steps = session.past(range(1, session.state.step + 1))
    assert count(root, "delivered") == sum(step.verb == "deliver" for step in steps)
    assert min(int(size) for each in root.iter() if (size := each.get("font-size"))) >= 30
    assert {each.tag.removeprefix(SVG) for each in root.iter()} <= {
        *("svg", "title", "style", "g", "rect", "path", "text", "tspan", "circle", "polygon")
    }
    assert not any(each.get(key) for each in root.iter() for key in ("id", "style", "href"))
    assert all(int(text.get("y")) < int(root.get("height")) for text in root.iter(f"{SVG}text"))


def test_a_long_run_continues_in_rows_and_ends_with_its_verdict_and_picture():
    root, _ = draw("px_duel")
    texts = list_texts(root)
    assert texts.count("a3") > 2 and "refused" in texts and "Livelock" in " ".join(texts)
    assert texts.count("AcceptRefused") == 4
    assert "✓ Holds: Agreement" in " ".join(texts) and "omitted" not in " ".join(texts)
    short, _ = draw("px_duel", until=1)
    assert "Propose A" in list_texts(short) and "Propose B" not in list_texts(short)


def test_a_counterexample_is_drawn_with_its_violation(tmp_path):
    options = ["--set", "bug=round_short", "--crashes", "1", "--save", str(tmp_path / "found.toml")]
    assert run(["search", "flood_set", *options]) == 1
    root, _ = draw(tmp_path / "found.toml")
    assert count(root, "ring") and count(root, "crash") == 1
    assert any("Agreement is violated" in text for text in list_texts(root))


def test_the_late_message_of_a_race_is_highlighted_once_the_run_has_failed():
    root, _ = draw("cl_non_fifo")
    texts = list_texts(root)
    assert count(root, "late") == 1 and any(text.startswith("late Transfer") for text in texts)
    assert not count(draw("cl_non_fifo", until=1)[0], "late")


def test_a_comparison_has_each_lane_below_its_name():
    root, _ = draw("cap_tour", until=2)
    assert {"ABD (CP)", "Paxos (CP)"} < {*list_texts(root)} and count(root, "partition") == 4


@pytest.mark.parametrize(
    "name", ["rf_figure8", "om1_n4_commander", "dy_sloppy_stale", "chord_lookup"]
)
def test_every_colour_of_a_figure_has_a_dark_version(name):
    root, _ = draw(name)
    used = {each.get(key) for each in root.iter() for key in ("fill", "stroke")} - {None, "none"}
    replaced = re.findall(r'\[fill="(#\w+)"\]', root.find(f"{SVG}style").text)
    assert used - {*replaced} <= {COLOURS["wire"]}  # a grey that suits both


def test_no_colour_has_two_dark_versions():
    paints = COLOURS | FILLS
    assert all(paints[a] != paints[b] for a, b in combinations(DARK_COLOURS, 2))


def test_users_text_stays_text(tmp_path):
    step = {"do": ['ask p1 Propose value="</text><script>"', "finish"]}
    path = write_file(tmp_path / "x.toml", {"title": "<b>&", "protocol": "paxos", "step": [step]})
    root, _ = draw(path)
    assert "<b>&" in list_texts(root) and any("</text>" in text for text in list_texts(root))
