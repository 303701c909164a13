"""`playground export --to slides`: its folder, its options and users' text."""

from pathlib import Path
from xml.etree import ElementTree

import pytest

from tests.cli.running import Cli, Ran
from tests.slides.checks import write_file

HOSTILE = "</script><b>&amp;]]>--> $title \x1b[2J\x00\ufffe 漢"


def export(cli: Cli, name: str | Path, folder: Path, *options: str) -> Ran:
    return cli("export", name, "--to", "slides", "-o", folder, *options)


def read_folder(folder: Path) -> dict[str, str]:
    return {path.name: path.read_text("utf-8") for path in sorted(folder.iterdir())}


def test_a_second_export_leaves_no_stale_slides_and_keeps_other_files(
    cli: Cli, tmp_path: Path
) -> None:
    folder = tmp_path / "new" / "deck"
    assert export(cli, "rf_figure8", folder).status == 0
    (folder / "slide-099.svg").write_text("mine")
    (folder / "kept.svg").write_bytes((folder / "slide-008.svg").read_bytes())
    assert export(cli, "rf_figure8", folder, "--until", "1a").status == 0
    found = read_folder(folder)
    assert [*found] == ["index.html", "kept.svg", "slide-001.svg", "slide-002.svg", "slide-099.svg"]
    assert found["index.html"].count("<svg") == 2


@pytest.mark.parametrize(
    ("name", "edited", "why"),
    [
        ("index.html", False, "may hold your work"),
        ("slide-002.svg", True, "was edited"),
        ("slide-003.svg", True, "was edited"),  # it would be deleted
    ],
)
def test_the_users_work_is_replaced_only_by_force(
    cli: Cli, tmp_path: Path, name: str, edited: bool, why: str
) -> None:
    export(cli, "rf_figure8", tmp_path, "--until", "2")
    mine = read_folder(tmp_path)[name].replace("Raft", "Mine") if edited else "Mine"
    (tmp_path / name).write_text(mine, "utf-8")
    before = read_folder(tmp_path)
    ran = export(cli, "px_happy", tmp_path, "--until", "1")
    assert ran.status == 2 and why in ran.err and read_folder(tmp_path) == before
    assert export(cli, "px_happy", tmp_path, "--until", "1", "--force").status == 0
    assert mine not in read_folder(tmp_path).values()


def test_notes_are_only_in_a_file_of_their_own_which_goes_with_them(
    cli: Cli, tmp_path: Path
) -> None:
    steps = [{"say": "One."}, {"say": "Two.", "notes": "Private."}]
    script = {"title": "T", "protocol": "paxos", "step": steps}
    out = tmp_path / "out"
    ran = export(cli, write_file(tmp_path / "x.toml", script), out, "--notes")
    files = read_folder(out)
    assert [name for name, text in files.items() if "Private" in text] == ["speaker-notes.txt"]
    [slide] = [name for name in files if name.endswith(".svg") and "Two." in files[name]]
    assert f"Slide {int(slide[6:9])}: T · step 2 of 2\n  Private.\n" in files["speaker-notes.txt"]
    assert "speaker-notes.txt" in ran.out
    assert "notes.txt" not in export(cli, tmp_path / "x.toml", out, "--until", "1", "--notes").out
    assert "speaker-notes.txt" not in read_folder(out)


def test_no_line_has_what_libreoffice_pulls_apart(cli: Cli, tmp_path: Path) -> None:
    export(cli, "px_duel", tmp_path, "--until", "2")
    texts = [
        e for svg in tmp_path.glob("*.svg") for e in ElementTree.parse(svg).iterfind(".//{*}text")
    ]
    lines = [text for text in texts if len(text)]
    assert lines and not any(text.get("text-anchor") for text in lines)
    assert not any(text.text or any(span.tail for span in text) for text in lines)


def test_options_that_do_not_apply_are_refused(cli: Cli, tmp_path: Path) -> None:
    (tmp_path / "file").write_text("mine")
    for ran, why in [
        (cli("export", "px_happy", "--to", "slides"), "name their folder with -o"),
        (export(cli, "px_happy", tmp_path / "file", "--force"), "is not a folder"),
        (export(cli, "px_happy", tmp_path / "file" / "below"), "can't be written"),
        (export(cli, "cap", tmp_path / "out", "--until", "2"), "is a course"),
        (cli("export", "courses/cap", "--to", "svg"), "course"),
    ]:
        assert ran.status == 2 and why in ran.err
    assert read_folder(tmp_path) == {"file": "mine"}


def test_an_unmet_expectation_is_on_the_slide_and_in_the_status(cli: Cli, tmp_path: Path) -> None:
    step = {"say": "Broken.", "expect": {"agreement": "violated"}}
    script = write_file(tmp_path / "x.toml", {"title": "T", "protocol": "paxos", "step": [step]})
    ran = export(cli, script, tmp_path)
    assert ran.status == 1 and "expected agreement = violated, but got holds" in ran.err
    assert "contradicts its script" in read_folder(tmp_path)["slide-002.svg"]


def test_users_text_stays_text(cli: Cli, tmp_path: Path) -> None:
    ask = {"question": HOSTILE, "choices": [HOSTILE, "no"], "answer": HOSTILE, "why": HOSTILE}
    do = ['ask p1 Propose value="<b>&]]>漢\\u001b"', "finish"]
    script = {"title": HOSTILE, "lesson": HOSTILE, "step": [{"say": HOSTILE, "do": do, "ask": ask}]}
    lanes = [{"name": name, "protocol": "paxos"} for name in (HOSTILE, "other")]
    parts = [{"play": "one.toml"}, {"play": "two.toml"}, {"title": HOSTILE, "text": HOSTILE}]
    for name, content in {
        "one": script | {"protocol": "paxos"},
        "two": script | {"lane": lanes},
        "course": {"title": HOSTILE, "part": [part | {"minutes": 1} for part in parts]},
    }.items():
        write_file(tmp_path / f"{name}.toml", content)
    assert export(cli, tmp_path / "course.toml", tmp_path / "out").status == 0
    files = read_folder(tmp_path / "out")
    index = files.pop("index.html")
    assert index.count("</script>") == 1 and "<b>" not in index and "\x1b" not in index
    assert len(files) == index.count("<section>") > 10
    texts = ["".join(ElementTree.fromstring(svg).itertext()) for svg in files.values()]
    own = [text for text in texts if "Rules: " not in text]
    assert all("</script><b>&amp;]]>--> $title ␛[2J␀" in text for text in own)
