"""Known bugs of consensus from interactive consistency."""

from playground.protocol import breaks
from playground.protocol.byzantine import Value
from protocols.synchronous.c_from_ic import Process


@breaks("unanimity", search="red_least_value --until 3")
class Least(Process):
    """A process decides the minimum value, although a traitor may have proposed it."""

    def choose_from(self, values: list[Value]) -> Value:
        return min(values)
