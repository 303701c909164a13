"""The command line: one module per command."""

import gc
import sys


def main() -> None:
    """Run the `playground` command and exit with its status."""
    gc.disable()  # imports create no garbage, so collecting would only slow start-up
    try:
        from playground.cli.out import buffer_stdout
        from playground.cli.run import run

        buffer_stdout()
        status = run(sys.argv[1:])
    except KeyboardInterrupt:  # during the imports, before run() can handle it
        status = 130  # EXIT_INTERRUPTED, whose module may not have been imported
    sys.exit(status)
