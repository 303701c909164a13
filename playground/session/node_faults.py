"""The faults that need nothing but a node, so that a lecture can apply them at once."""

from typing import Literal

from playground.core import World
from playground.notation.commands import CutCommand
from playground.notation.node_names import name_text
from playground.protocol import Pid

NodeFault = Literal["crash", "recover", "isolate"]


def list_node_faults(world: World, pid: Pid) -> list[NodeFault]:
    """Return the faults that would change something at a node."""
    faults: list[NodeFault] = ["recover" if pid in world.down else "crash"]
    links = ((pid, other) for other in world.rules.pids if other != pid)
    if any(link not in world.cuts for link in links):
        faults.append("isolate")
    return faults


def spell_node_fault(fault: NodeFault, world: World, pid: Pid) -> str:
    if fault == "isolate":
        others = tuple(each for each in world.rules.pids if each != pid)
        return str(CutCommand(((pid,), others)))
    return f"{fault} {name_text(pid)}"
