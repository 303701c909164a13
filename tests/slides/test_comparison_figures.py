"""The figures of comparisons: the sides of a partition, and two runs side by side."""

import json
from functools import cache
from pathlib import Path

import pytest

from playground.catalog import comparisons
from playground.slides.compose import compose
from playground.slides.deck import Deck
from playground.slides.lane_frames import record_comparison
from playground.slides.prose import measure
from playground.slides.slide import MIN_SIZE, WIDTH, Shape, Text
from playground.slides.svg import render
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.overview.rows import describe_lane
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text

ABD = {"protocol": "registers/abd_mwmr", "setup": {"servers": 3, "writers": 2, "readers": 2}}
WRITE_A = ["ask w1 Write value=A", "finish"]
ROUND_TRIPS = ["deliver *"] * 4

OWN_STORE = """
from playground.protocol import *
from playground.protocol.registers import Read, Returned, Write, Written, atomic

class Copy(Message):
    value: str

class Node(Role):
    all: tuple[Pid, ...]
    journal: tuple[str, ...] = ()
    cell: tuple[int, str] | None = None
    draft: str | None = None

    @upon(Write)
    def write(self, value):
        self.send(Copy(value), to=[pid for pid in self.all if pid != self.pid])
        self.copy(self.pid, value)
        self.output(Written(value))

    @upon(Copy)
    def copy(self, src, value):
        self.journal += (value,)
        KEEP

    @upon(Read)
    def read(self):
        self.output(Returned(self.journal[-1]))

def setup():
    pids = ("n1", "n2", "n3")
    return [Node(pid, all=pids) for pid in pids]

def model(nodes):
    return Model()

def workload(nodes):
    return []

properties = [atomic]
"""

GATEWAY_STORE = """
from playground.protocol import *
from playground.protocol.registers import Read, Returned, Write, Written, answered

class Save(Message):
    value: str

class Saved(Message):
    pass

class Gateway(Role):
    value: str | None = None

    @upon(Write)
    def write(self, value):
        self.value = value
        self.send(Save(value), to="d" + self.pid[1])

    @upon(Saved)
    def saved(self, src):
        self.output(Written(self.value))
        self.value = None

class Disk(Role):
    value: str = "old"

    @upon(Save)
    def save(self, src, value):
        self.value = value
        self.send(Saved(), to=src)

    @upon(Read)
    def read(self):
        self.output(Returned(self.value))

def setup():
    return [Gateway("g1"), Gateway("g2"), Disk("d1"), Disk("d2")]

def model(nodes):
    return Model()

def workload(nodes):
    return []

properties = [answered]
"""


def format_toml(value):
    if isinstance(value, dict):
        return (
            "{" + ", ".join(f"{json.dumps(k)} = {format_toml(v)}" for k, v in value.items()) + "}"
        )
    return json.dumps(value)


def write_script(folder, lanes, steps, more=""):
    tables = [("lane", {"name": name, **lane}) for name, lane in lanes.items()]
    tables += [("step", step) for step in steps]
    text = f'title = "T"\n{more}\n'
    for kind, table in tables:
        text += f"[[{kind}]]\n" + "".join(f"{k} = {format_toml(v)}\n" for k, v in table.items())
    path = folder / "script.toml"
    path.write_text(text)
    return path


@cache
def make_pages(path):
    deck = Deck()
    deck.add_script(SideBySide(path))
    assert not deck.unmet
    return [page for page in deck.pages if page.kind == "figure"]


def find_page(name, place):
    [page] = [
        page
        for page in make_pages(comparisons.find(name))
        if page.position.removeprefix("step ") == place
    ]
    return page


def read_figure(page):
    return [plain_text(each.cells) for each in page.figure.elements if isinstance(each, Text)]


def count_shapes(page, name):
    return sum(isinstance(each, Shape) and each.name == name for each in page.figure.elements)


@cache
def record(path, until=None):
    return [*record_comparison(SideBySide(path), until)]


def read_rows(frame):
    """Return each lane's marks, and for each box its nodes and its answers."""
    rows = (describe_lane(frame.standing, n, False) for n in range(len(frame.runs)))
    return [
        (
            [*map(plain_text, row.marks)],
            *(
                (
                    " ".join(plain_text(pill.cells) for pill in box.pills),
                    *map(plain_text, box.lines),
                )
                for box in row.boxes
            ),
        )
        for row in rows
    ]


