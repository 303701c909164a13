"""Converts names to identifiers for formats that have reserved words."""

import re
from collections.abc import Callable, Iterable


def assign_identifiers(names: Iterable[str], reserved: Callable[[str], object]) -> dict[str, str]:
    """Map each name to a unique identifier that is not reserved; unchanged where possible."""
    names = [*names]
    known = {name: name for name in names if _sanitise(name) == name and not reserved(name)}
    taken = {*known}
    for name in names:
        if name not in known:
            safe = _sanitise(name)
            if reserved(f"{safe}_"):  # a reserved prefix, such as WF_
                safe = f"n_{safe}"
            while safe in taken or reserved(safe):
                safe += "_"
            known[name] = safe
            taken.add(safe)
    return {name: known[name] for name in names}


def _sanitise(name: str) -> str:
    safe = re.sub(r"\W", "_", name, flags=re.ASCII)
    return safe if re.match(r"_*[A-Za-z]", safe) else f"n_{safe}"
