"""A compatibility alias of `playground.testing`, for tests that older versions generated."""

from playground.simulation.simulate import Outcome as Outcome
from playground.simulation.simulate import Plan as Plan
from playground.simulation.simulate import Summary as Summary
from playground.simulation.simulate import run as run
from playground.simulation.simulate import simulate as simulate
