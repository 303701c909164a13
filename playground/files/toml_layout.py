"""Writes TOML as people do. `tomli_w` alone gives each item of a list a line of its own."""

from typing import Any

import tomli_w

LINE_WIDTH = 100


def format_table(table: dict[str, Any], prefix: str = "") -> str:
    """Return a table's pairs, and then its tables, whose headers begin with `prefix`."""
    pairs = []
    tables = []
    for key, value in table.items():
        name = prefix + tomli_w.dumps({key: 0}).removesuffix(" = 0\n")
        is_filled_list = isinstance(value, list) and bool(value)
        if isinstance(value, dict):
            tables.append(f"\n[{name}]\n{format_table(value, f'{name}.')}")
        elif is_filled_list and all(isinstance(each, dict) for each in value):
            tables += [f"\n[[{name}]]\n{format_table(each, f'{name}.')}" for each in value]
        elif is_filled_list:
            pairs.append(_fill_list(tomli_w.dumps({key: value})))
        else:
            pairs.append(tomli_w.dumps({key: value}, multiline_strings=True))
    return "".join([*pairs, *tables])


def _fill_list(pair: str) -> str:
    """Join the items of a list, which have a line each, into as few lines as fit."""
    opening, first, *items, _ = (line.strip() for line in pair.strip().split("\n"))
    lines = [opening + first]
    for item in items:
        if len(lines[-1]) + len(item) < LINE_WIDTH:
            lines[-1] += f" {item}"
        else:
            lines.append(" " * len(opening) + item)
    return "\n".join(lines).removesuffix(",") + "]\n"
