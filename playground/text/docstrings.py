"""Reads the docstrings that a protocol's author wrote."""

from inspect import cleandoc


def read_docstring(code: object) -> str:
    """Return the docstring of a function or class, but not the one that a dataclass generates."""
    text = cleandoc(code.__doc__ or "")
    is_signature = isinstance(code, type) and text.startswith(f"{code.__name__}(")
    return "" if is_signature else text
