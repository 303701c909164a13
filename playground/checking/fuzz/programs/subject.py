"""The program that a campaign tests, and what all its kinds of run share."""

from dataclasses import replace

from playground.catalog.program_file import ProgramFile
from playground.checking.fuzz.planning import Scope
from playground.checking.fuzz.programs.checks import CheckCounts
from playground.maelstrom.node import Node
from playground.session.session import Session
from playground.text.errors import BadInput


class Subject:
    """Runs begin at `start`, which is `session` without its partitions. Raises BadInput."""

    def __init__(self, session: Session, start: Session, scope: Scope) -> None:
        assert isinstance(session.protocol, ProgramFile)
        if session.state.broken:
            name = session.state.broken[0].property
            raise BadInput(f"{name} is already violated; go back to an earlier event")
        self.session = session
        self.start = start
        self.scope = scope
        self.seed = scope.seed
        module = session.protocol.module
        self.program = module.program
        self.workload = module.requests
        named = tuple(map(session.protocol.property, scope.properties))
        self.properties = named or session.properties
        self.asks = None if scope.vary else scope.asks
        if self.asks is not None:  # the user's own requests stay as they are
            self.workload = replace(self.workload, adapter=None)
        self.real_time = start.world.all(Node)[0].real_time
        self.checks = CheckCounts(self.workload, self.properties)
        # A node's past is the root of a tree, which remembers its reactions to all later inputs.
        pasts = [node.past for node in start.world.all(Node) if node.past]
        self._earlier_children = {past: dict(past.children) for past in pasts}

    def forget_runs(self) -> None:
        """Stop the processes, and forget what they have done since the start."""
        self.program.stop()
        for past, children in self._earlier_children.items():
            past.children = dict(children)

    def list_fault_kinds(self) -> tuple[str, ...]:
        model = self.start.world.rules.model
        faults = {
            "delays": True,
            "reordering": True,
            "partitions": "lossy" in model.links and len(self.start.world.all(Node)) > 1,
            "duplicates": "duplicating" in model.links,
            "restarts": model.crashes > 0,
        }
        return tuple(name for name, injected in faults.items() if injected)
