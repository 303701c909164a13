"""Steps in parts, a lesson's tail and its conclusion, in every command that plays a script."""

import re

import pytest

from tests.parted import COMPARISON, SCENARIO, write


@pytest.mark.parametrize(("command", "source"), [("play", SCENARIO), ("compare", COMPARISON)])
def test_text_numbers_the_parts_explains_answers_and_concludes_last(cli, tmp_path, command, source):
    path = write(tmp_path, source)
    out = cli(command, path).out
    assert re.findall(r"^Step (\w+) of 2", out, re.M) == ["1a", "1b", "2"]
    assert "Answer: yes. It is alone." in out
    assert out.count("One proposer decides.") == 1
    assert out.index("p1 learns the value") < out.index("Conclusion.") < out.index("--until 2")
    assert "Step 2b of 2" in cli(command, path, "--until", "2").out
    early = cli(command, path, "--until", "1a").out
    assert "Step 1a" in early and "Step 1b" not in early and "One proposer" not in early


def test_until_counts_whole_steps_and_json_has_the_tail(cli, tmp_path):
    path = write(tmp_path)
    runs = [
        cli("play", path, "--json", "--until", n).json for n in ("0", "1a", "1", "2a", "2", "9")
    ]
    assert [len(run["events"]) for run in runs] == [0, 7, 10, 13, 16, 16]
    assert cli("play", path, "--json").json == runs[-1]
    steps = cli("compare", write(tmp_path, COMPARISON), "--json").json["steps"]
    assert [step["step"] for step in steps] == [1, 2]


def test_an_unmet_expectation_in_the_tail_fails_playback_and_slides(cli, tmp_path):
    path = write(tmp_path, SCENARIO.replace("[end]", '[step.expect]\n"p1.learned" = "B"\n[end]'))
    played = cli("play", path)
    assert played.status == 1 and "p1.learned is B" in played.out and "see step 2." in played.out
    assert cli("export", path, "--to", "slides", "-o", tmp_path / "deck").status == 1


@pytest.mark.parametrize("source", [SCENARIO, COMPARISON])
def test_slides_end_with_the_conclusion_before_the_tail(cli, tmp_path, source):
    cli("export", write(tmp_path, source), "--to", "slides", "-o", tmp_path / "deck")
    slides = [path.read_text("utf-8") for path in sorted(tmp_path.glob("deck/*.svg"))]
    assert [n for n, slide in enumerate(slides, 1) if "One proposer" in slide] == [len(slides)]
    assert "1b of 2" in "".join(slides) and "2b of 2" not in "".join(slides)


@pytest.mark.parametrize("command", ["play", "why", "search", "fuzz"])
@pytest.mark.parametrize(("until", "said"), [("1c", "no part 1c"), ("a1", "is not a step")])
def test_a_part_that_does_not_exist_is_refused(cli, tmp_path, command, until, said):
    ran = cli(command, write(tmp_path), "--until", until)
    assert ran.status == 2 and said in ran.err


@pytest.mark.parametrize(
    ("steps", "said"),
    [
        ("[[step]]\ncontinues = true\n", ":4:.* no step to continue"),
        ("[[step]]\n" + "[[step]]\ncontinues = true\n" * 26, ":55:.* at most 26 parts"),
        ("start = 2\n[[step]]\n[[step]]\ncontinues = true\n", "only 1 step"),
    ],
    ids=["first", "many", "start"],
)
def test_parts_that_cannot_be_numbered_are_refused(cli, tmp_path, steps, said):
    ran = cli("check", write(tmp_path, f'title = "T"\nprotocol = "consensus/paxos"\n{steps}'))
    assert ran.status == 2 and re.search(said, ran.out + ran.err)
