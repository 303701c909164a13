"""Exports a run as a Mermaid sequence diagram, which GitHub and many wikis render.

A message is a horizontal arrow at the step where it is delivered or dropped. Every other action is
a note that shows its command.

Source  mermaid.js.org, Sequence diagrams.
"""

import json
import re
from collections.abc import Iterator, Mapping
from typing import assert_never

from playground.formats.export.identifiers import assign_identifiers
from playground.protocol import Pid
from playground.session.session import Session
from playground.session.step_record import StepRecord
from playground.session.verbs import StepVerb
from playground.text.styled_text import make_visible
from playground.views.event_text import event_text
from playground.views.step_log import StepLog

_KEYWORDS = re.compile(
    "accDescr|accTitle|activate|actor|alt|and|autonumber|box|break|create|critical|deactivate|destroy|"
    "details|else|end|left|links?|loop|note|off|opt|option|over|par|par_over|participant|properties|"
    "rect|right|sequenceDiagram|title",
    re.IGNORECASE,
)


def as_mermaid(session: Session, title: str) -> str:
    """Return the diagram of the steps so far."""
    pids = session.world.rules.pids
    log = StepLog(session)
    names = assign_identifiers(pids, _KEYWORDS.fullmatch)
    lines = [
        f"participant {name}" + (f" as {_escape(pid)}" if name != pid else "")
        for pid, name in names.items()
    ]
    for n in range(1, session.state.step + 1):
        lines += _event_lines(log[n].record, names)
    quoted = json.dumps(make_visible(title), ensure_ascii=False)
    head = f"---\ntitle: {quoted}\n---\nsequenceDiagram\n"
    return head + "".join(f"    {line}\n" for line in lines)


def _event_lines(record: StepRecord, names: Mapping[Pid, str]) -> Iterator[str]:
    participants = [*names.values()]
    # A note that names the outermost participants spans all of them.
    all_nodes = ",".join(dict.fromkeys((participants[0], participants[-1])))
    note = f" · {record.note}" if record.note else ""
    src = names.get(record.src or "")
    dst = names.get(record.dst or "")
    arrow = _choose_arrow(record)
    if arrow and record.event is not None:
        yield f"{src}{arrow}{dst}: {_escape(f'{record.id} {event_text(record.event)}{note}')}"
    else:
        over = names.get(record.pid or "", src or all_nodes)
        yield f"Note over {over}: {_escape(record.rounded_command + note)}"
    for pid, output in record.outputs:
        yield f"Note over {names[pid]}: {_escape(event_text(output))}"
    for broken in record.broken:
        verdict = broken.make_verdict(broken.property)
        yield f"Note over {all_nodes}: {_escape(verdict.format_line())}"


def _choose_arrow(record: StepRecord) -> str | None:
    """Return the arrow of a step, or None if it is drawn as a note."""
    match record.verb:
        case StepVerb.DELIVER:
            # A dotted arrow if the message was rejected, discarded or ignored, else a solid one.
            return "--)" if record.is_unhandled else "->>"
        case StepVerb.DROP:
            return "-x"
        case (
            StepVerb.DUPLICATE | StepVerb.HOLD | StepVerb.RELEASE
            | StepVerb.EDIT | StepVerb.FORGE | StepVerb.REPLAY
            | StepVerb.ASK | StepVerb.FIRE | StepVerb.CHOOSE
            | StepVerb.SUSPECT | StepVerb.TRUST | StepVerb.LEADER
            | StepVerb.CRASH | StepVerb.RECOVER | StepVerb.CORRUPT | StepVerb.CUT | StepVerb.HEAL
            | StepVerb.TICK | StepVerb.ADVANCE | StepVerb.CLOCK
        ):  # fmt: skip
            return None
        case _:
            assert_never(record.verb)


def _escape(text: str) -> str:
    """Escape the characters that would end the line or begin an entity, tag, comment or formula."""
    return "".join(f"#{ord(c)};" if c in "#;&<%$" else c for c in make_visible(text))
