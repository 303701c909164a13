"""Functions on roles and their layers, under their current and former names.

Protocol files import these from here. The code is in `role` and `execution`.
"""

from playground.protocol.events import Path as Path
from playground.protocol.execution import apply_write as apply_write
from playground.protocol.execution import below as below
from playground.protocol.execution import copy_in_handler as copy_in_handler
from playground.protocol.execution import find_handling_layer as find_handling_layer
from playground.protocol.execution import find_unsilenced_base as find_unsilenced_base
from playground.protocol.execution import layer_at as layer_at
from playground.protocol.execution import one_of_many as one_of_many
from playground.protocol.execution import pair_layers as pair_layers
from playground.protocol.execution import part_of as part_of
from playground.protocol.execution import place_of as place_of
from playground.protocol.execution import reset_all as reset_all
from playground.protocol.execution import reset_volatile as reset_volatile
from playground.protocol.execution import run_handler as run_handler
from playground.protocol.execution import stack as stack
from playground.protocol.execution import thaw as thaw
from playground.protocol.execution import with_fields as with_fields
from playground.protocol.execution import with_layer as with_layer
from playground.protocol.execution import with_strategy as with_strategy
from playground.protocol.fields import layer as layer
from playground.protocol.fields import stable as stable
from playground.protocol.handlers import upon as upon
from playground.protocol.nodes import Ask as Ask
from playground.protocol.nodes import Layers as Layers
from playground.protocol.nodes import Nodes as Nodes
from playground.protocol.nodes import majority as majority
from playground.protocol.nodes import pids as pids
from playground.protocol.role import *  # noqa: F403 - what it imports was once importable from here
from playground.protocol.role import Needs as Needs
from playground.protocol.role import Role as Role
from playground.protocol.role import breaks as breaks
from playground.protocol.role import is_client as is_client
from playground.protocol.role import kinds as kinds
from playground.protocol.role import rename_nodes as rename_nodes
from playground.protocol.role import variables as variables

awake = thaw
"""The former name of `thaw`."""
twin = copy_in_handler
"""The former name of `copy_in_handler`."""
acted = run_handler
"""The former name of `run_handler`."""
renamed = rename_nodes
"""The former name of `rename_nodes`."""
compared = pair_layers
"""The former name of `pair_layers`."""
taker = find_handling_layer
"""The former name of `find_handling_layer`."""
written = apply_write
"""The former name of `apply_write`."""
forgotten = reset_volatile
"""The former name of `reset_volatile`."""
erased = reset_all
"""The former name of `reset_all`."""
turned = with_strategy
"""The former name of `with_strategy`."""
outspoken = find_unsilenced_base
"""The former name of `find_unsilenced_base`."""
