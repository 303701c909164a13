"""An explanation of a wait or a block claims no more than the run and its replays show."""

from playground.why import explain
from tests.why.test_failover import play, read


def test_a_sender_waits_for_the_acknowledgement_and_not_for_the_notice_of_a_restart():
    session = play("reliable_transport", "ask p1 Transmit to=p2 body=a; crash p2")
    assert "p1 waits for Ack from p2" in read(session)


def test_nobody_waits_for_a_message_that_only_a_recovery_brings_about():
    assert explain(play("recovery_notice", "crash p3")).waits == []
