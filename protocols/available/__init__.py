"""Highly available stores: serving requests during a partition, and the cost in consistency.

active_replication_ca and rowaa assume that the network never partitions. The others tolerate
partitions: gossip spreads updates epidemically, dynamo keeps conflicting versions, bayou orders
writes after the fact, causal_store shows no effect before its cause, and a crdt merges concurrent
updates. mixture runs consensus only for the operations that need it.
"""
