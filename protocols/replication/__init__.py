"""Replication: servers that keep identical logs, so that any of them can take over.

primary_backup needs a perfect failure detector, and paxos_primary uses Paxos to choose the primary
instead. multi_paxos runs consensus for each slot, reconfiguration changes the set of acceptors, and
master_lease makes reads local. viewstamped_replication and raft give the same guarantees with
different rules, and raft_lease adds local reads to Raft. A replicated state_machine runs on any of
these logs.

raft_snapshots adds log compaction to Raft, and raft_joint adds arbitrary membership changes. zab,
the log of ZooKeeper, also preserves the order in which each primary broadcasts.

kafka commits on a set of in-sync replicas instead of a majority, and mongo_reconfig changes its
members without a log entry.

megastore runs Paxos for each log position, and makes reads local at every replica.

chain_replication is a form of primary-backup that passes updates along a chain of servers.
azure_stream writes to all replicas, and after a failure seals them and continues on others.
"""
