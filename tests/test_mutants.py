"""Facts about the changes that `make mutants` makes."""

from tests.mutants import mutants

SOURCE = '''\
class Voter:
    def vote(self, é, n):
        """Of a newer ballot."""
        if n <= self.n or self.down:
            return
        self.n, self.votes = n, Map()
        self.seen = é
        self.send(Vote(n + 1), to=src)
        if len(self.votes) >= majority(self.all):
            self.done = True


def property(system):
    return 1 < 2
'''
CHANGES = {
    "n <= self.n or self.down": {"False", "(self.down)", "(n <= self.n)"},
    "n <= self.n": {"n < self.n"},
    "self.n": {"_"},
    "self.votes": {"_"},
    "self.seen = é": {"pass"},
    "self.send(Vote(n + 1), to=src)": {"pass"},
    "self.seen = é\n        self.send(Vote(n + 1), to=src)": {
        "self.send(Vote(n + 1), to=src)\n        self.seen = é"
    },
    "n + 1": {"(n)"},
    "len(self.votes) >= majority(self.all)": {"True", "len(self.votes) > majority(self.all)"},
    "majority(self.all)": {"(majority(self.all) - 1)"},
    "self.done = True": {"pass"},
}


def test_each_mutant_has_one_change_and_it_is_none_of_a_property() -> None:
    found = mutants(SOURCE)
    changes = {old: {m.new for m in found if m.old == old} for old in {m.old for m in found}}
    assert changes == CHANGES
    for mutant in found:
        compile(mutant.source, "mutant.py", "exec")
        assert mutant.source != SOURCE
