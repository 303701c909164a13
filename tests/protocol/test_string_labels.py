"""Labels of strings, such as encoded digests."""

from playground.protocol import labels
from playground.protocol.labels import describe, label_strings


def test_a_string_whose_label_raises_is_shown_as_it_is(monkeypatch):
    monkeypatch.setattr(labels, "_STRING_LABELS", {})
    unlabelled = describe("id-x")
    label_strings("id-.*", lambda string: f"#{int(string[3:])}")
    assert describe("id-07") == "#7"
    assert describe("id-x") == unlabelled
