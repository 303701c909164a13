"""Names and call forms that protocol files of earlier versions use."""

import pytest

from playground import protocol
from playground.protocol import Input, Role, layer, observations, roles, stable
from protocols.consensus import paxos


class Begin(Input):
    pass


class Lower(Role):
    term: int = stable(0)
    votes: int = 0


class Upper(Role):
    lower: Role = layer()

    def start(self):
        self.request(layer="lower", asked=Begin())
        self.request("lower", asked=Begin())
        self.request("lower", Begin())


@pytest.mark.parametrize(
    "name", ["Ask", "Layers", "Nodes", "layer", "majority", "pids", "stable", "upon"]
)
def test_the_vocabulary_can_be_imported_from_roles(name):
    assert getattr(roles, name) is getattr(protocol, name)


def test_a_node_step_is_also_called_a_happening():
    assert observations.Happening is observations.NodeStep


def test_a_role_lists_its_initial_values():
    assert Lower("p1", term=3, votes=2).blank() == {"term": 0, "votes": 0}
    assert Lower.volatile_fields == {"votes": 0}


def test_a_role_may_have_a_field_called_blank():
    class Ballot(Role):
        blank: bool
        size: int

    assert roles.erased(Ballot("p1", True, 3)).blank is True


def test_request_takes_keywords():
    _, [first, second, positional] = roles.acted(Upper("p1", Lower("p1")), "start", ())
    assert first == second == positional


def test_written_takes_dotted_names():
    assert roles.written(Upper("p1", Lower("p1")), {"lower.term": 2}).lower.term == 2
    assert roles.written(node=Lower("p1"), values={"term": 2}).term == 2


@pytest.mark.parametrize("keyword", ["happening", "node_step"])
@pytest.mark.parametrize("observation", [observations.inputs(Begin), observations.Trace(Begin)])
def test_observations_take_either_keyword(observation, keyword):
    step = {keyword: observations.Happening("p1", Begin(), Lower("p1"), Lower("p1"), ())}
    assert [*observation.see(**step)] == [("p1", Begin())]
    assert [*observation.grow(observation.none, **step)] == [("p1", Begin())]


def test_paxos_roles_need_no_timeout():
    acceptors = ("a1", "a2", "a3")
    assert paxos.Proposer("p1", acceptors, acceptors) in paxos.setup()
    assert paxos.Acceptor("a1", acceptors, acceptors) in paxos.setup()
    assert not {"timeout", "backoff"} & {*paxos.Proposer.variables()}
