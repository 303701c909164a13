"""Commands keep other files, write no control characters, and refuse oversized input."""

from pathlib import Path
from xml.etree import ElementTree

import pytest

from playground.catalog import scenarios
from playground.cli import search_shared
from playground.cli.export import RUN_FORMATS, SIGNATURES
from playground.files.writing import write_text
from playground.session.playback.save import file_of
from playground.testing import search
from playground.text.errors import BadInput
from tests.systems import posix_only

SEARCH = ["search", "paxos", "--set", "bug=decide_on_accept", "--timers", "0"]
CONTROLS = r"a\u001b[2J\u009b\u007f\u0007\r\u202e\u2028b"
WRITE = 'step=[{do=["ask w1 Write value=A", "finish"]}]\n'


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def scenario(body, protocol="abd_atomic", title="t"):
    Path("s.toml").write_text(f'title="{title}"\nprotocol="{protocol}"\n{body}')
    return "s.toml"


@pytest.mark.parametrize("name", ["pyproject.toml", "mine.py"])
def test_a_search_replaces_only_saved_runs(cli, name):
    Path(name).write_text("work = 1\n")
    assert cli(*SEARCH, "--save", name).status == 2
    assert Path(name).read_text() == "work = 1\n"
    assert cli(*SEARCH, "--save", name, "--force").status == 1
    assert cli(*SEARCH, "--save", name).status == 1


@pytest.mark.parametrize("name", ["bug.toml", "test_bug.py"])
def test_an_edited_run_is_refused_before_the_search(cli, name):
    cli(*SEARCH, "--save", name)
    Path(name).write_bytes(Path(name).read_bytes() + b"# mine\n")
    ran = cli(*SEARCH, "--save", name)
    assert ran.status == 2 and "was edited" in ran.err and not ran.out


def test_a_file_written_during_a_search_is_kept_and_so_is_the_run(cli, monkeypatch):
    start = search_shared.starting_point

    def write_and_start(*arguments):
        Path("bug.toml").write_text("mine")
        return start(*arguments)

    monkeypatch.setattr(search_shared, "starting_point", write_and_start)
    ran = cli(*SEARCH, "--save", "bug.toml")
    assert ran.status == 1 and "Saved as bug_2.toml" in ran.out
    assert Path("bug.toml").read_text() == "mine"
    assert cli("check", "bug_2.toml").status == 0


def test_the_library_replaces_only_an_unedited_run():
    result = search("paxos", setup={"bug": "decide_on_accept", "proposers": 1})
    result.save("bug.toml")
    result.save("bug.toml")
    Path("bug.toml").write_bytes(b"# mine\n" + Path("bug.toml").read_bytes())
    with pytest.raises(BadInput, match="delete it first"):
        result.save("bug.toml")


@pytest.mark.parametrize("kind", RUN_FORMATS)
def test_an_export_replaces_only_an_identical_or_signed_file(cli, kind):
    out = Path("out")
    export = ["export", scenario(WRITE), "--to", kind, "-o", "out"]
    assert cli(*export).status == 0
    out.write_bytes(out.read_bytes().replace(b"\n", b"\r\n"))
    assert cli(*export).status == 0
    scenario(WRITE.replace("value=A", "value=B"))
    assert cli(*export).status == (0 if kind in SIGNATURES else 2)
    edited = out.read_bytes()[:-1] + b" mine\n"
    out.write_bytes(edited)
    assert cli(*export).status == 2 and out.read_bytes() == edited
    assert cli(*export, "--force").status == 0


def test_signed_exports_stay_valid(cli):
    name = scenario(WRITE)
    Path(name).write_text(Path(name).read_text().replace('"t"', '"Café ✓"'), "utf-8")
    for kind in SIGNATURES.keys() & RUN_FORMATS.keys():
        assert cli("export", name, "--to", kind, "-o", kind).status == 0
        assert Path(kind).read_text("utf-8").splitlines()[-1].startswith(SIGNATURES[kind].opening)
    ElementTree.parse("svg")
    assert cli("lincheck", "jepsen").status == 0


