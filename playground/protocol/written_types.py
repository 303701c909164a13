"""Reads the annotations and signatures of a user's code as they are written.

An annotation may name a class that is defined later, or only for a type checker. `inspect` and
`__annotations__` would raise NameError for it. `typed_values` tells what an annotation means.
"""

from annotationlib import Format, get_annotations
from collections.abc import Callable
from inspect import Signature, signature
from typing import Any


def read_annotations(owner: Any) -> dict[str, Any]:
    """Return the annotations of a function, or those in the body of a class."""
    return get_annotations(owner, format=Format.FORWARDREF)


def read_signature(function: Callable[..., Any]) -> Signature:
    return signature(function, annotation_format=Format.FORWARDREF)
