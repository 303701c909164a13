"""Every function of the library accepts the same forms of its arguments."""

from importlib import import_module
from pathlib import Path

import pytest

from playground.protocol import Decision, always, ever, outputs
from playground.search import SearchError
from playground.testing import BadInput, Faults, fuzz, load, replay, search, simulate
from protocols.consensus import paxos
from tests.checking.api.projects import FILE, PROTOCOLS, RELAY

pytestmark = pytest.mark.usefixtures("project")

CARELESS = RELAY + "\ndef lost(system): return False\n"


def name_violated(result):
    return result.violation and result.violation.property.name


CHECKERS = {
    "search": lambda p, **given: name_violated(search(p, **given)),
    "auto": lambda p, **given: name_violated(search(p, auto=True, **given)),
    "fuzz": lambda p, **given: name_violated(fuzz(p, 200, **given)),
}
RUNNERS = CHECKERS | {
    "simulate": lambda p, **given: next((v.property for v in simulate(p, **given).violations), None)
}
FUNCTIONS = RUNNERS | {
    "replay": lambda p, **given: replay(p, "ask s Give value=bad\nfinish", **given).bugs[0],
    "load": lambda p: load(p).properties[0].name,
}

PROPERTIES = {
    "name": lambda m: ["clean"],
    "id": lambda m: ("RL.S1",),
    "label": lambda m: {"clean values"},
    "object": lambda m: [m.clean],
    "lone name": lambda m: "clean",
    "lone object": lambda m: m.clean,
    "mixed iterator": lambda m: iter(["small", m.clean]),
    "none": lambda m: None,
}
INPUTS = {
    "text": lambda m, value: [f"s Give value={value}"],
    "tuple": lambda m, value: [("s", m.Give(value))],
    "lone text": lambda m, value: f"s Give value={value}",
    "lone tuple": lambda m, value: ("s", m.Give(value)),
    "sequence": lambda m, value: [("s", m.Give("a"), m.Give(value))],
    "mixed iterator": lambda m, value: iter(["s Give value=a", ["s", m.Give(value)]]),
}


@pytest.mark.parametrize("form", PROTOCOLS)
@pytest.mark.parametrize("function", FUNCTIONS)
def test_every_form_of_a_protocol_is_accepted(function, form):
    assert FUNCTIONS[function](PROTOCOLS[form]()) == "clean"


@pytest.mark.parametrize(
    "form", ["paxos", "consensus/paxos", paxos], ids=["short", "full", "module"]
)
def test_an_included_protocol_has_its_name_in_every_form(form):
    assert load(form).place == "consensus/paxos"
    assert search(form, setup={"acceptors": 1}).complete
    assert fuzz(form, 20).violation is None
    assert not simulate(form).bug
    assert replay(form, "finish").refused is None


@pytest.mark.parametrize("protocol", ["module", "loaded"])
@pytest.mark.parametrize("form", PROPERTIES)
@pytest.mark.parametrize("function", CHECKERS)
def test_every_form_of_properties_is_accepted(function, form, protocol):
    """With a loaded protocol, the objects come from another import of its file."""
    properties = PROPERTIES[form](import_module("relay"))
    assert CHECKERS[function](PROTOCOLS[protocol](), properties=properties) == "clean"


@pytest.mark.parametrize("function", ["search", "fuzz"])
def test_only_the_selected_properties_are_checked(function):
    assert CHECKERS[function](FILE, properties="small") is None


@pytest.mark.parametrize("function", CHECKERS)
def test_a_property_may_be_defined_outside_the_protocol(function):
    loaded = load(FILE)

    @always()
    def idle(system):
        return not any(r.values for r in system.all(loaded.module.Receiver))

    assert CHECKERS[function](loaded, properties=idle) == "idle"


def define_idle(way, role):
    values = ever(role, "values")
    if way == "seen":
        return always(sees=[values])(lambda system: not any(v for _, v in system.seen(values)))
    return always()(lambda system: not any(r.values for r in getattr(system, way)(role)))


@pytest.mark.parametrize("way", ["all", "up", "seen"])
@pytest.mark.parametrize("function", CHECKERS)
def test_a_property_that_reads_another_import_is_refused(function, way):
    """It would find no nodes and no events there, and always hold."""
    imported, loaded = import_module("relay"), load(FILE)
    for protocol, module, other in (
        (imported, imported, loaded.module),
        (loaded, loaded.module, imported),
    ):
        with pytest.raises((BadInput, SearchError), match="Receiver comes from another import"):
            CHECKERS[function](protocol, properties=define_idle(way, other.Receiver))
        idle = define_idle(way, module.Receiver)
        assert CHECKERS[function](protocol, properties=idle) == idle.name


def define_forbidden(way, relay):
    """Return a property that forbids the output of the workload, spelt in some way."""
    decisions = outputs(Decision)
    bad = [{"s": relay.Sent("bad")}]

    def is_bad(event, kind=relay.Sent):
        return isinstance(event, kind)

    def lacks(system, module):
        return ("s", module.Sent("bad")) not in system.seen(decisions)

    checks = {
        "module": lambda system: lacks(system, relay),
        "attribute": lambda system: ("s", relay.Sent("bad")) not in system.seen(decisions),
        "constant": lambda system: all(e != bad[0]["s"] for _, e in system.seen(decisions)),
        "helper": lambda system: not any(is_bad(e) for _, e in system.seen(decisions)),
    }
    return always(sees=[decisions])(checks[way])


