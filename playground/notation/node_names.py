"""How commands write the names of nodes, and the links and groups that consist of them."""

import re
from collections.abc import Iterable

from playground.notation.quotes import OPENING_MARKS, QUOTED_PATTERN, parse_string
from playground.values import quoted

_BARE_NAME = r"""[^\s,>|{}()="'*][^\s,>|{}()="*]*"""
NAME_PATTERN = rf"(?:{_BARE_NAME}|{QUOTED_PATTERN})"
"""A node name in a command. It is quoted if it contains a space or a reserved character."""


ANY_NODE = "\0"
"""The wildcard for nodes, typed as *. It differs from "*", which is a valid node name."""


def name_text(pid: str) -> str:
    """Format a node name, or the wildcard, as it is typed in a command."""
    if pid == ANY_NODE:
        return "*"
    is_bare = re.fullmatch(rf"({_BARE_NAME})?", pid) and OPENING_MARKS.isdisjoint(pid)
    return pid if is_bare else quoted(pid)


def link_text(src: str, *dsts: str) -> str:
    return links_text((src,), dsts)


def links_text(srcs: Iterable[str], dsts: Iterable[str]) -> str:
    """Format the links from each of `srcs` to each of `dsts`, as in "r1,r2>c1"."""
    # A final hyphen would be read as part of the arrow.
    senders = (quoted(src) if src.endswith("-") else name_text(src) for src in srcs)
    return f"{','.join(senders)}>{','.join(map(name_text, dsts))}"


def groups_text(*groups: Iterable[str]) -> str:
    """Format the sides of a partition, as in "{p1,a1} | {a2,a3}"."""
    return " | ".join("{" + ",".join(map(name_text, group)) + "}" for group in groups)


def parse_name(typed: str) -> str:
    """Parse a typed node name. This is the inverse of `name_text`."""
    if typed == "*":
        return ANY_NODE
    return parse_string(typed) if typed.startswith('"') else typed
