"""A protocol's system model in sentences: its timing, links, crashes and Byzantine nodes."""

import inspect
from collections.abc import Iterator
from typing import Any

from playground.notation.value_parser import to_snake_case
from playground.protocol import Model
from playground.text.english import join_words
from playground.values import format_time, text

_TIMING_SENTENCES = {
    "async": "Asynchronous: a message or a step may take arbitrarily long.",
    "rounds": "Synchronous, in rounds: a message arrives in the round in which it is sent.",
    "timed": "Each node has a clock.",
}
_AUTH_SENTENCES = {
    "none": "A sender may impersonate another node.",
    "channel": "Channels are authenticated: a receiver knows the sender of each message.",
    "mac": "Messages carry authentication codes.",
    "sig": "Messages are signed.",
}


def model_sentences(model: Model) -> list[str]:
    return [
        _TIMING_SENTENCES[model.timing],
        _describe_links(model),
        _describe_crashes(model),
        _describe_byzantine_nodes(model),
        _AUTH_SENTENCES[model.auth],
        *_describe_further_assumptions(model),
    ]


def name_group(nodes: Any) -> str:
    """Name a group with its own crash bound, which is given as a role, a name or several names."""
    if isinstance(nodes, type):
        return nodes.__name__
    return nodes if isinstance(nodes, str) else "/".join(sorted(nodes))


def _describe_links(model: Model) -> str:
    faults = [word for word in ("lossy", "duplicating") if word in model.links]
    order = "keep their order (FIFO)" if model.fifo else "arrive in any order"
    return f"Links are {' and '.join(faults) or 'reliable'}; messages {order}."


def _describe_crashes(model: Model) -> str:
    fate = "may recover with their stable storage" if model.recovery else "never recover"
    if model.fixed_groups:
        return f"{_describe_groups(model)} Crashed nodes {fate}."
    if model.groups and (docstring := inspect.getdoc(model.groups)):
        return f"{' '.join(docstring.split())} Crashed nodes {fate}."
    if model.crashes:
        return f"{_state_bound(model, model.crashes, 'down at a time')}; crashed nodes {fate}."
    if model.byzantine:
        return "A crashed node counts as Byzantine."
    if model.among:
        return f"No {_name_counted(model)} crashes, but any number of other nodes may; they {fate}."
    return "No node crashes."


def _describe_byzantine_nodes(model: Model) -> str:
    if not model.byzantine:
        return "No node is Byzantine."
    return f"{_state_bound(model, model.byzantine, 'Byzantine')}."


def _state_bound(model: Model, most: int, condition: str) -> str:
    """Say "At most 1 acceptor is down at a time, and any number of other nodes"."""
    noun = _name_counted(model)
    subject = f"1 {noun} is" if most == 1 else f"{most} {noun}s are"
    others = ", and any number of other nodes" if model.among else ""
    return f"At most {subject} {condition}{others}"


def _name_counted(model: Model) -> str:
    """Return the noun for the nodes that count towards the model's bounds."""
    if model.among is None:
        return "node"
    return to_snake_case(model.among.__name__).replace("_", " ")


def _describe_groups(model: Model) -> str:
    """Describe the crash bound of each fixed group, and that of the other nodes."""
    named = {name_group(nodes): most for nodes, most in model.fixed_groups.items()}
    groups = sorted(named.items())
    bounds = [f"{most} of {name}" for name, most in groups if most]
    if model.among and model.among not in model.fixed_groups:
        bounds.append(f"{model.crashes} of any other {model.among.__name__}")
    if model.among:
        bounds.append("any number of the other nodes")
    elif model.crashes:
        bounds.append(f"{model.crashes} of the other nodes")
    sentences = [f"{name} never fails." for name, most in groups if not most]
    if bounds:
        sentences.append(f"Down at a time: at most {join_words(bounds)}.")
    if not (model.among or model.crashes):
        sentences.append("No other node crashes.")
    return " ".join(sentences)


def _describe_further_assumptions(model: Model) -> Iterator[str]:
    if model.capacity:
        yield f"A link holds at most {model.capacity} of each message kind."
    if model.timing == "timed":
        delay = "any time" if model.delay is None else f"at most {format_time(model.delay)}"
        if model.clock_error is None:
            clocks = f"drift by at most {text(model.drift)}"
        else:
            clocks = f"are within {format_time(model.clock_error)} of real time"
        yield f"A message takes {delay}; clocks {clocks}."
    if model.partitionable:
        yield "A partition may hold a message for longer."
    if model.fail_stop:
        yield "No running node is suspected."
    if model.wait_free:
        yield "No goal needs a crashed node to recover."
    if model.provides:
        provided = ", ".join(model.provides)
        yield f"A transport provides these guarantees to the layers above: {provided}."
