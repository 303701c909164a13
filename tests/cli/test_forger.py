"""One forged message can violate a property, and authentication prevents that."""

from pathlib import Path

import pytest

from tests.cli.running import Cli
from tests.sweeps import slow_unless

TWO_HOLDERS = ("--ask", "h1 Acquire", "--ask", "h2 Acquire", "--horizon", "4")
TWO_WRITERS = ("--ask", "c1 Store value=A", "--ask", "c2 Store value=B", "--horizon", "4")
MATRIX = {
    "consensus/paxos": ("validity", ("--ask", "p1 Propose value=A", "--timers", "0")),
    "consensus/synod_ofcons": ("validity", ("--ask", "p1 Propose value=A")),
    "consensus/omega_consensus": ("validity", ("--ask", "p1 Propose value=A")),
    "leases/lease_service": ("LS.S1", TWO_HOLDERS),
    "leases/fencing": ("FN.S2", (*TWO_WRITERS, "--timers", "1")),
    "detectors/heartbeat": ("accuracy", ("--horizon", "14")),
    "detectors/recovery_notice": ("accuracy", ()),
    "synchronous/om": ("IC2", ("--ask", "c Command value=ATTACK")),
    "synchronous/sm": ("IC2", ("--ask", "c Command value=ATTACK", "--corrupt", "l2")),
}
"""For each protocol, a property that its forgeries can violate, and the options needed."""
SIZES = {"detectors/heartbeat": 2, "synchronous/om": 3}
"""Three generals tolerate no traitor, so one forgery is enough."""


def searched(cli: Cli, tmp_path: Path, protocol: str, auth: str) -> tuple[bool, list[str]]:
    """Return whether the property was violated, and the assumptions that the run violated."""
    broken, options = MATRIX[protocol]
    size = f"[setup]\nn = {SIZES[protocol]}\n" if protocol in SIZES else ""
    path = tmp_path / "forged.toml"
    path.write_text(f'title = "F"\nprotocol = "{protocol}"\n{size}[model]\nauth = "{auth}"\n')
    bounds = ("--states", "1000", "--property", broken, "--forgeries", "1", *options)
    found = cli("search", path, *bounds, "--json").json["violation"]
    return found is not None, found["outside"] if found else []


@pytest.mark.parametrize("auth", ["none", "channel"])
@pytest.mark.parametrize("protocol", [name for name in MATRIX if name != "synchronous/sm"])
def test_without_authentication_one_forgery_violates_a_property(
    cli: Cli, tmp_path: Path, protocol: str, auth: str
) -> None:
    broken, outside = searched(cli, tmp_path, protocol, auth)
    assert broken and all(left.startswith("forged ") for left in outside) and outside


AUTHENTICATED = [(protocol, auth) for protocol in MATRIX for auth in ("mac", "sig")]
AUTHENTICATED.remove(("synchronous/sm", "mac"))  # a relayed order needs a signature


@pytest.mark.parametrize(
    ("protocol", "auth"),
    [slow_unless(name != "leases/fencing", name, auth) for name, auth in AUTHENTICATED],
)
def test_with_authentication_a_forgery_is_harmless(
    cli: Cli, tmp_path: Path, protocol: str, auth: str
) -> None:
    assert searched(cli, tmp_path, protocol, auth) == (False, [])
