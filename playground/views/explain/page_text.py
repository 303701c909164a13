"""The page of a protocol as Markdown."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from playground.protocol.model import EVERYTHING, TRUST, Model
from playground.text.property_names import distinct_label
from playground.views.explain.page import (
    EventPage,
    PropertyPage,
    ProtocolPage,
    RolePage,
    model_sentences,
)


def markdown(page: ProtocolPage) -> str:
    """Render a page as Markdown that is also readable as plain text."""
    parts = [
        *_doc(page),
        "## Model",
        " ".join(model_sentences(page.model)),
        *_section("Messages", _messages(page)),
        *_section("Inputs, timers and outputs", _others(page)),
        *_section("Properties", _properties(page)),
        *_section("Setup", _setup(page)),
        "## Cost",
        "The cost of the default workload in a run without failures:",
        *_costs(page),
        *_section("Searched", _searched(page)),
        *_section("Known bugs", _bugs(page)),
        *_section("Traitors", _strategies(page)),
        *_section("Measures", _measures(page)),
        *_section("Notable situations", _showpieces(page)),
        *_section("Scenarios", _scenarios(page)),
        "## Code",
        *(part for role in page.roles for part in _role(role)),
        "## Source",
        _escaped(page.source),
    ]
    return "\n\n".join(parts) + "\n"


def _doc(page: ProtocolPage) -> Iterator[str]:
    yield f"# {_escaped(page.title)}"
    for label, lines in sections(page.doc):
        body = "  \n".join(map(_escaped, lines))
        yield f"**{label}.** {body}" if label else body


def sections(doc: str) -> Iterator[tuple[str, list[str]]]:
    """Split a protocol's docstring, after its title, into paragraphs and labelled sections:

    Promise  The text of the section,
             and its continuation.

    Yield each label ("" for a paragraph) with its lines, which are joined unless they form a table.
    """
    _, _, rest = doc.partition("\n")
    for block in re.split(r"\n\s*\n", rest.strip("\n")):
        if block.strip():
            yield from _labelled(block.splitlines())


def _labelled(lines: list[str]) -> Iterator[tuple[str, list[str]]]:
    column = min((len(x) - len(x.lstrip()) for x in lines if x.startswith(" ")), default=0)
    label, texts = "", [""][:0]
    for line in lines:
        head = line[:column].strip()
        if head and (texts or label):
            yield label, _folded_lines(texts)
            label, texts = "", []
        if column and head and re.fullmatch(r"[A-Z]\w*", head):
            label, line = head, line[column:]
        texts.append(line.strip())
    yield label, _folded_lines(texts)


def _folded_lines(lines: list[str]) -> list[str]:
    columns = any(re.search(r"[^\s.:!?]\s{2,}\S", line) for line in lines)
    return lines if columns else [" ".join(lines)]


_SIGNS = re.compile(
    r"`[^`]+`|(?<![\w*])(?P<stars>\*{1,3})\w(?:[^*]*[\w.:!?])?(?P=stars)(?![\w*])|(?<= )\*(?= )"
    r"|(?P<sign>[*<\\])"
)


def _escaped(string: str) -> str:
    """Escape Markdown syntax, except for `code`, *emphasis*, **bold** and a lone asterisk."""
    return _SIGNS.sub(lambda found: f"\\{found[0]}" if found["sign"] else found[0], string)


def _cell(string: str) -> str:
    return _escaped(" ".join(string.split())).replace("|", "\\|")


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [head, ["---"] * len(head), *rows]
    return "\n".join("| " + " | ".join(map(_cell, line)) + " |" for line in lines)


def _section(title: str, parts: Iterable[str]) -> list[str]:
    found = list(parts)
    return [f"## {title}", *found] if found else []


def _messages(page: ProtocolPage) -> Iterator[str]:
    rows = [
        (k.name, k.label, _fields(k), ", ".join(k.sent_by), ", ".join(k.handled_by))
        for k in page.events
        if k.what == "message"
    ]
    if rows:
        yield _table(("Message", "Label", "Fields", "Sent by", "Handled by"), rows)


def _others(page: ProtocolPage) -> Iterator[str]:
    rows = [
        (k.name, k.what, _fields(k), ", ".join(k.handled_by if k.what != "output" else k.sent_by))
        for k in page.events
        if k.what != "message"
    ]
    if rows:
        yield _table(("Name", "Kind", "Fields", "Role"), rows)


def _fields(kind: EventPage) -> str:
    return "; ".join(f"{name}: {type_}" for name, type_ in kind.fields.items())


_WHEN = {"always": "always", "between": "from step to step", "eventually": "eventually"}

_USUAL_NEEDS = """\
Safety properties (*always*, *from step to step*) hold under any link faults and crashes, provided
that no message is forged, no more nodes are Byzantine than the model allows, and disks keep their
data. Further assumptions are listed. Goals (*eventually*) need all of the model's assumptions."""


