"""Keeps to the forgeries that the notation can write.

A violation is shown and saved as commands, and `forge` reads each field by its annotation. If that
is wrong, or names a type that the notation lacks, the command is refused or sends another message.
So a forgery is written and read back before it is used, and what was read is used in its place:
a field that is declared as a float has 2.0 in the search too, and not 2.
"""

from collections.abc import Iterable
from functools import lru_cache

from playground.core import Envelope
from playground.notation.commands import ForgeCommand
from playground.notation.grammar import parse
from playground.protocol import Message
from playground.protocol.events import Path
from playground.session.resolve import Resolver
from playground.session.spelling import spell_forgery
from playground.values import replace


def keep_writable(resolver: Resolver, forgeries: Iterable[Envelope]) -> tuple[Envelope, ...]:
    """Return the forgeries that a command can send, as it sends them."""
    return tuple(filter(None, (reread_forgery(resolver, e) for e in forgeries)))


def reread_forgery(resolver: Resolver, forgery: Envelope) -> Envelope | None:
    """Return what the command for a forgery sends, or None if that does not equal the forgery."""
    message = _reread_message(resolver, forgery.message, forgery.path)
    return None if message is None else replace(forgery, message=message)


@lru_cache(maxsize=4096)  # a message is forged on many links
def _reread_message(resolver: Resolver, message: Message, path: Path) -> Message | None:
    try:
        command = parse(spell_forgery(Envelope("sender", "receiver", message, path=path)))
        assert isinstance(command, ForgeCommand)
        reread = resolver.build(Message, command.kind, command.fields)
        is_same = reread == message and resolver.parse_path(command.layer) == path
    except Exception:  # noqa: BLE001 - BadInput, or whatever a user's class raises
        return None
    return reread if is_same else None
