"""Tries whether the messages of an unblocked run let a node of the blocked one go on.

A probe puts messages of the `UnblockedRun` into the `Standstill`, with all links healed, and
delivers them to one node. Only that node's handlers run, and the result is discarded.

A node is *in the goal's way* if the unblocked run would not end in the goal with this node left as
it is. It is unfinished if it is in the goal's way, or lacks an answer or an output that it has in
the unblocked run. It has asked for a kind of message if, in the unblocked run, that kind answers
a message which it has sent in the blocked one.

Messages let a node *go on* if it

- finishes: it makes a new output, or is no longer in the goal's way; or
- is unfinished or has asked for them, and sends a kind of message that it does not keep sending; or
- is unfinished and starts a timer, or stops one because it has its answer.

For example, a proposer at the standstill has one Promise and needs two. The Promise that it
receives in the unblocked run makes it send Accept, so it goes on.

Merely serving others is not going on, so there are two exceptions. A reply to the sender does not
count as sending, unless a client replies to an answer: an acceptor that would reply to a Prepare is
not waiting for one. And a server that gets clients' messages unasked goes on only by finishing, not
by passing a request on.

`standstill.accepted` are the nodes whose state does not keep the goal from holding.
"""

from collections.abc import Iterable, Iterator, Sequence

from playground.core import CannotStep, Deliver, Envelope, Step, World
from playground.core.network import find_reachable
from playground.core.requests import OutputRecord, record_output
from playground.core.step import perform
from playground.protocol import Pid, Role
from playground.session.long_run import Slices
from playground.values import replace
from playground.why.replay import Replayer
from playground.why.run import route_of
from playground.why.waiting.standstill import Standstill, holds_in, list_outputs
from playground.why.waiting.unblocked_runs import UnblockedRun

MAX_MESSAGES = 8
"""The most messages of one kind and sender that are kept. Each try delivers them all again."""


