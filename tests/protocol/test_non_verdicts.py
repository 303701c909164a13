"""A result that can't be a verdict is refused. One that merely counts as true gets one remark."""

from fractions import Fraction
from functools import partial, wraps

import pytest

from playground.protocol import Clash, Map, Property, Role, always, between, eventually
from playground.protocol.non_verdicts import mute_result_remarks
from playground.protocol.remarks import forget_remarks, list_noted


class Node(Role):
    log: tuple[int, ...] = (1,)


class TwoNodes:
    def all(self, role):
        return [node for node in (Node("a"), Node("b")) if isinstance(node, role)]


class Judgement:
    def __bool__(self):
        return True


@pytest.fixture(autouse=True)
def _without_remarks():
    forget_remarks(__file__)


def returning(result, decorator=always):
    @decorator()
    def promise(system):
        return result

    return promise


RETURN_LINE = returning.__code__.co_firstlineno + 3


@pytest.mark.parametrize(
    ("result", "words"),
    [
        (["A"], "a list, which counts as true whatever it holds"),
        ({"A"}, "a set, which"),
        (Map({"a": 1}), "a Map, which"),
        (("A",), "a tuple, which"),
        (range(3), "a range, which"),
        (1, "a number, which counts as true unless it is 0"),
        (Fraction(1, 2), "a number, which"),
        (Node("a"), "a Node, which always counts as true"),
    ],
)
@pytest.mark.parametrize("decorator", [always, eventually])
def test_a_true_result_is_remarked_on_once_and_passed_on(result, words, decorator):
    promise = returning(result, decorator)
    with pytest.warns(UserWarning, match="the property promise") as caught:
        first, second = promise(TwoNodes()), promise(TwoNodes())
    assert first is second is result
    (remark,) = list_noted([__file__])
    assert len(caught) == 1
    assert remark.problem.startswith(f"the property promise returned {words}")
    assert (remark.kind, remark.line) == ("result", RETURN_LINE)


@pytest.mark.parametrize("result", [True, False, Clash("why"), Judgement(), (), 0, ""])
def test_a_verdict_or_a_false_result_gets_no_remark(result):
    assert returning(result)(TwoNodes()) is result
    assert list_noted([__file__]) == []


@pytest.mark.parametrize("result", [None, "why", iter([True]), (False, "why"), (Clash("why"), 1)])
def test_a_result_that_cannot_be_a_verdict_is_refused(result):
    with pytest.raises(TypeError, match="it returned"):
        returning(result)(TwoNodes())


@pytest.mark.parametrize(
    "result",
    [
        [True, False, True],
        [True],
        (False,),
        {False},
        {"a": False},
        Map({"a": False}).values(),
        [[False]],
        [("a", False)],
        [Clash("why")],
        Node("a").blank,
    ],
)
@pytest.mark.parametrize("decorator", [always, eventually])
def test_verdicts_in_a_collection_or_an_uncalled_function_are_refused(result, decorator):
    with pytest.raises(TypeError, match="which counts as true"):
        returning(result, decorator)(TwoNodes())


def test_an_empty_list_misses_a_goal_but_is_no_violation():
    assert not returning([], eventually)(TwoNodes())
    with pytest.raises(TypeError, match="an empty list, which counts as false; return all"):
        returning([])(TwoNodes())


def test_the_remark_names_the_line_inside_wrappers():
    def logged(check):
        return wraps(check)(lambda *nodes: check(*nodes))

    def read_log(field, old, new):
        return getattr(new, field)

    wrapped = between(each=Node)(logged(read_log))
    bound = Property("bound", "between", partial(wrapped.check, "log"), each=Node)
    with pytest.warns(UserWarning, match="the property bound returned a tuple"):
        assert bound(TwoNodes(), TwoNodes()) is True
    (remark,) = list_noted([__file__])
    assert remark.line == read_log.__code__.co_firstlineno + 1


def test_an_asynchronous_check_is_refused():
    @always()
    async def promise(system):
        return False

    with pytest.raises(TypeError, match=r"a coroutine, .*; define it without async"):
        promise(TwoNodes())


def test_a_muted_result_is_still_remarked_on_later():
    promise = returning(["A"])
    with mute_result_remarks():
        promise(TwoNodes())
    assert list_noted([__file__]) == []
    with pytest.warns(UserWarning, match="the property promise"):
        promise(TwoNodes())


@pytest.mark.filterwarnings("error")
def test_a_remark_changes_no_result_if_warnings_are_errors():
    assert returning(3)(TwoNodes()) == 3
    assert len(list_noted([__file__])) == 1
