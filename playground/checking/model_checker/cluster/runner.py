"""The child process that runs a worker's tasks. It is new for each command, so no module is stale.

It receives pickled tasks, and None, which cancels the running one. Each reply is a tuple of the
Python version, the hashes of newly loaded modules and data files, its kind and its data. With the
first three, the client checks that the child runs the same protocol.
"""

import pickle
import sys
import warnings
from collections.abc import Callable
from typing import Literal

from playground.checking.model_checker.cluster.data_files import watch_data_files
from playground.checking.model_checker.cluster.sources import (
    PYTHON,
    hash_new_modules,
    is_own_module,
)
from playground.checking.model_checker.errors import SearchError
from playground.children import connect_to_parent

Tell = Callable[[bytes], bool]
"""Sends a task's report, and returns whether the task is to go on."""

Work = Callable[[Tell], bytes]
"""A picklable task. Its reports and answer are pickles that may need the protocol to be loaded."""

REPORT_SECONDS = 0.1
"""The time between two reports of a task."""


def serve() -> None:
    parent = connect_to_parent()
    sys.stdout = sys.stderr  # what a protocol prints must not mix with the report
    warnings.simplefilter("ignore", UserWarning)  # the client has loaded the same, and has warned
    # Other modules that are loaded by now belong to the installation, not to a task.
    unsent = {name: source for name, source in hash_new_modules().items() if is_own_module(name)}
    data_files = watch_data_files()

    def reply(kind: Literal["report", "answer", "failure"], data: bytes) -> None:
        parent.send((PYTHON, {**unsent, **hash_new_modules()}, data_files, kind, data))
        unsent.clear()
        data_files.clear()

    def send_report(report: bytes) -> bool:
        reply("report", report)
        return not parent.is_ready()  # only a cancellation can arrive during a task

    while True:
        if isinstance(work := parent.receive(), bytes):  # else it has cancelled the last task
            try:
                reply("answer", pickle.loads(work)(send_report))
            except SearchError as error:
                reply("failure", str(error).encode())
            except Exception as error:  # noqa: BLE001 - the client reports it in one sentence
                reply("failure", f"failed with {type(error).__name__}: {error}".encode())
