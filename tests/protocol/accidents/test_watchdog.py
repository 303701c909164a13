"""The watchdog reads the frames of other threads without endangering them."""

import subprocess
import sys

from tests.cli.running import environment

# Every allocation collects garbage, and every collection in the watchdog lets the main thread run.
RACE = """
import gc, sys, threading, time
from playground.protocol.accidents import watchdog

def let_others_run(*_):
    if threading.current_thread().name == "watchdog":
        time.sleep(0.0001)

def descend(depth):
    return descend(depth - 1) if depth else 0

looks = []
watchdog.LOOK_SECONDS = 0.0001
watchdog.watchdog.listeners.append(lambda: looks.append(1))
sys.setswitchinterval(0.00001)
gc.callbacks.append(let_others_run)
gc.set_threshold(1)
watchdog.watchdog.start()
while len(looks) < 100:
    descend(400)
"""


def test_a_collection_during_a_look_does_not_crash_the_interpreter():
    done = subprocess.run([sys.executable, "-c", RACE], env=environment(), check=False, timeout=120)
    assert done.returncode == 0
