"""A check either checks, or says that it does not; errors point at the author's line."""

import runpy

import pytest

from playground.search import SearchError
from playground.testing import BadInput, fuzz, load, search

FEED = '''"""Feed: a reader polls for entries above its cursor, and entries appear out of order."""
from playground.protocol import *

class Go(Input): pass
class Add(Message): n: int
class Poll(Message): after: int
class Entry(Message): n: int
class Again(Timer): pass

class Writer(Role):
    @upon(Go)
    def go(self):
        self.send(Add(1), to="log")
        self.send(Add(2), to="log")

class Log(Role):
    entries: frozenset[int] = frozenset()

    @upon(Add)
    def add(self, src, n):
        self.entries |= {n}

    @upon(Poll)
    def poll(self, src, after):
        for n in [n for n in self.entries if n > after][:1]:
            self.send(Entry(n), to=src)

class Reader(Role):
    seen: frozenset[int] = stable(frozenset())

    def start(self): self.set_timer(Again())
    def recover(self): self.set_timer(Again())

    @upon(Again)
    def ask(self):
        self.send(Poll(max(self.seen, default=0)), to="log")
        self.set_timer(Again())

    @upon(Entry)
    def read(self, src, n):
        self.seen |= {n}

def setup(): return [Writer("w"), Log("log"), Reader("r")]
def model(nodes): return Model()
def workload(nodes): return [("w", Go())]

@eventually(lasting=False)
def caught_up(s):
    missing = {1, 2} - s.all(Reader)[0].seen
    return not missing or Clash(f"entry {min(missing)} is unread")
'''
FIX = ("if n > after]", "if n == after + 1]")
INVARIANT = """
@always()
def known(s):
    if s.all(Reader)[0].seen <= s.all(Log)[0].entries:
        return True
    return False
"""


@pytest.fixture
def feed(tmp_path):
    def write(*edits, more=""):
        source = FEED + more
        for old, new in edits:
            assert old in source
            source = source.replace(old, new)
        (tmp_path / "feed.py").write_text(source)
        return tmp_path / "feed.py"

    return write


def line_of(path, text):
    number = next(n for n, line in enumerate(path.read_text().splitlines(), 1) if text in line)
    return f"feed.py:{number}"


LATE = """
@always(EACH)
def few(it):
    if len(FIELD) < 2:
        return True
    return RESULT
"""


@pytest.mark.parametrize("result", ['"too many"', "(x for x in [False])", '(False, "too many")'])
@pytest.mark.parametrize("each", [True, False])
def test_a_result_that_is_always_true_is_refused_at_its_line(cli, feed, result, each):
    field = "it.entries" if each else "it.all(Log)[0].entries"
    path = feed(("EACH", "each=Log" * each), ("FIELD", field), ("RESULT", result), more=LATE)
    for command in ("search", "fuzz", "simulate"):
        ran = cli(command, path)
        assert ran.status == 2 and "Clash" in ran.err and line_of(path, result) in ran.err


@pytest.mark.parametrize("result", ["1", "it.entries", "(1, 2)"])
def test_other_true_values_are_accepted_with_a_warning(feed, result):
    path = feed(("EACH", "each=Log"), ("FIELD", "it.entries"), ("RESULT", result), more=LATE)
    with pytest.warns(UserWarning, match="the property few returned"):
        assert search(load(str(path))).complete


@pytest.mark.parametrize(
    ("more", "flags"),
    [("", ()), (INVARIANT, ("--auto",)), (INVARIANT, ("--property", "caught_up"))],
)
def test_a_search_finds_a_dead_end_behind_a_poll(cli, feed, more, flags):
    ran = cli("search", feed(more=more), *flags, "--json")
    found = ran.json["violation"]
    assert ran.status == 1 and found["bug"] and "entry 1 is unread" in found["why"]


def test_the_library_searches_the_only_goal(feed):
    assert search(load(str(feed()))).violation.property.name == "caught_up"
    assert "1 copy of a message in flight" in search(load(str(feed(FIX)))).check().untried
    with pytest.raises(SearchError, match="walks can't check a goal"):
        search(load(str(feed())), walks=5)


@pytest.mark.parametrize(("excuse", "status"), [("", 1), ('.unless("loss")', 0)])
def test_only_a_dead_end_within_the_assumptions_of_its_goal_fails(cli, feed, excuse, status):
    path = feed(FIX, ("Model()", 'Model(links=("lossy",))'), more=f"caught_up = caught_up{excuse}")
    ran = cli("search", path, "--drops", "1", "--states", "5000")
    assert ran.status == status and ("Not a bug" if excuse else "BUG") in ran.out


