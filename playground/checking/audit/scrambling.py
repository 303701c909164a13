"""Changes a value at random, but keeps its type.

The type matters: `log != [2, 1]` cannot be false for a tuple, and that is the slip to be found. For
the same reason, a text in the property is used only if the roles have it too.
"""

from collections.abc import Sequence
from enum import Enum
from fractions import Fraction
from random import Random
from typing import Any

from playground.checking.audit.constants import Constants
from playground.checking.audit.examples import (
    Examples,
    Place,
    is_collection,
    list_fields,
    list_items,
    place_items,
    with_field,
    with_items,
)
from playground.values import names_of

MAX_NUMBER = 1_000_000
"""A property may build a range up to a number, which no count of lines would stop."""

MAX_COPIES = 6
"""Enough for a quorum of a small cluster."""


class Scrambler:
    """Scrambles values with the examples of a trial, and with the constants of a property's code.

    lacks_examples  some value could not be changed, because its type is unknown: it was always
                    None or empty, or is an object without fields
    work            the number of values and items that have been handled
    """

    def __init__(self, examples: Examples, constants: Constants) -> None:
        self.random = Random(0)
        self.lacks_examples = False
        self.work = 0
        self._examples = examples
        self._numbers = constants.numbers
        self._texts = [text for text in constants.texts if text in examples.at(str)]

    def toss(self, chance: float) -> bool:
        return self.random.random() < chance

    def scramble(self, place: Place, value: Any) -> Any:
        """Return an example of the place, or a variation of one or of the value."""
        examples = self._examples.at(place)
        if examples and self.toss(0.5):
            value = self.random.choice(examples)
            if self.toss(0.5):
                return value
        value = self._vary(place, value)
        while self.toss(0.3):
            value = self._vary(place, value)
        return value

    def _vary(self, place: Place, value: Any) -> Any:
        self.work += 1
        match value:
            case None:
                others = [each for each in self._examples.at(place) if each is not None]
                return self.random.choice(others) if others else self._give_up(value)
            case bool():
                return not value
            case Enum():
                return self.random.choice(list(type(value)))
            case int() | float() | Fraction():
                return self._vary_number(value)
            case str():
                return self._vary_text(place, value)
            case _ if is_collection(value):
                return self._vary_collection(place, value)
            case _ if isinstance(value, tuple) or names_of(type(value)) is not None:
                return self._vary_record(place, value)
        return self._give_up(value)

    def _give_up(self, value: Any) -> Any:
        self.lacks_examples = True
        return value

    def _vary_number(self, number: Any) -> Any:
        kind = type(number)
        if self.toss(0.6):
            return kind(number + self.random.choice((-1, -1, 1, 1, 2, -2, 5)))
        known = self._numbers if self._numbers and self.toss(0.5) else self._examples.at(kind)
        near = self.random.choice([0, 100, -100, *known]) + self.random.choice((-1, 0, 0, 1))
        return kind(near) if abs(near) <= MAX_NUMBER else number

    def _vary_text(self, place: Place, text: str) -> str:
        if self._texts and type(text) is str and self.toss(0.4):
            return self.random.choice(self._texts)
        if self.toss(0.15):
            return type(text)(f"{text}'")
        alike = [each for each in self._examples.at(place) if isinstance(each, str)]
        known = alike if len(alike) > 1 and self.toss(0.6) else self._examples.at(type(text))
        chosen: str = self.random.choice(known or [text])
        return chosen

    def _vary_record(self, place: Place, record: Any) -> Any:
        """Scramble one field, or sometimes all."""
        indices: Sequence[int] = range(len(list_fields(place, record)))
        if indices and self.toss(0.7):
            indices = [self.random.choice(indices)]
        for index in indices:
            record = self._scramble_field(place, record, index)
        return record

    def _scramble_field(self, place: Place, record: Any, index: int) -> Any:
        field_place, part = list_fields(place, record)[index]
        return with_field(record, index, self.scramble(field_place, part))

    def _vary_collection(self, place: Place, collection: Any) -> Any:
        items = list_items(collection)
        self.work += len(items)
        item_place = place_items(place)
        if not self._examples.at(item_place):
            return self._give_up(collection)
        edits = (self._add_item, self._add_copies, self._change_item, self._drop_items, self._swap)
        edit = self.random.choice(edits if items else edits[:2])
        edit(item_place, items)
        return with_items(collection, items)

    def _add_item(self, place: Place, items: list[Any]) -> None:
        example = self.random.choice(self._examples.at(place))
        self._insert(items, self.scramble(place, example))

    def _add_copies(self, place: Place, items: list[Any]) -> None:
        """Add items that differ in one field only, as the votes of a quorum do."""
        model = self._vary(place, self.random.choice(self._examples.at(place)))
        field_count = len(list_fields(place, model))
        index = self.random.randrange(field_count) if field_count else None
        for _ in range(self.random.randint(2, MAX_COPIES)):
            if index is None or is_collection(model):
                self._insert(items, self.scramble(place, model))
            else:
                self._insert(items, self._scramble_field(place, model, index))

    def _change_item(self, place: Place, items: list[Any]) -> None:
        at = self.random.randrange(len(items))
        items[at] = self._vary(place, items[at])

    def _drop_items(self, _place: Place, items: list[Any]) -> None:
        start = self.random.randrange(len(items))
        end = start + 1 if self.toss(0.5) else len(items)
        del items[start:end]

    def _swap(self, _place: Place, items: list[Any]) -> None:
        self._insert(items, items.pop(self.random.randrange(len(items))))

    def _insert(self, items: list[Any], item: Any) -> None:
        at = len(items) if self.toss(0.5) else self.random.randint(0, len(items))
        items.insert(at, item)
