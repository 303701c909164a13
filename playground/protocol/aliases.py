"""Keeps the former names of parameters working for existing protocol files."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

C = TypeVar("C", bound=Callable[..., Any])


def keyword_alias(old: str, new: str) -> Callable[[C], C]:
    """Make a function accept the keyword `old` for its parameter `new`."""

    def decorate(function: C) -> C:
        @wraps(function)
        def call(*args: Any, **keywords: Any) -> Any:
            if old in keywords and new not in keywords:
                keywords[new] = keywords.pop(old)
            return function(*args, **keywords)

        return cast(C, call)

    return decorate
