"""Roles that are created at run time, which pickle can't find by name."""

import copyreg
from collections.abc import Callable
from typing import Any


class DerivedRole(type):
    """The class of such a role. Its body sets `_recipe` to the function and arguments that create
    it, which are pickled in its place. The function is cached, as equal nodes need the same class.
    """

    _recipe: tuple[Callable[..., Any], tuple[Any, ...]]

    def __init__(cls, *definition: Any) -> None:
        super().__init__(*definition)
        cls._is_altered = True


copyreg.pickle(DerivedRole, lambda role: role._recipe)
