"""The forgeries that a protocol lists itself, for the forging sheet and for searches."""

from itertools import islice

from playground.core import Envelope
from playground.protocol import Message
from playground.protocol.containment import describe_exception
from playground.session.session import Session
from playground.text.errors import BadInput, describe_unknown

MAX_FORGERIES = 100_000
"""The number of forgeries above which a protocol's list is treated as infinite."""


def list_forgeries(session: Session) -> list[Envelope]:
    """Return the protocol's listed forgeries. Raises BadInput for an invalid or endless list."""
    if (offer := getattr(session.protocol.module, "forgeries", None)) is None:
        return []
    name = session.protocol.name
    found = list[Envelope]()
    try:
        made = list(islice(offer(session.nodes), MAX_FORGERIES + 1))
    except Exception as error:  # a user's protocol may raise anything
        raise BadInput(f"forgeries(nodes) of {name} raised {describe_exception(error)}") from error
    if len(made) > MAX_FORGERIES:
        raise BadInput(
            f"{name} offers more than {MAX_FORGERIES:,} forgeries; offer a finite set of them"
        )
    for each in made:
        match each:
            case (str(src), str(dst), Message() as message):
                if unknown_nodes := {src, dst} - set(session.world.rules.pids):
                    problem = describe_unknown("node", min(unknown_nodes), session.world.rules.pids)
                    raise BadInput(f"{name} offers {each!r} as a forgery: {problem}")
                found.append(Envelope(src, dst, message))
            case _:
                wanted = "(sender, receiver, message)"
                raise BadInput(f"{name} offers {each!r} as a forgery; expected {wanted}")
    return found
