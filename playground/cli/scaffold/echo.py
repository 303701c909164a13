"""Echo: request and reply over lossy links, with retransmission.

Promise  The client eventually receives a reply, and the reply repeats its request.
Model    Asynchronous.  Messages are lost, duplicated and reordered, but never corrupted or forged.
         Nodes don't crash.
Rules    1. The client sends its Question to the server, and sets a timer.
         2. Whenever the timer fires, it sends the Question again and sets the timer again.
         3. The server replies to every Question with an Answer that repeats it.
         4. The client outputs the first Answer, cancels its timer, and ignores later Answers.
Why      If a message is sent often enough, one copy arrives.
Cost     2 messages and 2 delays, without failures.
Source   Cite your protocol's paper here.
"""

from playground.protocol import (
    Ask,
    Decision,
    Input,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    System,
    Timer,
    Verdict,
    always,
    eventually,
    inputs,
    outputs,
    pids,
    upon,
)
from playground.protocol.display import Pane, label_as


class Wonder(Input):
    """The application submits a request."""

    text: str


class Question(Message):
    text: str


class Answer(Message):
    text: str


class Again(Timer):
    """The retransmission timeout."""


class Answered(Decision):
    text: str


class Client(Role):
    server: Pid
    question: str | None = None
    answer: str | None = None

    @upon(Wonder)
    def ask(self, text: str) -> None:
        """Send the request and start the timer. A client accepts only one request."""
        if self.question is not None:
            return
        self.question = text
        self.set_timer(Again())
        self.send(Question(text), to=self.server)

    @upon(Again)
    def ask_again(self) -> None:
        """Retransmit, because the request or its reply may have been lost."""
        if self.question is None or self.answer is not None:
            return
        self.set_timer(Again())
        self.send(Question(self.question), to=self.server)

    @upon(Answer)
    def learn(self, src: Pid, text: str) -> None:
        """Output the first reply and ignore duplicates."""
        if self.answer is not None:
            return
        self.answer = text
        self.cancel_timer(Again())
        self.output(Answered(text))

    def __pane__(self) -> Pane:
        """The status and rows on the screen.  Without this method, the pane lists the variables."""
        waiting = self.question is not None and self.answer is None
        status = "client · waiting" if waiting else "client"
        return Pane(status, question=self.question, answer=self.answer)


class Server(Role):
    @upon(Question)
    def reply(self, src: Pid, text: str) -> None:
        """Reply to every request, including duplicates. The server is stateless."""
        self.send(Answer(text), to=src)


label_as(Answer, "repeats {text}")  # in the queue and the diagram; optional


def setup(clients: int = 1) -> Nodes:
    """Create clients c1, c2, ... and a server s."""
    if clients < 1:
        raise ValueError("at least one client is needed")
    return [*(Client(pid, "s") for pid in pids("c", clients)), Server("s")]


def model(nodes: Nodes) -> Model:
    """The faults to tolerate. `playground search ./echo.py --auto` looks for a bug under them."""
    return Model(links=("lossy", "duplicating", "reordering"))


def workload(nodes: Nodes) -> list[Ask]:
    """Return the default inputs: one request per client."""
    return [(node.pid, Wonder(f"hello {node.pid}")) for node in nodes if isinstance(node, Client)]


questions = inputs(Wonder)
answers = outputs(Answered)


@always(sees=[questions, answers], label="Validity")
def right(system: System) -> Verdict:
    """A client outputs only a reply that matches its own request."""
    asked = {(pid, wonder.text) for pid, wonder in system.seen(questions)}
    return all((pid, answered.text) in asked for pid, answered in system.seen(answers))


@eventually(sees=[questions, answers], label="Termination")
def answered(system: System) -> Verdict:
    """Every client that submitted a request receives a reply."""
    asked = {pid for pid, _ in system.seen(questions)}
    return bool(asked) and asked <= {pid for pid, _ in system.seen(answers)}
