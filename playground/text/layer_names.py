"""The plain name of a layer, and of its timers and variables, for players.

Commands and the details address a layer by its whole path, such as `ic.led_by.p1`. A player needs
only what the layer is and which instance of it is meant: "entry p1".
"""

from playground.protocol import Role, Timer
from playground.protocol.display import describe
from playground.protocol.events import Path, dotted
from playground.protocol.execution import layer_at, place_of, stack
from playground.text.styled_text import make_visible


def name_layer(node: Role, path: Path) -> str:
    """Name a layer by its field, after the instances that it lies in: "omega", "slots 3, omega".

    A role's `__layer_labels__` may give another name for a field, with `{}` for an instance's key.
    The empty path, which is that of the node itself, gives "".
    """
    words: list[str] = []
    holder: Role | None = node
    while path and holder is not None:
        place, path = place_of(holder, path)
        field, *key = place
        if key or not path:
            labels = getattr(holder, "__layer_labels__", {})
            label = labels.get(field, name_field(str(field)) + " {}")
            words.append(label.replace("{}", " ".join(map(describe, key))).strip())
        holder = layer_at(holder, place) if path else None
    return make_visible(", ".join(words))


def name_field(name: str) -> str:
    """Write the name of a variable or a layer as words: "voted for"."""
    return name.replace("_", " ").strip()


def name_timer(node: Role, timer: Timer) -> str:
    """Name a timer by its label, and by its layer if it has one: "Check p1 (omega)"."""
    return add_layer(make_visible(describe(timer.bare)), name_layer(node, timer.path))


def add_layer(name: str, layer: str) -> str:
    """Follow the name of a timer or a variable by that of its layer, if it has one."""
    return f"{name} ({layer})" if layer else name


def name_variable(node: Role, name: str) -> str:
    """Name a variable that is given by its dotted name: "voted for", "promised (order)"."""
    prefix, _, field = name.rpartition(".")
    paths = (path for path, _ in stack(node) if dotted(path) == prefix)
    path = next(paths, None)
    if path is None:  # an instance that does not exist at present, as after a crash
        return add_layer(name_field(field), make_visible(name_field(prefix.replace(".", " "))))
    return add_layer(name_field(field), name_layer(node, path))
