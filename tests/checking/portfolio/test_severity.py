"""A lesser finding never hides a worse one."""

from pathlib import Path

import pytest

from playground.search import Faults, search
from tests.cli.fault_models import write

SHOP = '''"""Shop: an order is answered, and then a parcel and its label are sent."""
from playground.protocol import *

class Go(Input): pass
class Order(Message): pass
class Thanks(Message): pass
class Parcel(Message): pass
class Label(Message): pass
class Advert(Message): n: int

class Client(Role):
    thanked: bool = False
    labelled: bool = False
    served: bool = False
    spoilt: bool = False

    @upon(Go)
    def order(self): self.send(Order(), to="s")

    @upon(Thanks)
    def thank(self, src): self.thanked = True

    @upon(Label)
    def label(self, src): self.labelled = True

    @upon(Parcel)
    def unpack(self, src):
        self.served = self.served or self.labelled or not RACE
        self.spoilt = not self.served

    @upon(Advert)
    def skip(self, src, n): pass

class Server(Role):
    orders: int = 0

    @upon(Order)
    def sell(self, src):
        self.orders += 1
        self.send(Thanks(), to=src)
        self.send(Label(), to=src)
        self.send(Parcel(), to=src)
        for n in range(ADVERTS):
            self.send(Advert(n), to=src)

def setup(): return [Client("c"), Server("s")]
def model(nodes): return Model(MODEL)
def workload(nodes): return [("c", Go())]

@eventually()
def thanked(s): return s.all(Client)[0].thanked

@eventually()
def served(s): return s.all(Client)[0].served

thanked = thanked.unless("loss")
served = served.unless("loss")

@always()
def calm(s): return True
'''

SLEEPER = """
class Noise(Message): pass
class Yawn(Timer): pass

class Sleeper(Role):
    yawns: int = 0

    def start(self):
        self.set_timer(Yawn())
        self.send(Noise(), to="e")

    @upon(Noise)
    def wake(self, src):
        if self.yawns < 2:
            self.yawns = 0
            self.send(Noise(), to=src)

    @upon(Yawn)
    def yawn(self):
        self.yawns = min(self.yawns + 1, 2)
        self.set_timer(Yawn())

class Echo(Role):
    @upon(Noise)
    def echo(self, src): self.send(Noise(), to=src)

def setup(): return [Client("c"), Server("s"), Sleeper("z"), Echo("e")]

@eventually()
def asleep(s): return s.all(Sleeper)[0].yawns == 2
"""

SOLD_ONCE = "@always()\ndef sold_once(s): return s.all(Server)[0].orders < 2\n"
UNSPOILT = "@always()\ndef unspoilt(s): return not s.all(Client)[0].spoilt\n"
UNSOLD = "@always(OPTIONS)\ndef unsold(s): return not s.all(Server)[0].orders\n"
LEMMA = UNSOLD.replace("OPTIONS", "lemma=True")


def shop(folder, race=True, more="", adverts=0):
    """With `race`, a parcel that overtakes its label is never accepted."""
    source = SHOP.replace("RACE", str(race)).replace("ADVERTS", str(adverts))
    return write(folder, source + more, "links=('lossy', 'reordering')")


def find(cli, *arguments):
    ran = cli("search", *arguments, "--json")
    assert ran.status == 1
    return ran.json["violation"]["property"], ran.json["violation"]["bug"]


@pytest.mark.parametrize("goals", [["served"], ["thanked", "served"]])
@pytest.mark.parametrize("auto", [[], ["--auto"]])
def test_an_excused_dead_end_hides_none_that_is_a_bug(cli, tmp_path, goals, auto):
    named = [f"--property={name}" for name in goals]
    assert find(cli, shop(tmp_path), *named, "--drops", "1", *auto) == ("served", True)


def test_the_library_agrees(tmp_path):
    found = search(shop(tmp_path), ["thanked", "served"], Faults(drops=1)).violation
    assert found.property.name == "served" and "Drop" not in str(found.trace)


def test_a_lesser_finding_stays_if_there_is_no_worse_one(cli, tmp_path):
    path = shop(tmp_path, race=False, more=LEMMA)
    assert find(cli, path, "--property", "served", "--drops", "1") == ("served", False)
    assert find(cli, path) == find(cli, path, "--auto") == ("unsold", True)


def test_a_livelock_hides_no_dead_end(cli, tmp_path):
    path = shop(tmp_path, more=SLEEPER)
    assert "livelock" in cli("search", path, "--property=asleep").out
    assert find(cli, path, "--property=asleep", "--property=served") == ("served", True)


def test_a_near_dead_end_is_found_without_all_states_behind_it(cli, tmp_path):
    path = shop(tmp_path, adverts=7)
    assert find(cli, path, "--property", "served", "--states", "200") == ("served", True)


def test_a_dead_end_hides_no_violation_that_only_the_fuzzer_finds(cli, tmp_path):
    assert find(cli, shop(tmp_path), "--auto") == ("served", True)
    assert find(cli, shop(tmp_path, more=SOLD_ONCE), "--auto") == ("sold_once", True)


def test_a_dead_end_that_the_past_excuses_hides_no_violation(cli, tmp_path):
    path = shop(tmp_path, race=False, more=SOLD_ONCE)
    lesson = tmp_path / "lost.toml"
    steps = '[[step]]\ndo = ["ask c Go", "deliver Order *", "drop Thanks *"]\n'
    lesson.write_text(f'title = "Lost"\nprotocol = "./{Path(path).name}"\n{steps}')
    assert find(cli, lesson, "--until", "1", "--auto") == ("sold_once", True)


@pytest.mark.parametrize("options", [[], ["--auto"]])
def test_a_lemma_hides_no_promise(cli, tmp_path, options):
    assert find(cli, shop(tmp_path, more=LEMMA + UNSPOILT), *options) == ("unspoilt", True)


@pytest.mark.parametrize("options", [[], ["--auto"]])
def test_a_lemma_hides_no_promise_from_the_fuzzer(cli, tmp_path, options):
    assert find(cli, shop(tmp_path, False, LEMMA + SOLD_ONCE), *options) == ("sold_once", True)


def test_a_violation_that_is_no_bug_hides_none_that_is(cli, tmp_path):
    path = shop(tmp_path, more=UNSOLD.replace("OPTIONS", "needs=['fifo']") + UNSPOILT)
    assert find(cli, path, "--property=unsold") == ("unsold", False)
    assert find(cli, path, "--property=unsold", "--property=unspoilt") == ("unspoilt", True)


def test_an_excused_dead_end_of_the_goal_that_fails_is_left_out(cli, tmp_path):
    """One lost message blocks the goal sooner than the race does."""
    source = SHOP.replace("RACE", "True").replace("ADVERTS", "0")
    path = write(tmp_path, source, "links=('lossy',)")
    command = "search", path, "--drops=1", "--property=served"
    report = cli(*command, "--json").json
    assert report["violation"]["bug"] and "not_promised" not in report
    assert "is blocked after" not in cli(*command).out
