"""Finds the steps at which a run has lost the commands of its unanswered requests."""

from typing import NamedTuple

from playground.core.requests import ClientRequest
from playground.session.state import State
from playground.views.requests import is_carried_by, is_held_by_node, request_outcome
from playground.why.run import RecordedRun, RecordedStep


class Loss(NamedTuple):
    """No node holds the command of a request.

    given_up  the last step before which a node held it, if one did
    end       the step that has lost it, unless a message in flight still holds it
    """

    request: ClientRequest
    given_up: RecordedStep | None
    end: RecordedStep | None

    def describe_end(self) -> str:
        assert self.end is not None
        for pid in self.end.after.world.down - self.end.before.world.down:
            return f"it was only in {pid}'s memory"
        if self.end.flight and self.end is not self.given_up:
            return f"its last copy was in that {type(self.end.flight.envelope.message).__name__}"
        for each in self.end.result.step.lost:
            if is_carried_by(self.request, each.message):
                kind = type(each.message).__name__
                return f"its last copy was in the {kind} that never reaches {each.dst}"
        return "no node holds it from here on"


def list_losses(run: RecordedRun) -> list[Loss]:
    pending = (each for each in run.last.requests if each.pending)
    return [_find_loss(run, each) for each in pending if not is_held_by_node(each, run.last.world)]


def _find_loss(run: RecordedRun, request: ClientRequest) -> Loss:
    later = (step for step in reversed(run.steps) if step.number > request.step)
    given_up = next((step for step in later if is_held_by_node(request, step.before.world)), None)
    if not _is_lost(request, run.last):
        return Loss(request, given_up, None)
    end = next(step for step in reversed(run.steps) if not _is_lost(request, step.before))
    # An old message may outlast the nodes' copies. Its arrival is not what has lost the command.
    is_old = given_up and end.delivered and end.flight and end.flight.key < given_up.before.keys
    return Loss(request, given_up, given_up if is_old else end)


def _is_lost(request: ClientRequest, state: State) -> bool:
    same = (each for each in state.requests if each.identity == request.identity)
    outcomes = (request_outcome(each, state) for each in same)
    return any(each.stranded and each.fate == "failed" for each in outcomes)
