"""playground lincheck: check histories that were recorded elsewhere, or drawn as timelines"""

from pathlib import Path
from typing import Annotated

import typer

from playground.cli.interrupts import PartialResult
from playground.cli.options import JSON, argument, complete_among, option
from playground.cli.out import EXIT_FAILED, EXIT_OK, EXIT_UNDECIDED, print_json
from playground.cli.progress_bar import ProgressBar
from playground.text.errors import BadInput, describe_unknown

MODELS = (
    "register",
    "cas-register",
    "kv",
    "multi-register",
    "mutex",
    "owned-mutex",
    "set",
    "counter",
    "queue",
    "unordered-queue",
)
GUARANTEES = (
    "linearizable",
    "sequential",
    "fifo",
    "one-copy-serializable",
    "causal",
    "read-your-writes",
    "monotonic-reads",
    "monotonic-writes",
    "writes-follow-reads",
    "regular",
    "safe",
    "convergent",
)
EXIT_STATUS = {True: EXIT_OK, False: EXIT_FAILED, None: EXIT_UNDECIDED}
"""The status by whether the guarantee holds."""


def complete_file(incomplete: str) -> list[str]:
    """Offer no completions, so that the shell completes file names itself."""
    return []


File = Annotated[
    Path,
    argument(
        "FILE",
        "A timeline with rows such as C1: |--Wx1--| |--Rx?--| or P1: W(x)a R(x)b, or a Jepsen, "
        "Knossos or Porcupine history in EDN, JSON or a log. Use - for stdin.",
        complete_file,
    ),
]
Model = Annotated[
    str | None,
    option(
        "--model MODEL",
        f"The data type under test: {', '.join(MODELS)}, or a Python file that defines one. "
        "By default it is inferred from the operations.",
        complete_among(MODELS),
    ),
]
InitOption = Annotated[
    str | None,
    option(
        "--init V", "The initial state, such as 0 or nil; '{:x 0 :y 0}' gives one for each key."
    ),
]
GuaranteeOption = Annotated[
    str,
    option(
        "--guarantee G",
        f"The guarantee to check: {', '.join(GUARANTEES)}.",
        complete_among(GUARANTEES),
    ),
]
Porcupine = Annotated[
    bool,
    typer.Option(
        "--porcupine",
        help="Treat a failed :cas as evidence that the register held another value, as "
        "Porcupine's tests do. By default it is ignored, as in Jepsen.",
    ),
]
StrictOption = Annotated[
    bool, typer.Option("--strict", help="No effect: a successful read of nil is always checked.")
]
Time = Annotated[float, option("--time S", "Time limit in seconds.", min=0.001)]


def command(
    file: File,
    model: Model = None,
    init: InitOption = None,
    guarantee: GuaranteeOption = "linearizable",
    porcupine: Porcupine = False,
    time: Time = 60.0,
    as_json: JSON = False,
    strict: StrictOption = False,
) -> int:
    """Check whether a recorded or drawn history is linearizable.

    A timeline is drawn as it was read, with an order that explains it and the possible results of
    each ?. Of a recorded history, the shortest failing prefix is drawn. Exits with 0 if it is
    linearizable, with 1 if not, with 2 on an invalid file, and with 3 if a limit is reached.
    """
    from playground.cli.lincheck_json import report
    from playground.cli.lincheck_recording import check_recording
    from playground.cli.lincheck_text import print_result
    from playground.formats.jepsen.decoding import open_source
    from playground.formats.jepsen.loading import load
    from playground.formats.timeline.reading import is_timeline, read_timeline

    if guarantee not in GUARANTEES:
        raise BadInput(describe_unknown("guarantee", guarantee, GUARANTEES))
    source = open_source(file)  # without a bar, which would overwrite a history that is being typed
    with ProgressBar("checking the history"):
        if is_timeline(source.text):
            from playground.cli.lincheck_timeline import check_timeline

            timeline = read_timeline(source, model, init)
            guessed = model is None
            holds = check_timeline(timeline, guarantee, time, guessed=guessed, as_json=as_json)
            return EXIT_STATUS[holds]
        recording = load(source, model, init, porcupine)
        checked = check_recording(str(file), recording, guarantee, time)
    if not as_json:
        print_result(checked)
    if checked.is_interrupted:
        raise PartialResult("", report(checked))
    if as_json:
        print_json(report(checked))
    return EXIT_STATUS[checked.result.holds]
