"""`python -m playground` is the command `playground`."""

import os.path
import sys

# Python looks for modules in the folder where it is called, and there may be one called `textual`,
# or `pathlib`.
if not sys.flags.safe_path:
    sys.path[0] = os.path.dirname(os.path.dirname(__file__))  # noqa: PTH120

from playground.cli import main

main()
