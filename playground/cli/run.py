"""Runs a command line and turns every error into one sentence on stderr.

Exit statuses: 0 success, 1 an expectation or a property failed, 2 bad input, 3 an internal error,
130 Ctrl-C, 141 a closed output pipe.
"""

import errno
import gc
import os
import sys
from pathlib import Path

from playground.catalog.resolver import AmbiguousName
from playground.cli import confirm, opening, resolving
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_INTERNAL_ERROR,
    EXIT_INTERRUPTED,
    EXIT_PIPE_CLOSED,
    discard_output,
    escape_controls,
    escape_unencodable,
    print_error,
)
from playground.cli.table import COMPLETION_VARIABLE
from playground.text.errors import BadInput

PACKAGE_FOLDER = Path(__file__).resolve().parents[1]


def run(arguments: list[str]) -> int:
    """Execute a command line and return its exit status."""
    escape_unencodable()
    try:
        with confirm.policy_for(arguments):
            try:
                status = _dispatch(confirm.remove_flag(arguments))
            finally:  # a command that fails or is interrupted may have printed results, too
                sys.stdout.flush()
                _warn_of_config(sys.exception())
    except AmbiguousName as ambiguous:
        return resolving.print_candidates(ambiguous)
    except BadInput as bad:
        return print_error(str(bad))
    except UserWarning as warning:  # the user has made warnings errors
        return print_error(": ".join([*getattr(warning, "__notes__", ()), str(warning)]))
    except KeyboardInterrupt as interrupted:
        return print_error(str(interrupted) or "Interrupted.", EXIT_INTERRUPTED)
    except BrokenPipeError:
        discard_output(sys.stdout)
        return EXIT_PIPE_CLOSED
    except OSError as failed:
        discard_output(sys.stdout)
        if os.name == "nt" and failed.errno == errno.EINVAL and not failed.filename:
            return EXIT_PIPE_CLOSED  # how Windows reports a closed pipe
        return print_error(f"{failed.filename or 'the output'} can't be used: {failed.strerror}")
    except Exception as bug:  # noqa: BLE001 - users get one sentence, not a traceback
        return _report_bug(bug)
    return status


def _dispatch(arguments: list[str]) -> int:
    """Dispatch a command line. Opening a plain name skips the slow import of Typer."""
    if opening.can_open_directly(arguments):
        return opening.open_screen(arguments[0] if arguments else None)
    from playground.cli import app

    if not gc.isenabled():  # `main` has disabled it for the imports
        gc.freeze()  # what they created lives until the end, so no collection need look at it
        gc.enable()
    return app.main(arguments)


def _warn_of_config(error: BaseException | None) -> None:
    """Check the config file after a command that has ended normally, or with bad input."""
    if COMPLETION_VARIABLE not in os.environ and isinstance(error, BadInput | None):
        from playground.cli.config_check import warn_of_invalid_config

        warn_of_invalid_config(reported=error)


def _report_bug(bug: Exception) -> int:
    """Report an unexpected exception with its line: status 3 in the playground, 2 in a protocol."""
    import traceback

    if os.environ.get("PLAYGROUND_TRACEBACK"):
        traceback.print_exception(bug)
    frames = [f for f in traceback.extract_tb(bug.__traceback__) if Path(f.filename).is_file()]
    last = frames[-1]
    is_internal = Path(last.filename).resolve().is_relative_to(PACKAGE_FOLDER)
    message = f"{last.filename}:{last.lineno}: {type(bug).__name__}: {escape_controls(str(bug))}"
    hint = " (a bug; PLAYGROUND_TRACEBACK=1 shows the traceback)"
    return print_error(message + hint, EXIT_INTERNAL_ERROR if is_internal else EXIT_BAD_INPUT)