@pytest.mark.parametrize("way", ["attribute", "constant", "helper", "module"])
@pytest.mark.parametrize("function", CHECKERS)
def test_a_property_that_compares_with_an_event_of_another_import_is_refused(function, way):
    imported, loaded = import_module("relay"), load(FILE)
    with pytest.raises(BadInput, match="comes from another import of relay"):
        CHECKERS[function](loaded, properties=define_forbidden(way, imported))
    assert CHECKERS[function](loaded, properties=define_forbidden(way, loaded.module))


def test_a_property_may_read_plain_values_of_another_import():
    imported, loaded = import_module("relay"), load(FILE)

    @always()
    def named(system):
        receivers = system.all(loaded.module.Receiver)
        return all(imported.Sent.label not in each.values for each in receivers)

    assert search(loaded, named).complete


@pytest.mark.parametrize("protocol", ["module", "loaded"])
@pytest.mark.parametrize("form", INPUTS)
@pytest.mark.parametrize("function", RUNNERS)
def test_every_form_of_inputs_is_accepted(function, form, protocol):
    asks = INPUTS[form](import_module("relay"), "bad")
    assert RUNNERS[function](PROTOCOLS[protocol](), asks=asks) == "clean"


@pytest.mark.parametrize("form", INPUTS)
@pytest.mark.parametrize("function", ["search", "fuzz", "simulate"])
def test_inputs_replace_the_workload(function, form):
    relay = import_module("relay")
    assert RUNNERS[function](relay, asks=INPUTS[form](relay, "good")) is None


def test_an_empty_list_keeps_the_meaning_that_each_function_has_released():
    assert RUNNERS["fuzz"](FILE, asks=[], properties=[]) == "clean"
    assert RUNNERS["simulate"](FILE, asks=[]) == "clean"
    assert search(FILE, asks=[]).states == 1
    with pytest.warns(UserWarning, match="`properties` is empty"):
        search(FILE, []).check()


@pytest.mark.parametrize(
    ("given", "sentence"),
    [
        (3, "should be a name, a path, a module or the result of load"),
        (None, "should be a name"),
        (pytest, "pytest is not a protocol: it defines no setup"),
        ("paxso", "unknown protocol 'paxso'; did you mean paxos"),
        (Path("missing.py"), "there is no file missing.py"),
        (Path("design"), "unknown protocol 'design'"),
    ],
    ids=["number", "none", "module", "name", "file", "folder"],
)
@pytest.mark.parametrize("function", FUNCTIONS)
def test_anything_else_is_no_protocol(function, given, sentence):
    with pytest.raises(BadInput, match=sentence):
        FUNCTIONS[function](given)


@pytest.mark.parametrize(
    ("given", "sentence"),
    [
        ({"properties": "claen"}, "unknown property 'claen'; did you mean clean"),
        ({"properties": [len]}, "a property should be a name, an id or a Property"),
        ({"properties": Faults()}, "a property should be"),
        ({"asks": 3}, "an input should be text such as"),
        ({"asks": [("s", "Give")]}, "an input should be"),
        ({"asks": ["x Give value=a"]}, "unknown node 'x'"),
        ({"asks": "s Take"}, "unknown input 'Take'"),
        ({"setup": "n=3"}, "setup should be a dictionary"),
    ],
    ids=lambda given: given if isinstance(given, str) else next(iter(given)),
)
@pytest.mark.parametrize("function", CHECKERS)
def test_an_invalid_argument_gets_a_sentence(function, given, sentence):
    with pytest.raises(BadInput, match=sentence) as raised:
        CHECKERS[function](FILE, **given)
    assert function == "fuzz" or isinstance(raised.value, SearchError)


@pytest.mark.parametrize("form", ["text", "path", "module"])
@pytest.mark.parametrize("function", FUNCTIONS)
def test_every_form_of_a_protocol_gets_the_warnings_about_its_source(function, form):
    Path(FILE).write_text(CARELESS)
    with pytest.warns(UserWarning, match="nothing uses lost"):
        FUNCTIONS[function](PROTOCOLS[form]())


@pytest.mark.parametrize("function", CHECKERS)
def test_a_loaded_protocol_repeats_its_warnings_when_it_is_checked(function):
    Path(FILE).write_text(CARELESS)
    with pytest.warns(UserWarning, match="nothing uses lost"):
        loaded = load(FILE)
    with pytest.warns(UserWarning, match="nothing uses lost"):
        CHECKERS[function](loaded)


@pytest.mark.parametrize("run", [search, lambda p: fuzz(p, 50)], ids=["search", "fuzz"])
def test_checking_a_protocol_without_properties_warns(run):
    Path(FILE).write_text(RELAY.partition("@always")[0])
    result = run(FILE)
    with pytest.warns(UserWarning, match="no property was checked") as caught:
        result.check()
    assert caught[0].filename == __file__
