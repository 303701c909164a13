"""Asks a what-if about a node in all lanes, on a comparison's screen or in its lecture."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from playground.core import World
from playground.lazy import lazy_import
from playground.player.action_ids import ActionId
from playground.player.actions import REQUEST_ACTIONS, UserAction
from playground.protocol import Pid
from playground.session.node_faults import list_node_faults
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.what_if import WhatIf, WhatIfVerb, takes_requests
from playground.text.styled_text import line
from playground.tui.keys.offers import FAULT_ACTIONS, NODE_PRIORITIES, offer_node_faults
from playground.tui.screens.action_screen import ActionScreen
from playground.tui.widgets.board import Board
from playground.values import replace
from playground.views.partitions import list_servers, node_list, partition_of

if TYPE_CHECKING:
    from playground.tui.dialogs import pick_screen
else:
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")

WHAT_IF_VERBS: dict[ActionId, WhatIfVerb] = {
    **{action: fault for fault, action in FAULT_ACTIONS.items()},
    "write": "write at",
    "read": "read at",
}


class WhatIfKeys:
    """The keys that act on the board's selected node. Without one, they ask which is meant."""

    def __init__(
        self, screen: ActionScreen, lanes: SideBySide, board: Board, run: Callable[[str], None]
    ) -> None:
        """`run` executes a command in all lanes, and shows the result or the error."""
        self._screen = screen
        self._lanes = lanes
        self._board = board
        self._run = run

    @property
    def _world(self) -> World:
        return self._board.lanes[self._board.chosen].session.world

    def offer_keys(self) -> list[UserAction]:
        """Return in stores the requests on the selected node's side, and that node's faults."""
        pid = self._board.node
        if pid is None:
            return []
        requests = REQUEST_ACTIONS if takes_requests(self._lanes.scripted_lanes) else ()
        offers = [replace(each, footer=NODE_PRIORITIES["cut"]) for each in requests]
        return [*offers, *offer_node_faults(self._world, pid)]  # first those that never change

    def ask(self, action: ActionId) -> None:
        verb = WHAT_IF_VERBS[action]
        is_request = action in ("write", "read")
        if is_request and not takes_requests(self._lanes.scripted_lanes):
            self._screen.inform(f"{action!r} works only in a comparison of read/write stores")
            return
        choices = self._list_sides() if is_request else self._list_nodes(verb)
        pid = self._board.node
        if pid is not None and (is_request or pid in choices):
            self._apply(verb, pid)
        elif len(choices) == 1:
            self._apply(verb, *choices)
        elif choices:
            items = [pick_screen.Item(line(label), each) for each, label in choices.items()]
            title = f"{action} on which side?" if is_request else f"{verb} which node?"
            picker = pick_screen.PickScreen(title, items, enter=verb.removesuffix(" at"))
            self._screen.app.push_screen(picker, lambda chosen: self._apply(verb, chosen))
        else:
            self._screen.inform(f"there is no node to {verb}")

    def _list_nodes(self, verb: WhatIfVerb) -> dict[Pid, str]:
        """Return the nodes at which a fault is possible, servers first, each with its label."""
        world = self._world
        able = (pid for pid in world.rules.pids if verb in list_node_faults(world, pid))
        servers = list_servers(world)
        return {pid: pid for pid in sorted(able, key=lambda pid: pid not in servers)}

    def _list_sides(self) -> dict[Pid, str]:
        """Return the first server of each side, with the names of all its servers."""
        servers = list_servers(self._world)
        sides = (
            [pid for pid in side if pid in servers] for side in partition_of(self._world).sides
        )
        return {side[0]: node_list(side) for side in sides if side}

    def _apply(self, verb: WhatIfVerb, pid: Pid | None) -> None:
        if pid:
            self._board.select_node(pid)
            self._run(str(WhatIf(verb, pid, self._board.chosen)))