def read_tour(place):
    [frame] = [each for each in record(comparisons.find("cap_tour")) if each.place == place]
    return read_rows(frame)


def test_the_tour_shows_each_stores_values_and_answers_on_both_sides():
    right = ("C C C", "write C → ok", "read → C")
    waiting = (["✗ unavailable"], ("A A", "write B → waits", "read → waits"), right)
    stale = (
        ["✗ inconsistent (not promised)"],
        ("B B", "write B → ok", "read → B ✗ stale: C is newer"),
        right,
    )
    assert read_tour("5b of 8") == [waiting, stale, stale, waiting]


def test_a_stale_read_still_counts_after_the_heal():
    good = ([], ("B B B B B", "read → B", "read → B"))
    bad = (["✗ inconsistent (not promised)"], ("C C C C C", "read → C", "read → C"))
    assert read_tour("8a of 8") == [good, bad, bad, good]
    assert read_figure(find_page("cap_tour", "7b of 8")).count("conflict") == 1
    assert "conflict" not in read_figure(find_page("cap_tour", "5b of 8"))


def test_answers_after_the_heal_say_that_they_waited_or_overlapped():
    write = "write B → ok (was waiting at the heal)"
    for place in ("7a of 8", "7b of 8"):
        abd, _, _, paxos = (row[1][1:] for row in read_tour(place))
        assert abd == (write, "read → C (overlapped write B)")
        assert paxos == (write, "read → B (overlapped write B)")


def test_a_stale_read_names_no_newer_value_if_the_writes_overlapped(tmp_path):
    (tmp_path / "own.py").write_text(GATEWAY_STORE)
    writes = ["ask g1 Write value=A", "ask g2 Write value=B", "deliver *", "deliver *"]
    commands = ["cut {g1,d1} | {g2,d2}", *writes, "ask d1 Read", "ask d2 Read"]
    lanes = {name: {"protocol": "own.py"} for name in "XY"}
    path = write_script(tmp_path, lanes, [{"say": "Go.", "do": commands}])
    assert [box[-1] for box in read_rows(record(path)[-1])[0][1:]] == [
        "read → A",
        "read → B ✗ stale",
    ]


def test_slides_show_a_lanes_title_in_place_of_its_name(tmp_path):
    lanes = {"Key": {**ABD, "title": "Shown"}, "Y": ABD}
    steps = [
        {"say": "Shown writes.", "do": WRITE_A, "expect": {"Key": {"atomic": "holds"}}},
        {"say": "Both.", "do": ["ask r1 Read"], "lanes": ["Key", "Y"]},
        {"say": "All.", "figure": "overview"},
    ]
    deck = Deck()
    deck.add_script(SideBySide(write_script(tmp_path, lanes, steps)))
    slides = [render(compose(page)) for page in deck.pages]
    assert not any("Key" in slide for slide in slides)
    assert "Shown" in slides[0]
    figures = [page for page in deck.pages if page.kind == "figure"]
    assert figures[0].title == "T · Shown"
    assert all("Shown" in " ".join(read_figure(page)) for page in figures[1:3])


def test_two_lanes_with_one_title_are_refused(tmp_path):
    lanes = {"X": {**ABD, "title": "Y"}, "Y": ABD}
    with pytest.raises(BadInput, match="unique title"):
        SideBySide(write_script(tmp_path, lanes, [{"say": "Go."}]))


def test_the_tour_has_one_slide_for_each_part_and_no_diagram():
    pages = [p for p in make_pages(comparisons.find("cap_tour")) if count_shapes(p, "side")]
    assert len({page.position for page in pages}) == len(pages) == 14 + 3 + 1  # answers, conclusion
    assert not any(count_shapes(page, "lifeline") for page in pages)
    assert count_shapes(find_page("cap_tour", "conclusion"), "partition") == 1


def test_values_are_found_in_the_first_steps_of_a_run_too():
    left_and_right = [
        [box[0] for box in row[1:]]
        for row in read_rows(record(comparisons.find("cap_tour"), 4)[-1])
    ]
    assert left_and_right == [[left, "C C C"] for left in ("A A", "B B", "B B", "A A")]


