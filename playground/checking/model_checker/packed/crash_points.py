"""Selects the crashes in the middle of a step that a search has to try.

The effects of a step (sends, disk writes, outputs and so on) happen in order. Crash point k lets
the first k happen, and then the node crashes. So a step with n effects has the points 0 to n.

Rules
-----

A search tries a plain crash in every world, so it already has two runs that resemble each point:
the crash before the step, and the step followed by the crash after it. A point is skipped only if
one of these runs has the same outcome.

1. These points are tried without any comparison (`_is_required`):

   a. all of them in an exact search;
   b. the inner points 0 < k < n, except in a tick;
   c. point 0, if it matters that the message is consumed;
   d. with a `between` property: the points k > 0 of a step that changes what survives a crash, and
      all points of a tick.

2. The other points are run and compared with the two plain runs (`_is_redundant`) if the step is
   observed, is an input or is a tick. So is point n of a step that changes what survives a crash,
   if the node has layers.

3. What remains is skipped without being run: the points 0 and n of an unobserved step.

Theory of operation
-------------------

A crash erases volatile fields and timers. All that is left of a step is its disk writes, its
messages, what observations recorded, and the fact that its event was consumed.

Point 0 writes and sends nothing. The crash before the step differs only in that the timeout is not
spent, or the message is still in flight. That run can do all that this one can, by never delivering
the message, unless something counts the message or waits for it (1c). An input is different, since
it advances the client's program, and an observation may record the event itself (2).

Point n has made every write and sent every message, like the crash after the step. But only the
complete step shows its volatile fields to an observation, and only the complete step creates or
discards a layer, which is not an effect of its own (2).

A node that crashes in a round may lose any message that it sent in that round. So the crash after
a tick also stands for points that sent less, and the inner points of a tick are compared too. The
exception is a history that records crashes: all nodes handle a tick in one step, so only a crash
point can put the crash between the outputs of two nodes.

Reaching the same world is not enough for a `between` property, which would see the step and the
crash after it as two changes instead of one. The single change looks like a plain crash unless the
step changes the disk or other nodes take part in it (1d), or it records a fact that such a property
reads. In the last case, the crash after the step does not count as the same outcome.

Limits
------

Only the points that `Faults.points` allows are considered. Rule 3 assumes that an observation which
records nothing for a whole step records nothing for a part of it. That holds for the observations
in `playground.protocol`, but a subclass of `Observation` could break it.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour, PackedReaction
from playground.core import Action, Ask, Crash, Tick
from playground.protocol import Instant, Property


class _Step(NamedTuple):
    """A step of node `i` from the state `body`; `whole` is its reaction without a new crash.

    A state is given by its number in `behaviour.bodies[i]`. A `PackedReaction` has the next `body`,
    the messages `sent`, the number of `effects`, and what observations record: `facts` for those
    that are sets, and `traced` for those that are sequences.
    """

    behaviour: Behaviour
    i: int
    body: int
    action: Action
    now: Instant | None
    whole: PackedReaction

    @property
    def is_tick(self) -> bool:
        return isinstance(self.action, Tick)

    def is_down(self, body: int) -> bool:
        return self.behaviour.bodies[self.i][body].down

    def cut_at(self, k: int) -> PackedReaction:
        """Return the reaction that ends in a crash after `k` effects."""
        doomed = self.behaviour.with_crash_point(self.i, self.body, k)
        return self.behaviour.react(self.i, doomed, self.action, self.now)

    def crash(self, body: int) -> PackedReaction:
        """Return the reaction to a plain crash in this state."""
        return self.behaviour.react(self.i, body, Crash(self.behaviour.pids[self.i]), self.now)

    def changes_disk(self) -> bool:
        """Return whether the step changes what a crash leaves of the node."""
        return self._crashed(self.body) != self._crashed(self.whole.body)

    def _crashed(self, body: int) -> int:
        """Return the number of the state that a crash leaves of this one."""
        return body if self.is_down(body) else self.crash(body).body


def interrupted(
    behaviour: Behaviour, faults: Faults, i: int, body: int, action: Action, now: Instant | None,
    *, every: bool = False, loses: bool = False, pairs: Sequence[Property] = (),
) -> Iterator[tuple[int, PackedReaction]]:  # fmt: skip
    """Yield the crash points to try in a step of node `i`, each with the reaction that it leaves.

    every  also yield the redundant points
    loses  it matters that the step consumes its message
    pairs  the `between` properties of the search
    """
    step = _Step(behaviour, i, body, action, now, behaviour.react(i, body, action, now))
    visible = bool(pairs) and (step.is_tick or step.changes_disk())
    for k in faults.points(step.whole.effects):
        required = every or _is_required(step, k, loses, visible)
        if required or _may_differ(step, k):
            cut = step.cut_at(k)
            if not step.is_down(cut.body):
                return  # the node has no handler for this event, so it reaches no crash point
            if required or not _is_redundant(step, cut, pairs):
                yield k, cut


def _is_required(step: _Step, k: int, loses: bool, visible: bool) -> bool:
    """Apply rule 1. `visible` means that a `between` property can tell the step from a crash."""
    if step.is_tick:
        return visible
    if k == 0:
        return loses
    return k < step.whole.effects or visible


def _may_differ(step: _Step, k: int) -> bool:
    """Apply rule 2: return whether this point has to be compared with the plain crashes."""
    if step.whole.facts or step.whole.traced or isinstance(step.action, Ask | Tick):
        return True
    has_layers = step.behaviour.bodies[step.i][step.body].role.layers
    return k > 0 and bool(has_layers) and step.changes_disk()


def _is_redundant(step: _Step, cut: PackedReaction, pairs: Sequence[Property]) -> bool:
    """Return whether the crash before or after the step has the same outcome as `cut`."""
    before = step.crash(step.body)
    whole = step.whole
    if step.is_tick and before.traced:
        return False  # a history shows the crash among the outputs of the other nodes
    if not cut.sent and _has_outcome_of(cut, before):
        return True
    if step.is_down(whole.body):  # a crash point was already set, so no crash can follow
        return _has_outcome_of(cut, whole)
    return (
        _has_outcome_of(cut, whole, step.crash(whole.body))
        and (cut.sent == whole.sent or step.is_tick)
        and not _records_fact_for(step, pairs)
    )


def _records_fact_for(step: _Step, properties: Sequence[Property]) -> bool:
    """Return whether the whole step records a fact that one of these properties reads."""
    facts = step.whole.facts
    index_of = step.behaviour.observation_index
    return facts is not None and any(facts[index_of(o)] for p in properties for o in p.sees)


def _has_outcome_of(cut: PackedReaction, *steps: PackedReaction) -> bool:
    """Return whether taking `steps` in order gives the node state and observations of `cut`."""
    # For each observation, what the steps add to it: sets are united, and traces concatenated.
    facts = zip(*(step.facts for step in steps if step.facts), strict=True)
    traced = zip(*(step.traced for step in steps if step.traced), strict=True)
    return (
        cut.body == steps[-1].body
        and (cut.facts or ()) == tuple(frozenset().union(*parts) for parts in facts)
        and cut.traced == tuple(sum(parts, ()) for parts in traced)
    )
