"""The source of a user's module, as far as the remarks on its definitions need it."""

import ast
import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from itertools import islice
from pathlib import Path
from types import ModuleType

WAIVER = "# unused"
"""The comment on a definition that is left out of force on purpose."""

MAX_NEIGHBOURS = 200
"""The number of Python files in a module's folder that are searched for uses of its names."""


class SourceFile:
    """A module with its syntax tree, which is empty if the module has no valid source."""

    def __init__(self, module: ModuleType) -> None:
        self.module = module
        self.path = str(getattr(module, "__file__", None) or "")
        self.tree = ast.Module([], [])
        self._lines: list[bytes] = []
        with suppress(OSError, SyntaxError, ValueError):
            # The loader of a protocol file has the text that runs, even after an edit.
            source = getattr(module.__loader__, "source", None) or Path(self.path).read_bytes()
            self.tree = ast.parse(source)
            self._lines = source.splitlines()

    def has_comment(self, comment: str, first: int, last: int | None = None) -> bool:
        """Check whether a line, or one of a range of lines, contains this comment."""
        return any(comment.encode() in line for line in self._lines[first - 1 : last or first])

    @cached_property
    def nodes(self) -> list[ast.AST]:
        return list(ast.walk(self.tree))

    def list_uses(self, name: str) -> list[int]:
        """Return the lines that read or delete a name, or have it as a word in a string."""
        return self._uses.get(name, [])

    @cached_property
    def _uses(self) -> dict[str, list[int]]:
        docstrings = {node.value for node in self.nodes if isinstance(node, ast.Expr)}
        uses: dict[str, list[int]] = {}
        for node in self.nodes:
            match node:
                case ast.Name(id=name, ctx=ast.Load() | ast.Del()) | ast.Attribute(attr=name):
                    uses.setdefault(name, []).append(node.lineno)
                case ast.Constant(value=str(text)) if node not in docstrings:
                    for word in re.findall(r"\w+", text):
                        uses.setdefault(word, []).append(node.lineno)
        return uses

    def is_used_nearby(self, name: str) -> bool:
        """Check whether a name occurs in a file of the same folder that names this module, such as
        a test, a file of known bugs, or another protocol.
        """
        return name in self._neighbours_words

    @cached_property
    def _neighbours_words(self) -> set[str]:
        stem = re.escape(Path(self.path).stem)
        naming = re.compile(rf"(import|from) [\w., ]*\b{stem}\b|\b{stem}\.py[\"']")
        texts = filter(naming.search, self._read_neighbours())
        return {word for text in texts for word in re.findall(r"\w+", text)}

    def _read_neighbours(self) -> Iterator[str]:
        own = Path(self.path)
        for file in islice(sorted(own.parent.glob("*.py")), MAX_NEIGHBOURS):
            with suppress(OSError):
                if file != own and file.is_file():
                    yield file.read_text(encoding="utf-8", errors="replace")
