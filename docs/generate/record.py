"""Record the searches of new or changed protocols, and update the manual's lists.

make record ARGS=PROTOCOL
"""

import sys
from collections.abc import Sequence

from docs.generate import bounds, bugs, forgeries, reference, slide_indexes, syllabus
from docs.generate.arguments import parse_protocols


def main(typed: Sequence[str]) -> None:
    if not typed:  # the generators would repeat the searches of all protocols
        sys.exit("no protocol is named; name one, as in `make record ARGS=paxos`")
    protocols = parse_protocols(typed)
    try:
        bounds.main(protocols, keeps_options=True)  # an author may have improved them
        bugs.main(protocols)
        forgeries.main(protocols)
    except bugs.SearchError as error:
        sys.exit(str(error))
    syllabus.main()
    reference.main()
    slide_indexes.main()


if __name__ == "__main__":
    main(sys.argv[1:])
