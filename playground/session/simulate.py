"""Now in `playground.testing`; tests that older versions wrote import it from here."""

from playground.simulation.simulate import Outcome as Outcome
from playground.simulation.simulate import Plan as Plan
from playground.simulation.simulate import Summary as Summary
from playground.simulation.simulate import run as run
from playground.simulation.simulate import simulate as simulate
