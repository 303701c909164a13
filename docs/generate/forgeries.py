"""Generate docs/forgeries.md: what forged messages break under each kind of authentication.

python -m docs.generate.forgeries [PROTOCOL...]
"""

import sys
from collections.abc import Collection
from functools import cache
from pathlib import Path
from typing import NamedTuple

from docs.generate.arguments import parse_protocols
from docs.generate.bugs import label_of, report_of
from playground.catalog import scenarios
from playground.catalog.catalog import ProtocolFile, load, names
from playground.catalog.scenario import Scenario
from playground.catalog.scenario import load as load_scenario
from playground.protocol import Pid
from playground.protocol.memory import Memory
from playground.protocol.model import AUTHS, Auth

FILE = Path(__file__).parents[1] / "forgeries.md"

STATES = 2_000
"""The state limit of a search whose options set none."""

HEAD = f"""\
# What a forger can break

The table lists the smallest forgeries that searches found to violate a safety property. It begins
with an external attacker's messages, and a lesson in which such an attacker breaks the protocol,
perhaps with another attack. Each of the next four columns is a kind of authentication,
as `--auth` sets it in [searches](checks.md#traitors):

| Column | Authentication | Attacker |
|---|---|---|
| `none` | none: a message names its sender | an external attacker, in any node's name |
| `channel` | authenticated channels | a traitor: a Byzantine node, in its own name |
| `mac` | message authentication codes | a traitor |
| `sig` | transferable signatures | a traitor, which cannot forge other nodes' signatures |

Authentication stops external attackers, but not traitors. Crash-tolerant protocols promise nothing
with a Byzantine node, though some happen to tolerate one. A cell names the violated property, or
says how far the search got:

| Cell | Meaning |
|---|---|
| – | no violation within the bounds, such as `--forgeries 1 --timers 0`: the search was complete |
| … | no violation in the first {STATES:,} states, or in `--states` of them |

The traitor is one node, usually the one that the external attacker impersonates, so a dash says
nothing about other traitors. `mac` and `sig` are searched where the protocol assumes them, and
otherwise repeat the column to their left.

The last column has the options of the search. With `--save FILE`, a search that finds a violation
writes a scenario. The searches for a traitor use the same bounds,
[with some exceptions](#other-options-for-traitors).

`python -m docs.generate.forgeries` runs these searches and writes this page.
"""

TABLE = """
| protocol | external attack | lesson | `none` | `channel` | `mac` | `sig` | `search` options |
|---|---|---|---|---|---|---|---|
"""

TRAITOR_OPTIONS = """
## Other options for traitors

These protocols' columns `channel`, `mac` and `sig` come from searches with other options:

"""

PROOFS = """
## What one traitor can't break

These searches were complete. They take longer, so the slow tests in `tests/protocols` run
them. The generals' traitor tells each receiver ATTACK, RETREAT or nothing, in every combination;
silence counts as RETREAT.

| Protocol | Traitor | Tried | Breaks |
|---|---|---|---|
| `om`, n = 3 | a lieutenant | 3 ways | Validity (IC2) |
| `om`, n = 3 | the commander | 9 ways | nothing |
| `om`, n = 4, n = 5 | any general | up to 27 ways, 81 ways | nothing |
| `sm`, n = 3, n = 4 | any general | all that it can sign or relay | nothing |
| `ic_from_bg`, `c_from_ic`, `c_from_bg`, `bg_from_ic`, n = 4 | p1 or p4 | 512 ways | nothing |
| `ic_from_bg`, n = 4 | p1 | `--forgeries any`: in any order and round | nothing |
| `bg_from_c`, n = 4 | the commander | 4,096 ways | nothing |
| `bg_from_c`, n = 4 | a lieutenant | 512 ways | nothing |
| `ic_from_c`, n = 4 | a lieutenant, in one instance | 512 ways | nothing |
| `pbft`, n = 4 | the primary | a request, 2 forgeries and 2 timeouts | nothing |
| `pbft`, n = 4 | any replica | a request, any number of forgeries and no timeout | nothing |

Each reduction builds on those below it, down to `om`. Two timeouts take PBFT through a view change.
Its traitor proposes and votes in both views, gives a false result, or hides its certificates in a
VIEW-CHANGE. False certificates and NEW-VIEWs are left to random tests.
"""

USUAL = "--forgeries 1 --timers 0"

