"""Nakamoto consensus: proof of work and the longest-chain rule, as in Bitcoin.

Nobody votes, and a block is never final: a longer branch may replace it, which is called a
reorganization.

Promise  A correct node's chain spends no coin twice and never gets shorter, whatever the others do.
         The merchant accepts only a payment that has enough confirmations in its chain.
Model    Asynchronous, with reliable links. Any number of miners may be Byzantine, and a crashed
         miner counts as one. Hash power is not modelled: the input Mine says who finds the next
         proof of work, and a forged block counts as mined.
Rules    1. A payer sends its Transaction to all miners.
         2. Each miner collects the payments whose coins its chain has not spent. Of two that
            conflict, it takes the first.
         3. A miner that wins the lottery called proof of work appends a block of these payments to
            its chain, and sends it to all in NewBlock.
         4. A node switches to a received chain if it is longer than its own and valid: no coin is
            spent twice in it. On a tie, the node keeps its own.
         5. A payment's block and each later block count as one confirmation. The merchant accepts a
            payment once it has a chosen number of them.
Limits   Consistency and finality are not guaranteed. They hold with a probability that grows with
         the number of confirmations, if correct miners have most of the hash power and blocks
         spread much faster than they are found. No property checks that probability: a run shows
         what is possible, and neither a run nor a search says how likely it is.
Blocks   G is the genesis block, and A2 the block that miner a found at height 2.
Why      To undo a payment, an attacker must build a longer branch without it. With a share q < 1/2
         of the hash power, it ever makes up a deficit of z blocks with probability (q/(1-q))^z.
         Nakamoto counts that tie as a success. Here a node keeps the first of two equally long
         chains, so the attacker needs one block more, and the lessons' odds are lower than his.
Omitted  Owners, signatures, amounts and difficulty adjustment. A block travels with its ancestors,
         so no node has to request a missing block or keep a shorter branch. Nodes do not relay.
Cost     n-1 messages per payment and n per block, with n miners and the merchant.
Source   Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System" (2008), sections 5 and 11. For
         consistency: Pass, Seeman and shelat, "Analysis of the Blockchain Protocol in Asynchronous
         Networks".
Aliases  Bitcoin, proof of work, PoW, longest chain, longest-chain rule
"""

from collections import Counter
from collections.abc import Iterable

from playground.protocol import Ask, Clash, Decision, Input, Message, Model, Nodes, Pid, Record
from playground.protocol import Role, System, Verdict, always, between, eventually, ever, sent, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, as_log, describe, label_as, phrase, tally
from playground.protocol.pictures import Cell, Table, picture
from playground.protocol.replies import no_reply
from playground.protocol.results import each_result

Coin = str  # an unspent transaction output
MERCHANT = "shop"
FORK = "└─"  # in the picture, below the block at which a branch starts
RECENT = 8  # the number of heights in the picture


# fmt: off
class Payment(Record, order=True): coins: tuple[Coin, ...]; payee: Pid
class Block(Record, order=True):   miner: Pid; height: int; payments: tuple[Payment, ...]
Chain = tuple[Block, ...]          # without the genesis block

@no_reply
class Pay(Input):           coin: Coin; payee: Pid
@no_reply
class Mine(Input):          pass
class Transaction(Message): payment: Payment
class NewBlock(Message):    chain: Chain
class Accepted(Decision):   payment: Payment
# fmt: on


class Node(Role):
    """A full node, which validates blocks and follows the longest chain."""

    miners: tuple[Pid, ...]
    confirmations: int
    chain: Chain = ()

    @upon(NewBlock)
    def receive_block(self, src: Pid, chain: Chain) -> None:
        """Steps 5 and 6: switch to a longer valid chain. Of two equally long, keep the first."""
        if len(chain) > len(self.chain) and self.is_valid(chain):
            self.adopt(chain)

    def is_valid(self, chain: Chain) -> bool:
        """Check that the heights count up from 1, and that no coin is spent twice."""
        is_linked = all(block.height == height for height, block in enumerate(chain, 1))
        return is_linked and not self.has_double_spend(list_payments(chain))

    def has_double_spend(self, payments: Iterable[Payment]) -> bool:
        return bool(find_double_spends(payments))

    def adopt(self, chain: Chain) -> None:
        self.chain = chain

    def trim_unconfirmed(self, chain: Chain) -> Chain:
        """Return the blocks of a chain that have enough confirmations."""
        return chain[: max(0, len(chain) - self.confirmations + 1)]

    def __pane__(self) -> Pane:
        return Pane(chain=as_log(self.chain), paid=as_log(list_payments(self.chain)))


