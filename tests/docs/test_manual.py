"""The manual builds as web pages, and a broken link fails the build."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from docs.manual.conf import redirects
from tests.cli.running import environment
from tests.helpers import ROOT
from tests.web.browser import PATIENCE
from tests.web.conftest import chromium  # noqa: F401

RELEASED_PAGES = """
    README architecture browser bugs catalog changes checks choosing cluster command_line
    compatibility conditions counterexamples exam_questions first_session forgeries formats
    fuzz_engine fuzzing grading installing json maelstrom performance program_reference programs
    progress protocol_guide protocol_of_your_own protocol_reference questions reference releasing
    scenarios schedules screen search search_engine slide_indexes slides stage syllabus
    tampering teaching testing timelines upgrading verdicts vocabulary why
""".split()  # noqa: SIM905

BUILD = """\
import sys
from pathlib import Path
from docs.manual.__main__ import build
sys.exit(build(Path(sys.argv[1]), Path(sys.argv[2])))
"""

INDEX = """\
# The manual

## Guides

| Page | Shows |
| --- | --- |
| [The guide](guide.md) | everything |

## Reference

| Topic | Pages |
| --- | --- |
| Terms | [All terms](terms.md), [Slides](slides.md), [Changes](../CHANGELOG.md) |
"""

GUIDE = """\
# Guide

