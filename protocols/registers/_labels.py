"""The operation ids in the labels of the quorum registers' messages."""


def describe_operation(nonce: tuple[int, int]) -> str:
    """Name an operation, unless it is its client's first and so cannot be mistaken for another."""
    incarnation, count = nonce
    if incarnation:
        return f"op {count} after restart {incarnation}"
    return "" if count == 1 else f"op {count}"