OPTIONS = {
    "available/mixture": "--states 500 " + USUAL,
    "available/rowaa": "--set servers=2 --ask 'c2 Read' " + USUAL,
    "broadcast/consensus_from_abcast": "--set n=2 " + USUAL,
    "broadcast/to_broadcast": "--set n=2 --ask 'p1 Broadcast m=a' --states 5000 " + USUAL,
    "blockchain/nakamoto": "--forgeries 1",
    "blockchain/tendermint": "--forgeries 3 --timers 0 --states 5000",
    "byzantine/bft_vote": "--forgeries 2",
    "byzantine/bracha_broadcast": "--forgeries 2",
    "byzantine/hotstuff": "--ask 'c1 Call f=read' --property one_certificate " + USUAL,
    "byzantine/hotstuff_chained": "--states 500 " + USUAL,
    "byzantine/pbft": "--forgeries 2 --timers 0 --property true_results",
    "byzantine/pbft_mac": "--forgeries 2 --timers 0 --property true_results",
    "byzantine/pbft_tentative": (
        "--set clients=1 --forgeries 3 --timers 0 --states 90000 --property true_results"
    ),
    "coordination/anonymous_ring": "--set n=2 --forgeries 1 --states 6000",
    "coordination/chandy_lamport": "--forgeries 1 --walks 200",
    "coordination/leader_by_consensus": "--set n=2 --states 5000 " + USUAL,
    "coordination/lock_service": "--states 500 " + USUAL,
    "detectors/eventually_perfect": "--states 5000 --property accuracy " + USUAL,
    "detectors/fixed_timeout": "--states 20000 --property accuracy " + USUAL,
    "impossibility/ben_or": "--states 5000 " + USUAL,
    "impossibility/two_generals": "--forgeries 1",
    "incentives/rational_actors": "--property guilty --states 5000 " + USUAL,
    "leases/lease_service": "--forgeries 1 --ask 'h1 Acquire' --ask 'h2 Acquire'",
    "leases/redlock": "--set n=1 --states 5000 " + USUAL,
    "registers/abd_mwmr": "--set servers=1 --set writers=1 --set readers=1 " + USUAL,
    "replication/kafka": "--set n=2 --ask 'b2 Produce value=A' " + USUAL,
    "replication/mongo_reconfig": "--set n=3 --ask 'p1 Write command=A' --forgeries 1 --timers 1",
    "replication/primary_backup": "--set n=2 --forgeries 1 --states 50000",
    "replication/state_machine": "--states 5000 " + USUAL,
    "synchronous/bg_from_c": "--set n=2 --set m=0 --forgeries 1",
    "synchronous/bg_from_ic": "--set n=2 --set m=0 --forgeries 1",
    "synchronous/c_from_bg": "--set n=2 --set m=0 --forgeries 1",
    "synchronous/c_from_ic": "--set n=2 --set m=0 --forgeries 1",
    "synchronous/early_stopping": "--set n=2 --set f=1 --states 5000 --forgeries 1",
    "synchronous/flood_set": "--set n=2 --states 5000 --forgeries 1",
    "synchronous/ic_from_bg": "--set n=2 --set m=0 --property one_vector --forgeries 1",
    "synchronous/ic_from_c": (
        "--set n=2 --set m=0 --property one_vector --forgeries 1 --states 50000"
    ),
    "synchronous/om": "--set n=2 --set m=0 --forgeries 1",
    "synchronous/sm": "--forgeries 1 --states 4000",
}
"""Search options for an external attacker, where the default ones find nothing."""


LIARS = {
    "commit/two_phase_commit": "--corrupt c --forgeries 2 --timers 0",
    "coordination/central_mutex": "--corrupt s --forgeries 2 --timers 0",
    "coordination/ring_lcr": "--corrupt p2 --forgeries 2 --timers 0",
    "impossibility/ben_or": "--corrupt p1 --forgeries 2 --timers 0 --states 5000",
    "byzantine/bft_vote": "--corrupt p1 --forgeries 2",
    "byzantine/bracha_broadcast": "--corrupt p1 --forgeries 2 --states 20000",
    "byzantine/pbft": "--corrupt r0 --forgeries 2 --timers 0 --states 20000",
    "byzantine/pbft_mac": "--corrupt r0 --forgeries 2 --timers 0 --states 20000",
    "byzantine/pbft_tentative": "--corrupt r0 --forgeries 2 --timers 0",
    "byzantine/hotstuff": "--corrupt r1 --forgeries 2 --timers 0 --states 20000",
    "synchronous/om": "--corrupt l3 --forgeries 2 --states 20000",
    "synchronous/sm": "--corrupt l2 --forgeries 2 --states 20000",
}
"""Search options for a traitor, where they differ from those for an external attacker."""


class Found(NamedTuple):
    """The result of a forgery search: the violated property, or a symbol for none."""

    breaks: str
    forged: tuple[str, ...]
    options: str


