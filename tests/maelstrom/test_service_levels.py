"""Each weak store allows the sequences of answers that Maelstrom's does, and no others."""

from itertools import product
from random import Random

import pytest

from playground.core import Ask, Deliver, Envelope, Fire, Replay, begin, perform, step
from playground.maelstrom.messages import body_of, encode, from_body
from playground.maelstrom.services import SERVICES, CatchUp, execute
from playground.protocol import Role

CLIENTS = "n1", "n2"
KEYS = "x", "y"


def draw_requests(seed, length=6):
    """Return requests whose updates reuse three values, so that a key returns to an old one."""
    random = Random(seed)
    requests = [("n1", {"type": "write", "key": key, "value": 0}) for key in KEYS]
    for _ in range(length):
        body = {"type": random.choice(["read", "read", "write", "cas"]), "key": random.choice(KEYS)}
        body |= {field: random.randrange(3) for field in ("value", "from", "to")}
        requests.append((random.choice(CLIENTS), body))
    return requests


def summarize(answer):
    return encode({key: value for key, value in answer.items() if key != "in_reply_to"})


def list_answers(name, requests):
    """Return each sequence of answers that a service can give."""
    store = SERVICES[name](name, frozenset(CLIENTS))
    runs = {(begin([*map(Role, CLIENTS), store]), ())}
    for client, body in requests:
        envelope = Envelope(client, name, from_body({**body, "msg_id": 0}))
        runs = {
            (done.world, (*answers, summarize(body_of(done.sent[0].message))))
            for world, answers in runs
            for start in list_catch_ups(world, envelope)
            for done in list_servings(start, envelope)
        }
    return {answers for _, answers in runs}


def list_catch_ups(world, request):
    """A read needs none, because its choices alone must give all answers."""
    if request.dst != "seq-kv" or body_of(request.message)["type"] == "read":
        return [world]
    behind = world.nodes["seq-kv"].max_staleness(request.src)
    inputs = [Ask("seq-kv", CatchUp(request.src, stale)) for stale in range(behind)]
    return [world, *(step(world, each) for each in inputs)]


def list_servings(world, request):
    served = perform(step(world, Replay(request)), Deliver(request))
    return [perform(served.world, Fire(*timer)) for timer in served.world.timers] or [served]


def list_sequential_answers(requests):
    """Return what Maelstrom's seq-kv can answer: it tries a request on any state since the
    client's last, and if that would change the state, it runs it on the latest one instead.
    """
    runs = [([{}], dict.fromkeys(CLIENTS, 0), ())]
    for client, body in requests:
        key = body["key"]
        following = []
        for states, seen, answers in runs:
            for at in range(seen[client], len(states)):
                cell = states[at].get(key, ())
                stored, answer = execute(cell, body)
                after = states
                if stored not in (None, cell):
                    stored, answer = execute(states[-1].get(key, ()), body)
                    after = [*states, states[-1] | ({key: stored} if stored else {})]
                now = at if after is states else len(states)
                following.append((after, seen | {client: now}, (*answers, summarize(answer))))
        runs = following
    return {answers for _, _, answers in runs}


@pytest.mark.parametrize("seed", range(20))
def test_seq_kv_gives_the_answers_of_its_definition_which_include_those_of_lin_kv(seed):
    requests = draw_requests(seed)
    sequential = list_answers("seq-kv", requests)
    assert sequential == list_sequential_answers(requests)
    assert list_answers("lin-kv", requests) <= sequential


def list_replicated_answers(requests):
    """Return what Maelstrom's lww-kv can answer: either of two replicas serves each request."""
    runs = set()
    for choices in product(range(2), repeat=len(requests)):
        replicas = {}, {}
        answers = []
        for choice, (_, body) in zip(choices, requests, strict=True):
            stored, answer = execute(replicas[choice].get(body["key"], ()), body)
            if stored:
                replicas[choice][body["key"]] = stored
            answers.append(summarize(answer))
        runs.add(tuple(answers))
    return runs


@pytest.mark.parametrize("seed", range(20))
def test_lww_kv_gives_the_answers_of_two_replicas_that_never_merge(seed):
    requests = draw_requests(seed)
    assert list_answers("lww-kv", requests) == list_replicated_answers(requests)


def write(client, key, value):
    return client, {"type": "write", "key": key, "value": value}


def read(client, key):
    return client, {"type": "read", "key": key}


def test_seq_kv_may_give_the_current_answer_from_an_old_state():
    updates = [("y", 0), ("x", "free"), ("x", "held"), ("y", 4), ("x", "free")]
    requests = [*(write("n1", *update) for update in updates), read("n2", "x"), read("n2", "y")]
    free, old = (summarize({"type": "read_ok", "value": value}) for value in ("free", 0))
    assert (free, old) in {answers[-2:] for answers in list_answers("seq-kv", requests)}


def test_a_write_of_a_value_that_its_node_last_saw_can_take_effect():
    requests = [write("n2", "x", 1), write("n1", "x", 2), write("n2", "x", 1), read("n1", "x")]
    assert list_answers("lin-kv", requests) < list_answers("seq-kv", requests)
