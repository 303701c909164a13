"""Known bugs of replicate and vote."""

from playground.protocol import breaks
from protocols.byzantine.bft_vote import Client


@breaks("right", search="--corrupt p1 --forgeries 1")
class FirstAnswer(Client):
    """The client accepts the first answer."""

    def enough(self, y: int) -> bool:
        return True


@breaks("answered", search="--corrupt p1")
class WaitsForAll(Client):
    """The client waits for all replicas to agree, which a single faulty replica can prevent."""

    def enough(self, y: int) -> bool:
        return list(self.answers.values()).count(y) == len(self.replicas)
