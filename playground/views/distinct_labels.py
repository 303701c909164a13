"""The screen's labels of messages and other events, extended where two would look alike."""

from collections.abc import Iterator

from playground.protocol import Event, Pid
from playground.protocol.events import Path, dotted
from playground.protocol.execution import one_of_many
from playground.protocol.labels import SEPARATOR, describe
from playground.session.state import State
from playground.text.signatures import format_compact
from playground.text.styled_text import Line, format_short, line, make_visible
from playground.views.event_text import event_text, is_refusal


class DistinctLabels:
    """Gives different events different labels, and the same event always the same one.

    A label may omit fields. The screen makes up for that with the details of the selection, which
    printed text lacks. So the first event keeps a label, and every other event with that label is
    followed by the fields in which it differs from the first: "Append term 2 · prev_term 1".
    """

    def __init__(self) -> None:
        self._labels: dict[tuple[Event, Path], Line] = {}
        self._owners: dict[str, tuple[Event, Path]] = {}

    def format(
        self, event: Event, state: State | None = None, pid: Pid = "", path: Path = ()
    ) -> Line:
        """Return the label of an event for the layer at `path` of node `pid`."""
        key = event, path
        if key not in self._labels:
            layer = one_of_many(state.world.nodes[pid], path) if state else ""
            label = event_text(event) + make_visible(f" for {layer}" if layer else "")
            tag = "refusal" if is_refusal(event) else "strong"
            self._labels[key] = line((label, tag), self._claim(label, key))
        return self._labels[key]

    def _claim(self, label: str, key: tuple[Event, Path]) -> str:
        """Reserve a label for an event, and return what it must add if another has that label."""
        first = self._owners.setdefault(label, key)
        extra = ""
        if first != key:
            for extra in _describe_differences(key, first):
                if self._owners.setdefault(label + extra, key) == key:
                    break
        return extra


def _describe_differences(new: tuple[Event, Path], first: tuple[Event, Path]) -> Iterator[str]:
    """Yield ever more exact descriptions of what sets an event apart from the first one."""
    event, path = new
    other, other_path = first
    layer = [f"for {dotted(path) or 'the node'}"] if path != other_path else []
    values = {name: getattr(event, name) for name in event.names()}
    differing = [name for name in values if values[name] != getattr(other, name, ...)]
    for show in (describe, format_compact, format_short):
        fields = [f"{name} {show(values[name])}" for name in differing]
        look_alike = (show(values[name]) == show(getattr(other, name, ...)) for name in differing)
        is_last_resort = show is format_short
        if is_last_resort or not any(look_alike):
            yield make_visible(SEPARATOR + (SEPARATOR.join([*fields, *layer]) or "another kind"))
