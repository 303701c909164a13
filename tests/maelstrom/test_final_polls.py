"""The final polls of the workload kafka find every message that a program is willing to return."""

import pytest

from tests.maelstrom.programs import echo_program, opened, violations

LOG = """
logs = globals().setdefault("logs", {{}})
if body["type"] == "send":
    log = logs.setdefault(body["key"], [])
    log.append([len(log), body["msg"]])
    send(src, type="send_ok", in_reply_to=body["msg_id"], offset=len(log) - 1)
else:
    msgs = {{key: logs.get(key, [])[{part}] for key, at in body["offsets"].items()}}
    send(src, type="poll_ok", in_reply_to=body["msg_id"], msgs=msgs)
"""


def finished(part, keys, nodes=1):
    session = opened(echo_program(LOG.format(part=part)), "kafka", nodes=nodes)
    for msg, key in enumerate(keys):
        for line in (f'ask c0 Send key="{key}" msg={msg}', "deliver send *", "deliver send_ok *"):
            session.execute(line)
    session.execute("finish")
    return violations(session)


def test_a_message_that_no_poll_returns_is_reported():
    assert "no poll returned 1 at offset 1" in finished("at:-1", "77")["converged"]


@pytest.mark.parametrize("part", ["at:at + 1", "at:at + 1 - body['msg_id'] % 2"])
def test_polls_may_return_one_message_or_none(part):
    assert finished(part, "1111234566") == {}


def test_it_is_enough_that_one_node_returns_a_message():
    assert finished("at:", "11", nodes=2) == {}