class Miner(Node):
    received: tuple[Payment, ...] = ()  # also those in blocks, which a reorganization may undo

    @upon(Pay)
    def pay(self, coin: Coin, payee: Pid) -> None:
        """Step 1: broadcast a new transaction to the miners."""
        self.send(Transaction(Payment((coin,), payee)), to=self.miners)

    @upon(Transaction)
    def collect(self, src: Pid, payment: Payment) -> None:
        """Step 2: collect transactions for the next block."""
        if payment.coins and payment not in self.received:
            self.received += (payment,)

    @upon(Mine)
    def mine(self) -> None:
        """Steps 3 and 4: on finding a proof of work, append the block and broadcast it."""
        self.append_block()
        self.send(NewBlock(self.chain), to=self.peers)

    def append_block(self) -> None:
        self.chain += (Block(self.pid, len(self.chain) + 1, self.select_payments()),)

    def select_payments(self) -> tuple[Payment, ...]:
        """Return the mempool: the payments whose coins are unspent. Of two conflicting payments,
        the one that arrived first is taken.
        """
        paid, selected = list_payments(self.chain), list[Payment]()
        for payment in self.received:
            if not find_double_spends([*paid, *selected, payment]):
                selected.append(payment)
        return tuple(selected)

    @property
    def peers(self) -> list[Pid]:
        return [pid for pid in (*self.miners, MERCHANT) if pid != self.pid]

    def __pane__(self) -> Pane:
        return super().__pane__().plus(pool=as_list(self.select_payments()))


class Merchant(Node):
    """A node that does not mine, and hands over goods for the payments that it accepts."""

    accepted: tuple[Payment, ...] = ()

    def adopt(self, chain: Chain) -> None:
        """Section 11: accept a payment once it has enough confirmations."""
        super().adopt(chain)
        for payment in list_payments(self.trim_unconfirmed(chain)):
            if payment.payee == self.pid and payment not in self.accepted:
                self.accepted += (payment,)
                self.output(Accepted(payment))

    def __pane__(self) -> Pane:
        own = [b for b in self.chain if any(p.payee == self.pid for p in b.payments)]
        depth = tally(len(self.chain) - own[-1].height + 1, self.confirmations) if own else None
        return super().__pane__().plus(depth=depth, took=as_log(self.accepted))


def list_payments(chain: Chain) -> list[Payment]:
    return [payment for block in chain for payment in block.payments]


def find_double_spends(payments: Iterable[Payment]) -> list[Coin]:
    """Return the coins that these payments spend more than once."""
    spent = Counter(coin for payment in payments for coin in payment.coins)
    return [coin for coin, times in spent.items() if times > 1]


def setup(n: int = 3, confirmations: int = 2) -> Nodes:
    """n miners a, b, c.., and a merchant, shop, that waits for this many confirmations."""
    if not 1 <= n <= 26 or confirmations < 1:
        raise ValueError("n must be from 1 to 26, and confirmations at least 1")
    miners = tuple(chr(ord("a") + at) for at in range(n))
    return [
        *(Miner(pid, miners, confirmations) for pid in miners),
        Merchant(MERCHANT, miners, confirmations),
    ]


