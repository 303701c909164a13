"""The failure messages that several tests give to the author of a protocol or a lesson."""

from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.verdicts import bugs

VIOLATION_FIX = "correct the handlers, model() or the property"


def describe_stale(file: str, protocol: str = "NAME") -> str:
    return f"{file} is out of date; run `make record ARGS={protocol}`"


def describe_stale_list(file: str) -> str:
    return f"{describe_stale(file)} after a change to a protocol or its lessons, else `make docs`"


def describe_missing_normal_case(protocol: str) -> str:
    return (
        f"{protocol} has no normal case, or several; give exactly one of its lessons in "
        "scenarios/ a title with 'the normal case'"
    )


def describe_missing_rules(protocol: str) -> str:
    return (
        f"no rules are stated for {protocol}; add a numbered section `Rules` to the file's "
        "docstring (docs/protocol_reference.md#rules)"
    )


def describe_bad_label(name: str) -> str:
    return (
        f"the property {name} has no label in words; give its decorator a capitalized one, as in "
        'label="Agreement"'
    )


def describe_violation(protocol: str, setup: dict[str, int] | None = None) -> str:
    settings = "".join(f" --set {key}={value}" for key, value in (setup or {}).items())
    return (
        f"{protocol} violates a property inside its model; find the run with `playground fuzz "
        f"{protocol}{settings}`, and {VIOLATION_FIX}"
    )


def describe_failing_run(run: Session) -> str:
    violated = ", ".join(bug.property for bug in bugs(run.state, run.properties))
    return (
        f"{run.protocol.name} violates {violated} inside its model; {VIOLATION_FIX}. "
        f"The run is: {'; '.join(script_lines(run))}"
    )
