"""`replay(adapt=True)` follows a saved run through a protocol that has changed since."""

import pytest

from playground.testing import BadInput, load, replay

SOURCE = '''
"""A client sends a request, which later versions precede by a handshake or a delay."""

from playground.protocol import Ask, Input, Message, Model, Nodes, Pid, Role, Timer, upon


class Go(Input): ...
class Hello(Message): ...
class Welcome(Message): ...
class Work(Message): ...
class Backoff(Timer): ...
class Pause(Timer): ...


class Client(Role):
    server: Pid
    version: str
    backoffs: int = 0

    @upon(Go)
    def go(self) -> None:
        if self.version == "plain":
            self.send(Work(), to=self.server)
        elif self.version in ("handshake", "endless"):
            self.send(Hello(), to=self.server)
        elif self.version == "delay":
            self.set_timer(Backoff())
            self.set_timer(Pause())

    @upon(Backoff)
    def back_off(self) -> None:
        self.backoffs += 1

    @upon(Pause)
    def resume(self) -> None:
        self.send(Hello(), to=self.server)

    @upon(Welcome)
    def proceed(self, src: Pid) -> None:
        self.send(Hello() if self.version == "endless" else Work(), to=src)


class Server(Role):
    greetings: int = 0
    jobs: int = 0

    @upon(Hello)
    def greet(self, src: Pid) -> None:
        self.greetings += 1
        if self.greetings < 50:
            self.send(Welcome(), to=src)

    @upon(Work)
    def work(self, src: Pid) -> None:
        self.jobs += 1


def setup(version: str = "plain") -> Nodes:
    return [Client("c", "s", version), Server("s")]


def model(nodes: Nodes) -> Model:
    return Model()


def workload(nodes: Nodes) -> list[Ask]:
    return [("c", Go())]
'''

RUN = ["ask c Go", "deliver Work c>s"]


@pytest.fixture
def protocol(tmp_path):
    path = tmp_path / "errand.py"
    path.write_text(SOURCE, encoding="utf-8")
    return load(str(path))


@pytest.mark.parametrize("version", ["plain", "handshake", "delay"])
def test_new_messages_and_timers_are_added_before_a_line(protocol, version):
    run = replay(protocol, RUN, {"version": version}, adapt=True)
    assert run.refused is None and run.nodes["s"].jobs == 1
    assert run.nodes["c"].backoffs == 0  # that timer did not help, so it was taken back


def test_nothing_is_added_without_adapt(protocol):
    run = replay(protocol, RUN, {"version": "handshake"})
    assert run.refused and run.nodes["s"].greetings == 0


def test_a_held_message_is_not_added(protocol):
    run = replay(protocol, [RUN[0], "hold m1", RUN[1]], {"version": "handshake"}, adapt=True)
    assert run.refused.startswith(RUN[1])


@pytest.mark.parametrize("version", ["silent", "endless"])
def test_a_line_whose_message_never_comes_is_skipped(protocol, version):
    run = replay(protocol, RUN, {"version": version}, adapt=True)
    assert run.refused.startswith(RUN[1]) and run.nodes["s"].jobs == 0


def test_a_line_that_the_protocol_does_not_know_is_an_error(protocol):
    with pytest.raises(BadInput, match="can't replay 'deliver Toil c>s'"):
        replay(protocol, [RUN[0], "deliver Toil c>s"], adapt=True)