See [the release](../CHANGELOG.md#030), [the code](../code/node.py), [the license](../LICENSE) and
[the option](#the---states-option). It retries once.

![A dot](images/dot.svg)

## The `--states` option

| Type | Meaning |
| --- | --- |
| `int \\| None` | "quoted" -- dashed |

1. A step
   - with a detail

   ```edn title=+steps.edn
   [:step]
   ```

% of the runs
"""

PAGES = {
    "README.md": "# Project\n\nRead [the manual](docs/README.md).\n",
    "CHANGELOG.md": "# Changelog\n\n## 0.3.0\n\n### Fixed\n\n## 0.2.0\n\n### Fixed\n",
    "LICENSE": "Free for <all>.\n",
    "code/node.py": "answer = 42\n",
    "docs/README.md": INDEX,
    "docs/guide.md": GUIDE,
    "docs/terms.md": "# Terms\n\n## Vote\n\nA choice.\n\n## Timer\n\nA retry follows a retry.\n",
    "docs/slides.md": "# Slides\n\n## Markdown\n",
    "docs/images/dot.svg": '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1 1"/>',
}


def build(root: Path, folder: Path) -> subprocess.CompletedProcess[str]:
    """Build in a new process, because Sphinx changes global settings of docutils and logging."""
    command = [sys.executable, "-c", BUILD, str(root), str(folder)]
    return subprocess.run(command, env=environment(), capture_output=True, text=True, check=False)


def write(root: Path, pages: dict[str, str]) -> Path:
    for name, text in pages.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, encoding="utf-8")
    return root


@pytest.fixture(scope="module")
def sample(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of a small manual's web pages."""
    root = write(tmp_path_factory.mktemp("sample"), PAGES | {"build/deleted.html": ""})
    built = build(root, root / "build")
    assert built.returncode == 0, built.stderr
    return root / "build"


def read(page: Path) -> str:
    return page.read_text(encoding="utf-8")


def test_every_released_page_exists_or_redirects_to_one_that_does():
    pages = {page.stem for page in ROOT.glob("docs/*.md")}
    for name in {*RELEASED_PAGES} - pages:
        assert redirects[f"docs/{name}"].partition(".html")[0] in pages


@pytest.mark.slow
def test_the_manual_builds_with_every_released_address_and_nothing_from_other_hosts(tmp_path):
    built = build(ROOT, tmp_path)
    assert built.returncode == 0, built.stderr
    assert (tmp_path / "index.html").as_uri() in built.stdout
    pages = {page.stem for page in ROOT.glob("docs/*.md")}
    assert {page.stem for page in tmp_path.glob("docs/*.html")} == pages | {*RELEASED_PAGES}
    for name in {*RELEASED_PAGES} - pages:
        [target] = re.findall(r'url=(\w+)\.html"', read(tmp_path / f"docs/{name}.html"))
        assert target in pages
    remote = re.compile(r"""(\bsrc=|<link [^>]*href=|url\(|@import )["']?(https?:)?//""")
    files = [file for file in tmp_path.rglob("*") if file.suffix in (".html", ".css", ".svg")]
    assert [file for file in files if remote.search(read(file))] == []


def test_broken_links_and_an_unlisted_page_fail_the_build_and_are_all_named(tmp_path) -> None:
    faults = {
        "[a](gone.md)": "gone.md",
        "[a](terms.md#quorum)": "quorum",
        "[a](../CHANGELOG.md#id1)": "id1",  # what docutils would call 0.3.0
        "[a](#nowhere)": "nowhere",
        "[a](#search)": "search",  # a page of Sphinx's own
        "[a](terms)": "terms",  # Sphinx would add the suffix, and a code host would not
        "[a](../code/gone.py)": "gone.py",
        "[a](../../private.txt)": "private.txt",
        "![a](images/gone.svg)": "gone.svg",
    }
    changed = {
        "../private.txt": "",
        "docs/guide.md": "\n\n".join(["# Guide", *faults]),
        "docs/stray.md": "# Stray\n",
    }
    built = build(write(tmp_path / "project", PAGES | changed), tmp_path / "build")
    assert built.returncode == 1
    for position, name in enumerate(faults.values()):
        line = 3 + 2 * position
        assert re.search(rf"guide\.md:{line}: WARNING: .*{name}", built.stderr), built.stderr
    assert re.search(r"stray\.md: WARNING: .*docs/README\.md", built.stderr)


def test_the_navigation_is_the_index(sample: Path) -> None:
    sidebar = read(sample / "README.html").partition('class="sidebar-tree"')[2].split("</div>")[0]
    assert re.findall(r">([^<\n]+)<", sidebar) == [
        "The manual", "Guides", "The guide", "Reference: Terms", "All terms", "Slides", "Changes",
    ]  # fmt: skip


def test_anchors_are_those_of_github(sample: Path) -> None:
    anchors = re.findall(r'<section id="(.*?)"', read(sample / "CHANGELOG.html"))
    assert anchors == ["changelog", "030", "fixed", "020", "fixed-1"]
    guide = read(sample / "docs/guide.html")
    assert 'href="../CHANGELOG.html#030"' in guide
    assert 'href="#the---states-option">the option' in guide


def test_a_link_to_a_source_file_shows_that_file(sample: Path) -> None:
    guide = read(sample / "docs/guide.html")
    assert 'href="../code/node.py.html"' in guide
    assert 'href="../LICENSE.html"' in guide
    assert ">42<" in read(sample / "code/node.py.html")
    assert "Free for &lt;all&gt;." in read(sample / "LICENSE.html")


def test_a_page_reads_as_on_a_code_host(sample: Path) -> None:
    guide = read(sample / "docs/guide.html")
    text = re.sub(r"<.*?>", "", guide)
    assert "int | None" in text
    assert "&quot;quoted&quot; -- dashed" in text
    assert "% of the runs" in text
    assert "steps.edn" not in text
    assert re.search(r"<ol.*A step.*<ul.*detail.*</ul>.*<pre>.*:step.*</ol>", guide, re.DOTALL)


@pytest.mark.slow
def test_the_address_of_a_merged_page_leads_to_its_section(sample: Path, chromium) -> None:  # noqa: F811
    page = chromium.new_page()
    page.set_default_timeout(PATIENCE)
    page.goto(f"{(sample / 'docs/formats.html').as_uri()}#markdown")
    page.wait_for_url(f"{(sample / 'docs/slides.html').as_uri()}#markdown")
    assert page.locator(":target h2").inner_text().startswith("Markdown")


def test_a_build_removes_the_pages_of_the_one_before(sample: Path) -> None:
    assert not (sample / "deleted.html").exists()


@pytest.mark.slow
def test_the_search_needs_no_server_and_opens_the_best_section(sample: Path, chromium) -> None:  # noqa: F811
    page = chromium.new_page()
    page.set_default_timeout(PATIENCE)
    page.goto((sample / "index.html").as_uri())
    page.locator("input.sidebar-search").fill("retries")
    page.keyboard.press("Enter")
    page.get_by_text("found 2 pages").wait_for()
    best = page.locator("ul.search li").first
    assert best.locator("a").get_attribute("href") == "docs/terms.html#timer"
    assert "A retry follows a retry." in best.inner_text()
