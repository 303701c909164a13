"""Failure detectors: which processes have crashed, and which are only slow?

heartbeat relies on bounded delays, and eventually_perfect learns them. fixed_timeout and ping_ack
may suspect a correct process; recovery_notice may miss a crash. omega elects a leader instead.
scripted reports what the user chooses.
"""