def model(nodes: Nodes) -> Model:
    """Counting Byzantine miners would mean nothing, since one may have any share of the hash power.
    Every order of Mine inputs is possible, and some break consistency and finality.
    """
    return Model(
        links=("duplicating", "reordering"),
        byzantine=len(nodes) - 1,
        among=Miner,
        recovery=False,
        gives_up=("consistency", "finality"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """One miner pays the merchant and confirms the payment, while two others find a block."""
    first, *others = [node for node in nodes if isinstance(node, Miner)]
    miners = [first, *others[:2], *[first] * (first.confirmations - 1)]
    return [(first.pid, Pay("x", MERCHANT)), *((miner.pid, Mine()) for miner in miners)]


def list_lottery(system: System) -> list[Ask]:
    """Return who may find the next proof of work: the running miners, with equal hash power."""
    return [(miner.pid, Mine()) for miner in system.up(Miner)]


demo = Demo(
    recurring=list_lottery,
    requests=[("a", Pay(coin, MERCHANT)) for coin in "yzw"],
    experiment="first ask (`a`) b to Mine twice, then go on. Does shop keep its payment?",
    answer="No. The branch of b is longer and lacks the payment, so shop switches to it (rule 4), "
    "even if it has already accepted the payment (rule 5). The coin is then unspent, so a later "
    "block may include the payment again.",
    moves=["ask b Mine", "ask b Mine", 20],
    lesson="nk_double_spend",
)


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """Return a miner's own branches, up to one block longer than the merchant waits for, in which
    it pays itself the coin x once or twice.
    """
    found: list[tuple[Pid, Pid, Message]] = []
    for miner in (node for node in nodes if isinstance(node, Miner)):
        for coins in ("x",), ("x", "x"):
            chain: Chain = (Block(miner.pid, 1, (Payment(coins, miner.pid),)),)
            for height in range(2, miner.confirmations + 3):
                found += [(miner.pid, peer, NewBlock(chain)) for peer in miner.peers]
                chain += (Block(miner.pid, height, ()),)
    return found


chains = ever(Node, "chain")
published = sent(NewBlock)


@always("NK.S1", needs=(), label="Validity")
def validity(system: System) -> Verdict:
    """No correct node's chain spends a coin twice."""
    for node in system.correct(Node):
        # Counted here, because a mistake in `find_double_spends` would hide itself.
        spent = Counter(coin for block in node.chain for p in block.payments for coin in p.coins)
        for coin, times in spent.items():
            if times > 1:
                return Clash(f"{node.pid} follows a chain that spends {coin} twice")
    return True


@between("NK.S2", needs=(), label="Monotonic height")
def monotonic_height(before: System, after: System) -> Verdict:
    """The chain of a correct node never gets shorter while the node is up."""
    heights = {node.pid: len(node.chain) for node in before.up(Node)}
    for node in list_correct(after):
        if len(node.chain) < (old := heights.get(node.pid, 0)):
            return Clash(f"{node.pid} went from height {old} back to {len(node.chain)}")
    return True


@always("NK.S3", sees=[chains], needs=(), label="Probabilistic consistency")
def consistency(system: System) -> Verdict:
    """Correct nodes never confirm different blocks at one height. This is only likely, and only if
    correct miners have most of the hash power and delays are short.
    """
    correct = {node.pid: node for node in system.correct(Node)}
    seen = sorted(system.seen(chains), key=lambda fact: (-len(fact[1]), *fact))
    confirmed = [(p, _keep_confirmed(correct[p], chain)) for p, chain in seen if p in correct]
    for pid, chain in confirmed:
        first, longest = confirmed[0]
        if chain != longest[: len(chain)]:
            at = count_shared(chain, longest)
            ours, theirs = describe_fully(chain[at]), describe_fully(longest[at])
            if pid == first:
                return Clash(f"node {pid} confirmed both {ours} and {theirs}")
            return Clash(f"node {pid} confirmed {ours}, but node {first} confirmed {theirs}")
    return True


@always("NK.S4", needs=(), label="Probabilistic finality")
def finality(system: System) -> Verdict:
    """A payment that the merchant has accepted stays in its chain. This is only likely, under the
    same conditions as consistency.
    """
    for shop in system.correct(Merchant):
        for payment in shop.accepted:
            if payment not in list_payments(shop.chain):
                return Clash(f"{shop.pid} accepted {describe(payment)}, which has left its chain")
    return True


@each_result(Merchant, Accepted)
def results_correct(shop: Merchant, result: Accepted) -> bool:
    """The merchant reports only payments to itself that its chain has confirmed."""
    confirmed = list_payments(_keep_confirmed(shop, shop.chain))
    return result.payment in confirmed and result.payment.payee == shop.pid


@eventually("NK.L1", sees=[published], lasting=False, label="Propagation")
def propagation(system: System) -> Verdict:
    """Every correct node reaches the height of each block that a correct miner has found. The
    chains may still differ: only another block breaks a tie.
    """
    heights = {node.pid: len(node.chain) for node in list_correct(system)}
    found = [len(message.chain) for pid, message in system.seen(published) if pid in heights]
    return min(heights.values(), default=0) >= max(found, default=0)


def _keep_confirmed(node: Node, chain: Chain) -> Chain:
    """Return the blocks with enough confirmations, without relying on the node's own count."""
    return chain[: max(len(chain) - node.confirmations + 1, 0)]


def list_correct(system: System) -> list[Node]:
    """Return the nodes that are neither Byzantine nor down."""
    up = {node.pid for node in system.up(Node)}
    return [node for node in system.correct(Node) if node.pid in up]


def count_shared(one: Chain, other: Chain) -> int:
    """Return the length of the common prefix of two chains."""
    pairs = enumerate(zip(one, other, strict=False))
    return next((at for at, (a, b) in pairs if a != b), min(len(one), len(other)))


@picture(sees=[chains])
def block_tree(system: System) -> Table:
    """The branches that grow from the initial block G. Each row has a branch's latest blocks, and
    the nodes that follow it.
    """
    nodes = system.all(Node)
    known = {chain for _, chain in system.seen(chains)} | {()}
    height = max(map(len, known))
    first = max(0, height - RECENT + 1)  # the lowest height that is drawn
    tips: list[Chain] = []
    for chain in sorted(known, key=len, reverse=True):
        is_current = len(chain) >= first or any(chain == node.chain for node in nodes)
        if is_current and not any(tip[: len(chain)] == chain for tip in tips):
            tips.append(chain)

    def rank(branch: Chain) -> list[tuple[int, str]]:
        """Sort depth first, and at each fork put the block with the most followers first."""
        shared = [count_shared(node.chain, branch) for node in nodes]
        return [(-sum(n > at for n in shared), repr(block)) for at, block in enumerate(branch)]

    branches = sorted(tips, key=rank)
    rows: list[list[str | Cell]] = []
    for above, branch in zip([(), *branches], branches, strict=False):
        fork = count_shared(above, branch)  # the height of the last block that is drawn above
        own = [n for n in nodes if len(n.chain) > fork or not rows]
        names = _name_followers(own, branch)
        blocks = [Cell(describe_fully(block), "" if names else "dim") for block in branch[fork:]]
        start = [*[""] * fork, FORK] if rows else ["G"]
        cells = [*start, *blocks, *[""] * (height - len(branch)), names or Cell("stale", "dim")]
        rows.append([f"fork {len(rows)}" if rows else "chain", *cells[first:]])
    return Table(["height", *map(str, range(first, height + 1)), "nodes on it"], rows)


def _name_followers(nodes: list[Node], branch: Chain) -> str:
    """Name the nodes on a branch, and the last block of those behind: "a; b, shop at A1"."""
    groups = []
    for chain in sorted({node.chain for node in nodes}, key=len, reverse=True):
        if chain == branch[: len(chain)]:
            names = ", ".join(node.pid for node in nodes if node.chain == chain)
            last = describe(chain[-1]) if chain else "G"
            groups.append(names if chain == branch else f"{names} at {last}")
    return "; ".join(groups)


def describe_fully(block: Block) -> str:
    """Name a block with its payments, as in "A1 (x to shop)"."""
    payments = ", ".join(map(describe, block.payments))
    return f"{describe(block)} ({payments})" if payments else describe(block)


def describe_tip(message: NewBlock) -> str:
    """Name the last block of a chain, its parent and its payments, as in "B2 · on A1"."""
    if not message.chain:
        return "empty"
    *ancestors, tip = message.chain
    # The parent is a part of its own, so that a shortened label keeps the new block's name.
    parent = f"on {describe(ancestors[-1])}" if ancestors else ""
    return phrase(describe(tip), parent, *map(describe, tip.payments))


label_as(Payment, lambda payment: f"{'+'.join(payment.coins)} to {payment.payee}")
label_as(Block, lambda block: f"{block.miner.upper()}{block.height}")
label_as(Pay, "{coin} to {payee}")
label_as(Transaction, "{payment}")
label_as(NewBlock, describe_tip)
label_as(Accepted, "{payment}")
