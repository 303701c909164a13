"""Traitors lie unless the user bounds their forgeries, wherever the search is asked for."""

import re

import pytest

from playground.checking.portfolio.report import answer_request
from playground.checking.search.request import read
from playground.session.session import Session
from playground.testing import Faults, load, search
from playground.tui.forms.search_form import search_form
from tests.checking.portfolio.subjects import ORDERS
from tests.helpers import played

SPLIT = ("search", "om", "--corrupt", "2", "--way", "agreement violated")

QUIET = '''
from orders import Captain
from playground.protocol import breaks

@breaks("rows", byzantine=True)
class Quiet(Captain):
    """It is a traitor that still runs the honest code."""
'''


@pytest.fixture
def orders(tmp_path):
    (tmp_path / "orders.py").write_text(ORDERS.replace("AUTH", "channel"))
    (tmp_path / "orders_wrong.py").write_text(QUIET)
    return tmp_path / "orders.py"


def read_next(ran):
    return re.search(r"(?m)^Next: (.*)", ran.out)[1]


def test_two_traitors_split_four_generals(cli):
    assert cli(*SPLIT).out.startswith("Possible")


def test_a_bound_of_zero_keeps_them_silent(cli):
    ran = cli(*SPLIT, "--forgeries", "0")
    assert ran.out.startswith("Impossible") and read_next(ran).endswith("--forgeries 1")


def test_one_traitor_is_tolerated_whatever_it_forges(cli):
    ran = cli("search", "om", "--corrupt", "1")
    assert ran.out.startswith("Complete: no violation with one Command input and forgeries")


def test_a_search_that_finishes_only_with_silent_traitors_is_not_complete(cli):
    report = cli("search", "om", "--corrupt", "l1", "--states", "150", "--json").json
    assert (report["verdict"], report["stopped"]) == ("bounded", "states")
    assert report["cut"].startswith("the search with forgeries after ")
    assert "no forgeries" in report["untried"]
    assert cli(*SPLIT[:3], "l1", *SPLIT[4:], "--states", "150").out.startswith("Unknown")


def test_both_searches_say_how_far_they_came_if_neither_is_finished(cli):
    untried = cli("search", "om", "--corrupt", "1", "--depth", "3", "--json").json["untried"]
    assert untried[0].startswith("a second search, with forgeries, in only")
    assert "no forgeries" in untried


def test_forgeries_are_counted_on_fifo_links(cli, orders):
    orders.write_text(orders.read_text().replace("Model(", 'Model(links=("fifo",), '))
    assert cli("search", orders, "--corrupt", "c", "--property", "rows").status == 1


def test_the_workload_spares_a_silent_traitor(cli):
    silenced = ("--do", "corrupt c silent", "--do", "corrupt l1 silent")
    assert cli("search", "om", *silenced, *SPLIT[4:], "--crashes", "0").status == 0


def test_the_next_command_adds_a_traitor_where_there_are_no_timers(cli):
    ran = cli("search", "om", "--set", "n=3", "--way", "validity violated")
    assert read_next(ran).endswith("--corrupt 1")


def test_too_few_generals_are_safe_only_without_traitors(cli):
    ran = cli("search", "om", "--set", "n=3", "--crashes", "0")
    assert ran.out.startswith("Complete: no violation with one Command input and no traitors.")
    assert read_next(ran).endswith("--corrupt 1")


@pytest.mark.parametrize("line", ["search agreement", "way agreement violated"])
@pytest.mark.parametrize(("bound", "is_found"), [("", True), ("forgeries=0", False)])
def test_traitors_lie_on_the_screen(line, bound, is_found):
    session = played("synchronous/om", "corrupt c silent", "corrupt l1 silent")
    report = answer_request(session, read(session, f"{line} crashes=0 {bound}"))
    assert bool(report.lines) == is_found


@pytest.mark.parametrize(("typed", "command"), [("", "search"), ("0", "search forgeries=0")])
def test_the_form_tells_no_bound_from_a_bound_of_zero(typed, command):
    values = {"limit.forgeries": typed}
    assert search_form(played("synchronous/om"), values).spell(values) == command


def test_the_traitors_of_a_set_up_lie_in_python(orders):
    setup = {"bug": "quiet"}
    assert search(orders, "rows", setup=setup).violation
    assert search(orders, "rows", Faults(crashes=0), setup=setup).violation
    assert search(orders, "rows", Faults(forgeries=0), setup=setup).violation is None


def test_silent_traitors_of_a_world_prove_nothing_unless_they_are_asked_for(orders):
    session = Session(load(orders), {})
    session.execute("corrupt c")
    rows = session.protocol.property("rows")
    assert search(session.world, rows).outcome == "unknown"
    assert search(session.world, rows, Faults(forgeries=0)).complete
