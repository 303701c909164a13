"""The watchdog reads the frames of other threads without endangering them."""

import subprocess
import sys

import pytest

from playground.protocol.accidents.watchdog import IS_FREE_THREADED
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


# The loop ends by itself while the watchdog loads the module with which it raises exceptions.
LATE_INTERRUPT = """
import sys, threading, time
from playground.protocol.accidents import watchdog

is_loading = False
returned = threading.Event()
looked = threading.Event()

def delay_import(event, arguments):
    global is_loading
    if event == "import" and arguments[0] == "ctypes":
        is_loading = True
        returned.wait()

def spin():
    while not is_loading:
        time.sleep(0.001)

sys.addaudithook(delay_import)
watchdog.ALERT_SECONDS = 0
watchdog.watchdog.start()
watchdog.call_watched(0.1, spin, ())
watchdog.watchdog.listeners.append(looked.set)
returned.set()
looked.wait()
"""


@pytest.mark.skipif(IS_FREE_THREADED, reason="there, a thread interrupts itself")
def test_a_call_that_has_just_returned_is_not_interrupted(tmp_path):
    script = tmp_path / "late.py"
    script.write_text(LATE_INTERRUPT)
    done = subprocess.run([sys.executable, script], env=environment(), check=False, timeout=120)
    assert done.returncode == 0