def test_a_store_that_a_user_adds_to_the_tour_gets_its_row():
    path = Path(__file__).parents[1] / "compatibility" / "version_0_1_late" / "voting.toml"
    [frame] = [each for each in record(path) if each.place == "5b of 8"]
    marks, left, right = read_rows(frame)[-1]
    assert (marks, left[0], right[0]) == (["✗ unavailable"], "B", "C C")  # both writes wait


@pytest.mark.parametrize(
    ("keep", "left", "right"),
    [
        ("self.cell = (len(self.journal), value)", "B", "A A"),
        ("pass", "n1", "n2,n3"),  # only a log
        ("self.cell, self.draft = (1, value), self.journal[0]", "n1", "n2,n3  A"),  # they disagree
    ],
)
def test_the_value_of_a_users_store_is_shown_only_if_it_is_certain(tmp_path, keep, left, right):
    (tmp_path / "own.py").write_text(OWN_STORE.replace("KEEP", keep))
    commands = ["ask n1 Write value=A", "finish", "cut {n1} | {n2,n3}", "ask n1 Write value=B"]
    lanes = {name: {"protocol": "own.py"} for name in "XY"}
    path = write_script(tmp_path, lanes, [{"say": "Go.", "do": [*commands, "ask n2 Read"]}])
    rows = read_rows(record(path)[-1])
    assert rows[0] == (
        ["✗ inconsistent"],
        (left, "write B → ok"),
        (right, "read → A ✗ stale: B is newer"),
    )


@pytest.mark.parametrize(
    ("delivered", "left", "right"),
    [
        ([], "g1,d1", "g2,d2"),
        (["Save"], "g1 d1  A", "g2 d2  old"),
        (["Save", "Saved"], "g1 d1  A", "g2 d2  old"),
    ],
)
def test_a_request_is_no_copy_and_an_initial_value_is_one(tmp_path, delivered, left, right):
    (tmp_path / "own.py").write_text(GATEWAY_STORE)
    commands = ["cut {g1,d1} | {g2,d2}", "ask g1 Write value=A"]
    commands += [f"deliver {kind} *>*" for kind in delivered]
    lanes = {name: {"protocol": "own.py"} for name in "XY"}
    path = write_script(tmp_path, lanes, [{"say": "Go.", "do": commands}])
    assert [box[0] for box in read_rows(record(path)[-1])[0][1:]] == [left, right]


def test_an_initial_value_is_stale_only_after_a_write(tmp_path):
    (tmp_path / "own.py").write_text(GATEWAY_STORE)
    steps = [
        {"say": "Early.", "do": ["cut {g1,d1} | {g2,d2}", "ask d2 Read"]},
        {"say": "Late.", "do": ["ask g1 Write value=A", "deliver *", "deliver *", "ask d2 Read"]},
    ]
    path = write_script(tmp_path, {name: {"protocol": "own.py"} for name in "XY"}, steps)
    early, late = (read_rows(frame)[0] for frame in record(path))
    assert (early[0], early[1][1:], early[2][1:]) == ([], (), ("read → old",))
    assert (late[0], late[2][1:]) == (
        ["✗ inconsistent"],
        ("read → old", "read → old ✗ stale: A is newer"),
    )
    statuses = (row.views["X"].partition_status for row in SideBySide(path).play(None))
    assert [status.totals[1].consistent for status in statuses] == [True, False]


def replicate(log):
    setup = {"n": 3, "clients": 2, "object": "register", "order": f"replication/{log}"}
    return {"protocol": "replication/state_machine", "setup": setup}


def test_a_counter_that_equals_a_written_number_is_no_copy(tmp_path):
    commands = ["leader * p1", "ask c1 Call f=write value=1", "finish", "cut {p1,c1} | {p2,p3,c2}"]
    later = ["ask c2 Call f=write value=2", "run fifo 100", "ask c1 Call f=read", "run fifo 60"]
    steps = [{"say": "Go.", "do": [*commands, *later, "heal", "finish"]}]
    path = write_script(tmp_path, dict.fromkeys("XY", replicate("multi_paxos")), steps)
    assert read_rows(record(path)[-1])[0][1][0] == "2 2 2"


