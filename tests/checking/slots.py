"""TDMA: two stations take turns on a channel, by clocks that may be off by 1."""

from fractions import Fraction

from playground.protocol import Ask, Instant, Map, Model, Nodes, Role, System, Timer, always, upon

SLOT = 6


class Open(Timer):
    pass


class Close(Timer):
    pass


class Station(Role):
    first: int
    guard: int
    assumed: Model
    on_air: bool = False

    def start(self) -> None:
        self.set_timer(Open(), after=self.first - self.local_time())

    @upon(Open)
    def open(self) -> None:
        """A timer that fires late by the station's own clock shifts all its later slots."""
        self.on_air = True
        self.set_timer(Close(), after=SLOT - self.guard)
        self.set_timer(Open(), after=2 * SLOT)

    @upon(Close)
    def close(self) -> None:
        self.on_air = False


def setup(guard: int = 3, drifts: bool = False, ahead: int = 0, bounded: bool = True) -> Nodes:
    """With bounded delays, the stations collide only if the gap `guard` is at most 2."""
    assumed = Model(
        timing="timed",
        delay=Instant(1) if bounded else None,
        drift=Fraction(1, 10) if drifts else Fraction(0),
        offsets=Map({"p1": Instant(ahead)}),
        clock_error=Instant(1),
    )
    return [Station("p1", SLOT, guard, assumed), Station("p2", 2 * SLOT, guard, assumed)]


def model(nodes: Nodes) -> Model:
    return next(node.assumed for node in nodes if isinstance(node, Station))


def workload(nodes: Nodes) -> list[Ask]:
    return []


@always()
def no_collision(system: System) -> bool:
    """At most one station is on the air."""
    return not all(station.on_air for station in system.all(Station))