@posix_only
def test_an_export_to_a_redirected_stream_keeps_its_other_output(cli):
    with Path("log").open("wb", buffering=0) as log:
        log.write(b"before\n")
        ran = cli("export", scenario(WRITE), "--to", "svg", "-o", f"/dev/fd/{log.fileno()}")
        log.write(b"after\n")
    assert ran.status == 0
    assert Path("log").read_text() == f"before\n{cli('export', 's.toml', '--to', 'svg').out}after\n"


def test_an_open_temporary_file_receives_each_export(cli):
    with Path("out").open("w+", encoding="utf-8") as file:
        for kind, beginning in (("svg", "<svg"), ("json", "{")):
            cli("export", scenario(WRITE), "--to", kind, "-o", "out", "--force")
            file.seek(0)
            assert file.read().startswith(beginning)


@pytest.mark.parametrize("typed", ["my run", '"my run"', " 'my run.toml' "])
def test_quotes_are_not_part_of_a_saved_name(typed):
    assert file_of(typed) == Path("my run.toml")


@posix_only
def test_writing_keeps_links_and_permissions():
    file, link = Path("file"), Path("link")
    file.write_text("old")
    file.chmod(0o600)
    link.symlink_to(file)
    write_text("new", link)
    assert link.is_symlink() and file.read_text() == "new"
    assert file.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize("kind", RUN_FORMATS)
def test_exports_have_no_control_characters(cli, kind):
    step = f"""step=[{{say="{CONTROLS}", do=['ask w1 Write value="{CONTROLS}"', "finish"]}}]\n"""
    lanes = "".join(f'[[lane]]\nname="{n}{CONTROLS}"\nprotocol="abd_atomic"\n' for n in "12")
    Path("lanes.toml").write_text(f'title="{CONTROLS}"\n{step}{lanes}')
    comparison = ["lanes.toml"] if kind in ("text", "svg", "json") else []
    for name in (scenario(step, title=CONTROLS), *comparison):
        ran = cli("export", name, "--to", kind)
        assert ran.status == 0 and ran.out.replace("\n", "").isprintable(), ran.err


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        ('model.delay="1e999999999"', "out of range"),
        ('model.drift="1E-999_999_999"', "out of range"),
        ("start=" + "9" * 5000, "digits"),
        ("setup.term=0x" + "f" * 5000, "digits"),
        (f'setup.term="{"9" * 5000}"', "digits"),
        (f'step=[{{do=["advance {"9" * 400}.5"]}}]', "out of range"),
        ("[setup" + ".a" * 900 + "]", "nested"),
        ("\n" * 500_000 + "?", "not valid TOML"),
    ],
    ids=lambda text: text[:20],
)
def test_oversized_input_is_refused(cli, body, reason):
    ran = cli("check", scenario(body, "lease_service"))
    assert ran.status == 2 and reason in ran.err


@pytest.mark.parametrize("option", ["--horizon", "--grain", "--timers", "--crashes"])
@pytest.mark.parametrize("number", ["1e999999999", "9" * 5000], ids=len)
def test_oversized_options_are_refused(cli, option, number):
    ran = cli("search", "lease_service", option, number)
    assert ran.status == 2 and option in ran.err and len(ran.err) < 1500


def test_further_violations_are_warnings(cli):
    source = scenarios.find("tpc_hasty_answer").read_text()
    first, *others = [
        n
        for n, word in cli("play", "tpc_hasty_answer", "--json").json["properties"].items()
        if word == "violated"
    ]
    script = "\n".join(line for line in source.splitlines() if '"violated"' not in line)
    Path("s.toml").write_text(script)
    assert cli("play", "s.toml").status == 1
    Path("s.toml").write_text(f'{script}\n{first} = "violated"')
    ran = cli("play", "s.toml")
    assert ran.status == 0 and f"is violated, too; to expect that, add {others[0]} = " in ran.out
    assert len(cli("play", "s.toml", "--json").json["warnings"]) == len(others)
    Path("s.toml").write_text(f'{script}\n{first} = "violated"\n{others[0]} = "holds"')
    assert cli("play", "s.toml").status == 1
