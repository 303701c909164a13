"""Recognizes code in what a player reads."""

import re

CODE = re.compile(
    r"`"
    r"|\b[A-Z][a-z]\w*\("  # a constructor
    r"|\b[a-z_]\w*\.[A-Za-z_(]\w*"  # the path of a layer or a variable, or a digest
    r"|\b[a-z][a-z0-9]*_[a-z_]+"  # a name in snake case
    r"|[!=]=| is (true|false)\b(?! instead)"  # a traced condition
    r"|\bNone\b|\bfrozenset\b|bad tag"
    r"|\bm\d+\b"  # the id of a message
)


def find_code(lines):
    return sorted({line for line in lines if CODE.search(line)})
