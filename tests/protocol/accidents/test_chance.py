"""Random values and the wall clock are reported whatever they happen to be."""

import pytest

from playground.protocol.remarks import list_noted
from tests.protocol.accidents.relay import locate, write_relay

TOP = """import datetime, logging, math, os, random, secrets, time, timeit, uuid
import random as dice
from random import randrange as pick
from time import monotonic
SHARED = random.Random(1)
TIMES = []
def toss(): return random.random() < 2
def show(text, value=0): print(text); return value
class Watch:
    def begin(self): self.began = time.time()"""

SOURCES = [
    "random.random()",
    "dice.choice([1, 2])",
    "pick(9)",
    "random.Random().random()",
    "random.SystemRandom().random()",
    "SHARED.gauss(0, 1)",
    "secrets.token_hex()",
    "uuid.uuid4()",
    "os.urandom(1)",
    "time.time()",
    "monotonic()",
    "timeit.default_timer()",
    "time.perf_counter_ns()",
    "time.strftime('%Y')",
    "datetime.datetime.now()",
    "datetime.date.today()",
    "toss()",
]


def play(cli, folder, **code):
    write_relay(folder, top=TOP, **code)
    return cli("play", folder / "run.toml")


@pytest.mark.parametrize("source", SOURCES)
def test_a_source_is_reported_even_if_it_never_makes_a_difference(cli, tmp_path, source):
    ran = play(cli, tmp_path, handler=f"if {source} == 'never': return")
    line = locate(tmp_path / "relay.py", "def toss" if source == "toss()" else source)
    assert ran.status == 2 and "self.choose()" in ran.err and line in ran.err


@pytest.mark.parametrize(
    "code",
    [
        {"handler": "now = time.time()\nlater = now + 1\nself.log = (int(later),)"},
        {"handler": "self.send(Note(n=pick(9)), to='a')"},
        {"handler": "to = ['a', 'b']\nrandom.shuffle(to)\nself.send(Note(0), to=to[0])"},
        {"handler": "found = []\nfound.append(pick(9))\nself.log = tuple(found)"},
        {"handler": "self.log = tuple(k for k in range(3) if toss())"},
        {"handler": "toss() and self.output(Got(0))"},
        {"handler": "for _ in range(pick(3)): self.output(Got(0))"},
        {"handler": "self.log = (show('', pick(9)),)"},
        {"handler": "self.keep(pick(9))", "fields": "def keep(self, k): self.log = (k,)"},
        {"handler": "n = self.up(pick(9), 0)", "fields": "@staticmethod\ndef up(a, b): return a"},
        {"handler": "match pick(9):\n    case k: pass\nself.log = (k,)"},
        {"start": "self.seen = pick(2)"},
        {"recover": "self.seen = pick(2)"},
        {"fields": "luck: int = stable(pick(9))"},
        {"fields": "luck: float = initially(lambda self: time.time())"},
    ],
    ids=str,
)
def test_a_value_is_followed_to_the_node(cli, tmp_path, code):
    ran = play(cli, tmp_path, **code)
    assert ran.status == 2 and "NotDeterministic" in ran.err


@pytest.mark.parametrize(
    "code",
    [
        {"handler": "print(time.time())"},
        {"handler": "began = monotonic()\nself.log = (1,)\nprint(f'{monotonic() - began:.1f}')"},
        {"handler": "if time.time() > 5: print('late', self.seen)"},
        {"handler": "self.log = (show(uuid.uuid4(), 1),)"},
        {"handler": "TIMES.append(math.floor(time.time()))\nself.log = (math.floor(1.5),)"},
        {"handler": "Watch().begin()"},
        {"handler": "self.say(time.time())", "fields": "def say(self, t): print(self.pid, t)"},
        {"property": "print(time.time())"},
        {"setup": "print(pick(9))"},
    ],
    ids=str,
)
def test_a_value_that_affects_no_node_only_warns(cli, tmp_path, code):
    with pytest.warns(UserWarning, match="; runs can be repeated only if"):
        assert play(cli, tmp_path, **code).status == 0
    assert {remark.kind for remark in list_noted([str(tmp_path / "relay.py")])} == {"state"}


@pytest.mark.parametrize(
    "code",
    [
        "self.log = (random.Random(n).randrange(9),)",
        "own = random.Random()\nown.seed(self.pid)\nself.log = (own.randrange(9),)",
        "random.seed(n)\nself.log = (pick(9),)",
        "self.log = (time.gmtime(0).tm_year, datetime.date(2000, 1, 1).year)",
        "self.log = (uuid.uuid5(uuid.NAMESPACE_DNS, 'a').int,)",
        "logging.getLogger('relay').error('the log reads the clock')",
        "if n > 5: self.log = (pick(9),)",
    ],
)
def test_deterministic_code_passes_without_a_warning(cli, tmp_path, code):
    assert play(cli, tmp_path, handler=code).status == 0


def test_a_helper_in_another_file_is_followed(cli, tmp_path):
    (tmp_path / "luck.py").write_text("def toss():\n    import random\n    return random.random()")
    write_relay(tmp_path, top="from luck import toss as coin", handler="if coin() > 2: return")
    assert "luck.py:3" in cli("play", tmp_path / "run.toml").err


def test_a_generator_from_another_file_is_noticed(cli, tmp_path):
    (tmp_path / "shared.py").write_text("import random\nRNG = random.Random(1)")
    write_relay(tmp_path, top="from shared import RNG", handler="if RNG.random() > 2: return")
    assert "NotDeterministic" in cli("play", tmp_path / "run.toml").err


def test_a_global_list_is_not_the_field_of_the_same_name(cli, tmp_path):
    write_relay(
        tmp_path, top="import time\nlog = []", handler="log.append(time.time())\nn += len(self.log)"
    )
    with pytest.warns(UserWarning, match="reads the wall clock"):
        assert cli("play", tmp_path / "run.toml").status == 0
