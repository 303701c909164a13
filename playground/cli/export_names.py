"""The warning for an export whose name promises another format, such as SVG in `figure.pdf`."""

from pathlib import Path

from playground.shell import quote

OWN_SUFFIXES = {".svg": "svg", ".pptx": "pptx", ".html": "slides", ".md": "markdown"}
"""The suffixes that some format writes, and that format."""

FOLDER_FORMATS = ("slides", "markdown")


def describe_misleading_name(output: Path, to: str) -> str:
    """Say what `output` holds and how to get the format of its name, or return "" if they agree."""
    suffix = output.suffix.lower()
    if suffix == ".pdf":
        advice = _advise_on_pdf(output, to)
    elif suffix in (".png", ".jpg", ".jpeg"):
        advice = _advise_on_png(output, to)
    elif suffix in OWN_SUFFIXES:
        advice = _advise_on_own(output, to, OWN_SUFFIXES[suffix])
    else:
        advice = ""
    if not advice:
        return ""
    content = "is a folder" if to in FOLDER_FORMATS else f"is in the format {to}"
    return f"{output} {content}, despite its name; {advice}"


def advise_on_format(unknown: str) -> str:
    """Say how to get a format that has another name or needs another program, or return ""."""
    match unknown.lower():
        case "pdf":
            return "for a PDF, export with --to slides, then print index.html from a browser"
        case "png" | "jpg" | "jpeg":
            return f"for a PNG, {_advise_on_figure(Path('figure'), 'png')}"
        case "gif" | "video" | "mp4":
            return "for a recording, export with --to cast, which asciinema plays"
        case "ppt" | "powerpoint":
            return "for PowerPoint, export with --to pptx"
        case suffix if to := OWN_SUFFIXES.get(f".{suffix}"):
            return f"for .{suffix}, export with --to {to}"
    return ""


def _advise_on_pdf(output: Path, to: str) -> str:
    if to == "slides":
        return f"for a PDF, open {output / 'index.html'} in a browser and print it"
    if to == "markdown":
        return "for a PDF, run in that folder: pandoc slides.md -t beamer -o slides.pdf"
    if to == "pptx":
        name = _quote(output, ".pptx")
        convert = f"soffice --headless --convert-to pdf {name}"
        return f"for a PDF, export with -o {name}, then run: {convert}"
    return f"for a PDF, {_advise_on_figure(output, 'pdf')}"


def _advise_on_png(output: Path, to: str) -> str:
    if to == "markdown":
        return "for a PNG, run on a file in its folder fig: rsvg-convert -o figure.png FILE"
    if to in ("slides", "pptx"):
        first = "export with --to slides, then " if to == "pptx" else ""
        return f"for a PNG, {first}run on a slide: rsvg-convert -o slide.png slide-001.svg"
    return f"for a PNG, {_advise_on_figure(output, 'png')}"


def _advise_on_figure(output: Path, wanted: str) -> str:
    source = _quote(output, ".svg")
    target = _quote(output, f".{wanted}")
    convert = f"rsvg-convert -f {wanted} -o {target} {source}"
    return f"export with --to svg -o {source}, then run: {convert}"


def _advise_on_own(output: Path, to: str, promised: str) -> str:
    if to == promised:
        return "the files are inside it" if to in FOLDER_FORMATS else ""
    if promised == "markdown" and to in ("text", "mermaid"):
        return ""  # these are meant to be pasted into Markdown
    return f"for {output.suffix}, export with --to {promised}"


def _quote(output: Path, suffix: str) -> str:
    return quote(output.with_suffix(suffix))