class DeliveryProbe:
    """Tries the messages of one unblocked run on one node. Each delivery counts as a replayed step.

    _clients    the nodes that wait for the answer to a request
    _world      the standstill without its partitions, from which every try begins
    _asked_for  the kinds of messages that it has asked for
    """

    def __init__(
        self, replayer: Replayer, standstill: Standstill, unblocked: UnblockedRun, pid: Pid
    ) -> None:
        self._replayer = replayer
        self._standstill = standstill
        self._unblocked = unblocked
        self._pid = pid
        self._clients = standstill.clients
        self._world = replace(standstill.state.world, cuts=frozenset())
        self._is_in_goals_way = self._would_spoil_goal()
        self._is_unfinished = self._is_in_goals_way or self._lacks_result()
        self._asked_for = {route_of(answer).kind for answer in self._list_answers()}

    @property
    def is_idle(self) -> bool:
        """Whether the node is a bystander of a partition, so that its wait is not worth reporting.

        It is no client, and not in the goal's way. And it is either cut off from a client while the
        goal is content with its state, or has been cut off from a pending request since that was
        made.
        """
        pid = self._pid
        standstill = self._standstill
        if self._is_in_goals_way or pid in self._clients:
            return False
        world = standstill.state.world
        sides = (find_reachable(client, world.rules.pids, world.cuts) for client in self._clients)
        if pid in standstill.accepted and any(pid not in side for side in sides):
            return True
        return any(pid in request.apart for request in standstill.awaited)

    def has_asked_for(self, messages: Iterable[Envelope]) -> bool:
        return all(route_of(envelope).kind in self._asked_for for envelope in messages)

    def rank(self, kind: str) -> int:
        """Return a sort key for a kind of message: the answers to a client come first."""
        return 0 if self._pid in self._clients and kind in self._asked_for else 1

    def goes_on(self, messages: Sequence[Envelope]) -> Slices[bool]:
        """Check whether messages of one kind let the node go on. Raises OutOfSteps."""
        steps = yield from self._deliver(messages)
        return self._has_finished(steps) or self._has_taken_next_step(messages, steps)

    def lacks(self, envelope: Envelope) -> Slices[bool]:
        """Check whether the node is missing this message at the standstill. If it has asked for the
        message, any effect shows that. Any other message must let it go on.
        """
        if self.has_asked_for([envelope]):
            return bool((yield from self.drop_ignored([envelope])))
        return (yield from self.goes_on([envelope]))

    def drop_ignored(self, messages: Sequence[Envelope]) -> Slices[list[Envelope]]:
        """Keep the first few messages of each kind and sender that have an effect, such as the
        answer to the current ballot among those to all earlier ones. Raises OutOfSteps.
        """
        heeded: set[Envelope] = set()
        for route in dict.fromkeys(map(route_of, messages)):
            world = self._world
            count = 0
            for envelope in (e for e in messages if route_of(e) == route):
                yield self._replayer.spend()
                step = _inject(world, envelope)
                if step.has_effect(world, self._pid):
                    heeded.add(envelope)
                    world = step.world
                    count += 1
                if count == MAX_MESSAGES:
                    break
        return [envelope for envelope in messages if envelope in heeded]

    def _deliver(self, messages: Sequence[Envelope]) -> Slices[list[Step]]:
        """Deliver messages one after the other, beginning at the standstill."""
        world = self._world
        steps: list[Step] = []
        for envelope in messages:
            yield self._replayer.spend()
            steps.append(_inject(world, envelope))
            world = steps[-1].world
        return steps

    def _has_finished(self, steps: list[Step]) -> bool:
        """Check whether these steps take the node out of the goal's way, or make a new output."""
        if (
            steps
            and self._is_in_goals_way
            and self._goal_holds_with(steps[-1].world.nodes[self._pid])
        ):
            return True
        return self._has_new_output(steps)

    def _has_taken_next_step(self, messages: Sequence[Envelope], steps: list[Step]) -> bool:
        """Check whether the node goes on without finishing, by its timers or by what it sends.

        These are the last two cases of the module's list, with their exceptions.
        """
        is_client = self._pid in self._clients
        is_answer = self.has_asked_for(messages)
        only_serves = not is_client and all(e.src in self._clients for e in messages)
        if not is_answer and (only_serves or not self._is_unfinished):
            return False
        if self._is_unfinished and self._has_changed_timers(steps[-1].world, is_answer):
            return True
        # What a client sends back to the server that has answered it is its next phase, unless its
        # state stays the same, as when it refuses an outdated message.
        has_changed = steps[-1].world.nodes[self._pid] != self._world.nodes[self._pid]
        is_next_phase = is_client and is_answer and has_changed
        return self._has_sent_new_kind(messages, steps, counts_replies=is_next_phase)

    def _has_changed_timers(self, world: World, is_answer: bool) -> bool:
        """Check whether the node has started a timer, or an answer has made it stop one."""
        started = world.timers - self._world.timers
        stopped = self._world.timers - world.timers
        return bool(started or (is_answer and stopped))

    def _has_sent_new_kind(
        self, messages: Sequence[Envelope], steps: list[Step], counts_replies: bool
    ) -> bool:
        """Check for a kind of message that the node does not keep sending at the standstill."""
        usual = {route.kind for route in self._standstill.sending if route.src == self._pid}
        for message, step in zip(messages, steps, strict=True):
            for sent in step.sent:
                is_reply = sent.dst == message.src
                if route_of(sent).kind not in usual and (counts_replies or not is_reply):
                    return True
        return False

    def _has_new_output(self, steps: Iterable[Step]) -> bool:
        """Check for an output that the node has never made, or that answers a waiting client."""
        awaited = tuple(self._standstill.awaited)
        for pid, output in list_outputs(steps):
            if pid != self._pid:
                continue
            if (pid, output) not in self._standstill.outputs:
                return True
            # Recording an output changes the requests only if it answers one of them.
            record = OutputRecord(output, step=0, depth=0, writes=0)
            if record_output(awaited, pid, record) != awaited:
                return True
        return False

    def _lacks_result(self) -> bool:
        """Check whether the unblocked run answers a request of the node that is pending, or gives
        it a new output.
        """
        standstill = self._standstill
        unblocked = self._unblocked
        pending = [r for r in standstill.state.requests if r.may_be_pending and not r.crashed]
        answered = [(r.pid, r.input) for r in unblocked.last.requests if r.replies]
        if any(r.pid == self._pid and (r.pid, r.input) in answered for r in pending):
            return True
        return self._has_new_output(taken.result.step for taken in unblocked.steps)

    def _would_spoil_goal(self) -> bool:
        """Check whether the unblocked run would miss the goal with the node as it is now.

        A node that the goal accepts at the standstill is exempt, even if the unblocked run has
        moved on to a later term. So is every node if the unblocked run misses the goal anyway.
        """
        is_reached = self._replayer.property.name in self._unblocked.last.goals
        if not is_reached or self._pid in self._standstill.accepted:
            return False
        return not self._goal_holds_with(self._world.nodes[self._pid])

    def _goal_holds_with(self, node: Role) -> bool:
        """Check whether the goal holds at the end of the unblocked run, with this node put in."""
        world = self._unblocked.last.world
        changed = replace(world, nodes=world.nodes | {self._pid: node})
        return holds_in(self._replayer.property, changed)

    def _list_answers(self) -> Iterator[Envelope]:
        """Yield the unblocked run's answers to what the node has sent in the blocked one."""
        for taken in self._unblocked.steps:
            request = taken.delivered
            if request and request.src == self._pid and request in self._standstill.sent:
                yield from (e for e in taken.result.step.sent if e.dst == self._pid)


def _inject(world: World, envelope: Envelope) -> Step:
    """Deliver a message that need not be in flight. One that the node cannot take has no effect."""
    try:
        return perform(replace(world, network=world.network.put(envelope)), Deliver(envelope))
    except CannotStep:
        return Step(world)
