"""How the detectors show incarnations, which matter only after a restart."""

from playground.protocol.display import phrase


def describe_incarnation(incarnation: int) -> str:
    """Name any incarnation but the first."""
    return "" if incarnation == 0 else f"incarnation {incarnation}"


def describe_number(incarnation: int, seq: int) -> str:
    """Label a heartbeat or a ping: "#3", or "#3 · incarnation 1"."""
    return phrase(f"#{seq}", describe_incarnation(incarnation))