def test_the_blocking_of_two_phase_commit_is_shown_but_is_no_bug(cli):
    bounds = ("--crashes", "1", "--recoveries", "0", "--timers", "0", "--drops", "0")
    ran = cli("search", "2pc", "--set", "participants=2", "--auto", *bounds, "--states", "2000")
    assert ran.status == 0 and "is blocked after" in ran.out


@pytest.mark.parametrize("more", ["", INVARIANT])
def test_the_fuzzer_stops_at_a_dead_end_and_shows_its_cause(feed, more):
    result = fuzz(load(str(feed(("stable(frozenset())", "frozenset()"), more=more))), 10**6)
    assert result.effort.steps < 20_000 and "entry 1 is unread" in result.violation.why
    assert "deliver Entry log>r" in result.violation.trace
    assert len(result.violation.counterexample.steps) < 10


def test_a_failure_that_needs_an_undeclared_crash_is_no_bug(cli, feed):
    path = feed(FIX, more=INVARIANT)
    ran = cli("fuzz", path, "--steps", "3000", "--json")
    assert (ran.status, ran.json["violation"]) == (0, None) and "crashes" not in ran.json["faults"]
    assert "crash log" in ran.json["outside_model"]["trace"]
    assert "Not a bug" in cli("search", path, "--crashes", "1").out
    declared = feed(FIX, ("Model()", "Model(crashes=1)"), more=INVARIANT)
    assert cli("fuzz", declared, "--steps", "3000", "--json").json["violation"]["bug"]


def test_a_failure_outside_the_model_hides_no_bug(feed):
    assert fuzz(load(str(feed(more=INVARIANT))), 8_000).violation.property.name == "caught_up"


@pytest.mark.parametrize(
    "option", ["--seed 3", "--recoveries 1", "--drops 1", "--force", "--save x.toml"]
)
def test_an_option_without_effect_says_so(cli, feed, option):
    ran = cli("search", feed(more=INVARIANT), *option.split(), "--timers", "1")
    assert ran.status == 0 and f"{option.split()[0]} has no effect" in ran.out + ran.err


def test_a_saved_test_passes_only_once_the_bug_is_fixed(cli, feed, tmp_path):
    saved = tmp_path / "test_found.py"
    assert cli("search", feed(), "--save", saved).status == 1
    test = runpy.run_path(str(saved))["test_caught_up_survives_this_run"]
    relay = "    @upon({})\n    def relay(self, src, n): self.send({})\n"
    relayed = (
        ("self.send(Entry(n), to=src)", 'self.send(Relay(n), to="w")'),
        ("class Again", "class Relay(Message): n: int\nclass Again"),
        ("    @upon(Go)", relay.format("Relay", "Back(n), src") + "    @upon(Go)"),
        ("class Go", "class Back(Message): n: int\nclass Go"),
        ("    @upon(Add)", relay.format("Back", "Entry(n), 'r'") + "    @upon(Add)"),
    )
    for edits, error in [
        ((), AssertionError),
        (relayed, AssertionError),
        ([("Entry", "Item")], AssertionError),
        ([("self.seen |= {n}", "1 / 0")], BadInput),
    ]:
        feed(*edits)
        with pytest.raises(error):
            test()
    feed(FIX)
    with pytest.warns(UserWarning, match="can't be followed at 'deliver Entry log>r n=2'"):
        test()


@pytest.mark.parametrize(
    ("edit", "warning"),
    [
        (("    @upon(Entry)\n", ""), "nothing uses Reader.read"),
        (("def poll(", "def add("), "Log.add replaces the handler of that name on line 20"),
    ],
)
def test_messages_that_would_be_lost_get_a_warning(feed, edit, warning):
    with pytest.warns(UserWarning, match=warning):
        load(str(feed(edit)))


def test_a_class_that_prints_as_an_address_gets_a_warning_at_its_line(feed):
    declared = "class Box: pass\nclass Go(Input): box: Box | None = None"
    path = feed(("class Go(Input): pass", declared), ("def go(self)", "def go(self, box)"))
    with pytest.warns(UserWarning, match="Box does not print its contents") as warned:
        load(str(path))
    assert warned[0].lineno == 4


@pytest.mark.parametrize("command", ["search", "fuzz", "simulate"])
def test_an_exception_in_a_handler_has_a_line_and_json(cli, feed, command):
    path = feed(("self.entries |= {n}", "self.entries.add(n)"))
    ran = cli(command, path, "--json")
    assert (ran.status, ran.json["verdict"]) == (2, "error") and ran.json["error"] in ran.err
    assert line_of(path, "entries.add") in ran.err and "'frozenset' object" in ran.err


