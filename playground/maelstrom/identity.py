"""What sets one process apart from the others, as the variables that its shim reads."""

from zlib import crc32

from playground.protocol import Pid
from playground.values import Record

SHIMS_VERSION = 3
"""The newest version of the random values, process ids and clocks that programs see. Version 3
differs from 2 only in lww-kv, the pauses of `finish`, and stopping a Go program that needs files.
"""

EPOCH = 1_700_000_000
LIFETIME_SECONDS = 3_600
"""The Unix time at which a node first starts, and how much later each restart is."""

PIDS_PER_LIFE = 32
"""More than a cluster has nodes, so that no two processes of a run share an id."""

STAGGER_MICROS = 7
"""Until `init`, each node's clock is this far ahead of the previous node's, because programs seed
generators with the time. The largest lead stays below the time that a message takes."""

LOWEST_PID = 1000
PID_RANGE = 20_000
"""The ids of a run begin somewhere in this range, so that they look like real ones."""

VERSION_1_PID_RANGE = 30_000
GO_PID_IN_WASI = 3
"""In version 1, each process has a random id, and every Go program has the one that WASI gives."""


class Origin(Record):
    """The start of one life of a node. `shims` is the version of the values that it sees."""

    pid: Pid
    seed: int
    life: int
    real_time: bool
    shims: int

    @property
    def index(self) -> int:
        """The number in the node's name, which Maelstrom defines as n0, n1 and so on."""
        return int(self.pid[1:])


def make_shim_variables(origin: Origin, is_wasi: bool) -> dict[str, str]:
    """Return the variables that the module `process` describes.

    Saved runs depend on these values and on what a shim derives from them. Change either only
    under a new version.
    """
    seed = crc32(f"{origin.pid} {origin.seed} {origin.life}".encode())
    elapsed = origin.life * LIFETIME_SECONDS
    values = {"SHIMS": origin.shims, "SEED": seed, "EPOCH": EPOCH + elapsed}
    if origin.shims == 1:
        pid = GO_PID_IN_WASI if is_wasi else LOWEST_PID + seed % VERSION_1_PID_RANGE
        values |= {"PID": pid, "UPTIME": 0, "STAGGER": 0}
    else:
        first_pid = LOWEST_PID + crc32(str(origin.seed).encode()) % PID_RANGE
        pid = first_pid + origin.life * PIDS_PER_LIFE + origin.index
        values |= {"PID": pid, "UPTIME": elapsed, "STAGGER": origin.index * STAGGER_MICROS}
    return {f"PLAYGROUND_{name}": str(value) for name, value in values.items()}
