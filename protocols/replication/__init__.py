"""Replication: servers that write the same log, so that each of them could serve alone.

primary_backup needs to know who is dead, and paxos_primary asks Paxos for that. multi_paxos decides
each slot, reconfiguration changes who decides, and with a master_lease reads are cheap.
viewstamped_replication and raft get the same from other rules, and raft_lease reads as cheaply. On
any of these logs stands a state_machine.

raft_snapshots adds log compaction to Raft, and raft_joint adds arbitrary membership changes.
zab, the log of ZooKeeper, also preserves the order in which each primary broadcasts.
"""
