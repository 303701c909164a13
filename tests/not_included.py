"""An example from scenarios/not_included.txt, so that including a protocol breaks no test."""

from playground.catalog import not_included

PAXOS_VARIANT = next(each.name for each in not_included.list_all() if each.name.endswith(" Paxos"))
"""A name such as "Fast Paxos", which is easily taken for an included protocol."""
