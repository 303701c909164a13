"""The searches that find the known bugs, as the manual lists them."""

from docs.generate import bugs

PAGE = bugs.FILE.read_text(encoding="utf-8")


def rows() -> list[bugs.Row]:
    """Parse the table on the page."""
    found, protocol = [], ""
    for line in PAGE.splitlines():
        if line.startswith("## "):
            protocol = line.removeprefix("## ")
        cells = [cell.strip() for cell in line.strip("|").split(" | ")]
        if len(cells) == 5 and cells[4].startswith("`"):
            bug, _, steps, states, options = cells
            broken = options.partition("--property ")[2].split()[0].strip("`")
            for said in (f"--set bug={bug}", f"--property {broken}"):
                options = options.replace(f"{said}", "", 1)
            found.append(
                bugs.Row(
                    protocol, bug, broken, options.strip("` "),
                    steps=int(steps.strip("~°")),
                    states=int(states.replace(",", "")),
                    shortest=not steps.startswith("~"),
                    outside=steps.endswith("°"),
                )
            )  # fmt: skip
    return found


ROWS = rows()


SMALLEST = {row.protocol: row for row in sorted(ROWS, key=lambda row: -row.states)}
"""The search with the fewest states of each protocol."""


def name_of(row: bugs.Row) -> str:
    return f"{row.protocol} {row.bug} {row.property}"
