"""The names of protocols on a generator's command line."""

import pytest

from docs.generate import record
from docs.generate.arguments import parse_protocols


def test_a_protocol_may_be_named_with_or_without_its_family():
    assert parse_protocols(["kafka", "leases/redlock"]) == ["replication/kafka", "leases/redlock"]


def test_an_unknown_protocol_is_refused():
    with pytest.raises(SystemExit, match="unknown protocol 'kafak'"):
        parse_protocols(["kafak"])


@pytest.mark.parametrize(
    ("typed", "why"), [([], "no protocol is named"), (["kafka", "kafak"], "unknown protocol")]
)
def test_nothing_is_recorded_unless_known_protocols_are_named(typed, why):
    with pytest.raises(SystemExit, match=why):
        record.main(typed)