def _properties(page: ProtocolPage) -> Iterator[str]:
    lines = []
    for p in page.properties:
        label = distinct_label(p.name, p.label)
        aliases = _escaped(", ".join(dict.fromkeys([label, *p.ids] if label else p.ids)))
        ids = f" ({aliases})" if aliases else ""
        needs = _needs(p, page.model)
        lines.append(f"- **{p.name}**{ids}, {_WHEN[p.kind]}: {_folded(p.doc)}{needs}")
    if lines:
        yield " ".join(_USUAL_NEEDS.split())
        yield "\n".join(lines)


def _needs(p: PropertyPage, model: Model) -> str:
    """Describe a property's unusual assumptions, and say so if the model does not guarantee it."""
    needs = set(p.needs)
    missing = [] if p.kind == "eventually" else [a for a in p.needs if not model.makes(a)]
    if missing:
        return f" It is not guaranteed here: it needs {', '.join(missing)}."
    if p.name in model.gives_up:
        return " It is not guaranteed here."
    if needs in (TRUST, EVERYTHING):
        return ""
    if needs > TRUST:
        return f" It also needs {', '.join(sorted(needs - TRUST))}."
    return f" It needs only {', '.join(p.needs)}."


def _folded(doc: str) -> str:
    return _escaped(" ".join(doc.split()))


def _setup(page: ProtocolPage) -> Iterator[str]:
    if page.setup_doc:
        yield _folded(page.setup_doc)
    if page.setup:
        rows = [(p.name, p.type, p.default) for p in page.setup]
        yield _table(("Parameter", "Type", "Default"), rows)


def _costs(page: ProtocolPage) -> Iterator[str]:
    rows = [
        (c.setup, str(c.messages), "-" if c.delays is None else str(c.delays), str(c.stable_writes))
        for c in page.costs
    ]
    yield _table(("Setup", "Messages", "Delays", "Disk writes"), rows)


def _searched(page: ProtocolPage) -> Iterator[str]:
    if page.searched:
        states, command = page.searched["states"], page.searched["search"]
        yield f"This search explores {states:,} states and finds no violation within its bounds:"
        yield f"`{command}`"


def _bugs(page: ProtocolPage) -> Iterator[str]:
    lines = [
        f"- **{b['name']}**, breaks {', '.join(b['breaks'])}: {_folded(b['doc'])}"
        for b in page.bugs
    ]
    if lines:
        yield "\n".join(lines)
        yield f"To find a counterexample: `{page.bugs[0]['search']}`"


def _strategies(page: ProtocolPage) -> Iterator[str]:
    lines = [f"- **{s['name']}**, a {s['role']}: {_folded(s['doc'])}" for s in page.strategies]
    if lines:
        lines.append("- **silent**, any node: It stops sending.")
        yield "`corrupt NODE STRATEGY` picks a strategy. Without one, you hold the node's keys."
        yield "\n".join(lines)


def _measures(page: ProtocolPage) -> Iterator[str]:
    if page.measures:
        first = next(iter(page.measures))
        yield f"`playground simulate {page.name} --histogram {first}` plots a distribution."
        yield "\n".join(f"- **{name}**: {_folded(doc)}" for name, doc in page.measures.items())


def _showpieces(page: ProtocolPage) -> Iterator[str]:
    lines = []
    for s in page.showpieces:
        outside = f" It is outside the model: {', '.join(s['leaves'])}." if s["leaves"] else ""
        lines.append(f"- **{s['name']}**: {_folded(s['doc'])}{outside}")
    if lines:
        yield "On the screen, `I` finds a short path from the current state to one of these."
        yield "\n".join(lines)


def _scenarios(page: ProtocolPage) -> Iterator[str]:
    if page.scenarios:
        yield "\n".join(f"- {name}: {_escaped(title)}" for name, title in page.scenarios.items())


def _role(role: RolePage) -> Iterator[str]:
    yield f"### {role.name}"
    yield f"```python\n{role.code}\n```"