def test_a_client_that_retries_until_the_heal_finds_its_store_unavailable(tmp_path):
    cut = ["finish", "ask c1 Call f=write value=A", "finish", "cut {p1,c1} | {p2,p3,c2}"]
    steps = [
        {"say": "Slow.", "do": [*cut, "ask c2 Call f=write value=B", "fire c2 Resend"]},
        {"say": "Served.", "do": ["run fifo 100"]},
        {"say": "Never.", "do": ["ask c1 Call f=read", "run fifo 60"]},
        {"say": "Healed.", "do": ["heal", "finish"]},
    ]
    frames = record(write_script(tmp_path, dict.fromkeys("XY", replicate("raft")), steps))
    assert [read_rows(frame)[0][0] for frame in frames] == [[], [], ["✗ unavailable"], []]


def test_each_lane_has_its_own_sides(tmp_path):
    cuts = {
        "three": "cut {S1,w1} | {S2,w2,r2} | {S3,r1}",
        "bridged": "cut {S1,w1} | {S2,S3,r1,r2}",
        "whole": "",
    }
    lanes = {name: {**ABD, "words": {"cut": cut}} for name, cut in cuts.items()}
    commands = [*WRITE_A, "$cut", "ask w2 Write value=B", *ROUND_TRIPS]
    path = write_script(tmp_path, lanes, [{"say": "Go.", "do": commands}])
    assert [row[1:] for row in read_rows(record(path)[-1])] == [
        (("A",), ("A", "write B → waits"), ("A",)),
        (("B",), ("B B",), ("", "write B → ok")),
        (("B B B", "write A → ok", "write B → ok"),),
    ]
    page = make_pages(path)[0]
    assert count_shapes(page, "partition") == 3
    assert {"side 3", "between the sides", "no partition"} <= {*read_figure(page)}


def test_nodes_have_their_names_if_the_narration_names_one(tmp_path):
    commands = [*WRITE_A, "cut {S1,r1} | {S2,S3,w1,r2}", "ask r1 Read"]
    steps = [{"say": "S1 is cut off.", "do": commands}]
    marks, *boxes = read_rows(record(write_script(tmp_path, dict.fromkeys("XY", ABD), steps))[-1])[
        0
    ]
    assert "w2 between the sides" in marks
    assert boxes == [("S2,S3  A w1,r2",), ("S1  A", "r1: read → waits")]


def test_a_crashed_coordinator_does_not_hide_a_partition():
    page = find_page("commit_in_partition", "2 of 3")
    assert count_shapes(page, "partition") == 2  # the last lane numbers its sides differently
    assert read_figure(page).count("c down") == 2


def test_a_question_is_shown_no_verdict_of_its_own_step(tmp_path):
    lanes = {name: {"protocol": "available/causal_store"} for name in "XY"}
    commands = ["cut {p1} | {p2,p3}", "ask p1 Put key=x value=A", "ask p2 Get key=x"]
    ask = {"question": "Why not?", "choices": ["late", "lost"], "answer": "late"}
    path = write_script(tmp_path, lanes, [{"say": "Go.", "do": commands, "ask": ask}])
    question, answer = ("\n".join(read_figure(page)) for page in make_pages(path)[:2])
    assert "✗" not in question
    assert "✗ stale" in answer and "✗ inconsistent" in answer


@pytest.mark.parametrize(
    ("keys", "more", "figures"),
    [
        ({}, "", ["side"]),
        ({"lanes": ["X"]}, "", ["lifeline", "side"]),
        ({"lanes": ["X"]}, 'figure = "overview"', ["side"]),
        ({"lanes": ["X"], "figure": "diagram"}, 'figure = "overview"', ["lifeline"]),
        ({"lanes": ["X", "Y"], "figure": ["diagram", "overview"]}, "", ["lifeline", "side"]),
    ],
)
def test_a_partition_gets_diagrams_only_if_the_step_asks_for_them(tmp_path, keys, more, figures):
    step = {"say": "X is cut.", "do": ["cut {S1,w1} | {S2,S3}", "ask w1 Write value=A"], **keys}
    pages = make_pages(write_script(tmp_path, dict.fromkeys("XY", ABD), [step], more))
    assert ["side" if count_shapes(page, "side") else "lifeline" for page in pages] == figures


def test_an_unknown_figure_is_refused(tmp_path):
    with pytest.raises(BadInput, match="figure"):
        SideBySide(write_script(tmp_path, dict.fromkeys("XY", ABD), [{"figure": "sides"}]))


