"""The methods that a handler may call are known exactly, or not claimed to be known."""

import pytest

from playground.checking.model_checker.exhaustive.call_graph import find_callees
from playground.protocol import Role


def helper(node):
    return node.leaf()


class Base(Role):
    count: int = 0

    def leaf(self):
        self.count += 1

    def inherited(self):
        return self.leaf()

    def replaced(self):
        return helper(self)


class Node(Base):
    @property
    def size(self):
        return self.leaf()

    def inherited(self):
        return super().inherited()

    def replaced(self):
        return self.leaf()

    def nested(self):
        return sorted((self.size for _ in "ab"), key=self.inherited)

    def by_helper(self):
        return helper(self)

    def by_name(self):
        return getattr(self, "le" + "af")()

    def by_alias(self):
        other = self
        return other.count

    def by_closure(self):
        return [helper(self) for _ in "ab"]

    def indirectly(self):
        return self.by_helper()


@pytest.mark.parametrize(
    ("method", "callees"),
    [
        ("leaf", ["leaf"]),
        ("inherited", ["inherited", "inherited", "leaf"]),
        ("size", ["leaf", "size"]),
        ("replaced", ["leaf", "replaced"]),
    ],
)
def test_calls_through_self_are_followed(method, callees):
    assert sorted(each.__name__ for each in find_callees(Node, method)) == callees


def test_nothing_is_certain_once_another_role_is_read():
    assert find_callees(Node, "size", holders=["count"]) is None
    assert find_callees(Node, "size", holders=["other"]) is not None


def test_calls_in_nested_code_are_not_missed():
    found = find_callees(Node, "nested")  # None where making a closure looks like passing self
    assert found is None or {"size", "inherited", "leaf"} <= {each.__name__ for each in found}


@pytest.mark.parametrize("method", ["by_helper", "by_name", "by_alias", "by_closure", "indirectly"])
def test_nothing_is_certain_once_self_is_passed_on(method):
    assert find_callees(Node, method) is None