class Row(NamedTuple):
    """A protocol's result for each kind of authentication, with an unauthenticated attack."""

    protocol: str
    breaks: dict[Auth, str]
    stranger: Found
    lesson: str

    def __str__(self) -> str:
        forged = "<br>".join(f"`{shortened(lie)}`" for lie in self.stranger.forged)
        lesson = f"`{self.lesson}`" if self.lesson else ""
        options = f"`{self.stranger.options}`"
        results = (self.breaks[auth] for auth in AUTHS)
        broken = (each if each in ("–", "…") else label_of(self.protocol, each) for each in results)
        cells = [self.protocol, forged, lesson, *broken, options]
        return f"| {' | '.join(cells)} |"


def shortened(lie: str) -> str:
    """Shorten a forged message, since a certificate can fill a page."""
    return lie if len(lie) <= 120 else f"{lie[:117]}..."


def row(protocol: str) -> Row:
    """Search a protocol under each kind of authentication that can change its result."""
    file = load(protocol)
    own = file.model(file.setup()).auth
    usual = OPTIONS.get(protocol, USUAL)
    stranger = searched(protocol, usual if own == "channel" else f"--auth none {usual}")
    breaks: dict[Auth, str] = {"none": stranger.breaks}
    for auth in AUTHS[1:]:
        if auth in ("channel", own):
            lies = LIARS.get(protocol) or f"--corrupt {liar(file, stranger)} {usual}"
            last = searched(protocol, f"--auth {auth} {lies}").breaks
        breaks[auth] = last
    return Row(protocol, breaks, stranger, lesson(protocol, stranger.breaks))


def searched(protocol: str, options: str) -> Found:
    """Search for the first property that a forgery violates.

    A property that the model does not promise is reported only if it is the only one.
    """
    limit = "--time 600" if "--states" in options else f"--time 600 --states {STATES}"
    try:
        report = report_of(f"{protocol} {options}", limit)
    except ValueError as error:
        if "nothing to forge" in str(error):  # it has no messages
            return Found("–", (), options)
        raise
    violation, lost = report["violation"], report.get("not_promised")
    if violation is None and lost and "--property" not in options:
        name = min(lost, key=lambda broken: broken["steps"])["property"]
        return searched(protocol, f"{options} --property {name}")
    if violation is None:
        return Found("–" if report["complete"] else "…", (), options)
    lies = [line for line in violation["trace"] if line.startswith("forge ")]
    return Found(violation["property"], tuple(lie.removeprefix("forge ") for lie in lies), options)


def liar(file: ProtocolFile, stranger: Found) -> Pid:
    """Choose the traitor: the node that the attacker impersonates, or else the last one.

    Memory nodes are never chosen.
    """
    if not stranger.forged:
        return [node.pid for node in file.setup() if not isinstance(node, Memory)][-1]
    return stranger.forged[0].split(">")[0].split()[-1]


def lesson(protocol: str, broken: str) -> str:
    """Find a scenario in which an external attacker violates a property, preferably this one."""
    told = {name: s for name, s in lessons().items() if s.protocol == protocol}
    found = {name: lost for name, s in told.items() if (lost := lost_to_strangers(s))}
    best = [name for name, lost in found.items() if broken in lost]
    return next(iter([*best, *found]), "")


def lost_to_strangers(script: Scenario) -> set[str]:
    """Return the properties that a scenario violates by an external attacker's forgeries alone."""
    verbs = {line.split()[0] for step in script.step for line in step.do}
    expected = [script.end, *(step.expect for step in script.step)]
    strange = "corrupt" not in verbs or any("auth" in each.get("outside", []) for each in expected)
    if "forge" not in verbs or not strange or script.model.auth in ("mac", "sig"):
        return set()
    return {name for each in expected for name, said in each.items() if said == "violated"}


@cache
def lessons() -> dict[str, Scenario]:
    return {path.stem: load_scenario(path).scenario for path in scenarios.files().values()}


def page(renewed: Collection[str] = ()) -> str:
    """Return the page's text, updating only the named protocols if any are given."""
    old = {line.split(" | ")[0].removeprefix("| "): line for line in known()} if renewed else {}
    kept = {protocol: line for protocol, line in old.items() if protocol not in renewed}
    table = "".join(f"{kept.get(name) or row(name)}\n" for name in names())
    liars = "".join(f"- {name}: `{options}`\n" for name, options in sorted(LIARS.items()))
    return HEAD + TABLE + table + TRAITOR_OPTIONS + liars + PROOFS


def known() -> list[str]:
    """Return the table rows of the existing page."""
    text = FILE.read_text(encoding="utf-8")
    return text.partition(TABLE)[2].partition("\n\n")[0].splitlines()


def main(renewed: Collection[str] = ()) -> None:
    FILE.write_text(page(renewed), encoding="utf-8")


if __name__ == "__main__":
    main(parse_protocols(sys.argv[1:]))
