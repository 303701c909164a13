"""What stands in for a run with too many arrows."""

import pytest

from playground.catalog import scenarios
from playground.slides.markdown import write_markdown
from tests.slides.checks import (
    check_slide,
    list_shapes,
    make_deck,
    make_slides,
    read_figure,
    read_prose,
    write_file,
)

WRITES = [line for n in range(4) for line in (f"ask w1 Write value=v{n}", "finish")]
"""Four writes of ABD, with 12 messages each."""

ABD = "registers/abd_mwmr"


def count_arrows(slide):
    return sum(len(list_shapes(slide, name)) for name in ("delivered", "in-flight", "lost"))


def close(name):
    slide = make_deck(scenarios.find(name)).slides[-1]
    check_slide(slide)
    return slide


@pytest.mark.parametrize(("name", "cell"), [("mp_holes", "no-op"), ("px_duel", "preempted")])
def test_a_table_with_the_point_closes_a_long_run(name, cell):
    slide = close(name)
    assert cell in read_figure(slide) and not count_arrows(slide)


@pytest.mark.parametrize("name", ["tpc_block", "tm_partition"])
def test_a_lesson_on_blocking_does_not_close_with_a_table_in_which_all_have_decided(name):
    slide = close(name)
    assert not slide.figure.elements and "conclusion" in read_prose(slide)


def test_a_long_failure_is_explained_under_the_picture_that_marks_it():
    why = make_deck(scenarios.find("3pc_two_leaders")).pages[-2]
    assert why.place == "why" and why.notes and why.replaces_run and why.figure.elements


def test_a_short_run_is_drawn_and_a_long_one_only_on_request(tmp_path):
    step = {"say": "Look.", "figure": "run"}
    *_, short = make_slides(tmp_path, protocol=ABD, lesson="So.", step=[step | {"do": WRITES[:6]}])
    *_, asked, long = make_slides(
        tmp_path, protocol=ABD, lesson="So.", step=[step | {"do": WRITES}]
    )
    assert [*map(count_arrows, (short, asked, long))] == [36, 48, 0]


def test_a_long_run_without_a_conclusion_closes_with_its_final_state(tmp_path):
    *_, last = make_slides(tmp_path, protocol=ABD, step=[{"say": "Look.", "do": WRITES}])
    assert "final state" in last.title and "w1" in read_figure(last) and not count_arrows(last)


@pytest.mark.parametrize(("is_summary", "arrows"), [(True, 0), (False, 48)])
def test_a_long_summary_and_the_comment_on_it_show_only_the_result(tmp_path, is_summary, arrows):
    steps = [{"say": "Look.", "do": WRITES, "summary": is_summary}, {"say": "Look again."}]
    _, first, second, _ = make_slides(tmp_path, protocol=ABD, step=steps)
    assert count_arrows(first) == count_arrows(second) == arrows


def test_long_alike_lanes_show_their_step_and_close_with_the_overview(tmp_path):
    lanes = [{"name": name, "protocol": ABD} for name in ("one", "two")]
    steps = [
        {"say": "Look.", "do": WRITES[:6]},
        {"say": "The runs are indistinguishable.", "do": WRITES[6:]},
    ]
    *_, alike_lanes, last = make_slides(tmp_path, lane=lanes, lesson="So.", step=steps)
    assert (
        count_arrows(alike_lanes) == 2 * 12
        and not count_arrows(last)
        and "two" in read_figure(last)
    )


def test_text_that_replaces_a_run_keeps_its_figure_file_and_gets_no_heading(tmp_path):
    keys = {"title": "T", "protocol": ABD, "lesson": "So.", "step": [{"say": "Go.", "do": WRITES}]}
    write_markdown(make_deck(write_file(tmp_path / "t.toml", keys)).pages, tmp_path / "out")
    assert sorted(path.name for path in (tmp_path / "out/fig").iterdir()) == [
        "01-t-01.svg",
        "01-t-02.svg",
    ]
    handout = (tmp_path / "out/handout.md").read_text(encoding="utf-8")
    assert "So." in handout and "01-t-02" not in handout and "# T" not in handout