@pytest.mark.parametrize(
    ("old", "new", "where"),
    [
        ("Model()", "Model(links='lossy')", "def model"),
        ("Model()", "None", "def model"),
        ('("w", Go())', '("x", Go())', "def workload"),
        ("def setup()", "def setup(n)", "def setup"),
        ("def model(nodes)", "def model()", "def model"),
        ("def model(nodes): return", "model =", "model ="),
        ('("w", Go())', "(nodes[0], Go())", "def workload"),
        ("def caught_up(s)", "def caught_up()", "@eventually"),
        ("lasting=False", "sees=[Entry]", "@eventually"),
        ("lasting=False", "each=[Log]", "@eventually"),
        ("Entry(n), to=src", "Entry(n), to=[self]", "@upon(Poll)"),
        ("def add(self, src, n)", "def add(self, n)", "@upon(Add)"),
        ("Entry(n), to=src", "Entry(n), to='x'", "@upon(Poll)"),
        ("missing = {1, 2}", "missing = {1, 2 // (1 - len(s.all(Reader)[0].seen))}", "missing ="),
    ],
)
def test_an_error_names_the_line_of_its_cause(cli, feed, old, new, where):
    path = feed((old, new))
    for command in ("search", "fuzz"):
        ran = cli(command, path)
        assert ran.status == 2 and line_of(path, where) in ran.err


RELAY = '''"""Relay: a long exchange, and then two messages that must arrive in order."""
from playground.protocol import *
from playground.protocol.results import each_result

class Go(Input): pass
class Ball(Message): n: int
class Last(Message): n: int
class Wait(Timer): pass
class Got(Output): n: int

class Player(Role):
    count: int = 0
    last: int = 0

    @upon(Go)
    def go(self): self.serve()

    @upon(Wait)
    def serve(self): self.send(Ball(1), to="b")

    @upon(Ball)
    def hit(self, src, n):
        self.count = n
        for message in [Ball(n + 1)] if n < 30 else [Last(1), Last(2)]:
            self.send(message, to=src)

    @upon(Last)
    def end(self, src, n):
        self.last = n
        self.output(Got(n))

def setup(): return [Player("a"), Player("b")]
def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
'''
ENDS = (
    "@eventually(lasting=False)\ndef ends(s): return any(p.last == GOAL for p in s.all(Player))\n"
)
STICKS = ("self.last = n", "self.last = self.last or n")


def write_relay(tmp_path, more, *edits):
    source = RELAY + more
    for old, new in edits:
        source = source.replace(old, new)
    (tmp_path / "relay.py").write_text(source)
    return tmp_path / "relay.py"


def test_many_excused_dead_ends_hide_no_bug(cli, tmp_path):
    path = write_relay(tmp_path, ENDS, ("GOAL", "1"), STICKS)
    assert cli("search", path, "--drops", "1").status == 1


def test_a_dead_end_after_an_undeclared_crash_is_mentioned(cli, tmp_path):
    path = write_relay(tmp_path, ENDS, ("== GOAL", "> 0"))
    ran = cli("search", path, "--crashes", "1")
    assert ran.status == 0 and "Not a bug" in ran.out
    assert "and crashes" not in " ".join(cli("explain", path).out.split())


def test_a_check_of_each_result_is_neither_vacuous_nor_a_text(cli, tmp_path):
    check = "@each_result(Player, Got)\ndef small(p, got): return got.n < 3 and RESULT\n"
    ran = cli("search", write_relay(tmp_path, check, ("RESULT", "True")))
    assert ran.status == 0 and "Vacuous" not in ran.out
    ran = cli("search", write_relay(tmp_path, check, ("RESULT", '"it is small"')))
    assert ran.status == 2 and "Clash" in ran.err and "relay.py:" in ran.err


@pytest.mark.parametrize(
    "edit", [("def ordered", "def in_order"), ("self.serve()", "self.set_timer(Wait())")]
)
def test_a_saved_test_still_fails_after_a_renaming_or_a_new_timer(cli, tmp_path, edit):
    check = "@between(each=Player)\ndef ordered(old, new): return new.last >= old.last\n"
    cli("search", write_relay(tmp_path, check), "--save", tmp_path / "test_relay.py")
    write_relay(tmp_path, check, edit)
    with pytest.raises(AssertionError):
        runpy.run_path(str(tmp_path / "test_relay.py"))["test_ordered_survives_this_run"]()