def test_the_overview_follows_a_diagram_only_for_a_new_failure_elsewhere(tmp_path):
    lanes = {"X": {"protocol": "two_phase_commit", "words": {"fault": ""}}}
    lanes["Y"] = {"protocol": "two_phase_commit", "words": {"fault": "crash c"}}
    steps = [
        {"say": "X begins.", "do": ["ask c Begin", "deliver *"]},
        {"say": "X ends.", "do": ["$fault", "finish"]},
    ]
    pages = make_pages(write_script(tmp_path, lanes, steps))
    assert [page.title for page in pages] == ["T · X", "T · X", "T"]
    assert "⊘ Blocked until c recovers: Termination not reached" in " ".join(read_figure(pages[-1]))


def test_indistinguishable_runs_share_a_slide_and_the_question_has_no_mark():
    question = find_page("three_generals", "3b of 4 · question")
    assert (count_shapes(question, "lifeline") > 0, count_shapes(question, "marked")) == (True, 0)
    for place in ("3b of 4 · answer", "4a of 4", "conclusion"):
        page = find_page("three_generals", place)
        assert "l1 sees the same in both runs" in read_figure(page)
        assert count_shapes(page, "marked") == 2
    assert "p1 and p3 see the same in both runs" in read_figure(find_page("flp_initial", "3 of 3"))


def test_a_claim_that_runs_are_indistinguishable_is_checked(tmp_path):
    lanes = {value: {"protocol": "paxos", "words": {"value": value}} for value in "AB"}
    say = "No acceptor can tell the two runs apart."
    steps = [
        {"say": say, "do": ["ask p1 Propose value=$value", "deliver Prepare p1>a1,a2"]},
        {"say": say, "do": ["deliver Promise *>p1", "deliver Accept p1>a1"]},
        {"say": say, "do": ["deliver Accept p1>a2"]},
    ]
    pages = make_pages(write_script(tmp_path, lanes, steps))
    captions = [[text for text in read_figure(page) if "both runs" in text] for page in pages]
    assert captions == [
        ["a1 and a2 see the same in both runs"],
        ["a2 sees the same in both runs"],
        [],
    ]


def test_a_field_is_shown_empty_only_when_it_has_just_been_emptied():
    shown = read_figure(find_page("kafka_divergence", "2 of 3"))
    assert [text for text in shown if "(none)" in text] == ["b2  log: (none)"]


def test_a_script_that_goes_back_shows_the_path_that_it_is_on(tmp_path):
    steps = [
        {
            "say": "Cut.",
            "do": [*WRITE_A, "bookmark whole", "cut {S1,w1} | {S2,S3}", "ask w1 Write value=C"],
        },
        {"say": "Back.", "do": ["goto whole"]},
        {"say": "Again.", "do": ["ask w1 Write value=B", *ROUND_TRIPS]},
    ]
    frames = record(write_script(tmp_path, dict.fromkeys("XY", ABD), steps))
    cut, back, again = (read_rows(frame)[0][1:] for frame in frames)
    assert cut == (("A", "write C → waits"), ("A A",))
    assert back == (("A A A",),)
    assert again == (("B B B", "write B → ok"),)


def test_costs_are_shown_where_the_step_checks_them():
    assert "18 messages, 2 delays" in read_figure(find_page("one_door", "1d of 2"))
    assert not any("messages" in text for text in read_figure(find_page("one_door", "2b of 2")))


@pytest.mark.parametrize("count", [2, 5, 12])
def test_a_crowded_overview_stays_in_its_place_and_shows_every_lane(tmp_path, count):
    lanes = {f"{n}. {'a long name ' * 6}": ABD for n in range(count)}
    writes = [
        each for n in range(6) for each in (f"ask w2 Write value={'v' * 40}{n}", *ROUND_TRIPS)
    ]
    commands = ["cut {S1,w1} | {S2,S3,w2,r2} | {r1}", *writes]
    pages = make_pages(write_script(tmp_path, lanes, [{"say": "Go.", "do": commands}]))
    assert sum(count_shapes(page, "side") for page in pages) == 3 * count
    for page in pages:
        assert page.figure.remarks
        for text in (each for each in page.figure.elements if isinstance(each, Text)):
            assert text.size >= MIN_SIZE
            assert text.x + measure(text.cells, text.size) <= WIDTH
            assert page.top <= text.y - text.size * 0.7 <= text.y <= page.bottom
